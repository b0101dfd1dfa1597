"""What the rules of search.smk take: functions of their wildcards."""

from functools import cache

from vidmem._config.first_pass import has_first_pass


def background_of_set(wildcards):
    """Path of the background of the corpus that a set of clips is compared with."""
    return audit.path(paths.BACKGROUND, corpus=audit.corpus_of(wildcards.set))


def searched_files(wildcards, kind):
    """Features of a part of a set and of its corpus; also the index, its lists and its certificate if the search uses it."""
    corpus = corpus_of_set(wildcards)
    references = {"references": audit.corpus_list(audit.compared_with(kind), corpus)}
    return audit.looked_up(wildcards.set, int(wildcards.part), kind) | references | audit.index_files(corpus, kind)


def searched_content(wildcards):
    """Input files of a content search."""
    return searched_files(wildcards, "content")


def searched_regions(wildcards):
    """Input files of a search by regions."""
    return searched_files(wildcards, "regions")


def searched_motion(wildcards):
    """Input files of a motion search."""
    cut = audit.whole and wildcards.set.startswith("corpus-")  # held-out videos are looked up at the length of the samples
    excerpts = audit.each(paths.EXCERPTS, corpus=corpus_of_set(wildcards)) if cut else []
    frames = frames_of_shard(wildcards) if has_first_pass(config) and not cut else []
    others = {"background": background_of_set(wildcards), "excerpts": excerpts, "frames": frames}
    candidates = {"scanned": audit.scanned_motion(wildcards.set), "partners": audit.paired_motion(wildcards.set)}
    return searched_files(wildcards, "motion") | others | candidates


def scanned_slices(wildcards):
    """Paths of what each slice of a large corpus has found for a set."""
    return audit.each(paths.SCANNED_SLICE, set=wildcards.set, slice=audit.slices_of(corpus_of_set(wildcards)))


def flows_of_corpus(wildcards):
    """Path of the list of the flows that a set is compared with."""
    return audit.corpus_list("motion", corpus_of_set(wildcards))


def gathered_motion(wildcards):
    """Input files of the motion searches of all parts of a set."""
    name = wildcards.set
    own = audit.listed_shards(name, "motion")
    is_real = name.startswith("corpus-")
    by_content = audit.each(paths.MATCHES, set=name, part=audit.sample_shards, kind="content")
    return {
        "query_clips": own["clips"],
        "query_arrays": own["flows"],
        "query_rows": own["pairs"],
        "references": flows_of_corpus(wildcards),
        "descriptors": audit.corpus_list("content", corpus_of_set(wildcards)),
        "background": background_of_set(wildcards),
        "excerpts": audit.each(paths.EXCERPTS, corpus=corpus_of_set(wildcards)) if is_real else [],
        "sources": audit.each(paths.SOURCES, corpus=corpus_of_set(wildcards)) if is_real else [],
        "content": by_content if given_frame_lists(wildcards) else [],
    }


def searched_controls(wildcards):
    """Paths of the matches of the controls of a large corpus; [] where the calibration searches them itself."""
    parts = audit.sample_shards if audit.is_large(wildcards.corpus) else []
    return audit.each(paths.CONTROL_MATCHES, corpus=wildcards.corpus, part=parts)


@cache
def samples_may_have_inputs(name):
    """Whether a set of samples that were generated elsewhere may name inputs. Its folder is walked once for all shards."""
    from vidmem._inputs.listing.samples.inputs import may_have_inputs

    return may_have_inputs(config["models"][name.removeprefix("generated-")])


def given_frame_lists(wildcards):
    """Lists of the frames of a set of samples and of its corpus, if the model may have been given frames; else []."""
    model = config["models"].get(wildcards.set.removeprefix("generated-"), {}) if wildcards.set.startswith("generated-") else {}
    given = model.get("first_frame") or (model.get("kind") == "files" and samples_may_have_inputs(wildcards.set))
    return audit.lists("frames", [wildcards.set, f"corpus-{model['corpus']}"]) if given else []


def given_corpus(wildcards):
    """Name -> keys of the corpus of such a set; else {}."""
    return {(name := corpus_of_set(wildcards)): config["corpora"][name]} if given_frame_lists(wildcards) else {}
