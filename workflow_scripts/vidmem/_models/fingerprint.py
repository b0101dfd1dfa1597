"""Fingerprints of saved models: the hash of every file. This module imports neither torch nor diffusers."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from .._base.hashes import hash_file
from ..errors import VidmemError
from .named_function import is_code
from .saved_files import check_components_here, model_files, part_files, subfolders_of
from .saved_index import index_file

PICKLES = (".bin", ".ckpt", ".pt", ".pth", ".pkl")
BASE_PARTS = ("vae", "text_encoder", "tokenizer")
"""Components of a saved Stable Diffusion that the conversion of an official checkpoint copies."""
HINT = "pickles are neither fetched nor loaded: find a revision with safetensors, or save_pretrained again where you trust them"


def model_fingerprint(path: Path) -> dict[str, str]:
    """SHA-256 of every file of a saved pipeline, or of those behind a Python file that builds one, by relative name.

    Raises:
        VidmemError: no saved pipeline, a component without a folder, or no weights in safetensors files.
    """
    if is_code(path):
        return {file.as_posix(): hash_file(file) for file in model_files(path)}
    if not index_file(path).is_file():
        raise VidmemError("a saved pipeline (model_index.json)", "none", str(path))
    check_components_here(path)
    parts = subfolders_of(path)
    at_the_top = (path / "config.json").is_file()  # a component without a folder of its own, as in google/ddpm-cifar10-32
    if absent := [name for name in parts if not (path / name).is_dir() and not at_the_top]:
        raise VidmemError(
            f"a folder for each of {', '.join(parts)}", f"none for {', '.join(absent)}", str(path), "copy it whole"
        )
    return _fingerprint(path, model_files(path))


def base_fingerprint(path: Path) -> dict[str, str]:
    """SHA-256 of every file of the components in BASE_PARTS, by relative name. Other files of the saved pipeline are ignored.

    Raises:
        VidmemError: a component of BASE_PARTS is missing, or there are no weights in safetensors files.
    """
    if absent := [part for part in BASE_PARTS if not (path / part).is_dir()]:
        expected = "vae, text_encoder and tokenizer of a saved Stable Diffusion"
        raise VidmemError(expected, f"no {', '.join(absent)}", str(path), "config key checkpoint.base")
    return _fingerprint(path, sorted(file for part in BASE_PARTS for file in (path / part).rglob("*") if file.is_file()))


def part_fingerprint(folder: Path, place: Mapping) -> dict[str, str]:
    """SHA-256 of the files of a part of a model: a component, or weights that lie alone, such as those of an adapter.

    Args:
        folder: folder of the part on this machine.
        place: its keys in the configuration.
    """
    if "weight_name" not in place:
        return component_fingerprint(folder)
    files = part_files({**place, "path": str(folder)})
    return _fingerprint(files[0].parent, files)


def component_fingerprint(path: Path) -> dict[str, str]:
    """SHA-256 of the configuration and the weights of a component saved by itself, by relative name.

    Raises:
        VidmemError: no saved component, or no weights in safetensors files.
    """
    if not (path / "config.json").is_file():
        raise VidmemError("a saved component (config.json)", "none", str(path))
    return _fingerprint(path, sorted(file for file in path.rglob("*") if file.suffix in (".json", ".safetensors")))


def _fingerprint(path: Path, files: list[Path]) -> dict[str, str]:
    """SHA-256 of some files by name relative to `path`. Raise VidmemError if none of them is a safetensors file."""
    if not any(file.suffix == ".safetensors" for file in files):
        pickled = sorted(file.relative_to(path).as_posix() for file in path.rglob("*") if file.suffix in PICKLES)
        got = f"pickles: {', '.join(pickled[:3])}" if pickled else f"none of {len(files)} files"
        raise VidmemError("weights in safetensors files", got, str(path), HINT)
    return {file.relative_to(path).as_posix(): hash_file(file) for file in files}
