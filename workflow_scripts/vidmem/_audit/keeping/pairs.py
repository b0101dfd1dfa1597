"""The pairs of a corpus by the ids of their items. A pair that the search passed over is tested when it is asked for."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, NamedTuple, Protocol

import numpy as np
import pandas as pd

from ..._base.reasons import Code, Reason, reason_columns
from ..decide.review import Decided
from ..footage.shared_footage import DUPLICATE, INTRO, NEAR, OVERLAP, Shared, Span
from ..footage.versions import Versions
from ..verify.grades import COPY, DECIDED

NOT_COMPARED = "not compared"
PAIR_TYPES = {"query": "str", "other": "str", "relation": "str", "reason": "str"} | dict.fromkeys(
    ("score", *Span._fields, "own_s", "other_own_s"), "float64"
)
"""A table of pairs, with a row for each shared span. See _audit.footage.shared_footage.Shared; `score` is their GSSCD."""
REASON_TYPES = {"reason": "str", "reason_code": "str"}
LEAKING = DUPLICATE, OVERLAP, NEAR
"""Relations that are a leak between two sets. There the harm is to miss one, so a doubt counts."""
MAX_LOST_S = 0.5
"""Seconds by which two videos may differ, and count as equally long."""

Rows = list[dict[str, Any]]
"""The rows of one pair in a table of PAIR_TYPES."""


class Origin(NamedTuple):
    """Where an item lies: its resolved place, and the number of links on the way."""

    place: str
    links: int = 0


class Judge(Protocol):
    """What looks at the files of a corpus, given clip ids."""

    def rows(self, name: str, other: str) -> Rows:
        """What two items share; no row if nothing."""

    def versions(self, name: str, other: str, shared: Shared) -> Versions:
        """What speaks against each of two duplicates."""

    def origin(self, name: str) -> Origin:
        """Where an item lies."""


def pair_table(rows: Rows) -> pd.DataFrame:
    """Rows as a table of PAIR_TYPES."""
    return pd.DataFrame(rows, columns=[*PAIR_TYPES]).astype(PAIR_TYPES)


class Pairs:
    """The tested pairs of a corpus, as a person decided on them. The parts of one example are no pair.

    Args:
        found: a table of PAIR_TYPES.
        items: by clip id, with the columns `set`, `example` and `seconds`.
    """

    def __init__(self, found: pd.DataFrame, items: pd.DataFrame, judge: Judge, decided: Decided) -> None:
        self.judge = judge
        self._decided = decided
        self._seconds = items["seconds"]
        self._examples = dict(zip(items.index, zip(items["set"], items["example"])))
        self._rows: dict[tuple[str, str], Rows] = {}
        self._add(found.to_dict("records"))

    def _add(self, rows: Rows) -> None:
        for row in rows:
            if self._examples[row["query"]] != self._examples[row["other"]]:
                self._rows.setdefault((row["query"], row["other"]), []).append(self._as_decided(row))

    def _as_decided(self, row: dict[str, Any]) -> dict[str, Any]:
        """Where a person calls two files copies, the shorter lies within the other."""
        word = self.decision(row["query"], row["other"])
        if not word:
            return row
        was = COPY if row["relation"] in (DUPLICATE, OVERLAP) else row["relation"]
        if word == was:
            return row | {"reason": Reason(Code.CONFIRMED, DECIDED + word)}
        row = row | {"reason": Reason(Code.OVERRULED, f"{DECIDED}{word}, not {row['relation']}")}
        if word != COPY:
            return row | {"relation": word, "own_s": np.inf, "other_own_s": np.inf}
        lengths = self._seconds[[row["query"], row["other"]]]
        if was == INTRO or lengths.isna().sum() == 1:  # only a part of one is the other
            return row | {"relation": OVERLAP}
        longer = lengths.iloc[0] - lengths.iloc[1]
        own, other_own = (np.inf if sign * longer > MAX_LOST_S else 0.0 for sign in (1, -1))
        return row | {"relation": DUPLICATE, "own_s": own, "other_own_s": other_own}

    def decision(self, name: str, other: str) -> str:
        """What a person decided on two items; '' for nothing."""
        return self._decided.get(("content", name, other)) or self._decided.get(("content", other, name), "")

    def related(self, *relations: str) -> list[tuple[str, str]]:
        """The pairs so far that have one of some relations. A pair may be there in both orders."""
        return sorted(pair for pair, rows in self._rows.items() if any(row["relation"] in relations for row in rows))

    def shared(self, name: str, other: str) -> Shared:
        """The footage that two items share. They are tested unless some is known: the search may have passed them over."""
        if not self._known(name, other).relation:
            self._add(self.judge.rows(name, other))
        return self._known(name, other)

    def _known(self, name: str, other: str) -> Shared:
        for pair in ((name, other), (other, name)):
            if rows := [row for row in self._rows.get(pair, ()) if row["relation"] in LEAKING]:
                spans = tuple(dict.fromkeys(Span(*(row[field] for field in Span._fields)) for row in rows))
                found = Shared(rows[0]["relation"], spans, rows[0]["own_s"], rows[0]["other_own_s"])
                return found if pair[0] == name else found.swapped()
        return Shared("")

    def note(self, name: str, other: str, relation: str, reason: str) -> None:
        """Correct a duplicate after a closer look, and say what that showed. A person's decision stays its reason."""
        for row in self._both_orders(name, other):
            if row["relation"] == DUPLICATE:
                row.update(relation=relation, reason=row["reason"] or reason)

    def _both_orders(self, name: str, other: str) -> Iterator[dict[str, Any]]:
        yield from self._rows.get((name, other), ())
        yield from self._rows.get((other, name), ())

    def table(self) -> pd.DataFrame:
        """All pairs so far, as a table of PAIR_TYPES with the further column `reason_code`."""
        rows = [row for of_pair in self._rows.values() for row in of_pair]
        return pair_table(rows).assign(**reason_columns([row["reason"] for row in rows])).astype(REASON_TYPES)
