"""The stage of `vidmem find`; see _run/opened.py."""

from __future__ import annotations

from functools import partial
from pathlib import Path

import pandas as pd

from ..._audit.stages.scans import scans_of
from ..._base.hashes import hash_file
from ..._base.store import save_csv, save_text
from ..._config.coverage import has_only_pairs
from ..._config.descriptor_words import descriptor_note
from ..._inputs.datasets.arrays.range_words import range_in_words, range_of_item
from ..._inputs.listing.whole_file import item_of_file
from ..._metrics.registry import KINDS
from ..._report.exhibits.run import Run
from ..._report.pages.table_summaries import calibrated
from ..._report.privacy import private_samples
from ..._report.sample_names import found_with_names, sample_names
from ..._report.searched_part import part_warnings
from ..._run import paths
from ..._run.opened import OpenRun
from .found_clips import LIMITS, answer_lines, found_page, not_searched
from .found_file import find_in_corpus


def find(run: OpenRun) -> None:
    """Search for the user's file in the corpora of a finished audit and among its samples. Write a table, a text and a page."""
    file = Path(run.config["clip"])
    table = run.path(paths.FIND, ending="csv")
    text = run.path(paths.FIND, ending="txt")
    for earlier in (table, text):  # a failure must not leave the answer about another file
        earlier.unlink(missing_ok=True)
    results = Run.of(run)
    with scans_of(run):
        weights = str(run.weights), run.flow_weights
        found = {corpus: find_in_corpus(file, corpus, results, weights, run.threads) for corpus in results.corpora}

    lines = []
    page_lines = []
    page_rows = []
    page_clips = []
    for corpus, (windows, rows, played) in found.items():
        private = private_samples(results, {row["clip_id"] for row in played})
        for_page = partial(found_with_names, names=sample_names(results, private), private=private)
        missed = not_searched(results, corpus)
        lines += [*answer_lines(file.name, windows, rows), *missed]
        page_rows.append(for_page(rows))
        page_lines += [*answer_lines(file.name, windows, page_rows[-1]), *missed]
        if played:
            page_clips += for_page(pd.DataFrame(played)).to_dict("records")

    notes = _notes(results, file)
    page = run.path(paths.FIND_PAGE, digest=hash_file(file)[:12])
    save_text(page, found_page(file.name, run.audit.run, [*page_lines, *notes], pd.concat(page_rows), page_clips))
    save_csv(table, pd.concat([rows for _, rows, _ in found.values()], ignore_index=True))
    save_text(text, "\n".join([*lines, *notes, f"The page: {page}"]) + "\n")


def _notes(results: Run, file: Path) -> list[str]:
    """What a reader must know to judge the answer."""
    notes = []
    if note := descriptor_note(results.descriptor):
        notes.append(note)
    if value_range := range_of_item(item_of_file(file, results.settings.get("clip_levels", "auto"))):
        notes.append(f"The array was read as {range_in_words(value_range)} (--levels).")
    if has_only_pairs(results.settings["motion"]):
        notes.append("By motion, only the videos of this audit's pairs, baseline and controls were searched.")
    calibration = results.table("calibration", keep_default_na=True)
    rates = results.table("memorization_rates", keep_default_na=True)
    metrics: dict[str, str] = {kind: results.settings[kind]["metric"] for kind in KINDS}
    return [*notes, *part_warnings(results), *calibrated(calibration, rates, metrics), *LIMITS]
