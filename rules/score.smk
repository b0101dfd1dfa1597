"""Scores of every set of clips.

Takes: features and matches of a set; thresholds in force.
Makes: exact places of matching regions; scores by set, with the match, threshold and verdict of each clip.
Also the scores that every metric gives to the controls, whose right answer is known.
"""


rule sharpen_regions:
    input:
        matches=audit.path(paths.MATCHES, kind="regions"),
        frames=lambda wildcards: audit.lists("frames", [wildcards.set, f"corpus-{audit.corpus_of(wildcards.set)}"]),
        thresholds=audit.path(paths.THRESHOLDS),
        weights=weights_of(audit.descriptor_weights),
    output:
        audit.path(paths.MATCHED_REGIONS),
    log:
        log_of("sharpen_regions/{set}.{part}"),
    benchmark:
        benchmark_of("sharpen_regions/{set}.{part}")
    priority: by_set(FOR_VERDICT)
    conda:
        TORCH_ENVIRONMENT if audit.descriptor_gpus else "../envs/media.yaml"
    threads: threads_of("sharpen_regions", share_of_cores(len(audit.sample_shards)))
    resources:
        **resources_of("sharpen_regions"),
    params:
        # Which held-out clips of a corpus are looked up here.
        parts=len(audit.sample_shards),
        corpus=corpus_of_set,
        corpora={name: config["corpora"][name] for name in audit.audited},
        metric=config["regions"]["metric"],
        preset=config["descriptors"]["preset"],
        code=digest_of("sharpen_regions"),
    script:
        "../workflow_scripts/scores/sharpen_regions.py"


rule score_clips:
    input:
        own_content=audit.path(paths.SHARD_LIST, kind="content"),
        own_motion=audit.path(paths.SHARD_LIST, kind="motion"),
        corpus_content=lambda wildcards: audit.corpus_list("content", audit.corpus_of(wildcards.set)),
        corpus_motion=lambda wildcards: audit.corpus_list("motion", audit.corpus_of(wildcards.set)),
        background=background_of_set,
        partners=lambda wildcards: audit.paired_motion(wildcards.set),
        content=audit.each(paths.MATCHES, part=audit.sample_shards, kind="content"),
        motion=audit.each(paths.MATCHES, part=audit.sample_shards, kind="motion"),
        regions=audit.each(paths.MATCHED_REGIONS, part=audit.region_shards),
        thresholds=audit.path(paths.THRESHOLDS),
    output:
        audit.path(paths.SCORES),
    log:
        log_of("score_clips/{set}"),
    benchmark:
        benchmark_of("score_clips/{set}")
    priority: by_set(FOR_VERDICT)
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("score_clips"),
    params:
        metrics=[config[kind]["metric"] for kind in audit.kinds],
        motion=config["motion"],
        corpus=corpus_of_set,
        code=digest_of("score_clips"),
    script:
        "../workflow_scripts/scores/score_clips.py"


rule validate_metrics:
    input:
        corpus_content=audit.path(paths.SHARD_LIST, set="corpus-{corpus}", kind="content"),
        corpus_motion=audit.path(paths.SHARD_LIST, set="corpus-{corpus}", kind="motion"),
        controls_content=audit.path(paths.SHARD_LIST, set="controls-{corpus}", kind="content"),
        controls_motion=audit.path(paths.SHARD_LIST, set="controls-{corpus}", kind="motion"),
        corpus_regions=region_lists("corpus"),
        controls_regions=region_lists("controls"),
        background=audit.path(paths.BACKGROUND),
    output:
        audit.path(paths.VALIDATION_SCORES),
    log:
        log_of("validate_metrics/{corpus}"),
    benchmark:
        benchmark_of("validate_metrics/{corpus}")
    priority: FOR_PAGE
    conda:
        "../envs/media.yaml"
    threads: threads_of("validate_metrics", share_of_cores(2))
    resources:
        **resources_of("validate_metrics"),
    params:
        seed=config["seed"],
        moving=config["controls"]["moving"],
        motion=audit.motion_search,
        regions=config["regions"]["use"],
        whole=bool(audit.whole),
        code=digest_of("validate_metrics"),
    script:
        "../workflow_scripts/scores/validate_metrics.py"
