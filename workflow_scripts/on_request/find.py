"""Look up one file of the user in the corpora of a finished audit and among what its models generated."""

from functools import partial
from pathlib import Path

import pandas as pd

from vidmem._audit.pipeline.scans import scans_of
from vidmem._base.hashes import hash_file
from vidmem._base.logs import start_logging
from vidmem._base.store import save_csv, save_text
from vidmem._config.coverage import has_only_pairs
from vidmem._config.descriptor_words import descriptor_note
from vidmem._inputs.datasets.arrays.range_words import range_in_words, range_of_item
from vidmem._inputs.listing.whole_file import item_of_file
from vidmem._metrics.registry import KINDS
from vidmem._report.exhibits.run import Run
from vidmem._report.pages.table_summaries import calibrated
from vidmem._report.privacy import private_samples
from vidmem._report.sample_names import found_with_names, sample_names
from vidmem._report.searched_part import part_warnings
from vidmem._tools.find.found_clips import LIMITS, answer_lines, found_page, not_searched
from vidmem._tools.find.found_file import find_in_corpus


def find(path: Path, run: Run, weights, threads: int) -> None:
    found, lines, page_rows, page_lines, shown = [], [], [], [], []
    for old in (run.root / "find.csv", run.root / "find.txt"):  # a failure must not leave the answer about another file
        old.unlink(missing_ok=True)
    for name in run.corpora:
        windows, rows, played = find_in_corpus(path, name, run, weights, threads)
        private = private_samples(run, {row["clip_id"] for row in played})
        for_page = partial(found_with_names, names=sample_names(run, private), private=private)
        missed = not_searched(run, name)
        lines += [*answer_lines(path.name, windows, rows), *missed]
        page_rows.append(for_page(rows))
        page_lines += [*answer_lines(path.name, windows, page_rows[-1]), *missed]
        shown += for_page(pd.DataFrame(played)).to_dict("records") if played else []
        found.append(rows)
    measured = (run.table(name, keep_default_na=True) for name in ("calibration", "memorization_rates"))
    notes = [*part_warnings(run), *calibrated(*measured, {kind: run.settings[kind]["metric"] for kind in KINDS}), *LIMITS]
    if has_only_pairs(run.settings["motion"]):
        notes.insert(0, "By motion, only the videos of this audit's pairs, baseline and controls were searched.")
    if value_range := range_of_item(item_of_file(path, run.settings.get("clip_levels", "auto"))):
        notes.insert(0, f"The array was read as {range_in_words(value_range)} (--levels).")
    if note := descriptor_note(run.descriptor):
        notes.insert(0, note)
    table, page = pd.concat(found, ignore_index=True), run.root / "find" / f"{hash_file(path)[:12]}.html"
    save_text(page, found_page(path.name, run.root.name, [*page_lines, *notes], pd.concat(page_rows), shown))
    save_csv(run.root / "find.csv", table)
    save_text(run.root / "find.txt", "\n".join([*lines, *notes, f"The page: {page}"]) + "\n")


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    inputs, config = snakemake.input, snakemake.config
    run = Run(f"results/{config['run']}", inputs.run, [], config)
    with scans_of(snakemake):
        find(Path(config["clip"]), run, (inputs.weights, inputs.flow_weights), snakemake.threads)
