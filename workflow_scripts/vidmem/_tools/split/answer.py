"""The answer of a split: the content of split.json, with the summary that the command prints."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

import pandas as pd

from ..._audit.keeping.tables import TRAINING
from ..._base.reasons import Code, is_mainly
from ..._base.text import on_one_line, percent, short_name, some
from ...errors import USABLE
from ..duplicates.answer import examples
from .side_names import HELD_OUT, LEFT_OUT, SIDES
from .unusable import unusable_lines

LEVEL = 0.95
"""Confidence of the one-sided exact bound on a rate, where no held-out item is flagged."""
NEEDED = math.ceil(math.log(1 - LEVEL, 0.99))
"""Held-out items for a bound of 1 %."""


def split_answer(
    table: pd.DataFrame, command: str, unusable: Sequence[Mapping[str, str]] = (), unchecked: Sequence[str] = ()
) -> dict[str, Any]:
    """The content of split.json, given a split_table and the command that audits a model with it.

    Args:
        unusable: the unusable_records.
        unchecked: the paths of SplitFolder.unchecked. In doubt, they count as leaks.
    """
    counts = {
        f"n_{side.replace('-', '_').replace(' ', '_')}": int((table["side"] == side).sum()) for side in (*SIDES, LEFT_OUT)
    }
    held, placed = counts["n_held_out"], table[(table["side"] != LEFT_OUT) & (table["group"] != "")]
    n_sides = table[(table["side"] != LEFT_OUT) & (table["training_source"] != "")].groupby("training_source")["side"].nunique()
    held_sources = table[table["side"] == HELD_OUT].drop_duplicates("example")["training_source"]
    whole = table[(table["side"] != LEFT_OUT) & (table["set_aside"] == "")].drop_duplicates(["example", "side"])
    classes = whole[whole["label"] != ""].groupby("label")["side"]
    proper_side = table["set_aside_code"].map({Code.TRAINER_SAMPLE.value: LEFT_OUT}).fillna(TRAINING)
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
        "leaks": [*table.loc[table["leak"], "file"], *unchecked],
        "unchecked": [*unchecked],
        "shared_scenes": table.loc[table["same_scene_as"] != "", ["file", "same_scene_as"]].to_dict("records"),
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


def _leak_sentences(answer: Mapping[str, Any]) -> Iterator[str]:
    scenes = {one["file"]: one["same_scene_as"] for one in answer["shared_scenes"]}
    if leaks := [file for file in answer["leaks"] if file not in scenes and file not in answer["unchecked"]]:
        count = some(len(leaks), "file")
        yield f"LEAKS: {count} with footage or a source of the other side or set. Split into a new folder."
        yield from examples([short_name(file, 80) for file in leaks])
    if unchecked := answer["unchecked"]:
        count = some(len(unchecked), "earlier file")
        yield f"POSSIBLE LEAKS: {count} without a source, so the new files of the other side were not compared with them."
        yield from examples([short_name(file, 80) for file in unchecked])
        yield "Delete them from the split, put them back into the source, or split into a new folder."
    if scenes:
        why = "Earlier files keep their sides" if answer["n_earlier"] else "The scene is too large for the fraction"
        yield f"LEAKS: {some(len(scenes), 'held-out item')} with a scene that is in training, too. {why}."
        yield from examples([f"{short_name(file, 50)} and {short_name(other, 50)}" for file, other in scenes.items()])
        yield "Name the files of one recording with --sources. If each file is independent, add --sources files."


def _sentences(answer: Mapping[str, Any], tied: pd.DataFrame) -> Iterator[str]:
    """Yield the summary. `tied` has the items that are left out because of footage that they share with placed ones."""
    held = answer["n_held_out"]
    yield f"Split: {answer['n_training']:,} for training, {held:,} held out, {answer['n_left_out']:,} left out."
    yield from examples([f"{short_name(row.file, 50)}: {on_one_line(row.reason, 120)}" for row in tied.itertuples()])
    yield from unusable_lines(answer)
    yield from _example_sentences(answer)
    if earlier := answer["n_earlier"]:
        yield f"{some(earlier, 'earlier file')} stayed in place. Split into a new folder to choose all anew."
    yield from _leak_sentences(answer)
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
