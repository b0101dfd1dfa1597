"""A row that is no training clip of its own is not missing from an audit."""

import json

import pandas as pd

from vidmem._base.reasons import Code
from vidmem._report.clip_counts import clips_to_compare


def table(*rows):
    named = [dict(zip(("file", "status", "reason_code"), row, strict=True)) for row in rows]
    clips = pd.DataFrame(named).assign(source="s")
    return clips.assign(provenance=[json.dumps({"kind": "folder", "file": file}) for file in clips["file"]])


def test_only_clips_that_should_have_been_compared_count():
    clips = table(
        ("a.mp4", "ok", ""), ("a.mp4", "skipped", Code.NO_FURTHER_WINDOW),
        ("a.png", "skipped", Code.PREVIEW),
        ("a.info.json", "skipped", Code.NO_FOOTAGE), ("b.mp4", "recovered", Code.OTHER),
        ("c.mp4", "undecodable", Code.OTHER), ("c.mp4", "skipped", Code.NO_FURTHER_WINDOW),
        ("d.mp4", "skipped", Code.OTHER), ("s.npy#0", "ok", ""),
        ("s.npy#1", "skipped", Code.LOW_INFORMATION), ("a.mp4", "skipped", Code.REPEATED_ROW),
    )  # fmt: skip
    assert clips_to_compare(clips) == {"ok": 3, "skipped": 2, "undecodable": 1}
    assert clips_to_compare(clips.iloc[:0]) == {}
