"""An audit of folders of clips, without a configuration by hand: its configuration is written here."""

from __future__ import annotations

import argparse
import os
import re
import sys
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import Any

from ..._base.code_location import workflow_folder
from ..._base.identity import slug
from ..._base.levels import SIDE_AXES, SIDE_OPTIONS
from ..._base.machine.system import DEVICE, WINDOWS, relative
from ..._config.checks import OF_FOLDERS
from ..._config.completion import complete_config
from ..._config.schema import Config, load_schema, resolve
from ..._config.strict_yaml import read_strictly
from ..._run import paths
from ..._run.door import NAME_OPTION, RunFolder
from ..._upgrade.verdicts import load_verdict
from ...errors import VidmemError
from ..datasets.items.item import VIDEO_SUFFIXES, Item, readable
from ..listing.folders.named_files import matching_paths
from ..listing.samples.first_frames import NO_FIRST_FRAMES, checked_folder, folder_of_first_frames
from .data_defaults import PAIRS, VIDEO_FRAMES, AuditData, captions_of, sample_items, training_items
from .descriptor import changes_scale
from .first_pass import with_chosen_first_pass
from .folder_options import OF_MODEL, READING
from .given_paths import is_dataset, is_folder, is_list, no_set_error
from .given_sets import GivenSet
from .kept_options import OF_AUDIT, kept_values, name_kept, of_model
from .training_steps import sample_names_key
from .user_edits import Key, check_written, edits_of, save_configuration, set_values

FEW_BYTES = 10**10
"""Size of the files that one shard may hold, however few they are: some hours of video."""
FEW_FILES = 200
"""Training clips up to which one job of each kind reads and describes them all: more would cost more than they save."""

_MISSING = ("nan", "null", "none", "na")
"""Names that a table would read as a missing value."""
_LONGEST_NAME, _LONGEST_LABEL = 48, 80
"""Letters that the schema allows in the name of a run or a model, and in a label."""

_CROPS_ONLY = (
    "The images differ in shape, and this stored audit compares their central crops. "
    "To find squashed copies, too, run it once with --config coverage=whole.\n"
)

_OWN_KEYS = ("run", "corpora", "models", "coverage", "labels", "training_sources", "sample_names", "first_pass")
"""Keys that follow from the folders and the options. Where a stored value of one holds, the code that sets it says so."""

_Keys = dict[str, Any]


def write_configuration(given: argparse.Namespace, others: Sequence[str], folder: RunFolder) -> Path:
    """Write the configuration of an audit of folders to results/<name>/audit.yaml, and return that file.

    Args:
        given: --training with --generated or --model, and their options. An option that is left out keeps its stored value.
        others: the options for Snakemake.
        folder: the run of run_of.
    """
    file, stored = stored_configuration(folder)
    loading = [key for key in ("dtype", "offload") if getattr(given, key) is not None]
    stated = [("models", name_of(label), key) for label in _loaded_labels(given) for key in loading]
    save_configuration(folder, file, configuration_of(given, others, file, stored), stated)
    return file


def _sample_labels(generated: Sequence[GivenSet]) -> list[str]:
    """The label of each model after --generated."""
    return labels_of([one.path / one.name for one in generated])


def _loaded_labels(given: argparse.Namespace) -> list[str]:
    """The label of the model after --model; none without that option."""
    if not given.model:
        return []
    return ["-".join([Path(given.model.replace(".py:", "-")).resolve().name, *(Path(one).stem for one in given.adapter or ())])]


def run_of(given: argparse.Namespace) -> RunFolder:
    """The run that some options stand for.

    Raises:
        VidmemError: a set is missing, two models have one name, or RunFolder refuses the folder.
    """
    _check_given(given)
    generated = given.generated or []
    labels = _sample_labels(generated)
    n_sets = len({(one.path.resolve(), one.only) for one in generated})
    loaded = _loaded_labels(given)
    if len({*map(name_of, labels)} | {*map(name_of, loaded)}) < n_sets + len(loaded):
        raise VidmemError(
            "models of different names",
            ", ".join([*labels, *loaded]),
            "vidmem audit",
            "rename a folder, or write --generated NAME=PATH",
        )
    inputs = [path for one in (given.training, given.held_out, *generated) if one for path in one.paths]
    return RunFolder(paths.RESULTS / name_of(given.name or "-".join([*labels, *loaded])), inputs)


def stored_configuration(folder: RunFolder) -> tuple[Path, _Keys]:
    """The configuration file of a run, and what it holds; {} if it is new. Raises VidmemError for a wrong edit."""
    file = paths.AUDIT_SETTINGS.below(folder.root)
    if paths.DUPLICATE_SETTINGS.below(folder.root).exists() and not file.exists():
        raise VidmemError("a new name for an audit", "results of vidmem duplicates", str(folder.root), NAME_OPTION)
    stored = (read_strictly(file) or {}) if file.is_file() else {}
    if edits_of(file):  # a wrong value gets its error before anything is computed from it
        check_written(stored, f"{file}, ")
    return file, stored


def configuration_of(given: argparse.Namespace, others: Sequence[str], file: Path, stored: _Keys) -> _Keys:
    """The content of that file for the folders as they are now; see write_configuration."""
    generated = given.generated or []
    labels = _sample_labels(generated)
    former = {source["name"]: source for source in stored.get("corpora", {}).get("training", {}).get("sources", ())}
    held_out = given.held_out or _stored_set(former.get("held-out"), file)
    folders = {name: folder for name, folder in (("training", given.training), ("held-out", held_out)) if folder}
    sources = {
        name: reading_keys(folder, stated_reading(given, name), former.get(name, {})) for name, folder in folders.items()
    }
    known = stored.get("models", {})
    models = {
        label: reading_keys(folder, stated_reading(given, "generated"), known.get(name_of(label), {}))
        for label, folder in zip(labels, generated)
    }
    settings = with_source_keys(file.parent.name, sources, models)
    for label in _loaded_labels(given):
        settings["models"][name_of(label)] = _loaded_model(given, label, file, known.get(name_of(label), {}))
    _check_kept_threshold(given, stored, file)
    options = _keeping_options(settings, known)
    set_values(settings, kept_options := kept_values(options, given, stored, settings))
    asked = [word.partition("coverage=")[2] for word in others if word.removeprefix("--config=").startswith("coverage=")]
    settings = _follow_folders(settings, stored, asked[-1] if asked else "")
    set_values(settings, _lasting_edits(given, file, stored))
    if given.device:
        settings["device"] = given.device
    for kind in ("content", "motion"):  # so that gate, find and tables use them, too
        if (threshold := getattr(given, f"{kind}_threshold", None)) is not None:
            settings[kind]["threshold"] = threshold
    own = [*settings["corpora"]["training"]["sources"], *(one for one in settings["models"].values() if one["kind"] == "files")]
    for keys in own:
        keys["path"] = seen_from(file.parent, keys["path"])
    try:
        _check_same(file, stored, settings)
    except VidmemError:
        if has_results(file.parent):
            raise
        return configuration_of(given, others, file, {})
    name_kept(kept_options, file)
    if held_out and not given.held_out:
        print(f"--held-out {held_out} of the last run still holds; delete its source in {file} to drop it.", file=sys.stderr)
    for name in map(name_of, labels):
        settings["models"][name] |= _first_frames(given, known.get(name, {}), file)
    if kept := _kept_keys(own, given):
        print(f"These keys of {file} still hold: {', '.join(kept)}. Delete them there to have them guessed.", file=sys.stderr)
    settings |= labels_section(given, stored, file) | training_sources(given, stored) | _sample_names(given, stored)
    settings |= {"gpus": "all"} if not stored or "gpus" in stored else {}
    for name in map(name_of, _loaded_labels(given)):
        from .model_loading import loading_keys

        set_values(settings, loading_keys(given, others, name, settings, stored))
    return with_chosen_first_pass(settings, getattr(given, "first_pass", None), stored)


def _stored_set(source: _Keys | None, file: Path) -> GivenSet | None:
    """The set that a source of a stored configuration names; None without a source."""
    return GivenSet(Path(relative(file.parent / source["path"])), tuple(source.get("only", ()))) if source else None


def _loaded_model(given: argparse.Namespace, label: str, file: Path, former: _Keys) -> _Keys:
    """The keys of the model after --model, with defaults for the options that are left out."""
    from ..._base.machine.installed import require
    from .saved_model import GivenModel, model_entry, stated_keys

    require("--model")
    model = GivenModel(given.model, stated_keys(given), given.adapter or (), given.prompts, given.samples)
    return {"label": _shown(label)} | model_entry(model, file.parent, former.get("size"))


def _check_kept_threshold(given: argparse.Namespace, stored: _Keys, file: Path) -> None:
    """Raise VidmemError if a stored threshold of content would meet the scores of another encoder."""
    threshold = stored.get("content", {}).get("threshold")
    if not isinstance(threshold, int | float) or getattr(given, "content_threshold", None) is not None:
        return
    if changes_scale(stored, getattr(given, "descriptor", None), getattr(given, "weights", None)):
        hint = "state one with --content-threshold, or delete content.threshold there to have it calibrated"
        raise VidmemError("a threshold for the new descriptor", f"{threshold:g}, which is for the former one", str(file), hint)


def _keeping_options(settings: _Keys, known: _Keys) -> dict[Key, str]:
    """The options that keep their stored values, by their keys. Those of another kind of pipeline would not fit."""
    pipelines = {name: model["pipeline"] for name, model in settings["models"].items() if "pipeline" in model}
    same = [name for name, pipeline in pipelines.items() if known.get(name, {}).get("pipeline") == pipeline]
    return OF_AUDIT | {key: option for name in same for key, option in of_model(name).items()}


def _lasting_edits(given: argparse.Namespace, file: Path, stored: _Keys) -> dict[Key, Any]:
    """The user's edits that this command keeps: those outside _OWN_KEYS, and those of its model that no option states."""
    edits = edits_of(file) if stored else {}
    lasting = {key: value for key, value in edits.items() if key[0] not in _OWN_KEYS}
    for name in map(name_of, _loaded_labels(given)):
        from .saved_model import placed, stated_keys

        stated = {"kind", "corpus", "path", "function", *stated_keys(given)}
        stated.update(("samples", "unconditional") if given.samples else (), ("prompts",) if given.prompts else ())
        of_name = {key: value for key, value in edits.items() if key[:2] == ("models", name) and len(key) > 2}
        adapters = of_name.get(("models", name, "adapters")) or ()
        if [one["path"] for one in adapters] != [placed(one, file.parent) for one in given.adapter or ()]:
            stated.add("adapters")  # an edit may give an adapter a scale, but --adapter says which there are
        lasting |= {key: value for key, value in of_name.items() if key[2] not in stated}
    return lasting


def checked_labels(path: Path | str) -> str:
    """The path of a file of labels. Raises VidmemError now, and not after the search, if it is none."""
    from ..._audit.calibrate.labels import label_rows_of

    if not os.path.isfile(path):
        raise VidmemError("a file of labels", f"{path}, which does not exist", "labels", "press W on the page to save one")
    label_rows_of(path)
    return os.fspath(path)


def labels_section(given: argparse.Namespace, stored: _Keys, file: Path) -> _Keys:
    """The section `labels` of a configuration file. Decisions hold until others are named."""
    if named := getattr(given, "labels", None):
        return {} if named == "none" else {"labels": {"file": seen_from(file.parent, checked_labels(named))}}
    if kept := stored.get("labels", {}).get("file"):
        print(f"The labels in {os.path.normpath(file.parent / kept)} still hold; --labels none drops them.", file=sys.stderr)
    return {"labels": stored["labels"]} if kept else {}


def _first_frames(given: argparse.Namespace, stored: _Keys, file: Path) -> _Keys:
    """The key `first_frames` of a model in a configuration file. It holds until another folder is named."""
    if named := getattr(given, "first_frames", None):
        return {"first_frames": named if named == NO_FIRST_FRAMES else seen_from(file.parent, checked_folder(named))}
    kept = stored.get("first_frames")
    if folder_of_first_frames(stored):
        folder = os.path.normpath(file.parent / stored["first_frames"])
        print(f"The first frames in {folder} still hold; --first-frames none drops them.", file=sys.stderr)
    return {"first_frames": kept} if kept else {}


def training_sources(given: argparse.Namespace, stored: _Keys) -> _Keys:
    """The key `training_sources` of a configuration file. It holds until another value is given."""
    setting = getattr(given, "sources", None)
    if setting is None and (setting := stored.get("training_sources")):
        print(f"--sources {setting} of the last run still holds; --sources auto drops it.", file=sys.stderr)
    return {} if setting in (None, "auto") else {"training_sources": setting}


def _sample_names(given: argparse.Namespace, stored: _Keys) -> _Keys:
    """The key `sample_names` of a configuration file. It holds until another value is given."""
    setting = getattr(given, "sample_names", None)
    if setting is None and (setting := stored.get("sample_names")):
        print(f"--sample-names {setting} of the last run still holds; --sample-names auto drops it.", file=sys.stderr)
    return {} if setting is None else sample_names_key(setting)


def seen_from(results: Path, folder: str) -> str:
    """A folder as the configuration names it. YAML holds no bytes that are not UTF-8, so such a path gets a link."""
    path = relative(folder, results)
    if readable(path) == path:
        return path
    link = results / f"{name_of(ascii(path))}{''.join(Path(readable(path)).suffixes[-2:])}"
    results.mkdir(parents=True, exist_ok=True)
    if not link.is_symlink():
        link.symlink_to(path)
    return link.name


def _check_given(given: argparse.Namespace) -> None:
    if not given.training or not (given.generated or given.model):
        got = "no --training" if not given.training else "neither --generated nor --model"
        raise VidmemError("--training, with --generated or --model", got, "vidmem audit", "vidmem audit --help")
    if stated := [] if given.model else [key for key in OF_MODEL if getattr(given, key) is not None]:
        raise VidmemError(f"--model with --{stated[0]}", "no --model", "vidmem audit")
    if getattr(given, "first_frames", None) and not given.generated:
        hint = "a model that runs here starts from the first frames of the training videos"
        raise VidmemError("--generated with --first-frames", "no --generated", "vidmem audit", hint)
    samples = [] if getattr(given, "follow", False) else given.generated or []  # a followed folder may come later
    for one in filter(None, (given.training, *samples, given.held_out)):
        if not (is_folder(one.path) if one in samples else is_dataset(one.path)):
            raise no_set_error(one.path)


def audit_of(sides: Mapping[str, _Keys]) -> _Keys:
    """The configuration of a new audit, from the keys of its sides: training, generated, and perhaps held-out."""
    sources = {name: keys for name, keys in sides.items() if name != "generated"}
    return _follow_folders(with_source_keys("scan", sources, {"generated": sides["generated"]}), {}, "")


def completed_config(settings: _Keys) -> Config:
    """The checked and completed configuration of a scan, which has one shard. Errors: see complete_config.

    Names of records are not looked up: a scan checks its metrics itself, and lets nobody choose the other kinds.
    """
    return complete_config(settings | {"shards": 1}, _schema())


def labels_of(folders: Sequence[Path]) -> list[str]:
    """Names of models by their folders; with as many of the folders above as it takes to tell them apart.

    >>> labels_of([Path("/a/samples")]), labels_of([Path("/step-1/samples"), Path("/step-2/samples")])
    (['samples'], ['step-1-samples', 'step-2-samples'])
    """
    places, depth = [folder.resolve().parts[1:] for folder in folders], 1
    while len({"-".join(parts[-depth:]) for parts in places}) < len({*places}) and depth < max(map(len, places)):
        depth += 1
    return ["-".join(parts[-depth:]) for parts in places]


def name_of(text: str) -> str:
    """Any text as the name of a run or a model.

    >>> name_of("samples"), name_of("none"), len(name_of("x" * 200))
    ('samples', 'none-samples', 48)
    """
    name = slug(text := readable(text))
    if name in _MISSING or (WINDOWS and DEVICE.match(name)):
        return f"{name}-samples"
    return name if len(name) <= _LONGEST_NAME else slug(text, _LONGEST_NAME - 9)


def _shown(text: str) -> str:
    """Any text as the label of a model. A long one keeps its end, by which the folders of one training differ."""
    label = re.sub(r"[\x00-\x1f]", " ", readable(text))
    return label if len(label) <= _LONGEST_LABEL else f"…{label[1 - _LONGEST_LABEL :]}"


def _kept_keys(folders: Sequence[_Keys], given: argparse.Namespace) -> list[str]:
    """The keys of READING that come from the stored configuration, and not from this command."""
    of_sides = [getattr(given, option, None) for option in (*SIDE_OPTIONS.values(), *SIDE_AXES.values())]
    stated = ((key, keys[key]) for keys in folders for key in keys.keys() & READING if getattr(given, key, None) is None)
    return sorted({key for key, value in stated if key not in ("levels", "axes") or value not in of_sides})


def stated_reading(given: argparse.Namespace, side: str) -> _Keys:
    """The keys of READING that a command states for one side; None for the others. An option for that side alone wins."""
    stated = {key: getattr(given, key, None) for key in READING}
    stated["levels"] = getattr(given, SIDE_OPTIONS[side], None) or stated["levels"]
    stated["axes"] = getattr(given, SIDE_AXES[side], None) or stated["axes"]
    return stated


def reading_keys(folder: GivenSet, stated: _Keys, former: _Keys) -> _Keys:
    """The path of a folder, and the keys of READING: as in stated_reading, else as they were."""
    keys = {key: former.get(key) if value is None else value for key, value in stated.items()}
    if stated.get("include") and stated.get("exclude") is None:  # else the stored pattern would silently win
        keys["exclude"] = [pattern for pattern in keys.get("exclude") or () if pattern not in stated["include"]] or None
    return {"path": str(folder.path)} | folder.selection | {key: value for key, value in keys.items() if value is not None}


def with_source_keys(run: str, sources: Mapping[str, _Keys], models: Mapping[str, _Keys]) -> _Keys:
    """A configuration with the keys of some sources by their names, and of some folders of samples by their labels."""
    real = [
        {"name": name, "kind": "folder", "path": "", "split": "member" if name == "training" else "heldout"}
        | {key: value for key, value in keys.items() if key != "grid"}
        for name, keys in sources.items()
    ]
    lists = [source for source in real if is_list(Path(source["path"]))]
    for source in lists:
        source["kind"] = "list"
        # An option holds for all folders. Where there is none, the check of the configuration refuses it.
        for key in OF_FOLDERS if models or len(lists) < len(real) else ():
            source.pop(key, None)
    made = {
        name_of(label): {"kind": "files", "label": _shown(label), "corpus": "training", "path": "", "captions": "sidecar"}
        | {key: value for key, value in keys.items() if key != "repeats"}
        for label, keys in models.items()
    }
    return {
        "run": run,
        "preset": "standard",
        "shards": 1,
        "corpora": {"training": {"frames": VIDEO_FRAMES, "size": [*_schema()["$defs"]["size"]["default"]], "sources": real}},
        "models": made,
        "content": {"threshold": _default("content", "threshold")},
        "motion": {"threshold": _default("motion", "threshold")},
        "calibration": {"otherwise": _default("calibration", "otherwise")},
    }


@cache
def _schema() -> Config:
    return load_schema(workflow_folder() / "rules/schemas/config.schema.yaml")


def _default(section: str, key: str) -> Any:
    """A default of the schema. The file of a run states it, so that it stays if the default changes."""
    return resolve(_schema()["properties"][section]["properties"][key], _schema())["default"]


def _follow_folders(settings: _Keys, stored: _Keys, asked: str) -> _Keys:
    """Settings with the keys that follow from the listing, which is that of the workflow.

    A stored audit keeps what it has, unless it took videos for images.

    Args:
        asked: the value of `coverage` on the command line; '' for none.
    """
    corpus, models, made = settings["corpora"]["training"], [*settings["models"].values()], list[Item]()
    training = training_items(corpus["sources"], models)
    for name, model in settings["models"].items():
        if model["kind"] == "files":
            made += (own := sample_items(name, model))
            if stored.get("models", {}).get(name, {}).get("captions") != "sidecar":
                model["captions"] = captions_of(own)
        elif "limit" in model.get("prompts", {}) and "first_frame" not in model and not any(item.caption for item in training):
            hint = "put a .txt beside each training file, or add --prompts FILE"
            raise VidmemError("captions to prompt the model with", "none", corpus["sources"][0]["path"], hint)
    data = AuditData(training, made, models)
    frames = stored.get("corpora", {}).get("training", {}).get("frames", 1)
    by_name = any(Path(item.path).suffix.lower() in VIDEO_SUFFIXES for item in (*training, *made))
    anew = data.has_videos and (not stored or not by_name or (data.has_training_videos and frames == 1))
    coverage = asked or stored.get("coverage") or "whole" * anew
    if not coverage and not data.has_videos and data.coverage == "whole":
        coverage = "" if stored else "whole"
        print(_CROPS_ONLY * bool(stored), end="", file=sys.stderr)
    metric = stored.get("motion", {}).get("metric") or _default("motion", "metric") * anew
    corpus["frames"] = VIDEO_FRAMES if frames > 1 else data.frames(coverage if anew else "whole")
    if "shards" in stored or (not stored and _is_small(training)):
        settings["shards"] = max(stored.get("shards", 1), 1 if len(training) <= FEW_FILES else 2)
    else:  # the workflow shards it by its size
        settings.pop("shards", None)
    settings |= {"controls": stored.get("controls") or data.controls()} if not stored or "controls" in stored else {}
    settings["motion"] = ({"metric": metric} if metric else {}) | settings["motion"]
    settings |= {} if stored else data.first_pass(coverage)
    if coverage in ("whole", "windows"):
        report = stored.get("report", {"pairs": PAIRS})
        return {"run": settings["run"], "coverage": coverage} | settings | ({"report": report} if data.has_videos else {})
    return settings


def _is_small(training: Sequence[Item]) -> bool:
    """Whether one job reads all training items."""
    if len(training) > FEW_FILES:
        return False
    return sum(map(os.path.getsize, filter(os.path.isfile, {item.place.file for item in training}))) <= FEW_BYTES


def has_results(root: Path) -> bool:
    """Whether a run has something to lose. One that stopped before it read anything, or that compared nothing, has not."""
    with suppress(OSError, ValueError, KeyError):
        if answers := paths.VERDICT.find(root) + paths.CONTENT.find(root, ending="json"):
            models = (model for path in answers for model in load_verdict(path)["models"].values())
            return any(model["content"]["share"] is not None for model in models) or paths.MODEL_RECORDS.below(root).exists()
    return any((paths.SET / "*").find(folder) for folder in (root, paths.FOLLOW.below(root)))


def _check_same(file: Path, stored: _Keys, settings: _Keys) -> None:
    """Raise VidmemError if the results of other folders would be overwritten."""
    if stored and (former := list(_folders(stored))) != list(_folders(settings)):
        told = ", ".join(os.path.normpath(file.parent / folder) for folder in former)
        raise VidmemError("a new name for other folders", f"results of {told}", str(file.parent), NAME_OPTION)
    for before, now in zip(_sets(stored), _sets(settings)) if stored else ():
        files = [set(matching_paths(file.parent / keys["path"], keys.get("only", ()))) for keys in (before, now)]
        if all(files) and files[0].isdisjoint(files[1]):  # a set may grow or shrink, as a folder does
            told = os.path.normpath(min(files[0]))
            raise VidmemError("a new name for other files", f"results of {told}", str(file.parent), NAME_OPTION)


def _sets(settings: _Keys) -> list[_Keys]:
    """The keys of the training data, and those of each model."""
    return [settings["corpora"]["training"]["sources"][0], *settings["models"].values()]


def _folders(settings: _Keys) -> Iterable[str]:
    """Folder of the training clips, that of each model, and its adapters."""
    for own in _sets(settings):
        yield from (keys["path"] for keys in (own, *own.get("adapters", ())))
