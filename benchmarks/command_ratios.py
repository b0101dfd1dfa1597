"""What each command and Python call costs, as a ratio to the naive script for the same task (naive.py).

    python benchmarks/command_ratios.py WORK SET... [--only WAY...]

Each SET has the folders training/ and generated/, and gives a column of the table. All runs take one core, and begin with an
empty feature cache. Only `find` goes on with the results and the cache of the audit, and its script with stored descriptors.
The floor of `invert` is a replay of its passes through the denoiser (denoiser_passes.py).
"""

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from functools import cache
from pathlib import Path
from typing import NamedTuple

from shared_network import use_sscd

BENCHMARKS = Path(__file__).resolve().parent
LIBRARY = BENCHMARKS.parent / "workflow_scripts"
METRIC = "metric = vidmem.Memorization({training!r}); metric.update({generated!r}); metric.compute()"

Words = tuple[str | Path, ...]


class Way(NamedTuple):
    """The arguments of Python for a way into vidmem, and for its naive script.

    Attributes:
        after: the way in whose folder both go on; '' for a new folder.
    """

    ours: Words
    naive: Words
    after: str = ""


def ways_into(folder: Path, work: Path) -> dict[str, Way]:
    """The rows of the table for one set. Commands for single files take the first sample and the first training file."""
    vectors = work / f"{folder.name}.npy"
    training, generated = folder / "training", folder / "generated"
    original, sample = min(training.iterdir()), min(generated.iterdir())
    naive = BENCHMARKS / "naive.py"
    scan = (naive, "scan", training, generated, vectors)
    compare = (naive, "scan", original, sample, "pair.npy")
    duplicates = (naive, "duplicates", training)
    passes = BENCHMARKS / "denoiser_passes.py"
    names = {"training": str(training), "generated": str(generated), "original": str(original), "sample": str(sample)}

    def command(*words: str | Path) -> Words:
        return "-m", "vidmem", *words

    def call(code: str) -> Words:
        return "-c", f"import vidmem; {code.format(**names)}"

    folders = "--training", training, "--generated", generated
    return {
        "audit": Way(command("audit", *folders, "--cores", "1"), scan),
        "content": Way(command("content", *folders, "--cores", "1"), scan),
        "duplicates": Way(command("duplicates", training, "--cores", "1"), duplicates),
        "split": Way(command("split", training, "--out", "split", "--cores", "1"), duplicates),
        "find": Way(command("find", original, "--cores", "1"), (naive, "find", vectors, original), after="audit"),
        "compare": Way(command("compare", sample, original), compare),
        "invert": Way(command("invert", sample, "--model", f"{passes}:load", "--max-steps", "40"), (passes,)),
        "vidmem.scan": Way(call("vidmem.scan({training!r}, {generated!r})"), scan),
        "vidmem.duplicates": Way(call("vidmem.duplicates({training!r})"), duplicates),
        "vidmem.compare": Way(call("vidmem.compare({sample!r}, {original!r})"), compare),
        "vidmem.Memorization": Way(call(METRIC), scan),
    }


def cpu_seconds(words: Words, folder: Path) -> float:
    """Of Python with some arguments, and of all processes that it starts. Its output goes to log.txt in the folder."""
    environment = os.environ | {"PYTHONPATH": str(LIBRARY), "VIDMEM_CACHE": str(folder / "cache"), "OMP_NUM_THREADS": "1"}
    with open(folder / "log.txt", "a") as log:
        process = subprocess.Popen([sys.executable, *words], cwd=folder, env=environment, stdout=log, stderr=log)
    _, status, used = os.wait4(process.pid, 0)
    if status:
        sys.exit(f"Expected the exit status 0, got {os.waitstatus_to_exitcode(status)}. See {folder / 'log.txt'}")
    return used.ru_utime + used.ru_stime


def column(folder: Path, names: Sequence[str], work: Path) -> dict[str, str]:
    """Way -> its cell of the table for one set. A script that stands beside several ways runs once."""
    ways = ways_into(folder, work)
    naive_seconds: dict[Words, float] = {}

    @cache
    def measure(name: str) -> tuple[Path, str]:
        way = ways[name]
        place = measure(way.after)[0] if way.after else Path(tempfile.mkdtemp(prefix=f"{folder.name}-{name}-", dir=work))
        seconds = cpu_seconds(way.ours, place)
        if way.naive not in naive_seconds:
            naive_seconds[way.naive] = cpu_seconds(way.naive, place)
        cell = f"{seconds / naive_seconds[way.naive]:.2f} ({seconds:.1f} s)"
        print(f"{folder.name}, {name}: {cell}", file=sys.stderr, flush=True)
        return place, cell

    measured = {name: measure(name) for name in ways if name in names}
    for place in {place for place, _ in measured.values()}:
        shutil.rmtree(place)
    return {name: cell for name, (_, cell) in measured.items()}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("work", type=Path)
    parser.add_argument("sets", type=Path, nargs="+", metavar="SET")
    parser.add_argument("--only", nargs="+", metavar="WAY", help="rows of the table, such as audit or vidmem.scan")
    given = parser.parse_args()
    known = list(ways_into(given.sets[0], given.work))
    if unknown := set(given.only or ()) - set(known):
        parser.error(f"expected ways among {', '.join(known)}, got {', '.join(sorted(unknown))}")
    names = [name for name in known if name in (given.only or known)]
    given.work.mkdir(parents=True, exist_ok=True)
    use_sscd(given.work)
    os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})

    columns = [column(folder.resolve(), names, given.work.resolve()) for folder in given.sets]
    rows = [["", *(folder.name for folder in given.sets)], ["---"] * (len(columns) + 1)]
    rows += [[f"`{name}`", *(cells[name] for cells in columns)] for name in names]
    print("\n".join(f"| {' | '.join(row)} |" for row in rows))


if __name__ == "__main__":
    main()
