"""What the command costs for a handful of files, as a ratio of CPU time to a process that calls `vidmem.scan`.

    python benchmarks/small_audit.py SET WORK

SET has the folders training/ and generated/. The scan and the first audit each start with an empty feature cache.
Times include all processes. The weights must have been downloaded by an earlier run.
"""

import argparse
import os
import resource
import shutil
import subprocess
import sys
import time
from collections.abc import Sequence
from pathlib import Path

import psutil
from PIL import Image, ImageOps

CLONE = Path(__file__).resolve().parents[1]
SCAN = ("-c", "import vidmem; print(vidmem.scan(generated='generated', training='training'))")
IDLE_S = 20
AUDIT = ("-m", "vidmem", "audit", "--training", "training", "--generated", "generated")


def environment(work: Path) -> dict[str, str]:
    """Variables with which Python runs the library of this clone, and keeps its feature cache in a working folder."""
    return os.environ | {"PYTHONPATH": str(CLONE / "workflow_scripts"), "VIDMEM_CACHE": str(work / "cache")}


def cpu_seconds(words: Sequence[str], work: Path) -> float:
    """Run Python with some arguments in a folder. Return the CPU time of all its processes."""
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    with open(work / "log.txt", "a") as log:
        subprocess.run([sys.executable, *words], cwd=work, env=environment(work), stdout=log, stderr=log, check=True)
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


def followed_seconds(work: Path) -> tuple[float, float]:
    """The CPU time that `--follow` takes for one more sample, and that which it takes in IDLE_S seconds without any."""
    verdict = work / "results/generated/verdict.json"
    with open(work / "log.txt", "a") as log:
        process = psutil.Popen([sys.executable, *AUDIT, "--follow"], cwd=work, env=environment(work), stdout=log, stderr=log)

    def seconds_after_update(former_date: float) -> float:
        while not verdict.exists() or verdict.stat().st_mtime == former_date:
            if process.poll() is not None:
                sys.exit(f"--follow has ended; see {work / 'log.txt'}")
            time.sleep(0.2)
        time.sleep(3)  # the update goes on for a moment after its verdict
        return sum(process.cpu_times()[:4])

    try:
        before = seconds_after_update(0)
        date = verdict.stat().st_mtime
        add_sample(work)
        after = seconds_after_update(date)
        time.sleep(IDLE_S)
        return after - before, sum(process.cpu_times()[:4]) - after
    finally:
        if process.poll() is None:
            process.terminate()
        process.wait()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("set", type=Path)
    parser.add_argument("work", type=Path)
    given = parser.parse_args()

    scan = cpu_seconds(SCAN, copy_set(given.set, given.work.resolve() / "scan"))
    print(f"scan: {scan:.1f} s", flush=True)

    work = copy_set(given.set, given.work.resolve() / "audit")
    first = cpu_seconds(AUDIT, work)
    files = sum(path.is_file() for path in (work / "results").rglob("*"))
    print(f"first audit: {first / scan:.2f} times the scan ({first:.1f} s), {files} files", flush=True)

    add_sample(work)
    again = cpu_seconds(AUDIT, work)
    print(f"the command again, with one more sample: {again / first:.2f} of the first audit ({again:.1f} s)", flush=True)

    more, idle = followed_seconds(copy_set(given.set, given.work.resolve() / "follow"))
    print(f"--follow, one more sample: {more / first:.3f} of the first audit ({more:.1f} s)")
    print(f"--follow, idle: {idle / IDLE_S:.2%} of a core")


if __name__ == "__main__":
    main()
