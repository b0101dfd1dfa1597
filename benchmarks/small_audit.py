"""What the command costs for a handful of files, as a ratio of CPU time to a process that calls `vidmem.scan`.

    python benchmarks/small_audit.py SET WORK [--scan-with CLONE]

SET has the folders training/ and generated/. The scan and the first audit each start with an empty feature cache.
Times include all processes. The weights must have been downloaded by an earlier run.
"""

import argparse
import os
import resource
import shutil
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from PIL import Image, ImageOps

CLONE = Path(__file__).resolve().parents[1]
SCAN = ("-c", "import vidmem; print(vidmem.scan(generated='generated', training='training'))")
AUDIT = ("-m", "vidmem", "audit", "--training", "training", "--generated", "generated")


def environment(work: Path, clone: Path = CLONE) -> dict[str, str]:
    """Variables with which Python runs the library of a clone, and keeps its feature cache in a working folder."""
    return os.environ | {"PYTHONPATH": str(clone / "workflow_scripts"), "VIDMEM_CACHE": str(work / "cache")}


def cpu_seconds(words: Sequence[str], work: Path, clone: Path = CLONE) -> float:
    """Run Python with some arguments in a folder. Return the CPU time of all its processes."""
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    with open(work / "log.txt", "a") as log:
        subprocess.run([sys.executable, *words], cwd=work, env=environment(work, clone), stdout=log, stderr=log, check=True)
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before


def copy_set(folder: Path, work: Path) -> Path:
    """Copy the two folders of a set into a new working folder, and return that."""
    for name in ("training", "generated"):
        shutil.copytree(folder / name, work / name)
    return work


def add_sample(work: Path) -> None:
    """Add a sample that no cache knows: the mirror image of the first one."""
    first = min((work / "generated").iterdir())
    with Image.open(first) as image:
        ImageOps.mirror(image).save(first.with_stem(f"{first.stem}-mirrored"))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("set", type=Path)
    parser.add_argument("work", type=Path)
    parser.add_argument("--scan-with", type=Path, default=CLONE, help="clone of the version whose scan is the baseline")
    given = parser.parse_args()

    scan = cpu_seconds(SCAN, copy_set(given.set, given.work.resolve() / "scan"), given.scan_with.resolve())
    print(f"scan: {scan:.1f} s", flush=True)

    work = copy_set(given.set, given.work.resolve() / "audit")
    first = cpu_seconds(AUDIT, work)
    files = sum(path.is_file() for path in (work / "results").rglob("*"))
    print(f"first audit: {first / scan:.2f} times the scan ({first:.1f} s), {files} files", flush=True)

    add_sample(work)
    again = cpu_seconds(AUDIT, work)
    print(f"the command again, with one more sample: {again / first:.2f} of the first audit ({again:.1f} s)", flush=True)


if __name__ == "__main__":
    main()
