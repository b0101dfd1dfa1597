"""Controls: clips made from a corpus, for which the right answer is known.

Takes: frames and flows of a corpus.
Makes: the set controls-<corpus> (edits, content twins, motion twins, camera moves).
"""


rule make_controls:
    input:
        frames=audit.path(paths.SHARD_LIST, set="corpus-{corpus}", kind="frames"),
        motion=audit.path(paths.SHARD_LIST, set="corpus-{corpus}", kind="motion"),
    output:
        frames=audit.path(paths.FRAMES, set="controls-{corpus}"),
        clips=audit.path(paths.CLIP_TABLE, set="controls-{corpus}"),
    log:
        log_of("make_controls/{corpus}.{shard}"),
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
