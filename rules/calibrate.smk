"""Calibration: thresholds for a stated false-positive rate, and thresholds in force.

Takes: features of the corpora and of the controls.
Makes: training sources; scores and thresholds of the calibration; thresholds in force.
"""

from vidmem._config.descriptors import has_sscd_scale


include: "inputs/calibrate.smk"


rule find_sources:
    input:
        references=audit.path(paths.SHARD_LIST, set="corpus-{corpus}", kind="content"),
        frames=audit.path(paths.SHARD_LIST, set="corpus-{corpus}", kind="frames"),
    output:
        audit.path(paths.SOURCES),
    log:
        log_of("find_sources/{corpus}"),
    benchmark:
        benchmark_of("find_sources/{corpus}")
    priority: FOR_CONTENT
    conda:
        "../envs/media.yaml"
    threads: threads_of("find_sources")
    resources:
        **resources_of("find_sources"),
    params:
        setting=lambda _: SOURCES_SETTING,  # Snakemake would take the braces of a pattern for wildcards
        listed=digest_of_source_tables,
        negatives=config["calibration"]["negatives"],
        seed=config["seed"],
        first_pass=config.get("first_pass", False),
        regularization=REGULARIZATION_CODE,
        code=digest_of("find_sources"),
    script:
        "../workflow_scripts/scores/find_sources.py"


rule calibrate:
    input:
        sources=audit.path(paths.SOURCES),
        corpus_content=audit.path(paths.SHARD_LIST, set="corpus-{corpus}", kind="content"),
        corpus_motion=audit.path(paths.SHARD_LIST, set="corpus-{corpus}", kind="motion"),
        controls_content=audit.path(paths.SHARD_LIST, set="controls-{corpus}", kind="content"),
        controls_motion=audit.path(paths.SHARD_LIST, set="controls-{corpus}", kind="motion"),
        corpus_regions=region_lists("corpus"),
        controls_regions=region_lists("controls"),
        findings=audit.each(paths.VERIFIED, set="corpus-{corpus}", part=audit.sample_shards),
        background=audit.path(paths.BACKGROUND),
        frames=of_whole(paths.SHARD_LIST, set="controls-{corpus}", kind="frames"),
        excerpts=of_whole(paths.EXCERPTS),
        negatives=of_whole(paths.NEGATIVES, part=audit.sample_shards),
        real_motion=of_whole(paths.MOTION_NEGATIVES, part=audit.sample_shards),
        of_controls=searched_controls,
        weights=WHOLE_WEIGHTS,
    output:
        scores=audit.path(paths.CALIBRATION_SCORES),
        thresholds=audit.path(paths.CALIBRATED_THRESHOLDS),
    log:
        log_of(f"{CALIBRATION_RULE}/{{corpus}}"),
    benchmark:
        benchmark_of(f"{CALIBRATION_RULE}/{{corpus}}")
    wildcard_constraints:
        corpus=one_of([] if audit.whole else config["corpora"]),
    priority: FOR_VERDICT
    conda:
        DESCRIPTOR_ENVIRONMENT if audit.whole else "../envs/search-cpu.yaml"
    threads: threads_of(CALIBRATION_RULE, share_of_cores(2))
    resources:
        **resources_of(CALIBRATION_RULE),
    params:
        seed=config["seed"],
        calibration=config["calibration"],
        search=EXACT,
        corpus=corpus_footage,
        preset=corpus_preset,
        motion=audit.motion_search,
        regions=config["regions"]["use"],
        code=digest_of("calibrate"),
    script:
        "../workflow_scripts/scores/calibrate.py"


# The same rule for whole videos (`coverage: whole`).
use rule calibrate as calibrate_videos with:
    wildcard_constraints:
        corpus=one_of(audit.whole),


rule write_thresholds:
    input:
        # Stated thresholds do not wait for the calibration.
        calibrated=audit.each(paths.CALIBRATED_THRESHOLDS, corpus=audit.audited if audit.is_calibrated() else []),
    output:
        audit.path(paths.THRESHOLDS),
    log:
        log_of("write_thresholds"),
    priority: FOR_VERDICT
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("write_thresholds"),
    params:
        corpora=audit.audited,
        stated={kind: config[kind]["threshold"] for kind in audit.kinds},
        otherwise=config["calibration"].get("otherwise"),
        has_scale=has_sscd_scale(config["descriptors"]["preset"]),
        code=digest_of("write_thresholds"),
    script:
        "../workflow_scripts/scores/write_thresholds.py"
