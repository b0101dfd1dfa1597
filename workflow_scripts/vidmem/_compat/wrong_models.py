"""Samples that a release made with another model or input than the configured one. They take hours, so the user decides."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from .._models import saved_files
from .._models.modular.declarations import is_modular
from .._models.networks import tensor_names
from .._video import resizing
from ..errors import VidmemError

MARK = "loaded_whole"
"""Key in the provenance of samples whose model a release would have loaded wrongly, and that were made since."""
_WEIGHTS_MARK = "every_tensor_loaded"
"""The same for samples of a single file, of which releases up to 0.2.0 dropped scales and other tensors."""
_GUIDANCE_MARK = "guided_as_configured"
"""The same for samples of Qwen-Image, for which releases ignored the key guidance."""
RULES = "generate_clips probe_guidance mitigate_clips"


def fault_of(model: Mapping[str, Any]) -> str:
    """What a release may have got wrong of a model, by its keys; '' for nothing."""
    half, pipeline, adapters = model["dtype"] != "float32", model["pipeline"], model.get("adapters") or []
    faults = {
        "in half precision adapters lost their scale, and only the last one acted":
            half and (len(adapters) > 1 or any(one["scale"] != 1 for one in adapters)),
        "its autoencoder ran in half precision": half and pipeline.startswith(("Wan", "SkyReels")),
        "an adapter may have landed in the wrong expert, or lost its text encoder":
            adapters and pipeline.startswith(("Wan", "Flux")),
        "a trained text encoder may have lost its projection":
            any(name.startswith("text_encoder") for name in model.get("components", ())),
    }  # fmt: skip
    return next((fault for fault, holds in faults.items() if holds), "")


def _fault_of_guidance(model: Mapping[str, Any]) -> str:
    """Releases guided Qwen-Image only with a negative prompt, and then at the default of its call."""
    if not model["pipeline"].startswith("QwenImage") or is_modular(model["pipeline"]):
        return ""
    stated = model.get("arguments", {}).get("true_cfg_scale")
    scale = model["guidance"] if stated is None else stated
    if model.get("negative_prompt") is None:
        return "they were generated without guidance" if scale > 1 else ""
    was_told = stated is not None or model["pipeline"].startswith("QwenImage21")
    return "" if was_told or scale == 4 else f"they were generated with a guidance scale of 4, not {scale:g}"


def mark_of(model: Mapping[str, Any]) -> dict[str, bool]:
    """What the provenance of a new sample says."""
    marks = {MARK: fault_of(model), _WEIGHTS_MARK: model.get("weights"), resizing.SOURCE_FRAME: model.get("first_frame")}
    marks[_GUIDANCE_MARK] = _fault_of_guidance(model)
    return {mark: True for mark, holds in marks.items() if holds}


def wrong_samples(config: Mapping[str, Any], command: str) -> Iterator[str]:
    """A line for each model of which such samples are stored. `command` runs the audit."""
    for name in config["models"]:
        if told := why_wrong(config, name, Path("results", config["run"])):
            yield f"The samples of {name} are of an earlier version: {told}. Make them again: {command} --forcerun {RULES}"


def why_wrong(config: Mapping[str, Any], name: str, root: Path) -> str:
    """What a release did wrongly for the samples of a model that lie in the folder of a run; '' for nothing."""
    model, tables = config["models"][name], [*root.glob(f"data/generated-{name}/*.clips.parquet")]
    if model["kind"] != "diffusers" or not tables:
        return ""
    faults = {MARK: fault_of(model), _WEIGHTS_MARK: _fault_of_weights(model, root / "models" / f"{name}.json")}
    faults[_GUIDANCE_MARK] = _fault_of_guidance(model)
    if model.get("first_frame"):
        faults[resizing.SOURCE_FRAME] = _fault_of_frame(model, config["corpora"][model["corpus"]])
    return "; ".join(fault for mark, fault in faults.items() if fault and any(_is_unmarked(table, mark) for table in tables))


def _fault_of_frame(model: Mapping[str, Any], corpus: Mapping[str, Any]) -> str:
    """Releases gave a model the frames of the corpus, and the pipeline resized them."""
    losses = (resizing.loss_of_resizing(corpus["size"], source["fit"], model["size"]) for source in corpus["sources"])
    if not (loss := next(filter(None, losses), "")):
        return ""
    stored, wanted = ("{} x {}".format(*size) for size in (corpus["size"], model["size"]))
    return f"the first frame that it was given was {loss}, from {stored} to {wanted} pixels"


def _fault_of_weights(model: Mapping[str, Any], record: Path) -> str:
    """What releases dropped of a model's files, as far as their headers tell. `record` is that of the fetch stage."""
    with suppress(VidmemError, OSError, KeyError):  # the files are gone or damaged, which a job that needs them says
        model = saved_files.with_commits(model, record)
        base = _folder_of(model)
        networks = saved_files.pipeline_weights(base, model.get("variant"))
        networks |= {name: saved_files.weight_files(_folder_of(place)) for name, place in model.get("components", {}).items()}
        plain = [file for files in networks.values() for file in files if not _is_quantized(file.parent)]
        single = (
            saved_files.part_files({**place, "path": str(_folder_of(place))})[:1] if (place := model.get("weights")) else []
        )
        if any(tensor_names.weight_scales(saved_files.read_header(file)) for file in (*plain, *single)):
            return "its fp8 weights were loaded without their scales"
        if single and _has_unused_tensors(saved_files.read_header(single[0]), networks):
            return f"tensors of {single[0].name} were not loaded"
    return ""


def _has_unused_tensors(header: Mapping[str, dict], networks: Mapping[str, list[Path]]) -> bool:
    """Whether a single file has a larger denoiser than its base, or more than the one expert that releases took from it."""
    sizes = {name: math.prod(entry["shape"]) for name, entry in header.items() if not tensor_names.NEVER_USED.search(name)}
    if "transformer_2" in networks and any(
        tensor_names.prefix_of(name) not in ("", *tensor_names.DENOISER_PREFIXES) for name in sizes
    ):
        return True
    own = sum(
        size
        for name, size in sizes.items()
        if tensor_names.prefix_of(name) in tensor_names.DENOISER_PREFIXES and not name.endswith(tensor_names.FP8_SETTINGS)
    )
    denoisers = [files for name, files in networks.items() if name.startswith(("unet", "transformer"))]
    return own > max((sum(map(saved_files.count_parameters, files)) for files in denoisers), default=own)


def _folder_of(place: Mapping[str, Any]) -> Path:
    return saved_files.find_model(place["path"], place.get("revision"), saved_files.hub_cache()) or Path(place["path"])


def _is_quantized(folder: Path) -> bool:
    """Whether a network was saved by a quantizer of diffusers or transformers, which applies its scales."""
    return "quantization_config" in (folder / "config.json").read_text(encoding="utf-8")


def _is_unmarked(table: Path, mark: str) -> bool:
    import pyarrow.parquet

    try:
        told = pyarrow.parquet.read_table(table, columns=["provenance"])["provenance"].to_pylist()
    except (OSError, ValueError):  # the run names a damaged file
        return False
    return any('"pipeline"' in one and f'"{mark}"' not in one for one in told)
