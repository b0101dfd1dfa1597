"""Where the files of a run lay up to 0.8.0: its working files stood at the top, beside its results. Standard library only."""

from __future__ import annotations

from pathlib import Path, PurePosixPath

from .._run import paths
from .._run.paths import RunPath

OF_THE_WORKFLOW = (
    *("sharding.json", "logs", "benchmarks", "lists", "guesses", "extracted", "decoded", "follow", "followed.json"),
    *("corpora", "curation", "data", "background", "index", "matches", "segments", "verified", "regions", "pairs"),
    *("slices", "negatives", "negatives-motion", "scores", "thresholds.json", "findings.parquet", "detection/tables"),
    *("inversion", "train", "duplicates", "collection"),
)
OF_INVERT = ("inversions", "model.json", "loading.json", "weights.json")
MOVED = (*OF_THE_WORKFLOW, *OF_INVERT)
"""The files and folders that lie in `work` today, under the same names."""
MOVED_FILES = ("prompts/*.parquet", "models/*.json", "models/*.earlier")
"""These have moved, too, but not their folders: the curated prompts stay, and so do models that were trained into the run."""
FORMER_SIGNS = (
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
    ("weights.json", "loading.json"),
    ("weights.json", "inversions"),
)
"""Patterns of files that only such a run has together."""


def todays_name(name: str) -> str:
    """The name that a file of a run has today, from the one that it had. A name of today stays.

    >>> [todays_name(name) for name in ("data/corpus-a/0.frames.npy", "prompts/a.parquet", "prompts/curated-a.parquet")]
    ['work/data/corpus-a/0.frames.npy', 'work/prompts/a.parquet', 'prompts/curated-a.parquet']
    """
    file = PurePosixPath(name)
    is_moved_file = any(map(file.full_match, MOVED_FILES)) and not file.full_match(paths.CURATED_PROMPTS.pattern)
    has_moved = is_moved_file or any(map(file.is_relative_to, MOVED))
    return (paths.WORK / name).name if has_moved else name


def former_path(path: RunPath) -> RunPath:
    """Where a working file of today lay."""
    return RunPath(path.name.removeprefix(f"{paths.WORK.name}/"))


def stored_files(root: Path, path: RunPath) -> list[Path]:
    """The working files that fit a path, in a run of any release. Reading a run never moves its files."""
    return path.find(root) or former_path(path).find(root)


def former_entries(root: Path) -> list[str]:
    """The names of the files and folders of a run that lie where no job of today looks for them.

    `vidmem.invert` took any folder, such as the output of a training. There, `logs` and `models` belong to the user.
    """
    has_inversion = bool(stored_files(root, paths.INVERT_WEIGHTS)) or paths.INVMM.below(root, ending="json").exists()
    names = [*OF_INVERT] if has_inversion else []
    if not has_inversion or stored_files(root, paths.SHARDING):
        files = (file.relative_to(root).as_posix() for pattern in MOVED_FILES for file in sorted(root.glob(pattern)))
        names += [*OF_THE_WORKFLOW, *files]
    return [name for name in names if todays_name(name) != name and (root / name).exists(follow_symlinks=False)]
