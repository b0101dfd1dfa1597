"""Lists of prompts, published ones and a user's own: one loader for all formats, with one form of table.

The suffix of a file tells its format: CSV, TSV, JSON lines, Parquet, or plain text with one prompt a line. The names of its
columns tell which published list it is, unless a mapping of columns is given. Pickles are refused, because reading a pickle
runs its code.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import islice
from pathlib import Path
from typing import Any, NamedTuple

import pandas as pd

from ..._base.identity import hash_text, slug
from ..._base.lists.caption_text import checked_text
from ..._base.lists.list_cells import caption_text, cell_text, own_text
from ..._base.lists.list_columns import count_columns, find_columns, header_hint, misspelt_columns, widened_columns
from ..._base.lists.list_faults import each_made
from ..._base.lists.list_files import open_list, own_reader
from ..._base.logs import LOGGER
from ..._base.where import InFile
from ...errors import VidmemError
from .sample_prompts import read_sample_prompts

COLUMNS = ["prompt_id", "prompt", "target", "label", "label_source", "licence", "availability", "status", "reason", "line"]
PROMPT = "prompt|caption|text"
"""The first of FIELDS, with the names that other tools give it."""
_ADDRESS = "url|urls|image_url|image_urls|img_url|video_url|contentUrl|source_url|target_url|link|videoid"
"""Columns in which public lists name the footage of a prompt."""
FIELDS = ("prompt", "target", "label", "label_source", "licence", "availability")
AVAILABILITY = {
    "available": ("available", "ok", "yes", "true"),
    "gone": ("gone", "missing", "withdrawn", "no", "false", "404"),
    "unknown": ("unknown", ""),
}
"""Availability of the footage of a target -> words that lists use for it."""

PART = 2**16  # rows that are in memory as Python objects at once; a table takes a fraction of their memory
LISTED = re.compile(r"""\[\s*(?:(?:'[^']*'|"[^"]*")\s*,?\s*)*\]""")


@dataclass(frozen=True)
class Layout:
    """Layout of a published list (or of a user's own): its columns, and what is known about every such list.

    Attributes:
        name: name of the layout.
        known_by: columns that a list of this layout has.
        columns: field of FIELDS -> column.
        label, source, licence, availability: values for rows that do not state their own; source is who labelled the list.
        note: reason of a row whose target is gone.
        listed: whether a target is written as a list in brackets.
        clips: whether it is a user's own list: its targets are clip ids of the corpus, not addresses elsewhere.
        has_addresses: whether it is read as a user's own list is, but has a column of addresses for its targets.
    """

    name: str
    known_by: frozenset[str]
    columns: Mapping[str, str]
    label: str = ""
    source: str = ""
    licence: str = "not stated"
    availability: str = "unknown"
    note: str = ""
    listed: bool = False
    clips: bool = False
    has_addresses: bool = False


def _layout(name: str, columns: Mapping[str, str], also: Sequence[str] = (), **known: Any) -> Layout:
    """Layout that is recognised by its columns and some further columns."""
    return Layout(name, frozenset([*columns.values(), *also]), columns, **known)


NEMO = "ml-research/localizing_memorization_in_diffusion_models"
LAYOUTS = (
    _layout("laion-labelled", {"prompt": "Caption", "target": "URL", "label": "type"}, source=NEMO, licence="MIT"),
    _layout("laion", {"prompt": "Caption", "target": "URL"}, ["Index"], source=NEMO, licence="MIT"),
    _layout("webster", {"prompt": "caption", "target": "url", "label": "overfit_type"}, source="fraisdufour/templates-verbs"),
    _layout("membench", {"prompt": "prompt", "target": "urls"}, label="memorised", source="MemBench", listed=True),
    _layout("webvid", {"prompt": "name", "target": "videoid"}, availability="gone", note="WebVid was withdrawn"),
    _layout("openvid", {"prompt": "caption", "target": "video"}, licence="CC-BY-4.0", availability="available"),
    Layout("own", frozenset(["prompt"]), {name: name for name in FIELDS}, clips=True),
)
"""Known layouts; the first layout that fits is taken. 'own' is the layout of a user's own list."""


class PromptList(NamedTuple):
    """A loaded list: its layout, and its table with COLUMNS."""

    layout: Layout
    table: pd.DataFrame


def load_prompt_list(
    path: Path | str, columns: Mapping[str, str] | None = None, source: str = "", licence: str = "", label: str = ""
) -> PromptList:
    """Load a list of prompts. Every row keeps its place; a row without a prompt gets a status and a reason.

    Args:
        path: .csv, .tsv, .jsonl, .ndjson, .parquet, .xlsx, or a trainer's sample prompts as .txt or .toml.
        columns: field -> column, for a list whose columns are not those of a published list. Other columns are then ignored.
        source: who labelled the list, for rows that do not say it.
        licence: licence of the list, for rows that do not state one.
        label: label of rows without a label.

    Returns:
        The layout, and a table of COLUMNS with one row a line. prompt_id depends on prompt and target, not on the line.
        label_source is '' for a row without a label. availability is that of the target. status is 'ok' or 'skipped'. A prompt
        with a character that no prompt may have is '' and skipped.

    Raises:
        VidmemError: a pickle, an unknown format, unknown columns, or a line that cannot be read. It names file and line.
    """
    path = Path(path)
    mapped = set((columns or {}).values())

    def fits(names: Sequence[str]) -> int:
        return len(mapped) * (mapped <= set(names)) if mapped else _count_known(names)

    of_trainer = path.suffix.lower() == ".toml" or (path.suffix.lower() == ".txt" and not columns)
    names, rows = open_list(path, fits, read_sample_prompts if of_trainer else None)
    layout = _choose_layout(names, dict(columns or {}), path)
    if layout.clips and not of_trainer:
        rows = open_list(path, fits, own_reader(path))[1]
        layout = _with_addresses(layout, names)
    if repeated := sorted({name for name in layout.columns.values() if names.count(name) > 1}):
        raise VidmemError("every column once", f"twice: {', '.join(map(repr, repeated))}", str(path))
    given = {"label_source": source or layout.source or path.name, "licence": licence or layout.licence}
    given["label"] = label or layout.label
    found = rows([column for column in layout.columns.values() if column in names])
    repeats: Counter[str] = Counter()
    made = each_made(found, lambda row: _prompt_row(*row, layout, given, repeats, InFile(path, f"line {row[0]}")), path)
    tables = []
    while part := list(islice(made, PART)):
        tables.append(pd.DataFrame(part, columns=COLUMNS))
    if not tables:
        raise VidmemError("at least one prompt", "none", str(path))
    return PromptList(layout, pd.concat(tables, ignore_index=True))


def load_named_lists(entries: Sequence[Mapping[str, Any]]) -> list[pd.DataFrame]:
    """Load several lists of prompts; the column source of each table is the name of the list.

    Args:
        entries: for each list its name, its path and further arguments of load_prompt_list.
    """
    tables = []
    for entry in entries:
        how = {key: value for key, value in entry.items() if key != "name"}
        layout, table = load_prompt_list(**how)
        LOGGER.info("%s: %d prompts, columns as in the layout %s", entry["name"], len(table), layout.name)
        tables.append(table.assign(source=entry["name"]))
    return tables


def _choose_layout(names: list[str], columns: dict[str, str], path: Path) -> Layout:
    """The layout that a mapping of columns describes; without a mapping, the first known layout that fits the columns."""
    if columns:
        absent = sorted(set(columns.values()) - set(names))
        if absent or "prompt" not in columns or not set(columns) <= set(FIELDS):
            hint = f"columns maps some of {', '.join(FIELDS)}, prompt among them, to columns of the list"
            raise VidmemError(f"columns that the list has: {names}", columns, str(path), hint)
        return Layout("mapped", frozenset(columns.values()), columns)
    layout = _known_layout(names)
    if layout and not (layout.clips and misspelt_columns(names, layout.columns, FIELDS)):
        return layout
    expected = f"columns prompt and some of {', '.join(FIELDS[1:])}, or those of a published list"
    hint = header_hint(names, FIELDS) if layout else "say which is which: columns: {prompt: ..., target: ...}"
    raise VidmemError(expected, names, str(path), hint)


def _with_addresses(layout: Layout, names: Sequence[str]) -> Layout:
    """The layout of a list that is not known, with its addresses as the targets unless it has a column target."""
    address = find_columns([name for name in names if names.count(name) == 1], [_ADDRESS])
    if "target" in layout.columns or not address:
        return layout
    columns = {**layout.columns, "target": address["url"]}
    return replace(layout, name="addresses", columns=columns, clips=False, listed=True, has_addresses=True)


def _count_known(names: Sequence[str]) -> int:
    """How many columns of a known layout a line names; 0 if it has none."""
    layout = _known_layout(names)
    if layout is None:
        return 0
    return count_columns(names, [PROMPT], FIELDS[1:]) if layout.clips else len(layout.known_by)


def _known_layout(names: Sequence[str]) -> Layout | None:
    """The first known layout that fits the columns, with their names in the list; None if there is none."""
    for layout in LAYOUTS:
        if layout.known_by <= set(names) and not layout.clips:
            return layout
    own = find_columns(names, widened_columns(names, (PROMPT, *FIELDS[1:])))
    return replace(LAYOUTS[-1], columns=own) if "prompt" in own else None


def _cells(row: Mapping[str, object], layout: Layout, where: str) -> dict[str, str]:
    """Fields of a row as text; '' for fields that the row does not have. The first one of several prompts is taken."""
    if layout.columns["prompt"] not in row:
        raise VidmemError(f"a value of {layout.columns['prompt']!r}", sorted(row), where)
    cells = {name: cell_text(row.get(column), where) for name, column in layout.columns.items() if name != "prompt"}
    cells["prompt"], _ = caption_text(row[layout.columns["prompt"]], where)
    if layout.clips or layout.has_addresses:
        cells = {name: own_text(text) for name, text in cells.items()}
    if layout.listed and cells["target"].startswith("["):
        if LISTED.fullmatch(cells["target"]):
            cells["target"] = " ".join("".join(pair) for pair in re.findall(r"""'([^']*)'|"([^"]*)\"""", cells["target"]))
        elif not layout.has_addresses:
            raise VidmemError("a list of quoted addresses in brackets", repr(cells["target"][:80]), where)
    return dict.fromkeys(FIELDS, "") | cells


def _prompt_row(
    line: int, row: Mapping[str, object], layout: Layout, given: dict[str, str], repeats: Counter, where: str
) -> dict:
    cells = _cells(row, layout, where)
    word = cells["availability"].strip().lower()
    state = next((name for name, words in AVAILABILITY.items() if word in words), None)
    if state is None:
        raise VidmemError(f"an availability of {', '.join(AVAILABILITY)}", repr(word[:80]), where)
    state = state if word else layout.availability
    label = cells["label"] or given["label"]
    prompt, fault = checked_text(cells["prompt"])
    status, reason = ("ok", "") if prompt.strip() else ("skipped", f"no prompt: {fault}" if fault else "empty prompt")
    if status == "ok" and state == "gone":
        reason = layout.note or "the list says its target is gone"
    # An address is no part of the id. Another id would be another seed, and stored samples would be made again.
    identifying = "" if layout.has_addresses else cells["target"]
    return cells | {
        "prompt_id": _identity(prompt or cells["prompt"], identifying, repeats),
        "prompt": prompt,
        "label": label,
        "label_source": (cells["label_source"] or given["label_source"]) if label else "",
        "licence": cells["licence"] or given["licence"],
        "availability": state,
        "status": status,
        "reason": reason,
        "line": line,
    }


def _identity(prompt: str, target: str, repeats: Counter) -> str:
    """Id of a prompt from its text and target, not from its line: an added line must not change the noise of other prompts."""
    identity = f"p-{slug(prompt, 24)}-{hash_text(prompt, target)[:8]}"
    repeats[identity] += 1
    return identity + (f"-{repeats[identity]}" if repeats[identity] > 1 else "")
