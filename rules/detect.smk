"""Detection while generating: do the first steps separate planted prompts from harmless prompts?

Takes: prompts of the models that take prompts; negative prompts of the user; frames of the corpus, for a model that
starts from one.
Makes: negative prompts, probes of the first steps, fitted detectors.
"""


include: "inputs/detect.smk"


rule list_negatives:
    input:
        clips=corpus_captions,
        listed=ancient(user_inputs(audit.negative_files)),
        prompts=prompts_with_frames,
    output:
        audit.path(paths.NEGATIVE_PROMPTS),
    log:
        log_of("list_negatives/{model}"),
    wildcard_constraints:
        model=one_of(audit.guided),
    priority: FOR_VERDICT
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("list_negatives"),
    params:
        negatives=negative_keys,
        listed=digest_prompt_files(audit.negative_files),
        seed=config["seed"],
        code=RECIPES["list_negatives"],
    script:
        "../workflow_scripts/generation/list_negatives.py"


rule probe_guidance:
    input:
        prompts=audit.path(paths.PROMPTS),
        negatives=audit.path(paths.NEGATIVE_PROMPTS),
        model=audit.path(paths.MODEL_RECORD),
        corpus=given_frames,
    output:
        audit.path(paths.PROBES, set="generated-{model}"),
    log:
        log_of("probe_guidance/{model}.{shard}"),
    benchmark:
        benchmark_of("probe_guidance/{model}.{shard}")
    wildcard_constraints:
        model=one_of(audit.guided),
    priority: FOR_VERDICT
    conda:
        TORCH_ENVIRONMENT
    threads: threads_of("probe_guidance", share_of_cores(len(audit.prompted) * len(audit.sample_shards)))
    resources:
        **resources_of("probe_guidance"),
    params:
        seed=config["seed"],
        shards=config["sample_shards"],
        draws=config["detection"]["draws"],
        extra_pass=config["detection"]["extra_pass"],
        baselines=config["detection"]["baselines"],
        spec=probing_keys,
        recipe=RECIPES["probe_guidance"],
    script:
        "../workflow_scripts/generation/probe_guidance.py"


rule fit_detectors:
    input:
        prompts=audit.path(paths.PROMPTS),
        negatives=audit.path(paths.NEGATIVE_PROMPTS),
        probes=audit.each(paths.PROBES, set="generated-{model}", shard=audit.sample_shards),
    output:
        detectors=audit.path(paths.DETECTORS),
        one_step=audit.path(paths.ONE_STEP_SCORES),
    log:
        log_of("fit_detectors/{model}"),
    wildcard_constraints:
        model=one_of(audit.guided),
    priority: FOR_PAGE
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("fit_detectors"),
    params:
        planted=config["detection"]["planted"],
        call=probed_call,
        code=RECIPES["fit_detectors"],
    script:
        "../workflow_scripts/generation/fit_detectors.py"
