"""An audit by checkpoints and sources that a release made goes on with the same command, and keeps its answers."""

import shutil

import pandas as pd
import pytest

import vidmem
from museum.make import CHECKPOINTS, MUSEUM, releases_in, unpack
from museum.test_folder_audits import READING, call


@pytest.fixture(params=releases_in("checkpoints"))
def folder(request, weights, tmp_path):
    unpack(MUSEUM / f"checkpoints/{request.param}.tar.xz", tmp_path)
    (tmp_path / "results/weights").symlink_to(weights)
    return tmp_path


def test_its_command_reads_no_file_again(folder, run):
    planned = run(folder, *call(folder, *CHECKPOINTS, "-n", "--quiet", "host")).text
    assert "write_report" in planned
    assert READING.findall(planned) == []


@pytest.mark.slow
def test_it_keeps_its_steps_and_sources_and_passes_the_gate(folder, run):
    before = vidmem.load_results(shutil.copytree(folder / "results/samples", folder / "released"))
    assert before.checkpoints["copies"].tolist() == [0, 0, 2]
    run(folder, *call(folder, *CHECKPOINTS, "--forcerun", "search_videos"))
    after = vidmem.load_results(folder / "results/samples")
    pd.testing.assert_frame_equal(after.checkpoints[list(before.checkpoints)], before.checkpoints, atol=0.01)
    kept = ["generated_file", "training_file", "training_source", "score", "verified"]
    pd.testing.assert_frame_equal(after.memorized[kept], before.memorized[kept], atol=0.01)
    run(folder, *call(folder, "gate", "released/verdict.json", *CHECKPOINTS[CHECKPOINTS.index("--cores") :]))
    assert pd.read_csv(after.path / "gate.csv")["passes"].all()
