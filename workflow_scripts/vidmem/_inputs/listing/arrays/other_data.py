"""Which arrays are known to hold no images. Every other array is read, or named as not read.

Special cases:
    * The values decide, so an array named `features` is read if it shows images.
    * Weights and optimizer states are ignored if the file marks them as parameters, or if they have keys such as
      `conv.weight` and `state/0/exp_avg`.
    * Labels, embeddings, FID statistics and noise are ignored because they are too small for an image, or because
      neighbouring values are unrelated.
    * Random states are known by the layout of `torch.get_rng_state()`. A noise schedule is one row that only rises or falls.
    * Masks, depth and flow are ignored if they have such a name and show no colour images. The inventory lists grey images
      with such a name. Among samples, these count as not read.
    * Latents have 4, 8, 12, 16, 32, 48 or 128 channels. They must be named as latents, as a cache, as `vae/`, or after an
      image or a video. In real data, `[N, C, T, H, W]` with 8 or more channels needs no such name, nor do FastVideo's tables.
    * A single image with the name of an image file is ignored if it lies among training data, or shows the same as that file.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable
from itertools import pairwise
from typing import NamedTuple

import numpy as np

from ...datasets.arrays.containers.stored import StoredArray, copied
from ...datasets.arrays.layout import SIDE, USUAL_ROWS, Layout, layout_of, shows_pictures
from ...datasets.arrays.neighbours import correlation, is_smooth, lines_along, numbers, share_edges
from ...datasets.formats.embedded import shows_images
from ..roles.vocabulary import LATENTS, MASKS, OTHER_DATA
from .hints import CACHE_FOLDER, PARAMETER, SET_OF_IMAGES, file_words, folder_words, suggests_images, words_of

SMALLEST_SIDE = 8
"""An array with sides of so many values may hold images, although those below SIDE are not read."""
LATENT_CHANNELS = frozenset({4, 8, 12, 16, 32, 48, 128})
"""Numbers of channels that the autoencoders of diffusion models have."""
LATENT_SCALE = 7
"""An image is more than so many times as wide as its latents."""
MOST_CLASSES = 32
"""A mask or a table of labels has at most so many distinct values where it is looked at."""
FEWEST_LAYERS = 4
"""Fewer pairs of a matrix and a vector may be the splits of a data set, with their labels."""
RANDOM_STATE = np.dtype([("seed", "<u8"), ("left", "<i4"), ("seeded", "<i4"), ("words", "<u8", 625), ("normal", "V40")])
"""The 5,056 bytes of torch.get_rng_state(): a Mersenne Twister, whose position and words of 32 bits are stored in 64."""


class Setting(NamedTuple):
    """What is known of an array beside its content.

    Attributes:
        file: relative path of its file.
        has_weights: whether that file has the weights of a network.
        namesake: gives uint8 [H, W, 3] of the image or video whose name the file has; None without such a file.
        of_samples: whether the file lies among samples, and not among real data.
        is_beside_image: whether its namesake is an image, and no video.
        shares_stem: whether an image or a video in any folder has its name.
    """

    file: str
    has_weights: bool
    namesake: Callable[[], np.ndarray | None] | None
    of_samples: bool
    is_beside_image: bool = False
    shares_stem: bool = False


def is_weight(key: str, stored: StoredArray) -> bool:
    """Whether an array belongs to a network or an optimizer. The filters of a patch embedding would pass for images."""
    is_kernel = len(stored.shape) == 4 and stored.shape[2:] == (3, 3)  # the only sign in a bare list of weights
    if SET_OF_IMAGES.fullmatch(key):
        return False
    return (
        stored.is_parameter
        or is_kernel
        or (bool(PARAMETER.search(key)) and not ({".", "/"}.isdisjoint(key) and _has_pixels(stored)))
    )


def _has_pixels(stored: StoredArray) -> bool:
    """Filters may be smooth, but are small numbers around 0."""
    layout = layout_of(stored.shape, stored.dtype) if len(stored.shape) > 2 else None
    if layout is None or not shows_pictures(stored.read(), layout):
        return False
    values = lines_along(stored.read(), -1)
    return bool(values.min() >= 0 or values.std() > 0.25)


def has_layers(arrays: Iterable[StoredArray]) -> bool:
    """Whether matrices are followed by their biases, which is the only sign in a bare list of a transformer's weights."""
    shapes = (stored.shape for stored in arrays if stored.dtype.kind == "f")
    return sum(len(matrix) == 2 and bias == matrix[:1] for matrix, bias in pairwise(shapes)) >= FEWEST_LAYERS


def has_plausible_size(stored: StoredArray) -> bool:
    """Whether an array has room for an image: in two neighbouring axes, in a flat row, or in a run of bytes."""
    shape = [size for size in stored.shape if size != 1]
    if math.prod(shape) < SIDE**2:
        return False
    if len(shape) == 1:
        is_row = stored.shape == (1, math.isqrt(shape[0]) ** 2)
        has_rows = stored.dtype.kind == "f" and any(shape[0] % length == 0 for length in USUAL_ROWS)
        return stored.dtype == np.uint8 or shape[0] in USUAL_ROWS or is_row or has_rows
    side = SIDE if len(shape) == 2 else SMALLEST_SIDE
    has_flat_rows = shape[-1] >= SIDE**2 or (len(shape) == 3 and shape[1] >= SIDE**2 and shape[2] == 3)
    return has_flat_rows or any(min(pair) >= side for pair in pairwise(shape))


def is_other_data(key: str, stored: StoredArray, layout: Layout | None, setting: Setting) -> bool:
    """Whether an array of a plausible size has labels, masks, embeddings, statistics, noise or latents.

    A name or a place that suggests so counts only if the values do not show images.
    """
    if _is_random_state(stored) or _is_schedule(stored):
        return True
    if setting.is_beside_image and _is_batch_of_other_channels(stored):
        setting = setting._replace(namesake=None)  # the image is its preview
    words = file_words(key) | words_of(key.rpartition("/")[0])
    if CACHE_FOLDER.search(setting.file) or not (suggests_images(key) or suggests_images(setting.file)):
        words |= file_words(setting.file) | folder_words(setting.file)
    is_sidecar = setting.namesake is not None and not setting.of_samples
    is_suggested = bool(words & OTHER_DATA) or (setting.has_weights and not suggests_images(key))
    if stored.dtype.kind not in "buif":
        return is_suggested
    if is_suggested and setting.namesake and key.startswith("latents_"):  # musubi-tuner adds channels for masks
        return True
    if _is_latent(stored, layout, words, setting) or _is_output_of_vae(stored, layout, key, setting):
        return True
    if layout is None or layout.axes == "HW":
        return is_suggested or is_sidecar or _is_noise(stored, layout) or _repeats_namesake(stored, layout, setting)
    if words & MASKS and has_classes(stored):
        return True
    if is_suggested and layout.size("C") == 1 and _is_map(words, layout):
        return True
    if is_suggested or (setting.namesake is not None and layout.size("N") * layout.size("T") == 1):
        return not shows_pictures(stored.read(), layout) or _repeats_namesake(stored, layout, setting)
    return _is_noise(stored, layout)


def rests_on_name(key: str, stored: StoredArray, layout: Layout | None, setting: Setting) -> bool:
    """Whether other data shows images, and would be read under a plain name."""
    if layout is None or not shows_pictures(stored.read(), layout):
        return False
    is_named_latent = words_of(f"{setting.file} {key}") & (LATENTS | {"vae", "mean"})
    if is_named_latent and (_has_latent_channels(stored) or key.startswith("latents_")) and _has_latent_values(stored):
        return False
    return not is_other_data("", stored, layout, setting._replace(file=""))


def has_latent_shape(stored: StoredArray, layout: Layout | None, setting: Setting) -> bool:
    """Whether an array has the latents of other items, whatever it is called. Among samples, they may be undecoded ones."""
    if len(stored.shape) < 3 or not _has_latent_channels(stored):
        return False
    is_of_videos = len(stored.shape) == 5 and layout is None and stored.shape[-1] > 4
    if is_of_videos and setting.shares_stem and stored.shape[0] == 1:
        return bool(lines_along(stored.read(), -1).min() < -1)
    if setting.of_samples or not _has_latent_values(stored):
        return False
    if setting.shares_stem:
        return layout is None or "C" not in layout.axes or stored.shape[0] == 1
    return is_of_videos and stored.shape[1] > 4  # volumes of four MRI contrasts have such values, too


def _is_random_state(stored: StoredArray) -> bool:
    """Whether an array has states of torch's random generator, such as one for each rank. Their zeros make them smooth."""
    if stored.dtype != np.uint8 or stored.shape[-1] % RANDOM_STATE.itemsize:
        return False
    row = stored.read()[(0,) * (len(stored.shape) - 1)]
    (state,) = np.frombuffer(copied(row[: RANDOM_STATE.itemsize]).tobytes(), RANDOM_STATE)
    return bool(state["seeded"] == 1 and state["words"].max() < 2**32)


def _is_schedule(stored: StoredArray) -> bool:
    """Whether an array is one row that only rises or only falls, as noise levels do."""
    if stored.dtype.kind != "f" or stored.shape[-1] != math.prod(stored.shape):
        return False
    steps = np.diff(lines_along(stored.read(), -1))
    return bool((steps > 0).all() or (steps < 0).all())


def _is_batch_of_other_channels(stored: StoredArray) -> bool:
    """Whether an array has several items of two or four channels, which are not the flow or the latents of one image."""
    shape = stored.shape
    return math.prod(shape[:-3]) > 1 and bool({2, 4} & {shape[-3], shape[-1]})


def has_classes(stored: StoredArray) -> bool:
    """Whether an array has as few distinct values as masks and labels do."""
    return len(np.unique(lines_along(stored.read(), -1))) <= MOST_CLASSES


def _is_map(words: set[str], layout: Layout) -> bool:
    """Whether one smooth channel under a name of other data is a soft mask, a depth map or a table of positions."""
    is_oblong = max(layout.size("H"), layout.size("W")) > 2 * min(layout.size("H"), layout.size("W"))
    return bool(words & {"mask", "depth", "attention", "attn"}) or layout.size("N") * layout.size("T") == 1 or is_oblong


def _has_latent_channels(stored: StoredArray) -> bool:
    return stored.dtype.kind == "f" and not LATENT_CHANNELS.isdisjoint(stored.shape[-4:-2])


def _is_latent(stored: StoredArray, layout: Layout | None, words: set[str], setting: Setting) -> bool:
    """Latents are smooth, too, so a name or a much larger image must speak for them."""
    if not _has_latent_channels(stored):
        return False
    is_sidecar = setting.namesake is not None and not setting.of_samples
    is_suggested = bool(words & LATENTS) or {"mean", "std"} <= words or is_sidecar
    may_fill_sheet = math.prod(stored.shape[:-2]) >= LATENT_SCALE**2
    if not is_suggested and not may_fill_sheet and setting.namesake and (image := setting.namesake()) is not None:
        is_suggested = min(image.shape[:2]) > LATENT_SCALE * min(stored.shape[-2:])
    if not is_suggested or layout is None:
        return is_suggested
    if "C" not in layout.axes and (words & {"latent", "cache"} or not shows_pictures(stored.read(), layout)):
        return True
    return _has_latent_values(stored)


def _is_output_of_vae(stored: StoredArray, layout: Layout | None, key: str, setting: Setting) -> bool:
    """Whether an array in a folder such as vae/ has latents. That may also name the model that made a batch of images."""
    if "vae" not in words_of(setting.file.rpartition("/")[0]) or suggests_images(setting.file) or suggests_images(key):
        return False
    has_image_channels = layout and "C" in layout.axes and (layout.axes[0], stored.shape[0]) != ("C", 1)  # no batch of one
    if has_image_channels or not _has_latent_channels(stored):
        return False
    may_be_grey_samples = setting.of_samples and len(stored.shape) == 3 and not share_edges(stored.read())
    return not may_be_grey_samples and _has_latent_values(stored)


def _has_latent_values(stored: StoredArray) -> bool:
    """Latents may have the shape of a batch of images, but not its values."""
    return bool(np.quantile(lines_along(stored.read(), -1), 0.01) < -1.25)


def _is_noise(stored: StoredArray, layout: Layout | None) -> bool:
    """Whether unrelated neighbours show labels, embeddings or random latents. The usual shapes of images outweigh them."""
    shape = stored.shape
    is_table = sum(size > 1 for size in shape) <= 2 and (layout is None or layout.shape != shape)
    if layout and layout.shape == shape and (len(shape) > 3 or layout.size("C") > 1) and "C" in layout.axes:
        return False
    array = stored.read()
    if stored.dtype == np.uint8 and max(shape) == math.prod(shape):
        values = lines_along(array.reshape(-1), 0)
        is_sorted = bool((np.diff(values) >= 0).all())
        is_encoded = shows_images(copied(array.reshape(-1)[:64]).tobytes())
        return not is_encoded and (is_sorted or has_classes(stored) or not is_smooth(array.reshape(-1), 0))
    if layout and shows_pictures(array, layout):
        return False
    if layout is None and any(is_smooth(array, axis) for axis in _possible_rows(shape)):
        return False
    if is_table:
        return stored.dtype != np.uint8 or (layout is None and has_classes(stored))
    is_tokens = len(shape) == 3 and shape[1] != shape[2]
    is_signed = stored.dtype.kind == "f" and lines_along(array, -1).min() < 0
    is_empty_prompt = is_tokens and stored.dtype.kind == "f" and shape[0] == 1 and not lines_along(array, -1).any()
    return bool(is_tokens and is_signed) or is_empty_prompt or _has_latent_channels(stored)


def _possible_rows(shape: tuple[int, ...]) -> list[int]:
    """The axes along which pixels may lie side by side. Others may be smooth in embeddings, too, as time is."""
    long = [axis for axis, size in enumerate(shape) if size >= SMALLEST_SIDE]
    return [axis for axis in long if axis == long[-1] or shape[axis] in USUAL_ROWS or shape.count(shape[axis]) > 1]


def _repeats_namesake(stored: StoredArray, layout: Layout | None, setting: Setting) -> bool:
    """Whether an array is one image that belongs to the file of its name: its pixels, or among real data a map of it."""
    if setting.namesake is None or layout is None or layout.size("N") * layout.size("T") > 1:
        return False
    if not setting.of_samples:
        return True
    if (namesake := setting.namesake()) is None:
        return False
    import cv2

    images = (numbers(layout.frame(stored.read(), 0)), namesake)
    small = [cv2.resize(image[..., :3].mean(axis=2), (SIDE, SIDE), interpolation=cv2.INTER_AREA) for image in images]
    return bool(small[1].std()) and correlation(*small) > 0.95
