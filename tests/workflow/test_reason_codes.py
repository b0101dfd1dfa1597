"""No decision reads the text of a reason, and tables that were stored without codes get those that they would have today."""

import json
import os
import subprocess
import sys
import tarfile

import pandas as pd
import pytest

import many_reasons
from many_reasons import MARK, outcomes, write_folders
from museum.make import MUSEUM, releases_in
from vidmem._base.reasons import Code, is_mainly, reasons_in
from vidmem._base.store import load_table, load_tables
from vidmem._compat.reason_codes import with_clip_codes, with_item_codes, with_pair_codes
from vidmem._tools.duplicates.answer import answer_of
from vidmem._tools.duplicates.files import load_duplicates

SEARCHES = ("duplicates", "split", "repeated split")


@pytest.fixture(scope="module")
def runs(weights, common):
    """The outcomes with the usual texts, and with MARK before each. The latter need a process of their own."""

    def run_both(folder):
        write_folders(folder)
        network = weights / "sscd_distilled"
        command = [sys.executable, many_reasons.__file__, folder, folder / "marked-run", network]
        with subprocess.Popen(command, env=os.environ | {"PYTHONPATH": os.pathsep.join(sys.path)}) as marked:
            results = outcomes(folder, folder / "usual-run", network)
        assert marked.returncode == 0
        (folder / "usual-run/outcomes.json").write_text(json.dumps(results))

    folder = common("many reasons", run_both)
    return [json.loads((folder / name / "outcomes.json").read_text()) for name in ("usual-run", "marked-run")]


def without_marks(value):
    """A result without MARK. Of a summary only the number of lines stays, because these quote reasons in part."""
    if isinstance(value, dict):
        return {key: len(inner) if key == "summary" else without_marks(inner) for key, inner in value.items()}
    if isinstance(value, list):
        return [*map(without_marks, value)]
    return value.replace(MARK, "") if isinstance(value, str) else value


def test_the_folders_give_many_kinds_of_reasons(runs):
    usual, _ = runs
    codes = {code for row in usual["clips"] for code in row["reason_code"].split("; ")}
    assert codes >= {
        *(Code.OTHER, Code.UNREAD, Code.ARRAY_SHAPE, Code.POINTER, Code.BLANK),
        *(Code.HIDDEN, Code.MASK, Code.PREVIEW, Code.NO_FOOTAGE),
        *(Code.LOST_CAPTION, Code.SCALED, Code.COMPOSITED, Code.DOUBTFUL_RANGE),
    }
    answer = usual["duplicates"]["answer"]
    assert (answer["n_leaks"], answer["n_duplicates"] > 0, len(answer["decided"])) == (1, True, 2)
    assert {pair["relation"] for pair in answer["review"]} == {"duplicate", "near duplicate"}
    assert usual["repeated split"]["answer"]["n_earlier"]


def test_the_mark_reaches_the_outputs(runs):
    _, marked = runs
    coverage = marked["verdict"]["models"]["generated"]["coverage"]
    answer = marked["duplicates"]["answer"]
    groups = [
        [row for row in marked["clips"] if row["reason"]],
        coverage["training"]["left_out"],
        coverage["generated"]["left_out"],
        [row for row in marked["duplicates"]["items"] if row["reason"]],
        answer["decided"],
        answer["not_compared"],
        [row for row in marked["repeated split"]["items"] if row["side"] in ("training", "held-out")],
    ]
    for rows in groups:
        assert {row["reason"][0] for row in rows} == {MARK}


@pytest.mark.parametrize("part", ["clips", "verdict", "matches", *SEARCHES])
def test_another_wording_changes_no_count_no_answer_and_no_list(runs, part):
    """The exit statuses of the options --fail-on-... follow from these verdicts and answers alone."""
    usual, marked = runs
    assert without_marks(marked[part]) == without_marks(usual[part])


def test_the_api_shows_no_codes_in_its_tables(runs):
    for search in SEARCHES:
        assert "reason_code" not in json.dumps(runs[0][search])


def test_derived_codes_and_details_are_those_of_today(runs):
    clips = pd.DataFrame(runs[0]["clips"])
    derived = with_clip_codes(clips[["reason"]])
    assert derived.to_dict("list") == clips[list(derived)].to_dict("list")


def test_derived_codes_of_duplicates_are_those_that_decide_today(runs):
    search = runs[0]["duplicates"]
    items = with_item_codes(pd.DataFrame(search["items"]))
    pairs = with_pair_codes(pd.DataFrame(search["pairs"]))
    assert items.loc[is_mainly(items, Code.LEAK), "file"].tolist() == ["rocket.png"]
    assert is_mainly(items, Code.NOT_COMPARED).sum() == len(search["answer"]["not_compared"])
    assert {file: code for file, code in zip(pairs["file"], pairs["reason_code"]) if code} == {
        "cup-again.png": Code.BOTH_STAY,
        "faint.npy#0": Code.BOTH_STAY,  # a crop of cat.png with more bits
        "cat-small.jpg": Code.CONFIRMED,
        "pilot-twin.png": Code.OVERRULED,
    }


def unpack_tables(kind, release, folder):
    """Unpack only the tables and the answers of an exhibit."""
    with tarfile.open(MUSEUM / kind / f"{release}.tar.xz") as archive:
        tables = (member for member in archive if member.name.endswith((".clips.parquet", ".csv", "duplicates.json")))
        archive.extractall(folder, tables, filter="data")  # from a list, it would decompress the archive twice


@pytest.mark.parametrize(("kind", "code"), [("audits", Code.OTHER), ("pairs", Code.NO_FILE), ("parts", Code.NO_FILE)])
def test_clip_tables_of_releases_get_codes_when_they_are_loaded(kind, code, tmp_path):
    for release in {*releases_in(kind)} - {"c2e243a0"}:  # which stored the codes
        unpack_tables(kind, release, tmp_path / release)
    paths = sorted(tmp_path.rglob("*.clips.parquet"))
    assert {*load_tables(paths)["reason_code"]} == {"", code}
    for path in paths:
        stored, clips = pd.read_parquet(path), load_table(path)
        assert "reason_code" not in stored
        pd.testing.assert_frame_equal(clips[list(stored)], stored)
        assert reasons_in(clips) == stored["reason"].tolist()  # it refuses an unknown code
        assert ((clips["reason_code"] == "") == (clips["reason"] == "")).all()
        pd.testing.assert_frame_equal(load_table(path, ["reason_code", "status"]), clips[["reason_code", "status"]])


@pytest.mark.parametrize("release", releases_in("duplicates")[1:])
def test_tables_of_duplicates_of_releases_give_the_answers_of_their_time(release, tmp_path):
    unpack_tables("duplicates", release, tmp_path)
    (path,) = tmp_path.rglob("duplicates.json")
    stored = json.loads(path.read_text())
    answer = answer_of(load_duplicates(path.parent), stored["search"])
    for key in ("groups", "not_compared", "n_duplicates", "n_leaks"):
        assert answer[key] == stored[key]
