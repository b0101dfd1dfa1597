"""What the rules of generate.smk take: functions of their wildcards."""

from vidmem._config.audit import generation_keys
from vidmem._models.generation.detector_records import asked, need_attention


def given_frames(wildcards):
    """Path of the list of clip tables and frames of the corpus, for a model that starts from a frame of the corpus."""
    model = config["models"][wildcards.model]
    return [audit.corpus_list("frames", model["corpus"])] if model["first_frame"] is not None else []


def generating_keys(wildcards):
    """Keys of a model that change what it generates."""
    return generation_keys(config["models"][wildcards.model])


def generated_clips(wildcards):
    """List or folder of the clips that were generated elsewhere, if it exists."""
    return user_inputs([config["models"][wildcards.model]["path"]])


def digest_generated(wildcards):
    """Digest of the names and contents of the clips that were generated elsewhere; '' for an error that the job will report."""
    from vidmem._inputs.listing.samples.listing import digest_made

    try:
        return digest_made(wildcards.model, config["models"][wildcards.model]) if invocation.is_main_process else PLANNED
    except VidmemError:
        return ""
