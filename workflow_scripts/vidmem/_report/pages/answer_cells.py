"""The first table of the report page. Each cell is that of the terminal's table, and says what its rate counts."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from ..._audit.decide import rules
from ..._audit.decide.answers import REPLAYS
from ..._audit.decide.evidence import COPIES, FLAGGED_PROMPTS, FLAGGED_SAMPLES, MEMORIZED, SCENE_MATCHES
from ..._base.text import percent, some
from ..._records.answer import DecidingRate, KindVerdict
from ..._records.values import Kind
from ..answer_table import answer_lines, count_in_words

PREDICATES = {
    MEMORIZED: ("is memorized", "are memorized"),
    COPIES: ("is a verified copy", "are verified copies"),
    FLAGGED_SAMPLES: ("is flagged", "are flagged"),
    FLAGGED_PROMPTS: ("is flagged", "are flagged"),
    SCENE_MATCHES: ("shows a training scene", "show a training scene"),
}
"""What a rate counts -> what is said of one, and of several."""


class Cell(NamedTuple):
    """The answer on a model by one kind.

    Attributes:
        head: the answer, with its rate if it is 'memorized'.
        lines: the bound, and the count that the answer rests on.
        details: the interval of that rate, and its baseline.
    """

    head: str
    lines: list[str]
    details: list[str]


def answer_cell(by_kind: KindVerdict, kind: Kind) -> Cell:
    """The cell of a model's verdict on one kind."""
    head, *lines = (line.strip() for line in answer_lines(by_kind, kind))
    if not (rate := by_kind.get("rests_on")):
        return Cell(head, lines, [])
    counted = f"{count_in_words(rate, kind)} {PREDICATES[rate['counts']][rate['count'] != 1]}"
    lines = [counted] if by_kind["answer"] == REPLAYS else [*lines, counted]
    return Cell(head, lines, [*_details(rate, by_kind)])


def _details(rate: DecidingRate, by_kind: KindVerdict) -> Iterator[str]:
    if rate["count"]:  # without any, the bound says more than the interval
        interval = f"interval: {percent(rate['low']).removesuffix(' %')} to {percent(rate['high'])}"
        yield interval if by_kind["answer"] == REPLAYS else f"{percent(rate['rate'])}, {interval}"
    if baseline := rate["baseline"]:
        whose = "our benchmark" if by_kind.get("rule") == rules.above_benchmark.__name__ else "baseline"
        yield f"{whose}: {percent(baseline['rate'])} of {some(baseline['n'], 'item')}"
