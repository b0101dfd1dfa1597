"""Which items are held out: a seeded choice that keeps shared footage on one side, and moves no earlier item."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from typing import Any

import pandas as pd

from ..base.seeding import seed_of
from ..errors import USABLE
from ..search._shared_footage import INTRO, SCENE
from ._duplicates import ON_ONE_SIDE, TRAINING, Tables, examples
from ._groups import MAX_LOST_S, both_ways, components
from ._text import on_one_line, percent, short_name, some

HELD_OUT, LEFT_OUT = "held-out", "left out"
SIDES = TRAINING, HELD_OUT
BRIDGE = "it shares footage or a scene with both sides"
EARLIER = "placed earlier"
LEVEL = 0.95
"""Confidence of the one-sided exact bound on a rate, where no held-out item is flagged."""
NEEDED = math.ceil(math.log(1 - LEVEL, 0.99))
"""Held-out items for a bound of 1 %."""


def split_table(
    tables: Tables, earlier: Mapping[str, str], share: float, seed: int, scenes: bool, sources: Mapping[str, str] | None = None
) -> pd.DataFrame:
    """A row for each item of the first set, with its `side` and a `reason`. `leak` marks earlier items that share footage.

    Args:
        earlier: id -> side of the items that an earlier split has placed.
        share: of the placed items that is to be held out, 0 to 1.
        scenes: whether items of the same scene stay together, too.
        sources: id -> its training source, where that is known. The items of a source stay together.
    """
    items = tables.items[tables.items["set"] == TRAINING].set_index("id")
    sides, reasons = dict(earlier), dict.fromkeys(earlier, EARLIER)
    links, seconds = _links(tables, scenes), items["seconds"].fillna(0)
    placed = {group: name for name, group in items["group"][seconds[[*earlier]].sort_values().index].items() if group}
    for name, group, keep, reason, status in items.drop(index=[*earlier])[["group", "keep", "reason", "status"]].itertuples():
        if {earlier.get(other) for other in links.get(name, ())} >= {*SIDES}:
            sides[name], reasons[name] = LEFT_OUT, BRIDGE
        elif not keep:
            sides[name], reasons[name] = LEFT_OUT, reason
        elif group in placed and seconds[name] <= seconds[placed[group]] + MAX_LOST_S:
            sides[name], reasons[name] = LEFT_OUT, f"a duplicate of {items.at[placed[group], 'file']}, which was placed earlier"
        elif status not in USABLE:  # it may leak, so it is no baseline
            sides[name], reasons[name] = TRAINING, reason
    among = {name: {other for other in own if sides.get(other) != LEFT_OUT} for name, own in links.items()}
    same_source = _of_one_source(items, sources or {}, {name for name in items.index if sides.get(name) != LEFT_OUT})
    together = {name: among.get(name, set()) | same_source.get(name, set()) for name in items.index}
    order = sorted(items.index, key=lambda name: (name not in earlier, seed_of("split", seed, items.at[name, "file"])))
    groups = [*components((name for name in order if sides.get(name) != LEFT_OUT), together)]
    wanted, held = max(1, round(share * sum(map(len, groups)))), [*sides.values()].count(HELD_OUT)
    for group in groups:
        known, new = {sides[name] for name in group if name in sides}, [name for name in group if name not in sides]
        fits = abs(held + len(new) - wanted) < abs(held - wanted) and len(groups) > 1
        default = min(known, key=SIDES.index, default=HELD_OUT if fits else TRAINING)
        for name in new:
            near = {sides.get(other, "") for other in among.get(name, ())} & {*SIDES}
            sides[name], reasons[name] = (LEFT_OUT, BRIDGE) if len(near) > 1 else (min(near, default=default), "")
            held += sides[name] == HELD_OUT
    free = [group for group in groups if all(not reasons[name] for name in group)]
    if same_source and not held and free and len(groups) > 1:  # every source is larger than the share
        smallest = min(free, key=len)
        sides |= dict.fromkeys(smallest, HELD_OUT)
    crossing = {name for name in earlier if {earlier.get(other) for other in (name, *links.get(name, ()))} >= {*SIDES}}
    crossing |= {*items.index[items["leak"]]} & earlier.keys()
    table = items.assign(side=pd.Series(sides), reason=pd.Series(reasons, dtype=str), leak=items.index.isin(crossing))
    table["training_source"] = [(sources or {}).get(name, "") for name in table.index]
    return table.fillna({"reason": ""}).reset_index()[
        ["file", "side", "reason", "leak", "group", "status", "training_source", "id"]
    ]


def _of_one_source(items: pd.DataFrame, sources: Mapping[str, str], placed: set[str]) -> dict[str, set[str]]:
    """Links that join the placed items of each source. A duplicate that is left out passes its source on to the placed file."""
    stands_for = {group: name for name, group in items["group"].items() if group and name in placed}
    first: dict[str, str] = {}
    pairs = []
    for name, group in items["group"].items():
        member = name if name in placed else stands_for.get(group)
        if member and name in sources:
            pairs.append((first.setdefault(sources[name], member), member))
    return both_ways(pair for pair in pairs if pair[0] != pair[1])


def _links(tables: Tables, scenes: bool) -> dict[str, set[str]]:
    """Items that belong on one side. The best item of a group shares what the others do, unless that is an intro."""
    items, pairs = tables.items[tables.items["set"] == TRAINING], tables.pairs
    pairs = pairs[pairs["other_set"] == TRAINING]
    intros = {frozenset(pair) for pair in pairs.loc[pairs["relation"] == INTRO, ["id", "other_id"]].to_numpy()}
    with_intro = {name for pair in intros for name in pair}
    linked = pairs.loc[pairs["relation"].isin([*ON_ONE_SIDE, *[SCENE] * scenes]), ["id", "other_id"]].to_numpy()
    grouped = items[items["group"] != ""]
    best = dict(zip(grouped["id"], grouped.sort_values("keep", kind="stable").groupby("group")["id"].last()[grouped["group"]]))
    lifted = [(best.get(one, one), best.get(other, other)) for one, other in linked]
    found = [*map(tuple, linked), *best.items(), *(pair for pair in lifted if not with_intro.issuperset(pair))]
    return both_ways(pair for pair in found if pair[0] != pair[1])


def split_answer(table: pd.DataFrame, command: str) -> dict[str, Any]:
    """The content of split.json, given a split_table and the command that audits a model with it."""
    counts = {
        f"n_{side.replace('-', '_').replace(' ', '_')}": int((table["side"] == side).sum()) for side in (*SIDES, LEFT_OUT)
    }
    held, placed = counts["n_held_out"], table[(table["side"] != LEFT_OUT) & (table["group"] != "")]
    n_sides = table[(table["side"] != LEFT_OUT) & (table["training_source"] != "")].groupby("training_source")["side"].nunique()
    held_sources = table.loc[table["side"] == HELD_OUT, "training_source"]
    independent = held - int(held_sources[held_sources != ""].duplicated().sum())
    answer = counts | {
        "n_held_out_sources": independent,
        "n_sources": len(n_sides),
        "sources_on_both_sides": n_sides.index[n_sides > 1].tolist(),
        "smallest_rate": 1 - (1 - LEVEL) ** (1 / independent) if held else None,
        "n_earlier": int((table["reason"] == EARLIER).sum()),
        "left_out": table.loc[table["side"] == LEFT_OUT, ["file", "reason"]].to_dict("records"),
        "leaks": table.loc[table["leak"], "file"].tolist(),
        "still_duplicates": placed.loc[placed["group"].duplicated(keep=False), "file"].tolist(),
        "audit": command,
    }
    return {"summary": [*_sentences(answer)]} | answer


def _sentences(answer: Mapping[str, Any]) -> Iterator[str]:
    held = answer["n_held_out"]
    yield f"Split: {answer['n_training']:,} for training, {held:,} held out, {answer['n_left_out']:,} left out."
    if others := [one for one in answer["left_out"] if one["reason"] == BRIDGE or one["reason"].endswith(EARLIER)]:
        yield from examples([f"{short_name(one['file'], 50)}: {on_one_line(one['reason'], 120)}" for one in others])
    if earlier := answer["n_earlier"]:
        yield f"{some(earlier, 'earlier file')} stayed in place. Split into a new folder to choose all anew."
    if leaks := answer["leaks"]:
        yield f"LEAKS: {some(len(leaks), 'earlier file')} with footage of the other side or set. Split into a new folder."
        yield from examples([short_name(file, 80) for file in leaks])
    if torn := answer["sources_on_both_sides"]:
        yield f"Earlier files put {some(len(torn), 'training source')} on both sides. Split into a new folder."
        yield from examples([short_name(name, 80) for name in torn])
    elif answer["n_sources"]:
        yield f"The files of each of {some(answer['n_sources'], 'training source')} stay on one side (--sources)."
    if twice := answer["still_duplicates"]:
        yield "The split holds some footage twice, because earlier files stay:"
        yield from examples([short_name(file, 80) for file in twice])
    if held:
        bound = percent(answer["smallest_rate"])
        of_sources = f" of {some(answer['n_held_out_sources'], 'source')}" * (answer["n_held_out_sources"] < held)
        yield f"{some(held, 'held-out item')}{of_sources} can show that a baseline rate is below {bound}, with 95 % confidence."
        yield from [f"Showing that it is below 1 % takes {NEEDED}."] * (answer["smallest_rate"] > 0.01)
    else:
        yield "Nothing is held out: there are too few items that are independent of the others."
    yield f"After training: {answer['audit']}"
