"""A feature cache that a release filled serves today's code. Its entries have other keys, so they must only do no harm."""

import sqlite3
from contextlib import closing

import pandas as pd
import pytest

import vidmem
from museum.make import MUSEUM, releases_in, unpack
from sweeps import slow_except

COLUMNS = ["kind", "generated_file", "training_file", "score", "flagged", "verified", "grade"]


def keys_in(cache):
    keys = set()
    for file in cache.glob("*.sqlite"):
        with closing(sqlite3.connect(file)) as database:
            keys.update(database.execute("SELECT key FROM entries"))
    return keys


@pytest.mark.parametrize("release", slow_except(releases_in("caches"), "4ce4cb46"))
def test_a_scan_goes_on_with_the_cache_and_finds_the_same(release, tmp_path, caplog):
    unpack(MUSEUM / f"caches/{release}.tar.xz", tmp_path)
    cache = tmp_path / "cache"
    released_keys = keys_in(cache)
    released_matches = pd.read_parquet(tmp_path / "matches.parquet")
    assert released_keys
    assert released_matches["verified"].any()
    for _ in ("fills the cache", "reads the cache"):
        found = vidmem.scan(tmp_path / "clips", tmp_path / "samples", descriptors="sscd-distilled-160", cache=cache)
        pd.testing.assert_frame_equal(found.matches[COLUMNS], released_matches[COLUMNS], atol=0.01)
    assert "feature cache" not in caplog.text
    assert keys_in(cache) > released_keys  # no file was taken for damaged, which would have deleted it
