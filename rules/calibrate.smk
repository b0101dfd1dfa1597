"""Calibration: thresholds for a stated false-positive rate, and thresholds in force.

Takes: features of the corpora and of the controls.
Makes: training sources; scores and thresholds of the calibration; thresholds in force (results/<run>/thresholds.json).
"""

from vidmem._config.descriptors import has_sscd_scale


include: "inputs/calibrate.smk"


rule find_sources:
    input:
        references="results/{run}/data/corpus-{corpus}/shards-content.json",
        frames="results/{run}/data/corpus-{corpus}/shards-frames.json",
    output:
        "results/{run}/data/corpus-{corpus}/sources.parquet",
    log:
        "results/{run}/logs/find_sources/{corpus}.log",
    benchmark:
        "results/{run}/benchmarks/find_sources/{corpus}.tsv"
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
        sources="results/{run}/data/corpus-{corpus}/sources.parquet",
        corpus_content="results/{run}/data/corpus-{corpus}/shards-content.json",
        corpus_motion="results/{run}/data/corpus-{corpus}/shards-motion.json",
        controls_content="results/{run}/data/controls-{corpus}/shards-content.json",
        controls_motion="results/{run}/data/controls-{corpus}/shards-motion.json",
        corpus_regions=region_lists("corpus"),
        controls_regions=region_lists("controls"),
        findings=collect("results/{{run}}/verified/corpus-{{corpus}}/{part}.parquet", part=audit.sample_shards),
        background="results/{run}/background/{corpus}.parquet",
        frames=of_whole("data/controls-{corpus}/shards-frames.json"),
        excerpts=of_whole("data/corpus-{corpus}/excerpts.parquet"),
        negatives=of_whole(*(f"negatives/{{corpus}}/{part}.parquet" for part in audit.sample_shards)),
        real_motion=of_whole(*(f"negatives-motion/{{corpus}}/{part}.parquet" for part in audit.sample_shards)),
        of_controls=searched_controls,
        weights=WHOLE_WEIGHTS,
    output:
        scores="results/{run}/scores/calibration-{corpus}.parquet",
        thresholds="results/{run}/scores/thresholds-{corpus}.json",
    log:
        of_rule("logs", "calibrate", "calibrate_videos", "{corpus}.log"),
    benchmark:
        of_rule("benchmarks", "calibrate", "calibrate_videos", "{corpus}.tsv")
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
        calibrated=[f"{audit.root}/scores/thresholds-{corpus}.json" for corpus in audit.audited if audit.is_calibrated()],
    output:
        "results/{run}/thresholds.json",
    log:
        "results/{run}/logs/write_thresholds.log",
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
