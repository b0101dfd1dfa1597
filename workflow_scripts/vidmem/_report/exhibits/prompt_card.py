"""Card of a curated data set of prompts: its purpose, content and origin, and how to load it."""

from __future__ import annotations

import json
from collections.abc import Iterable

import pandas as pd

from ... import __version__
from ..._base.identity import hash_text
from ..._base.text import on_one_line
from ..._models.prompts.curation import lacks_video
from .table_files import to_markdown

COLUMNS = {
    "rank": "rank by all signals combined, 1 the most suspicious; missing for prompts that are not ok",
    "combined": "mean over the signals of (rank - 0.5) / prompts measured; 0 is the most suspicious",
    "prompt_id": "p- and the item's id for a caption of the corpus; a hash of prompt and target for a listed prompt",
    "prompt": "the caption, as it was found",
    "source": "the corpus or the list",
    "target": "training item that the caption describes; a list often gives a URL",
    "split": "member, image or heldout; empty for a list",
    "cluster": "smallest id among the near-duplicates of the target",
    "label": "what the list says of the prompt, in its own words",
    "label_source": "who gave that label",
    "licence": "licence of the prompt, as far as its source states one",
    "availability": "whether the target's file is available, gone or unknown",
    "status": "ok, or skipped",
    "reason": "why the prompt was skipped, or why its target is gone",
    "copies": "number of copies of the target in training",
    "n_identical_captions": "training items with this caption, ignoring case, punctuation and spaces; includes the target",
    "n_near_captions": "training items with a near-duplicate caption",
    "n_near_duplicate_clips": "other training items that are near-duplicates of the target",
    "white_box": "fraction of the probed prompts with a less suspicious one-step score, averaged over the models",
    "rank_SIGNAL": "rank by one signal among the prompts it was measured for; ties get their mean rank",
    "white_box_MODEL": "one-step score: what a model's first denoising step says of memorization, on the model's own scale",
    "caption": "the normalised caption, used to find identical ones",
    "cluster_reason": "why the target is not in the graph of near-duplicates",
    "line": "line or row of the list",
}
COUNTED = ["source", "split", "status", "reason", "label_source", "label", "availability", "licence", "white_box"]
"""Columns that the card reads."""


def prompt_card(corpus: str, file: str, table: pd.DataFrame | Iterable[pd.DataFrame], provenance: dict) -> str:
    """Write the card in Markdown, with the header that data set hubs read.

    Args:
        corpus: name of the corpus.
        file: name of the Parquet file beside the card.
        table: table that curation.curate returns, or its parts.
        provenance: everything the data set was made from, for JSON.
    """
    groups = pd.concat(map(_groups, [table] if isinstance(table, pd.DataFrame) else table))
    n_prompts = groups["prompts"].sum()
    text = json.dumps(provenance, indent=2, sort_keys=True, ensure_ascii=False)
    columns = pd.DataFrame([(f"`{name}`", what) for name, what in COLUMNS.items()], columns=["column", "what"])
    head = {"config_name": "default", "data_files": file}
    return f"""---
pretty_name: Prompts prone to trigger memorization, corpus {corpus}
configs: [{json.dumps(head)}]
---
# Prompts prone to trigger memorization: corpus {corpus}

{n_prompts:,} prompts, ranked by how likely they are to trigger memorization in a model trained on this corpus.
Made by vidmem {__version__}. A high rank marks a prompt worth testing. It is not evidence that a model memorized anything.
{_without_video(groups)}{_absent(groups)}
## Contents
{_counts(groups, ["source", "status", "reason"])}
{_counts(groups, ["source", "label_source", "label"])}
{_counts(groups, ["source", "availability"])}
A prompt appears once for every source that contains it. No listed prompt is dropped: an unusable one has a status
and a reason, but no rank. Before computing statistics, group by `cluster` (or by `target` where there is none): prompts of one
target are not independent observations.

## Columns
{to_markdown(columns).replace(chr(92) + "`", "`")}
## Licences
{_counts(groups, ["source", "licence"])}
The captions belong to their authors, and a licence for footage covers only the footage. Prompts are untrusted text:
never use one as a path, and escape it before display.

## Loading
```python
import pandas
prompts = pandas.read_parquet("{file}")
worst = prompts[prompts["rank"] <= 100]
```

## Provenance
Hash of the record below: `{hash_text(text)[:16]}`

```json
{text}
```
"""


def _groups(table: pd.DataFrame) -> pd.DataFrame:
    """Number of prompts with each combination of the COUNTED columns. white_box says whether they were probed."""
    table = table.assign(white_box=table["white_box"].notna())
    return table.groupby(COUNTED, dropna=False).size().rename("prompts").reset_index()


def _without_video(groups: pd.DataFrame) -> str:
    """Say how many prompts were ranked last for want of their video."""
    count = groups["prompts"][lacks_video(groups) & (groups["status"] == "ok")].sum()
    told = f"\n**Prompts without a usable video or image: {count:,}.** They rank last, because no copy of it can be found.\n"
    return told if count else ""


def _absent(groups: pd.DataFrame) -> str:
    """List the signals that were not measured, so that nobody reads a missing signal as a low one."""
    probed = groups["white_box"].any()
    return "" if probed else "\n**No model was probed**: `white_box` is missing everywhere and has no part in the rank.\n"


def _counts(groups: pd.DataFrame, columns: list[str], limit: int = 40) -> str:
    """Count prompts by the values of some columns. Only the largest groups are shown, with the number of the others."""
    counts = groups.groupby(columns, dropna=False, sort=True)["prompts"].sum().reset_index()
    counts = counts.sort_values(["prompts", *columns], ascending=[False, *[True] * len(columns)], ignore_index=True)
    left = f"\n{len(counts) - limit} smaller groups are not shown.\n" if len(counts) > limit else ""
    shown = counts.head(limit)
    for name in columns:
        shown = shown.assign(**{name: [on_one_line(str(cell), 120) for cell in shown[name]]})
    return to_markdown(shown) + left
