"""The jobs that Snakemake has planned, and what it recorded of finished ones.

Snakemake documents no way in which a Snakefile can see its jobs, and the checks before the first job need them. Its interfaces
for executor and scheduler plugins document most of what is read here. READS lists the rest.
"""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .names import Names
from .versions import require

READS: Names = {
    "snakemake.workflow:Workflow": ["async_run(self, coro)", "dag"],
    "snakemake.dag:DAG": ["jobs", "reason(self, job)"],
    "snakemake.jobs:Job": ["params", "wildcards"],
    "snakemake.jobs:Reason": ["code_changed", "software_stack_changed"],
    "snakemake.persistence:PersistenceBase": ["async incomplete(self, job)", "params(...)", "params_changed(...)"],
}


@dataclass(frozen=True)
class Job:
    """A planned job. Its files, parameters, resources and wildcards have the form in which its script gets them.

    Attributes:
        original: Snakemake's own object, for this package only.
    """

    original: Any

    @property
    def rule_name(self) -> str:
        return self.original.name

    @property
    def rule_file(self) -> Path:
        return Path(self.original.rule.snakefile)

    @property
    def input(self) -> Any:
        return self.original.input

    @property
    def output(self) -> Any:
        return self.original.output

    @property
    def log(self) -> Any:
        return self.original.log

    @property
    def params(self) -> Any:
        return self.original.params

    @property
    def resources(self) -> Any:
        return self.original.resources

    @property
    def wildcards(self) -> Any:
        return self.original.wildcards


class Plan:
    """A view of the jobs of Snakemake's `workflow`. It can be asked once Snakemake has built its graph."""

    def __init__(self, workflow: Any):
        require(READS)
        self._workflow = workflow

    def jobs(self) -> list[Job]:
        """All jobs behind the targets, also those whose results are up to date."""
        return [Job(job) for job in self._workflow.dag.jobs]

    def due(self) -> set[Job]:
        """The jobs that this run has still to finish."""
        return {Job(job) for job in self._workflow.dag.needrun_jobs()}

    def due_rules(self) -> set[str]:
        """Names of the rules of those jobs."""
        return {job.rule_name for job in self.due()}

    def has_run(self, job: Job) -> bool:
        """Whether this run has finished a job."""
        return self._workflow.dag.finished(job.original)

    def has_new_code(self, job: Job) -> bool:
        """Whether the rerun trigger `code` or `software-env` is among the reasons for which a job is due."""
        reason = self._workflow.dag.reason(job.original)
        return bool(reason.code_changed or reason.software_stack_changed)

    def is_incomplete(self, job: Job) -> bool:
        """Whether a job has outputs from a run that was killed before it had recorded the job's end."""
        return bool(self._workflow.async_run(self._workflow.persistence.incomplete(job.original)))

    def producers(self, job: Job) -> list[Job]:
        """The jobs that make the inputs of a job."""
        return [Job(producer) for producer in self._workflow.dag.job_dependencies(job.original)]

    def consumers(self, job: Job) -> list[Job]:
        """The jobs that read an output of a job. It looks at every job of the plan."""
        dag = self._workflow.dag
        return [Job(other) for other in dag.jobs if job.original in dag.job_dependencies(other)]

    def recorded_parameters(self, output: str) -> list[str] | None:
        """The `repr` of each parameter with which an element of `job.output` was made; None without a record."""
        return self._workflow.persistence.params(output)

    def differs_from_record(self, job: Job) -> bool:
        """Whether Snakemake itself finds that the parameters of a job are not the recorded ones."""
        records = self._workflow.persistence
        return bool(type(records).params_changed(records, job.original))  # a patch replaces the method of the object
