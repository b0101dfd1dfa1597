"""What `--follow` can be combined with."""

from __future__ import annotations

import os
import re
from argparse import Namespace
from pathlib import Path

from .._run import paths
from ..errors import VidmemError

WHERE = "vidmem audit --follow"
CORES = re.compile(r"(?:--cores[= ]|-c ?)(all|[1-9]\d*)")


def check_follow(given: Namespace) -> None:
    """Raise VidmemError unless the options name training data and one folder of samples, and ask nothing of Snakemake."""
    if given.model:
        raise VidmemError("--generated FOLDER", "--model", WHERE, "name the folder to which the trainer writes its samples")
    if not given.training or not given.generated or given.configurations:
        got = given.configurations[0] if given.configurations else "no --generated" if given.training else "no --training"
        raise VidmemError("--training and --generated", got, WHERE, "vidmem audit --help")
    if len(given.generated) > 1:
        raise VidmemError("one --generated", len(given.generated), WHERE, "start one command for each folder")
    (samples,) = given.generated
    folder = samples.path
    if samples.only:
        raise VidmemError("a folder that gets new samples", f"the file {samples}", WHERE, "name its folder")
    if folder.exists() and not folder.is_dir():
        raise VidmemError("a folder that gets new samples", f"the file {folder}", WHERE, "leave out --follow")
    if paths.RESULTS.resolve().is_relative_to(folder.resolve()):
        raise VidmemError("a folder of samples without ./results in it", str(folder), WHERE, "start vidmem in another folder")
    others = " ".join([*given.rest, *given.targets])
    if others and not CORES.fullmatch(others):
        hint = "--follow runs in one process, without Snakemake"
        raise VidmemError("no option of Snakemake but --cores N, and no further configuration", others, WHERE, hint)
    if given.weights is not None and not Path(given.weights).is_file():
        raise VidmemError("a file after --weights", given.weights, os.getcwd())


def threads_of(given: Namespace) -> int:
    """The number after --cores. Without the option it is 1, because the training needs the cores to load its data."""
    stated = CORES.fullmatch(" ".join(given.rest))
    if not stated:
        return 1
    return (os.process_cpu_count() or 1) if stated[1] == "all" else int(stated[1])
