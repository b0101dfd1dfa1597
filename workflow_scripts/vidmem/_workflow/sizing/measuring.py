"""The size of a corpus or of a model's samples: their count, and the length and frame size of their videos."""

from __future__ import annotations

import math
import os
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from statistics import fmean

from ..._base.machine.faults import suppress_file_faults
from ..._config.schema import Config
from ..._config.sharding import CorpusSize
from ..._inputs.datasets.items.guesses import spread
from ..._inputs.datasets.items.item import Item
from ..._inputs.listing.folders.tree import is_packed
from ..._inputs.listing.samples.listing import list_made
from ..._inputs.setup.counting import (
    SAMPLED_FILES,
    SMALL_BYTES,
    Count,
    Group,
    count_by_names,
    count_corpus,
    count_listed,
    count_rows,
    sampled_bytes,
)
from ...errors import VidmemError

ASSUMED_VIDEO_S = 10.0
ASSUMED_FRAME_RATE = 30
ASSUMED_FRAME_SIZE = (720, 1280)
PUBLISHED_FRAME_SIZES = {"webvid": (336, 596), "ucf101": (240, 320)}


def measure_corpus(config: Config, name: str, count: Count | None = None, is_thorough: bool = False) -> CorpusSize:
    """The size of a corpus. It raises no error about a source, because the checks before the first job explain those.

    Args:
        count: by default the cheap one.
        is_thorough: whether the headers of a small set are read, too.
    """
    count = count or count_corpus(config, name)
    origin = "lists" if not count.error else "estimate" if name in config["estimate"]["clips"] else "unknown"
    return _size_of(config, name, count, origin, is_thorough, config["corpora"][name]["sources"][0]["kind"])


def measure_samples(config: Config, name: str, corpus: CorpusSize, is_thorough: bool = False) -> CorpusSize:
    """The size of the samples of a model. Every caption of its corpus counts as a prompt of its own."""
    model = config["models"][name]
    stated = config["estimate"]["prompts"].get(name)
    prompts = stated or 0
    origin = "unknown" if stated is None else "estimate"
    with suppress_file_faults(VidmemError, OSError, ValueError):
        if model["kind"] == "files":
            return _size_of(config, name, _count_sample_files(name, model, is_thorough), "lists", is_thorough)
        prompts = _count_prompts(model, corpus)
        origin = "lists"
    if model["kind"] == "files":
        return _size_of(config, name, Count([Group(prompts, "member", model["frames"] == 1)]), origin, is_thorough)
    if not model["unconditional"] and (limit := model["prompts"]["limit"]):
        prompts = min(prompts or limit, limit)
    return CorpusSize(round(prompts) * model["samples"], origin=origin)


def _count_sample_files(name: str, model: Config, is_thorough: bool) -> Count:
    path = model["path"]
    if not is_thorough and "only" not in model:
        if os.path.isfile(path) and not is_packed(path):
            return Count([Group(count_rows([Path(path)]), "member", False)])
        if count := count_by_names({"name": name, "kind": "folder", "split": "member", "path": path}):
            return count
    return count_listed(sample.item for sample in list_made(name, model))


def _count_prompts(model: Config, corpus: CorpusSize) -> float:
    if model["unconditional"]:
        return model["unconditional"]
    if file := model["prompts"]["file"]:
        return count_rows([Path(file)])
    splits = set(model["prompts"]["splits"])
    return corpus.training * bool(splits - {"heldout"}) + corpus.heldout * ("heldout" in splits)


def assumed_frame_size(config: Config, name: str, kind: str = "") -> Sequence[int]:
    """Height and width of the videos of a corpus or model, if no header tells them. `kind` is that of its source."""
    return config["estimate"].get("video_size", {}).get(name, PUBLISHED_FRAME_SIZES.get(kind, ASSUMED_FRAME_SIZE))


def _size_of(config: Config, name: str, count: Count, origin: str, is_thorough: bool, kind: str = "") -> CorpusSize:
    hints = config["estimate"]
    stated = [hints["video_s"][name]] if name in hints.get("video_s", {}) else []
    listed = list(_listed_lengths(count.examples))
    headers = []
    files = [item.place.file for item in count.examples]
    if is_thorough or (not stated and not listed and sampled_bytes(files, count.videos) > SMALL_BYTES):
        from ..._inputs.datasets.video_lengths import first_headers  # it loads the decoders

        headers = first_headers(spread(count.examples, SAMPLED_FILES))
    measured = [seconds for seconds, _ in headers]
    lengths = {"estimate": stated, "lists": listed, "headers": measured, "assumed": [ASSUMED_VIDEO_S]}
    length_origin = next(key for key, seconds in lengths.items() if seconds)
    pixels_per_s: float = math.prod(assumed_frame_size(config, name, kind)) * ASSUMED_FRAME_RATE
    if any(measured) and name not in hints.get("video_size", {}):
        pixels_per_s = fmean([pixels for _, pixels in headers], measured) or pixels_per_s
    return CorpusSize(
        items=round(count.items),
        heldout=round(sum(group.items for group in count.groups if group.split == "heldout")),
        images=round(count.items - count.videos),
        video_s=round(fmean(lengths[length_origin]), 2),
        pixels_per_s=round(pixels_per_s),
        origin=origin,
        length_origin=length_origin,
    )


def _listed_lengths(videos: Sequence[Item]) -> Iterator[float]:
    """Yield the seconds that a list states for its videos, where they are numbers."""
    for item in videos:
        with suppress(ValueError):
            if 0 < (seconds := float(dict(item.expect).get("seconds", ""))) < math.inf:
                yield seconds
