"""What the rules of detect.smk take: functions of their wildcards."""

from vidmem._config.audit import probe_keys
from vidmem._models.generation.guidance_scale import guided_call
from vidmem._models.signatures import call_of, told_rate


def prompts_with_frames(wildcards):
    """Path of the prompts of a model that starts from a frame. Its negatives are the held-out videos that these leave."""
    return audit.each(paths.PROMPTS, model=wildcards.model) if config["models"][wildcards.model]["first_frame"] else []


def negative_keys(wildcards):
    """Keys that choose the negatives of a model. For one that starts from a frame, also whether it takes a prompt."""
    model, negatives = config["models"][wildcards.model], config["detection"]["negatives"]
    if not model["first_frame"]:
        return negatives
    call = call_of(model["pipeline"])
    return negatives | {"prompted": call is None or "prompt" in call}


def probing_keys(wildcards):
    """Keys of a model that change its first denoising step."""
    model = config["models"][wildcards.model]
    return probe_keys(model, told_rate(model["pipeline"]))


def probed_call(wildcards):
    """Arguments of the probed calls that the scores depend on, as the guard compares them."""
    return guided_call(config["models"][wildcards.model])
