"""Tables that are written and read in parts are interchangeable with whole ones, and are checked like them."""

import numpy as np
import pandas as pd
import pytest

from vidmem._base.store import load_table, save_table, save_table_parts
from vidmem._base.table_parts import StoredParts, regrouped
from vidmem.errors import VidmemError


@pytest.fixture
def table(stream):
    """Larger than a part, and than the block in which a checksum is computed."""
    return pd.DataFrame({"value": stream.random(150_000), "text": "vidmem_crc32"})


def test_either_reader_reads_either_file(table, tmp_path):
    save_table_parts(tmp_path / "parts.parquet", [table[:0], table[:10], table[:0], table[10:]])
    pd.testing.assert_frame_equal(load_table(tmp_path / "parts.parquet"), table)
    save_table(tmp_path / "whole.parquet", table)
    stored = StoredParts(tmp_path / "whole.parquet")
    pd.testing.assert_frame_equal(pd.concat(stored, ignore_index=True), table)
    for start, stop in [(0, 0), (5, 140_000), (140_000, 200_000)]:
        assert np.array_equal(stored.rows(start, stop)["value"], table["value"][start:stop])


def test_an_empty_table_keeps_its_columns(table, tmp_path):
    path = tmp_path / "empty.parquet"
    save_table_parts(path, regrouped([(table[:0], np.zeros(0, int))], path))
    assert [part.shape for part in StoredParts(path)] == [(0, 2)]


@pytest.mark.parametrize("damage", [lambda data: data[:-1], lambda data: b"", lambda data: data[:99] + b"flip" + data[103:]])
def test_damage_is_noticed(table, tmp_path, damage):
    path = tmp_path / "parts.parquet"
    save_table_parts(path, [table])
    path.write_bytes(damage(path.read_bytes()))
    with pytest.raises(VidmemError, match="parts.parquet"):
        StoredParts(path)
