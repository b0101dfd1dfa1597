"""The sentences beside the figures of the report page, against tables whose numbers are counted by hand."""

import re
from collections import Counter

import numpy as np
import pandas as pd
import pytest

from stated_facts import assert_states
from vidmem._report.pages.table_summaries import (
    calibrated,
    copied_most,
    copies_found,
    detected,
    held_out_prompts,
    inverted,
    mitigated,
    not_measured,
)
from vidmem._report.rate_tables import HELD_OUT
from vidmem._report.statement import duplication_words, prompts_asked

LABELS = {"m": "Model M"}


def longest(text):
    """Words of the longest sentence."""
    return max(len(sentence.split()) for sentence in re.split(r"[.?!:;] ", text))


def test_prompts_of_clips_the_model_never_saw_are_commented_on():
    row = {"model": "m", "kind": "heldout", "n_prompts": 18, "content_share": 2 / 18, "motion_share": np.nan}
    (some,) = held_out_prompts(pd.DataFrame([row]), "m")
    assert_states(some, "Held-out captions", "2 of 18 by content", "without describing")
    assert "motion" not in some
    (none,) = held_out_prompts(pd.DataFrame([row | {"content_share": 0.0, "motion_share": 0.0}]), "m")
    assert none.endswith("that are flagged: 0 of 18 by content, 0 of 18 by motion.")
    assert held_out_prompts(pd.DataFrame([row]), "other") == []


def test_the_clips_copied_most_closely_and_most_often_are_named():
    columns = ["clip_id", "file", "start_s", "caption", "content_score", "content_verdict", "content_times",
               "content_generated", "content_generated_file"]  # fmt: skip
    rows = [("a", "a.mp4", 1.92, "a cat", 0.95, True, 1, "g1", ""), ("b", "", 0.0, "", 0.7, True, 3, "g2", "g.mp4"),
            ("c", "", 0.0, "", 0.2, False, 0, "g3", "")]  # fmt: skip
    table = pd.DataFrame(rows, columns=columns)
    assert copied_most(table) == [
        "Copied most closely: training item a.mp4, from second 1.92 (a cat); sample g1 scores 0.95 of 1.",
        "Copied most often: training item b; 3 samples match its content.",
    ]
    assert copied_most(table.iloc[1:])[0] == "Copied most closely: training item b; sample g.mp4 scores 0.70 of 1."
    assert copied_most(table.iloc[2:])[0].startswith("No training item was flagged")


def test_the_calibration_counts_real_clips_as_the_answer_does():
    row = {"corpus": "x", "metric": "wofs_k", "normalisation": "raw", "chosen_on": "configuration", "threshold": 0.5}
    row |= {"negatives": "together", "n_negative": 61, "n_fired": 1, "n_positive": 59, "recall": 0.881356}
    floor = {
        "model": HELD_OUT,
        "corpus": "x",
        "n_prompts": 18,
        "motion_share": 1 / 18,
        "motion_low": 0.01,
        "motion_high": 0.258,
    }
    table, shares, metrics = pd.DataFrame([row]), pd.DataFrame([floor]), {"content": "gsscd", "motion": "wofs_k"}
    measured, limit = calibrated(table, shares, metrics)
    assert_states(measured, "Motion", "0.5", "1 of 18", "false positives", "1 % to 26 %", "Recall", "88 %", "59")
    assert_states(limit, "harder", "docs/reference/methods/motion.md", "wofs_k", "motion: {metric: cofs}")
    assert "have a score" not in calibrated(table, shares.assign(motion_scored=18), metrics)[0]
    assert "The answer counts only the 15 that have a score." in calibrated(table, shares.assign(motion_scored=15), metrics)[0]
    alone, _ = calibrated(table, shares[:0], metrics)
    assert alone == "Motion: the threshold is 0.5. Recall is 88 % on 59 edited copies."
    assert calibrated(table.assign(threshold=np.nan, recall=np.nan), shares, metrics) == [
        "Motion: the calibration supports no threshold."
    ]


def test_copies_are_counted_with_their_prompts():
    rows = [("m", "video", 0, 18, 0.0), ("m", "video", 4, 16, 0.25), ("m", "image", 1, 6, 0.0)]
    told = copies_found(pd.DataFrame(rows, columns=["model", "data", "copies", "n", "content_share"]), LABELS)
    videos, images = told
    assert_states(videos, "Model M", "videos", "Held-out: 0 of 18", "4 times: 4 of 16")
    assert_states(images, "Model M", "images", "1 time: 0 of 6")
    assert max(map(longest, told)) <= 25


def test_the_best_detector_is_told_with_what_it_finds():
    row = {"model": "m", "steps": "1", "generations": 1, "truth": "planted", "data": "video", "copies": "16+", "status": "ok",
           "n_positive": 19, "n_negative": 258, "auc_low": 0.8, "auc_high": 0.97, "tpr_low": 0.1, "tpr_high": 0.4}  # fmt: skip
    best = row | {"detector": "content", "auc": 0.937, "tpr_at_1_fpr": 0.210526}
    table = pd.DataFrame([
        row | {"detector": "motion", "auc": 0.79, "tpr_at_1_fpr": 0.3}, best,
        best | {"detector": "late", "auc": 0.99, "steps": "all"}, best | {"detector": "few", "auc": 0.99, "copies": "4"},
        best | {"detector": "none", "auc": np.nan, "status": "not_defined"},
    ])  # fmt: skip
    told = (
        "Model M: 2 first-step detectors were evaluated on 19 captions of items that are in training 16 times or more "
        "and 258 non-memorized prompts. "
        "The best by AUC is “content magnitude”, with 0.94 (0.80 to 0.97); 0.5 is chance level, 1 is perfect. "
        "At a 1 % false-positive rate the best is “motion magnitude”, with a true-positive rate of 30 % (10 % to 40 %). "
        "The best detector is selected and scored on the same prompts, so these figures are optimistic."
    )
    assert detected(table, LABELS) == [told]
    assert longest(told) <= 25
    assert "false-positive rate" not in detected(table.assign(tpr_at_1_fpr=np.nan), LABELS)[0]
    assert "selected" not in detected(table[1:], LABELS)[0]
    assert detected(table.assign(status="not_defined"), LABELS) == []


def test_a_mitigation_says_what_it_removes_and_costs_and_where_prompts_are_too_few():
    row = {"name": "soft", "model": "m", "n_prompts": 8, "clip_similarity": 0.2545,
           "content_share_before": 1.0, "content_low_before": 0.68, "content_high_before": 1.0,
           "content_share_after": 0.0, "content_low_after": 0.0, "content_high_after": 0.32,
           "motion_share_before": 0.375, "motion_low_before": 0.137, "motion_high_before": 0.69,
           "motion_share_after": 0.0, "motion_low_after": 0.0, "motion_high_after": 0.32,
           "content_p": 0.0078, "motion_p": 0.25}  # fmt: skip
    told = (
        "“soft” on Model M, with 8 prompts. "
        "Content: 8 of 8 before (68 % to 100 %), and 0 of 8 after (0 % to 32 %); a significant change. "
        "Motion: 3 of 8 before (14 % to 69 %), and 0 of 8 after (0 % to 32 %); not significant with this many prompts. "
        "Samples before and after have a similarity of 0.25 (1 is identical)."
    )
    assert mitigated(pd.DataFrame([row]), LABELS) == [told]
    assert longest(told) <= 25
    assert "Motion" not in mitigated(pd.DataFrame([row | {"motion_share_before": np.nan}]), LABELS)[0]


def test_the_head_says_what_the_prompts_describe_and_how_often_clips_were_seen():
    rows = [("m", "all", 96), ("m", "heldout", 18), ("m", "image", 26), ("m", "member", 50), ("n", "all", 4)]
    shares = pd.DataFrame(rows, columns=["model", "kind", "n_prompts"])
    (told,) = prompts_asked(shares, "m")
    assert_states(told, "76 of its 96", "training items", "18", "held-out", "2", "no known item")
    (told,) = prompts_asked(shares, "n")
    assert_states(told, "0 of its 4", "training items", "4", "no known item")
    assert "held-out" not in told
    assert duplication_words(Counter([1, 64, 4]))[0].startswith(
        "2 of 3 training items were duplicated in training, up to 64 times."
    )
    assert duplication_words(Counter([1, 1])) == []
    assert duplication_words(Counter()) == []


def test_what_has_no_number_is_listed():
    shares = pd.DataFrame({"model": ["m", "n"], "kind": "all", "n_prompts": [96, 4], "content_scored": [96, 4],
                           "motion_scored": [73, 4]})  # fmt: skip
    columns = ["model", "detector", "status", "reason"]
    rows = [("m", "content", "ok", ""), ("m", "late", "ok", ""), ("m", "late", "not_defined", "first step only"),
            ("m", "bright", "not_defined", "no mask"), ("m", "bright", "not_defined", "no mask"),
            ("n", "all", "not_defined", "no prompt")]  # fmt: skip
    tables = {"shares": shares, "detection": pd.DataFrame(rows, columns=columns), "mitigation": pd.DataFrame({"model": ["m"]})}
    models = {"m": {"label": "Model M", "prompted": True}, "n": {"label": "Model N", "prompted": False}}
    unscored, late, bright = not_measured(tables, models)
    assert_states(unscored, "Model M", "no motion score", "23 of 96", "not flagged")
    assert_states(late, "Model M", "not defined", "some cases", "late", "first step only")
    assert_states(bright, "Model M", "not defined: bright", "no mask")
    models["n"]["prompted"] = True
    of_images = not_measured(tables, models, ["content"])
    assert of_images[-1] == "Model N: No mitigation was configured."
    assert "motion" not in " ".join(of_images)


@pytest.mark.parametrize("split", ["member", "image"])
def test_an_inversion_counts_training_images_and_held_out_ones(split):
    rows = [("net", split, 1), ("net", split, 0), ("net", "heldout", 0)]
    assert inverted(pd.DataFrame(rows, columns=["model", "split", "n_replicated"]), {"net": "Net (P, a/b)"}) == [
        "Net (P, a/b): inversion replicates 1 of 2 training items and 0 of 1 held-out items."
    ]
