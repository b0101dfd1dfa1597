"""The report, the statement and the page of `vidmem find` hold only the real items of the pairs that they show."""

import re

import numpy as np
import pandas as pd
import pytest
from PIL import Image

from forked_snakemake import command
from vidmem._report.pages.page_rows import labels_of_shown

QUICK = ["--cores", "1", "--config", "descriptors={preset: sscd-128}"]


def put(path, seed, side=128, caption=None):
    path.parent.mkdir(exist_ok=True)
    cells = np.random.default_rng(seed).integers(0, 256, (4 + seed, 4 + seed, 3), dtype=np.uint8)
    Image.fromarray(cells).resize((side, side), Image.BICUBIC).save(path)
    path.with_suffix(".txt").write_text(caption or f"diagnosis of {path.stem}")


def patients_in(file):
    return set(re.findall(r"patient-[a-z]+", file.read_text(encoding="utf-8"), re.I))


@pytest.fixture(scope="module")
def folder(weights, tmp_path_factory):
    """An audit of a copy, whose prompt is the caption of another item. The real data has all that a note may name."""
    folder = tmp_path_factory.mktemp("private")
    (folder / "results").mkdir()
    (folder / "results/weights").symlink_to(weights)
    for seed, name in enumerate(["copied", "prompted", "leaked", "other", "excluded", "garbled"], 4):
        put(folder / f"train/patient-{name}.png", seed)
    put(folder / "train/patient-again.png", 4, side=96)
    (folder / "train/patient-garbled.txt").write_bytes("診断の結果は良好です".encode("shift_jis"))
    (folder / "train/patient-archive.rar").write_bytes(b"Rar!\x1a\x07\x00" + bytes(2000))
    (folder / "train/patient-broken.png").write_bytes(b"no image")
    put(folder / "held/patient-leak.png", 6)
    put(folder / "held/patient-unseen.png", 20)
    (folder / "held/patient-cut.png").write_bytes(b"no image")
    put(folder / "out/copy.png", 4, caption="Diagnosis of patient-prompted.")
    put(folder / "out/second.png", 4, side=120, caption="a prompt of my own")
    data = ["--training", "train", "--held-out", "held", "--exclude", "patient-excluded.png"]
    ended = command(folder, "audit", *data, "--generated", "out", *QUICK)
    assert ended.returncode == 0, ended.stderr
    return folder


def matched(results):
    return {name.removesuffix(".png") for name in pd.read_csv(results / "tables/matches.csv")["training_file"].dropna()}


def test_the_report_and_the_statement_name_only_matched_items_and_count_the_others(folder):
    results = folder / "results/out"
    assert patients_in(results / "report.html") == matched(results)
    assert patients_in(results / "statement.md") <= matched(results)
    assert {"patient-archive", "patient-leak", "patient-garbled"} <= patients_in(results / "verdict.json")
    page = (results / "report.html").read_text(encoding="utf-8")
    for words in ("1 file may hold training data", "is in training 2 times", "a prompt of my own", "vidmem find FILE"):
        assert words in page


def test_find_answers_for_an_item_that_the_report_lacks(folder):
    ended = command(folder, "find", "train/patient-other.png", "results/out/audit.yaml", *QUICK)
    assert ended.returncode == 0, ended.stderr
    said = " ".join(ended.stdout.split())
    assert re.search(r"Found: patient-other.png.*verified copy.*Not searched: 2 of 8 training items", said)
    (page,) = (folder / "results/out/find").glob("*.html")
    assert "patient-prompted" not in patients_in(page)


def test_captions_that_were_prompts_and_the_ids_of_their_samples_stay_out(smoke):
    results = smoke[0] / "results/smoke"
    items = pd.concat(map(pd.read_parquet, results.glob("work/data/corpus-tiny/*.clips.parquet")))
    is_shown = items["clip_id"].isin(pd.read_csv(results / "tables/matches.csv")["training_id"])
    others = items[~is_shown]
    captions = [text for text in others["caption"] if not any(text in shown for shown in items.loc[is_shown, "caption"])]
    prompts = pd.concat(map(pd.read_parquet, results.glob("work/data/generated-tiny-text/*.clips.parquet")))["caption"]
    assert set(captions) & set(prompts)
    for file in ("report.html", "statement.md"):
        text = (results / file).read_text(encoding="utf-8")
        assert [told for told in (*captions, *others["clip_id"]) if told in text] == []


def test_labels_by_id_are_on_the_page_only_for_shown_items():
    decision, shown = ("content:a", "content:b", "copy", ""), ("corpus-x/t1", "g1", "1", "")
    assert labels_of_shown([decision, shown, ("corpus-x/t2", "g1", "0", "")], {"t1", "g1"}) == [decision, shown]
