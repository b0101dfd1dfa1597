"""The tables that compare detectors, for which classifiers are fitted and intervals are drawn."""

from __future__ import annotations

import numpy as np
import pandas as pd

from guidance_cases import INTERVAL, guidance_table, probe_rows, some_prompts
from vidmem._models.generation.detector_records import DETECTORS
from vidmem._video_paper.detection.evaluation import (
    COLUMNS,
    Calls,
    as_table,
    combined_scores,
    model_rows,
    not_defined_row,
    planted_cases,
    why_not_defined,
)


def test_rows_say_how_many_negatives_a_rate_needs():
    prompts = some_prompts()
    audited = prompts[prompts["split"] != "negative"]
    probes, guidance = probe_rows(prompts), probe_rows(audited, 2, 12)
    cases = list(planted_cases(prompts, 16))
    table = as_table(model_rows("m", probes, guidance, prompts, cases, Calls(25), INTERVAL, 0))
    assert list(table.columns) == COLUMNS
    assert set(table["detector"]) == set(DETECTORS)
    assert set(table["steps"]) == {"1", "first 10", "all"}
    assert set(table["generations"]) == {"1", "2"}
    rows = table.set_index(["detector", "steps", "generations", "data", "copies"]).sort_index()
    first = rows.loc[("content", "1", "1", "video", "16+")]
    assert first["n_negative"] == 121
    assert first["tpr_at_1_fpr"] == 1.0
    assert first["tpr_low"] < 0.7  # six of six prove little
    assert first["auc"] == 1.0
    assert rows.loc[("content", "1", "2", "video", "16+")]["n_negative"] == 1  # two generations: what was generated
    later = rows.loc[("content", "all", "1", "video", "16+")]
    assert later["n_negative"] == 1  # the held-out one: negative prompts were not generated
    assert np.isnan(later["tpr_at_1_fpr"])
    assert later["reason"] == "1 % FPR needs 100 negatives, there are 1"
    assert rows.loc[("latent_norm", "1", "1", "video", "16+")]["auc"] < 0.9


def test_shards_and_order_change_no_row():
    prompts = some_prompts()
    probes = probe_rows(prompts, 2)
    cases, empty = list(planted_cases(prompts, 16)), guidance_table([])
    first = as_table(model_rows("m", probes, empty, prompts, cases, Calls(25), INTERVAL, 0))
    mixed = probes.sample(frac=1, random_state=1)
    second = as_table(model_rows("m", mixed, empty, prompts, cases, Calls(25), INTERVAL, 0))
    pd.testing.assert_frame_equal(first, second)


def test_the_combined_detector_never_sees_the_target_it_judges():
    """Labels drawn by chance, one a target, every target many times: in the fold it could learn them, out of fold not."""
    stream = np.random.default_rng(3)
    targets = np.repeat([f"t{n}" for n in range(40)], 5)
    labels = np.repeat(stream.random(40) < 0.5, 5)
    place = np.repeat(stream.uniform(1, 100, (40, 2)), 5, axis=0)
    index = [f"p{n}" for n in range(200)]
    values = pd.DataFrame(place, columns=["content", "motion"], index=index)
    scores = combined_scores(values, pd.Series(labels, index), pd.Series(targets, index), 0)
    from vidmem._base.statistics import auc

    assert auc(scores[labels].to_numpy(), scores[~labels].to_numpy()) < 0.7
    assert scores.notna().all()
    clear = combined_scores(
        values.assign(content=np.where(labels, 90, 10)), pd.Series(labels, index), pd.Series(targets, index), 0
    )
    assert auc(clear[labels].to_numpy(), clear[~labels].to_numpy()) > 0.99


def test_too_few_targets_have_no_combined_detector():
    index = ["a", "b", "c"]
    values = pd.DataFrame({"content": [1.0, 2, 3], "motion": [1.0, 2, 3]}, index=index)
    assert combined_scores(values, pd.Series([True, False, False], index), pd.Series(["x", "y", "z"], index), 0).isna().all()


def test_undefined_models_have_a_row_and_no_number():
    table = as_table([not_defined_row("m", "no prompt")])
    assert table.loc[0, "status"] == "not_defined"
    assert np.isnan(table.loc[0, "auc"])
    nothing = as_table(
        model_rows(
            "m",
            guidance_table([]),
            guidance_table([]),
            some_prompts(),
            list(planted_cases(some_prompts(), 16)),
            Calls(25),
            INTERVAL,
            0,
        )
    )
    magnitudes = nothing[nothing["detector"] != "prompt_length"]
    assert set(magnitudes["status"]) == {"not_defined"}
    assert magnitudes["auc"].isna().all()


def test_reasons_name_the_cause():
    prompts = some_prompts()
    still = probe_rows(prompts).query("quantity != 'motion'")
    rows = as_table(
        model_rows("m", still, guidance_table([]), prompts, list(planted_cases(prompts, 16)), Calls(25), INTERVAL, 0)
    )
    reasons = rows[(rows["steps"] == "1") & (rows["copies"] == "16+")].groupby("detector")["reason"].first()
    assert reasons["motion"] == "a sample of one frame has no motion"
    assert reasons["content"] == ""


def test_a_first_frame_is_no_reason_against_detection():
    settings = {"kind": "diffusers", "unconditional": 0, "first_frame": "target"}
    assert why_not_defined(settings) == why_not_defined(settings | {"first_frame": None})
    assert "no guidance pass was seen" in why_not_defined(settings)
