"""How well the detectors of a run find memorization (Tables 3 and 4), and what is not defined for a model."""

from __future__ import annotations

from collections.abc import Mapping

import pandas as pd

from .._base.statistics import negatives_needed
from .._datasets.samples.skipped_stages import NOT_DONE, NOT_DONE_COLUMNS
from .._decide.results import Results
from .._metrics.registry import KINDS
from .._search.scores import prompt_verdicts
from .evaluation import RATE, Calls, as_table, metric_case, model_rows, not_defined_row, planted_cases, why_not_defined
from .probed_model import ModelGuidance, load_model

FEWEST_MOVING = 20
"""Prompts that replay motion of which Table 4 says how well a detector finds them. Fewer would say next to nothing."""
_STUDY = "vidmem configs/motion-study.yaml"
JUDGED = (*KINDS, "not_done")
"""Names of the tables of judged_tables."""


def probed_models(run: Results) -> dict[str, ModelGuidance]:
    """Tables of each model whose guidance was probed."""
    return {name: load_probed(run, name) for name in run.models if run.files(f"prompts/{name}.negatives.parquet")}


def judged_tables(run: Results, probed: Mapping[str, ModelGuidance]) -> dict[str, pd.DataFrame]:
    """Tables 3 and 4 by kind, and 'not_done', the table of not_done_table."""
    tables = detection_tables(run, probed)
    left_out = {f"{kind} detection": table for kind, table in tables.items()}
    return tables | {"not_done": not_done_table(run.settings["models"], left_out)}


def load_probed(run: Results, name: str) -> ModelGuidance:
    """Prompts, probes, guidance, clips and scores of a model."""
    parts = {"probes": "probe", "guidance": "guidance", "clips": "clips"}
    return load_model({
        "prompts": run.files(f"prompts/{name}.parquet"), "negatives": run.files(f"prompts/{name}.negatives.parquet"),
        "scores": run.files(f"scores/generated-{name}.parquet"),
        **{kind: run.files(f"data/generated-{name}/*.{end}.parquet") for kind, end in parts.items()},
    })  # fmt: skip


def verdicts_of(run: Results, model: ModelGuidance) -> dict[str, pd.DataFrame]:
    """Kind -> whether each prompt replays; see prompt_verdicts."""
    sections = {kind: run.settings[kind] for kind in KINDS}
    return {kind: prompt_verdicts(model.clips, model.scores, own["metric"], own["samples"]) for kind, own in sections.items()}


def detection_tables(run: Results, probed: Mapping[str, ModelGuidance]) -> dict[str, pd.DataFrame]:
    """Tables 3 and 4, by kind. Table 4 has the truth of motion alone. A model that cannot be judged has a row that says why.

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
            reason = f"{count} prompts have memorized motion, and {FEWEST_MOVING} are needed to evaluate a detector"
            rows["motion"].append(not_defined_row(name, f"{reason}; {_STUDY} trains a model that fills the table"))
        else:
            rows["motion"] += model_rows(*about, [moving], *judged)
    return {kind: as_table(own) for kind, own in rows.items()}


def not_done_table(models: Mapping[str, Mapping], detection: Mapping[str, pd.DataFrame]) -> pd.DataFrame:
    """Parts of the audit that were left out, for each model, with the reason.

    Args:
        models: model -> its entry in the configuration.
        detection: 'content detection' and 'motion detection' -> Table 3 and Table 4.
    """
    rows = []
    for model, settings in models.items():
        for what, table in detection.items():
            own = table[(table["model"] == model) & (table["detector"] == "all") & (table["status"] == "not_defined")]
            rows += [(model, what, "not_defined", reason) for reason in own["reason"]]
            rows += _undetected(model, what, table[(table["model"] == model) & (table["detector"] != "all")])
        rows += _too_few_for_a_guard(model, detection["content detection"])
        if settings["kind"] == "files":
            rows += [(model, what, "not_defined", NOT_DONE[what]) for what in ("inversion", "mitigation")]
    return pd.DataFrame(rows, columns=NOT_DONE_COLUMNS)


def _undetected(model: str, what: str, own: pd.DataFrame) -> list[tuple[str, str, str, str]]:
    """Row for a detection table in which no detector has a number for any truth; else no row."""
    if own.empty or (own["status"] != "not_defined").any():
        return []
    reasons = "; ".join(sorted(set(own["reason"])))
    cure = " (detection.negatives lists non-memorized prompts)" if "no negative prompt" in reasons else ""
    return [(model, what, "not_defined", reasons + cure)]


def _too_few_for_a_guard(model: str, table: pd.DataFrame) -> list[tuple[str, str, str, str]]:
    """Row for a model whose detectors have too few harmless prompts for the usual rate of the guard; else no row."""
    counts = pd.to_numeric(table.loc[table["model"] == model, "n_negative"], errors="coerce")
    most, needed = int(counts.max()) if counts.notna().any() else 0, negatives_needed(RATE)
    if not 0 < most < needed:
        return []
    allowed = f"{most} non-memorized prompts allow false-positive rates from {1 / most:.1%}"
    return [(model, "guard", "not_defined", f"{allowed}; {needed} are needed (detection.negatives)")]
