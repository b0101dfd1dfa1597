"""The stages of an audit that need the model itself, and are left out when only its samples are given."""

from __future__ import annotations

from ...._records.outputs import findings

REASON = "generated elsewhere"
NOT_DONE = {
    "detection": f"{REASON}: the guidance of its steps is not known",
    "inversion": f"{REASON}: there are no weights to search the start noise with",
    "mitigation": f"{REASON}: its prompts cannot be generated again",
}
"""Stages that need more than clips, and why they are left out."""
NOT_DONE_COLUMNS = findings.NOT_DONE.names
