"""Before training: duplicates and leaks in a corpus, and a split without them. Its held-out sources are the other set.

Takes: descriptors of the keyframes of one corpus that is searched whole; its index, if the search uses one.
Makes: the pairs that share footage, by part; tables, lists to keep and to delete, and a page; the folders of a split.
"""


include: "inputs/duplicates.smk"


rule certify_duplicates:
    input:
        references=ITS_FEATURES,
        index=ITS_INDEX,
    output:
        audit.path(paths.DUPLICATE_RECALL),
    log:
        log_of("certify_duplicates"),
    conda:
        SEARCH_ENVIRONMENT
    threads: threads_of("certify_duplicates", share_of_cores(1))
    resources:
        **resources_of("certify_duplicates"),
    params:
        corpus=DEDUPLICATED,
        search=SEARCH,
        score=config["calibration"]["duplicate"],
        level=config["interval"]["level"],
        code=digest_of("certify_duplicates"),
    script:
        "../workflow_scripts/on_request/certify_duplicates.py"


rule search_duplicates:
    input:
        references=ITS_FEATURES,
        index=ITS_INDEX,
        recall=ITS_RECALL,
        weights=WHOLE_WEIGHTS,
    output:
        audit.path(paths.DUPLICATE_PART),
    log:
        log_of("search_duplicates/{part}"),
    benchmark:
        benchmark_of("search_duplicates/{part}")
    conda:
        SEARCH_ENVIRONMENT
    resources:
        **resources_of("search_duplicates"),
    params:
        corpus=DEDUPLICATED,
        parts=len(audit.sample_shards),
        search=SEARCH,
        code=digest_of("search_duplicates"),
    script:
        "../workflow_scripts/on_request/search_duplicates.py"


rule write_duplicates:
    input:
        references=ITS_FEATURES,
        pairs=audit.each(paths.DUPLICATE_PART, part=audit.sample_shards),
        recall=ITS_RECALL,
        listed=ancient(user_inputs(audit.label_files)),
    output:
        audit.each(paths.DUPLICATES, ending=["csv", "json", "txt", "html"]),
        audit.path(paths.DUPLICATE_PAIRS),
        audit.path(paths.DUPLICATE_CAPTIONS),
        FILE_LISTS,
        audit.path(paths.ALL_FILES),
    log:
        log_of("write_duplicates"),
    conda:
        "../envs/search-cpu.yaml"
    resources:
        **resources_of("write_duplicates"),
    params:
        listed=digest_files(*audit.label_files),
        files=digest_of_all_files,
        code=digest_of("write_duplicates"),
    script:
        "../workflow_scripts/on_request/write_duplicates.py"


# The rule has no output: Snakemake would delete the folder of an earlier split before it adds to it.
rule split:
    input:
        audit.each(paths.DUPLICATES, ending=["csv", "json"]),
        audit.path(paths.DUPLICATE_PAIRS),
        references=ITS_FEATURES,
    log:
        log_of("split"),
    localrule: True
    conda:
        "../envs/search-cpu.yaml"
    script:
        "../workflow_scripts/on_request/split.py"
