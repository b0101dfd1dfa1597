"""Search: the closest training clips of every set of clips, by content (GSSCD) and by motion (OFS-k or COFS).

Takes: descriptors and flows of a set and of its corpus; the index, unless the search is exact.
Makes: best matches. Regions of frames are searched among whole frames, unless the corpus has regions, too.
The metrics are in workflow_scripts/vidmem/_metrics.
"""


include: "inputs/search.smk"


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
    priority: by_set(FOR_CONTENT)
    conda:
        "../envs/search-gpu.yaml" if WHOLE_GPUS else SEARCH_ENVIRONMENT
    # Content and motion are looked up at once.
    threads: threads_of(SEARCH_RULE, share_of_cores(2 * len(audit.sample_shards)))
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
        "../workflow_scripts/search/search_content.py"


# The same rule for whole videos (`coverage: whole`).
use rule search_content as search_videos with:
    wildcard_constraints:
        set="(controls|generated|mitigated)-[a-z0-9-]+" if audit.whole else one_of([]),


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
    priority: by_set(FOR_VERDICT)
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
        "../workflow_scripts/search/search_motion.py"
