"""Whether and where a command line runs its jobs. Snakemake tells that only after it has read the rules, which is too late."""

from __future__ import annotations

import os
import re
from collections.abc import Mapping, Sequence
from itertools import pairwise
from pathlib import Path

from platformdirs import site_config_dir, user_config_dir

from .._base.code_location import workflow_folder

LOCAL_EXECUTORS = ("local", "dryrun", "touch")
RERUN_TRIGGERS = ("input", "mtime", "params")
"""Those of the shipped profiles; profiles/default says why."""
_EXECUTOR = re.compile(r"^executor: *[\"']?([\w-]+)", re.MULTILINE)
"""A profile is a template, which only Snakemake should evaluate."""
_DEPLOYING = re.compile(
    r"^(--)?(sdm|(software-)?deployment(-method)?|use-(conda|apptainer|singularity|envmodules))\b(?!: *[Ff]alse)", re.MULTILINE
)
"""An option, or its key in a profile, by which jobs get other packages than the command has."""
_PLANNING = re.compile(
    r"-[kpq]*n[kpq]*|estimate|preflight|-[lSD]|--(dry-?run|lint|unlock|touch|report|list[\w-]*|(detailed-)?summary|"
    r"(d3)?dag|(rule|file)graph|delete-\w+-output|cleanup-\w+|containerize|archive|conda-create-envs-only)(=.*)?"
)
"""An option or a target with which Snakemake computes no descriptors."""


def only_plans(words: Sequence[str]) -> bool:
    """Whether a command line only plans a run, or describes it.

    >>> only_plans(["--cores", "2", "-np"]), only_plans(["--", "preflight"]), only_plans(["--report-after-run"])
    (True, True, False)
    """
    return "--report-after-run" not in words and any(map(_PLANNING.fullmatch, words))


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


def trigger_options(words: Sequence[str]) -> list[str]:
    """The option for our rerun triggers, unless one of the profiles that some options of Snakemake select states any.

    >>> trigger_options(["--cores", "4"]), trigger_options(["--workflow-profile", "none"])
    ([], ['--rerun-triggers', 'input', 'mtime', 'params'])
    """
    is_stated = any(re.search(r"^rerun-triggers:", text, re.MULTILINE) for text in _profiles(_options(words)))
    return [] if is_stated else ["--rerun-triggers", *RERUN_TRIGGERS]


def gpu_limit(words: Sequence[str]) -> int | None:
    """The number in `--resources gpu=N` among some options of Snakemake; None without one.

    >>> gpu_limit(["--resources", "mem_mb=900", "gpu=4"]), gpu_limit(["--default-resources", "gpu=1"])
    (4, None)
    """
    stated = re.findall(r"(?:^| )--res[a-z]*[ =](?:\w+=\S+ )*gpu=(\d+)", " ".join(words))
    return int(stated[-1]) if stated else None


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
