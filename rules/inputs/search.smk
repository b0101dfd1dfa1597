"""What the rules of search.smk take: functions of their wildcards."""

from functools import cache

from vidmem._config.first_pass import has_first_pass


def background_of_set(wildcards):
    """Path of the background of the corpus that a set of clips is compared with."""
    return f"{audit.root}/background/{audit.corpus_of(wildcards.set)}.parquet"


def searched_files(wildcards, kind):
    """Features of a part of a set and of its corpus; also the index, its lists and its certificate if the search uses it."""
    folder = f"{audit.root}/index/{audit.corpus_of(wildcards.set)}"
    exact, index = not audit.uses_index(corpus_of_set(wildcards), kind), audit.compared_with(kind)
    return audit.looked_up(wildcards.set, int(wildcards.part), kind) | {
        "index": [] if exact else [f"{folder}/{index}.faiss", f"{folder}/{index}.lists"],
        "certificate": [] if exact else [f"{folder}/{kind}.certificate.json"],
    }


def searched_content(wildcards):
    """Input files of a content search."""
    return searched_files(wildcards, "content")


def searched_regions(wildcards):
    """Input files of a search by regions."""
    return searched_files(wildcards, "regions")


def searched_motion(wildcards):
    """Input files of a motion search."""
    cut = audit.whole and wildcards.set.startswith("corpus-")  # held-out videos are looked up at the length of the samples
    excerpts = [f"{audit.root}/data/{wildcards.set}/excerpts.parquet"] if cut else []
    frames = frames_of_shard(wildcards) if has_first_pass(config) and not cut else []
    others = {"background": background_of_set(wildcards), "excerpts": excerpts, "frames": frames}
    candidates = {"scanned": scanned_motion(wildcards.set), "partners": paired_motion(wildcards.set)}
    return searched_files(wildcards, "motion") | others | candidates


def paired_motion(name):
    """Path of the pairs of a set, if its motion is compared in these alone; else []."""
    return [f"{audit.root}/pairs/{name}.parquet"] if audit.only_pairs else []


def pairs_of_corpus(wildcards):
    """Paths of the pairs of all samples that are compared with a corpus."""
    sets = [*(f"generated-{name}" for name in audit.models), *(f"mitigated-{name}" for name in audit.mitigations)]
    return [path for name in sets if audit.corpus_of(name) == wildcards.corpus for path in paired_motion(name)]


def scanned_motion(name):
    """Path of the candidates that the slices of a large corpus have for a set; [] for a small corpus."""
    is_sliced = audit.is_large(audit.corpus_of(name)) and not audit.only_pairs
    return [f"{audit.root}/slices/{name}/candidates.parquet"] if is_sliced else []


def scanned_slices(wildcards):
    """Paths of what each of these slices has found."""
    return [f"{audit.root}/slices/{wildcards.set}/{number}.parquet" for number in audit.slices_of(corpus_of_set(wildcards))]


def flows_of_corpus(wildcards):
    """Path of the list of the flows that a set is compared with."""
    return audit.corpus_list("motion", corpus_of_set(wildcards))


def gathered_motion(wildcards):
    """Input files of the motion searches of all parts of a set."""
    name = wildcards.set
    own = audit.listed_shards(name, "motion")
    is_real = name.startswith("corpus-")
    by_content = [f"{audit.root}/matches/{name}/{part}.content.parquet" for part in audit.sample_shards]
    return {
        "query_clips": own["clips"],
        "query_arrays": own["flows"],
        "query_rows": own["pairs"],
        "references": flows_of_corpus(wildcards),
        "descriptors": audit.corpus_list("content", corpus_of_set(wildcards)),
        "background": background_of_set(wildcards),
        "excerpts": [f"{audit.root}/data/{name}/excerpts.parquet"] if is_real else [],
        "sources": f"{audit.root}/data/{name}/sources.parquet" if is_real else [],
        "content": by_content if given_frame_lists(wildcards) else [],
    }


def searched_controls(wildcards):
    """Paths of the matches of the controls of a large corpus; [] where the calibration searches them itself."""
    parts = audit.sample_shards if audit.is_large(wildcards.corpus) else []
    return [f"{audit.root}/matches/controls-{wildcards.corpus}/{part}.calibration.parquet" for part in parts]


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
