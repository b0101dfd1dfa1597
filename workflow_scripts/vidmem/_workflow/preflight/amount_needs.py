"""Needs that the lists of the corpora decide before anything is read: enough clips for every stage, and targets that exist."""

from __future__ import annotations

import importlib.util
import math
import re
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from ..._audit.calibrate.labels import listed_labels
from ..._base.clip_table import REFERENCE_SPLITS
from ..._base.needs import Mismatch, Need, correction, in_words
from ..._base.statistics import negatives_needed
from ..._base.where import InFile, file_named_by
from ..._config.audit import absent_group_lists
from ..._config.coverage import is_whole
from ..._config.dimension import assumed_dimension
from ..._config.schema import Config
from ..._config.sharding import sharding_of
from ..._inputs.datasets.layouts import LAYOUTS
from ..._inputs.datasets.listing_calls import find_items
from ..._inputs.listing.corpus import LISTED_FILES
from ..._inputs.listing.hub_datasets import NotFetched
from ..._inputs.listing.own_layouts import SPLITS
from ..._inputs.listing.samples.listing import list_made
from ..._inputs.setup.counting import LISTED_ITEMS, Count, count_corpus
from ..._invmm.method.groups import Groups
from ..._metrics.registry import metric_of
from ..._models.prompts.prompt_lists import load_prompt_list
from ..._models.signatures import is_unconditional
from ...errors import VidmemError

GENERATED = re.compile(r"-s\d+$")
"""End of the ids of generated clips: the number of the sample."""
LOOKED_UP_LATER = "the corpus is large, so its clip ids are looked up when the audit starts"


class Kind(NamedTuple):
    """What a listed clip counts as: its split, whether it has a caption, and its largest number of frames."""

    split: str
    captioned: bool
    frames: int


@dataclass(frozen=True)
class Want:
    """So many listed clips, or vectors of them, without which a stage ends in an error.

    Attributes:
        key: config key that asks for them; what: what is counted, in words; remedy: what helps.
        least: how many are needed; have: how many the clips give that were counted.
    """

    key: str
    what: str
    least: int
    have: Callable[[Counter[Kind]], int]
    remedy: str


def amount_needs(config: Config, searches_long_lists: bool = False) -> list[Need]:
    """Needs of clips and of targets that the corpora do not list. What is listed has no row.

    A list that cannot be read has a row of its own.

    Args:
        searches_long_lists: whether to look for the ids of targets and labels in a corpus of more than LISTED_FILES items.
            That takes many minutes until a run has listed it.
    """
    used = sorted({entry["corpus"] for kind in ("models", "inversions") for entry in config[kind].values()})
    rows: list[Need] = []
    skipped = {name for name in used if sharding_of(config, name).size.items > LISTED_FILES and not searches_long_lists}
    for name in used:
        try:
            rows += [*_wanting(config, name), *_unknown_targets(config, name, name in skipped), *_group_needs(config, name)]
        except NotFetched:
            continue  # the row of the data set says that it is to be fetched
        except VidmemError as error:
            rows.append(
                Need("Training data", name, "missing", in_words(error), correction(error, "", f"correct {error.where}"))
            )
    if skipped and config["labels"]["file"]:
        return [*rows, Need("Lists", config["labels"]["file"], "unknown", LOOKED_UP_LATER)]
    return [*rows, *_unknown_labels(config)]


def _group_needs(config: Config, corpus: str) -> Iterator[Need]:
    """Needs of inversions whose groups are empty, overlap, or name images that the corpus does not list."""
    sources = config["corpora"][corpus]["sources"]
    for name, inversion in _of_corpus(config["inversions"], corpus):
        for path in absent_group_lists(inversion):
            yield Need("Lists", path, "unknown", f"not there, so {name} has no groups", config["obtain"].get(path, ""))
        try:
            groups = Groups(inversion)
            is_listed = all(Path(source["path"]).exists() and not source["repository"] for source in sources)
            if groups.names and is_listed and sharding_of(config, corpus).size.items <= LISTED_FILES:
                for item in (item for source in sources for item in LAYOUTS[source["kind"]].items(source)):
                    groups.group_of(item.clip_id, item.name, item.source, item.split, item.copies)
                groups.check_complete()
        except VidmemError as error:
            yield Need("Lists", f"inversions.{name}.groups", "missing", in_words(error), error.hint or f"correct {error.where}")


def _unknown_labels(config: Config) -> Iterator[Need]:
    """Need of a list of labels that names clips which no corpus lists. Clips that are yet to be generated are not checked."""
    path = config["labels"]["file"]
    if not path or not Path(path).is_file():
        return
    try:
        yield from _strange_labels(config, path)
    except VidmemError:
        return  # the row of the labels, or of a corpus, says what cannot be read


def _strange_labels(config: Config, path: str) -> Iterator[Need]:
    """Need of _unknown_labels, from lists that can be read."""
    named = {name: line for line, *pair, _, _ in listed_labels(path) for name in pair}
    corpora = {
        f"corpus-{model['corpus']}": config["corpora"][model["corpus"]]["sources"] for model in config["models"].values()
    }
    asked = {name: line for name, line in named.items() if not GENERATED.search(name)}
    known = set()
    for clip_set, sources in corpora.items():
        ids = {name.removeprefix(f"{clip_set}/") for name in asked}
        listed = [item.clip_id for _, item in find_items(sources, ids)]
        known |= {*listed, *(f"{clip_set}/{clip_id}" for clip_id in listed)}
    if strange := [name for name in asked if name not in known]:
        found = f"{len(strange):,} labels name no item of the audit, such as {strange[0]!r} in line {asked[strange[0]]}"
        yield Need("Lists", path, "missing", found, f"correct {path}: a clip_id of the clip tables, or set/clip_id")


def _wanting(config: Config, corpus: str) -> Iterator[Need]:
    """Needs of the stages that get too few clips of a corpus. An approximate count serves only if half of it is enough."""
    wants = [*_split_wants(config, corpus), *_calibration_wants(config, corpus), *_index_wants(config, corpus),
             *_background_wants(config, corpus)]  # fmt: skip
    count = count_corpus(config, corpus, LISTED_ITEMS if wants else 0)
    half = _clips_by_kind(config, corpus, count.times(0.5))
    if not count.is_exact and not count.error and any(want.have(half) < want.least for want in wants):
        count = count_corpus(config, corpus, math.inf)
    if count.error:
        raise count.error
    counts = _clips_by_kind(config, corpus, count)
    for want in wants if counts else []:
        if (have := want.have(counts)) < want.least:
            found = Mismatch(f"at least {want.least:,} {want.what}", f"the corpus {corpus} lists {have:,}")
            yield Need("Training data", want.key, "missing", found, want.remedy)


def _clips_by_kind(config: Config, corpus: str, count: Count) -> Counter[Kind]:
    frames = config["corpora"][corpus]["frames"]
    if frames > 1 and is_whole(config) and _of_corpus(config["models"], corpus):
        frames = 2**20  # the length of a whole video is not known before it is read
    clips = defaultdict[Kind, float](float)
    for group in count.groups:
        clips[Kind(group.split, bool(group.caption), 1 if group.is_still else frames)] += group.items * group.windows
    return Counter({kind: int(number) for kind, number in clips.items()})


def _counted(splits: Iterable[str], worth: Callable[[Kind], int] = lambda kind: 1) -> Callable[[Counter[Kind]], int]:
    """Function that counts the clips of some splits, each so often as it is worth."""
    chosen = set(splits)
    return lambda counts: sum(number * worth(kind) for kind, number in counts.items() if kind.split in chosen)


def _at_least(frames: int) -> Callable[[Kind], int]:
    return lambda kind: int(kind.frames >= frames)


def _together(*parts: tuple[Callable[[Counter[Kind]], int], float]) -> Callable[[Counter[Kind]], int]:
    """Function that adds counts, each up to a limit."""
    return lambda counts: sum(int(min(count(counts), most)) for count, most in parts)


def _without(count: Callable[[Counter[Kind]], int], share: float) -> Callable[[Counter[Kind]], int]:
    """Function that leaves out a share, as the calibration does of held-out clips that show different scenes."""
    return lambda counts: count(counts) - round(share * count(counts))


def _split_wants(config: Config, corpus: str) -> Iterator[Want]:
    """One clip of the splits from which prompts or targets are drawn."""
    captioned = "items of the splits {} with a caption"

    def told(kind: Kind) -> int:
        return int(kind.captioned)

    for name, model in _of_corpus(config["models"], corpus):
        if not _captions_prompt(model):
            continue
        splits, where = model["prompts"]["splits"], f"models.{name}.prompts"
        key = f"{where}.splits"
        remedy = f"other splits, or {where}.file"
        if is_unconditional(model["pipeline"]):
            key = f"models.{name}.unconditional"
            remedy = f"unconditional: <number of samples>, because {model['pipeline']} takes no prompt"
        yield Want(key, captioned.format(splits), 1, _counted(splits, told), remedy)
        for own, mitigation in config["mitigations"].items():
            if mitigation["model"] == name:
                what = f"items with a caption in {mitigation['splits']}, and in the splits {splits} of the prompts"
                shared = _counted(set(mitigation["splits"]) & set(splits), told)
                yield Want(f"mitigations.{own}.splits", what, 1, shared, "other splits")
    for name, inversion in _of_corpus(config["inversions"], corpus):
        splits, frames = inversion["splits"], inversion["frames"]
        what = f"items of the splits {splits} with {frames} frames"
        count = _counted(splits, _at_least(frames))
        yield Want(f"inversions.{name}.splits", what, 1, count, "other splits")


def _calibration_wants(config: Config, corpus: str) -> Iterator[Want]:
    """As many clips without a match as a calibrated threshold needs for its rate: held-out clips, and others left out."""
    rate, most = config["calibration"]["false_positive_rate"], config["calibration"]["negatives"]
    share = config["calibration"]["background"]
    if not _of_corpus(config["models"], corpus) or config["calibration"]["otherwise"] is not None:
        return
    kinds = {"content": 1, "motion": config["motion"]["k"] + 1, **({"regions": 1} if config["regions"]["use"] else {})}
    for kind, frames in kinds.items():
        if config[kind]["threshold"] != "calibrated":
            continue
        held, others = (_counted(splits, _at_least(frames)) for splits in (("heldout",), REFERENCE_SPLITS))
        yield Want(
            f"{kind}.threshold: calibrated",
            f"items of {frames} frames or more (held-out items without the background, and up to {most:,} others) "
            f"for a false-positive rate of {rate:g}",
            negatives_needed(rate),
            _together((_without(held, share), math.inf), (others, most)),
            "more held-out data, a higher calibration.false_positive_rate, or a threshold as a number",
        )


def _background_wants(config: Config, corpus: str) -> Iterator[Want]:
    """A frame pair in the splits that the background of the motion is sampled from. A corpus of still images needs none."""
    background = config["motion"]["background"]
    if background["file"] or not metric_of(config["motion"]["metric"]).whitened or not _of_corpus(config["models"], corpus):
        return
    everything, sampled = (
        _counted(splits, lambda kind: kind.frames - 1) for splits in (SPLITS, background["splits"] or SPLITS)
    )

    def have(counts: Counter[Kind]) -> int:
        return 1 if counts and not everything(counts) else sampled(counts)

    remedy = "other motion.background.splits, the motion.background.file of another audit, or motion.metric: ofs_k"
    yield Want("motion.background", "frame pairs to measure the common motion on", 1, have, remedy)


def _index_wants(config: Config, corpus: str) -> Iterator[Want]:
    """As many vectors as the training of the index needs. Without FAISS here, a job finds out."""
    search, k = config["search"], config["motion"]["k"]
    if search["method"] != "index" or not importlib.util.find_spec("faiss") or not _of_corpus(config["models"], corpus):
        return
    from ..._audit.search.faiss_index import training_vectors

    least, most = training_vectors(assumed_dimension(config), search["index"]), search["train"]
    remedy = "a coarser index (docs/reference/methods/search.md), a larger search.train, or search.method: exact"
    for what, worth in (("frames", lambda kind: kind.frames), ("flow windows", lambda kind: max(0, kind.frames - k))):
        have = _together((_counted(REFERENCE_SPLITS, worth), most))
        yield Want("search.index", f"{what} to train {search['index']} on", least, have, remedy)


def _unknown_targets(config: Config, corpus: str, is_skipped: bool) -> Iterator[Need]:
    """Needs of the user's own lists and of generated clips whose targets the corpus does not list."""
    named: list[tuple[str, str]] = []  # target, place in words
    for name, model in _of_corpus(config["models"], corpus):
        named += _named_targets(name, model)
    if named and is_skipped:
        yield Need("Lists", file_named_by(named[0][1]), "unknown", LOOKED_UP_LATER)
        return
    wanted = {target for target, _ in named}
    known = {item.clip_id for _, item in find_items(config["corpora"][corpus]["sources"], wanted)} if wanted else set()
    strange = [(target, where) for target, where in named if target not in known]
    if strange:
        target, where = strange[0]
        found = f"{len(strange):,} targets are no clip ids of the corpus {corpus}, such as {target!r} at {where}"
        yield Need("Lists", file_named_by(where), "missing", found, "correct them; leave the field empty where unknown")


def _named_targets(name: str, model: Config) -> list[tuple[str, str]]:
    """Targets that a model's list of prompts, or of generated clips, names; each with its place in words."""
    if model["kind"] == "files":
        return (
            [(one.target, one.where) for one in list_made(name, model) if one.target and one.needs_target]
            if Path(model["path"]).exists()
            else []
        )
    file = "" if model["unconditional"] else model["prompts"]["file"]
    if not file or not Path(file).is_file():
        return []
    layout, listed = load_prompt_list(file, model["prompts"]["columns"])
    listed = listed[listed["target"] != ""] if layout.clips else listed.head(0)
    return [(target, InFile(file, f"line {line}")) for target, line in zip(listed["target"], listed["line"])]


def _captions_prompt(model: Config) -> bool:
    return model["kind"] == "diffusers" and not model["unconditional"] and not model["prompts"]["file"]


def _of_corpus(entries: Config, corpus: str) -> Sequence[tuple[str, Config]]:
    return [(name, entry) for name, entry in entries.items() if entry["corpus"] == corpus]
