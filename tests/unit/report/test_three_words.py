"""The outputs and the documentation define flagged, memorized and verified in the same sentences."""

from pathlib import Path

import pytest

from vidmem._report.phrases import THREE_WORDS

ROOT = Path(__file__).resolve().parents[3]
PAGES = ["README.md", "docs/explanations/memorization.md"]


@pytest.mark.parametrize("page", PAGES)
def test_a_page_defines_the_words_as_the_report_does(page: str) -> None:
    lines = "".join(f"* **{word.capitalize()}:** {meaning}\n" for word, meaning in THREE_WORDS.items())
    assert lines in (ROOT / page).read_text(encoding="utf-8")
