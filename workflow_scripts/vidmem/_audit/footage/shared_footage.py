"""What two real items share: all of one, some seconds, an intro, or only a scene. See `shared_footage`.

It aligns and tests as an audit does, but asks for more: a model may redraw a video, and a duplicate has its pixels.

Special cases:
    * Bars of any colour are left out. Two images are duplicates if at most 2 % of one lies outside the other, and otherwise
      they overlap. They are near duplicates if 85 % of their detail agrees.
    * The static parts of a video, such as its background, must also appear in its duplicate.
    * Videos are near duplicates if they have the same frames at only some moments, or if their seconds cannot be aligned
      although they are nearly identical.
    * Videos in which nothing moves must agree from end to end, because two recordings of an empty scene also agree for a while.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

import numpy as np

from ..._inputs.video.regions import FRAME
from ...errors import ClipError
from ..align.in_space import closeness_of, overlay_by_boxes, polish_overlay
from ..align.in_time import SURE_CORRELATION
from ..align.movement import SEGMENT_S, FrameMatch
from ..extract.indexing import Features
from ..search.places import places_of
from ..search.refining import refine
from ..search.segments import Segment, joined_segments
from ..verify.agreement import MIN_CHANGE_EVIDENCE, is_same_footage, pixels_agree
from ..verify.candidates import DISTINCT_FRAME_SCORE
from ..verify.colours import Colouring
from ..verify.moments import SAMPLE_REACH_S, SOURCE_REACH_S, Moment
from ..verify.pairs import Pair
from .every_frame import contradicting_seconds
from .frame_by_frame import frames_in_files
from .same_frames import same_frames
from .second_look import are_equal, is_near_throughout, keyframe_scores, nearly_equal, through_one_frame
from .views import MAX_UNSEEN, View, closest_view

DUPLICATE, OVERLAP, INTRO, SCENE = "duplicate", "overlap", "shared intro", "same scene"
NEAR = "near duplicate"
"""Nearly identical, but the pixels do not confirm that it is the same footage."""
MIN_SHARED_S = 1.0
"""Seconds that two videos must share, unless that is all of one. Two takes of one scene agree for a moment."""
LOOSE_END_S = 0.75
"""A segment that stops so close to the end of a video reaches it. Alignment loses the frames of a fade or of a jerk."""
MAX_OWN_S, MIN_COVERED = 0.25, 0.95
"""A video lies within another if at most so many seconds at either end are its own, and this share of it is aligned."""
MOVING, IDLE = "moving", "idle"
MIN_SURE_CHANGE, CLEAR_CHANGE = 0.5, 0.8
"""Evidence from which a contradiction leaves a doubt, and from which none is sought."""
MAX_NEAR_DISTANCE = 1.4
"""FrameMatch.distance up to which heavy compression may be all that keeps two videos from having the same frames."""
MAX_CONTRADICTING_S = 0.3
"""See contradicting_seconds."""
PLAINLY_CONTRADICTING_S = 2 * MAX_CONTRADICTING_S
"""The same for a first look at a few seconds, whose registration is rougher."""
MAX_INTRO_SHARE = 2 / 3
"""Share of the longer video up to which a common beginning or end is an intro. Beyond that they are versions of one video."""
MIN_NEAR_SHARE = 0.5
"""Share of the shorter video that must be so. Two takes of a fixed camera both begin with the empty scene."""


class Span(NamedTuple):
    """Seconds that show the same in two files; NaN for an image. `other_start_s` is the later one if a file runs backwards."""

    start_s: float
    end_s: float
    other_start_s: float
    other_end_s: float

    def swapped(self) -> Span:
        """The same, as the other file has it."""
        order = -1 if self.other_start_s > self.other_end_s else 1
        return Span(*self[2:][::order], *self[:2][::order])


class Shared(NamedTuple):
    """What an item has in common with another one.

    Attributes:
        relation: DUPLICATE if one lies within the other, OVERLAP, NEAR, INTRO (also an outro), SCENE, or '' for nothing.
        spans: the shared seconds.
        own_s, other_own_s: seconds that only this one has, or only the other, if it lies within its partner; else infinite.
        has_one_view: whether neither shows a part of the picture that the other lacks.
    """

    relation: str
    spans: tuple[Span, ...] = ()
    own_s: float = math.inf
    other_own_s: float = math.inf
    has_one_view: bool = False

    def swapped(self) -> Shared:
        """The same, as the other item has it."""
        return Shared(self.relation, tuple(map(Span.swapped, self.spans)), self.other_own_s, self.own_s, self.has_one_view)


def shared_footage(one: Features, other: Features) -> Shared:
    """Compare two videos or images by their pixels, wherever their keyframes resemble each other. No network takes part.

    Raises:
        ClipError: a file cannot be read again.
    """
    if one.recording.frames > other.recording.frames:
        return shared_footage(other, one).swapped()
    if one.recording.frames == 1:
        return _of_image(one, other)
    segments = _aligned(one, other)
    if not _long_enough(segments, one, other):
        segments += through_one_frame(one, other)
    # Where little moves, any speed aligns. Videos of one length are then also tried frame by frame.
    if other.recording.frames - one.recording.frames <= 1 and all(segment.speed != 1 for segment in segments):
        if (found := _of_videos(one, other, [Segment("", "", 0.0, 0, 0, 0, 0, one.recording.frames)])).relation == DUPLICATE:
            return found
    # Only a sample is tried as a crop of its source.
    if max((segment.fit for segment in segments), default=0) < SURE_CORRELATION and (reverse := _aligned(other, one)):
        if (found := _of_videos(other, one, reverse).swapped()).spans or found.relation == NEAR or not segments:
            return found
    return _of_videos(one, other, segments)


def _of_image(image: Features, other: Features) -> Shared:
    video = other.recording
    moment = Moment(image.recording, 0, 0)
    frame = int(other.keyframes[keyframe_scores(image, other).argmax()])
    source = Moment(video, frame, SOURCE_REACH_S).at(frame)
    if video.frames > 1:
        source = Pair(moment, source).source
    view = closest_view(moment.image, source.image)
    if not view.is_equal:
        return Shared(NEAR if view.is_nearly_equal else SCENE * view.shows_one_scene)
    if video.frames > 1:
        second = video.start_s + source.frame / video.fps
        return Shared(OVERLAP, (Span(math.nan, math.nan, second, second),))
    own, other_own = (0.0 if share <= MAX_UNSEEN else math.inf for share in view.unseen)
    relation = DUPLICATE if min(own, other_own) == 0 else OVERLAP
    return Shared(relation, (Span(*[math.nan] * 4),), own, other_own, own == other_own == 0)


def _aligned(sample: Features, source: Features) -> list[Segment]:
    places = [place._replace(leading=True) for place in places_of("", sample, {"source": source})]
    segments = refine(places, {"": sample}, source, None)
    if note := next((segment.note for segment in segments if segment.note), ""):
        raise ClipError("undecodable", note)
    rates = sample.recording.fps, source.recording.fps
    return [_to_ends(segment, sample, source) for segment in joined_segments(segments, *rates) if segment.fit]


def _long_enough(segments: Sequence[Segment], sample: Features, source: Features) -> list[Segment]:
    shortest = min(MIN_SHARED_S * sample.recording.fps, sample.recording.frames, source.recording.frames) - 1
    return [segment for segment in segments if segment.frames * min(1, abs(segment.speed)) >= shortest]


def _step(segment: Segment, sample: Features, source: Features) -> float:
    return segment.speed * source.recording.fps / sample.recording.fps


def _to_ends(segment: Segment, sample: Features, source: Features) -> Segment:
    """A segment that is lengthened to where one of the videos begins or ends, if that is within LOOSE_END_S."""
    step, first, last = _step(segment, sample, source), segment.query_first, segment.query_first + segment.frames - 1
    low, high = sorted(round(first + (edge - segment.reference_first) / step) for edge in (0, source.recording.frames - 1))
    low, high, reach = max(0, low), min(sample.recording.frames - 1, high), LOOSE_END_S * sample.recording.fps
    first, last = low if 0 < first - low <= reach else first, high if 0 < high - last <= reach else last
    shown = max(0, round(segment.reference_first + (first - segment.query_first) * step))
    return replace(segment, query_first=first, frames=last + 1 - first, reference_first=shown)


def _moments(segment: Segment, sample: Features, source: Features) -> Iterator[tuple[Moment, Moment]]:
    """A segment at the keyframes that the other video explains least and best, and then at frames far from these."""
    own, step = range(segment.query_first, segment.query_first + segment.frames), _step(segment, sample, source)
    ends = sorted(round(segment.reference_first + passed * step) for passed in (0, len(own) - 1))
    theirs = range(max(0, ends[0] - 1), min(source.recording.frames, ends[1] + 2))
    scores = dict(zip(sample.keyframes.tolist(), keyframe_scores(sample, source).max(axis=1)))
    shown = [frame for frame in sample.keyframes[sample.descriptors.any(axis=1)].tolist() if frame in own]
    tested = [*dict.fromkeys(end(shown, key=scores.__getitem__, default=own[len(own) // 2]) for end in (min, max))]
    for frame in (own[len(own) * sixth // 6] for sixth in (3, 1, 5)):
        tested += [frame] * all(abs(frame - other) > SEGMENT_S / 2 * sample.recording.fps for other in tested)
    for frame in tested if theirs else ():
        other = min(max(round(segment.reference_first + (frame - own.start) * step), theirs[0]), theirs[-1])
        moment = Moment(sample.recording, frame, SAMPLE_REACH_S, own, int(np.sign(step)))
        yield (moment.at(frame), Moment(source.recording, other, SOURCE_REACH_S * max(1, abs(segment.speed)), theirs).at(other))


def _is_other_take(sample: Moment, source: Moment, shown_at: Callable[[int], int]) -> bool:
    """Whether two moments plainly show other events before one camera. It needs no keypoints, and settles most neighbours."""
    whole = overlay_by_boxes(sample.image, source.image, FRAME, FRAME, mirrored=False)
    registered = max(whole, polish_overlay(whole), key=closeness_of)
    if not registered.shows_one_scene:
        return False
    pair = Pair(sample, source, registered)
    if not pair.change or pair.evidence >= MIN_CHANGE_EVIDENCE:
        return False
    return contradicting_seconds(pair, sample.span[:-1], shown_at) > PLAINLY_CONTRADICTING_S


def _tested(segment: Segment, sample: Features, source: Features) -> tuple[str, View | None]:
    """Whether a segment is MOVING or IDLE footage of both videos, NEAR, one SCENE, or ''; and the view that registers them."""
    tested, step = list[Pair](), _step(segment, sample, source)
    frames = range(segment.query_first, segment.query_first + segment.frames)

    def shown_at(frame: int) -> int:
        return round(segment.reference_first + (frame - frames.start) * step)

    for moments in _moments(segment, sample, source):
        if not tested and not segment.view and _is_other_take(*moments, shown_at):
            return SCENE, None
        tested.append(Pair(*moments))

    def second_look() -> list[View]:
        probed = dict.fromkeys([tested[0].sample.frame, *(frames[len(frames) * sixth // 6] for sixth in (3, 1, 5))])
        moments = [(frame / sample.recording.fps, shown_at(frame) / source.recording.fps) for frame in probed]
        return nearly_equal(same_frames(sample.recording, source.recording, moments, abs(segment.speed)))

    scenes = [pair for pair in tested if pair.overlay.shows_one_scene and pair.colouring is Colouring.SAME]
    best = max(scenes or tested, key=lambda pair: pair.overlay.correlation, default=None)
    if not best or not (segment.fit >= SURE_CORRELATION or any(map(pixels_agree, scenes))):
        return SCENE * bool(scenes), None
    # The first test is where they agree least. Clear changes there hold under new subtitles, too.
    may_contradict = scenes and tested[0].change_evidence < CLEAR_CHANGE
    if may_contradict and contradicting_seconds(best, frames, shown_at) > MAX_CONTRADICTING_S:
        # Thumbnails also contradict each other at the rim of an inset picture.
        is_open = all(pair.change and pair.evidence >= MIN_SURE_CHANGE for pair in tested) and are_equal(second_look())
        return NEAR if is_open else SCENE, None

    kind = _by_frames(frames_in_files(pair, segment.speed) for pair in tested)
    if kind == IDLE and all(map(is_same_footage, tested)):
        return IDLE, View.of(best.overlay)
    if kind in (MOVING, NEAR) and scenes:
        return kind, View.of(best.overlay)
    if kind != SCENE and (views := second_look()):
        return MOVING if kind == MOVING else NEAR, views[0]
    return SCENE * bool(scenes), None


def _by_frames(matches: Iterable[FrameMatch]) -> str:
    """What the frames at some moments say: MOVING footage of both videos, NEAR, only a SCENE, or IDLE if nothing moves.

    One moment that plainly differs keeps both files, because each has footage of its own.
    """
    kind = IDLE
    for match in matches:
        if match.is_repost:
            kind = MOVING
        elif not match.moves:
            continue
        elif match.distance > MAX_NEAR_DISTANCE:
            return NEAR if kind == MOVING else SCENE
        elif kind == IDLE:
            kind = NEAR
    return kind


def _of_videos(sample: Features, source: Features, segments: list[Segment]) -> Shared:
    fit = max((one.fit for one in segments if one.frames >= MIN_NEAR_SHARE * sample.recording.frames), default=0.0)
    segments = _long_enough(segments, sample, source)
    if not segments:
        return Shared(NEAR * is_near_throughout(sample, source, fit))
    tested = [(segment, *_tested(segment, sample, source)) for segment in segments]

    def measured(*kinds: str) -> Shared:
        return _measured(sample, source, [segment for segment, kind, _ in tested if kind in kinds])

    moves = any(kind == MOVING for _, kind, _ in tested)
    has_one_view = all(max(view.unseen) <= MAX_UNSEEN for _, _, view in tested if view)
    found = measured(MOVING, IDLE)._replace(has_one_view=has_one_view)
    if found.relation == OVERLAP and all(_is_intro(span, (sample, source), moves) for span in found.spans):
        return found._replace(relation=INTRO)
    # Where nothing happens, two takes of one camera are equal, too. So idle videos must agree from end to end.
    if moves or max(found.own_s, found.other_own_s) < math.inf:
        return found
    doubtful = sum(segment.frames for segment, kind, _ in tested if kind in (NEAR, IDLE))
    if doubtful >= MIN_NEAR_SHARE * sample.recording.frames:
        return Shared(NEAR)
    return Shared(SCENE * any(kind for _, kind, _ in tested))


def _measured(sample: Features, source: Features, segments: list[Segment]) -> Shared:
    """Segments that have passed, in seconds of the files."""
    spans, (mine, theirs) = list[Span](), (sample.recording, source.recording)
    for segment in sorted(segments, key=lambda segment: segment.query_first):
        start, length = segment.query_first / mine.fps, segment.frames / mine.fps
        other = (segment.reference_first + (segment.speed < 0)) / theirs.fps
        ends = np.clip([other, other + length * segment.speed], 0, theirs.frames / theirs.fps) + theirs.start_s
        spans.append(Span(mine.start_s + start, mine.start_s + start + length, *ends.tolist()))
    ends_of = [span[:2] for span in spans], [span.swapped()[:2] for span in spans]
    own = _own_seconds(sample, source, ends_of[0]), _own_seconds(source, sample, ends_of[1])
    return Shared("" if not spans else OVERLAP if min(own) == math.inf else DUPLICATE, tuple(spans), *own)


def _own_seconds(video: Features, other: Features, spans: list[tuple[float, float]]) -> float:
    """Seconds at the ends of a video that no span covers; infinite unless it lies within them. Blank frames do not count."""
    recording, frames = video.recording, np.arange(video.recording.frames)
    seconds, keyframes = recording.start_s + (frames + 0.5) / recording.fps, video.keyframes
    nearest = np.searchsorted((keyframes[1:] + keyframes[:-1]) / 2, frames)
    left = np.asarray(video.descriptors.any(axis=1))[nearest]
    for start, end in spans:
        left &= (seconds < start) | (seconds > end)
    ends = np.array([left.argmin(), left[::-1].argmin()])
    is_within = spans and ends.max() <= MAX_OWN_S * recording.fps and left.sum() - ends.sum() <= (1 - MIN_COVERED) * len(left)
    # A gap is a failure of alignment, unless the other video is shorter or has no such frames.
    is_longer = len(left) / recording.fps > other.recording.frames / other.recording.fps + MIN_SHARED_S
    is_distinct = video.scale.at_least(keyframe_scores(video, other).max(axis=1)) < DISTINCT_FRAME_SCORE
    missing = left & (is_longer | is_distinct[nearest])
    is_within = is_within and missing.sum() <= MIN_SHARED_S * recording.fps
    return float(ends.sum() / recording.fps) if is_within and not left.all() else math.inf


def _is_intro(span: Span, videos: tuple[Features, Features], moves: bool) -> bool:
    """Whether both videos begin with a span, or end with it. Two cuts of one film would go on alike.

    A span in which nothing moves must be another picture than the rest, or it is the idle scene itself.
    """
    recordings = [video.recording for video in videos]
    starts, ends = np.array([span[:2], span[2:]]).T - [one.start_s for one in recordings]
    lengths = np.array([one.frames / one.fps for one in recordings])
    seconds = videos[0].keyframes / recordings[0].fps
    inside = (starts[0] <= seconds) & (seconds < ends[0])
    across = keyframe_scores(videos[0], videos[0])[np.ix_(inside, ~inside)].max(initial=0)
    is_cut = videos[0].scale.at_least(across) < DISTINCT_FRAME_SCORE
    before, after = starts > LOOSE_END_S, lengths - ends > LOOSE_END_S
    is_placed = (after.all() and not before.any()) or (before.all() and not after.any())
    return bool(is_placed and (moves or is_cut) and span.end_s - span.start_s < MAX_INTRO_SHARE * lengths.max())
