"""A trainer's whole project as training data, from the command to the verdict."""

import contextlib
import json
import shutil

import numpy as np
import pandas as pd
import pytest

from command_calls import snakemake_call
from trainer_folders import animated, fill, grid, pan, photograph, view
from vidmem._report.phrases import lost_seconds
from vidmem._tools.gate.comparison import compare_verdicts
from vidmem._tools.gate.limits import check_complete

QUICK = ["--cores", "2", "--config", "descriptors={preset: sscd-128}"]
LITTLE_MOTION = ["corpora={training: {size: [128, 128]}}", "flow={side: 128}", "controls={clips: 0, twins: 0, parts: 0}"]
"""The pictures have 128 pixels, and no test here reads the self-test."""


@pytest.fixture(scope="module")
def audited(run, weights, tmp_path_factory):
    folder = tmp_path_factory.mktemp("trainer")
    (folder / "results").mkdir()
    (folder / "results/weights").symlink_to(weights)
    walk = [photograph(0)[20:148, 2 * number :][:, :128] for number in range(10)]
    fill(folder / "project/img", {f"walk/{number}.png": frame for number, frame in enumerate(walk)} | {"old.7z": b"7z"})
    shutil.make_archive(folder / "project/img/more", "zip", fill(folder / "loose", {"cup.png": view(1, 128, 128)}))
    tiles = [view(2, 128, 128), view(1, 128, 128), view(6, 128, 128), view(4, 128, 128)]
    fill(folder / "project/sample", {"grid.png": grid(tiles, 2, 2, 2), "a.webp": animated(walk[2:], "webp", duration=125)})
    with contextlib.chdir(folder):
        call = snakemake_call(["audit", "--training", "project", "--generated", "project/sample", *QUICK, *LITTLE_MOTION])
    text = " ".join(run(folder, *call).text.split())
    assert "Nothing to be done" in run(folder, *call).text
    return folder / "results/sample", text, json.loads((folder / "results/sample/verdict.json").read_text())


def test_copies_are_named_by_tile_member_and_folder(audited):
    table = pd.read_csv(audited[0] / "tables/matches.csv").query("verified")
    assert set(zip(table["generated_file"], table["training_file"])) == {
        ("a.webp", "img/walk"),
        ("grid.png (row 1, column 2)", "img/more.zip/cup.png"),
    }


def test_the_run_says_what_it_understood_and_what_it_did_not_read(audited):
    results, text, _ = audited
    assert "Left out of the training data (project): 'sample'" in text
    assert "Training data project: 1 video (1.2 s), 1 image" in text
    assert "img/old.7z may hold training data and was not read" in text
    for name in ("report.html", "statement.md"):
        sent = (results / name).read_text()
        assert ("1 file may hold training data and was not read" in sent, "old.7z" in sent) == (True, False)


def test_one_unread_file_rules_out_no_evidence_and_holds_the_gate(audited):
    model = json.loads(json.dumps(audited[2]["models"]["sample"]))
    model |= {"training": {"n_clips": 1000, "n_compared": 999}}
    assert "img/old.7z" in lost_seconds(model["coverage"], 0.1, "content")[0]  # the rule unread_data then applies
    model["content"]["answer"] = "inconclusive"
    (row,) = check_complete(audited[2] | {"models": {"sample": model}})
    assert "img/old.7z" in row["note"]


def test_the_verdict_names_the_conventions_of_the_folders(audited):
    assert audited[2]["models"]["sample"]["read_as"] == {
        "training": ["archives", "every_frame", "exclude", "frames", "unread_files"],
        "generated": ["animations", "grids"],
    }


def test_the_gate_compares_samples_where_another_method_took_each_for_a_prompt(audited):
    now, old = (json.loads(json.dumps(audited[2])) for _ in range(2))
    old["provenance"]["method"] = 6
    old["models"]["sample"]["training"] = {"n_clips": 2, "n_compared": 2}
    model = now["models"]["sample"]
    model["read_as"]["generated"].append("named_prompts")
    model |= {"prompts": ["named-a"], "n_prompts": 1}
    model["content"] |= {"tries": 5, "share": 1.0}
    row = next(row for row in compare_verdicts(now, old, {"margin": 0, "common": 0.9}, 0.95) if row["rule"] == "against")
    assert (row["passes"], row["before"], row["now"]) == (True, 0.4, 0.4)
    assert "rates of samples are compared" in row["note"]


def test_a_dry_run_tells_the_roles_before_its_plan(run, tmp_path):
    fill(tmp_path, {"t/a.png": view(0), "out/real/0.png": view(0), "out/fake/0.png": view(1)})
    np.save(tmp_path / "out/fake/1.npy", pan(2, 3))
    with contextlib.chdir(tmp_path):
        call = snakemake_call(
            ["audit", "--training", "t", "--generated", "out", "--generated-axes", "fhwc", "--dry-run", *QUICK]
        )
    text = run(tmp_path, *call).text
    assert "Samples out: 1 video" in text
    assert text.count("real data among samples: 1, such as real/0.png: named as real data (--include)") == 1
