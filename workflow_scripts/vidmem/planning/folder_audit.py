"""An audit of folders of clips, without a configuration by hand: its configuration is written here."""

from __future__ import annotations

import argparse
import os
import re
import sys
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any

import yaml

from ..base.identity import slug
from ..corpus._tree import is_packed
from ..corpus.item import VIDEO_SUFFIXES, Item
from ..corpus.layouts import is_still
from ..corpus.own_layouts import list_folder
from ..errors import VidmemError
from ..generation.supplied_clips import _as_source

FEW_FILES = 200
"""Training clips up to which one job of each kind reads and describes them all: more would cost more than they save."""
PAIRS = 20
"""Pairs that the page plays. Those of whole videos are decoded again, which takes up to a second each."""


def _positive(text: str) -> float:
    if not 0 < float(text) < float("inf"):
        raise argparse.ArgumentTypeError(f"expected a number above 0, got {text}")
    return float(text)


def _shaped(pattern: str, expected: str) -> Callable[[str], str]:
    def checked(text: str) -> str:
        if not re.fullmatch(pattern, text):
            raise argparse.ArgumentTypeError(f"expected {expected}, got {text}")
        return text

    return checked


def _levels(text: str) -> str | list[float]:
    _shaped(r"auto|full|-?\d+(\.\d+)?,-?\d+(\.\d+)?", "auto, full or LOW,HIGH")(text)
    return [float(end) for end in text.split(",")] if "," in text else text


def _truth(text: str) -> bool:
    return _shaped("true|false", "true or false")(text) == "true"


_READING: dict[str, dict[str, Any]] = {
    "sequences": {"choices": ["auto", "always", "never"]},
    "frame_rate": {"type": _positive},
    "grid": {"type": _shaped(r"auto|none|[1-9]\d?x[1-9]\d?", "auto, none, or rows and columns such as 1x3")},
    "transparency": {"choices": ["white", "black", "stored"]},
    "levels": {"type": _levels},
    "caption_lines": {"choices": ["all", "first"]},
    "caption_extension": {"type": _shaped(r"\.\w+", "an ending such as .caption")},
    "repeats": {"type": _truth},
    "max_unpacked_gb": {"type": _positive},
    "include": {"action": "append"},
    "exclude": {"action": "append"},
}
"""Keys that override a guess about a folder -> arguments of their options, which hold for all folders."""


def write_audit(words: Sequence[str]) -> tuple[Path, list[str]]:
    """Write the configuration of an audit of folders to results/<name>/audit.yaml.

    Args:
        words: --training, --generated (once for each model), --held-out, --name and those of _READING, among other options.

    Returns:
        The file, and the other options.

    Raises:
        VidmemError: no such folder, or the results of this name are of other folders.
    """
    parser = argparse.ArgumentParser("vidmem audit", allow_abbrev=False, add_help=False)
    parser.add_argument("--training", type=Path, required=True)
    parser.add_argument("--generated", type=Path, required=True, action="append")
    parser.add_argument("--held-out", type=Path)
    parser.add_argument("--name", default="")
    for key, how in _READING.items():
        parser.add_argument(f"--{key.replace('_', '-')}", **how)
    given, others = parser.parse_known_args(words)
    for folder in filter(None, (given.training, *given.generated, given.held_out)):
        if not folder.is_dir() and not (is_packed(folder) and folder.is_file()):
            raise VidmemError("a folder of clips", str(folder), os.getcwd())
    labels = labels_of(given.generated)
    file = Path("results", slug(given.name or "-".join(labels)), "audit.yaml")
    stored = yaml.safe_load(file.read_text(encoding="utf-8")) if file.is_file() else {}
    settings = _settings(file.parent, labels, given, stored)
    _check_same(file, stored, settings)
    asked = [word.partition("coverage=")[2] for word in others if word.removeprefix("--config=").startswith("coverage=")]
    settings = _follow_folders(settings, given, stored, asked[-1] if asked else "")
    options = (*settings["corpora"]["training"]["sources"], *settings["models"].values())
    if kept := sorted({key for own in options for key in own.keys() & _READING if getattr(given, key) is None}):
        print(f"These keys of {file} still hold: {', '.join(kept)}. Delete them there to have them guessed.", file=sys.stderr)
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(yaml.safe_dump(settings, sort_keys=False), encoding="utf-8")
    return file, others


def labels_of(folders: Sequence[Path]) -> list[str]:
    """Names of models by their folders; with the folder above, if two would have the same.

    >>> labels_of([Path("/a/samples")]), labels_of([Path("/step-1/samples"), Path("/step-2/samples")])
    (['samples'], ['step-1-samples', 'step-2-samples'])
    """
    names = [folder.resolve().name for folder in folders]
    if len(set(names)) == len(names):
        return names
    return [f"{folder.resolve().parent.name}-{name}" for folder, name in zip(folders, names, strict=True)]


def _settings(results: Path, labels: Sequence[str], given: argparse.Namespace, stored: dict[str, Any]) -> dict[str, Any]:
    """The configuration, with paths relative to its file. A stored audit keeps the keys that say how its folders are read."""
    folders = {"training": (given.training, "member"), "held-out": (given.held_out, "heldout")}
    former = {source["name"]: source for source in stored.get("corpora", {}).get("training", {}).get("sources", ())}
    sources = [
        {"name": name, "kind": "folder", "path": os.path.relpath(folder, results), "split": split}
        | _reading_keys(given, former.get(name, {}), "grid")
        for name, (folder, split) in folders.items() if folder
    ]  # fmt: skip
    models = {
        slug(label): {"kind": "files", "label": label, "corpus": "training", "path": os.path.relpath(folder, results),
                      "captions": "sidecar"} | _reading_keys(given, stored.get("models", {}).get(slug(label), {}), "repeats")
        for label, folder in zip(labels, given.generated, strict=True)
    }  # fmt: skip
    return {
        "run": results.name,
        "preset": "standard",
        "shards": 1,
        "corpora": {"training": {"frames": 16, "size": [256, 256], "sources": sources}},
        "models": models,
        "content": {"threshold": "calibrated"},
        "motion": {"threshold": "calibrated"},
        "calibration": {"otherwise": 0.5},
    }


def _reading_keys(given: argparse.Namespace, former: dict[str, Any], other: str) -> dict[str, Any]:
    """The keys of _READING but one: from the command line, else as they were."""
    stated = {key: former.get(key) if getattr(given, key) is None else getattr(given, key) for key in _READING if key != other}
    return {key: value for key, value in stated.items() if value is not None}


def _follow_folders(settings: dict[str, Any], given: argparse.Namespace, stored: dict[str, Any], asked: str) -> dict[str, Any]:
    """Settings with the keys that follow from the listing, which is that of the workflow.

    A stored audit keeps what it has, unless it took videos for images.

    Args:
        asked: the value of `coverage` on the command line; '' for none.
    """
    corpus, made = settings["corpora"]["training"], list[Item]()
    training = _footage(corpus["sources"][0] | {"path": str(given.training), "captions": "sidecar"})
    # The workflow leaves a folder of another side out of the training data.
    top, others = given.training.resolve(), [folder.resolve() for folder in (*given.generated, given.held_out) if folder]
    for inner in (folder for folder in others if top in folder.parents):
        training = [item for item in training if not Path(item.place.file).resolve().is_relative_to(inner)]
    for (name, model), folder in zip(settings["models"].items(), given.generated, strict=True):
        made += (own := _footage(_as_source(name, model) | {"path": str(folder)}))
        if stored.get("models", {}).get(name, {}).get("captions") != "sidecar" and not any(item.caption for item in own):
            model["captions"] = "none"
    moves, any_moves = (not all(map(is_still, items)) for items in (training, [*training, *made]))
    frames = stored.get("corpora", {}).get("training", {}).get("frames", 1)
    by_name = any(Path(item.path).suffix.lower() in VIDEO_SUFFIXES for item in (*training, *made))
    anew = any_moves and (not stored or not by_name or (moves and frames == 1))
    coverage = asked or stored.get("coverage") or "whole" * anew
    metric = stored.get("motion", {}).get("metric") or "cofs" * anew
    corpus["frames"] = 16 if moves or frames > 1 or (anew and coverage != "whole") else 1
    settings["shards"] = max(stored.get("shards", 1), 1 if len(training) <= FEW_FILES else 2)
    settings["motion"] = ({"metric": metric} if metric else {}) | settings["motion"]
    if coverage in ("whole", "windows"):
        settings = {"run": settings["run"], "coverage": coverage} | settings | {"report": {"pairs": PAIRS}}
    return settings | ({"gpus": "all"} if not stored or "gpus" in stored else {})


def _footage(source: dict[str, Any]) -> list[Item]:
    return [item for item in list_folder(source) if not item.problem]


def _check_same(file: Path, stored: dict[str, Any], settings: dict[str, Any]) -> None:
    """Raise VidmemError if the results of other folders would be overwritten."""
    if stored and (former := list(_folders(stored))) != list(_folders(settings)):
        told = ", ".join(os.path.normpath(file.parent / folder) for folder in former)
        raise VidmemError("a new name for other folders", f"results of {told}", str(file.parent), "add --name NAME")


def _folders(settings: dict[str, Any]) -> Iterable[str]:
    """Folder of the training clips, and that of each model."""
    yield settings["corpora"]["training"]["sources"][0]["path"]
    yield from (model["path"] for model in settings["models"].values())
