"""What the rules of features.smk take: functions of their wildcards."""

from vidmem._workflow.reruns.safeguards import can_order_jobs


def stored_frames(wildcards):
    """Path of the frames of a shard; [] for a corpus whose frames are read again."""
    return audit.stored_frames(wildcards.set, wildcards.shard)


def chosen_negatives(wildcards):
    """Path of the names of the training clips whose regions are described, too; [] for other sets, and if all clips' are."""
    needed = wildcards.set.startswith("corpus-") and config["regions"]["use"] == "queries"
    return audit.each(paths.REGION_NEGATIVES, corpus=corpus_of_set(wildcards)) if needed else []
