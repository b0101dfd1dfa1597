"""Paths in a configuration: relative to the file that sets them, or to the working folder if they come from the command line.

Snakemake merges all files into one configuration. So every path is looked up again in the files, to find the one that set it.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping, MutableMapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .._base.machine.system import relative

PATH_KEYS = (
    *(f"corpora.*.sources.*.{key}" for key in ("path", "root", "recover")),
    *(f"{kind}.*.{key}" for kind in ("models", "inversions") for key in (
        "path", "base", "checkpoint.file", "checkpoint.base", "weights.path",
        *(f"{part}.*.path" for part in ("components", "adapters", "words")),
    )),
    "models.*.prompts.file", "models.*.first_frames", "cache.path", "split.out",
    "inversions.*.groups", "inversions.*.groups.*.list",
    "weights.*.path", "detection.negatives.file", "labels.file", "curation.lists.*.path", "motion.background.file",
)  # fmt: skip
"""Keys of a configuration whose value is a file or a folder to read; a star stands for any name or place."""
REPOSITORY = re.compile(r"[A-Za-z0-9][\w.-]*/[\w.-]+")
"""Form of a hub repository, which is no path unless there is such a folder."""


@dataclass(frozen=True)
class Origin:
    """A part of a configuration: its content, and the file it comes from; None for the command line."""

    file: Path | None
    content: Mapping[str, Any]


def resolve_paths(config: MutableMapping[str, Any], origins: Sequence[Origin], folder: Path) -> list[str]:
    """Replace every path of a configuration by one that holds in the working folder.

    A path that only exists in the working folder stays as it is. `obtain` names paths, and follows the same rule.

    Args:
        config: merged configuration, not yet completed; changed in place.
        origins: its parts, the weakest first.
        folder: the working folder.

    Returns:
        A notice for each file whose paths were found in the working folder only.
    """
    config.update(_unshared(config))  # an alias of YAML is one object in two places
    resolved: dict[tuple[Path, str], str] = {}
    shared: dict[Path, list[str]] = {}
    for names in [names for key in PATH_KEYS for names in places_of_key(config, key.split("."))]:
        value, file = value_at(config, names), _set_by(origins, names)
        is_path = isinstance(value, str) and value and (names[-1], value) != ("first_frames", "none")
        if is_path and file and not _in_repository(config, names):
            own, only = _resolved(value, file, folder, _is_model(config, names))
            value_at(config, names[:-1])[names[-1]] = resolved[file, value] = own
            shared.setdefault(file, []).extend([value] if only else [])
    if isinstance(obtained := config.get("obtain"), Mapping):
        config["obtain"] = {_obtained(path, origins, folder, resolved): how for path, how in obtained.items()}
    return [_notice(file, values, folder) for file, values in shared.items() if values]


def keep_typed(config: MutableMapping[str, Any], stated: Sequence[str], keys: Sequence[str]) -> None:
    """Give keys that name a file the text that the user typed. Snakemake reads a folder 2024 as a number.

    Args:
        stated: settings of the command line, such as clip=2024.
        keys: keys of the configuration that name a file.
    """
    config.update({key: value for key, _, value in (one.partition("=") for one in stated) if key in keys})


def _unshared(value: Any) -> Any:
    if isinstance(value, Mapping):
        return {name: _unshared(inner) for name, inner in value.items()}
    return [_unshared(inner) for inner in value] if isinstance(value, list) else value


def _obtained(path: Any, origins: Sequence[Origin], folder: Path, resolved: Mapping[tuple[Path, str], str]) -> Any:
    """A key of `obtain` as the path that it names was resolved."""
    file = _set_by(origins, ["obtain", path])
    if not isinstance(path, str) or not file:
        return path
    return resolved.get((file, path)) or _resolved(path, file, folder, False)[0]


def places_of_key(value: Any, key: Sequence[str]) -> Iterator[list]:
    """Yield the names and positions on the way to every value of a key with stars."""
    if not key:
        yield []
    elif key[0] == "*":
        inner = value.items() if isinstance(value, Mapping) else enumerate(value) if isinstance(value, list) else ()
        yield from ([name, *rest] for name, below in inner for rest in places_of_key(below, key[1:]))
    elif isinstance(value, Mapping) and key[0] in value:
        yield from ([key[0], *rest] for rest in places_of_key(value[key[0]], key[1:]))


def value_at(content: Any, names: Sequence) -> Any:
    for name in names:
        content = content[name]
    return content


def _set_by(origins: Sequence[Origin], names: Sequence) -> Path | None:
    """File that set a value: the strongest that has it; None for the command line."""
    for origin in reversed(origins):
        try:
            value_at(origin.content, names)
        except KeyError, IndexError, TypeError:
            continue
        return origin.file
    return None


def _in_repository(config: Mapping[str, Any], names: Sequence) -> bool:
    """Whether the path lies in a repository of the hub that its source names."""
    source = value_at(config, names[:-1])
    return names[0] == "corpora" and names[-1] == "path" and isinstance(source, Mapping) and bool(source.get("repository"))


def _is_model(config: Mapping[str, Any], names: Sequence) -> bool:
    """Whether a value is the place of a model, which may be a repository of the hub."""
    entry = value_at(config, names[:2])
    clips = isinstance(entry, Mapping) and entry.get("kind") == "files"
    return names[0] in ("models", "inversions") and names[-1] in ("path", "base") and not clips


def _resolved(value: str, file: Path, folder: Path, model: bool) -> tuple[str, bool]:
    """A path as seen from the working folder, and whether it was found there only."""
    if os.path.isabs(value) or "://" in value or file.parent.resolve() == folder.resolve():  # an address is refused later
        return value, False
    own = relative(file.parent / value, folder)
    if _there(folder / own):
        return own, False
    if _there(folder / value):
        return value, True
    if model and REPOSITORY.fullmatch(value):
        return value, False
    return (f"./{own}" if model and REPOSITORY.fullmatch(own) else own), False


def _there(path: Path) -> bool:
    """Whether a path exists, or anything that fits it, such as run/checkpoint-*."""
    return path.exists() or ("*" in path.name and any(path.parent.glob(path.name)))


def _notice(file: Path, values: Sequence[str], folder: Path) -> str:
    better = relative(folder / values[0], file.parent)
    what = f"{len(values)} paths, such as {values[0]}, are" if len(values) > 1 else f"the path {values[0]} is"
    return (
        f"{relative(file, folder)}: {what} found in the working folder only. "
        f"Paths are relative to the file that sets them: write {better}"
    )
