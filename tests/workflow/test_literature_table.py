"""`vidmem literature` gives the numbers of slow references, from the pixels of the files."""

import numpy as np
import pandas as pd
import pytest
from PIL import Image

from forked_snakemake import command
from long_videos import seconds, write
from output_layouts import check_files
from slow_literature import counts_for_carlini, counts_for_f_mem, n_distinct, sorted_distances
from vidmem._records.outputs.tools import LITERATURE
from workflow_helpers import SMOKE

FOLDERS = ["--training", "training", "--generated", "samples", "--held-out", "held-out", "--sequences", "never"]
QUICK = ["--cores", "1", "--config", "descriptors={preset: sscd-128}"]


@pytest.fixture
def sets(tmp_path, weights):
    """Step 100 has new images, and step 200 copies with more and more noise. One image leaks, and one is twice in training."""
    (tmp_path / "results").mkdir()
    (tmp_path / "results/weights").symlink_to(weights)
    random = np.random.default_rng(0)
    images = random.integers(0, 256, (64, 6, 6, 3), np.uint8).repeat(4, 1).repeat(4, 2)
    images[51] = images[50]
    images[52] = images[49]
    noise = random.normal(size=images[:8].shape) * np.linspace(0, 70, 8)[:, None, None, None]
    copies = (images[:8] + noise).clip(0, 255).astype(np.uint8)
    sets = {"training": images[:52], "held-out": images[52:56], "samples": np.concatenate([images[56:], copies])}
    for name, of_set in sets.items():
        (tmp_path / name).mkdir()
        for number, image in enumerate(of_set):
            step = 1 + number // 8
            stem = f"mine_000{step}00_{number % 8:02}_2026010{step}120000" if name == "samples" else f"{name}{number}"
            Image.fromarray(image).save(tmp_path / name / f"{stem}.png")
    return sets


def literature(folder, *settings):
    ended = command(folder, "literature", *FOLDERS, *QUICK, *settings)
    assert ended.returncode == 0, ended.stderr[-3000:]
    check_files(folder / "results/samples", LITERATURE)
    return pd.read_csv(folder / "results/samples/literature.csv"), " ".join(ended.stdout.split())


def expected_counts(sets):
    training = sets["training"]
    sides = [sets["samples"], sets["samples"][:8], sets["samples"][8:], sets["held-out"]]
    rows = [[sorted_distances(image, training) for image in side] for side in sides]
    rows.append([sorted_distances(image, training)[1:] for image in training])
    return [[len(row), sum(map(counts_for_f_mem, row)), sum(map(counts_for_carlini, row))] for row in rows]


def counts(table):
    return table[["n", "f_mem_count", "carlini_count"]].to_numpy().tolist()


@pytest.mark.parametrize(
    "settings", [(), pytest.param(("coverage=whole", "shards=3", "sample_shards=2"), marks=pytest.mark.slow)]
)
def test_samples_steps_and_real_items_have_the_numbers_of_the_reference(tmp_path, sets, settings):
    (tmp_path / "samples/mine_000200_08_20260102120000.png").write_bytes(b"broken")
    for side in sets:
        (tmp_path / side / "dataset.json").write_text('{"labels": null}')
    (tmp_path / "training/more.7z").write_bytes(b"7z\xbc\xaf\x27\x1c" + bytes(9000))
    table, told = literature(tmp_path, *settings)
    assert list(table["set"]) == ["samples"] * 3 + ["held-out", "training"]
    assert list(table["step"].dropna()) == [100, 200]
    assert counts(table) == expected_counts(sets)
    assert 0 < table.loc[2, "f_mem"] < table.loc[2, "carlini"] < 1
    assert list(table["f_mem_count"][3:]) == [1, 2]
    assert table.loc[4, "sscd_p95"] < 0.99  # no training image has met itself
    assert set(table["pixels"]) == {"24 x 24"}
    distinct = n_distinct(counts_for_carlini, sets["samples"], sets["training"])
    assert list(table["carlini_distinct"]) == [distinct, 0, distinct, 1, 1]
    assert all("Distinct" in (tmp_path / f"results/samples/literature.{kind}").read_text() for kind in ("txt", "md", "tex"))
    assert (set(table["n_training_unread"]), list(table["n_not_compared"])) == ({1}, [1, 0, 1, 0, 0])
    assert "more.7z may hold training data" in told
    assert "1 of 17 were not compared" in told
    assert not (tmp_path / "results/samples/verdict.json").exists()


def test_images_are_searched_exactly_although_their_audit_has_a_first_pass(tmp_path, sets):
    for side, n_kept in (("training", 5), ("held-out", 2), ("samples", 3)):
        for file in sorted((tmp_path / side).iterdir())[n_kept:]:
            file.unlink()
    tables = []
    for name, option in (("first", "--first-pass"), ("plain", "--no-first-pass")):
        ended = command(tmp_path, "literature", *FOLDERS, "--name", name, option, "--cores", "1")
        assert ended.returncode == 0, ended.stderr[-3000:]
        tables.append(pd.read_csv(tmp_path / f"results/{name}/literature.csv"))
    assert set(tables[0]["search"]) == {"exact"}
    pd.testing.assert_frame_equal(*tables, atol=1e-4)


@pytest.mark.slow
def test_videos_get_the_scores_of_an_audit_without_a_first_pass(tmp_path, sets):
    for side, film, starts in (
        ("films", "one", (0, 4)),
        ("films", "two", (0,)),
        ("made", "other", (0,)),
        ("made", "one", (1,)),
    ):
        for start in starts:
            write(tmp_path / f"{side}/{film}{start}.mp4", seconds(film, start, start + 1.5))
    tables = []
    for name, option in (("first", "--first-pass"), ("plain", "--no-first-pass")):
        ended = command(tmp_path, "literature", "--training", "films", "--generated", "made", "--name", name, option, "-c1")
        assert ended.returncode == 0, ended.stderr[-3000:]
        tables.append(pd.read_csv(tmp_path / f"results/{name}/literature.csv"))
    pd.testing.assert_frame_equal(*tables, atol=1e-4)


@pytest.mark.slow
def test_another_size_has_a_reason_until_the_corpus_states_that_of_the_samples(tmp_path, sets):
    Image.fromarray(sets["training"][0].repeat(2, 0).repeat(2, 1)).save(tmp_path / "training/training0.png")
    table, told = literature(tmp_path)
    assert table["f_mem"].isna().all()
    assert table["sscd_p95"].notna().all()
    assert "images of one size" in told
    table, told = literature(tmp_path, "corpora={training: {size: [24, 24]}}")
    assert counts(table) == expected_counts(sets)
    assert "resized to 24 x 24 pixels: 1." in told


@pytest.mark.slow
@pytest.mark.parametrize("side", ["training", "samples"])
def test_a_side_of_an_unknown_range_gives_no_number_and_names_the_option(tmp_path, sets, side):
    for name, images in sets.items():
        for file in (tmp_path / name).iterdir():
            file.unlink()
        np.save(tmp_path / name / "images.npy", (images[:4] - 128.0) / 50 if name == side else images[:4])
    table, told = literature(tmp_path)
    assert pd.isna(table.loc[0, "f_mem"])
    assert "-levels" in table.loc[0, "reason"]
    assert "images.npy" in told


@pytest.mark.slow
def test_other_models_change_no_number_of_the_images(tmp_path, sets):
    write(tmp_path / "videos/film.mp4", seconds("one", 0, 1))
    (tmp_path / "large").mkdir()
    Image.fromarray(sets["samples"][0]).resize((256, 256)).save(tmp_path / "large/image.png")
    table, _ = literature(tmp_path, "--generated", "videos", "--generated", "large", "--name", "samples")
    is_other = table["model"].isin(["videos", "large"])
    assert table.loc[is_other, "reason"].str.contains("film.mp4 is a video|image.png has 256 x 256").tolist() == [True, True]
    assert counts(table[~is_other]) == expected_counts(sets)


@pytest.mark.slow
def test_videos_get_the_scores_of_the_audit_whose_answer_stays(finished, run):
    root = finished / "results/smoke"
    told = run(finished, "--cores", "2", *SMOKE, "--", "literature").text
    assert "is a video" in " ".join(told.split())
    table = pd.read_csv(root / "literature.csv")
    assert table["f_mem"].isna().all()
    for row in table[table["set"] == "samples"].itertuples():
        scores = (
            pd.read_parquet(root / f"work/scores/generated-{row.model}.parquet").query("metric == 'gsscd'")["value"].dropna()
        )
        assert (row.sscd_p95, row.sscd_above_half) == pytest.approx((scores.quantile(0.95), (scores > 0.5).mean()), abs=1e-4)
    assert "Nothing to be done" in run(finished, "-n", "--cores", "2", *SMOKE).text
    assert "SSCD 95th" in run(finished, "--cores", "2", *SMOKE, "--", "literature").text
