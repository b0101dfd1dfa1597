"""One size for each corpus and each set of samples: counted where that is cheap, else stated, else assumed."""

from __future__ import annotations

import math
from copy import deepcopy
from pathlib import Path
from typing import NamedTuple

from ..._config.audit import Audit
from ..._config.schema import Config
from ..._config.sharding import SHARDING, CorpusSize, sharding_of
from ..._inputs.setup.counting import LISTED_ITEMS, Count, count_corpus
from ..._models.fitting.machines import machine_of
from ..sizing.costs import CostModel
from ..sizing.measuring import ASSUMED_FRAME_RATE, assumed_frame_size, measure_corpus, measure_samples
from ..sizing.quantities import FEWEST_SAMPLE_KEYFRAMES, SetSize, size_of_files
from ..sizing.sharding import shard_audit
from .workload import Workload, count_negatives, count_workload, fault_of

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
    assumptions = _assume_prompts(audit)
    counts = {name: _count_or_assume(audit, name) for name in audit.read}
    work = count_workload(config, counts)
    unknown = []
    for name, count in counts.items():
        size = measure_corpus(config, name, count, is_thorough=name in audit.whole)
        config[SHARDING][name] = sharding_of(config, name)._replace(size=size).as_keys()
        is_stated = name in stated["clips"]
        assumptions.append(
            f"{name}: {size.items:,} items, {size.heldout:,} of them held out, {_origin(name, count, is_stated)}"
        )
        if name in audit.whole:
            assumptions += _video_format(config, name, size, config["corpora"][name]["sources"][0]["kind"])
        if count.error:
            hint = "" if is_stated else f"; say how many items there will be: estimate.clips.{name}"
            unknown.append(fault_of(name, count.error) + hint)
    amounts = {}
    for one in work.sets:
        role, _, name = one.name.partition("-")
        if role == "controls" and one.corpus in audit.whole:
            continue  # the workload has only their upper bound, and the cost model counts them itself
        if one.corpus not in audit.whole or one.name not in audit.unstored:
            amounts[one.name] = SetSize(one.clips.high, one.frames.high, one.pairs.high, 0)
        elif role == "generated":
            size = measure_samples(config, name, audit.size_of(one.corpus), is_thorough=True)
            amounts[one.name] = size_of_files(audit, one.corpus, size, FEWEST_SAMPLE_KEYFRAMES)
            assumptions += _video_format(config, name, size)
    return SizedAudit(work, CostModel(audit, amounts, has_gpu, card=machine_of("cuda")), assumptions, unknown)


def _count_or_assume(audit: Audit, name: str) -> Count:
    """Count a corpus. One that is not here has the size that its run has recorded, or else an assumed one."""
    count = count_corpus(audit.config, name, LISTED_ITEMS)
    if count.groups or not count.error:
        return count
    audit.config["estimate"]["clips"][name] = audit.size_of(name).items or ASSUMED_ITEMS
    return count_corpus(audit.config, name, LISTED_ITEMS)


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


def _origin(name: str, count: Count, is_stated: bool) -> str:
    if count.error:
        return f"{'as stated' if is_stated else 'assumed'} (estimate.clips.{name}, estimate.heldout.{name})"
    return "as listed" if count.is_exact else "by a sample of the lists, each with a caption of its own"


def _video_format(config: Config, name: str, size: CorpusSize, kind: str = "") -> list[str]:
    """A line on the length and frame size of some videos, if there are any."""
    height, width = assumed_frame_size(config, name, kind)
    frames = f"{width} x {height} pixels at {ASSUMED_FRAME_RATE} Hz"
    if size.pixels_per_s != height * width * ASSUMED_FRAME_RATE:
        frames = f"{size.pixels_per_s / 1e6:.2g} megapixels a second, by their headers"
    length = f"{round(size.video_s, 1):g} s, {LENGTH_ORIGINS[size.length_origin]} (estimate.video_s.{name})"
    return [f"{name}: videos of {length}; {frames} (estimate.video_size.{name})"] if size.videos else []
