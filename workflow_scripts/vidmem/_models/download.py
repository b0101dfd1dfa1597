"""Download of saved models from the hub: which files of a repository are downloaded, and the record of a model's files.

Only the fetch stage and the conversion download. Every other stage reads the files that they downloaded.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import huggingface_hub
from huggingface_hub.errors import HfHubHTTPError

from .._config.model_locations import check_place, hub_repository
from ..errors import VidmemError
from .fingerprint import BASE_PARTS, model_fingerprint, part_fingerprint
from .named_function import is_code
from .saved_files import WEIGHTS, subfolders_of, variants_of, weight_files
from .saved_index import CLASSIC, MODULAR, OWN_BLOCKS, index_file

UNUSED = ["*.bin", "*.ckpt", "*.msgpack", "*.onnx", "*.pb"]
AT_THE_TOP = ["config.json", "scheduler_config.json", "diffusion_pytorch_model*.safetensors"]
"""Files of a component that lies beside model_index.json without a folder of its own, as in google/ddpm-cifar10-32."""
OWN_CODE = ["*.py", OWN_BLOCKS]
"""Code of a repository. It is downloaded whether it may run or not, so that somebody can read it, and its hash is recorded."""
OF_A_BASE = ["model_index.json", *(f"{part}/*" for part in BASE_PARTS)]
"""Files of a saved Stable Diffusion that a conversion needs."""
PAGE = "https://huggingface.co/{repository}"
HINTS = {
    "GatedRepoError": f"its licence must be accepted on {PAGE}, then: hf auth login",
    "RepositoryNotFoundError": f"misspelt, gone or private: look at {PAGE}; if it is private: hf auth login",
    "RevisionNotFoundError": f"a commit of {PAGE}/commits",
}
"""Hint for an error of the hub, by its class. For any other error the hint is to give a folder."""


def record_of_files(path: str, revision: str | None, components: Mapping[str, Mapping], variant: str | None = None) -> dict:
    """Bring a model to this machine, and return the hashes of all its files.

    Args:
        path: folder or hub repository.
        revision: commit of a hub repository; None for the newest, which is looked up.
        components: parts of the model that lie in other places, as model_locations.parts_of names them.
        variant: see download.

    Returns:
        path, revision, files (relative name -> SHA-256). If there are `components`: also components, name -> the same three
        keys.

    Raises:
        VidmemError: the model cannot be downloaded, or lacks files.
    """
    revision = commit_of(path, revision)
    files = model_fingerprint(fetched_folder(path, revision, variant=variant))
    record: dict[str, Any] = {"path": path, "revision": revision, "files": files}
    for name, place in components.items():
        pinned = {**place, "revision": commit_of(place["path"], place["revision"])}
        wanted = [pinned["weight_name"] or "*.safetensors", "adapter_config.json"] if "weight_name" in place else None
        files = part_fingerprint(fetched_folder(place["path"], pinned["revision"], wanted), place)
        record.setdefault("components", {})[name] = {**pinned, "files": files}
    return record


def commit_of(path: str, revision: str | None) -> str | None:
    """Commit of a hub repository: the one that is stated, or else the newest. None for a folder.

    Raises:
        VidmemError: the hub does not answer, or has no such repository.
    """
    if revision or not hub_repository(path):
        return revision
    with hub_errors(path):
        return huggingface_hub.HfApi().model_info(path).sha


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
        wanted: patterns of the files to download; None for the components and the code.
        variant: of the components' weights, such as 'fp16'; None for the plain ones.

    Raises:
        VidmemError: no revision is given, or the hub reports an error.
    """
    if revision is None:
        raise VidmemError("a folder with model_index.json, or a revision", repository, "config key models.<name>.path")
    with hub_errors(repository):
        folder = _snapshot(repository, revision, wanted or [CLASSIC, MODULAR])
        if wanted:
            return folder
        if not index_file(folder).is_file():
            return _with_weights(repository, revision, None, {"": variant})  # the repository holds a single component
        variants = {f"{name}/": variant or own for name, own in variants_of(folder).items()}
        _with_weights(repository, revision, [f"{home}*" for home in variants] + OWN_CODE, variants)
        apart = all((folder / name).is_dir() for name in subfolders_of(folder))
        return folder if apart else _with_weights(repository, revision, AT_THE_TOP, {"": variant})


def _with_weights(repository: str, revision: str, patterns: list[str] | None, homes: Mapping[str, str | None]) -> Path:
    """Download some files, but of the weights in some folders, such as 'unet/', only the variant that is loaded.

    Whether a component has a variant shows only once that was asked for. If it has not, the plain weights follow.
    """
    folder = _snapshot(repository, revision, patterns, [f"{home}{stem}[.-]*safetensors" for home in homes for stem in WEIGHTS])
    if whole := [f"{home}{stem}.{variant}.safetensors" for home, variant in homes.items() if variant for stem in WEIGHTS]:
        _snapshot(repository, revision, whole)
    loaded = []
    for home, variant in homes.items():
        names = [file.name for file in weight_files(folder / home, variant)] or [f"{stem}.safetensors" for stem in WEIGHTS]
        loaded += [f"{home}{name}" for name in names]
    return _snapshot(repository, revision, loaded) if loaded else folder


@contextmanager
def hub_errors(repository: str) -> Iterator[None]:
    """Turn an error of the hub into one that says what to do about it."""
    try:
        yield
    except HfHubHTTPError.__bases__ as error:  # also those of a dropped connection, which the hub does not name
        got = f"{type(error).__name__}: {' '.join(str(error).split())[:200]}"
        hint = HINTS.get(type(error).__name__, "run again; offline? give a folder as path").format(repository=repository)
        raise VidmemError(f"repository {repository}", got, "fetch_model", hint) from error


def _snapshot(repository: str, revision: str, patterns: list[str] | None, ignored: Sequence[str] = ()) -> Path:
    found = huggingface_hub.snapshot_download(
        repository, revision=revision, allow_patterns=patterns, ignore_patterns=[*UNUSED, *ignored]
    )  # fmt: skip
    return Path(found)
