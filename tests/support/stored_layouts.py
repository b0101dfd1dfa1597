"""Names in the files that an audit leaves: columns of its tables, and keys of its JSON files.

`python tests/support/stored_layouts.py FOLDER...` prints those of some audits together. tests/museum/files/names.json
has those of one configuration, audited by every released state.
"""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pandas as pd
import pyarrow.parquet as parquet

LEFT_OUT = ("logs", "benchmarks", "corpora")


def keys_of(value: Any, start: str = "") -> Iterator[str]:
    """Keys at every depth, with a dot between them."""
    for key, inner in value.items() if isinstance(value, dict) else []:
        yield f"{start}{key}"
        yield from keys_of(inner, f"{start}{key}.")
    for inner in value if isinstance(value, list) else []:
        yield from keys_of(inner, start)


def names_in(path: Path) -> list[str]:
    """Columns of a table, or keys of a JSON file. A record of a model lists its files, which are no names."""
    if path.suffix == ".json":
        return [key for key in keys_of(json.loads(path.read_text())) if not re.search(r"(^|\.)files\.", key)]
    return list(pd.read_csv(path, nrows=0)) if path.suffix == ".csv" else parquet.read_schema(path).names


def layout_of(folder: Path) -> dict[str, set[str]]:
    """Place of a file in the folder of an audit -> names in it. A star stands for a name of the configuration, or a number."""
    sets = {path.name.partition("-")[2] for path in (folder / "data").iterdir()}
    known = "|".join(sorted({*sets, *(path.stem for path in (folder / "models").iterdir())}, key=len, reverse=True))
    named, ending = rf"\b({known}|\d+)\b", rf"_({known})$"
    found: dict[str, set[str]] = {}
    for path in sorted(folder.rglob("*.*")):
        parts = path.relative_to(folder).parts
        if parts[0] not in LEFT_OUT and path.suffix in (".csv", ".parquet", ".json"):
            names = {re.sub(named if path.suffix == ".json" else ending, "*", name) for name in names_in(path)}
            found.setdefault(re.sub(named, "*", "/".join(parts)), set()).update(names)
    return found


if __name__ == "__main__":
    together: dict[str, set[str]] = {}
    for layout in map(layout_of, map(Path, sys.argv[1:])):
        for place, names in layout.items():
            together.setdefault(place, set()).update(names)
    print(json.dumps({place: " ".join(sorted(names)) for place, names in sorted(together.items())}, indent=0))
