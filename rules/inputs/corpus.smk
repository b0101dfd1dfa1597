"""What the rules of all stages take of a corpus: functions of their wildcards."""

from vidmem._config.audit import LISTED_SHARDS
from vidmem._workflow.run.user_files import shard_digest


def corpus_records(wildcards):
    """Paths of the records of the data sets that the fetch stage downloads for a corpus."""
    return audit.fetched_sources(wildcards.corpus)


def region_lists(role):
    """Path of the list of the regions of a corpus or of its controls; none where regions are not looked up."""
    return audit.lists("regions", [f"{role}-{{corpus}}"]) if "regions" in audit.kinds else []


def corpus_captions(wildcards):
    """Path of the list of the clip tables of a model's corpus."""
    return audit.corpus_list("clips", config["models"][wildcards.model]["corpus"])


def corpus_of_set(wildcards):
    """Name of the corpus that a set of clips is compared with."""
    return audit.corpus_of(wildcards.set)


def inverted_frames(wildcards):
    """Path of the list of the clip tables and frames of the corpus whose images are inverted."""
    return audit.corpus_list("frames", config["inversions"][wildcards.inversion]["corpus"])


def digest_shard(wildcards):
    """Digest of the items of a corpus that belong to a shard."""
    return shard_digest(this_run, wildcards.corpus, int(wildcards.shard))


def shard_count(wildcards):
    """Number of the shards of a corpus."""
    return audit.shard_count(wildcards.corpus)


def corpus_footage(wildcards):
    """Keys of a corpus that change its frames."""
    return audit.footage(wildcards.corpus)


def shards_to_list(wildcards):
    """Files that a list of shards names."""
    return audit.listed_shards(wildcards.set, wildcards.kind)


def names_in_list(wildcards):
    """Names of the groups of files in a list of shards."""
    return list(LISTED_SHARDS[wildcards.kind])
