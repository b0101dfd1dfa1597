"""Controls: clips made from a corpus, for which the right answer is known.

Takes: frames and flows of a corpus.
Makes: the set controls-<corpus> (edits, content twins, motion twins, camera moves).
"""


rule make_controls:
    input:
        frames="results/{run}/data/corpus-{corpus}/shards-frames.json",
        motion="results/{run}/data/corpus-{corpus}/shards-motion.json",
    output:
        frames="results/{run}/data/controls-{corpus}/{shard}.frames.npy",
        clips="results/{run}/data/controls-{corpus}/{shard}.clips.parquet",
    log:
        "results/{run}/logs/make_controls/{corpus}.{shard}.log",
    priority: FOR_VERDICT
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("make_controls"),
    params:
        seed=config["seed"],
        shards=config["sample_shards"],
        controls=config["controls"],
        parts=config["controls"]["parts"] if "regions" in audit.kinds else 0,
        corpus=lookup("corpora/{corpus}", within=config),
        whole={"grid": config["flow"]["grid"], "k": config["motion"]["k"]} if audit.whole else {},
        code=digest_of("make_controls"),
    script:
        "../workflow_scripts/features/make_controls.py"
