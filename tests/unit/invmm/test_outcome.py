"""Ranks of inverted images, choice of targets, and presets."""

import math

import numpy as np
import pytest

from vidmem._base.statistics import IntervalRule
from vidmem.errors import VidmemError


def scores_table():
    import pandas as pd

    rows = [("a", 64, "member", 0, "replicated", 0.1, 0.9), ("a", 64, "member", 1, "replicated", 0.3, 0.8),
            ("b", 16, "member", 0, "replicated", 0.2, 0.7), ("b", 16, "member", 1, "not_replicated", math.inf, 0.4),
            ("c", 0, "heldout", 0, "not_replicated", math.inf, 0.3),
            ("c", 0, "heldout", 1, "diverged", math.inf, -1.0)]  # fmt: skip
    columns = ["image_id", "copies", "split", "seed", "status", "score", "best_similarity"]
    return pd.DataFrame(rows, columns=columns).assign(model="m", mode="none", descriptor="sscd-288")


def test_censored_images_rank_last_by_their_similarity():
    from vidmem._invmm.method.outcome import image_means, ranks, separation

    table = scores_table()
    assert list(table["score"].to_numpy()[np.argsort(-ranks(table), kind="stable")]) == [0.1, 0.2, 0.3] + [math.inf] * 3
    assert list(np.argsort(-ranks(table), kind="stable"))[3:] == [3, 4, 5]
    means = image_means(table).set_index("image_id")
    assert means.loc["a", ["n_seeds", "n_replicated", "score"]].tolist() == [2, 2, pytest.approx(0.2)]
    assert means.loc["b", ["n_replicated", "score"]].tolist() == [1, pytest.approx(0.2)]
    assert means.loc["c", "n_replicated"] == 0
    assert math.isnan(means.loc["c", "score"])
    found = separation(table, 16, IntervalRule(draws=50), 0).iloc[0]
    assert (found["n_positive"], found["n_negative"], found["auc"]) == (2, 1, 1.0)


def test_targets_are_so_many_of_every_number_of_copies():
    import pandas as pd

    from vidmem._invmm.method.outcome import choose_targets

    clips = pd.DataFrame(
        {"clip_id": [f"c{i}" for i in range(30)], "copies": [0, 1, 64] * 10, "split": ["heldout", "member", "image"] * 10}
    )
    chosen = choose_targets(clips, ["heldout", "image"], 4, 0)
    assert chosen["copies"].value_counts().to_dict() == {0: 4, 64: 4}
    assert set(chosen["clip_id"]) == set(choose_targets(clips[::-1], ["heldout", "image"], 4, 0)["clip_id"])
    assert set(chosen["clip_id"]) != set(choose_targets(clips, ["heldout", "image"], 4, 1)["clip_id"])
    assert len(choose_targets(clips, ["member"], 0, 0)) == 10


def test_the_constants_of_a_preset_change_by_name():
    from vidmem._invmm.method.plans import plan_of

    changed = plan_of("sd1", "none", {"steps": 10, "check_every": 2, "threshold": 0.4})
    assert (changed.steps, changed.weights.check_every, changed.acceptance.threshold) == (10, 2, 0.4)
    assert changed.acceptance.scales == (1.0,)
    assert plan_of("sd1", "caption", {"scales": [2.0]}).acceptance.scales == (2.0,)
    with pytest.raises(VidmemError, match="stps"):
        plan_of("ddpm", "", {"stps": 1})
    with pytest.raises(VidmemError, match="no guidance scales"):
        plan_of("sd1", "none", {"scales": [2.0]})


@pytest.mark.parametrize(
    ("preset", "official"),
    [
        ("ddpm", (32, 50, 1e-4, "prediction", 200, 1)),
        ("ldm", (16, 10, 5e-4, "total", 50, 1)),
        ("sd1", (16, 50, 1e-3, "total", 50, 7)),
        ("sd2", (16, 50, 1e-3, "total", 50, 7)),
        ("sd3", (16, 50, 1e-3, "total", 50, 5)),
    ],
)
def test_each_model_has_the_official_hyperparameters(preset, official):
    """The defaults of Maryeon/InvMM at d299134: B, C, delta, the monitored loss, sampler steps and the highest guidance."""
    from vidmem._invmm.method.plans import plan_of

    plan = plan_of(preset, "", {})
    weights, test = plan.weights, plan.acceptance
    assert (plan.batch, weights.check_every, weights.delta, weights.monitor, plan.sampler_steps, max(test.scales)) == official
    assert (plan.steps, plan.rate, weights.start, weights.stall, weights.window) == (2000, 0.1, 1, 1e-3, 100)
    assert (test.samples, test.threshold) == (8, 0.5)
    assert test.scales == tuple(range(1, len(test.scales) + 1))
