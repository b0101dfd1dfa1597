"""Parameters of pipelines and schedulers, read from their source: diffusers takes seconds to import, or is not installed.

This module uses the standard library only, because the workflow calls it, too.
"""

from __future__ import annotations

import ast
import difflib
import importlib.util
import math
import re
from collections.abc import Iterable, Mapping
from functools import cache
from pathlib import Path
from typing import Any

from ..errors import VidmemError
from .families.records import family_modules
from .modular.declarations import inputs_of, is_modular, source_of

FRAMES = ("num_frames", "video_length", "frames")
"""Names in diffusers of the parameter for the number of frames. Image pipelines have no such parameter."""
CONDITIONS = ("prompt", "class_labels", "image")
"""Parameters by which a call is told what to generate."""
RATES = ("fps", "frame_rate", "target_fps")
"""Names in diffusers of the parameter for the frame rate that the network takes."""
OWN = {
    "prompt": "prompts", "negative_prompt": "negative_prompt", "prompt_embeds": "prompts", "image": "first_frame",
    "video": "given_frames",
    "batch_size": "batch", "num_frames": "frames", "video_length": "frames", "frames": "frames", "height": "size",
    "width": "size", "num_inference_steps": "steps", "guidance_scale": "guidance", "max_guidance_scale": "guidance",
    "generator": "seed", "num_images_per_prompt": "samples", "num_videos_per_prompt": "samples",
}  # fmt: skip
"""Arguments of a pipeline's call that vidmem gives, and the key of the configuration that states each."""
FIXED = ("self", "latents", "output_type", "return_dict", "callback", "callback_steps", "callback_on_step_end")
"""Arguments that the configuration may not give, because vidmem controls the noise of a sample and reads its output."""
EMBEDDED = (
    "Flux2Pipeline", "FluxPipeline", "HunyuanSkyreelsImageToVideoPipeline", "HunyuanVideoFramepackPipeline",
    "HunyuanVideoImageToVideoPipeline", "HunyuanVideoPipeline", "LatentConsistencyModelPipeline", "SanaSprintPipeline",
    "Flux2ModularPipeline", "FluxKontextModularPipeline", "FluxModularPipeline",
)  # fmt: skip
"""Pipelines whose network takes the guidance scale as an input. They need one pass a step, or two if true_cfg_scale and a
negative prompt are given. Read from the source of diffusers 0.42.1."""
SET_LATER = re.compile(r"\bif (?:block_state\.)?(\w+) is None\b.*:\s+(?:#.*\s+)*(?:block_state\.)?\1 = (\d+)\n")
"""An argument that the body of a call sets to a number if it is None."""


def call_of(pipeline: str) -> Mapping[str, object] | None:
    """Parameters of a pipeline's call, each with its default if that is a constant, else with None.

    Args:
        pipeline: class name, of diffusers or of our model families.

    Returns:
        None if the class is not found, for example because diffusers is not installed.

    >>> "num_frames" in call_of("LaViePipeline"), call_of("NoSuchPipeline")
    (True, None)
    """
    if is_modular(pipeline):  # their defaults are known only to diffusers; see modular.defaults
        return dict.fromkeys(inputs_of(pipeline)) or None
    return _call_of(pipeline, family_modules())


def defaults_of(pipeline: str) -> dict[str, Any]:
    """The constants that a pipeline's call uses for arguments that it is not given: in its signature, or in its body.

    >>> defaults_of("LTX2Pipeline")["num_frames"], defaults_of("WanPipeline")["height"]
    (121, 480)
    """
    in_body = dict(reversed(SET_LATER.findall(_whole_source(pipeline))))
    call = call_of(pipeline) or {}
    return {name: int(in_body[name]) if value is None and name in in_body else value for name, value in call.items()}


def configured_scale(pipeline: str, defaults: Mapping[str, Any]) -> float | None:
    """The value of the key `guidance` with which a pipeline guides as it does by itself; None if that is not known.

    Args:
        defaults: those of its call.

    >>> [configured_scale(name, defaults_of(name)) for name in ("QwenImagePipeline", "Cosmos2TextToImagePipeline")]
    [4.0, 8.0]
    """
    names = ("true_cfg_scale",) if has_true_scale(pipeline) else ("guidance_scale", "max_guidance_scale", "guider")
    scale = next((defaults[name] for name in names if defaults.get(name)), None)
    return None if scale is None else scale + (_least_added(pipeline) is not None)


def has_true_scale(pipeline: str) -> bool:
    """Whether true_cfg_scale is the scale that a pipeline guides by, as in Qwen-Image, and not one beside an embedded scale."""
    call = call_of(pipeline) or {}
    return "true_cfg_scale" in call and call.get("guidance_scale") is None


def starts_from_image(pipeline: str) -> bool:
    """Whether a pipeline makes no video without an image, or a video, to start from."""
    return "image" in (call_of(pipeline) or {}) and bool(re.search("Image(To|2)Video|I2V|VideoToWorld", pipeline))


def is_unconditional(pipeline: str) -> bool:
    """Whether a pipeline is known to take no prompt, class or image.

    >>> is_unconditional("DDPMPipeline"), is_unconditional("DiTPipeline"), is_unconditional("NoSuchPipeline")
    (True, False, False)
    """
    call = call_of(pipeline) or {"prompt": None}
    return not call.keys() & {*CONDITIONS}


def preconditions(pipeline: str) -> bool:
    """Whether a pipeline itself scales what its denoiser takes and returns, by the coefficients of EDM (Karras et al., 2022).

    >>> preconditions("Cosmos2TextToImagePipeline"), preconditions("Cosmos2_5_PredictBasePipeline")
    (True, False)
    """
    return bool(re.search(r"\bc_skip = ", _whole_source(pipeline)))


def is_guarded(pipeline: str) -> bool:
    """Whether a pipeline loads the safety checker of Cosmos, which is a package of its own."""
    return "CosmosSafetyChecker()" in _whole_source(pipeline)


@cache
def _call_of(pipeline: str, modules: tuple[str, ...]) -> Mapping[str, object] | None:
    found = _method(pipeline, "__call__", modules)
    return None if found is None else _parameters(found.args)


def network_of(pipeline: str) -> tuple[str, tuple[str, ...]] | None:
    """Component of a pipeline that is its denoiser, and the classes that it may have.

    Returns:
        None if the class is not found, or does not say it.

    >>> network_of("TextToVideoSDPipeline"), network_of("NoSuchPipeline")
    (('unet', ('UNet3DConditionModel',)), None)
    """
    found = next(
        ((name, kinds) for name, kinds in parts_of(pipeline).items() if name in ("unet", "transformer") and kinds), None
    )
    return None if found is None or "ModelMixin" in found[1] else found


def parts_of(pipeline: str) -> dict[str, tuple[str, ...]]:
    """Components of a pipeline, each with the classes that the signature of the pipeline names; empty for an unknown class.

    >>> parts_of("CogVideoXPipeline")["scheduler"]
    ('CogVideoXDDIMScheduler', 'CogVideoXDPMScheduler')
    """
    found = _method(pipeline, "__init__", family_modules())
    given = {name.arg: name.annotation for name in found.args.args if name.annotation} if found else {}
    return {name: tuple(one.id for one in ast.walk(kinds) if isinstance(one, ast.Name)) for name, kinds in given.items()}


@cache
def settings_of(scheduler: str) -> Mapping[str, object] | None:
    """Settings of a scheduler class, each with its default if that is a constant, else with None.

    Returns:
        None if the class is not found.

    >>> settings_of("FlowMatchHeunDiscreteScheduler"), settings_of("NoSuchScheduler")
    ({'num_train_timesteps': 1000, 'shift': 1.0}, None)
    """
    found = _method(scheduler, "__init__", family_modules())
    return None if found is None else _parameters(found.args)


@cache
def _method(owner: str, name: str, modules: tuple[str, ...]) -> ast.FunctionDef | None:
    """A method of a pipeline or scheduler, or of the first of its bases that has it."""
    files = _classes(modules)
    while owner in files:
        module = ast.parse(files[owner].read_text(encoding="utf-8"))
        kind = next(node for node in module.body if isinstance(node, ast.ClassDef) and node.name == owner)
        for node in kind.body:
            if isinstance(node, ast.FunctionDef) and node.name == name:
                return node
        owner = next((base.id for base in kind.bases if isinstance(base, ast.Name)), "")
    return None


@cache
def side_unit(pipeline: str) -> int:
    """Number that the height must be a multiple of, as the pipeline itself checks it; 1 if its source names none.

    >>> side_unit("StableDiffusionPipeline"), side_unit("LTXPipeline"), side_unit("DDPMPipeline")
    (8, 32, 1)
    """
    units = re.findall(r"height % (\d+) != 0", _source(pipeline))
    return math.lcm(*map(int, units)) if units else 1


def packed_side(pipeline: str) -> int:
    """Latents along each side of the patches that a pipeline itself packs into tokens; 1 if it leaves that to its network.

    >>> packed_side("Flux2Pipeline"), packed_side("StableDiffusion3Pipeline")
    (2, 1)
    """
    found = re.search(r"height % \((?:\w+\.)?vae_scale_factor \* (\d+)\) != 0", _whole_source(pipeline))
    return int(found[1]) if found else 1


def _whole_source(pipeline: str) -> str:
    """Source of a pipeline class; of a modular one, with its default blocks for all tasks."""
    return source_of(pipeline) if is_modular(pipeline) else _source(pipeline)


def _source(pipeline: str) -> str:
    """Source of a pipeline class; '' if the class is not found."""
    file = _classes(family_modules()).get(pipeline)
    return "" if file is None else _class_source(file, pipeline)


@cache
def _class_source(file: Path, name: str) -> str:
    """The lines of a file that define a class."""
    text = file.read_text(encoding="utf-8")
    kind = next(node for node in ast.parse(text).body if isinstance(node, ast.ClassDef) and node.name == name)
    return "\n".join(text.split("\n")[kind.lineno - 1 : kind.end_lineno])


def own_scale(pipeline: str, guidance: float, where: str = "models.<name>.guidance") -> float:
    """Guidance scale in the form in which a pipeline takes it.

    By default this is u + scale (c - u), for predictions c with the prompt and u without it. Some pipelines compute
    c + scale (c - u). They are told a scale that is lower by 1, so that a configured scale means the same for every model.

    Args:
        guidance: the configured scale; where: its config key, for the message.

    Raises:
        VidmemError: the pipeline leaves guidance out at so low a scale.

    >>> own_scale("StableDiffusionPipeline", 5.0), own_scale("ZImagePipeline", 5.0), own_scale("ZImagePipeline", 1.0)
    (5.0, 4.0, 0.0)

    Special cases:
        * Z-Image, Krea 2 and Cosmos before version 3 add the guidance to the conditional prediction. In a configuration, write
          the scale of their model card plus 1. `--model` does so by itself.
        * For Stable Video Diffusion, `guidance` is the scale of the last frame, and `arguments: {min_guidance_scale: 1.0}` that
          of the first.
        * Qwen-Image gets `guidance` as its `true_cfg_scale`. Without a `negative_prompt` it gets a blank one, because it would
          not guide otherwise.
        * HunyuanVideo has its guidance recorded if you give `arguments: {true_cfg_scale}` and a `negative_prompt`.
        * HunyuanVideo 1.5, HunyuanImage, Motif-Video and most modular pipelines keep their scale in a component, the guider.
          `guidance` replaces that saved scale.
        * LTX-2 makes up to two more passes a step, which `arguments: {stg_scale, modality_scale}` control. They are not
          recorded as guidance, and the sound keeps its own scale.
        * Guidance is recorded for each frame, or for each latent frame if the autoencoder compresses time. LTX-Video and Wan
          leave out the frames that were given, and Stable Video Diffusion includes them.
        * If a network's timestep cannot be found, as for HiDream and Kandinsky 5, the quantities that need it are left out, and
          the log says so. Nothing is recorded for Z-Image, which takes its samples as a list.
    """
    least = _least_added(pipeline)
    if least is None:
        return guidance
    scale = max(guidance - 1, 0.0)
    if 0 < scale <= least:
        expected = f"1, which is no guidance, or more than {least + 1:g} for this {pipeline}"
        raise VidmemError(expected, guidance, where, "it leaves guidance out between them")
    return scale


@cache
def _least_added(pipeline: str) -> float | None:
    """Scale above which a pipeline guides, if it computes c + scale (c - u); None if it does not."""
    text = _source(pipeline)
    if not re.search(r"\b(\w+) \+ [\w.]*guidance_scale \* \(\1 - ", text):
        return None
    least = re.search(r"return self\.\w*guidance_scale > ([\d.]+)", text)
    return float(least[1]) if least else 0.0


def told_rate(pipeline: str) -> bool | None:
    """Whether a pipeline takes a frame rate for its network; None if its call is not known."""
    call = call_of(pipeline)
    return None if call is None else any(name in call for name in RATES)


def check_arguments(pipeline: str, given: Iterable[str], accepted: Iterable[str]) -> None:
    """Check the further arguments that the configuration gives to a pipeline's call.

    Args:
        pipeline: class name.
        given: names of the arguments in the configuration.
        accepted: names of the parameters of the call.

    Raises:
        VidmemError: the call has no such parameter, or another key of the configuration states it.
    """
    known = [name for name in accepted if name not in OWN and name not in FIXED and name != "kwargs"]
    for name in given:
        if name in known:
            continue
        key, near = OWN.get(name), difflib.get_close_matches(name, known, n=1)
        hint = f"the key {key} gives it" if key else f"did you mean {near[0]!r}?" if near else ""
        expected = f"arguments of {pipeline} without keys of their own: {', '.join(known)}"
        raise VidmemError(expected, name, "models.<name>.arguments", hint)


@cache
def _classes(modules: tuple[str, ...]) -> dict[str, Path]:
    """Names of pipelines and schedulers -> files that define them. If two share a name, that of a model family counts."""
    specs = [importlib.util.find_spec(module) for module in modules]
    paths = [Path(spec.origin) for spec in specs if spec and spec.origin and spec.has_location]
    found = importlib.util.find_spec("diffusers")
    folders = [Path(__file__).parent / "families"]
    folders += [Path(found.origin).parent / name for name in ("pipelines", "schedulers")] if found and found.origin else []
    files: dict[str, Path] = {}
    for path in paths + [path for folder in folders for path in sorted(folder.rglob("*.py"))]:
        for name in re.findall(rb"\nclass (\w+(?:Pipeline|Scheduler))\b", path.read_bytes()):
            files.setdefault(name.decode(), path)
    return files


def _parameters(given: ast.arguments) -> dict[str, object]:
    positional = [*given.posonlyargs, *given.args][1:]  # without self
    defaults = [None] * (len(positional) - len(given.defaults)) + list(given.defaults)
    pairs = [*zip(positional, defaults, strict=True), *zip(given.kwonlyargs, given.kw_defaults, strict=True)]
    return {name.arg: default.value if isinstance(default, ast.Constant) else None for name, default in pairs}
