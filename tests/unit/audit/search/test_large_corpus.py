"""Threads, saved progress, slices and reading by the row change no result of a search."""

import numpy as np
import pandas as pd
import pytest

from search_corpus import MOTION, descriptors, flows, save_corpus
from vidmem._audit.calibrate.rival_sources import rival_scores, with_known_scores
from vidmem._audit.extract import clip_features
from vidmem._audit.search import exact_motion, motion_slices
from vidmem._audit.search import references as scans
from vidmem._audit.search.content_matches import nearest_clips
from vidmem._audit.search.motion_matches import block_of, nearest_motion
from vidmem._audit.search.motion_slices import GatheredQueries, ScannedCandidates, merge_slices, scan_slice
from vidmem._audit.search.references import Candidates, ReferenceShards, merge_candidates
from vidmem._audit.search.scan_plan import ScanPlan, scanning
from vidmem._audit.sources.table import Sources
from vidmem._audit.verify.candidates import with_rivals
from vidmem._base.store import save_table
from vidmem._metrics.background import fit_background
from vidmem._metrics.motion_comparison import MotionComparison
from vidmem._metrics.registry import metric_of
from vidmem.errors import VidmemError


@pytest.fixture
def clips(stream):
    return {name: vectors.astype(np.float16) for name, vectors in descriptors(stream).items()}


@pytest.fixture
def corpus(clips, tmp_path, monkeypatch):
    monkeypatch.setattr(clip_features, "MAX_MAPPED_SHARDS", 2)
    return ReferenceShards(*save_corpus(tmp_path / "corpus-x", clips, 5))


@pytest.fixture
def scanned(monkeypatch):
    """The numbers of the shards that have been scanned."""
    numbers = []
    names = ReferenceShards.names
    monkeypatch.setattr(ReferenceShards, "names", lambda self, number: numbers.append(number) or names(self, number))
    return numbers


def slow_scores(clips, query):
    return {name: float((clips[query].astype(float) @ clips[name].T).max()) for name in list(clips)[:-1]}


@pytest.mark.parametrize("threads", [1, 3])
def test_threads_find_the_best_clips(clips, corpus, threads):
    with scanning(ScanPlan(is_large=True, threads=threads)):
        found = nearest_clips(corpus.features_of(clips), list(clips), corpus, 3, 8)
    for row, query in enumerate(clips):
        scores = slow_scores(clips, query)
        assert found.of(row)[:3] == sorted(scores, key=scores.get, reverse=True)[:3]


def test_ties_go_to_the_lower_name(stream):
    scores = stream.integers(0, 12, (200, 8)).astype(np.float32)
    names = stream.permuted(np.tile(list("abcdefgh"), (200, 1)), axis=1)
    merged = merge_candidates(Candidates(scores[:, :3], names[:, :3]), Candidates(scores[:, 3:], names[:, 3:]))
    assert merged.names.tolist() == [[name for _, name in sorted(zip(-own, row))[:3]] for own, row in zip(scores, names)]


def test_a_second_try_repeats_no_scan_and_takes_none_for_another(clips, corpus, scanned, tmp_path, monkeypatch):
    monkeypatch.setattr(scans, "MIN_SAVED_SCAN_S", 0)
    queries = corpus.features_of(clips)
    one, other = list(clips)[:2]
    asked = [([one], corpus, 3), ([other], corpus, 3), ([one], corpus.without({one}), 3), ([one], corpus, 4)]
    wanted = [nearest_clips(queries, *request, 8).of(0) for request in asked]
    for code, n_scans in (("a", 4), ("a", 0), ("b", 4)):
        scanned.clear()
        with scanning(ScanPlan(folder=tmp_path / "scans", code=code)):
            assert [nearest_clips(queries, *request, 8).of(0) for request in asked] == wanted
        assert len(scanned) == 5 * n_scans


def test_a_look_up_needs_only_its_own_shard(clips, corpus):
    name = next(iter(clips))
    for number in set(range(5)) - {corpus.number_of(name)}:
        corpus.files[number][0].unlink()
    assert np.array_equal(corpus.features_of([name]).of(name), clips[name])


def test_damage_is_found_when_its_rows_are_read(tmp_path, monkeypatch):
    monkeypatch.setattr(clip_features, "MAX_MAPPED_BYTES", 0)
    corpus = ReferenceShards(*save_corpus(tmp_path, dict.fromkeys("abc", np.ones((1100, 512))), 1))
    with open(corpus.files[0][1], "r+b") as file:
        file.seek(3_300_000)
        file.write(b"?")
    for features in (corpus.shard(0), corpus.features_of(["a", "c"])):
        assert (features.of("a") == 1).all()
        with pytest.raises(VidmemError, match="CRC-32"):
            features.of("c")


def test_rivals_that_were_scored_ahead_are_scanned_again_only_for_another_pair(clips, corpus, scanned):
    names = list(clips)[:6]
    pairs = pd.DataFrame({"query": names, "reference": names, "score": 1.0})
    tests = pd.DataFrame({"query": names, "same_footage": ""})
    with scanning(ScanPlan(is_large=True, threads=3)):
        tests = with_known_scores(pairs, clips.get, corpus, Sources(), tests)
    scanned.clear()
    wanted = [np.mean(sorted(slow_scores(clips, name).values())[-4:-1]) for name in names]
    assert list(rival_scores(pairs, clips.get, corpus, Sources(), tests)) == pytest.approx(wanted, abs=1e-4)
    assert not scanned
    others = pairs.assign(reference=names[::-1])
    assert rival_scores(others, clips.get, corpus, Sources(), tests).equals(
        rival_scores(others, clips.get, corpus, Sources(), None)
    )


def test_queries_with_any_number_of_versions_share_one_scan(stream, tmp_path, scanned):
    clips = descriptors(stream, 150)
    corpus = ReferenceShards(*save_corpus(tmp_path, clips, 1))
    names = sorted(clips)[:3]
    asked = corpus.features_of(names), pd.DataFrame({"query": names, "reference": names, "score": 1.0}), corpus
    wanted = with_rivals(*asked, dict(zip(names, (0, 20, 70))))
    with scanning(ScanPlan(is_large=True)):
        pd.testing.assert_frame_equal(with_rivals(*asked, dict(zip(names, (0, 20, 70)))), wanted)
    assert len(scanned) == 3 + 1


def test_slices_give_the_candidates_of_one_scan(stream, tmp_path, scanned, monkeypatch, caplog):
    moving = {name: own.repeat(2, 2).repeat(2, 3) for name, own in flows(stream, 30).items()}
    corpus = ReferenceShards(*save_corpus(tmp_path, moving, 5))
    metrics = metric_of("ofs_k"), metric_of("wofs_k")
    comparison = MotionComparison(MOTION, metrics, fit_background("corpus-x", "preset 1", moving.items()))
    queries = corpus.features_of(moving)
    names = list(moving)

    def searches(top=2):
        asked = [
            (queries, names[:8], corpus, MOTION, ["either", None], top),
            (queries, names[5:12], corpus, MOTION, ["either"], 9),
            (queries.cut([(name, 1, 5) for name in names]), names[:4], corpus, MOTION, [None], 2),
            (queries, names[:4], corpus.without(set(names[:4])), MOTION, [None], 2),
            (queries, names[:4], corpus, comparison.rule_of(metrics[1], 1), [None], 2),
        ]
        return [
            found.names.tolist()
            for features, some, references, rule, *how in asked
            for found in nearest_motion(block_of(features, some, rule, query=True), references, rule, *how)
        ]

    wanted, deeper = searches(), searches(top=4)
    monkeypatch.setattr(motion_slices, "FIELDS_PER_REQUEST", 10)
    monkeypatch.setattr(exact_motion, "RANKED_CLIPS", 2)
    gathered = GatheredQueries(comparison)
    with scanning(ScanPlan(motion=gathered)):
        searches()
    saved = tmp_path / "requests.parquet", tmp_path / "fields.npy"
    gathered.save(*saved)
    paths = [tmp_path / f"{number}.parquet" for number in range(3)]
    for number, path in enumerate(paths):
        save_table(path, scan_slice(*saved, ReferenceShards(*zip(*corpus.files[number::3])), comparison))
    save_table(tmp_path / "merged.parquet", merge_slices(paths))
    scanned.clear()
    earlier = pd.read_parquet(paths[0])
    save_table(paths[0], scan_slice(*saved, ReferenceShards(*zip(*corpus.files[::3])), comparison, earlier))
    pd.testing.assert_frame_equal(pd.read_parquet(paths[0]), earlier)
    assert not scanned
    scan_slice(*saved, corpus, comparison, earlier)
    assert scanned
    scanned.clear()
    with scanning(ScanPlan(motion=ScannedCandidates(pd.read_parquet(tmp_path / "merged.parquet")))):
        assert searches() == wanted
        assert not scanned
        assert searches(top=4) == deeper
    assert caplog.text.count("scans the whole corpus") == 1
