"""The rivals of a match, the margin that real items require, and thresholds that count sources."""

import numpy as np
import pandas as pd
import pytest

from vidmem._audit.calibrate import rival_sources
from vidmem._audit.calibrate.margins import RealMargins, same_recordings, with_takes_marked
from vidmem._audit.calibrate.rival_sources import rival_scores
from vidmem._audit.calibrate.threshold_choice import choose_thresholds
from vidmem._audit.calibrate.thresholds import choose_in_force
from vidmem._audit.extract.indexing import as_set
from vidmem._audit.search.references import OpenReferences
from vidmem._audit.sources.table import TYPES, Sources, Versions

UNRELATED, LOOK_ALIKE, TAKE = (0.3, 0.2), (0.7, 0.55), (0.8, 0.2)


def unit(vectors):
    return (vectors / np.linalg.norm(vectors, axis=-1, keepdims=True)).astype(np.float32)


def references_of(videos):
    return OpenReferences(as_set({name: (np.arange(len(rows)), rows) for name, rows in videos.items()}, ""), [*videos])


def sources_of(names):
    """The first word of a name is its source."""
    return Sources(pd.DataFrame([(name, True, name.split("-")[0], "", "", False) for name in names], columns=[*TYPES][:6]))


def rivals_of(query, videos, match, score=1.0, same_footage=""):
    pair = pd.DataFrame({"query": ["sample"], "reference": match, "score": score})
    return rival_scores(
        pair, lambda _: query, references_of(videos), sources_of(videos), pair.assign(same_footage=same_footage)
    ).item()


@pytest.mark.parametrize("block", [5, 4096])
def test_the_rivals_are_the_next_three_sources(stream, monkeypatch, block):
    monkeypatch.setattr(rival_sources, "BLOCK_ROWS", block)
    videos = {f"s{source}-{take}": unit(1 + stream.normal(size=(3, 64))) for source in range(8) for take in range(9)}
    query = unit(videos["s0-0"] + stream.normal(0, 0.1, (3, 64)))
    best = [max((query @ videos[f"s{source}-{take}"].T).max() for take in range(9)) for source in range(1, 8)]
    assert rivals_of(query, videos, "s0-0") == pytest.approx(np.mean(sorted(best)[-3:]), abs=1e-3)


def test_duplicates_other_shots_and_intros_bring_no_rivals():
    shots = np.eye(8, dtype=np.float32)
    redrawn = 0.8 * shots[:4] + 0.6 * shots[7]
    assert rivals_of(redrawn[:1], dict.fromkeys("abcd", shots[:1]), "a", same_footage="a b c d") == 0
    assert rivals_of(redrawn, {name: shots[[shot]] for shot, name in enumerate("abcd")}, "a") == 0
    with_intro = {name: shots[[6, shot]] for shot, name in enumerate("abcd")}
    assert rivals_of(np.stack([shots[6], redrawn[0]]), with_intro, "a", score=0.8) == 0


@pytest.mark.parametrize(
    ("real", "is_held_out", "required"),
    [
        ([UNRELATED] * 40, False, 0),
        ([UNRELATED] * 38 + [LOOK_ALIKE] * 2, False, 0.15),
        ([UNRELATED] * 398 + [LOOK_ALIKE] * 2, False, 0),  # within the rate
        ([UNRELATED] * 396 + [LOOK_ALIKE, TAKE] * 2, False, 0.15),  # the takes use it up
        ([UNRELATED] * 24 + [TAKE] * 16, False, 0.1),
        ([LOOK_ALIKE] * 38 + [(0.95, 0.7)] * 2, False, 0.15),  # one patient under two names
        ([LOOK_ALIKE] * 7 + [(0.95, 0.7)] * 4, False, 0.25),  # gestures before one camera
        ([UNRELATED] * 16 + [TAKE] * 24, False, 0.6),  # such margins are usual
        ([UNRELATED] * 3 + [TAKE] * 2, False, 0.6),  # five photographs
        ([(0.3, 0)] * 30 + [(0.8, 0)] * 10, False, 0.8),  # a metric without rivals
        ([UNRELATED] * 39 + [TAKE], True, 0.1),
        ([UNRELATED] * 24 + [TAKE] * 16, True, 0.6),
    ],
)
def test_look_alikes_set_the_margin_and_takes_do_not(real, is_held_out, required):
    pairs = pd.DataFrame(real, columns=["score", "rival_score"]).assign(own_source=range(len(real)))
    assert RealMargins(pairs, is_held_out).required(0.01) == pytest.approx(required, abs=1e-5)


def test_a_poor_sample_keeps_its_rivals_in_a_very_narrow_domain():
    axes = np.eye(8)
    videos = {name: unit(4 * axes[[7]] + axes[[axis]]) for axis, name in enumerate("abcd")}
    sources = sources_of(videos)
    pair = pd.DataFrame({"query": ["sample"], "reference": "a", "score": 0.58})
    rivals = rival_scores(pair, lambda _: 0.6 * axes[[7]] + 0.8 * axes[[6]], references_of(videos), sources, None)
    assert rivals.item() == pytest.approx(0.58, abs=0.01)


def test_unseen_items_keep_the_configured_rate(stream):
    rates = []
    for _ in range(40):
        vectors = unit(1 + stream.normal(size=(400, 32)))
        scores = -np.sort(np.eye(400, 200) - vectors @ vectors[:200].T, axis=1)
        pairs = pd.DataFrame({"score": scores[:, 0], "rival_score": scores[:, 1:4].mean(axis=1), "own_source": range(400)})
        rates.append(((pairs["score"] - pairs["rival_score"])[200:] >= RealMargins(pairs[:200], False).required(0.05)).mean())
    assert 0.035 < np.mean(rates) <= 0.055


def negatives(names, values, sources):
    rows = pd.DataFrame({"clip_id": names, "value": values, "match": "other", "metric": "gsscd"})
    return with_takes_marked(rows.assign(normalisation="raw", kind="leave-one-out"), sources, ())


def test_the_takes_of_one_source_are_one_negative():
    names = [f"s{number}" for number in range(99)] + [f"one-{take}" for take in range(30)]
    chosen = choose_thresholds(negatives(names, [0.3] * 99 + [0.8] * 30, sources_of(names)), 0.01)["gsscd"]
    assert (chosen["n_negative"], chosen["threshold"]) == (100, pytest.approx(0.3))


def test_a_calibration_that_had_enough_files_falls_back_and_says_why():
    groups = [Versions((f"a{number}", f"b{number}")) for number in range(55)]
    sources = sources_of([name for group in groups for name in group.tested]).with_versions(groups)
    chosen = choose_thresholds(negatives(sources.real_items(1000, 0), 0.86, sources), 0.01)
    threshold = choose_in_force({"content": "calibrated"}, chosen)["gsscd"]
    assert (threshold.value, threshold.n_negative) == (0.5, 55)
    assert "110 real items have only 55" in threshold.unused


def test_takes_raise_no_calibrated_threshold(stream):
    vectors = unit(stream.normal(size=(120, 256)))
    vectors[:3] = unit(vectors[:3] + vectors[3:6])
    names, cosines = np.arange(120).astype(str), vectors @ vectors.T - np.eye(120)
    best = pd.DataFrame({"clip_id": names, "match": names[cosines.argmax(axis=1)], "value": cosines.max(axis=1)})
    scores = pd.concat([best.assign(metric=metric) for metric in ("gsscd", "cofs")], ignore_index=True)
    scores = scores.assign(normalisation="raw", kind="leave-one-out")
    sources = sources_of(names)
    recordings = same_recordings(scores, references_of(dict(zip(names, vectors[:, None]))), sources, None, None)
    for metric in ("gsscd", "cofs"):
        assert choose_thresholds(scores, 0.01)[metric]["threshold"] > 0.65
        assert choose_thresholds(with_takes_marked(scores, sources, recordings), 0.01)[metric]["threshold"] == 0.5
