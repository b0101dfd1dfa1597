"""Side files count neither as held-out items nor as training items."""

from types import SimpleNamespace

import pandas as pd

from vidmem._audit.decide import baseline
from vidmem._base.clip_shards import ClipShards
from vidmem._base.clip_table import clip_row, clip_table
from vidmem._base.reasons import Reason
from vidmem._inputs.datasets.items.roles import SIDE_FILES
from vidmem._report.corpus_counts import CorpusCounts
from vidmem._run import paths


def shards_of(split):
    rows = [("read", "ok", ""), ("broken", "undecodable", "damaged")]
    rows += [(str(code), "skipped", Reason(code, "no item")) for code in SIDE_FILES]
    return ClipShards.of(
        clip_table(clip_row({}, clip_id=name, split=split, copies=1, status=status, reason=why) for name, status, why in rows)
    )


def test_the_counts_of_a_corpus_have_only_its_items():
    counts = CorpusCounts(shards_of("member"))
    assert (counts.training, counts.copies, counts.n_rows) == ({"ok": 1, "undecodable": 1}, {1: 2}, 2)


def test_the_baseline_has_only_items(monkeypatch):
    shards = shards_of("heldout")
    monkeypatch.setattr(baseline, "_verified_leaks", lambda *_: pd.DataFrame({"held_out": []}))
    run = SimpleNamespace(
        clip_shards=lambda _: shards,
        scores=lambda _: shards.held_out[["clip_id"]],
        files=lambda path: path == paths.VERIFIED(set="corpus-training"),
        verification=lambda _: None,
        compute_once=lambda compute, _: compute(),
    )
    found = baseline.unseen_clips(run, "training")
    assert list(found.clips["clip_id"]) == list(found.scores["clip_id"]) == ["read", "broken"]
