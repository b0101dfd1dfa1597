"""What share of the training data an audit has searched, if a source states `fraction` or `repeated_captions`."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Iterable, Sequence

import pandas as pd

from .._audit.decide.results import Results
from .._base.clip_table import REFERENCE_SPLITS, usable
from .._base.identity import video_of
from .._inputs.datasets.items.item import LIST_ROWS, stated_rows
from .._inputs.listing.fraction import count_left_out, is_partial
from .._records.coverage import PartialSource, SearchedPart
from ..errors import VidmemError
from .phrases import part_warning


def part_of_corpus(run: Results, corpus: str) -> SearchedPart | None:
    """The key `part` of the coverage of a corpus; None if no training item was left out."""
    sources = run.settings["corpora"][corpus]["sources"]
    if not any(map(is_partial, sources)):
        return None
    columns = ["clip_id", "source", "split", "status"]
    if any("repeated_captions" in source for source in sources):
        columns.append("provenance")
    tables = run.clip_shards(f"corpus-{corpus}").each(*columns)
    part = run.compute_once(lambda: searched_part(sources, tables), ("part", corpus))
    return part if part["sources"] else None


def part_warnings(run: Results) -> list[str]:
    """The searched share of each corpus of which training items were left out, for outputs that do not read the verdict."""
    return [f"Corpus {name}: {part_warning(part)}" for name in run.corpora if (part := part_of_corpus(run, name))]


def searched_part(sources: Sequence[dict], tables: Iterable[pd.DataFrame]) -> SearchedPart:
    """Count the listed and the searched training items, from the clip tables of a corpus. A video's windows count once."""
    from .._inputs.listing.hub_datasets import located  # it loads the readers of lists, which a scan of folders does without

    chosen = Counter[str]()
    list_rows: dict[str, int] = {}
    n_searched = 0
    for clips in tables:
        items = clips[clips["split"].isin(REFERENCE_SPLITS) & (clips["clip_id"].map(video_of) == clips["clip_id"])]
        chosen.update(items["source"])
        n_searched += len(usable(items))
        if "provenance" in items:
            firsts = items.drop_duplicates("source")
            list_rows |= {name: stated_rows(text, LIST_ROWS) for name, text in zip(firsts["source"], firsts["provenance"])}
    part: SearchedPart = {"n_searched": n_searched, "n_listed": chosen.total(), "share": 0.0, "sources": []}
    for source in filter(is_partial, sources):
        name = source["name"]
        about: PartialSource = {"name": name, "fraction": source.get("fraction", 1.0), "seed": source.get("fraction_seed", 0)}
        if "repeated_captions" in source:
            n_left_out = list_rows[name] - chosen[name]
            about |= {"fraction": chosen[name] / list_rows[name], "repeated_captions": source["repeated_captions"]}
        else:
            try:
                left_out = count_left_out(located(source))
                n_left_out = sum(left_out[split] for split in REFERENCE_SPLITS)
            except VidmemError:  # the features have outlived the list
                n_left_out = math.ceil(chosen[name] * (1 / source["fraction"] - 1))
                part["estimated"] = True
        if n_left_out:
            part["n_listed"] += n_left_out
            part["sources"].append(about)
    return part | {"share": n_searched / max(1, part["n_listed"])}
