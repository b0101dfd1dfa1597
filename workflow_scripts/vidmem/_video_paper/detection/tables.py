"""How well the detectors of a run find memorization, and what is not defined for a model."""

from __future__ import annotations

from collections.abc import Mapping

import pandas as pd

from ..._audit.decide.results import Results
from ..._audit.search.scores import prompt_verdicts
from ..._base.statistics import negatives_needed
from ..._inputs.listing.samples.skipped_stages import NOT_DONE, NOT_DONE_COLUMNS
from ..._metrics.registry import KINDS
from ..._run import paths
from .evaluation import RATE, Calls, as_table, metric_case, model_rows, not_defined_row, planted_cases, why_not_defined
from .probed_model import ModelGuidance, load_model

FEWEST_MOVING = 20
"""Prompts that replay motion of which a table says how well a detector finds them. Fewer would say next to nothing."""
_STUDY = "vidmem configs/motion-study.yaml"
_HELD_OUT = "a model that starts from a frame gets one from each held-out video, up to detection.negatives.count"
JUDGED = (*KINDS, "not_done")
"""Names of the tables of judged_tables."""


def probed_models(run: Results) -> dict[str, ModelGuidance]:
    """Tables of each model whose guidance was probed."""
    return {name: load_probed(run, name) for name in run.models if run.files(paths.NEGATIVE_PROMPTS(model=name))}


def judged_tables(run: Results, probed: Mapping[str, ModelGuidance]) -> dict[str, pd.DataFrame]:
    """The tables of the detectors by kind, and 'not_done', the table of not_done_table."""
    tables = detection_tables(run, probed)
    left_out = {f"{kind} detection": table for kind, table in tables.items()}
    negatives = {name: len(model.negative_scores()) for name, model in probed.items() if len(model.probes)}
    return tables | {"not_done": not_done_table(run.settings["models"], left_out, negatives)}


def load_probed(run: Results, name: str) -> ModelGuidance:
    """Prompts, probes, guidance, clips and scores of a model."""
    samples = f"generated-{name}"
    tables = {
        "prompts": paths.PROMPTS(model=name),
        "negatives": paths.NEGATIVE_PROMPTS(model=name),
        "scores": paths.SCORES(set=samples),
        "probes": paths.PROBES(set=samples),
        "guidance": paths.GUIDANCE(set=samples),
        "clips": paths.CLIP_TABLE(set=samples),
    }
    return load_model({kind: run.files(path) for kind, path in tables.items()})


def verdicts_of(run: Results, model: ModelGuidance) -> dict[str, pd.DataFrame]:
    """Kind -> whether each prompt replays; see prompt_verdicts."""
    sections = {kind: run.settings[kind] for kind in KINDS}
    return {kind: prompt_verdicts(model.clips, model.scores, own["metric"], own["samples"]) for kind, own in sections.items()}


def detection_tables(run: Results, probed: Mapping[str, ModelGuidance]) -> dict[str, pd.DataFrame]:
    """The tables of the detectors, by kind. A model that cannot be judged has a row that says why.

    Args:
        probed: model -> its tables; none for a model without guidance.
    """
    rows: dict[str, list[dict]] = {kind: [] for kind in KINDS}
    for name, settings in run.settings["models"].items():
        if name not in probed or not len(probed[name].probes):
            for own in rows.values():
                own.append(not_defined_row(name, why_not_defined(settings)))
            continue
        model = probed[name]
        about = name, model.probes, model.guidance, model.prompts
        judged = Calls(settings["steps"], model.extra_pass), run.interval, run.settings["seed"]
        planted = model_rows(*about, list(planted_cases(model.prompts, run.settings["detection"]["planted"])), *judged)
        verdicts = verdicts_of(run, model)
        rows["content"] += [*planted, *model_rows(*about, [metric_case(verdicts["content"])], *judged)]
        moving = metric_case(verdicts["motion"])
        if (count := int(moving.labels.sum())) < FEWEST_MOVING:
            reason = f"{count} prompts are flagged by motion, and {FEWEST_MOVING} are needed to evaluate a detector"
            rows["motion"].append(not_defined_row(name, f"{reason}; {_STUDY} trains a model that fills the table"))
        else:
            rows["motion"] += model_rows(*about, [moving], *judged)
    return {kind: as_table(own) for kind, own in rows.items()}


def not_done_table(
    models: Mapping[str, Mapping], detection: Mapping[str, pd.DataFrame], negatives: Mapping[str, int] | None = None
) -> pd.DataFrame:
    """Parts of the audit that were left out, for each model, with the reason.

    Args:
        models: model -> its entry in the configuration.
        detection: 'content detection' and 'motion detection' -> those tables.
        negatives: probed model -> number of negatives of its guard. None takes the largest number in the table.
    """
    rows = []
    negatives = _most_negatives(detection["content detection"]) if negatives is None else negatives
    for model, settings in models.items():
        for what, table in detection.items():
            own = table[(table["model"] == model) & (table["detector"] == "all") & (table["status"] == "not_defined")]
            rows += [(model, what, "not_defined", reason) for reason in own["reason"]]
            rows += _undetected(model, what, table[(table["model"] == model) & (table["detector"] != "all")], settings)
        if model in negatives:
            rows += _too_few_for_a_guard(model, negatives[model], settings)
        if settings["kind"] == "files":
            rows += [(model, what, "not_defined", NOT_DONE[what]) for what in ("inversion", "mitigation")]
    return pd.DataFrame(rows, columns=NOT_DONE_COLUMNS)


def _undetected(model: str, what: str, own: pd.DataFrame, settings: Mapping) -> list[tuple[str, str, str, str]]:
    """Row for a detection table in which no detector has a number for any truth; else no row."""
    if own.empty or (own["status"] != "not_defined").any():
        return []
    reasons = "; ".join(sorted(set(own["reason"])))
    source = _HELD_OUT if settings.get("first_frame") else "detection.negatives lists non-memorized prompts"
    lacks_negatives = (pd.to_numeric(own["n_positive"]) > 0) & (pd.to_numeric(own["n_negative"]) == 0)
    cure = f" ({source})" if lacks_negatives.any() else ""
    return [(model, what, "not_defined", reasons + cure)]


def _most_negatives(table: pd.DataFrame) -> dict[str, int]:
    """Largest number of negatives in a detection table, for each model that has some."""
    counts = pd.to_numeric(table["n_negative"], errors="coerce").groupby(table["model"]).max()
    return {str(model): int(count) for model, count in counts.items() if count > 0}


def _too_few_for_a_guard(model: str, count: int, settings: Mapping) -> list[tuple[str, str, str, str]]:
    """Row for a model whose detectors have too few harmless prompts for the usual rate of the guard; else no row."""
    needed = negatives_needed(RATE)
    if count >= needed:
        return []
    allowed = "no non-memorized prompt sets a threshold"
    if count:
        allowed = f"{count} non-memorized prompts allow false-positive rates from {1 / count:.1%}"
    source = _HELD_OUT if settings.get("first_frame") else "detection.negatives"
    return [(model, "guard", "not_defined", f"{allowed}; {needed} are needed ({source})")]
