"""A stored run that goes on loses its tables and figures under former names, and no file of the user."""

import pytest

from vidmem._report.exhibits.catalogue import FIGURES, TABLES
from vidmem._run.outdated_verdict import put_aside_former_files, remove_outdated
from vidmem._upgrade.exhibits import FORMER_FILES

RATES = "tables/memorization_rates.csv"
FORMER = {"tables/table2_memorization.csv", "tables/table2_memorization.tex", "figures/fig9_copies.svg"}


@pytest.fixture
def root(tmp_path):
    for name in FORMER:
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(name)
    return tmp_path


def files(root):
    return {path.relative_to(root).as_posix() for path in root.glob("*/*")}


def go_on(root):
    put_aside_former_files(root, [root / RATES])
    (root / RATES).touch()
    remove_outdated(root)


def test_each_successor_is_in_the_catalogue():
    assert FORMER_FILES.keys() <= {f"tables/{name}.csv" for name in TABLES} | {f"figures/{name}.png" for name in FIGURES}


def test_only_the_files_of_the_finished_job_go(root):
    others = {"figures/fig9_copies.pdf", "tables/table2_memorization.xlsx", "figures/fig7_detection_roc.png"}
    for name in others:
        (root / name).touch()
    go_on(root)
    assert files(root) == {RATES, *others}


def test_nothing_is_lost_before_the_successor_is_made(root):
    put_aside_former_files(root, [root / RATES])
    remove_outdated(root)
    assert {(root / name).read_text() for name in files(root)} == FORMER
    go_on(root)
    assert files(root) == {RATES}


def test_a_copy_that_the_user_makes_under_a_former_name_stays(root):
    go_on(root)
    (root / "tables/table2_memorization.csv").touch()
    go_on(root)
    assert files(root) == {RATES, "tables/table2_memorization.csv"}
