"""The keys of a verdict that say which arrays were held out or left out because of their names."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from typing import Any

import pandas as pd

from .._base.machine.faults import suppress_file_faults
from .._datasets.folders.array_sides import NAMED_ARRAYS, OTHER_SIDE, TEST_ARRAYS, array_name
from .._datasets.listing import listed_items
from .._datasets.samples.listing import as_source
from ..errors import VidmemError
from .covered_videos import NAMED


def named_training_arrays(parts: Iterable[pd.DataFrame]) -> dict[str, list[str]]:
    """`held_out_arrays` and `left_out_arrays`, from the parts of the clip table of a corpus. An empty key is absent."""
    found = {"held_out_arrays": set[str](), "left_out_arrays": set[str]()}
    for clips in parts:
        is_test = clips["provenance"].str.contains(f'"{TEST_ARRAYS}"', regex=False) & (clips["split"] == "heldout")
        is_left_out = clips["reason"].str.startswith(OTHER_SIDE) & (clips["split"] != "heldout")
        for names, rows in zip(found.values(), (is_test, is_left_out)):
            names.update(array_name(json.loads(text).get("file", "")) for text in clips.loc[rows, "provenance"])
    return {key: sorted(names)[:NAMED] for key, names in found.items() if names}


def named_sample_arrays(name: str, model: Mapping[str, Any], samples: pd.DataFrame) -> dict[str, list[str]]:
    """`left_out_arrays` of a model. Its clip table has no rows for them, so its folder is listed again."""
    if not samples["provenance"].str.contains(f'"{NAMED_ARRAYS}"', regex=False).any():
        return {}
    names = []
    with suppress_file_faults(VidmemError, OSError):  # the folder is gone
        names = [item.name for item in listed_items(as_source(name, model)) if item.problem.startswith(OTHER_SIDE)]
    return {"left_out_arrays": sorted(names)[:NAMED]}
