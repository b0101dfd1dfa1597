"""The keys of a verdict that name the images which were held out or left out because of their names."""

from __future__ import annotations

import json
import posixpath
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, Literal

import pandas as pd

from .._base.machine.faults import suppress_file_faults
from .._base.reasons import Code, code_of, is_mainly, reasons_in
from .._inputs.datasets.items.places import array_name
from .._inputs.datasets.items.roles import BY_MARK, NAMED_ARRAYS, OTHER_SIDE, TEST_ARRAYS, explanation_of
from .._inputs.listing.samples.listing import left_out_items
from .._records.coverage import LeftOut, SideDetails
from ..errors import VidmemError
from .covered_videos import NAMED

_Entry = tuple[str, str, Sequence[str]]
"""The name, the problem and the marks of a listed item."""


def left_out_of_training(parts: Iterable[pd.DataFrame]) -> SideDetails:
    """`held_out_arrays`, `left_out_arrays` and `left_out`, from the parts of a corpus's clip table. An empty key is absent."""

    def entries(clips: pd.DataFrame) -> Iterator[_Entry]:
        is_marked = clips["provenance"].str.contains("|".join(f'"{mark}"' for mark in BY_MARK))
        named = clips[is_marked | is_mainly(clips, *OTHER_SIDE, Code.HIDDEN)]
        for row, reason in zip(named.itertuples(), reasons_in(named)):
            about = json.loads(row.provenance)
            if row.split != "heldout" or TEST_ARRAYS in about.get("read_as", ()):
                yield about.get("file", ""), reason, about.get("read_as", ())

    return _keys(entry for clips in parts for entry in entries(clips))


def left_out_of_samples(name: str, model: Mapping[str, Any], samples: pd.DataFrame) -> SideDetails:
    """The same for a model. Its clip table has no rows for what is left out, so its folder is listed again."""
    has_arrays = samples["provenance"].str.contains(f'"{NAMED_ARRAYS}"', regex=False).any()
    keys: SideDetails = {"left_out_arrays": []} if has_arrays else {}
    if model["kind"] == "files":
        with suppress_file_faults(VidmemError, OSError):  # the folder is gone
            keys |= _keys((item.name, item.problem, item.read_as) for item in left_out_items(name, dict(model)))
    return keys


def _keys(entries: Iterable[_Entry]) -> SideDetails:
    arrays = defaultdict[Literal["held_out_arrays", "left_out_arrays"], set[str]](set)
    others = defaultdict[str, list[str]](list)
    for name, problem, marks in entries:
        if TEST_ARRAYS in marks:
            arrays["held_out_arrays"].add(array_name(name))
        elif code_of(problem) in OTHER_SIDE and NAMED_ARRAYS in marks:
            arrays["left_out_arrays"].add(array_name(name))
        elif (explanation := explanation_of(problem, marks)).is_named:
            others[explanation.words].append(name)
    details: SideDetails = {}
    for key, array_names in sorted(arrays.items()):
        details[key] = sorted(array_names)[:NAMED]
    left_out: list[LeftOut] = [
        {"reason": str(words), "reason_code": str(code_of(words)), "n": len(names), "files": _examples(names)}
        for words, names in sorted(others.items())
    ]
    return {**details, "left_out": left_out} if left_out else details


def _examples(names: Iterable[str]) -> list[str]:
    """The first file of each folder, and then the others."""
    ordered = sorted(names)
    firsts = {posixpath.dirname(name): name for name in reversed(ordered)}
    return [*dict.fromkeys([*sorted(firsts.values()), *ordered])][:NAMED]
