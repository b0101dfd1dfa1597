"""A whole audit with another descriptor names it beside each answer, and no file presents its scores as SSCD's."""

import re
import shutil

import pytest

from mean_colour import mean_colour_network
from printed_tables import with_printed_tables
from vidmem._report.no_threshold import NO_THRESHOLD
from vidmem._video_paper.exhibits import protocol
from workflow_helpers import ROOT, SMOKE, changed

pytestmark = pytest.mark.slow
NOTE = "Frames were compared by the function crowded, not by SSCD."
ABOUT_SSCD = (NOTE, NO_THRESHOLD, protocol.NO_THRESHOLD.rstrip("."), "the descriptor lacks SSCD's scale")
"""The sentences that may name it."""


def test_every_output_names_the_descriptor_in_place_of_sscd(project, run):
    folder = project()
    shutil.copy(ROOT / "tests/support/toy_encoders.py", folder)
    arguments = "--cores", "2", *changed(folder, "descriptors/preset", "toy_encoders.py:crowded")
    root = folder / "results/smoke"
    assert NOTE in run(folder, *arguments, "--", "all", "paper").text
    repeated = run(folder, *arguments).text
    assert repeated[repeated.index("Nothing to be done") :].count(NOTE) == 1
    assert NOTE in run(folder, *arguments, "--", "content").text

    files = [
        path for path in with_printed_tables(root).rglob("*") if path.suffix in (".md", ".tex", ".svg", ".html", ".txt", ".csv")
    ]
    texts = {path.relative_to(root).as_posix(): path.read_text(encoding="utf-8") for path in files}
    assert texts["statement.md"].count(NOTE) == texts["report.html"].count(NOTE) == 1
    for name in ("paper/table1.md", "paper/figure1.svg", "tables/copies.md", "figures/score_distributions.svg", "report.html"):
        assert "G-crowded" in texts[name], name
    assert {name: found for name, text in texts.items() if (found := claims_of_sscd(text))} == {}


def claims_of_sscd(text):
    """Each place where a text names SSCD, but for ABOUT_SSCD. Embedded images may have any letters."""
    text = " ".join(re.sub(r"[A-Za-z0-9+/]{60,}", "", text).replace("&#39;", "'").split())
    for sentence in ABOUT_SSCD:
        text = text.replace(sentence, "")
    return re.findall(r".{0,40}SSCD.{0,40}", text)


def test_a_forced_run_keeps_the_only_copy_of_a_named_file(project, run):
    folder = project()
    (folder / "results/weights").unlink()  # other tests share that folder
    named = folder / "mine.onnx"
    named.write_bytes(mean_colour_network())
    words = *SMOKE, "--cores", "1"
    run(folder, *words, "--config", "weights={descriptors: {path: mine.onnx}}", "--", "fetch")
    (kept,) = (folder / "results/weights").glob("onnx-????????")
    named.unlink()
    run(folder, *words, "--forceall", "--", "fetch")
    assert kept.read_bytes() == mean_colour_network()
