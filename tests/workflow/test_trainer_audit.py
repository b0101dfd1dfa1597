"""A trainer's whole project as training data, from the command to the verdict."""

import contextlib
import json
import shutil

import numpy as np
import pandas as pd
import pytest

from command_calls import snakemake_call
from trainer_folders import animated, fill, grid, pan, photograph, view
from vidmem._audit.report.phrases import lost_seconds
from vidmem._tools.gate.comparison import compare_verdicts
from vidmem._tools.gate.limits import check_complete
from vidmem.errors import VidmemError

QUICK = ["--cores", "2", "--config", "descriptors={preset: sscd-distilled-160}"]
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


def test_the_gate_names_a_doubt_that_a_release_could_not_have(audited):
    now, released = (json.loads(json.dumps(audited[2])) for _ in range(2))
    del released["models"]["sample"]["content"]["memorized"]
    del released["models"]["sample"]["training_sources"]
    model = now["models"]["sample"]
    model["content"]["answer"] = "inconclusive"
    model["coverage"]["generated"]["unsplit_sheets"] = {"n": 1, "file": "sheet.png"}
    assert not next(check_complete(now, released))["passes"]  # releases knew that an archive was unread
    model["coverage"]["training"]["n_unread_containers"] = 1
    rows = [next(check_complete(now, before)) for before in (released, audited[2], None)]
    assert [row["passes"] for row in rows] == [True, False, False]
    assert "sheet.png" in rows[0]["note"]


def test_the_gate_names_further_images_that_a_release_passed_over(audited):
    now, released = (json.loads(json.dumps(audited[2])) for _ in range(2))
    released["provenance"]["vidmem"] = "0.5.0"
    model = now["models"]["sample"]
    model["content"]["answer"] = "inconclusive"
    model["read_as"]["training"].append("further_images")
    model["coverage"]["training"]["n_read_in_part"] = 1
    model["training"]["n_clips"] -= 1  # its first image is compared
    assert [next(check_complete(now, before))["passes"] for before in (released, now)] == [True, False]


def test_the_gate_names_an_array_that_a_release_ignored(audited):
    now, released = (json.loads(json.dumps(audited[2])) for _ in range(2))
    released["provenance"]["vidmem"] = "0.5.0"
    model = now["models"]["sample"]
    model["content"]["answer"] = "inconclusive"
    assert not next(check_complete(now, released))["passes"]
    model["coverage"]["training"] |= {"n_unread_arrays": 1, "unread": [{"file": "more.pt", "reason": "an array"}]}
    rows = [next(check_complete(now, before)) for before in (released, audited[2], None)]
    assert [row["passes"] for row in rows] == [True, False, False]
    assert "more.pt" in rows[0]["note"]


def test_the_gate_compares_with_a_verdict_that_read_the_folders_otherwise(audited):
    now, old = (json.loads(json.dumps(audited[2])) for _ in range(2))
    model = old["models"]["sample"]
    assert model.pop("read_as") == {
        "training": ["archives", "every_frame", "exclude", "frames", "unread_files"],
        "generated": ["animations", "grids"],
    }
    del model["coverage"]
    model |= {"prompts": ["f-other"], "n_prompts": 1, "training": {"n_clips": 12, "n_compared": 12}}
    model["content"] |= {"tries": 1, "definition": model["content"]["definition"] | {"threshold": 0.9}}
    model["motion"] |= {"tries": 1, "share": None}
    old["provenance"]["corpus_sha256"] = "0" * 64
    rows = [row for row in compare_verdicts(now, old, {"margin": 0, "common": 0.9}, 0.95) if row["rule"] == "against"]
    assert [row["kind"] for row in rows] == ["content", "motion"]
    assert all("the older audit read the files in another way (animations, archives" in row["note"] for row in rows)


@pytest.mark.parametrize(
    ("mark", "unaware", "aware"),
    [
        *(
            (mark, "0.2.0", "0.3.0")
            for mark in ("joined_tars", "unread_archives", "alpha_tracks", "photographs", "size_limits")
        ),
        ("value_range", "0.5.0", "0.6.0"),
        ("test_arrays", "0.5.0", "0.6.0"),
        *((mark, "0.6.0", "0.7.0") for mark in ("named_arrays", "named_files", "array_axes", "images_beside_videos")),
        *((mark, "0.6.0", "0.7.0") for mark in ("latent_shapes", "repeated_videos", "failed_downloads")),
        *((mark, "0.7.0", "0.8.0") for mark in ("named_prompts", "second_forms", "input_images", "last_frames", "time_first")),
        ("few_numbered_images", "0.3.0", "0.4.0"),
        *((mark, "0.4.0", "0.5.0") for mark in ("embedded_images", "event_files", "named_inputs", "sheets")),
        *((mark, "0.3.0", "0.4.0") for mark in ("episodes", "segments", "tables")),
    ],
)
def test_the_gate_names_what_a_release_read_otherwise(audited, mark, unaware, aware):
    now, old = (json.loads(json.dumps(audited[2])) for _ in range(2))
    now["models"]["sample"]["read_as"]["training"].append(mark)
    old["models"]["sample"]["training"] = {"n_clips": 12, "n_compared": 12}
    del old["models"]["sample"]["coverage"]
    old["provenance"] |= {"corpus_sha256": "0" * 64, "vidmem": unaware}
    del old["provenance"]["corpus"], old["models"]["sample"]["content"]["memorized"]["prompts"]
    if mark == "tables":
        unread = [{"file": "train-0.parquet", "reason": "a table with files in it: read it with kind: parquet"}]
        coverage = now["models"]["sample"]["coverage"] | {"sha256": "0" * 64}
        old["models"]["sample"]["coverage"] = coverage | {"training": coverage["training"] | {"n_unread": 1, "unread": unread}}
        old["models"]["sample"]["training"] = {"n_clips": 3, "n_compared": 2}
    if mark in ("photographs", "few_numbered_images"):  # they were its only video
        now["models"]["sample"]["motion"]["share"] = None
    section = {"margin": 0, "common": 0.9}
    rows = [row for row in compare_verdicts(now, old, section, 0.95) if row["rule"] == "against"]
    assert all(row["passes"] and f"in another way ({mark.replace('_', ' ')})" in row["note"] for row in rows)
    assert [row["kind"] for row in rows] == ["content", "motion"]
    old["provenance"]["vidmem"] = aware
    with pytest.raises(VidmemError, match="one corpus"):
        list(compare_verdicts(now, old, section, 0.95))


def test_the_gate_lets_a_document_be_excluded_that_a_release_ignored(audited):
    now, old = (json.loads(json.dumps(audited[2])) for _ in range(2))
    for verdict in (now, old):
        verdict["models"]["sample"]["training"] = {"n_clips": 12, "n_compared": 12}
        del verdict["models"]["sample"]["coverage"]["training"]["unread"]
    now["models"]["sample"]["coverage"]["training"]["excluded"].append("sheet.pdf")
    old["provenance"] |= {"corpus_sha256": "0" * 64, "vidmem": "0.4.0"}
    del old["provenance"]["corpus"], old["models"]["sample"]["content"]["memorized"]["prompts"]
    section = {"margin": 0, "common": 0.9}
    assert any("excludes files that the older one ignored" in row["note"] for row in compare_verdicts(now, old, section, 0.95))
    old["models"]["sample"]["coverage"]["sha256"] = "0" * 64
    with pytest.raises(VidmemError, match="one corpus"):
        list(compare_verdicts(now, old, section, 0.95))


def test_the_gate_compares_samples_where_a_release_took_each_for_a_prompt(audited):
    now, old = (json.loads(json.dumps(audited[2])) for _ in range(2))
    old["provenance"]["vidmem"] = "0.6.0"
    old["models"]["sample"]["training"] = {"n_clips": 2, "n_compared": 2}
    model = now["models"]["sample"]
    model["read_as"]["generated"].append("named_prompts")
    model |= {"prompts": ["named-a"], "n_prompts": 1}
    model["content"] |= {"tries": 5, "share": 1.0}
    row = next(row for row in compare_verdicts(now, old, {"margin": 0, "common": 0.9}, 0.95) if row["rule"] == "against")
    assert (row["passes"], row["before"], row["now"]) == (True, 0.4, 0.4)
    assert "named prompts" in row["note"]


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
