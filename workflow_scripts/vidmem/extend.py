"""Add a metric, a detector, a model family or a dataset layout. docs/how-to/extend.md has examples.

An extension is one record: a Metric, a DetectorRecord, a ModelFamily or a Layout. Its register function adds it to this
process. An entry point of your package adds it to every process, and so to the jobs of `vidmem audit`.
"""

from typing import TYPE_CHECKING

from ._base.lazy_names import lazy_names

if TYPE_CHECKING:
    from ._base.registry import unregister
    from ._inputs.datasets.formats.published_layouts import hashes_in, place_item, root_of
    from ._inputs.datasets.items.item import Item, make_item, place_inside
    from ._inputs.datasets.layouts import Columns, Container, Layout, register_layout
    from ._metrics.background import GRID, on_grid
    from ._metrics.flow_encoder import Alignment, FlowEncoder, SegmentAligner
    from ._metrics.motion_rule import MotionRule, ofs_by_rule
    from ._metrics.record import Metric
    from ._metrics.registry import register_metric
    from ._models.families.checkpoints import Renaming, filled, renamed
    from ._models.families.records import ModelFamily, Variant, register_family
    from ._models.families.reference import VideoOutput
    from ._models.generation.attention import CrossAttention
    from ._models.generation.detector_records import DetectorRecord, register_detector
    from ._models.generation.guidance import GuidancePass
    from ._video_paper.method.content import FrameMatch, FrameMatches
    from ._video_paper.method.flow_measures import affine_fields
    from ._video_paper.method.motion import check_flows
    from ._video_paper.method.natural_motion import NaturalMotionFilter

__all__ = [
    "GRID",
    "Alignment",
    "Columns",
    "Container",
    "CrossAttention",
    "DetectorRecord",
    "FlowEncoder",
    "FrameMatch",
    "FrameMatches",
    "GuidancePass",
    "Item",
    "Layout",
    "Metric",
    "ModelFamily",
    "MotionRule",
    "NaturalMotionFilter",
    "Renaming",
    "SegmentAligner",
    "Variant",
    "VideoOutput",
    "affine_fields",
    "check_flows",
    "filled",
    "hashes_in",
    "make_item",
    "ofs_by_rule",
    "on_grid",
    "place_inside",
    "place_item",
    "register_detector",
    "register_family",
    "register_layout",
    "register_metric",
    "renamed",
    "root_of",
    "unregister",
]
__getattr__, __dir__ = lazy_names(__name__)
