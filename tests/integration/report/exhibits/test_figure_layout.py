"""Figures as a reader sees them: words that do not overprint, letters that are drawn, points that say what they rest on."""

import warnings
from pathlib import Path

import matplotlib.pyplot as plt
import numpy as np
import pandas as pd
import pytest
from matplotlib import font_manager, get_data_path
from matplotlib.colors import to_hex

from frames_in_memory import FramesInMemory
from printed_figures import COLUMN, PAGE, TEXT, assert_legible
from vidmem._inputs.video.regions import Box
from vidmem._invmm.exhibits.scores import inversion_samples, inversion_training_steps
from vidmem._models.generation.detector_records import DETECTORS
from vidmem._report.exhibits import fonts
from vidmem._report.exhibits.best_matches import best_pairs
from vidmem._report.exhibits.detection import detection_roc, magnitude_steps
from vidmem._report.exhibits.figures import STYLE, plain_text, save_figure
from vidmem._report.exhibits.matches import gallery, motion_panel
from vidmem._report.exhibits.memorization import copies_figure
from vidmem._report.exhibits.pair_panels import score_words
from vidmem._report.exhibits.regions import region_panel
from vidmem._report.exhibits.score_distributions import generated_scores, score_distributions

LONG = "a very long caption of a clip that shows many things one after the other, and does not end where a line ends " * 3


FRAMES = np.zeros((6, 24, 32, 3), np.uint8)


def row(**about):
    return {"training": FRAMES, "generated": FRAMES, "training_frame": 1, "generated_frame": 2, "image": FRAMES[0],
            "frame": FRAMES[1], "score": 0.7, "threshold": 0.5, "copies": 3, "metric": "GSSCD", "label": "A model", "view": "",
            "caption": LONG, "prompt": "", "file": "", **about}  # fmt: skip


def assert_nothing_overprints(figure):
    assert figure.get_figwidth() in (COLUMN, TEXT)
    assert figure.get_figheight() <= PAGE
    assert_legible(figure)
    plt.close(figure)


FOUR_LINES = [
    row(prompt="another prompt " * 9, file="folder/" + "x" * 200 + ".mp4"),
    row(),
    row(prompt="b"),
    row(file="a.mp4"),
] * 2
TILES = [(FRAMES[0], FRAMES[1], FRAMES[2])] * 3


def moving(rows, tiles=TILES):
    return motion_panel([one | {"training": tiles, "generated": tiles} for one in rows[:6]])


def with_residuals(rows):
    return moving(rows[:5], [(FRAMES[0],) * 4] * 8)


def one_step(rows):
    return moving(rows, [(FRAMES[0, :, :24],) * 4])


def images(rows):
    return gallery([one | {"training": FRAMES[:1], "generated": FRAMES[:1]} for one in rows])


def regions(rows):
    seconds = "training video s 10.0 to 12.5, generated video s 0.0 to 2.5, 120 matching points"
    boxes = dict.fromkeys(["image_box", "frame_box"], Box(0, 0, 0.5, 0.5))
    return region_panel([one | boxes | {"seconds": seconds, "found": True} for one in rows])


def inverted(rows):
    shown = {"target": FRAMES[0], "found": FRAMES, "prior": FRAMES[:2], "facts": ["InvMM 0.012", "16x in training"]}
    return inversion_samples([one | shown for one in rows])


WIDE = [row(caption=letters * 200, prompt="W" * 90) for letters in ("猫", "W", "m ", "Ä")] * 2
FLAT = [row(training=np.zeros((6, 18, 32, 3), np.uint8), generated=np.zeros((6, 18, 32, 3), np.uint8))] * 2


@pytest.mark.parametrize("draw", [gallery, images, moving, with_residuals, one_step, regions, inverted])
def test_words_of_four_lines_have_their_place(draw):
    assert_nothing_overprints(draw(FOUR_LINES))
    assert_nothing_overprints(draw([row()]))
    assert_nothing_overprints(draw(WIDE))
    assert_nothing_overprints(draw(FLAT))
    assert_nothing_overprints(draw([row(label=f"{LONG}{n}", score=0.499, copies=1000) for n in range(5)]))


@pytest.mark.parametrize("draw", [gallery, images, moving, regions, inverted])
def test_a_few_pairs_fit_a_column_and_name_their_models_only_if_they_differ(draw):
    for labels, expected in ((["Net"] * 3, 0), (["Net 1", "Net 2", "Net 2"], 3)):
        figure = draw([row(label=label) for label in labels])
        assert figure.get_figwidth() == COLUMN
        assert sum("Net" in text.get_text() for text in figure.texts) == expected
        plt.close(figure)


def test_a_score_below_the_threshold_is_not_rounded_up_to_it():
    assert score_words(row(score=0.498)) == "GSSCD 0.498 < 0.5"


def test_a_letter_that_no_font_has_is_named_and_never_a_box(tmp_path, monkeypatch):
    monkeypatch.setattr(fonts, "installed_families", lambda: ("DejaVu Sans",))
    monkeypatch.setitem(STYLE, "font.family", ["DejaVu Sans"])
    assert fonts.drawable("a 猫 b") == "a [U+732B] b"
    assert fonts.drawable("x\U0001f9acy") == "x[BISON]y"
    assert fonts.drawable("Zürich, Ελλάδα, Москва") == "Zürich, Ελλάδα, Москва"
    assert plain_text("猫" * 3, 40, 1) == "[U+732B][U+732B][U+732B]"
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        save_figure(gallery([row(caption="猫 🦬 \u200d \U000f0000", label="模型")]), tmp_path / "a.png")


def test_a_font_with_the_letters_draws_them(monkeypatch):
    families = ("DejaVu Sans", "STIXGeneral")
    # matplotlib brings both, but its list of fonts is a cache that another installation may have written.
    font_manager.fontManager.addfont(Path(get_data_path(), "fonts/ttf/STIXGeneral.ttf"))
    monkeypatch.setattr(fonts, "installed_families", lambda: families)
    beside = next(iter(fonts.known_letters(families) - fonts.known_letters(families[:1])))
    assert fonts.drawable(chr(beside)) == chr(beside)


def test_labels_of_every_script_reach_no_figure_as_boxes(tmp_path, monkeypatch):
    monkeypatch.setattr(fonts, "installed_families", lambda: ("DejaVu Sans",))
    monkeypatch.setitem(STYLE, "font.family", ["DejaVu Sans"])
    clips = pd.DataFrame({"clip_id": ["a"], "split": ["member"]})
    scores = pd.DataFrame({"clip_id": ["a"], "metric": ["GSSCD"], "value": [0.5]})
    groups = generated_scores(scores, clips, "नमस्ते 🦬")
    with warnings.catch_warnings():
        warnings.filterwarnings("error", "Glyph")
        save_figure(score_distributions(groups, {"GSSCD": [0.5]}), tmp_path / "a.png")


def test_points_of_one_observation_stand_alone():
    table = pd.DataFrame({"model": "m", "data": "video", "copies": [0, 1, 4, 16], "n": [8, 1, 5, 5],
                          "content_share": [0.0, 1.0, 0.4, 0.6], "low": 0.0, "high": 1.0, "mean_own_gsscd": 0.5})  # fmt: skip
    figure = copies_figure(table)
    line, alone = (
        figure.axes[0].lines[0],
        [one for one in figure.axes[0].lines if to_hex(one.get_markerfacecolor()) == "#ffffff"],
    )
    assert list(line.get_xdata()) == [0, 2, 3]
    assert [list(one.get_xdata()) for one in alone] == [[1]]
    assert figure.axes[0].get_xlabel() == "repeats in training (hollow: n = 1)"
    plt.close(figure)


def test_panels_of_what_is_not_defined_say_so():
    table = pd.DataFrame({"metric": "GSSCD", "group": "real", "value": [0.1, 0.2]})
    figure = score_distributions(table, {"GSSCD": [0.5], "OFS-3": [0.5]})
    assert not figure.axes[1].axison
    assert [text.get_text() for text in figure.axes[1].texts] == ["OFS-3: nothing has this score"]
    plt.close(figure)
    steps = pd.DataFrame({"factor": "training_steps", "level": [10, 20], "replicated_share": 0.0, "share_low": 0.0,
                          "share_high": 0.5, "score": np.nan, "n_replicated": 0, "n_images": 3, "auc": 0.5, "auc_low": 0.2,
                          "auc_high": 0.8})  # fmt: skip
    figure = inversion_training_steps(steps)
    assert [axis.axison for axis in figure.axes] == [True, True]
    assert "None was replicated, so there is no mean InvMM." in figure.legends[0].get_title().get_text()
    plt.close(figure)


def test_a_case_of_one_class_keeps_its_place():
    names = [record for record in DETECTORS]
    scores = {name: pd.Series([0.1, 0.9], index=["a", "b"]) for name in names}
    panels = [{"model": "m", "case": title, "labels": pd.Series(labels, index=["a", "b"]), "scores": scores}
              for title, labels in (("one", [True, True]), ("two", [False, True]))]  # fmt: skip
    figure = detection_roc(panels)
    assert [axis.axison for axis in figure.axes] == [False, True]
    assert figure.axes[0].texts[0].get_text() == "one: no prompts of both classes"
    plt.close(figure)


def test_magnitudes_of_one_class_are_drawn_alone():
    table = pd.DataFrame({"model": "m", "quantity": "content", "step": [0, 1], "flagged": False, "value": [1.0, 2.0]})
    figure = magnitude_steps(table)
    assert [text.get_text() for text in figure.axes[1].texts] == ["no motion magnitude was recorded"]
    plt.close(figure)


CLIPS = pd.DataFrame({
    "set": ["corpus-c"] * 3 + ["generated-m"] * 3, "clip_id": ["film", "photograph", "old", "a", "b", "c"],
    "split": ["member"] * 6, "count": [8, 1, 1, 8, 8, 8], "caption": "", "copies": 1, "provenance": "{}",
})  # fmt: skip


@pytest.mark.parametrize(("still", "found"), [(True, ["photograph"]), (False, ["film"]), (None, ["film", "photograph"])])
def test_a_still_image_is_one_whatever_its_split(still, found):
    scores = pd.DataFrame({"metric": "gsscd", "clip_id": ["a", "b"], "match": ["film", "photograph"], "value": [0.9, 0.8],
                           "query_frame": 0, "reference_frame": 0, "threshold": 0.5, "view": "",
                           "verdict": True})  # fmt: skip
    assert [pair.training for pair in best_pairs("m", scores, FramesInMemory(CLIPS), "c", "gsscd", 5, still)] == found


@pytest.mark.parametrize("absent", ["", "joint"])
def test_the_guards_default_leads_the_curves_and_displaces_none_of_the_papers(absent):
    labels = pd.Series([False, True], index=["a", "b"])
    scores = {name: labels.astype(float) for name in DETECTORS if name != absent}
    figure = detection_roc([{"model": "m", "case": "t", "labels": labels, "scores": scores}])
    drawn = [line.get_label() for line in figure.axes[0].lines]
    assert drawn[0] == DETECTORS["stability" if absent else "joint"].label
    assert {DETECTORS["content"].label, DETECTORS["motion"].label} < {*drawn}
    plt.close(figure)
