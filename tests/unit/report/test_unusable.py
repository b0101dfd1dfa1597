"""Clips that could not be used are counted with their most common cause, and the gate refuses an audit that lost some."""

import copy

import pandas as pd
import pytest

from refusals import refused
from stated_facts import assert_states
from vidmem._audit.decide.answers import AnswerRule, lacking_parts
from vidmem._base.clip_table import clip_row, clip_table
from vidmem._report.clip_counts import count_unusable
from vidmem._report.notes import unusable_notes
from vidmem._report.verdict_file import read_verdict
from vidmem._tools.gate.comparison import compare_verdicts

ROWS = [
    ("ok", ""), ("recovered", "found by its hash"), ("missing", "no such file"), ("missing", "no such file"),
    ("undecodable", "9 of 16 frames are damaged"), ("undecodable", "12 of 16 frames are damaged; no caption"),
    ("undecodable", "5 of 8 frames are damaged"), ("undecodable", "empty file"),
]  # fmt: skip
CLIPS = clip_table(clip_row({"file": f"{n}\n.mp4"}, status=status, reason=reason) for n, (status, reason) in enumerate(ROWS))


def test_reasons_that_differ_in_their_numbers_are_one_cause():
    found = {"n": 6, "of": 8, "status": "undecodable", "cause": "12 of 16 frames are damaged", "n_cause": 3, "file": "5\n.mp4"}
    assert count_unusable(CLIPS) == count_unusable(CLIPS[::-1]) == found
    assert [count_unusable(CLIPS[:2]), count_unusable(CLIPS[:0])] == [None, None]


def test_the_answer_names_the_cause_on_one_line():
    unusable = {"training": count_unusable(CLIPS)}
    (line,) = lacking_parts({"ok": 2, "absent": 6}, 0, 4, AnswerRule(0.1, 0.1), unusable)
    assert_states(line, "6 of 8 training items", "not be compared", "undecodable", "12 of 16 frames are damaged")
    assert "\n" not in line
    told = next(unusable_notes(unusable)).text
    assert told.startswith("6 of 8 training items could not be compared")
    assert "the most common cause, in 3 of them: 12 of 16" in told
    assert "\n" not in told


@pytest.fixture
def verdicts(root):
    """A verdict with 40 training clips, and the same on a corpus of another hash."""
    now = read_verdict(root / "tests/museum/files/b8fa1d5/verdict.json", "against")
    del now["models"]["elsewhere"]
    now["models"]["text"]["training"] = {"n_clips": 40, "n_compared": 40, "absent": {}}
    before = copy.deepcopy(now)
    before["provenance"]["corpus_sha256"] = "0" * 64
    return now, before


def gate(now, before):
    return pd.DataFrame(compare_verdicts(now, before, {"margin": 0.0, "common": 0.9}, 0.95)).set_index("kind")


@pytest.mark.parametrize(
    "lost",
    [
        {"training": {"n_clips": 40, "n_compared": 38, "absent": {"missing": 2}}},
        {"training": {"n_clips": 39, "n_compared": 38, "absent": {"undecodable": 1}}},
        {"training": {"n_clips": 40, "n_compared": 38, "absent": {"undecodable": 2}}, "unusable": {}},
    ],
    ids=["files that were added", "a larger corpus", "files that were damaged"],
)
def test_another_corpus_is_still_refused(verdicts, lost):
    now, before = verdicts
    before["models"]["text"] |= lost
    refused(lambda: gate(now, before), "verdicts on one corpus")


def test_a_gain_in_one_corpus_does_not_excuse_another(verdicts):
    now, before = verdicts
    now["models"]["other"] = now["models"]["text"] | {"corpus": "other"}
    before["models"]["other"] = now["models"]["other"] | {"training": {"n_clips": 30, "n_compared": 30, "absent": {}}}
    before["models"]["text"]["training"] |= {"n_compared": 38, "absent": {"undecodable": 2}}
    refused(lambda: gate(now, before), "verdicts on one corpus")
