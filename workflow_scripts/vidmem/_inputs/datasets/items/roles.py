"""The roles of entries, and the reasons for which an entry gets one. Standard library only.

A stored item keeps its reason as its problem, or as a mark. The text of a problem enters the digest of a shard.
"""

from __future__ import annotations

from collections.abc import Collection
from enum import StrEnum
from typing import NamedTuple

from ...._base.reasons import Code, Reason, code_of, codes_of, has_code
from .item import without_heading

NO_FOOTAGE = Reason(Code.NO_FOOTAGE, "not one of")
FORKED = Reason(Code.FILE_ATTRIBUTES, "macOS keeps attributes of a file in it")
HIDDEN = Reason(Code.HIDDEN, "a hidden file")
MASK = Reason(Code.MASK, "the mask of another file")
LEFTOVER = Reason(Code.LEFTOVER, "a frame that LeRobot left behind when it saved its episode")
PREVIEW = Reason(Code.PREVIEW, "the preview of")
STORED_TWICE = Reason(Code.STORED_TWICE, "stored twice")
SECOND_FORM = Reason(Code.SECOND_FORM, "a second form of")
SAVED_INPUT = Reason(Code.SAVED_INPUT, "an input that a trainer saved beside its samples")
GIVEN = Reason(Code.GIVEN, "the input of a sample")
REFERENCE = Reason(Code.REFERENCE, "a reference that the model is given")
_OTHER_SIDE = "an array of another side"
REAL_BESIDE_SAMPLES = Reason(Code.REAL_BESIDE_SAMPLES, f"{_OTHER_SIDE}: real images beside samples")
SAMPLES_BESIDE_REAL = Reason(Code.SAMPLES_BESIDE_REAL, f"{_OTHER_SIDE}: samples beside real images")
TRAINING_BESIDE_TEST = Reason(Code.TRAINING_BESIDE_TEST, f"{_OTHER_SIDE}: training data beside test data")
"""The problems of entries that are no items of their set, or how these problems begin."""
REPEATS = Reason(Code.REPEATED_ROW, "repeats")
"""How the problem of an item begins that is listed twice."""
REGULARIZATION = Reason(Code.REGULARIZATION, "a regularization image")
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
GUESSED = "guessed_roles"
"""Mark of an entry among the samples that only a guess from its name leaves out; see _base/set_aside.py."""
READS_GUESSED = "reads_guessed"
"""Key of a source of samples by which such entries are read, and hidden arrays, too. No configuration has it."""
LINKED = "linked_from_training"
"""Mark of a sample to which the training folder has a link."""
DOUBTFUL_NAMES = "doubtful_names"
"""Mark of a training item of which a part of the name says samples or test data."""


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


class Explanation(NamedTuple):
    """Why entries have a role, as the outputs say it of all such entries together.

    Attributes:
        option: the option that changes the role; '' if none does.
        is_named: whether it may leave a copy out, so that the answer must name the entries.
    """

    role: Role
    words: str
    option: str = "--include"
    is_named: bool = False


def _left_out(role: Role, code: Code, words: str, option: str = "--include", is_named: bool = True) -> Explanation:
    return Explanation(role, Reason(code, words), option, is_named)


_NO_FOOTAGE = _left_out(Role.OTHER_DATA, Code.NO_FOOTAGE, "no images or videos", "", is_named=False)
_LEFT_OUT = (
    _left_out(Role.REAL, Code.REAL_BESIDE_SAMPLES, "named as real data"),
    _left_out(Role.REAL, Code.SAVED_INPUT, "saved by a trainer as its input"),
    _left_out(Role.GIVEN, Code.GIVEN, "the input of a sample"),
    _left_out(Role.GIVEN, Code.REFERENCE, "a reference that a list names"),
    _left_out(Role.SECOND_FORM, Code.PREVIEW, "a frame of the video of the same name", is_named=False),
    _left_out(Role.SECOND_FORM, Code.STORED_TWICE, "the same pixels as other items", is_named=False),
    _left_out(Role.SECOND_FORM, Code.SECOND_FORM, "another sample again: in a grid, rescaled, interpolated or in part"),
    _left_out(Role.SECOND_FORM, Code.LEFTOVER, "left behind by LeRobot when it saved an episode", is_named=False),
    _left_out(Role.OTHER_DATA, Code.SAMPLES_BESIDE_REAL, "named as samples"),
    _left_out(Role.OTHER_DATA, Code.TRAINING_BESIDE_TEST, "named as training data"),
    _left_out(Role.OTHER_DATA, Code.HIDDEN, "hidden"),
    _left_out(Role.OTHER_DATA, Code.MASK, "named as a mask, and with few colours"),
    _NO_FOOTAGE,
)
_BY_CODE = {codes_of(explanation.words)[0]: explanation for explanation in _LEFT_OUT} | {Code.FILE_ATTRIBUTES: _NO_FOOTAGE}
SIDE_FILES = tuple(_BY_CODE)
"""The codes of entries that count neither as items nor against coverage."""
OTHER_SIDE = Code.REAL_BESIDE_SAMPLES, Code.SAMPLES_BESIDE_REAL, Code.TRAINING_BESIDE_TEST
"""The codes of entries whose names give them to another side of the audit."""
BY_MARK = {
    **dict.fromkeys((TEST_ARRAYS, TEST_TABLES), Explanation(Role.HELD_OUT, "named as test data, beside training data")),
    DOUBTFUL_NAMES: Explanation(Role.TRAINING, "perhaps samples or test data, by their names", "--include or --exclude"),
    LINKED: _left_out(Role.REAL, Code.REAL_BESIDE_SAMPLES, "training data, through a link in the training folder"),
    HIDDEN_ARRAYS: _BY_CODE[Code.HIDDEN],
    LATENT_SHAPES: _left_out(Role.OTHER_DATA, Code.LATENTS, "latents, by their shape"),
    NAMED_MAPS: _left_out(Role.OTHER_DATA, Code.MAPS, "named as masks, depth or other maps"),
    ASSUMED_PREVIEWS: _left_out(
        Role.SECOND_FORM, Code.ASSUMED_PREVIEW, "taken for previews, as all opened images beside videos are"
    ),
}


def explanation_of(problem: str, marks: Collection[str], usual: Role = Role.TRAINING) -> Explanation:
    """The role of a listed item and why it has it, by its problem and its marks. `usual` is the role of what the set has."""
    code = code_of(problem)
    if code and code not in SIDE_FILES:
        option = "--axes or --exclude" if has_code(problem, Code.ARRAY_SHAPE) else "--exclude"
        return Explanation(Role.NOT_READ, without_heading(problem), option)
    for mark in marks:
        if mark in BY_MARK:
            return BY_MARK[mark]
    return _BY_CODE[code] if code else Explanation(usual, "images and videos", "--exclude")


class Assigned(NamedTuple):
    """The role of an entry as fields of its items. Without a problem or a split, it is an item of its set."""

    problem: str = ""
    marks: tuple[str, ...] = ()
    split: str = ""
