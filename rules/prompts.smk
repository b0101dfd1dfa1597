"""Prompts: those of each model, and the curation that ranks captions by how prone they are to trigger memorization.

Takes: captions and descriptors of a corpus, and the content index of a small one; one-step scores of its models; lists of prompts.
Makes: prompts by model; static signals of the captions; the curated prompts as a data set with a card.
"""


include: "inputs/prompts.smk"


rule list_prompts:
    input:
        clips=corpus_captions,
        listed=ancient(given_prompts),
        signals=ranked_captions,
    output:
        "results/{run}/prompts/{model}.parquet",
    log:
        "results/{run}/logs/list_prompts/{model}.log",
    priority: FOR_CONTENT
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("list_prompts"),
    params:
        prompts=prompt_keys,
        unconditional=unconditional_samples,
        listed=digest_prompts,
        code=RECIPES["list_prompts"],
    script:
        "../workflow_scripts/prompts/list_prompts.py"


rule sample_clips:
    input:
        references=CLUSTERED_SHARDS,
    output:
        means="results/{run}/curation/{corpus}/sample.npy",
        about="results/{run}/curation/{corpus}/sample.json",
    log:
        "results/{run}/logs/sample_clips/{corpus}.log",
    benchmark:
        "results/{run}/benchmarks/sample_clips/{corpus}.tsv"
    priority: CURATION_PRIORITY
    conda:
        SEARCH_ENVIRONMENT
    resources:
        **resources_of("sample_clips"),
    params:
        min_information=CURATION["min_information"],
        recipe=RECIPES["link_clips"],
    script:
        "../workflow_scripts/prompts/sample_clips.py"


rule pool_clips:
    input:
        references=CLUSTERED_SHARDS,
        means="results/{run}/curation/{corpus}/sample.npy",
        about="results/{run}/curation/{corpus}/sample.json",
    output:
        vectors="results/{run}/curation/{corpus}/pooled/{block}.npy",
        segments="results/{run}/curation/{corpus}/pooled/{block}.parquet",
    log:
        "results/{run}/logs/pool_clips/{corpus}.{block}.log",
    benchmark:
        "results/{run}/benchmarks/pool_clips/{corpus}.{block}.tsv"
    wildcard_constraints:
        block=r"\d+",
    priority: CURATION_PRIORITY
    conda:
        SEARCH_ENVIRONMENT
    resources:
        **resources_of("pool_clips"),
    params:
        blocks=curation_blocks,
        curation=curation_keys("similarity", "min_information"),
        recipe=RECIPES["link_clips"],
    script:
        "../workflow_scripts/prompts/pool_clips.py"


rule link_clips:
    input:
        unpack(pooled_blocks),
        references=CLUSTERED_SHARDS,
    output:
        "results/{run}/curation/{corpus}/links/{tile}.parquet",
    log:
        "results/{run}/logs/link_clips/{corpus}.{tile}.log",
    benchmark:
        "results/{run}/benchmarks/link_clips/{corpus}.{tile}.tsv"
    wildcard_constraints:
        tile=r"\d+-\d+",
    priority: CURATION_PRIORITY
    conda:
        SEARCH_ENVIRONMENT
    resources:
        **resources_of("link_clips"),
    params:
        similarity=config["curation"]["similarity"],
        recipe=RECIPES["link_clips"],
    script:
        "../workflow_scripts/prompts/link_clips.py"


rule collect_captions:
    input:
        references=CLUSTERED_SHARDS,
    output:
        targets="results/{run}/curation/{corpus}/targets.parquet",
        ngrams="results/{run}/curation/{corpus}/ngrams.parquet",
    log:
        "results/{run}/logs/collect_captions/{corpus}.log",
    benchmark:
        "results/{run}/benchmarks/collect_captions/{corpus}.tsv"
    priority: CURATION_PRIORITY
    conda:
        SEARCH_ENVIRONMENT
    resources:
        **resources_of("collect_captions"),
    params:
        recipe=RECIPES["compare_captions"],
    script:
        "../workflow_scripts/prompts/collect_captions.py"


rule compare_captions:
    input:
        targets="results/{run}/curation/{corpus}/targets.parquet",
        ngrams="results/{run}/curation/{corpus}/ngrams.parquet",
    output:
        "results/{run}/curation/{corpus}/captions/{tile}.parquet",
    log:
        "results/{run}/logs/compare_captions/{corpus}.{tile}.log",
    benchmark:
        "results/{run}/benchmarks/compare_captions/{corpus}.{tile}.tsv"
    wildcard_constraints:
        tile=r"\d+-\d+",
    priority: CURATION_PRIORITY
    conda:
        SEARCH_ENVIRONMENT
    resources:
        **resources_of("compare_captions"),
    params:
        blocks=curation_blocks,
        similarity=config["curation"]["caption_similarity"],
        recipe=RECIPES["compare_captions"],
    script:
        "../workflow_scripts/prompts/compare_captions.py"


rule cluster_corpus:
    input:
        unpack(index_or_tiles),
        references=CLUSTERED_SHARDS,
    output:
        "results/{run}/prompts/signals-{corpus}.parquet",
    log:
        "results/{run}/logs/cluster_corpus/{corpus}.log",
    benchmark:
        "results/{run}/benchmarks/cluster_corpus/{corpus}.tsv"
    priority: CURATION_PRIORITY
    conda:
        SEARCH_ENVIRONMENT
    threads: threads_of("cluster_corpus", share_of_cores(2))
    resources:
        **resources_of("cluster_corpus"),
    params:
        curation=curation_keys("similarity", "min_information", "caption_similarity"),
        block=config["search"]["block"],
        code=RECIPES["cluster_corpus"],
    script:
        "../workflow_scripts/prompts/cluster_corpus.py"


rule curate_prompts:
    input:
        signals="results/{run}/prompts/signals-{corpus}.parquet",
        about=how_clustered,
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
        "../workflow_scripts/prompts/curate_prompts.py"
