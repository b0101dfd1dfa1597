"""The numbers of the video paper's Table 3."""

import numpy as np
import pandas as pd
import pytest

from guidance_cases import guidance_table
from vidmem._audit.decide.results import Results
from vidmem._base.step_times import StepTimes, save_times, times_file
from vidmem._base.store import save_table
from vidmem._run import paths
from vidmem._video_paper.detection.by_steps import detection_by_steps

KINDS = ("content", "motion")


def clip_id(sample):
    return f"p{sample // 2}-s{sample % 2}"


def stored(folder, values, shards=1, **settings):
    """A run with magnitudes [kind, sample, pass, frame], and two samples of each prompt."""
    files = [folder / f"work/data/generated-m/{shard}.guidance.parquet" for shard in range(shards)]
    rows = [
        (clip_id(sample), f"p{sample // 2}", step, frame, KINDS[kind], value)
        for (kind, sample, step, frame), value in np.ndenumerate(values)
    ]
    for shard, path in enumerate(files):
        save_table(path, guidance_table(rows[shard::shards]))
    model = {"kind": "diffusers", "unconditional": 0, "steps": values.shape[2]} | settings
    return Results(folder, files, {"models": {"m": model}, "interval": {"draws": 50}, "seed": 0})


def truth_of(*labels):
    rows = [
        (clip_id(sample), f"p{sample // 2}", kind, bool(memorized))
        for kind, own in zip(KINDS, labels)
        for sample, memorized in enumerate(own)
    ]
    return pd.DataFrame(rows, columns=["clip_id", "prompt_id", "kind", "memorized"])


def first_row(folder, scores, labels):
    return detection_by_steps(stored(folder, np.reshape(scores, (1, -1, 1, 1))), "m", truth_of(labels)).iloc[0]


@pytest.mark.parametrize("passes", [(1, 10, 12), (1, 19, 23)])
def test_the_auc_is_of_each_samples_mean_of_maxima(tmp_path, stream, passes):
    values = stream.uniform(size=(2, 30, passes[-1], 3))
    labels = stream.uniform(size=(2, 30)) < 0.4
    table = detection_by_steps(stored(tmp_path, values, steps=12), "m", truth_of(*labels))
    for kind, magnitudes, memorized in zip(KINDS, values, labels):
        for row, count in zip(table[table["kind"] == kind].itertuples(), passes, strict=True):
            scores = magnitudes[:, :count].max(axis=2).mean(axis=1)
            assert row.auc == pytest.approx((scores[memorized, None] > scores[~memorized]).mean())
            assert row.auc_low < row.auc < row.auc_high
            assert (row.n_positive, row.n_negative) == (memorized.sum(), (~memorized).sum())
    reordered = detection_by_steps(stored(tmp_path, values, shards=2, steps=12), "m", truth_of(*labels)[::-1])
    pd.testing.assert_frame_equal(table, reordered)


@pytest.mark.parametrize("steps", [[1], [1, 5], [1, 10], [1, 10, 11]])
def test_each_number_of_steps_has_one_row(tmp_path, steps):
    table = detection_by_steps(stored(tmp_path, np.ones((2, 2, steps[-1], 1))), "m", truth_of())
    assert table["steps"].tolist() == steps * 2
    assert table.loc[table["all_steps"], "steps"].tolist() == [steps[-1]] * 2


def test_no_sample_of_a_prompt_chooses_its_threshold(tmp_path):
    labels = np.repeat([0, 0, 1, 1], 2)
    assert first_row(tmp_path, np.repeat([1, 2, 8, 9], 2), labels)["f1"] == 1
    # Without the third prompt the threshold is 7.5, and without the second it is 4.
    assert first_row(tmp_path, np.repeat([1, 6, 7, 9], 2), labels)["f1"] == 0.5


@pytest.mark.parametrize(
    ("labels", "auc", "reason"),
    [
        ([], np.nan, "no sample has a pair score"),
        ([0, 0, 0, 0], np.nan, "no sample is memorized"),
        ([1, 1, 1, 1], np.nan, "every sample is memorized"),
        ([0, 0, 1, 0], 2 / 3, "two prompts"),
        ([0, 1], 1, "two prompts"),
    ],
)
def test_too_few_samples_of_a_class_give_a_reason(tmp_path, labels, auc, reason):
    row = first_row(tmp_path, [1, 2, 3, 4], labels)
    assert row["auc"] == pytest.approx(auc, nan_ok=True)
    assert row[["f1", "auc_low", "auc_high"]].isna().all()
    assert reason in row["reason"]


@pytest.mark.parametrize(
    ("shape", "settings", "reason"),
    [
        ((0, 4, 5, 1), {}, "no guidance pass"),
        ((0, 4, 5, 1), {"unconditional": 4}, "unconditional"),
        ((0, 4, 5, 1), {"kind": "files", "shards": 0}, "generat"),
        ((1, 4, 5, 1), {}, "no motion magnitude"),
        ((2, 4, 36, 1), {"steps": 12}, "36 guidance passes"),
    ],
)
def test_missing_guidance_gives_a_reason(tmp_path, shape, settings, reason):
    run = stored(tmp_path, np.ones(shape), **settings)
    row = detection_by_steps(run, "m", truth_of([0, 1, 0, 1], [0, 1, 0, 1])).iloc[-2]
    assert np.isnan(row["auc"])
    assert reason in row["reason"]


def test_seconds_are_the_median_on_the_most_used_device(tmp_path):
    run = stored(tmp_path, np.ones((2, 4, 3, 1)), shards=2, steps=2)
    truth = truth_of([0, 1, 0, 1], [0, 1, 0, 1])
    untimed = detection_by_steps(run, "m", truth)
    assert untimed["seconds"].isna().all()
    assert untimed["reason"].str.contains("without times").all()

    starts = [(1, "H100"), (2, "H100"), (30, "H100"), (50, "A100")]
    times = {clip_id(sample): StepTimes([start, start + 1, start + 2], gpu) for sample, (start, gpu) in enumerate(starts)}
    save_times(times_file(run.files(paths.GUIDANCE)[0]), times)
    timed = detection_by_steps(run, "m", truth)
    assert timed[["seconds", "device", "reason"]].to_numpy().tolist() == [[2, "H100", ""], [4, "H100", ""]] * 2
