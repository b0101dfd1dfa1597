"""Folders and files may have any name: the audit runs to its page, and its tables keep their rows."""

import contextlib

import pytest

import vidmem
from command_calls import snakemake_call
from hostile_names import FOLDERS
from printed_tables import with_printed_tables
from trainer_folders import fill, view
from vidmem._report.exhibits.undrawn import is_drawn

TRAINING, FILE = "{clips} <all>", "x\r=1+1.png"
SMALL = ["--cores", "2", "--config", "descriptors={preset: sscd-128}"]


@pytest.fixture
def call(weights, tmp_path):
    fill(tmp_path, {f"{TRAINING}/{FILE}": view(0, 96, 96), f"{TRAINING}/b.png": view(1, 96, 96)})
    fill(tmp_path, {f"{name}/{FILE}": view(0, 80, 80) for name in FOLDERS})
    (tmp_path / "results").mkdir()
    (tmp_path / "results/weights").symlink_to(weights)
    with contextlib.chdir(tmp_path):
        return snakemake_call(["audit", "--training", TRAINING, *(f"--generated={name}" for name in FOLDERS), *SMALL])


def test_the_audit_is_planned(call, run, tmp_path):
    assert "write_report" in run(tmp_path, *call, "-n").text


@pytest.mark.slow
def test_every_copy_is_named_by_its_file(call, run, tmp_path):
    run(tmp_path, *call)
    (verdict,) = tmp_path.glob("results/*/verdict.json")
    result = vidmem.load_results(with_printed_tables(verdict.parent))
    assert result.copies[["generated_file", "training_file"]].to_numpy().tolist() == [[FILE, FILE]] * len(FOLDERS)
    assert "out &lt;sks&gt;" in (result.path / "report.html").read_text()
    assert {*map(is_drawn, result.path.glob("figures/*.png"))} == {True}
    for table in (*result.path.glob("tables/*.md"), *result.path.glob("tables/*.tex"), result.path / "statement.md"):
        assert b"\r" not in table.read_bytes(), table
    assert "Nothing to be done" in run(tmp_path, *call).text
