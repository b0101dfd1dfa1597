"""Which items are held out: a seeded choice that keeps shared footage and scenes on one side, and moves no earlier item.

Special cases:
    * A class keeps at least one training example where that is possible. `--seed` changes the choice.
    * If every training source is larger than the wanted fraction, the smallest is held out.
    * Regularization images all stay in training. They are known by a folder such as `reg/`, `regularization/` or
      `class_images/`, or by `is_reg` in a trainer's settings.
    * A trainer's samples are left out. They lie in `sample/` or `samples/`, and that folder is beside weights or concept
      folders, is below `output/`, or has a trainer's file names.
    * All rows of a list that name the same file are on one side.
    * In a repeated split, a longer version of an earlier file is put on the same side, and the summary names both. An earlier
      file that has become unusable is left out, and returns to its side when it is mended.
"""

from __future__ import annotations

from collections import ChainMap, Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

import pandas as pd

from ..._audit.footage.shared_footage import INTRO, SCENE
from ..._audit.keeping.pairs import MAX_LOST_S
from ..._audit.keeping.tables import ON_ONE_SIDE, TRAINING, Tables
from ..._base.groups import both_ways, components
from ..._base.reasons import Code, Reason, code_of, reason_columns
from ..._base.seeding import seed_of
from ..._records.outputs.duplicates import SPLIT_ITEMS
from ...errors import USABLE
from .holding_out import Labels
from .scenes import SceneLink, leaking_scenes, sides_by_scene
from .side_names import HELD_OUT, LEFT_OUT, SIDES
from .unusable import unusable_items

BRIDGE = Reason(Code.BRIDGE, "it shares footage or a scene with both sides")
EARLIER = Reason(Code.PLACED_EARLIER, "placed earlier")
REPEAT = Reason(Code.REPEATED_ROW, "it repeats a row of its list, and follows that row")
COLUMNS = SPLIT_ITEMS.names
"""The columns of split.csv. A split_table also has `id`, `reason_code` and `set_aside_code`."""


def split_table(
    tables: Tables,
    earlier: Mapping[str, str],
    share: float,
    seed: int,
    scenes: bool,
    sources: Mapping[str, str] | None = None,
    set_aside: Mapping[str, str] | None = None,
    unusable: Mapping[str, str] | None = None,
    are_sources_final: bool = False,
) -> pd.DataFrame:
    """A row for each item of the first set, with its `side` and a `reason`. `leak` marks those that link the two sides.

    Args:
        earlier: id -> side of the items that an earlier split has placed.
        share: of the placed examples that is to be held out, 0 to 1.
        scenes: whether items of the same scene stay together, too.
        sources: id -> its training source, where that is known. The items of a source stay together.
        set_aside: id -> REGULARIZATION or SAMPLE, for the items that are no training examples.
        unusable: the unusable_items; by default those that the statuses show. They are left out, but one
            that was placed earlier still binds its source to its side.
        are_sources_final: whether items of known sources stay together by these alone, and not by their scenes.
    """
    items = tables.items[tables.items["set"] == TRAINING].set_index("id")
    rows = {row.Index: row for row in items.itertuples()}
    sources = sources or {}
    set_aside = set_aside or {}
    parts = defaultdict[str, list[str]](list)
    for name, row in rows.items():
        parts[row.example].append(name)
    links = _links(tables, parts.values())
    unusable = dict(unusable or unusable_items(items.reset_index(), {}))
    settled = _settled(rows, parts.values(), earlier, links, set_aside, unusable)
    sides = {name: side for name, (side, _) in settled.items()}

    placed = {name for name in rows if sides.get(name) != LEFT_OUT}
    same_source = _of_one_source(items, sources, placed)
    together = {name: (links.get(name, set()) & placed) | same_source.get(name, set()) for name in placed}
    order = sorted(placed, key=lambda name: (name not in earlier, seed_of("split", seed, rows[name].file), name))
    groups = [*components(order, together)]
    for group in groups:
        sides |= _following(group, {name: parts[rows[name].example] for name in group}, links, sides)

    def labels(names: Iterable[str]) -> Labels:
        counted = (rows[name] for name in names if name not in set_aside and name not in unusable)
        return Counter({row.example: row.label for row in counted if row.status in USABLE}.values())

    scene_links = _scene_links(tables, placed, sources, are_sources_final) if scenes else []
    sides |= sides_by_scene(groups, sides, scene_links, labels, share, seed)
    reasons = {name: reason for name, (_, reason) in settled.items()}
    reasons |= {name: BRIDGE for name in placed if sides[name] == LEFT_OUT}
    reasons |= unusable
    sides |= dict.fromkeys(unusable, LEFT_OUT)

    table = items.assign(side=pd.Series(sides), **reason_columns([reasons.get(name, "") for name in items.index]))
    table["training_source"] = [sources.get(name, "") for name in table.index]
    table["set_aside"] = [set_aside.get(name, "") for name in table.index]
    table["set_aside_code"] = [str(code_of(set_aside.get(name, "")) or "") for name in table.index]
    crossing = {name for name in earlier.keys() - unusable if _sides_near([name], links, sides) >= {*SIDES} or rows[name].leak}
    table = _with_leaks(table, crossing, leaking_scenes(scene_links, sides))
    return table.reset_index()[[*COLUMNS, "id", "reason_code", "set_aside_code"]]


def _with_leaks(table: pd.DataFrame, crossing: set[str], scenes: Mapping[str, str]) -> pd.DataFrame:
    """Add `leak` and `same_scene_as` to a table by id, given the items whose footage crosses, and the leaking_scenes."""
    trained = {*table.loc[table["side"] == TRAINING, "training_source"]} - {""}
    has_trained_source = (table["side"] == HELD_OUT) & table["training_source"].isin(trained)
    files = table["file"].to_dict()
    partners = [files[scenes[name]] if name in scenes and name not in crossing else "" for name in table.index]
    return table.assign(leak=table.index.isin([*crossing, *scenes]) | has_trained_source, same_scene_as=partners)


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
    rows = rows.assign(id=repeats["id"], file=repeats["file"], status=repeats["status"], leak=False, group="", same_scene_as="")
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
            found |= dict.fromkeys(names, (LEFT_OUT if code_of(why) is Code.TRAINER_SAMPLE else TRAINING, why))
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


def _links(tables: Tables, parts: Iterable[list[str]]) -> dict[str, set[str]]:
    """Items that are never parted, because they share footage or an example."""
    found = [(one, other) for _, one, other in _related(tables, ON_ONE_SIDE)]
    found += [*_best_of_groups(tables).items(), *((names[0], name) for names in parts for name in names[1:])]
    return both_ways(pair for pair in found if pair[0] != pair[1])


def _scene_links(tables: Tables, placed: set[str], sources: Mapping[str, str], are_sources_final: bool) -> list[SceneLink]:
    """The links between placed items of one scene. A scene is only a guess of a source, so known sources make no leak."""
    links = []
    for score, one, other in _related(tables, [SCENE]):
        are_known = one in sources and other in sources
        if one != other and one in placed and other in placed and not (are_known and are_sources_final):
            links.append(SceneLink(score, one, other, is_leak=not are_known))
    return links


def _related(tables: Tables, relations: Sequence[str]) -> list[tuple[float, str, str]]:
    """Score and ids of the pairs with some relations. The best item of a group shares what the others do, except an intro."""
    pairs = tables.pairs[tables.pairs["other_set"] == TRAINING]
    with_intro = {*pairs.loc[pairs["relation"] == INTRO, ["id", "other_id"]].to_numpy().ravel()}
    pairs = pairs[pairs["relation"].isin(relations)]
    found = [*zip(pairs["score"].fillna(0.0), pairs["id"], pairs["other_id"])]
    best = _best_of_groups(tables)
    lifted = ((score, best.get(one, one), best.get(other, other)) for score, one, other in found)
    return [*dict.fromkeys([*found, *(pair for pair in lifted if not with_intro.issuperset(pair[1:]))])]


def _best_of_groups(tables: Tables) -> dict[str, str]:
    """Id -> the id of the kept item of its group of duplicates."""
    grouped = tables.items[(tables.items["set"] == TRAINING) & (tables.items["group"] != "")]
    return dict(zip(grouped["id"], grouped.sort_values("keep", kind="stable").groupby("group")["id"].last()[grouped["group"]]))
