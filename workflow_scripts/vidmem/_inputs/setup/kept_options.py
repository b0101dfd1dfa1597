"""An option that a repeated command leaves out keeps the value that the run has stored."""

from __future__ import annotations

import json
import sys
from argparse import Namespace
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..._base.json_objects import section
from ..._config.schema import Config
from .user_edits import Key, edits_of

OF_AUDIT: dict[Key, str] = {
    ("content", "threshold"): "content_threshold",
    ("motion", "threshold"): "motion_threshold",
    ("device",): "device",
}
"""Key of the configuration -> the option that states it."""
OF_SAMPLES = {
    "size": "size", "frames": "frames", "fps": "fps", "steps": "steps", "guidance": "guidance", "scheduler": "sampler",
    "arguments": "argument", "prompts": "prompts", "samples": "samples", "unconditional": "samples",
}  # fmt: skip
"""The same for the keys of a model on which its samples depend. A stored default stays, too, if the default changes."""
OF_SPLIT: dict[Key, str] = {("seed",): "seed", ("split", "held_out"): "share"}


def of_model(name: str) -> dict[Key, str]:
    """OF_SAMPLES with the whole keys of one model."""
    return {("models", name, key): option for key, option in OF_SAMPLES.items()}


def kept_values(options: Mapping[Key, str], given: Namespace, stored: Config, settings: Config) -> dict[Key, Any]:
    """The stored values of the options that a command leaves out, where the new `settings` have others."""
    left_out = (key for key, option in options.items() if getattr(given, option, None) is None)
    values = {key: _value_at(stored, key) for key in left_out}
    return {key: value for key, value in values.items() if value is not None and value != _value_at(settings, key)}


def name_kept(kept: Mapping[Key, Any], file: Path) -> None:
    """Say which values stay, and how to drop them. The user's edits are named when the file is saved."""
    edits = edits_of(file)
    told = [f"{'.'.join(key)}: {json.dumps(value, ensure_ascii=False)}" for key, value in kept.items() if key not in edits]
    if told:
        way_back = f"State other values, or delete them in {file} to get the defaults."
        print(f"These settings of the last run still hold: {', '.join(told)}. {way_back}", file=sys.stderr)


def _value_at(settings: Config, key: Key) -> Any:
    return section(settings, *key[:-1]).get(key[-1])
