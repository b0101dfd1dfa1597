"""The share of the training data that an audit of a part has searched."""

import pandas as pd
import pytest

from vidmem._inputs.listing.corpus import list_source
from vidmem._report.phrases import searched_share
from vidmem._report.searched_part import searched_part


@pytest.fixture
def source(tmp_path):
    (tmp_path / "l.csv").write_text("videoid,name\n" + "".join(f"{one},clip\n" for one in range(200)))
    return {
        "name": "w",
        "kind": "webvid",
        "path": str(tmp_path / "l.csv"),
        "split": "member",
        "repository": None,
        "fraction": 0.25,
    }


def clips_of(source):
    rows = [(item.clip_id, item.source, item.split, "ok") for item in list_source(source)]
    return pd.DataFrame(rows, columns=["clip_id", "source", "split", "status"])


def test_missing_videos_windows_and_held_out_videos_do_not_add_to_the_share(source):
    sources = [source | {"windows": 3}, source | {"name": "val", "split": "heldout"}]
    tables = [clips_of(one) for one in sources]
    tables[0].loc[:2, "status"] = "gone"
    n_searched = len(list_source(source)) - 1
    assert searched_part(sources, tables) == {
        "n_searched": n_searched,
        "n_listed": 200,
        "share": n_searched / 200,
        "sources": [{"name": "w", "fraction": 0.25, "seed": 0}],
    }


def test_the_total_is_estimated_once_the_list_is_gone(source, tmp_path):
    clips = clips_of(source)
    (tmp_path / "l.csv").unlink()
    assert f"of about {4 * len(clips)} items" in searched_share(searched_part([source], [clips]))


@pytest.mark.parametrize(("n_searched", "words"), [(1, "0.00001 %"), (5_000_000, "50 %"), (9_999_999, "99 %")])
def test_a_share_reads_neither_as_none_nor_as_all(n_searched, words):
    assert searched_share({"n_searched": n_searched, "n_listed": 10**7}).startswith(words)
