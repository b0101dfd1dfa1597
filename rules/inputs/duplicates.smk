"""What the rules of duplicates.smk take."""

from vidmem._workflow.run.targets import deduplicated_corpus

DEDUPLICATED = deduplicated_corpus(config)
ITS_FEATURES = audit.corpus_list("content", DEDUPLICATED)
ITS_INDEX = audit.index_files(DEDUPLICATED, "content")["index"]
ITS_RECALL = audit.each(paths.DUPLICATE_RECALL) if ITS_INDEX else []
FILE_LISTS = audit.each(paths.FILE_LIST, name=["keep", "keep-all", "delete"])


def digest_of_all_files(wildcards):
    """What changes with any file of the sets, such as a mask. The digests of the shards only know footage and captions."""
    from vidmem._inputs.listing.examples.set_files import SetFiles
    from vidmem._inputs.datasets.items.item import has_own_files
    from vidmem._inputs.listing.corpus import list_source

    sources = filter(has_own_files, config["corpora"][DEDUPLICATED]["sources"])
    return [SetFiles(source, list_source(source) if source["kind"] == "list" else []).digest(audit.root) for source in sources]
