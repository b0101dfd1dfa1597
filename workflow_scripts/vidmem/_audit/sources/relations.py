"""How two real items are related. docs/reference/methods/versions.md has the table of relations.

A *version* shows the same picture or shot after edits. An *overlap* shares only a part, as a compilation or a collage does.
The pixels decide both, in `link_between`. *Takes* are what the user or the names of files state; see table.py.
Any other item that scores MIN_ALIKE_SCORE is a *look-alike*.

Special cases:
    * Each of two versions shows the main part of the other: its middle, and at least 15 % of the frame and 45 % of the length.
      So a print in a mock-up only overlaps unless it covers the middle. The middle image of a collage of three passes for such
      a print.
    * If less than 70 % of a video is shared, it must continue from the shared part without a cut. Otherwise it is a
      compilation.
    * Two videos that start alike, but end in different events, are look-alikes. A logo or caption that appears late is no such
      difference.
    * Images that resolve 40 pixels or less are too coarse to show graphics. They are versions if `vidmem duplicates` calls them
      near duplicates.
    * Such images, and two drawings, must also share more than a pose, or two handwritten nines would pass. So a symmetric
      drawing, or one before a plain backdrop, is not joined with a version that has a caption.
    * An object that only one of two frames of a fixed camera shows can pass for a sticker or a banner. A crop of a nearly empty
      image may not be recognized.
    * Motionless videos with equal pixels are versions. So the margin can make a sample with those pixels memorized, even if the
      verifier takes it for an idle scene.
    * The margin of motion recognizes duplicates by their flow, and does not use versions.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

import numpy as np

from ..._inputs.datasets.recording import Recording
from ..align.images import Image
from ..align.in_space import CONCLUSIVE_INLIERS, overlay_by_keypoints
from ..align.keypoints import MIN_INLIERS
from ..align.mismatch import mismatch_of
from ..extract.indexing import Features
from ..footage.edits import edits_of
from ..footage.frame_by_frame import frames_in_files
from ..footage.same_frames import same_frames
from ..footage.second_look import at_keyframes, keyframe_scores
from ..footage.shared_footage import (
    DUPLICATE,
    LOOSE_END_S,
    MIN_SHARED_S,
    NEAR,
    OVERLAP,
    SCENE,
    Shared,
    Span,
    shared_footage,
)
from ..footage.surroundings import is_compiled
from ..footage.views import View, closest_view, usual_views
from ..verify.agreement import MIN_CHANGE_EVIDENCE
from ..verify.moments import SAMPLE_REACH_S, SOURCE_REACH_S, Moment
from ..verify.pairs import Pair
from ..verify.pose import is_drawing, shares_only_pose
from .graphics import differs_only_by_graphics
from .places import Place

MIN_ALIKE_SCORE = 0.4
"""GSSCD of keyframes from which two items look alike, and may be versions. Refinement lifts many such pairs over 0.5."""
MIN_VIEW_AGREEMENT = 0.35
"""Share of their detail in which two registered frames must agree before graphics are sought. A banner leaves about half."""
MIN_UNBROKEN_SHARE = 0.7
"""Two cuts of one shot agree for this share of the time in which both run. Videos with a shared intro go on differently."""
MIN_PARTING_MISMATCH = 0.1
"""Mismatch from which the last frames of two videos may show other events, as small as the movement of a finger."""
MIN_PARTING_RATIO = 5
"""They do if it is so many times that of the first frames. Compression and edits change all frames about equally."""
MIN_ADDED_MARKS_RATIO = 3
"""A frame has added graphics if it has more than so many times the marks of the other; see Edits."""


class Link(NamedTuple):
    """That two items share footage: where the first lies in the second, and whether they are versions or only overlap."""

    place: Place
    is_version: bool


def link_between(one: Features, other: Features) -> Link | None:
    """Compare two images or videos by their pixels; None if they share no footage, or only an intro.

    Raises:
        ClipError: a file cannot be read again.
    """
    videos = one.recording, other.recording
    if all(video.frames == 1 for video in videos):
        view = one_picture(*(Moment(video, 0, 0).image for video in videos))
        if view is None or _are_look_alikes(view):
            return None
        return Link(place := _place_in_frame(view), place.is_mutual)
    shared = shared_footage(one, other)
    is_shared = shared.relation in (DUPLICATE, OVERLAP)
    if any(video.frames == 1 for video in videos):
        return Link(Place(), is_version=False) if is_shared else None
    if shared.relation in ("", NEAR, SCENE) and (span := _span_by_frames(one, other)):
        return _link_of_videos(*videos, Shared(OVERLAP, (span,)))
    return _link_of_videos(*videos, shared) if is_shared else None


def one_picture(one: Image, other: Image) -> View | None:
    """The view under which two frames are one picture; None if there is none."""
    are_tiny = one.is_tiny, other.is_tiny  # their graphics cannot be told from content
    if any(are_tiny) and (view := closest_view(one, other)).is_nearly_equal:
        return view
    if all(are_tiny):
        return None
    for view in _views(one, other):
        if view.agreement >= MIN_VIEW_AGREEMENT and differs_only_by_graphics(view):
            return None if view.is_recoloured else view
    return None


def _are_look_alikes(view: View) -> bool:
    """Whether two images pass for one picture only because they are simple, as two digits or the icons of two letters do."""
    images = view.sample, view.source
    are_simple = any(image.is_tiny for image in images) or all(map(is_drawing, images))
    return are_simple and shares_only_pose(view)


def _views(one: Image, other: Image) -> Iterator[View]:
    """Registrations, the cheapest first. Unpolished ones are needed, because polishing is drawn towards bold lettering."""
    yield max(usual_views(one, other), key=lambda view: view.covered)
    fitted = overlay_by_keypoints(one, other)
    if fitted and fitted.inliers >= MIN_INLIERS // 2:
        yield View.of(fitted)
    yield View.of(fitted).polished() if fitted and fitted.inliers >= CONCLUSIVE_INLIERS else closest_view(one, other)


def _place_in_frame(view: View) -> Place:
    """A view as a place. A rotation is left out."""
    stretch = np.copysign(np.linalg.norm(view.warp[:, :2], axis=0), np.diag(view.warp[:, :2]))
    scale = stretch * view.sample.size / view.source.size
    middle = (view.warp @ [*(np.array(view.sample.size) - 1) / 2, 1] + 0.5) / view.source.size
    return Place((*(middle - scale / 2).tolist(), 0.0), (*scale.tolist(), 1.0))


def _span_by_frames(one: Features, other: Features) -> Span | None:
    """All seconds in which two videos run, if they have the same frames, and are one picture at several moments.

    This finds the cuts that did not align, because they are also cropped, have bold lettering, or lie within a mock-up.
    """
    mine, theirs = one.recording, other.recording
    scores = keyframe_scores(one, other)
    row, column = divmod(int(scores.argmax()), scores.shape[1])
    pair = Pair(
        Moment(mine, int(one.keyframes[row]), SAMPLE_REACH_S), Moment(theirs, int(other.keyframes[column]), SOURCE_REACH_S)
    )
    if not (pair.overlay.is_broad and pair.change and pair.change.score >= MIN_CHANGE_EVIDENCE):
        return None  # this spares most other takes the decoding of all their frames
    if not frames_in_files(pair, speed=1).is_repost:
        return None
    (frame,) = at_keyframes(one, other, [(row, column)])
    ahead_s = frame.seconds[1] - frame.seconds[0]
    start_s, end_s = max(0.0, -ahead_s), min(mine.frames / mine.fps, theirs.frames / theirs.fps - ahead_s)
    if end_s - start_s < MIN_SHARED_S or not one_picture(frame.view.sample, frame.view.source):
        return None
    for frame in same_frames(mine, theirs, [(second, second + ahead_s) for second in np.linspace(start_s, end_s, 7)[1::2]]):
        if not one_picture(frame.view.sample, frame.view.source):
            return None
    return Span(
        mine.start_s + start_s, mine.start_s + end_s, theirs.start_s + ahead_s + start_s, theirs.start_s + ahead_s + end_s
    )


def _link_of_videos(one: Recording, other: Recording, shared: Shared) -> Link | None:
    longest = max(shared.spans, key=lambda span: span.end_s - span.start_s)
    view = next(filter(None, (one_picture(*frames) for frames in _aligned_frames(one, other, longest))), None)
    if view is None:  # they change alike, as two subjects before one moving backdrop do
        return None
    if _share_only_start(one, other, longest):
        return None
    first, end = _fractions(one, longest)
    other_first, other_end = ((second - other.start_s) * other.fps / other.frames for second in longest[2:])
    scale = (other_end - other_first) / (end - first) or 1.0
    place = Place((0.0, 0.0, other_first - scale * first), (1.0, 1.0, scale)).then(_place_in_frame(view))
    swapped = shared.swapped()
    return Link(place, place.is_mutual and _is_cut(one, shared, place.inverse) and _is_cut(other, swapped, place))


def _share_only_start(one: Recording, other: Recording, span: Span) -> bool:
    """Whether two videos begin with the same frames, and end with other events in that scene."""
    if max(span.start_s - one.start_s, span.other_start_s - other.start_s) > LOOSE_END_S:
        return False
    first, *last = (
        frame.view for frame in same_frames(one, other, _seconds_at(one, other, span, (0, 0.85, 0.95)), _speed(span))
    )
    least = max(MIN_PARTING_MISMATCH, MIN_PARTING_RATIO * mismatch_of(first))

    def has_parted(view: View) -> bool:
        if not view.shows_one_scene or mismatch_of(view) < least:
            return False
        # A logo or a caption that appears late marks one of the frames. What has moved marks both, or is too small for that.
        fewer, more = sorted(edits_of(view).marks.sum(axis=(1, 2)))
        return not (more > MIN_ADDED_MARKS_RATIO * fewer and one_picture(view.sample, view.source))

    return all(map(has_parted, last))


def _seconds_at(one: Recording, other: Recording, span: Span, shares: Sequence[float]) -> list[tuple[float, float]]:
    """The seconds of both videos at some fractions of a span."""
    own = np.interp(shares, (0, 1), span[:2]) - one.start_s
    theirs = np.interp(shares, (0, 1), span[2:]) - other.start_s
    return list(zip(own.tolist(), theirs.tolist()))


def _speed(span: Span) -> float:
    return abs((span.other_end_s - span.other_start_s) / (span.end_s - span.start_s)) or 1.0


def _aligned_frames(one: Recording, other: Recording, span: Span) -> Iterator[tuple[Image, Image]]:
    """Frames of two videos that should be equal: sampled ones, which cost little, and then the closest ones in their files."""
    moments = _seconds_at(one, other, span, (1 / 2, 1 / 4, 3 / 4))
    own, theirs = (
        Moment(video, min(round(second * video.fps), video.frames - 1), 0).image
        for video, second in zip((one, other), moments[0])
    )
    yield own, theirs
    for frame in same_frames(one, other, moments, _speed(span)):
        yield frame.view.sample, frame.view.source


def _fractions(video: Recording, span: Span) -> tuple[float, float]:
    """The ends of a span, as fractions of its first video."""
    length_s = video.frames / video.fps
    return (span.start_s - video.start_s) / length_s, (span.end_s - video.start_s) / length_s


def _is_cut(video: Recording, shared: Shared, of_other: Place) -> bool:
    """Whether a video is the shared footage or goes on with it, and is not put together from it and something else."""
    share = sum(np.ptp(_fractions(video, span)) for span in shared.spans)
    if share >= MIN_UNBROKEN_SHARE:
        return True
    both_run = np.ptp(np.clip([of_other.start[2], of_other.start[2] + of_other.scale[2]], 0, 1))
    start_s, end_s = min(span.start_s for span in shared.spans), max(span.end_s for span in shared.spans)
    return bool(share >= MIN_UNBROKEN_SHARE * both_run) and not is_compiled(video, start_s, end_s)
