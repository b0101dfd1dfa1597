"""Which lists of an audit's real data say that some of its files are references; see ../listing/folders/references.py.

Standard library only, except for Parquet and workbooks.

Special cases:
    * The lists of a folder lie in it, and have a target among its files. One that is named as `dataset`, `metadata` or `train`
      may also lie directly in the folder above.
    * `vidmem duplicates` and `vidmem split` compare references, too, because examples may differ in nothing else.
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from contextlib import suppress
from itertools import islice
from pathlib import Path

from ..._base.folder_walk import entries_of
from ..._config.schema import Config
from ...errors import ClipError
from ..datasets.formats.cells import PARQUET, media_columns, open_table
from ..listing.folders.references import examples_of, given_columns, lists_among, names_references
from ..listing.folders.tree import is_hidden, matcher
from ..listing.list_root import root_of_list

NAMES_ABOVE = ("dataset", "metadata", "train")
"""How the names of lists begin that are opened in the folder above. It may be a whole home."""


def reference_lists(source: Config, files: Mapping[str, str]) -> dict[str, str]:
    """All lists of a source's files, each with its root_of_list, if one of them names references; else none.

    Args:
        files: name of each file of the source, as `exclude` matches it -> its resolved path.
    """
    path = Path(source["path"])
    if source["kind"] == "list":
        return {str(path): str(root_of_list(path, source["split"]))} if names_references(path) else {}
    if not path.is_dir():
        return {str(path): str(path.parent)} if _has_given_columns(path) else {}
    is_excluded = matcher(source.get("exclude", ()))
    own = {name: file for name, file in files.items() if not is_hidden(name) and not is_excluded(name)}
    beside = (entry.path for entry in entries_of(Path(os.path.normpath(path / ".."))) if not entry.problem and not entry.folder)
    above = (file for file in beside if file.name.lower().startswith(NAMES_ABOVE))
    lists = [*lists_among(path / name for name in own), *lists_among(above)]
    tables = {str(one): str(path) for one in islice(filter(_has_given_columns, lists), 1)}
    if not any(map(names_references, lists)):
        return tables
    resolved = set(own.values())
    roots = {one: root_of_list(one, source["split"]) for one in lists}
    lists = [one for one in lists if any(resolved.intersection(example.targets) for example in examples_of(one, roots[one]))]
    return {str(one): str(roots[one]) for one in lists} if any(map(names_references, lists)) else tables


def _has_given_columns(path: Path) -> bool:
    """Whether a file is a table with images or videos, of which some are references."""
    if path.suffix.lower() == PARQUET:
        with suppress(ClipError), open_table(path) as table:
            return bool(given_columns(table.schema_arrow.names) and given_columns([*media_columns(path)]))
    return False
