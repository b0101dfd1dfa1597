"""The tables of a corpus that was compared with itself: the files to keep, the pairs, and the common captions."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any, NamedTuple

import numpy as np
import pandas as pd

from ..._base.clip_table import is_usable
from ..._base.reasons import Code, Reason, code_of, is_mainly, joined, reason_columns, reasons_in
from ..._inputs.datasets.items.roles import SIDE_FILES
from ..._inputs.datasets.recording import SLACK_S
from ..._inputs.listing.examples.assembly import Part
from ..._records.outputs.duplicates import ITEMS, PAIRS
from ..decide.review import Decided
from ..footage.shared_footage import DUPLICATE, INTRO, NEAR, OVERLAP, SCENE
from ..verify.grades import UNRELATED
from .choice import Keeping
from .leaks import VERBS, find_leaks
from .pairs import LEAKING, NOT_COMPARED, Judge, Pairs

TRAINING, AGAINST = "training", "against"
ITEM_COLUMNS = ITEMS.names
SPAN = ["start_s", "end_s", "other_start_s", "other_end_s"]
PAIR_COLUMNS = PAIRS.names
RELATIONS = DUPLICATE, OVERLAP, NEAR, INTRO, NOT_COMPARED, SCENE, UNRELATED
"""In the order of the table."""
ON_ONE_SIDE = *LEAKING, NOT_COMPARED
"""Relations of the pairs that a split must not part."""
BEST = "the most complete and the sharpest of its group"
MIN_SHARING_ITEMS = 3
"""Different items from which their caption is listed."""


class Tables(NamedTuple):
    """A row for each file, for each span that two files share, and for each caption of many items."""

    items: pd.DataFrame
    pairs: pd.DataFrame
    captions: pd.DataFrame


def duplicate_tables(
    clips: pd.DataFrame,
    found: pd.DataFrame,
    judge: Judge,
    decided: Decided | None = None,
    parts: Mapping[str, Part] | None = None,
) -> Tables:
    """What to keep of a corpus, given its clip table and a table of PAIR_TYPES. Its held-out items are the other set."""
    items = _items(clips)
    parts = {name: (parts or {}).get(name, Part(file)) for name, file in items["file"].items()}
    items["example"] = [part.example for part in parts.values()]
    items["label"] = [part.label for part in parts.values()]
    pairs = Pairs(found, items, judge, decided or {})
    files = items["file"].to_dict()
    own = items[items["set"] == TRAINING]
    # Without their codes: in duplicates.csv, these reasons have the code `other`.
    set_aside = {name: str(parts[name].set_aside) for name in own.index if parts[name].set_aside}

    leaks = find_leaks(pairs, {*items.index.difference(own.index)})
    leaking_part = {parts[name].example: files[name] for name in leaks}
    dropped: dict[str, str] = {
        name: Reason(Code.LEAK, f"a leak: it belongs with {leaking_part[example]}")
        for name, example in own["example"].items()
        if example in leaking_part
    }
    groups: dict[str, str] = {}
    for name, (relation, other) in sorted(leaks.items()):
        dropped[name] = Reason(Code.LEAK, f"a leak: it {VERBS[relation]} {files[other]} of the other set")
        if relation == DUPLICATE:
            groups[name] = groups.setdefault(other, files[name])

    keeping = Keeping(own.drop(index=[*dropped, *set_aside]), parts, pairs)
    table = _pairs(pairs.table(), items)
    items["leak"] = items.index.isin({*dropped, *table.loc[table["leak"], "other_id"]})
    for name, best in keeping.kept_for.items():
        dropped[name] = keeping.why_dropped(name)
        groups[name] = groups[best] = files[best]
    reasons = set_aside | dict.fromkeys(keeping.kept_for.values(), BEST) | keeping.why_both | dropped
    conflicts = _conflicts(keeping, table)
    items["keep"] = ~items.index.isin(dropped.keys())
    items["lossless"] = False  # until `vidmem duplicates` has compared all that belongs to a file
    items["group"] = [groups.get(name, "") for name in items.index]
    items["conflict"] = [conflicts.get(name, "") for name in items.index]
    with_unread = [joined(reasons.get(name), unread) for name, unread in zip(items.index, reasons_in(items))]
    items = items.assign(**reason_columns(with_unread))
    items = items.reset_index().sort_values(["set", "file"], ascending=[False, True], ignore_index=True)[ITEM_COLUMNS]
    return Tables(items, table, _captions(items[(items["set"] == TRAINING) & items["keep"]]))


def _conflicts(keeping: Keeping, pairs: pd.DataFrame) -> dict[str, str]:
    """Clip id -> in what it contradicts a kept duplicate, with the name of that one."""
    conflicts: dict[str, str] = {}
    for pair in pairs[pairs["relation"] == DUPLICATE].itertuples():
        if keeping.keeps(pair.id, pair.other_id) and (kinds := keeping.conflicts(pair.id, pair.other_id)):
            for name, other_file in ((pair.id, pair.other_file), (pair.other_id, pair.file)):
                conflicts.setdefault(name, f"its duplicate {other_file} differs in: {', '.join(kinds)}")
    return conflicts


def _items(clips: pd.DataFrame) -> pd.DataFrame:
    """The images and videos of a clip table, by their ids. `reason` says what of them was not compared."""
    clips = clips[is_usable(clips) | ~is_mainly(clips, *SIDE_FILES)].drop_duplicates("clip_id")
    about = [*map(json.loads, clips["provenance"])]
    seconds = [one.get("seconds", {}) for one in about]
    unread = zip(is_usable(clips), seconds, reasons_in(clips))
    columns = {
        "file": [one.get("file", name) for name, one in zip(clips["clip_id"], about)],
        "set": np.where(clips["split"] == "heldout", AGAINST, TRAINING),
        **reason_columns([_why_not_compared(*cells) for cells in unread]),
        "seconds": [one.get("present") or np.nan for one in seconds],
        "repeats": clips["copies"].clip(1).to_numpy(),
    }
    columns |= {name: clips[name].to_numpy() for name in ("caption", "status")}
    return pd.DataFrame(columns, pd.Index(clips["clip_id"], name="id"))


def _why_not_compared(is_read: bool, seconds: Mapping[str, Any], reason: str) -> str:
    """Why an item, or a part of it, was not compared; '' if all of it was. The code UNREAD tells intact footage from damage."""
    if not is_read:
        is_intact = code_of(reason) is Code.UNREAD
        text = f"not compared: {reason}"
    elif seconds.get("why"):
        # A video that states no length has only the seconds that were read, even if the limit has cut it off.
        is_intact = not seconds["lost"] or seconds["compared"] + seconds["lost"] < seconds["present"] - SLACK_S
        text = f"only partly compared: {seconds['why']}"
    else:
        return ""
    return Reason((Code.NOT_COMPARED, Code.UNREAD) if is_intact else Code.NOT_COMPARED, text)


def _pairs(found: pd.DataFrame, items: pd.DataFrame) -> pd.DataFrame:
    """Each pair once. An item of the other set stands second, and so does a video that the first one lies within."""
    table = found.rename(columns={"query": "id", "other": "other_id"})
    is_later = table["id"].map(items["file"]).to_numpy(str) > table["other_id"].map(items["file"]).to_numpy(str)
    is_outer = (inner := np.isfinite(table[["own_s", "other_own_s"]].to_numpy()))[:, 1] & ~inner[:, 0]
    turn = (table["id"].map(items["set"]) == AGAINST).to_numpy() | is_outer | (is_later & (inner[:, 0] == inner[:, 1]))
    turned = table.set_axis([name[6:] if name.startswith("other_") else f"other_{name}" for name in table], axis=1)
    backwards = turned["start_s"] > turned["end_s"]
    turned.loc[backwards, SPAN] = turned.loc[backwards, [SPAN[1], SPAN[0], SPAN[3], SPAN[2]]].to_numpy()
    table.loc[turn, ["id", "other_id", *SPAN]] = turned.loc[turn, ["id", "other_id", *SPAN]]
    for side in ("", "other_"):
        table[[f"{side}file", f"{side}set"]] = items.loc[table[f"{side}id"], ["file", "set"]].to_numpy()
    table["leak"] = table["relation"].isin(LEAKING) & (table["set"] != table["other_set"])
    table["rank"] = table["relation"].map({name: rank for rank, name in enumerate(RELATIONS)})
    table = table[table["rank"] == table.groupby(["id", "other_id"])["rank"].transform("min")]
    table = table.sort_values(["rank", "file", "other_file", "start_s", "score"], ascending=[True] * 4 + [False])
    return table.round(dict.fromkeys(SPAN, 2)).drop_duplicates(["id", "other_id", *SPAN])[PAIR_COLUMNS].reset_index(drop=True)


def _captions(items: pd.DataFrame) -> pd.DataFrame:
    """The captions of many items, which are a known cause of memorization. Case and spacing do not count."""
    named = items[items["caption"] != ""]
    same = named.groupby([" ".join(caption.casefold().split()) for caption in named["caption"]])
    table = same.agg(caption=("caption", "first"), items=("file", "size"), example=("file", "first"))
    return table[table["items"] >= MIN_SHARING_ITEMS].sort_values(
        ["items", "caption"], ascending=[False, True], ignore_index=True
    )
