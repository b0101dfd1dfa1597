"""The answer of `vidmem duplicates`: tables of files, pairs and captions, and the sentences that sum them up."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from pathlib import PurePosixPath
from typing import Any, NamedTuple

import numpy as np
import pandas as pd

from .._base.clip_table import is_usable
from .._base.text import clock, on_one_line, short_name, some
from .._datasets.roles.reasons import SIDE_FILES
from .._decide.review import Decided
from .._verify.grades import DECIDED, UNRELATED
from .compare.shared_footage import DUPLICATE, INTRO, NEAR, OVERLAP, SCENE
from .examples.assembly import Part
from .keeping import BOTH_STAY, Keeping
from .leaks import VERBS, find_leaks
from .pairs import LEAKING, NOT_COMPARED, Judge, Pairs

TRAINING, AGAINST = "training", "against"
ITEM_COLUMNS = ["file", "set", "keep", "group", "reason", "leak", "seconds", "repeats", "caption", "status", "id"]
ITEM_COLUMNS += ["example", "label", "conflict"]
SPAN = ["start_s", "end_s", "other_start_s", "other_end_s"]
PAIR_COLUMNS = ["file", "set", "other_file", "other_set", "relation", "leak", "score", *SPAN, "reason", "id", "other_id"]
RELATIONS = DUPLICATE, OVERLAP, NEAR, INTRO, NOT_COMPARED, SCENE, UNRELATED
"""In the order of the table."""
ON_ONE_SIDE = *LEAKING, NOT_COMPARED
"""Relations of the pairs that a split must not part."""
BEST = "the most complete and the sharpest of its group"
MIN_SHARING_ITEMS = 3
"""Different items from which their caption is listed."""
EXAMPLES = 5
"""Findings of each kind that the summary names."""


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
    set_aside = {name: parts[name].set_aside for name in own.index if parts[name].set_aside}

    leaks = find_leaks(pairs, {*items.index.difference(own.index)})
    leaking_part = {parts[name].example: files[name] for name in leaks}
    dropped = {
        name: f"a leak: it belongs with {leaking_part[example]}"
        for name, example in own["example"].items()
        if example in leaking_part
    }
    groups: dict[str, str] = {}
    for name, (relation, other) in sorted(leaks.items()):
        dropped[name] = f"a leak: it {VERBS[relation]} {files[other]} of the other set"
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
    items["group"] = [groups.get(name, "") for name in items.index]
    items["conflict"] = [conflicts.get(name, "") for name in items.index]
    items["reason"] = ["; ".join(filter(None, (reasons.get(name), unread))) for name, unread in items["reason"].items()]
    items = items.reset_index().sort_values(["set", "file"], ascending=[False, True], ignore_index=True)[ITEM_COLUMNS]
    return Tables(items, table, _captions(items[(items["set"] == TRAINING) & items["keep"]]))


def _conflicts(keeping: Keeping, pairs: pd.DataFrame) -> dict[str, str]:
    """Clip id -> in what it contradicts a kept duplicate, with the name of that one."""
    found: dict[str, str] = {}
    for pair in pairs[pairs["relation"] == DUPLICATE].itertuples():
        for name, other, other_file in ((pair.id, pair.other_id, pair.other_file), (pair.other_id, pair.id, pair.file)):
            is_direct = keeping.kept_for.get(name) == other or (name == pair.id and pair.reason.startswith(BOTH_STAY))
            if is_direct and (kinds := keeping.conflicts(name, other)):
                found.setdefault(name, f"its duplicate {other_file} differs in: {', '.join(kinds)}")
    return found


def _items(clips: pd.DataFrame) -> pd.DataFrame:
    """The images and videos of a clip table, by their ids. `reason` says what of them was not compared."""
    clips = clips[is_usable(clips) | ~clips["reason"].str.startswith(SIDE_FILES)].drop_duplicates("clip_id")
    about = [*map(json.loads, clips["provenance"])]
    seconds = [one.get("seconds", {}) for one in about]
    unread = zip(is_usable(clips), (one.get("why") for one in seconds), clips["reason"])
    columns = {
        "file": [one.get("file", name) for name, one in zip(clips["clip_id"], about)],
        "set": np.where(clips["split"] == "heldout", AGAINST, TRAINING),
        "reason": [f"not compared: {why}" if not read else f"only partly compared: {part}" * bool(part)
                   for read, part, why in unread],
        "seconds": [one.get("present") or np.nan for one in seconds],
        "repeats": clips["copies"].clip(1).to_numpy(),
    }  # fmt: skip
    columns |= {name: clips[name].to_numpy() for name in ("caption", "status")}
    return pd.DataFrame(columns, pd.Index(clips["clip_id"], name="id"))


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


def answer_of(tables: Tables, search: str) -> dict[str, Any]:
    """The content of duplicates.json. `search` says how neighbours were found. Its texts are the user's."""
    items, pairs, captions = tables
    own, grouped = (
        items[items["set"] == TRAINING],
        items[items["group"] != ""].sort_values("keep", ascending=False, kind="stable"),
    )
    repeated = own[own["repeats"] > 1]
    folders = repeated.groupby([[str(PurePosixPath(file).parent) for file in repeated["file"]], "repeats"]).size()
    overlaps = pairs[(pairs["relation"] == OVERLAP) & ~pairs["leak"]]
    is_unread = items["reason"].str.contains(r"(?:^|; )(?:not|only partly) compared: ")
    answer = {
        "n_items": len(own), "n_against": len(items) - len(own), "n_keep": int(own["keep"].sum()),
        "n_duplicates": int((~own["keep"] & ~own["leak"]).sum()), "n_leaks": int(own["leak"].sum()),
        "n_shared_intro": len({*pairs.loc[pairs["relation"] == INTRO, ["id", "other_id"]].to_numpy().ravel()}),
        "n_same_scene": len({*pairs.loc[pairs["relation"] == SCENE, ["id", "other_id"]].to_numpy().ravel()}),
        "search": search,
        "groups": sorted(_groups(grouped), key=lambda group: -len(group["files"])),
        "overlaps": _records(overlaps), "leaks": _records(pairs[pairs["leak"]]),
        "captions": _records(captions),
        "repeats": [{"folder": name, "repeats": int(times), "items": int(count)} for (name, times), count in folders.items()],
        "not_compared": _records(items.loc[is_unread, ["file", "set", "status", "reason"]]),
        "decided": _records(pairs[pairs["reason"].str.startswith(DECIDED)].drop_duplicates(["id", "other_id"])),
        "pairs_not_compared": _records(pairs[pairs["relation"] == NOT_COMPARED]),
    }  # fmt: skip
    is_open = (pairs["relation"] == NEAR) | pairs["reason"].str.startswith(BOTH_STAY)
    answer["review"] = _records(pairs[is_open & ~pairs["leak"]].drop_duplicates(["id", "other_id"]))
    answer["conflicts"] = _records(own.loc[own["conflict"] != "", ["file", "keep", "label", "caption", "conflict"]])
    return {"summary": [*_sentences(answer)]} | answer


def _groups(items: pd.DataFrame) -> Iterator[dict[str, Any]]:
    files = dict[str, list[dict[str, Any]]]()
    for group, record in zip(items["group"], _records(items[["file", "set", "keep", "reason"]])):
        files.setdefault(group, []).append(record)
    return ({"group": group, "files": own} for group, own in sorted(files.items()))


def _records(table: pd.DataFrame) -> list[dict[str, Any]]:
    return json.loads(table.drop(columns=["id", "other_id"], errors="ignore").to_json(orient="records"))


def span_words(pair: Mapping[str, Any], verb: str = "is") -> str:
    """Two files with the seconds that they share, on one line."""

    def side(prefix: str) -> str:
        ends = dict.fromkeys(clock(end) for name in SPAN[:2] if pd.notna(end := pair[prefix + name]))
        return f"{short_name(pair[prefix + 'file'], 50)} {'-'.join(ends)}".rstrip()

    return f"{side('')} {verb} {side('other_')}" + " of the other set" * (pair["other_set"] == AGAINST)


def examples(lines: list[str]) -> list[str]:
    """The first few of some lines, indented, and how many more there are."""
    return [f"  {line}" for line in (*lines[:EXAMPLES], *[f"and {len(lines) - EXAMPLES:,} more"] * (len(lines) > EXAMPLES))]


def _sentences(answer: Mapping[str, Any]) -> Iterator[str]:
    if answer["n_against"]:
        other = some(answer["n_against"], "file")
        yield f"Leaks: {answer['n_leaks']:,} of {some(answer['n_items'], 'file')} with footage of the other set ({other})."
        yield from examples([span_words(one, VERBS[NEAR] if one["relation"] == NEAR else "is") for one in answer["leaks"]])
        confirmed = {one["file"] for one in answer["leaks"] if one["relation"] != NEAR}
        if doubtful := {one["file"] for one in answer["leaks"]} - confirmed:
            yield f"Nearly identical but not confirmed: {len(doubtful):,} of these. In doubt, a file counts as a leak."
    dropped = [
        one
        for group in answer["groups"]
        for one in group["files"]
        if not one["keep"] and not one["reason"].startswith("a leak")
    ]
    title = "Duplicates beside the leaks" if answer["n_leaks"] else "Duplicates"
    yield f"{title}: {answer['n_duplicates']:,} of {some(answer['n_items'], 'file')}. Keep {answer['n_keep']:,}."
    yield from examples([f"{short_name(one['file'], 50)}: {on_one_line(one['reason'], 90)}" for one in dropped])
    if conflicts := answer["conflicts"]:
        yield f"Conflicts: {some(len(conflicts), 'duplicate')} with another label, caption or annotation. Check which is right."
        yield from examples([f"{short_name(one['file'], 50)}: {on_one_line(one['conflict'], 120)}" for one in conflicts])
    if review := answer["review"]:
        yield f"To review: {some(len(review), 'pair')} of nearly identical files. Neither is dropped for the other."
        yield from examples(
            [on_one_line(one["reason"].removeprefix(BOTH_STAY), 200) or span_words(one, "and") for one in review]
        )
    if decided := answer["decided"]:
        changed = [one for one in decided if ", not " in one["reason"]]
        yield f"A person decided on {some(len(decided), 'pair')}, and changed {len(changed):,}."
        yield from examples([f"{span_words(one, 'and')}: {one['reason'].removeprefix(DECIDED)}" for one in changed])
    if overlaps := answer["overlaps"]:
        count = len({(one["file"], one["other_file"]) for one in overlaps})
        yield f"Overlaps: {some(count, 'pair')}. Neither file lies within the other, so neither is dropped for that."
        yield from examples([*map(span_words, overlaps)])
    for key, what in (("n_shared_intro", "an intro or an outro"), ("n_same_scene", "a scene")):
        yield from [f"{answer[key]:,} files share {what} with another file. Nothing is dropped for that."] * bool(answer[key])
    if captions := answer["captions"]:
        yield "Captions of many different items, a known cause of memorization:"
        yield from examples([f"{one['items']:,} items: {on_one_line(one['caption'], 80)}" for one in captions])
    if repeats := answer["repeats"]:
        yield "Repeats, which a trainer shows as it would show duplicates:"
        yield from examples(
            [f"{short_name(one['folder'], 50)}: {some(one['items'], 'item')}, {one['repeats']} times each" for one in repeats]
        )
    if unread := answer["not_compared"]:
        yield f"NOT COMPARED, or only in part: {some(len(unread), 'file')}. Nothing is dropped for that."
        yield from examples([f"{short_name(one['file'], 50)}: {on_one_line(one['reason'], 120)}" for one in unread])
    if lost := answer["pairs_not_compared"]:
        yield f"NOT COMPARED: {some(len(lost), 'similar pair')}, because {on_one_line(lost[0]['reason'])}."
    yield from [f"The search: {answer['search']}."] * (answer["search"] != "exact")
