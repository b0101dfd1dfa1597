"""A row that is no training clip of its own is not missing from an audit."""

import json

import pandas as pd

from vidmem._audit.report.clip_counts import clips_to_compare
from vidmem._compat.reason_codes import with_clip_codes


def table(*rows):
    named = [dict(zip(("file", "status", "reason"), row, strict=True)) for row in rows]
    clips = with_clip_codes(pd.DataFrame(named)).assign(source="s")
    return clips.assign(provenance=[json.dumps({"kind": "folder", "file": file}) for file in clips["file"]])


def test_only_clips_that_should_have_been_compared_count():
    clips = table(
        ("a.mp4", "ok", ""), ("a.mp4", "skipped", "fewer windows cover the video"),
        ("a.png", "skipped", "the preview of a.mp4"),
        ("a.info.json", "skipped", "not one of .mp4 .png"), ("b.mp4", "recovered", "by its sha256"),
        ("c.mp4", "undecodable", "damaged"), ("c.mp4", "skipped", "fewer windows cover the video"),
        ("d.mp4", "skipped", "the file may not be read: permission denied"), ("s.npy#0", "ok", ""),
        ("s.npy#1", "skipped", "information 0.10 bits, below 1"), ("a.mp4", "skipped", "repeats s-a: state copies"),
    )  # fmt: skip
    assert clips_to_compare(clips) == {"ok": 3, "skipped": 2, "undecodable": 1}
    assert clips_to_compare(clips.iloc[:0]) == {}
