"""A run as a stage sees it.

A *stage* is a function such as `search_content(run, clips, part)`. It reads files of the run and writes others, all named by
paths.py. The script of a rule opens the run and calls one stage. `scan`, the metric and `--follow` call the same stages in
one process.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from typing import Any

from .._base.job_recipes import job_recipe
from .._base.logs import start_logging
from .._base.machine.devices import device_of_job
from .._config.audit import Audit
from .._config.schema import Config
from .paths import RunPath


@dataclass(frozen=True)
class Job:
    """What the rule of a running job declares. Snakemake runs the job again if one of its inputs or parameters changes.

    Attributes:
        parameters: `params` of the rule.
        gpus: the number of GPUs that it was given.
    """

    inputs: Sequence[str]
    outputs: Sequence[str]
    parameters: Mapping[str, Any]
    log: Path
    gpus: int = 0

    @property
    def recipe(self) -> str:
        """The digest of its parameters, which its files state."""
        return job_recipe(self.parameters, self.log)


@dataclass
class OpenRun:
    """The configuration and the folder of a run, and the part of the machine that a stage may use.

    Attributes:
        weights, flow_weights: the files of the descriptor and of the flow's network, if the stages need them.
        job: None outside the workflow.
        given_device: 'cpu' or 'cuda'; '' for a job, which claims its device when it first needs one.
        stays_open: whether further samples will follow, so that all networks stay loaded.
        shared: what `once` has opened.
        computed: what the answers have computed of the corpus and the baseline. A new baseline must empty it.
    """

    audit: Audit
    weights: Path | str = ""
    flow_weights: Sequence[str] = ()
    threads: int = 1
    given_device: str = "cpu"
    job: Job | None = None
    stays_open: bool = False
    computed: dict[Hashable, Any] = field(default_factory=dict)
    shared: dict[Hashable, Any] = field(default_factory=dict)

    @property
    def config(self) -> Config:
        """The completed configuration."""
        return self.audit.config

    @property
    def parameters(self) -> Mapping[str, Any]:
        """What the rule of the job has computed for it; nothing outside the workflow."""
        return self.job.parameters if self.job else {}

    @cached_property
    def device(self) -> str:
        """'cpu' or 'cuda'. A job must ask for it before it imports torch or lets FAISS take a GPU."""
        if self.job and not self.given_device:
            return device_of_job(self.config["device"], self.job.gpus)
        return self.given_device

    def path(self, path: RunPath, /, **fields: object) -> Path:
        """A path of this run."""
        return path.below(self.audit.root, **fields)

    def each(self, path: RunPath, /, **fields: str | Iterable[object]) -> list[str]:
        """Paths of this run; see RunPath.each."""
        return self.audit.each(path, **fields)

    def once[Opened](self, key: Hashable, opening: Callable[[], Opened]) -> Opened:
        """What `opening` gives at the first call with a key. So the stages of one process share a network or a corpus."""
        if key not in self.shared:
            self.shared[key] = opening()
        return self.shared[key]

    @property
    def files(self) -> Sequence[Path | str]:
        """The files that an answer may be made of: the inputs of a job, and else all that the run has by now."""
        return self.job.inputs if self.job else sorted(Path(self.audit.root).rglob("*"))

    @property
    def settings(self) -> Mapping[str, Any]:
        """The sections of the configuration that an answer may depend on: a job's parameter `settings`, and else all."""
        return self.job.parameters.get("settings", self.config) if self.job else self.config


def open_run(snakemake: Any) -> OpenRun:
    """Start the log of a job and open its run, given the object `snakemake` of its script."""
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    job = Job(
        inputs=list(snakemake.input),
        outputs=list(snakemake.output),
        parameters=dict(snakemake.params.items()),
        log=Path(snakemake.log[0]),
        gpus=snakemake.resources.get("gpu", 0),
    )
    weights = snakemake.input.get("weights") or ""
    flow_weights = snakemake.input.get("flow_weights") or ()
    return OpenRun(Audit(snakemake.config), weights, flow_weights, snakemake.threads, given_device="", job=job)
