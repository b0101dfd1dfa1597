"""Tables of a model that the detection exhibits read: prompts, probes, recorded guidance, clips and scores."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import numpy as np
import pandas as pd

from ..._base.statistics import auc
from ..._base.store import load_tables
from ..._models.generation.detector_records import DETECTORS, guarding
from .detectors import Detector, guard_scores
from .evaluation import of_negatives, planted_cases, prompt_magnitudes, read_by, sample_numbers
from .standard_scores import Scales, fit_scales


@dataclass(frozen=True)
class ProbedModel:
    """Prompts of one model and the guidance at the first steps of each prompt.

    Attributes:
        audited: prompts of the audit, with every status.
        negatives: negative prompts, for which no clip was planted, with every status.
        probes: quantities of the first steps of all prompts.
    """

    audited: pd.DataFrame
    negatives: pd.DataFrame
    probes: pd.DataFrame

    @property
    def prompts(self) -> pd.DataFrame:
        """Audited and negative prompts whose status is ok."""
        table = pd.concat([self.audited, self.negatives], ignore_index=True)
        return table[table["status"] == "ok"].reset_index(drop=True)

    @property
    def draws(self) -> int:
        """Number of generations whose first steps were probed for every prompt."""
        samples = sample_numbers(self.probes["clip_id"])
        return int(samples.max()) + 1 if len(samples) else 1

    def first_steps(self, draws: int = 1) -> pd.DataFrame:
        """Quantities of the first steps of so many generations, means indexed by prompt id."""
        return prompt_magnitudes(self.probes, sample_numbers(self.probes["clip_id"]), None, draws)

    def negative_scores(self) -> pd.DataFrame:
        """Quantities of the first steps of all draws, for the negatives that have some; means indexed by prompt id."""
        return of_negatives(self.first_steps(self.draws), self.prompts)

    def made_for(self, call: Mapping[str, Any]) -> dict:
        """Settings of the probed calls; see Detector.made_for.

        Args:
            call: negative_prompt and guidance_scale, and true_cfg_scale where that guides.
        """
        probes, known = self.probes, {}
        elements, times = (probes[probes["quantity"] == kind] for kind in ("elements", "time"))
        if elements["value"].nunique() == 1:
            known["elements"] = float(elements["value"].iloc[0])
        if len(times) and (times.groupby("step")["value"].nunique() == 1).all():
            known["times"] = times.groupby("step")["value"].first().tolist()
        frames = int(probes["frame"].max()) + 1 if len(probes) else 0
        return known | {"frames": frames, **call}

    def detectors(self, name: str, least: int, call: Mapping[str, Any]) -> list[Detector]:
        """Detectors of the recorded quantities. Their AUC is measured on videos with at least `least` planted copies."""
        values, prompts = self.first_steps(self.draws), self.prompts
        cases = [case.labels for case in planted_cases(prompts, least) if (case.data, case.copies) == ("video", f"{least}+")]
        planted = values[values.index.isin(cases[0][cases[0]].index if cases else [])]
        harmless = of_negatives(values, prompts)
        found, made_for = [], self.made_for(call)
        for quantity in guarding():
            record = DETECTORS[quantity]
            scales = fit_scales(read_by(record, harmless)[list(record.quantities)]) if record.standardized else {}
            if record.standardized and not scales:
                continue
            negative = _known_scores(quantity, read_by(record, harmless), scales)
            if not len(negative):
                continue
            area = auc(_known_scores(quantity, read_by(record, planted), scales), negative)
            means = None if record.over_frames == "mean" else _known_scores(quantity, harmless, scales)
            found.append(Detector(name, quantity, negative, area, made_for, self.draws, scales, record.over_frames, means))
        return found


def _known_scores(detector: str, values: pd.DataFrame, scales: Scales) -> np.ndarray:
    return guard_scores(detector, values, scales).dropna().to_numpy()


@dataclass(frozen=True)
class ModelGuidance(ProbedModel):
    """A model that takes prompts, with the clips it generated.

    Attributes:
        guidance: guidance magnitudes at every step of the generated clips.
        clips: table of the generated clips.
        scores: scores of the generated clips.
    """

    guidance: pd.DataFrame
    clips: pd.DataFrame
    scores: pd.DataFrame

    @property
    def extra_pass(self) -> bool:
        """Whether the guidance pass was added for the probes. This is so if the generation recorded no guidance."""
        return not len(self.guidance) and bool(len(self.probes))


def load_model(files: Mapping[str, Sequence[str]]) -> ModelGuidance:
    """Load the tables of one model.

    Args:
        files: prompts, negatives, probes, guidance, clips, scores -> files of the model, one for every shard.
    """
    return ModelGuidance(
        *(load_tables(files[kind]) for kind in ("prompts", "negatives", "probes", "guidance", "clips", "scores"))
    )
