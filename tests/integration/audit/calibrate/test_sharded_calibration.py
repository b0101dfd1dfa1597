"""The calibration of a corpus that lies in many shards."""

import pandas as pd

from scored_corpus import scored, small_corpus
from vidmem._audit.extract import clip_features
from vidmem._audit.search.references import ReferenceShards
from vidmem._metrics.registry import metrics_of


def test_scores_do_not_depend_on_shards_or_order(small_scores, tmp_path):
    clips, controls, scores = small_scores
    other = scored(tmp_path, clips[::-1], controls[::-1], shards=3)
    keys = ["metric", "normalisation", "kind", "control", "clip_id"]
    first, second = (table.sort_values(keys).reset_index(drop=True) for table in (scores, other))
    pd.testing.assert_frame_equal(first, second, atol=1e-6)


def test_features_are_held_of_what_is_looked_up_alone(tmp_path, monkeypatch):
    """Held-out clips, sampled negatives and clips that controls were made of; the other references come a shard at a time."""
    clips, controls = small_corpus()
    held, opened = [], ReferenceShards.features_of
    monkeypatch.setattr(ReferenceShards, "features_of", lambda self, names: held.append(opened(self, names)) or held[-1])
    together, joined = [], clip_features.joined
    monkeypatch.setattr(clip_features, "joined", lambda parts: together.append(joined(parts)) or together[-1])
    scores = scored(tmp_path, clips, controls, shards=3, negatives=2)
    made_of = {control[part] for control in controls for part in ("origin", "picture")}
    negatives = set(scores.loc[scores["kind"] == "leave-one-out", "clip_id"])
    assert len(negatives) == 2
    for features in (*held, *together):
        names = set(features.rows["clip_id"]) & {clip["clip_id"] for clip in clips}
        assert names <= made_of | negatives | {clip["clip_id"] for clip in clips if clip["split"] == "heldout"}
        assert names < {clip["clip_id"] for clip in clips}
    assert (len(held), len(together)) == (2, 4)  # and the controls, whole


def test_the_preset_is_stated_wherever_the_looked_up_clips_lie(tmp_path):
    """Of thirty shards most have no clip that is looked up."""
    clips, controls = small_corpus()
    members = [clip for clip in clips if clip["split"] != "heldout"]
    scores = scored(tmp_path, members, controls, shards=30, negatives=1)
    expected = {metric.name: ["preset 1"] for metric in metrics_of("content")} | {"ofs_k": ["estimator"]}
    assert dict(scores.groupby("metric")["preset"].unique().map(list)) == expected
