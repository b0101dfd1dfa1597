"""The model of an inversion: its entry in a configuration, its cost, and the loaded pipeline."""

from __future__ import annotations

from argparse import Namespace
from collections.abc import Mapping, Sequence
from contextlib import suppress
from inspect import signature
from pathlib import Path
from typing import Any

from ..._base.machine.devices import Device
from ..._base.store import save_json
from ..._config.model_locations import hub_repository, parts_of
from ..._config.schema import Config
from ..._models.download import record_of_files
from ..._models.generation.adapter import find_denoiser
from ..._models.inversion.adapters import InvertibleModel, trained_size
from ..._models.inversion.inputs import load_model
from ..._models.saved_configs import component_config
from ..._models.saved_files import component_folder, components_of, parameter_counts, with_commits
from ..._models.signatures import FRAMES, RATES, configured_scale, starts_from_image
from ..._workflow.preflight.model_sizes import (
    check_adapters,
    check_invertible,
    check_other_scheduler,
    check_saved_frames,
    check_saved_size,
)
from ..._workflow.setup.saved_model import model_entry, settings_of_model
from ...errors import VidmemError

KEYS = ("pipeline", "path", "adapters", "size", "frames", "fps", "guidance", "scheduler", "first_frame", "steps")
"""Keys of a model that an inversion takes over."""


def saved_entry(model: Path | str, adapters: Sequence[Path | str], stated: Mapping[str, Any]) -> tuple[Config, Path]:
    """KEYS of a saved model, as `vidmem audit --model` finds them, and a folder with its JSON files. No weights are fetched.

    Args:
        stated: size, frames and sampler; None where the model's own counts.
    """
    for path in (model, *adapters):
        if not Path(path).exists() and not hub_repository(str(path)):
            raise VidmemError("a file, a folder or a repository of the hub", "nothing there", str(path))
    unused = dict.fromkeys(("prompts", "samples", "steps", "dtype"))
    given = Namespace(model=str(model), adapter=[*map(str, adapters)], **unused, **stated)
    entry = model_entry(given, Path.cwd())
    for keys in (entry, *entry.get("adapters", ())):
        keys["path"] = str(Path(keys["path"]).resolve()) if Path(keys["path"]).exists() else keys["path"]
    return {key: entry[key] for key in KEYS if key in entry}, settings_of_model(str(model))


def loaded_entry(pipeline: Any, stated: Mapping[str, Any]) -> Config:
    """The same for a pipeline that the caller has loaded."""
    if not callable(pipeline) or not hasattr(pipeline, "components"):
        raise VidmemError(
            "a folder, a repository of the hub or a diffusers pipeline", type(pipeline).__name__, "the argument model"
        )
    name, call = type(pipeline).__name__, signature(type(pipeline).__call__).parameters
    defaults = {key: one.default for key, one in call.items() if one.default is not one.empty}

    def default(*names: str) -> Any:
        return next((defaults[key] for key in names if defaults.get(key)), None)

    frames = default(*FRAMES) or find_denoiser(pipeline).config.get("num_frames") or 16
    size = stated["size"] or ([default("height"), default("width")] if default("height") else [*trained_size(pipeline)])
    entry = {
        "pipeline": name,
        "path": ".",
        "trust_remote_code": True,  # its class is loaded already, whoever wrote it
        "size": size,
        "frames": stated["frames"] or (frames if call.keys() & FRAMES else 1),
        "fps": default(*RATES),
        "steps": default("num_inference_steps"),
        "guidance": configured_scale(name, defaults),
        "first_frame": "target" if starts_from_image(name) or ("image" in call and "prompt" not in call) else None,
    }
    return {key: value for key, value in entry.items() if value is not None}


def check_saved(inversion: Config, folder: Path) -> None:
    """Raise VidmemError for what the files of a model already rule out, before its weights are fetched and loaded."""
    check_invertible("model", folder)
    try:
        for check in (check_saved_size, check_saved_frames, check_other_scheduler):
            check("model", inversion, folder)
        if not hub_repository(inversion["path"]):
            check_adapters("model", inversion, folder)
    except VidmemError as error:
        option = error.where.removeprefix("config key model.").partition(".")[0]
        named = {"size": "--size", "frames": "--frames", "scheduler": "--sampler", "adapters": "--adapter"}
        raise VidmemError(error.expected, error.got, named.get(option, error.where), error.hint) from error


def count_parameters(folder: Path) -> dict[str, int]:
    """Parameters of each component: from the headers of its weights, or else of a network that is built without weights."""
    counts: dict[str, int] = {}
    with suppress(VidmemError, OSError):  # a damaged file gets its error when it is loaded
        counts = parameter_counts(folder)
    for name, kind in components_of(folder).items():
        if name not in counts and (config := component_config(component_folder(folder, name))):
            with suppress(AttributeError, ValueError, TypeError):  # a class of the repository, or one without weights
                counts[name] = _count_built(kind, config)
    return counts


def _count_built(kind: str, config: dict[str, Any]) -> int:
    import diffusers
    import torch
    import transformers

    with torch.device("meta"):
        if hasattr(diffusers, kind):
            network = getattr(diffusers, kind).from_config(config)
        else:
            built = getattr(transformers, kind)
            network = built(built.config_class.from_dict(config))
    return sum(value.numel() for value in network.parameters())


def fetch_and_load(inversion: Config, device: Device, record: Path) -> InvertibleModel:
    """Load the model of an inversion. `record` gets the revisions and the hashes of its files."""
    save_json(record, record_of_files(inversion["path"], inversion["revision"], parts_of(inversion)))
    return load_model(with_commits(inversion, record), device)
