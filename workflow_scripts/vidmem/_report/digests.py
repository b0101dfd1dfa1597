"""The digests by which a verdict names its training data and its samples. None depends on the shards."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from typing import Any

import pandas as pd

from .._base.clip_table import choose_negatives, usable
from .._base.identity import hash_text
from .._base.machine.faults import raise_if_machine_fault
from .._config.coverage import is_whole
from .._datasets.listing import find_items
from .._datasets.reading import wanted_of
from .._datasets.recording import Recording

LISTED = ("set", "clip_id", "caption", "split", "copies", "count")
"""Columns of a clip table that affect the audit, and that are the same on every machine."""
HASHED_ITEMS = 1000
"""Most items of a corpus whose files enter its identity. An audit of windows must open each of them again."""


def corpus_identity(clips: pd.DataFrame, config: Mapping[str, Any]) -> dict[str, Any]:
    """The key `provenance.corpus` for the clip table of all corpora; see verdict.schema.yaml."""
    clips = _as_first_windows(clips)
    compared = usable(clips)
    files: list[str | None] = []
    for name, rows in compared.groupby("set"):
        chosen = rows[rows["clip_id"].isin(choose_negatives(list(rows["clip_id"]), HASHED_ITEMS, 0))]
        if is_whole(config):
            contents = dict(zip(chosen["clip_id"], _stored_contents(chosen)))
        else:
            contents = _listed_contents(config["corpora"][str(name).removeprefix("corpus-")], set(chosen["clip_id"]))
        files += map(contents.get, sorted(chosen["clip_id"]))
    return {
        "items_sha256": _digest(clips, [*LISTED, "status"]),
        "files_sha256": None if None in files else hash_text(*files),
        "has_all_files": None not in files and len(files) == len(compared),
        "pixels_sha256": _digest(clips, ["set", "clip_id", "pixels"]),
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


def digest_of_corpora(clips: pd.DataFrame) -> str:
    """digest_of_clips for the clip table of all corpora."""
    return digest_of_clips(_as_first_windows(clips))


def digest_of_clips(clips: pd.DataFrame) -> str:
    """Digest of a clip table as every release computed it.

    It is no identity, because `information` depends on the processor: equal digests show equal data, and others show nothing.
    """
    return _digest(clips, [*LISTED, "pixels", "information", "status"])


def _as_first_windows(clips: pd.DataFrame) -> pd.DataFrame:
    """Releases knew only the first window of a video, and stored an internal error as 'undecodable'."""
    clips = clips.reset_index(drop=True)
    has_other_window = clips["provenance"].str.contains('"first_window": {', regex=False)
    for place, provenance in clips.loc[has_other_window, "provenance"].items():
        for column, value in json.loads(provenance).get("first_window", {}).items():
            clips.at[place, column] = value
    return clips.replace({"status": {"failed": "undecodable"}})


def _digest(clips: pd.DataFrame, columns: Sequence[str]) -> str:
    return hash_text(*sorted("\x1e".join(map(str, row)) for row in clips[list(columns)].itertuples(index=False)))
