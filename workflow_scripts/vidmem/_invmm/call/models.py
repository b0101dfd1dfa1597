"""The model of an inversion: its entry in a configuration, its cost, and the loaded pipeline.

Special cases:
    * An interrupted inversion can go on with another `--offload`. `--offload none` forbids offload. Wan 2.2 A14B needs it to
      fit 80 GB at 81 frames of 480 x 832.
    * A pipeline that you load yourself keeps its model, sequential or group offload, and its weights in fp8 by
      `enable_layerwise_casting`. Rounding to fp8 changes the model, and so its scores. A network that was only cast by
      `.to(torch.float8_e4m3fn)` cannot compute, and is refused.
    * Offload and fp8 are tested on a CPU and a mock GPU. Quantizers such as bitsandbytes, and offload with CUDA streams, are
      untested.
    * An image-to-video model is given the first of the inverted frames.
"""

from __future__ import annotations

import hashlib
from pathlib import Path
from typing import Any

import torch

from ..._base.hashes import hash_file
from ..._base.identity import hash_text
from ..._base.json_objects import read_object
from ..._base.machine.devices import Device
from ..._base.store import save_json
from ..._base.where import ConfigKey
from ..._config.model_locations import hub_repository, parts_of
from ..._config.schema import Config
from ..._inputs.setup.saved_model import GivenModel, first_frame_of, model_entry, settings_of_model
from ..._models.borrowing import check_pipeline
from ..._models.built_sizes import count_parameters
from ..._models.download import record_of_files
from ..._models.fitting.generation import is_placed_by_others
from ..._models.fitting.machines import machine_of
from ..._models.fitting.model_sizes import (
    check_adapters,
    check_invertible,
    check_other_scheduler,
    check_saved_frames,
    check_saved_size,
)
from ..._models.named_function import files_of
from ..._models.networks.precision import networks_of
from ..._models.saved_files import with_commits
from ..._models.wrapping.loaded_settings import loaded_settings
from ..._models.wrapping.pipelines import WrappedPipeline
from ...errors import VidmemError
from ..method.adapters import InvertibleModel
from ..method.inputs import load_model
from ..planning.cost import InversionCost, inversion_cost, needs_float32
from .labels import absolute_path
from .options import Options

KEYS = ("pipeline", "path", "adapters", "size", "frames", "fps", "guidance", "scheduler", "first_frame", "steps")
"""Keys of a model that an inversion takes over."""


def saved_entry(model: Path | str, options: Options) -> tuple[Config, Path]:
    """KEYS of a saved model, as `vidmem audit --model` finds them, and a folder with its JSON files. No weights are fetched."""
    for path in (model, *options.adapters):
        if not Path(path).exists() and not hub_repository(str(path)):
            raise VidmemError("a file, a folder or a repository of the hub", "nothing there", str(path))
    stated = options.model_keys() | ({"scheduler": options.sampler} if options.sampler else {})
    entry = model_entry(GivenModel(str(model), stated, [*map(str, options.adapters)]), Path.cwd())
    for keys in (entry, *entry.get("adapters", ())):
        keys["path"] = str(absolute_path(Path(keys["path"]))) if Path(keys["path"]).exists() else keys["path"]
    return {key: entry[key] for key in KEYS if key in entry} | options.model_keys(), settings_of_model(str(model))


def loaded_entry(pipeline: Any, options: Options) -> Config:
    """The same keys for a pipeline that the caller has loaded."""
    name, where = type(pipeline).__name__, "the argument model"
    check_pipeline(pipeline, "a folder, a repository of the hub or a diffusers pipeline", where)
    if options.adapters or options.sampler or options.dtype or options.offloads:
        expected = "a saved model with adapter, sampler, dtype or offload"
        raise VidmemError(expected, "a loaded one", where, "set them on the pipeline")
    call, entry = loaded_settings(pipeline)
    entry |= options.model_keys()
    if not entry["size"]:
        raise VidmemError("a model that states the size of its samples", name, where, "add size=(height, width)")
    # Its class is loaded already, whoever wrote it.
    entry |= {"pipeline": name, "path": ".", "trust_remote_code": True, "first_frame": first_frame_of(name, call)}
    return {key: value for key, value in entry.items() if value is not None}


def label_of_loaded(pipeline: Any) -> str:
    """A loaded model in words: its class, or that of the network that was wrapped."""
    networks = pipeline.unet.networks if isinstance(pipeline, WrappedPipeline) else ()
    return type(next(iter(networks), pipeline)).__name__


def check_saved(inversion: Config, folder: Path, dtype: str | None) -> None:
    """Raise VidmemError for what the files of a model already rule out, before its weights are fetched and loaded."""
    check_invertible("--model", folder)
    if dtype not in (None, "float32") and needs_float32(inversion["pipeline"], folder):
        raise VidmemError("float32 for a model that predicts noise", dtype, "--dtype", "its rounding would hide the progress")
    try:
        for check in (check_saved_size, check_saved_frames, check_other_scheduler):
            check("model", inversion, folder)
        check_adapters("model", inversion, None if hub_repository(inversion["path"]) else folder)
    except VidmemError as error:
        option = error.where.below("model").partition(".")[0] if isinstance(error.where, ConfigKey) else ""
        named = {"size": "--size", "frames": "--frames", "scheduler": "--sampler", "adapters": "--adapter"}
        raise VidmemError(error.expected, error.got, named.get(option, error.where), error.hint) from error


def saved_cost(inversion: Config, folder: Path, device: str, stated: Config) -> InversionCost | None:
    """The cost of one item on 'cpu' or 'cuda', with the number format and the offload chosen unless they are `stated`."""
    if is_placed_by_others(inversion, folder):
        stated = {"offload": "none"} | stated
    return inversion_cost(inversion, folder, count_parameters(folder), machine_of(device), stated)


def fetch_and_load(inversion: Config, device: Device, record: Path) -> InvertibleModel:
    """Load the model of an inversion. `record` gets the revisions and the hashes of its files."""
    place = inversion["path"], inversion["revision"]
    save_json(record, record_of_files(*place, parts_of(inversion), inversion["variant"], read_object(record)))
    return load_model(with_commits(inversion, record), device)


def digest_of_function(file: Path, function: str, pipeline: Any) -> str:
    """One hash of the code of a named function, and of the weights that it has loaded, from wherever."""
    weights = hashlib.sha256()
    for network in networks_of(pipeline).values():
        for value in filter(torch.is_tensor, network.state_dict().values()):
            weights.update(value.detach().cpu().contiguous().reshape(-1).view(torch.uint8).numpy())
    return hash_text(sorted(map(hash_file, files_of(file))), function, weights.hexdigest())


def digest_of_record(record: Path) -> str:
    """One hash of all files of a model and its adapters, wherever they lie. `record` is that of fetch_and_load."""
    model = read_object(record)
    return hash_text([part["files"] for part in (model, *model.get("components", {}).values())])
