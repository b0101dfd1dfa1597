"""Detectors for people who serve a model.

A detector holds the scores of harmless prompts. A threshold for any false-positive rate follows from them.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING

import numpy as np

from ..._base.formats import FORMATS, check_format
from ..._base.statistics import negatives_needed, threshold_at
from ..._base.store import save_json
from ..._models.generation.detector_records import DETECTORS, check_over_frames
from ..._upgrade.detectors import upgraded_detectors
from ...errors import VidmemError
from .standard_scores import Scales, standard_scores

if TYPE_CHECKING:
    import pandas as pd

FORMAT = FORMATS["detectors"]
KINDS = ("content", "motion")
PREFERRED = ("joint", "stability", "content")
"""Detectors that a guard uses unless it is told another: the first that a file has."""


@dataclass(frozen=True)
class Detector:
    """Detector of memorised prompts by one score of the first steps of one model.

    Attributes:
        model: name of the model in the audit.
        quantity: name of a detector that guards; see vidmem.extend.DetectorRecord.
        negatives: scores of prompts for which no clip was planted, each the mean of `draws` generations, float [n].
        auc: AUC of planted videos against these prompts in the audit, as a hint at the quality; NaN without planted videos.
        made_for: settings of the audit's calls: frames and elements (values of a frame) of the latents, times of the probed
            steps, negative_prompt, guidance_scale. Scores of calls with other settings cannot be compared.
        draws: number of generations, each from other noise, whose mean is a score.
        scales: for a detector of standardized quantities, such as 'joint': quantity -> mean and standard deviation of the
            negatives. The quantities are averaged over the draws before they are combined.
        over_frames: 'mean' or 'max': how the quantities of `negatives` were reduced over frames. The guard does the same.
        mean_negatives: for 'max', the scores of the same prompts by the mean over frames, float [n]. A mitigation lowers the
            mean, so it takes its target from these.

    Raises:
        VidmemError: a detector of standardized quantities lacks the scale of one, or `over_frames` is unknown.
    """

    model: str
    quantity: str
    negatives: np.ndarray
    auc: float
    made_for: dict = field(default_factory=dict)
    draws: int = 1
    scales: Scales = field(default_factory=dict)
    over_frames: str = "mean"
    mean_negatives: np.ndarray | None = None

    def __post_init__(self) -> None:
        where = f"detector {self.quantity} of {self.model}"
        check_over_frames(self.over_frames, where)
        record = DETECTORS.get(self.quantity)
        if record is not None and record.standardized and set(self.scales) != set(record.quantities):
            raise VidmemError(f"scales of {list(record.quantities)}", sorted(self.scales), where, "an audit's file has them")

    @property
    def quantities(self) -> tuple[str, ...]:
        """Quantities of the first steps that the score is made of."""
        return tuple(self.scales) or (self.quantity,)

    def threshold(self, rate: float) -> float:
        """Smallest score that is flagged at a false-positive rate.

        Raises:
            VidmemError: there are fewer negatives than the rate needs.
        """
        needed = negatives_needed(rate)
        if len(self.negatives) < needed:
            got = f"{len(self.negatives)} negative prompts"
            raise VidmemError(
                f"at least {needed} for a rate of {rate:g}", got, f"detector of {self.model}", "list more negatives"
            )
        return threshold_at(self.negatives, rate)

    def harmless_shares(self, scores: np.ndarray) -> np.ndarray:
        """Share of harmless prompts that score as high, float [N]: the smaller, the surer is a flag.

        The prompt itself counts as one of them, so that no share is 0.

        >>> Detector("m", "content", np.arange(99.0), float("nan")).harmless_shares(np.array([98.0, 200.0])).tolist()
        [0.02, 0.01]
        """
        higher = (self.negatives >= np.asarray(scores)[:, None]).sum(axis=1)
        return (higher + 1) / (len(self.negatives) + 1)


def guard_scores(name: str, values: pd.DataFrame, scales: Scales) -> pd.Series:
    """Scores of a detector that guards, for a table with a column for each of its quantities; NaN where one is missing.

    Args:
        name: name of the detector.
        scales: see Detector.scales; empty if the score is the quantity itself.
    """
    combine = DETECTORS[name].score if scales else None
    return values[name].astype(float) if combine is None else combine(standard_scores(values, scales))


def save_detectors(path: Path | str, detectors: Sequence[Detector]) -> None:
    """Save the detectors of one model as JSON. A model without guidance has an empty list."""
    entries = {one.quantity: _entry(one) for one in detectors}
    first = detectors[0] if detectors else Detector(Path(path).stem, "", np.zeros(0), float("nan"))
    first_time = {"time": times[0]} if (times := first.made_for.get("times")) else {}
    about = {"format": FORMAT, "model": first.model, "draws": first.draws, "made_for": first.made_for | first_time, "step": 1}
    save_json(path, about | {"quantities": entries})


def _entry(detector: Detector) -> dict[str, object]:
    entry: dict[str, object] = {
        "negatives": sorted(map(float, detector.negatives)),
        "auc": None if np.isnan(detector.auc) else float(detector.auc),
        "over_frames": detector.over_frames,
    }
    if detector.scales:
        entry["scales"] = dict(detector.scales)
    if detector.mean_negatives is not None:
        entry["mean_negatives"] = sorted(map(float, detector.mean_negatives))
    return entry


def load_detector(path: Path | str, quantity: str | None = None) -> Detector:
    """Load the detector of a quantity from results/<run>/detection/<model>.json.

    Args:
        quantity: name of the detector; None for the first of PREFERRED that the file has.

    Raises:
        VidmemError: the file holds no detectors, or no detector of this quantity.
    """
    record = _load_record(path)
    quantity = quantity or next((name for name in PREFERRED if name in record["quantities"]), PREFERRED[0])
    if quantity not in record["quantities"]:
        hint = "a model without guidance or without negatives has none; the audit's tables/not_done.csv has the reason"
        raise VidmemError(f"one of {sorted(record['quantities'])}", quantity, str(path), hint)
    entry = record["quantities"][quantity]
    auc = float("nan") if entry["auc"] is None else entry["auc"]
    negatives = np.array(entry["negatives"], float)
    draws, scales = record["draws"], entry.get("scales", {})
    means = np.array(entry["mean_negatives"], float) if "mean_negatives" in entry else None
    return Detector(record["model"], quantity, negatives, auc, record["made_for"], draws, scales, entry["over_frames"], means)


def recorded_quantities(path: Path | str) -> list[str]:
    """Quantities for which a file has detectors; empty for a model without guidance."""
    return sorted(_load_record(path)["quantities"])


def _load_record(path: Path | str) -> dict:
    record = json.loads(Path(path).read_text(encoding="utf-8"))
    check_format("detectors", record.get("format") if isinstance(record, dict) else None, str(path), "run the audit again")
    return upgraded_detectors(record)
