"""The answer on content, before motion and controls are computed. It is reached by the code of the whole verdict."""

from __future__ import annotations

from functools import cached_property, partial
from typing import Any, cast

import pandas as pd

from .._audit.calibrate.margins import same_recordings, with_takes_marked
from .._audit.calibrate.negatives import content_negatives
from .._audit.calibrate.threshold_choice import choose_thresholds
from .._audit.calibrate.thresholds import Threshold, choose_in_force
from .._audit.decide.results import Results
from .._audit.extract.scale import Scale
from .._audit.search.scores import top_scores
from .._config.coverage import is_whole
from .._config.descriptors import has_sscd_scale
from .._records.verdict import ModelVerdict
from .._run import paths
from .match_rows import matches_table
from .outcome import outcome_of
from .summary import summary_of_audit
from .unexamined import EXAMINED_KEYS
from .verdict import models_of


class ContentResults(Results):
    """Results of which only the content matches are there. Scores and thresholds are computed from them."""

    @property
    def kinds(self) -> list[str]:
        """Motion has no score yet, and so no answer."""
        return ["content", "motion"]

    @cached_property
    def in_force(self) -> dict[str, dict[str, Threshold]]:
        if not is_whole(self.settings):
            return super().in_force
        stated, calibration = {kind: self.settings[kind]["threshold"] for kind in self.kinds}, self.settings["calibration"]
        scale = Scale(has_sscd_scale(self.settings["descriptors"]["preset"]))
        chosen = {
            corpus: choose_thresholds(self.scores(f"calibration-{corpus}"), calibration["false_positive_rate"], scale)
            for corpus in self.corpora
        }
        return {corpus: choose_in_force(stated, own, calibration.get("otherwise"), scale) for corpus, own in chosen.items()}

    def scores(self, clips: str) -> pd.DataFrame:
        """Scores by content of a set of clips, or of the calibration of a corpus."""
        role, _, name = clips.partition("-")
        if role == "calibration":
            return self.read_once(partial(self._negatives, name), clips) if is_whole(self.settings) else super().scores(clips)
        return self.reviewed(clips, self.stored_scores(clips))

    def stored_scores(self, clips: str) -> pd.DataFrame:
        role, _, name = clips.partition("-")
        if role == "calibration":
            return super().stored_scores(clips)
        corpus, metric = self.models[name]["corpus"] if role == "generated" else name, self.settings["content"]["metric"]
        self.in_force[corpus][metric].required(f"calibration of corpus {corpus}, metric {metric}")
        queries = self.clip_shards(clips).queries()
        prompts = dict(zip(queries["clip_id"], queries["prompt_id"]))
        return top_scores(self.parts_once(paths.MATCHES(set=clips, kind="content")), prompts, self.thresholds(corpus))

    def _negatives(self, corpus: str) -> pd.DataFrame:
        excerpts = self.parts(paths.EXCERPTS(corpus=corpus))
        matches, findings = self.parts(paths.NEGATIVES(corpus=corpus)), self.verification(f"corpus-{corpus}")
        scores, sources = content_negatives(matches, excerpts, findings), self.sources(corpus)
        return with_takes_marked(
            scores, sources, same_recordings(scores, self.descriptors(f"corpus-{corpus}"), sources, excerpts, findings)
        )


def content_answer(run: ContentResults) -> tuple[list[str], pd.DataFrame, dict[str, Any]]:
    """The answer on content in lines for a terminal, the content rows of matches_table, and what content.json holds."""
    models = models_of(run)
    kept = ("content", *EXAMINED_KEYS)
    verdicts = {name: {key: value for key, value in model.items() if key in kept} for name, model in models.items()}
    outcome = outcome_of(cast(dict[str, ModelVerdict], verdicts))  # it reads only the kinds that a verdict has
    lines, details = (summary_of_audit([*models.values()], ["content"], verbose) for verbose in (False, True))
    answers = {"outcome": outcome, "answer": run.settings["answer"], "details": details, "models": verdicts}
    return lines, matches_table(run, ["content"]), answers
