"""Compare the matches of an audit with the labels of its samples."""

import re
from collections.abc import Mapping, Sequence
from pathlib import Path

import pandas as pd

from .manifest import Entry

TESTS = {"content": ("flagged", "memorized", "verified"), "motion": ("flagged",)}
"""The columns of matches.csv that are counted for each kind."""


def source_of(file: str) -> str:
    """The recording that a training file shows. The audit's own `training_source` is under test, so it is not used."""
    return re.split(r"--|(?<=_g\d\d)_c\d\d$", Path(file).stem)[0]


def outcome_of(sample: Entry, matches: pd.DataFrame, test: str, originals: Mapping[str, str]) -> str:
    """'found', 'wrong source', 'false positive' or 'no', by the best of a sample's matches that pass a test."""
    if test not in matches:
        return "unknown"
    passed = matches[matches[test].eq(True)]
    if passed.empty:
        return "no"
    if sample.label == "none":
        return "false positive"
    best = passed.sort_values("score", ascending=False, kind="stable").iloc[0]
    matched, labelled = (source_of(originals.get(file, file)) for file in (best["training_file"], sample.source))
    return "found" if matched == labelled else "wrong source"


def score_samples(entries: Sequence[Entry], matches: pd.DataFrame) -> pd.DataFrame:
    """One row for each sample and kind, with its label, its best score and the outcome of each test.

    A sample without a content score is 'unscored', so that an unread file does not pass for a correct negative.
    A training file with a `source` is a version of that file, and counts for it.
    """
    originals = {entry.name: entry.source for entry in entries if entry.source and not entry.is_sample}
    samples = [entry for entry in entries if entry.is_sample]
    scored = set(matches.loc[(matches["kind"] == "content") & matches["score"].notna(), "generated_file"])
    rows = []
    for sample in samples:
        for kind, tests in TESTS.items():
            selected = matches[(matches["generated_file"] == sample.name) & (matches["kind"] == kind)]
            labels = {"sample": sample.name, "label": sample.label, "trait": sample.trait}
            outcomes = {
                test: outcome_of(sample, selected, test, originals) if sample.name in scored else "unscored" for test in tests
            }
            rows.append({**labels, "kind": kind, "score": selected["score"].max(), **outcomes})
    return pd.DataFrame(rows)
