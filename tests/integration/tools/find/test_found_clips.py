"""The answer to "is this file in there?" from made matches."""

import json

import numpy as np
import pandas as pd

from stated_facts import assert_states
from vidmem._audit.search.matches import COLUMNS as MATCHES
from vidmem._tools.find.found_clips import COLUMNS, answer_lines, found_page, found_rows, headline

WINDOWS = pd.DataFrame({
    "clip_id": ["0-0001", "0-0002", "0-0003"], "fps": 8.0, "count": [16, 16, 0], "reason": ["", "", "the end is damaged"],
    "provenance": [json.dumps({"start_s": start}) for start in (0.0, 2.0, 4.0)],
})  # fmt: skip
CLIPS = pd.DataFrame({
    "clip_id": ["a", "b"], "set": "corpus-films", "caption": ["<b>a</b>", ""], "fps": 4.0,
    "provenance": [json.dumps({"kind": "folder", "file": "films/a.mp4", "start_s": 10.0}), json.dumps({"kind": "folder"})],
})  # fmt: skip


def match(query, reference, score, kind, frames=(4, 2), natural="", rank=1, view=""):
    return dict(zip(MATCHES, (query, reference, *frames, score, rank, "exact", kind, natural, "p", view))) | {"kind": kind}


def found(*matches, role="training"):
    return found_rows(pd.DataFrame(matches), WINDOWS, CLIPS, role, "films", {"content": 0.5, "motion": 0.4})


def test_rows_have_the_seconds_of_both_files():
    rows = found(match("0-0002", "a", 0.8, "content"), match("0-0002", "b", 0.7, "content", rank=2))
    assert list(rows.columns) == COLUMNS
    (row,) = rows.to_dict("records")
    assert (row["window_s"], row["file_s"], row["clip_s"]) == (2.0, 2.5, 10.5)
    assert (row["file"], row["verdict"], row["threshold"]) == ("films/a.mp4", True, 0.5)


def test_a_window_without_a_score_says_why():
    (row,) = found(match("0-0001", "", np.nan, "motion", (-1, -1), natural="static")).to_dict("records")
    assert (row["verdict"], row["clip_id"], row["reason"]) == (False, "", "static")
    assert np.isnan(row["clip_s"])


def assert_says(line, *parts):
    """The line begins with the first part, and has the others in their order."""
    assert line.startswith(parts[0]), line
    assert_states(line, *parts)


def test_the_answer_says_what_matches_and_where():
    rows = found(
        match("0-0001", "a", 0.8, "content"), match("0-0002", "b", 0.6, "content", view="mirrored"),
        match("0-0001", "b", 0.3, "motion"), match("0-0002", "", np.nan, "motion", (-1, -1), natural="static"),
    )  # fmt: skip
    facts = [
        ("Found: x .mp4", "a training item", "no generated sample", "2 windows"),
        ("1 window", "not be read", "the end is damaged"),
        ("Training", "films", "content: found", "2 of 2", "2 items"),
        ("  a (films/a.mp4)", "0.50", "file", "10.50", "0.800"),
        ("  b:", "2.50", "file", "0.50", "0.600", "mirrored"),
        ("Training", "films", "motion: not found", "b", "0.300", "below", "0.400"),
    ]
    for line, parts in zip(answer_lines("x\n.mp4", WINDOWS, rows), facts, strict=True):
        assert_says(line, *parts)
        assert ("mirrored" in line) == ("mirrored" in parts)
    for natural, why in (("static", "no object motion"), ("short", "too short")):
        unscored = found(match("0-0001", "", np.nan, "motion", (-1, -1), natural=natural))
        assert_says(answer_lines("x", WINDOWS, unscored)[-1], "Training", "films", "motion: not compared", why)


def test_the_headline_says_that_an_unverified_match_may_only_look_alike():
    rows = found(match("0-0001", "a", 0.9, "content"), role="training")
    assert "may only look alike" in headline("x", rows.assign(verified=False))
    assert "and is a verified copy;" in headline("x", rows.assign(verified=True))


def test_the_headline_weighs_training_and_generated_clips():
    def told(*found_in):
        return headline("x", pd.concat([found(match("0-0001", "a", score, "content"), role=role) for role, score in found_in]))

    both, generated = (told(("training", score), ("generated", 0.8)) for score in (0.9, 0.2))
    assert_says(both, "Found: x", "a training item", "generated samples match")
    assert_says(generated, "Not found", "x", "no training item", "generated samples match")
    assert "held-out" not in both + generated
    held_out = told(("training", 0.2), ("held out", 0.9), ("generated", 0.1))
    assert_says(held_out, "Not found", "x", "no training item", "no generated sample", "a held-out item")


def test_hostile_names_are_text_on_the_page():
    rows = found(match("0-0001", "a", 0.8, "content"))
    shown = [row | {"video": "data:video/mp4;base64,AA", "words": "Training clips"} for row in rows.to_dict("records")]
    page = found_page("<script>alert(1)</script>", "mine", ["<i>one</i>"], rows, shown)
    assert "<script>" not in page.split("</style>")[1]
    assert "&lt;b&gt;a&lt;/b&gt;" in page
    assert "&lt;i&gt;one&lt;/i&gt;" in page
