"""What the terminal says while a folder is followed: a line for each new sample, and the answer when it changes."""

from __future__ import annotations

import math
import os
import time
from collections.abc import Iterable
from pathlib import Path
from typing import Any, TextIO

from ..._api.results import read_matches, strongest_first
from ..._audit.growing_audit import Samples
from ..._base.set_aside import SET_ASIDE
from ..._base.text import on_one_line, short_name, some
from ..._metrics.registry import KINDS
from ..._records.match import Match, score_text
from ..._records.verdict import Verdict
from ..._report.phrases import match_sentence
from ..._run import paths
from .failing import may_count_inputs

MAX_NAMED = 20
"""Most samples of one update that get a line each, the closest first."""


class News:
    """Prints to a stream what has changed in the results of the run in the folder `root`."""

    def __init__(self, root: Path, stream: TextIO) -> None:
        self._root = root
        self._stream = stream
        self._samples: Samples = {}
        self._answer: list[Any] = []
        self._summary: list[str] = []
        self._headlines: list[str] = []

    def say(self, lines: Iterable[str]) -> None:
        """Print lines at once. The audit goes on if their reader is gone: Ctrl-C also ends the `tee` of a pipe."""
        try:
            print(*lines, sep="\n", file=self._stream, flush=True)
        except OSError:
            with open(os.devnull, "w", encoding="utf-8") as nowhere:
                os.dup2(nowhere.fileno(), self._stream.fileno())

    def event(self, text: str) -> None:
        """Print a line with the time of day."""
        self.say([f"{time.strftime('%H:%M:%S')}  {text}"])

    def update(self, samples: Samples, verdict: Verdict) -> None:
        """Tell what an update has changed."""
        samples = {key: made for key, made in samples.items() if not made.item.clip_id.startswith(SET_ASIDE)}
        new = [made.item.clip_id for key, made in samples.items() if key not in self._samples]
        matches = read_matches(paths.TABLE.below(self._root, name="matches"))
        matches = matches[(matches["kind"] == "content") & matches["generated_id"].isin(new)]
        for row in strongest_first(matches).drop_duplicates("generated_id").head(MAX_NAMED).to_dict("records"):
            self.event(_sample_line(Match.from_row(row)))
        if len(new) > MAX_NAMED:
            self.event(f"and {some(len(new) - MAX_NAMED, 'more sample')}")
        if gone := {made.file for made in self._samples.values()} - {made.file for made in samples.values()}:
            others = f" and {len(gone) - 1:,} more" if len(gone) > 1 else ""
            self.event(f"{short_name(min(gone), 60)}{others}: removed from the audit")
        if _answer_of(verdict) != self._answer:
            self.summary(verdict)
        else:
            for headline in _headlines_of(verdict):
                if headline not in self._headlines:
                    self.event(headline)
        self._headlines = _headlines_of(verdict)
        (model,) = verdict["models"].values()
        if any(run["first_copy"] is not None and may_count_inputs(model, run) for run in model.get("training_runs", ())):
            self.event("A copy in wandb's folder may be a conditioning image. It stops nothing until two steps are complete.")
        self._samples = samples

    def summary(self, verdict: Verdict) -> None:
        """Print the answer as a plain audit does, unless the same words were printed last."""
        if verdict["summary"] != self._summary:
            self.say(["", *verdict["summary"], "", f"Report: {paths.REPORT.below(self._root)}", ""])
        self._summary = verdict["summary"]
        self._answer = _answer_of(verdict)


def _sample_line(match: Match) -> str:
    """The best match of a sample in words."""
    name = short_name(match.sample_name, 60)
    if match.verified or match.memorized:
        return f"{match_sentence(match)}: {'a copy' if match.verified else 'memorized'} ({score_text(match.score)})"
    if math.isnan(match.score):
        return f"{name}: not compared ({on_one_line(match.reason)})"
    return f"{name}: no copy; the closest is {short_name(match.source_name, 60)} ({score_text(match.score)})"


def _headlines_of(verdict: Verdict) -> list[str]:
    """The answer on each training run. While a run has no copy, it changes with every step."""
    (model,) = verdict["models"].values()
    runs = model.get("training_runs", ())
    return [f"{on_one_line(run['run'])}: {run['answer']}" if run["run"] else run["answer"] for run in runs]


def _answer_of(verdict: Verdict) -> list[Any]:
    """The answers of a verdict, without the counts that every sample changes."""
    (model,) = verdict["models"].values()
    runs = [(run["run"], run["first_copy"], run["closer_from"]) for run in model.get("training_runs", ())]
    return [*(model[kind]["answer"] for kind in KINDS), bool(model["content"]["verified"]["n"]), *runs]
