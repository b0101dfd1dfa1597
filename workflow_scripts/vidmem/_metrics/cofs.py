"""COFS: how alike two clips move apart from their cameras, over a whole aligned segment and at any speed.

The cosines of the aligned flow fields are summed, and divided by the spread that chance gives this sum. Motion that stays the
same for many frames therefore counts once. docs/reference/methods/motion.md has the equation, which is ours.

This file is written as a plugin would be. It uses only names of vidmem.extend, and ends in the record that other code reads.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from functools import cache
from itertools import pairwise

import numpy as np
import scipy
from numpy.lib.stride_tricks import as_strided
from threadpoolctl import ThreadpoolController

from .._video_paper.method.flow_measures import affine_fields
from .._video_paper.method.motion import check_flows
from .background import GRID, on_grid
from .flow_encoder import Alignment, FlowEncoder, SegmentAligner
from .motion_rule import MotionRule
from .record import Metric

NUMBERS = 2 * GRID * GRID
"""Length of the vector of one flow field."""
CAMERA = 0.92
"""Share of a window's energy above which an affine field explains it: the rest is noise of the estimator, or parallax."""
DAMPING = 0.5
"""A vector counts with its length to this power."""
SHARPNESS = 0.25
"""A spatial frequency is multiplied by its number to this power, as the lowest ones agree by chance most often."""
NOISE = 0.02
"""Length below which a vector fades out, in grid pixels per frame step."""
FIXED, FEWEST_FIXED = 0.06, 6
"""A cell stands still below this share of the median speed. So many are an overlay: a subject that is followed wavers more."""
SPEEDS = tuple(sorted(2 ** (np.arange(-10, 11) / 5), key=lambda speed: abs(np.log(speed))))
"""Fields of the reference for one field of the query, from 1/4 to 4. The own speed is first, and wins a tie."""
DISCOUNT = 0.85
"""Factor on the evidence at another speed, and again in another view. Each of them is one more try for chance."""
LONGEST, SHORTEST = 64, 15
"""Fields of the longest segment, and of the shortest part of a query that is tried alone."""
LAGS = 32
"""Fields farther apart count as independent."""
PRIOR = 3.0
"""Added to the variance of the sum, so that one or two fields that agree are no evidence."""
STEADY = 1.5
"""Factor on the covariances between fields. Lasting motion, such as parallax, agrees by chance more than its spread says."""
HALF = 0.64
"""Evidence that has the score 0.5: one unrelated real clip in 100 reaches it among 20 videos."""
THRESHOLD = 0.5
CEILING = 2 * HALF
"""Evidence that a threshold never exceeds. A motion that truly recurs in the corpus would else hide its own copies."""
USUAL_CHANCE = 0.5
"""Mean evidence of a query's next best matches among a few unrelated videos, at most."""
MARGIN_OFFSET = 0.25
"""Added to a margin, so that about one real clip in 100 reaches THRESHOLD among a thousand videos."""
CAMERA_WEIGHT = 0.2
"""Evidence for one unit of Fisher's z of two camera motions."""
CAMERA_NOISE = 1 / 32
"""Root mean square of a camera's field below which it fades out, in grid pixels per frame step."""
MAX_CAMERA_COSINE = 0.99
"""Two steady pans agree perfectly, and Fisher's z would be infinite."""
FEWEST_NEGATIVES = 5
"""Negatives from which a threshold is raised."""
FEWEST_MATCHING = 3
"""Negatives that must reach THRESHOLD for that. Two may be one pair."""
ENOUGH_NEGATIVES = 20
"""With fewer negatives, a tenth of unseen videos or more would outscore them all."""
SMALL_SET_MARGIN = 0.04
"""By so much a raised threshold then lies above the highest. Other gestures before one camera passed twelve by as much."""
CROWDED = 0.1
"""Share of the negatives that reach THRESHOLD, from which it is raised. Among 200 unrelated videos 7 % do."""
REACH = round(LONGEST * max(SPEEDS))
"""Most fields of the reference in one segment."""
FASTEST = np.argsort(SPEEDS)[::-1]
AT_ONCE = 100_000
"""Products that are summed at once. They then stay in the processor's cache."""
FITTED_AT_ONCE = 96
"""Fields whose camera is fitted at once. The fit takes twenty times their memory, which the processor's cache then holds."""
BLOCK = 8
"""Fields of a segment that one row of a matrix product slides along the reference. More waste products, fewer waste sums."""


def without_camera(flows: np.ndarray) -> np.ndarray:
    """Flows on GRID x GRID cells without the affine field that most cells follow: float [P, 2, h, w] to [P, 2, GRID, GRID].

    The fit minimises the sum of the lengths, by reweighted least squares. A plain fit would follow a large subject.
    """
    fields = on_grid(check_flows(flows)).reshape(-1, 2, GRID * GRID).astype(np.float64)
    basis = affine_fields(GRID, GRID)
    products = (basis[:, :, None] * basis[:, None]).reshape(-1, 9)

    def projected(values: np.ndarray) -> np.ndarray:
        return (values.reshape(-1, GRID * GRID) @ basis).reshape(-1, 2, 3)

    def without(camera: np.ndarray) -> np.ndarray:
        return fields - (camera.reshape(-1, 3) @ basis.T).reshape(fields.shape)

    free = ~_overlaid(fields)
    trust = free + 1e-6
    rest = without(projected(fields))
    for _ in range(5):
        lengths = _lengths(rest)
        weights = trust / (lengths + (0.1 * lengths.mean(axis=1, keepdims=True) + 1e-4))
        fitted = np.linalg.solve((weights @ products).reshape(-1, 3, 3), projected(fields * weights[:, None]).swapaxes(1, 2))
        rest = without(fitted.swapaxes(1, 2))
    rest *= free[:, None]
    # The natural motion filter saw the overlay as a subject. Without it, the camera may explain all but noise.
    is_noise = ~free.all(axis=1) & (np.square(rest).sum(axis=(1, 2)) < (1 - CAMERA) * np.square(fields).sum(axis=(1, 2)))
    return (rest * ~is_noise[:, None, None]).reshape(-1, 2, GRID, GRID).astype(np.float32)


def _lengths(fields: np.ndarray) -> np.ndarray:
    """The length of each vector, float [P, 2, ...] to [P, ...]. np.hypot takes five times as long."""
    return np.sqrt(np.einsum("pc...,pc...->p...", fields, fields))


def _overlaid(fields: np.ndarray) -> np.ndarray:
    """Cells in or beside an overlay that stands still while most of the frame moves: float [P, 2, cells] to bool [P, cells].

    Without the camera's motion they would seem to move against it.
    """
    lengths = _lengths(fields)
    middle = GRID * GRID // 2
    typical = np.sort(lengths, axis=1)[:, middle - 1 : middle + 1].mean(axis=1, keepdims=True)  # faster than np.median
    fixed = np.zeros((len(fields), GRID + 2, GRID + 2), bool)
    fixed[:, 1:-1, 1:-1] = ((lengths < FIXED * typical) & (typical >= 2 * NOISE)).reshape(-1, GRID, GRID)
    near = fixed[:, :-2] | fixed[:, 1:-1] | fixed[:, 2:]
    near = near[:, :, :-2] | near[:, :, 1:-1] | near[:, :, 2:]
    is_overlay = (fixed.sum(axis=(1, 2)) >= FEWEST_FIXED) & (near.mean(axis=(1, 2)) < 0.75)
    return (near & is_overlay[:, None, None]).reshape(len(fields), GRID * GRID)


def compensated_fields(flows: np.ndarray) -> np.ndarray:
    """Flows float [P, 2, h, w] as vectors of unit norm, float32 [P, NUMBERS]; zero where nothing moves by itself."""
    flows = np.asarray(flows)
    starts = range(0, max(1, len(flows)), FITTED_AT_ONCE)
    return np.concatenate([_compensated(flows[first : first + FITTED_AT_ONCE]) for first in starts])


def _compensated(flows: np.ndarray) -> np.ndarray:
    rest = without_camera(flows)
    lengths = _lengths(rest)[:, None]
    rest *= (lengths + NOISE) ** (DAMPING - 1) * (lengths.max(axis=(2, 3), keepdims=True, initial=0) >= NOISE)
    weights = (1 + np.hypot(*np.indices((GRID, GRID), np.float32))) ** SHARPNESS
    fields = (scipy.fft.dctn(rest, axes=(2, 3), norm="ortho") * weights).reshape(len(rest), NUMBERS)
    return fields / np.maximum(np.linalg.norm(fields, axis=1, keepdims=True), 1e-12)


def _likeness(fields: np.ndarray) -> np.ndarray:
    """Inner product of each field with itself and with those that follow it: float32 [P, d] to [P, LAGS]."""
    found = np.zeros((len(fields), LAGS), np.float32)
    for first in range(0, len(fields), 4 * LAGS):
        products = fields[first : first + 4 * LAGS] @ fields[first : first + 5 * LAGS].T
        padded = np.pad(products, ((0, 0), (0, LAGS)))
        found[first : first + 4 * LAGS] = as_strided(padded, (len(padded), LAGS), (sum(padded.strides), padded.itemsize))
    return found


def _retiming(count: int, speed: float) -> np.ndarray:
    """How much of each field of a query lies in each field of the reference, float32 [ceil(count * speed), count].

    The weights add up to the number of fields of the side that has fewer.
    """
    edges, places = np.arange(count + 1) * speed, np.arange(np.ceil(count * speed - 1e-9))[:, None]
    shared = np.minimum(edges[1:], places + 1) - np.maximum(edges[:-1], places)
    return (np.maximum(shared, 0) / max(1.0, speed)).astype(np.float32)


class _Retimings:
    """The _retiming of a segment of `count` fields at all SPEEDS, laid out so that one product tries them all.

    Attributes:
        rows: fields of the reference that each speed covers, int [speeds].
        weights: those of all speeds, each in whole blocks of BLOCK rows; float32 [blocks, BLOCK, count]. The first
            blocks of all speeds come first, the fastest first.
    """

    def __init__(self, count: int) -> None:
        each = [_retiming(count, speed) for speed in SPEEDS]
        self.rows = np.array([*map(len, each)])
        begun = np.arange(0, self.rows.max(), BLOCK)[:, None] < self.rows[FASTEST]
        self._ends, (blocks, ranks) = np.r_[0, np.cumsum(begun.sum(axis=1))].tolist(), np.nonzero(begun)
        padded = np.stack([np.pad(one, ((0, len(begun) * BLOCK + LAGS - len(one)), (0, 0))) for one in each])
        self._following = padded[FASTEST[ranks, None], BLOCK * blocks[:, None] + np.arange(BLOCK + LAGS)]
        self.weights = np.ascontiguousarray(self._following[:, :BLOCK])

    def likeness(self, fields: np.ndarray) -> np.ndarray:
        """The _likeness of fields float32 [count, d] at all speeds, float32 [blocks, BLOCK, LAGS]."""
        products = self.weights @ (fields @ fields.T) @ self._following.swapaxes(1, 2)
        return products[:, np.arange(BLOCK)[:, None], np.arange(BLOCK)[:, None] + np.arange(LAGS)]

    def slide(self, kernels: np.ndarray, windows: np.ndarray) -> np.ndarray:
        """Inner products of each speed's rows with the rows of a reference, at every offset at which they may overlap.

        Args:
            kernels: float32 [n, blocks, BLOCK, d], laid out as `weights`.
            windows: the _windows of the reference's Q rows, n of them. Either n may be 1.

        Returns:
            float32 [n, speeds, offsets], the fastest speed first. The last offset is Q - 1.
        """
        products = kernels.reshape(*kernels.shape[:2], -1) @ windows.swapaxes(1, 2)
        width, reach = windows.shape[1], (len(self._ends) - 2) * BLOCK
        sums = np.zeros((len(products), len(SPEEDS), reach + width), np.float32)
        for shift, (first, end) in zip(range(reach, -1, -BLOCK), pairwise(self._ends)):
            sums[:, : end - first, shift : shift + width] += products[:, first:end]
        return sums


_retimings = cache(_Retimings)


def _windows(rows: np.ndarray) -> np.ndarray:
    """All runs of BLOCK rows that overlap, zero beyond the ends: float32 [n, Q, d] to [n, Q + BLOCK - 1, BLOCK * d]."""
    arrays, count, width = rows.shape
    padded = np.zeros((arrays, count + 2 * (BLOCK - 1), width), np.float32)
    padded[:, BLOCK - 1 : count + BLOCK - 1] = rows
    return as_strided(padded, (arrays, count + BLOCK - 1, BLOCK * width), padded.strides).copy()


def segments_of(count: int) -> Iterator[tuple[int, int]]:
    """First field and length of each part of a query that is tried: the whole, and ever shorter parts that overlap by half.

    >>> list(segments_of(20)), list(segments_of(32))
    ([(0, 20)], [(0, 32), (0, 16), (8, 16), (16, 16)])
    """
    length = min(count, LONGEST)
    while length and (length >= SHORTEST or length == count):
        starts = np.linspace(0, count - length, -(-2 * (count - length) // length) + 1)
        yield from ((round(first), length) for first in starts)
        length //= 2


_libraries = cache(ThreadpoolController)


@contextmanager
def _one_thread() -> Iterator[None]:
    """Threads wait for each other in each of many small products. On a busy machine that takes fifty times as long."""
    with _libraries().limit(limits=1, user_api="blas"):
        yield


class Query:
    """A clip that is looked up, from its compensated fields, float32 [P, NUMBERS].

    Args:
        view: how it is seen, '' for as it is.

    Attributes:
        segments: first field, length and likeness at all speeds of each part that is tried.
    """

    def __init__(self, fields: np.ndarray, view: str = "") -> None:
        self.fields, self.factor = fields, DISCOUNT if view else 1.0
        both_ways = np.r_[1, np.full(LAGS - 1, 2 * STEADY)].astype(np.float32)
        parts = ((first, fields[first : first + count]) for first, count in segments_of(len(fields)))
        self.segments = [
            (first, len(part), _retimings(len(part)).likeness(part) * both_ways) for first, part in parts if part.any()
        ]


@_one_thread()
def best_alignments(queries: Iterable[Query], reference: np.ndarray, aligned: bool = False) -> list[Alignment | None]:
    """For each query the best of all segments, speeds and offsets in one clip; None if nothing moves in one of the two.

    Args:
        reference: compensated fields of that clip, float32 [Q, NUMBERS].
        aligned: whether only fields at equal places are compared.
    """
    queries, count = [*queries], len(reference)
    by_length, found = defaultdict[int, list[tuple]](list), [list[tuple]() for _ in queries]
    for number, query in enumerate(queries if reference.any() else ()):
        cosines = reference @ query.fields.T
        for first, length, likeness in query.segments:
            if not aligned or first < count:
                by_length[length].append((number, first, cosines[:, first : first + length], likeness))
    theirs = _windows(_likeness(reference)[None])
    for length, segments in by_length.items():
        retimed = _retimings(length)
        step = max(1, AT_ONCE // (len(retimed.weights) * (count + BLOCK)))
        for numbers, firsts, products, own in (zip(*segments[at : at + step]) for at in range(0, len(segments), step)):
            variances = np.maximum(retimed.slide(np.stack(own), theirs), 0)
            evidence = retimed.slide(retimed.weights[None], _windows(np.stack(products))) / np.sqrt(variances + PRIOR)
            offsets = np.arange(count - evidence.shape[2], count)
            evidence = evidence[:, np.argsort(FASTEST)]
            evidence[:, 1:] *= DISCOUNT
            np.copyto(evidence, -np.inf, where=offsets <= -retimed.rows[:, None])
            for number, first, tried in zip(numbers, firsts, evidence):
                speed, place = (0, first - offsets[0]) if aligned else divmod(int(tried.argmax()), len(offsets))
                found[number].append((float(tried[speed, place]), first, length, int(offsets[place]), SPEEDS[speed]))
    return [_best_of(own, query.factor, count) if own else None for query, own in zip(queries, found)]


def _best_of(tried: list[tuple], factor: float, count: int) -> Alignment:
    """The best evidence, first field, length, offset and speed, in a reference of `count` fields. Long and early win a tie."""
    value, first, length, offset, speed = max(tried, key=lambda one: (one[0], one[2], -one[1]))
    # Only what lies inside the reference belongs to the segment.
    begin, end = min(length - 1, max(0, round(-offset / speed))), min(length, round((count - offset) / speed))
    return Alignment(score_of(value * factor), first + begin, max(0, offset), max(1, end - begin), float(speed))


def camera_evidence(query: np.ndarray, reference: np.ndarray, speed: float) -> float:
    """How alike the cameras of two aligned segments move, from 0 for a fixed or another camera to about 0.5.

    A copy keeps the camera's path, while another take of the same action seldom does. The flows are float [P, 2, h, w] and
    [Q, 2, h, w], and `speed` is as in Alignment.
    """

    def camera_of(flows: np.ndarray) -> np.ndarray:
        return (on_grid(check_flows(flows)) - without_camera(flows)).reshape(-1, 2, GRID * GRID) @ affine_fields(GRID, GRID)

    def directions(camera: np.ndarray) -> np.ndarray:
        return camera / np.hypot(np.linalg.norm(camera, axis=(1, 2), keepdims=True), GRID * CAMERA_NOISE)

    retimed = np.tensordot(_retiming(len(query), speed), camera_of(query), 1)[: len(reference)]
    cosines = (directions(retimed) * directions(camera_of(reference[: len(retimed)]))).sum(axis=(1, 2))
    return CAMERA_WEIGHT * max(0.0, float(np.arctanh(cosines.clip(-MAX_CAMERA_COSINE, MAX_CAMERA_COSINE)).mean()))


def score_of(evidence: float) -> float:
    """Evidence on the scale of the other metrics, -1..1.

    >>> score_of(0), round(score_of(HALF), 6)
    (0.0, 0.5)
    """
    return float(evidence / np.sqrt(evidence**2 + 3 * HALF**2))


def evidence_of(scores: np.ndarray) -> np.ndarray:
    """The inverse of score_of, for scores float [n] between -1 and 1."""
    return np.sqrt(3) * HALF * scores / np.sqrt(1 - scores**2)


def raised_threshold(motion: np.ndarray) -> dict[str, float | str]:
    """The `least` threshold that no negative reaches, and why it is `raised`; {} unless many reach THRESHOLD.

    In one scene the same things move at the same places, so chance scores higher. A few negatives that match are rather
    a motion that recurs, and would hide its copies. `motion` has the best COFS of the negatives, float [n].
    """
    count = int((motion >= THRESHOLD).sum())
    if len(motion) < FEWEST_NEGATIVES or count < max(FEWEST_MATCHING, CROWDED * len(motion)):
        return {}
    margin = SMALL_SET_MARGIN if len(motion) < ENOUGH_NEGATIVES else 0.0
    least = min(np.floor(100 * (motion.max() + margin) + 1) / 100, round(score_of(CEILING), 2))
    return {"least": float(least), "raised": f"{count} of {len(motion)} real videos move like a video of another source"}


def cofs_by_rule(first: np.ndarray, second: np.ndarray, rule: MotionRule) -> Alignment | None:
    """COFS of flows float [P, 2, h, w] and [Q, 2, h, w], unfiltered; None if a clip is still or shorter than a window."""
    query = Query(compensated_fields(first))
    reference = compensated_fields(second)
    if min(len(first), len(second)) < rule.k:
        return None
    return best_alignments([query], reference, rule.pairing == "aligned")[0]


def with_lenient_filter(rule: MotionRule) -> MotionRule:
    """COFS subtracts the camera's motion, so a window is natural only if hardly anything else is left."""
    affine = max(rule.filter.affine or 0, CAMERA)
    natural = replace(rule.filter, affine=affine, entropy=None, jumps_are_motion=True, per_frame=False)
    return replace(rule, filter=natural)


COFS = Metric(
    name="cofs",
    kind="motion",
    pair=cofs_by_rule,
    search="windows",
    label="COFS",
    encoder=FlowEncoder(
        name="compensated",
        encode=compensated_fields,
        aligner=SegmentAligner(
            prepare=Query,
            align=best_alignments,
            max_fields=REACH,
            evidence_of=evidence_of,
            score_of=score_of,
            usual_chance=USUAL_CHANCE,
            margin_offset=MARGIN_OFFSET,
            support=camera_evidence,
        ),
        shown=without_camera,
        removed="camera motion",
    ),
    adapt_rule=with_lenient_filter,
    companion="wofs_k",  # it finds more of the short copies
    default_threshold=THRESHOLD,
    max_threshold=score_of(CEILING),
    benchmark=(0, 47, 17),
    raise_threshold=raised_threshold,
    glossary=(
        "Compensated OFS",
        "Optical flow similarity after camera motion is removed. It covers a whole segment at any speed, "
        "and is measured relative to chance. Long and varied motion scores highest.",
    ),
    caveat="Real motion copies are harder to find than edited ones; docs/reference/methods/motion.md says how many cofs finds.",
)
