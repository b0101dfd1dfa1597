"""A run that began before the last release is never overwritten, and its stored samples can be audited under a new name."""

import json
import re
import shlex
import shutil

import numpy as np
import pandas as pd
import pytest
import yaml

import vidmem
from forked_snakemake import command
from museum.make import DUPLICATES, FOLDERS, INVERT, LAST_RELEASE, MUSEUM, QUICK, releases_in, unpack
from refusals import refused
from vidmem._base.run_marks import MARK
from vidmem._base.store import load_table, save_table
from vidmem._inputs.listing.samples.listing import list_made
from vidmem._inputs.listing.samples.reading import read_made, with_targets
from vidmem._inputs.listing.stored_samples import stored_format
from vidmem._run.door import RunFolder

NO_RUNS = ("caches", "examples", "unfinished")
KINDS = sorted({file.parent.name for file in MUSEUM.glob("*/*.tar.xz")} - {*NO_RUNS})
EXHIBITS = [f"{kind}/{release}" for kind in KINDS for release in releases_in(kind)]
OLDER = [exhibit for exhibit in EXHIBITS if not exhibit.endswith(LAST_RELEASE)]
REFUSAL = "a run of vidmem 0.9.0 or later"
SAMPLES = "data/generated-text"


def stored_run(exhibit, folder):
    unpack(MUSEUM / f"{exhibit}.tar.xz", folder)
    (run,) = (path for path in folder.glob("results/*") if path.is_dir() and path.name != "weights")
    return run


def state(run):
    return {path: (path.read_bytes(), path.stat().st_mtime_ns) for path in run.rglob("*") if path.is_file()}


@pytest.mark.parametrize("exhibit", OLDER)
def test_the_door_refuses_it_also_without_its_answers(exhibit, tmp_path):
    run = stored_run(exhibit, tmp_path)
    refused(lambda: RunFolder(run), REFUSAL, "--name NAME")
    if exhibit.startswith("decisions"):  # it has only the answers
        return
    for name in ("verdict.json", "invmm.json", "duplicates.csv"):  # as if it had been killed
        (run / name).unlink(missing_ok=True)
    (run / MARK).write_text("{}")
    refused(lambda: RunFolder(run), REFUSAL)


def test_so_it_does_if_only_a_few_samples_were_finished(tmp_path):
    run = stored_run("unfinished/c2f3d33", tmp_path)
    (run / MARK).write_text("{}")
    refused(lambda: RunFolder(run), REFUSAL)


@pytest.mark.parametrize("exhibit", sorted({*EXHIBITS} - {*OLDER}))
def test_a_run_of_the_last_release_passes_and_gets_the_number_of_its_format(exhibit, tmp_path):
    run = stored_run(exhibit, tmp_path)
    RunFolder(run).begin()
    assert json.loads((run / MARK).read_text())["format"] == 2
    (run / MARK).write_text('{"format": 3}')
    refused(lambda: RunFolder(run), "format 3", "update vidmem")


@pytest.mark.parametrize("exhibit", sorted({*EXHIBITS} - {*OLDER}))
def test_so_does_its_copy_without_hidden_files(exhibit, tmp_path):
    run = stored_run(exhibit, tmp_path)
    (run / MARK).unlink()
    before = state(run)
    RunFolder(run)
    assert state(run) == before


@pytest.mark.parametrize("words", [[], ["--forceall"], ["--touch"], ["--delete-all-output"], ["--no-hooks"]], ids=str)
def test_snakemake_changes_nothing_in_it(words, project, run):
    results = stored_run("audits/c2e243a0", folder := project())
    before = state(results)
    ended = run(folder, "--cores", "1", "--configfile", "museum.yaml", *words, check=False)
    assert ended.returncode != 0
    assert REFUSAL in ended.text
    assert "--config run=NAME" in ended.text
    assert state(results) == before


@pytest.mark.parametrize(
    ("exhibit", "words"), [("folders/22ea0ed", FOLDERS), ("duplicates/c2e243a0", DUPLICATES), ("inversions/c2e243a0", INVERT)]
)
def test_its_command_changes_nothing_in_it(exhibit, words, tmp_path):
    results = stored_run(exhibit, tmp_path)
    before = state(results)
    ended = command(tmp_path, *words)
    assert ended.returncode != 0
    assert REFUSAL in ended.text
    assert "--generated" not in ended.text  # it has generated nothing
    assert state(results) == before


@pytest.mark.slow
def test_the_command_in_the_refusal_finds_the_copies_among_its_samples(weights, tmp_path):
    results = stored_run("audits/6e8024d6", tmp_path)
    (tmp_path / "results/weights").symlink_to(weights)
    before = state(results)
    with pytest.raises(vidmem.VidmemError) as refusal:
        RunFolder(results)
    (hinted,) = re.findall(r"vidmem (audit .*? NAME)", refusal.value.hint)
    ended = command(tmp_path, *shlex.split(hinted.replace("DATA", "museum/clips.csv").replace("NAME", "again")), *QUICK)
    assert ended.returncode == 0, ended.text
    stored, again = (vidmem.load_results(path) for path in (results, tmp_path / "results/again"))
    (model,) = again.verdict["models"].values()
    assert model["prompts"] == stored.verdict["models"]["text"]["prompts"]
    best = again.matches.query("kind == 'content'").nlargest(1, "score").iloc[0]
    assert (best["generated_id"], best["flagged"]) == ("p-film-bigbuckbunny-ed94b6f8-s0", True)
    assert again.verdict["provenance"]["computed_by"][-1].startswith("sscd-160 at 32x32 ")  # the samples' size
    assert "bigbuckbunny" in best["training_file"]
    assert state(results) == before


@pytest.mark.slow
def test_so_does_a_configuration_and_the_scores_are_the_stored_ones(project, run):
    results = stored_run("audits/6e8024d6", folder := project())
    config = yaml.safe_load((folder / "museum.yaml").read_text())
    samples = {"kind": "files", "corpus": "small", "path": f"results/museum/{SAMPLES}"}
    config |= {"run": "again", "models": {"text": samples}, "inversions": {}, "mitigations": {}}
    config["coverage"] = "windows"  # the upgrade step for a new run that must measure as before
    del config["labels"]
    (folder / "again.yaml").write_text(yaml.safe_dump(config, sort_keys=False))
    run(folder, "--cores", "2", "--configfile", "again.yaml", "--", "results/again/verdict.json")
    stored, again = (
        pd.read_parquet(path / "scores/generated-text.parquet").set_index(["metric", "clip_id"]).loc[["gsscd", "wofs_k"]]
        for path in (results, folder / "results/again/work")
    )
    columns = ["match", "value", "verdict"]
    pd.testing.assert_frame_equal(again[columns].sort_index(), stored[columns].sort_index(), atol=1e-3)


def as_model(path):
    return {"path": str(path), "frames": 6, "size": [32, 32], "fps": 12.5, "fit": "crop", "max_damaged": 0.25}


NO_CORPUS = pd.DataFrame(columns=["split", "copies"])


@pytest.mark.parametrize("exhibit", [exhibit for exhibit in EXHIBITS if exhibit.startswith("audits")])
def test_the_samples_of_each_release_are_read_whole(exhibit, tmp_path):
    (samples,) = stored_run(exhibit, tmp_path).glob(f"**/{SAMPLES}")
    model = as_model(samples)
    assert stored_format(samples) == {"size": [32, 32], "frames": 6, "fps": 12.5}
    rows, frames = zip(*read_made("text", model, with_targets(list_made("text", model), NO_CORPUS, tmp_path)))
    columns = ["clip_id", "prompt_id", "caption", "seed", "status", "pixels"]
    stored = pd.read_parquet(samples / "0.clips.parquet")
    assert pd.DataFrame(rows)[columns].to_dict("records") == stored[columns].to_dict("records")
    assert np.array_equal(np.concatenate(frames), np.load(samples / "0.frames.npy"))


def test_failed_and_damaged_samples_count_and_a_given_frame_needs_its_video(tmp_path):
    samples = stored_run("audits/6e8024d6", tmp_path) / SAMPLES
    model, clips = as_model(samples), load_table(samples / "0.clips.parquet")
    clips.loc[0, ["status", "reason", "count"]] = "failed", "out of memory", 0
    save_table(samples / "0.clips.parquet", clips)
    shutil.copyfile(samples / "0.clips.parquet", samples / "0.frames.npy")
    rows = [row for row, _ in read_made("text", model, with_targets(list_made("text", model), NO_CORPUS, tmp_path))]
    assert [row["status"] for row in rows] == ["failed", *["undecodable"] * 5]
    save_table(samples / "0.clips.parquet", clips.assign(provenance='{"first_frame": "target", "size": [32, 32]}'))
    refused(lambda: with_targets(list_made("text", model), NO_CORPUS, tmp_path), "a clip id of the corpus")
    refused(lambda: list_made("text", as_model(samples.with_name("generated-elsewhere"))), "only read")
