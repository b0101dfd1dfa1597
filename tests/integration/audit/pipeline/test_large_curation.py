"""A corpus that is curated in blocks gets the tables of the methods that hold it whole."""

from itertools import combinations_with_replacement

import numpy as np
import pandas as pd
import pytest

from captioned_clips import build_index, clip_table, clusters_of
from vidmem._audit.pipeline.curation import caption_tiles, links, pooling
from vidmem._audit.pipeline.curation.clusters import Clusters
from vidmem._audit.pipeline.curation.signals import curated_parts, signal_parts
from vidmem._audit.search.references import ReferenceShards
from vidmem._base import table_parts
from vidmem._base.store import load_table, save_array, save_table, save_table_parts
from vidmem._base.table_parts import StoredParts
from vidmem._inputs.datasets.items.item import shard_of_clip
from vidmem._models.prompts import near_duplicates
from vidmem._models.prompts.audit_prompts import prompts_of_corpus, prompts_of_shards
from vidmem._models.prompts.caption_ranks import MOST_DUPLICATES, curated_ranks
from vidmem._models.prompts.curation import curate, static_signals
from vidmem._models.prompts.prompt_lists import load_named_lists
from vidmem._report.exhibits.prompt_card import COUNTED, prompt_card

DIMENSION = 512
SIMILARITY = 0.65
MIN_INFORMATION = 1.5
WORDS = "aerial view of the beach sunset woman running slow motion".split()


def footage(stream, count):
    """Independent keyframes, which is the hardest case for their mean."""
    frames = stream.standard_normal((count, DIMENSION))
    return frames / np.linalg.norm(frames, axis=1, keepdims=True)


def sharing(stream, frames, similarity):
    """Keyframes that have this similarity with those of another such call."""
    mixed = np.sqrt(similarity) * frames + np.sqrt(1 - similarity) * footage(stream, len(frames))
    return mixed / np.linalg.norm(mixed, axis=1, keepdims=True)


def stored(folder, clips, frames, shards):
    files = [[folder / f"{shard}.{ending}" for shard in range(shards)] for ending in ("clips.parquet", "npy", "rows.parquet")]
    for shard, (table, array, rows) in enumerate(zip(*files)):
        own = clips[clips["clip_id"].map(lambda name: shard_of_clip(name, shards)) == shard]
        save_table(table, own)
        save_array(array, np.concatenate([np.zeros((0, DIMENSION)), *map(frames.get, own["clip_id"])], dtype=np.float16))
        owners = [name for name in own["clip_id"] for _ in frames[name]]
        save_table(rows, pd.DataFrame({"clip_id": owners, "computed_by": "test"}))
    return ReferenceShards(*files)


def links_of(references, blocks):
    sample = pooling.draw_sample(references, MIN_INFORMATION)
    pooled = [pooling.pool_block(references, sample, block, blocks, SIMILARITY, MIN_INFORMATION) for block in range(blocks)]
    return [links.link_blocks(references, *tile, SIMILARITY) for tile in combinations_with_replacement(pooled, 2)]


def in_blocks(folder, clips, frames, shards, blocks):
    references = stored(folder, clips, frames, shards)
    tables = [files[0] for files in references.files]
    targets = folder / "targets.parquet"
    save_table_parts(targets, caption_tiles.collect_targets(tables, targets))
    ngrams = caption_tiles.ngram_weights(StoredParts(targets))
    tiles = combinations_with_replacement(range(blocks), 2)
    near = [caption_tiles.compare_tile(targets, ngrams, tile, blocks, SIMILARITY) for tile in tiles]
    clusters = Clusters(tables, links_of(references, blocks))
    path = folder / "signals.parquet"
    save_table_parts(path, signal_parts(StoredParts(targets), near, clusters, MIN_INFORMATION, path))
    return load_table(path)


def at_once(folder, clips, frames):
    vectors = [np.concatenate(list(frames.values()), dtype=np.float16)]
    rows = [name for name, own in frames.items() for _ in own]
    clusters = clusters_of(clips, build_index(vectors, DIMENSION), rows, vectors, SIMILARITY, MIN_INFORMATION)
    save_table(folder / "whole.parquet", static_signals(clips, clusters, SIMILARITY))
    return load_table(folder / "whole.parquet")


@pytest.fixture
def corpus(stream, monkeypatch):
    """Clip table and keyframes with every kind of duplicate, and limits that cut them into many pieces."""
    monkeypatch.setattr(table_parts, "PART_ROWS", 32)
    monkeypatch.setattr(caption_tiles, "VECTORIZED_LETTERS", 300)
    monkeypatch.setattr(links, "HELD_KEYFRAMES", 200)
    monkeypatch.setattr(links, "STREAMED_SEGMENTS", 19)
    monkeypatch.setattr(links, "BATCH", 7)
    frames = {f"single-{number}": footage(stream, 1 + number % 9) for number in range(50)}
    for cluster, similarity in enumerate([0.7, 0.8, 0.9, 0.5]):
        source = footage(stream, 18)
        frames |= {f"copy-{cluster}-{number}": sharing(stream, source[3 * number :], similarity) for number in range(4)}
    film = footage(stream, 300)
    plain = np.zeros((5, DIMENSION))
    frames |= {"film": film, "start": film[:8], "start-w1": film[8:16], "end": np.r_[film[-8:], plain]}
    frames |= {"black": plain, "white": plain, "dark": film[:8], "unseen": film[:8], "lost": plain[:0]}
    usual = ["", " ", "Aerial view", "aerial view!", " Aerial view "]
    captions = [str(stream.choice(usual)) if "single-1" in name else " ".join(stream.choice(WORDS, 4)) for name in frames]
    captions[:5] = usual
    clips = clip_table(list(frames), caption=captions, copies=stream.integers(1, 4, len(frames)))
    clips.loc[clips["clip_id"] == "dark", "information"] = 1.0
    clips.loc[clips["clip_id"].isin(["unseen", "single-12"]), "split"] = "heldout"
    clips.loc[clips["clip_id"] == "lost", ["status", "reason"]] = ["missing", "no such file"]
    return clips, frames


@pytest.mark.parametrize(("shards", "blocks"), [(1, 3), (5, 2), (2, 1)])
def test_signals_are_those_of_the_whole_corpus(corpus, tmp_path, shards, blocks):
    wanted = at_once(tmp_path, *corpus)
    pd.testing.assert_frame_equal(in_blocks(tmp_path, *corpus, shards, blocks), wanted)
    assert set(wanted["n_near_duplicate_clips"].dropna()) == {0, 2, 3}
    assert wanted["n_near_captions"].max() > 2
    assert not list(tmp_path.glob(".*"))


@pytest.mark.parametrize("columns", [{"caption": "a cat"}, {"caption": ""}, {"information": 0.0}])
def test_two_equal_clips_in_more_shards_and_blocks(stream, tmp_path, columns):
    frames = dict.fromkeys("ab", footage(stream, 2))
    clips = clip_table(list(frames), **columns)
    pd.testing.assert_frame_equal(in_blocks(tmp_path, clips, frames, 4, 3), at_once(tmp_path, clips, frames))


@pytest.mark.parametrize("max_links", [5, 100])
def test_a_chain_of_look_alikes_does_not_outrank_duplicates(stream, tmp_path, monkeypatch, max_links):
    monkeypatch.setattr(near_duplicates, "MAX_LINKS", max_links)
    shots = footage(stream, 25)
    frames = {f"chain-{number}": shots[number : number + 2] for number in range(24)}
    frames |= dict.fromkeys((f"few-{number}" for number in range(4)), footage(stream, 40))
    frames |= dict.fromkeys((f"many-{number}" for number in range(12)), footage(stream, 3))
    clips = clip_table(list(frames), caption=list(frames))
    for signals in (at_once(tmp_path, clips, frames), in_blocks(tmp_path, clips, frames, 2, 3)):
        groups = signals.groupby(signals["prompt"].str.partition("-")[0])
        assert groups[MOST_DUPLICATES].agg(set).to_dict() == {"chain": {1, 2}, "few": {3}, "many": {11}}
        assert groups["n_near_duplicate_clips"].min()["chain"] == 23


def test_counting_links_is_linear_in_the_size_of_a_cluster(stream, tmp_path, monkeypatch, compared):
    monkeypatch.setattr(near_duplicates, "MAX_LINKS", 10)
    frames = dict.fromkeys(map(str, range(200)), footage(stream, 2))
    (found,) = links_of(stored(tmp_path, clip_table(list(frames)), frames, 1), 1)
    assert set(found["n_links"]) == {10}
    assert len(compared) <= 10 * len(frames)


@pytest.fixture
def compared(monkeypatch):
    """Grows by one for each pair that is compared by its keyframes."""
    pairs = []
    best_scores = links._best_scores
    monkeypatch.setattr(links, "_best_scores", lambda own, others: pairs.extend(others) or best_scores(own, others))
    return pairs


@pytest.mark.parametrize(("similarity", "n_links", "most_compared"), [(1.0, 199, 400), (0.75, 199, 1500), (0.45, 0, 4000)])
def test_a_crowd_costs_few_comparisons(stream, tmp_path, monkeypatch, compared, similarity, n_links, most_compared):
    """The 200 duplicates, or look-alikes, are 19,900 pairs. A few pairs of the other clips are proposed by chance."""
    monkeypatch.setattr(pooling, "PROPOSALS", 20)
    monkeypatch.setattr(pooling, "SAMPLE_CLIPS", 200)
    monkeypatch.setattr(near_duplicates, "MAX_LINKS", 1)
    source = footage(stream, 2)
    frames = {f"clip-{number}": sharing(stream, source, similarity * (number < 200)) for number in range(1000)}
    (found,) = links_of(stored(tmp_path, clip_table(list(frames)), frames, 2), 1)
    assert (found["node"] != found["root"]).sum() == n_links
    assert 0 < len(compared) <= most_compared


def test_edits_join_a_crowd_of_exact_copies(stream, tmp_path, monkeypatch):
    monkeypatch.setattr(pooling, "PROPOSALS", 5)
    source = footage(stream, 2)
    similarities = [1.0] * 20 + [0.55] * 20 + [0.0] * 200  # the edits reach the copies, but not each other
    frames = {f"clip-{number}": sharing(stream, source, similarity) for number, similarity in enumerate(similarities)}
    (found,) = links_of(stored(tmp_path, clip_table(list(frames)), frames, 1), 1)
    assert list(found["node"]) == list(range(40))
    assert set(found["root"]) == {0}


def test_a_watermark_on_every_clip_proposes_few_pairs(stream, tmp_path, compared):
    watermark = footage(stream, 1).repeat(18, axis=0)
    frames = {f"clip-{number}": sharing(stream, watermark, 0.25) for number in range(100)}
    (found,) = links_of(stored(tmp_path, clip_table(list(frames)), frames, 1), 1)
    assert found.empty
    assert len(compared) < 50


@pytest.mark.parametrize("listed", ["", "AERIAL VIEW\nanother prompt\n", "another prompt\n"])
def test_curated_prompts_and_their_card(corpus, tmp_path, listed):
    static = at_once(tmp_path, *corpus)
    (tmp_path / "list.txt").write_text(listed)
    lists = load_named_lists([{"name": "list", "path": tmp_path / "list.txt"}] if listed else [])
    scores = {"model": pd.DataFrame({"prompt": [*static["prompt"][30:40], "another prompt"], "value": np.arange(11.0)})}
    path = tmp_path / "curated.parquet"
    save_table(path, curate(static, scores, lists, "corpus", "MIT"))
    wanted = load_table(path)
    save_table_parts(path, curated_parts(StoredParts(tmp_path / "whole.parquet"), scores, lists, "corpus", "MIT", path))
    pd.testing.assert_frame_equal(load_table(path), wanted)
    assert prompt_card("c", "f", StoredParts(path, COUNTED), {}) == prompt_card("c", "f", wanted, {})


@pytest.mark.parametrize("is_ranked", [False, True])
def test_prompts_of_shards_are_those_of_the_whole_table(corpus, tmp_path, is_ranked):
    clips = corpus[0]
    ranked = at_once(tmp_path, *corpus).dropna(subset="rank")
    ranks = dict(zip(ranked["prompt"].str.strip(), ranked["rank"])) if is_ranked else None
    by_hash = curated_ranks(StoredParts(tmp_path / "whole.parquet")) if is_ranked else None
    for splits, limit in [(["member"], 0), (["member"], 6), (["heldout"], 5), (["image"], 5)]:
        found = prompts_of_shards((clips[start::7] for start in range(7)), splits, limit, by_hash)
        pd.testing.assert_frame_equal(found, prompts_of_corpus(clips, splits, limit, ranks))
