"""All rules of the gate in one table."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import pandas as pd

from ..._records.verdict import Verdict
from .comparison import compare_verdicts
from .limits import check_complete, check_limits
from .rows import COLUMNS


def gate_table(
    now: Verdict, before: Verdict | None, section: Mapping[str, Any], level: float, any_samples: bool = False
) -> pd.DataFrame:
    """A row for each model and rule. Without an older verdict, only the limits apply. See compare_verdicts."""
    rows = [*check_complete(now), *check_limits(now, section["limits"])]
    if before:
        rows += compare_verdicts(now, before, section, level, any_samples)
    return pd.DataFrame(rows, columns=COLUMNS)
