"""The tables on a corpus, which are summed over its shards."""

import pandas as pd

from vidmem._base.clip_table import clip_row, clip_table
from vidmem._report.exhibits import corpus
from vidmem._video_paper.method.natural_motion import NaturalMotionFilter


def test_only_a_large_corpus_joins_its_rarest_reasons(monkeypatch):
    rows = (clip_row({}, status="missing", reason=reason, information=number) for number, reason in enumerate("abbcbdd"))
    clips = clip_table(rows)
    parts = [clips[:3], clips[:0], clips[3:]]
    monkeypatch.setattr(corpus, "MAX_REASONS", 2)
    pd.testing.assert_frame_equal(
        corpus.statuses_of(parts).sort_values("reason", ignore_index=True), corpus.clips_by_status(clips)
    )
    monkeypatch.setattr(corpus, "MAX_LISTED_ITEMS", 6)
    assert corpus.statuses_of(parts).set_index("reason")["clips"].to_dict() == {"b": 3, "d": 2, "other reasons": 2}


def test_no_window_spans_two_clips():
    clips = pd.DataFrame({"clip_id": [*"abc"], "set": "corpus-a", "split": ["member", "image", "member"]})
    pairs = pd.DataFrame({"clip_id": [*"aaaaabbccc"], "area": [0.0] * 5 + [1.0] * 5})
    counts = corpus._count_windows(clips, pairs, 3, NaturalMotionFilter(static=0.1))
    (row,) = corpus._window_shares(counts).itertuples()
    assert (row.split, row.windows, row.static, row.moving) == ("member", 4, 0.75, 0.25)
