"""What the rules of mitigate.smk take: functions of their wildcards."""

from vidmem._config.audit import generation_keys


def mitigated_model(wildcards):
    """Name of the model that a mitigation is for."""
    return audit.mitigations[wildcards.mitigation]["model"]


def mitigated_inputs(wildcards):
    """Prompts, detector and record of the model that a mitigation is for."""
    model = mitigated_model(wildcards)
    return {
        "prompts": audit.path(paths.PROMPTS, model=model),
        "detector": audit.path(paths.DETECTORS, model=model),
        "model": audit.path(paths.MODEL_RECORD, model=model),
    }


def mitigating_keys(wildcards):
    """Keys that change what the model of a mitigation generates."""
    return generation_keys(config["models"][mitigated_model(wildcards)])


def hidden_inputs(wildcards):
    """For all mitigations: the models, their prompts and detectors, what they replayed with and without, and the training clips."""
    models = sorted({mitigation["model"] for mitigation in audit.mitigations.values()})
    sets = [f"generated-{name}" for name in models] + [f"mitigated-{name}" for name in audit.mitigations]
    corpora = sorted({config["models"][name]["corpus"] for name in models})
    of_models = paths.MODEL_RECORD, paths.DETECTORS, paths.PROMPTS, paths.NEGATIVE_PROMPTS
    return {
        "run": [
            *(audit.path(path, model=name) for name in models for path in of_models),
            *audit.each(paths.SCORES, set=sets),
            audit.path(paths.THRESHOLDS),
            *audit.lists("frames", [f"corpus-{name}" for name in corpora]),
        ],
        "weights": weights_of(audit.descriptor_weights),
    }
