"""What runs on a login node: the plan of the paper's audit, `vidmem estimate` and `vidmem preflight`."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import time
from contextlib import suppress
from itertools import cycle
from pathlib import Path

import psutil
import yaml

from . import corpus
from .launch import environment, snakemake
from .runs import CORPUS, HELD_OUT_VIDEOS, PAPER


def plan_of_paper(folder: Path) -> dict:
    """The completed configuration and the jobs of the paper's audit, from a dry run in an empty folder; see launch.py."""
    snakemake(folder, "--dry-run", "--configfile", str(_copy_of_paper(folder)), cores=1024)
    return json.loads((folder / "plan.json").read_text())


def measure_commands(folder: Path, listed: Path) -> dict[str, dict[str, float]]:
    """Measure both commands on the paper's configuration, with lists of WebVid's length.

    Args:
        listed: folder of a run. Its lists are repeated until they have that length.
    """
    config = _copy_of_paper(folder)
    paper = yaml.safe_load(config.read_text())
    training, held_out, *_ = paper["corpora"][CORPUS]["sources"]
    lists = config.parent / training["path"]
    lists.mkdir(parents=True)
    videos = config.parent / training["root"]
    videos.symlink_to(listed.parent / "videos")
    count = paper["estimate"]["clips"][CORPUS] // corpus.ROWS_PER_LIST
    for number, part in zip(range(count), cycle(sorted(listed.glob("member/*.csv")))):
        (lists / f"{number:04d}.csv").symlink_to(part)
    unseen = range(corpus.FIRST_HELD_OUT, corpus.FIRST_HELD_OUT + HELD_OUT_VIDEOS)
    corpus.write_lists(config.parent / held_out["path"], videos, unseen)
    paper["corpora"][CORPUS]["sources"] = [training, held_out]
    del paper["estimate"]["clips"][CORPUS]  # so that the lists are counted
    config.write_text(yaml.safe_dump(paper))
    return {name: measure_command(folder, name, config) for name in ("estimate", "preflight")}


def measure_command(folder: Path, name: str, config: Path) -> dict[str, float]:
    """CPU time and peak resident memory of all processes of a command together.

    Raises:
        RuntimeError: it saved no result. Its exit status does not tell, because the preflight misses the paper's models.
    """
    log = folder / f"{name}.log"
    before = os.times()
    peak = 0
    offline = environment() | {"HF_HUB_OFFLINE": "1"}
    with open(log, "w") as file:
        command = [sys.executable, "-m", "vidmem", name, str(config)]
        process = subprocess.Popen(command, cwd=folder, env=offline, stdout=file, stderr=file)
        while process.poll() is None:
            with suppress(psutil.NoSuchProcess):
                parent = psutil.Process(process.pid)
                peak = max(peak, sum(one.memory_info().rss for one in (parent, *parent.children(recursive=True))))
            time.sleep(0.2)
    if not any(folder.glob(f"results/*/{name}.json")):
        raise RuntimeError(f"vidmem {name} failed. The end of {log}:\n{log.read_text()[-4000:]}")
    after = os.times()
    seconds = after.children_user + after.children_system - before.children_user - before.children_system
    return {"cpu_s": seconds, "memory_mb": peak / 1e6}


def _copy_of_paper(folder: Path) -> Path:
    """Empty a folder, and copy the configuration there. Its relative paths then lead to no real data."""
    shutil.rmtree(folder, ignore_errors=True)
    (folder / "configs").mkdir(parents=True)
    copy = folder / "configs" / PAPER.name
    copy.write_text(PAPER.read_text().replace("search: pairs", "search: corpus"))  # as the rehearsal measures it
    return copy
