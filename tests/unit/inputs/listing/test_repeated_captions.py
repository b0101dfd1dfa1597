"""The part of a list by its most repeated captions: what it holds, that it stays, and what the outputs say of it."""

import json
from collections import Counter

import pandas as pd
import pytest

from footage import write_video
from vidmem._config.completion import complete_config
from vidmem._inputs.datasets.availability import listed_otherwise
from vidmem._inputs.listing import fraction
from vidmem._inputs.listing.corpus import list_source, listed_items
from vidmem._inputs.listing.listing_files import KEPT_LISTS
from vidmem._models.prompts.audit_prompts import prompts_of_shards
from vidmem._models.prompts.caption_ranks import ranks_by_repeats
from vidmem._report.phrases import part_warning
from vidmem._report.searched_part import searched_part
from vidmem._workflow.part_files import save_part_files
from vidmem._workflow.sizing.measuring import measure_corpus
from vidmem.errors import VidmemError
from workflow_helpers import ROOT, config_in

REPEATS = {"": 40, "rain": 5, "waves": 20, "snow": 9, "fire": 2, "smoke": 2} | {f"once {one}": 1 for one in range(22)}
ROWS = list(enumerate(Counter(REPEATS).elements(), 1000))
COLUMNS = {"webvid": ["videoid", "name"], "openvid": ["video", "caption"], "laion": ["url", "caption"]}


def listed(folder, rows=ROWS, kind="webvid", captions=3, videos=3):
    pd.DataFrame(rows, columns=COLUMNS[kind]).to_csv(folder / "list.csv", index=False)
    source = {"name": "w", "kind": kind, "path": str(folder / "list.csv"), "split": "member", "repository": None}
    return source | {"repeated_captions": {"captions": captions, "videos": videos}}


def clips_of(source):
    rows = [(item.clip_id, item.caption, json.dumps({"listed": dict(item.expect)})) for item in list_source(source)]
    return pd.DataFrame(rows, columns=["clip_id", "caption", "provenance"]).assign(
        source="w", split="member", copies=1, status="ok"
    )


@pytest.mark.parametrize("kind", COLUMNS)
def test_the_part_has_some_videos_of_the_most_repeated_captions(tmp_path, kind):
    items = list_source(listed(tmp_path, kind=kind))
    assert [item.caption for item in items] == ["waves"] * 3 + ["snow"] * 3 + ["rain"] * 3
    assert {(int(item.name), item.caption) for item in items} <= set(ROWS)
    assert len(list_source(listed(tmp_path, kind=kind, captions=50))) == 13


def test_the_part_stays_in_another_order_and_within_a_larger_one(tmp_path):
    items = list_source(listed(tmp_path, captions=4))  # the fourth place is a tie
    assert list_source(listed(tmp_path, ROWS[::-1], captions=4)) == items
    assert set(items) < set(list_source(listed(tmp_path, captions=5, videos=4)))
    assert [item.name for item in list_source(listed(tmp_path, ROWS * 2, captions=4))] == [item.name for item in items]


def test_the_named_files_stay_as_videos_arrive(tmp_path):
    corpora = {"c": {"sources": [listed(tmp_path)]}}
    save_part_files(corpora, tmp_path)
    before = pd.read_csv(tmp_path / "part.csv")
    for name in (*before["name"][:2], ROWS[-1][0]):
        write_video(tmp_path / f"{name}.mp4", frames=2)
    for name, failed_download in zip(before["name"][-2:], ("", "<html>404</html>")):
        (tmp_path / f"{name}.mp4").write_text(failed_download)
    save_part_files(corpora, tmp_path)
    assert list(pd.read_csv(tmp_path / "part.csv")["path"]) == list(before["path"])
    assert "9 of 100 items. Here: 2. Missing: 7. Captions with a video here: 1 of the 3" in (tmp_path / "part.txt").read_text()


def test_the_counts_of_an_item_are_not_compared_with_its_file(tmp_path):
    assert listed_otherwise(tmp_path / "video.mp4", list_source(listed(tmp_path))[0].expect) == ("", "")


def test_a_run_counts_the_captions_once(tmp_path, monkeypatch):
    source = listed(tmp_path)
    expected = list_source(source)
    monkeypatch.setenv(KEPT_LISTS, str(tmp_path / "lists"))
    next(listed_items(source))
    monkeypatch.setattr(fraction, "choose_by_captions", None)
    assert list_source(source) == expected
    assert fraction.count_left_out(source) == {"member": 91}


def test_prompts_go_by_the_counts_of_the_whole_list_and_spares_replace_dead_ones(tmp_path):
    clips = clips_of(listed(tmp_path))
    ranks = ranks_by_repeats([clips[::2], clips[1::2]])
    assert sorted(-ranks) == [5, 9, 20]
    assert list(prompts_of_shards([clips], ["member"], 2, ranks)["prompt"]) == ["waves", "snow"]
    clips.loc[:4, "status"] = "gone"
    assert list(prompts_of_shards([clips], ["member"], 2, ranks)["prompt"]) == ["snow", "rain"]


def test_the_answer_says_that_the_part_is_not_random_even_without_the_list(tmp_path):
    source = listed(tmp_path)
    clips = clips_of(source)
    (tmp_path / "list.csv").unlink()
    warning = part_warning(searched_part([source], [clips]))
    assert "(9 of 100 items, chosen by repeated captions)" in warning
    assert "not a random sample" in warning


def test_a_list_without_repeated_captions_is_an_error(tmp_path):
    with pytest.raises(VidmemError, match="none in 22 rows"):
        list_source(listed(tmp_path, ROWS[-22:]))


@pytest.mark.parametrize(
    ("keys", "words"),
    [
        ({"fraction": 0.5}, "one way to choose a part"),
        ({"split": "heldout"}, "a random sample"),
        ({"kind": "ucf101"}, "repeated_captions with a kind of"),
        ({"repeated_captions": {"captions": 5}}, "videos"),
    ],
)
def test_wrong_keys_are_refused_before_the_first_job(schema, keys, words):
    config = config_in(ROOT, "configs/paper-video-captions.yaml")
    config["corpora"]["webvid"]["sources"][0] |= keys
    with pytest.raises(VidmemError, match=words):
        complete_config(config, schema)


def test_the_shipped_configuration_needs_under_3000_videos(tmp_path, schema):
    config = complete_config(config_in(ROOT, "configs/paper-video-captions.yaml"), schema)
    sources = config["corpora"]["webvid"]["sources"]
    for source in sources:  # WebVid's validation list has this length
        source["path"] = listed(tmp_path, [(one, f"clip {one % 700}") for one in range(5000)])["path"]
    assert sum(len(list_source(source)) for source in sources) < 3000
    assert measure_corpus(config, "webvid").items == config["estimate"]["clips"]["webvid"]
