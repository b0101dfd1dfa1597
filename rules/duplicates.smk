"""Before training: duplicates and leaks in a corpus, and a split without them. Its held-out sources are the other set.

Takes: descriptors of the keyframes of one corpus that is searched whole; its index, if the search uses one.
Makes: the pairs that share footage, by part; tables, a list to keep and a page; the folders of a split.
"""

_DEDUPLICATED = config.get("duplicates") or next(iter(config["models"].values()))["corpus"]
_ITS_FEATURES = audit.corpus_list("content", _DEDUPLICATED)
_ITS_INDEX = [f"{audit.root}/index/{_DEDUPLICATED}/content.{ending}" for ending in ("faiss", "lists")]
_ITS_INDEX, _ITS_RECALL = (
    (_ITS_INDEX, [f"{audit.root}/duplicates/recall.json"]) if config["search"]["method"] == "index" else ([], [])
)


def _check_duplicates(dag):
    """Stop a run before its first job if its targets do not fit the configuration, or if the split has no folder."""
    due = {job.rule.name for job in dag.needrun_jobs()}
    try:
        if "search_duplicates" in due and not audit._whole:
            raise VidmemError(
                "coverage: whole", "windows", "config key coverage", "vidmem duplicates FOLDER needs no configuration"
            )
        if not audit.models and due & {"write_verdict", "write_content", "write_thresholds"}:
            raise VidmemError("a model to audit", "none", "config key models", "without one, ask for duplicates or split")
        if "split" in due:
            from vidmem._pipeline.duplicate_files import split_folder

            split_folder(config)
    except VidmemError as error:
        raise WorkflowError(f"The configuration does not hold.\n{error}") from None


localrules:
    split,


rule certify_duplicates:
    input:
        references=_ITS_FEATURES,
        index=_ITS_INDEX,
    output:
        "results/{run}/duplicates/recall.json",
    log:
        "results/{run}/logs/certify_duplicates.log",
    conda:
        SEARCH_ENVIRONMENT
    threads: share_of_cores(1)
    resources:
        gpu=INDEX_GPUS,
        mem_mb=growing(4000),
    params:
        corpus=_DEDUPLICATED,
        search=_SEARCH,
        score=config["calibration"]["duplicate"],
        level=config["interval"]["level"],
        code=digest_of("certify_duplicates"),
    script:
        "../workflow_scripts/certify_duplicates.py"


rule search_duplicates:
    input:
        references=_ITS_FEATURES,
        index=_ITS_INDEX,
        recall=_ITS_RECALL,
    output:
        "results/{run}/duplicates/{part}.parquet",
    log:
        "results/{run}/logs/search_duplicates/{part}.log",
    benchmark:
        "results/{run}/benchmarks/search_duplicates/{part}.tsv"
    conda:
        SEARCH_ENVIRONMENT
    resources:
        gpu=INDEX_GPUS,
        mem_mb=growing(3000),
    params:
        corpus=_DEDUPLICATED,
        parts=len(audit.sample_shards),
        search=_SEARCH,
        code=digest_of("search_duplicates"),
    script:
        "../workflow_scripts/search_duplicates.py"


rule write_duplicates:
    input:
        references=_ITS_FEATURES,
        pairs=collect("results/{{run}}/duplicates/{part}.parquet", part=audit.sample_shards),
        recall=_ITS_RECALL,
    output:
        multiext("results/{run}/duplicates", ".csv", ".json", ".txt", ".html"),
        "results/{run}/pairs.csv",
        "results/{run}/captions.csv",
        "results/{run}/keep.txt",
    log:
        "results/{run}/logs/write_duplicates.log",
    conda:
        "../envs/search-cpu.yaml"
    resources:
        mem_mb=growing(3000),
    params:
        code=digest_of("write_duplicates"),
    script:
        "../workflow_scripts/write_duplicates.py"


rule duplicates:
    input:
        f"{audit.root}/duplicates.json",
        f"{audit.root}/duplicates.html",
        f"{audit.root}/keep.txt",


# The rule has no output: Snakemake would delete the folder of an earlier split before it adds to it.
rule split:
    input:
        multiext(f"{audit.root}/duplicates", ".csv", ".json"),
        f"{audit.root}/pairs.csv",
        references=_ITS_FEATURES,
    log:
        f"{audit.root}/logs/split.log",
    conda:
        "../envs/search-cpu.yaml"
    script:
        "../workflow_scripts/split.py"
