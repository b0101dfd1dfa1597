"""Whole videos (`coverage: whole`). The steps are those of windows, with other settings.

Takes: the files of the corpora and of samples that were generated elsewhere; stored frames of all other sets.
Makes: descriptors of keyframes; pooled flows; content matches with their segments; negatives at the length of the samples.
"""

from vidmem._config.first_pass import has_first_pass

# What the choice of negatives depends on.
NEGATIVE_KEYS = {key: config["calibration"][key] for key in ("negatives", "background")}
if has_first_pass(config):
    NEGATIVE_KEYS["first_pass_rate"] = config["calibration"]["false_positive_rate"]


rule read_videos:
    input:
        corpus_records,
        weights=weights_of(audit.descriptor_weights),
    output:
        clips="results/{run}/data/corpus-{corpus}/{shard}.clips.parquet",
        descriptors="results/{run}/data/corpus-{corpus}/{shard}.descriptors.npy",
        rows="results/{run}/data/corpus-{corpus}/{shard}.descriptors.parquet",
    log:
        "results/{run}/logs/read_videos/{corpus}.{shard}.log",
    benchmark:
        "results/{run}/benchmarks/read_videos/{corpus}.{shard}.tsv"
    wildcard_constraints:
        corpus=one_of(audit.whole),
    conda:
        DESCRIPTOR_ENVIRONMENT
    threads: threads_of("read_videos", share_of_cores(gpus=audit.descriptor_gpus))
    resources:
        **resources_of("read_videos"),
    params:
        shards=shard_count,
        corpus=corpus_footage,
        listed=digest_shard,
        preset=corpus_preset,
        longest_s=LONGEST_S,
        code=RECIPES["read_videos"],
    script:
        "../workflow_scripts/read_corpus.py"


# These rules are those of windows. They keep their names, by which profiles, estimates and --forcerun know them.
use rule read_generated as read_samples with:
    wildcard_constraints:
        model=one_of(audit.from_files if audit.whole else []),


use rule compute_flow as flow_videos with:
    wildcard_constraints:
        set=none_of([]) if audit.whole else one_of([]),


use rule search_content as search_videos with:
    wildcard_constraints:
        set="(controls|generated|mitigated)-[a-z0-9-]+" if audit.whole else one_of([]),


use rule calibrate as calibrate_videos with:
    wildcard_constraints:
        corpus=one_of(audit.whole),


rule choose_excerpts:
    input:
        corpus="results/{run}/data/corpus-{corpus}/shards-clips.json",
        sources="results/{run}/data/corpus-{corpus}/sources.parquet",
        samples=samples_of_corpus,
    output:
        "results/{run}/data/corpus-{corpus}/excerpts.parquet",
    log:
        "results/{run}/logs/choose_excerpts/{corpus}.log",
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("choose_excerpts"),
    params:
        calibration=NEGATIVE_KEYS,
        seed=config["seed"],
        code=digest_of("choose_excerpts"),
    script:
        "../workflow_scripts/choose_excerpts.py"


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
    conda:
        DESCRIPTOR_ENVIRONMENT
    threads: threads_of("search_negatives", share_of_cores(2 * len(audit.sample_shards), audit.descriptor_gpus))
    resources:
        **resources_of("search_negatives"),
    params:
        parts=len(audit.sample_shards),
        search=EXACT,
        calibration={key: config["calibration"][key] for key in ("duplicate", "top")},
        preset=corpus_preset,
        code=digest_of("search_negatives"),
    script:
        "../workflow_scripts/search_negatives.py"


rule search_real_motion:
    input:
        sources="results/{run}/data/corpus-{corpus}/sources.parquet",
        excerpts="results/{run}/data/corpus-{corpus}/excerpts.parquet",
        content="results/{run}/data/corpus-{corpus}/shards-content.json",
        motion="results/{run}/data/corpus-{corpus}/shards-motion.json",
        background="results/{run}/background/{corpus}.parquet",
        scanned=lambda wildcards: scanned_motion(f"corpus-{wildcards.corpus}"),
    output:
        "results/{run}/negatives-motion/{corpus}/{part}.parquet",
    log:
        "results/{run}/logs/search_real_motion/{corpus}.{part}.log",
    benchmark:
        "results/{run}/benchmarks/search_real_motion/{corpus}.{part}.tsv"
    wildcard_constraints:
        corpus=one_of(audit.whole),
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
        "../workflow_scripts/search_real_motion.py"
