"""Our tables as a paper prints them: every number is a number of the CSV, and nothing is left out without a word."""

import re
from itertools import product
from types import SimpleNamespace

import numpy as np
import pandas as pd
import pytest

from counted_evidence import SECTIONS, evidence_on
from exhibit_runs import save_exhibit
from stated_facts import assert_states
from vidmem._invmm.exhibits.scores import area_or_count
from vidmem._models.generation.detector_records import DETECTORS
from vidmem._report.exhibits.answer_rates import rates_exhibit
from vidmem._report.exhibits.detection import detection_exhibit
from vidmem._report.exhibits.table_files import ROWS, first_rows, to_latex, to_markdown
from vidmem._report.exhibits.table_layouts import printed
from vidmem._report.exhibits.validation import validation_exhibit
from vidmem._report.pages.table_summaries import later_steps_below_chance
from vidmem._video_paper.exhibits import table3


def control(metric, name, expected, recall, fpr, auc=0.9, variant="sscd-288", filtered="none", positive=10, negative=200):
    return {"metric": metric, "variant": variant, "filter": filtered, "control": name, "expected": expected,
            "n_positive": positive, "n_negative": negative, "auc": auc, "auc_low": auc - 0.1, "auc_high": auc + 0.05,
            "threshold": 0.5, "recall": recall, "false_positive_rate": fpr, "corpus": "films"}  # fmt: skip


def test_a_metric_is_shown_in_the_variant_of_the_audit_without_and_with_the_filter():
    strict = {"variant": "field max", "filtered": "static+affine"}
    table = pd.DataFrame([
        control("gsscd", "crop", "fires", 1.0, 0.01, 1.0), control("gsscd", "reencode", "fires", 0.5, 0.01, 0.8, positive=30),
        control("gsscd", "camera", "silent", 0.6, 0.1, negative=40), control("gsscd", "reverse", "either", 0.0, 0.01, 0.1),
        control("ofs_k", "mirror", "fires", 0.25, 0.02, 0.7, **strict),
        control("ofs_k", "mirror", "fires", 0.9, 0.5, 0.6, "field max", "none"),
        control("ofs_k", "mirror", "fires", 0.9, 0.5, 0.6, "pixel max", "static+affine"),
    ])  # fmt: skip
    exhibit = validation_exhibit(
        table, {"ofs_k": "field max"}, {"films": {"gsscd": (4, 60), "ofs_k": (6, 60), "ofs_k_unfiltered": (12, 60)}}
    )
    content, without, filtered = exhibit.table.to_dict("records")
    assert list(content.values()) == [
        "GSSCD at 0.5", "", "0.850", f"{2 * 25 / (2 * 25 + 15 + 2 + 4):.3f}", "25 of 40", "re-encoded: 15 of 30", "2 of 200",
        "4 of 40", "4 of 60",
    ]  # fmt: skip
    columns = "Motion filter", "AUC", "Unrelated pairs flagged", "Real items flagged"
    assert [without[name] for name in columns] == ["without", "0.600", "100 of 200", "12 of 60"]
    assert [filtered[name] for name in columns] == ["with", "0.700", "4 of 200", "6 of 60"]
    assert exhibit.note.startswith("Corpus: films. Descriptor: sscd-288.")


def test_a_metric_without_edited_copies_has_no_recall():
    table = pd.DataFrame([control("gsscd", "crop", "fires", np.nan, np.nan, positive=0)])
    exhibit = validation_exhibit(table, {}, {})
    assert "Copies flagged (recall)" not in exhibit.table
    assert "No copies were tested, because" in exhibit.note
    assert not re.search("AUC|F1|Look-alike|Real items|missing", exhibit.note)


def found(detector, truth, data, copies, auc, model="a", steps="1", generations="1", status="ok", reason=""):
    return {"model": model, "detector": detector, "steps": steps, "generations": generations, "truth": truth, "data": data,
            "copies": copies, "n_positive": 5, "n_negative": 50, "auc": auc, "auc_low": auc - 0.1, "auc_high": auc + 0.01,
            "tpr_at_1_fpr": 0.2, "tpr_low": 0.1, "tpr_high": 0.4, "overhead_percent": 5.0, "status": status,
            "f1": 0.6, "reason": reason}  # fmt: skip


def test_only_measured_detectors_have_rows():
    table = pd.DataFrame([
        found("content", "planted", "video", "16+", 0.95), found("content", "planted", "video", "1", 0.55),
        found("content", "metric", "any", "any", 0.7), found("content", "planted", "video", "16+", 0.1, steps="all"),
        found("content", "planted", "video", "16+", 0.1, generations="2"),
        found("ending", "planted", "video", "16+", np.nan, status="not_defined", reason="its mask comes last"),
        found("all", "", "", "", np.nan, model="b", steps="", generations="", status="not_defined", reason="no prompt"),
    ])  # fmt: skip
    exhibit = detection_exhibit(table, "content", 0.95)
    first, every = exhibit.table.to_dict("records")
    assert first == {
        "Detector": "content magnitude †", "Steps": "1", "Negatives": "50, 50",
        "AUC, videos with 16+ repeats": "0.950 (0.850 to 0.960)",
        "F1": "0.600", "TPR at 1 % FPR": "20.0 % (10.0 to 40.0)", "AUC, flagged samples": "0.700 (0.600 to 0.710)",
    }  # fmt: skip
    assert (every["Steps"], every["AUC, videos with 16+ repeats"][:5]) == ("all", "0.100")
    assert exhibit.note.startswith("Model: a. Extra cost: 5 %.")
    assert "Positive prompts: 5, 5." in exhibit.note
    assert_states(exhibit.note, "No result", "ending on a", "its mask comes last", "any detector on b", "no prompt")


@pytest.mark.parametrize(
    ("first", "later", "is_below", "has_cause"),
    [(0.68, 0.35, True, True), (0.35, 0.68, True, False), (0.68, 0.5, False, False), (0.68, np.nan, False, False)],
)
def test_an_auc_below_chance_is_explained(first, later, is_below, has_cause):
    areas = {"1": first, "all": later}
    table = pd.DataFrame(
        [found("content", "metric", "any", "any", areas[steps], steps=steps, generations=1) for steps in areas]
    )
    of_paper = table.assign(steps=[1, 5], all_steps=[False, True], label="a", kind="content", method="sscd")
    run = SimpleNamespace(models=[], settings={}, descriptor="sscd-288", interval=SimpleNamespace(level=0.95))
    of_paper = table3.detection_exhibit(run, of_paper.reindex(columns=table3.COLUMNS))
    assert ("worse than chance" in of_paper.caption) == is_below
    for note in (detection_exhibit(table, "content", 0.95).note, " ".join(of_paper.notes)):
        assert ("worse than chance" in note) == is_below
        assert ("unconditional prediction" in note) == has_cause
    assert ("as low as 0.35" in "".join(later_steps_below_chance(table, {}))) == has_cause


def test_models_with_different_numbers_of_copies_keep_their_rows():
    rows = [found("content", "planted", "video", copies, 0.7, model) for model, copies in (("a", "16+"), ("b", "4"))]
    exhibit = detection_exhibit(pd.DataFrame(rows), "content", 0.95)
    assert exhibit.table["Model"].tolist() == ["a", "b"]
    assert "No result" not in exhibit.note


def test_many_corpora_keep_the_metric_of_the_verdict_without_and_with_the_filter():
    cases = product("abcd", ["ofs_k", "wofs_k", "cofs"], ["none", "static"])
    rows = [control(metric, "crop", "fires", 1, 0, filtered=stage) | {"corpus": corpus} for corpus, metric, stage in cases]
    shown = validation_exhibit(pd.DataFrame(rows), {}, deciding=["cofs"]).table[["Metric", "Motion filter"]]
    assert shown.to_numpy().tolist() == [["COFS at 0.5", "without"], ["COFS at 0.5", "with"]] * 4


def test_each_detector_has_its_own_negatives():
    rows = [found(name, "metric", "any", "any", 0.7) | {"n_negative": n} for name, n in (("motion", 258), ("combined", 18))]
    shown = detection_exhibit(pd.DataFrame(rows), "motion", 0.95).table[["Detector", "Negatives"]]
    assert shown.to_numpy().tolist() == [["motion magnitude †", "258"], ["both magnitudes combined", "18"]]


@pytest.mark.parametrize(("held_out", "cell"), [(1, "40 of 50"), (9, "40 of 50"), (10, "0.800")])
def test_an_auc_of_inversions_says_what_it_rests_on(held_out, cell):
    row = {"model": "m", "descriptor": "p", "copies": 4, "n_positive": 50, "n_negative": held_out, "replicated_share": 0}
    note = printed("invmm_membership", pd.DataFrame([row | dict.fromkeys(["loss", "secmi", "invmm"], cell)]), 0.95).note
    assert "ordered by their best similarity" in note
    assert ("fewer than 10 images, the cell counts" in note, "Each AUC" in note) == (held_out < 10, held_out >= 10)
    images = pd.DataFrame({"split": ["train"] * 50 + ["heldout"] * held_out, "loss": [2] * 40 + [0] * 10 + [1] * held_out})
    measured = pd.Series(row | {"auc": 0.8, "auc_low": 0.7, "auc_high": 0.9})
    assert area_or_count(measured, images.assign(model="m"), images["split"] == "train", "loss").startswith(cell)


@pytest.mark.parametrize(("high", "has_interval"), [(0.3, True), (np.nan, False)])
def test_parentheses_are_explained_only_if_there_are_some(high, has_interval):
    row = {"model": "m", "descriptor": "p", "image_id": "a (1)", "copies": 4, "n_replicated": 2, "n_seeds": 2}
    row |= {"score": 0.2, "score_low": 0.1, "score_high": high, "best_similarity": 0.6, "n_shown": 1, "n_ordinary": 48}
    row |= {"doubt": "", "denoising_loss": 0.1}
    note = printed("invmm_images", pd.DataFrame([row]), 0.95).note
    assert ("Parentheses" in note) == has_interval
    assert "one seed" not in note


def test_two_crops_of_one_video_have_different_names():
    items = pd.DataFrame({"corpus": "c", "clip_id": ["left", "right", "later"], "file": "a.mp4", "start_s": [0, 0, 2]})
    items = items.assign(times=1, kind="content", score=0.9, action="keep one copy", reason="duplicated")
    assert printed("training_to_fix", items, 0.95).table["Training item"].tolist() == ["left", "right", "a.mp4 at 2.0 s"]


def test_each_reason_is_given_once_and_without_a_key_of_the_configuration():
    rows = [found(name, "metric", "any", "any", np.nan, status="not_defined", reason=record.lacking)
            for name, record in DETECTORS.items()]  # fmt: skip
    exhibit = detection_exhibit(pd.DataFrame(rows), "content", 0.95)
    assert exhibit.table.empty
    assert "No result for alignment, curvature, anisotropy on a (" in exhibit.note
    assert not re.search(r"\w[._]\w", exhibit.note)


def test_small_inversion_scores_keep_their_digits():
    table = pd.DataFrame({"model": "m", "descriptor": "p", "image_id": ["a", "b"], "copies": [4, 0], "seed": 0, "steps": 9,
                          "status": ["replicated", "not_replicated"], "score": [0.000142, np.inf],
                          "best_similarity": 0.5, "verified": [True, None], "n_shown": 0, "n_ordinary": 48,
                          "doubt": "", "denoising_loss": 0.1})  # fmt: skip
    shown = printed("invmm_scores", table, 0.95).table[["Repeats in training", "Status", "InvMM"]]
    assert shown.to_numpy().tolist() == [["4", "replicated", "0.00014"], ["held out", "not replicated", "infinite"]]
    doubted = printed("invmm_scores", table.assign(doubt=["", "not_finite"]), 0.95)
    assert (doubted.table["InvMM"].iloc[1], "one seed tells little" in doubted.note) == ("inconclusive: not finite", True)


def test_many_rows_are_cut_for_every_model_alike_and_the_note_says_so():
    table = pd.DataFrame([found(f"d{n}", "planted", "video", "16+", 0.5, model=model) for model in "abc" for n in range(9)])
    exhibit = detection_exhibit(table, "motion", 0.95)
    assert exhibit.table["Model"].value_counts().to_dict() == {"a": 7, "b": 7, "c": 6}
    assert_states(exhibit.note, "20 of 27 rows", "each model")
    many = pd.DataFrame([found("d", "planted", "video", "16+", 0.5, model=f"m{n:02d}") for n in range(30)])
    assert len(detection_exhibit(many, "motion", 0.95).table) == ROWS


@pytest.mark.parametrize("rows", [0, 20, 23])
def test_other_tables_show_their_first_rows_and_how_many_more_there_are(tmp_path, rows):
    table = pd.DataFrame({"clip_id": [f"c{n}" for n in range(rows)], "score": np.linspace(0, 1, rows)})
    save_exhibit(tmp_path / "long.csv", table)
    assert len(pd.read_csv(tmp_path / "long.csv")) == rows
    lines = (tmp_path / "long.md").read_text().splitlines()
    assert len([line for line in lines if line.startswith("| c")]) == min(rows, ROWS) + (0 if "clip" not in lines[0] else 1)
    assert ("3 more rows: long.csv." in lines) == (rows == 23)
    assert ("3 more rows" in (tmp_path / "long.tex").read_text()) == (rows == 23)
    assert first_rows(table, "long").table.equals(table.head(ROWS))


def test_hostile_names_do_not_leave_their_cells():
    exhibit = rates_exhibit({"a|b_<i>{x}\\end{table}": [evidence_on("content", 10, 4, 4)]}, SECTIONS, 0.95)
    assert r"a\|b\_&lt;i\>" in to_markdown(exhibit.table, exhibit.caption, exhibit.note)
    latex = to_latex(exhibit.table, exhibit.caption, exhibit.note, "rates")
    assert latex.count(r"\end{table") == 1
    assert latex.count(r"\begin{tabular}") == latex.count(r"\end{tabular}") == 1
    assert r"\caption{Memorization rate of each model" in latex
    assert r"40 \% (17 to 69)" in latex.replace("~", " ")
