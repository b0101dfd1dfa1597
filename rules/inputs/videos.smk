"""What rules take where videos are searched whole: functions of their wildcards."""

from vidmem.config import _LONGEST_VIDEO_S

_LONGEST_S = float(config.get("longest_video_s", _LONGEST_VIDEO_S))
_EXACT = {key: config["search"][key] for key in ("top_k", "block")}  # an index is certified at the threshold that these give
# Refinement embeds frames. So the search and the calibration then need the network, and all that it depends on.
_REFINING_WEIGHTS = weights_of(audit.descriptor_weights) if audit._whole else []
_REFINING_GPUS = audit.descriptor_gpus if audit._whole else 0


def _if_whole(pattern):
    """A regular expression that matches nothing unless videos are searched whole."""
    return pattern if audit._whole else one_of([])


def _corpus_preset(wildcards):
    return audit.preset_of(f"corpus-{wildcards.corpus}")


def _frames_of_shard(wildcards):
    """Path of the frames of a shard; [] for a set whose frames are read again."""
    return [] if wildcards.set in audit._unstored else [f"{audit.root}/data/{wildcards.set}/{wildcards.shard}.frames.npy"]


def _frames_of_part(wildcards):
    """Path of the stored frames that the refinement of a part of a set reads; [] if there are none, or for windows."""
    stored = audit._whole and wildcards.set not in audit._unstored
    return [f"{audit.root}/data/{wildcards.set}/{wildcards.part}.frames.npy"] if stored else []


def _of_whole(*names):
    """Paths of files that only an audit of whole videos has; [] for windows."""
    return [f"{audit.root}/{name}" for name in names] if audit._whole else []


def _samples_of_corpus(wildcards):
    """Paths of the lists of the clip tables of the models that are audited against a corpus."""
    return audit.lists("clips", [f"generated-{name}" for name in audit.models_of(wildcards.corpus, audit.models)])


def _content_first(wildcards):
    """Files that the flows of a set wait for, because they would take the cores that the answer on content needs."""
    return [f"{audit.root}/negatives/{corpus_of_set(wildcards)}/0.parquet"]
