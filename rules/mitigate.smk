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
        f"{audit.root}/logs/hidden.log",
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
        frames="results/{run}/data/mitigated-{mitigation}/{shard}.frames.npy",
        clips="results/{run}/data/mitigated-{mitigation}/{shard}.clips.parquet",
        guidance="results/{run}/data/mitigated-{mitigation}/{shard}.guidance.parquet",
        adjusted="results/{run}/data/mitigated-{mitigation}/{shard}.adjusted.parquet",
    log:
        "results/{run}/logs/mitigate_clips/{mitigation}.{shard}.log",
    benchmark:
        "results/{run}/benchmarks/mitigate_clips/{mitigation}.{shard}.tsv"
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
