"""Inversion (InvMM): how far must the noise be from the prior until a model reproduces a training image or clip?

Takes: frames of a corpus; the record of a model; weights of SSCD.
Makes: scores and inverted noise by shard; evidence of membership and of chance by model.
"""

from vidmem._config.audit import inversion_keys


rule invert_images:
    input:
        corpus=inverted_frames,
        model=audit.path(paths.MODEL_RECORD, model="{inversion}"),
        weights=lambda wildcards: weights_of(audit.inverted_weights(wildcards.inversion)),
    output:
        scores=audit.path(paths.INVERSION_SCORES),
        noise=audit.path(paths.INVERTED_NOISE),
    log:
        log_of("invert_images/{inversion}.{shard}"),
    benchmark:
        benchmark_of("invert_images/{inversion}.{shard}")
    wildcard_constraints:
        inversion=one_of(audit.inversions),
    priority: FOR_PAGE - 1  # they fill the cores that other stages leave
    conda:
        TORCH_ENVIRONMENT
    threads: threads_of("invert_images", share_of_cores(len(audit.inversions) * len(audit.sample_shards)))
    resources:
        **resources_of("invert_images"),
    params:
        seed=config["seed"],
        shards=config["sample_shards"],
        inversion=lambda wildcards: inversion_keys(config["inversions"][wildcards.inversion]),
        recipe=lambda wildcards: inversion_recipe(RECIPES["invert_images"], config["inversions"][wildcards.inversion]),
    script:
        "../workflow_scripts/scores/invert_images.py"


rule probe_model:
    input:
        corpus=inverted_frames,
        model=audit.path(paths.MODEL_RECORD, model="{inversion}"),
        weights=lambda wildcards: weights_of(audit.inverted_weights(wildcards.inversion)),
    output:
        evidence=audit.path(paths.MEMBERSHIP),
        chance=audit.path(paths.CHANCE),
    log:
        log_of("probe_model/{inversion}"),
    benchmark:
        benchmark_of("probe_model/{inversion}")
    wildcard_constraints:
        inversion=one_of(audit.inversions),
    priority: FOR_PAGE - 2  # after the longer inversions
    conda:
        TORCH_ENVIRONMENT
    resources:
        **resources_of("probe_model"),
    params:
        seed=config["seed"],
        interval=config["interval"],
        inversion=lambda wildcards: inversion_keys(config["inversions"][wildcards.inversion]),
        code=lambda wildcards: inversion_recipe(RECIPES["probe_model"], config["inversions"][wildcards.inversion]),
    script:
        "../workflow_scripts/scores/probe_model.py"
