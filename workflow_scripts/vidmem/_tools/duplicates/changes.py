"""What a person's decisions change in the lists of `vidmem duplicates`, beside the lists without any decision."""

from __future__ import annotations

import pandas as pd

from ..._audit.keeping.tables import TRAINING, Tables
from ..._base.reasons import Code, is_mainly

KEPT, DUPLICATE, LEAK = "kept", "dropped as a duplicate", "dropped as a leak"
"""The lists, of which each file of the first set is in one."""


def is_decided(pairs: pd.DataFrame) -> pd.Series:
    """Whether a person has decided on each row of pairs.csv."""
    return is_mainly(pairs, Code.CONFIRMED, Code.OVERRULED)


def changes_of(undecided: Tables, decided: Tables) -> dict[str, list[dict[str, str]]]:
    """The keys `changed_pairs` and `changed_files` of duplicates.json, from the tables without and with the decisions."""
    files = decided.items.set_index("id")["file"]
    was, now = _list_of_each(undecided.items), _list_of_each(decided.items)
    moved = [name for name in now if was[name] != now[name]]
    deletable = [{*tables.items.loc[tables.items["lossless"], "id"]} for tables in (undecided, decided)]
    return {
        "changed_pairs": _changed_pairs(undecided.pairs, decided.pairs, {*moved, *(deletable[0] ^ deletable[1])}),
        "changed_files": [{"file": files[name], "was": was[name], "now": now[name]} for name in moved],
    }


def _list_of_each(items: pd.DataFrame) -> dict[str, str]:
    """Clip id -> KEPT, DUPLICATE or LEAK, for the items of the first set."""
    own = items[items["set"] == TRAINING]
    return {item.id: KEPT if item.keep else LEAK if item.leak else DUPLICATE for item in own.itertuples()}


def _changed_pairs(undecided: pd.DataFrame, decided: pd.DataFrame, moved: set[str]) -> list[dict[str, str]]:
    """The decided pairs that are overruled, or whose confirmation settles a doubt or moves one of their files to a list."""
    in_doubt = undecided[is_mainly(undecided, Code.BOTH_STAY)]
    doubts = set(map(frozenset, zip(in_doubt["id"], in_doubt["other_id"])))
    pairs = decided[is_decided(decided)].drop_duplicates(["id", "other_id"])
    changed = []
    for pair, is_overruled in zip(pairs.itertuples(), is_mainly(pairs, Code.OVERRULED)):
        ids = frozenset((pair.id, pair.other_id))
        if is_overruled or ids in doubts or ids & moved:
            changed.append({"file": pair.file, "other_file": pair.other_file, "reason": str(pair.reason)})
    return changed
