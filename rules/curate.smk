"""Curation: which captions of a corpus are most prone to trigger memorization?

Takes: descriptors and content index of a corpus; one-step scores of its models; published lists of prompts.
Makes: static signals of the captions; the curated prompts as a data set with a card.
"""

CLUSTERED = {"frames": "content", "regions": "regions"}[config["curation"]["by"]]


rule cluster_corpus:
    input:
        references=f"results/{{run}}/data/corpus-{{corpus}}/shards-{CLUSTERED}.json",
        index=f"results/{{run}}/index/{{corpus}}/{CLUSTERED}.faiss",
        lists=f"results/{{run}}/index/{{corpus}}/{CLUSTERED}.lists",
    output:
        "results/{run}/prompts/signals-{corpus}.parquet",
    log:
        "results/{run}/logs/cluster_corpus/{corpus}.log",
    benchmark:
        "results/{run}/benchmarks/cluster_corpus/{corpus}.tsv"
    conda:
        SEARCH_ENVIRONMENT
    threads: threads_of("cluster_corpus", share_of_cores(2))
    resources:
        **resources_of("cluster_corpus"),
    params:
        curation={key: config["curation"][key] for key in ("similarity", "min_information", "caption_similarity")},
        block=config["search"]["block"],
        code=RECIPES["cluster_corpus"],
    script:
        "../workflow_scripts/cluster_corpus.py"


rule curate_prompts:
    input:
        signals="results/{run}/prompts/signals-{corpus}.parquet",
        about="results/{run}/index/{corpus}/content.json",
        scores=lambda wildcards: [
            f"{audit.root}/detection/{name}.one_step.parquet" for name in audit.models_of(wildcards.corpus, audit.guided)
        ],
        lists=ancient(user_inputs(audit.prompt_lists)),
    output:
        prompts="results/{run}/prompts/curated-{corpus}.parquet",
        card="results/{run}/prompts/curated-{corpus}.md",
    log:
        "results/{run}/logs/curate_prompts/{corpus}.log",
    conda:
        SEARCH_ENVIRONMENT
    resources:
        **resources_of("curate_prompts"),
    params:
        curation=config["curation"],
        lists=digest_files(*audit.prompt_lists),
        code=digest_of("curate_prompts"),
    script:
        "../workflow_scripts/curate_prompts.py"
