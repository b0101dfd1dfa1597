"""The table of "How a pair is judged" in docs/reference/tables.md says what `judged` does."""

import re
from itertools import product
from pathlib import Path

import numpy as np
import pandas as pd

from vidmem._audit.decide.table import findings_from
from vidmem._audit.verify.candidates import MIN_TESTED_SCORE
from vidmem._audit.verify.grades import COPY, SCENE, UNRELATED, WORTH_A_LOOK

CONDITIONS = {
    "has no training item": "source == ''",
    "was dismissed by you": "dismissed",
    "is verified": "verified",
    "shows a template": "template > 0 and decision == ''",
    "shows one place or person, by its pixels or your decision": "pixels_show_scene or decision == 'same scene'",
    "is flagged": "flagged",
    "is flagged, and a verified copy by content": "flagged and is_copy_by_content",
    f"scores {WORTH_A_LOOK} or more": f"score >= {WORTH_A_LOOK}",
    "scores less": f"score < {WORTH_A_LOOK}",
    "is not flagged": "not flagged",
}
"""The words of a row on the page -> a query for the pairs that they describe."""
CELL_VALUES: dict[str, set[bool | str]] = {"yes": {True}, "no": {False}, "either": {True, False}, "empty": {""}}


def section(root: Path) -> str:
    page = (root / "docs/reference/tables.md").read_text(encoding="utf-8")
    return page.partition("\n## How a pair is judged\n")[2].partition("\n#")[0]


def table_rows(text: str) -> list[dict[str, str]]:
    lines = re.findall(r"^\| (.*) \|$", text.replace("`", ""), re.MULTILINE)
    header, _, *rows = (line.split(" | ") for line in lines)
    return [dict(zip(header, row, strict=True)) for row in rows]


def combinations(**values: list) -> list[dict]:
    return [dict(zip(values, chosen)) for chosen in product(*values.values())]


def all_pairs() -> pd.DataFrame:
    """The findings for every combination of evidence. Only content has a test of its pixels, and a margin."""
    either = [False, True]
    common: dict[str, list] = {
        "source": ["film"],
        "score": [WORTH_A_LOOK - 0.01, WORTH_A_LOOK, 0.9],
        "reaches_threshold": either,
        "decision": ["", COPY, SCENE, UNRELATED],
        "labelled_wrong": either,
    }
    content = combinations(
        kind=["content"],
        pixels_show_copy=either,
        pixels_show_scene=either,
        template=[0, 3],
        memorized_from=[np.nan, 0.6],
        tested=either,
        **common,
    )
    without_match = combinations(kind=["content", "motion"])
    return findings_from(content + combinations(kind=["motion"], is_copy_by_content=either, **common) + without_match)


def test_the_first_row_that_applies_gives_the_columns_of_every_pair(root: Path) -> None:
    pairs = all_pairs()
    for row in table_rows(section(root)):
        described = pairs[pairs["kind"] == row["kind"]].query(CONDITIONS[row["the pair"]])
        for column in ("flagged", "memorized", "verified", "grade", "finding"):
            assert set(described[column]) == CELL_VALUES.get(row[column], {row[column]}), (row, column)
        pairs = pairs.drop(described.index)
    assert pairs.empty


def test_the_page_states_the_score_from_which_pixels_are_tested(root: Path) -> None:
    assert re.search(rf"tested, from .* of {MIN_TESTED_SCORE}\.", section(root))
