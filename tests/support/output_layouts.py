"""Compare the files that a run has written with their layouts, from which the reference is generated."""

import json
import re
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

import pandas as pd
import pyarrow.parquet

from vidmem._records.outputs.layout import Layout, split_names


def pattern_of(name: str) -> str:
    """A regular expression for a declared name. A folder stands for all files in it."""
    pattern = re.sub(r"<[^>]*>", "[^/]+", re.escape(name))
    pattern = re.sub(r"\\\{(.*?)\\\}", lambda choices: f"({choices[1].replace(',', '|')})", pattern)
    return pattern + ".*" * name.endswith("/")


def undeclared(written: Iterable[str], *layouts: Layout) -> list[str]:
    """The written names that no layout has."""
    declared = [pattern_of(name) for layout in layouts for name in split_names([*layout.meanings, *layout.optional])]
    return [name for name in written if not any(re.fullmatch(pattern, name) for pattern in declared)]


def files_in(folder: Path) -> list[str]:
    return [path.relative_to(folder).as_posix() for path in folder.rglob("*") if path.is_file()]


def written_keys(value: Any, declared: list[str], above: str = "") -> Iterator[str]:
    """Yield the keys of a JSON value as deep as they are declared, and spelt as their declaration spells them."""
    below = {name.removeprefix(above).partition(".")[0] for name in declared if name.startswith(above)}
    placeholder = next((name for name in below if name.startswith("<")), None)
    for entry in value if isinstance(value, list) else [value]:
        for key, inner in entry.items() if below and isinstance(entry, dict) else ():
            if not placeholder:
                yield above + key
            yield from written_keys(inner, declared, f"{above}{placeholder or key}.")


def check_names(written: Iterable[str], layout: Layout) -> None:
    """Every written name is declared, and every name that is not optional is written."""
    written = list(written)
    assert undeclared(written, layout) == [], f"{layout.path} has names that its layout lacks"
    assert [name for name in layout.names if name not in written] == [], f"{layout.path} lacks names of its layout"


def check_keys(value: Any, layout: Layout) -> None:
    check_names(written_keys(value, split_names([*layout.meanings, *layout.optional])), layout)


def check_file(path: Path, layout: Layout) -> None:
    if path.suffix == ".json":
        check_keys(json.loads(path.read_text(encoding="utf-8")), layout)
    else:
        check_names(pd.read_csv(path, nrows=0) if path.suffix == ".csv" else pyarrow.parquet.read_schema(path).names, layout)


def check_files(folder: Path, *layouts: Layout) -> None:
    """Each layout has a file below the folder of a run, and all its files agree with it."""
    files = files_in(folder)
    for layout in layouts:
        own = [name for name in files if re.fullmatch(pattern_of(layout.path), name)]
        assert own, f"no file {layout.path}"
        for name in own:
            check_file(folder / name, layout)
