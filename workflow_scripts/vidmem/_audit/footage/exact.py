"""Whether two recordings have equal bytes, or decode to equal pixels. Unlike a score, that holds for a blank picture, too."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator
from dataclasses import replace
from itertools import groupby, zip_longest
from pathlib import Path

import av
import cv2
import numpy as np

from ..._base.cache import remembered_hash
from ..._base.hashes import hash_frames
from ..._base.identity import hash_text
from ..._base.machine.faults import suppress_file_faults
from ..._inputs.datasets.recording import Recording
from ..._inputs.video.container import open_container
from ..._inputs.video.files import File, open_content
from .same_frames import FULL_SIDE, at_every_frame
from .traits import DEPTH, TRANSPARENCY, container_of, file_of, frames_as_stored, traits_of


def byte_digest(video: Recording) -> str:
    """Hash of all bytes of its file, and of which part of it is meant; '' for frames that have no file of their own.

    A fingerprint would not do, because it skips most of a large file. Raises ClipError or OSError if that cannot be read.
    """
    if (file := file_of(video)) is None:
        return ""
    whole = remembered_hash(file) if isinstance(file, Path) else hashlib.sha256(file).hexdigest()
    return hash_text(whole, float(video.start_s), video.end_s, video.crop)


def pixel_digest(video: Recording) -> str:
    """Hash of all its frames at their full size. Errors: see byte_digest."""
    return hash_text(video.frames, *_frame_digests(video))


def have_equal_bytes(one: Recording, other: Recording) -> bool:
    """Whether two recordings are the same part of equal files. Errors: see byte_digest."""
    return one.fingerprint == other.fingerprint and "" != byte_digest(one) == byte_digest(other)


def have_equal_pixels(one: Recording, other: Recording) -> bool:
    """Whether their pixel digests are equal. Decoding stops at the first frame that differs. Errors: see byte_digest."""
    pairs = zip_longest(_frame_digests(one), _frame_digests(other))
    return one.frames == other.frames and all(own == theirs for own, theirs in pairs)


def have_equal_levels(one: Recording, other: Recording) -> bool:
    """Whether two images, arrays or runs of frames are equal in all their bits and channels. Frames show only a part."""
    pairs = zip_longest(map(_levels, frames_as_stored(one)), map(_levels, frames_as_stored(other)))
    return all(own is not None and theirs is not None and np.array_equal(own, theirs) for own, theirs in pairs)


def has_only_the_same(copy: Recording, original: Recording) -> bool:
    """Whether a recording with the pixels of another has nothing of its own beside them. Errors: see byte_digest.

    Pixels show neither sound nor metadata, and neither alpha nor further bits. What cannot be compared counts as its own.
    """
    own_traits = traits_of(copy)
    if own_traits - {DEPTH, TRANSPARENCY}:
        return False
    unseen = (own_traits | traits_of(original)) & {DEPTH, TRANSPARENCY}
    container, other_container = container_of(copy), container_of(original)
    if container and other_container:  # an alpha track may lie beside the packets
        return TRANSPARENCY not in unseen and [] != _track_digests(container) == _track_digests(other_container)
    if container or other_container:
        return False
    is_animated = any(video.fps and file_of(video) is not None for video in (copy, original))
    return not unseen or (not is_animated and have_equal_levels(copy, original))


def _track_digests(file: File) -> list[str]:
    """The sorted hashes of the packets of each track, which another container leaves as they are; [] if it is damaged."""
    with open_container(file) as container, suppress_file_faults(av.FFmpegError):
        digests = {stream.index: hashlib.sha256() for stream in container.streams}
        for packet in container.demux():
            digests[packet.stream.index].update(bytes(packet))
        return sorted(digest.hexdigest() for digest in digests.values())
    return []


def _levels(frame: File | np.ndarray) -> np.ndarray | None:
    if isinstance(frame, np.ndarray):
        return np.nan_to_num(frame)
    with open_content(frame) as content, suppress_file_faults(cv2.error):
        return cv2.imdecode(np.frombuffer(content.read(), np.uint8), cv2.IMREAD_UNCHANGED)
    return None


def _frame_digests(video: Recording) -> Iterator[str]:
    return (digest for digest, _ in groupby(hash_frames(frame[None]) for frame in _stored_frames(video)))


def _stored_frames(video: Recording) -> Iterator[np.ndarray]:
    # Further frames follow the last sampled one.
    video = at_every_frame(replace(video, frames=video.frames + 1) if video.fps else video, FULL_SIDE)
    before = None
    for _, frame, _ in video.pictures(range(video.frames)):
        if frame is not before:
            yield frame
        before = frame
