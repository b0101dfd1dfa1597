"""Find the weights that a trainer saved at the steps of its samples. No file is opened."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from .sample_names import SampleName


def find_weights(samples: Path, names: Iterable[SampleName]) -> dict[tuple[str, int | None, int | None], Path]:
    """Run, step and epoch -> the weights that lie near the folder `samples`."""
    found = {}
    for name in names:
        number = f"{name.epoch:06d}" if name.step is None else f"step{name.step:08d}"
        file = samples.parent / f"{name.run}-{number}.safetensors"
        if file.is_file():
            found[name.run, name.step, name.epoch] = file
    return found
