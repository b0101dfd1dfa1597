"""The verdict of an audit: the answers on every model with their rates, thresholds and worst matches, and the provenance."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from itertools import chain
from pathlib import Path
from typing import Any

import pandas as pd

from .. import __version__
from .._audit.decide.results import Results
from .._audit.decide.review import listed_decisions
from .._audit.pipeline.decide import findings_of, findings_with_set_aside, matched_clips
from .._base.code_location import code_commit
from .._base.formats import VERDICT_FORMAT
from .._base.identity import hash_text
from .._config.audit import CALIBRATED, is_prompted
from .._config.schema import read_yaml
from .._inputs.datasets.sample_provenance import file_of
from .._inputs.listing.trainers.sample_names import names_setting
from .._metrics.registry import KINDS, REGIONS
from .._records.verdict import METHOD, ModelVerdict, Verdict
from .._run import paths
from .._weights.pinned import weights_in
from ..errors import VidmemError
from .calibrated_thresholds import calibrated_thresholds
from .checkpoints import add_checkpoints
from .corpus_counts import counts_of
from .coverage import add_reading, coverage_of
from .digests import CorpusDigests
from .match_rows import training_file
from .model_verdict import ModelResults, model_verdict
from .notes import notes_on
from .outcome import outcome_of
from .rate_tables import shares
from .sample_quality import doubts_of, shared_matches
from .summary import comparison_of, summary_lines
from .uncertain_axes import has_uncertain_axes
from .unread_steps import unread_steps
from .value_ranges import levels_of
from .verdict_keys import review


def verdict_of(run: Results) -> Verdict:
    """The verdict of a run, whose settings are its whole configuration."""
    scores = [run.scores(f"generated-{name}") for name in run.models]
    digests = CorpusDigests(clips for corpus in run.corpora for clips in run.clip_shards(f"corpus-{corpus}").each())
    not_done = run.parts(paths.DETECTION_TABLE(name="not_done"))
    verdict = with_provenance(models_of(run), run.settings, scores, digests.sha256, not_done)
    verdict["provenance"]["corpus"] = digests.identity(run.settings)
    return verdict


def models_of(run: Results) -> dict[str, ModelVerdict]:
    """The verdict on each model of a run."""
    stated = [run.settings[kind]["metric"] for kind in KINDS if run.settings[kind]["threshold"] != CALIBRATED]
    calibrated = {corpus: calibrated_thresholds(run, corpus, stated) for corpus in run.corpora}
    rates = shares(run)
    calibrated_rates = shares(run, calibrated) if any(calibrated.values()) else None
    files = {Path(path).stem: json.loads(Path(path).read_text(encoding="utf-8")) for path in run.files(paths.MODEL_RECORD)}
    doubts, shared = doubts_of(run), shared_matches(run)
    n_decisions = len(listed_decisions(run.settings["labels"]["file"]))
    named = {corpus: _named_clips(run, corpus) for corpus in run.corpora}
    models = {}
    for name, about in run.models.items():
        samples, corpus = f"generated-{name}", about["corpus"]
        results = ModelResults(
            name=name,
            config=run.settings,
            clips=run.clips(samples),
            training=named[corpus],
            counts=counts_of(run, corpus),
            findings=findings_of(run, samples),
            real_findings=findings_of(run, f"corpus-{corpus}"),
            is_verified=bool(run.files(paths.VERIFIED(set=samples))),
            scores=run.scores(samples),
            shares=rates,
            regions=run.parts(paths.MATCHED_REGIONS(set=samples)) if REGIONS in run.kinds else None,
            coverage=coverage_of(run, name),
            doubt=doubts[name],
            has_uncertain_axes=has_uncertain_axes(run, name),
            in_force=run.in_force[corpus],
            calibrated=calibrated[corpus],
            calibrated_shares=calibrated_rates,
            sources=run.matched_sources(name),
            calibration=run.scores(f"calibration-{corpus}"),
            with_set_aside=findings_with_set_aside(run, name),
        )
        model = models[name] = model_verdict(results, files.get(name))
        add_shared(model, *shared[name])
        add_reading(model, run, name)
        _add_names_and_origin(model, run, name)
        add_checkpoints(model, run, name)
        if possible := unread_steps(results.clips, names_setting(run.settings), model):
            model["possible_steps"] = possible
        if n_decisions:
            model["reviewed"] = review(results.findings, n_decisions, results.samples_by_id, results.training_by_id)
    if n_decisions and any(model["reviewed"]["n"] for model in models.values()):  # else each says the file is of other clips
        for model in (model for model in models.values() if not model["reviewed"]["n"]):
            del model["reviewed"]
    return models


def _add_names_and_origin(model: ModelVerdict, run: Results, name: str) -> None:
    """Add the keys that say what the ids stand for, and how the samples and their prompts came about."""
    if names := _names(run, name, model):
        model["names"] = names
    if levels := levels_of(run, name):
        model["levels"] = levels
    if rank := _prompt_rank(run.settings["models"][name]):
        model["prompt_choice"] = {"rank": rank}


def _names(run: Results, name: str, model: ModelVerdict) -> dict[str, str]:
    """Id -> the file or the prompt behind it, for each id that a gate may name."""
    samples, training = run.clips(f"generated-{name}"), matched_clips(run, model["corpus"])
    content = model["content"]
    memorized = content["memorized"]["prompts"] if "memorized" in content else []
    samples = samples[samples["prompt_id"].isin(set(chain(memorized, *model["replayed"].values())))]
    exposed = content["memorized"]["sources"] if "memorized" in content else []
    copied = set(chain.from_iterable(content["verified"]["training"])) if "verified" in content else set()
    names = {source["training"][0]: source["name"] for source in exposed}
    for sample in samples[::-1].itertuples():
        names[sample.prompt_id] = sample.caption * model["prompted"] or file_of(sample.provenance)
    for item in training[training["clip_id"].isin(copied)].itertuples():
        names[item.clip_id] = training_file(item.provenance)[0]
    return {key: text for key, text in names.items() if text}


def _named_clips(run: Results, corpus: str) -> pd.DataFrame:
    """The rows of a corpus that a verdict may name: the matches of samples, and the real items that are copies."""
    real = findings_of(run, f"corpus-{corpus}")
    copies = real[real["verified"]]
    return run.clip_shards(f"corpus-{corpus}").rows(
        {*matched_clips(run, corpus)["clip_id"], *copies["sample"], *copies["source"]}
    )


def add_shared(model: ModelVerdict, n_several: int, n_matching: int) -> None:
    """State how many samples match several training items at once, if they are most of those that match any."""
    if 2 * n_several > n_matching:
        model["shared"] = {"n": n_several, "of": n_matching}


def _prompt_rank(settings: dict[str, Any]) -> str:
    """The order by which vidmem chose a model's prompts; '' if it chose none."""
    if settings["kind"] != "diffusers" or not is_prompted(settings):
        return ""
    prompts = settings["prompts"]
    if prompts["file"] and not prompts["limit"]:
        return ""
    return "file" if prompts["file"] else prompts["rank"]


def with_provenance(
    models: Mapping[str, ModelVerdict],
    config: Mapping[str, Any],
    scores: Iterable[pd.DataFrame],
    corpus_sha256: str,
    not_done: pd.DataFrame,
) -> Verdict:
    """The whole verdict, from those on its models."""
    level = config["interval"]["level"]
    computed_by = sorted({preset for table in scores for preset in table["preset"]} - {""})
    for model in models.values():
        notes = notes_on(model)
        model["notes"] = [note.text for note in notes]
        model["note_data"] = [
            {"kind": note.kind, "priority": note.priority, "numbers": note.numbers, "text": note.text} for note in notes
        ]
    return {
        "format": VERDICT_FORMAT,
        "run": config["run"],
        "outcome": outcome_of(models),
        "summary": summary_lines(list(models.values()), level),
        "compared": comparison_of(list(models.values()), level),
        "answer": config["answer"],
        "models": dict(models),
        "not_done": not_done.to_dict("records"),
        "provenance": {
            "vidmem": __version__,
            "method": METHOD,
            "commit": code_commit(Path(__file__).parent),
            "seed": config["seed"],
            "config_sha256": hash_text(json.dumps(config, sort_keys=True)),
            "corpus_sha256": corpus_sha256,
            "computed_by": computed_by,
            "weights": weights_in(computed_by),
        },
    }


def check_verdict(verdict: Verdict, schema: Path | str) -> None:
    """Raise VidmemError if the verdict does not fit its JSON Schema."""
    from jsonschema import Draft202012Validator

    for error in Draft202012Validator(read_yaml(Path(schema))).iter_errors(verdict):
        raise VidmemError(error.message, error.instance, "verdict." + ".".join(map(str, error.absolute_path)))
