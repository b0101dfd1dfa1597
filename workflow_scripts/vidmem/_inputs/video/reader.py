"""A video as a row of frames: when each is shown, which are damaged, and where it ends.

Special cases:
    * Frames are selected by their presentation times, also at a variable frame rate or in slow motion.
    * Frames that an edit list hides are not read, and time counts from the first visible frame. A change of speed in an edit
      list is only noted in the clip's reason.
    * If timestamps jump back by more than half a second, a new recording begins, and is appended. After a smaller jump, the
      frame is shown at once.
    * During a gap, the preceding frame is held. The reason notes gaps of over a second.
    * The duration is that of the frames, not of the sound. A listed duration may match either.
    * A truncated file gives the frames that remain, and the reason notes their number.
"""

from __future__ import annotations

import itertools
import math
from collections import deque
from collections.abc import Generator, Iterable, Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass, replace
from functools import cached_property

import av

from ..._base.cache import note_fault
from ..._base.reasons import Code, caused_by, code_of, has_code
from ...errors import ClipError
from .container import (
    STREAMED,
    UNSEEKABLE,
    has_alpha_track,
    is_untimed,
    main_stream,
    moving_streams,
    open_container,
    packets_of,
    raise_unless_damage,
    short_text,
    stored_size,
)
from .files import File, check_file
from .images import ALPHA_LOST, ALPHA_TRACK
from .packet_damage import BACK_S, BrokenPackets
from .size_limits import MAX_DECODER_BYTES, MAX_FRAME_PIXELS, too_large
from .track_metadata import Margins, has_other_speed, has_own_colours, stated_margins
from .video_tail import LAST, Tail, packet_ticks, tail_of

GAP_S = 1.0  # a frame that stays longer while others change more often is told as a gap, and not as lost frames
EARLY_S = 1e-6  # a frame counts as shown so much before its time: times are rounded
LOST_GAPS = 3
"""Most places where frames were lost. With more of them, the encoder left out frames that nobody lacks."""
REORDERED = 4  # frames that may be decoded before a frame that is shown earlier
SEEK_GAP_S = 10.0  # without an index, a seek over so much is worth it: most videos have a key frame in it
SEEK_FRAMES = 8  # a seek costs about the decoding of so many frames
STEPS_BACK_S = (0.0, 2.0, 10.0)  # where a seek begins before its target, until a key frame comes early enough
_HELD_BYTES = 200_000_000
"""Most bytes of the frames that wait to learn whether a later one is damaged."""
_REMEMBERED = 16, 64
"""A video is resumable if the first number of its frames fit into _HELD_BYTES, and it has shown at most the second."""
_GROWN = too_large(f"frames of more than {MAX_FRAME_PIXELS / 1e6:g} megapixels")
_MOST_BUFFERS = 24
"""Most frames that a decoder and its reader hold: H.264 and HEVC refer to 16."""


@dataclass(frozen=True)
class Shown:
    """A decoded frame.

    Attributes:
        start: when it is shown, in seconds from the first frame of the video.
        end: until when, going by its own length.
        frame: the frame as PyAV has it.
        damaged: whether it, or a frame that it may depend on, could not be decoded whole.
        after_damage: whether frames just before it may be lost.
        spoils: whether the frame that came before it is damaged, too: a hole began at its end.
        alpha: its frame of the alpha track; None without one.
    """

    start: float
    end: float
    frame: av.VideoFrame
    damaged: bool
    after_damage: bool
    spoils: bool
    alpha: av.VideoFrame | None = None


class Video:
    """A video that is open for reading from its first frame to its last. Times are seconds from the first frame.

    Attributes:
        stream: the video stream.
        damage: what FFmpeg last said of a damaged part; '' for nothing.
        end: end of the last frame that was decoded.
    """

    def __init__(self, file: File, container: av.container.InputContainer) -> None:
        """Decode the first frame of a video.

        Raises:
            ClipError: no video stream, no frame that can be decoded, or frames that are too large.
        """
        self._asks_too_much = False
        self.stream, self.damage, self.end = main_stream(container), "", 0.0
        self._file, self._container = file, container
        self._origin = math.nan  # time of the first frame in the file; nan before that frame has come
        self._begins_damaged = False
        self._tick_s = float(self.stream.time_base)
        self._rate = float(self.stream.average_rate or self.stream.guessed_rate or 25)
        self._last_s = 1 / self._rate  # length of the packet that came last
        self._stored = math.nan  # decoding time of the first packet
        self._untimed = is_untimed(self.stream)
        self._seekable = not self._untimed and container.format.name not in UNSEEKABLE
        self._has_alpha_track = has_alpha_track(self.stream)
        self._grid: tuple[float, float] | None = None  # see shown_at
        self._target = -math.inf  # the time that was asked for last; no later call asks for an earlier one
        self._frames = self._decode()
        first = next(self._frames, None)
        if first is None:
            status = "skipped" if code_of(self.damage) is Code.TOO_LARGE else "undecodable"
            raise ClipError(status, self.damage or "no decodable frame")
        self._first = [first]  # shown_at takes it out, so that its memory is freed
        self._now: tuple[Shown, Shown | None] | None = None  # the frame that is shown, and the next one
        self.remembered: dict[float, tuple[Shown, float]] | None = None  # see shown_at

    def close(self) -> None:
        """Free the decoder and its frames now. The video and its generator refer to each other."""
        self._frames.close()
        self._now = self.remembered = None

    @cached_property
    def _tail(self) -> Tail:
        return tail_of(self._file)

    @property
    def _track(self) -> tuple[str, int]:
        """Format of the file and number of the track, as stated_margins takes them."""
        form = self._container.format.name
        return form, self.stream.id if form.startswith("mov") else self.stream.index

    @cached_property
    def margins(self) -> Margins:
        """Pixels of a stored frame that the file hides."""
        return stated_margins(self._file, *self._track, stored_size(self.stream))

    @cached_property
    def traits(self) -> list[str]:
        """What is not shown as players show it, in words for the reason of a clip."""
        tracks = len(moving_streams(self._container))
        told = {
            "its beginning is damaged: times count from the first frame that is left": self._begins_damaged,
            f"one of {tracks} video tracks: the others are not read": tracks > 1,
            "an edit list changes its speed: read as it was filmed": has_other_speed(self._file, *self._track),
            "Dolby Vision with colours of its own: read without them": has_own_colours(self._file, *self._track),
            ALPHA_TRACK: self._has_alpha_track,
        }
        return [words for words, holds in told.items() if holds]

    @property
    def length(self) -> float | None:
        """Seconds from the first frame to the end of the last one. None if no packet has a time."""
        begin = self._origin if math.isnan(self._stored) or not self._untimed else self._stored
        return None if self._tail.end is None else self._tail.end - begin

    def shown_at(self, targets: Iterable[float], grid: tuple[float, float] | None = None) -> Iterator[tuple[Shown, float]]:
        """Yield the frame that is shown at each time, and when the next frame takes its place.

        The frame is the last one whose start is not after the time. Where it stands for frames that are lost, it counts as
        damaged. The iteration ends where the video ends.

        To be called once. A video that has remembered all frames of its first call takes a second one. That one gets these
        frames without decoding, and may go on to later times.

        Args:
            targets: times in seconds from the first frame, ascending.
            grid: a time and a rate in Hz, if the targets are among the times at that rate. Then frames are left out that
                are shown at none of them and that no other frame needs. So the next frame may be a later one.
        """
        # A frame of HEVC that says that none needs it may still be needed by a higher temporal layer.
        is_plain = self.stream.codec_context.name == "h264" and self._container.format.name.startswith(("mov", "matroska"))
        self._grid = grid if is_plain and not self._untimed else None
        again, self.remembered = (self.remembered, None) if self.remembered else ({}, self.remembered)
        for target in targets:
            if (found := again.pop(target, None) or self._shown_at(target)) is None:
                return
            if self.remembered is not None:
                self.remembered[target], count = found, len(self.remembered) + 1
                if count > _REMEMBERED[1] or max(count, _REMEMBERED[0]) * _bytes_of(found[0].frame) > _HELD_BYTES:
                    self.remembered = None
            yield found

    def _shown_at(self, target: float) -> tuple[Shown, float] | None:
        self._target = target
        (shown, following), self._now = self._now or (self._first.pop(), next(self._frames, None)), None
        if following is not None and self._is_worth_a_seek(following.start, target):
            self._frames.close()
            self._frames = self._seek(target)
            following = next(self._frames, None)
        while following is not None and following.start <= target + EARLY_S:
            shown, following = following, next(self._frames, None)
        is_lost = following is not None and following.after_damage and following.start - shown.start <= GAP_S
        if is_lost and shown.end - EARLY_S < target:
            shown = replace(shown, damaged=True)
        self._now = shown, following
        if following is not None:
            return shown, following.start
        # The last packet has the length of the last frame: see packet_ticks.
        self.end = shown.start + self._last_s
        return (shown, self.end) if target < self.end - EARLY_S else None

    def _is_worth_a_seek(self, now: float, target: float) -> bool:
        """Whether a key frame lies far enough behind the current frame. Where the index ends too early, a large gap decides."""
        least = SEEK_FRAMES / self._rate
        if not self._seekable or target - now <= least:
            return False
        index, wanted = self.stream.index_entries, self._ticks_before(target)
        place = index.search_timestamp(wanted) if len(index) else -1
        if self._container.format.name in STREAMED and not self._tail.runs_on:
            self._seekable = False
            return False
        if place >= 0 and index[place].timestamp * self._tick_s - self._origin - now > least:
            return True
        return target - now > SEEK_GAP_S and (place < 0 or index[-1].timestamp < wanted)

    def _ticks_before(self, target: float) -> int:
        """Decoding time of a packet that is surely shown by a time. A packet is decoded some frames before it is shown."""
        ahead = (REORDERED if self.stream.codec_context.has_b_frames else 1) / self._rate
        return int(min((self._origin + target - ahead) / self._tick_s, LAST))

    def _seek(self, target: float) -> Generator[Shown]:
        """Frames from the last key frame before a time on. Frames before the first key frame may lack what they build on."""
        for step in STEPS_BACK_S:
            try:
                self._container.seek(self._ticks_before(target - step), stream=self.stream)
            except av.FFmpegError as error:
                self._check_machine(error)
                break
            frames = self._decode()
            early = itertools.takewhile(lambda shown: shown.start <= target + EARLY_S, frames)
            first = next((shown for shown in early if self._needs_nothing(shown)), None)
            if first is not None:
                yield first
                yield from frames
                return
        self._seekable = False
        opened = self._container, self.stream
        with open_container(self._file) as container:
            self._container, self.stream = container, main_stream(container)
            try:
                yield from self._decode()
            finally:  # the stream is asked for its traits after its last frame, when this container is closed
                self._container, self.stream = opened

    def _needs_nothing(self, shown: Shown) -> bool:
        """Whether a frame is a key frame. An alpha track has key frames of its own."""
        return shown.frame.key_frame and (not self._has_alpha_track or bool(shown.alpha and shown.alpha.key_frame))

    def lost_alpha(self, shown: Shown) -> list[str]:
        """A note for a frame that should have alpha, and has none."""
        return [ALPHA_LOST] if self._has_alpha_track and shown.alpha is None else []

    @property
    def _delay(self) -> int:
        """Frames that may be decoded between a frame and one that is shown before it."""
        return REORDERED if self.stream.codec_context.has_b_frames else 0

    def _decode(self) -> Generator[Shown]:
        """Frames from the current place on. If one is damaged, so may be the few before it that are decoded after it."""
        held: deque[Shown] = deque()
        for shown in self._decoded():
            if shown.damaged and self._delay:
                held = deque(replace(before, damaged=before.damaged or not before.frame.key_frame) for before in held)
            if shown.spoils and held:
                held[-1] = replace(held[-1], damaged=True)
            held.append(shown)
            most = min(max(1, self._delay), _HELD_BYTES // _bytes_of(shown.frame))
            while len(held) > most:
                yield self._ended(held.popleft())
        yield from map(self._ended, held)

    def _ended(self, shown: Shown) -> Shown:
        self.end = shown.end
        return shown

    def _decoded(self) -> Iterator[Shown]:
        """Frames as the decoder gives them. A part that cannot be decoded is passed over and noted."""
        damaged, before, passed_s, since, spoils = False, None, 0.0, math.inf, False
        streamed = self._container.format.name in STREAMED
        even, begins = streamed and self._tail.skipped <= LOST_GAPS, math.isnan(self._origin)
        broken = BrokenPackets(self.stream, even, begins, self._is_at_joint)
        alphas, buffers, recent = None, _Buffers(), deque[float](maxlen=2 * REORDERED)
        if self._has_alpha_track:
            from .alpha_tracks import AlphaDecoder

            alphas = AlphaDecoder(self.stream)
        for packet in self._packets():
            opened = broken.ends_in_zeros
            spoiled = broken.see(packet)
            if self._grid:
                is_odd = damaged or spoiled or broken.restarted or passed_s or not before or before.frame.interlaced_frame
                is_spared = self._is_passed_over(packet, recent) and not is_odd
                self.stream.codec_context.skip_frame = "NONREF" if is_spared else "DEFAULT"
            try:
                frames = packet.decode()
            except (av.FFmpegError, ValueError) as error:
                self._check_machine(error)
                self._note(_GROWN if self._is_refused(error) else error)
                broken.latest, spoiled, frames = packet.pts, True, []
            self._begins_damaged |= spoiled and math.isnan(self._origin)
            damaged, since = (True, 0) if spoiled else (damaged, since)
            spoils |= spoiled and opened
            alpha = alphas.decode(packet) if alphas else None
            for frame in frames:
                buffers.see(frame, alpha)
                damaged = bool(frame.is_corrupt) or (damaged and not broken.is_healed_by(frame))
                start = self._time_of(frame, before) + passed_s
                if before is not None and broken.restarted and start < before.start - BACK_S:  # another recording follows
                    passed_s, broken.restarted = passed_s + before.end - start, False
                    start = before.end
                length = frame.duration * self._tick_s if frame.duration else 1 / self._rate
                start = start if before is None else max(start, before.start)
                unusable = damaged or bool(alphas and alphas.broken)
                before = Shown(start, start + length, frame, unusable, since <= self._delay, spoils, alpha)
                since, spoils = since + 1, False
                yield before

    def _is_passed_over(self, packet: av.Packet, recent: deque[float]) -> bool:
        """Whether a frame that came earlier takes the place of a packet's frame before the next time that may be asked for.

        Args:
            recent: when the frames of the last packets are shown. This one is added.
        """
        if packet.pts is None or packet.is_discard or not self._grid:
            return False
        (first, rate), start = self._grid, packet.pts * self._tick_s - self._origin
        target = max(self._target, first + math.ceil((start - 2 * EARLY_S - first) * rate) / rate)
        is_replaced = any(start < other <= target + EARLY_S / 2 for other in recent)
        recent.append(start)
        return is_replaced

    def _is_refused(self, error: Exception) -> bool:
        """Whether the decoder failed at the limit on pixels. Some decoders then have the new size, and others none."""
        pixels = math.prod(stored_size(self.stream))
        # Frames that refer to a refused one fail, too.
        refused = isinstance(error, av.ArgumentError) or has_code(self.damage, Code.TOO_LARGE)
        return pixels > MAX_FRAME_PIXELS or (not pixels and refused)

    def _is_at_joint(self, packet: av.Packet) -> bool:
        """Whether a packet only seems damaged, or to follow a lost one, because recordings were joined there."""
        if self._container.format.name != "mpegts" or packet.pos is None:
            return False
        from .transport_joints import is_at_joint

        return is_at_joint(self._file, packet.pos)

    def _packets(self) -> Iterator[av.Packet]:
        try:
            for packet in packets_of(self._container, self.stream):
                if math.isnan(self._stored) and packet.dts is not None:
                    self._stored = packet.dts * self._tick_s
                self._last_s = packet_ticks(self._file, self.stream, packet) * self._tick_s or self._last_s
                yield packet
        except (av.FFmpegError, OSError, ValueError) as error:
            self._check_machine(error)
            self._note(error)

    def _time_of(self, frame: av.VideoFrame, before: Shown | None) -> float:
        """Time of a frame in seconds from the first one; where the frame before ends if the file says nothing.

        Frames come in the order of showing. So where presentation times are not stored, decoding times put in order serve: that
        of the packet with which a frame comes.
        """
        ticks = frame.dts if self._untimed or frame.pts is None else frame.pts
        if math.isnan(self._origin):
            self._origin = 0.0 if ticks is None else ticks * self._tick_s
        if ticks is None:
            return 0.0 if before is None else before.end
        return ticks * self._tick_s - self._origin

    def _check_machine(self, error: Exception) -> None:
        """See raise_unless_damage. A file that has been found to ask for absurd memory is not decoded for that again."""
        lacks_memory = isinstance(error, av.error.MemoryError)
        if not (lacks_memory and self._asks_too_much):
            raise_unless_damage(error, self._file)
        self._asks_too_much |= lacks_memory

    def _note(self, error: Exception) -> None:
        note_fault(error)
        cause = _GROWN.reason if error is _GROWN else short_text(error)
        self.damage = caused_by(cause, Code.OTHER, f"damaged after {self.end:.3f} s") if self.end else cause


def _bytes_of(frame: av.VideoFrame) -> int:
    return max(1, sum(plane.buffer_size for plane in frame.planes))


class _Buffers:
    """The memory of a decoder. It reuses the buffers that nothing refers to, so their addresses tell how many it has."""

    def __init__(self) -> None:
        self._size, self._addresses = 0, set[int]()

    def see(self, *frames: av.VideoFrame | None) -> None:
        """Take decoded frames. Raises ClipError if too many of their size are held at once."""
        for frame in filter(None, frames):
            if (size := _bytes_of(frame)) != self._size:  # the decoder drops its buffers
                self._size, self._addresses = size, set()
            if size * _MOST_BUFFERS > MAX_DECODER_BYTES:
                self._addresses.add(frame.planes[0].buffer_ptr)
            if size * len(self._addresses) > MAX_DECODER_BYTES:
                held = f"{len(self._addresses)} frames of {frame.width} x {frame.height} pixels ({frame.format.name})"
                raise too_large(f"its decoder holds {held}, more than {MAX_DECODER_BYTES / 1e9:g} GB")


@contextmanager
def open_video(file: File) -> Iterator[Video]:
    """Open a video.

    Args:
        file: video file, or its content.

    Raises:
        ClipError: missing, empty, no footage, without a video stream, or without a frame that can be decoded.
    """
    check_file(file)
    with open_container(file) as container, closing(Video(file, container)) as video:
        yield video


def lengths_of(file: File) -> Iterator[float]:
    """Lengths that a list may rightly state of a video, in seconds: first of the whole file with its sound, then of its frames.

    Nothing comes if the file cannot be read; read_windows reports such a file.
    """
    try:
        check_file(file)
        with open_container(file) as container:
            if container.duration is not None:
                yield container.duration / av.time_base
            with closing(Video(file, container)) as video:
                length = video.length
            if length is not None:
                yield length
    except ClipError:
        return
