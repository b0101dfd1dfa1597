"""The figures of the default audit that belong to SSCD, by which its clips and its fixed threshold of 0.5 were chosen.

ResNet-50 scores these frames of 32 pixels about 0.1 higher, so the audit in the clone may not show them.
"""

import pandas as pd
import pytest

from example_corpus import chosen_clips
from vidmem._video_paper.method.content import gsscd

pytestmark = pytest.mark.slow
NEAR = 0.5


@pytest.fixture(scope="module")
def audit(root, run, common):
    """Folder of a default audit that states SSCD."""
    words = "--cores", "all", "--config", "run=by-sscd", "descriptors={preset: sscd-160}"
    common("by-sscd", lambda _: run(root, *words))
    return root / "results/by-sscd"


@pytest.fixture(scope="module")
def table(audit):
    return lambda name: pd.read_csv(audit / f"tables/{name}.csv")


def test_each_step_of_duplication_replays_more_clips(table):
    shares = table("copies").query("data == 'video'").set_index("copies")["content_share"]
    assert shares[64] > shares[16] > shares[4] > shares[1]


def test_chance_is_measured_on_sixty_clips_that_nobody_chose_by_their_scores(audit, table):
    rows = table("memorization_rates")
    real = rows[rows["model"] == "real held-out clips"].iloc[0]
    assert real["n_prompts"] >= 60
    assert real["content_high"] < 0.2
    scores = pd.read_parquet(audit / "work/scores/corpus-default.parquet").query("metric == 'gsscd'")
    assert not scores[~scores["clip_id"].str.startswith("unseen-")]["verdict"].any()


def test_inversion_tells_ten_duplicated_images_from_ten_held_out_ones(audit, table):
    rows = pd.read_csv(audit / "paper/invmm_detection.csv").set_index("method")
    assert rows.index.tolist() == ["invmm", "loss"]
    assert (rows[["n_positive", "n_negative"]] == 10).all(axis=None)
    assert rows.loc["invmm", "auc_low"] > 0.5
    assert (table("invmm_images").query("split == 'heldout'")["n_replicated"] == 0).all()


def test_content_thresholds_are_calibrated_on_maxima(table):
    rows = table("calibration")
    rows = rows[(rows["metric"] == "gsscd") & (rows["chosen_on"] == "configuration") & (rows["normalisation"] == "raw")]
    rows = rows.set_index("negatives")
    assert rows.loc["together", "n_negative"] >= 80
    assert rows.loc["together", "n_fired"] <= 1
    assert rows.loc["leave-one-out", "fpr_high"] <= 0.05


def test_no_near_duplicates_between_groups(audit):
    rows = list(chosen_clips(audit).itertuples())
    close = [
        (first.clip_id, second.clip_id)
        for place, first in enumerate(rows)
        for second in rows[place + 1 :]
        if (first.split, first.copies) != (second.split, second.copies) and gsscd(first.vectors, second.vectors).score >= NEAR
    ]
    assert close == []
