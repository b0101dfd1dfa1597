"""Which files are of one training source: one recording, person, patient or episode. Names, folders or a column tell.

The key `training_sources` of a configuration, or --sources, says which of them. Standard library only.

Special cases:
    * `auto` recognizes the groups of UCF-101 (`v_Rowing_g04_c05.avi` is of `v_Rowing_g04`), the scenes of PySceneDetect
      (`holiday-Scene-012.mp4`), and an id with a start and an end. The segments of a file, the cameras of an episode and the
      columns of a row are one source, too.
    * If over three quarters of the training files are cut from one film, `auto` makes each file a source of its own. Otherwise
      too little would be left to compare or to hold out.
    * With `files`, each segment of a file is a source, too. Only the rows of a list that differ in nothing but `start_s` stay
      together.
    * Any other plain word is read as the name of a column. Write `column:NAME` or `pattern:REGEX` if a value could be misread.
    * A regular expression sees the name of a file, or its path if the expression has a `/`. Without groups, its whole match
      counts.
    * A file without a value is a source by itself. A setting that fits no file is refused.
    * A stored audit keeps its setting, and a new setting reads no video again.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import PurePosixPath
from typing import Any, NamedTuple

from ...errors import VidmemError
from .timed_names import cut_in, recordings_of

AUTO, FILES, FOLDERS, SCENES = "auto", "files", "folders", "scenes"
"""Values of the setting. Any other value is a column or a pattern."""
WHERE = "--sources (config key training_sources)"
CHOICES = "state auto, files, folders, scenes, the name of a column, or a pattern such as '(.+)_take\\d+'"

CONVENTIONS = {
    "UCF-101's groups (_gNN_)": re.compile(r"(.+_g\d\d)_c\d\d"),
    "PySceneDetect's names (-Scene-NNN)": re.compile(r"(.+)-Scene-\d{3}"),
}
"""Convention in words -> the start of a file's name. Its first group is the source."""
MAX_RECOGNIZED_SHARE = 0.75
"""Share of the training files above which a recognized source is not used: too little would be left to compare or hold out."""
LISTED = "the list of the data set"
STACKS = "the TIFF files of their pages"
PAGE_NAME = re.compile(r"(.*\.tiff?)#[0-9]+", re.I | re.S)
TIMES = "an id with times"


class File(NamedTuple):
    """An item of a corpus.

    Attributes:
        name: its path as its folder or list states it.
        dataset: name of its entry among the `sources` of the corpus.
        recording: its source, where the layout of a published data set knows it; else ''.
    """

    clip_id: str
    name: str
    dataset: str
    recording: str = ""
    is_held_out: bool = False

    @property
    def path(self) -> str:
        """Its name, or that of the TIFF of which it is a page."""
        page = PAGE_NAME.fullmatch(self.name) if self.recording else None
        return page[1] if page else self.name


class Source(NamedTuple):
    """The name of a source, which is untrusted text, and how it was found, in words."""

    name: str
    found_by: str


def setting_of(config: Mapping[str, Any]) -> str:
    """What a configuration states about training sources."""
    return config.get("training_sources", AUTO)


def column_of(setting: str) -> str:
    """The column that a setting names; '' if it names none.

    >>> column_of("patient"), column_of("column:folders"), column_of("folders"), column_of("(.+)_")
    ('patient', 'folders', '', '')
    """
    if setting.startswith("column:"):
        return setting.removeprefix("column:")
    is_word = re.fullmatch(r"[\w -]+", setting) and setting not in (AUTO, FILES, FOLDERS, SCENES)
    return setting if is_word else ""


def named_sources(files: Sequence[File], setting: str, datasets: Sequence[Mapping[str, Any]]) -> dict[str, Source]:
    """Clip id -> its source. A file whose source is not known is absent, and so is every file with SCENES.

    Args:
        datasets: the entries of the corpus's key `sources`, whose lists may have the column.

    Raises:
        VidmemError: a wrong pattern, or a setting that gives no training file a source.
    """
    return dict(each_source(files, setting, datasets))


def each_source(files: Iterable[File], setting: str, datasets: Sequence[Mapping[str, Any]]) -> Iterator[tuple[str, Source]]:
    """Yield the items of named_sources, for a corpus that may be too large for a dictionary. `files` is iterated repeatedly."""
    if setting == FILES:
        yield from ((file.clip_id, Source(_own_name(file, datasets), "their files")) for file in files)
    elif setting == AUTO:
        yield from _recognized(files).items()
    elif setting == FOLDERS:
        yield from _stated(((file, file.name.rpartition("/")[0]) for file in files), files, "their folders")
    elif column := column_of(setting):
        yield from _stated(_in_column(files, column, datasets), files, f"the column {column}")
    elif setting != SCENES:
        pattern = _compiled(setting)
        yield from _stated(((file, _matched(pattern, file.path)) for file in files), files, f"the pattern {pattern.pattern}")


def _stated(names: Iterable[tuple[File, str]], files: Iterable[File], found_by: str) -> Iterator[tuple[str, Source]]:
    has_training_source = False
    for file, name in names:
        if name:
            has_training_source |= not file.is_held_out
            yield file.clip_id, Source(name, found_by)
        elif file.path != file.name:
            yield file.clip_id, Source(file.recording, STACKS)
    if not has_training_source and (first := next((file for file in files if not file.is_held_out), None)):
        got = f"no source for {first.name!r}, nor for any other file"
        raise VidmemError(f"sources of the training files by {found_by}", got, WHERE, CHOICES)


def ways_in_words(found_by: Iterable[str]) -> str:
    """How the sources of some files were found; '' if each file is its own."""
    return " and ".join(sorted(set(found_by) - {""}))


def _own_name(file: File, datasets: Sequence[Mapping[str, Any]]) -> str:
    """Files of different folders may have one name. Rows that differ only in start_s share theirs."""
    return file.path if file.dataset == datasets[0]["name"] else f"{file.dataset}: {file.path}"


def _in_column(files: Iterable[File], column: str, datasets: Sequence[Mapping[str, Any]]) -> Iterator[tuple[File, str]]:
    from .source_column import column_values

    for dataset in datasets:
        own = ((file.path, list(file)) for file in files if file.dataset == dataset["name"])
        yield from ((File(*fields), value) for fields, value in column_values(own, column, dataset))


def _compiled(setting: str) -> re.Pattern[str]:
    try:
        return re.compile(setting.removeprefix("pattern:"))
    except re.error as error:
        raise VidmemError("a regular expression", f"{setting} ({error})", WHERE, CHOICES) from None


def _matched(pattern: re.Pattern[str], path: str) -> str:
    """The groups of a pattern, or else all that it matches. Only a pattern with a slash sees the folders."""
    found = pattern.search(path if "/" in pattern.pattern else path.rpartition("/")[2])
    if not found:
        return ""
    return "_".join(filter(None, found.groups())) or found[0]


def _recognized(all_files: Iterable[File]) -> dict[str, Source]:
    """The sources by common conventions. One that holds nearly all training files is what the model was meant to learn."""
    files = []
    n_training = 0
    for file in all_files:
        n_training += not file.is_held_out
        if _by_convention(file) or cut_in(file.name.rpartition("/")[2]):
            files.append(file)
    found = _by_times(files) | {file.clip_id: source for file in files if (source := _by_convention(file))}
    paths = {(file.dataset, file.name, found[file.clip_id]) for file in files if file.clip_id in found}
    paths = {path for path in paths if path[2].found_by != LISTED}  # the cameras of an episode have one file name
    uses = Counter((dataset, path.rpartition("/")[2], source) for dataset, path, source in paths)
    ambiguous = {source for (_, _, source), count in uses.items() if count > 1}
    for file in files:  # each of several folders may have its own video-Scene-001.mp4
        if (source := found.get(file.clip_id)) and source in ambiguous:
            found[file.clip_id] = source._replace(name=str(PurePosixPath(file.name).parent / source.name))
    sizes = Counter(found.get(file.clip_id) for file in files if not file.is_held_out)
    most = MAX_RECOGNIZED_SHARE * n_training
    return {clip_id: source for clip_id, source in found.items() if sizes[source] <= most}


def _by_convention(file: File) -> Source | None:
    for words, pattern in CONVENTIONS.items():
        if found := pattern.match(file.name.rpartition("/")[2]):
            return Source(found[1], words)
    return Source(file.recording, LISTED if file.path == file.name else STACKS) if file.recording else None


def _by_times(files: Sequence[File]) -> dict[str, Source]:
    names = {file.clip_id: file.name.rpartition("/")[2] for file in files if not file.recording}
    return {clip_id: Source(name, TIMES) for clip_id, name in recordings_of(names).items()}
