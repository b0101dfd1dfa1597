"""The references that lists name: the control videos or source images that a model is given, and does not learn to make.

Standard library only, except for Parquet and workbooks.

Special cases:
    * A column names references if it has a word such as `reference`, `ref`, `control` or `conditioning`. The list must also
      have a column of targets, such as `video`, `image`, `media_path` or `file_name`. A cell may have several paths.
    * `source`, `input` and `original` count only beside `target`, `output` or `edited`. In training data, `file_name` and
      `image` count beside the last two, as in the example of Flux Kontext.
    * In a Parquet file with the images themselves, such a column is no training data. No sample is compared with it.
    * A path of another machine counts by its longest end that lies beside the list.
    * A reference stays training data if any list names it as a target, or if it has a caption file of its own.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import lru_cache
from pathlib import Path
from typing import NamedTuple

from ...._base.lists.list_columns import find_columns
from ...._base.machine.faults import suppress_file_faults
from ....errors import VidmemError
from ...video.files import state_of
from ..roles.vocabulary import FOOTAGE
from .caption_lists import ENDINGS, FILES, MOST, PATH_LISTS, text_of

REFERENCES = "references"
"""A key that an audit adds to its sources and models if a list names references: each list -> the folder of its files."""
REFERENCE_WORDS = frozenset("reference ref control controlnet cond condition conditioning kontext hint guide vace".split())
INPUT_WORDS = frozenset("source src input original".split())
"""Alone, these may as well name the footage from which a target was cut."""
OUTPUT_WORDS = frozenset("output edited".split())
TARGET_WORDS = OUTPUT_WORDS | {"target", "tgt"}
MEDIA_WORDS = frozenset("image img video media path file name filename".split())
"""With any further word, as in `output_mask` or `edited_from`, a column need not name what the model is to make."""
PROBED_ROWS = 1000
"""If a column such as `target` names no file in so many rows, it has labels, and the rest is not read."""
LARGEST_LIST = 2**27
"""Bytes of a list up to which it is searched for references."""


class Example(NamedTuple):
    """A row of a list: the files that the model is to make or has made, and those that it is given for them."""

    targets: tuple[str, ...]
    references: tuple[str, ...]


def lists_among(files: Iterable[Path]) -> list[Path]:
    """The files that may be lists of several examples, the outermost first. `cat.json` beside `cat.mp4` is none."""
    files = list(files)
    lists = [path for path in files if path.suffix.lower() in ENDINGS or path.name.lower() in PATH_LISTS]
    stems = {path.with_suffix("") for path in files if path.suffix.lower() in FOOTAGE} if lists else set()
    return sorted((path for path in lists if path.with_suffix("") not in stems), key=lambda path: (len(path.parts), path))[
        :MOST
    ]


def names_references(path: Path, of_samples: bool = False) -> bool:
    """Whether a row of a list has a target and a reference. Their files are not looked for."""
    return bool(_stated_examples(path, of_samples, needs_references=True))


def examples_of(path: Path, root: Path, of_samples: bool = False) -> Iterator[Example]:
    """The rows of a list whose targets exist, with the resolved paths of their existing files; none for any other file.

    Args:
        root: what root_of_list gives.
    """

    def places(stated: str) -> Iterator[Path]:
        yield path.parent / stated
        yield root / stated
        parts = stated.split("/")
        yield from (path.parent.joinpath(*parts[start:]) for start in range(1, len(parts)))

    def found(names: Sequence[str]) -> tuple[str, ...]:
        files = (next(filter(os.path.isfile, places(name)), None) for name in names)
        return tuple(os.path.realpath(file) for file in files if file)

    for stated in _stated_examples(path, of_samples, needs_references=False):
        if targets := found(stated.targets):
            yield Example(targets, found(stated.references))


def given_in_training(lists: Mapping[str, str]) -> dict[str, set[str]]:
    """Resolved path of each file that the lists of the key REFERENCES name only as a reference -> those of its targets."""
    examples = [example for path, root in lists.items() for example in examples_of(Path(path), Path(root))]
    targets = {target for example in examples for target in example.targets}
    target_stems = {os.path.splitext(target)[0] for target in targets}
    given: dict[str, set[str]] = {}
    for example in examples:
        for reference in example.references:
            stem = os.path.splitext(reference)[0]
            has_caption = stem not in target_stems and os.path.isfile(f"{stem}.txt")
            if reference not in targets and not has_caption:
                given.setdefault(reference, set()).update(example.targets)
    return given


def given_columns(names: Sequence[str]) -> list[str]:
    """The references among the columns of images or videos in one table.

    >>> given_columns(["image", "conditioning_image"]), given_columns(["input_image", "edited_image"]), given_columns(["ref"])
    (['conditioning_image'], ['input_image'], [])
    """
    references = _columns_with(names, REFERENCE_WORDS)
    if outputs := _output_columns(names, TARGET_WORDS):
        return references + _columns_with(names, INPUT_WORDS, but=[*references, *outputs])
    return references if _plain_columns(names) else []


def _stated_examples(path: Path, of_samples: bool, needs_references: bool) -> list[Example]:
    with suppress_file_faults(OSError, ValueError):
        if os.path.getsize(path) <= LARGEST_LIST:
            return _read(os.path.abspath(path), state_of(path), of_samples, needs_references)
    return []


@lru_cache(maxsize=2 * MOST)
def _read(file: str, state: tuple[int, ...], of_samples: bool, needs_references: bool) -> list[Example]:
    """The rows of a list with the paths as they are written. With `needs_references`, only the first row that has some."""
    from ...._base.lists.list_files import open_list, own_reader

    path = Path(file)
    if path.name.lower() in PATH_LISTS:
        return [] if needs_references else [Example(_paths_in([line]), ()) for line in text_of(path).splitlines()]
    with suppress(VidmemError):  # a side file of some tool
        names, read = open_list(path, reader=own_reader(path))
        files, references = _plain_columns(names), _columns_with(names, REFERENCE_WORDS)
        outputs = _output_columns(names, OUTPUT_WORDS if of_samples else TARGET_WORDS)
        inputs = _columns_with(names, INPUT_WORDS, but=[*references, *outputs])
        if not (files or outputs) or (needs_references and not (references or outputs)):
            return []
        made = _columns_with(outputs, OUTPUT_WORDS)
        examples: list[Example] = []
        may_have_references = bool(references)
        for _, row in read([*files, *references, *outputs, *inputs]):
            if any(isinstance(row.get(name), bytes | dict) for name in (*files, *outputs)):
                return []  # a table with the images themselves
            own = _paths_in(map(row.get, files))
            given = _paths_in(map(row.get, references))
            if targets := _paths_in(map(row.get, outputs)):
                given += _paths_in(map(row.get, inputs))
                may_have_references = True
            if needs_references and not may_have_references and len(examples) >= PROBED_ROWS:
                break
            if not of_samples and _paths_in(map(row.get, made)):
                example = Example(targets, given + own)
            else:
                example = Example(targets + own, given)
            if needs_references and all(example):
                return [example]
            examples.append(example)
        return [] if needs_references else examples
    return []


def _plain_columns(names: Sequence[str]) -> list[str]:
    """The columns that name a file and say nothing of its role."""
    return [name for name in names if find_columns([name], [FILES])]


def _output_columns(names: Sequence[str], words: frozenset[str]) -> list[str]:
    """The columns whose names have one of some words, and otherwise only MEDIA_WORDS."""
    return [name for name in _columns_with(names, words) if _words_of(name) <= words | MEDIA_WORDS]


def _columns_with(names: Sequence[str], words: frozenset[str], but: Sequence[str] = ()) -> list[str]:
    """The columns whose names have one of some words.

    >>> _columns_with(["control_path_0", "refImages", "preferred", "video"], REFERENCE_WORDS)
    ['control_path_0', 'refImages']
    """
    return [name for name in names if name not in but and _words_of(name) & words]


def _words_of(name: str) -> set[str]:
    return {word.lower().removesuffix("s") for word in re.findall(r"[A-Z]?[a-z]+|[A-Z]+", name)}


def _paths_in(cells: Iterable[object]) -> tuple[str, ...]:
    """The paths of images and videos in some cells, with forward slashes."""
    values = (value for cell in cells for value in (cell if isinstance(cell, list) else [cell]))
    paths = (value.strip().replace("\\", "/") for value in values if isinstance(value, str))
    return tuple(path for path in paths if path.lower().endswith(FOOTAGE) and "\0" not in path)
