"""An audit of two folders that a release made goes on with the same command: no video is read again, and the answers stay."""

import contextlib
import re
import shutil

import pandas as pd
import pytest

import vidmem
from museum.make import DECIDED, FOLDERS, MUSEUM, releases_in, unpack
from vidmem._cli.command import snakemake_call

EXHIBITS = releases_in("folders")
READING = re.compile(r"output: results/samples/data/(?:corpus|generated)-[\w-]+/\d+\.\S+")


@pytest.fixture(params=EXHIBITS)
def folder(request, weights, tmp_path):
    unpack(MUSEUM / f"folders/{request.param}.tar.xz", tmp_path)
    (tmp_path / "results/weights").symlink_to(weights)
    return tmp_path


def call(folder, *words):
    with contextlib.chdir(folder):
        return snakemake_call(words)


def test_its_command_reads_no_video_again(folder, run):
    stored = (folder / "results/samples/audit.yaml").read_text()
    planned = run(folder, *call(folder, *FOLDERS, "-n", "--quiet", "host"))
    assert "write_report" in planned.text
    assert READING.findall(planned.text) == []
    assert (folder / "results/samples/audit.yaml").read_text() == stored
    assert READING.findall(run(folder, *call(folder, *FOLDERS, "-n", "--quiet", "host", "--forcerun", "read_videos")).text)


@pytest.mark.slow
def test_it_keeps_its_answers_and_the_gate_compares_with_its_verdict(folder, run):
    before = vidmem.load_results(folder / "results/samples")
    shutil.copy(before.path / "verdict.json", folder / "released.json")
    run(folder, *call(folder, *FOLDERS))
    after = vidmem.load_results(before.path)
    kept = ["kind", "generated_id", "generated_file", "training_id", "training_file", "score", "flagged", "verified", "grade"]
    pd.testing.assert_frame_equal(after.matches[kept], before.matches[kept], atol=0.01)
    seconds = ["generated_s", "training_s", "duration_s", "speed"]
    pd.testing.assert_frame_equal(after.copies[seconds], before.copies[seconds], atol=0.13)
    # The changelog tells the one correction: the motion of verified copies is no longer called chance.
    for kind, answers in {"content": ["replays", "replays"], "motion": ["inconclusive", "replays"]}.items():
        assert [one.verdict["models"]["samples"][kind]["answer"] for one in (before, after)] == answers
    run(folder, *call(folder, "gate", "released.json", *FOLDERS[FOLDERS.index("--cores") :]), check=False)
    rows = pd.read_csv(before.path / "gate.csv").set_index(["kind", "rule"])
    assert rows.loc[[("content", "against"), ("motion", "against")], ["before", "now"]].eq(0.75).all(axis=None)
    assert rows["passes"].tolist() == [True, True, True]
    assert rows["note"].str.endswith("so they pass as unchanged").all()
    assert rows.loc[("motion", "against"), "note"].startswith("the baseline is 100 %")  # both films move alike


@pytest.fixture(params=releases_in("decisions"))
def decided(request, weights, tmp_path):
    """The audit after its page has saved decisions.csv, and --labels has applied that file."""
    for kind in ("folders", "decisions"):
        unpack(MUSEUM / f"{kind}/{request.param}.tar.xz", tmp_path)
    (tmp_path / "results/weights").symlink_to(weights)
    return tmp_path


def test_stored_decisions_open(decided):
    result = vidmem.load_results(decided / "results/samples")
    assert {*result.copies["generated_file"]} == {"stars.jpg"}


@pytest.mark.slow
def test_an_audit_keeps_its_decisions_until_they_are_withdrawn(decided, run):
    before = vidmem.load_results(decided / "results/samples")
    ended = run(decided, *call(decided, *FOLDERS, "--forcerun", "verify_matches"))  # the audit remembers --labels
    assert "read_videos" not in ended.text
    after = vidmem.load_results(before.path)
    kept = ["kind", "generated_file", "training_file", "flagged", "verified", "grade"]
    pd.testing.assert_frame_equal(after.matches[kept], before.matches[kept])
    assert after.verdict["models"]["samples"]["reviewed"] == before.verdict["models"]["samples"]["reviewed"]
    run(decided, *call(decided, *FOLDERS, "--labels", "none"))
    assert {*vidmem.load_results(before.path).copies["generated_file"]} == {*DECIDED}


@pytest.mark.slow
def test_a_file_of_decisions_holds_for_files_that_are_read_today(decided):
    """A decision names two contents by their hashes, which today's readers must compute as the release did."""
    options = {"descriptors": "sscd-distilled-160", "progress": False, "labels": decided / "decisions.csv"}
    found = vidmem.scan(decided / "clips", decided / "samples", **options)
    assert {*found.copies["generated_file"]} == {"stars.jpg"}
