"""Tell a user's edits of a configuration from what the command wrote, by a copy that lies beside the file.

Special cases:
    * A repeated command replaces an edit of `audit.yaml` if an option states the same key, or if the key follows from the
      folders. It names each edit that it keeps or replaces. If it changes the file, it drops the comments.
"""

from __future__ import annotations

import json
import sys
from collections.abc import Collection, Iterable, Mapping
from pathlib import Path
from typing import Any

import yaml

from ..._base.code_location import workflow_folder
from ..._base.run_marks import WRITTEN
from ..._config.completion import check_schema
from ..._config.schema import Config, load_schema
from ..._config.strict_yaml import read_strictly
from ..._run import paths
from ..._run.door import RunFolder
from ...errors import VidmemError

Key = tuple[str, ...]
"""A key with those above it, such as ('models', 'mine', 'guidance')."""


def has_samples(results: Path, model: str) -> bool:
    """Whether a model has generated anything into the folder of a run."""
    return any(paths.SET.below(results, set=f"generated-{model}").rglob("*.npy"))


def edits_of(file: Path) -> dict[Key, Any]:
    """The values that the user has changed or added. None are known of a copy without the file WRITTEN."""
    written = _read(file.with_name(WRITTEN))
    return _changed(_read(file), written) if written else {}


def check_written(settings: Config, origin: str = "") -> None:
    """Raise VidmemError for a key or a value that the schema refuses. `origin` stands before the key in its place."""
    try:
        check_schema(settings, load_schema(workflow_folder() / "rules/schemas/config.schema.yaml"))
    except VidmemError as error:
        raise VidmemError(error.expected, error.got, origin + error.where, error.hint) from error


def set_values(settings: Config, values: Mapping[Key, Any]) -> None:
    """Set keys at any depth, in place."""
    for (*sections, name), value in values.items():
        inner = settings
        for section in sections:
            if not isinstance(inner.get(section), dict):
                inner[section] = {}
            inner = inner[section]
        inner[name] = value


def save_configuration(folder: RunFolder, file: Path, settings: Config, stated: Collection[Key] = ()) -> None:
    """Write a configuration into its run. Name the user's edits that it keeps, and each value that it replaces and may be one.

    Args:
        stated: keys of options that are to last as edits do. The command chooses such a key itself where nobody states it.

    Raises:
        VidmemError: see RunFolder.save_settings.
    """
    stored = _read(file)
    written = _read(file.with_name(WRITTEN))
    new = flat_values(settings)
    kept = {key: value for key, value in edits_of(file).items() if key in new and new[key] == value}
    own: Config = {}
    set_values(own, {key: value for key, value in new.items() if key not in kept and key not in stated})
    set_values(own, {key: written[key] for key in kept if key in written})  # so that a value which is set back is no edit
    files = {file: settings, file.with_name(WRITTEN): own}
    changed = {path: keys for path, keys in files.items() if flat_values(keys) != _read(path)}
    folder.save_settings({path: yaml.safe_dump(keys, sort_keys=False) for path, keys in changed.items()})
    if told := ", ".join(f"{'.'.join(key)}: {_shown(kept, key)}" for key in kept if key not in stated):
        print(f"Your edits and options in {file} still hold: {told}. Delete them there to undo them.", file=sys.stderr)
    # Whoever set a key of a model that generates here, another value may cost its samples.
    of_models = [key for key in stored | new if stored.get((*key[:2], "kind")) == new.get((*key[:2], "kind")) == "diffusers"]
    deleted = [key for key in written if key not in stored] if stored else []
    _name_replaced(file, [*_changed(stored, written), *deleted, *of_models], stored, new)


def _name_replaced(file: Path, keys: Iterable[Key], stored: Mapping[Key, Any], new: Mapping[Key, Any]) -> None:
    if replaced := [key for key in dict.fromkeys(keys) if stored.get(key) != new.get(key)]:
        told = "; ".join(f"{'.'.join(key)} was {_shown(stored, key)} and is {_shown(new, key)}" for key in replaced)
        print(f"This command changes {file}: {told}.", file=sys.stderr)


def _shown(values: Mapping[Key, Any], key: Key) -> str:
    return json.dumps(values[key], default=str) if key in values else "not set"


def _changed(values: Mapping[Key, Any], earlier: Mapping[Key, Any]) -> dict[Key, Any]:
    return {key: value for key, value in values.items() if key not in earlier or earlier[key] != value}


def _read(file: Path) -> dict[Key, Any]:
    return flat_values(read_strictly(file) or {}) if file.is_file() else {}


def flat_values(settings: Mapping[str, Any], above: Key = ()) -> dict[Key, Any]:
    """The values at all depths. A list is one value."""
    values: dict[Key, Any] = {}
    for name, value in settings.items():
        key = (*above, str(name))
        values |= flat_values(value, key) if value and isinstance(value, dict) else {key: value}
    return values
