"""A stated number of shards wins, then that of a stored run, then the size of the corpus."""

import json
from itertools import count, islice
from pathlib import Path

import pandas as pd
import pytest
from PIL import Image

from sized_audits import films, paper_audit, sized
from vidmem._base.identity import shard_of
from vidmem._base.store import save_table
from vidmem._config.audit import audited_keys
from vidmem._config.completion import as_stated
from vidmem._config.sharding import without_sharding
from vidmem._inputs.setup import folder_audit
from vidmem._workflow.sizing.costs import CostModel
from vidmem._workflow.sizing.sharding import keep_sharding


def numbers(audit, corpus="films"):
    """Shards, sample shards, slices and blocks."""
    return audit.shard_count(corpus), len(audit.sample_shards), len(audit.slices_of(corpus)), audit.blocks_of(corpus)


def store(name, text=""):
    path = Path("results/sized", name)
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    return path


def store_shard(name, column, shard, shards, rows):
    ids = (f"id-{number}" for number in count() if shard_of(f"id-{number}", shards) == shard)
    save_table(store(f"work/data/{name}/{shard}.clips.parquet"), pd.DataFrame({column: list(islice(ids, rows))}))


def begun(audit):
    keep_sharding(audit.config)
    store("work/data/corpus-films/0.clips.parquet")
    return audit


def test_each_corpus_of_the_paper_has_its_own_shards():
    audit = paper_audit(motion={"search": "corpus"})
    assert numbers(audit, "ucf101") == (2, 16, 1, 0)
    assert 900 < audit.shard_count("webvid-laion") < 1200
    assert 1800 < CostModel(audit).job("scan_motion", {"set": "corpus-webvid-laion"}).cpu_s < 2 * 3600
    assert numbers(sized(as_stated(without_sharding(audit.config))), "ucf101") == (2, 16, 1, 0)


def test_a_small_corpus_has_the_shards_and_the_hash_of_the_default():
    audit = sized(films(10_000))
    assert numbers(audit) == (2, 2, 1, 0)
    assert audited_keys(audit.config) == audited_keys(sized(films(5, shards=2)).config)


def test_a_first_pass_needs_no_slices_while_its_jobs_are_short():
    plain = {"motion": {"metric": "ofs_k", "views": []}}
    assert sized(films(40_000, **plain)).is_large("films")
    assert not sized(films(40_000, first_pass=True, **plain)).is_large("films")
    assert sized(films(10**7, first_pass=True, **plain)).is_large("films")


def test_stated_numbers_win_even_over_a_stored_run():
    begun(sized(films(10**6)))
    assert numbers(sized(films(10**6, shards=3)))[:3] == (3, 3, 3)
    assert numbers(sized(films(10, shards=4, sample_shards=1, slices=3)))[:3] == (4, 1, 3)


def test_every_gpu_gets_a_shard():
    assert numbers(sized(films(10), gpus=4))[:2] == (4, 4)
    assert numbers(sized(films(10, shards=100), gpus=4))[:2] == (100, 16)


def test_a_run_keeps_its_numbers_once_it_has_data():
    keep_sharding(sized(films(10)).config)
    first = numbers(begun(sized(films(100_000))))
    assert first[0] == 10
    assert numbers(sized(films(190_000))) == numbers(sized(films())) == first
    grown = numbers(sized(films(10**6)))
    assert (grown[:2], grown[3]) == (first[:2], 4)


def test_a_job_takes_what_the_start_of_its_run_has_found():
    started = sized(films(100_000))
    keep_sharding(started.config)
    assert sized(films(10**6), is_job=True).config["sharding"] == started.config["sharding"]


def test_a_finished_run_without_a_record_keeps_its_shards():
    store("work/data/corpus-films/shards-clips.json", json.dumps({"clips": [["0.clips.parquet", 1, 1]] * 2}))
    assert numbers(begun(sized(films(100_000)))) == numbers(sized(films(100_000))) == (2, 2, 2, 1)


@pytest.mark.parametrize(("shard", "shards", "rows"), [(0, 1000, 33), (617, 1000, 10), (1, 2, 1), (0, 2, 0), (0, 1, 40)])
def test_one_shard_of_a_run_without_a_record_tells_how_many_it_had(shard, shards, rows):
    store_shard("corpus-films", "clip_id", shard, shards, rows)
    assert numbers(sized(films(10**6)))[:2] == (shards, min(shards, 16))


@pytest.mark.parametrize("shards", [2, 16])
def test_stored_samples_are_kept_before_any_corpus_was_read(shards):
    store_shard("generated-mine", "prompt_id", 1, shards, 40)
    assert numbers(sized(films(100_000)))[:2] == (10, shards)


def test_a_stated_number_that_read_nothing_is_forgotten():
    store_shard("corpus-films", "clip_id", 0, 10, 40)
    keep_sharding(sized(films(100_000, shards=3)).config)
    assert numbers(sized(films(100_000)))[:2] == (10, 10)


def test_a_larger_part_gets_a_multiple_of_the_shards():
    def part(fraction):
        return sized(films(round(10**7 * fraction), [{"kind": "webvid", "path": "absent.csv", "fraction": fraction}]))

    assert numbers(begun(part(0.003)))[:2] == (3, 3)
    assert numbers(part(0.01))[:2] == (12, 3)
    assert numbers(part(0.0001))[:2] == (3, 3)


@pytest.mark.parametrize("limit", ["FEW_FILES", "FEW_BYTES"])
def test_an_audit_of_a_large_folder_states_no_shards(monkeypatch, limit):
    sides = {side: {"path": side} for side in ("training", "generated")}
    for side in sides:
        Path(side).mkdir()
        Image.new("RGB", (64, 64)).save(f"{side}/cat.png")
    assert folder_audit.audit_of(sides)["shards"] == 1
    monkeypatch.setattr(folder_audit, limit, 0)
    assert "shards" not in folder_audit.audit_of(sides)
