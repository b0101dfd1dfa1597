"""Models and weights that an audit needs: whether they are here, can be loaded and fit into the device's memory."""

from __future__ import annotations

import difflib
import math
import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

import psutil

from ..._base.hashes import check_hash
from ..._base.hub import cached_commit
from ..._base.machine.cuda import hide_unusable
from ..._base.machine.gpu_driver import gpu_memory, visible_gpus
from ..._base.machine.number_formats import check_precision
from ..._base.machine.system import as_typed
from ..._base.needs import Need, file_size, in_words
from ..._base.quantities import size_of
from ..._base.spans import Span
from ..._base.where import ConfigKey
from ..._config.model_locations import check_place, hub_repository, model_places, named_file, named_models
from ..._config.schema import Config
from ..._config.sharding import FITTED
from ..._models.families.official_grid import check_steps
from ..._models.families.records import FAMILIES, official_family
from ..._models.fitting.machines import machine_of
from ..._models.fitting.model_sizes import (
    check_adapters,
    check_invertible,
    check_network,
    check_other_scheduler,
    check_saved_frames,
    check_saved_size,
)
from ..._models.kept_conversions import kept_record
from ..._models.modular_limits import check_form
from ..._models.saved_files import (
    check_attached,
    check_components_here,
    check_settings,
    count_parameters,
    find_model,
    lacking_component,
    lacking_files,
    least_memory,
    parameter_counts,
    part_files,
    pipeline_weights,
    weight_files,
)
from ..._models.signatures import call_of, check_arguments, is_unconditional, own_scale, starts_from_image
from ..._models.trainer_outputs import NEEDS_BASE, is_part, loose_notice
from ..._run import paths
from ...errors import VidmemError, fetch_command
from ..estimate.fitted_models import fit_model
from ..sizing.published_sizes import PUBLISHED, Known
from .pipeline_packages import pipeline_package_needs

GATED = ("stabilityai/stable-diffusion-3.5-medium",)
"""Repositories of the shipped configurations whose licence has to be accepted first."""
ALONE = ("adapters.", "words.", "weights.")
"""Beginnings of the keys of places that have a file of weights alone."""
OF_A_BASE = ("model_index.json", "vae/", "text_encoder/", "tokenizer/")
"""Beginnings of the file names that a conversion takes from a saved Stable Diffusion, its base."""


def model_needs(config: Config, models: Mapping[str, Config], cache: Path, command: str) -> list[Need]:
    """Needs of the models, with one row for each place that models are loaded or converted from.

    A row says whether the place is complete, damaged, to be fetched at its commit, not pinned, gated or not there.
    """
    places: dict[tuple, list[str]] = {}
    for name, model in models.items():
        for key, place in model_places(model).items():
            places.setdefault((*place, key), []).append(name)
    rows = [_model(config, place, names, cache, command) for place, names in places.items()]
    checkpoints: dict[tuple, list[str]] = {}
    for name, model in models.items():
        checkpoint = model.get("checkpoint")
        if checkpoint and kept_record(checkpoint, Path(model["path"])):
            rows.append(Need("Models", f"{checkpoint['file']} ({name})", "here", f"gone, and converted: {model['path']}"))
        elif checkpoint:
            checkpoints.setdefault((checkpoint["file"], checkpoint["sha256"]), []).append(name)
    return rows + [_checkpoint(config, file, digest, names) for (file, digest), names in checkpoints.items()]


def _checkpoint(config: Config, file: str, expected: str | None, names: Sequence[str]) -> Need:
    """Need of an official checkpoint: whether it is there and has the stated hash."""
    name, hashed = f"{file} ({', '.join(names)})", f"sha256sum {as_typed([file])}\n# then state checkpoint: {{sha256: ...}}"
    if not Path(file).is_file():
        get = config["obtain"].get(file, f"put it at {file}")
        return Need("Models", name, "missing", "not there", get if expected else f"{get}\n{hashed}")
    if expected is None:
        return Need("Models", name, "missing", "no hash is stated", hashed)
    try:
        return Need("Models", name, "here", f"{file_size(file)}, {check_hash(Path(file), expected)[:8]} as expected")
    except VidmemError as error:
        remedy = config["obtain"].get(file, as_typed(["rm", file]))
        return Need("Models", name, "missing", f"its hash is {str(error.got)[:8]}, not {expected[:8]}", remedy)


def _model(config: Config, place: tuple, names: Sequence[str], cache: Path, command: str) -> Need:
    path, revision, variant, key = place
    if revision is None and hub_repository(path) and (commit := cached_commit(path, cache)):
        cached = _model(config, (path, commit, variant, key), names, cache, command)
        if cached.state == "here":
            return replace(cached, found=f"{cached.found}; if the hub answers, its newest commit is taken")
    name, folder = f"{path} ({', '.join(names)})", find_model(path, revision, cache)
    try:
        check_place(path, revision, key)
    except VidmemError as error:
        return Need("Models", name, "missing", str(error.got), str(error.hint))
    try:
        if folder and not hub_repository(path):  # of a repository, the fetch stage may still bring them
            check_components_here(folder)
        lacking = _lacking(folder, variant, key) if folder else []
        for file in _loaded(folder, variant, key) if folder and not lacking else []:
            check_attached(file)
        if folder and not lacking:
            check_settings(folder)
    except VidmemError as error:
        again = _fetch_again(error.where, _records(config, key, names)[0], command)
        remedy = again if hub_repository(path) else config["obtain"].get(path, error.hint)
        return Need("Models", name, "missing", in_words(error), remedy)
    if alone := named_file(path, variant):
        return Need("Models", f"{alone} ({', '.join(names)})", "here", file_size(str(alone)))
    if folder and not lacking:
        bytes_here = sum(file.stat().st_size for file in folder.rglob("*") if file.is_file())
        beside = f"; {told}" if (told := loose_notice(named_models(config)[names[0]])) and key == "revision" else ""
        return Need("Models", name, "here", f"{revision or folder}, {size_of(Span.of(bytes_here))}{beside}")
    return _absent(config, place, names, lacking, command)


def _fetch_again(file: str, record: str, command: str) -> str:
    """Commands that download a file of a snapshot again. They remove its link and its blob, which the client would keep."""
    return f"rm {as_typed([*dict.fromkeys([file, os.path.realpath(file)])])} && {fetch_command(command, record)}"


def _absent(config: Config, place: tuple, names: Sequence[str], lacking: Sequence[str], command: str) -> Need:
    """Need of a model that is absent, or whose folder is `lacking` files. The remedy depends on where the model comes from."""
    found = f"lacks {', '.join(lacking[:3])}{' and more' if len(lacking) > 3 else ''}" if lacking else "not there"
    path, revision, _, key = place
    name = f"{path} ({', '.join(names)})"
    if key == "revision" and "trained" in named_models(config)[names[0]]:
        return Need("Models", name, "unknown", f"{found}; the audit trains it first")
    if not hub_repository(path):
        what = "network" if key.startswith("components.") else "pipeline"
        if is_part(Path(path)):
            return Need("Models", name, "missing", NEEDS_BASE, f"base: <folder or repository>   for {names[0]}")
        nested = not lacking and path.count("/") > 1 and not path.startswith((".", "/"))
        form = "; a repository of the hub has the form owner/name" if nested else ""
        there = sorted(one.name for one in Path(path).parent.glob("*")) if Path(path).parent.is_dir() else []
        near = difflib.get_close_matches(Path(path).name, there, n=3, cutoff=0.7)
        otherwise = "an adapter" if key.startswith(ALONE) else f"a saved {what} (save_pretrained)"
        put = f"did you mean {' or '.join(near)}?" if near else f"put {otherwise} into {path}"
        remedy = config["obtain"].get(path, put)
        return Need("Models", name, "missing", found + form, remedy)
    records = _records(config, key, names)
    if key == "checkpoint.base_revision" and all(Path(index).is_file() for index in records):
        return Need("Models", name, "unknown", f"{found}; its conversions are, and need it no more until one is made again")
    fetch = fetch_command(command, records[0])
    if path in GATED:
        page = f"accept the licence at https://huggingface.co/{path}, then:\nhf auth login && {fetch}"
        return Need("Models", name, "missing", f"{found}; gated", page)
    commit = revision[:8] if revision else "its newest commit, which is then kept"
    return Need("Models", name, "fetch", f"{found}: the hub at {commit}", fetch)


def _records(config: Config, key: str, names: Sequence[str]) -> list[str]:
    """Files that the workflow makes for the models of a place: records of fetches, or conversions if the place is a base."""
    if key != "checkpoint.base_revision":
        return paths.MODEL_RECORD.each(paths.run_folder(config["run"]), model=names)
    return [f"{named_models(config)[name]['path']}/model_index.json" for name in names]


def _lacking(folder: Path, variant: str | None, key: str) -> list[str]:
    """Files that a place lacks. A component needs the files of a network, and a base those that a conversion takes."""
    if key.startswith(ALONE):
        return [] if part_files({"path": str(folder), "weight_name": variant}) else ["weights"]
    if key.startswith("components."):
        return lacking_component(folder, variant)
    lacking = lacking_files(folder, variant)
    return [file for file in lacking if file.startswith(OF_A_BASE)] if key == "checkpoint.base_revision" else lacking


def _loaded(folder: Path, variant: str | None, key: str) -> list[Path]:
    """Weight files that are loaded from a place, which has to be complete."""
    if key.startswith(ALONE):
        return []  # weights of an adapter have the names that check_attached finds
    if key.startswith("components."):
        return weight_files(folder, variant)
    parts = pipeline_weights(folder, variant)
    taken = [name for name in parts if key != "checkpoint.base_revision" or f"{name}/" in OF_A_BASE]
    return [file for name in taken for file in parts[name]]


def setting_needs(config: Config, models: Mapping[str, Config], cache: Path) -> list[Need]:
    """Needs for settings that jobs would refuse, such as arguments of calls. Valid settings have no row."""
    on_cpu = config["device"] == "cpu" or (config["device"] == "auto" and not gpu_memory())
    rows = []
    for name, model in models.items():
        kind = "models" if name in config["models"] else "inversions"
        try:
            check_precision(model["pipeline"], model["dtype"], "cpu" if on_cpu else "cuda")
        except VidmemError as error:
            there = "; where there is one, run the preflight there" * (on_cpu and config["device"] == "auto")
            rows.append(Need("Models", f"{kind}.{name}.dtype", "missing", in_words(error, False), error.hint + there))
        call = call_of(model["pipeline"])
        try:
            check_arguments(model["pipeline"], model.get("arguments", {}) if call else {}, call or {})
        except VidmemError as error:
            key = f"{kind}.{name}.arguments"
            rows.append(Need("Models", key, "missing", in_words(error, False), error.hint or f"correct config key {key}"))
        family = next((one for one in FAMILIES.values() if one.pipeline == model["pipeline"] and one.times), None)
        try:
            if family and kind == "models":
                check_steps(family.times, model["steps"], "")
        except VidmemError as error:
            rows.append(Need("Models", f"{kind}.{name}.steps", "missing", in_words(error, False), error.hint))
        if kind == "models" and model["unconditional"] and "prompt" in (call or {}):
            found = f"{model['pipeline']} takes prompts: it generates {model['unconditional']} samples from the empty prompt"
            rows.append(Need("Models", f"models.{name}.unconditional", "here", found))
        rows += input_needs(name, model, call or {}) if kind == "models" else []
        folder = find_model(model["path"], model["revision"], cache)
        rows += _saved_needs(f"{kind}.{name}", model, folder)
        rows += pipeline_package_needs(f"{kind}.{name}", model["pipeline"], folder)
    return rows


def input_needs(name: str, model: Config, call: Mapping[str, object]) -> list[Need]:
    """What a model that starts from an image, a class or noise alone lacks. Else it shows only after the generation."""
    if is_unconditional(model["pipeline"]) and not model["unconditional"]:
        found = f"{model['pipeline']} takes no prompt, so prompts only decide the number of its samples"
        return [Need("Models", f"models.{name}.unconditional", "unknown", found, "unconditional: <number of samples>")]
    if "class_labels" in call and "prompt" not in call:
        found = "each prompt must be the number of a class, or a label under id2label in model_index.json"
        return [Need("Models", f"models.{name}.prompts", "unknown", found)]
    if not model.get("first_frame") and starts_from_image(model["pipeline"]):
        return [
            Need("Models", f"models.{name}.first_frame", "missing", "the model starts from an image", "first_frame: target")
        ]
    if model.get("first_frame") and "heldout" not in model["prompts"].get("splits", ["heldout"]):
        found = "no sample starts from a held-out video, so there will be no baseline and the answer will be inconclusive"
        return [Need("Models", f"models.{name}.prompts", "unknown", found, "splits: [member, heldout]")]
    return []


def _saved_needs(key: str, model: Config, folder: Path | None) -> Iterator[Need]:
    """Needs that the files of a saved pipeline decide: its class, its sizes, its scheduler, and whether it can be inverted.

    If the files are not here, the class of the pipeline may still tell that a scheduler or a guidance scale does not fit.
    """
    checks: dict[str, Callable[[], object]] = {"scheduler": lambda: check_other_scheduler(key, model, folder)}
    checks["guidance"] = lambda: own_scale(model["pipeline"], model.get("guidance", 1.0), ConfigKey(f"{key}.guidance"))
    checks["form"] = lambda: check_form(model, folder, ConfigKey(key))
    checks["adapters"] = lambda: check_adapters(key, model, folder)
    if folder:
        checks["path"] = lambda: check_network(key, model, folder)
        checks["size"] = lambda: check_saved_size(key, model, folder)
        checks["frames"] = lambda: check_saved_frames(key, model, folder)
    if folder and key.startswith("inversions."):
        checks["pipeline"] = lambda: check_invertible(key, folder)
    for name, check in checks.items():
        try:
            check()
        except VidmemError as error:
            remedy = error.hint or f"correct config key {key}.{name}"
            yield Need("Models", f"{key}.{name}", "missing", in_words(error, False), remedy)


def memory_needs(config: Config, models: Mapping[str, Config], cache: Path, on_cluster: bool = False) -> list[Need]:
    """Needs of memory: the weights of every model compared with the device. The memory for activations is not known."""
    fault = hide_unusable(visible_gpus()) if config["device"] != "cpu" else ""
    gpus = gpu_memory()
    absent, on_gpu = config["device"] == "cuda" and not gpus, bool(gpus) and config["device"] != "cpu"
    room = min(gpus) if on_gpu else math.inf if absent else psutil.virtual_memory().total
    size = "no GPU here to compare with" if absent else size_of(Span.of(room))
    device = f"a GPU of {size}" if on_gpu else size if absent else f"no GPU is used: {size} of main memory"
    told: dict[tuple, list[str]] = {}
    for name, model in models.items():
        fitted = model
        if on_gpu and name in config.get(FITTED, ()):
            fitted = model | {"offload": fit_model(config, name, machine_of("cuda"))[0]}
        told.setdefault(_memory(fitted, cache, room, device), []).append(name)
    rows = [Need("Memory", ", ".join(names), *row) for row, names in told.items()]
    remedy = "run the preflight where the jobs will run: srun --gpus=1 ...; or device: cpu"
    if fault:
        return [*rows, Need("Memory", "GPU", "missing", fault, "install a torch that supports it, or device: cpu")]
    state = "unknown" if on_cluster else "missing"  # a login node seldom has a GPU
    return rows + [Need("Memory", "GPU", state, "none here, and device: cuda asks for one", remedy)] * absent


def _memory(model: Config, cache: Path, room: float, device: str) -> tuple[str, str, str]:
    """State, words and remedy for a model's memory. The state is 'here' only if all its weights are counted and fit."""
    known, offload = _known_weights(model, cache), model.get("offload", "none")
    least = least_memory(known.counts, model["dtype"], offload)
    if not least:
        why = "layers come one at a time (offload: sequential)" if offload == "sequential" else "the model is not here"
        return "unknown", f"{why}; {device}", ""
    beside = "activations not known" if known.whole else "the rest of the pipeline and activations not known"
    told = f"at least {size_of(Span.of(least))}, weights in {model['dtype']} ({known.source}), {beside}; {device}"
    if "quantization" in model or "device_map" in model:
        return "unknown", f"quantized or placed by diffusers; {device}", ""
    if least > room:
        less = "offload: model, or a smaller dtype" if offload == "none" else "offload: sequential"
        return "missing", told, f"a larger device; or {less}"
    return "here" if known.whole and room < math.inf else "unknown", told, ""


def _known_weights(model: Config, cache: Path) -> Known:
    """Parameter counts of a model: from its files if they are here and complete, else as published."""
    folder = find_model(model["path"], model["revision"], cache)
    try:
        if folder and not lacking_files(folder, model["variant"]):
            return _counted(model, folder, cache)
    except VidmemError:
        pass  # another row says which file is damaged
    return PUBLISHED.get(model["path"], _known_converted(model.get("checkpoint")))


def _counted(model: Config, folder: Path, cache: Path) -> Known:
    """Parameter counts of a model that is here, including components that lie in other places."""
    counts, whole = parameter_counts(folder, model["variant"]), True
    for name, place in model.get("components", {}).items():
        part = find_model(place["path"], place["revision"], cache)
        if part and not lacking_component(part):
            counts[name] = sum(map(count_parameters, weight_files(part)))
        else:
            whole = False
    return Known(counts, "its files", whole)


def _known_converted(checkpoint: Config | None) -> Known:
    """Parameter counts of a model that is converted from an official checkpoint; empty if they are not published."""
    if checkpoint is None or checkpoint["network"]:
        return Known({}, "")
    _, variant = official_family(checkpoint["layout"]).variant(checkpoint["variant"])
    return Known(variant.parameters, "counted on its networks", whole=True)
