"""Numbers of jobs of an audit, as a dry run of Snakemake counts them."""

from __future__ import annotations

import json
import os
import re
import subprocess
import uuid
from collections import Counter
from collections.abc import Sequence
from pathlib import Path

from ..._config.audit import Audit
from ..._config.completion import as_stated
from ..._config.first_look import BRIEF, COPY_FOR_FOLDERS
from ..._config.schema import Config
from ..._config.sharding import MINIATURE, SHARDING, sharding_of, without_sharding
from ..._run import paths
from ...errors import VidmemError
from ..sizing.costs import CostModel
from ..sizing.table import cost_table, costs_of

_JOB = re.compile(r"^(?:local)?rule (\w+):\n((?:    .*\n)+)", re.MULTILINE)
_FIELD = re.compile(r"^    (output|wildcards): (.*)$", re.MULTILINE)


def plan_jobs(python: str, snakefile: str, config: Config, of_folders: bool = False) -> tuple[dict[str, int], dict[str, int]]:
    """The jobs of each rule in the whole audit, and those that are still to do. See count_jobs for arguments and errors.

    Snakemake takes a minute to plan ten thousand jobs. So it plans the same audit with the fewest shards, and each job of
    that plan stands for all that share its subject. Only a run that has begun is planned in full, to see what is left.
    """
    model = CostModel(Audit(config))
    has_begun = bool(paths.SET.find(model.audit.root))
    options = ["--forceall", "--rerun-triggers", "mtime", "--quiet", "host"]
    printed = _dry_run(python, snakefile, config, options, of_folders, json.dumps(_fewest_shards(config)))
    planned = _JOB.findall(printed + "\n")
    if not planned:
        raise VidmemError("the jobs of a dry run", printed[-800:] or "nothing", "snakemake --dry-run")
    jobs, to_do = Counter[str](), Counter[str]()
    for rule, text in planned:
        fields = {name: value.split(", ") for name, value in _FIELD.findall(text)}
        wildcards = dict(pair.split("=", 1) for pair in fields.get("wildcards", ()))
        pieces = model.pieces(own_name(rule), wildcards)
        if wildcards.get(costs_of(own_name(rule)).split, "") == pieces[0]:
            jobs[rule] += len(pieces)
            is_done = "output" in fields and all(os.path.exists(file.removesuffix(" (update)")) for file in fields["output"])
            to_do[rule] += 0 if is_done else len(pieces)
    return dict(jobs), count_jobs(python, snakefile, config, of_folders=of_folders) if has_begun else dict(to_do)


def _fewest_shards(config: Config) -> Config:
    """The keys that give an audit the same rules with the fewest jobs."""
    corpora = {}
    for name in config["corpora"]:
        sharding = sharding_of(config, name)
        slices = min(sharding.slices, 2)
        corpora[name] = sharding._replace(shards=slices, slices=slices, blocks=min(sharding.blocks, 1)).as_keys()
    return {SHARDING: corpora, "sample_shards": 1}


def own_name(rule: str) -> str:
    """The name of a rule without the prefix that a workflow gives it which uses ours as a module.

    >>> own_name("vidmem_read_videos"), own_name("list_shards")
    ('read_videos', 'list_shards')
    """
    return max((name for name in cost_table()["rules"] if f"_{rule}".endswith(f"_{name}")), key=len, default=rule)


def count_jobs(python: str, snakefile: str, config: Config, *arguments: str, of_folders: bool = False) -> dict[str, int]:
    """Number of jobs of each rule for the default target, from a dry run.

    Args:
        python: interpreter that has Snakemake.
        snakefile: path of the workflow's Snakefile.
        config: configuration of the audit.
        arguments: further arguments of Snakemake. For example, --forceall counts all jobs instead of only those that are due.
        of_folders: whether the command wrote the configuration for folders, whose audit leaves out the paper's tables.

    Raises:
        VidmemError: the dry run fails. The error quotes the end of what it printed.
    """
    printed = _dry_run(python, snakefile, config, arguments, of_folders)
    jobs = parse_job_stats(printed)
    if not jobs and "Nothing to be done" not in printed:
        raise VidmemError("a table of jobs", printed[-800:] or "nothing", "snakemake --dry-run", "take quiet off the profile")
    return jobs


def _dry_run(
    python: str, snakefile: str, config: Config, arguments: Sequence[str], of_folders: bool, miniature: str = ""
) -> str:
    """What a dry run prints. `miniature` is the value of the variable MINIATURE."""
    # In the working folder, because paths of a configuration are relative to its file.
    file = Path(f".dry-run-{uuid.uuid4().hex}{COPY_FOR_FOLDERS if of_folders else '.json'}")
    file.write_text(json.dumps(as_stated(without_sharding(config))), encoding="utf-8")
    try:
        command = [python, "-m", "snakemake", "--dry-run", "--nolock", "--snakefile", snakefile, "--cores", "1"]
        command += ["--configfile", file.name, *arguments]
        whole = os.environ | {BRIEF: "", MINIATURE: miniature}  # the short output of the command lacks the table of jobs
        result = subprocess.run(command, capture_output=True, text=True, stdin=subprocess.DEVNULL, env=whole)
    finally:
        file.unlink()
    printed = (result.stdout + result.stderr).strip()
    if result.returncode:
        hint = "the audit itself would stop there, too"
        raise VidmemError("a dry run of the audit", printed[-800:], "snakemake --dry-run", hint)
    return printed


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
