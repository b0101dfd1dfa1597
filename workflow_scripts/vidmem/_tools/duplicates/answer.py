"""The answer of `vidmem duplicates`: the content of duplicates.json, and the sentences that sum it up."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from pathlib import PurePosixPath
from types import MappingProxyType
from typing import Any

import pandas as pd

from ..._audit.footage.shared_footage import INTRO, NEAR, OVERLAP, SCENE
from ..._audit.keeping.choice import BOTH_STAY
from ..._audit.keeping.leaks import VERBS
from ..._audit.keeping.pairs import NOT_COMPARED
from ..._audit.keeping.tables import AGAINST, SPAN, TRAINING, Tables
from ..._audit.verify.grades import DECIDED
from ..._base.reasons import Code, is_mainly, mentions
from ..._base.text import clock, on_one_line, short_name, some
from .changes import is_decided

EXAMPLES = 5
"""Findings of each kind that the summary names."""
Records = list[dict[str, Any]]
"""Rows of a table, as duplicates.json has them."""


def answer_of(tables: Tables, search: str, changes: Mapping[str, Any] = MappingProxyType({})) -> dict[str, Any]:
    """The content of duplicates.json. Its texts are the user's.

    Args:
        search: how neighbours were found.
        changes: has the keys of changes_of, if a person has decided on pairs.
    """
    items, pairs, captions = tables
    training = items[items["set"] == TRAINING]
    grouped = _in_order_of_groups(items)
    decided = pairs[is_decided(pairs)].drop_duplicates(["id", "other_id"])
    repeated = training[training["repeats"] > 1]
    folders = repeated.groupby([[str(PurePosixPath(file).parent) for file in repeated["file"]], "repeats"]).size()
    overlaps = pairs[(pairs["relation"] == OVERLAP) & ~pairs["leak"]]
    lacking = items[mentions(items, Code.NOT_COMPARED)]
    answer = {
        "n_items": len(training), "n_against": len(items) - len(training), "n_keep": int(training["keep"].sum()),
        "n_duplicates": int((~training["keep"] & ~training["leak"]).sum()), "n_leaks": int(training["leak"].sum()),
        "n_shared_intro": len({*pairs.loc[pairs["relation"] == INTRO, ["id", "other_id"]].to_numpy().ravel()}),
        "n_same_scene": len({*pairs.loc[pairs["relation"] == SCENE, ["id", "other_id"]].to_numpy().ravel()}),
        "search": search,
        "groups": [*_groups(grouped)],
        "overlaps": _records(overlaps), "leaks": _records(pairs[pairs["leak"]]),
        "captions": _records(captions),
        "repeats": [{"folder": name, "repeats": int(times), "items": int(count)} for (name, times), count in folders.items()],
        "not_compared": _records(lacking[["file", "set", "status", "reason"]].assign(unread=mentions(lacking, Code.UNREAD))),
        "decided": _records(decided),
        "pairs_not_compared": _records(pairs[pairs["relation"] == NOT_COMPARED]),
    }  # fmt: skip
    answer["review"] = _records(pairs[is_in_doubt(pairs) & ~pairs["leak"]].drop_duplicates(["id", "other_id"]))
    answer["conflicts"] = _records(training.loc[training["conflict"] != "", ["file", "keep", "label", "caption", "conflict"]])
    dropped = grouped.loc[~grouped["keep"] & ~is_mainly(grouped, Code.LEAK), ["file", "reason"]]
    answer |= {key: changes.get(key, []) for key in ("changed_pairs", "changed_files")}
    return {"summary": [*_sentences(answer, _records(dropped))]} | answer


def is_in_doubt(pairs: pd.DataFrame) -> pd.Series:
    """Whether each row of pairs.csv has two nearly identical files, of which neither is dropped for the other."""
    return (pairs["relation"] == NEAR) | is_mainly(pairs, Code.BOTH_STAY)


def _in_order_of_groups(items: pd.DataFrame) -> pd.DataFrame:
    """The items that have a duplicate. The largest group comes first, and in each group the items to keep."""
    grouped = items[items["group"] != ""]
    sizes = grouped["group"].map(grouped["group"].value_counts())
    return grouped.assign(size=sizes).sort_values(["size", "group", "keep"], ascending=[False, True, False], kind="stable")


def _groups(items: pd.DataFrame) -> Iterator[dict[str, Any]]:
    files = dict[str, list[dict[str, Any]]]()
    for group, record in zip(items["group"], _records(items[["file", "set", "keep", "reason"]])):
        files.setdefault(group, []).append(record)
    return ({"group": group, "files": members} for group, members in files.items())


def _records(table: pd.DataFrame) -> Records:
    return json.loads(table.drop(columns=["id", "other_id", "reason_code"], errors="ignore").to_json(orient="records"))


def span_words(pair: Mapping[str, Any], verb: str = "is") -> str:
    """Two files with the seconds that they share, on one line."""

    def side(prefix: str) -> str:
        ends = dict.fromkeys(clock(end) for name in SPAN[:2] if pd.notna(end := pair[prefix + name]))
        return f"{short_name(pair[prefix + 'file'], 50)} {'-'.join(ends)}".rstrip()

    return f"{side('')} {verb} {side('other_')}" + " of the other set" * (pair["other_set"] == AGAINST)


def examples(lines: list[str]) -> list[str]:
    """The first few of some lines, indented, and how many more there are."""
    return [f"  {line}" for line in (*lines[:EXAMPLES], *[f"and {len(lines) - EXAMPLES:,} more"] * (len(lines) > EXAMPLES))]


def deletion_lines(items: pd.DataFrame) -> list[str]:
    """What remains in a folder that is cleaned by delete.txt, given the table of duplicates.csv; no line if nothing."""
    left = items[~items["keep"] & ~items["lossless"]]
    counts = {"leak": int(left["leak"].sum()), "duplicate": int((~left["leak"]).sum())}
    remaining = " and ".join(some(count, word) for word, count in counts.items() if count)
    if not remaining:
        return []
    return [
        f"Not in delete.txt, which takes only exact copies and marked pairs: {remaining}. keep-all.txt leaves these out.",
        *examples([short_name(file, 50) for file in left.sort_values("leak", ascending=False, kind="stable")["file"]]),
    ]


def _why_to_review(pair: Mapping[str, Any]) -> str:
    """The reason of two duplicates names their files. That of two near duplicates, if they have one, does not."""
    reason = on_one_line(pair["reason"].removeprefix(BOTH_STAY), 200)
    if pair["relation"] != NEAR:
        return reason
    return span_words(pair, "and") + (f": {reason}" if reason else "")


def _decision_sentences(answer: Mapping[str, Any]) -> Iterator[str]:
    """Yield what a person's decisions changed: first the pairs, then the files that are now in another list."""
    pairs, files = answer["changed_pairs"], answer["changed_files"]
    yield f"A person decided on {some(len(answer['decided']), 'pair')}, and changed {len(pairs):,}."
    names = [f"{short_name(pair['file'], 50)} and {short_name(pair['other_file'], 50)}" for pair in pairs]
    yield from examples([f"{both}: {pair['reason'].removeprefix(DECIDED)}" for both, pair in zip(names, pairs)])
    if files:
        yield f"The decisions move {some(len(files), 'file')} to another list."
        yield from examples([f"{short_name(one['file'], 50)}: now {one['now']}, not {one['was']}" for one in files])
    else:
        yield "The same files are kept as without the decisions."


def _sentences(answer: Mapping[str, Any], dropped: Records) -> Iterator[str]:
    """Yield the summary. `dropped` has the duplicates that are no leaks."""
    if answer["n_against"]:
        other = some(answer["n_against"], "file")
        yield f"Leaks: {answer['n_leaks']:,} of {some(answer['n_items'], 'file')} with footage of the other set ({other})."
        yield from examples([span_words(one, VERBS[NEAR] if one["relation"] == NEAR else "is") for one in answer["leaks"]])
        confirmed = {one["file"] for one in answer["leaks"] if one["relation"] != NEAR}
        if doubtful := {one["file"] for one in answer["leaks"]} - confirmed:
            yield f"Nearly identical but not confirmed: {len(doubtful):,} of these. In doubt, a file counts as a leak."
    title = "Duplicates beside the leaks" if answer["n_leaks"] else "Duplicates"
    yield f"{title}: {answer['n_duplicates']:,} of {some(answer['n_items'], 'file')}. Keep {answer['n_keep']:,}."
    yield from examples([f"{short_name(one['file'], 50)}: {on_one_line(one['reason'], 90)}" for one in dropped])
    if conflicts := answer["conflicts"]:
        yield f"Conflicts: {some(len(conflicts), 'duplicate')} with another label, caption or annotation. All stay: check them."
        yield from examples([f"{short_name(one['file'], 50)}: {on_one_line(one['conflict'], 120)}" for one in conflicts])
    if review := answer["review"]:
        yield f"To review: {some(len(review), 'pair')} of nearly identical files. Neither is dropped for the other."
        yield from examples([*map(_why_to_review, review)])
    if answer["decided"]:
        yield from _decision_sentences(answer)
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
        yield f"NOT COMPARED, or only in part: {some(len(unread), 'file')}. A duplicate or a leak may be missed."
        yield from examples([f"{short_name(one['file'], 50)}: {on_one_line(one['reason'], 120)}" for one in unread])
    if lost := answer["pairs_not_compared"]:
        yield f"NOT COMPARED: {some(len(lost), 'similar pair')}, because {on_one_line(lost[0]['reason'])}."
    yield from [f"The search: {answer['search']}."] * (answer["search"] != "exact")
