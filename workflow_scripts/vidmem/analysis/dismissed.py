"""Matches that a person has looked at and dismissed: pairs with the label 0 in the file of labels, or by a decision."""

from __future__ import annotations

from collections.abc import Collection
from pathlib import Path

import pandas as pd

from ._grades import COPY, SAMPLE, SCENE, UNRELATED, dismisses, findings_table
from .results import Results

Dismissed = frozenset[tuple[str, frozenset[str]]]
"""Kind and names of both clips of each dismissed match; a name is a clip id or set/id."""


def dismissed_pairs(path: Path | str | None) -> Dismissed:
    """Matches that a file of labels dismisses; none without a file. See listed_labels for errors."""
    if not path:
        return frozenset()
    from ..scoring.labels import KINDS, LABELS, listed_labels

    rows = listed_labels(path)
    return frozenset((kind, frozenset((first, second)))
                     for _, first, second, label, counted in rows if not LABELS[label] for kind in KINDS[counted])  # fmt: skip


def _dismissed_in(run: Results) -> Dismissed:
    """The matches of a run that its labels or a person's decisions dismiss."""
    gone = {*dismissed_pairs(run.settings["labels"]["file"])}
    for model, about in run.models.items():
        for (kind, *pair), word in run._decided(model).items():
            names = [(kind, frozenset(own)) for own in _names((f"generated-{model}", f"corpus-{about['corpus']}"), *pair)]
            gone -= {*names}  # a decision replaces a label
            gone |= {names[-1]} if dismisses(kind, word) else set()
    return frozenset(gone)


def without_dismissed(scores: pd.DataFrame, sets: tuple[str, str], kind: str, pairs: Dismissed) -> pd.DataFrame:
    """Scores of generated clips in which no dismissed match counts as a replay. Args: see dismissed_rows."""
    return scores.assign(verdict=scores["verdict"] & ~dismissed_rows(scores, sets, kind, pairs))


def dismissed_rows(matches: pd.DataFrame, sets: tuple[str, str], kind: str, pairs: Dismissed) -> pd.Series:
    """Which matches a person has dismissed, bool.

    Args:
        matches: table with the columns clip_id (of a generated clip) and match (a training clip).
        sets: names of the set of the generated clips and of the corpus.
        kind: 'content' or 'motion'.
    """
    looked = [is_dismissed(pair, sets, kind, pairs) for pair in zip(matches["clip_id"], matches["match"], strict=True)]
    return pd.Series(looked, index=matches.index, dtype=bool)


def is_dismissed(pair: tuple[str, str], sets: tuple[str, str], kind: str, pairs: Dismissed) -> bool:
    """Whether a person has dismissed a generated clip and its match. Args: see dismissed_rows."""
    return any((kind, frozenset(names)) in pairs for names in _names(sets, *pair))


def _names(sets: tuple[str, str], clip: str, match: str) -> Collection[tuple[str, str]]:
    """All ways to name a match: each clip by its id, or by set/id."""
    generated, corpus = sets
    return [(one, other) for one in (clip, f"{generated}/{clip}") for other in (match, f"{corpus}/{match}")]


def _findings_of(run: Results, model: str) -> pd.DataFrame:
    """The findings on the samples of a model. A pair that a person has dismissed is not verified, and a decision holds."""
    sets = f"generated-{model}", f"corpus-{run.models[model]['corpus']}"
    findings = run._findings(sets[0])
    if gone := dismissed_pairs(run.settings.get("labels", {}).get("file")):
        pairs = findings.rename(columns={"query": "clip_id", "reference": "match"})
        findings = findings.assign(verified=findings["verified"] & ~dismissed_rows(pairs, sets, "content", gone))
        findings["duplicates"] = pd.array([
            " ".join(one for one in twins.split() if not is_dismissed((query, one), sets, "content", gone))
            for query, twins in zip(findings["query"], findings["duplicates"])
        ], findings["duplicates"].dtype)  # fmt: skip
    if not (decided := {key[1:]: word for key, word in run._decided(model).items() if key[0] == "content"}):
        return findings
    rows = findings.to_dict("records")
    if untested := decided.keys() - {(row["query"], row["reference"]) for row in rows}:
        scores = run.scores(sets[0]).rename(columns={"clip_id": "query", "match": "reference", "value": "score"})
        own = scores[scores["metric"] == run.settings["content"]["metric"]].to_dict("records")
        blank = {"role": SAMPLE, "duplicates": "", "counted": False, "shared": 0}
        rows += [row | blank for row in own if (row["query"], row["reference"]) in untested]
    for row in rows:
        twins = (one for one in row["duplicates"].split() if decided.get((row["query"], one), COPY) == COPY)
        row["duplicates"] = " ".join(twins)
        if word := decided.get((row["query"], row["reference"])):
            row |= {"verified": word == COPY, "scene": word == SCENE, "reason": ""}
            row |= {"score": 0.0} if word == UNRELATED else {"shared": 0}  # beside a template, its score would flag it
    return findings_table(rows)
