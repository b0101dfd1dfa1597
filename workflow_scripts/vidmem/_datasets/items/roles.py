"""The roles of entries, and the reasons for which an entry gets one. Standard library only.

A stored item keeps its reason as the start of its problem, or as a mark. Those texts enter the digest of a shard.
"""

from __future__ import annotations

from collections.abc import Collection
from enum import StrEnum
from typing import NamedTuple

from .item import UNREAD

NO_FOOTAGE = "not one of"
FORKED = "macOS keeps attributes of a file in it"
HIDDEN = "a hidden file"
MASK = "the mask of another file"
LEFTOVER = "a frame that LeRobot left behind when it saved its episode"
PREVIEW = "the preview of"
STORED_TWICE = "stored twice"
SECOND_FORM = "a second form of"
SAVED_INPUT = "an input that a trainer saved beside its samples"
GIVEN = "the input of a sample"
OTHER_SIDE = "an array of another side"
REAL_BESIDE_SAMPLES = f"{OTHER_SIDE}: real images beside samples"
SAMPLES_BESIDE_REAL = f"{OTHER_SIDE}: samples beside real images"
TRAINING_BESIDE_TEST = f"{OTHER_SIDE}: training data beside test data"
"""How the problems of entries begin that are no items of their set."""
REPEATS = "repeats"
"""How the problem of an item begins that is listed twice."""
REGULARIZATION = "a regularization image"
"""Why a training image is set aside: a trainer shows it to preserve a class, and not to learn it."""

TEST_ARRAYS = "test_arrays"
TEST_TABLES = "test_tables"
NAMED_ARRAYS = "named_arrays"
NAMED_FILES = "named_files"
NAMED_MAPS = "named_maps"
INPUT_IMAGES = "input_images"
LATENT_SHAPES = "latent_shapes"
HIDDEN_ARRAYS = "hidden_arrays"
ASSUMED_PREVIEWS = "assumed_previews"
NO_PREVIEWS = "images_beside_videos"
"""Marks in Item.read_as. The gate learns from them why two audits read one folder differently."""


class Role(StrEnum):
    """What an entry is."""

    SAMPLE = "sample"
    TRAINING = "training item"
    HELD_OUT = "held out"
    REAL = "real data among samples"
    GIVEN = "given frame"
    SECOND_FORM = "second form"
    OTHER_DATA = "other data"
    NOT_READ = "NOT READ"


class Reason(NamedTuple):
    """Why entries have a role.

    Attributes:
        option: the option that changes the role; '' if none does.
        is_named: whether it may leave a copy out, so that the answer must name the entries.
    """

    role: Role
    words: str
    option: str = "--include"
    is_named: bool = False


BY_PROBLEM = {
    REAL_BESIDE_SAMPLES: Reason(Role.REAL, "named as real data", is_named=True),
    SAVED_INPUT: Reason(Role.REAL, "saved by a trainer as its input", is_named=True),
    GIVEN: Reason(Role.GIVEN, "the input of a sample", is_named=True),
    PREVIEW: Reason(Role.SECOND_FORM, "a frame of the video of the same name"),
    STORED_TWICE: Reason(Role.SECOND_FORM, "the same pixels as other items"),
    SECOND_FORM: Reason(Role.SECOND_FORM, "another sample again: in a grid, rescaled, interpolated or in part", is_named=True),
    LEFTOVER: Reason(Role.SECOND_FORM, "left behind by LeRobot when it saved an episode"),
    SAMPLES_BESIDE_REAL: Reason(Role.OTHER_DATA, "named as samples", is_named=True),
    TRAINING_BESIDE_TEST: Reason(Role.OTHER_DATA, "named as training data", is_named=True),
    HIDDEN: Reason(Role.OTHER_DATA, "hidden", is_named=True),
    MASK: Reason(Role.OTHER_DATA, "named as a mask, and with few colours", is_named=True),
    **dict.fromkeys((NO_FOOTAGE, FORKED), Reason(Role.OTHER_DATA, "no images or videos", "")),
}
SIDE_FILES = tuple(BY_PROBLEM)
"""These entries count neither as items nor against coverage."""
BY_MARK = {
    **dict.fromkeys((TEST_ARRAYS, TEST_TABLES), Reason(Role.HELD_OUT, "named as test data, beside training data")),
    HIDDEN_ARRAYS: BY_PROBLEM[HIDDEN],
    LATENT_SHAPES: Reason(Role.OTHER_DATA, "latents, by their shape", is_named=True),
    NAMED_MAPS: Reason(Role.OTHER_DATA, "named as masks, depth or other maps", is_named=True),
    ASSUMED_PREVIEWS: Reason(Role.SECOND_FORM, "taken for previews, as all opened images beside videos are", is_named=True),
}


def reason_of(problem: str, marks: Collection[str], usual: Role = Role.TRAINING) -> Reason:
    """The reason of a listed item, by its problem and its marks. `usual` is the role of what the set has."""
    if problem and not problem.startswith(SIDE_FILES):
        why = problem.removeprefix(f"{UNREAD}: ")
        return Reason(Role.NOT_READ, why, "--axes or --exclude" if why.startswith("an array of shape") else "--exclude")
    for mark in marks:
        if mark in BY_MARK:
            return BY_MARK[mark]
    if not problem:
        return Reason(usual, "images and videos", "--exclude")
    return next(reason for start, reason in BY_PROBLEM.items() if problem.startswith(start))


class Assigned(NamedTuple):
    """The role of an entry as fields of its items. Without a problem or a split, it is an item of its set."""

    problem: str = ""
    marks: tuple[str, ...] = ()
    split: str = ""
