"""The metrics of an audit, one record each. The other modules read the records. The metrics that every
audit computes are named here: GSSCD, OFS, and SCENES.

To add a content metric, write a file with its pair function, and register a record at the end of this file.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from ..errors import VidmemError
from .cofs import CEILING, THRESHOLD, raised_threshold, score_of
from .content import best_aligned, gsscd, gsscd_of_pairs, gsscd_stacked, vsscd_match, vsscd_stacked
from .motion_rule import MotionRule, cofs_by_rule, cofs_rule, ofs_by_rule

KINDS = ("content", "motion")
"""What every audit gives a verdict on."""
REGIONS = "regions"
"""The verdict on parts of the picture, which an audit gives beside them if the configuration asks for it."""
GSSCD, OFS = "gsscd", "ofs_k"
"""The metrics of content and of motion that every audit searches, whatever metric the verdicts are based on."""
COFS, WOFS = "cofs", "wofs_k"
SCENES = "vsscd"
"""The metric that decides whether two clips show one scene: it compares the clips over their whole length."""
CONTINUATION = "continuation"
"""Metric of the row that has a sample's score against the true continuation of its input, and its first new frame."""
OWN, UNFILTERED = "_own", "_unfiltered"
"""Endings of a metric's name in the table of scores. '_own' marks the score of a generated clip against its own training clip,
whose caption prompted it. '_unfiltered' marks a score without the natural motion filter."""


@dataclass(frozen=True)
class Metric:
    """What the audit knows of a metric.

    Attributes:
        name: name in the configuration and in the tables.
        kind: 'content', 'motion' or 'regions'. The kind says which features are compared. It also names the section of the
            configuration that states the threshold and how many samples must reach it.
        pair: function that compares two clips. A metric of content or of regions takes the descriptors of two clips, float
            [T, d] and [U, d] of unit norm, and returns a FrameMatch. A motion metric takes the flows of two clips and a
            MotionRule. It returns the scores of all pairs of windows, float [I, J], or an Alignment if its rule aligns.
        search: name of the search that finds candidates; the modules content_search and motion_search know the searches.
            'frames' finds clips by their most similar frames, and 'aligned' by frames at equal times: both are matrix products.
            'pairs' compares every pair of clips by `pair`: it is exact for every content metric, and slow. 'windows' is for
            motion. Candidates of a content search are scored again by `pair`.
        label: name in figures; '{k}' stands for the number of frame pairs in a window.
        shown: function that chooses the frames of two clips that a figure shows; content only. None if `pair` names them.
        pairs: function that scores many pairs at once, if that is faster than `pair`; content only. It takes a list of
            descriptors and the index in it of the first and the second clips, int [n], and returns float [n].
        stacked: function that compares many pairs of clips of equal lengths as `pair` compares two, content only. It takes
            float [n, T, d] and [n, U, d], and returns FrameMatches. Without it every pair is compared by itself.
        whitened: whether flows are compared without the background of common motion, see background.py; motion only.
        adapt_rule: turns the configured MotionRule into the metric's own, with its cosine and its filter.
        companion: metric that is searched and shown beside this one. Table 1 of an audit by either has both.
        default_threshold, max_threshold: its default threshold, and the highest calibrated one that is used; motion only.
        benchmark: so many of so many unrelated samples in our benchmark reached `default_threshold`, each among so many videos.
        raise_threshold: function that raises the threshold of a corpus too small to calibrate it, as raised_threshold does.

    Raises:
        VidmemError: an unknown kind, or a name that ends with OWN or UNFILTERED.
    """

    name: str
    kind: str
    pair: Callable
    search: str
    label: str
    shown: Callable | None = None
    pairs: Callable | None = None
    whitened: bool = False
    stacked: Callable | None = None
    adapt_rule: Callable[[MotionRule], MotionRule] = lambda rule: rule
    companion: str = ""
    default_threshold: float = 0.0
    max_threshold: float = float("inf")
    benchmark: tuple[int, int, int] | None = None
    raise_threshold: Callable | None = None

    def __post_init__(self) -> None:
        if self.kind not in (*KINDS, REGIONS):
            raise VidmemError(f"kind one of {(*KINDS, REGIONS)}", self.kind, f"metric {self.name}")
        if self.name.endswith((OWN, UNFILTERED)):
            raise VidmemError(f"a name without the endings {OWN} and {UNFILTERED}", self.name, "metric")

    @property
    def pools_flows(self) -> bool:
        """Whether flows are compared on the grid of the background, whatever grid they are stored on."""
        return self.whitened or self.adapt_rule(MotionRule()).pools_flows


METRICS: dict[str, Metric] = {}
"""Every metric by its name."""


def register_metric(metric: Metric) -> None:
    """Add a metric. From then on the configuration may name it.

    Raises:
        VidmemError: the name is taken.
    """
    if metric.name in METRICS:
        raise VidmemError("a metric of a new name", f"{metric.name}, which is there", "register_metric")
    METRICS[metric.name] = metric


def metric_of(name: str) -> Metric:
    """The record of a metric.

    Raises:
        VidmemError: no metric has this name.
    """
    if name not in METRICS:
        raise VidmemError(f"a metric of {', '.join(METRICS)}", name, "metric")
    return METRICS[name]


def metrics_of(kind: str) -> list[Metric]:
    """The metrics of one kind, in the order of their registration."""
    return [metric for metric in METRICS.values() if metric.kind == kind]


def aligning_metrics() -> list[str]:
    """Names of the metrics that align whole segments, so that their matches have ends and a speed."""
    return [name for name, metric in METRICS.items() if metric.adapt_rule(MotionRule()).aligns_segments]


def searched_metrics(kind: str, configured: str) -> list[Metric]:
    """The metrics of one kind that the search uses: GSSCD or OFS-k, and the configured metric if it is another."""
    names = {"content": GSSCD, "motion": OFS}.get(kind), metric_of(configured).companion, configured
    return [metric_of(name) for name in dict.fromkeys(names) if name]


def metric_names() -> list[str]:
    """Names of all metrics: first the content metrics, then those of motion and of regions."""
    return [metric.name for kind in (*KINDS, REGIONS) for metric in metrics_of(kind)]


def metric_labels(names: Sequence[str], k: int) -> dict[str, str]:
    """Labels of some metrics for figures, by the name of the metric.

    Args:
        k: frame pairs in a motion window.

    >>> metric_labels(["gsscd", "ofs_k"], 3)
    {'gsscd': 'GSSCD', 'ofs_k': 'OFS-3'}
    """
    return {name: metric_of(name).label.format(k=k) for name in names}


register_metric(Metric(GSSCD, "content", gsscd, "frames", "GSSCD", pairs=gsscd_of_pairs, stacked=gsscd_stacked))
register_metric(Metric("vsscd", "content", vsscd_match, "aligned", "VSSCD", shown=best_aligned, stacked=vsscd_stacked))
register_metric(Metric(OFS, "motion", ofs_by_rule, "windows", "OFS-{k}"))
register_metric(Metric(WOFS, "motion", ofs_by_rule, "windows", "WOFS-{k}", whitened=True))
# WOFS-k finds more of the short copies than COFS does, so it is shown beside it.
register_metric(
    Metric(
        COFS,
        "motion",
        cofs_by_rule,
        "windows",
        "COFS",
        adapt_rule=cofs_rule,
        companion=WOFS,
        default_threshold=THRESHOLD,
        max_threshold=score_of(CEILING),
        benchmark=(0, 47, 17),
        raise_threshold=raised_threshold,
    )
)
register_metric(Metric("gsscd_region", REGIONS, gsscd, "frames", "GSSCD of regions", stacked=gsscd_stacked))
