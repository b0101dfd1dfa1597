"""Read the manifests, which say where each file of a set comes from and what it shows. README.md explains their columns."""

import csv
import re
from dataclasses import dataclass, fields
from pathlib import Path

from vidmem.errors import VidmemError

MANIFESTS = Path(__file__).parent / "manifests"
HINT = "see benchmarks/real_sets/README.md"

PATTERNS = {
    "file": r"(training|generated)/\w[\w.-]*",
    "repository": r"\w[\w-]*/\w[\w.-]*",
    "commit": r"[0-9a-f]{40}",
    "encoding": r"unchanged|png|h264:\d+:[1-9]\d*(/[1-9]\d*)?|mjpeg:\d+|jpeg:\d+",
    "trait": r"[a-z0-9-]*",
}
"""The columns that become paths, or arguments of git and of the encoders."""


@dataclass(frozen=True)
class Entry:
    """One row of a manifest."""

    file: str
    repository: str
    commit: str
    path: str
    cut: str
    encoding: str
    label: str
    source: str
    trait: str
    licence: str

    @property
    def name(self) -> str:
        return Path(self.file).name

    @property
    def paths(self) -> list[str]:
        """The published files. Only a video of moving digits has several."""
        return self.path.split("|")

    @property
    def is_sample(self) -> bool:
        return self.file.startswith("generated/")


def read_manifest(path: Path) -> list[Entry]:
    """The rows of a manifest.

    Raises:
        VidmemError: a column or value is invalid, a file is listed twice, or the source of a copy is not listed.
    """
    columns = [field.name for field in fields(Entry)]
    header, *rows = csv.reader(path.read_text(encoding="utf-8").splitlines() or [""])
    if header != columns:
        raise VidmemError(f"the columns {', '.join(columns)}", ", ".join(header), str(path), HINT)
    files = [row[0] for row in rows if row]
    entries = []
    for line, row in enumerate(rows, start=2):
        where = f"{path}, line {line}"
        if len(row) != len(columns):
            raise VidmemError(f"{len(columns)} values", str(len(row)), where, "quote a value that has commas")
        entry = Entry(*row)
        check_entry(entry, files, where)
        entries.append(entry)
    return entries


def check_entry(entry: Entry, files: list[str], where: str) -> None:
    labels = "content|motion|none" if entry.is_sample else "training"
    for column, pattern in (PATTERNS | {"label": labels}).items():
        value = getattr(entry, column)
        if not re.fullmatch(pattern, value):
            raise VidmemError(f"a value of `{column}` that matches {pattern}", repr(value), where, HINT)
    if files.count(entry.file) > 1:
        raise VidmemError("each file once", f"{entry.file} several times", where, "rename or remove a row")
    if entry.label in ("content", "motion") and f"training/{entry.source}" not in files:
        raise VidmemError("a training file as the source of a copy", repr(entry.source), where, HINT)
    if entry.cut and entry.encoding == "unchanged":
        raise VidmemError("no cut of an unchanged file", entry.cut, where, "name an encoding")
