"""Every shipped configuration gets one figure for each rule without its data, and each assumption has a key."""

import pytest
import yaml

from vidmem._base.spans import Span
from vidmem._config.completion import complete_config
from vidmem._inputs.setup import counting
from vidmem._invmm.planning.cost import inversion_calls
from vidmem._models.families.records import family_pipelines, official_call
from vidmem._workflow.estimate.cost import estimate_audit
from vidmem._workflow.estimate.output import estimate_record, estimate_text
from vidmem._workflow.estimate.sizes import size_audit
from vidmem._workflow.sizing.sharding import shard_audit
from vidmem._workflow.sizing.table import cost_table
from workflow_helpers import ROOT

WEBVID = "webvid-laion"


@pytest.fixture
def shipped(schema, tmp_path, monkeypatch):
    """A shipped configuration with some keys of `estimate` replaced, in a folder without data."""
    (tmp_path / "configs").mkdir()
    monkeypatch.chdir(tmp_path / "configs")

    def load(name, **keys):
        stated = yaml.safe_load((ROOT / f"configs/{name}.yaml").read_text(encoding="utf-8"))
        stated["estimate"] = stated.get("estimate", {}) | keys
        config = complete_config(stated, schema, family_pipelines(), official_call)
        shard_audit(config, stated)
        return config

    return load


def priced(config, results, rule):
    return estimate_audit(config, {rule: 1}, {}, results, with_downloads=False).costs[0]


@pytest.mark.parametrize("name", sorted(path.stem for path in ROOT.glob("configs/*.yaml")))
def test_no_figure_is_a_range(shipped, tmp_path, name):
    jobs = dict.fromkeys(cost_table()["rules"], 1)
    estimate = estimate_audit(shipped(name), jobs, jobs, tmp_path, with_downloads=False)
    record = estimate_record(estimate)
    spans = [record["cpu_seconds"], record["gpu_seconds"], *record["storage_bytes"].values()]
    spans += [rule["seconds"] for rule in record["rules"]] + [one["evaluations"] for one in record["network_evaluations"]]
    assert all(span["low"] == span["high"] is not None for span in spans)
    assert "estimate.heldout." in estimate_text(estimate)


def test_decoding_is_cpu_work_at_the_size_of_the_videos(shipped, tmp_path):
    usual = priced(shipped("paper-video"), tmp_path, "read_videos")
    large = priced(shipped("paper-video", video_size={WEBVID: [720, 1280]}), tmp_path, "read_videos")
    assert usual.work.startswith(f"{10.7e6 * 18 * 30 * 596 * 336 / 1e6:.3g} megapixels")
    assert usual.gpu_s == pytest.approx(large.gpu_s)
    assert large.cpu_s > 3 * usual.cpu_s
    assert usual.gpu_s < usual.seconds.high < usual.gpu_s + usual.cpu_s


def test_a_stated_rate_replaces_the_assumed_one_and_finished_jobs_replace_both(shipped, tmp_path):
    config = shipped("paper-video", gpu={"flows_per_s": 50}, seconds={"ramvid": 2.0})
    del config["motion"]["search"]
    assert priced(config, tmp_path, "flow_videos").gpu_s == pytest.approx(10.7e6 * (18 * 8 - 1) / 50, rel=0.01)
    assert priced(config, tmp_path, "generate_clips").gpu_s > 1000 * 250 * 2.0
    folder = tmp_path / "paper-video/work/benchmarks/flow_videos"
    folder.mkdir(parents=True)
    (folder / f"corpus-{WEBVID}.7.tsv").write_text("s\n90000\n")
    assert priced(config, tmp_path, "flow_videos").seconds.high == pytest.approx(90000 * config["shards"], rel=0.01)


def test_the_papers_pairs_need_at_most_100_gpu_hours_of_raft_and_no_scan(shipped, tmp_path):
    config = shipped("paper-video")
    of_own_videos_s = 4 * 500 * (18 * 8 - 1) / 100
    assert of_own_videos_s < priced(config, tmp_path, "flow_videos").gpu_s <= 100 * 3600
    assert size_audit(config).model.subjects("scan_motion") == []


def test_only_the_stated_items_are_held_out(shipped, tmp_path):
    config = shipped("paper-video", heldout={WEBVID: 70})
    assert priced(config, tmp_path, "search_negatives").work == f"{70 + 2 * config['calibration']['negatives']:,} clips"


def test_only_the_chosen_images_are_inverted_but_all_are_read(shipped, tmp_path):
    config = shipped("paper-image")
    estimate = estimate_audit(config, {"read_corpus": 1}, {}, tmp_path, with_downloads=False)
    (calls,) = (one.amount for one in estimate.calls if (one.rule, one.name) == ("invert_images", "ddpm-cifar10"))
    bounds = inversion_calls(config["inversions"]["ddpm-cifar10"], Span.of(200 + 200))  # training and held-out images
    assert calls == Span.of((bounds.low + bounds.high) / 2)
    assert len(size_audit(config).model.subjects("read_corpus")) == len(config["corpora"])


def test_a_long_list_is_not_listed(shipped, tmp_path, monkeypatch):
    path = tmp_path / "data/openvid/data/train/OpenVid-1M.csv"
    path.parent.mkdir(parents=True)
    path.write_text("video,caption\n" + "".join(f"{number:06}.mp4,a ball\n" for number in range(150_000)))
    monkeypatch.delattr(counting, "listed_items")
    sized = size_audit(shipped("video-dit"))
    assert sized.work.corpora["openvid"].clips().high == pytest.approx(150_000, rel=0.01)
    assert sized.unknown == []
