"""The tables and figures of the default audit in a real LaTeX."""

import re

import pytest

from latex_runs import LAYOUTS, compile_inputs, compile_paper, needs_latex, page_width, type_sizes
from printed_tables import with_printed_tables

pytestmark = [pytest.mark.slow, needs_latex, pytest.mark.parametrize("layout", LAYOUTS)]


def test_paper_tex_shows_every_table_and_figure_with_the_papers_number(default_audit, tmp_path, layout):
    numbers = compile_paper(default_audit / "paper", tmp_path / "elsewhere", layout)
    expected = {f"figure{number}": str(number) for number in range(1, 6)} | {"figure_pans": "A1"}
    for name, number in {"table1": "1", "table2": "2", "table3": "3", "invmm_detection": "1"}.items():
        expected |= {name: number, f"{name}_baselines": f"B{number}"}
    assert numbers == expected
    for figure in default_audit.glob("paper/figure*.pdf"):
        assert (page_width(figure), type_sizes(figure)) == (3.25, {8})


def test_every_table_fits_an_authors_own_paper(default_audit, tmp_path, layout):
    files = [path for path in sorted(with_printed_tables(default_audit).glob("*/*.tex")) if r"\begin{table" in path.read_text()]
    assert {path.parent.name for path in files} == {"paper", "tables"}
    printed = [line for path in files for line in path.read_text().splitlines() if not line.startswith("%")]
    assert [line for line in printed if re.search(r"(?i)\b(our|we|csv|vidmem|audit|documentation)\b", line)] == []
    compile_inputs(files, tmp_path, layout)
