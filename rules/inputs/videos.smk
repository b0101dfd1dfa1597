"""What rules take where videos are searched whole: functions of their wildcards."""

from vidmem._config.schema import LONGEST_VIDEO_S

_LONGEST_S = float(config.get("longest_video_s", LONGEST_VIDEO_S))
_EXACT = {key: config["search"][key] for key in ("top_k", "block")}  # an index is certified at the threshold that these give
# Samples are embedded while they are read, and again where they are refined. Those jobs then need the network.
_WHOLE_WEIGHTS = weights_of(audit.descriptor_weights) if audit.whole else []
_WHOLE_GPUS = audit.descriptor_gpus if audit.whole else 0
_WHOLE_SAMPLE_KEYS = {"preset": lambda wildcards: audit.preset_of(f"generated-{wildcards.model}"), "longest_s": _LONGEST_S}
_WHOLE_FLOW_KEYS = {"moves": lambda wildcards: config["corpora"][corpus_of_set(wildcards)]["frames"] > 1}


def _windows_or_whole(windows, whole):
    """What a rule has with the coverage of this audit."""
    return whole if audit.whole else windows


def _of_rule(folder, windows, whole, name):
    """Path of a log or a benchmark, in the folder of the rule's name with this coverage."""
    return f"results/{{run}}/{folder}/{_windows_or_whole(windows, whole)}/{name}"


def _corpus_preset(wildcards):
    return audit.preset_of(f"corpus-{wildcards.corpus}")


def _frames_of_shard(wildcards):
    """Path of the frames of a shard, or of the part of a set of samples that it is; [] if they are read again."""
    shard = wildcards.get("shard") or wildcards.part
    return [] if wildcards.set in audit.unstored else [f"{audit.root}/data/{wildcards.set}/{shard}.frames.npy"]


def _of_whole(*names):
    """Paths of files that only an audit of whole videos has; [] for windows."""
    return [f"{audit.root}/{name}" for name in names] if audit.whole else []


def _samples_of_corpus(wildcards):
    """Paths of the lists of the clip tables of the models that are audited against a corpus."""
    return audit.lists("clips", [f"generated-{name}" for name in audit.models_of(wildcards.corpus, audit.models)])


def _content_first(wildcards):
    """Files that the flows of a set wait for, because they would take the cores that the answer on content needs."""
    return _of_whole(f"negatives/{corpus_of_set(wildcards)}/0.parquet")
