"""The records of the metrics, and the rules that travel with them."""

from dataclasses import replace
from functools import partial

import numpy as np
import pytest
import yaml

from vidmem._base.cache import Cache, Entry, using
from vidmem._base.statistics import IntervalRule, auc_interval, share_interval
from vidmem._config.completion import complete_config
from vidmem._config.schema import load_schema
from vidmem._metrics.flow_encoder import FlowEncoder, encoder_key
from vidmem._metrics.motion_comparison import variants_of
from vidmem._metrics.motion_rule import MotionRule
from vidmem._metrics.registry import METRICS, Metric, metric_names, metric_of, metrics_of, register_metric, searched_metrics
from vidmem._video_paper.method.content import FrameMatch, gsscd, gsscd_of_pairs
from vidmem._video_paper.method.motion import best_window, ofs_k
from vidmem._workflow.registries import registered_names
from vidmem.errors import VidmemError


def unit(vectors):
    return vectors / np.linalg.norm(vectors, axis=-1, keepdims=True)


def record(**changes):
    fields = {"name": "toy", "kind": "content", "pair": lambda first, second: FrameMatch(0.0, 0, 0), "search": "pairs"}
    return Metric(**(fields | {"label": "TOY"} | changes))


@pytest.fixture
def registry():
    """Leaves the registry as it was found."""
    known = dict(METRICS)
    yield
    METRICS.clear()
    METRICS.update(known)


def test_a_metric_that_is_registered_is_known_everywhere(registry):
    assert "toy" not in registered_names()["content_metrics"]
    register_metric(record())
    assert registered_names()["content_metrics"] == ["gsscd", "vsscd", "toy"]
    assert registered_names()["motion_metrics"] == ["ofs_k", "wofs_k", "cofs"]
    assert metric_names() == ["gsscd", "vsscd", "toy", "ofs_k", "wofs_k", "cofs", "gsscd_region"]  # by kind, content first
    assert [metric.name for metric in searched_metrics("content", "toy")] == ["gsscd", "toy"]
    assert [metric.name for metric in searched_metrics("content", "gsscd")] == ["gsscd"]
    assert metric_of("toy") is metrics_of("content")[-1]


@pytest.mark.parametrize("name", ["cofs", "twin"])
def test_the_record_of_cofs_decides_and_not_its_name(root, registry, name):
    register_metric(replace(metric_of("cofs"), name="twin"))
    variants = variants_of({"metric": name, "cosine": "field", "pairing": "max"})
    assert variants == {"ofs_k": "field max", "wofs_k": "whitened max", name: "compensated max"}
    config, both = yaml.safe_load((root / "config.yaml").read_text()), {"metric": "wofs_k", "filter": {"sides": "both"}}
    schema = load_schema(root / "rules/schemas/config.schema.yaml", registered_names())
    assert complete_config(config | {"motion": both}, schema)["motion"]["filter"]["sides"] == "both"
    with pytest.raises(VidmemError, match=f"either, query or reference with motion.metric: {name}"):
        complete_config(config | {"motion": both | {"metric": name}}, schema)


@pytest.mark.parametrize(("vectors", "message"), [(np.zeros(3), "one vector for each"), (np.full((3, 4), np.nan), "finite")])
def test_an_encoder_that_gives_no_vectors_is_named(vectors, message):
    rule = record(kind="motion", encoder=FlowEncoder("mine", lambda flows: vectors)).rule_from(MotionRule())
    with pytest.raises(VidmemError, match=f"(?s){message}.*flow encoder mine"):
        rule.fields(np.zeros((3, 2, 4, 4)))


def test_the_cache_keeps_nothing_that_code_outside_the_library_aligned(tmp_path):
    ours = metric_of("cofs").encoder
    edited = replace(ours, aligner=replace(ours.aligner, align=lambda *given: []))
    with using(Cache(tmp_path)):
        assert Entry(partial(encoder_key, ours)).key is not None
        assert Entry(partial(encoder_key, edited)).key is None


def test_records_that_cannot_be(registry):
    register_metric(record())
    with pytest.raises(VidmemError, match="new name"):
        register_metric(record())
    with pytest.raises(VidmemError, match="kind one of"):
        record(kind="sound")
    for name in ("toy_own", "toy_unfiltered"):
        with pytest.raises(VidmemError, match="without the endings"):
            record(name=name)
    with pytest.raises(VidmemError, match="(?s)a metric of gsscd, vsscd.*ssim"):
        metric_of("ssim")


def test_many_pairs_at_once_have_the_scores_of_each(stream):
    clips = [unit(stream.normal(size=(count, 6))) for count in (3, 1, 5, 2)]
    first, second = np.array([0, 2, 3, 1]), np.array([1, 0, 2, 1])
    expected = [gsscd(clips[one], clips[other]).score for one, other in zip(first, second)]
    assert gsscd_of_pairs(clips, first, second).tolist() == pytest.approx(expected)


def test_the_pair_function_of_motion_gives_the_windows_of_ofs(stream):
    first, second = stream.normal(size=(2, 5, 2, 4, 4))
    for rule in (MotionRule(), MotionRule(2, "pixel", "aligned")):
        scores = metric_of("ofs_k").pair(first, second, rule)
        assert scores.shape == (5 - rule.k + 1,) * 2
        assert best_window(scores, rule.pairing) == ofs_k(first, second, rule.k, rule.cosine, rule.pairing)


@pytest.mark.parametrize("wrong", [{"k": 0}, {"cosine": "angle"}, {"pairing": "best"}])
def test_a_motion_rule_names_what_it_cannot_be(wrong):
    with pytest.raises(VidmemError, match=next(iter(wrong))):
        MotionRule(**wrong)


def test_an_interval_rule_gives_its_settings_on(stream):
    rule = IntervalRule(0.8, "exact", 50)
    assert rule.share(3, 10) == share_interval(3, 10, 0.8, "exact")
    sides = stream.normal(1, size=30), stream.normal(size=40), np.arange(30), np.arange(40) // 2
    assert rule.auc(*sides, 4) == auc_interval(*sides, seed=4, draws=50, level=0.8)
