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
        corpus="results/{run}/data/corpus-{corpus}/shards-clips.json",
        sources="results/{run}/data/corpus-{corpus}/sources.parquet",
        samples=samples_of_corpus,
    output:
        "results/{run}/data/corpus-{corpus}/excerpts.parquet",
    log:
        "results/{run}/logs/choose_excerpts/{corpus}.log",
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
        sources="results/{run}/data/corpus-{corpus}/sources.parquet",
        excerpts="results/{run}/data/corpus-{corpus}/excerpts.parquet",
        references="results/{run}/data/corpus-{corpus}/shards-content.json",
        weights=weights_of(audit.descriptor_weights),
    output:
        negatives="results/{run}/negatives/{corpus}/{part}.parquet",
        findings="results/{run}/verified/corpus-{corpus}/{part}.parquet",
        held_out="results/{run}/matches/corpus-{corpus}/{part}.content.parquet",
    log:
        "results/{run}/logs/search_negatives/{corpus}.{part}.log",
    benchmark:
        "results/{run}/benchmarks/search_negatives/{corpus}.{part}.tsv"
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
        sources="results/{run}/data/corpus-{corpus}/sources.parquet",
        excerpts="results/{run}/data/corpus-{corpus}/excerpts.parquet",
        content="results/{run}/data/corpus-{corpus}/shards-content.json",
        motion="results/{run}/data/corpus-{corpus}/shards-motion.json",
        background="results/{run}/background/{corpus}.parquet",
        scanned=lambda wildcards: scanned_motion(f"corpus-{wildcards.corpus}"),
        partners=lambda wildcards: paired_motion(f"corpus-{wildcards.corpus}"),
    output:
        "results/{run}/negatives-motion/{corpus}/{part}.parquet",
    log:
        "results/{run}/logs/search_real_motion/{corpus}.{part}.log",
    benchmark:
        "results/{run}/benchmarks/search_real_motion/{corpus}.{part}.tsv"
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
