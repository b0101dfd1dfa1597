"""The entry of a model in the configuration, from what its saved files and the call of its pipeline say."""

from __future__ import annotations

import argparse
import subprocess
from collections.abc import Collection
from pathlib import Path
from typing import Any

from ..._base.json_objects import read_object
from ..._base.machine.system import relative
from ..._config.model_locations import hub_repository
from ..._models.families.records import official_call
from ..._models.modular.declarations import is_modular
from ..._models.modular.defaults import modular_defaults
from ..._models.named_function import describe_function, split_name
from ..._models.saved_configs import component_config, per_latent
from ..._models.saved_files import check_components_here
from ..._models.saved_index import CLASSIC, MODULAR, index_file
from ..._models.signatures import CONDITIONS, call_of, defaults_of, starts_from_image
from ..._models.usual_settings import completed_defaults, usual_settings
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


def model_entry(given: argparse.Namespace, results: Path, size: list[int] | None = None) -> dict[str, Any]:
    """Keys of the model of --model and of OF_MODEL, with paths relative to `results`. No weights are downloaded.

    Args:
        size: [height, width] for a model that states none, if --size does not.

    Raises:
        VidmemError: no saved pipeline, or one that does not state its size.
    """
    call: Collection[str]
    if named := split_name(given.model):
        pipeline, call, found = describe_function(*named)
        found |= {"path": relative(named[0], results), "function": named[1]}
    else:
        pipeline, call, found = _of_files(given.model)
        found["path"] = placed(given.model, results)
    found |= stated_keys(given)
    found["size"] = found["size"] or size
    if not found["size"]:
        raise VidmemError("a model that states the size of its samples", pipeline, given.model, "add --size HEIGHTxWIDTH")
    found["first_frame"] = first_frame_of(pipeline, call)
    if {*call} & {*CONDITIONS}:
        found["prompts"] = {"file": relative(given.prompts, results)} if given.prompts else {"limit": PROMPTS}
        found["samples"] = given.samples or SAMPLES
    elif given.prompts:
        raise VidmemError("a model that takes prompts", pipeline, "--prompts")
    else:
        found["unconditional"] = given.samples or UNPROMPTED
    found["adapters"] = [{"path": placed(path, results)} for path in given.adapter or ()] or None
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
    call = call_of(pipeline) or {"prompt": None}
    network = component_config(folder / "unet") or component_config(folder / "transformer") or component_config(folder)
    found = usual_settings(pipeline, call, _defaults(pipeline, index), index, network, per_latent(folder)[0])
    official = official_call({"pipeline": pipeline, "path": str(folder)})
    return pipeline, call, found | {key: official[key] for key in found if key in official}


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


def settings_of_model(model: str) -> Path:
    """A folder with the JSON files of a model."""
    if not hub_repository(model):
        return Path(model)
    from ..._models.download import commit_of, download

    return download(model, commit_of(model, None), [CLASSIC, MODULAR, "config.json", "*/*config.json"])
