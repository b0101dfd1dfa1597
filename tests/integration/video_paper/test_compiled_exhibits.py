"""Tables and figures with many models, hostile names and missing values, in a real LaTeX."""

import shutil
import string

import numpy as np
import pandas as pd
import pytest

import printed_papers as stated
from exhibit_runs import save_exhibit
from latex_runs import LAYOUTS, compile_document, compile_inputs, compile_paper, needs_latex
from printed_papers import NAMES, StatedRun, inversion
from vidmem._config.descriptor_words import content_labels, with_descriptor
from vidmem._invmm.exhibits import ablation, detection
from vidmem._report.exhibits.latex_text import as_latex, width_of
from vidmem._report.exhibits.paper_document import document_of
from vidmem._report.exhibits.paper_files import PaperFigure, draw_paper_figure, save_paper_table
from vidmem._report.exhibits.table_files import Exhibit
from vidmem._video_paper.exhibits import panels, table1, table2, table3

pytestmark = [pytest.mark.slow, needs_latex]
CLASS_OPTIONS = [*LAYOUTS, "11pt,onecolumn", "11pt,twocolumn"]


def save_tables(folder, tables):
    for name, table in tables.items():
        save_paper_table(str(folder / f"{name}.csv"), pd.DataFrame(), table)
    (folder / "paper.tex").write_text(document_of([f"{name}.csv" for name in tables]))


@pytest.fixture(scope="module")
def hostile(tmp_path_factory):
    root = tmp_path_factory.mktemp("hostile")
    labels = [f"{name} {number}" for name in NAMES for number in range(3)]
    run = StatedRun(root, labels, {name: inversion("caption") for name in NAMES})
    methods = dict.fromkeys(NAMES, ("invmm", "magnitude", "loss"))
    inverted = pd.concat([stated.inverted_values(methods), stated.inverted_values(methods, 3).assign(group=NAMES[0])])
    weights = stated.ablation_values(NAMES, NAMES[:2])
    tables = {
        "table1": table1.validation_exhibit(stated.validation_values(), 0.95),
        "table2": table2.memorization_exhibit(run, stated.rate_values(labels)),
        "table3": table3.detection_exhibit(run, stated.detection_values(labels)),
        "invmm_detection": detection.detection_exhibit(run, inverted, NAMES),
        "invmm_weight": ablation.ablation_exhibit(weights, 0.95),
    }
    save_tables(root / "paper", tables)
    draw_paper_figure(run, "figure1", lambda: panels.gallery(stated.pair_rows([NAMES[1]] * 4), NAMES[0]))
    draw_paper_figure(run, "figure2", lambda: panels.gallery(stated.pair_rows(NAMES[:5]), "Pairs"))
    draw_paper_figure(run, "figure3", lambda: PaperFigure(None, NAMES[2]))
    draw_paper_figure(run, "figure4", lambda: panels.image_pairs(stated.pair_rows(NAMES)))
    draw_paper_figure(run, "invmm_weight", lambda: ablation.ablation_figure(weights, 0.95))
    return root / "paper"


@pytest.mark.parametrize("layout", LAYOUTS)
def test_paper_tex_holds_many_hostile_names_and_keeps_the_papers_numbers(hostile, tmp_path, layout):
    numbers = compile_paper(hostile, tmp_path / "a copy", layout)
    assert {name: number for name, number in numbers.items() if "baselines" not in name} == {
        "table1": "1", "table2": "2", "table3": "3", "figure1": "1", "figure2": "2", "figure4": "4",
        "invmm_detection": "1", "invmm_weight": "A1", "invmm_weight_figure": "3",
    }  # fmt: skip


@pytest.mark.parametrize(
    ("files", "shown"), [(["table1.csv"], ("table", "figure")), (["invmm_detection.csv"], ("invmm_detection",))]
)
def test_paper_tex_leaves_out_the_files_of_an_earlier_configuration(hostile, tmp_path, files, shown):
    folder = shutil.copytree(hostile, tmp_path / "paper")
    (folder / "paper.tex").write_text(document_of(files))
    labels = compile_paper(folder, tmp_path / "copy", "twocolumn")
    assert {label.startswith(shown) for label in labels} == {True}


@pytest.mark.parametrize("layout", LAYOUTS)
@pytest.mark.parametrize("descriptor", ["resnet-160", "some_lab/" + "W_" * 45])
def test_the_name_of_another_descriptor_fits_the_paper(tmp_path, descriptor, layout):
    run = StatedRun(tmp_path, ["a"], {"m": inversion(descriptor="resnet-160")}, descriptor)
    save_tables(tmp_path / "paper", stated.tables_of(run))
    rows = stated.pair_rows(["a"] * 4, metric=content_labels(descriptor)["gsscd"])
    caption = with_descriptor("Pairs.", descriptor)
    draw_paper_figure(run, "figure1", lambda: panels.image_pairs(rows)._replace(caption=caption))
    assert {"table1", "table2", "table3", "figure1"} <= compile_paper(tmp_path / "paper", tmp_path / "copy", layout).keys()


@pytest.mark.parametrize("options", CLASS_OPTIONS)
def test_these_tables_fit_an_authors_own_paper(hostile, tmp_path, options):
    files = [path for path in sorted(hostile.glob("*.tex")) if r"\begin{table" in path.read_text()]
    assert len(files) == 10
    compile_inputs(files, tmp_path, options)


@pytest.mark.parametrize("layout", LAYOUTS)
@pytest.mark.parametrize("paper", ["video", "invmm"])
def test_paper_tex_compiles_with_one_paper_and_nothing_to_show(tmp_path, paper, layout):
    run = StatedRun(tmp_path, ["a"], {"m": inversion("prompt")})
    tables = {
        "video": {
            "table1": table1.validation_exhibit(stated.validation_values().assign(auc=np.nan), 0.95),
            "table2": table2.memorization_exhibit(run, pd.DataFrame(columns=["model"])),
            "table3": table3.detection_exhibit(run, stated.detection_values("")),
        },
        "invmm": {
            "invmm_detection": detection.detection_exhibit(run, stated.inverted_values({}), []),
            "invmm_weight": ablation.ablation_exhibit(stated.ablation_values([]), 0.95),
        },
    }
    save_tables(tmp_path / "paper", tables[paper])
    assert compile_paper(tmp_path / "paper", tmp_path / "copy", layout) == {}


@pytest.mark.parametrize("options", CLASS_OPTIONS)
def test_full_extensions_fit_the_page(tmp_path, options):
    rates = {f"Rate of flagged prompts {number}": "100.0 % (-99.5 to 100.0)" for number in range(9)}
    names = [*NAMES, "0123456789abcdef" * 4 + ".mp4"] * 3
    tables = {
        "wide": pd.DataFrame({"Model": names, **rates, "Training item": names[::-1]}),
        "narrow": pd.DataFrame({"Model": ["*a", "[b]", ""], "Score": [0.5, np.nan, -1]}),
        "empty": pd.DataFrame(),
    }
    for name, table in tables.items():
        save_exhibit(tmp_path / f"tables/{name}", table, Exhibit(NAMES[0], " ".join(NAMES * 2), table))
    save_exhibit(tmp_path / "tables/plain", tables["wide"])
    save_exhibit(tmp_path / "tables/no_rows", tables["wide"].head(0))
    compile_inputs(sorted(tmp_path.glob("tables/*.tex")), tmp_path, options)


def test_no_letter_is_wider_than_the_writer_assumes(tmp_path):
    letters = string.ascii_letters + string.digits + string.punctuation + "“”…—†≤∞ßæÆŒłëÍçλωΔ猫🦬"
    checks = [rf"\hbox to {width_of(letter) * 8:.3f}pt{{\footnotesize {as_latex(letter)}\hfil}}" for letter in letters]
    file = tmp_path / "letters.tex"
    file.write_text("\n".join([r"\documentclass{article}\begin{document}", *checks, r"\end{document}"]))
    compile_document(file)
