"""Names that a configuration may choose from: metrics, detectors, model families, layouts of corpora."""

from __future__ import annotations

from .._inputs.datasets.layouts import LAYOUTS
from .._metrics.registry import aligning_metrics, metrics_of
from .._models.families.records import official_families
from .._models.generation.detector_records import baselines


def registered_names() -> dict[str, list[str]]:
    """Names of the records of every registry. The keys are the words after `names:` in the schema of the configuration."""
    return {
        "content_metrics": [metric.name for metric in metrics_of("content")],
        "region_metrics": [metric.name for metric in metrics_of("regions")],
        "motion_metrics": [metric.name for metric in metrics_of("motion")],
        "aligning_metrics": aligning_metrics(),
        "baselines": baselines(),
        "source_kinds": list(LAYOUTS),
        "rooted_kinds": [name for name, layout in LAYOUTS.items() if layout.rooted],
        "captioned_kinds": [name for name, layout in LAYOUTS.items() if layout.columns and layout.columns.caption],
        "hashed_kinds": [name for name, layout in LAYOUTS.items() if layout.hashed],
        "model_families": list(official_families()),
    }  # fmt: skip
