"""What the name of a file or of an array suggests that it holds. Standard library only.

A name is only a hint: `features` has the images of some data sets. other_data.py weighs it against the values.
"""

from __future__ import annotations

import posixpath
import re

from ..roles.vocabulary import IMAGES, OTHER_DATA, WEIGHTS

PARAMETER = re.compile(
    r"(weight|bias|kernel|running_(mean|var))$|(^|/)(\w*state_dict|optimizer\w*|shadow_params|state/\d+)/|\.weight[./_]"
    r"|^(lora_(unet|te\d?|transformer)|lycoris)_\w+\.|\.(lokr|hada|oft)_"
)
"""Keys of a network's weights and of an optimizer's state."""
WEIGHT_ENDINGS = (".ckpt", ".safetensors", ".pth", ".pth.tar", ".pt.tar", ".keras", ".onnx", ".onnx_data", ".gguf")
CACHE_FOLDER = re.compile(r"(^|/)(([^/]*[-_])?(caches?|latents)|cache[-_][^/]*|latent)/", re.I)
"""Folders in which trainers keep what they have computed of the training data."""
WEIGHT_SHARD = re.compile(r"(/d/[0-9a-f]{32}|\.distcp|\.weight/\w+\.pt)$")
"""Where Orbax, torch.distributed and DeepSpeed keep parts of a network without their keys."""
NUMBERED_CHECKPOINT = re.compile(r"(^|/)(checkpoint|ckpt|weight|model)s?/\d+\.(pt|pkl|bin)$")
"""Weights that are named only by their step, as those of DiT are."""
SET_OF_IMAGES = re.compile(r"(samples|images|imgs|generated)[^./]*", re.I)
"""A whole key, or a name without its ending, that no layer of a network and no annotation of one image has."""
ASIDE = re.compile(
    r"[-_ ](with|and|no|without)[-_ ].*|(?<=s)[-_]labels|(label|depth|attn|noise|sigma|eps|id|index|timestep)[-_=]?\d+", re.I
)
"""What the name of a file of images says of their company or their settings, as in samples_with_labels and samples_depth12."""
ADAPTER = re.compile(r"(image|video)[-_]lora[^/]*\.safetensors$", re.I)
"""The LoRA of a model such as Qwen-Image or HunyuanVideo."""
CLASS_FOLDER = re.compile(r"label[-_=]?\d+", re.I)
QUALIFIERS = frozenset("train val test gt map npy vae optical".split())
"""Words that do not change what a folder is said to hold."""


def words_of(name: str) -> set[str]:
    """The words of a path or a key, in small letters and without a final s.

    >>> sorted(words_of("run1/textEmbeds_denoised"))
    ['denoised', 'embed', 'run', 'text']
    """
    return {word.lower().removesuffix("s") for word in re.findall(r"[A-Z]?[a-z]+|[A-Z]+", name)}


def file_words(path: str) -> set[str]:
    """The words of a file's name, without its folders, that say what it holds."""
    name = posixpath.basename(path)
    aside = ASIDE.search(name)
    is_of_images = aside and words_of(name[: aside.start()]) & IMAGES
    return words_of(ASIDE.sub("_", name) if is_of_images else name)


def folder_words(path: str) -> set[str]:
    """The words of a file's folders that name other data. Beside other words, a singular names a method or a run.

    >>> sorted(folder_words("latent-diffusion/label_3/imagenet_features/depth/0.npy"))
    ['depth', 'feature']
    """
    found = set()
    for folder in path.split("/")[:-1]:
        words = set() if CLASS_FOLDER.fullmatch(folder) else words_of(folder) - QUALIFIERS
        is_plain = words <= OTHER_DATA or words & {"cache", "cached", "precomputed"}
        found |= {word for word in words & OTHER_DATA if is_plain or f"{word}s" in folder.lower()}
    return found


def suggests_images(name: str) -> bool:
    """Whether the name of a file, without its folders, speaks of images and of no other data."""
    words = file_words(name)
    return bool(words & IMAGES) and not words & OTHER_DATA and not ADAPTER.search(name)


def suggests_other_data(name: str) -> bool:
    """Whether a file whose content is not known holds weights, latents or the like by its relative path.

    >>> [suggests_other_data(name) for name in ("optimizer.bin", "cat.safetensors", "samples_ema.pth", "out.pt")]
    [True, True, False, False]
    """
    if CACHE_FOLDER.search(name) or WEIGHT_SHARD.search(name) or NUMBERED_CHECKPOINT.search(name):
        return True
    words = file_words(name)
    if name.lower().endswith((".npy", ".npz")):  # hardly anybody saves weights so, and samples are named after their model
        return not words & IMAGES and bool(words & OTHER_DATA)
    return not suggests_images(name) and (name.lower().endswith(WEIGHT_ENDINGS) or bool(words & (WEIGHTS | OTHER_DATA)))


def is_damaged_other_data(name: str, start: bytes) -> bool:
    """The same for a damaged file of arrays, such as weights that are being written. Its first keys count, not its ending."""
    if re.search(rb"weight|lora_|state_dict|ss_[a-z]|modelspec", start) and not suggests_images(name):
        return True
    return suggests_other_data(re.sub(r"\.(safetensors|pth)$", "", name))
