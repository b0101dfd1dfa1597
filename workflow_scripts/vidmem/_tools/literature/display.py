"""The table of the literature's numbers for people: in a terminal, in Markdown and in LaTeX."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pandas as pd

from ..._audit.decide.results import Results
from ..._base.reasons import REASON_COLUMNS, Code, has_code, reasons_in
from ..._base.store import save_csv, save_text
from ..._base.text import short_name
from ..._config.descriptor_words import is_sscd, network_name
from ..._report.exhibits.table_files import NOTHING, Exhibit, level_words, number, save_printed
from ..._report.left_out import left_out_of_samples, left_out_of_training
from ..._report.notes import left_out_notes
from ..._report.phrases import wrapped
from ..._report.searched_part import part_warnings
from .images import KEEP_APART
from .scores import SAMPLES, TRAINING
from .table import EXACT, SSCD_RATE

CAPTION = "Memorization as other papers measure it"
TITLES = {"f_mem": "f_mem", "carlini": "Carlini", SSCD_RATE: "{network} > 0.5"}
DEFINITIONS = (
    "f_mem: the nearest training image in pixels is under a third as far as the second (Gu et al. 2023; Bonnaire et al. 2025).",
    "Carlini: its distance is under half the mean of the 50 nearest (Carlini et al. 2023; not checked against the paper).",
    "Distinct: the training images that Carlini's rule finds, each counted once. That paper reports this number.",
    "{network}: the best score of each item; its 95th percentile is the data set similarity (Somepalli et al. 2023).",
)
OTHER_NETWORK = "That paper measures it by SSCD, so its numbers do not compare with these."
LIMIT = "These numbers do not enter vidmem's answer. The pixel rules miss shifted, mirrored and redrawn copies."
MAX_NAME_LENGTH = 60


def save_literature(run: Results, table: pd.DataFrame, csv: Path, text: Path) -> None:
    """Save the table as CSV, as Markdown and LaTeX beside that, and as a text for the terminal."""
    shown = table.assign(label=[_label(run, row) for row in table.itertuples()])
    network = network_name(run.descriptor)
    definitions = [text.format(network=network) for text in DEFINITIONS]
    if not is_sscd(run.descriptor):
        definitions.append(OTHER_NETWORK)
    notes = [*part_warnings(run), *definitions, *dict.fromkeys([*_notes(shown, network), *_named_arrays(run)]), LIMIT]
    intervals = f"Parentheses hold {level_words(run.interval.level)} for independent items ({run.interval.method})."
    exhibit = Exhibit(CAPTION, " ".join([*notes, intervals]), _cells(shown, network, with_intervals=True))
    save_csv(csv, table.drop(columns="reason_code"))
    save_printed(csv, exhibit)

    cells = _cells(shown, network, with_intervals=False).set_index("Items").rename_axis(None)
    lines = [line for note in notes for line in wrapped(note, "  * ", "    ")]
    files = f"With intervals, for a paper: {csv.with_suffix('.tex')} and .md"
    save_text(text, "\n".join([f"{CAPTION}:", "", cells.to_string(), "", *lines, "", files]))


def _named_arrays(run: Results) -> Iterator[str]:
    """Yield which arrays were held out or left out because of their names."""
    for corpus in run.corpora:
        found = left_out_of_training(run.clip_shards(f"corpus-{corpus}").each("split", "provenance", *REASON_COLUMNS))
        yield from (note.text for note in left_out_notes(found, "training"))
    for name in run.models:
        found = left_out_of_samples(name, run.settings["models"][name], run.clips(f"generated-{name}"))
        yield from (note.text for note in left_out_notes(found, "generated"))


def _label(run: Results, row: Any) -> str:
    if row.set != SAMPLES:
        return f"real {row.set} items" + (f" of {row.corpus}" if len(run.corpora) > 1 else "")
    names = dict.fromkeys([run.models[row.model]["label"], row.run])
    moments = [f"{unit} {getattr(row, unit)}" for unit in ("step", "epoch") if pd.notna(getattr(row, unit))]
    return ", ".join([*(short_name(name, MAX_NAME_LENGTH) for name in names if name), *moments])


def _cells(table: pd.DataFrame, network: str, with_intervals: bool) -> pd.DataFrame:
    def cell(row: dict[str, Any], rate: str) -> str:
        if pd.isna(row[rate]):
            return NOTHING
        # Papers report rates of a few in ten thousand, which one decimal would show as zero.
        value, low, high = (f"{100 * row[rate + ending]:.2f}" for ending in ("", "_low", "_high"))
        return f"{value} % ({low} to {high})" if with_intervals else f"{value} %"

    rows = table.to_dict("records")
    rates = {title.format(network=network): [cell(row, rate) for row in rows] for rate, title in TITLES.items()}
    cells = pd.DataFrame({"Items": table["label"], "n": table["n"], **rates, f"{network} 95th": table["sscd_p95"].map(number)})
    distinct = [NOTHING if pd.isna(count) else f"{count:,}" for count in table["carlini_distinct"]]
    cells.insert([*cells].index(TITLES["carlini"]) + 1, "Distinct", distinct)
    return cells


def _pixel_notes(row: Any, network: str) -> Iterator[str]:
    """Yield what the pixel rules have compared."""
    yield f"The training images were read as values from {row.training_range}."
    if row.set == SAMPLES or row.range != row.training_range:
        yield f"{row.label}: read as values from {row.range}."
    if row.n_resized:
        yield f"Real images that were resized to {row.pixels} pixels: {row.n_resized:,}."
    if row.n_training_images != row.n_training:
        yield f"The pixel rules take each frame or slice for a training image: {row.n_training_images:,} in all."
    if row.n_images != row.n:
        yield f"{row.label}: the pixel rules count {row.n_images:,} frames or slices, but {network} whole stacks; {KEEP_APART}."


def _notes(table: pd.DataFrame, network: str) -> Iterator[str]:
    """Yield how the numbers were made, and what they leave out. A note may come several times."""
    whole = table[table["step"].isna() & table["epoch"].isna()]
    for row, reason in zip(whole.itertuples(), reasons_in(whole)):
        yield f"Training items: {row.n_training:,}. Descriptor: {row.preset}; scores of other descriptors are not comparable."
        if row.search != EXACT:
            yield f"The {network} scores can differ from those of a plain search of all pairs (search: {row.search})."
        if row.n_training_unread:
            yield f"Training items that could not be read, and are left out: {row.n_training_unread:,}."
        if row.n_not_compared:
            yield f"{row.label}: {row.n_not_compared:,} of {row.n + row.n_not_compared:,} were not compared, and are left out."
        if row.not_read and not has_code(reason, Code.UNREAD) and row.set != TRAINING:
            yield f"These numbers are incomplete: {row.not_read}."
        if pd.notna(row.n_images):
            yield from _pixel_notes(row, network)
        if row.reason:
            yield f"{NOTHING}: {row.reason}."
        if has_code(reason, Code.OTHER_SIZE):
            yield "To resize real images to the samples' size, see docs/reference/methods/literature.md."
        if row.set == TRAINING:
            yield "A real item is compared with the training items of other sources. Its duplicates among them count."
