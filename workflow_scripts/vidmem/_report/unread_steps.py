"""Numbers in the names of samples that may be steps but were not read: the key `possible_steps` of a verdict."""

from __future__ import annotations

import json
import os

import pandas as pd

from .._base.clip_table import usable
from .._base.machine.system import as_typed
from .._inputs.datasets.items.places import numbered
from .._inputs.datasets.sample_provenance import file_of
from .._inputs.listing.trainers.possible_steps import possible_steps
from .._inputs.listing.trainers.sample_names import AUTO
from .._records.checkpoints import PossibleSteps
from .._records.verdict import ModelVerdict


def unread_steps(clips: pd.DataFrame, setting: str, model: ModelVerdict) -> PossibleSteps | None:
    """The key `possible_steps`; None if the user has stated a setting, or if most samples have a step.

    Args:
        clips: the clip table of the samples.
        model: the verdict on them.
    """
    clips = usable(clips)
    n_with_step = sum(row["samples"] for row in model.get("checkpoints", ()))
    n_with_step += sum(run["abandoned"]["samples"] for run in model.get("training_runs", ()))
    if setting != AUTO or 2 * n_with_step >= len(clips):
        return None
    frames = _joined_images(clips)
    possible = possible_steps(frames or [*filter(None, map(file_of, clips["provenance"]))])
    if not possible:
        return None
    options = (
        [f"--sample-names={possible.template}"] if possible.template.startswith("-") else ["--sample-names", possible.template]
    )
    if frames:
        options += ["--sequences", "never"]
    return {"template": possible.template, "file": possible.file, "number": possible.number, "options": as_typed(options)}


def _joined_images(clips: pd.DataFrame) -> list[str]:
    """Names like those of the images, if all were read as one video. The samples of one seed change as slowly as frames."""
    about = json.loads(clips["provenance"].iloc[0])
    if len(clips) > 1 or "frames" not in about.get("read_as", ()):
        return []
    first_file = os.path.basename(about.get("recording", {}).get("file", ""))
    if not (found := numbered(first_file)):
        return []
    (before, after), first = found
    return [f"{before}{number}{after}" for number in range(first, first + 3)]
