"""Measure a corpus at every start of a run: in milliseconds if it is small, and in seconds for ten million rows.

A list is judged by its first items and its bytes, and a folder by the names of its files.
"""

from __future__ import annotations

import math
import os
from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import islice, takewhile
from pathlib import Path
from statistics import fmean
from typing import NamedTuple

from ..._base.lists.list_files import open_list
from ..._base.machine.faults import suppress_file_faults
from ..._config.schema import Config
from ..._config.sharding import CorpusSize
from ..._datasets.folders.tree import is_packed
from ..._datasets.formats.published_layouts import LISTS, list_parts
from ..._datasets.items.guesses import spread
from ..._datasets.items.item import IMAGE_SUFFIXES, VIDEO_SUFFIXES, Item, make_item
from ..._datasets.layouts import LAYOUTS, is_still
from ..._datasets.repeated_captions import most_items
from ...errors import VidmemError

FIRST_ITEMS = 1000
"""Items of a list that stand for all. A shorter list is counted exactly."""
SAMPLED_FILES = 16
"""Files whose size, rows or header stand for all."""
SAMPLED_BLOCKS = 16
BLOCK_BYTES = 2**16
"""A list in text is read in SAMPLED_BLOCKS blocks of this size."""
SMALL_BYTES = 5 * 10**8
"""Videos and archives below this total are not opened. Loading the decoders would delay the start of a small audit."""
ASSUMED_VIDEO_S = 10.0
ASSUMED_FRAME_RATE = 30
ASSUMED_FRAME_SIZE = (720, 1280)
PUBLISHED_FRAME_SIZES = {"webvid": (336, 596), "ucf101": (240, 320)}
CIFAR_RECORD_BYTES = 3073
_ROW_PER_LINE = (".csv", ".tsv", ".txt", ".jsonl", ".ndjson")


class SourceCount(NamedTuple):
    """The items of one source, and some of its videos as examples."""

    items: float
    heldout: float
    images: float
    examples: Sequence[Item] = ()

    def times(self, fraction: float) -> SourceCount:
        return SourceCount(self.items * fraction, self.heldout * fraction, self.images * fraction, self.examples)


def measure_corpus(config: Config, name: str) -> CorpusSize:
    """The size of a corpus, by its lists and folders, or by the section `estimate` if one of them cannot be read.

    It raises no error about a source, because the checks before the first job explain those.
    """
    sources = config["corpora"][name]["sources"]
    hints = config["estimate"]
    counts = []
    for source in sources:
        with suppress_file_faults(VidmemError, OSError, ValueError):
            counts.append(_count_part(source))
    origin = "lists" if len(counts) == len(sources) else "unknown"
    if origin == "unknown" and name in hints["clips"]:
        origin = "estimate"
        counts = [_stated_count(config, name)]
    largest = max(counts, key=lambda count: count.items - count.images, default=SourceCount(0, 0, 0))
    video_s, pixels_per_s, length_origin = _video_format(config, name, largest, sources[0]["kind"])
    return CorpusSize(
        items=round(sum(count.items for count in counts)),
        heldout=round(sum(count.heldout for count in counts)),
        images=round(sum(count.images for count in counts)),
        video_s=round(video_s, 2),
        pixels_per_s=round(pixels_per_s),
        origin=origin,
        length_origin=length_origin,
    )


def measure_samples(config: Config, name: str, corpus: CorpusSize) -> CorpusSize:
    """The size of the samples of a model. Every caption of its corpus counts as a prompt of its own."""
    model = config["models"][name]
    stated = config["estimate"]["prompts"].get(name)
    count = SourceCount(stated or 0, 0, 0)
    origin = "unknown" if stated is None else "estimate"
    with suppress_file_faults(VidmemError, OSError, ValueError):
        if counted := _count_prompts(name, model, corpus):
            count = counted
            origin = "lists"
    if model["kind"] == "files":
        video_s, pixels_per_s, length_origin = _video_format(config, name, count)
        return CorpusSize(round(count.items), 0, round(count.images), video_s, pixels_per_s, origin, length_origin)
    prompts = count.items
    if not model["unconditional"] and (limit := model["prompts"]["limit"]):
        prompts = min(prompts or limit, limit)
    return CorpusSize(round(prompts) * model["samples"], origin=origin)


def _count_prompts(name: str, model: Config, corpus: CorpusSize) -> SourceCount | None:
    """The prompts of a model, or the files of its samples; None if they would have to be opened."""
    if model["kind"] == "files":
        if "only" in model or (os.path.isfile(model["path"]) and is_packed(model["path"])):
            return None
        if os.path.isdir(model["path"]):
            return _count_folder({"name": name, "kind": "folder", "split": "member", "path": model["path"]})
        return SourceCount(count_rows([Path(model["path"])]), 0, 0)
    if model["unconditional"]:
        return SourceCount(model["unconditional"], 0, 0)
    if file := model["prompts"]["file"]:
        return SourceCount(count_rows([Path(file)]), 0, 0)
    splits = set(model["prompts"]["splits"])
    return SourceCount(corpus.training * bool(splits - {"heldout"}) + corpus.heldout * ("heldout" in splits), 0, 0)


def _stated_count(config: Config, name: str) -> SourceCount:
    items = config["estimate"]["clips"][name]
    heldout = min(items, config["estimate"].get("heldout", {}).get(name, 0))
    return SourceCount(items, heldout, items if config["corpora"][name]["frames"] == 1 else 0)


def _count_part(source: Config) -> SourceCount:
    """About how many items of a source are read; for a part by repeated captions, at most how many."""
    count = count_source(source)
    if "repeated_captions" in source:
        return count.times(min(1, most_items(source) / max(1, count.items)))
    return count.times(source.get("fraction", 1))


def count_source(source: Config) -> SourceCount:
    """About how many items a source has, whatever its key `fraction` selects.

    Raises:
        VidmemError, OSError, ValueError: the source is not there, or cannot be read.
    """
    if source.get("repository"):
        from ..._datasets.hub_datasets import located

        source = located(source)
    layout = LAYOUTS[source["kind"]]
    path = Path(source["path"])
    is_whole_folder = path.is_dir() and "only" not in source
    if source["kind"] in ("folder", "images", "ucf101") and is_whole_folder and (count := _count_folder(source)):
        return count
    items = layout.items(source)
    first = list(islice(items, FIRST_ITEMS))
    if len(first) < FIRST_ITEMS:
        return _extrapolate(first, len(first))
    if source["kind"] == "ucf101" and layout.beside and (test_list := layout.beside(path)):
        heldout = count_rows([Path(test_list)])
        return SourceCount(count_rows([path]) + heldout, heldout, 0, first)
    return _extrapolate(first, max(len(first), _count_items(source, first, items)))


def _extrapolate(first: Sequence[Item], items: float) -> SourceCount:
    weight = items / max(1, len(first))
    videos = [item for item in first if not is_still(item)]
    heldout = sum(item.split == "heldout" for item in first)
    return SourceCount(items, weight * heldout, weight * (len(first) - len(videos)), videos)


def _count_items(source: Config, first: Sequence[Item], others: Iterator[Item]) -> float:
    """The number of items of a source that has more than the first ones."""
    layout = LAYOUTS[source["kind"]]
    if layout.columns or source["kind"] == "list":
        return count_rows(list_parts(source, LISTS))
    if not layout.container:
        return len(first) + sum(1 for _ in others)
    files = [Path(file) for file in _files_below(source["path"]) if file.endswith(layout.container.ending)]
    if source["kind"] == "parquet":
        return count_rows(files)
    if source["kind"] == "cifar10":
        return _total_bytes(files) / CIFAR_RECORD_BYTES
    opened = {item.place.file for item in first}
    count = len(first) + sum(1 for _ in takewhile(lambda item: item.place.file in opened, others))
    return count * _total_bytes(files) / max(1, _total_bytes([Path(file) for file in opened]))


def _count_folder(source: Config) -> SourceCount | None:
    """Count a folder by the endings of its files; None if much of it lies in other files, such as archives."""
    videos, others = list[str](), list[str]()
    images = 0
    for file in _files_below(source["path"]):
        ending = os.path.splitext(file)[1].lower()
        if ending in IMAGE_SUFFIXES:
            images += 1
        elif ending in VIDEO_SUFFIXES:
            videos.append(file)
        else:
            others.append(file)
    items = len(videos) + images
    if items < FIRST_ITEMS and _sampled_bytes(others, len(others)) > SMALL_BYTES:
        return None
    examples = [make_item(source, "example", file) for file in spread(videos, SAMPLED_FILES)]
    return SourceCount(items, items if source["split"] == "heldout" else 0, images, examples)


def _files_below(path: str) -> Iterator[str]:
    """Yield the files below a folder, or the path itself if it is a file. Unlike walk_folder, it looks at names only."""
    if os.path.isfile(path):
        yield path
    entered = set()
    for folder, folders, files in os.walk(path, followlinks=True):
        if (real := os.path.realpath(folder)) in entered:
            folders.clear()
            continue
        entered.add(real)
        folders[:] = sorted(name for name in folders if not name.startswith("."))
        yield from (os.path.join(folder, name) for name in sorted(files) if not name.startswith("."))


def count_rows(lists: Sequence[Path]) -> float:
    """About how many rows some lists have together. The rows per byte of a few stand for all.

    Raises:
        VidmemError, OSError, ValueError: one of these few cannot be read.
    """
    sampled = spread(lists, SAMPLED_FILES)
    return sum(map(_rows_of, sampled)) * _total_bytes(lists) / max(1, _total_bytes(sampled))


def _rows_of(path: Path) -> float:
    if not path.is_file():  # a pipe would never end
        raise FileNotFoundError(path)
    ending = path.suffix.lower()
    if ending == ".parquet":
        from pyarrow import parquet

        return parquet.read_metadata(path).num_rows
    if ending not in _ROW_PER_LINE:
        columns, rows = open_list(path)
        return sum(1 for _ in rows(columns[:1]))
    size = path.stat().st_size
    blocks = []
    with path.open("rb") as file:
        step = max(BLOCK_BYTES, size // SAMPLED_BLOCKS)
        for start in range((step - BLOCK_BYTES) // 2, size, step):  # the middle of each stretch
            file.seek(start)
            blocks.append(file.read(BLOCK_BYTES))
    text = b"".join(blocks)
    header = ending in (".csv", ".tsv")
    return max(0, text.count(b"\n") * size / max(1, len(text)) - header)


def _total_bytes(files: Sequence[Path]) -> int:
    return sum(file.stat().st_size for file in files)


def _sampled_bytes(examples: Sequence[str], count: float) -> float:
    """The bytes of `count` files that are like some examples."""
    sizes = [os.path.getsize(file) for file in spread(examples, SAMPLED_FILES) if os.path.isfile(file)]
    return count * fmean(sizes) if sizes else 0


def assumed_pixels_per_s(config: Config, name: str, kind: str = "") -> float:
    """Pixels in a second of the videos of a corpus or model, if no header tells them. `kind` is that of its source."""
    usual = PUBLISHED_FRAME_SIZES.get(kind, ASSUMED_FRAME_SIZE)
    return math.prod(config["estimate"].get("video_size", {}).get(name, usual)) * ASSUMED_FRAME_RATE


def _video_format(config: Config, name: str, count: SourceCount, kind: str = "") -> tuple[float, float, str]:
    """The fields video_s, pixels_per_s and length_origin of CorpusSize."""
    hints = config["estimate"]
    pixels = assumed_pixels_per_s(config, name, kind)
    if name in hints.get("video_s", {}):
        return hints["video_s"][name], pixels, "estimate"
    if lengths := list(_listed_lengths(count.examples)):
        return fmean(lengths), pixels, "lists"
    if _sampled_bytes([item.place.file for item in count.examples], count.items - count.images) > SMALL_BYTES:
        from ..._datasets.video_lengths import first_headers  # it loads the decoders

        if headers := first_headers(spread(count.examples, SAMPLED_FILES)):
            if name not in hints.get("video_size", {}):
                pixels = fmean(own for _, own in headers) or pixels
            return fmean(seconds for seconds, _ in headers), pixels, "headers"
    return ASSUMED_VIDEO_S, pixels, "assumed"


def _listed_lengths(videos: Sequence[Item]) -> Iterator[float]:
    """Yield the seconds that a list states for its videos, where they are numbers."""
    for item in videos:
        with suppress(ValueError):
            if 0 < (seconds := float(dict(item.expect).get("seconds", ""))) < math.inf:
                yield seconds
