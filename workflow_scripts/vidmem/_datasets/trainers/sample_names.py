"""Read the run, step, epoch and prompt of each sample from the name that its trainer gave it. Standard library only."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

AUTO = "auto"
NONE = "none"
_SD_SCRIPTS = re.compile(r"(?:(?P<run>.+)_)?(?:e(?P<epoch>\d{6})|(?P<step>\d{6}))_(?P<prompt>\d\d+)_\d{14}(?:_\d+)?\.")


@dataclass(frozen=True)
class SampleName:
    """What the name of a sample says. It has a step, an epoch or both."""

    trainer: str
    run: str
    step: int | None
    epoch: int | None
    prompt: str


def names_setting(config: Mapping[str, Any]) -> str:
    """What a configuration states about the names of samples: auto, none or a pattern."""
    return config.get("sample_names", AUTO)


def read_sample_names(files: Sequence[str], setting: str = AUTO) -> dict[str, SampleName]:
    """File -> what its name says. A file without a step or an epoch is absent."""
    names = {}
    for file in [] if setting == NONE else files:
        if match := _SD_SCRIPTS.match(file.rpartition("/")[2]):
            step = int(match["step"]) if match["step"] else None
            epoch = int(match["epoch"]) if match["epoch"] else None
            names[file] = SampleName("sd-scripts", match["run"] or "", step, epoch, f"prompt {int(match['prompt'])}")
    return names
