"""One size for each corpus and each set of samples: counted where that is cheap, else stated, else assumed."""

from __future__ import annotations

import math
from collections.abc import Iterable
from contextlib import suppress
from copy import deepcopy
from itertools import islice
from pathlib import Path
from statistics import fmean
from typing import NamedTuple

from ..._config.audit import Audit
from ..._config.schema import Config
from ..._config.sharding import SHARDING, CorpusSize, sharding_of
from ..._datasets.items.item import Item
from ..._datasets.layouts import is_still
from ..._datasets.listing import each_item
from ..._datasets.samples.listing import list_made
from ..._datasets.video_lengths import first_headers
from ...errors import VidmemError
from ..sizing.costs import CostModel
from ..sizing.counting import (
    ASSUMED_FRAME_RATE,
    ASSUMED_FRAME_SIZE,
    ASSUMED_VIDEO_S,
    FIRST_ITEMS,
    PUBLISHED_FRAME_SIZES,
    assumed_pixels_per_s,
    measure_corpus,
)
from ..sizing.quantities import FEWEST_SAMPLE_KEYFRAMES, SetSize, size_of_files
from ..sizing.sharding import shard_audit
from .workload import Corpus, Workload, count_negatives, count_workload

ASSUMED_ITEMS = 1000
"""Items of a corpus about which nothing is known."""
ASSUMED_PROMPTS = 500
"""The same for a list of prompts or of samples."""
LENGTH_ORIGINS = {"estimate": "as stated", "lists": "as listed", "headers": "by their headers", "assumed": "assumed"}


class SizedAudit(NamedTuple):
    """The counts of an audit, all of them finite, and the cost model that has them.

    Attributes:
        assumptions: what the sizes rest on, each with the key that replaces it.
        unknown: the lists that could not be read.
    """

    work: Workload
    model: CostModel
    assumptions: list[str]
    unknown: list[str]


def size_audit(config: Config, has_gpu: bool = False) -> SizedAudit:
    """Count the audit of a completed configuration, which is not changed.

    Raises:
        VidmemError: a list of prompts or of samples is there, but cannot be read.
    """
    stated = config["estimate"]
    config = deepcopy(config) | {"device": "cuda" if has_gpu else "cpu"}
    if SHARDING not in config:
        shard_audit(config, dict(config))
    audit = Audit(config)
    for name in audit.read:
        if audit.size_of(name).origin == "unknown" and not audit.size_of(name).items:
            config["estimate"]["clips"][name] = ASSUMED_ITEMS
            _set_size(config, name, measure_corpus(config, name))
    assumptions = _assume_prompts(audit)
    work = count_workload(config)
    unknown = []
    for name, corpus in work.corpora.items():
        is_stated = name in stated["clips"]
        assumptions += _size_corpus(audit, name, corpus, is_stated)
        if corpus.reason:
            unknown.append(corpus.reason + ("" if is_stated else f"; say how many items there will be: estimate.clips.{name}"))
    amounts = {}
    for one in work.sets:
        role, _, name = one.name.partition("-")
        if role == "controls" and one.corpus in audit.whole:
            continue  # the workload has only their upper bound, and the cost model counts them itself
        if one.corpus not in audit.whole or one.name not in audit.unstored:
            amounts[one.name] = SetSize(one.clips.high, one.frames.high, one.pairs.high, 0)
        elif role == "generated":
            size, lines = _size_sample_files(config, name, round(one.clips.high))
            amounts[one.name] = size_of_files(audit, one.corpus, size, FEWEST_SAMPLE_KEYFRAMES)
            assumptions += lines
    return SizedAudit(work, CostModel(audit, amounts=amounts, has_gpu=has_gpu), assumptions, unknown)


def _set_size(config: Config, corpus: str, size: CorpusSize) -> None:
    config[SHARDING][corpus] = sharding_of(config, corpus)._replace(size=size).as_keys()


def _assume_prompts(audit: Audit) -> list[str]:
    """Put a number into the configuration for each list of prompts or samples that is not here, and return these in words."""
    stated = audit.config["estimate"]["prompts"]
    lines = []
    for name, model in audit.config["models"].items():
        is_made = name in audit.from_files
        if all(Path(path).exists() for path in ([model["path"]] if is_made else audit.prompt_files(name))):
            continue
        origin = "as stated" if name in stated else "assumed"
        count = stated.setdefault(name, model.get("prompts", {}).get("limit") or ASSUMED_PROMPTS)
        lines.append(f"{name}: {count:,} {'samples' if is_made else 'prompts'}, {origin} (estimate.prompts.{name})")
    negatives = audit.config["detection"]["negatives"]
    if count_negatives(negatives).high == math.inf:
        negatives["count"] = ASSUMED_PROMPTS
        lines.append(f"{ASSUMED_PROMPTS} negative prompts, assumed (detection.negatives.count)")
    return lines


def _size_corpus(audit: Audit, name: str, corpus: Corpus, is_stated: bool) -> list[str]:
    """Refine the size that the start of the run has measured, and return what it rests on."""
    size = audit.size_of(name)
    sources = audit.config["corpora"][name]["sources"]
    if corpus.is_listed:
        images = corpus.of_frames(lambda frames: int(frames == 1)).high
        size = size._replace(items=int(corpus.clips().high), heldout=int(corpus.clips(["heldout"]).high), images=int(images))
        origin = "as listed"
    elif not corpus.reason:
        origin = "by a sample of the lists, each with a caption of its own"
    else:
        origin = "as stated" if is_stated else "assumed"
        origin += f" (estimate.clips.{name}, estimate.heldout.{name})"
    lines = [f"{name}: {size.items:,} items, {size.heldout:,} of them held out, {origin}"]
    if name in audit.whole and size.videos:
        # A folder is listed whole before its first item comes.
        cheap = [source for source in sources if corpus.is_listed or source["kind"] not in ("folder", "images")]
        size, line = _with_format(audit.config, name, size, (item for _, item in each_item(cheap)), sources[0]["kind"])
        lines.append(line)
    _set_size(audit.config, name, size)
    return lines


def _size_sample_files(config: Config, name: str, count: int) -> tuple[CorpusSize, list[str]]:
    """The size of samples that were generated elsewhere and are read whole, and what it rests on."""
    model = config["models"][name]
    items = [one.item for one in list_made(name, model)] if Path(model["path"]).exists() else []
    images = count if model["frames"] == 1 else sum(is_still(item) for item in items if not item.problem)
    size = CorpusSize(count, 0, images, ASSUMED_VIDEO_S, assumed_pixels_per_s(config, name))
    if not size.videos:
        return size, []
    if name in config["estimate"].get("video_s", {}):
        size = size._replace(video_s=config["estimate"]["video_s"][name], length_origin="estimate")
    size, line = _with_format(config, name, size, items)
    return size, [line]


def _with_format(config: Config, name: str, size: CorpusSize, items: Iterable[Item], kind: str = "") -> tuple[CorpusSize, str]:
    """A size with what the headers of its first videos tell and no key states, and its length and frame size in words."""
    headers = []
    with suppress(VidmemError):
        headers = first_headers(item for item in islice(items, FIRST_ITEMS) if not item.problem and not is_still(item))
    lengths = [seconds for seconds, _ in headers]
    stated = config["estimate"].get("video_size", {}).get(name)
    if any(lengths) and not stated:
        size = size._replace(pixels_per_s=fmean([pixels for _, pixels in headers], lengths))
    if stated or size.pixels_per_s == assumed_pixels_per_s(config, name, kind):
        height, width = stated or PUBLISHED_FRAME_SIZES.get(kind, ASSUMED_FRAME_SIZE)
        frames = f"{width} x {height} pixels at {ASSUMED_FRAME_RATE} Hz"
    else:
        frames = f"{size.pixels_per_s / 1e6:.2g} megapixels a second, by their headers"
    if lengths and size.length_origin == "assumed":
        size = size._replace(video_s=fmean(lengths), length_origin="headers")
    length = f"{round(size.video_s, 1):g} s, {LENGTH_ORIGINS[size.length_origin]} (estimate.video_s.{name})"
    return size, f"{name}: videos of {length}; {frames} (estimate.video_size.{name})"
