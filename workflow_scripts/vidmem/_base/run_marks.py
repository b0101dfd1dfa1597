"""Tell what runs have written from the files of the user. Standard library only."""

from __future__ import annotations

import glob
import os
from collections.abc import Collection
from contextlib import suppress
from functools import cache
from itertools import takewhile
from pathlib import Path

from .._run import paths
from .._upgrade.layout import FORMER_SIGNS

MARK = paths.MARK.name
"""The file by which a folder is known as that of a run."""
SETTINGS = (paths.AUDIT_SETTINGS.name, paths.DUPLICATE_SETTINGS.name)
"""The configurations that the command writes into the folder of a run."""
WRITTEN = paths.WRITTEN_SETTINGS.name
"""The copy of such a configuration without the user's edits."""
_OF_TODAY = (
    (paths.WRITTEN_SETTINGS,),
    (paths.CLIP_TABLE(set="corpus-*"),),
    (paths.CLIP_TABLE(set="generated-*"),),
    (paths.SHARDING, paths.LOG(job="*/*")),
    (paths.MODEL_RECORD, paths.LOGS / "fetch_model"),
    (paths.CORPUS_RECORD, paths.LOGS / "fetch_corpus"),
    (paths.PREFLIGHT(ending="json"), paths.LOG(job="preflight")),
    (paths.ESTIMATE, paths.LOG(job="estimate")),
    (paths.PART(ending="csv"), paths.LOG(job="part")),
    (paths.TRIAL(ending="json"), paths.LOG(job="trial")),
    (paths.KEPT_LISTS / "*/????????????*/*.jsonl",),
    (paths.INVMM(ending="json"), paths.INVMM(ending="csv")),
    (paths.INVERT_WEIGHTS, paths.INVERT_LOADING),
    (paths.INVERT_WEIGHTS, paths.INVERT_STATES),
)
_SIGNS = (*(tuple(path.pattern for path in sign) for sign in _OF_TODAY), *FORMER_SIGNS)
"""Patterns of files that only a run has together. They are for a run without MARK, such as a copy without hidden files,
or the lists that a dry run keeps."""


def is_run(folder: Path, names: Collection[str]) -> bool:
    """Whether a folder is that of a run of vidmem. `names` are those of its entries, which rule out most folders at no cost."""
    if MARK in names:
        return True
    possible = (sign for sign in _SIGNS if all(pattern.partition("/")[0] in names for pattern in sign))
    if any(all(any(folder.glob(pattern)) for pattern in sign) for sign in possible):
        return True
    return folder.parent.name == paths.RESULTS.name and any(
        _names_its_folder(folder / name) for name in SETTINGS if name in names
    )


def is_beside_runs(path: Path) -> bool:
    """Whether runs have put a file or a folder outside their own: a lock, weights, or Snakemake's records."""
    is_in_results = (path.name == paths.WEIGHTS.name or path.name.endswith(".lock")) and path.parent.name == paths.RESULTS.name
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
