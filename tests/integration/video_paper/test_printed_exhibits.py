"""What the tables and figures of the folder `paper` say, and what lies beside them."""

import os
import re
import subprocess
import sys

import matplotlib.pyplot as plt
import numpy as np
import pandas as pd
import pytest

import printed_papers as stated
from printed_figures import assert_legible, assert_printable, drawn_words
from printed_papers import NAMES, StatedRun, inversion
from vidmem._invmm.exhibits import ablation, detection
from vidmem._report.exhibits.charts import panel_grid
from vidmem._report.exhibits.column_figures import fitted_line
from vidmem._report.exhibits.figures import save_figure
from vidmem._report.exhibits.paper_files import PaperFigure, draw_paper_figure, save_paper_table
from vidmem._video_paper.exhibits import panels, table1, table2, table3


@pytest.fixture
def saved(tmp_path):
    """Save a table, and return the texts of its files by what follows its name."""

    def save(table):
        save_paper_table(str(tmp_path / "t.csv"), pd.DataFrame({"value": [1]}), table)
        return {path.name[1:]: path.read_text(encoding="utf-8") for path in tmp_path.glob("t*")}

    return save


def test_table_1_has_the_published_layout_and_its_baselines_beside_it(saved):
    files = saved(table1.validation_exhibit(stated.validation_values(), 0.95))
    assert re.findall(r"\\begin\{tabular\}\[t\]\{@\{\}(\w+)", files[".tex"]) == ["lrrrrrrrr", "lrr"]
    assert r"\multicolumn{2}{c}{$k = 3$}" in files[".tex"]
    assert r"\cmidrule(lr){6-7}" in files[".tex"]
    assert "OFS-k w/ NMF" + " & 0.750 & 0.500" * 4 + r" \\" in files[".tex"]
    assert "| GSSCD | 0.900 | 0.500 |\n" in files[".md"]
    assert "| GSSCD | 1,200 | 3,400 | 0.900 (0.600 to 0.950) | 0.995 | 0.919 |" in files["_baselines.md"]
    assert "were not measured here" in files["_notes.tex"]


def test_the_papers_definition_is_called_so_and_no_table_speaks_as_vidmem(tmp_path, saved):
    run = StatedRun(tmp_path, ["a", "b"])
    for table in (
        table2.memorization_exhibit(run, stated.rate_values("ab")),
        table3.detection_exhibit(run, stated.detection_values("ab")),
    ):
        files = saved(table)
        for name, text in files.items():
            assert all("paper's definition" in line for line in text.splitlines() if re.search("(are|as) memorized", line))
            assert name == ".csv" or "paper's definition" in text
        assert not re.search(r"(?i)\b(our|we)\b", "".join(files.values()))
        assert not re.search(r"(?i)\b(csv|vidmem|audit|published|mismatched|tiny|scriptsize|resizebox)\b", files[".tex"])
    assert "80 of 1,156 samples are memorized by the paper's definition" in files["_notes.md"]


def test_tables_without_motion_explain_no_motion(tmp_path, saved):
    rates = table2.memorization_exhibit(StatedRun(tmp_path, ["a"]), stated.rate_values("a", has_motion=False))
    for table in (table1.validation_exhibit(stated.validation_values(np.nan), 0.95), rates):
        files = saved(table)
        assert not re.search("OFS|NMF|[Mm]otion|†", files[".md"] + files["_baselines.md"])
        assert re.search("motion could not be judged|Motion was not compared", files["_notes.md"])
        assert "NMF" not in files["_notes.md"]


def test_long_names_are_wrapped_and_leave_the_layout_whole(tmp_path, saved):
    run = StatedRun(tmp_path, NAMES)
    rates = table2.memorization_exhibit(run, stated.rate_values(NAMES))
    for table, numbers in ((rates, "rrrr"), (table3.detection_exhibit(run, stated.detection_values(NAMES)), "lrrrrrr")):
        assert {*re.findall(r"\\begin\{tabular\}.*\\linewidth\}(\w+)", saved(table)[".tex"])} == {numbers}


def test_a_row_of_best_matches_is_marked(tmp_path, saved):
    files = saved(table2.memorization_exhibit(StatedRun(tmp_path, ["a"]), stated.rate_values("a", paired_by="content")))
    assert "| a (WebVid-10M)† | 100.00 | -0.25 | 100.00 | -0.25 |" in files[".md"]
    assert "† These samples have no prompts" in files[".md"]
    assert "of its prompt" not in files["_notes.md"]


def test_a_row_names_its_dataset_unless_that_is_the_only_one_and_has_no_name(tmp_path):
    values = stated.rate_values("abbc").assign(dataset=["default", "training", "other", "ucf101"])
    (cells,) = table2.memorization_exhibit(StatedRun(tmp_path, "abc"), values).parts
    assert cells.iloc[:, 0].tolist() == ["a", "b (training)", "b (other)", "c (UCF-101)"]


def test_an_empty_table_says_why_and_keeps_no_earlier_baselines(tmp_path, saved):
    run = StatedRun(tmp_path, ["a"])
    assert "_baselines.tex" in saved(table3.detection_exhibit(run, stated.detection_values("a")))
    files = saved(table3.detection_exhibit(run, stated.detection_values("")))
    assert {*files} == {".csv", ".md", ".tex", "_notes.md", "_notes.tex"}
    assert re.fullmatch("%.*No guidance was recorded for a.*\n", files[".tex"])


@pytest.mark.parametrize(
    ("modes", "n_images", "said", "unsaid"),
    [
        (["none"], 10, "AUC: InvMM", "prompt|[Mm]agnitude|Wen|TPR|captions"),
        (["none"], 9, "3 of 9", "AUC|Parentheses"),
        (["none"], 9, "Above every negative: the images of the first group", "AUC"),
        (["empty"], 100, "with a fixed prompt", "[Mm]agnitude|100 negatives"),
        (["caption"], 100, "TPR at 1 % FPR: Magnitude", "Text-conditional"),
        (["none", "caption"], 100, "Text-conditional models get a fixed prompt", "with a fixed prompt"),
    ],
)
def test_invmms_table_speaks_only_of_what_it_has(tmp_path, saved, modes, n_images, said, unsaid):
    methods = {f"m{place}": ["invmm", "loss"] + ["magnitude"] * (mode == "caption") for place, mode in enumerate(modes)}
    run = StatedRun(tmp_path, inversions=dict(zip(methods, map(inversion, modes))))
    files = saved(detection.detection_exhibit(run, stated.inverted_values(methods, n_images), [*methods]))
    assert said in files[".md"]
    assert re.findall(unsaid, "".join(files.values())) == []


def test_an_unconditional_inversion_is_left_out_for_its_weight_and_not_for_a_prompt(tmp_path):
    run = StatedRun(tmp_path, inversions={"m": inversion(**{detection.FIXED_WEIGHT: 1})})
    (note,) = detection.detection_exhibit(run, stated.inverted_values({}), []).notes
    assert ("fixed weight" in note, "prompt" in note) == (True, False)


FIGURES = {
    "one model": lambda: panels.gallery(stated.pair_rows(["a"] * 4), "Pairs"),
    "wide videos": lambda: panels.gallery(stated.pair_rows(NAMES[:5], (36, 64)), "Pairs"),
    "tall videos": lambda: panels.gallery(stated.pair_rows(NAMES[:5], (64, 36)), "Pairs"),
    "images": lambda: panels.image_pairs(stated.pair_rows(NAMES)),
    "motion": lambda: panels.motion_pairs(stated.motion_rows(NAMES[:5]), "Pairs"),
    "weights": lambda: ablation.ablation_figure(stated.ablation_values(["fixed at 0", "fixed at 1", "adaptive"]), 0.95),
    "no replica": lambda: ablation.ablation_figure(stated.ablation_values(["adaptive"]), 0.95),
    "many weights": lambda: ablation.ablation_figure(stated.ablation_values(NAMES, NAMES[:3]), 0.95),
}


@pytest.mark.parametrize("name", FIGURES)
def test_a_figure_fits_a_column_in_type_of_8_points(tmp_path, name):
    made = FIGURES[name]()
    draw_paper_figure(StatedRun(tmp_path), "figure1", lambda: made)
    assert_printable(tmp_path / "paper/figure1.pdf", sizes=[8])
    assert made.figure.get_figheight() < 7.1
    assert_legible(made.figure)


@pytest.mark.parametrize("name", ["one model", "wide videos", "tall videos", "motion"])
def test_the_words_beside_two_rows_of_frames_keep_their_distance(name):
    figure = FIGURES[name]().figure
    boxes = drawn_words(figure)
    upper, lower = (boxes[text] for text in figure.axes[0].texts)
    assert upper.y0 - lower.y1 > 0.1 * figure.dpi
    plt.close(figure)


@pytest.mark.slow
def test_a_pdf_has_the_same_bytes_in_another_process(tmp_path):
    program = (
        "import sys, printed_papers as stated; from vidmem._video_paper.exhibits.panels import gallery; "
        "from vidmem._report.exhibits.figures import save_figure; "
        "save_figure(gallery(stated.pair_rows(stated.NAMES[:3]), '').figure, sys.argv[1])"
    )
    for seed in "12":
        environment = os.environ | {"PYTHONHASHSEED": seed, "PYTHONPATH": os.pathsep.join(sys.path)}
        subprocess.run([sys.executable, "-c", program, tmp_path / f"{seed}.png"], env=environment, check=True)
    assert (tmp_path / "1.pdf").read_bytes() == (tmp_path / "2.pdf").read_bytes()


def test_the_last_digits_of_a_layout_do_not_reach_a_pdf(tmp_path):
    for name, noise in (("one", 0), ("other", 1e-11)):
        figure, _ = panel_grid(2, 2)
        figure.get_layout_engine().set(w_pad=0.04 + noise)
        save_figure(figure, tmp_path / f"{name}.png")
    assert (tmp_path / "one.pdf").read_bytes() == (tmp_path / "other.pdf").read_bytes()


def test_a_figure_keeps_no_words_of_an_earlier_run(tmp_path):
    run, folder = StatedRun(tmp_path), tmp_path / "paper"
    draw_paper_figure(run, "figure1", lambda: PaperFigure(None, "No sample has a prompt."))
    assert "includegraphics" not in (folder / "figure1.tex").read_text()
    assert "No sample has a prompt." in (folder / "figure1_notes.tex").read_text()
    draw_paper_figure(run, "figure1", lambda: PaperFigure(plt.figure(), "A caption."))
    assert [path.name for path in folder.glob("*.tex")] == ["figure1.tex"]
    draw_paper_figure(run, "figure1", lambda: 1 / 0)
    assert [*folder.glob("*.tex")] == []


def test_a_gallery_without_a_pair_above_the_threshold_says_so():
    made = panels.gallery([row | {"score": 0.4} for row in stated.pair_rows(["a"])], "Pairs")
    plt.close(made.figure)
    assert "GSSCD 0.400 ≤ 0.4, 16x in training" in [text.get_text() for text in made.figure.texts]
    assert "none of these pairs" in made.caption


def test_long_names_of_checkpoints_stay_distinct():
    names = [fitted_line(f"A long name of a model that was trained on videos, step {step}", 1.5) for step in (1000, 2000)]
    assert [name[-4:] for name in names] == ["1000", "2000"]
