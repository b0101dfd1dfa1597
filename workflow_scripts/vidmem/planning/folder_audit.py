"""An audit of folders of clips, without a configuration by hand: its configuration is written here."""

from __future__ import annotations

import argparse
import os
import sys
from collections.abc import Iterable, Mapping, Sequence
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
from ._folder_options import OF_MODEL, READING, Parser, add_options

FEW_FILES = 200
"""Training clips up to which one job of each kind reads and describes them all: more would cost more than they save."""
PAIRS = 20
"""Pairs that the page plays. Those of whole videos are decoded again, which takes up to a second each."""

_Keys = dict[str, Any]


def write_audit(words: Sequence[str]) -> tuple[Path, list[str]]:
    """Write the configuration of an audit of folders to results/<name>/audit.yaml.

    Args:
        words: --training with --generated (once for each model) or --model, and their options, among other options.

    Returns:
        The file, and the other options.

    Raises:
        VidmemError: no such folder, or the results of this name are of other folders.
    """
    parser = Parser("vidmem audit", allow_abbrev=False, add_help=False)
    add_options(parser)
    given, others = parser.parse_known_args(words)
    return _write(given, others), others


def _write(given: argparse.Namespace, others: Sequence[str]) -> Path:
    """See write_audit. A stored audit keeps the keys that say how its folders are read."""
    _check_given(given)
    generated = given.generated or []
    labels = labels_of(generated)
    loaded = (
        ["-".join([Path(given.model).resolve().name, *(Path(one).stem for one in given.adapter or ())])] if given.model else []
    )
    file = Path("results", slug(given.name or "-".join([*labels, *loaded])), "audit.yaml")
    stored = yaml.safe_load(file.read_text(encoding="utf-8")) if file.is_file() else {}
    former = {source["name"]: source for source in stored.get("corpora", {}).get("training", {}).get("sources", ())}
    folders = {name: folder for name, folder in (("training", given.training), ("held-out", given.held_out)) if folder}
    sources = {name: _reading_keys(folder, given, former.get(name, {})) for name, folder in folders.items()}
    known = stored.get("models", {})
    models = {label: _reading_keys(folder, given, known.get(slug(label), {})) for label, folder in zip(labels, generated)}
    settings = _settings(file.parent.name, sources, models)
    for label in loaded:
        from ._saved_model import model_entry

        settings["models"][slug(label)] = {"label": label} | model_entry(given, file.parent)
    asked = [word.partition("coverage=")[2] for word in others if word.removeprefix("--config=").startswith("coverage=")]
    settings = _follow_folders(settings, stored, asked[-1] if asked else "")
    for kind in ("content", "motion"):  # so that gate, find and tables use them, too
        if (threshold := getattr(given, f"{kind}_threshold", None)) is not None:
            settings[kind]["threshold"] = threshold
    own = [*settings["corpora"]["training"]["sources"], *(one for one in settings["models"].values() if one["kind"] == "files")]
    for keys in own:
        keys["path"] = os.path.relpath(keys["path"], file.parent)
    _check_same(file, stored, settings)
    if kept := sorted({key for keys in own for key in keys.keys() & READING if getattr(given, key) is None}):
        print(f"These keys of {file} still hold: {', '.join(kept)}. Delete them there to have them guessed.", file=sys.stderr)
    settings |= {"gpus": "all"} if not stored or "gpus" in stored else {}
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(yaml.safe_dump(settings, sort_keys=False), encoding="utf-8")
    return file


def _check_given(given: argparse.Namespace) -> None:
    if not given.training or not (given.generated or given.model):
        got = "no --training" if not given.training else "neither --generated nor --model"
        raise VidmemError("--training, with --generated or --model", got, "vidmem audit", "vidmem audit --help")
    if stated := [] if given.model else [key for key in OF_MODEL if getattr(given, key)]:
        raise VidmemError(f"--model with --{stated[0]}", "no --model", "vidmem audit")
    for folder in filter(None, (given.training, *(given.generated or ()), given.held_out)):
        if not folder.is_dir() and not (is_packed(folder) and folder.is_file()):
            raise VidmemError(
                "a folder of videos or images",
                f"{folder}, which {'is a file' if folder.exists() else 'does not exist'}",
                os.getcwd(),
            )


def _audit_of(sides: Mapping[str, _Keys]) -> _Keys:
    """The configuration of a new audit, from the keys of its sides: training, generated, and perhaps held-out."""
    sources = {name: keys for name, keys in sides.items() if name != "generated"}
    return _follow_folders(_settings("scan", sources, {"generated": sides["generated"]}), {}, "")


def labels_of(folders: Sequence[Path]) -> list[str]:
    """Names of models by their folders; with the folder above, if two would have the same.

    >>> labels_of([Path("/a/samples")]), labels_of([Path("/step-1/samples"), Path("/step-2/samples")])
    (['samples'], ['step-1-samples', 'step-2-samples'])
    """
    names = [folder.resolve().name for folder in folders]
    if len(set(names)) == len(names):
        return names
    return [f"{folder.resolve().parent.name}-{name}" for folder, name in zip(folders, names, strict=True)]


def _reading_keys(folder: Path, given: argparse.Namespace, former: _Keys) -> _Keys:
    """The path of a folder, and the keys of READING: from the command line, else as they were."""
    stated = {key: former.get(key) if getattr(given, key) is None else getattr(given, key) for key in READING}
    return {"path": str(folder)} | {key: value for key, value in stated.items() if value is not None}


def _settings(run: str, sources: Mapping[str, _Keys], models: Mapping[str, _Keys]) -> _Keys:
    """A configuration with the keys of some sources by their names, and of some folders of samples by their labels."""
    real = [
        {"name": name, "kind": "folder", "path": "", "split": "member" if name == "training" else "heldout"}
        | {key: value for key, value in keys.items() if key != "grid"}
        for name, keys in sources.items()
    ]
    made = {
        slug(label): {"kind": "files", "label": label, "corpus": "training", "path": "", "captions": "sidecar"}
        | {key: value for key, value in keys.items() if key != "repeats"}
        for label, keys in models.items()
    }
    return {
        "run": run,
        "preset": "standard",
        "shards": 1,
        "corpora": {"training": {"frames": 16, "size": [256, 256], "sources": real}},
        "models": made,
        "content": {"threshold": "calibrated"},
        "motion": {"threshold": "calibrated"},
        "calibration": {"otherwise": 0.5},
    }


def _follow_folders(settings: _Keys, stored: _Keys, asked: str) -> _Keys:
    """Settings with the keys that follow from the listing, which is that of the workflow.

    A stored audit keeps what it has, unless it took videos for images.

    Args:
        asked: the value of `coverage` on the command line; '' for none.
    """
    corpus, made, training = settings["corpora"]["training"], list[Item](), _training_items(settings)
    for name, model in settings["models"].items():
        if model["kind"] == "files":
            made += (own := _footage(_as_source(name, model)))
            if stored.get("models", {}).get(name, {}).get("captions") != "sidecar" and not any(item.caption for item in own):
                model["captions"] = "none"
        elif "limit" in model.get("prompts", {}) and "first_frame" not in model and not any(item.caption for item in training):
            hint = "put a .txt beside each training file, or add --prompts FILE"
            raise VidmemError("captions to prompt the model with", "none", corpus["sources"][0]["path"], hint)
    moves, any_moves = (not all(map(is_still, items)) for items in (training, [*training, *made]))
    any_moves |= any(model.get("frames", 1) > 1 for model in settings["models"].values())
    frames = stored.get("corpora", {}).get("training", {}).get("frames", 1)
    by_name = any(Path(item.path).suffix.lower() in VIDEO_SUFFIXES for item in (*training, *made))
    anew = any_moves and (not stored or not by_name or (moves and frames == 1))
    coverage = asked or stored.get("coverage") or "whole" * anew
    metric = stored.get("motion", {}).get("metric") or "cofs" * anew
    corpus["frames"] = 16 if moves or frames > 1 or (anew and coverage != "whole") else 1
    settings["shards"] = max(stored.get("shards", 1), 1 if len(training) <= FEW_FILES else 2)
    settings["motion"] = ({"metric": metric} if metric else {}) | settings["motion"]
    if coverage in ("whole", "windows"):
        return {"run": settings["run"], "coverage": coverage} | settings | {"report": {"pairs": PAIRS}}
    return settings


def _training_items(settings: _Keys) -> list[Item]:
    """The training videos and images, without those in a folder of another side, which the workflow leaves out."""
    source, *others = settings["corpora"]["training"]["sources"]
    found, top = _footage(source | {"captions": "sidecar"}), Path(source["path"]).resolve()
    others += [model for model in settings["models"].values() if model["kind"] == "files"]
    for inner in (folder for keys in others if top in (folder := Path(keys["path"]).resolve()).parents):
        found = [item for item in found if not Path(item.place.file).resolve().is_relative_to(inner)]
    return found


def _footage(source: _Keys) -> list[Item]:
    return [item for item in list_folder(source) if not item.problem]


def _check_same(file: Path, stored: _Keys, settings: _Keys) -> None:
    """Raise VidmemError if the results of other folders would be overwritten."""
    if stored and (former := list(_folders(stored))) != list(_folders(settings)):
        told = ", ".join(os.path.normpath(file.parent / folder) for folder in former)
        raise VidmemError("a new name for other folders", f"results of {told}", str(file.parent), "add --name NAME")


def _folders(settings: _Keys) -> Iterable[str]:
    """Folder of the training clips, that of each model, and its adapters."""
    yield settings["corpora"]["training"]["sources"][0]["path"]
    for model in settings["models"].values():
        yield from (keys["path"] for keys in (model, *model.get("adapters", ())))
