"""Stored files of earlier releases: the numbers of their layouts, and their tables, thresholds and verdicts as today has them.

Scripts of users read the former names of columns and keys, so every state writes them, too.
The page docs/reference/formats.md says which release wrote which number.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from copy import deepcopy
from fnmatch import filter as fitting
from functools import reduce
from operator import getitem
from os.path import exists
from pathlib import Path, PurePath
from typing import TYPE_CHECKING, Any, Final

from ..errors import VidmemError
from .reason_codes import CODE_COLUMNS, lacks_clip_codes, with_clip_codes

if TYPE_CHECKING:
    import pandas as pd

VERDICT_FORMAT: Final = 2
KNOWN = {"verdict": VERDICT_FORMAT, "detectors": 3, "thresholds": 2, "matches": 2, "scores": 2}
"""Kind of stored file -> number of its latest layout, which this state writes. It reads the earlier ones, too."""


def check_format(kind: str, number: object, where: str, hint: str = "") -> None:
    """Check that this state can read a layout.

    Args:
        kind: one of KNOWN.
        number: what the file states as its number; None if it states none.
        where: the file.
        hint: what the user can do if no release wrote such a number.

    Raises:
        VidmemError: no layout has this number, or only a later state knows it.
    """
    known, stated = KNOWN[kind], number if isinstance(number, int) and number is not True else 0
    if not 1 <= stated <= known:
        got = "no format" if number is None else f"format {number!r:.40}"
        hint = "a later version wrote it: update vidmem" if stated > known else hint
        raise VidmemError(f"{kind} of format 1 to {known}", got, where, hint)


SEARCHES = {"gsscd": "content", "vsscd": "content_aligned", "ofs_k": "motion", "ofs_k_unfiltered": "motion_unfiltered"}
"""Metric of a match -> the search that found it, in the words of the first release."""
MEASURED = ("score", "score_low", "score_high", "kl_mean_part", "kl_variance_part", "best_similarity")
COLUMNS: dict[str, dict[str, tuple[str, Mapping[str, str]]]] = {
    "matches/*/*.parquet": {"kind": ("metric", SEARCHES)},
    "tables/invmm_*.csv": {name: (f"{name}_sscd*", {}) for name in MEASURED},
}
"""Table -> former name of a column -> its name today, and the former words by those of today. The name today may be a pattern:
the former name then needs a single column that fits."""
KEYS = {"detection/*.json": {("made_for", "time"): ("made_for", "times", 0)}}
"""JSON file -> former place of a value -> its place today."""
NUMBERED = {"matches/*/*.parquet": "matches", "scores/*.parquet": "scores"}
"""Table -> kind of its format."""
NUMBER = b"vidmem_format"
"""Key in the metadata of a Parquet table under which the number of its format stands."""
WHOLE = dict.fromkeys(("view", "query_box", "reference_box"), "")
"""Columns of these tables that the first release did not write, with their value for clips that were seen whole."""


def _of(path: Path | str, known: Mapping[str, Any], default: Any) -> Any:
    """Entry of the first pattern that a path fits."""
    return next((value for pattern, value in known.items() if PurePath(path).match(pattern)), default)


def with_former_columns(path: Path | str, table: pd.DataFrame) -> pd.DataFrame:
    """Add the columns that a table had in earlier releases, behind those of today."""
    added = {}
    for former, (pattern, words) in _of(path, COLUMNS, {}).items():
        found = fitting(map(str, table.columns), pattern)
        if len(found) == 1 and former not in table:
            added[former] = table[found[0]].replace(words)
    return table.assign(**added) if added else table


def with_former_keys(path: Path | str, content: Any) -> Any:
    """Add the values that a JSON file had at other places in earlier releases."""
    known = _of(path, KEYS, {})
    content = deepcopy(content) if known else content
    for (*parents, former), place in known.items():
        try:
            reduce(getitem, parents, content)[former] = reduce(getitem, place, content)
        except (LookupError, TypeError):  # it is not known today
            continue
    return content


def format_of(path: Path | str) -> dict[bytes, bytes]:
    """Metadata of a Parquet table that state the number of its format; none for a table whose format has no number."""
    kind = _of(path, NUMBERED, "")
    return {NUMBER: str(KNOWN[kind]).encode()} if kind else {}


def read_columns(path: Path | str, content: bytes, columns: Iterable[str] | None) -> pd.DataFrame:
    """Read a Parquet table by the names of today, whichever release wrote it.

    Args:
        path: file of the table. Its place tells what it holds.
        content: all bytes of the file.
        columns: names of the columns; None for all.

    Raises:
        VidmemError: a later state wrote the table in a format that this one does not know.
    """
    import pyarrow as arrow
    import pyarrow.parquet as parquet

    chosen = None if columns is None else list(columns)
    kind = _of(path, NUMBERED, "")
    file = parquet.ParquetFile(arrow.BufferReader(content))  # pandas would set up a dataset and threads for each small table
    if kind:
        check_format(kind, int((file.schema_arrow.metadata or {}).get(NUMBER, 1)), str(path))
    needs_codes = chosen is None or not CODE_COLUMNS.isdisjoint(chosen)
    derives_codes = needs_codes and lacks_clip_codes(file.schema_arrow.names)
    stored = [*{*chosen, "reason"} - CODE_COLUMNS] if chosen and derives_codes else chosen
    table = file.read(None if kind else stored, use_threads=False).to_pandas(use_threads=False)
    if derives_codes:
        table = with_clip_codes(table)
    if not kind:
        return table if chosen is None else table[chosen]
    for former, (name, words) in _of(path, COLUMNS, {}).items():
        if former in table and name not in table:
            table[name] = table[former].replace({past: today for today, past in words.items()})
    table = table.assign(**{name: value for name, value in WHOLE.items() if name not in table})
    return table if chosen is None else table[chosen]


def current_detector(entry: Mapping[str, Any]) -> dict[str, Any]:
    """An entry of a detector file. Up to format 2, every detector took the mean over frames, and did not say so."""
    return {"over_frames": "mean", **entry}


def current_settings(made_for: Mapping[str, Any]) -> dict:
    """Settings of the calls that a detector was made for. Earlier releases state the time of the first step alone."""
    times = {"times": [made_for["time"]]} if "time" in made_for else {}
    return times | {name: value for name, value in made_for.items() if name != "time"}


def current_thresholds(path: Path | str, saved: Mapping[str, Any]) -> Mapping[str, Any]:
    """Thresholds by corpus and metric. The first release has a file for each corpus, thresholds-<corpus>.json.

    Raises:
        VidmemError: the file states the number of a later format. Those of today state none.
    """
    if not isinstance(saved.get("format", {}), dict):  # a corpus may have this name
        check_format("thresholds", saved["format"], str(path))
    if not any("threshold" in one for one in saved.values()):
        return saved
    names = {"threshold": "value"}
    own = {metric: {names.get(key, key): value for key, value in one.items()} for metric, one in saved.items()}
    return {Path(path).stem.removeprefix("thresholds-"): own}


ANSWER = {"margin": 0.1, "missing": 1.0}
"""Rule of the answer for verdicts from before there was one. It holds no missing clips against them."""
DEFAULTS = ["metric", "views", "filter.static", "filter.static_magnitude"]
"""Settings of motion whose defaults have changed. Audits with the defaults of their time can still be compared."""
SUMMARY = "The verdict comes from an earlier version. Run the whole audit again for an answer in words."


def current_verdict(found: Any) -> Any:
    """Bring a verdict into the layout of today. Anything else comes back as it is.

    The first layout names no prompts, and does not count the training clips that could be compared. These parts are None.
    So is its hash of the corpus: footage with oblong pixels is read in another way now, and has another hash.
    """
    models = found.get("models") if isinstance(found, dict) else None
    if not isinstance(models, dict) or "answer" in found or not all(map(_is_first, models.values())):
        return found
    current = {name: _current_model(model) for name, model in models.items()}
    provenance = {**found.get("provenance", {}), "corpus_sha256": None}
    return found | {"summary": [SUMMARY], "answer": ANSWER, "models": current, "provenance": provenance}


def _is_first(model: Any) -> bool:
    """Whether this is a model in a verdict of the first layout."""
    kinds = (model.get(kind) for kind in ("content", "motion")) if isinstance(model, dict) else [None]
    return "prompts" not in (model or {}) and all(isinstance(kind, dict) and "definition" in kind for kind in kinds)


def _current_model(model: Mapping[str, Any]) -> dict:
    strongest = model["content"].get("worst", [])
    kinds = {kind: model[kind] | {"definition": _comparable(kind, model[kind]["definition"])} for kind in ("content", "motion")}
    kinds["motion"]["defaults"] = DEFAULTS
    prompted = not strongest or any(match["prompt"] for match in strongest)
    return {**model, **kinds, "prompted": prompted, "prompts": None, "replayed": None, "training": None}


def _comparable(kind: str, definition: Mapping[str, Any]) -> dict:
    """A definition in the words of today.

    A calibrated threshold follows from the corpus as it was read, so that its rate counts.
    """
    kept = {key: value for key, value in definition.items() if key != "threshold" or "false_positive_rate" not in definition}
    if kind == "motion" and isinstance(kept.get("filter"), dict):
        static = kept["filter"].get("static")
        kept |= {"views": [], "filter": kept["filter"] | {"static": None, "static_magnitude": static}}
    return kept


def measured(stem: str) -> str:
    """Path without its ending of what is measured on the flows of a shard. Those of c2f3d33 lack the pooled fields.

    The rule measure_flow measures stored flows of c2f3d33 again, into files of their own, which then stay in use. Only these
    flows lie there without pooled fields: later releases write the pooled fields of a shard first.

    Args:
        stem: path of the shard without its ending.
    """
    own = f"{stem}.measured"
    return own if exists(f"{own}.pooled.npy") or (exists(f"{stem}.flows.npy") and not exists(f"{stem}.pooled.npy")) else stem
