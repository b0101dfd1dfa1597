"""benchmarks/rehearse.py: its projection on known costs, and a tiny rehearsal that takes the paths of a large corpus."""

import sys

import numpy as np
import pandas as pd
import pytest
from synthetic_corpus import SyntheticCorpus, load_spectrum

from rehearsal import corpus, login, planted, report, threads
from rehearsal.features import in_cluster
from rehearsal.projection import Target, fit_models, load_measurements, split_of
from rehearsal.runs import DESIGN, Run
from rehearse import estimate, rehearse

WEBVID = Target(clips=10_000_000, shard_clips=10_000, block_clips=300_000)


def model_of(split, costs):
    """The model of a rule whose job has the measurements `costs(run)`."""
    job = {"rule": "rule", "role": "", "split": split, "scans": []}
    job |= dict.fromkeys(["import_s", "pixels_s", "rest_s", "scan_s", "memory_mb", "tables_mb"], 0.0)
    return fit_models(pd.DataFrame([job | {"run": run.name} | costs(run) for run in DESIGN]), DESIGN)["rule", ""]


def scan_seconds(clips, share):
    return 18 * clips * (2e-6 + 1e-8 * 8000 * share)


@pytest.mark.parametrize("split", ["queries", "corpus"])
def test_a_search_is_projected_to_its_part_of_the_queries_or_of_the_corpus(split):
    def costs(run):
        clips = run.clips / (2 if split == "corpus" else 1) / (18 if run.is_thin else 1)
        seconds = scan_seconds(clips, run.query_share)
        scans = [("content", 8000 * run.query_share, 18 * clips, seconds)]
        return {"scans": scans, "scan_s": seconds, "pixels_s": 900 * run.query_share, "rest_s": 2 + 1e-4 * clips}

    cost = model_of(split, costs).cost(WEBVID._replace(pieces=16))
    clips, share = (1e7, 1 / 16) if split == "queries" else (1e7 / 16, 1)
    assert cost.scan_s == pytest.approx(scan_seconds(clips, share))
    assert cost.serial_s == pytest.approx(2 + 900 * share + 1e-4 * clips)


def test_a_job_that_holds_the_table_and_compares_all_pairs_is_projected_so():
    model = model_of("queries", lambda run: {"memory_mb": 200 + 0.0016 * run.clips, "rest_s": 1e-9 * run.clips**2})
    assert model.growth() == pytest.approx(2)
    assert model.cost(WEBVID) == pytest.approx((0, 1e5, 16_200), rel=0.01)


def test_a_tile_grows_with_the_square_of_its_block():
    model = model_of("tile", lambda run: {"rest_s": 1e-8 * run.block_clips**2})
    assert 900 <= model.cost(WEBVID).serial_s <= 920


def test_an_unknown_way_of_sharding_is_refused():
    with pytest.raises(ValueError, match="stripe"):
        split_of("new_rule", {"corpus": "webvid", "stripe": "0"})


@pytest.mark.parametrize("cluster", range(1, 6))
def test_a_cluster_has_its_stated_similarity(cluster):
    videos = SyntheticCorpus(load_spectrum(), 4).group(0)[:100]
    members = np.array([in_cluster(video, cluster) for video in videos], np.float32)
    assert (members[:50] * members[50:]).sum(axis=2).mean() == pytest.approx(corpus.similarity_of(cluster), abs=0.01)


def test_split_clusters_and_joined_clips_are_counted():
    found = pd.Series({0: "upload", 8: "upload", 100: "a", 101: "a", 150: "a", 160: "b", 200: "c", 201: "d"})
    assert planted.count_clusters(found) == {"planted": 2, "whole": 1, "others": 2, "joined": 1}


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="the meter reads /proc")
def test_a_tiny_rehearsal_runs_every_rule_of_the_paper_and_finds_what_was_planted(tmp_path, weights):
    (tmp_path / "weights").symlink_to(weights)
    run = Run("base", 600, 0.001, shards=2, side=32)
    rehearse(run, tmp_path)
    assert planted.found_copies(tmp_path / run.name) == {"planted": 2, "found": 2}
    clusters = planted.found_clusters(tmp_path / run.name)
    assert (clusters["planted"], clusters["whole"], clusters["joined"]) == (5, 5, 0)

    design = DESIGN._replace(base=run)
    measured = load_measurements(tmp_path, design)
    models = fit_models(measured, design)
    thread_mb = threads.thread_mb(tmp_path / run.name)
    plan = login.plan_of_paper(tmp_path / "plan")
    table = report.project_plan(plan, models, design, thread_mb)
    assert {"scan_motion", "search_controls", *report.CURATION} <= set(table["rule"])
    assert {"scan_motion", "search_videos", "search_negatives"} <= set(measured.loc[measured["scan_s"] > 0, "rule"])
    assert all(check.value > 0 for check in report.check_projection(table))
    estimated = report.compare_predictions(measured, models, run, estimate(run, tmp_path)).set_index("rule")["estimated_s"]
    assert 0 < estimated["make_controls"] < estimated["write_report"]  # it makes no camera moves

    del models["link_clips", ""]
    with pytest.raises(ValueError, match="link_clips"):
        report.project_plan(plan, models, design, thread_mb)
