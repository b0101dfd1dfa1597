"""The audit of any release opens with its answer and all its matches. What it did not store is null."""

import json

import pandas as pd
import pytest

import vidmem
from museum.make import MUSEUM, releases_in, unpack
from vidmem._report.match_rows import COLUMNS

KINDS = ("audits", "folders", "decisions", "checkpoints", "first_pass", "literature", "arrays", "parts", "pairs")
WITHOUT_TABLE = ["audits/653d54d", "audits/b8fa1d5", "audits/c2f3d33"]
WITH_TABLE = sorted({f"{kind}/{release}" for kind in KINDS for release in releases_in(kind)} - {*WITHOUT_TABLE})
WORDS = {"replays": "memorized", "inconclusive": "inconclusive", "no evidence": "no evidence"}


@pytest.fixture
def stored(exhibit, tmp_path):
    unpack(MUSEUM / f"{exhibit}.tar.xz", tmp_path)
    (verdict,) = tmp_path.glob("results/*/verdict.json")
    return verdict.parent


def with_flagged(part):
    """The one key that has another name today."""
    return {"flagged" if key == "memorised" else key: value for key, value in part.items()}


@pytest.mark.parametrize("exhibit", WITH_TABLE)
def test_it_has_its_answer_and_every_cell_of_its_table(stored):
    result = vidmem.load_results(stored)
    models = json.loads((stored / "verdict.json").read_text(), object_hook=with_flagged)["models"]
    assert result.verdict["models"] == models
    answers = {model[kind]["answer"] for model in models.values() for kind in ("content", "motion")}
    assert result.answer == next(word for answer, word in WORDS.items() if answer in answers)
    table = pd.read_csv(stored / "tables/matches.csv", dtype={"training_file": str, "training_source": str})
    assert list(result.matches) == COLUMNS
    pd.testing.assert_frame_equal(result.matches[list(table)].mask(result.matches[list(table)] == ""), table, check_dtype=False)
    unknown = result.matches.drop(columns=[*table, "memorized"])
    assert unknown.isna().all(axis=None)
    assert {*result.copies["generated_id"]} <= {*result.memorized["generated_id"]}
    assert "<pre>" in result._repr_html_()


@pytest.mark.parametrize("exhibit", WITHOUT_TABLE)
def test_without_a_table_of_matches_it_has_every_score(stored):
    result = vidmem.load_results(stored)
    assert list(result.matches) == COLUMNS
    for name, model in result.verdict["models"].items():
        scores = pd.read_parquet(stored / f"scores/generated-{name}.parquet")
        for kind in ("content", "motion"):
            expected = scores[scores["metric"] == model[kind]["definition"]["metric"]].set_index("clip_id")
            found = result.matches.query("model == @name and kind == @kind").set_index("generated_id").loc[expected.index]
            assert len(found) == len(expected) > 0
            assert found["score"].tolist() == pytest.approx(expected["value"].tolist(), abs=1e-6, nan_ok=True)
            assert found["flagged"].tolist() == expected["verdict"].tolist()
    assert result.matches[["verified", "memorized"]].isna().all(axis=None)
    assert (result.answer, len(result.copies), result._repr_html_().count("<img")) == ("inconclusive", 0, 8)


@pytest.mark.parametrize("exhibit", ["audits/22ea0ed"])
def test_only_a_copy_is_known_to_be_memorized_where_a_release_did_not_judge_that(stored):
    matches = vidmem.load_results(stored).matches
    assert matches["verified"].any()
    assert matches["memorized"].notna().tolist() == matches["verified"].tolist()


@pytest.mark.parametrize("exhibit", ["checkpoints/4ce4cb46"])
def test_checkpoints_have_all_columns(stored):
    checkpoints = vidmem.load_results(stored).checkpoints
    assert checkpoints["copies"].tolist() == [0, 0, 2]
    assert checkpoints[["flagged", "copied_motion", "ruled_out"]].isna().all(axis=None)


@pytest.mark.parametrize("exhibit", ["decisions/22ea0ed"])
def test_decisions_open_and_hold_for_files_that_are_read_today(stored, tmp_path):
    """A decision names two contents by their hashes, which today's readers must compute as the release did."""
    assert {*vidmem.load_results(stored).copies["generated_file"]} == {"stars.jpg"}
    unpack(MUSEUM / "folders/22ea0ed.tar.xz", tmp_path)
    options = {"descriptor": "sscd-128", "progress": False, "labels": tmp_path / "decisions.csv"}
    found = vidmem.scan(tmp_path / "clips", tmp_path / "samples", **options)
    assert {*found.copies["generated_file"]} == {"stars.jpg"}
