"""A large corpus of whole videos: the searches that one job could not finish. A small corpus has none of these jobs.

Takes: flows of the corpus and of a set of queries; features and frames of the controls.
Makes: the candidates by motion of each set, which its searches only score again; the matches of the controls.
"""


rule gather_motion:
    input:
        unpack(gathered_motion),
    output:
        requests=audit.path(paths.MOTION_REQUESTS),
        fields=audit.path(paths.MOTION_FIELDS),
    log:
        log_of("gather_motion/{set}"),
    benchmark:
        benchmark_of("gather_motion/{set}")
    priority: by_set(FOR_VERDICT)
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("gather_motion"),
    params:
        search=EXACT,
        motion=audit.motion_search,
        code=digest_of("gather_motion"),
    script:
        "../workflow_scripts/search/gather_motion.py"


rule scan_motion:
    input:
        requests=audit.path(paths.MOTION_REQUESTS),
        fields=audit.path(paths.MOTION_FIELDS),
        references=flows_of_corpus,
        background=background_of_set,
    output:
        temp(audit.path(paths.SCANNED_SLICE)),
    log:
        log_of("scan_motion/{set}.{slice}"),
    benchmark:
        benchmark_of("scan_motion/{set}.{slice}")
    priority: by_set(FOR_VERDICT)
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("scan_motion"),
    params:
        slices=lambda wildcards: len(audit.slices_of(corpus_of_set(wildcards))),
        motion=audit.motion_search,
        code=digest_of("scan_motion"),
    script:
        "../workflow_scripts/search/scan_motion.py"


rule merge_motion:
    input:
        scanned_slices,
    output:
        audit.path(paths.MOTION_CANDIDATES),
    log:
        log_of("merge_motion/{set}"),
    benchmark:
        benchmark_of("merge_motion/{set}")
    priority: by_set(FOR_VERDICT)
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("merge_motion"),
    params:
        code=digest_of("merge_motion"),
    script:
        "../workflow_scripts/search/merge_motion.py"


rule search_controls:
    input:
        clips=audit.path(paths.CLIP_TABLE, set="controls-{corpus}", shard="{part}"),
        frames=audit.path(paths.FRAMES, set="controls-{corpus}", shard="{part}"),
        descriptors=[audit.path(path, set="controls-{corpus}", shard="{part}") for path in FEATURES["content"]],
        flows=[audit.path(path, set="controls-{corpus}", shard="{part}") for path in FEATURES["motion"]],
        scanned=lambda wildcards: audit.scanned_motion(f"controls-{wildcards.corpus}"),
        content=audit.path(paths.SHARD_LIST, set="corpus-{corpus}", kind="content"),
        motion=audit.path(paths.SHARD_LIST, set="corpus-{corpus}", kind="motion"),
        background=audit.path(paths.BACKGROUND),
        weights=WHOLE_WEIGHTS,
    output:
        audit.path(paths.CONTROL_MATCHES),
    log:
        log_of("search_controls/{corpus}.{part}"),
    benchmark:
        benchmark_of("search_controls/{corpus}.{part}")
    priority: FOR_VERDICT
    conda:
        DESCRIPTOR_ENVIRONMENT
    threads: threads_of("search_controls", share_of_cores(len(audit.sample_shards)))
    resources:
        **resources_of("search_controls"),
    params:
        search=EXACT,
        motion=audit.motion_search,
        preset=corpus_preset,
        code=digest_of("search_controls"),
    script:
        "../workflow_scripts/search/search_controls.py"
