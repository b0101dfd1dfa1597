"""Where a command line runs its jobs. Snakemake tells that only after it has read the rules, and our command runs before."""

from __future__ import annotations

import os
import re
from collections.abc import Mapping, Sequence
from itertools import pairwise
from pathlib import Path

from platformdirs import site_config_dir, user_config_dir

from .._base.code_location import workflow_folder

LOCAL_EXECUTORS = ("local", "dryrun", "touch")
_EXECUTOR = re.compile(r"^executor: *[\"']?([\w-]+)", re.MULTILINE)
"""A profile is a template, which only Snakemake should evaluate."""
_DEPLOYING = re.compile(
    r"^(--)?(sdm|(software-)?deployment(-method)?|use-(conda|apptainer|singularity|envmodules))\b(?!: *[Ff]alse)", re.MULTILINE
)
"""An option, or its key in a profile, by which jobs get other packages than the command has."""


def submits_jobs(words: Sequence[str]) -> bool:
    """Whether some options of Snakemake, or the profiles that they select, name the executor of a cluster.

    >>> submits_jobs(["--executor=slurm"]), submits_jobs(["-e", "local", "--workflow-profile", "profiles/slurm"])
    (True, False)
    """
    options = _options(words)
    stated = (found[1] for text in _profiles(options) if (found := _EXECUTOR.search(text)))
    executor = options.get("--executor") or options.get("-e") or next(stated, "")
    return bool(executor) and executor not in LOCAL_EXECUTORS


def deploys_software(words: Sequence[str]) -> bool:
    """Whether some options of Snakemake, or their profiles, give jobs environments of their own.

    >>> deploys_software(["--sdm=conda"]), deploys_software(["--cores", "4"])
    (True, False)
    """
    flags = (word for word in words if word.startswith("--"))
    return any(map(_DEPLOYING.search, (*flags, *_profiles(_options(words)))))


def _options(words: Sequence[str]) -> dict[str, str]:
    return dict(pairwise(part for word in words for part in word.split("=", 1)))


def _profiles(options: Mapping[str, str]) -> list[str]:
    """The texts of the selected profiles. The first one wins."""
    general = options.get("--profile") or os.environ.get("SNAKEMAKE_PROFILE") or "none"
    return [_text_of(options.get("--workflow-profile", "default")), _text_of(general)]


def _text_of(profile: str) -> str:
    """The file of a profile; '' if it is not found."""
    shipped = workflow_folder()
    of_workflows = (".", "profiles", "workflow/profiles", shipped, shipped / "profiles")
    for folder in (*of_workflows, user_config_dir("snakemake"), site_config_dir("snakemake")):
        place = Path(folder, profile)
        for file in (place, *place.glob("profile*.yaml"), *place.glob("config*.yaml")):
            if file.is_file():
                return file.read_text(encoding="utf-8", errors="replace")
    return ""
