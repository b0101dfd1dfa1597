"""What the rules of duplicates.smk take."""

from vidmem._workflow.run.targets import deduplicated_corpus

DEDUPLICATED = deduplicated_corpus(config)
ITS_FEATURES = audit.corpus_list("content", DEDUPLICATED)
ITS_INDEX = [f"{audit.root}/index/{DEDUPLICATED}/content.{ending}" for ending in ("faiss", "lists")]
ITS_INDEX, ITS_RECALL = (
    (ITS_INDEX, [f"{audit.root}/duplicates/recall.json"]) if config["search"]["method"] == "index" else ([], [])
)


def digest_of_all_files(wildcards):
    """What changes with any file of the sets, such as a mask. The digests of the shards only know footage and captions."""
    from vidmem._inputs.listing.examples.set_files import SetFiles
    from vidmem._inputs.datasets.items.item import has_own_files
    from vidmem._inputs.listing.corpus import list_source

    sources = filter(has_own_files, config["corpora"][DEDUPLICATED]["sources"])
    return [SetFiles(source, list_source(source) if source["kind"] == "list" else []).digest(audit.root) for source in sources]
