"""The result of `vidmem.invert`, and its files."""

from __future__ import annotations

import json
import sys
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from html import escape
from pathlib import Path
from typing import Any

import pandas as pd

from ..._api.results import records_of
from ..._base.identity import hash_text
from ..._base.json_objects import read_object
from ..._base.store import save_csv, save_json, save_text
from ..._run import paths
from ..exhibits.page import inversion_page
from ..summary import InvertedItem, answer_lines, item_lines, summary_of


@dataclass(frozen=True)
class InversionResult:
    """InvMM of some items under one model.

    Attributes:
        scores: a row for each item and each held-out item, the most memorized first, with the columns of invmm.csv.
            The score is in nats per dimension, and infinite for an item that was not replicated.
        summary: the counts, the AUC against the held-out items, the settings and the notes, as in invmm.json.
        html: the page.
        page: where it was saved; None without `out`.
    """

    scores: pd.DataFrame = field(repr=False)
    summary: dict[str, Any]
    html: str = field(repr=False)
    page: Path | None = None

    @classmethod
    def of_items(
        cls,
        scores: pd.DataFrame,
        settings: dict[str, Any],
        items: Sequence[InvertedItem],
        notes: Sequence[str],
        sampler: dict[str, Any] | None = None,
    ) -> InversionResult:
        """The result of a finished inversion. `sampler` has the keys own, used and is_alike."""
        summary = summary_of(scores, settings, notes, sampler)
        return cls(scores, summary, inversion_page(summary, scores, items))

    def record(self) -> dict[str, Any]:
        """The content of invmm.json, in which an infinite score is null."""
        return self.summary | {"scores": records_of(self.scores)}

    def __str__(self) -> str:
        page = [f"The page: {self.page}"] if self.page else []
        notes = [f"Note: {note}" for note in self.summary["notes"]]
        return "\n".join([*answer_lines(self.summary), "", *item_lines(self.scores), "", *notes, *page]).rstrip()

    def _repr_html_(self) -> str:
        return f'<iframe sandbox srcdoc="{escape(self.html)}" style="width:100%;height:40rem;border:0"></iframe>'


def save_result(result: InversionResult, folder: Path) -> InversionResult:
    """Write invmm.csv, invmm.json and invmm.html, and return the result with the place of its page.

    An earlier result with other settings, or with a score that this one lacks, is not lost: its files move to a folder.
    """
    earlier = read_object(paths.INVMM.below(folder, ending="json"))
    if earlier and not _has_all_of(json.loads(json.dumps(result.record())), earlier):
        aside = folder / f"earlier-{hash_text(earlier.get('settings'), sorted(_scores_of(earlier), key=str))[:8]}"
        aside.mkdir(exist_ok=True)
        for file in paths.INVMM.find(folder):
            file.replace(aside / file.name)
        print(f"The result with other settings or items has moved to {aside}.", file=sys.stderr)
    save_csv(paths.INVMM.below(folder, ending="csv"), result.scores)
    save_json(paths.INVMM.below(folder, ending="json"), result.record())
    save_text(paths.INVMM.below(folder, ending="html"), result.html)
    return replace(result, page=paths.INVMM.below(folder, ending="html"))


def _has_all_of(record: dict[str, Any], earlier: dict[str, Any]) -> bool:
    """Whether the content of one invmm.json has the settings and all scores of another."""
    stated = earlier.get("settings", {})
    return stated == {key: record["settings"].get(key) for key in stated} and _scores_of(earlier) <= _scores_of(record)


def _scores_of(record: dict[str, Any]) -> set[tuple[str, float | None]]:
    return {(row["item"], row["score"]) for row in record.get("scores", ())}
