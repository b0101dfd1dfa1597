"""What rules take where videos are searched whole: functions of their wildcards."""

from vidmem._config.coverage import LONGEST_VIDEO_S

LONGEST_S = float(config.get("longest_video_s", LONGEST_VIDEO_S))
EXACT = {key: config["search"][key] for key in ("top_k", "block")}  # an index is certified at the threshold that these give
# Samples are embedded while they are read, and again where they are refined. Those jobs then need the network.
WHOLE_WEIGHTS = weights_of(audit.descriptor_weights) if audit.whole else []
WHOLE_GPUS = audit.descriptor_gpus if audit.whole else 0
WHOLE_SAMPLE_KEYS = {"preset": lambda wildcards: audit.stored_preset_of(f"generated-{wildcards.model}"), "longest_s": LONGEST_S}
WHOLE_FLOW_KEYS = {"moves": lambda wildcards: config["corpora"][corpus_of_set(wildcards)]["frames"] > 1}


def windows_or_whole(windows, whole):
    """What a rule has with the coverage of this audit."""
    return whole if audit.whole else windows


# The names that four rules have with this coverage. Profiles, estimates and --forcerun know them by these.
SAMPLE_RULE = windows_or_whole("read_generated", "read_samples")
FLOW_RULE = windows_or_whole("compute_flow", "flow_videos")
SEARCH_RULE = windows_or_whole("search_content", "search_videos")
CALIBRATION_RULE = windows_or_whole("calibrate", "calibrate_videos")


def corpus_preset(wildcards):
    return audit.stored_preset_of(f"corpus-{wildcards.corpus}")


def frames_of_shard(wildcards):
    """Path of the frames of a shard, or of the part of a set of samples that it is; [] if they are read again."""
    return audit.stored_frames(wildcards.set, wildcards.get("shard") or wildcards.part)


def of_whole(path, **fields):
    """Paths of files that only an audit of whole videos has; [] for windows."""
    return audit.each(path, **fields) if audit.whole else []


def samples_of_corpus(wildcards):
    """Paths of the lists of the clip tables of the models that are audited against a corpus."""
    return audit.lists("clips", audit.samples_of(wildcards.corpus))


def content_first(wildcards):
    """Files that the flows of a set wait for, because they would take the cores that the answer on content needs."""
    return of_whole(paths.NEGATIVES, corpus=corpus_of_set(wildcards), part="0")
