"""Descriptors of frames: presets, and the backends that compute them.

A preset states the network and all of its preprocessing. Scores of different presets cannot be compared. Every row of a feature
table therefore names the preset and the hash of the weights.
"""

from __future__ import annotations

import hashlib
from collections import OrderedDict
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path
from typing import Any

import numpy as np
from PIL import Image

from ..._base.machine.private_names import missing_name
from ..._base.telemetry import import_onnxruntime
from ..._config.descriptors import ENCODER, FULL_SIZE, OWN_ONNX, RESNET, SMALL_SIZE, SSCD, weights_name, without_shrinking
from ..._weights.loading import naming_bad_weights, replacement_hint
from ...errors import VidmemError
from .encoders import Encoder, checked, load_other_encoder
from .within_memory import halving, images_on_cpu, in_turns

IMAGENET_MEAN = np.array([0.485, 0.456, 0.406], np.float32)
IMAGENET_STD = np.array([0.229, 0.224, 0.225], np.float32)
HALF = np.array([0.5] * 3, np.float32)
SMALL_IMAGES_PER_CALL = 8
"""Images of a first pass share a call, which saves a quarter. Its network has fixed scales, so the descriptors are the same."""

Describe = Callable[[Sequence[np.ndarray]], np.ndarray]
"""Function from pictures uint8 [h, w, 3] of any sizes to descriptors float32 [n, d], unit norm."""


@dataclass(frozen=True)
class Preset:
    """One way to turn a frame into a descriptor.

    Attributes:
        weights: name of the weights; see weights_name.
        backend: 'onnx' (8-bit integers on the CPU), 'integers' (the same network in torch, for a GPU) or 'torchscript'.
            The first two take uint8 NHWC and apply the ImageNet normalisation themselves. The last takes float NCHW.
            A model of the Hub has the backend 'hub', and a function of the user 'function'.
        resize: side of the square to which the frame is resized, in pixels; bilinear, with antialiasing.
        crop: side of the central crop after the resize, in pixels; equal to `resize` if nothing is cropped.
        normalisation: 'imagenet' or 'half' (mean 0.5, standard deviation 0.5).
        shrink: (height, width) to which larger frames are brought first; None for no such step.
    """

    weights: str
    backend: str
    resize: int
    crop: int
    normalisation: str = "imagenet"
    shrink: tuple[int, int] | None = None


_HOW: dict[str, tuple[Any, ...]] = {
    **{f"{network}-{size}": ("onnx", size, size) for network in ("sscd", "resnet", "onnx") for size in (128, 160, 288, 320)},
    **{f"{network}-288-gpu": ("integers", 288, 288) for network in ("sscd", "resnet")},
    "sscd-mixup-288": ("torchscript", 288, 288),
    "sscd-mixup-320": ("torchscript", 320, 320),
    "sscd-mixup-224-half": ("torchscript", 256, 224, "half"),
    "sscd-large-224-half": ("torchscript", 256, 224, "half"),
    "sscd-large-288": ("torchscript", 288, 288),
    # The sizes at which InvMM's official code shows SSCD samples: of pixel models, latent models, and Stable Diffusion.
    "sscd-large-32": ("torchscript", 32, 32),
    "sscd-large-256": ("torchscript", 256, 256),
    "sscd-large-320": ("torchscript", 320, 320),
}
PRESETS = {name: Preset(weights_name(name), *how) for name, how in _HOW.items()}


def preset_named(name: str) -> Preset:
    """The preset of any descriptor, by its name; see Audit.preset_of.

    >>> preset_named("sscd-160 at 32x48").shrink, preset_named("sscd-160").shrink
    ((32, 48), None)
    """
    base = without_shrinking(name)
    height, _, width = name.removeprefix(base).removeprefix(" at ").partition("x")
    preset = PRESETS.get(base) or Preset(ENCODER, "function" if ":" in base else "hub", FULL_SIZE, FULL_SIZE)
    return replace(preset, shrink=(int(height), int(width)) if height else None)


def layout_weights_of(preset: Preset, weights: Path) -> Path | None:
    """The weights of a preset, if the verifier can compare layouts by them.

    Its limits hold for the cells of a ResNet-50, and only our ONNX files give them.
    """
    return weights if preset.weights in (SSCD, RESNET) else None


def load_encoder(preset: Preset, weights: Path | str, threads: int = 1, device: str = "cpu") -> Encoder:
    """Load the network of a preset. Any number of threads may call it, and it takes smaller batches when memory is short.

    Args:
        preset: from PRESETS.
        weights: file whose hash the fetch stage has checked.
        threads: CPU threads of the ONNX backend.
        device: 'cpu' or 'cuda'; the ONNX backend runs on the CPU only.

    Raises:
        WeightsError: the file is damaged, or does not have the format of the preset.
    """
    if preset.backend == "onnx":
        with naming_bad_weights(weights, "an ONNX network", replacement_hint(preset.weights)):
            if preset.weights == OWN_ONNX:
                return halving(checked(load_onnx(weights, threads), "the network of --weights"))
            return halving(load_onnx(weights, threads, SMALL_IMAGES_PER_CALL if preset.resize <= SMALL_SIZE else 1))
    if preset.weights == ENCODER:
        network = load_other_encoder(Path(weights), device)
    elif preset.backend == "integers":
        network = _load_integers(weights, device)
    else:
        network = _load_torchscript(weights, preset, device)
    return in_turns(halving(network, images_on_cpu(preset.crop) if device == "cpu" else None))


def load_onnx(weights: Path | str, threads: int, per_call: int = 1) -> Encoder:
    """A network from an ONNX file, run by ONNX Runtime."""
    onnxruntime = import_onnxruntime()

    @cache
    def session(own_threads: int) -> Any:
        options = onnxruntime.SessionOptions()
        options.intra_op_num_threads, options.inter_op_num_threads = own_threads, 1
        options.add_session_config_entry("session.intra_op.allow_spinning", "0")  # decoders need the cores meanwhile
        return onnxruntime.InferenceSession(str(weights), options, providers=["CPUExecutionProvider"])

    name = session(1).get_inputs()[0].name

    def encode(images: np.ndarray) -> np.ndarray:
        # Larger images go one by one. A batch of them is no faster on a CPU, and a network that scales its activations
        # over the batch would make a descriptor depend on the other images.
        # One thread a call, if that keeps half of them busy: threads that share one wait for each other after every layer.
        calls = [images[first : first + per_call] for first in range(0, len(images), per_call)]
        network, at_once = (session(1), threads) if 0 < threads <= 2 * len(calls) else (session(threads), 1)
        if at_once == 1:  # a new thread would have to allocate the network's buffers again
            return np.concatenate([network.run(None, {name: batch})[0] for batch in calls])
        with ThreadPoolExecutor(at_once) as pool:
            return np.concatenate(list(pool.map(lambda batch: network.run(None, {name: batch})[0], calls)))

    return encode


def _load_integers(weights: Path | str, device: str) -> Encoder:
    import torch

    from .onnx_network import OnnxNetwork

    network = OnnxNetwork(weights).eval().to(device)

    def encode(images: np.ndarray) -> np.ndarray:
        with torch.inference_mode():
            return network(torch.from_numpy(images).to(device)).cpu().numpy()

    return encode


def _load_torchscript(weights: Path | str, preset: Preset, device: str) -> Encoder:
    import torch

    try:
        if hasattr(torch.jit, "load"):
            from torch.jit import load
        else:  # torch 2.16 has dropped the public name
            from torch.jit._serialization import load
    except ImportError as error:
        raise missing_name("torch.jit.load", f"loading the TorchScript file {weights}", "torch") from error
    torch.empty(0, device=device)  # a missing device fails here, and is not blamed on the file
    with naming_bad_weights(weights, "SSCD as a TorchScript file", replacement_hint(preset.weights)):
        network = load(str(weights), map_location=device).eval()
    moments = (IMAGENET_MEAN, IMAGENET_STD) if preset.normalisation == "imagenet" else (HALF, HALF)
    mean, std = (torch.from_numpy(values).to(device) for values in moments)

    def encode(images: np.ndarray) -> np.ndarray:
        with torch.inference_mode():
            scaled = (torch.from_numpy(np.require(images, requirements=["C", "W"])).to(device).float() / 255 - mean) / std
            return network(scaled.permute(0, 3, 1, 2)).float().cpu().numpy()

    return encode


def memoised(encode: Encoder, limit: int = 4096) -> Encoder:
    """An encoder that looks up the images that it saw before, as stills and the controls have many.

    Args:
        encode: its vector of an image must not depend on the others of the batch.
        limit: most vectors that are kept between calls, the newest.
    """
    known: OrderedDict[bytes, np.ndarray] = OrderedDict()

    def look_up(images: np.ndarray) -> np.ndarray:
        keys = [hashlib.sha256(image.tobytes()).digest() for image in images]
        found: dict[bytes, Any] = {key: known.get(key) for key in keys}  # another thread may drop them
        if new := {key: row for row, key in enumerate(keys) if found[key] is None}:
            found.update(zip(new, encode(images[list(new.values())])))
            known.update((key, found[key]) for key in new)
        while len(known) > limit:
            known.popitem(last=False)
        return np.stack([found[key] for key in keys])

    return look_up


def prepare_frames(frames: np.ndarray, preset: Preset) -> np.ndarray:
    """Resize and crop frames for a preset.

    Args:
        frames: uint8 [N, H, W, 3] RGB.

    Returns:
        uint8 [N, crop, crop, 3].
    """
    if preset.shrink and min(frames.shape[1] / preset.shrink[0], frames.shape[2] / preset.shrink[1]) > 1:
        frames = np.stack([np.asarray(Image.fromarray(frame).resize(preset.shrink[::-1])) for frame in frames])
    side, margin = preset.resize, (preset.resize - preset.crop) // 2
    size = (side, side)
    resized = np.stack([np.asarray(Image.fromarray(frame).resize(size, Image.Resampling.BILINEAR)) for frame in frames])
    return resized[:, margin : margin + preset.crop, margin : margin + preset.crop]


def resized(pictures: Sequence[np.ndarray], preset: Preset) -> np.ndarray:
    """Pictures of any sizes at the size to which a preset resizes frames, so that they can be described together.

    Args:
        pictures: uint8 [h, w, 3] each, at least one.

    Returns:
        uint8 [n, resize, resize, 3].
    """
    whole = replace(preset, crop=preset.resize)
    return np.concatenate([prepare_frames(picture[None], whole) for picture in pictures])


def describer(preset: Preset, weights: Path | str, threads: int = 1, device: str = "cpu") -> Describe:
    """Function that computes descriptors of pictures of any sizes.

    Args:
        weights, threads, device: see load_encoder.
    """
    encode = load_encoder(preset, weights, threads, device)

    def describe(pictures: Sequence[np.ndarray]) -> np.ndarray:
        return np.concatenate(list(describe_frames(resized(pictures, preset), encode, preset))).astype(np.float32)

    return describe


def describe_frames(frames: np.ndarray, encode: Encoder, preset: Preset, batch: int = 32) -> Iterator[np.ndarray]:
    """Descriptors of frames, batch by batch.

    Args:
        frames: uint8 [M, H, W, 3] RGB, memory-mapped or not.
        batch: frames read and described at once; the descriptors do not depend on it.

    Yields:
        float16 [n, d], unit norm.

    Raises:
        VidmemError: frames of another shape or type, or a descriptor that is zero or not finite.
    """
    if frames.dtype != np.uint8 or frames.ndim != 4 or frames.shape[3] != 3:
        raise VidmemError("uint8 [M, H, W, 3]", f"{frames.dtype} {frames.shape}", "describe_frames")
    for first in range(0, len(frames), batch):
        yield normalise(encode(prepare_frames(np.asarray(frames[first : first + batch]), preset))).astype(np.float16)


def normalise(vectors: np.ndarray) -> np.ndarray:
    """Scale the rows of float [N, d] to unit norm.

    Raises:
        VidmemError: a row is zero or not finite.
    """
    norms = np.linalg.norm(vectors.astype(np.float32), axis=1, keepdims=True)
    if not np.all(np.isfinite(norms)) or np.any(norms == 0):
        bad = int(np.flatnonzero(~np.isfinite(norms[:, 0]) | (norms[:, 0] == 0))[0])
        raise VidmemError("finite, non-zero descriptors", f"norm {norms[bad, 0]} in row {bad}", "normalise")
    return vectors.astype(np.float32) / norms
