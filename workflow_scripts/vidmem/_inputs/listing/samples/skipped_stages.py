"""The stages of an audit that need the model itself, and are left out when only its samples are given."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from ...._records.outputs import findings

if TYPE_CHECKING:
    import pandas as pd


REASON = "generated elsewhere"
NOT_DONE = {
    "detection": f"{REASON}: the guidance of its steps is not known",
    "inversion": f"{REASON}: there are no weights to search the start noise with",
    "mitigation": f"{REASON}: its prompts cannot be generated again",
}
"""Stages that need more than clips, and why they are left out."""
NOT_DONE_COLUMNS = findings.NOT_DONE.names


def not_done_for_files(models: Mapping[str, Mapping]) -> pd.DataFrame:
    """The stages that the models of kind 'files' lack, as the stage judge_detectors lists them. Others get no row."""
    import pandas as pd

    stages = "content detection", "motion detection", "inversion", "mitigation"
    names = [name for name, model in models.items() if model["kind"] == "files"]
    rows = [(name, stage, "not_defined", NOT_DONE[stage.split()[-1]]) for name in names for stage in stages]
    return pd.DataFrame(rows, columns=NOT_DONE_COLUMNS)
