"""Audits with a first pass and of arrays, and a run of `literature`, go on with the commands by which a release made them."""

import json
import shutil

import pandas as pd
import pytest

import vidmem
from museum.make import ARRAYS, FIRST_PASS, LITERATURE, MUSEUM, releases_in, unpack
from museum.test_folder_audits import READING, call

COMMANDS = {"first_pass": FIRST_PASS, "literature": LITERATURE, "arrays": ARRAYS}
EXHIBITS = [(kind, release) for kind in COMMANDS for release in releases_in(kind)]


@pytest.fixture
def folder(kind, release, weights, tmp_path):
    unpack(MUSEUM / f"{kind}/{release}.tar.xz", tmp_path)
    (tmp_path / "results/weights").symlink_to(weights)
    return tmp_path


@pytest.mark.parametrize(("kind", "release"), EXHIBITS)
def test_it_opens_and_its_command_reads_no_file_again(kind, folder, run):
    assert len(vidmem.load_results(folder / "results/samples").copies)
    planned = run(folder, *call(folder, *COMMANDS[kind], "-n", "--quiet", "host", "--forcerun", "find_sources")).text
    assert ("show_literature" if kind == "literature" else "write_report") in planned
    assert READING.findall(planned) == []


@pytest.mark.slow
@pytest.mark.parametrize(("kind", "release"), EXHIBITS)
def test_it_keeps_its_findings_and_passes_the_gate_on_another_processor(kind, folder, run):
    command, results = COMMANDS[kind], folder / "results/samples"
    before = vidmem.load_results(shutil.copytree(results, folder / "released"))
    run(folder, *call(folder, *command, "--forcerun", "find_sources"))
    if kind == "literature":
        released, now = (pd.read_csv(path / "literature.csv").drop(columns="version") for path in (before.path, results))
        pd.testing.assert_frame_equal(now[list(released)], released, atol=0.01)
    before.verdict["provenance"]["corpus_sha256"] = "0" * 64
    (folder / "released.json").write_text(json.dumps(before.verdict))
    run(folder, *call(folder, "gate", "released.json", *command[command.index("--cores") :]))
    note = pd.read_csv(results / "gate.csv")["note"][0]
    assert ("cannot be verified" in note) == (kind == "literature")
    assert ("recognized by the hashes of its files" in note) == (kind == "first_pass")
    after = vidmem.load_results(results)
    assert after.verdict["provenance"]["corpus"]["has_all_files"]
    kept = ["generated_file", "training_file", "score", "verified", *(["versions"] if kind == "arrays" else [])]
    pd.testing.assert_frame_equal(after.memorized[kept], before.memorized[kept], atol=0.01)
