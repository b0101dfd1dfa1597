"""The inputs of samples: the images or videos that a model was given to start from, and the images to end on.

A folder of samples names them in its metadata, or the key `first_frames` names a folder of them.
This module uses the standard library only, until a file has to be opened.

Special cases:
    * The table that names the inputs is `metadata.csv`, `.tsv`, `.jsonl`, `.json`, `.parquet` or `.xlsx`. It may lie at any
      depth, but not inside an archive. Its paths are relative to it.
    * The column `input` may also have a name such as `input_image`, `first_frame`, `start_image`, `init_image` or
      `conditioning_image`, with or without `_path` or `_file_name`. The column `last_frame` may have one such as `last_image`
      or `end_image`.
    * The columns `image`, `img`, `source_image`, `reference_image` and `ref_image` may mean something else. They count only
      where they name one readable file. If `image` or `img` names an image beside its video, the video must start with it.
    * An input that is not at its path is looked up by name in the folder of first frames.
    * If a row's sample is not at its path, the row applies to a sample of the same name. It does not if their folders differ,
      as `step500/` and `step250/` do.
    * An input in the folder of samples is no sample, unless the table gives it an input of its own. `--include` makes an
      image beside a video a sample.
    * The run stops before its first job if an input cannot be read, or if no sample fits the folder of first frames. A
      missing last frame is only noted in the sample's reason.
"""

from __future__ import annotations

import os
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path, PurePosixPath
from typing import Any, NamedTuple

from ...._base.lists.list_columns import find_columns
from ...._base.lists.list_faults import each_made
from ...._base.where import InFile
from ....errors import VidmemError
from ...datasets.items.guesses import Guesses
from ...datasets.items.item import IMAGE_SUFFIXES, VIDEO_SUFFIXES, Item, Place
from ...datasets.sample_provenance import INPUT, LAST_INPUT
from ..folders.caption_lists import ENDINGS, FILES, key_of
from ..folders.job_images import images_named_as_videos, images_of_jobs, starts_with
from ..folders.named_files import walk_source
from ..folders.tree import is_hidden, matcher
from ..trainers.saved_inputs import saved_first_frames
from .first_frames import OPTION, FirstFrames, folder_of_first_frames

SAMPLE_COLUMN = f"file_name|video_file_name|video|video_path|video_file|path|filename|file|output|output_path|{FILES}"
"""Names of the column of the samples. Those of videos come first, because a column `image` beside them has the inputs."""
AMBIGUOUS_NAMES = ("source_image", "reference_image", "ref_image", "image", "img")
"""Columns that tools also use for other things. They name an input only where they lead to one readable file."""
INPUT_NAMES = (
    "input", "input_image", "input_video", "input_frame", "first_frame", "first_frame_image", "start_frame", "start_image",
    "init_image", "conditioning_image", "condition_image", "cond_image", "conditioning_frame", *AMBIGUOUS_NAMES,
)  # fmt: skip
INPUT_COLUMNS = [name + ending for name in INPUT_NAMES for ending in ("", "_path", "_file", "_file_name")]
"""Names of the columns of inputs. In each row, the first one that is filled counts."""
LAST_NAMES = (
    "last_input",
    "last_frame",
    "last_frame_image",
    "last_image",
    "end_frame",
    "end_image",
    "final_frame",
    "tail_image",
)
LAST_COLUMNS = [name + ending for name in LAST_NAMES for ending in ("", "_path", "_file", "_file_name")]
"""The same for the image that a sample ends on."""
LAST_FRAMES = "last_frames"
"""Mark in Item.read_as of a sample with a LAST_INPUT."""


class _Row(NamedTuple):
    """A row of a metadata list: the list, the line, and the sample and its input as they are written there."""

    file: Path
    line: int
    sample: str
    given: str
    is_explicit: bool  # whether its column can only mean an input
    key: str  # INPUT or LAST_INPUT
    may_name_output: bool  # whether its column only says 'image'

    @property
    def where(self) -> str:
        return InFile(self.file, f"line {self.line}")

    def may_mean(self, sample: Path) -> bool:
        """Whether a row whose own file is absent may mean a sample of the same name. Their folders must not contradict."""
        if not sample.is_relative_to(self.file.parent):
            return False
        stated = Path(self.sample).parent
        if stated.parts and os.path.isdir(self.file.parent / stated) and not stated.is_absolute():
            return os.path.realpath(self.file.parent / stated) == os.path.realpath(sample.parent)
        actual = sample.parent.relative_to(self.file.parent)
        return all(key_of(one) == key_of(other) for one, other in zip(reversed(stated.parts), reversed(actual.parts)))


def may_have_inputs(model: Mapping[str, Any]) -> bool:
    """Whether samples of a model of kind 'files' may have inputs. No sample is opened."""
    try:
        if folder_of_first_frames(model) or os.path.isfile(model["path"]):
            return True
        files = _visible_files(model)
        return any(_metadata_rows(files)) or bool(images_named_as_videos(files) or saved_first_frames(files))
    except VidmemError:  # the checks before the first job say what is wrong
        return True


class Inputs:
    """The inputs that the metadata of a model's folder and its key `first_frames` name, or that a trainer saved there.

    Raises:
        VidmemError: the metadata has mistakes, or there is no folder of first frames.
    """

    def __init__(self, model: Mapping[str, Any]) -> None:
        self._model = model
        self._first_frames = FirstFrames(model) if folder_of_first_frames(model) else None
        visible = _visible_files(model)
        rows = list(_metadata_rows(visible))
        is_included = matcher(pattern for pattern in model.get("include", ()) if pattern != "*")
        with Guesses("saved inputs", model["path"]) as guesses:
            saved = images_of_jobs(visible, lambda name: Place(str(visible[name])), guesses) | saved_first_frames(visible)
            own_files = {_key(path) for path in visible.values()} if rows else set()
            rows = [row for row in rows if not _names_two_samples(row, own_files, guesses)]
        self._saved = {sample: visible[image] for sample, image in saved.items() if not is_included(image)}
        self._rows = defaultdict[str, list[_Row]](list)
        for row in rows:
            path = row.file.parent / row.sample
            # A path of another machine counts by its name.
            self._rows[_key(path) if os.path.exists(path) else key_of(path.name)].append(row)
        files = [self._file_of(row) for row in rows]
        files += self._first_frames.images.values() if self._first_frames else []
        self._files = {_key(file) for file in files}

    def is_input(self, name: str, item: Item) -> bool:
        """Whether an item of the folder of samples is only an input. A sample may also be the input of the next one."""
        if not self._files or _key(Path(item.place.file)) not in self._files:
            return False
        return _key(Path(self._model["path"], name)) not in self._rows

    def of_samples(self, samples: Sequence[tuple[str, Item]]) -> list[str]:
        """The path of each sample's input; '' for none. A sample is given by its path in the folder, and its item.

        Raises:
            VidmemError: inputs are missing or cannot be read, or a sample has two.
        """
        if not self._files and not self._saved:
            return [""] * len(samples)
        with Guesses("inputs", self._model["path"]) as guesses:
            return list(each_made(samples, lambda sample: self._of_sample(*sample, guesses), self._model["path"]))

    def at_ends(self, samples: Sequence[tuple[str, Item]], taken: Collection[str]) -> list[str]:
        """The same for the image that each sample ends on, which may be missing. `taken` has the inputs to start from."""

        def at_end(name: str, item: Item) -> str:
            if rows := self._rows_about(name, LAST_INPUT):
                path = self._file_of(rows[0])
                return _checked(path, rows[0].where, guesses) if os.path.isfile(path) else str(path)
            return str((self._first_frames and self._first_frames.at_end_of(item, taken, guesses)) or "")

        if not self._files:
            return [""] * len(samples)
        with Guesses("last inputs", self._model["path"]) as guesses:
            return list(each_made(samples, lambda sample: at_end(*sample), self._model["path"]))

    def _rows_about(self, name: str, input_key: str) -> list[_Row]:
        path = Path(self._model["path"], name)
        namesakes = [row for key in (path.name, path.stem) for row in self._rows.get(key_of(key), ())]
        rows = self._rows.get(_key(path)) or [row for row in namesakes if row.may_mean(path)]
        return [row for row in rows if row.key == input_key]

    def _of_sample(self, name: str, item: Item, guesses: Guesses) -> str:
        rows = self._rows_about(name, INPUT)
        if explicit := [row for row in rows if row.is_explicit]:
            return self._named_by(explicit, name, guesses)
        if rows:
            with suppress(VidmemError):  # the column means something else
                return self._named_by(rows, name, guesses)
        if name in self._saved:
            return _checked(self._saved[name], self._model["path"], guesses)
        image = self._first_frames.of_sample(name, item, guesses) if self._first_frames else None
        return _checked(image, OPTION, guesses) if image else ""

    def _named_by(self, rows: Sequence[_Row], name: str, guesses: Guesses) -> str:
        """The input that the rows of a sample name. Raises VidmemError unless that is one readable file."""
        for row in rows[1:]:
            if row.given != rows[0].given:
                raise VidmemError(f"one input for {name}", f"{rows[0].given} and {row.given}", row.where, "remove one row")
        return _checked(self._file_of(rows[0]), rows[0].where, guesses)

    def _file_of(self, row: _Row) -> Path:
        """The input of a row. If it is not where the row says, the folder of first frames may have it."""
        path = row.file.parent / row.given
        if self._first_frames and not os.path.isfile(path) and path.suffix.lower() in IMAGE_SUFFIXES:
            return self._first_frames.with_name(row.given) or path
        return path


def last_inputs_of_list(file: Path, root: Path) -> dict[int, str]:
    """Line of a list of samples -> the image that its sample ends on."""
    return {row.line: str(root / row.given) for row in _rows_of(file) if row.key == LAST_INPUT}


def _names_two_samples(row: _Row, own_files: Collection[str], guesses: Guesses) -> bool:
    """Whether a row lists a video and an image of one prompt. `own_files` has the keys of the files among the samples."""
    video, image = row.file.parent / row.sample, row.file.parent / row.given
    are_video_and_image = video.suffix.lower() in VIDEO_SUFFIXES and image.suffix.lower() in IMAGE_SUFFIXES
    are_side_by_side = video.parent == image.parent and all(_key(path) in own_files for path in (video, image))
    if not (row.may_name_output and are_video_and_image and are_side_by_side):
        return False
    return not starts_with(Place(str(video)), Place(str(image)), guesses)


def _key(path: Path) -> str:
    """One spelling of a file's path. Only folders are resolved, because two links to one file are two samples."""
    return key_of(Path(os.path.realpath(path.parent), path.name))


def _checked(path: Path, where: str, guesses: Guesses) -> str:
    """The path of an input. Raises VidmemError if it is missing or cannot be decoded."""

    def is_readable() -> bool:
        from ...datasets.contents import glimpses

        return bool(glimpses(Place(str(path))))

    expected = "the image or video that the model was given"
    if not os.path.isfile(path):
        hint = f"paths are relative to the metadata; correct them, or name the folder of the images with {OPTION}"
        raise VidmemError(expected, f"{path}, which does not exist", where, hint)
    if not guesses.of("readable", [path], is_readable):
        raise VidmemError(expected, f"{path}, which cannot be read", where, "save or copy it again")
    return str(path)


def _visible_files(model: Mapping[str, Any]) -> dict[str, Path]:
    """The files below the folder of a model that are neither hidden nor excluded, by their relative paths."""
    folder = Path(model["path"])
    is_excluded = matcher(model.get("exclude", ()))
    entries = walk_source(model) if os.path.isdir(folder) else ()
    files = {"/".join(entry.path.parts[len(folder.parts) :]): entry.path for entry in entries if not entry.problem}
    return {name: path for name, path in files.items() if not is_hidden(name) and not is_excluded(name)}


def _metadata_rows(files: Mapping[str, Path]) -> Iterator[_Row]:
    """The rows that name an input, of all lists such as metadata.csv among the files of a model."""
    for path in files.values():
        if path.stem.lower() == "metadata" and path.suffix.lower() in ENDINGS:
            yield from _rows_of(path)


def _rows_of(file: Path) -> Iterator[_Row]:
    from ...._base.lists.list_files import open_list, own_reader

    try:
        names, read = open_list(file, reader=own_reader(file))
    except VidmemError:  # a side file of some tool
        return
    samples = find_columns(names, [SAMPLE_COLUMN]).get("file_name")
    found = find_columns([name for name in names if name != samples], INPUT_COLUMNS)
    last = [*find_columns(names, LAST_COLUMNS).values()]
    columns = [*found.values(), *last]
    explicit = {column for name, column in found.items() if not name.startswith(AMBIGUOUS_NAMES)}
    if not samples or not columns:
        return
    try:
        rows = list(read([samples, *columns]))
    except VidmemError:
        if explicit:
            raise
        return
    # Other tools keep a prompt under `input`, or the number of a frame under `start_frame`.
    columns = [column for column in columns if any(_names_footage(_path_in(row.get(column))) for _, row in rows)]
    for line, row in rows:
        sample = _path_in(row.get(samples))
        keys = {INPUT, LAST_INPUT}
        for column in columns:
            key = LAST_INPUT if column in last else INPUT
            given = _path_in(row.get(column))
            may_name_output = column.lower().startswith(("image", "img"))
            repeats_sample = may_name_output and Path(given).name == Path(sample).name
            if sample and given and not repeats_sample and key in keys:
                keys.remove(key)
                yield _Row(file, line, sample, given, column in explicit, key, may_name_output)


def _path_in(cell: object) -> str:
    """A cell as a path with forward slashes; '' if it has no text. No file's name has a null character."""
    return cell.strip().replace("\\", "/").replace("\0", "\ufffd") if isinstance(cell, str) else ""


def _names_footage(path: str) -> bool:
    return PurePosixPath(path).suffix.lower() in IMAGE_SUFFIXES | VIDEO_SUFFIXES
