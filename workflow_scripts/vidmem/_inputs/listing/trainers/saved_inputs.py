"""Find the real images and videos that a trainer saves beside its samples.

They are often training data, so each would count as a copy. Standard library only.

Special cases:
    * For finetrainers, the input and control images and videos are left out. For CogVideoX, the image with the name of a
      video is. The input image of either counts as the given first frame.
    * In wandb's folder, a file with the same hash at every step is left out, such as ControlNet's conditioning. This is
      recognized only from the second step on.
    * For the AnimateDiff family and VideoX-Fun, the training batch in `sanity_check/` is left out.
    * `--include` reads these files. `--sample-names none` does not.
"""

from __future__ import annotations

import posixpath
import re
from collections import defaultdict
from collections.abc import Iterable, Mapping

from ...datasets.items.item import IMAGE_SUFFIXES
from .conventions import FINETRAINERS, TENSORBOARD, WANDB, read_by_convention
from .name_parts import NameParts, without_suffix
from .other_trainers import OTHER_TRAINER
from .user_pattern import USER_PATTERN

FREELY_NAMED = (WANDB, TENSORBOARD, OTHER_TRAINER, USER_PATTERN)
"""Trainers under whose names any script may save any image."""
_VALIDATION_OF_COGVIDEOX = re.compile(r"(^|/)validation-\d+-\d+-[^/]*-[0-9a-f]{5}\.png$|(^|/)validation_res/[^/]*\.png$")
"""The trainer of CogVideoX saves the input image under the name of its video."""


def is_training_batch(path: str) -> bool:
    """Whether a file is of the first training batch, as the trainers of the AnimateDiff family and VideoX-Fun save it."""
    return "/sanity_check/" in f"/{path}"


def saved_inputs(parts: Mapping[str, NameParts]) -> set[str]:
    """The paths that are no output of the model, among the recognized files of a folder."""
    groups = defaultdict[tuple[str, str], dict[str, NameParts]](dict)
    for path, own in parts.items():
        groups[own.trainer, own.folder][path] = own
    inputs = {path for path, own in parts.items() if own.is_input}
    for (trainer, _), group in groups.items():
        if trainer == FINETRAINERS:
            inputs.update(_by_index(group))
        if trainer == WANDB:
            inputs.update(_by_hash(group))
    return inputs


def saved_first_frames(paths: Iterable[str]) -> dict[str, str]:
    """Path of a video of finetrainers or CogVideoX -> that of the image from which it was generated."""

    def stem(path: str) -> str:
        """The path without its index and its time. Prompts that begin alike share it."""
        return re.sub(r"((?:validation|final)-\d+-\d+)-\d-([^/]*?)(-\d{10})?$", r"\1-\2", without_suffix(path))

    parts = {
        path: read_by_convention(path)
        for path in paths
        if ("validation-" in path or "final-" in path) and without_suffix(path) != path
    }
    own = {path: one for path, one in parts.items() if one and one.trainer == FINETRAINERS}
    inputs = saved_inputs(own)
    latest = {}
    images = filter(_VALIDATION_OF_COGVIDEOX.search, own)
    frames = {video: image for image in images if (video := f"{without_suffix(image)}.mp4") in own}
    for path in sorted(own, key=lambda path: (own[path].time or 0, own[path].index or 0)):
        if path in inputs and own[path].index == 0:
            latest[stem(path)] = path
        elif path not in inputs and not _is_image(path) and stem(path) in latest:
            frames[path] = latest.pop(stem(path))
    return frames


def _is_image(path: str) -> bool:
    return posixpath.splitext(path)[1].lower() in IMAGE_SUFFIXES


def _by_index(parts: Mapping[str, NameParts]) -> list[str]:
    """In finetrainers, 0 is the input image and 1 the input video. Its control trainer adds a control image and video."""
    indices = {path: own.index for path, own in parts.items() if own.index is not None}
    first_output = 4 if 4 in indices.values() else 2
    inputs = [path for path, index in indices.items() if index < first_output]
    # Forks number their files in other ways. Outputs can be missing only while the first step is written.
    is_numbered_so = all(_is_image(path) == (indices[path] % 2 == 0) for path in inputs)
    lacks_outputs = len(inputs) == len(indices) and len({own.step for own in parts.values()}) > 1
    return inputs if is_numbered_so and not lacks_outputs else []


def _by_hash(parts: Mapping[str, NameParts]) -> list[str]:
    """The files that never change. The last step may lack some of them, because it may still be being written."""
    last_step = max(own.step or 0 for own in parts.values())
    earlier = {path: own for path, own in parts.items() if own.step != last_step}
    digests = {parts[path].digest for path in _never_changing(parts) + _never_changing(earlier)}
    return [path for path, own in parts.items() if own.digest in digests]


def _never_changing(parts: Mapping[str, NameParts]) -> list[str]:
    """Diffusers' ControlNet examples log the conditioning under the key of the samples. Its hash is the same at every step."""
    steps = defaultdict[str, set[int | None]](set)
    for own in parts.values():
        steps[own.digest].add(own.step)
    # Other keys, such as the final test, may repeat the samples of the last step.
    n_steps = len({own.step for own in parts.values()})
    is_one_key_repeated = len({(own.prompt, own.step) for own in parts.values()}) > len({own.prompt for own in parts.values()})
    constant = [path for path, own in parts.items() if len(steps[own.digest]) == n_steps]
    has_output_at_each_step = len({own.step for own in parts.values() if len(steps[own.digest]) < n_steps}) == n_steps
    return constant if is_one_key_repeated and has_output_at_each_step else []
