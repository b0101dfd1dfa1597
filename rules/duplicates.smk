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
        "results/{run}/duplicates/recall.json",
    log:
        "results/{run}/logs/certify_duplicates.log",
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
        "results/{run}/duplicates/{part}.parquet",
    log:
        "results/{run}/logs/search_duplicates/{part}.log",
    benchmark:
        "results/{run}/benchmarks/search_duplicates/{part}.tsv"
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
        pairs=collect("results/{{run}}/duplicates/{part}.parquet", part=audit.sample_shards),
        recall=ITS_RECALL,
        listed=ancient(user_inputs(audit.label_files)),
    output:
        multiext("results/{run}/duplicates", ".csv", ".json", ".txt", ".html"),
        "results/{run}/pairs.csv",
        "results/{run}/captions.csv",
        "results/{run}/keep.txt",
        "results/{run}/keep-all.txt",
        "results/{run}/delete.txt",
        "results/{run}/files.csv",
    log:
        "results/{run}/logs/write_duplicates.log",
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
        multiext(f"{audit.root}/duplicates", ".csv", ".json"),
        f"{audit.root}/pairs.csv",
        references=ITS_FEATURES,
    log:
        f"{audit.root}/logs/split.log",
    localrule: True
    conda:
        "../envs/search-cpu.yaml"
    script:
        "../workflow_scripts/on_request/split.py"
