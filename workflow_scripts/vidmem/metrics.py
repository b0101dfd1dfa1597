"""The metrics as functions on arrays: similarity by content and by motion, statistics, and the numbers of other papers."""

from typing import TYPE_CHECKING

from ._base.lazy_names import lazy_names

if TYPE_CHECKING:
    from ._base.statistics import (
        Interval,
        RatePoint,
        auc,
        auc_interval,
        negatives_needed,
        precision_recall,
        share_interval,
        threshold_at,
        tpr_at_fpr,
    )
    from ._metrics.literature import DatasetSimilarity, PixelRate, carlini_rate, dataset_similarity, f_mem
    from ._video_paper.method.content import FrameMatch, gsscd, sscd, vsscd
    from ._video_paper.method.flow_measures import angle_entropy
    from ._video_paper.method.magnitudes import content_magnitude, motion_magnitude
    from ._video_paper.method.motion import WindowMatch, best_window, normalise_flows, ofs_k, ofs_windows
    from ._video_paper.method.natural_motion import natural_motion

__all__ = [
    "DatasetSimilarity",
    "FrameMatch",
    "Interval",
    "PixelRate",
    "RatePoint",
    "WindowMatch",
    "angle_entropy",
    "auc",
    "auc_interval",
    "best_window",
    "carlini_rate",
    "content_magnitude",
    "dataset_similarity",
    "f_mem",
    "gsscd",
    "motion_magnitude",
    "natural_motion",
    "negatives_needed",
    "normalise_flows",
    "ofs_k",
    "ofs_windows",
    "precision_recall",
    "share_interval",
    "sscd",
    "threshold_at",
    "tpr_at_fpr",
    "vsscd",
]
__getattr__, __dir__ = lazy_names(__name__)
