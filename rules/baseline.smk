"""Baseline for whole videos: how closely real videos match the training data, at the length of the samples.

Takes: features and training sources of a corpus; clip tables of the samples.
Makes: excerpts of real videos, and their best matches by content and by motion.
"""

from vidmem._config.first_pass import has_first_pass

# What the choice of negatives depends on.
NEGATIVE_KEYS = {key: config["calibration"][key] for key in ("negatives", "background")}
if has_first_pass(config):
    NEGATIVE_KEYS["first_pass_rate"] = config["calibration"]["false_positive_rate"]


rule choose_excerpts:
    input:
        corpus=audit.path(paths.SHARD_LIST, set="corpus-{corpus}", kind="clips"),
        sources=audit.path(paths.SOURCES),
        samples=samples_of_corpus,
    output:
        audit.path(paths.EXCERPTS),
    log:
        log_of("choose_excerpts/{corpus}"),
    priority: FOR_CONTENT
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("choose_excerpts"),
    params:
        calibration=NEGATIVE_KEYS,
        seed=config["seed"],
        code=digest_of("choose_excerpts"),
    script:
        "../workflow_scripts/scores/choose_excerpts.py"


rule search_negatives:
    input:
        sources=audit.path(paths.SOURCES),
        excerpts=audit.path(paths.EXCERPTS),
        references=audit.path(paths.SHARD_LIST, set="corpus-{corpus}", kind="content"),
        weights=weights_of(audit.descriptor_weights),
    output:
        negatives=audit.path(paths.NEGATIVES),
        findings=audit.path(paths.VERIFIED, set="corpus-{corpus}"),
        held_out=audit.path(paths.MATCHES, set="corpus-{corpus}", kind="content"),
    log:
        log_of("search_negatives/{corpus}.{part}"),
    benchmark:
        benchmark_of("search_negatives/{corpus}.{part}")
    wildcard_constraints:
        corpus=one_of(audit.whole),
    priority: FOR_CONTENT
    conda:
        DESCRIPTOR_ENVIRONMENT
    threads: threads_of("search_negatives", share_of_cores(2 * len(audit.sample_shards)))
    resources:
        **resources_of("search_negatives"),
    params:
        parts=len(audit.sample_shards),
        search=EXACT,
        calibration={key: config["calibration"][key] for key in ("duplicate", "top")},
        preset=corpus_preset,
        code=digest_of("search_negatives"),
    script:
        "../workflow_scripts/scores/search_negatives.py"


rule search_real_motion:
    input:
        sources=audit.path(paths.SOURCES),
        excerpts=audit.path(paths.EXCERPTS),
        content=audit.path(paths.SHARD_LIST, set="corpus-{corpus}", kind="content"),
        motion=audit.path(paths.SHARD_LIST, set="corpus-{corpus}", kind="motion"),
        background=audit.path(paths.BACKGROUND),
        scanned=lambda wildcards: audit.scanned_motion(f"corpus-{wildcards.corpus}"),
        partners=lambda wildcards: audit.paired_motion(f"corpus-{wildcards.corpus}"),
    output:
        audit.path(paths.MOTION_NEGATIVES),
    log:
        log_of("search_real_motion/{corpus}.{part}"),
    benchmark:
        benchmark_of("search_real_motion/{corpus}.{part}")
    wildcard_constraints:
        corpus=one_of(audit.whole),
    priority: FOR_VERDICT
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("search_real_motion"),
    params:
        parts=len(audit.sample_shards),
        motion=audit.motion_search,
        search=EXACT,
        calibration=NEGATIVE_KEYS,
        code=digest_of("search_real_motion"),
    script:
        "../workflow_scripts/scores/search_real_motion.py"
