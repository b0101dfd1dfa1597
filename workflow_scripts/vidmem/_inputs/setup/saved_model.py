"""The entry of a model in the configuration, from what its saved files and the call of its pipeline say."""

from __future__ import annotations

import argparse
import subprocess
from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ..._base.json_objects import read_object
from ..._base.machine.faults import suppress_file_faults
from ..._base.machine.system import relative
from ..._config.model_locations import hub_repository
from ..._models.families.records import official_call
from ..._models.modular.declarations import is_modular
from ..._models.modular.defaults import modular_defaults
from ..._models.named_function import describe_function, split_name
from ..._models.saved_configs import component_config, per_latent
from ..._models.saved_files import check_components_here
from ..._models.saved_index import index_file
from ..._models.signatures import CONDITIONS, FRAMES, call_of, defaults_of, starts_from_image
from ..._models.usual_settings import completed_defaults, usual_settings, variants_of_pipeline
from ...errors import VidmemError

PROMPTS, SAMPLES, UNPROMPTED = 200, 2, 100
"""Most training captions that become prompts, samples of each, and samples of a model that takes no prompt."""


def placed(path: str, results: Path) -> str:
    """A model or an adapter as the configuration in the folder `results` names it."""
    return path if hub_repository(path) else relative(path, results)


def stated_keys(given: argparse.Namespace) -> dict[str, Any]:
    """The keys of a model that options of OF_MODEL state as they are."""
    keys = {key: getattr(given, key) for key in ("size", "frames", "fps", "steps", "guidance", "dtype", "offload")}
    keys["scheduler"] = given.sampler  # --scheduler is an option of Snakemake
    keys["arguments"] = dict(given.argument) if given.argument else None
    return {key: value for key, value in keys.items() if value is not None}


@dataclass(frozen=True)
class GivenModel:
    """A model that a user names, and what they state about it.

    Attributes:
        path: a folder, a repository of the hub, or FILE.py:FUNCTION.
        keys: keys of its entry that replace its usual settings, such as size or scheduler.
        adapters: files, folders or repositories.
        prompts: a file of prompts; None takes the training captions.
        samples: samples per prompt, or in all if it takes no prompt; None for the default.
    """

    path: str
    keys: Mapping[str, Any] = field(default_factory=dict)
    adapters: Sequence[str] = ()
    prompts: Path | None = None
    samples: int | None = None


def model_entry(given: GivenModel, results: Path, size: list[int] | None = None) -> dict[str, Any]:
    """Keys of a model in the configuration, with paths relative to `results`. No weights are downloaded.

    Args:
        size: [height, width] if neither the model nor the user states one.

    Raises:
        VidmemError: no saved pipeline, or one that does not state its size.
    """
    call: Collection[str]
    if named := split_name(given.path):
        pipeline, call, found = describe_function(*named)
        found |= {"path": relative(named[0], results), "function": named[1]}
    else:
        pipeline, call, found = _of_files(given.path)
        found["path"] = placed(given.path, results)
    found |= given.keys
    found["size"] = found["size"] or size
    if not found["size"]:
        raise VidmemError("a model that states the size of its samples", pipeline, given.path, "add --size HEIGHTxWIDTH")
    found |= _usual_requests(pipeline, call)
    if given.prompts and "prompts" not in found:
        raise VidmemError("a model that takes prompts", pipeline, "--prompts")
    if given.prompts:
        found["prompts"] = {"file": relative(given.prompts, results)}
    if given.samples:
        found["samples" if "prompts" in found else "unconditional"] = given.samples
    found["adapters"] = [{"path": placed(path, results)} for path in given.adapters] or None
    entry = {"kind": "diffusers", "corpus": "training", "pipeline": pipeline, "path": found["path"]}
    return entry | {key: value for key, value in found.items() if value is not None}


def _of_files(model: str) -> tuple[str, Collection[str], dict[str, Any]]:
    """The class of a saved pipeline, the parameters of its call, and its usual settings."""
    folder = settings_of_model(model)
    index = read_object(index_file(folder))
    pipeline = index.get("_class_name")
    if not isinstance(pipeline, str):
        hint = (
            "give the base model as --model, and a LoRA as --adapter; for other weights, `vidmem init` writes a configuration"
            "; for a network of your own, give FILE.py:FUNCTION"
        )
        raise VidmemError("a diffusers pipeline, with model_index.json", model, "--model", hint)
    check_components_here(folder)
    return pipeline, *_of_pipeline({"pipeline": pipeline, "path": str(folder)}, folder)


def _of_pipeline(model: Mapping[str, Any], folder: Path | None) -> tuple[Collection[str], dict[str, Any]]:
    """The parameters of a pipeline's call, and its usual settings. Without its files, only its class tells them."""
    pipeline = model["pipeline"]
    call = call_of(pipeline) or {"prompt": None}
    index, network, pixels = dict[str, Any](), dict[str, Any](), None
    if folder:
        index, pixels = read_object(index_file(folder)), per_latent(folder)[0]
        network = component_config(folder / "unet") or component_config(folder / "transformer") or component_config(folder)
    found = usual_settings(pipeline, call, _defaults(pipeline, index), index, network, pixels)
    official = official_call(model)
    return call, found | {key: official[key] for key in found if key in official}


def _usual_requests(pipeline: str, call: Collection[str]) -> dict[str, Any]:
    """The keys that say what a pipeline is asked to generate, and how often."""
    asked = {"prompts": {"limit": PROMPTS}, "samples": SAMPLES} if {*call} & {*CONDITIONS} else {"unconditional": UNPROMPTED}
    return {"first_frame": first_frame_of(pipeline, call)} | asked


def usual_keys(model: Mapping[str, Any]) -> dict[str, Any]:
    """The keys that --model would give a model of a configuration, as far as they are known.

    Files and code are looked at only if the model leaves open what they may tell. The checks of a run explain their faults.
    """
    pipeline = model["pipeline"]
    call: Collection[str] = ()
    found: dict[str, Any] = {}
    if call_of(pipeline) and "function" not in model:  # the call of a class that only its repository has is not known
        with suppress_file_faults(VidmemError, OSError, ValueError):
            call, found = _of_pipeline(model, _files_if_needed(model))
    elif "function" in model and not model.keys() >= {"size", "frames", "steps", "guidance"}:
        with suppress(VidmemError):
            pipeline, call, found = describe_function(model["path"], model["function"])
    requests = _usual_requests(pipeline, call or ["prompt"])
    if model.get("unconditional"):
        requests = {}
    if model.get("prompts", {}).get("file"):
        requests.pop("prompts", None)
    return {key: value for key, value in (found | requests).items() if value is not None}


def _files_if_needed(model: Mapping[str, Any]) -> Path | None:
    """The folder with a model's JSON files, if they can be had, and may tell a key that it leaves open."""
    pipeline = model["pipeline"]
    told = {"size", "frames"} if {*(call_of(pipeline) or ())} & {*FRAMES} else {"size"}
    told.update(*(variant.keys for variant in variants_of_pipeline(pipeline)))
    if is_modular(pipeline):
        told |= {"steps", "guidance"}
    if "path" not in model or model.keys() >= told:
        return None
    with suppress(VidmemError):
        folder = settings_of_model(model["path"], model.get("revision"))
        return folder if folder.is_dir() else None
    return None


def first_frame_of(pipeline: str, call: Collection[str]) -> str | None:
    """The key first_frame of a pipeline whose call has these parameters."""
    return "target" if starts_from_image(pipeline) or ("image" in call and "prompt" not in call) else None


def _defaults(pipeline: str, index: dict[str, Any]) -> dict[str, Any]:
    """Defaults of a saved pipeline's call."""
    if not is_modular(pipeline) or not call_of(pipeline):
        return defaults_of(pipeline)
    try:
        declared = modular_defaults(pipeline, str(index.get("_blocks_class_name")))
    except subprocess.CalledProcessError as error:
        raise VidmemError(f"a {pipeline} that diffusers can build", error.stderr.strip()[-300:], "--model") from error
    return completed_defaults(pipeline, declared)


def settings_of_model(model: str, revision: str | None = None) -> Path:
    """A folder with the JSON files of a model."""
    if not hub_repository(model):
        return Path(model)
    from ..._models.download import SETTINGS, commit_of, download

    return download(model, commit_of(model, revision), SETTINGS)
