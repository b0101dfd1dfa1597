"""Build the folder of a set from its manifest. A later call makes only the files that are absent or whose rows changed."""

import json
from collections import defaultdict
from collections.abc import Iterator, Sequence
from pathlib import Path

import av
import pandas as pd

from vidmem._base.machine.faults import raise_if_machine_fault
from vidmem._base.store import save_csv, save_json, writing

from .cutting import cut_file
from .manifest import Entry
from .repositories import Repositories


def recipe_of(entry: Entry) -> list[str]:
    """The values that determine a file's content."""
    return [entry.commit, entry.path, entry.cut, entry.encoding]


def build_set(entries: Sequence[Entry], folder: Path, repositories: Repositories) -> dict[str, str]:
    """Write training/, generated/ and truth.csv. Return the files that could not be made, each with its reason."""
    record = folder / "recipes.json"
    recorded = json.loads(record.read_text(encoding="utf-8")) if record.is_file() else {}
    wanted = {entry.file: recipe_of(entry) for entry in entries}
    recipes = {}
    for file, recipe in recorded.items():
        if recipe == wanted.get(file) and (folder / file).is_file():
            recipes[file] = recipe
        else:
            (folder / file).unlink(missing_ok=True)
    failures = {}
    for entry, originals, reason in originals_of([entry for entry in entries if entry.file not in recipes], repositories):
        failure = write_file(originals, entry, folder) if originals else reason
        if failure:
            failures[entry.file] = f"{entry.repository} at {entry.commit[:10]}, {entry.path}: {failure}"
        else:
            recipes[entry.file] = wanted[entry.file]
            save_json(record, recipes)
    truth = [(entry.name, entry.label, entry.source, entry.trait) for entry in entries if entry.is_sample]
    save_csv(folder / "truth.csv", pd.DataFrame(truth, columns=["generated", "kind", "training", "trait"]))
    return failures


def originals_of(entries: Sequence[Entry], repositories: Repositories) -> Iterator[tuple[Entry, list[bytes], str]]:
    """Each entry with its published files, or with none and the reason. The files of one commit are fetched together."""
    by_commit = defaultdict(list)
    for entry in entries:
        by_commit[entry.repository, entry.commit].append(entry)
    for (repository, commit), group in by_commit.items():
        originals, reason = repositories.read(repository, commit, sorted({path for entry in group for path in entry.paths}))
        for entry in group:
            is_complete = all(path in originals for path in entry.paths)
            yield entry, [originals[path] for path in entry.paths] if is_complete else [], reason


def write_file(originals: Sequence[bytes], entry: Entry, folder: Path) -> str:
    """Cut and write one file. Return why it cannot be cut, or '' if it was written."""
    try:
        content = cut_file(originals[0], entry, originals[1:])
    except (av.FFmpegError, IndexError, OSError, ValueError) as error:
        raise_if_machine_fault(error, entry.file)
        return f"it cannot be cut: {error}"
    with writing(folder / entry.file) as file:
        file.write(content)
    return ""
