"""An audit of folders of clips, without a configuration by hand: its configuration is written here."""

from __future__ import annotations

import argparse
import os
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any

import yaml

from ..base.identity import slug
from ..corpus.files import walk_folder
from ..corpus.item import IMAGE_SUFFIXES, VIDEO_SUFFIXES
from ..errors import VidmemError

FEW_FILES = 200
"""Training clips up to which one job of each kind reads and describes them all: more would cost more than they save."""
PAIRS = 20
"""Pairs that the page plays. Those of whole videos are decoded again, which takes up to a second each."""


def write_audit(words: Sequence[str]) -> tuple[Path, list[str]]:
    """Write the configuration of an audit of folders to results/<name>/audit.yaml.

    Args:
        words: --training, --generated (once for each model), --held-out and --name with their values, among other options.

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
    given, others = parser.parse_known_args(words)
    for folder in filter(None, (given.training, *given.generated, given.held_out)):
        if not folder.is_dir():
            raise VidmemError("a folder of clips", str(folder), os.getcwd())
    labels = labels_of(given.generated)
    file = Path("results", slug(given.name or "-".join(labels)), "audit.yaml")
    settings = _settings(file.parent, labels, given)
    _check_same(file, settings)
    if coverage := _coverage(file, given, others):
        settings = {"run": settings["run"], "coverage": coverage} | settings | {"report": {"pairs": PAIRS}}
    if metric := _motion_metric(file, given):
        settings["motion"] = {"metric": metric} | settings["motion"]
    if not file.is_file() or "gpus" in yaml.safe_load(file.read_text(encoding="utf-8")):
        settings["gpus"] = "all"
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


def _settings(results: Path, labels: Sequence[str], given: argparse.Namespace) -> dict[str, Any]:
    """The configuration, with paths relative to its file."""
    files = [path for path in given.training.rglob("*") if path.suffix]
    still = all(path.suffix.lower() in IMAGE_SUFFIXES for path in files)
    folders = {"training": (given.training, "member"), "held-out": (given.held_out, "heldout")}
    sources = [
        {"name": name, "kind": "folder", "path": os.path.relpath(folder, results), "split": split}
        for name, (folder, split) in folders.items() if folder
    ]  # fmt: skip
    models = {
        slug(label): {"kind": "files", "label": label, "corpus": "training", "path": os.path.relpath(folder, results),
                      "captions": "sidecar" if any(folder.rglob("*.txt")) else "none"}
        for label, folder in zip(labels, given.generated, strict=True)
    }  # fmt: skip
    return {
        "run": results.name,
        "preset": "standard",
        "shards": 1 if len(files) <= FEW_FILES else 2,
        "corpora": {"training": {"frames": 1 if still else 16, "size": [256, 256], "sources": sources}},
        "models": models,
        "content": {"threshold": "calibrated"},
        "motion": {"threshold": "calibrated"},
        "calibration": {"otherwise": 0.5},
    }


def _coverage(file: Path, given: argparse.Namespace, others: Sequence[str]) -> str:
    """The key `coverage`; '' for none. A stored audit keeps what it has, until the command line says otherwise."""
    if asked := [word.partition("coverage=")[2] for word in others if word.removeprefix("--config=").startswith("coverage=")]:
        return asked[-1] if asked[-1] in ("whole", "windows") else ""
    if file.is_file():
        return yaml.safe_load(file.read_text(encoding="utf-8")).get("coverage", "")
    return "whole" if _has_videos(given) else ""


def _motion_metric(file: Path, given: argparse.Namespace) -> str:
    """The key `motion.metric`; '' for none. A stored audit keeps what it has."""
    if file.is_file():
        return yaml.safe_load(file.read_text(encoding="utf-8")).get("motion", {}).get("metric", "")
    return "cofs" if _has_videos(given) else ""


def _has_videos(given: argparse.Namespace) -> bool:
    files = (entry.path for folder in (given.training, *given.generated) for entry in walk_folder(folder))
    return any(path.suffix.lower() in VIDEO_SUFFIXES for path in files)


def _check_same(file: Path, settings: dict[str, Any]) -> None:
    """Raise VidmemError if the results of other folders would be overwritten."""
    if file.is_file():
        former = list(_folders(yaml.safe_load(file.read_text(encoding="utf-8"))))
        if former != list(_folders(settings)):
            told = ", ".join(os.path.normpath(file.parent / folder) for folder in former)
            raise VidmemError("a new name for other folders", f"results of {told}", str(file.parent), "add --name NAME")


def _folders(settings: dict[str, Any]) -> Iterable[str]:
    """Folder of the training clips, and that of each model."""
    yield settings["corpora"]["training"]["sources"][0]["path"]
    yield from (model["path"] for model in settings["models"].values())
