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
        matches=audit.path(paths.MATCHES, kind="content"),
        segments=audit.path(paths.SEGMENTS) if audit.whole else [],
    log:
        log_of(f"{SEARCH_RULE}/{{set}}.{{part}}"),
    benchmark:
        benchmark_of(f"{SEARCH_RULE}/{{set}}.{{part}}")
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


rule search_regions:
    input:
        unpack(searched_regions),
    output:
        audit.path(paths.MATCHES, kind="regions"),
    log:
        log_of("search_regions/{set}.{part}"),
    benchmark:
        benchmark_of("search_regions/{set}.{part}")
    priority: by_set(FOR_CONTENT)
    conda:
        SEARCH_ENVIRONMENT
    threads: threads_of("search_regions", share_of_cores(2 * len(audit.sample_shards)))
    resources:
        **resources_of("search_regions"),
    params:
        parts=len(audit.sample_shards),
        search=SEARCH,
        metric=config["regions"]["metric"],
        code=digest_of("search_regions"),
    script:
        "../workflow_scripts/search/search_regions.py"


rule search_motion:
    input:
        unpack(searched_motion),
        # It says which frames of a sample are its input.
        content=lambda wildcards: [rules.search_content.output.matches] if given_frame_lists(wildcards) else [],
    output:
        audit.path(paths.MATCHES, kind="motion"),
    log:
        log_of("search_motion/{set}.{part}"),
    benchmark:
        benchmark_of("search_motion/{set}.{part}")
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
