"""Descriptors of the keyframes of whole videos: what the coarse pass of the search compares."""

from __future__ import annotations

import json
import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import islice
from pathlib import Path

import numpy as np
import pandas as pd

from ..base.clip_table import clip_table
from ..base.information import frame_information, why_empty
from ..base.store import ArrayWriter, hash_file, hash_frames, save_table
from ..config import _LONGEST_VIDEO_S
from ..corpus._internal_errors import InternalErrors
from ..corpus._recording import SLACK_S, Recording
from ..corpus.frames import fit_frames
from ..corpus.item import Item
from ..corpus.reading import Wanted, _failed
from ..errors import USABLE, ClipError
from ..features._keyframes import indexed_part, keyframes, spacing
from ..features.clip_features import ClipFeatures
from ..features.descriptors import DIMENSION, describe_frames, load_encoder, memoised, preset_named, resized
from ..features.plain_pictures import plain_descriptors, without_plain
from ..features.regions import cut_region

OF_THE_BEGINNING = ("information ", "every frame is", "frames are damaged")
"""Parts of reasons that hold for the first window of a video, and perhaps not for the rest."""
BATCH = 16


def described_by(preset: str, weights: Path | str) -> str:
    """What descriptors state in computed_by."""
    return f"{preset} {hash_file(weights)[:16]}"


class Describer:
    """Describes pictures of any sizes as the frames of a corpus are described. A plain picture gets zeros.

    Args:
        preset: name of a preset, see preset_named.
        weights, threads, device: see load_encoder.

    Attributes:
        computed_by: the preset and the hash of the weights, as tables of features state them.
    """

    def __init__(self, preset: str, weights: Path | str, threads: int = 1, device: str = "cpu"):
        self._preset, self.computed_by = preset_named(preset), described_by(preset, weights)
        encode, reusable = load_encoder(self._preset, weights, threads, device), self._preset.backend == "onnx"
        self._describe = partial(describe_frames, encode=memoised(encode) if reusable else encode, preset=self._preset)
        self._plain = plain_descriptors(self._describe, Path(weights).parent if reusable else None)
        self._known: dict[str, np.ndarray] = {}

    def knows(self, frames: np.ndarray, vectors: np.ndarray) -> None:
        """Take the stored descriptors of the frames of a clip, in place of those of the clip before."""
        self._known = {hash_frames(frame): vector for frame, vector in zip(frames, vectors, strict=True)}

    def __call__(self, pictures: Sequence[np.ndarray], size: tuple[int, int]) -> np.ndarray:
        """Descriptors float16 [n, d] of pictures uint8 [h, w, 3], which are first brought to `size`."""
        if not pictures:
            return np.zeros((0, DIMENSION), np.float16)
        fitted = [fit_frames(picture[None], size, "stretch")[0] for picture in pictures]
        if self._known and {*(keys := [*map(hash_frames, fitted)])} <= self._known.keys():
            return np.stack([self._known[key] for key in keys])
        whole = replace(self._preset, shrink=None)  # resized has shrunk them
        return without_plain(np.concatenate(list(self._describe(resized(fitted, self._preset), preset=whole))), self._plain)


@dataclass(frozen=True)
class Indexed:
    """A video with the descriptors of its keyframes.

    Attributes:
        frames: numbers of the keyframes, int [n], ascending.
        vectors: their descriptors, float [n, d].
        damaged: frames that could not be decoded whole, and were left out.
    """

    recording: Recording
    frames: np.ndarray
    vectors: np.ndarray
    damaged: int = 0


def index_video(recording: Recording, describe: Describer, sample: bool, longest_s: float = _LONGEST_VIDEO_S) -> Indexed:
    """Read a recording once, and describe its keyframes. The recording that is returned knows its number of frames.

    Args:
        sample: whether it is looked up, and so gets at least four keyframes.

    Raises:
        ClipError: it cannot be read, or has no frame that is whole.
    """
    most = recording.frames or max(1, math.ceil(longest_s * recording.fps))
    expected = recording.frames or (sample and math.ceil((recording.seconds() or (0,))[0] * recording.fps - 1e-6))
    read = damaged = 0

    def whole() -> Iterator[tuple[int, np.ndarray]]:
        nonlocal read, damaged
        for number, picture, spoilt in recording.pictures(range(most)):
            read, damaged = number + 1, damaged + spoilt
            if not spoilt:
                yield number, picture

    chosen, numbers, vectors = keyframes(whole(), spacing(recording.fps, expected if sample else 0)), [], []
    while batch := list(islice(chosen, BATCH)):
        numbers += [number for number, _ in batch]
        parts = [cut_region(picture, indexed_part(picture, recording.size, recording.fit)) for _, picture in batch]
        vectors.append(describe(parts, recording.size))
    if not numbers:
        raise ClipError("undecodable", f"{damaged} of {read} frames are damaged")
    return Indexed(replace(recording, frames=read), np.array(numbers), np.concatenate(vectors), damaged)


def indexed_rows(
    read: Iterable[tuple[dict, Item, Wanted]], describe: Describer, sample: bool, longest_s: float
) -> Iterator[tuple[dict, Indexed | None]]:
    """Index the videos of a shard. Their rows gain the keys 'recording' and 'seconds' in their provenance.

    The other columns stay those of the first window, or 'first_window' has them. So the hash of a corpus stays.

    Args:
        read: row of the first window of each item, the item, and what is read of it.

    Raises:
        VidmemError: our own code fails on several files; see InternalErrors.
    """
    errors = InternalErrors()
    for row, item, wanted in read:
        doubted = row["status"] not in USABLE
        if doubted and (item.problem or not any(part in row["reason"] for part in OF_THE_BEGINNING)):
            yield row, None
            continue
        found: tuple[dict, Indexed | None]
        try:
            recording = Recording.of_item(item, wanted)
            video = index_video(recording, describe, sample, longest_s)
            if doubted and not _shows_something(video, wanted, sample):
                raise ClipError(row["status"], row["reason"])
            found = _with_video(row, video, recording.seconds(), wanted, longest_s), video
        except Exception as error:  # decoders may raise anything on a damaged file; other items go on
            failed = _failed(error, wanted.size)
            provenance = json.loads(row["provenance"]) | {"first_window": {key: row[key] for key in ("status", "count")}}
            found = row | {"status": failed.status, "reason": failed.reason, "provenance": json.dumps(provenance)}, None
        errors.see(str(item.place), [found[0]["reason"]])
        yield found
    errors.end()


def _shows_something(video: Indexed, wanted: Wanted, sample: bool) -> bool:
    """Whether some keyframe passes the test that the first window failed."""
    for _, picture, _ in video.recording.pictures(video.frames.tolist()):
        frames = video.recording.fitted(picture)[None]
        if frame_information(frames) >= wanted.min_information and not (sample and why_empty(frames)):
            return True
    return False


def _with_video(row: dict, video: Indexed, seconds: tuple[float, float] | None, wanted: Wanted, longest_s: float) -> dict:
    recording = video.recording
    read_s, damaged_s = (count / recording.fps if recording.fps else 0.0 for count in (recording.frames, video.damaged))
    limited = bool(recording.fps) and recording.frames >= longest_s * recording.fps
    present_s = read_s if seconds is None else seconds[1]
    cut_short = present_s > read_s + SLACK_S or (limited and seconds is None)
    read_s = min(read_s, present_s) if cut_short else present_s
    why = [f"{damaged_s:g} s of its frames are damaged"] if video.damaged else []
    if cut_short:
        why.append(f"it is longer than longest_video_s, {longest_s:g} s" if limited else f"it breaks off at {read_s:.1f} s")
    compared_s = max(0.0, read_s - damaged_s)
    lost_s = damaged_s + (0.0 if limited else present_s - read_s)
    told = {"compared": round(compared_s, 3), "present": round(present_s, 3), "lost": round(lost_s, 3), "why": "; ".join(why)}
    provenance = json.loads(row["provenance"]) | {"recording": recording.stated(), "seconds": told}
    if row["status"] not in USABLE:
        provenance["first_window"] = {key: row[key] for key in ("status", "count")}
        row = row | {"status": "ok", "reason": "", "count": min(wanted.frames, recording.frames), "fps": recording.fps}
    reason = "; ".join(filter(None, (row["reason"], *why)))
    return row | {"provenance": json.dumps(provenance, sort_keys=True), "reason": reason}


def _rows(videos: Mapping[str, np.ndarray], computed_by: str) -> pd.DataFrame:
    """Row table of keyframes. Searches state the frame of a row, not its place, where the table has the column box."""
    names = np.repeat(np.array([*videos], object), [len(frames) for frames in videos.values()])
    table = pd.DataFrame({"clip_id": names, "frame": np.concatenate([np.zeros(0, int), *videos.values()]), "box": ""})
    return table.assign(computed_by=computed_by).astype({"clip_id": "str", "frame": "int32", "box": "str"})


def save_indexed(found: Iterable[tuple[dict, Indexed | None]], computed_by: str, clips: str, array: str, rows: str) -> None:
    """Save the clip table of a shard, the descriptors of its keyframes and their row table, one video after another."""
    listed, frames = [], {}
    with ArrayWriter(array, (DIMENSION,), "float16") as writer:
        for row, video in found:
            listed.append(row)
            if video is not None:
                writer.append(video.vectors)
                frames[row["clip_id"]] = video.frames
    save_table(rows, _rows(frames, computed_by))
    save_table(clips, clip_table(listed))


def as_features(videos: Mapping[str, Indexed], computed_by: str) -> ClipFeatures:
    """Videos in memory as a set of clips that a search takes."""
    ends = np.cumsum([0, *(len(video.frames) for video in videos.values())]).tolist()
    spans = {name: (0, first, last) for name, first, last in zip(videos, ends, ends[1:])}
    array = np.concatenate([np.zeros((0, DIMENSION), np.float16), *(video.vectors for video in videos.values())])
    clips = pd.DataFrame({"clip_id": [*videos], "set": "videos", "split": "member", "status": "ok"}, dtype="str")
    rows = _rows({name: video.frames for name, video in videos.items()}, computed_by)
    return ClipFeatures(clips, spans, [array], rows, computed_by)


def stored_video(features: ClipFeatures, clip_id: str, recording: Recording) -> Indexed:
    """A video of a set whose descriptors are stored."""
    return Indexed(recording, features.table_of([clip_id])["frame"].to_numpy(np.int64), features.of(clip_id))
