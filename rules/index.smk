"""Index: FAISS indexes of the training data, and how many true matches they find.

Takes: descriptors and flows of a corpus, and of the clips that are searched in it.
Makes: for each corpus an index for content and one for motion; a recall certificate of each index that is used.
"""


include: "inputs/index.smk"


rule train_index:
    input:
        references=audit.path(paths.SHARD_LIST, set="corpus-{corpus}"),
        background=background_of_index,
    output:
        temp(audit.path(paths.TRAINED_INDEX)),
    log:
        log_of("train_index/{corpus}.{kind}"),
    benchmark:
        benchmark_of("train_index/{corpus}.{kind}")
    wildcard_constraints:
        kind="content|motion|regions",
    priority: INDEX_PRIORITY
    conda:
        SEARCH_ENVIRONMENT
    threads: threads_of("train_index", share_of_cores(2))
    resources:
        **resources_of("train_index"),
    params:
        search=audit.index,
        motion=motion_keys,
        seed=config["seed"],
        code=RECIPES["train_index"],
    script:
        "../workflow_scripts/search/train_index.py"


rule fill_index:
    input:
        trained=audit.path(paths.TRAINED_INDEX),
        references=audit.path(paths.SHARD_LIST, set="corpus-{corpus}"),
        background=background_of_index,
    output:
        temp(audit.path(paths.INDEX_PART)),
    log:
        log_of("fill_index/{corpus}.{kind}.{part}"),
    wildcard_constraints:
        kind="content|motion|regions",
    priority: INDEX_PRIORITY
    conda:
        SEARCH_ENVIRONMENT
    resources:
        **resources_of("fill_index"),
    params:
        parts=len(audit.sample_shards),
        search=audit.index,
        motion=motion_keys,
        code=RECIPES["fill_index"],
    script:
        "../workflow_scripts/search/fill_index.py"


rule merge_index:
    input:
        references=audit.path(paths.SHARD_LIST, set="corpus-{corpus}"),
        trained=audit.path(paths.TRAINED_INDEX),
        parts=audit.each(paths.INDEX_PART, part=audit.sample_shards),
        background=background_of_index,
    output:
        index=audit.path(paths.INDEX),
        lists=audit.path(paths.INDEX_LISTS),
        about=audit.path(paths.INDEX_RECORD),
    log:
        log_of("merge_index/{corpus}.{kind}"),
    wildcard_constraints:
        kind="content|motion|regions",
    priority: INDEX_PRIORITY
    conda:
        SEARCH_ENVIRONMENT
    resources:
        **resources_of("merge_index"),
    params:
        search=audit.index,
        motion=motion_keys,
        flow_grid=config["flow"]["grid"],
        code=RECIPES["merge_index"],
    script:
        "../workflow_scripts/search/merge_index.py"


rule certify_index:
    input:
        queries=certificate_queries,
        references=compared_references,
        index=certified_index,
        lists=certified_lists,
        thresholds=audit.path(paths.THRESHOLDS),
        background=background_of_index,
    output:
        audit.path(paths.INDEX_CERTIFICATE),
    log:
        log_of("certify_index/{corpus}.{kind}"),
    benchmark:
        benchmark_of("certify_index/{corpus}.{kind}")
    wildcard_constraints:
        kind="content|motion|regions",
    priority: INDEX_PRIORITY
    conda:
        SEARCH_ENVIRONMENT
    threads: threads_of("certify_index", share_of_cores(2))
    resources:
        **resources_of("certify_index"),
    params:
        search=SEARCH,
        metrics={kind: config[kind]["metric"] for kind in audit.kinds},
        motion=audit.motion_search,
        level=config["interval"]["level"],
        seed=config["seed"],
        code=digest_of("certify_index"),
    script:
        "../workflow_scripts/search/certify_index.py"
