"""Table of the prompts most prone to trigger memorization."""

from __future__ import annotations

from pathlib import Path

import pandas as pd

from ..._base.store import save_table
from ..._base.table_parts import StoredParts
from ..._base.text import on_one_line
from ..._run import paths
from .run import Run

PROMPT_COLUMNS = (
    "rank", "combined", "prompt_id", "prompt", "source", "target", "split", "cluster", "label", "label_source", "availability",
    "status", "reason", "copies", "n_identical_captions", "n_near_captions", "n_near_duplicate_clips", "white_box",
    "cluster_reason",
)  # fmt: skip


def make(run: Run) -> None:
    """Make the table of a run."""
    limit = run.settings["curation"]["table_rows"]
    stored = {
        Path(path).stem.removeprefix("curated-"): StoredParts(path)
        for path in run.files(paths.CURATED_PROMPTS(ending="parquet"))
    }
    curated = {corpus: table.rows(0, limit or table.n_rows) for corpus, table in stored.items()}
    table = pd.concat([prompt_rows(*entry, limit) for entry in curated.items()], ignore_index=True)
    run.save_table("prompts", table, table.dropna(subset="rank"))
    exact = pd.concat([first_prompts(*entry, limit) for entry in curated.items()], ignore_index=True)
    save_table(run.made(paths.TABLE(name="prompts")).removesuffix(".csv") + ".parquet", exact)


def first_prompts(corpus: str, curated: pd.DataFrame, limit: int) -> pd.DataFrame:
    """First rows of a curated data set, with the columns of the table; see prompt_rows."""
    shown = (curated.head(limit) if limit else curated)[[name for name in curated.columns if name in PROMPT_COLUMNS]].copy()
    shown.insert(0, "corpus", corpus)
    return shown


def prompt_rows(corpus: str, curated: pd.DataFrame, limit: int) -> pd.DataFrame:
    """First rows of a curated data set for readers. Long prompts are cut; line ends and invisible marks are removed.

    Args:
        curated: table that curation.curate returns.
        limit: number of rows; 0 for all.
    """
    shown = first_prompts(corpus, curated, limit)
    for name in set(shown.columns) & {"prompt", "target", "label", "label_source", "reason", "cluster_reason"}:
        shown[name] = [on_one_line(text) for text in shown[name]]
    return shown
