"""Whether a command line sends its jobs to a cluster. Snakemake tells its executor only after it has read the rules."""

from __future__ import annotations

import os
import re
from collections.abc import Sequence
from itertools import pairwise
from pathlib import Path

from platformdirs import site_config_dir, user_config_dir

from .._base.code_location import workflow_folder

LOCAL_EXECUTORS = ("local", "dryrun", "touch")
_EXECUTOR = re.compile(r"^executor: *[\"']?([\w-]+)", re.MULTILINE)
"""A profile is a template, which only Snakemake should evaluate."""


def submits_jobs(words: Sequence[str]) -> bool:
    """Whether some options of Snakemake, or the profiles that they select, name the executor of a cluster.

    >>> submits_jobs(["--executor=slurm"]), submits_jobs(["-e", "local", "--workflow-profile", "profiles/slurm"])
    (True, False)
    """
    options = dict(pairwise(part for word in words for part in word.split("=", 1)))
    executor = (
        options.get("--executor")
        or options.get("-e")
        or _executor_of(options.get("--workflow-profile", "default"))
        or _executor_of(options.get("--profile") or os.environ.get("SNAKEMAKE_PROFILE") or "none")
    )
    return bool(executor) and executor not in LOCAL_EXECUTORS


def _executor_of(profile: str) -> str:
    """The executor that a profile states; '' if it states none, or is not found."""
    shipped = workflow_folder()
    of_workflows = (".", "profiles", "workflow/profiles", shipped, shipped / "profiles")
    for folder in (*of_workflows, user_config_dir("snakemake"), site_config_dir("snakemake")):
        place = Path(folder, profile)
        for file in (place, *place.glob("profile*.yaml"), *place.glob("config*.yaml")):
            if file.is_file():
                stated = _EXECUTOR.search(file.read_text(encoding="utf-8", errors="replace"))
                return stated[1] if stated else ""
    return ""
