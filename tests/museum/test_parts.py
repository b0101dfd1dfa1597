"""A released audit of a part of a corpus keeps its prompts, samples, features and search by motion."""

import shutil

import pandas as pd
import pytest

import vidmem
from museum.make import MUSEUM, releases_in, unpack
from museum.test_audits import CALL, LONG, planned

KEPT = LONG | {"read_videos", "read_samples", "flow_videos", "cluster_corpus"}


@pytest.fixture(params=releases_in("parts"))
def folder(request, project):
    folder = project()
    unpack(MUSEUM / f"parts/{request.param}.tar.xz", folder)
    return folder


@pytest.mark.slow
def test_it_opens_and_no_long_job_runs_again(folder, run):
    model = vidmem.load_results(folder / "results/museum").verdict["models"]["modelscope"]
    assert model["coverage"]["part"]["share"] == model["training"]["n_compared"] / 16
    prompts = pd.read_parquet(folder / "results/museum/prompts/modelscope.parquet")
    clips = pd.read_parquet(folder / "results/museum/data/corpus-webvid/0.clips.parquet").set_index("clip_id")
    assert set(clips.loc[prompts["target"], "status"]) == {"ok", "missing"}
    rules = {rule for rule, output in planned(run, folder) if "/controls-" not in output}
    assert "write_report" in rules
    assert rules & KEPT == set()


@pytest.mark.slow
def test_it_goes_on_with_its_samples_and_passes_the_gate(folder, run):
    results = folder / "results/museum"
    released = shutil.copytree(results, folder / "released")
    run(folder, "--cores", "2", *CALL, "--config", "against=released/verdict.json", "--", "all", "gate")
    assert pd.read_csv(results / "gate.csv")["passes"].all()
    before, now = (vidmem.load_results(path).verdict["models"]["modelscope"] for path in (released, results))
    assert (now["prompts"], now["samples_sha256"]) == (before["prompts"], before["samples_sha256"])
    assert now["prompt_choice"] == {"rank": "curated"}
    assert "search" not in now["motion"]["definition"]
    tables = (pd.read_parquet(path / "scores/generated-modelscope.parquet") for path in (released, results))
    before, now = (table.set_index(["metric", "clip_id"]).loc[["gsscd", "ofs_k_unfiltered"]] for table in tables)
    pd.testing.assert_frame_equal(now[["match", "value"]], before[["match", "value"]], atol=1e-4)
