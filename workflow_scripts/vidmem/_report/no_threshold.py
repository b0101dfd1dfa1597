"""What the outputs say where an encoder without SSCD's scale has no threshold; see Threshold.is_waived."""

from __future__ import annotations

from .._base.reasons import Code
from .._records.answer import Definition

NO_THRESHOLD = "the thresholds for SSCD do not apply to this descriptor, and none could be calibrated for it"
ONLY_COPIES = "By content, only verified copies count, and nothing else is ruled out"


def why_no_threshold(definition: Definition) -> str:
    """The reason as a part of a sentence; '' if the definition of a verdict has a threshold."""
    uncalibrated = definition.get("uncalibrated")
    return uncalibrated["reason"] if uncalibrated and uncalibrated.get("reason_code") == Code.NO_THRESHOLD else ""
