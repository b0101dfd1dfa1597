"""The rules of a large corpus give the results of a small one, and scan only in the jobs that are meant to."""

import contextlib

import pandas as pd
import pytest

from command_calls import snakemake_call
from long_videos import EDITS, seconds, write

pytestmark = pytest.mark.slow
FOLDERS = ["--training", "training", "--generated", "made", "--held-out", "held", "--cores", "2"]
FAST = ["shards=3", "sample_shards=2", "descriptors={preset: sscd-128}"]


@pytest.fixture(scope="module")
def results(run, weights, tmp_path_factory):
    folder = tmp_path_factory.mktemp("slices")
    (folder / "results").mkdir()
    (folder / "results/weights").symlink_to(weights)
    write(folder / "training/one.mp4", seconds("one", 9, 15))
    write(folder / "training/early.mp4", seconds("one", 0, 4))
    write(folder / "training/two.mp4", seconds("two", 0, 6))
    write(folder / "training/cut.mp4", seconds("two", 0, 2))
    write(folder / "held/other.mp4", seconds("other", 6, 9))
    write(folder / "held/another.mp4", seconds("other", 3, 6))
    write(folder / "made/mirrored.mp4", EDITS["mirrored"](seconds("one", 12.5, 14.5)))
    write(folder / "made/new.mp4", seconds("other", 0, 2))
    with contextlib.chdir(folder):
        for name, slices in (("small", 1), ("large", 2)):
            run(folder, *snakemake_call(["audit", *FOLDERS, "--name", name, "--config", *FAST, f"slices={slices}"]))
    return folder / "results"


@pytest.mark.parametrize(
    "pattern",
    [
        "work/findings.parquet",
        "work/data/*/sources.parquet",
        "work/scores/*.parquet",
        "work/matches/*/*.motion.parquet",
        "work/negatives-motion/*/*",
    ],
)
def test_slices_change_no_result(results, pattern):
    paths = sorted((results / "small").glob(pattern))
    assert paths
    for path in paths:
        sliced = results / "large" / path.relative_to(results / "small")
        pd.testing.assert_frame_equal(pd.read_parquet(sliced), pd.read_parquet(path), atol=1e-4, obj=path.name)


def test_only_the_slices_scan_motion_and_only_sharded_jobs_scan_for_rivals(results):
    logs = (results / "large/work/logs/jobs.log").read_text().split("==> ")

    def rules_with(words):
        return {log.split()[0].partition("/")[0] for log in logs if words in log}

    assert rules_with("scan motion:") == {"scan_motion"}
    assert rules_with("scan rivals:") == {"verify_matches", "search_negatives"}
    assert not rules_with("scan content:") & {"calibrate_videos", "decide.log", "write_content.log"}
