"""The measured times of a generation, and where a run keeps them.

Times differ between equal runs, so they lie among the benchmarks, apart from the samples. No rule declares their files:
a run that lacks them must not generate its samples again.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import NamedTuple

import pandas as pd

from .._run import paths
from ..errors import VidmemError
from .logs import LOGGER
from .machine.faults import raise_if_machine_fault
from .store import load_table, save_table, stacked

_COLUMNS = ["clip_id", "step", "seconds", "device"]


class StepTimes(NamedTuple):
    """How long the denoising of one sample took.

    Attributes:
        seconds: for each guidance pass, the wall time from the start of denoising to its end, divided by the batch size.
        device: the hardware, such as 'NVIDIA A100-SXM4-80GB' or 'CPU, 4 threads'.
    """

    seconds: list[float]
    device: str


def times_file(guidance: Path | str) -> Path:
    """The file with the times that belong to a shard's guidance table."""
    model = Path(guidance).parent.name.removeprefix("generated-")
    shard = Path(guidance).name.partition(".")[0]
    return paths.STEP_TIMES.below(paths.GUIDANCE.root_of(guidance), model=model, shard=shard)


def save_times(path: Path, times: Mapping[str, StepTimes]) -> None:
    """Save the times of a shard's samples, given by clip id. Steps are numbered as in the guidance table."""
    rows = [(clip_id, step, seconds, own.device) for clip_id, own in times.items() for step, seconds in enumerate(own.seconds)]
    save_table(path, pd.DataFrame(rows, columns=_COLUMNS))


def load_times(guidance_files: Iterable[Path | str]) -> pd.DataFrame:
    """The times of those shards that have some: clip_id, step, seconds, device."""
    tables = []
    for path in filter(Path.exists, map(times_file, guidance_files)):
        try:
            tables.append(load_table(path))
        except VidmemError as error:  # only a new generation could repair it
            raise_if_machine_fault(error)
            LOGGER.warning("%s is damaged, so its times are left out", path)
    return stacked(tables) if tables else pd.DataFrame(columns=_COLUMNS)
