"""The entry of a model in the configuration, from what its saved files and the call of its pipeline say."""

from __future__ import annotations

import argparse
import re
from pathlib import Path
from typing import Any

from ..._base.machine.system import relative
from ..._compat.conversions import read_object
from ..._config.model_locations import hub_repository
from ..._models.families.records import official_call
from ..._models.signatures import FRAMES, RATES, call_of
from ...errors import VidmemError
from ..preflight.model_sizes import component_config, per_latent

PROMPTS, SAMPLES, UNPROMPTED = 200, 2, 100
"""Most training captions that become prompts, samples of each, and samples of a model that takes no prompt."""
NATIVE_HZ = {"Wan": 16, "HunyuanVideo": 24, "SkyReels": 24, "Mochi": 30}
"""Beginning of the name of a pipeline whose call takes no rate -> rate of its videos, from diffusers' examples."""


def model_entry(given: argparse.Namespace, results: Path) -> dict[str, Any]:
    """Keys of the model of --model and of OF_MODEL, with paths relative to `results`. No weights are downloaded.

    Raises:
        VidmemError: no saved pipeline, or one that does not state its size.
    """
    folder = _settings_of(given.model)
    pipeline = read_object(folder / "model_index.json").get("_class_name")
    if not isinstance(pipeline, str):
        hint = (
            "give the base model as --model, and a LoRA as --adapter; for other weights, `vidmem init` writes a configuration"
        )
        raise VidmemError("a diffusers pipeline, with model_index.json", given.model, "--model", hint)
    call = call_of(pipeline) or {"prompt": None}

    def default(*names: str) -> Any:
        return next((call[name] for name in names if call.get(name)), None)

    def placed(path: str) -> str:
        return path if hub_repository(path) else relative(path, results)

    network = component_config(folder / "unet") or component_config(folder / "transformer") or component_config(folder)
    frames = default(*FRAMES) or network.get("num_frames") or network.get("sample_frames") or 16
    found = {
        "size": [default("height"), default("width")] if default("height") else _size(folder, network),
        "frames": frames if call.keys() & FRAMES else 1,
        "fps": default(*RATES) or next((rate for start, rate in NATIVE_HZ.items() if pipeline.startswith(start)), None),
        "steps": default("num_inference_steps"), "guidance": default("guidance_scale", "max_guidance_scale"),
    }  # fmt: skip
    official = official_call({"pipeline": pipeline, "path": str(folder)})
    found |= {key: official[key] for key in found if key in official}
    found |= {key: value for key in ("size", "frames", "steps", "dtype") if (value := getattr(given, key))}
    found["scheduler"] = given.sampler or found.get("scheduler")  # --scheduler is an option of Snakemake
    if not found["size"]:
        raise VidmemError("a model that states the size of its samples", pipeline, given.model, "add --size HEIGHTxWIDTH")
    if "image" in call and (re.search("Image(To|2)Video|I2V", pipeline) or "prompt" not in call):
        found["first_frame"] = "target"
    if call.keys() & {"prompt", "class_labels", "image"}:
        found["prompts"] = {"file": relative(given.prompts, results)} if given.prompts else {"limit": PROMPTS}
        found["samples"] = given.samples or SAMPLES
    elif given.prompts:
        raise VidmemError("a model that takes prompts", pipeline, "--prompts")
    else:
        found["unconditional"] = given.samples or UNPROMPTED
    found["adapters"] = [{"path": placed(path)} for path in given.adapter or ()] or None
    entry = {"kind": "diffusers", "corpus": "training", "pipeline": pipeline, "path": placed(given.model)}
    return entry | {key: value for key, value in found.items() if value is not None}


def _settings_of(model: str) -> Path:
    """A folder with the JSON files of a model."""
    if not hub_repository(model):
        return Path(model)
    from ..._models.download import commit_of, download

    return download(model, commit_of(model, None), ["model_index.json", "config.json", "*/config.json"])


def _size(folder: Path, network: dict[str, Any]) -> list[int] | None:
    """Height and width that a network was built for, in pixels; None if its files do not say it."""
    side, pixels = network.get("sample_size"), per_latent(folder)[0]
    sides = [network.get("sample_height"), network.get("sample_width")] if side is None else side
    if side is None and "axes_dims_rope" in network and not sides[0]:  # Flux and its relatives have no size of their own
        return [1024, 1024]
    sides = sides if isinstance(sides, list) else [sides] * 2
    return [one * pixels for one in sides] if pixels and all(sides) else None
