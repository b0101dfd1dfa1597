"""Files of a saved model, or of a downloaded data set, on this machine: its folder, the files it lacks, its parameters.

This module reads headers and loads no weights. At the top it imports the standard library only, because the workflow calls it
before the first job.
"""

from __future__ import annotations

import hashlib
import json
import math
import shlex
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .._base.file_contents import mark_of
from .._config.model_locations import hub_repository, parts_of
from ..errors import VidmemError
from .named_function import files_of, is_code
from .saved_index import CLASSIC, OWN_BLOCKS, Listed, index_file, listed_components

WEIGHTS = ("diffusion_pytorch_model", "model")
"""Names of weight files without their suffix, in diffusers and in transformers."""
VOCABULARIES = ("tokenizer.json", "vocab.json merges.txt", "vocab.txt", "*.model", "*.tiktoken", "tekken.json")
"""Files of a vocabulary. Each entry is one form of a vocabulary, which needs all files of the entry."""
WORDLESS = ("ByT5Tokenizer",)
"""Tokenizers without a vocabulary, which take text byte by byte."""
BYTES = {"float32": 4, "float16": 2, "bfloat16": 2}
ALONE = ("pytorch_lora_weights", "adapter_model", "learned_embeds", "model")
"""Names, without their suffix, of weights that lie in a folder alone: adapters, words, and the state of a training."""
ATTACHED = (".base_layer.", ".lora_A.", ".lora_B.")
"""Parts of the names of weights that were saved while an adapter was attached."""
AGAIN = "fetch or copy it again"


def hub_cache() -> Path:
    """Folder of the downloads from the hub, where huggingface_hub keeps them."""
    from huggingface_hub import constants  # the import takes 20 ms; only the start of a run and the preflight need it

    return Path(constants.HF_HUB_CACHE)


def find_model(path: str, revision: str | None, cache: Path) -> Path | None:
    """Folder of a model: a local folder, or the snapshot of a hub repository at a commit. None if it does not exist."""
    if Path(path).is_dir():
        return Path(path)
    return _snapshot("models", path, revision, cache)


def latest_snapshot(repository: str, cache: Path) -> Path | None:
    """The snapshot of a model on the hub that was last downloaded into, whole or not; None if there is none."""
    return max(_snapshots("models", repository, cache).glob("*"), key=lambda folder: folder.stat().st_mtime_ns, default=None)


def _snapshot(kind: str, repository: str, revision: str | None, cache: Path) -> Path | None:
    folder = _snapshots(kind, repository, cache) / str(revision)
    return folder if revision and folder.is_dir() else None


def _snapshots(kind: str, repository: str, cache: Path) -> Path:
    return cache / f"{kind}--{repository.replace('/', '--')}" / "snapshots"


def earlier_record(record: Path) -> Path:
    """Where a record of the fetch stage is kept while its job runs again."""
    return record.with_suffix(".earlier")


def lost_files(record: Mapping, cache: Path) -> list[str]:
    """Files that a record of the fetch stage names and that no longer exist, for example because the hub's cache was emptied.

    Args:
        record: record of a model (path, revision, files, and components with the same keys), or of a data set (with repository
            instead of path).
        cache: folder of the downloads from the hub.
    """
    if is_code(record.get("path", "")):  # its files are no download, and their digest tells when one is gone
        return []
    if "repository" in record:
        folder = _snapshot("datasets", record["repository"], record["revision"], cache)
    else:
        folder = find_model(record["path"], record["revision"], cache)
    own = [name for name in record["files"] if folder is None or not (folder / name).is_file()]
    components = record.get("components", {})
    return own + [f"{name}/{file}" for name, component in components.items() for file in lost_files(component, cache)]


def lacking_files(folder: Path, variant: str | None = None) -> list[str]:
    """Files that a saved pipeline needs but lacks, by relative name; empty for a complete pipeline.

    Args:
        variant: variant of the weight files, such as 'fp16'. A component without this variant needs the plain files.

    Raises:
        VidmemError: an index that is not JSON.
    """
    if not index_file(folder).is_file():
        return [CLASSIC]
    lacking = []
    for listed in _listed(folder).values():
        home = component_folder(folder, listed.subfolder)
        lacking += _lacking_of(listed.subfolder, listed.kind, home, variant or listed.variant)
    return lacking


def check_components_here(folder: Path) -> None:
    """Raise VidmemError for a component that a modular index places in another repository, and that the folder lacks.

    Like diffusers, we take a component from the folder if it is there, whatever place the index names.
    """
    for name, listed in _listed(folder).items() if index_file(folder).is_file() else ():
        if listed.source and not (folder / listed.subfolder).is_dir():
            commit = ["--revision", listed.revision] if listed.revision else []
            fetch = shlex.join(["hf", "download", listed.source, *map(str, commit), "--include", f"{listed.subfolder}/*"])
            hint = (
                f"put its files into {listed.subfolder}/ of a folder with the model; from the hub: {fetch} --local-dir FOLDER"
            )
            expected = "every component among the model's own files, which alone are pinned and hashed"
            raise VidmemError(expected, f"{name} in {listed.source}", str(index_file(folder)), hint)


def lacking_component(folder: Path, variant: str | None = None) -> list[str]:
    """Files that a network saved by itself, such as a motion adapter, needs but lacks: its configuration and its weights."""
    weights = weight_files(folder, variant) or [folder / "*.safetensors"]
    return [file.name for file in (folder / "config.json", *weights) if not file.is_file()]


def _lacking_of(name: str, kind: str, home: Path, variant: str | None) -> list[str]:
    """Files that one component needs but lacks.

    A component with weights needs a config.json, a tokenizer needs a vocabulary, and any other component needs any file.

    Args:
        kind: class name of the component.
        home: folder of the component.
    """
    weights = weight_files(home, variant)
    if not any(home.iterdir() if home.is_dir() else []):
        return [f"{name}/"]
    if name.startswith("tokenizer") and kind not in WORDLESS and not _has_vocabulary(home):
        return [f"{name}/tokenizer.json (a vocabulary)"]
    if kind.endswith("Scheduler") or not (weights or (home / "config.json").is_file()):
        return []
    needed = [home / "config.json", *(weights or [home / "*.safetensors"])]
    return [f"{name}/{file.name}" for file in needed if not file.is_file()]


def _has_vocabulary(home: Path) -> bool:
    return any(all(any(home.glob(name)) for name in names.split()) for names in VOCABULARIES)


def component_folder(folder: Path, component: str) -> Path:
    """Folder of a component. Some repositories keep their only component at the top, beside model_index.json."""
    own = folder / component
    return own if own.is_dir() or not (folder / "config.json").is_file() else folder


def components_of(folder: Path) -> dict[str, str]:
    """Class names of the components of a saved pipeline, by the name of the component. Components set to null are left out."""
    return {name: listed.kind for name, listed in _listed(folder).items()}


def subfolders_of(folder: Path) -> list[str]:
    """Names of the folders in which a saved pipeline keeps its components."""
    return [listed.subfolder for listed in _listed(folder).values()]


def variants_of(folder: Path) -> dict[str, str | None]:
    """Those names -> the variant of weights that a modular index states for them, or None."""
    return {listed.subfolder: listed.variant for listed in _listed(folder).values()}


def _listed(folder: Path) -> dict[str, Listed]:
    return listed_components(_read_json(index_file(folder)))


def weight_files(folder: Path, variant: str | None = None) -> list[Path]:
    """Weight files of a component that would be loaded. Files that an index lists are included, even if they do not exist."""
    for infix in dict.fromkeys([variant, None]):
        for stem in WEIGHTS:
            whole = folder / (f"{stem}.{infix}.safetensors" if infix else f"{stem}.safetensors")
            index = folder / (f"{stem}.safetensors.index.{infix}.json" if infix else f"{stem}.safetensors.index.json")
            if whole.is_file():
                return [whole]
            if index.is_file():
                return [folder / name for name in sorted(set(_read_json(index)["weight_map"].values()))]
    return []


def sentencepiece_files(folder: Path) -> list[Path]:
    """Vocabularies of a saved pipeline that only the package sentencepiece can read: no tokenizer.json is beside them."""
    found = (file for file in sorted(folder.glob("*/*.model")) if file.name != "tiktoken.model")
    return [file for file in found if not (file.parent / "tokenizer.json").is_file()]


def parameter_counts(folder: Path, variant: str | None = None) -> dict[str, int]:
    """Number of parameters of every component of a saved pipeline, from the headers of its weight files."""
    return {name: sum(map(count_parameters, files)) for name, files in pipeline_weights(folder, variant).items()}


def pipeline_weights(folder: Path, variant: str | None = None) -> dict[str, list[Path]]:
    """Weight files of every component of a saved pipeline, by name. Components without weights are left out."""
    modules = {name: one for name, one in _listed(folder).items() if not one.kind.endswith("Scheduler")}
    files = {
        name: weight_files(component_folder(folder, one.subfolder), variant or one.variant) for name, one in modules.items()
    }
    return {name: found for name, found in files.items() if found}


def check_attached(file: Path) -> None:
    """Raise VidmemError for weights that were saved while an adapter was attached: nobody noted its strength."""
    attached = [name for name in read_header(file) if any(part in name for part in ATTACHED)]
    if attached:
        hint = "fuse the adapter, unload it and save again (fuse_lora, unload_lora_weights, save_pretrained)"
        raise VidmemError(
            "a network without an adapter attached", f"{len(attached)} weights such as {attached[0]}", str(file), hint
        )


def loose_weights(folder: Path) -> dict[str, str]:
    """Weights that lie beside a saved pipeline, which does not load them: file name -> key of a model that loads it.

    A folder that has a component at its top has none: there, its files belong to the component.
    """
    if not index_file(folder).is_file() or (folder / "config.json").is_file():
        return {}
    files = sorted(file for file in folder.glob("*.safetensors") if file.is_file())
    return {file.name: loading_key(file) for file in files}


def loading_key(file: Path) -> str:
    """Key of a model that loads a file of weights: adapters, words or weights.

    Raises:
        VidmemError: no safetensors file.
    """
    names = list(read_header(file))
    if any("lora" in name.lower() for name in names) or file.name in (f"{ALONE[0]}.safetensors", f"{ALONE[1]}.safetensors"):
        return "adapters"
    return "words" if file.name.startswith(ALONE[2]) else "weights"


def count_parameters(path: Path) -> int:
    """Number of parameters in a safetensors file, from its header.

    Raises:
        VidmemError: no safetensors file, or a file that is cut short.
    """
    return sum(math.prod(entry["shape"]) for entry in read_header(path).values())


def read_header(path: Path) -> dict[str, dict]:
    """Header of a safetensors file: dtype and shape of every tensor.

    Raises:
        VidmemError: no safetensors file, or a file that does not end with its last tensor, as the format demands.
    """
    from safetensors import SafetensorError, safe_open

    try:
        # The library reports each file that it cannot open as missing, so Python opens it first.
        with open(path, "rb"), safe_open(path, "numpy", backend="pread") as file:
            tensors = {name: file.get_slice(name) for name in file.offset_keys()}
    except SafetensorError as error:
        got = f"{path.stat().st_size:,} bytes that do not fit a header ({error})"
        raise VidmemError("a whole safetensors file", got, str(path), AGAIN) from None
    return {name: {"dtype": tensor.get_dtype(), "shape": tensor.get_shape()} for name, tensor in tensors.items()}


def least_memory(counts: Mapping[str, float], dtype: str, offload: str = "none") -> int:
    """Bytes that the weights take on the device. Activations need more memory in addition.

    Args:
        counts: number of parameters of every component.
        dtype: a key of BYTES.
        offload: 'none'; 'model' keeps one component at a time on the device; 'sequential' keeps one layer, which counts as 0.
    """
    if offload == "sequential" or not counts:
        return 0
    return int(BYTES[dtype] * (max(counts.values()) if offload == "model" else sum(counts.values())))


def digest_model(model: Mapping) -> str:
    """Digest of the names and contents of the files of a model and of its components that lie in other folders.

    Args:
        model: a model of the configuration, of which path, variant and the parts in other places are read.
    """
    elsewhere = [f"{name} {_told(place)} {_digest(part_files(place))}" for name, place in sorted(parts_of(model).items())]
    fetched = [model["variant"]] if model.get("variant") and hub_repository(model["path"]) else []
    return " ".join([digest_folder(model["path"]), *elsewhere, *fetched])


def _told(place: Mapping) -> str:
    return " ".join(
        str(place[key]) for key in ("path", "revision", "weight_name", "word", "scale", "component") if key in place
    )


def digest_folder(path: str) -> str:
    """Digest of the names and contents of a model's files in a folder; '' for a hub repository."""
    return _digest(model_files(Path(path)))


def _digest(files: list[Path]) -> str:
    digest = hashlib.sha256()
    for file in files:
        size, version = mark_of(file)
        digest.update(f"{file} {size} {version}".encode())
    return digest.hexdigest()[:12] if files else ""


def check_settings(folder: Path) -> None:
    """Check the JSON files of a saved pipeline, or of a component: settings, vocabularies, schedules.

    Raises:
        VidmemError: a file that is not JSON, or settings that are no JSON object.
    """
    for file in sorted({*folder.glob("*.json"), *folder.glob("*/*.json")}):
        _read_json(file)


def _read_json(path: Path) -> dict:
    hint = "a damaged download? fetch it again"
    try:
        found = json.loads(path.read_text(encoding="utf-8"))
    except ValueError as error:
        raise VidmemError("JSON", str(error), str(path), hint) from error
    if not isinstance(found, dict):
        raise VidmemError("a JSON object", type(found).__name__, str(path), hint)
    return found


def model_files(path: Path) -> list[Path]:
    """Files of a saved pipeline that decide what it generates.

    Components lie in folders that the index names. Other folders, and files beside it, are cards, logs and checkpoints
    of its training, which decide nothing. If there is a config.json among them, they also hold a component without a folder of
    its own.
    """
    path = Path(path)
    if is_code(path):
        return files_of(path)
    kept = (".py", ".safetensors", ".json") if (path / "config.json").is_file() else (".py",)
    index = index_file(path)
    named = [path / name for name in subfolders_of(path)] if index.is_file() else [path]
    inside = {file for home in named for file in home.rglob("*") if file.is_file() and file.parent != path}
    beside = {
        file for file in path.glob("*") if file.is_file() and (file.suffix in kept or file.name in (index.name, OWN_BLOCKS))
    }
    return sorted(inside | beside)


def part_files(place: Mapping) -> list[Path]:
    """Files that decide what a part of a model is, in a folder of this machine; [] for a repository of the hub."""
    folder = Path(place["path"])
    return _alone(folder, place["weight_name"]) if "weight_name" in place and folder.exists() else model_files(folder)


def _alone(folder: Path, name: str | None) -> list[Path]:
    """Weights that lie in a folder alone, such as those of an adapter, and the configuration that peft saves beside them.

    Raises:
        VidmemError: no such file, or several that may be meant.
    """
    known = [file for stem in ALONE if (file := folder / f"{name or stem + '.safetensors'}").is_file()]
    found = known[:1] or sorted(folder.glob("*.safetensors"))
    if len(found) != 1 or (name and not known):
        got = ", ".join(file.name for file in found[:5]) or "none"
        raise VidmemError(f"the file {name}" if name else "one file of weights", got, str(folder), "weight_name names the file")
    return found + [file for file in [folder / "adapter_config.json"] if file.is_file()]


def with_commits(model: Mapping, record: Path | str) -> dict:
    """A model with the commits that the fetch stage looked up, where the configuration leaves them open.

    Args:
        model: keys of a model in the configuration.
        record: file that the fetch stage wrote for the model. Without it, and for another path, nothing changes.
    """
    fetched = _read_json(Path(record)) if Path(record).is_file() else {}
    if fetched.get("path") != model["path"]:
        return dict(model)
    told = {name: part["revision"] for name, part in fetched.get("components", {}).items()}

    def at(name: str, place: Mapping) -> dict:
        return {**place, "revision": told.get(name, place["revision"])}

    listed = [kind for kind in ("adapters", "words") if kind in model]
    parts: dict[str, Any] = {kind: [at(f"{kind}.{n}", one) for n, one in enumerate(model[kind])] for kind in listed}
    if "components" in model:
        parts["components"] = {name: at(name, one) for name, one in model["components"].items()}
    if model.get("weights"):
        parts["weights"] = at("weights", model["weights"])
    return {**model, **parts, "revision": fetched["revision"]}
