"""Trainings as they lie on disk: a checkpoint becomes its base model, with the parts that the training changed.

This module uses the standard library only, because the workflow reads every configuration with it.

Special cases:
    * A checkpoint inside the output folder of a finished training needs no `base`.
    * In a pattern of checkpoints, `x_v1` beside `x_v1-000008`, or a name that ends in `last` or `final`, becomes the model
      `<name>-last`.
    * Extra weights beside a saved pipeline are not loaded. The run names the key that would load them.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, MutableMapping, Sequence
from pathlib import Path
from types import MappingProxyType
from typing import Any, NamedTuple

from .._base.where import ConfigKey
from .._config.model_locations import parts_of
from ..errors import VidmemError
from .experts import named_expert
from .named_function import is_code, with_function
from .saved_files import loading_key, loose_weights, weight_files
from .saved_index import index_file

AVERAGED = "_ema"
"""Ending of a network whose weights are averaged over the training: the network that its author would publish."""
NEEDS_BASE = "part of a training: give base: <the saved model that the training began from>"


class Placed(NamedTuple):
    """What became of the trainings of a configuration.

    Attributes:
        patterns: pattern of a path -> the checkpoints that it stands for.
        notices: what a user should know, such as checkpoints that are not finished.
    """

    patterns: dict[str, list[str]]
    notices: list[str]


def place_trainings(config: MutableMapping[str, Any], known: Mapping[str, Sequence[str]] = MappingProxyType({})) -> Placed:
    """Replace every model that is a training by its base with the trained parts, and every pattern by its checkpoints.

    `path: run/checkpoint-*` stands for a model for each checkpoint, named after its steps.

    Args:
        config: configuration as read from YAML, changed in place. What the schema refuses stays as it is.
        known: patterns of the start of this run. Its jobs read the same checkpoints, though the training may go on.

    Raises:
        VidmemError: no checkpoint fits a pattern, or a training has no weights that can be loaded.
    """
    placed = Placed(dict(), [])
    for section in ("models", "inversions"):
        entries = config.get(section)
        if isinstance(entries, Mapping) and all(isinstance(name, str) for name in entries):
            config[section] = dict(
                pair for name, entry in entries.items() for pair in _placed(section, name, entry, known, placed)
            )
    return placed


def _placed(
    section: str, name: str, entry: Any, known: Mapping[str, Sequence[str]], placed: Placed
) -> Iterator[tuple[str, Any]]:
    where = ConfigKey(f"{section}.{name}")
    if not isinstance(entry, Mapping) or entry.get("kind") == "files" or not isinstance(entry.get("path"), str):
        yield name, entry
    elif "function" in entry or is_code(entry["path"]):
        # An audited model gets the guidance of its pipeline later.
        yield name, ({"guidance": 1.0} if section == "inversions" else {}) | with_function(entry, where)
    elif "*" not in (pattern := entry["path"]):
        yield name, on_base(_in_folders(entry), where)
    else:
        found = checkpoints(pattern, f"{where}.path", known.get(pattern))
        placed.patterns[pattern] = [str(folder) for _, folder in found]
        placed.notices.extend(f"{folder} is no finished checkpoint, and left out" for folder in unfinished(pattern, found))
        last = last_checkpoint([folder for _, folder in found])
        width = len(str(max(steps for steps, folder in found if folder != last)))  # so that names sort as the steps do
        if last:
            placed.notices.append(f"{last} counts as the last checkpoint; curves show it at {found[-1][0]:,} steps")
        for steps, folder in found:
            when = "last checkpoint" if folder == last else f"{steps:,} steps"
            stated = {"path": str(folder), "label": f"{entry.get('label', name)}, {when}"}
            own = {"trained_steps": steps} if section == "models" else {"study": {"factor": "training_steps", "level": steps}}
            ending = "last" if folder == last else f"{steps:0{width}}"
            yield f"{name}-{ending}", on_base(_in_folders({**entry, **stated, **own}), where)


def _in_folders(entry: Mapping[str, Any]) -> dict[str, Any]:
    """A model whose adapters and words are each a folder and a name, also where the path is that of the file."""
    return {
        key: [{**one, **_place_of(one["path"])} if isinstance(one, Mapping) and "path" in one else one for one in value]
        if key in ("adapters", "words") and isinstance(value, list)
        else value
        for key, value in entry.items()
    }


def _place_of(path: Any) -> dict[str, str]:
    file = Path(str(path))
    return {"path": str(file.parent), "weight_name": file.name} if file.is_file() else {"path": path}


def checkpoints(pattern: str, where: str, known: Sequence[str] | None = None) -> list[tuple[int, Path]]:
    """Finished checkpoints whose path fits a pattern such as run/checkpoint-*, by the number of steps that ends their names.

    Args:
        known: paths that the pattern stands for, if they were looked up before.

    Raises:
        VidmemError: there is none, or two have the same number.
    """
    paths = _fitting(pattern) if known is None else [Path(path) for path in known]
    paths = [path for path in paths if known or is_part(path) or is_whole(path)]
    last = last_checkpoint(paths)
    found = sorted((int(number[0]), path) for path in paths if path != last and (number := re.search(r"\d+$", path.stem)))
    if last and found:  # one interval later, for its name does not say when
        found.append((found[-1][0] + max(1, found[-1][0] - (found[-2][0] if found[1:] else 0)), last))
    if not found or len(dict(found)) < len(found):
        got = ", ".join(str(path) for _, path in found) or "none"
        raise VidmemError("checkpoints whose names end with different numbers of steps", got, where, f"what fits {pattern}")
    return found


def last_checkpoint(paths: Sequence[Path]) -> Path | None:
    """The checkpoint that a trainer saved at the end: x_v1 if all others are named as x_v1-000002, or one that says so."""

    def begins_all(path: Path) -> bool:
        others = [other.stem for other in paths if other != path and other.stem[-1:].isdigit()]
        return bool(others) and all(re.fullmatch(rf"{re.escape(path.stem)}[-_][a-z_-]*\d+", stem) for stem in others)

    found = [*filter(begins_all, paths)] or [path for path in paths if re.search(r"(\b|_)(last|final)$", path.stem)]
    return found[0] if len(found) == 1 else None


def unfinished(pattern: str, found: Sequence[tuple[int, Path]]) -> list[Path]:
    """What fits a pattern and is none of the checkpoints that were found."""
    return sorted({*_fitting(pattern)} - {path for _, path in found})


def _fitting(pattern: str) -> list[Path]:
    whole = Path(pattern)
    return list(Path(whole.anchor).glob(str(whole.relative_to(whole.anchor))))


def is_whole(path: Path) -> bool:
    """Whether a path is a saved pipeline."""
    return index_file(path).is_file()


def on_base(entry: Mapping[str, Any], where: str) -> dict[str, Any]:
    """A model of the configuration, its path that of its base, with the parts that its training changed.

    A checkpoint in the folder of a finished training has that training's pipeline as its base, unless another is stated.
    A model without a base stays as it is.
    """
    path, base = Path(entry["path"]), entry.get("base")
    if base is None and not is_whole(path) and path.exists() and is_whole(path.parent):
        base = str(path.parent)
    kept = {key: value for key, value in entry.items() if key not in ("base", "base_revision")}
    if base is None or is_whole(path):
        return kept
    if path.exists():
        parts = trained_parts(path, where)
    else:  # a repository that has an adapter alone
        parts = {"adapters": [{"path": entry["path"], "revision": entry.get("revision")}]}
    for key, part in parts.items():
        if isinstance(kept.get(key), type(part)):
            parts[key] = [*part, *kept[key]] if isinstance(part, list) else {**part, **kept[key]}
    return {**kept, **parts, "path": base, "revision": entry.get("base_revision")}


def trained_parts(path: Path, where: str) -> dict[str, Any]:
    """What a training changed, as keys of a model: components, adapters, words, or weights without a configuration.

    Args:
        path: folder of a checkpoint, or a single file of weights.
        where: key of the configuration, for the error.

    Raises:
        VidmemError: no weights in safetensors files, or several of which nobody knows which is meant.
    """
    if path.is_file():
        return _by_kind([path], where)
    homes = [path, *sorted(home for home in path.iterdir() if home.is_dir())]
    networks = {home.name: {"path": str(home)} for home in homes if (home / "config.json").is_file() and weight_files(home)}
    averaged = {name.removesuffix(AVERAGED): place for name, place in networks.items() if name.endswith(AVERAGED)}
    components = {name: place for name, place in networks.items() if not name.endswith(AVERAGED)} | averaged
    if components:
        return {"components": components}
    files = [file for home in homes for file in sorted(home.glob("*.safetensors"))]
    if not files:
        got = ", ".join(sorted(file.name for file in path.iterdir())[:5]) or "an empty folder"
        hint = "pickles are not loaded: save again with safe_serialization=True"
        raise VidmemError("a checkpoint with weights in safetensors files", got, f"{where}.path: {path}", hint)
    return _by_kind(files, where)


def _by_kind(files: Sequence[Path], where: str) -> dict[str, Any]:
    """Files of weights without a configuration, as keys of a model. Words count their steps: the last one is taken."""
    kinds: dict[str, list[Path]] = {}
    for file in files:
        kinds.setdefault(loading_key(file), []).append(file)
    words = sorted(
        kinds.get("words", []), key=lambda file: [int(digits) for digits in re.findall(r"\d+", file.stem)] or [10**12]
    )
    taken = {**kinds, "words": words[-1:]}
    for one in taken.values():
        if len({(file.parent, named_expert(file) if one is kinds.get("adapters") else "") for file in one}) < len(one):
            got = ", ".join(file.name for file in one[:5])
            raise VidmemError("one file of weights in a folder", got, f"{where}.path: {one[0].parent}", "give the file as path")
    places = {key: [_place_of(file) for file in own] for key, own in taken.items() if own}
    return {key: own[0] if key == "weights" else own for key, own in places.items()}


def loose_notices(config: Mapping[str, Any]) -> list[str]:
    """What lies beside saved pipelines and is not a part of the model, with the key that would make it one.

    Args:
        config: completed configuration.
    """
    loaded = [model for model in config["models"].values() if model["kind"] == "diffusers"] + [*config["inversions"].values()]
    return list(dict.fromkeys(filter(None, map(loose_notice, loaded))))


def unloaded_weights(model: Mapping[str, Any]) -> dict[str, str]:
    """The loose_weights of a model that none of its keys loads."""
    taken = [(place["path"], place.get("weight_name")) for place in parts_of(model).values()]
    return {
        file: key
        for file, key in loose_weights(Path(model["path"])).items()
        if not {(model["path"], file), (model["path"], None)} & {*taken}
    }


def loose_notice(model: Mapping[str, Any]) -> str:
    """Notice for one model; '' if nothing lies beside it. File names are quoted, so that they stay text in a terminal."""
    loose = unloaded_weights(model)
    told = [f"{json.dumps(file)} (to load it: {key}: [{{path: {model['path']}}}])" for file, key in loose.items()]
    return f"{model['path']} has weights that its pipeline does not load: {', '.join(told)}" if told else ""


def is_part(path: Path) -> bool:
    """Whether a path is a part of a training, or a single file of weights, and so needs a base."""
    try:
        return path.exists() and not is_whole(path) and bool(trained_parts(path, ""))
    except VidmemError:
        return False
