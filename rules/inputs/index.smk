"""What the rules of index.smk take: functions of their wildcards."""

# An exact search does not wait for the index, but the curation may.
INDEX_PRIORITY = FOR_CONTENT if config["search"]["method"] == "index" else CURATION_PRIORITY


def background_of_index(wildcards):
    """Path of the background by which an index of motion compares; [] for an index of content."""
    return audit.each(paths.BACKGROUND, corpus=wildcards.corpus) if wildcards.kind == "motion" else []


def motion_keys(wildcards):
    """Keys of the motion metric for an index of motion; {} for an index of content."""
    return audit.motion_search if wildcards.kind == "motion" else {}


def certificate_queries(wildcards):
    """Lists of the features of all clips that are looked up in a corpus: generated clips, held-out clips and controls."""
    sets = [*audit.samples_of(wildcards.corpus), f"corpus-{wildcards.corpus}", f"controls-{wildcards.corpus}"]
    return audit.lists(wildcards.kind, sets)


def compared_references(wildcards):
    """Path of the list of the references that a kind of queries is compared with."""
    return audit.corpus_list(audit.compared_with(wildcards.kind), wildcards.corpus)


def certified_index(wildcards):
    """Path of the index that a kind of queries goes through."""
    return audit.path(paths.INDEX, corpus=wildcards.corpus, kind=audit.compared_with(wildcards.kind))


def certified_lists(wildcards):
    """Path of the inverted lists of that index."""
    return audit.path(paths.INDEX_LISTS, corpus=wildcards.corpus, kind=audit.compared_with(wildcards.kind))
