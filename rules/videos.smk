"""Whole videos (`coverage: whole`). These rules then run the steps of windows with other settings, under their own names.

Takes: the files of the corpora and of samples that were generated elsewhere; stored frames of all other sets.
Makes: descriptors of keyframes; pooled flows; content matches with their segments; negatives at the length of the samples.
"""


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
        corpus=one_of(audit._whole),
    conda:
        DESCRIPTOR_ENVIRONMENT
    threads: share_of_cores()
    resources:
        gpu=audit.descriptor_gpus,
        mem_mb=growing(2000),
    params:
        shards=config["shards"],
        corpus=corpus_footage,
        listed=digest_shard,
        preset=_corpus_preset,
        longest_s=_LONGEST_S,
        code=RECIPES["read_videos"],
    script:
        "../workflow_scripts/read_corpus.py"


rule read_samples:
    input:
        corpus=corpus_captions,
        weights=weights_of(audit.descriptor_weights),
    output:
        clips="results/{run}/data/generated-{model}/{shard}.clips.parquet",
        guidance="results/{run}/data/generated-{model}/{shard}.guidance.parquet",
        descriptors="results/{run}/data/generated-{model}/{shard}.descriptors.npy",
        rows="results/{run}/data/generated-{model}/{shard}.descriptors.parquet",
    log:
        "results/{run}/logs/read_samples/{model}.{shard}.log",
    benchmark:
        "results/{run}/benchmarks/read_samples/{model}.{shard}.tsv"
    wildcard_constraints:
        model=one_of(audit.from_files if audit._whole else []),
    conda:
        DESCRIPTOR_ENVIRONMENT
    threads: share_of_cores(len(audit.sample_shards))
    resources:
        gpu=audit.descriptor_gpus,
        mem_mb=growing(2000),
    params:
        shards=config["sample_shards"],
        model=lookup("models/{model}", within=config),
        files=digest_generated,
        preset=lambda wildcards: audit.preset_of(f"generated-{wildcards.model}"),
        longest_s=_LONGEST_S,
        code=RECIPES["read_samples"],
    script:
        "../workflow_scripts/read_generated.py"


use rule search_content as search_videos with:
    log:
        "results/{run}/logs/search_videos/{set}.{part}.log",
    benchmark:
        "results/{run}/benchmarks/search_videos/{set}.{part}.tsv"
    wildcard_constraints:
        set=_if_whole("(controls|generated|mitigated)-[a-z0-9-]+"),


rule choose_excerpts:
    input:
        corpus="results/{run}/data/corpus-{corpus}/shards-clips.json",
        samples=_samples_of_corpus,
    output:
        "results/{run}/data/corpus-{corpus}/excerpts.parquet",
    log:
        "results/{run}/logs/choose_excerpts/{corpus}.log",
    conda:
        "../envs/media.yaml"
    resources:
        mem_mb=growing(2000),
    params:
        calibration={key: config["calibration"][key] for key in ("negatives", "background")},
        seed=config["seed"],
        code=digest_of("choose_excerpts"),
    script:
        "../workflow_scripts/choose_excerpts.py"


rule search_negatives:
    input:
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
        corpus=one_of(audit._whole),
    conda:
        DESCRIPTOR_ENVIRONMENT
    threads: share_of_cores(2 * len(audit.sample_shards))
    resources:
        gpu=audit.descriptor_gpus,
        mem_mb=growing(3000),
    params:
        parts=len(audit.sample_shards),
        search=_EXACT,
        calibration={key: config["calibration"][key] for key in ("duplicate", "top")},
        preset=_corpus_preset,
        code=digest_of("search_negatives"),
    script:
        "../workflow_scripts/search_negatives.py"


rule flow_videos:
    input:
        clips="results/{run}/data/{set}/{shard}.clips.parquet",
        frames=_frames_of_shard,
        flow_weights=[weights_of(name) for name in audit.flow_weights],
        after=ancient(_content_first),
    output:
        flows="results/{run}/data/{set}/{shard}.flows.npy",
        pairs="results/{run}/data/{set}/{shard}.flows.parquet",
    log:
        "results/{run}/logs/flow_videos/{set}.{shard}.log",
    benchmark:
        "results/{run}/benchmarks/flow_videos/{set}.{shard}.tsv"
    wildcard_constraints:
        set=_if_whole("(corpus|controls|generated|mitigated)-[a-z0-9-]+"),
    conda:
        FLOW_ENVIRONMENT
    threads: share_of_cores(2 * config["shards"])  # the corpus and the samples at once
    resources:
        gpu=len(audit.flow_weights),
        mem_mb=growing(2000),
    params:
        flow=config["flow"],
        moves=lambda wildcards: config["corpora"][corpus_of_set(wildcards)]["frames"] > 1,
        code=RECIPES["flow_videos"],
    script:
        "../workflow_scripts/extract_features.py"


use rule calibrate as calibrate_videos with:
    log:
        "results/{run}/logs/calibrate_videos/{corpus}.log",
    benchmark:
        "results/{run}/benchmarks/calibrate_videos/{corpus}.tsv"
    wildcard_constraints:
        corpus=one_of(audit._whole),
