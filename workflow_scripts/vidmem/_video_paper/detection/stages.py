"""The stages of detection at the first steps; see _run/opened.py."""

from __future__ import annotations

from ..._audit.decide.results import Results
from ..._base.store import load_table, load_tables, save_table
from ..._run import paths
from ..._run.opened import OpenRun
from .detectors import save_detectors
from .evaluation import one_step_scores
from .probed_model import ProbedModel
from .tables import judged_tables, probed_models


def fit_detectors(run: OpenRun, model: str) -> None:
    """Make the detectors of a model and the one-step score of every prompt from the probes of the first step."""
    prompts = load_table(run.path(paths.PROMPTS, model=model))
    negatives = load_table(run.path(paths.NEGATIVE_PROMPTS, model=model))
    probes = load_tables(run.each(paths.PROBES, set=f"generated-{model}", shard=run.audit.sample_shards))
    probed = ProbedModel(prompts, negatives, probes)
    detectors = probed.detectors(model, run.parameters["planted"], run.parameters["call"])
    save_detectors(run.path(paths.DETECTORS, model=model), detectors)
    save_table(run.path(paths.ONE_STEP_SCORES, model=model), one_step_scores(probed.probes, probed.audited))


def judge_detectors(run: OpenRun) -> None:
    """Measure how well the detectors find memorization, and list what is not defined for each model."""
    results = Results.of(run)
    for name, table in judged_tables(results, probed_models(results)).items():
        save_table(run.path(paths.DETECTION_TABLE, name=name), table)
