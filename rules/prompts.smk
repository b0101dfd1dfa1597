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
        audit.path(paths.PROMPTS),
    log:
        log_of("list_prompts/{model}"),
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
        means=audit.path(paths.CURATION_SAMPLE, ending="npy"),
        about=audit.path(paths.CURATION_SAMPLE, ending="json"),
    log:
        log_of("sample_clips/{corpus}"),
    benchmark:
        benchmark_of("sample_clips/{corpus}")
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
        means=audit.path(paths.CURATION_SAMPLE, ending="npy"),
        about=audit.path(paths.CURATION_SAMPLE, ending="json"),
    output:
        vectors=audit.path(paths.POOLED_BLOCK, ending="npy"),
        segments=audit.path(paths.POOLED_BLOCK, ending="parquet"),
    log:
        log_of("pool_clips/{corpus}.{block}"),
    benchmark:
        benchmark_of("pool_clips/{corpus}.{block}")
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
        audit.path(paths.LINKED_TILE),
    log:
        log_of("link_clips/{corpus}.{tile}"),
    benchmark:
        benchmark_of("link_clips/{corpus}.{tile}")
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
        targets=audit.path(paths.CAPTION_TARGETS),
        ngrams=audit.path(paths.CAPTION_NGRAMS),
    log:
        log_of("collect_captions/{corpus}"),
    benchmark:
        benchmark_of("collect_captions/{corpus}")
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
        targets=audit.path(paths.CAPTION_TARGETS),
        ngrams=audit.path(paths.CAPTION_NGRAMS),
    output:
        audit.path(paths.CAPTION_TILE),
    log:
        log_of("compare_captions/{corpus}.{tile}"),
    benchmark:
        benchmark_of("compare_captions/{corpus}.{tile}")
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
        audit.path(paths.CAPTION_SIGNALS),
    log:
        log_of("cluster_corpus/{corpus}"),
    benchmark:
        benchmark_of("cluster_corpus/{corpus}")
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
        signals=audit.path(paths.CAPTION_SIGNALS),
        about=how_clustered,
        scores=lambda wildcards: audit.each(paths.ONE_STEP_SCORES, model=audit.models_of(wildcards.corpus, audit.guided)),
        lists=ancient(user_inputs(audit.prompt_lists)),
    output:
        prompts=audit.path(paths.CURATED_PROMPTS, ending="parquet"),
        card=audit.path(paths.CURATED_PROMPTS, ending="md"),
    log:
        log_of("curate_prompts/{corpus}"),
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
