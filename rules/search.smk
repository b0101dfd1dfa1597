"""Indexes of the references (the clips of a corpus), and the search for the best matches of every set of clips.

Takes: descriptors and flows of the references and of the clips that are looked up.
Makes: for each corpus an index for content and one for motion; a recall certificate of each index that is used; best matches.
Regions of frames are looked up among whole frames, through the index of content, unless the references have regions, too.
"""


include: "inputs/search.smk"


# Only a search on a GPU needs a conda environment with torch.
SEARCH_ENVIRONMENT = "../envs/search-gpu.yaml" if config["search"]["gpu"] else "../envs/search-cpu.yaml"
_ON_CPU = gpu_layout.why_on_cpu(config["search"], invocation.deploys_software)
SEARCH = config["search"] | ({"gpu": False} if _ON_CPU else {})
if _ON_CPU and invocation.is_main_process:
    print(f"search.gpu: the index is searched on the CPU, and no GPU is reserved for that: {_ON_CPU}.", file=sys.stderr)


rule train_index:
    input:
        references="results/{run}/data/corpus-{corpus}/shards-{kind}.json",
        background=background_of_index,
    output:
        temp("results/{run}/index/{corpus}/{kind}.trained"),
    log:
        "results/{run}/logs/train_index/{corpus}.{kind}.log",
    benchmark:
        "results/{run}/benchmarks/train_index/{corpus}.{kind}.tsv"
    wildcard_constraints:
        kind="content|motion|regions",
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
        "../workflow_scripts/train_index.py"


rule fill_index:
    input:
        trained="results/{run}/index/{corpus}/{kind}.trained",
        references="results/{run}/data/corpus-{corpus}/shards-{kind}.json",
        background=background_of_index,
    output:
        temp("results/{run}/index/{corpus}/{kind}.{part}.part"),
    log:
        "results/{run}/logs/fill_index/{corpus}.{kind}.{part}.log",
    wildcard_constraints:
        kind="content|motion|regions",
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
        "../workflow_scripts/fill_index.py"


rule merge_index:
    input:
        references="results/{run}/data/corpus-{corpus}/shards-{kind}.json",
        trained="results/{run}/index/{corpus}/{kind}.trained",
        parts=collect("results/{{run}}/index/{{corpus}}/{{kind}}.{part}.part", part=audit.sample_shards),
        background=background_of_index,
    output:
        index="results/{run}/index/{corpus}/{kind}.faiss",
        lists="results/{run}/index/{corpus}/{kind}.lists",
        about="results/{run}/index/{corpus}/{kind}.json",
    log:
        "results/{run}/logs/merge_index/{corpus}.{kind}.log",
    wildcard_constraints:
        kind="content|motion|regions",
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
        "../workflow_scripts/merge_index.py"


rule certify_index:
    input:
        queries=certificate_queries,
        references=compared_references,
        index=certified_index,
        lists=certified_lists,
        thresholds="results/{run}/thresholds.json",
        background=background_of_index,
    output:
        "results/{run}/index/{corpus}/{kind}.certificate.json",
    log:
        "results/{run}/logs/certify_index/{corpus}.{kind}.log",
    benchmark:
        "results/{run}/benchmarks/certify_index/{corpus}.{kind}.tsv"
    wildcard_constraints:
        kind="content|motion|regions",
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
        "../workflow_scripts/certify_index.py"


rule search_content:
    input:
        unpack(searched_content),
        given=given_frame_lists,
        frames=windows_or_whole([], frames_of_shard),
        weights=WHOLE_WEIGHTS,
    output:
        matches="results/{run}/matches/{set}/{part}.content.parquet",
        segments="results/{run}/segments/{set}/{part}.parquet" if audit.whole else [],
    log:
        of_rule("logs", "search_content", "search_videos", "{set}.{part}.log"),
    benchmark:
        of_rule("benchmarks", "search_content", "search_videos", "{set}.{part}.tsv")
    wildcard_constraints:
        set=one_of([]) if audit.whole else none_of([]),
    priority: 3  # people wait for the answer on content
    conda:
        "../envs/search-gpu.yaml" if WHOLE_GPUS else SEARCH_ENVIRONMENT
    # Content and motion are looked up at once.
    threads: threads_of(SEARCH_RULE, share_of_cores(2 * len(audit.sample_shards), WHOLE_GPUS))
    resources:
        **resources_of(SEARCH_RULE),
    params:
        # Which held-out clips of a corpus are looked up here.
        parts=len(audit.sample_shards),
        search=SEARCH,
        metric=config["content"]["metric"],
        corpus=lambda wildcards: audit.footage(corpus_of_set(wildcards)),
        preset=lambda wildcards: audit.stored_preset_of(wildcards.set),
        given=given_corpus,
        code=digest_of("search_content"),
    script:
        "../workflow_scripts/search_content.py"


use rule search_content as search_regions with:
    input:
        unpack(searched_regions),
    output:
        "results/{run}/matches/{set}/{part}.regions.parquet",
    log:
        "results/{run}/logs/search_regions/{set}.{part}.log",
    benchmark:
        "results/{run}/benchmarks/search_regions/{set}.{part}.tsv"
    threads: threads_of("search_regions", share_of_cores(2 * len(audit.sample_shards)))
    resources:
        **resources_of("search_regions"),
    params:
        parts=len(audit.sample_shards),
        search=SEARCH,
        metric=config["regions"]["metric"],
        code=digest_of("search_content"),


rule search_motion:
    input:
        unpack(searched_motion),
        # It says which frames of a sample are its input.
        content=lambda wildcards: [rules.search_content.output.matches] if given_frame_lists(wildcards) else [],
    output:
        "results/{run}/matches/{set}/{part}.motion.parquet",
    log:
        "results/{run}/logs/search_motion/{set}.{part}.log",
    benchmark:
        "results/{run}/benchmarks/search_motion/{set}.{part}.tsv"
    conda:
        SEARCH_ENVIRONMENT
    # Content and motion are looked up at once.
    threads: threads_of("search_motion", share_of_cores(2 * len(audit.sample_shards)))
    resources:
        **resources_of("search_motion"),
    params:
        # Which held-out clips of a corpus are looked up here.
        parts=len(audit.sample_shards),
        search=SEARCH,
        motion=audit.motion_search,
        code=digest_of("search_motion"),
    script:
        "../workflow_scripts/search_motion.py"
