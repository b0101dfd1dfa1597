"""Another wording of a reason or an error changes no decision. tests/workflow/test_reason_codes.py tries whole runs."""

import ast
import pickle

import pytest

from syntax import nodes_of
from trainer_folders import fill, folder_source, view
from training_sets import tables_of
from vidmem._base.needs import Mismatch, Need, as_error, correction
from vidmem._base.reasons import reworded
from vidmem._base.where import ConfigKey, InFile, OfSource
from vidmem._inputs.datasets.items.roles import REGULARIZATION
from vidmem._inputs.listing.examples.trainer_folders import SAMPLE, TrainerFolders, regularization_ids
from vidmem._tools.split.answer import split_answer
from vidmem._tools.split.choice import split_table
from vidmem.errors import VidmemError

SWAPPED = {"prior": reworded(REGULARIZATION, str(SAMPLE)), "sample": reworded(SAMPLE, str(REGULARIZATION))}
"""Each reason with the text of the other one."""


def in_other_words(value):
    """A typed text with the same fields, and nothing of its wording."""
    other = str.__new__(type(value), "in other words")
    for name in value.__slots__:
        setattr(other, name, getattr(value, name))
    return other


def test_a_split_places_what_is_set_aside_by_its_code():
    tables = tables_of([{"id": name} for name in ("a", "b", *SWAPPED)])
    table = split_table(tables, {}, 0.5, 0, False, None, SWAPPED).set_index("id")
    assert table.loc[["prior", "sample"], "side"].tolist() == ["training", "left out"]
    earlier = dict.fromkeys(SWAPPED, "training")
    assert split_answer(split_table(tables, earlier, 0.5, 0, False, None, SWAPPED), "")["not_set_aside"] == ["sample"]


def test_regularization_images_are_known_by_their_code(tmp_path, monkeypatch):
    fill(tmp_path, {"a.png": view(0)})
    monkeypatch.setattr(TrainerFolders, "set_aside", lambda _: SWAPPED)
    assert regularization_ids(folder_source(tmp_path)) == ["prior"]


def test_the_remedy_follows_from_the_kind_of_place(tmp_path):
    def remedy(where, path):
        return correction(VidmemError("a", "b", in_other_words(where)), str(path), "put it there")

    (file := tmp_path / "clips.csv").touch()
    assert remedy(ConfigKey("seed"), tmp_path / "absent") == "correct in other words"
    assert remedy(InFile(file, "line 2"), file) == remedy(OfSource(file, "training"), file) == "correct in other words"
    assert remedy(OfSource(tmp_path, "training"), tmp_path) == "put it there"


def test_a_need_becomes_an_error_by_its_parts():
    error = as_error(Need("Models", "net", "missing", in_other_words(Mismatch("16 frames", "8"))), "a model")
    assert (error.expected, error.got) == ("16 frames", "8")
    error = as_error(Need("Lists", "list", "missing", "a caption: as expected, it rains"), "a list")
    assert (error.expected, error.got) == ("a list", "a caption: as expected, it rains")


@pytest.mark.parametrize("where", [ConfigKey("seed"), InFile("a.csv", "line 2"), OfSource("a.csv", "training")])
def test_a_place_keeps_its_parts_when_its_error_leaves_a_process(where):
    back = pickle.loads(pickle.dumps(VidmemError("a", "b", where))).where
    assert back == where
    assert all(getattr(back, name) == getattr(where, name) for name in where.__slots__)


WORDED = {"where", "expected", "hint", "found", "reason"}
PARSING = {
    "startswith",
    "endswith",
    "removeprefix",
    "removesuffix",
    "partition",
    "rpartition",
    "split",
    "sub",
    "search",
    "match",
}


def parses_words(node: ast.AST) -> bool:
    """Whether it takes a worded attribute apart, or compares it with a text."""
    if isinstance(node, ast.Call) and getattr(node.func, "attr", "") in PARSING:
        parts = [node.func.value, *node.args]
    elif isinstance(node, ast.Compare) and not isinstance(node.ops[0], ast.Is | ast.IsNot):
        parts = [node.left, *node.comparators]
        if not any(" " in str(getattr(part, "value", "")) for part in parts if isinstance(part, ast.Constant)) and not any(
            getattr(part, "id", "").isupper() for part in parts
        ):
            return False
    else:
        return False
    return any(isinstance(part, ast.Attribute) and part.attr in WORDED for part in parts)


def test_no_module_parses_the_words_of_an_error_or_a_need(root):
    files = (root / "workflow_scripts").rglob("*.py")
    assert [f"{path.name}:{node.lineno}" for path in files for node in nodes_of(path) if parses_words(node)] == []


@pytest.mark.parametrize(
    "code",
    [
        'error.where.startswith("config")',
        're.sub("a", "", error.where)',
        "error.expected == FETCHED",
        'one.found != "not there"',
    ],
)
def test_such_code_is_found(code):
    assert parses_words(ast.parse(code, mode="eval").body)
