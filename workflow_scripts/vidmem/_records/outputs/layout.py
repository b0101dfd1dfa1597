"""The declaration of what a table, a JSON file or a folder holds.

To add a column, name it in its layout at its place in the file, and run `python -m docs.generate`. A meaning is Markdown,
and its links start from docs/reference.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from ..._run.paths import RunPath


@dataclass(frozen=True)
class Layout:
    """The columns of a table, the keys of a JSON file, or the files of a folder.

    Names that share a meaning are joined by `, `. A name may have a placeholder, such as `<model>`. A dot leads from a key into
    its object, or into each object of its list.

    Attributes:
        path: where it lies, relative to the folder of its run. That of a folder ends with a slash.
        about: what it holds, such as what a row stands for.
        meanings: the names that it always has, in the order of a table's columns -> their meaning.
        optional: the same for the names that it has only in some runs.
        title: its heading in the reference, if that is not the path.

    >>> Layout("rates.csv", "A row for each model.", {"model": "Its name.", "low, high": "The interval."}).names
    ['model', 'low', 'high']
    """

    path: str
    about: str
    meanings: Mapping[str, str]
    optional: Mapping[str, str] = field(default_factory=dict)
    title: str = ""

    @property
    def names(self) -> list[str]:
        """The names that it always has, in their order."""
        return split_names(self.meanings)

    def names_before(self, name: str) -> list[str]:
        """The first columns of a table, for a writer that leaves `name` and the following ones to a later step."""
        return self.names[: self.names.index(name)]


def shown(*files: RunPath) -> str:
    """Some paths of a run as the name of an entry, or as the path of a layout."""
    return ", ".join(file.shown for file in files)


def split_names(entries: Iterable[str]) -> list[str]:
    """The single names in some entries of a layout."""
    return [name for entry in entries for name in entry.split(", ")]
