"""The cost model, the requests that follow from it, and the preflight of the jobs."""

from types import SimpleNamespace

import pytest

from sized_audits import films, paper_audit, sized
from vidmem._audit.pipeline.curation.pooling import PROPOSALS
from vidmem._inputs.video.keyframes import EVERY_S, FEWEST
from vidmem._metrics.registry import searched_metrics
from vidmem._workflow.preflight.job_needs import Site, job_needs
from vidmem._workflow.sizing import quantities
from vidmem._workflow.sizing.costs import CostModel
from vidmem._workflow.sizing.requests import Requests
from vidmem._workflow.sizing.table import cost_table, costs_of

WEBVID = {"corpus": "webvid-laion"}
GPUS = {"slurm_gpu_partition": "gpu"}
PARTITIONS = "cpu*|2-00:00:00|64000|32|(null)\nshort|30:00|64000|32|(null)\ngpu|infinite|256000|32|gpu:a100:4(S:0-1)\n"


def test_the_constants_are_those_of_the_library():
    assert (quantities.KEYFRAME_EVERY_S, quantities.FEWEST_SAMPLE_KEYFRAMES) == (EVERY_S, FEWEST)
    assert quantities.MOST_PROPOSALS == PROPOSALS
    for metric in ("ofs_k", "wofs_k", "cofs"):
        assert quantities.SEARCHED_MOTION_METRICS.get(metric, 2) == len(searched_metrics("motion", metric))


@pytest.mark.parametrize("coverage", ["whole", "windows"])
def test_every_row_gives_a_request_even_for_a_corpus_that_cannot_be_counted(coverage):
    requests = Requests(CostModel(sized(films(coverage=coverage))))
    wildcards = {"set": "generated-mine", "corpus": "films", "model": "mine", "inversion": "absent"}
    for rule in cost_table()["rules"].keys() - {"mitigate_clips"}:
        assert min(requests.of_job(rule, wildcards)) >= 1


def test_the_jobs_of_the_paper_are_predicted_to_fit_their_requests_and_an_ordinary_node():
    model = CostModel(paper_audit())
    requests = Requests(model)
    for rule in cost_table()["rules"]:
        for job in model.subjects(rule):
            cost = model.job(rule, job)
            request = requests.of_job(rule, job)
            assert cost.memory_mb <= min(8000, request.mem_mb), rule
            assert 3 * cost.cpu_s / request.threads + cost.gpu_s <= 60 * request.runtime, rule
            assert cost.cpu_s / request.threads <= 4 * 3600, rule


def test_the_work_of_a_rule_does_not_depend_on_its_shards():
    for shards in (1, 7):
        model = CostModel(sized(films(1000, shards=shards)))
        amounts = {term.quantity: term.amount for term in model.terms("read_videos")}
        assert (amounts["job"], amounts["keyframes * describe"]) == (shards, pytest.approx(18_000))


def test_images_are_not_counted_in_the_search_for_real_motion(tmp_path):
    (tmp_path / "mixed").mkdir()
    for number in range(40):
        (tmp_path / "mixed" / f"{number}.{'mp4' if number < 10 else 'png'}").write_bytes(b"not read")
    model = CostModel(sized(films(sources=[{"kind": "folder", "path": "mixed", "split": "member"}])))
    amounts = {term.quantity: term.amount for term in model.terms("search_real_motion")}
    assert amounts["video_share * queries"] == pytest.approx(10)


def test_a_request_follows_the_corpus_the_threads_the_attempt_and_the_profile():
    model = CostModel(paper_audit())
    request = Requests(model).of_job
    first = request("find_sources", WEBVID)
    assert request("find_sources", {"corpus": "ucf101"}) == (1, costs_of("find_sources").min_mb, 60)
    assert request("find_sources", WEBVID, threads=2).runtime > first.runtime
    assert request("find_sources", WEBVID, attempt=2) == (first.threads, 2 * first.mem_mb, 2 * first.runtime)
    assert Requests(model, {"mem_mb": 20_000, "runtime": 2000}).of_job("find_sources", WEBVID)[1:] == (20_000, 2000)
    assert Requests(model, {"runtime": 30}).of_job("write_thresholds", {}).runtime == 30


def test_a_request_includes_an_index():
    """190 million keyframes of 72 bytes."""
    audits = (paper_audit(search=search) for search in ({}, {"method": "index", "index": "IVF16384,PQ128x4"}))
    exact, indexed = (CostModel(audit).job("search_videos", {"set": "generated-lavie"}).memory_mb for audit in audits)
    assert indexed - exact == pytest.approx(13_900, rel=0.01)


@pytest.fixture
def sinfo(tmp_path, monkeypatch):
    """A sinfo that says what the test writes."""
    said = tmp_path / "said"
    said.write_text(PARTITIONS)
    (tmp_path / "sinfo").write_text(f'#!/bin/sh\n/bin/cat "{said}"\n')
    (tmp_path / "sinfo").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    return said


@pytest.mark.parametrize(
    ("site", "rule", "found"),
    [
        (Site("slurm", GPUS), "all rules", "predicted to fit"),
        (Site("slurm"), "generate_clips", "partition cpu has no GPU"),
        (Site("slurm", GPUS | {"slurm_partition": "cpus"}), "decide", "no partition cpus"),
        (Site("slurm", GPUS, {"scan_motion": {"slurm_partition": "short"}}), "scan_motion", "partition short grants 30"),
        (Site("slurm", GPUS, {"decide": {"threads": 64}}), "decide", "64 cores, and partition cpu grants 32"),
        (Site("slurm", GPUS, {"flow_videos": {"runtime": 10}}), "flow_videos", "minutes, and set-resources grants 10"),
        (Site("lsf", limits={"mem_mb": 1500}), "find_sources", "MB, and --resources grants 1,500"),
    ],
)
def test_the_preflight_names_a_rule_that_will_not_fit_a_cluster(sinfo, site, rule, found):
    scanning = paper_audit(motion={"search": "corpus"})
    (need,) = (need for need in job_needs(scanning.config, site) if rule in need.name.split(", "))
    assert found in need.found
    assert need.state == ("here" if rule == "all rules" else "missing")


def test_partitions_that_cannot_be_asked_are_not_taken_to_fit(sinfo):
    sinfo.write_text("")
    assert [(need.name, need.state) for need in job_needs(sized(films(10)).config, Site("slurm"))] == [
        ("partitions", "unknown")
    ]


def test_too_few_shards_do_not_fit_this_machine(monkeypatch):
    monkeypatch.setattr("psutil.virtual_memory", lambda: SimpleNamespace(total=16e9))
    assert [need.state for need in job_needs(sized(films(10**7)).config, Site())] == ["here"]
    shards, *rules = job_needs(sized(films(10**7, shards=2)).config, Site())
    assert "read_videos reads about 5,000,000 items" in shards.found
    assert "missing" in [need.state for need in rules if "read_videos" in need.name]
