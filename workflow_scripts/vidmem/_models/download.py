"""Download of saved models from the hub: which files of a repository are downloaded, and the record of a model's files.

Only the fetch stage and the conversion download. Every other stage reads the files that they downloaded.

Special cases:
    * Only the weights of the chosen `variant` are downloaded, and neither exports such as ONNX nor the checkpoints of a
      training. A class that the repository defines also gets the other data files in its folder.
    * Every `.py` file is downloaded and hashed with the weights, whether or not it may run.
    * If the Hub's cache was emptied, a stored run downloads the files that it recorded, and so keeps its samples.
    * Without the Hub, a model is taken from its cache if that has every file that is loaded. Without a `revision`, a warning
      names the commit.
    * `revision` must be a commit. It is refused beside a local folder with the repository's name, whose files may differ from
      that commit.
"""

from __future__ import annotations

import glob
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from .._base import hub
from .._base.json_objects import read_object
from .._base.where import ConfigKey
from .._config.model_locations import check_place, hub_repository
from ..errors import VidmemError
from .adapter_files import check_adapter_file
from .cached_models import lacking_alone, lacking_in_cache
from .fingerprint import BASE_PARTS, model_fingerprint, part_fingerprint
from .named_function import is_code
from .saved_files import ALONE, WEIGHTS, part_files, subfolders_of, variants_of, weight_files
from .saved_index import CLASSIC, MODULAR, OWN_BLOCKS, index_file

UNUSED = ["*.bin", "*.ckpt", "*.msgpack", "*.onnx", "*.pb"]
"""Files that are never downloaded."""
BESIDE_WEIGHTS = ["*.json", "*.txt", "*.model", "*.spm", "*.tiktoken", "*.tokenizer", "*.jinja", "adapter_model.safetensors"]
"""What diffusers and transformers load beside a component's weights: settings, vocabularies, chat templates and an adapter."""
EXPORTS = ["*.onnx?data*", "*openvino*", "*.h5", "*.ot", "*.tflite", "*.gguf", "*.engine", "*.mlmodel*", "*.mlpackage/*"]
"""Weights for other runtimes, which not even a repository's own code gets."""
AT_THE_TOP = ["config.json", "scheduler_config.json", "diffusion_pytorch_model.safetensors.index*.json"]
"""Files of a component that lies beside model_index.json without a folder of its own, as in google/ddpm-cifar10-32."""
OWN_CODE = ["*.py", OWN_BLOCKS]
"""Code of a repository. It is downloaded whether it may run or not, so that somebody can read it, and its hash is recorded."""
OF_A_BASE = ["model_index.json", *(f"{part}/*" for part in BASE_PARTS)]
"""Files of a saved Stable Diffusion that a conversion needs."""
WHERE = "fetch_model"
SETTINGS = [CLASSIC, MODULAR, "config.json", "*/*config.json"]
"""Files that tell what a model is, without its weights."""


def record_of_files(
    path: str,
    revision: str | None,
    components: Mapping[str, Mapping],
    variant: str | None = None,
    earlier: Mapping[str, Any] | None = None,
) -> dict:
    """Bring a model to this machine, and return the hashes of all its files.

    Args:
        path: folder or hub repository.
        revision: commit of a hub repository; None for the newest, which is looked up.
        components: parts of the model that lie in other places, as model_locations.parts_of names them.
        variant: see download.
        earlier: the record that this one replaces.

    Returns:
        path, revision, files (relative name -> SHA-256). If there are `components`: also components, name -> the same three
        keys.

    Raises:
        VidmemError: the model cannot be downloaded, or lacks files.
    """
    earlier = earlier or {}
    parts = {}
    for name, place in components.items():
        pinned = {**place, "revision": commit_of(place["path"], place["revision"])}
        folder = _fetched_part(pinned)
        if name.startswith("adapters."):  # before the much larger download of its base
            check_adapter_file(part_files({**place, "path": str(folder)})[0])
        _restore(earlier.get("components", {}).get(name, {}), pinned, folder)
        parts[name] = {**pinned, "files": part_fingerprint(folder, place)}
    record: dict[str, Any] = {"path": path, "revision": commit_of(path, revision)}
    folder = fetched_folder(path, record["revision"], variant=variant)
    if earlier.get("variant", variant) == variant:
        _restore(earlier, record, folder)
    record["files"] = model_fingerprint(folder)
    return record | {"components": parts} if parts else record


def _fetched_part(place: Mapping[str, Any]) -> Path:
    """The folder of a part of a model."""
    path, commit = place["path"], place["revision"]
    if "weight_name" not in place or not hub_repository(path):
        return fetched_folder(path, commit)
    try:
        return _download_alone(path, commit, place["weight_name"])
    except hub.HubError as error:
        return _from_cache(path, commit, error, partial(lacking_alone, path, commit, place["weight_name"]))


def _download_alone(repository: str, commit: str, weight_name: str | None) -> Path:
    """Download one file of weights. The repository of an adapter may hold every checkpoint of its training, too."""
    for name in [weight_name] if weight_name else [f"{stem}.safetensors" for stem in ALONE]:
        folder = _snapshot(repository, commit, [glob.escape(name), "adapter_config.json"])
        if weight_name or (folder / name).is_file():
            return folder
    return _snapshot(repository, commit, ["*.safetensors"], ["*/*"])


def _restore(earlier: Mapping[str, Any], place: Mapping[str, Any], folder: Path) -> None:
    """Download what else an earlier record of the same commit names. With another record, samples would be made again."""
    if not place["revision"] or any(earlier.get(key) != place.get(key) for key in ("path", "revision", "weight_name")):
        return
    if lost := [glob.escape(name) for name in earlier["files"] if not (folder / name).is_file()]:
        _snapshot(place["path"], place["revision"], lost)


def commit_of(path: str, revision: str | None) -> str | None:
    """Commit of a hub repository: the one that is stated, or else the newest. None for a folder.

    Raises:
        VidmemError: the hub does not answer, or has no such repository.
    """
    return hub.commit_of(path, revision, WHERE) if hub_repository(path) else revision


def fetched_folder(path: str, revision: str | None, wanted: list[str] | None = None, variant: str | None = None) -> Path:
    """Folder of a saved pipeline: a local folder, or a snapshot of a hub repository, which is downloaded.

    Args:
        wanted: patterns of the files to download; None for all files that a pipeline needs.
    """
    check_place(path, revision, "fetch_model")
    return Path(path) if Path(path).is_dir() or is_code(path) else download(path, revision, wanted, variant)


def download(repository: str, revision: str | None, wanted: list[str] | None = None, variant: str | None = None) -> Path:
    """Download a snapshot of a hub repository at a pinned revision, and return its folder. Partial files are continued.

    Only the components and the code of a pipeline are downloaded, because some repositories also hold a hundred gigabytes of
    other versions.

    Args:
        wanted: patterns of the files to download, in which 'vae/*' means what is loaded of that component.
            None for all components and the code.
        variant: of the components' weights, such as 'fp16'; None for the plain ones.

    Raises:
        VidmemError: no revision is given, or the hub reports an error and its cache lacks files.
    """
    if revision is None:
        raise VidmemError("a folder with model_index.json, or a revision", repository, ConfigKey("models.<name>.path"))
    try:
        return _download(repository, revision, wanted, variant)
    except hub.HubError as error:
        return _from_cache(repository, revision, error, partial(lacking_in_cache, repository, revision, wanted, variant))


def _from_cache(repository: str, commit: str, error: hub.HubError, lacking_in: Callable[[Path], list[str]]) -> Path:
    """The cached snapshot after the Hub has failed. It may lack files that we would download, but none that is loaded."""
    folder = hub.cached_snapshot(repository, commit)
    if folder is None:
        raise error
    if lacking := lacking_in(folder):
        got = f"a part of it in the cache, without {', '.join(lacking[:3])}{' and more' * (len(lacking) > 3)}; {error.got}"
        expected = f"repository {repository}, whole in the cache or from the Hub"
        raise hub.HubError(expected, got, str(folder), error.hint) from error
    return folder


def _download(repository: str, revision: str, wanted: list[str] | None, variant: str | None) -> Path:
    if wanted:
        homes = [pattern.removesuffix("*") for pattern in wanted if pattern.endswith("/*")]
        files = [pattern for pattern in wanted if not pattern.endswith("/*")]
        return _with_weights(repository, revision, files + _beside_weights(homes), dict.fromkeys(homes, variant))
    folder = _snapshot(repository, revision, [CLASSIC, MODULAR, *OWN_CODE])
    if not index_file(folder).is_file():  # the repository holds a single component
        return _with_weights(repository, revision, BESIDE_WEIGHTS, {"": variant})
    variants = {f"{name}/": variant or own for name, own in variants_of(folder).items()}
    custom = [f"{home}*" for home in variants if _is_read_by_own_code(folder, home)]
    _with_weights(repository, revision, _beside_weights(variants) + custom, variants)
    apart = all((folder / name).is_dir() for name in subfolders_of(folder))
    return folder if apart else _with_weights(repository, revision, AT_THE_TOP, {"": variant})


def _beside_weights(homes: Iterable[str]) -> list[str]:
    return [f"{home}{pattern}" for home in homes for pattern in BESIDE_WEIGHTS]


def _is_read_by_own_code(folder: Path, home: str) -> bool:
    """Whether a component or its pipeline is a class of the repository, which may open files of any name."""
    has_own_pipeline = isinstance(read_object(index_file(folder)).get("_class_name"), list) or (folder / OWN_BLOCKS).is_file()
    return has_own_pipeline or any((folder / home).glob("*.py"))


def _with_weights(repository: str, revision: str, patterns: list[str], homes: Mapping[str, str | None]) -> Path:
    """Download some files, and of the weights in some folders, such as 'unet/', only the variant that is loaded.

    Whether a component has a variant shows only once that was asked for. If it has not, the plain weights follow.
    """
    weights = [*EXPORTS, *(f"{stem}[.-]*safetensors" for stem in WEIGHTS)]
    folder = _snapshot(repository, revision, patterns, [f"{home}{pattern}" for home in homes for pattern in weights])
    if whole := [f"{home}{stem}.{variant}.safetensors" for home, variant in homes.items() if variant for stem in WEIGHTS]:
        _snapshot(repository, revision, whole)
    loaded = []
    for home, variant in homes.items():
        names = [file.name for file in weight_files(folder / home, variant)] or [f"{stem}.safetensors" for stem in WEIGHTS]
        loaded += [f"{home}{name}" for name in names]
    return _snapshot(repository, revision, loaded) if loaded else folder


def _snapshot(repository: str, revision: str, patterns: list[str], ignored: Sequence[str] = ()) -> Path:
    return hub.snapshot(repository, revision, patterns, WHERE, [*UNUSED, *ignored])
