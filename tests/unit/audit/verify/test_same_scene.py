"""What tells a copy from another take: shared changes against a slow version, and motion against that of neighbours."""

import numpy as np
import pandas as pd
import pytest
from scipy.ndimage import gaussian_filter, uniform_filter

from vidmem._audit.align.in_time import PATH_SPEEDS
from vidmem._audit.align.movement import WHOLE_SEGMENT_WEIGHT
from vidmem._audit.extract.clip_features import ClipFeatures
from vidmem._audit.search.exact_motion import MotionBlock, MotionMatch
from vidmem._audit.search.motion_rivals import above_rivals
from vidmem._audit.search.references import OpenReferences
from vidmem._audit.verify.changes import DAMPED_LEVELS, MISSING_OVERLAP_COST, OTHER_SPEED_COST, shared_change
from vidmem._metrics.cofs import COFS, THRESHOLD, camera_evidence, cofs_by_rule
from vidmem._metrics.motion_rule import MotionRule


def slow_change(sample, source, correlations, fps=8):
    def differences(frames, lag):
        changes = frames[lag:] - frames[:-lag]
        return changes / np.sqrt(uniform_filter(changes**2, (1, 5, 5), mode="mirror") + DAMPED_LEVELS**2)

    best, own = 0.0, differences(sample, 2)
    for speed in PATH_SPEEDS:
        wanted, theirs = 2 * fps / min(speed, 1), differences(source, max(1, round(2 * speed)))
        longest = min(wanted, len(sample), len(source) / speed)
        for start in np.arange(-np.ceil(len(own) * speed), len(theirs), 0.5):
            path = [
                (row, at) for row in range(len(own)) if 0 <= (at := int(np.floor(start + row * speed + 0.25))) < len(theirs)
            ]
            terms = [
                [(own[t] * theirs[u]).sum(), (own[t] ** 2).sum(), (theirs[u] ** 2).sum(), correlations[t, u]] for t, u in path
            ]
            half = min(len(path), int(np.ceil(wanted)) - 2) // 2
            for first in range(len(path) - 2 * half + 1) if half else ():
                taken = np.array(terms[first : first + 2 * half])
                halves = taken[:half], taken[half:], np.delete(taken, range(half // 2, half // 2 + half), axis=0)
                sums = (one.sum(axis=0) + WHOLE_SEGMENT_WEIGHT * taken.sum(axis=0) for one in halves)
                weaker = min(x / np.sqrt(a * b) for x, a, b, _ in sums)
                cost = OTHER_SPEED_COST * (speed != 1) + MISSING_OVERLAP_COST * max(0, 1 - (len(path) + 2) / longest)
                best = max(best, (max(0, weaker) * taken[:, 3].mean() - cost) * np.sqrt(longest / wanted))
    return best


@pytest.mark.parametrize(("taken", "least"), [(slice(5, 23), 0.4), (slice(0, 30, 2), 0.25), (slice(20, 28), 0.25), (None, 0)])
def test_all_paths_at_once_compare_changes_as_one_path_after_another_does(stream, taken, least):
    source, other, noise = stream.normal(0, 10, (3, 30, 8, 8)).astype(np.float32)
    sample = other[:18] if taken is None else (source + 0.7 * noise)[taken]
    correlations = stream.uniform(0.7, 0.9, (len(sample), 30))
    found = shared_change(sample, source, correlations, 1.0, 8)
    assert found.score == pytest.approx(slow_change(sample, source, correlations), abs=1e-4)
    assert found.score > least if taken else found.score < 0.15


def best_scores(queries, training):
    rule, counts = COFS.rule_from(MotionRule()), np.cumsum([0, *map(len, training.values())])
    spans = {name: (0, int(first), int(end)) for name, first, end in zip(training, counts, counts[1:])}
    clips, rows = pd.DataFrame({"clip_id": [*training]}), pd.DataFrame(index=range(counts[-1]))
    references = OpenReferences(ClipFeatures(clips, spans, [np.concatenate([*training.values()])], rows, ""), [*training])
    found = []
    for name, flows in queries.items():
        aligned = {other: cofs_by_rule(flows, own, rule) for other, own in training.items()}
        matches = [MotionMatch(name, other, *one[:3], "", *one[3:]) for other, one in aligned.items()]
        found.append(sorted(matches, key=lambda match: -match.score))
    lengths = np.array([*map(len, queries.values())])
    block = MotionBlock([*queries], lengths, None, None, [""] * len(queries), {"": np.concatenate([*queries.values()])})
    both = found, above_rivals(block, found, references, rule)
    return [{own[0].query: next(one.score for one in own if one.reference != one.query) for own in side} for side in both]


def moving(stream):
    flows = gaussian_filter(stream.normal(size=(24, 2, 16, 16)), (1, 0, 1, 1))
    return (flows / flows.std()).astype(np.float32)


def test_a_motion_counts_if_it_follows_one_video_more_closely_than_its_neighbours(stream):
    common = moving(stream)
    training = {f"take{one}": common + 1.2 * moving(stream) for one in range(10)}
    queries = {"new": common + 1.2 * moving(stream), "copy": training["take3"] + moving(stream), "take0": training["take0"]}
    raw, scores = best_scores(queries, training)
    assert min(raw.values()) > THRESHOLD > max(scores["new"], scores["take0"])
    assert scores["copy"] > THRESHOLD + 0.1
    assert scores["take0"] == pytest.approx(scores["new"], abs=0.03)


def pan(x, y):
    return np.broadcast_to(np.float32([x, y])[:, None, None], (24, 2, 16, 16))


def test_in_a_large_corpus_the_margin_counts_and_the_camera_widens_it(stream, monkeypatch):
    monkeypatch.setattr("vidmem._audit.search.motion_rivals.LARGE_CORPUS", 10)
    common = moving(stream)
    takes = [common + 1.5 * moving(stream) for _ in range(10)]
    training = {f"take{one}": flows + pan(0, 3) for one, flows in enumerate(takes)} | {"take3": takes[3] + pan(3, 0)}
    loose = takes[3] + 3 * moving(stream)
    queries = {"new": common + 2 * moving(stream) + pan(0, 3), "copy": loose + pan(3, 0), "other camera": loose + pan(-3, 0)}
    raw, scores = best_scores(queries | {"camera alone": moving(stream) + pan(3, 0)}, training)
    assert raw["new"] > THRESHOLD > scores["new"]
    assert scores["copy"] == pytest.approx(raw["copy"])
    assert scores["other camera"] < raw["other camera"] - 0.02
    assert scores["camera alone"] <= raw["camera alone"] + 1e-9 < THRESHOLD


@pytest.mark.parametrize("speed", [0.5, 1, 2])
@pytest.mark.parametrize(("other", "cosine"), [((4, 0), 0.99), ((3, 4), 0.6), ((0, 0), 0), ((-4, 0), 0)])
def test_the_evidence_of_two_pans_is_fishers_z_of_their_cosine(speed, other, cosine):
    assert camera_evidence(pan(4, 0), pan(*other), speed) == pytest.approx(0.2 * np.arctanh(cosine), abs=1e-3)


def test_duplicates_of_its_source_are_no_neighbours(stream):
    source = moving(stream)
    training = {f"twin{one}": source + 0.2 * moving(stream) for one in range(10)} | {
        f"other{one}": moving(stream) for one in "ab"
    }
    raw, scores = best_scores({"copy": source + 1.5 * moving(stream)}, training)
    assert scores == raw
    assert raw["copy"] > THRESHOLD
