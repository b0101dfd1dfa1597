"""Every ordinary form of a list gives the same clips, prompts and labels; an unclear one a message, with all that is wrong."""

import json

import pandas as pd
import pytest

from list_forms import FORMS, ROWS, UNCLEAR, save
from stated_facts import assert_states
from vidmem._audit.calibrate.labels import listed_labels
from vidmem._inputs.datasets.items.item import file_state
from vidmem._inputs.listing.corpus import list_source
from vidmem._inputs.listing.samples.listing import list_made
from vidmem._inputs.listing.samples.reading import provenance_of
from vidmem._models.prompts.prompt_lists import load_prompt_list
from vidmem.errors import VidmemError


def listed(path, kind="list"):
    return list_source({"name": "s", "kind": kind, "path": str(path), "split": "member"})


def told(path):
    return [(item.name, item.caption, item.copies, item.split, item.start_s) for item in listed(path)]


CLIPS = [
    (path, caption, int(copies) * (split == "member"), split, float(start)) for path, caption, copies, split, start in ROWS[1:]
]


@pytest.mark.parametrize("form", FORMS)
def test_every_ordinary_form_gives_the_same_clips(tmp_path, form):
    assert told(save(tmp_path, FORMS[form], ROWS)) == CLIPS


@pytest.mark.parametrize("form", FORMS)
def test_generated_clips_and_prompts_have_the_same_forms(tmp_path, form):
    path = save(tmp_path, FORMS[form], ROWS)
    assert [one.item.caption for one in list_made("m", {"path": str(path), "captions": "none"})] == [row[1] for row in ROWS[1:]]
    assert list(load_prompt_list(path).table["prompt"]) == [row[1] for row in ROWS[1:]]


@pytest.mark.parametrize("form", UNCLEAR)
def test_an_unclear_form_is_told_with_its_line_and_cell(tmp_path, form):
    write, messages = UNCLEAR[form]
    with pytest.raises(VidmemError) as caught:
        listed(save(tmp_path, write, ROWS))
    assert all(message in str(caught.value) for message in messages), str(caught.value)


def test_one_message_has_all_that_is_wrong(tmp_path):
    wrong = "a.mp4,a,many,train,0\nb.mp4,b,1,member,soon\nc.mp4,c, d,1,member,0\n"
    (tmp_path / "l.csv").write_text(",".join(ROWS[0]) + "\n" + wrong + "x.mp4,,,,-1\n" * 20)
    with pytest.raises(VidmemError) as caught:
        listed(tmp_path / "l.csv")
    message = str(caught.value)
    assert all(word in message for word in ("24: ", "line 2: 'many'", "line 2: 'train'", "line 3: 'soon'", "14 more")), message
    assert "heldout" in message.partition("Hint: ")[2]


def test_a_total_within_a_list_is_a_row(tmp_path):
    (tmp_path / "l.csv").write_text("path,copies\nTotal,3\na.mp4,3\n")
    assert [item.name for item in listed(tmp_path / "l.csv")] == ["Total", "a.mp4"]


def test_what_tools_note_of_generated_clips_is_read(tmp_path):
    rows = {
        "path": ["a.mp4", "b.mp4"],
        "prompt": ["a", "b"],
        "seed": [2**64 - 1, 2**63],
        "settings": [{"steps": 5}, {"steps": 6}],
    }
    table = pd.DataFrame(rows | {"created": pd.to_datetime(["2026-05-01 00:00", "2026-05-02 12:30"])})
    table["seed"] = table["seed"].astype("uint64")
    table.to_parquet(tmp_path / "l.parquet")
    first, second = list_made("m", {"path": str(tmp_path / "l.parquet"), "captions": "none"})
    assert (first.seed, provenance_of(first)["seed"], json.loads(first.noted["settings"])) == (-1, str(2**64 - 1), {"steps": 5})
    assert second.noted["created"] == "2026-05-02T12:30:00"
    (tmp_path / "l.csv").write_text("path,seed\na.mp4,1.2345678901234567e+18\nb.mp4,7.0\n")
    found = list_made("m", {"path": str(tmp_path / "l.csv"), "captions": "none"})
    assert [(one.seed, one.noted.get("seed")) for one in found] == [(-1, "1.2345678901234567e+18"), (7, None)]


def test_labels_are_read_in_the_forms_of_spreadsheets(tmp_path):
    (tmp_path / "l.csv").write_text("First;Second;Label;note\na; b ;1.0;x\n;;;\na;c;Not;\n")
    assert listed_labels(tmp_path / "l.csv") == [(2, "a", "b", "1", ""), (4, "a", "c", "not", "")]


def test_paths_of_windows_and_accents_of_another_system_are_found(tmp_path):
    (tmp_path / "clips").mkdir()
    for name in ("a.mp4", "cafe\u0301.mp4"):
        (tmp_path / "clips" / name).write_bytes(b"x")
    (tmp_path / "l.csv").write_text("path\nclips\\a.mp4\nclips/caf\xe9.mp4\n", encoding="utf-8")
    assert all(file_state(item) for item in listed(tmp_path / "l.csv"))


def test_ids_that_a_spreadsheet_changed_name_their_files(tmp_path):
    (tmp_path / "l.csv").write_text("videoid,name\n1066674784.0,a\n1.06667E+09,b\n")
    first, second = listed(tmp_path / "l.csv", "webvid")
    assert first.path.endswith("/1066674784.mp4")
    assert_states(second.problem, "1.06667E+09", "spreadsheet", "as a number")
    (tmp_path / "00012").mkdir()
    (tmp_path / "00012/000123456.jpg").write_bytes(b"x")
    (tmp_path / "k.csv").write_text("url,caption,key\nhttp://a,a,123456\n")
    (item,) = listed(tmp_path / "k.csv", "laion")
    assert str(tmp_path / "00012/000123456.jpg") in [place.file for place in item.places]


def test_a_listed_clip_has_one_of_its_captions(tmp_path):
    table = pd.DataFrame({"video": ["a.mp4"], "caption": [["A cup.", "A spoon."]]})
    table.to_parquet(tmp_path / "l.parquet")
    table.to_csv(tmp_path / "l.csv")
    for path in (tmp_path / "l.parquet", tmp_path / "l.csv"):
        (item,) = listed(path, "openvid")
        assert (item.caption, item.noticed) == ("A cup.", "its caption is the first of 2")
