"""Write every generated file of the repository, or name those that are out of date."""

from __future__ import annotations

import argparse
from collections.abc import Mapping, Sequence
from pathlib import Path

from vidmem._base.store import save_text

from . import configuration, options, outputs, patches, records
from .pages import COMMAND, REPOSITORY, is_generated

GENERATORS = (
    configuration.generated_files,
    records.generated_files,
    outputs.generated_files,
    options.generated_files,
    patches.generated_files,
)
"""Each yields the path in the repository and the text of its files."""


def generated_files() -> dict[str, str]:
    """The text that each generated file should have, by its path in the repository."""
    return {path: text for generate in GENERATORS for path, text in generate()}


def outdated_files(root: Path, files: Mapping[str, str]) -> list[str]:
    """Paths of those `files` that are missing below `root`, or have another text there."""
    return [
        path for path, text in files.items() if not (root / path).is_file() or (root / path).read_text(encoding="utf-8") != text
    ]


def orphaned_pages(root: Path, files: Mapping[str, str]) -> list[str]:
    """Paths of the pages below `root` that say that they are generated, but are not among `files`."""
    pages = {page.relative_to(root).as_posix(): page for page in sorted((root / "docs").rglob("*.md"))}
    return [path for path, page in pages.items() if path not in files and is_generated(page.read_text(encoding="utf-8"))]


def update(root: Path, files: Mapping[str, str], check: bool) -> int:
    """Write the outdated files below `root`, or with `check` only name them.

    Returns:
        The exit status: 1 if a file is left out of date, or if a page is no longer generated. Such a page is never deleted.
    """
    outdated, orphaned = outdated_files(root, files), orphaned_pages(root, files)
    for path in outdated:
        if check:
            print(f"{path} is out of date. Run `{COMMAND}`.")
        else:
            save_text(root / path, files[path])
            print(f"Wrote {path}")
    for path in orphaned:
        print(f"{path} says that it is generated, but nothing generates it. Delete the page, or its notice.")
    return 1 if orphaned or (check and outdated) else 0


def main(arguments: Sequence[str] | None = None) -> int:
    """Run the command, and return its exit status."""
    parser = argparse.ArgumentParser(prog=COMMAND, description=__doc__)
    parser.add_argument("--check", action="store_true", help="write nothing, and exit with 1 if a file is out of date")
    given = parser.parse_args(arguments)
    return update(REPOSITORY, generated_files(), given.check)
