"""Mitigation while generating: the prompts with the most copies once more, with embeddings adjusted at the first step.

Takes: prompts, detector and record of a model.
Makes: the set mitigated-<name>, which is searched and scored like any other set. On request: whether replays are gone or hidden.
"""


include: "inputs/mitigate.smk"


# The rule has no output, so that it runs whenever somebody asks for it, and no audit waits for it.
rule hidden:
    input:
        unpack(hidden_inputs),
    log:
        log_of("hidden"),
    conda:
        TORCH_ENVIRONMENT
    threads: threads_of("hidden", share_of_cores(1))
    resources:
        **resources_of("hidden"),
    params:
        code=digest_of("hidden"),
    script:
        "../workflow_scripts/generation/hidden.py"


rule mitigate_clips:
    input:
        unpack(mitigated_inputs),
    output:
        frames=audit.path(paths.FRAMES, set="mitigated-{mitigation}"),
        clips=audit.path(paths.CLIP_TABLE, set="mitigated-{mitigation}"),
        guidance=audit.path(paths.GUIDANCE, set="mitigated-{mitigation}"),
        adjusted=audit.path(paths.ADJUSTMENTS, set="mitigated-{mitigation}"),
    log:
        log_of("mitigate_clips/{mitigation}.{shard}"),
    benchmark:
        benchmark_of("mitigate_clips/{mitigation}.{shard}")
    priority: FOR_PAGE
    conda:
        TORCH_ENVIRONMENT
    threads: threads_of("mitigate_clips", share_of_cores(len(audit.mitigations) * len(audit.sample_shards)))
    resources:
        **resources_of("mitigate_clips"),
    params:
        seed=config["seed"],
        shards=config["sample_shards"],
        mitigation=lookup("mitigations/{mitigation}", within=config),
        spec=mitigating_keys,
        recipe=lambda wildcards: samples_recipe(RECIPES["mitigate_clips"], mitigating_keys(wildcards)),
    script:
        "../workflow_scripts/generation/mitigate_clips.py"
