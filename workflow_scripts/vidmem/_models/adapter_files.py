"""Whether a file can be an adapter of any model, by the names of its tensors.

This module uses the standard library only, because the workflow calls it before the first job.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from pathlib import Path

from ..errors import VidmemError
from .saved_files import read_header

MERGE = "merge the adapter into the model with its trainer, and audit the merged model"
_EXPECTED = "a LoRA, or an adapter that peft saved"
_OWN_SAMPLES = "vidmem does not load such networks: generate the samples yourself, and audit them with --generated"
_CHANGES_A_LAYER = re.compile(r"lora|lokr|\.(alpha|diff|diff_b)$", re.IGNORECASE)
"""Names that diffusers may convert. Only loading shows whether they fit the model."""
_CONDITIONING = {
    "an IP-Adapter": r"ip_adapter|to_[kv]_ip\b|^image_proj(_model)?\.",
    "a ControlNet": r"controlnet_|^control_model\.|input_hint_block|^lllite_",
    "a T2I-Adapter": r"^(adapter\.)?body\.\d",
}
"""Networks that condition a model on an image -> names that only they have. Some of them include a LoRA."""
_LYCORIS = {"LoHa": r"\.hada_w", "OFT": r"\.oft_(blocks|diag)"}
"""Methods that diffusers loads for no pipeline -> their names."""
_MAX_EMBEDDINGS = 4
"""Most tensors of a textual inversion, which has one for each text encoder."""


def is_of_peft(file: Path, names: Iterable[str]) -> bool:
    """Whether peft saved a file with these tensors."""
    # diffusion-pipe writes peft's configuration beside weights in the form of ComfyUI.
    return (file.parent / "adapter_config.json").is_file() and any(name.startswith("base_model.") for name in names)


def check_adapter_file(file: Path) -> None:
    """Raise VidmemError for a file that no pipeline loads as an adapter. The error says what it is instead."""
    if file.suffix != ".safetensors":
        hint = "pickles are not loaded: if it is a LoRA, save it again as safetensors"
        raise VidmemError("an adapter in a safetensors file", file.name, str(file), hint)
    header = read_header(file)
    if not is_of_peft(file, header) and (other := _other_kind(header)):
        kind, hint = other
        raise VidmemError(_EXPECTED, f"{kind} ({file.name})", str(file), hint)


def _other_kind(header: Mapping[str, dict]) -> tuple[str, str] | None:
    """What a file holds in place of a LoRA, and what to do with it; None if it may be one."""
    others = [name for name in header if not _CHANGES_A_LAYER.search(name)]
    for kind, pattern in _CONDITIONING.items():
        if any(re.search(pattern, name) for name in others):
            return kind, _OWN_SAMPLES
    for method, pattern in _LYCORIS.items():
        if any(re.search(pattern, name) for name in header):
            return f"an adapter of {method}, which diffusers does not load", MERGE
    if len(others) < len(header):
        return None
    if not header:
        return "no tensors", "save the adapter again"
    if any(name.startswith("base_model.") for name in header):
        return "weights of peft without their configuration", "put their adapter_config.json beside them"
    if all("motion_modules." in name for name in header):
        return "a motion module of AnimateDiff", "in a configuration, give its folder as components.motion_adapter of the model"
    if len(header) <= _MAX_EMBEDDINGS and not any(name.endswith((".weight", ".bias")) for name in header):
        hint = "if it is one, list it under `words` of the model in a configuration; `vidmem init` writes one"
        return "what looks like a textual inversion", hint
    hint = "in a configuration, give a whole checkpoint as the model's path, with the key base; `vidmem init` writes one"
    return f"the weights of a network, such as {others[0]}", hint
