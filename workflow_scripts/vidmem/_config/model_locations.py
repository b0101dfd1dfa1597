"""The folders and hub repositories that a configured model is loaded from, and whether they exist and are pinned."""

from __future__ import annotations

from collections.abc import Container, Mapping
from pathlib import Path
from typing import Any

from .._base.where import ConfigKey
from ..errors import VidmemError
from .schema import Config


def hub_repository(path: str) -> bool:
    """Whether a model's path names a repository of the hub, not a folder.

    >>> [hub_repository(path) for path in ("genmo/mochi-1-preview", "./data/model", "reference_models/text-to-image")]
    [True, False, False]
    """
    local = path.startswith((".", "/", "reference_models/")) or path.count("/") != 1
    return not local and not Path(path).exists()


def check_pinned(name: str, model: Config) -> None:
    """Check that it is known which files a model has. The plan of an audit need not know, but its jobs do.

    Raises:
        VidmemError: a commit is given, but the path is a folder. The hash of an official checkpoint is missing, or the commit
            of its base: a conversion is named after them.
    """
    for key, (path, revision, _) in model_places(model).items():
        check_place(path, revision, ConfigKey(f"{key} of {name}"))
        if key == "checkpoint.base_revision" and hub_repository(path) and revision is None:
            hint = f"give a commit hash: git ls-remote https://huggingface.co/{path} HEAD"
            raise VidmemError("a pinned revision for a hub repository", None, ConfigKey(f"{key} of {name}"), hint)
    if "checkpoint" in model and model["checkpoint"]["sha256"] is None:
        file = model["checkpoint"]["file"]
        raise VidmemError("the hash of a checkpoint", None, ConfigKey(f"checkpoint.sha256 of {name}"), f"sha256sum {file}")


def check_there(name: str, model: Config, made: Container[str]) -> None:
    """Check that the folders and the checkpoint exist that a model is loaded or converted from.

    Args:
        name: name of the model.
        model: its keys in the configuration.
        made: files that this run makes, such as the files of a model that it trains.

    Raises:
        VidmemError: a folder or a checkpoint does not exist.
    """
    for key, (path, _, _) in model_places(model).items():
        if not hub_repository(path) and not Path(path).is_dir() and f"{path}/model_index.json" not in made:
            where, got = key.replace("base_revision", "base").replace("revision", "path"), "nothing"
            hint = "a single file of weights needs base: the saved model with its configuration" if Path(path).is_file() else ""
            raise VidmemError("a saved model", f"{'a file' if hint else got} at {path}", ConfigKey(f"{where} of {name}"), hint)
    checkpoint = model.get("checkpoint")
    if checkpoint and not Path(checkpoint["file"]).is_file():
        hint = "put it there: there are no converted files, or they are of another base or incomplete"
        where = ConfigKey(f"checkpoint.file of {name}")
        raise VidmemError("an official checkpoint to convert", f"nothing at {checkpoint['file']}", where, hint)


def check_place(path: str, revision: str | None, where: str) -> None:
    """Raise VidmemError for a folder with a commit: nobody knows whether the files in it belong to the commit."""
    if revision is not None and Path(path).is_dir():
        hint = "revision: null audits the folder; to audit the commit, give the folder another name"
        raise VidmemError("a folder, or a hub repository at a revision", f"a folder {path}, and {revision}", where, hint)


def named_models(config: Config) -> dict[str, Config]:
    """Keys of the models that generate here and of the inverted models, by name."""
    return {name: model for name, model in config["models"].items() if model["kind"] == "diffusers"} | config["inversions"]


def model_places(model: Config) -> dict[str, tuple[str, str | None, str | None]]:
    """Path, commit and variant of every place that a model is loaded from, by the configuration key of the commit.

    For weights that lie alone, such as those of an adapter, the name of their file stands for the variant.

    The places are the model's own, the base of its official checkpoint, and those of parts_of.
    """
    checkpoint = model.get("checkpoint")
    places = {} if checkpoint or "function" in model else {"revision": (model["path"], model["revision"], model["variant"])}
    if checkpoint and checkpoint["base"]:
        places["checkpoint.base_revision"] = (checkpoint["base"], checkpoint["base_revision"], None)
    for name, part in parts_of(model).items():
        places[f"{_key_of(name)}.revision"] = (part["path"], part["revision"], part.get("weight_name"))
    return places


def named_file(path: str, name: str | None) -> Path | None:
    """The file of weights that a place of model_places names in a folder of this machine; None for any other place."""
    return Path(path, name) if name and Path(path, name).is_file() else None


def parts_of(model: Mapping[str, Any]) -> dict[str, Config]:
    """Parts of a model that lie in places of their own, by name.

    They are its components, adapters.0, adapters.1, words.0 and so on, and weights in a single file.
    """
    listed = {f"{kind}.{place}": one for kind in ("adapters", "words") for place, one in enumerate(model.get(kind) or [])}
    return {**(model.get("components") or {}), **listed, **({"weights": model["weights"]} if model.get("weights") else {})}


def _key_of(part: str) -> str:
    """Key of a model in the configuration that has a part of parts_of."""
    return part if part == "weights" or "." in part else f"components.{part}"


def check_addresses(where: ConfigKey, model: Config) -> None:
    """Raise VidmemError for a path that is an address (https://...): it must be a folder or the name of a repository."""
    places = {"path": model["path"], "checkpoint.base": (model.get("checkpoint") or {}).get("base")}
    places |= {f"{_key_of(name)}.path": part["path"] for name, part in parts_of(model).items()}
    for key, path in places.items():
        if path and "://" in path:
            name = "/".join(path.partition("://")[2].split("/")[1:3])
            hint = f"the name alone: {name}" if "/" in name else "the name alone"
            raise VidmemError("a folder, or a hub repository of the form owner/name", path, where.inner(key), hint)
