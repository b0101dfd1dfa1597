"""Scores of every set of clips.

Takes: features and matches of a set; thresholds in force.
Makes: exact places of matching regions; scores by set, with the match, threshold and verdict of each clip.
Also the scores that every metric gives to the controls, whose right answer is known.
"""


rule sharpen_regions:
    input:
        matches="results/{run}/matches/{set}/{part}.regions.parquet",
        frames=lambda wildcards: audit.lists("frames", [wildcards.set, f"corpus-{audit.corpus_of(wildcards.set)}"]),
        thresholds="results/{run}/thresholds.json",
        weights=weights_of(audit.descriptor_weights),
    output:
        "results/{run}/regions/{set}/{part}.parquet",
    log:
        "results/{run}/logs/sharpen_regions/{set}.{part}.log",
    benchmark:
        "results/{run}/benchmarks/sharpen_regions/{set}.{part}.tsv"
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
        own_content="results/{run}/data/{set}/shards-content.json",
        own_motion="results/{run}/data/{set}/shards-motion.json",
        corpus_content=lambda wildcards: audit.corpus_list("content", audit.corpus_of(wildcards.set)),
        corpus_motion=lambda wildcards: audit.corpus_list("motion", audit.corpus_of(wildcards.set)),
        background=background_of_set,
        partners=lambda wildcards: paired_motion(wildcards.set),
        content=collect("results/{{run}}/matches/{{set}}/{part}.content.parquet", part=audit.sample_shards),
        motion=collect("results/{{run}}/matches/{{set}}/{part}.motion.parquet", part=audit.sample_shards),
        regions=collect("results/{{run}}/regions/{{set}}/{part}.parquet", part=audit.region_shards),
        thresholds="results/{run}/thresholds.json",
    output:
        "results/{run}/scores/{set}.parquet",
    log:
        "results/{run}/logs/score_clips/{set}.log",
    benchmark:
        "results/{run}/benchmarks/score_clips/{set}.tsv"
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
        corpus_content="results/{run}/data/corpus-{corpus}/shards-content.json",
        corpus_motion="results/{run}/data/corpus-{corpus}/shards-motion.json",
        controls_content="results/{run}/data/controls-{corpus}/shards-content.json",
        controls_motion="results/{run}/data/controls-{corpus}/shards-motion.json",
        corpus_regions=region_lists("corpus"),
        controls_regions=region_lists("controls"),
        background="results/{run}/background/{corpus}.parquet",
    output:
        "results/{run}/scores/validation-{corpus}.parquet",
    log:
        "results/{run}/logs/validate_metrics/{corpus}.log",
    benchmark:
        "results/{run}/benchmarks/validate_metrics/{corpus}.tsv"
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
