"""Audit a set with `vidmem audit` and `vidmem gate`, as a user does, by the library of this clone."""

import json
import os
import shutil
import subprocess
import sys
from collections import defaultdict
from collections.abc import Sequence
from pathlib import Path

import av
import pandas as pd

from vidmem._base.machine.faults import raise_if_machine_fault
from vidmem.errors import VidmemError

from .deriving import Input
from .domains import DOMAINS

LIBRARY = Path(__file__).resolve().parents[2] / "workflow_scripts"
BY_SUBJECT = ("subjects",)
"""Sets that hold the data of several users. The first word of a file's name is its subject."""
BY_TRAIT = ("ucf-large",)
"""Sets with an audit for each trait. Training files without a trait are in all of them."""
GATE_RESULTS = {0: "passes", 1: "fails"}
"""What the exit status of `vidmem gate` means."""


def audits_of(name: str, entries: Sequence[Input]) -> dict[str, list[Input]]:
    """The files of each audit of a set, by the audit's name. An audit needs both training files and samples.

    A domain has one audit of its unseen items, and one that adds the planted copies. True duplicates are in neither.
    """
    audits = defaultdict(list)
    traits = dict.fromkeys(entry.trait for entry in entries if entry.trait)
    for entry in entries:
        if name in BY_TRAIT:
            for trait in [entry.trait] if entry.trait else traits:
                audits[f"{name}-{trait}"].append(entry)
        elif name in DOMAINS:
            if entry.label != "content":
                audits[f"{name}-innocent"].append(entry)
            if entry.trait != "duplicate":
                audits[f"{name}-planted"].append(entry)
        else:
            subject = entry.name.partition("-")[0]
            audits[f"{name}-{subject}" if name in BY_SUBJECT else name].append(entry)
    return {audit: files for audit, files in audits.items() if {entry.is_sample for entry in files} == {True, False}}


def library_environment() -> dict[str, str]:
    return {**os.environ, "PYTHONPATH": str(LIBRARY)}


def run_audit(name: str, entries: Sequence[Input], data: Path, work: Path, options: Sequence[str]) -> None:
    """Audit these files of the sets in data, and no others, into work/results/name. Raises VidmemError if the audit fails.

    Earlier results are deleted, because the expensive stages of a stored audit do not rerun when their code changes.
    The feature cache stays in use: its keys change with the library.
    """
    inputs = Path("inputs", name)
    for earlier in (work / inputs, work / "results" / name):
        if earlier.exists():
            shutil.rmtree(earlier)
    for entry in entries:
        copy = work / inputs / entry.file
        copy.parent.mkdir(parents=True, exist_ok=True)
        try:
            content = entry.read(data)
        except (av.FFmpegError, OSError) as error:
            raise_if_machine_fault(error, entry.file)
            raise VidmemError("a readable file", str(error), str(data / entry.origin), "delete it, and fetch again") from error
        copy.write_bytes(content)
    folders = ["--training", str(inputs / "training"), "--generated", str(inputs / "generated")]
    command = [sys.executable, "-m", "vidmem", "audit", *folders, "--name", name, *options]
    log = work / f"{name}.log"
    with log.open("wb") as output:
        done = subprocess.run(command, cwd=work, env=library_environment(), stdout=output, stderr=output)
    if done.returncode:
        raise VidmemError("a finished audit", f"exit status {done.returncode}", name, f"read {log}")


def result_file(name: str, work: Path, file: str) -> Path:
    path = work / "results" / name / file
    if not path.is_file():
        raise VidmemError("the results of a finished audit", "no such file", str(path), "run without --only-count")
    return path


def read_matches(name: str, work: Path) -> pd.DataFrame:
    return pd.read_csv(result_file(name, work, "tables/matches.csv"))


def read_answer(name: str, work: Path) -> str:
    """The answer on content, for the only model of an audit."""
    (model,) = json.loads(result_file(name, work, "verdict.json").read_bytes())["outcome"]["models"].values()
    return model["content"]


def run_gate(released: str, new: str, work: Path) -> str:
    """What the gate says of the audit `new` against the audit `released`: 'passes', 'fails' or 'no result'.

    It has no result if it refuses to compare, or crashes. Its message then goes to the standard error.
    """
    verdicts = [str(result_file(name, work, "verdict.json").resolve()) for name in (released, new)]
    command = [sys.executable, "-m", "vidmem", "gate", *verdicts]
    done = subprocess.run(command, cwd=work, env=library_environment(), stdout=subprocess.PIPE)
    # Python exits with the status 1 after a crash, too, but then the gate has printed nothing.
    return GATE_RESULTS[done.returncode] if done.stdout and done.returncode in GATE_RESULTS else "no result"
