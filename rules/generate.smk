"""Generation: the samples of each model, with recorded guidance; or samples that were generated elsewhere.

Takes: prompts and records of the models; folders of samples of the user.
Makes: the set generated-<model>: frames, clip tables and guidance by shard.
"""


include: "inputs/generate.smk"


rule generate_clips:
    input:
        prompts=audit.path(paths.PROMPTS),
        model=audit.path(paths.MODEL_RECORD),
        corpus=given_frames,
    output:
        frames=audit.path(paths.FRAMES, set="generated-{model}"),
        clips=audit.path(paths.CLIP_TABLE, set="generated-{model}"),
        guidance=audit.path(paths.GUIDANCE, set="generated-{model}"),
    log:
        log_of("generate_clips/{model}.{shard}"),
    benchmark:
        benchmark_of("generate_clips/{model}.{shard}")
    wildcard_constraints:
        model=one_of(audit.prompted),
    priority: FOR_CONTENT
    conda:
        TORCH_ENVIRONMENT
    threads: threads_of("generate_clips", share_of_cores(len(audit.prompted) * len(audit.sample_shards)))
    resources:
        **resources_of("generate_clips"),
    params:
        seed=config["seed"],
        shards=config["sample_shards"],
        spec=generating_keys,
        attention=need_attention(asked(config["detection"]["baselines"])),
        recipe=lambda wildcards: samples_recipe(RECIPES["generate_clips"], config["models"][wildcards.model]),
    script:
        "../workflow_scripts/generation/generate_clips.py"


rule read_generated:
    input:
        listed=windows_or_whole(ancient(generated_clips), []),
        corpus=corpus_captions,
        weights=WHOLE_WEIGHTS,
    output:
        frames=windows_or_whole(audit.path(paths.FRAMES, set="generated-{model}"), []),
        clips=audit.path(paths.CLIP_TABLE, set="generated-{model}"),
        guidance=audit.path(paths.GUIDANCE, set="generated-{model}"),
        descriptors=windows_or_whole([], audit.path(paths.DESCRIPTORS, set="generated-{model}")),
        rows=windows_or_whole([], audit.path(paths.DESCRIPTOR_ROWS, set="generated-{model}")),
    log:
        log_of(f"{SAMPLE_RULE}/{{model}}.{{shard}}"),
    benchmark:
        benchmark_of(f"{SAMPLE_RULE}/{{model}}.{{shard}}")
    wildcard_constraints:
        model=one_of([] if audit.whole else audit.from_files),
    priority: FOR_CONTENT
    conda:
        windows_or_whole("../envs/media.yaml", DESCRIPTOR_ENVIRONMENT)
    threads: threads_of(SAMPLE_RULE, windows_or_whole(1, share_of_cores(len(audit.sample_shards))))
    resources:
        **resources_of(SAMPLE_RULE),
    params:
        **windows_or_whole({}, WHOLE_SAMPLE_KEYS),
        shards=config["sample_shards"],
        model=lookup("models/{model}", within=config),
        files=digest_generated,
        code=windows_or_whole(RECIPES["read_generated"], RECIPES["read_samples"]),
    script:
        "../workflow_scripts/generation/read_generated.py"


# The same rule for whole videos (`coverage: whole`).
use rule read_generated as read_samples with:
    wildcard_constraints:
        model=one_of(audit.from_files if audit.whole else []),
