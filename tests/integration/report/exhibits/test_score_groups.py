"""Groups of scores behind the figure of their distributions."""

from types import SimpleNamespace

import numpy as np
import pandas as pd
import pytest

from counted_evidence import evidence_on
from vidmem._report.exhibits.score_distributions import (
    generated_scores,
    scores_figure,
    thresholds_in_force,
    unrelated_scores,
)

SCORES = pd.DataFrame(
    [("b", "ofs_k", 0.2, np.nan), ("b", "gsscd", 0.9, 0.5), ("a", "gsscd", 0.1, 0.4), ("c", "gsscd", 0.3, 0.5)],
    columns=["clip_id", "metric", "value", "threshold"],
)


def pairs(*rows):
    names = ["metric", "variant", "filter", "control", "first", "second", "value"]
    return pd.DataFrame(rows, columns=names)


def test_scores_are_grouped_by_the_split_of_their_prompt_in_the_order_of_clips():
    clips = pd.DataFrame({"clip_id": ["c", "b", "a"], "split": ["", "heldout", "member"]})
    table = generated_scores(SCORES, clips, "Net")
    assert table["group"].tolist() == [
        "Net:\n" + name for name in ("training captions", *["held-out captions"] * 2, "other prompts")
    ]
    assert table["value"].tolist() == [0.1, 0.9, 0.2, 0.3]
    shuffled = generated_scores(SCORES[::-1], clips[::-1], "Net")
    pd.testing.assert_frame_equal(table, shuffled)


def test_samples_without_known_prompts_have_only_the_label_of_their_model():
    clips = pd.DataFrame({"clip_id": ["c", "b", "a"], "split": ""})
    assert set(generated_scores(SCORES, clips, "generated")["group"]) == {"generated"}


@pytest.mark.parametrize(
    ("n_held_out", "n_training", "label"),
    [(8, 0, "held-out items\nn = 8"), (2, 11, "other sources\nn = 11"), (0, 11, "other sources\nn = 11")],
)
def test_the_figure_shows_the_baseline_of_the_answers_once(n_held_out, n_training, label):
    evidence = [evidence_on("content", 35, 3, 1, n_held_out, n_training)]
    run = SimpleNamespace(
        settings={"content": {"metric": "gsscd"}, "motion": {"metric": "ofs_k", "k": 3, "cosine": "field", "pairing": "max"}},
        descriptor="sscd-288",
        corpora=["c"],
        models_on=lambda _: ["a", "b"],
        label_of=str,
        clips=lambda _: pd.DataFrame({"clip_id": evidence[0].samples["sample"], "split": ""}),
        scores=lambda _: pairs(),
    )
    figure = scores_figure(run, {"a": evidence, "b": evidence})
    *models, baseline = (text.get_text() for text in figure.axes[0].get_yticklabels())
    assert models == ["a, n = 35", "b, n = 35"]
    assert baseline.endswith(label)


def test_every_unrelated_clip_counts_with_its_best_pair():
    table = pairs(
        ("gsscd", "sscd", "none", "unrelated", "a", "b", 0.1),
        ("gsscd", "sscd", "none", "unrelated", "b", "c", 0.3),
        ("gsscd", "sscd", "none", "edit", "a", "c", 1.0),
        ("vsscd", "sscd", "none", "unrelated", "a", "b", 0.9),
    )
    found = unrelated_scores(table, "gsscd", "ofs_k", "joint exact")
    assert found["value"].tolist() == [0.1, 0.3, 0.3]


def test_motion_counts_in_its_own_variant_after_the_whole_filter():
    last = "static+affine+entropy"
    table = pairs(
        ("ofs_k", "joint exact", last, "unrelated-moving", "a", "b", 0.4),
        ("ofs_k", "joint exact", "none", "unrelated-moving", "a", "b", 0.8),
        ("ofs_k", "mean exact", last, "unrelated-moving", "a", "b", 0.7),
        ("ofs_k", "joint exact", last, "unrelated-moving", "c", "d", -1.0),
    )
    assert unrelated_scores(table, "gsscd", "ofs_k", "joint exact")["value"].tolist() == [0.4, 0.4]


def test_thresholds_in_force_are_those_that_judged():
    found = thresholds_in_force(SCORES, {"gsscd": "GSSCD", "ofs_k": "OFS-4", "vsscd": "VSSCD"})
    assert found == {"GSSCD": [0.4, 0.5], "OFS-4": [], "VSSCD": []}
