"""Numbers of jobs of an audit, as a dry run of Snakemake counts them."""

from __future__ import annotations

import json
import os
import re
import subprocess
import uuid
from pathlib import Path

from ..._config.first_look import BRIEF
from ..._config.schema import Config
from ..._config.sharding import without_sharding
from ...errors import VidmemError


def count_jobs(python: str, snakefile: str, config: Config, *arguments: str) -> dict[str, int]:
    """Number of jobs of each rule for the default target, from a dry run.

    Args:
        python: interpreter that has Snakemake.
        snakefile: path of the workflow's Snakefile.
        config: configuration of the audit.
        arguments: further arguments of Snakemake. For example, --forceall counts all jobs instead of only those that are due.

    Raises:
        VidmemError: the dry run fails. The error quotes the end of what it printed.
    """
    # In the working folder, because paths of a configuration are relative to its file.
    file = Path(f".dry-run-{uuid.uuid4().hex}.json")
    file.write_text(json.dumps(without_sharding(config)), encoding="utf-8")
    try:
        command = [python, "-m", "snakemake", "--dry-run", "--nolock", "--snakefile", snakefile, "--cores", "1"]
        command += ["--configfile", file.name, *arguments]
        whole = os.environ | {BRIEF: ""}  # the short output of the command lacks the table of jobs
        result = subprocess.run(command, capture_output=True, text=True, stdin=subprocess.DEVNULL, env=whole)
    finally:
        file.unlink()
    printed = (result.stdout + result.stderr).strip()
    if result.returncode:
        hint = "the audit itself would stop there, too"
        raise VidmemError("a dry run of the audit", printed[-800:], "snakemake --dry-run", hint)
    jobs = parse_job_stats(printed)
    if not jobs and "Nothing to be done" not in printed:
        raise VidmemError("a table of jobs", printed[-800:] or "nothing", "snakemake --dry-run", "take quiet off the profile")
    return jobs


def parse_job_stats(text: str) -> dict[str, int]:
    """Number of jobs of each rule, parsed from the output of a dry run of Snakemake; empty if nothing is to be done.

    >>> parse_job_stats("Job stats:\\njob      count\\n-----  -------\\nall          1\\nplot         3\\ntotal        4\\n\\n")
    {'all': 1, 'plot': 3}
    """
    tables = re.findall(r"^Job stats:\n[^\n]*\n[- ]+\n((?:\S+ +\d+\n)+)", text + "\n", re.MULTILINE)
    if not tables:
        return {}
    counts = {name: int(count) for name, count in re.findall(r"^(\S+) +(\d+)$", tables[-1], re.MULTILINE)}
    return {name: count for name, count in counts.items() if name != "total"}
