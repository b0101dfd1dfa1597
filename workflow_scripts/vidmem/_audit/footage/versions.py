"""Two files with the same footage: what would be lost if either of them stood for the other. See `compare_versions`.

Special cases:
    * A file stands for another only if their pixels are equal, or if the other has a visible loss. So two encodings of one
      size both stay, and so do a mirror image, and a sharpened, softened or grainy version. But a JPEG is dropped for the image
      that it was encoded from.
    * A file does not stand for one with 3.5 times its bits for each pixel, or for a lossless image, unless that is less sharp.
    * If two files have equal pixels, the lossy one is the source, and is kept. So is the one with more bits of sound.
    * A mark that only one file has is a watermark if it lies outside the middle of the frame, and either does not move or is in
      the file of lower quality.
    * A file was cut out of a larger one if the footage continues there without a seam, cut, dissolve or loop. The larger one
      must not be a compilation of several clips of the set.
    * Repeated frames do not count towards a frame rate. Frames beyond a camera's rate may be interpolated, and prove nothing.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from typing import NamedTuple

import cv2
import numpy as np

from ..._inputs.datasets.recording import Recording
from ..extract.indexing import Features
from .detail import BLURRED, LOSSIER, UNCLEAR, UPSCALED, Detail, compare_detail
from .edits import MARK_GRID, MIN_MARK_PIXELS, Edits, edits_of
from .encoding import bits_per_pixel, is_jpeg_of, sound_bits
from .exact import have_equal_bytes, have_equal_levels, have_equal_pixels
from .same_frames import FULL_SIDE, SIDE, SameFrame, frames_around, same_frames
from .second_look import keyframe_scores
from .shared_footage import MAX_OWN_S, Shared, Span
from .sound import unmatched_tracks
from .surroundings import CUT_REACH_S, is_compiled, is_framed
from .traits import DEPTH, TRANSPARENCY, container_of, has_palette, traits_of
from .views import MAX_UNSEEN

EXCERPT = "an excerpt of"
CROP = "a crop of"
COMPILATION = "a compilation with"
FRAMED = "a version with a border around"
REVERSED = "the reverse of"
TURNED = "a turned version of"
DIFFERENT = "not quite the picture of"
MARKED = "a watermarked version of"
GREY = "a grey version of"
PALETTE = "a version with few colours of"
FEWER_FRAMES = "a version with fewer frames of"
INTERPOLATED = "perhaps a version with added frames of"
GRADED = "in other tones than"
LETTERBOXED = "a letterboxed version of"
REPEATED_FRAMES = "a version with repeated frames of"
COMPRESSED = "a JPEG made from"
UNPACKED = "a larger file with the pixels of"
POORER_SOUND = "a version with more compressed sound of"
UNPROVEN = "perhaps a later encoding of"
AS_GOOD = "a copy of"
LOSSES = EXCERPT, CROP, MARKED, GREY, PALETTE, FEWER_FRAMES, BLURRED, UPSCALED, COMPRESSED
"""Defects that show which of two pictures was made from the other."""
DOUBTS = DIFFERENT, GRADED, UNCLEAR, LOSSIER, UNPROVEN, INTERPOLATED, COMPILATION, FRAMED, REVERSED, TURNED
"""Defects that end when a person calls the two files copies."""
MIN_BITS_RATIO = 3.5
"""Ratio of the bits for each pixel from which an encoding may hold more. An excerpt or an older codec takes twice as many."""
MIN_SOUND_RATIO = 1.2
"""The same for the bits of one sound in two files with equal pixels, from which the richer one is kept."""
MAX_CUT_MISS_S = 0.1
"""Seconds by which the end of a clip may miss its cut in a compilation. A cut further inside is the clip's own."""
MIN_STORED_RATIO, MIN_DISTINCT_RATIO = 1.1, 1.4
"""Ratios of two frame rates from which they differ: as the files store them, and as counted, which is less exact."""
MIN_CAMERA_HZ = 23
"""Frame rate from which a video may be as its camera took it."""
DRAWING_COLOURS = 16
"""An image is a drawing if so many colours fill over half of it. The palette of a GIF then loses nothing."""
MIN_PASSING_PIXELS = 40
"""Pixels of a mark that a video has at only one moment. Its encoder smears less."""
MAX_LOGO_SHARE = 0.15
"""Share of the cells of a frame that a watermark touches at most."""


class Version(NamedTuple):
    """What speaks against one of two files. Each entry is the words between its name and that of the other file.

    Attributes:
        defects: it cannot stand for the other file if it has any. The gravest is first.
        blemish: what settles a tie, though nothing would be lost; '' for nothing.
    """

    defects: tuple[str, ...] = ()
    blemish: str = ""


Versions = tuple[Version, Version]
Finding = tuple[str, Sequence[bool]]
"""The words of a defect or a blemish, and whether each of the two files has it."""


def compare_versions(one: Features, other: Features, shared: Shared) -> Versions:
    """Compare two duplicates in time, view, frame rate, sound, colour and real detail, on the very same frames.

    Raises:
        ClipError, OSError: a file cannot be read again.
    """
    videos = one.recording, other.recording
    if have_equal_bytes(*videos):
        return Version(), Version()
    moves = all(video.fps and video.frames > 1 for video in videos)
    if not moves or math.isnan(shared.spans[0].start_s):  # a person may have called two videos copies
        length = min(video.frames / video.fps for video in videos) if moves else 1.0
        shared = shared._replace(spans=(Span(*(video.start_s + end for video in videos for end in (0, length))),))
    span = max(shared.spans, key=lambda span: span.end_s - span.start_s)
    bits = [bits_per_pixel(video, own.start_s) for video, own in zip(videos, (span, span.swapped()))]
    has_more_bits = [bits[side] > MIN_BITS_RATIO * bits[1 - side] for side in (0, 1)]
    traits = [traits_of(video) for video in videos]
    lacks = [*_beside_pixels(videos, traits, shared, span)]
    if have_equal_pixels(*videos):
        are_pictures = not any(map(container_of, videos))
        has_unseen = are_pictures and {DEPTH, TRANSPARENCY} & traits[0] & traits[1] and not have_equal_levels(*videos)
        sound = [sound_bits(video, own.start_s) for video, own in zip(videos, (span, span.swapped()))]
        hints = [(POORER_SOUND, [own * MIN_SOUND_RATIO < max(sound) for own in sound]), (UNPACKED, has_more_bits)]
        return _versions([*lacks, (DIFFERENT, [bool(has_unseen)] * 2)], hints)

    speed = abs(span.other_end_s - span.other_start_s) / (span.end_s - span.start_s)
    frames = [*same_frames(*videos, _moments(one, other, span) if moves else [(0.0, 0.0)], speed or 1.0)]
    areas = frames[0].view.sample.pixels.size, frames[0].view.source.pixels.size
    frames = [frame for frame in frames if not frame.view.is_blank]
    defects = [*_in_time(videos, shared)] if moves else []
    if not frames or not all(frame.view.shows_one_scene for frame in frames):
        return _versions([*defects, (DIFFERENT, (True, True)), *lacks], [(BLURRED, [area < max(areas) for area in areas])])

    defects += [*_in_view(frames), *_in_quality(videos, frames, speed, has_more_bits)]
    blemishes: list[Finding] = [
        (LETTERBOXED, np.all([frame.view.has_bars for frame in frames], axis=0).tolist()),
        (REPEATED_FRAMES, _frame_rates(frames, speed)[1]),
        (EXCERPT, (shared.other_own_s - shared.own_s >= MAX_OWN_S, shared.own_s - shared.other_own_s >= MAX_OWN_S)),
    ]
    versions = _versions(defects, blemishes)
    is_unproven = [not version.defects and not _is_derived(rival) for version, rival in zip(versions, versions[::-1])]
    hints = [(LOSSIER, [LOSSIER in version.defects for version in versions]), (UNPROVEN, [own < max(bits) for own in bits])]
    return _versions([*defects, *lacks, (UNPROVEN, is_unproven)], [*blemishes, *hints])


def _is_derived(version: Version) -> bool:
    """Whether a file shows that it was made from the other one. A blemish does so only in a file that is otherwise equal."""
    return any(words in LOSSES for words in version.defects) or bool(version.blemish and not version.defects)


def _beside_pixels(
    videos: tuple[Recording, Recording], traits: Sequence[frozenset[str]], shared: Shared, span: Span
) -> Iterator[Finding]:
    """What each file lacks of the other's sound, subtitles and traits."""
    for side, (own_span, own_s) in enumerate([(span, shared.own_s), (span.swapped(), shared.other_own_s)]):
        names = sorted(traits[side] - traits[1 - side])
        if own_s < math.inf or videos[side].frames == 1:  # else the other one is an excerpt anyway
            names += unmatched_tracks(videos[side], videos[1 - side], own_span)
        yield from ((f"a version without the {name} of", (side == 1, side == 0)) for name in names)


def _in_quality(
    videos: tuple[Recording, Recording], frames: Sequence[SameFrame], speed: float, has_more_bits: Sequence[bool]
) -> list[Finding]:
    """Marks, colours, frame rates and detail."""
    full_frames = _at_full_size(videos, frames)
    areas = full_frames[0][0].size, full_frames[1][0].size
    is_reduced, detail = _palette_and_detail(videos, frames, full_frames)
    has_fewer = _frame_rates(frames, speed)[0]
    edits = [edits_of(frame.view) for frame in frames]
    losses: list[Finding] = [
        (FEWER_FRAMES, has_fewer),
        (GREY, np.any([edit.is_grey for edit in edits], axis=0).tolist()),
        (PALETTE, is_reduced),
    ]
    # A doubt about their detail does not save a file that is no larger, and is worse in another way.
    is_settled = any(version.defects and area == min(areas) for version, area in zip(_versions(losses, []), areas))
    losses += [(words, (side == 0, side == 1)) for side, words in enumerate(detail) if words in LOSSES or not is_settled]
    is_worse = [_is_derived(version) for version in _versions(losses, [])]
    is_coarser = [words in (BLURRED, COMPRESSED) or has_few_colours for words, has_few_colours in zip(detail, is_reduced)]
    return [
        *_painted(edits, is_worse),
        *losses,
        (INTERPOLATED, _may_be_interpolated(frames, has_fewer, is_coarser)),
        (LOSSIER, [has_more_bits[side] and not is_coarser[side] for side in (1, 0)]),
    ]


def _versions(defects: Sequence[Finding], blemishes: Sequence[Finding]) -> Versions:
    """Findings as each file has them. The first blemish that only one of them has counts."""
    blemish, has_blemish = next((found for found in blemishes if sum(found[1]) == 1), ("", (False, False)))
    one, other = (
        Version(tuple(words for words, has in defects if words and has[side]), blemish if has_blemish[side] else "")
        for side in (0, 1)
    )
    return one, other


def _moments(one: Features, other: Features, span: Span) -> list[tuple[float, float]]:
    """Two moments of a span, in seconds of both recordings: where the keyframes agree least, and half of the span away."""
    length = span.end_s - span.start_s
    shares = (one.recording.start_s + one.keyframes / one.recording.fps - span.start_s) / length
    scores = keyframe_scores(one, other).max(axis=1)
    inside = (shares >= 0) & (shares <= 1) & one.descriptors.any(axis=1)
    worst = float(shares[inside][scores[inside].argmin()]) if inside.any() else 0.25
    margin = min(0.3, CUT_REACH_S / length)  # the ends of a span are not exact
    moments = []
    for share in np.clip([worst, (worst + 0.5) % 1], margin, 1 - margin):
        other_second = span.other_start_s + share * (span.other_end_s - span.other_start_s)
        moments.append((span.start_s + share * length - one.recording.start_s, other_second - other.recording.start_s))
    return moments


def _in_time(videos: tuple[Recording, Recording], shared: Shared) -> Iterator[Finding]:
    is_longer = shared.own_s == math.inf, shared.other_own_s == math.inf
    yield EXCERPT, is_longer[::-1]
    if all(span.other_end_s < span.other_start_s for span in shared.spans):
        yield REVERSED, (True, True)
    if sum(is_longer) == 1:
        side = is_longer.index(True)
        seconds = [second for one in shared.spans for second in one[2 * side : 2 * side + 2]]
        if is_compiled(videos[side], min(seconds), max(seconds), MAX_CUT_MISS_S):
            yield COMPILATION, is_longer


def _in_view(frames: Sequence[SameFrame]) -> Iterator[Finding]:
    is_wider = (np.min([frame.view.unseen for frame in frames], axis=0) > MAX_UNSEEN).tolist()
    yield CROP, is_wider[::-1]
    across, down = frames[0].view.warp[:, 1]
    if down < abs(across):  # nothing tells which one is upright
        yield TURNED, (True, True)
    if sum(is_wider) == 1 and all(is_framed(frame.view if is_wider[0] else frame.view.swapped()) for frame in frames):
        yield FRAMED, is_wider


def _frame_rates(frames: Sequence[SameFrame], speed: float) -> tuple[list[bool], list[bool]]:
    """Whether each video has fewer frames of the footage than the other, and whether it only repeats frames to have more."""
    stored, distinct = (np.mean([frame.rates for frame in frames], axis=0) * [[1], [speed]]).T
    stores_fewer = stored * MIN_STORED_RATIO < stored[::-1]
    # A video that stores fewer frames has lost some only if the other one has more distinct ones than it could hold.
    has_fewer = (stored * MIN_STORED_RATIO < distinct[::-1]) | (distinct * MIN_DISTINCT_RATIO < distinct[::-1])
    return has_fewer.tolist(), stores_fewer[::-1].tolist()


def _may_be_interpolated(frames: Sequence[SameFrame], has_fewer: Sequence[bool], is_coarser: Sequence[bool]) -> list[bool]:
    """Whether the further frames of a video may be made up, because the other one has a camera's rate and no less detail."""
    stored = [rate.stored for rate in frames[0].rates]
    return [
        has_fewer[side] and not is_coarser[side] and MIN_CAMERA_HZ <= stored[side] < stored[1 - side] / MIN_STORED_RATIO
        for side in (1, 0)
    ]


def _at_full_size(videos: tuple[Recording, Recording], frames: Sequence[SameFrame]) -> list[list[np.ndarray]]:
    """For each file its frames as it stores them, uint8 [h, w, 3]."""
    sides = []
    for side, video in enumerate(videos):
        pixels = [(frame.view.sample, frame.view.source)[side].pixels for frame in frames]
        if min(pixels[0].shape[:2]) >= SIDE:
            windows = frames_around(video, [frame.seconds[side] for frame in frames], 0.0, FULL_SIDE)
            pixels = [window[0].pixels for window in windows]
        sides.append(pixels)
    return sides


def _palette_and_detail(
    videos: tuple[Recording, Recording], frames: Sequence[SameFrame], sides: Sequence[Sequence[np.ndarray]]
) -> tuple[list[bool], Detail]:
    """Whether only one file has the palette of a GIF, and how their detail compares. `sides`: see _at_full_size."""
    greys = [[cv2.cvtColor(np.ascontiguousarray(one), cv2.COLOR_RGB2GRAY) for one in pixels] for pixels in sides]
    is_jpeg = [is_jpeg_of(videos[side], videos[1 - side], (greys[side][0], greys[1 - side][0])) for side in (0, 1)]
    detail = COMPRESSED * is_jpeg[0], COMPRESSED * is_jpeg[1]
    if not any(is_jpeg):
        detail = compare_detail([frame.view for frame in frames], [*zip(*greys)], are_images=not videos[0].fps)
    is_reduced = [has_palette(video) for video in videos]
    if sum(is_reduced) != 1:
        return [False, False], detail
    reduced = sides[is_reduced.index(True)][0]
    full = sides[is_reduced.index(False)][0]
    if not videos[0].fps and _is_drawing(full):
        return [False, False], detail
    return is_reduced, ("", "") if reduced.size <= full.size else detail  # its dither would pass for detail


def _is_drawing(image: np.ndarray) -> bool:
    """Whether a few colours fill most of an image uint8 [h, w, 3], so that a palette loses nothing."""
    counts = np.sort(np.unique(image[::4, ::4] @ np.array([1, 2**8, 2**16]), return_counts=True)[1])
    return bool(counts[-DRAWING_COLOURS:].sum() > counts.sum() / 2)


def _painted(edits: Sequence[Edits], is_worse: Sequence[bool]) -> Iterator[Finding]:
    """Marks and colours. They speak against a file that is worse anyway. Else it is open which one is the original."""
    pixels = np.stack([edit.marks for edit in edits])
    side = int(pixels.sum(axis=(0, 2, 3)).argmax())
    lasting = pixels[:, side].min(axis=0).sum()
    if any(edit.has_other_colours for edit in edits):
        yield DIFFERENT, (True, True)
    elif round(lasting) >= MIN_MARK_PIXELS or pixels.sum(axis=(2, 3)).max() >= MIN_PASSING_PIXELS:
        is_clear = pixels[:, side].sum() > 2 * pixels[:, 1 - side].sum() and not is_worse[1 - side]
        is_burnt_in = len(edits) > 1 and lasting > pixels[:, side].max(axis=0).sum() / 4
        if is_clear and (is_burnt_in or is_worse[side]) and _lies_as_logo(pixels.sum(axis=(0, 1)) > 0):
            yield MARKED, (side == 0, side == 1)
        else:
            yield DIFFERENT, (True, True)
    if any(edit.is_graded for edit in edits) and not any(is_worse):
        yield GRADED, (True, True)


def _lies_as_logo(cells: np.ndarray) -> bool:
    """Whether some cells, bool MARK_GRID, are few and leave the middle of the frame free."""
    rim = MARK_GRID[0] // 4
    return bool(cells.mean() <= MAX_LOGO_SHARE and not cells[rim:-rim, rim:-rim].any())
