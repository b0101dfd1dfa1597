"""The calls whose tables named the column `flagged` as `memorised` in releases up to 0.3.0."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    import pandas as pd


def _as_released(table: pd.DataFrame) -> pd.DataFrame:
    return table.rename(columns={"flagged": "memorised"})


def _as_today(table: pd.DataFrame) -> pd.DataFrame:
    return table.rename(columns={"memorised": "flagged"})


def _prompt_verdicts(now: Any, clips: pd.DataFrame, scores: pd.DataFrame, metric: str, samples: str) -> pd.DataFrame:
    return _as_released(now.prompt_verdicts(clips, scores, metric, samples))


def _verdicts_of(now: Any, run: Any, model: Any) -> dict[str, pd.DataFrame]:
    return {kind: _as_released(table) for kind, table in now.verdicts_of(run, model).items()}


def _metric_case(now: Any, verdicts: pd.DataFrame) -> Any:
    return now.metric_case(_as_today(verdicts))


def _magnitude_steps(now: Any, table: pd.DataFrame, left_out: object = None) -> Any:
    return now.magnitude_steps(_as_today(table))


CALLS: dict[str, Callable[..., Any]] = {
    "scores.prompt_verdicts": _prompt_verdicts,
    "scoring.scores.prompt_verdicts": _prompt_verdicts,
    "detection.metric_case": _metric_case,
    "detection.evaluation.metric_case": _metric_case,
    "exhibits.detection.verdicts_of": _verdicts_of,
    "detection_plots.magnitude_steps": _magnitude_steps,
    "exhibits.detection.magnitude_steps": _magnitude_steps,
    "exhibits.detection_figures.magnitude_steps": _magnitude_steps,
}
"""See CALLS in old_calls.py."""
