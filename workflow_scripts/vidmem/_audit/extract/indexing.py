"""The features of a whole video: descriptors of its keyframes and thumbnails of all frames, from one decoding.

Special cases:
    * A whole video is read at the `fps` of its entry in `sources`, whose `windows` is ignored. A list entry with `start_s` but
      no end is read from there to the end of its file.
    * Letterbox bars are removed before a keyframe is embedded. Wide frames are cropped according to `fit`, and narrow ones keep
      their height.
    * The decoder leaves out H.264 frames of MP4 and Matroska files that are neither sampled nor needed by another frame. Damage
      inside such a frame is not counted.
    * Keyframe descriptors and pooled flows are stored. Frames are stored only for controls and for locally generated samples.
    * Other frames are read again after a check of the file's fingerprint: its size, and up to 4 MiB of evenly spaced bytes. If
      a file is missing or has changed, the next run reads the corpus again, unless its whole folder or list is gone.
    * Seconds that the configuration skips affect neither the answer nor the gate.
"""

from __future__ import annotations

import json
import math
import threading
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, replace
from functools import cached_property, partial
from itertools import groupby, islice, takewhile
from pathlib import Path
from typing import NamedTuple

import numpy as np
import pandas as pd
from platformdirs import user_cache_path

from ..._base.cache import Entry, array_hash, claim_room, get_all, load_all
from ..._base.clip_table import DEFAULTS, clip_table
from ..._base.machine.faults import raise_if_machine_fault
from ..._base.machine.threads import in_order
from ..._base.reasons import Code, Reason, has_code, joined, reason_cells, reason_in
from ..._base.store import ArrayWriter, save_table
from ..._config.coverage import LONGEST_VIDEO_S
from ..._config.descriptors import SMALL_SIZE, has_sscd_scale
from ..._inputs.datasets.items.item import Item
from ..._inputs.datasets.items.places import is_stack
from ..._inputs.datasets.reading import Wanted, failed_record
from ..._inputs.datasets.recording import SLACK_S, Recording
from ..._inputs.video.frames import fit_frames
from ..._inputs.video.information import frame_information, why_empty
from ..._inputs.video.internal_errors import InternalErrors
from ..._inputs.video.keyframes import indexed_part, keyframes, spacing
from ..._inputs.video.reels import decoding_once
from ..._inputs.video.regions import Box, cut_region
from ..._weights.loading import WeightsError
from ..._weights.pinned import weights_hash
from ..._weights.sscd.check import built_in_images
from ...errors import USABLE, ClipError
from ..align.thumbnails import Thumbnail
from .clip_features import ClipFeatures
from .descriptors import describe_frames, layout_weights_of, load_encoder, memoised, preset_named, resized
from .encoders import Encoder
from .full_batches import Rest, in_full_batches, take_batches
from .plain_pictures import plain_descriptors, shipped_descriptors, without_plain
from .plain_pixels import probe, without_plain_pixels
from .scale import SSCD_SCALE, Scale

CODES_OF_FIRST_WINDOW = (Code.LOW_INFORMATION, Code.BLANK, Code.DAMAGED_FRAMES)
"""Codes of reasons that hold for the first window of a video, and perhaps not for the rest."""
KEYFRAMES_AT_ONCE = 16
"""Keyframes that are held at their full size. On a CPU, they are a batch of the network."""
THUMBNAILS_AT_ONCE = 64
"""Thumbnails in an entry of the cache."""
_LOADING_NETWORK = threading.RLock()
"""A cached_property has no lock, so each thread would load a network of its own."""


class _Network(NamedTuple):
    """A function from frames uint8 [n, S, S, 3] to descriptors float16 [n, dimension]."""

    embed: Callable[[np.ndarray], np.ndarray]
    dimension: int


class Describer:
    """Embeds frames, through the cache. A plain frame gets zeros. The network is loaded when it is first needed.

    Args:
        preset: name of a preset, see preset_named.
        weights, threads, device: see load_encoder.
        batch: most frames that the network takes at once.
    """

    def __init__(self, preset: str, weights: Path | str, threads: int = 1, device: str = "cpu", batch: int = 32):
        self._name, self._preset, self._network = preset, preset_named(preset), (Path(weights), threads, device)
        self.batch = batch
        self.scale = Scale(has_sscd_scale(preset))

    @cached_property
    def computed_by(self) -> str:
        """The preset and the hash of the weights, as tables of features state them."""
        return f"{self._name} {weights_hash(self._network[0])[:16]}"

    def key(self) -> tuple[str, str]:
        """What determines its descriptors, for an Entry of the cache."""
        if self._preset.backend == "function":
            return self.computed_by, self._behavior
        return self.computed_by, "cpu" if self._preset.backend == "onnx" else self._network[2]

    @cached_property
    def _behavior(self) -> str:
        """Hash of what a function gives for some photographs. Its name and its file do not show which weights it holds."""
        with _LOADING_NETWORK:
            return array_hash(self._encode(built_in_images()))

    @cached_property
    def _encode(self) -> Encoder:
        return load_encoder(self._preset, *self._network)

    @property
    def is_on_gpu(self) -> bool:
        """Whether its network runs on a GPU, which only full batches keep busy."""
        return self._preset.backend != "onnx" and self._network[2] != "cpu"

    @property
    def layout_weights(self) -> Path | None:
        """Its weights, if the verifier can compare layouts by them."""
        return layout_weights_of(self._preset, self._network[0])

    @cached_property
    def _embed(self) -> _Network:
        encode, reusable = self._encode, self._preset.backend == "onnx"
        describe = partial(describe_frames, encode=memoised(encode) if reusable else encode, batch=self.batch)
        unshrunk = replace(self._preset, shrink=None)  # `resized` has shrunk them

        def embed(frames: np.ndarray) -> np.ndarray:
            return np.concatenate(list(describe(frames, preset=unshrunk)))

        if not self.scale.is_sscd:
            return _Network(lambda frames: without_plain_pixels(embed(frames), frames), embed(probe()).shape[1])
        if (plain := shipped_descriptors(self.computed_by)) is None:
            plain = plain_descriptors(
                lambda images: iter(Entry(images, self.key, "plain").get(lambda: [*describe(images, preset=self._preset)])),
                user_cache_path("vidmem") if reusable else None,
            )
        return _Network(lambda frames: without_plain(embed(frames), plain, frames), plain.shape[1])

    @cached_property
    def dimension(self) -> int:
        """The length of a descriptor. Only the network knows it, so that may be loaded."""
        if (shipped := shipped_descriptors(self.computed_by)) is not None:
            return shipped.shape[1]
        return Entry(self.key, "dimension").get(lambda: self._loaded().dimension)

    def _loaded(self) -> _Network:
        with _LOADING_NETWORK:
            return self._embed

    def unload(self) -> None:
        """Free the network's 130 MB, until it is needed again."""
        vars(self).pop("_embed", None)
        vars(self).pop("_encode", None)

    def __call__(self, frames: Sequence[np.ndarray], size: tuple[int, int] | None = None) -> np.ndarray:
        """Descriptors float16 [n, d] of frames uint8 [h, w, 3], which are first stretched to `size` if it is given."""
        if not frames:
            return np.zeros((0, 0), np.float16)  # a job of flow alone has no network to ask
        fitted = _stretched(frames, size)
        if self._preset.backend == "onnx" and self._preset.resize == SMALL_SIZE:  # a look-up for each frame would add a quarter
            return self.of_inputs(self.inputs(fitted))
        entries = [Entry(array_hash(frame), self.key) for frame in fitted]
        return np.stack(get_all(entries, lambda new: self.of_inputs(self.inputs([fitted[index] for index in new]))))

    def inputs(self, frames: Sequence[np.ndarray], size: tuple[int, int] | None = None) -> np.ndarray:
        """The frames of a call at the size of the network, uint8 [n, S, S, 3]."""
        return resized(_stretched(frames, size), self._preset)

    def of_inputs(self, inputs: np.ndarray) -> np.ndarray:
        """Their descriptors, without the cache."""
        return self._loaded().embed(inputs)


def _stretched(frames: Sequence[np.ndarray], size: tuple[int, int] | None) -> Sequence[np.ndarray]:
    return [fit_frames(frame[None], size, "stretch")[0] for frame in frames] if size else frames


@dataclass(frozen=True)
class Features:
    """What is compared of one video. An image is a video of one frame.

    Attributes:
        keyframes: numbers of the frames that are embedded, int [n], ascending.
        descriptors: theirs, float [n, d].
        damaged: frames that could not be decoded whole, and were left out.
        seconds: see Recording.seconds.
        flows: optical flow of its frame pairs, float16 [P, 2, g, g]; None if it was not asked for.
        flow_measures: what the natural motion filter reads, float [P, 5]; see FlowFeatures.
        scale: that of the descriptors.
    """

    recording: Recording
    keyframes: np.ndarray
    descriptors: np.ndarray
    damaged: int = 0
    seconds: Sequence[float] | None = None
    flows: np.ndarray | None = None
    flow_measures: np.ndarray | None = None
    scale: Scale = SSCD_SCALE


class Companion:
    """What else is done with the frames of one video while they are decoded. This one only lets the cache keep them.

    Args:
        jobs: that read the set of this video, and share the room in the cache.
        keeps_pixels: false where few videos will be looked at again. The cache then gets neither frames nor thumbnails.
    """

    def __init__(self, jobs: int = 1, keeps_pixels: bool = True) -> None:
        self._jobs = jobs
        self.keeps_pixels = keeps_pixels

    def has_room(self, size: int) -> bool:
        """Whether the cache takes so many bytes of frames. It is asked before the first frame is observed, if at all."""
        return self.keeps_pixels and claim_room(size, self._jobs)

    def observe(self, recording: Recording, frame: np.ndarray) -> None:
        """Take the next frame."""

    def added_to(self, video: Features) -> Features:
        """The features of the video, with what was made of its frames."""
        return video


def index_video(
    recording: Recording, describe: Describer, sample: bool, longest_s: float = LONGEST_VIDEO_S,
    companion: Companion | None = None, threads: int = 1, every_frame: bool = False, rest: Rest | None = None,
) -> Features:  # fmt: skip
    """Decode a video once and embed its keyframes, unless the cache has them. The recording then knows its length.

    Args:
        sample: whether it is looked up, and so gets at least four keyframes.
        threads: with more than one, the network runs while further frames are decoded.
        every_frame: whether all frames are keyframes.
        rest: takes the last keyframes, which fill no batch. Their descriptors are 0 until in_full_batches has seen it.

    Raises:
        ClipError: it cannot be read, or has no frame that is whole.
    """

    def compute() -> tuple:
        seconds, count, damaged = recording.seconds(), 0, 0
        most = recording.frames or max(1, math.ceil(longest_s * recording.fps))
        expected = recording.frames or math.ceil((seconds or (0,))[0] * recording.fps - 1e-6)
        length, beside = min(most, expected or most), companion or Companion()

        def undamaged() -> Iterator[tuple[int, np.ndarray]]:
            nonlocal count, damaged
            for number, frame, is_damaged in _keeping(recording, most, length, beside):
                count, damaged = number + 1, damaged + is_damaged
                beside.observe(recording, frame)
                if not is_damaged:
                    yield number, frame

        def described(batch: list[tuple[int, np.ndarray]]) -> tuple[list[int], np.ndarray]:
            parts = [cut_region(frame, indexed_part(frame, recording.size, recording.fit)) for _, frame in batch]
            numbers = [number for number, _ in batch]
            if rest is None:
                return numbers, describe(parts, recording.size)
            rest.inputs.extend(describe.inputs(parts, recording.size))
            taken = take_batches(rest.inputs, describe.of_inputs, describe.batch)
            return numbers, np.stack(taken) if taken else np.zeros((0, describe.dimension), np.float16)

        chosen = keyframes(undamaged(), 1 if every_frame else spacing(recording.fps, expected if sample else 0))
        groups = iter(lambda: [*islice(chosen, KEYFRAMES_AT_ONCE)], [])
        if not (batches := [*(map(described, groups) if rest else in_order(described, groups, min(threads, 2)))]):
            raise ClipError("undecodable", Reason(Code.DAMAGED_FRAMES, f"{damaged} of {count} frames are damaged"))
        return count, *map(np.concatenate, zip(*batches)), damaged, seconds

    entry = Entry(recording.key, lambda: describe.key(), sample, longest_s, every_frame)
    value = entry.load() if rest else entry.get(compute)
    if rest and value is None:
        count, numbers, descriptors, *others = compute()
        value = count, numbers, rest.appended_to(descriptors), *others
        rest.when_described = partial(entry.save, value)
    count, numbers, descriptors, damaged, seconds = value
    return Features(replace(recording, frames=count), numbers, descriptors, damaged, seconds, scale=describe.scale)


def index_videos[Key](
    videos: Iterable[tuple[Key, Recording, bool]], describe: Describer, threads: int, every_frame: bool = False
) -> Iterator[tuple[Key, Features | ClipError]]:
    """Index several recordings at once, in their order; see index_video. On a GPU, they share the batches of the network.

    Args:
        videos: a key, the recording, and whether it is a sample. Only the caller's thread reads this iterable.

    Yields:
        Each key with its features, or with the reason why the recording cannot be read.
    """

    def indexed(video: tuple[Key, Recording, bool]) -> tuple[tuple[Key, Features | ClipError], Rest]:
        key, recording, sample = video
        rest = Rest()
        try:
            found = index_video(recording, describe, sample, every_frame=every_frame, rest=rest if describe.is_on_gpu else None)
        except ClipError as error:
            return (key, error), Rest()
        return (key, found), rest

    return in_full_batches(in_order(indexed, videos, threads), describe.of_inputs, describe.batch)


def _keeping(recording: Recording, count: int, expected: int, beside: Companion) -> Iterator[tuple[int, np.ndarray, bool]]:
    """The first frames of a recording. A whole file leaves their thumbnails in the cache; see also first_pictures."""
    if recording.held is not None or (recording.frames and recording.fps):
        yield from recording.pictures(range(count))
        return
    pictures = recording.first_pictures(count, lambda size: beside.has_room(size * expected))
    if recording.frames or not beside.keeps_pixels or not (entry := _thumbnails_entry(recording)).key:
        yield from pictures
        return
    for piece, frames in groupby(pictures, lambda frame: frame[0] // THUMBNAILS_AT_ONCE):
        thumbnails = []
        for frame in frames:
            thumbnails.append(Thumbnail.of(frame[1]))
            yield frame
        entry.piece(piece).save(thumbnails)
    entry.save(True)


def _thumbnails_entry(recording: Recording) -> Entry:
    return Entry(recording.source_key, "thumbnails", are_frames=True)


def kept_thumbnails(recording: Recording, frames: range) -> list[Thumbnail] | None:
    """The thumbnails of some frames from the cache; None unless it has them all."""
    is_listed = recording.held is None and not recording.offset % 1
    if not is_listed or not (entry := _thumbnails_entry(recording)).is_complete():
        return None
    first, skipped = divmod(int(recording.offset) + frames.start, THUMBNAILS_AT_ONCE)
    chunks = load_all([entry.piece(first + more) for more in range(math.ceil((skipped + len(frames)) / THUMBNAILS_AT_ONCE))])
    kept = [one for chunk in takewhile(bool, chunks) for one in chunk][skipped : skipped + len(frames)]
    found = [Thumbnail(grey, (height, width), Box(*content)) for grey, (height, width), content in kept]
    return found if len(found) == len(frames) and all(len(chunk) == THUMBNAILS_AT_ONCE for chunk in chunks[:-1]) else None


def indexed_rows(
    read: Iterable[tuple[dict | Callable[[], dict], Item, Wanted]], describe: Describer, sample: bool, longest_s: float,
    companion: Callable[[], Companion] = Companion, threads: int = 1, fills_batches: bool = False,
) -> Iterator[tuple[dict, Features | None]]:  # fmt: skip
    """Index listed videos, several at once; see index_video. Their rows gain 'recording' and 'seconds' in their provenance.

    The other columns stay those of the first window, or 'first_window' has them. So the hash of a corpus stays.

    Args:
        read: row of the first window of each item, the item, and what is read of it. A function that reads the row shares
            its decoding with the rest of the video.
        fills_batches: whether the keyframes of several videos share a batch of the network.

    Raises:
        VidmemError: our own code fails on several files; see InternalErrors.
    """

    def indexed(listed: tuple[dict | Callable[[], dict], Item, Wanted]) -> tuple[tuple[Item, int, dict, Features | None], Rest]:
        (row, item, wanted), beside = listed, companion()
        rest = Rest()
        with decoding_once():
            row = row() if callable(row) else row
            index = partial(
                index_video,
                describe=describe,
                sample=sample,
                longest_s=longest_s,
                companion=beside,
                threads=threads,
                every_frame=wanted.every_frame and is_stack(item.place.part),
                rest=rest if fills_batches else None,
            )
            found, video = _indexed_row(row, item, wanted, sample, longest_s, index)
        return (item, row["count"], found, video and beside.added_to(video)), rest if video else Rest()

    first, errors = 0, InternalErrors()
    decoded = in_order(indexed, read, threads)
    finished = in_full_batches(decoded, describe.of_inputs, describe.batch) if fills_batches else (one for one, _ in decoded)
    for item, count, row, video in finished:
        if not item.problem:  # else no file was read
            errors.see(str(item.place), [reason_in(row)])
        yield row | {"first": first}, video
        first += count
    errors.end()


def _indexed_row(
    row: dict, item: Item, wanted: Wanted, sample: bool, longest_s: float, index: Callable[[Recording], Features]
) -> tuple[dict, Features | None]:
    doubted = row["status"] not in USABLE
    if doubted and (item.problem or not has_code(reason_in(row), *CODES_OF_FIRST_WINDOW)):
        return row, None
    try:
        video = index(Recording.of_item(item, wanted))
        if doubted and not _shows_something(video, wanted, sample):
            raise ClipError(row["status"], reason_in(row))
        return _with_video(row, video, wanted, longest_s), video
    except WeightsError:
        raise
    except Exception as error:  # decoders may raise anything on a damaged file; other items go on
        raise_if_machine_fault(error, str(item.place))
        failed = failed_record(error, wanted.size)
        provenance = json.loads(row["provenance"]) | {"first_window": {key: row[key] for key in ("status", "count")}}
        return row | {"status": failed.status, **reason_cells(failed.reason), "provenance": json.dumps(provenance)}, None


def _shows_something(video: Features, wanted: Wanted, sample: bool) -> bool:
    """Whether some keyframe passes the test that the first window failed."""
    frames = (video.recording.fitted(frame)[None] for _, frame, _ in video.recording.pictures(video.keyframes.tolist()))
    passes = (frame_information(one) >= wanted.min_information and not (sample and why_empty(one)) for one in frames)
    return Entry(video.recording.key, "shows", video.keyframes, wanted.min_information, sample).get(lambda: any(passes))


def _with_video(row: dict, video: Features, wanted: Wanted, longest_s: float) -> dict:
    recording, seconds = video.recording, video.seconds
    read_s, damaged_s = (count / recording.fps if recording.fps else 0.0 for count in (recording.frames, video.damaged))
    limited = bool(recording.fps) and recording.frames >= longest_s * recording.fps
    present_s = read_s if seconds is None else seconds[1]
    cut_short = present_s > read_s + SLACK_S or (limited and seconds is None)
    read_s = min(read_s, present_s) if cut_short else present_s
    why: list[str] = [Reason(Code.DAMAGED_FRAMES, f"{damaged_s:g} s of its frames are damaged")] if video.damaged else []
    if cut_short:
        why.append(f"it is longer than longest_video_s, {longest_s:g} s" if limited else f"it breaks off at {read_s:.1f} s")
    compared_s = max(0.0, read_s - damaged_s)
    lost_s = damaged_s + (0.0 if limited else present_s - read_s)
    told = {"compared": round(compared_s, 3), "present": round(present_s, 3), "lost": round(lost_s, 3), "why": "; ".join(why)}
    provenance = json.loads(row["provenance"]) | {"recording": recording.stated(), "seconds": told}
    if row["status"] not in USABLE:
        provenance["first_window"] = {key: row[key] for key in ("status", "count")}
        row = row | {"status": "ok", "reason": "", "count": min(wanted.frames, recording.frames), "fps": recording.fps}
    return row | {"provenance": json.dumps(provenance, sort_keys=True)} | reason_cells(joined(reason_in(row), *why))


def _row_table(keyframes: Mapping[str, np.ndarray], computed_by: str, every_frame: bool = False) -> pd.DataFrame:
    """Row table of descriptors. Searches state the frame of a row, not its index, where the table has the column box."""
    names = np.repeat(np.array([*keyframes], object), [len(frames) for frames in keyframes.values()])
    table = pd.DataFrame({"clip_id": names, "frame": np.concatenate([np.zeros(0, int), *keyframes.values()]), "box": ""})
    table = table.assign(computed_by=computed_by).astype({"clip_id": "str", "frame": "int32", "box": "str"})
    return table.drop(columns="box") if every_frame else table


def save_indexed(
    found: Iterable[tuple[dict, Features | None]], describe: Describer, clips: str | None, array: str | None,
    rows: str | None, every_frame: bool = False,
) -> None:  # fmt: skip
    """Save those of a shard's clip table, descriptors and their row table that have a path, one video after another."""
    listed, numbers = [], {}
    with ExitStack() as files:
        writer = None
        for row, video in found:
            listed.append(row)
            if video and array:
                writer = writer or files.enter_context(ArrayWriter(array, video.descriptors.shape[1:], "float16"))
                writer.append(video.descriptors)
                numbers[row["clip_id"]] = video.keyframes
        if array and not writer:  # an empty shard is joined with the others, so it needs their width
            files.enter_context(ArrayWriter(array, (describe.dimension,), "float16"))
    if rows:
        save_table(rows, _row_table(numbers, describe.computed_by, every_frame))
    if clips:
        save_table(clips, clip_table(listed, [name for row in listed[:1] for name in row if name not in DEFAULTS]))


def as_set(videos: Mapping[str, Features | tuple[np.ndarray, np.ndarray]], computed_by: str) -> ClipFeatures:
    """The descriptors of videos in memory, as a search takes them. A video can also be its keyframes and their descriptors."""
    pairs = [(one.keyframes, one.descriptors) if isinstance(one, Features) else one for one in videos.values()]
    ends = np.cumsum([0, *(len(numbers) for numbers, _ in pairs)]).tolist()
    spans = {name: (0, first, last) for name, first, last in zip(videos, ends, ends[1:])}
    array = np.concatenate([vectors for _, vectors in pairs] or [np.zeros((0, 0))], dtype=np.float16)
    clips = pd.DataFrame({"clip_id": [*videos], "set": "videos", "split": "member", "status": "ok"}, dtype="str")
    rows = _row_table({name: numbers for name, (numbers, _) in zip(videos, pairs)}, computed_by)
    return ClipFeatures(clips, spans, [array], rows, computed_by)


def stored_video(descriptors: ClipFeatures, clip_id: str, recording: Recording) -> Features:
    """A video of a set whose descriptors are stored."""
    keyframes = descriptors.table_of([clip_id])["frame"].to_numpy(np.int64)
    return Features(recording, keyframes, descriptors.of(clip_id), scale=descriptors.scale)
