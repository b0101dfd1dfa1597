"""How Snakemake was called: its options, its executor, and the role of this process.

Snakemake's API documents the classes of its settings, and its interface for executor plugins documents some attributes of
`workflow`. READS lists the others.
"""

from __future__ import annotations

import logging
import os
import re
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..._config.executor import submits_jobs
from .names import Names
from .versions import require

READS: Names = {
    "snakemake.workflow:Workflow": [
        "config_settings",
        "configfiles",
        "dag_settings",
        "is_main_process",
        "remote_exec",
        "resource_settings",
    ],
}
LOGGER = logging.getLogger("snakemake.logging")
"""Snakemake's logger. If it gets another name, Python still prints our warnings."""


class Invocation:
    """A view of Snakemake's `workflow`. The properties are known only after the rules have been read.

    Attributes:
        is_main_process: whether this process plans the run. The process of a job reads the rules, too.
        is_cluster_job: whether this is the process of a job on a cluster.
        snakefile: path of the Snakefile that was called.
        start_folder: the folder in which the command was typed.
        directory: the value of --directory, or None.
        given_configfiles: the files after --configfile.
        config_words: the words after --config.
        config_values: what Snakemake has parsed these words into.
        cores: the value of --cores, or None.
        nodes: the value of --jobs on a cluster, or None.
        gpu_limit: the number in --resources gpu=N, or None.
        deploys_software: whether jobs get environments of their own, as with --sdm conda.
    """

    def __init__(self, workflow: Any):
        require(READS)
        self._workflow = workflow
        self.is_main_process: bool = workflow.is_main_process
        self.is_cluster_job: bool = workflow.remote_exec
        self.snakefile = str(workflow.main_snakefile)
        # Only printed commands and paths depend on these two, so a Snakemake without them will do.
        self.start_folder: str = getattr(workflow, "rundir", os.getcwd())
        self.directory: str | Path | None = getattr(workflow, "overwrite_workdir", None)
        self.given_configfiles: list[Path] = list(workflow.config_settings.configfiles or ())
        self.config_words: list[str] = list(workflow.config_settings.config_args or ())
        self.config_values: dict[str, Any] = workflow.config_settings.config
        self.cores: int | None = workflow.resource_settings.cores
        self.nodes: int | None = workflow.resource_settings.nodes
        self._names_cluster = self.nodes is not None and submits_jobs(sys.argv)
        gpus = workflow.resource_settings.resources.get("gpu")
        gpus = getattr(gpus, "value", gpus)  # the command line gives an object, the API a number
        self.gpu_limit = None if gpus is None else int(gpus)
        self.deploys_software = bool(workflow.deployment_settings.deployment_method)

    def configfiles(self) -> list[str | Path]:
        """All configuration files that were read so far, also those of a workflow that uses this one as a module."""
        return list(self._workflow.configfiles)

    def default_resources(self) -> dict[str, Any]:
        """The values after --default-resources; see _first_values."""
        return _first_values(self._workflow.resource_settings.default_resources or {})

    def rule_settings(self) -> dict[str, dict[str, Any]]:
        """Rule -> its values after --set-resources, and that after --set-threads as 'threads'; see _first_values."""
        settings = self._workflow.resource_settings
        stated = {rule: _first_values(resources) for rule, resources in settings.overwrite_resources.items()}
        for rule, threads in _first_values(settings.overwrite_threads).items():
            stated.setdefault(rule, {})["threads"] = threads
        return stated

    def limits(self) -> dict[str, Any]:
        """The values after --resources, and as 'threads' the most that --max-threads and --cores leave a job."""
        settings = self._workflow.resource_settings
        threads = [limit for limit in (settings.max_threads, self.cores) if limit]
        return _first_values(settings.resources) | ({"threads": min(threads)} if threads else {})

    @property
    def is_for_cluster(self) -> bool:
        """Whether the jobs run on a cluster. This is also known while the rules are read, and in a dry run."""
        return self.is_cluster_job or not self.is_local or self._names_cluster

    @property
    def targets(self) -> set[str]:
        """The rules and files that were asked for; empty for the default target."""
        return set(self._workflow.dag_settings.targets)

    @property
    def omits_jobs(self) -> bool:
        """Whether --until or --omit-from cuts the plan short."""
        settings = self._workflow.dag_settings
        return bool(settings.until or settings.omit_from)

    @property
    def forces_all(self) -> bool:
        """Whether --forceall was given."""
        return self._workflow.dag_settings.forceall

    @property
    def forced(self) -> set[str]:
        """The rules and files that --forcerun and --force name."""
        settings = self._workflow.dag_settings
        return set(settings.forcerun) | (self.targets if settings.forcetargets else set())

    @property
    def compares_parameters(self) -> bool:
        """Whether `params` is among the rerun triggers."""
        return any(trigger.name == "PARAMS" for trigger in self._workflow.dag_settings.rerun_triggers)

    @property
    def has_default_triggers(self) -> bool:
        """Whether both `code` and `software-env` are among the rerun triggers, as they are unless somebody chooses."""
        return {"CODE", "SOFTWARE_ENV"} <= {trigger.name for trigger in self._workflow.dag_settings.rerun_triggers}

    @property
    def locks(self) -> bool:
        """False with --nolock."""
        return self._workflow.execution_settings.lock

    @property
    def is_local(self) -> bool:
        """Whether the jobs run on this machine; True until the executor is known."""
        plugin = self._workflow.executor_plugin
        return plugin is None or plugin.common_settings.local_exec

    @property
    def executor(self) -> str:
        """Name of the executor, such as 'local', 'slurm', 'dryrun' or 'touch'; '' for a call such as --unlock."""
        plugin = self._workflow.executor_plugin
        return plugin.name if plugin else ""

    @property
    def array_rules(self) -> set[str]:
        """The names after --slurm-array-jobs."""
        settings = getattr(self._workflow, "executor_settings", None)
        names = getattr(settings, "array_jobs", None) or ""
        return set(names.replace(",", " ").replace(";", " ").split())

    def warn(self, message: str) -> None:
        """Show a warning, and keep it in Snakemake's log."""
        LOGGER.warning(message)

    def abort(self, error: Exception) -> None:
        """End the run from another thread, as an executor does when it fails."""
        self._workflow.scheduler.executor_error_callback(error)


def _first_values(resources: Mapping[str, Any]) -> dict[str, Any]:
    """Resources on a first attempt. An expression other than a multiple of `attempt` stays text.

    >>> _first_values({"runtime": "60 * attempt", "mem_mb": 500, "slurm_partition": "'gpu'", "disk_mb": "input.size_mb"})
    {'runtime': 60, 'mem_mb': 500, 'slurm_partition': 'gpu', 'disk_mb': 'input.size_mb'}
    """
    values: dict[str, Any] = {}
    for name, resource in resources.items():
        value = getattr(resource, "raw", resource)  # the command line gives an object, the API a value
        if isinstance(value, str):
            multiple = re.fullmatch(r"(\d+) *\* *attempt|attempt *\* *(\d+)", value)
            values[name] = int(multiple[1] or multiple[2]) if multiple else value.strip("'\"")
        elif isinstance(value, int):
            values[name] = value
    return values
