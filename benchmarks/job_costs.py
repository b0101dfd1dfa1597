"""Whether the cost of an audit follows its job, and whether the time left that it shows is true.

    python benchmarks/job_costs.py crops PHOTOGRAPH OTHER_IMAGES WORK [--beside OTHER_CLONE]
    python benchmarks/job_costs.py small SET WORK [--beside OTHER_CLONE]
    python benchmarks/job_costs.py progress LOG

`crops` audits 12 and 120 crops of one photograph among the first images of a folder. `small` audits the folders training/ and
generated/ of a set of small images; this clone does so under a limit on address space and open files.
`progress` reads what a run wrote to a file.
"""

import argparse
import re
import resource
import shutil
import subprocess
import sys
from pathlib import Path

import numpy as np
import pandas as pd
from PIL import Image
from shared_network import use_sscd
from small_audit import AUDIT, CLONE, copy_set, environment

LIMITS = {resource.RLIMIT_AS: 6_000_000 * 1024, resource.RLIMIT_NOFILE: 256}
RESULTS = "results/generated"
FINDINGS = ["generated_file", "kind", "training_file", "score", "threshold", "flagged", "verified", "memorized"]
SHOWN = re.compile(r"^(\d\d):(\d\d):(\d\d)  [^:]*?(?:about ([\d.]+) (min|h) left|$|:)", re.MULTILINE)
LAST_S = 60
"""The display says "less than a minute" for the end of a run, which has no ratio."""


def audit(work: Path, clone: Path, *options: str, is_limited: bool = False) -> float:
    """Audit the two folders of a working folder on one core. Return the CPU time of all processes."""

    def limit() -> None:
        for kind, most in LIMITS.items() if is_limited else ():
            resource.setrlimit(kind, (most, most))

    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    with open(work / "log.txt", "w") as log:
        command = [sys.executable, *AUDIT, "--cores", "1", *options]
        subprocess.run(command, cwd=work, env=environment(work, clone), stdout=log, stderr=log, check=True, preexec_fn=limit)
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before


def save_crops(photograph: Path, others: Path, count: int, work: Path) -> None:
    """Write so many crops and eight other images as training data, and three more crops as samples."""
    for name in ("training", "generated"):
        (work / name).mkdir(parents=True)
    for path in sorted(others.iterdir())[:8]:
        shutil.copy(path, work / "training")
    image, random = Image.open(photograph).convert("RGB").resize((384, 384)), np.random.default_rng(0)
    for number in range(count + 3):
        left, top, right, bottom = random.integers(0, 40, 4).tolist()
        name = "".join(random.choice([*"abcdefghijklmnop"], 8))
        folder = work / ("generated" if number < 3 else "training")
        image.crop((left, top, 384 - right, 384 - bottom)).save(folder / f"{name}.jpg", quality=88)


def measure_crops(given: argparse.Namespace, clones: dict[str, Path]) -> None:
    for name, clone in clones.items():
        seconds = []
        for count in (12, 120):
            work = given.work.resolve() / f"{name}-{count}"
            save_crops(given.photograph, given.others, count, work)
            audit(work, clone, "--config", "descriptors={preset: sscd-160}")
            jobs = {path: pd.read_table(path)["s"].item() for path in (work / RESULTS / "work/benchmarks").rglob("*.tsv")}
            seconds.append(jobs[work / RESULTS / "work/benchmarks/show_memorization.tsv"])
            print(f"{name}, {count} crops: show_memorization {seconds[-1]:.1f} s of {sum(jobs.values()):.0f} s", flush=True)
        print(f"{name}: it grows {seconds[1] / seconds[0]:.1f}-fold")


def measure_small(given: argparse.Namespace, clones: dict[str, Path]) -> None:
    seconds, findings = {}, {}
    for name, clone in clones.items():
        work = copy_set(given.set, given.work.resolve() / name)
        seconds[name] = audit(work, clone, is_limited=clone == CLONE)
        findings[name] = pd.read_csv(work / RESULTS / "tables/matches.csv")[FINDINGS]
        size = sum(path.stat().st_size for path in (work / RESULTS).rglob("*") if path.is_file())
        print(f"{name}: {seconds[name]:.0f} CPU seconds, {size / 1e6:.0f} MB of results", flush=True)
    if "other" in clones:
        print(f"CPU time: {seconds['own'] / seconds['other']:.2f}; equal findings: {findings['own'].equals(findings['other'])}")


def measure_progress(log: Path) -> None:
    """Print the range of the shown time left, as a ratio to the true one, in the second half of a run of less than a day."""
    lines = SHOWN.findall(log.read_text())
    clock = np.array([int(hour) * 3600 + int(minute) * 60 + int(second) for hour, minute, second, *_ in lines])
    elapsed = (clock - clock[0]) % 86400
    left = elapsed[-1] - elapsed
    shown = np.array([float(count) * (3600 if unit == "h" else 60) if count else LAST_S for *_, count, unit in lines])
    ratios = (shown / np.maximum(left, LAST_S))[left <= elapsed]
    print(f"{len(ratios)} lines in {elapsed[-1]} s show {ratios.min():.2f} to {ratios.max():.2f} of the true time left")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    commands = parser.add_subparsers(dest="command", required=True)
    for name, paths in {"crops": ("photograph", "others", "work"), "small": ("set", "work")}.items():
        command = commands.add_parser(name)
        for path in paths:
            command.add_argument(path, type=Path)
        command.add_argument("--beside", type=Path, metavar="OTHER_CLONE")
    commands.add_parser("progress").add_argument("log", type=Path)
    given = parser.parse_args()
    if given.command == "progress":
        measure_progress(given.log)
        return
    clones = {"own": CLONE} | ({"other": given.beside.resolve()} if given.beside else {})
    (measure_crops if given.command == "crops" else measure_small)(given, clones)


if __name__ == "__main__":
    use_sscd()
    main()
