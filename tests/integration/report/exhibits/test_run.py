"""A run as its exhibits see it: files by name, and figures of which one that fails takes no other with it."""

import re

import matplotlib.pyplot as plt
import numpy as np
import pandas as pd
import pytest

from vidmem._base.store import save_csv
from vidmem._base.text import as_stated
from vidmem._report.exhibits.catalogue import FIGURES, PAGE_FIGURES, PAGE_TABLES, TABLES, module_of
from vidmem._report.exhibits.run import Run
from vidmem._report.exhibits.undrawn import is_drawn
from vidmem._run import paths
from vidmem.errors import VidmemError
from workflow_helpers import ROOT


@pytest.fixture
def run(tmp_path):
    files = [tmp_path / f"work/scores/{name}.parquet" for name in ("b", "a")]
    return Run(tmp_path, files, [tmp_path / f"figures/{name}.png" for name in ("one", "two")], {})


INVERSION = {"invmm_scores", "invmm_images", "invmm_factors"}  # named in a loop


def plain():
    figure, axis = plt.subplots()
    axis.plot([1, 2])
    return figure


def test_only_declared_files_are_opened(run):
    assert run.file(paths.SCORES(set="a")) == str(run.root / "work/scores/a.parquet")
    assert run.files(paths.SCORES) == [str(run.root / f"work/scores/{name}.parquet") for name in ("b", "a")]
    with pytest.raises(VidmemError, match=r"(?s)job declares.*scores/c\.parquet.*FILES in rules"):
        run.scores("c")


def test_a_figure_that_fails_says_why_and_the_next_one_is_drawn(run):
    def wrong():
        plain()
        raise ValueError("a caption of the user <b>")

    def unreadable():  # this fails only when it is drawn
        figure = plain()
        figure.text(0, 0, r"$\frac{$")
        return figure

    run.draw("one", unreadable)
    assert not is_drawn(run.root / "figures/one.png")
    run.draw("one", wrong)
    run.draw("two", plain)
    run.draw("three", wrong)  # nobody asked for it
    first, second = (run.root / f"figures/{name}.png" for name in ("one", "two"))
    assert (is_drawn(first), is_drawn(second)) == (False, True)
    assert "ValueError: a caption of the user &lt;b&gt;" in first.with_suffix(".svg").read_text()
    assert not (run.root / "figures/three.png").exists()
    assert plt.get_fignums() == []


def test_a_job_without_memory_fails_so_that_it_is_tried_again_with_more(run):
    def large():
        raise MemoryError

    with pytest.raises(MemoryError):
        run.draw("one", large)


def test_figures_show_the_numbers_of_the_tables(tmp_path):
    numbers = np.random.default_rng(0).uniform(0, 3, 50) ** 9
    table = pd.DataFrame({"share": [*numbers, np.inf, np.nan], "n": range(52), "name": "a"})
    save_csv(tmp_path / "table.csv", table)
    pd.testing.assert_frame_equal(as_stated(table), pd.read_csv(tmp_path / "table.csv"), check_dtype=False, check_exact=True)


def test_the_catalogue_has_what_the_subjects_make_and_nothing_else():
    subjects = {entry.subject for entry in [*TABLES.values(), *FIGURES.values()]}
    for subject in subjects:
        text = (ROOT / f"workflow_scripts/vidmem/{module_of(subject)}.py").read_text()
        for makes, entries in (("draw", FIGURES), ("save_table", TABLES)):
            own = {name for name, entry in entries.items() if entry.subject == subject}
            assert {name for name in own if f'"{name}' not in text and f"/{name}.csv" not in text} <= INVERSION, subject
            assert set(re.findall(rf'run\.{makes}\("(\w+)"', text)) <= own, subject
    assert all((ROOT / f"rules/report/{entry.caption}.rst").is_file() for entry in [*TABLES.values(), *FIGURES.values()])
    assert {*PAGE_TABLES.values()} <= TABLES.keys()
    assert {*PAGE_FIGURES.values()} <= FIGURES.keys()
