"""What the rules of corpus.smk take: functions of their wildcards."""

from functools import cache
from threading import Lock

_listing = Lock()


@cache
def digests_of(corpus):
    """Digest of each shard of a corpus, and what is wrong with its lists, or None. They are read once for all shards."""
    from vidmem._datasets.kept_listing import KeptListing

    try:
        listing = KeptListing(f"{audit.root}/lists/{corpus}", config["corpora"][corpus]["sources"], audit.shard_count(corpus))
        if (items := audit.size_of(corpus).items) > LISTED_FILES and not listing.folder.is_dir():
            print(f"Listing the corpus {corpus} once: about {items:,} items, at 1 to 4 minutes a million.", file=sys.stderr)
        return listing.digests(), None
    except VidmemError as error:  # check_needs stops a run that would read them
        return [str(error)] * audit.shard_count(corpus), error


def digest_shard(wildcards):
    """Digest of the entries of a corpus that belong to a shard. A clip that is added to a list changes the digest of one shard.

    Only the main process computes the digests: when it compares finished results, or starts a job. A new audit is planned first.
    """
    from vidmem._base.job_recipes import LaterText

    def find():
        with _listing:  # jobs start in threads
            return digests_of(wildcards.corpus)[0][int(wildcards.shard)]

    return LaterText(find) if invocation.is_main_process and not os.environ.get(MINIATURE) else PLANNED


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
