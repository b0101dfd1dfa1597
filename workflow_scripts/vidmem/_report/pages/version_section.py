"""The parts of the report page on the versions of memorized training items. It counts them, and names only the matched file."""

from __future__ import annotations

from collections.abc import Mapping
from itertools import islice
from typing import Any

import pandas as pd

from ..._audit.decide.results import Results
from ..._records.verdict import Verdict
from ..version_rows import UNTESTED, versions_table

MAX_GROUPS = 24


def version_parts(run: Results, verdict: Verdict, shown: Mapping[str, str]) -> dict[str, Any]:
    """The `versions` of the page, which are groups of versions_table, and the names of each model's `exposed` sources.

    Args:
        shown: id -> name, of the training items in the pairs of the page.
    """
    table = versions_table(run)
    groups = (
        {
            "label": run.models[model]["label"],
            "file": rows["training_file"].iloc[0],
            "samples": int(rows["samples"].iloc[0]),
            "count": count,
            "has_more": bool((rows["relation"] == UNTESTED).any()),
        }
        for (model, name), rows in table.groupby(["model", "matched_id"], sort=False)
        if (count := run.matched_sources(model).versions[name].n_files) > 1
    )
    return {"versions": list(islice(groups, MAX_GROUPS)), "exposed": _exposed_names(verdict, table, shown)}


def _exposed_names(verdict: Verdict, versions: pd.DataFrame, shown: Mapping[str, str]) -> dict[str, str]:
    """Name of an exposed source -> what the page calls it instead, if it is named after a file that is not shown."""
    hidden = {*versions["training_file"], *versions["training_id"]} - {*shown, *shown.values()}
    names = {}
    for model in verdict["models"].values():
        for source in model["content"]["memorized"]["sources"] if "memorized" in model["content"] else ():
            files = [shown[item] for item in source["training"] if item in shown]
            if source["name"] in hidden or not files:
                names[source["name"]] = files[0] if files else "a further source"
    return names
