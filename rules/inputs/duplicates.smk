"""What the rules of duplicates.smk take, and what is checked before their first job."""

DEDUPLICATED = config.get("duplicates") or [*config["models"].values(), *config["inversions"].values()][0]["corpus"]
ITS_FEATURES = audit.corpus_list("content", DEDUPLICATED)
ITS_INDEX = [f"{audit.root}/index/{DEDUPLICATED}/content.{ending}" for ending in ("faiss", "lists")]
ITS_INDEX, ITS_RECALL = (
    (ITS_INDEX, [f"{audit.root}/duplicates/recall.json"]) if config["search"]["method"] == "index" else ([], [])
)


def digest_of_all_files(wildcards):
    """What changes with any file of the sets, such as a mask. The digests of the shards only know footage and captions."""
    from vidmem._datasets.folders.set_files import SetFiles
    from vidmem._datasets.items.item import has_own_files
    from vidmem._datasets.listing import list_source

    sources = filter(has_own_files, config["corpora"][DEDUPLICATED]["sources"])
    return [SetFiles(source, list_source(source) if source["kind"] == "list" else []).digest(audit.root) for source in sources]


def check_duplicates():
    """Stop a run before its first job if its targets do not fit the configuration, or if the split has no folder."""
    from vidmem._datasets.fraction import is_partial

    due = plan.due_rules()
    try:
        if "search_duplicates" in due and not audit.audited:
            raise VidmemError("the corpus to search", "none", "config key duplicates", f"duplicates: {DEDUPLICATED}")
        if "search_duplicates" in due and not audit.whole:
            raise VidmemError(
                "coverage: whole", "windows", "config key coverage", "vidmem duplicates FOLDER needs no configuration"
            )
        if due & {"write_duplicates", "split"} and any(map(is_partial, config["corpora"][DEDUPLICATED]["sources"])):
            hint = "remove it: the lists of files to keep would lack all that lies outside the part"
            raise VidmemError("a whole corpus to clean or split", "a part of one", "config key fraction", hint)
        if not audit.models and due & {"write_verdict", "write_content", "write_thresholds", "show_literature"}:
            targets = "inversion" if config["inversions"] else "duplicates or split"
            raise VidmemError("a model to audit", "none", "config key models", f"without one, ask for {targets}")
        if "split" in due:
            from vidmem._pipeline.split_files import split_folder

            split_folder(config)
    except VidmemError as error:
        raise WorkflowError(f"The configuration does not hold.\n{error}") from None
