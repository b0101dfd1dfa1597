"""A content metric is one record: a toy metric, registered here, goes through the stages of a finished smoke audit."""

import json
import shutil
from pathlib import Path

import numpy as np
import pandas as pd
import pytest

from exhibit_runs import run_of
from open_runs import run_in
from vidmem._audit.extract.clip_features import listed_features, reference_clips
from vidmem._audit.stages.calibrate import calibrate
from vidmem._audit.stages.score import score_clips, validate_metrics
from vidmem._audit.stages.search import search_content
from vidmem._audit.stages.thresholds import write_thresholds
from vidmem._config.completion import complete_config
from vidmem._config.schema import load_schema
from vidmem._report.exhibits.validation import make
from vidmem._run import paths
from vidmem._workflow.registries import registered_names
from vidmem.errors import VidmemError
from vidmem.extend import FrameMatch, Metric, register_metric, unregister
from workflow_helpers import smoke_config

SET, THRESHOLD = "generated-tiny-text", 0.4


def toy(first, second):
    """Cosine of the mean descriptors of two clips."""
    one, other = (np.asarray(side, np.float64).mean(0) for side in (first, second))
    return FrameMatch(float(one @ other / np.linalg.norm(one) / np.linalg.norm(other)), 0, 0)


TOY = Metric("toy", "content", toy, "pairs", "TOY")


def slow_toy(first, second):
    """The same from single frames: the mean of all products over the lengths of the mean descriptors."""
    first, second = (np.asarray(side, np.float64) for side in (first, second))
    products, sides = [[(a * b).sum() for b in second] for a in first], []
    for side in (first, second):
        sides.append(np.mean([[(a * b).sum() for b in side] for a in side]) ** 0.5)
    return np.mean(products) / sides[0] / sides[1]


@pytest.fixture(scope="module")
def registered():
    """The toy metric in the registry."""
    register_metric(TOY)
    yield
    unregister(TOY)


@pytest.fixture(scope="module")
def config(root, registered):
    """The configuration of the smoke audit with the toy metric."""
    given = smoke_config(root)
    given |= {"content": {"metric": "toy", "threshold": THRESHOLD}}
    return complete_config(given, load_schema(root / "rules/schemas/config.schema.yaml", registered_names()))


@pytest.fixture(scope="module")
def audit(smoke):
    return smoke[0] / "results/smoke"


def features(audit, name):
    return listed_features(audit / f"work/data/{name}/shards-content.json", "content")


@pytest.fixture(scope="module")
def opened(audit, config, tmp_path_factory):
    """A copy of the smoke audit, whose stages run again with the toy metric."""
    return run_in(shutil.copytree(audit, tmp_path_factory.mktemp("toy") / "smoke"), config)


@pytest.fixture(scope="module")
def matches(opened):
    search_content(opened, SET, 0)
    return opened.path(paths.MATCHES, set=SET, part=0, kind="content")


@pytest.fixture(scope="module")
def thresholds(opened):
    write_thresholds(opened)
    return opened.path(paths.THRESHOLDS)


@pytest.fixture(scope="module")
def calibrated(opened):
    """Scores of the calibration, and the thresholds that they support."""
    calibrate(opened, "tiny")
    thresholds = json.loads(opened.path(paths.CALIBRATED_THRESHOLDS, corpus="tiny").read_text())
    return pd.read_parquet(opened.path(paths.CALIBRATION_SCORES, corpus="tiny")), thresholds


def test_the_configuration_knows_the_metric_once_it_is_registered(root, config):
    assert config["content"]["metric"] == "toy"
    unregister(TOY)
    names = registered_names()
    register_metric(TOY)
    with pytest.raises(VidmemError, match="content.metric"):
        complete_config(config, load_schema(root / "rules/schemas/config.schema.yaml", names))


def test_the_search_finds_the_best_of_all_pairs(audit, matches):
    table = pd.read_parquet(matches)
    assert set(table["metric"]) == {"gsscd", "toy"}
    best = table[(table["metric"] == "toy") & (table["rank"] == 1)].set_index("query")
    queries, corpus = features(audit, SET), features(audit, "corpus-tiny")
    assert set(best.index) == set(queries.spans)
    for query, row in best.iterrows():
        scores = {name: slow_toy(queries.of(query), corpus.of(name)) for name in reference_clips(corpus)}
        assert row["score"] == pytest.approx(max(scores.values()), abs=1e-6)
        assert scores[row["reference"]] == pytest.approx(max(scores.values()), abs=1e-6)


def test_scores_carry_the_threshold_of_content(audit, opened, matches, thresholds):
    score_clips(opened, SET)
    scores, old = (pd.read_parquet(paths.SCORES.below(root, set=SET)) for root in (opened.audit.root, audit))
    queries, corpus = features(audit, SET), features(audit, "corpus-tiny")
    for name in ("toy", "toy_own"):
        own = scores[scores["metric"] == name]
        assert own["threshold"].eq(THRESHOLD).all()
        assert own["verdict"].tolist() == (own["value"] >= THRESHOLD).tolist()
        for row in own.itertuples():
            assert row.value == pytest.approx(slow_toy(queries.of(row.clip_id), corpus.of(row.match)), abs=1e-6)
    assert scores[scores["metric"] == "toy_own"]["match"].isin(queries.clips["target"]).all()
    assert len(scores[scores["metric"] == "toy"]) == len(queries.spans)
    columns = ["clip_id", "metric", "value", "match"]
    others = [table[~table["metric"].isin(["toy", "toy_own"])][columns].reset_index(drop=True) for table in (scores, old)]
    pd.testing.assert_frame_equal(*others)


def test_the_calibration_finds_copies_and_chooses_a_threshold(audit, calibrated):
    scores, thresholds = calibrated
    raw = scores[(scores["metric"] == "toy") & (scores["normalisation"] == "raw")]
    positive = raw[raw["kind"] == "positive"]
    corpus, controls = (features(audit, name) for name in ("corpus-tiny", "controls-tiny"))
    assert len(positive) == len(scores.query("metric == 'gsscd' and kind == 'positive' and normalisation == 'raw'"))
    found = positive[positive["value"] > -1]
    assert len(found) > len(positive) / 2
    for row in found.itertuples():
        others = [slow_toy(controls.of(row.clip_id), corpus.of(name)) for name in reference_clips(corpus)]
        assert row.value == pytest.approx(max(others), abs=1e-6)
    negative = raw[raw["kind"] != "positive"]["value"].dropna()
    assert found["value"].median() > negative.median()
    assert thresholds["toy"]["n_negative"] == len(negative)


def test_the_validation_judges_the_metric_by_its_pairs(audit, config, opened, thresholds):
    validate_metrics(opened, "tiny")
    scores = opened.path(paths.VALIDATION_SCORES, corpus="tiny")
    make(run_of(Path(opened.audit.root), config | {"interval": {"draws": 100}}, Path(opened.audit.root)))
    pairs, table = pd.read_parquet(scores), pd.read_csv(opened.path(paths.TABLE, name="metric_validation"))
    pairs, own = pairs[pairs["metric"] == "toy"], table[table["metric"] == "toy"].set_index("control")
    sides = [features(audit, name) for name in ("corpus-tiny", "controls-tiny")]
    vectors = {name: side.of(name) for side in sides for name in side.spans}
    for row in pairs.itertuples():
        assert row.value == pytest.approx(slow_toy(vectors[row.first], vectors[row.second]), abs=1e-6)
    assert set(own.index) == set(table[table["metric"] == "gsscd"]["control"])
    assert own["threshold"].eq(THRESHOLD).all()
    for control in ("blur", "reencode"):
        values = pairs[pairs["control"] == control]["value"]
        assert own.loc[control, "n_positive"] == len(values)
        assert own.loc[control, "recall"] == pytest.approx((values >= THRESHOLD).mean(), abs=1e-5)
        assert own.loc[control, "auc"] > 0.9  # a copy resembles its clip more than strangers do
