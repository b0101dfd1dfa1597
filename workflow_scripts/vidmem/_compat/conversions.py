"""Converted checkpoints of earlier releases: where they lie, and which of their settings are others now.

Their weights are the present ones. So they become present conversions without their checkpoint.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

RECORD = "conversion.json"
"""File that a conversion writes last."""
INDEX = "model_index.json"
SAMPLER = "scheduler/scheduler_config.json"


def _parts(family: str, **classes: str) -> dict[str, list[str]]:
    """Entries of an index: component -> module and class."""
    return {name: [f"vidmem.models.families.{family}", kind] for name, kind in classes.items()}


SETTINGS: dict[str, dict[str, dict[str, Any]]] = {
    "lavie": {INDEX: _parts("lavie", unet="LaVieUNet"), SAMPLER: {"steps_offset": 0}},
    "ramvid": {
        INDEX: _parts("ramvid", scheduler="RespacedDDPMScheduler", unet="RaMViDUNet"),
        SAMPLER: {"_class_name": "RespacedDDPMScheduler"},
    },
    "videocrafter": {INDEX: _parts("videocrafter", scheduler="ScaledDDIMScheduler", unet="VideoCrafterUNet")},
}
"""Layout -> file -> settings that earlier conversions lack. Models of other layouts are converted as they always were."""


def read_object(path: Path) -> dict[str, Any]:
    """Content of a JSON file; {} if there is none, or no object in it."""
    try:
        held = json.loads(path.read_text(encoding="utf-8"))
    except (OSError, ValueError):
        return {}
    return held if isinstance(held, dict) else {}


def present_files(folder: Path) -> dict[str, str]:
    """Files of a converted checkpoint that have other settings now: name -> present text; {} for a present conversion."""
    found = {}
    for name, settings in SETTINGS.get(read_object(folder / RECORD).get("layout", ""), {}).items():
        held = read_object(folder / name)
        if held and held | settings != held:
            found[name] = json.dumps(held | settings, indent=2, sort_keys=True) + "\n"
    return found


def official_times(steps: int) -> bool:
    """Whether an earlier conversion of RaMViD samples at the official times: both round an even grid, in different ways.

    >>> [official_times(steps) for steps in (250, 1000, 21)]
    [True, True, False]
    """
    import numpy as np

    added = np.cumsum([0.0, *[999 / max(1, steps - 1)] * (steps - 1)])
    return np.array_equal(added.round(), np.linspace(0, 999, steps).round())


def to_correct(models: Iterable[Mapping[str, Any]]) -> tuple[list[str], str]:
    """Files of converted checkpoints that have to be made again, and a message about all that sampled wrongly; '' without any.

    Args:
        models: keys of the models that are loaded. Those with a `checkpoint` are converted by this audit.
    """
    made, told = [], {}
    for model in models:
        folder, own = Path(model["path"]), "checkpoint" in model
        right = read_object(folder / RECORD).get("layout") == "ramvid" and official_times(model.get("steps", 1))
        if right or not present_files(folder):
            continue
        made += [f"{folder}/{INDEX}"] if own else []
        then = "this is corrected, and its clips are made again" if own else "the run that converted it corrects it"
        told[folder] = f"{folder} was converted by an earlier version and did not sample as the official code: {then}."
    return made, "\n".join(told.values())


def find_conversions(config: Mapping[str, Any], given: Sequence[Mapping[str, Any]], name_of: Callable[[dict], str]) -> None:
    """Find the conversions of checkpoints that are gone.

    A conversion is named after the keys of its checkpoint. The paths in them were relative to the working folder, whatever
    file set them, and still are while the checkpoint exists.

    Args:
        config: completed configuration; `checkpoint` and `path` of such models are changed in place.
        given: content of the files of the configuration.
        name_of: names a conversion by the keys of its checkpoint.
    """
    for kind in ("models", "inversions"):
        for name, model in config[kind].items():
            places = (model["path"], model["checkpoint"]["file"]) if "checkpoint" in model else (".",)
            for content in given if not any(Path(place).exists() for place in places) else ():
                stated = ((content.get(kind) or {}).get(name) or {}).get("checkpoint") or {}
                earlier = model["checkpoint"] | {key: stated[key] for key in ("file", "base") if key in stated}
                folder = Path(model["path"]).with_name(name_of(earlier))
                model.update({"path": str(folder), "checkpoint": earlier} if folder.is_dir() else {})
