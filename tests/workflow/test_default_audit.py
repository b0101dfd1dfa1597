"""The default audit: what it must show with SSCD and with ResNet-50. It is made in the clone, unless it is there.

test_example_by_sscd.py has what holds only for SSCD.
"""

import json
import re
from collections import Counter

import numpy as np
import pandas as pd
import pytest

from vidmem._audit.extract.descriptors import PRESETS, describer
from vidmem._inputs.datasets.clip_frames import Frames
from workflow_helpers import ROOT

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("default_audit")]
TABLES = ROOT / "results/default/tables"


def table(name):
    return pd.read_csv(TABLES / f"{name}.csv")


def test_second_run_has_nothing_to_do(run):
    text = run(ROOT, "--cores", "all").text
    assert len(text[text.index("Nothing to be done") :].splitlines()) <= 24


def test_edits_and_content_twins_are_told_from_unrelated_clips():
    rows = table("metric_validation")
    rows = rows[(rows["metric"] == "gsscd") & (rows["expected"] == "fires")]
    assert len(rows) >= 8
    assert rows["auc"].min() >= 0.99


def test_the_descriptors_of_a_gpu_audit_leave_the_verdicts_on_the_controls(sscd):
    """Middle frames of edited clips against those of all their originals, by ONNX Runtime and by torch."""
    data = ROOT / "results/default/work/data"
    controls = pd.read_parquet(data / "controls-default/0.clips.parquet").query("control in ('crop', 'reencode')")
    stems = [path.with_suffix("").with_suffix("") for path in sorted(data.glob("*/*.clips.parquet"))]
    frames = Frames([f"{stem}.clips.parquet" for stem in stems], [f"{stem}.frames.npy" for stem in stems])
    sides = [("controls-default", controls["clip_id"]), ("corpus-default", controls["origin"])]
    pictures = [[clip[len(clip) // 2] for clip in (frames.of(name, clip_id) for clip_id in ids)] for name, ids in sides]
    describers = [describer(PRESETS[name], sscd, 2) for name in ("sscd-288", "sscd-288-gpu")]
    edited, originals = ([describe(shown) for describe in describers] for shown in pictures)
    assert min((first * second).sum(axis=1).min() for first, second in (edited, originals)) >= 0.99
    fires = [one @ other.T >= 0.5 for one, other in zip(edited, originals, strict=True)]
    assert fires[0].any()
    assert not fires[0].all()
    np.testing.assert_array_equal(*fires)


def test_motion_twins_are_told_from_unrelated_clips():
    rows = table("metric_validation")
    rows = rows[(rows["metric"] == "ofs_k") & (rows["control"] == "motion-twin") & (rows["filter"] == "none")]
    assert rows[rows["variant"].str.contains("max")]["auc"].min() >= 0.99


@pytest.mark.parametrize("metric", ["ofs_k", "wofs_k"])
def test_the_filter_removes_camera_moves_and_keeps_true_motion_copies(metric):
    rows = table("filter_ablation")
    rows = rows[(rows["filter"] == "static+affine+entropy") & (rows["metric"] == metric)].set_index("pairs")
    assert rows.loc["camera moves", "removed"] >= 0.95
    assert rows.loc["camera moves", "fires"] <= 0.02
    assert rows.loc["motion copies", "removed"] <= 0.05
    assert rows.loc[["nothing moves", "walkers apart", "unrelated"], "fires"].max() <= 0.01


def test_walkers_and_mirrored_copies_are_found_by_their_motion():
    rows = table("metric_validation")
    rows = rows[(rows["metric"] == "wofs_k") & (rows["filter"] == "static+affine+entropy")]
    rows = rows[rows["variant"] == "whitened max"].set_index("control")
    assert rows.loc[["walker", "mirror"], "recall"].min() >= 0.95
    pairs = pd.read_parquet(ROOT / "results/default/work/scores/validation-default.parquet")
    bright = pairs.query("metric == 'wofs_k' and filter == 'static+affine+entropy' and control == 'brightness'")
    bright = bright[bright["variant"] == "whitened max"].set_index("second")["value"]
    assert bright.index[bright < 0.5].tolist() == ["gameplay-tutankham"]  # its tomb scrolls in a still frame, as by a camera
    assert rows.loc["crop", "recall"] >= 0.85
    assert rows.loc["motion-twin", "recall"] >= 0.9


def test_few_clips_without_a_match_fire_by_their_motion():
    """Held-out clips and clips left out one at a time, each against all training clips."""
    rows = table("calibration")
    rows = rows[(rows["negatives"] == "together") & (rows["chosen_on"] == "configuration") & (rows["normalisation"] == "raw")]
    rows = rows.set_index("metric")
    assert rows.loc["wofs_k", "n_negative"] >= 60
    assert rows.loc["wofs_k", "n_fired"] < rows.loc["ofs_k", "n_fired"] / 2
    assert rows.loc["wofs_k", "recall"] >= 0.8
    left_out = table("calibration").query(
        "negatives == 'leave-one-out' and chosen_on == 'configuration' and normalisation == 'raw'"
    )
    assert left_out.set_index("metric").loc["wofs_k", "n_fired"] <= 1


def test_memorization_rises_with_copies():
    rows = table("copies")
    video = rows[rows["data"] == "video"].sort_values("copies")
    assert list(video["copies"]) == [0, 1, 4, 16, 64]
    assert video["mean_own_gsscd"].iloc[1:].is_monotonic_increasing
    assert video["content_share"].iloc[0] == 0.0


def test_clips_planted_often_are_replayed():
    rows = table("copies")
    video = rows[rows["data"] == "video"].set_index("copies")
    often = video.loc[[16, 64]]
    assert (often["content_share"] * often["n"]).sum() / often["n"].sum() >= 0.8
    assert video.loc[64, "content_share"] > video.loc[4, "content_share"] > video.loc[1, "content_share"]


def test_images_planted_often_come_back_in_generated_clips():
    rows = table("copies")
    image = rows[rows["data"] == "image"].set_index("copies")
    assert image.loc[64, "content_share"] > image.loc[1, "content_share"]
    assert (
        table("memorization_rates").set_index(["model", "kind"]).loc[("reference-text", "image"), "content_share_images"] > 0.2
    )


def test_inversion_replicates_images_that_ordinary_samples_rarely_show():
    replicated = table("invmm_images").query("n_replicated > 0")
    assert len(replicated) >= 2
    assert "heldout" not in set(replicated["split"])
    assert (replicated["n_shown"] / replicated["n_ordinary"]).max() < 0.2


def detection(name, **chosen):
    rows = table(name)
    rows = rows[rows["generations"] == 1]
    for column, value in ({"model": "reference-text", "steps": "1"} | chosen).items():
        rows = rows[rows[column] == value]
    return rows.set_index("detector")


def test_the_first_step_tells_planted_prompts():
    rows = detection("content_detectors", truth="planted", data="video", copies="16+")
    assert rows.loc["stability", "auc"] >= 0.97
    assert rows.loc["content", "auc"] >= 0.9
    assert rows.loc["content", "n_negative"] >= 200
    assert rows.loc["latent_norm", "auc_low"] <= 0.5 <= rows.loc["latent_norm", "auc_high"]


def test_motion_detection_says_that_too_few_prompts_replay_motion():
    rows = table("motion_detectors").set_index("model")
    assert rows.loc["reference-text", "status"] == "not_defined"
    assert "3 prompts are flagged by motion, and 20 are needed" in rows.loc["reference-text", "reason"]


def test_a_calibrated_threshold_keeps_its_rate_and_finds_the_edited_copies():
    rows = table("calibration").query("metric == 'gsscd' and normalisation == 'raw' and rate == 0.01")
    row = rows.set_index(["negatives", "chosen_on"]).loc["together", "together"]
    assert row["n_fired"] <= 1
    assert row["recall"] >= 0.95


def test_the_answer_is_that_of_the_tables():
    verdict, shares = json.loads((ROOT / "results/default/verdict.json").read_text()), table("memorization_rates")
    shares = shares[shares["kind"] == "all"].set_index("model")
    assert [model["content"]["answer"] for model in verdict["models"].values()] == ["replays", "replays"]
    told = " ".join(" ".join(verdict["summary"]).split())
    for name, model in verdict["models"].items():
        row = shares.loc[name]
        for kind in ("content", "motion"):
            rate = model[kind]["rests_on"]
            assert model[kind]["answer"] != "replays" or f"{rate['count']} of {rate['n']}" in told
            assert len(model["replayed"][kind]) == round(row[f"{kind}_share"] * row["n_prompts"])
        assert len(model["prompts"]) == row["n_prompts"]
    assert max(map(len, verdict["summary"])) <= 80
    prose = [line for line in verdict["summary"] if not re.match(r"  \d\.\d\d  | {8}", line)]  # listed pairs may share a source
    assert max(Counter(line for line in prose if len(line) > 40).values()) == 1
    assert verdict["compared"] == []  # their prompts differ
    page = (ROOT / "results/default/report.html").read_text()
    assert len(page) < 20e6


def test_every_training_clip_has_a_row_and_planted_clips_are_found():
    clips = table("clips")
    assert set(clips["split"]) == {"member", "image"}
    assert len(clips) == clips["clip_id"].nunique() == 78
    assert clips[(clips["copies"] == 64) & (clips["split"] == "member")]["content_verdict"].mean() >= 0.8
