"""Which items are held out: a seeded choice that keeps shared footage on one side, and moves no earlier item.

Special cases:
    * A class keeps at least one training example where that is possible. `--seed` changes the choice.
    * If every training source or scene is larger than the wanted fraction, the smallest is held out.
    * Regularization images all stay in training. They are known by a folder such as `reg/`, `regularization/` or
      `class_images/`, or by `is_reg` in a trainer's settings.
    * A trainer's samples are left out. They lie in `sample/` or `samples/`, and that folder is beside weights or concept
      folders, is below `output/`, or has a trainer's file names.
    * All rows of a list that name the same file are on one side.
    * In a repeated split, a longer version of an earlier file is put on the same side, and the summary names both. An earlier
      file that has become unusable is left out, and returns to its side when it is mended.
"""

from __future__ import annotations

import math
from collections import ChainMap, Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

import pandas as pd

from ..._audit.footage.shared_footage import INTRO, SCENE
from ..._audit.keeping.pairs import MAX_LOST_S
from ..._audit.keeping.tables import ON_ONE_SIDE, TRAINING, Tables
from ..._base.groups import both_ways, components
from ..._base.reasons import Code, Reason, is_mainly, reason_columns
from ..._base.seeding import seed_of
from ..._base.text import on_one_line, percent, short_name, some
from ..._listing.examples.trainer_folders import SAMPLE
from ..._records.outputs.duplicates import SPLIT_ITEMS
from ...errors import USABLE
from ..duplicates.answer import examples
from .holding_out import Labels, held_out_groups, smallest_group
from .unusable import unusable_items, unusable_lines

HELD_OUT, LEFT_OUT = "held-out", "left out"
SIDES = TRAINING, HELD_OUT
BRIDGE = Reason(Code.BRIDGE, "it shares footage or a scene with both sides")
EARLIER = Reason(Code.PLACED_EARLIER, "placed earlier")
REPEAT = Reason(Code.REPEATED_ROW, "it repeats a row of its list, and follows that row")
COLUMNS = SPLIT_ITEMS.names
"""The columns of split.csv. A split_table also has `id` and `reason_code`."""
LEVEL = 0.95
"""Confidence of the one-sided exact bound on a rate, where no held-out item is flagged."""
NEEDED = math.ceil(math.log(1 - LEVEL, 0.99))
"""Held-out items for a bound of 1 %."""


def split_table(
    tables: Tables,
    earlier: Mapping[str, str],
    share: float,
    seed: int,
    scenes: bool,
    sources: Mapping[str, str] | None = None,
    set_aside: Mapping[str, str] | None = None,
    unusable: Mapping[str, str] | None = None,
) -> pd.DataFrame:
    """A row for each item of the first set, with its `side` and a `reason`. `leak` marks earlier items that share footage.

    Args:
        earlier: id -> side of the items that an earlier split has placed.
        share: of the placed examples that is to be held out, 0 to 1.
        scenes: whether items of the same scene stay together, too.
        sources: id -> its training source, where that is known. The items of a source stay together.
        set_aside: id -> REGULARIZATION or SAMPLE, for the items that are no training examples.
        unusable: the unusable_items; by default those that the statuses show. They are left out, but one
            that was placed earlier still binds its source to its side.
    """
    items = tables.items[tables.items["set"] == TRAINING].set_index("id")
    rows = {row.Index: row for row in items.itertuples()}
    sources = sources or {}
    set_aside = set_aside or {}
    parts = defaultdict[str, list[str]](list)
    for name, row in rows.items():
        parts[row.example].append(name)
    links = _links(tables, scenes, parts.values())
    unusable = dict(unusable or unusable_items(items.reset_index(), {}))
    settled = _settled(rows, parts.values(), earlier, links, set_aside, unusable)
    sides = {name: side for name, (side, _) in settled.items()}
    reasons = {name: reason for name, (_, reason) in settled.items()}

    placed = {name for name in rows if sides.get(name) != LEFT_OUT}
    same_source = _of_one_source(items, sources, placed)
    together = {name: (links.get(name, set()) & placed) | same_source.get(name, set()) for name in placed}
    order = sorted(placed, key=lambda name: (name not in earlier, seed_of("split", seed, rows[name].file), name))
    groups = [*components(order, together)]
    free = [group for group in groups if not any(name in sides for name in group)]
    for group in groups:
        sides |= _following(group, {name: parts[rows[name].example] for name in group}, links, sides)
    reasons |= {name: BRIDGE for name in placed if sides.get(name) == LEFT_OUT} | unusable
    sides |= dict.fromkeys(unusable, LEFT_OUT)

    def labels(names: Iterable[str]) -> Labels:
        counted = (rows[name] for name in names if name not in set_aside and rows[name].status in USABLE)
        return Counter({row.example: row.label for row in counted}.values())

    training, held = (labels(name for name in sides if sides[name] == side) for side in SIDES)
    sizes = [labels(group) for group in free]
    chosen = held_out_groups(sizes, training, held, share, seed)
    if free and not chosen and not held and (same_source or scenes) and (training or len(free) > 1):
        chosen = {smallest_group(sizes, training)}  # every source is larger than the share
    for number, group in enumerate(free):
        sides |= dict.fromkeys(group, HELD_OUT if number in chosen else TRAINING)

    crossing = {name for name in earlier.keys() - unusable if _sides_near([name], links, sides) >= {*SIDES} or rows[name].leak}
    table = items.assign(side=pd.Series(sides), leak=items.index.isin(crossing))
    table = table.assign(**reason_columns([reasons.get(name, "") for name in table.index]))
    table["training_source"] = [sources.get(name, "") for name in table.index]
    table["set_aside"] = [set_aside.get(name, "") for name in table.index]
    return table.reset_index()[[*COLUMNS, "id", "reason_code"]]


def _following(
    group: Sequence[str], parts: Mapping[str, list[str]], links: Mapping[str, set[str]], sides: dict[str, str]
) -> dict[str, str]:
    """Id -> side, for the new items of a group in which others have a side. `parts` has the ids of each item's example."""
    known = {sides[name] for name in group if name in sides}
    found: dict[str, str] = {}
    so_far = ChainMap(found, sides)
    for name in group if known else ():
        if name not in so_far:
            near = _sides_near(parts[name], links, so_far)
            found |= dict.fromkeys(parts[name], LEFT_OUT if len(near) > 1 else min(near or known, key=SIDES.index))
    return found


def with_repeats(table: pd.DataFrame, repeats: pd.DataFrame) -> pd.DataFrame:
    """A split_table with the items that repeat a row of a list. Each follows its `first` row, whose footage it names."""
    rows = table.set_index("id").reindex(repeats["first"]).set_axis(repeats.index)
    rows = rows.assign(id=repeats["id"], file=repeats["file"], status=repeats["status"], leak=False, group="")
    rows = rows.assign(**reason_columns([REPEAT] * len(rows)))
    rows = rows.fillna({"side": LEFT_OUT}).fillna("")  # the first row is of the other set
    return pd.concat([table, rows]).sort_values("file", kind="stable", ignore_index=True) if len(rows) else table


def _sides_near(names: Iterable[str], links: Mapping[str, set[str]], sides: Mapping[str, str]) -> set[str]:
    """The sides of some items, and of all that are linked to them."""
    return {sides.get(other, "") for name in names for other in (name, *links.get(name, ()))} & {*SIDES}


def _settled(
    rows: Mapping[str, Any],
    parts: Iterable[list[str]],
    earlier: Mapping[str, str],
    links: Mapping[str, set[str]],
    set_aside: Mapping[str, str],
    unusable: Mapping[str, str],
) -> dict[str, tuple[str, str]]:
    """Id -> side and reason, for the examples whose side is no matter of choice. `parts` has the ids of each example."""
    seconds = {name: 0 if pd.isna(row.seconds) else row.seconds for name, row in rows.items()}
    present = [name for name in earlier if name not in unusable]
    longest = {rows[name].group: name for name in sorted(present, key=seconds.__getitem__) if rows[name].group}

    def is_there(row: Any) -> bool:
        return row.group in longest and seconds[row.Index] <= seconds[longest[row.group]] + MAX_LOST_S

    found: dict[str, tuple[str, str]] = {}
    for names in parts:
        own = [rows[name] for name in names]
        unread = [row for row in own if row.status not in USABLE]
        if names[0] in unusable:
            found |= {name: (LEFT_OUT, unusable[name]) for name in names}
        elif known := {earlier[name] for name in names if name in earlier}:
            found |= dict.fromkeys(names, (min(known, key=SIDES.index), ""))
        elif why := set_aside.get(names[0]):
            found |= dict.fromkeys(names, (LEFT_OUT if why == SAMPLE else TRAINING, why))
        elif len(_sides_near(names, links, earlier)) > 1:
            found |= dict.fromkeys(names, (LEFT_OUT, BRIDGE))
        elif not any(row.keep for row in own):
            found |= {row.Index: (LEFT_OUT, row.reason) for row in own}
        elif all(map(is_there, own)):
            for row in own:
                text = f"a duplicate of {rows[longest[row.group]].file}, which was {EARLIER}"
                found[row.Index] = LEFT_OUT, Reason(Code.DUPLICATE_PLACED_EARLIER, text)
        elif len(unread) == len(own) or any(row.status != "skipped" for row in unread):
            # It may leak, so it is no baseline. A depth map in a format that is not read does not speak against its image.
            is_tied = HELD_OUT in _sides_near(names, links, earlier)
            found |= dict.fromkeys(names, (LEFT_OUT, BRIDGE) if is_tied else (TRAINING, unread[0].reason))
    return found | {name: (side, EARLIER) for name, side in earlier.items()}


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


def _links(tables: Tables, scenes: bool, parts: Iterable[list[str]]) -> dict[str, set[str]]:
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
    found += [(names[0], name) for names in parts for name in names[1:]]
    return both_ways(pair for pair in found if pair[0] != pair[1])


def split_answer(table: pd.DataFrame, command: str, unusable: Sequence[Mapping[str, str]] = ()) -> dict[str, Any]:
    """The content of split.json, given a split_table, the command that audits a model with it, and unusable_records."""
    counts = {
        f"n_{side.replace('-', '_').replace(' ', '_')}": int((table["side"] == side).sum()) for side in (*SIDES, LEFT_OUT)
    }
    held, placed = counts["n_held_out"], table[(table["side"] != LEFT_OUT) & (table["group"] != "")]
    n_sides = table[(table["side"] != LEFT_OUT) & (table["training_source"] != "")].groupby("training_source")["side"].nunique()
    held_sources = table[table["side"] == HELD_OUT].drop_duplicates("example")["training_source"]
    whole = table[(table["side"] != LEFT_OUT) & (table["set_aside"] == "")].drop_duplicates(["example", "side"])
    classes = whole[whole["label"] != ""].groupby("label")["side"]
    proper_side = table["set_aside"].map({SAMPLE: LEFT_OUT}).fillna(TRAINING)
    is_misplaced = (table["set_aside"] != "") & (table["side"] != proper_side) & (table["side"] != LEFT_OUT)
    is_compared = table["example"].isin(table.loc[table["status"].isin(USABLE), "example"])
    independent = len(held_sources) - int(held_sources[held_sources != ""].duplicated().sum())
    answer = counts | {
        "n_held_out_sources": independent,
        "examples": {side: int((whole["side"] == side).sum()) for side in SIDES},
        "classes": {label: {side: int((own == side).sum()) for side in SIDES} for label, own in classes},
        "examples_on_both_sides": whole.loc[whole["example"].duplicated(), "example"].tolist(),
        "not_set_aside": table.loc[is_misplaced, "file"].tolist(),
        "n_sources": len(n_sides),
        "sources_on_both_sides": n_sides.index[n_sides > 1].tolist(),
        "smallest_rate": 1 - (1 - LEVEL) ** (1 / independent) if held else None,
        "n_earlier": int(is_mainly(table, Code.PLACED_EARLIER).sum()),
        "left_out": table.loc[table["side"] == LEFT_OUT, ["file", "reason"]].to_dict("records"),
        "unusable": [*unusable],
        "not_compared": table.loc[(table["side"] == TRAINING) & ~is_compared, "file"].tolist(),
        "leaks": table.loc[table["leak"], "file"].tolist(),
        "still_duplicates": placed.loc[placed["group"].duplicated(keep=False), "file"].tolist(),
        "audit": command,
    }
    is_tied = is_mainly(table, Code.BRIDGE, Code.PLACED_EARLIER, Code.DUPLICATE_PLACED_EARLIER)
    return {"summary": [*_sentences(answer, table[is_tied & (table["side"] == LEFT_OUT)])]} | answer


def _example_sentences(answer: Mapping[str, Any]) -> Iterator[str]:
    counts = answer["examples"]
    if counts[TRAINING] != answer["n_training"] or counts[HELD_OUT] != answer["n_held_out"]:
        yield f"In whole examples: {counts[TRAINING]:,} for training, {counts[HELD_OUT]:,} held out."
    if classes := sorted(answer["classes"].items(), key=lambda entry: entry[1][TRAINING] > 0):
        yield "Held out of each class:"
        yield from examples([f"{on_one_line(label, 50)}: {own[HELD_OUT]:,} of {sum(own.values()):,}" for label, own in classes])
    if absent := sum(not all(own.values()) for _, own in classes):
        yield f"Classes on one side only: {absent:,}. A loader that numbers class folders gives the two sides other numbers."
    if torn := answer["examples_on_both_sides"]:
        yield f"Earlier files put {some(len(torn), 'example')} on both sides. Split into a new folder."
        yield from examples([short_name(name, 80) for name in torn])
    if misplaced := answer["not_set_aside"]:
        yield "An earlier split took regularization images or a trainer's samples for examples. Split into a new folder."
        yield from examples([short_name(name, 80) for name in misplaced])


def _sentences(answer: Mapping[str, Any], tied: pd.DataFrame) -> Iterator[str]:
    """Yield the summary. `tied` has the items that are left out because of footage that they share with placed ones."""
    held = answer["n_held_out"]
    yield f"Split: {answer['n_training']:,} for training, {held:,} held out, {answer['n_left_out']:,} left out."
    yield from examples([f"{short_name(row.file, 50)}: {on_one_line(row.reason, 120)}" for row in tied.itertuples()])
    yield from unusable_lines(answer)
    yield from _example_sentences(answer)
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
