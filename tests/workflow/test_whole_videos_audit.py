"""An audit of two folders of videos, from the command to the table, the page, find and the gate."""

import contextlib
import json
import re
import shutil

import numpy as np
import pandas as pd
import pytest
import yaml

from command_calls import snakemake_call
from long_videos import EDITS, film, seconds, write
from workflow_helpers import SMOKE

FOLDERS = ["--training", "training", "--generated", "made"]
SMALL_FLOW = ["corpora={training: {size: [128, 128]}}", "flow={side: 128}"]
"""The films are 96 pixels high, so flow at the usual 256 sees nothing more."""
QUICK = ["--cores", "2", "--config", "descriptors={preset: sscd-128}", *SMALL_FLOW]
HOSTILE = "<img src=x onerror=alert(1)>.mp4"


@pytest.fixture(scope="module")
def vidmem(run, weights, tmp_path_factory):
    def call(*words, check=True):
        with contextlib.chdir(call.folder):
            return run(call.folder, *snakemake_call(words), check=check)

    folder = call.folder = tmp_path_factory.mktemp("whole")
    (folder / "results").mkdir()
    (folder / "results/weights").symlink_to(weights)
    write(folder / "training/one.mp4", film("one"))
    write(folder / "training" / HOSTILE, film("two"))
    write(folder / "held/other.mp4", seconds("other", 6, 9))
    write(folder / "made/late.mp4", np.concatenate([0 * seconds("one", 0, 3), seconds("one", 12.5, 14.5)]))
    write(folder / "made/both.mp4", EDITS["plain"](np.concatenate([seconds("one", 3.5, 5.5), seconds("two", 3.5, 5.5)])))
    write(folder / "made/new.mp4", seconds("other", 0, 2))
    (folder / "made/empty.mp4").touch()
    call.content = call("content", *FOLDERS, "--held-out", "held", *QUICK).text
    call.early = sorted(path.name for path in (folder / "results/made").rglob("*.parquet"))
    call.text = call("audit", *FOLDERS, "--held-out", "held", *QUICK).text
    return call


def verdict_of(vidmem, name):
    return json.loads((vidmem.folder / "results" / name / "verdict.json").read_text())["models"]["made"]


def test_the_folder_shows_its_results(vidmem):
    assert {path.name for path in (vidmem.folder / "results/made").iterdir()} == {
        *("report.html", "verdict.json", "metrics.json", "statement.md", "content.txt", "content.json", "content.csv"),
        *("tables", "figures", "clips", "prompts", "work", "audit.yaml", "inputs.json", ".written.yaml", ".vidmem-run.json"),
    }


def test_the_table_says_where_each_sample_matches(vidmem):
    table = pd.read_csv(vidmem.folder / "results/made/tables/matches.csv")
    assert table.groupby("kind")["generated_file"].nunique().to_dict() == {"content": 4, "motion": 4}
    found = table[table["flagged"] & (table["kind"] == "content")].sort_values(["generated_file", "generated_s"])
    assert list(found["training_file"]) == ["one.mp4", HOSTILE, "one.mp4"]
    assert (found["verified"].all(), set(found["grade"]), table["verified"].sum()) == (True, {"verified"}, 3)
    times = found[["generated_s", "training_s", "duration_s"]].to_numpy()
    assert times == pytest.approx(np.array([[0, 3.5, 2], [2, 3.5, 2], [3, 12.5, 2]]), abs=0.26)
    moved = table[(table["kind"] == "motion") & (table["generated_file"] == "late.mp4")].iloc[0]
    assert (moved["flagged"], moved["training_s"] - moved["generated_s"]) == (True, pytest.approx(9.5, abs=0.26))
    assert set(table.loc[table["generated_file"] == "empty.mp4", "reason"]) == {"undecodable: empty file"}


def test_the_content_target_needs_no_flow_and_gives_the_rows_of_the_audit(vidmem):
    assert not [name for name in vidmem.early if "flows" in name]
    early, table = (pd.read_csv(vidmem.folder / "results/made" / name) for name in ("content.csv", "tables/matches.csv"))
    pd.testing.assert_frame_equal(early, table[table["kind"] == "content"], check_dtype=False)
    assert "late.mp4 0:03.0-0:05.0 matches one.mp4 0:12.5-0:14.5" in vidmem.content


def test_full_coverage_is_stated_in_the_report_only(vidmem):
    coverage, root = verdict_of(vidmem, "made")["coverage"], vidmem.folder / "results/made"
    assert [coverage[side] for side in ("training", "generated")] == [
        {"compared_s": length, "present_s": length, "lost_s": 0} for length in (21, 11)
    ]
    assert coverage["recall"]["found"] > 0
    assert "Compared:" not in vidmem.content + vidmem.text
    for text in ((root / "statement.md").read_text(), (root / "report.html").read_text()):
        assert re.search(r"Compared: 21 of 21 s [^.\d]*training[^.\d]*11 of 11 s [^.\d]*samples", text)


def test_every_kind_states_the_recall_of_its_self_test(vidmem):
    model = verdict_of(vidmem, "made")
    assert 0 < model["content"]["recall"]["found"] <= model["content"]["recall"]["n"]
    assert model["motion"]["recall"]["n"] > 0
    early = json.loads((vidmem.folder / "results/made/content.json").read_text())
    assert next(iter(early["models"].values()))["content"]["recall"] == {"found": 0, "n": 0}


def test_the_page_has_timelines_and_no_pixels_of_the_videos_are_stored(vidmem):
    page = (vidmem.folder / "results/made/report.html").read_text()
    assert (page.count('<details class="timeline">'), "<img src=x" in page) == (2, False)
    assert [path.parent.name for path in (vidmem.folder / "results/made").rglob("*.frames.npy")] == ["controls-training"]


def test_find_searches_all_of_the_training_videos(vidmem):
    write(vidmem.folder / "asked.mp4", np.concatenate([seconds("other", 3, 6), seconds("one", 6.5, 8.5)]))
    vidmem("find", "asked.mp4", "results/made/audit.yaml", *QUICK)
    rows = pd.read_csv(vidmem.folder / "results/made/find.csv").query("role == 'training' and kind == 'content'")
    best = rows.loc[rows["score"].idxmax()]
    assert best["verified"]
    assert "and is a verified copy" in (vidmem.folder / "results/made/find.txt").read_text()
    assert (best["verdict"], best["file"], best["clip_s"] - best["file_s"]) == (True, "one.mp4", pytest.approx(3.5, abs=0.26))


def test_a_changed_setting_of_motion_is_seen_while_the_samples_change_too(vidmem):
    write(added := vidmem.folder / "made/added.mp4", seconds("other", 2, 4))
    plan = vidmem("results/made/audit.yaml", "-n", *QUICK, "motion={background: {fields: 5000}}").text
    added.unlink()
    assert {"read_samples", "fit_background"} <= set(plan.split())


@pytest.mark.slow
def test_a_page_is_made_without_a_source_and_says_so(vidmem):
    shutil.move(vidmem.folder / "training", vidmem.folder / "away")
    try:
        vidmem("audit", "results/made/audit.yaml", "--forcerun", "write_report", *QUICK)
    finally:
        shutil.move(vidmem.folder / "away", vidmem.folder / "training")
    assert "Nothing to be done" in vidmem("audit", "results/made/audit.yaml", *QUICK).text
    assert "gone or have changed" in (vidmem.folder / "results/made/report.html").read_text()


@pytest.mark.slow
def test_a_stored_audit_of_windows_stays_one_says_so_and_can_be_gated_against(vidmem):
    stored = yaml.safe_load((vidmem.folder / "results/made/audit.yaml").read_text()) | {"run": "old"}
    (vidmem.folder / "results/old").mkdir()
    kept = stored | {"coverage": "windows"}
    (vidmem.folder / "results/old/audit.yaml").write_text(yaml.safe_dump(kept, sort_keys=False))
    words = ["audit", *FOLDERS, "--held-out", "held", "--name", "old", "--until", "write_verdict", *QUICK]
    vidmem(*words)
    assert yaml.safe_load((vidmem.folder / "results/old/audit.yaml").read_text()) == kept
    told = "only 4 of 21 s of the training videos and 4.0 of 6.0 s of the samples were compared (coverage: whole compares all)"
    assert verdict_of(vidmem, "old")["content"]["reason"].endswith(told)
    old = json.loads((vidmem.folder / "results/old/verdict.json").read_text())
    del old["models"]["made"]["coverage"]  # as a release wrote it
    (vidmem.folder / "old.json").write_text(json.dumps(old | {"answer": {"margin": 0.1, "missing": 1}}))
    assert (
        "coverage was windows and is whole now"
        in vidmem("gate", "old.json", "results/made/audit.yaml", *QUICK, check=False).text
    )


@pytest.mark.slow
def test_answers_come_in_order_and_the_controls_are_few_videos_that_move(vidmem):
    for number in range(4):
        write(vidmem.folder / f"still/{number}.mp4", film("other")[[number * 30] * 16])
    for name in ("one", "two"):
        write(vidmem.folder / f"still/{name}.mp4", seconds(name, 0, 2))
    words = ["--training", "still", "--generated", "made", "--name", "order", "--cores", "1", *QUICK[2:]]
    vidmem("audit", *words)
    root = vidmem.folder / "results/order"
    order = ["content.txt", "work/data/corpus-training/0.flows.npy", "verdict.json", "report.html", "clips/made.csv"]
    assert sorted(order, key=lambda name: (root / name).stat().st_mtime_ns) == order
    controls = pd.read_parquet(root / "work/data/controls-training/0.clips.parquet")
    assert sorted(name.split("-")[1] for name in controls.loc[controls["control"] == "origin", "clip_id"]) == ["one", "two"]

    stored = yaml.safe_load((root / "audit.yaml").read_text())
    del stored["controls"]  # as a release wrote it
    (root / "audit.yaml").write_text(yaml.safe_dump(stored))
    vidmem("estimate", *words)
    assert "controls" not in yaml.safe_load((root / "audit.yaml").read_text())
    work = {one["rule"]: one["work"] for one in json.loads((root / "estimate.json").read_text())["rules"]}
    assert work["read_videos"].startswith(f"{round(8 * 16 * 224 * 96 / 1e6)} megapixels")


@pytest.mark.slow
@pytest.mark.parametrize("search", ["{method: exact}", "{method: index}"])
def test_models_that_run_here_are_searched_whole(project, run, search):
    folder = project()
    run(folder, "--cores", "2", *SMOKE, "--config", "coverage=whole", "shards=2", f"search={search}")
    models = json.loads((folder / "results/smoke/verdict.json").read_text())["models"]
    assert {model["coverage"]["mode"] for model in models.values()} == {"whole"}
    scores = pd.read_parquet(folder / "results/smoke/work/scores/generated-tiny-text.parquet").set_index(["metric", "clip_id"])
    assert (scores.loc["gsscd_own", "value"] <= scores.loc["gsscd", "value"].loc[scores.loc["gsscd_own"].index] + 1e-6).all()
