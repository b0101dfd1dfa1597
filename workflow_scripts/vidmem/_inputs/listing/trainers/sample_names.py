"""Read the run, step, epoch and prompt of each sample from the name that its trainer gave it.

A name is read by the user's pattern, or else by the convention of a known trainer, or else by its words. runs.py then tells
the runs apart. Standard library only.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from .conventions import SIMPLE_TUNER, read_by_conventions
from .file_dates import root_of, with_file_dates
from .name_parts import EMA, NameParts, split_tile
from .other_trainers import OTHER_TRAINER, read_by_words
from .runs import Origin, origins_of
from .sample_counters import count_items
from .saved_inputs import saved_inputs
from .step_numbers import worded_numbers
from .user_pattern import read_by_pattern

AUTO = "auto"
NONE = "none"
"""Values of the setting. Any other value is a pattern."""


@dataclass(frozen=True)
class SampleName:
    """What the name of a sample says. It has a step, an epoch or both. Its texts are untrusted.

    Attributes:
        run: a label that only the samples of its run have; '' if there is one run, and that has no name.
        step: 0 for the weights that the training began with. Epoch 0 alone may be the first trained epoch.
        prompt: a label that is the same for one prompt at all steps; '' if the name has none.
        origin: where and when it was written, which leads to the weights.
    """

    trainer: str
    run: str
    step: int | None
    epoch: int | None
    prompt: str
    origin: Origin = field(compare=False, repr=False)


def names_setting(config: Mapping[str, Any]) -> str:
    """What a configuration states about the names of samples: AUTO, NONE or a pattern."""
    return config.get("sample_names", AUTO)


def read_sample_names(files: Sequence[str], setting: str = AUTO, samples: Path | None = None) -> dict[str, SampleName]:
    """File -> what its name says. A file without a step or an epoch is absent.

    Args:
        files: the relative paths of all samples of a model, as Made.file has them. Names are judged together.
        samples: their folder or list. With it, the dates of the files correct the time zones of their names.

    Raises:
        VidmemError: the setting is a malformed pattern.

    >>> read_sample_names(["cat_000250_01_20260101120000_42.png", "ComfyUI_00250_.png"]).popitem()[1]
    SampleName(trainer='sd-scripts', run='cat', step=250, epoch=None, prompt='prompt 1')
    """
    tiles = {file: split_tile(file) for file in files}
    of_paths = read_paths(sorted({path for path, _ in tiles.values()}), setting)
    for path in saved_inputs(of_paths):  # a list, or the key `include`, may have them audited
        del of_paths[path]
    lengths = Counter(path for path, position in tiles.values() if position.startswith("#"))
    of_paths = _without_counted_arrays(of_paths, lengths)
    if samples:
        of_paths = with_file_dates(root_of(samples), of_paths)
    parts = {file: _of_tile(of_paths[path], position) for file, (path, position) in tiles.items() if path in of_paths}
    origins = origins_of(parts)
    names = {}
    for file, own in parts.items():
        origin = origins[file]
        stated = parts[origin.round.files[0]] if own.step == 0 else own  # see Start.resampled
        names[file] = SampleName(own.trainer, origin.run, stated.step, stated.epoch, own.prompt, origin)
    return names


def read_paths(paths: Collection[str], setting: str = AUTO) -> dict[str, NameParts]:
    """Relative path of a whole file -> what it states. A path without a step or an epoch is absent."""
    if setting == NONE:
        return {}
    if setting != AUTO:
        return read_by_pattern(paths, setting)
    known = read_by_conventions(paths)
    return known | read_by_words(path for path in paths if path not in known)


def _without_counted_arrays(parts: dict[str, NameParts], lengths: Mapping[str, int]) -> dict[str, NameParts]:
    """Leave out arrays such as samples_0, samples_500 and samples_1000, if these numbers count their items."""
    guessed = (path for path, own in parts.items() if path in lengths and own.trainer == OTHER_TRAINER)
    steps = {path: parts[path].step or 0 for path in guessed if not worded_numbers(path)}
    if not count_items({step: lengths[path] for path, step in steps.items()}):
        return parts
    return {path: own for path, own in parts.items() if path not in steps}


def _of_tile(parts: NameParts, position: str) -> NameParts:
    """Each tile of a grid has a prompt or a seed of its own. The panels of a comparison share theirs."""
    if position.endswith(EMA):
        return replace(parts, variant=EMA)
    if not position or parts.trainer == SIMPLE_TUNER:
        return parts
    return replace(parts, prompt=f"{parts.prompt}, {position}" if parts.prompt else position)
