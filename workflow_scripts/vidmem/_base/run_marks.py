"""Tell what runs have written from the files of the user. Standard library only."""

from __future__ import annotations

import glob
import os
from collections.abc import Collection
from contextlib import suppress
from functools import cache
from itertools import takewhile
from pathlib import Path

MARK = ".vidmem-run.json"
"""The file by which a folder is known as that of a run."""
SETTINGS = ("audit.yaml", "duplicates.yaml")
"""The configurations that the command writes into the folder of a run."""
WRITTEN = ".written.yaml"
"""The copy of such a configuration without the user's edits."""
_SIGNS = (
    (WRITTEN,),
    ("data/corpus-*/*.clips.parquet",),
    ("data/generated-*/*.clips.parquet",),
    ("sharding.json", "logs/*/*.log"),
    ("models/*.json", "logs/fetch_model"),
    ("corpora/*.json", "logs/fetch_corpus"),
    ("preflight.json", "logs/preflight.log"),
    ("estimate.json", "logs/estimate.log"),
    ("part.csv", "logs/part.log"),
    ("trial.json", "logs/trial.log"),
    ("lists/*/????????????*/*.jsonl",),
    ("invmm.json", "invmm.csv"),
    ("weights.json", "loading.json"),
    ("weights.json", "inversions"),
)
"""Patterns of files that only a run has together. They are for a run without MARK, such as a copy without hidden files,
or the lists that a dry run keeps."""


def is_run(folder: Path, names: Collection[str]) -> bool:
    """Whether a folder is that of a run of vidmem. `names` are those of its entries, which rule out most folders at no cost."""
    if MARK in names:
        return True
    possible = (sign for sign in _SIGNS if all(pattern.partition("/")[0] in names for pattern in sign))
    if any(all(any(folder.glob(pattern)) for pattern in sign) for sign in possible):
        return True
    return folder.parent.name == "results" and any(_names_its_folder(folder / name) for name in SETTINGS if name in names)


def is_beside_runs(path: Path) -> bool:
    """Whether runs have put a file or a folder outside their own: a lock, weights, or Snakemake's records."""
    is_in_results = (path.name == "weights" or path.name.endswith(".lock")) and path.parent.name == "results"
    return is_in_results or path.name == ".snakemake"


def matches_outside_runs(pattern: str, root: Path = Path()) -> list[str]:
    """What a shell finds for a pattern in a folder, except where a wildcard has led to something that runs have written."""
    stated = len([*takewhile(lambda part: not glob.has_magic(part), Path(pattern).parts)])

    @cache
    def is_ours(path: Path) -> bool:
        if len(path.parts) <= stated:
            return False
        with suppress(OSError):  # most matches are files
            if is_run(root / path, os.listdir(root / path)):
                return True
        return is_beside_runs(Path(os.path.abspath(root / path))) or is_ours(path.parent)

    return [name for name in glob.glob(pattern, root_dir=root, recursive=True) if not is_ours(Path(name))]


def _names_its_folder(configuration: Path) -> bool:
    """Whether a configuration begins as those of the command do."""
    with suppress(OSError), open(configuration, "rb") as file:
        return file.readline(100).rstrip() == b"run: " + os.fsencode(configuration.parent.name)
    return False
