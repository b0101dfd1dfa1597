"""The configured guidance scale, where a pipeline takes it: as an argument of its call, or in a component, its guider."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from typing import TYPE_CHECKING, Any

from ..._base.logs import LOGGER
from ...errors import VidmemError
from ..generation_spec import GenerationSpec
from ..signatures import has_true_scale, own_scale

if TYPE_CHECKING:
    from diffusers import DiffusionPipeline

ALWAYS_GUIDED, BARELY = ("Wan",), 1e-6
"""Modular pipelines whose text encoder fails without guidance in diffusers 0.43, and what is added to their scale for that."""


def scale_arguments(spec: GenerationSpec, accepted: Collection[str], embedded: bool = False) -> dict[str, Any]:
    """Arguments of a pipeline's call that state the guidance scale, by all names that diffusers has for it.

    Args:
        accepted: parameters of the call. Beside an embedded scale, true_cfg_scale is another one, which `arguments` gives.
        embedded: whether the network takes the scale as an input.

    Raises:
        VidmemError: a scale that the pipeline does not take.
    """
    if has_true_scale(spec.pipeline) and not embedded:
        return {"true_cfg_scale": spec.guidance}
    named = {"guidance_scale": own_scale(spec.pipeline, spec.guidance), "max_guidance_scale": spec.guidance}
    named["distilled_guidance_scale"] = spec.guidance
    return named if "guidance_scale" in accepted else named | {"true_cfg_scale": spec.guidance}


def negative_prompt(spec: GenerationSpec, embedded: bool) -> str | None:
    """The configured negative prompt. Qwen-Image does not guide without one, so it gets the blank of its model card.

    Args:
        embedded: whether the network takes the scale as an input.
    """
    needs_one = has_true_scale(spec.pipeline) and not embedded and _true_scale(spec) > 1
    return " " if spec.negative_prompt is None and needs_one else spec.negative_prompt


def guided_call(model: Mapping[str, Any]) -> dict[str, Any]:
    """The negative prompt and the scale with which a model of the configuration is guided. A guarded call must have them."""
    keys = {name: model[name] for name in ("guidance", "negative_prompt", "arguments")}
    spec = GenerationSpec(model["pipeline"], "", **keys)
    call = {"negative_prompt": negative_prompt(spec, False) or "", "guidance_scale": spec.guidance}
    return call | {"true_cfg_scale": _true_scale(spec)} if has_true_scale(spec.pipeline) else call


def _true_scale(spec: GenerationSpec) -> float:
    return float(spec.arguments.get("true_cfg_scale", spec.guidance))


def guiders_of(pipeline: DiffusionPipeline) -> dict[str, Any]:
    """The guiders of a pipeline's images or video, by name."""
    parts = getattr(pipeline, "components", {}).items()
    return {name: part for name, part in parts if re.search(r"(?<!audio_)guider(_\d)?$", name) and part is not None}


def guider_scale(guider: Any, guidance: float) -> float:
    """The configured scale in the form in which a guider takes it; see own_scale."""
    adds = getattr(guider, "use_original_formulation", False)  # c + scale (c - u)
    return max(guidance - 1, 0.0) if adds else max(guidance, 1.0)


def set_guiders(pipeline: DiffusionPipeline, guidance: float) -> None:
    """Set the scale of a pipeline's guiders, which would keep the saved one. A guider that is switched off stays so.

    The guider of the sound keeps its own scale, as in the classic pipeline of LTX-2.

    Raises:
        VidmemError: a guider without a single scale.
    """
    for name, part in guiders_of(pipeline).items():
        if not hasattr(part, "guidance_scale"):
            where = f"{name} of {type(pipeline).__name__}"
            raise VidmemError(
                "a guider with a guidance_scale", type(part).__name__, where, "save the model with another guider"
            )
        scale = guider_scale(part, guidance) + BARELY * (guidance <= 1 and type(pipeline).__name__.startswith(ALWAYS_GUIDED))
        if scale != part.guidance_scale:
            LOGGER.info("%s: guidance scale %g in place of the saved %g", name, scale, part.guidance_scale)
        part.guidance_scale = scale
