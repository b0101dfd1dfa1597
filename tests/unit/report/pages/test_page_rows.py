"""The data of the report page comes from the record of a match."""

import math
from dataclasses import fields, replace

from vidmem._base.clip_table import clip_row, clip_table
from vidmem._records.match import CSV_COLUMNS, Match
from vidmem._report.pages.page_rows import rows_of_samples

SAMPLES = {"m": clip_table([clip_row({"kind": "files", "file": "a.mp4"}, clip_id="a")])}
MATCH = Match(model="m", kind="content", sample="a", source="t", score=0.81234, counted=True, verified=False,
              sample_s=1.0, source_s=5.0, duration_s=2.0, speed=1.0)  # fmt: skip


def on_page(*matches):
    (row,) = rows_of_samples(SAMPLES, matches, {})
    return row.to_page()


def other_than(default):
    """A value that a field with this default does not leave out."""
    if isinstance(default, bool):
        return not default
    return default + "x" if isinstance(default, str) else 7


def test_the_page_has_every_column_of_the_table_that_is_not_declared_to_be_elsewhere():
    columns = [declared for declared in fields(Match) if declared.name in CSV_COLUMNS]
    values = {declared.name: other_than(declared.default) for declared in columns if declared.metadata["on_page"]}
    values["kind"] = "content"
    shown = on_page(replace(MATCH, **values))["content"]
    assert {declared.name: shown[declared.name] for declared in columns if declared.name in shown} == values


def test_defaults_are_left_out_and_a_score_of_zero_is_not():
    assert MATCH.to_page() == {"kind": "content", "source": "t", "score": 0.81234, "counted": True}
    assert replace(MATCH, score=0.0).to_page()["score"] == 0


def test_a_sample_without_a_score_has_no_pair():
    row = on_page(replace(MATCH, source="", score=math.nan))
    assert (row["content"], row["motion"], "more" in row) == (None, None, False)


def test_further_segments_join_their_pair_and_further_items_are_shown_if_flagged_or_decided():
    further = replace(MATCH, counted=False, score=0.7)
    row = on_page(
        replace(further, flagged=True, sample_s=3.0, source_s=7.0, speed=-1.0),
        replace(MATCH, flagged=True),
        replace(further, source="close"),
        replace(further, source="decided", decision="unrelated", dismissed=True),
        replace(further, source="flagged", flagged=True),
    )
    assert (row["content"]["span"], row["content"]["further_spans"]) == ([5, 1, 2, 1], [[7, 3, 2, -1]])
    assert [match["source"] for match in row["more"]] == ["flagged", "decided"]
