"""Estimates against numbers counted by hand; what cannot be counted is said to be unknown."""

import math
import re
from dataclasses import replace

import pandas as pd
import pytest
import yaml

from estimate_cases import UNKNOWN, changed
from output_layouts import check_keys
from vidmem._base.quantities import duration
from vidmem._base.spans import Span
from vidmem._base.store import save_array, save_json
from vidmem._config.completion import complete_config
from vidmem._records.outputs.tools import ESTIMATE
from vidmem._weights.of_run import file_of
from vidmem._workflow.estimate.cost import Cost, Estimate, estimate_audit
from vidmem._workflow.estimate.downloads import download_rows
from vidmem._workflow.estimate.dry_run import parse_job_stats
from vidmem._workflow.estimate.output import estimate_record, estimate_text, hours_of
from vidmem._workflow.estimate.sizes import size_audit
from vidmem._workflow.estimate.storage import index_bytes, storage_rows
from vidmem._workflow.estimate.workload import count_workload


def test_storage_is_counted_by_hand(tiny):
    rows = storage_rows(tiny, count_workload(tiny))
    frames, pairs = Span(20 + 48 + 6, 20 + 66 + 48 + 6), Span(15 + 40 + 5, 15 + 55 + 40 + 5)
    assert rows["frames"] == Span(20 * 32 * 16 * 3, (20 + 66) * 32 * 16 * 3)
    assert rows["generated clips"] == Span.of(9 * 6 * 32 * 16 * 3)
    assert rows["descriptors"] == Span((20 + 48 + 6) * 1024, frames.high * 1024)
    assert rows["flows"] == Span(pairs.low * 4 * (16**2 + 16**2), pairs.high * 4 * (16**2 + 16**2))
    assert rows["content index"] == Span.of((2 * 6 + 2) * 2056)
    assert rows["motion index"] == Span(0, 2 * 3 * (3 * 2 * 16 * 16 * 4 + 8))  # two members, three windows of three pairs
    for corpus in tiny["corpora"].values():
        corpus["keep_frames"] = False
    assert storage_rows(tiny, count_workload(tiny))["frames"] == Span(0, 66 * 32 * 16 * 3)  # the controls'


def test_a_corpus_that_is_not_here_is_unknown_or_as_large_as_expected(tiny, schema):
    away = {"own": {"frames": 6, "size": [32, 16], "sources": [{"name": "clips", "kind": "folder", "path": "nowhere"}]}}
    config = changed(tiny, schema, corpora=away)
    work = count_workload(config)
    assert (work.corpora["own"].clips(), work.prompts["net"]) == (UNKNOWN, UNKNOWN)
    (line,) = size_audit(config).unknown
    assert "estimate.clips.own" in line
    assert "nowhere" in line
    told = count_workload(changed(config, schema, estimate={"clips": {"own": 1000}}))
    assert told.sets[0].clips == Span.of(1000)
    assert told.sets[0].frames == Span.of(6000)
    assert told.sets[0].pairs == Span.of(5000)
    assert told.prompts["net"] == Span.of(1000)


def test_rules_hold_a_gpu_if_their_networks_use_one(tiny, schema, tmp_path):
    def holding_a_gpu(**keys):
        config = changed(tiny, schema, device="cuda", **keys)
        jobs = dict.fromkeys(("generate_clips", "describe_frames", "compute_flow"), 1)
        return {cost.rule for cost in estimate_audit(config, jobs, jobs, tmp_path, with_downloads=False).costs if cost.gpu}

    assert holding_a_gpu() == {"generate_clips"}
    in_torch = holding_a_gpu(descriptors={"preset": "sscd-mixup-288"}, flow={"estimator": "raft-large"})
    assert in_torch == {"generate_clips", "describe_frames", "compute_flow"}


def test_a_stated_rate_prices_each_evaluation_and_the_target_costs_nothing(tiny, schema, tmp_path):
    def priced(seconds):
        config = changed(tiny, schema, estimate={"seconds": {"net": seconds}})
        return estimate_audit(config, {"all": 1, "generate_clips": 2}, {}, tmp_path, with_downloads=False).costs

    (target, fast), (_, slow) = priced(1.0), priced(3.0)
    evaluations = 4 * 2 * 10 * 2  # prompts, samples, steps and passes
    assert slow.seconds.high - fast.seconds.high == pytest.approx(2.0 * evaluations)
    assert target.seconds == Span.of(0)


def test_job_stats_of_the_last_table_count():
    table = "Job stats:\njob   count\n---  -------\n{}total   9\n"
    text = table.format("old   1\n") + "noise\n" + table.format("all   1\ndescribe_frames   12\n")
    assert parse_job_stats(text) == {"all": 1, "describe_frames": 12}
    assert parse_job_stats("Nothing to be done (all requested files are present and up to date).") == {}


@pytest.mark.parametrize(
    ("factory", "width", "bytes_each"),
    [("Flat", 512, 2056), ("IVF1024,Flat", 512, 2056), ("IVF1024,PQ64", 512, 72), ("PQ32x4", 512, 24), ("SQfp16", 512, 1032),
     ("IVF16,SQ8", 512, 520), ("OPQ64_448,IVF65536_HNSW32,PQ64x8", 512, 72)],
)  # fmt: skip
def test_bytes_of_an_index(factory, width, bytes_each):
    assert index_bytes(factory, width) == Span.of(bytes_each)


def test_bytes_of_an_unknown_index_have_bounds():
    assert index_bytes("HNSW32", 512) == Span(0, 2056)


def test_downloads_are_told_with_what_is_here(tiny, tmp_path):
    rows = {row["what"]: row for row in download_rows(tiny, tmp_path)}
    assert rows["sscd_int8"]["from"].endswith("/sscd_disc_mixup.torchscript.pt")
    assert rows["sscd_int8"]["bytes"] > 0
    assert rows["./net"] == {"what": "./net", "from": "no such folder", "bytes": None}
    (tmp_path / "weights").mkdir()
    save_array(tmp_path / "weights/x.npy", pd.Series([1]).to_numpy())
    (tmp_path / "weights/x.npy").rename(file_of(tiny, "sscd_int8", tmp_path))
    assert {row["what"]: row["bytes"] for row in download_rows(tiny, tmp_path)}["sscd_int8"] == 0
    pin = {"repository": "some/never-fetched", "revision": "a" * 40, "fetch": [], "path": "data"}
    next(iter(tiny["corpora"].values()))["sources"][0] |= pin
    assert download_rows(tiny, tmp_path)[-1] == {"what": pin["repository"], "from": "data set of the hub", "bytes": None}


def test_downloads_name_what_a_model_is_converted_from_and_its_parts_elsewhere(tiny, schema, tmp_path):
    checkpoint = {"layout": "lavie", "file": "./lavie_base.pt", "base": "CompVis/stable-diffusion-v1-4"}
    net = {key: value for key, value in tiny["models"]["net"].items() if key != "path"}
    lavie = net | {"pipeline": "LaViePipeline", "checkpoint": checkpoint}
    parts = {"motion_adapter": {"path": "some/motion-adapter", "revision": "a" * 40}}
    animated = tiny["models"]["net"] | {"pipeline": "AnimateDiffPipeline", "components": parts}
    models = {"net": tiny["models"]["net"], "lavie": lavie, "again": lavie, "moving": animated}
    rows = {row["what"]: row["from"] for row in download_rows(changed(tiny, schema, models=models), tmp_path)}
    expected = {
        "./net": "no such folder", "./pixels": "no such folder", "./lavie_base.pt": "no such file",
        "CompVis/stable-diffusion-v1-4": "hub repository", "some/motion-adapter": "hub repository",
    }  # fmt: skip
    assert expected.items() <= rows.items()
    assert not [what for what in rows if "converted" in what]


def test_the_text_and_the_record_say_the_same(tiny, tmp_path):
    jobs = {"all": 1, "describe_frames": 8, "generate_clips": 2, "search_content": 3}
    estimate = replace(estimate_audit(tiny, jobs, {"search_content": 3}, tmp_path), unknown=["a corpus"])
    text, record = estimate_text(estimate), estimate_record(estimate)
    check_keys(record, ESTIMATE)
    assert "all jobs" in text
    assert "140 frames" in text
    assert "a corpus" in text
    assert record["jobs"] == 14
    assert record["cpu_seconds"]["low"] == hours_of(estimate.costs, gpu=False).low > 0
    assert {rule["rule"]: rule["to_do"] for rule in record["rules"]}["search_content"] == 3
    save_json(tmp_path / "estimate.json", record)  # no bound is infinite there


def test_bounds_that_are_not_known_are_null():
    costs = [Cost("generate_clips", 1, 1, "", Span(9.0, math.inf), False, (), ())]
    assert estimate_record(Estimate("x", "cpu", costs, {}, [], [], []))["cpu_seconds"] == {"low": 9.0, "high": None}


def test_durations_are_short():
    assert duration(Span(59, 61)) == "59 s to 1 min"
    assert duration(Span(30, math.inf)) == "at least 30 s"


def test_the_default_audit_is_counted_as_it_was_run(root, schema):
    """Clips, frames, pairs and rows of the finished default audit."""
    config = complete_config(yaml.safe_load((root / "config.yaml").read_text()), schema)
    for source in config["corpora"]["default"]["sources"]:
        source["path"] = str(root / source["path"])
    config["detection"]["negatives"]["file"] = str(root / config["detection"]["negatives"]["file"])
    work = count_workload(config)
    sets = {one.name: one for one in work.sets}
    assert (sets["corpus-default"].clips, sets["corpus-default"].frames, sets["corpus-default"].pairs) == (
        Span.of(138), Span.of(922), Span.of(784),
    )  # fmt: skip
    assert sets["controls-default"].frames.high == (100 + 40 + 45 + 48) * 8
    assert sets["generated-reference-text"].frames == Span.of(1536)
    assert sets["mitigated-motion"].clips.high == 8  # which captions a limit leaves is not known before
    assert (work.prompts["reference-text"], work.negatives) == (Span.of(96), Span.of(240))
    assert storage_rows(config, work)["content index"] == Span.of(442 * 2056)


def test_what_takes_more_than_a_day_is_named():
    costs = [Cost("invert_images", 4, 4, "", Span(3600, 200_000), True, (), ()),
             Cost("generate_clips", 4, 4, "", Span(80_000, 86_000), True, (), ()),
             Cost("probe_model", 1, 0, "", Span(0, 200_000), True, (), ()),
             Cost("search_content", 1, 1, "", Span(0, math.inf), False, (), ("a",))]  # fmt: skip
    text = estimate_text(Estimate("mine", "cuda", costs, {}, [], [], []))
    assert re.findall("More than a day in all: .*", text) == ["More than a day in all: invert_images, 1 h to 56 h in 4 jobs"]


def test_an_adapter_in_the_working_folder_is_named_by_its_file(tiny, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "lora.safetensors").write_bytes(b"weights")
    tiny["models"]["net"]["adapters"] = [{"path": ".", "revision": None, "weight_name": "lora.safetensors"}]
    rows = {row["what"]: row["from"] for row in download_rows(tiny, tmp_path)}
    assert rows["lora.safetensors"] == "here"
    assert "." not in rows
