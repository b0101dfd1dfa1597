"""What the rules of detect.smk take: functions of their wildcards."""

from vidmem._models.signatures import told_rate


def probing_keys(wildcards):
    """Keys of a model that change its first denoising step."""
    model = config["models"][wildcards.model]
    return probe_keys(model, told_rate(model["pipeline"]))


def probed_call(wildcards):
    """Arguments of the probed calls that the scores depend on, as the guard compares them."""
    model = config["models"][wildcards.model]
    return {"negative_prompt": model["negative_prompt"] or "", "guidance_scale": model["guidance"]}
