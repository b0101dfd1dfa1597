"""The digests by which a verdict names its training data and its samples. None depends on the shards."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

import pandas as pd

from .._base.clip_shards import rows_with
from .._base.clip_table import choose_negatives, usable
from .._base.identity import TextHash, hash_text
from .._base.machine.faults import raise_if_machine_fault
from .._base.packed import PackedSort
from .._base.store import stacked
from .._config.coverage import is_whole
from .._inputs.datasets.listing_calls import find_items
from .._inputs.datasets.reading import wanted_of
from .._inputs.datasets.recording import Recording
from .._records.verdict import CorpusIdentity

SEPARATOR = "\x1e"
LISTED = ("set", "clip_id", "caption", "split", "copies", "count")
"""Columns of a clip table that affect the audit, and that are the same on every machine."""
DECODED = (*LISTED, "pixels", "information", "status")
"""The columns of digest_of_clips."""
HASHED_ITEMS = 1000
"""Most items of a corpus whose files enter its identity. An audit of windows must open each of them again."""


class CorpusDigests:
    """The digests of the clip table of all corpora, from one pass over its parts.

    Attributes:
        sha256: its digest_of_clips.
    """

    def __init__(self, parts: Iterable[pd.DataFrame]) -> None:
        self._chosen: dict[str, pd.DataFrame] = {}
        self._n_compared = 0
        rows = PackedSort()
        for clips in map(_as_first_windows, parts):
            rows.extend(_lines(clips, DECODED))
            self._choose(usable(clips))
        # All three digests sort their lines, which begin with the set and the id. So one order serves them all.
        decoded = TextHash()
        self._items = TextHash()
        self._pixels = TextHash()
        for line in rows:
            listed, pixels, _, status = line.rsplit(SEPARATOR, 3)
            name, clip_id, _ = listed.split(SEPARATOR, 2)
            decoded.add(line)
            self._items.add(SEPARATOR.join((listed, status)))
            self._pixels.add(SEPARATOR.join((name, clip_id, pixels)))
        self.sha256 = decoded.hexdigest()

    def _choose(self, compared: pd.DataFrame) -> None:
        self._n_compared += len(compared)
        for name, rows in compared.groupby("set"):
            candidates = stacked([rows, self._chosen.get(name, rows[:0])])
            self._chosen[name] = rows_with(candidates, set(choose_negatives(candidates["clip_id"].tolist(), HASHED_ITEMS, 0)))

    def identity(self, config: Mapping[str, Any]) -> CorpusIdentity:
        """The key `provenance.corpus`."""
        files: list[str | None] = []
        for name, chosen in sorted(self._chosen.items()):
            if is_whole(config):
                contents = dict(zip(chosen["clip_id"], _stored_contents(chosen)))
            else:
                contents = _listed_contents(config["corpora"][name.removeprefix("corpus-")], set(chosen["clip_id"]))
            files += map(contents.get, sorted(chosen["clip_id"]))
        return {
            "items_sha256": self._items.hexdigest(),
            "files_sha256": None if None in files else hash_text(*files),
            "has_all_files": None not in files and len(files) == self._n_compared,
            "pixels_sha256": self._pixels.hexdigest(),
        }


def samples_identity(clips: pd.DataFrame) -> str:
    """Digest of samples by their files if these were read whole, and else by their frames."""
    return _digest(clips.assign(content=_stored_contents(clips)), ["clip_id", "caption", "content", "status"])


def _stored_contents(clips: pd.DataFrame) -> list[str]:
    recordings = map(Recording.of_provenance, clips["provenance"])
    return [_content(one) if one and one.file else pixels for one, pixels in zip(recordings, clips["pixels"])]


def _listed_contents(corpus: dict[str, Any], clip_ids: set[str]) -> dict[str, str]:
    """Clip id -> its content, from the files, because the rows of windows have no fingerprint; {} if a file is gone."""
    try:
        items = find_items(corpus["sources"], clip_ids)
        return {item.clip_id: _content(Recording.of_item(item, wanted_of(corpus, source))) for source, item in items}
    except Exception as error:  # readers may raise anything on a damaged file
        raise_if_machine_fault(error)
        return {}


def _content(video: Recording) -> str:
    """The hash of a file's bytes, with the stated settings that turn them into frames."""
    return json.dumps(
        [video.fingerprint, float(video.fps), video.size, video.fit, float(video.start_s), video.crop, video.look]
    )


def digest_of_clips(clips: pd.DataFrame) -> str:
    """Digest of a clip table, with what was decoded of each clip.

    It is no identity, because `information` depends on the processor: equal digests show equal data, and others show nothing.
    """
    return _digest(clips, DECODED)


def _as_first_windows(clips: pd.DataFrame) -> pd.DataFrame:
    """Each video as its first window, and an internal error as 'undecodable': neither makes a corpus another one."""
    clips = clips.reset_index(drop=True).astype({"status": object})  # a column of Arrow is copied for each changed cell
    has_other_window = clips["provenance"].str.contains('"first_window": {', regex=False)
    for place, provenance in clips.loc[has_other_window, "provenance"].items():
        for column, value in json.loads(provenance).get("first_window", {}).items():
            clips.at[place, column] = value
    return clips.assign(status=clips["status"].replace("failed", "undecodable"))


def _digest(clips: pd.DataFrame, columns: Sequence[str]) -> str:
    return hash_text(*sorted(_lines(clips, columns)))


def _lines(clips: pd.DataFrame, columns: Sequence[str]) -> Iterator[str]:
    return map(SEPARATOR.join, zip(*(map(str, clips[column].tolist()) for column in columns)))
