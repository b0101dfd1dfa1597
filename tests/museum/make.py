"""Make the exhibit of a released state: a small finished audit, packed with the records and the dates that it left.

    PYTHONPATH=tests python tests/museum/make.py COMMIT

The audit lies in the folder audit. The commit's own config.yaml says what counts as memorised. The exhibit has all that then
lies in a user's folder, but for fetched weights, figures and the page, which take many bytes. A second exhibit is an audit of
two folders with whole videos, as the command `vidmem audit` leaves it.
"""

import os
import shutil
import signal
import subprocess
import sys
import tarfile
import tempfile
import time
from collections.abc import Iterable
from pathlib import Path

import skimage.data
import yaml
from PIL import Image

from long_videos import EDITS, film, seconds, write

MUSEUM = Path(__file__).parent
SECTIONS = ("content", "motion")
SNAKEMAKE = [sys.executable, "-m", "snakemake", "--cores", "all", "--configfile", "museum.yaml", "--replace-workflow-config"]
PACKED = ("museum.yaml", "museum/**/*", "results/museum/**/*", ".snakemake/metadata/**/*")
UNFINISHED = {
    "data/generated-text/0.frames.npy": ("data/generated-text/parts/*.json", 4),
    "inversion/pixels/0.parquet": ("inversion/pixels/*.checkpoint", 1),
}
"""Target -> files that its job keeps for a job that goes on after a kill, and the number of them at which it is killed."""
LEFT_OUT = {"logs", "figures", "report.html"}
FOLDERS = ("audit", "--training", "clips", "--generated", "samples", "--cores", "2", "--config",
           "descriptors={preset: sscd-distilled-160}", "controls={clips: 1, twins: 0, camera: 0, scenes: 0}")  # fmt: skip
"""The command that audits two folders."""
FOLDERS_PACKED = ("clips/*", "samples/*", "results/samples/**/*", ".snakemake/metadata/**/*")


def run_audit(commit: str, folder: Path) -> None:
    """Run the audit with a commit of this repository, in a checkout of its own."""
    subprocess.run(["git", "clone", "--quiet", MUSEUM.parents[1], folder], check=True)
    subprocess.run(["git", "checkout", "--quiet", commit], cwd=folder, check=True)
    shutil.copytree(MUSEUM / "audit", folder / "museum")
    stated, own = (yaml.safe_load(path.read_text()) for path in (folder / "museum/audit.yaml", folder / "config.yaml"))
    stated |= {name: own[name] for name in SECTIONS}
    (folder / "museum.yaml").write_text(yaml.safe_dump(stated, sort_keys=False))
    subprocess.run(SNAKEMAKE, cwd=folder, check=True)


def audit_folders(checkout: Path, folder: Path) -> None:
    """Write two films, a photograph and four samples, and audit them with the command of a checkout."""
    for name in ("one", "two"):
        write(folder / f"clips/{name}.mp4", film(name))
    write(folder / "samples/copy.mp4", EDITS["plain"](seconds("one", 3.5, 5.5)))
    write(folder / "samples/slow.mp4", EDITS["slow"](seconds("two", 0.5, 2)))
    write(folder / "samples/new.mp4", seconds("other", 0, 2))
    photograph = Image.fromarray(skimage.data.hubble_deep_field()).resize((160, 140))
    photograph.save(folder / "clips/stars.jpg")
    photograph.resize((128, 112)).save(folder / "samples/stars.jpg")
    environment = os.environ | {"PYTHONPATH": str(checkout / "workflow_scripts")}
    subprocess.run([sys.executable, "-m", "vidmem", *FOLDERS], cwd=folder, env=environment, check=True)


def run_until_killed(folder: Path) -> None:
    """Run the jobs of UNFINISHED once more, and kill each halfway."""
    results = folder / "results/museum"
    for target, (kept, count) in UNFINISHED.items():
        for path in (results / target).parent.glob("0.*"):
            path.unlink()
        run = subprocess.Popen([*SNAKEMAKE, "--", results.relative_to(folder) / target], cwd=folder, start_new_session=True)
        while run.poll() is None and len(list(results.glob(kept))) < count:
            time.sleep(0.002)
        os.killpg(run.pid, signal.SIGKILL)


def pack(folder: Path, parts: Iterable[str], exhibit: Path) -> None:
    """Pack files of an audit. Dates are kept to the nanosecond, because parameters of jobs depend on them."""
    files = sorted({path for part in parts for path in folder.glob(part) if path.is_file()})
    with tarfile.open(exhibit, "w:xz", preset=9) as archive:
        for path in (path for path in files if not LEFT_OUT & set(path.relative_to(folder).parts)):
            member, moment = archive.gettarinfo(path, path.relative_to(folder)), path.stat().st_mtime_ns
            member.pax_headers["mtime"] = f"{moment // 10**9}.{moment % 10**9:09d}"
            with path.open("rb") as content:
                archive.addfile(member, content)


def unpack(exhibit: Path, folder: Path) -> None:
    """Unpack an exhibit with the dates of its files."""
    with tarfile.open(exhibit) as archive:
        archive.extractall(folder, filter="data")
        for member in archive:
            seconds, nanoseconds = member.pax_headers["mtime"].split(".")
            os.utime(folder / member.name, ns=(moment := int(seconds + nanoseconds), moment))


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as place:
        project, name = Path(place, "project"), f"{sys.argv[1]}.tar.xz"
        run_audit(sys.argv[1], project)
        pack(project, PACKED, MUSEUM / "audits" / name)
        run_until_killed(project)
        halves = ["results/museum/data/generated-text/parts/*", "results/museum/inversion/pixels/*.checkpoint"]
        pack(project, halves, MUSEUM / "unfinished" / name)
        audit_folders(project, Path(place, "folders"))
        pack(Path(place, "folders"), FOLDERS_PACKED, MUSEUM / "folders" / name)
