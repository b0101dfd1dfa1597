"""A released audit with motion only in pairs keeps its samples with their flow, and gives the same pairs and tables."""

import shutil

import pandas as pd
import pytest

from museum.make import MUSEUM, releases_in, unpack
from museum.test_audits import CALL, planned
from museum.test_parts import KEPT
from vidmem._config.audit import PAIRED


@pytest.fixture(params=releases_in("pairs"))
def folder(request, project):
    folder = project()
    unpack(MUSEUM / f"pairs/{request.param}.tar.xz", folder)
    return folder


def test_no_long_job_runs_again(folder, run):
    """The real videos in pairs follow from the search and the verifier, so they and their flow are made anew."""
    rules = {rule for rule, output in planned(run, folder) if "/controls-" not in output and f"/{PAIRED}" not in output}
    assert "show_paper" in rules
    assert rules & KEPT == set()


@pytest.mark.slow
def test_its_pairs_and_tables_come_out_the_same_and_it_passes_the_gate(folder, run):
    results = folder / "results/museum"
    released = shutil.copytree(results, folder / "released")
    again = ("--forcerun", "choose_pairs", "list_paired_videos")
    run(folder, "--cores", "2", *CALL, "--config", "against=released/verdict.json", *again, "--", "paper", "gate")
    assert pd.read_csv(results / "gate.csv")["passes"].all()
    for name in ("generated-modelscope", "corpus-webvid"):
        before, now = (pd.read_parquet(path / f"pairs/{name}.parquet") for path in (released, results))
        pd.testing.assert_frame_equal(now[list(before)], before, atol=1e-4)
    for name in ("table1", "table2", "table3", "pairs"):
        before, now = (pd.read_csv(path / f"paper/{name}.csv") for path in (released, results))
        assert len(before) > 0
        pd.testing.assert_frame_equal(now[list(before)], before, atol=1e-4)
