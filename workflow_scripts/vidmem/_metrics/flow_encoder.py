"""How a motion metric brings its own way to compare flows: an encoder of flow fields, and perhaps an aligner of segments."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Any, NamedTuple

import numpy as np

from ..errors import VidmemError


class Alignment(NamedTuple):
    """The segment in which two clips move most alike.

    Attributes:
        score: -1..1.
        first, second: its first flow field in the query and in the reference.
        fields: its length, in fields of the query.
        speed: fields of the reference for one field of the query.
    """

    score: float
    first: int
    second: int
    fields: int
    speed: float


@dataclass(frozen=True)
class SegmentAligner:
    """Scores whole segments of two clips. The search by windows then only finds the candidates that are aligned.

    Both clips arrive as the vectors of a FlowEncoder, with zeros where the natural motion filter leaves a field out.

    Attributes:
        prepare: takes the vectors of a query clip, float32 [P, d], and the name of its view, such as 'mirrored' or '' for
            the clip as it is. Returns whatever `align` needs of that clip; it is reused for many references.
        align: takes prepared queries, the vectors of one reference, float32 [Q, d], and whether only fields at equal
            positions may be compared. Returns the best Alignment of each query, or None where it has none. P and Q may be 0.
        max_fields: most fields of the reference in one segment. Long videos are searched in pieces that overlap by as many.
        evidence_of: turns scores, as a float array, into evidence: a scale on which they may be averaged and divided.
        score_of: the inverse of `evidence_of`, for one number.
        usual_chance: highest mean evidence of a query's next best matches among unrelated videos. Where they reach more, as
            before one fixed camera, all evidence of that query is scaled down in proportion. By default it never is.
        margin_offset: replaces `usual_chance` in a corpus of 100 videos or more. The evidence of a match is then at most this
            number plus its margin over the next best matches. None keeps `usual_chance` at every size.
        support: takes the flows of two aligned segments, float [P, 2, h, w] and [Q, 2, h, w], and the speed. Returns further
            evidence that counts only in that margin, so that it never makes a match by itself.
    """

    prepare: Callable[[np.ndarray, str], Any]
    align: Callable[[Iterable[Any], np.ndarray, bool], list[Alignment | None]]
    max_fields: int
    evidence_of: Callable[[np.ndarray], np.ndarray] = lambda scores: scores
    score_of: Callable[[float], float] = lambda evidence: evidence
    usual_chance: float = math.inf
    margin_offset: float | None = None
    support: Callable[[np.ndarray, np.ndarray, float], float] = lambda query, reference, speed: 0.0


@dataclass(frozen=True)
class FlowEncoder:
    """Turns flow fields into vectors whose inner product is their similarity. Every motion search compares these vectors.

    Attributes:
        name: name of this similarity in the column `variant` of the validation tables.
        encode: takes flows, float [P, 2, h, w], and returns float32 [P, d]: unit vectors, or zeros for a field without
            motion. Each field is encoded by itself, because one call may hold several clips. P may be 0.
            Start with `check_flows` and `on_grid`, because d must not depend on the grid on which flows are stored.
        aligner: scores whole segments; None to score the best window of k fields, by the mean of their inner products.
        shown: takes flows, and returns the part of them that the metric compares, float32 [P, 2, g, g], for figures and
            the report. None shows the flows as they are.
        removed: what `shown` takes away, for captions, such as 'camera motion'.
    """

    name: str
    encode: Callable[[np.ndarray], np.ndarray]
    aligner: SegmentAligner | None = None
    shown: Callable[[np.ndarray], np.ndarray] | None = None
    removed: str = "what the metric ignores"


def encoder_key(encoder: FlowEncoder | None) -> list[str]:
    """What stands for an encoder in a key of the feature cache.

    Raises:
        VidmemError: some of its code lies outside the library, so that an Entry keeps nothing. The cache would not notice
            an edit of that code.
    """
    if encoder is None:
        return []
    functions: list[Callable | None] = [encoder.encode, encoder.shown]
    if encoder.aligner:
        functions += [encoder.aligner.prepare, encoder.aligner.align, encoder.aligner.evidence_of]
    names = [f"{getattr(one, '__module__', '')}.{getattr(one, '__qualname__', '')}" for one in functions if one]
    if not all(name.startswith("vidmem.") for name in names):
        raise VidmemError("code of the library", names, f"cache key of the encoder {encoder.name}")
    return [encoder.name, *names]
