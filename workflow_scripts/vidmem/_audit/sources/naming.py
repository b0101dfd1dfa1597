"""Make the table of sources from the files of a corpus and the sources that their names state, part by part."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from itertools import islice

import numpy as np
import pandas as pd

from ..._base.identity import video_of
from ..._base.packed import PackedSort
from ..._inputs.listing.source_names import File, Source
from .table import PART_ROWS, Sources

COLUMNS = ["clip_id", "is_training", "training_source", "found_by", "is_regularization"]


class SortedFiles:
    """Files in the order of their ids. They are packed, and can be iterated more than once."""

    def __init__(self, files: Iterable[File]) -> None:
        self._rows = PackedSort(map(list, files))

    def __iter__(self) -> Iterator[File]:
        return map(File._make, self._rows)


def stated_sources(files: SortedFiles, named: Iterable[tuple[str, Source]], regularization: Collection[str]) -> Sources:
    """The sources before any neighbours or versions are known.

    A file of no known source is a source by itself. That source has the name of the file, or its id if the file is held out
    or if another training file has the same name.

    Args:
        named: the id and the source of each file that has one, in any order.
    """
    is_unique = _has_unique_name(files)
    known = iter(PackedSort([clip_id, *source] for clip_id, source in named))

    def rows() -> Iterator[tuple]:
        following = next(known, None)
        for file, keeps_name in zip(files, is_unique):
            if following and following[0] == file.clip_id:
                source = following[1:]
                following = next(known, None)
            else:
                source = [file.name if keeps_name else video_of(file.clip_id), ""]
            yield file.clip_id, not file.is_held_out, *source, file.clip_id in regularization

    return Sources(_parts(rows()))


def _has_unique_name(files: SortedFiles) -> np.ndarray:
    """Whether each file is of the only training video with its name, bool [n]."""
    items = Sources(_parts((file.clip_id, not file.is_held_out, file.name, "", False) for file in files)).items
    names = items.source_numbers
    name_of_video = np.full(len(items), -1, np.int32)
    name_of_video[items.video_numbers[items.is_training]] = names[items.is_training]
    is_used_once = np.bincount(name_of_video[name_of_video >= 0], minlength=len(items)) == 1
    return items.is_training & is_used_once[names]


def _parts(rows: Iterator[tuple]) -> Iterator[pd.DataFrame]:
    while part := list(islice(rows, PART_ROWS)):
        yield pd.DataFrame(part, columns=COLUMNS)
