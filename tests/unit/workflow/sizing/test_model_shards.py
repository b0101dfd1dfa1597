"""The GPUs and the predicted time decide the shards of a new run, unless they are stated or stored."""

from pathlib import Path

import pytest

from sized_audits import films, paper_audit, sized
from vidmem._config.executor import submits_jobs
from vidmem._workflow.sizing.costs import CostModel
from vidmem._workflow.sizing.gpus import NO_GPUS, Gpus
from vidmem._workflow.sizing.model_shards import idle_gpu_notices
from vidmem._workflow.sizing.requests import DAY_MINUTES, Requests
from vidmem._workflow.sizing.sharding import keep_sharding


@pytest.fixture(autouse=True)
def _empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def generating(hours, samples=2000, **keys):
    stated = films(1000, **keys)
    stated["models"]["mine"] |= {"unconditional": samples, "steps": 50}
    stated["estimate"]["seconds"] = {"mine": hours * 3600 / samples / 50}
    return stated


@pytest.mark.parametrize(("hours", "gpus", "shards"), [
    (36, NO_GPUS, 2), (36, Gpus(1), 2), (0.01, Gpus(4), 2), (0.5, Gpus(4), 4), (36, Gpus(4), 16), (36, Gpus(3), 18),
    (36, Gpus(0, on_cluster=True), 16), (35, Gpus(1, on_cluster=True), 9), (36, Gpus(32, on_cluster=True), 32),
])  # fmt: skip
def test_generation_is_cut_by_gpus_and_time(hours, gpus, shards):
    assert len(sized(generating(hours), available=gpus).sample_shards) == shards


def test_no_job_on_a_cluster_asks_for_a_day():
    audit = sized(generating(700), available=Gpus(4, on_cluster=True))
    assert Requests(CostModel(audit)).of_job("generate_clips", {"model": "mine"}, attempt=2).runtime < DAY_MINUTES


def test_few_prompts_get_few_shards():
    assert len(sized(generating(36, samples=3), available=Gpus(8)).sample_shards) == 5


def test_an_inversion_has_work_for_every_gpu():
    inversion = {"corpus": "films", "pipeline": "StableDiffusionPipeline", "path": "absent", "preset": "general"}
    inversion |= {"size": [256, 256], "images_each": 20}
    shards = len(sized(generating(0.01, inversions={"inverted": inversion}), available=Gpus(8)).sample_shards)
    assert shards % 8 == 0


@pytest.mark.parametrize("key", ["shards", "sample_shards"])
def test_a_stated_number_wins(key):
    assert len(sized(generating(36, **{key: 3}), available=Gpus(4)).sample_shards) == 3


@pytest.mark.parametrize(
    ("hours", "keys", "is_told"), [(36, {"shards": 2}, True), (36, {}, False), (0.01, {"shards": 2}, False)]
)
def test_shards_that_leave_gpus_idle_are_named(hours, keys, is_told):
    notices = idle_gpu_notices(sized(generating(hours, **keys), available=Gpus(4)), Gpus(4))
    assert [("2 of 4 GPUs" in line, "sample_shards: 16" in line) for line in notices] == [(True, True)] * is_told


@pytest.mark.parametrize("keys", [{}, {"shards": 1}], ids=["configuration", "command"])
@pytest.mark.parametrize(("first", "later"), [(Gpus(4), NO_GPUS), (NO_GPUS, Gpus(4)), (Gpus(4), Gpus(3))])
def test_a_run_that_has_begun_keeps_its_shards(keys, first, later):
    stated = generating(36, flow={"estimator": "raft-large"}, **keys)
    begun = sized(stated, available=first, is_minimum=bool(keys))
    keep_sharding(begun.config)
    Path("results/sized/work/data/corpus-films/parts").mkdir(parents=True)
    resumed = sized(stated, available=later, is_minimum=bool(keys))
    assert (resumed.shards, resumed.sample_shards) == (begun.shards, begun.sample_shards)


def test_jobs_that_mostly_scan_a_large_corpus_hold_no_gpu():
    costs = CostModel(paper_audit())
    assert costs.holds_gpu("read_videos")
    assert not any(map(costs.holds_gpu, ("search_negatives", "search_controls", "calibrate_videos")))


def test_a_job_gets_cores_so_that_its_gpu_does_not_wait_for_decoding():
    audit = sized(films(10_000, descriptors={"preset": "sscd-288-gpu"}))
    assert CostModel(audit).threads("read_videos", {"corpus": "films"}) == 16


@pytest.mark.parametrize(("words", "is_cluster"), [
    ("--cores 8 --jobs 4", False), ("--profile here", False), ("--profile=there", True), ("--workflow-profile slurm", True),
])  # fmt: skip
def test_a_cluster_is_known_from_the_command_line(words, is_cluster):
    for name, text in {"here": "jobs: 4", "there": "jobs: 4\nexecutor: 'cluster-generic'"}.items():
        Path(name).mkdir()
        Path(name, "config.v8+.yaml").write_text(text)
    assert submits_jobs(words.split()) == is_cluster
