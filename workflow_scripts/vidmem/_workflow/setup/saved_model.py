"""The entry of a model in the configuration, from what its saved files and the call of its pipeline say."""

from __future__ import annotations

import argparse
import subprocess
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any

from ..._base.machine.system import relative
from ..._compat.conversions import read_object
from ..._config.model_locations import hub_repository
from ..._models.families.records import official_call
from ..._models.modular.declarations import is_modular
from ..._models.modular.defaults import modular_defaults
from ..._models.saved_configs import component_config, per_latent
from ..._models.saved_files import check_components_here
from ..._models.saved_index import CLASSIC, MODULAR, index_file
from ..._models.signatures import FRAMES, RATES, call_of, configured_scale, defaults_of, is_unconditional, starts_from_image
from ...errors import VidmemError

PROMPTS, SAMPLES, UNPROMPTED = 200, 2, 100
"""Most training captions that become prompts, samples of each, and samples of a model that takes no prompt."""
NATIVE_HZ = {"Wan": 16, "HunyuanVideo": 24, "SkyReels": 24, "Mochi": 30, "Cosmos2_5": 16}
"""Beginning of the name of a pipeline whose call takes no rate -> rate of its videos, from diffusers' examples."""
DISTILLED = {"Flux2Klein": {"steps": 4, "guidance": 1.0}}
"""Beginning of the name of a pipeline -> keys of a model whose index says is_distilled. The call's defaults are for others."""


def model_entry(given: argparse.Namespace, results: Path) -> dict[str, Any]:
    """Keys of the model of --model and of OF_MODEL, with paths relative to `results`. No weights are downloaded.

    Raises:
        VidmemError: no saved pipeline, or one that does not state its size.
    """
    folder = settings_of_model(given.model)
    index = read_object(index_file(folder))
    pipeline = index.get("_class_name")
    if not isinstance(pipeline, str):
        hint = (
            "give the base model as --model, and a LoRA as --adapter; for other weights, `vidmem init` writes a configuration"
        )
        raise VidmemError("a diffusers pipeline, with model_index.json", given.model, "--model", hint)
    check_components_here(folder)
    call = call_of(pipeline) or {"prompt": None}

    def placed(path: str) -> str:
        return path if hub_repository(path) else relative(path, results)

    network = component_config(folder / "unet") or component_config(folder / "transformer") or component_config(folder)
    found = usual_settings(pipeline, call, _defaults(pipeline, index), index, network, per_latent(folder)[0])
    official = official_call({"pipeline": pipeline, "path": str(folder)})
    found |= {key: official[key] for key in found if key in official}
    found |= {key: value for key in ("size", "frames", "steps", "dtype") if (value := getattr(given, key))}
    found["scheduler"] = given.sampler or found.get("scheduler")  # --scheduler is an option of Snakemake
    if not found["size"]:
        raise VidmemError("a model that states the size of its samples", pipeline, given.model, "add --size HEIGHTxWIDTH")
    found["first_frame"] = first_frame_of(pipeline, call)
    if not is_unconditional(pipeline):
        found["prompts"] = {"file": relative(given.prompts, results)} if given.prompts else {"limit": PROMPTS}
        found["samples"] = given.samples or SAMPLES
    elif given.prompts:
        raise VidmemError("a model that takes prompts", pipeline, "--prompts")
    else:
        found["unconditional"] = given.samples or UNPROMPTED
    found["adapters"] = [{"path": placed(path)} for path in given.adapter or ()] or None
    entry = {"kind": "diffusers", "corpus": "training", "pipeline": pipeline, "path": placed(given.model)}
    return entry | {key: value for key, value in found.items() if value is not None}


def usual_settings(
    pipeline: str,
    call: Collection[str],
    defaults: Mapping[str, Any],
    index: Mapping[str, Any],
    network: Mapping[str, Any],
    pixels: int | None,
) -> dict[str, Any]:
    """The keys size, frames, fps, steps and guidance with which a model generates by itself; None where that is not known.

    Args:
        pipeline: its class; call: the parameters of its call; defaults: their defaults.
        index, network: the configurations of the pipeline and of its denoiser.
        pixels: pixels per latent along each side.
    """

    def default(*names: str) -> Any:
        return next((defaults[name] for name in names if defaults.get(name)), None)

    frames = default(*FRAMES) or network.get("num_frames") or network.get("sample_frames") or default("usual_num_frames") or 16
    usual = [default("usual_height"), default("usual_width")] if default("usual_height") else None
    found = {
        "size": [default("height"), default("width")] if default("height") else _size(network, pixels) or usual,
        "frames": frames if {*call} & {*FRAMES} else 1,
        "fps": default(*RATES) or next((rate for start, rate in NATIVE_HZ.items() if pipeline.startswith(start)), None),
        "steps": default("num_inference_steps"),
        "guidance": configured_scale(pipeline, defaults),
    }
    if index.get("is_distilled"):
        found |= next((keys for start, keys in DISTILLED.items() if pipeline.startswith(start)), {})
    return found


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


def completed_defaults(pipeline: str, declared: Mapping[str, Any]) -> dict[str, Any]:
    """The declared defaults of a modular pipeline. Blocks that state no length get that of the classic one of the same name."""
    classic = defaults_of(pipeline.replace("Modular", ""))
    frames = {name: classic[name] for name in FRAMES if name in classic}
    return frames | {name: value for name, value in defaults_of(pipeline).items() if value is not None} | dict(declared)


def settings_of_model(model: str) -> Path:
    """A folder with the JSON files of a model."""
    if not hub_repository(model):
        return Path(model)
    from ..._models.download import commit_of, download

    return download(model, commit_of(model, None), [CLASSIC, MODULAR, "config.json", "*/*config.json"])


def _size(network: Mapping[str, Any], pixels: int | None) -> list[int] | None:
    """Height and width that a network was built for, in pixels; None if its files do not say it."""
    side = network.get("sample_size")
    sides = [network.get("sample_height"), network.get("sample_width")] if side is None else side
    if side is None and "axes_dims_rope" in network and not sides[0]:  # Flux and its relatives have no size of their own
        return [1024, 1024]
    sides = sides if isinstance(sides, list) else [sides] * 2
    return [one * pixels for one in sides] if pixels and all(sides) else None
