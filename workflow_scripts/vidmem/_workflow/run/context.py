"""One start of the workflow. The rules, the checks and the hooks all take what they know from its `Run`."""

from __future__ import annotations

import os
import sys
from dataclasses import dataclass, field
from itertools import pairwise
from pathlib import Path
from typing import Any

from ..._base.code_digest import PLANNED, digest_script
from ..._base.machine.allocation import keep_freed_memory
from ..._base.machine.system import as_typed, relative
from ..._config.audit import Audit
from ..._config.first_look import BRIEF
from ..._config.schema import Config
from ..._run import paths
from ..._run.door import RunFolder
from ..._weights.of_run import file_of
from ..found_gpus import TOLD_GPUS, gpu_line
from ..plugin_recipes import recipes_with_plugins
from ..snakemake_internals.directives import BAD_CONFIGURATION, called_by_snakefile, refusing
from ..snakemake_internals.invocation import Invocation
from ..snakemake_internals.patches.slurm_tasks import become_own_job
from ..snakemake_internals.patching import Patches
from ..snakemake_internals.plan import Plan
from .configuration import StartNotes, settle_config, tell


@dataclass(frozen=True, eq=False)
class Run:
    """The audit that was asked for, and the views of the Snakemake that runs it.

    Attributes:
        home: the folder of our Snakefile, also where another workflow uses it as a module.
        config: the checked configuration, with all defaults.
        audit: the sets, shards and paths that follow from the configuration.
        folder: results/<run>.
        recipes: costly rule -> the version of its code. Its jobs run again when that changes.
        notes: what this start found out while it read the configuration.
        known_weights: the answers of `weights_of` so far.
    """

    home: Path
    config: Config
    audit: Audit
    folder: RunFolder
    recipes: dict[str, int | str]
    notes: StartNotes
    invocation: Invocation
    plan: Plan
    patches: Patches
    known_weights: dict[str, str] = field(default_factory=dict)

    @property
    def scripts(self) -> Path:
        """The folder of the rules' scripts."""
        return self.home / "workflow_scripts"

    @property
    def is_module(self) -> bool:
        """Whether another workflow has included ours."""
        return Path(self.invocation.snakefile).resolve() != (self.home / "Snakefile").resolve()

    @property
    def contents_file(self) -> Path:
        """The digest of each input that counts by its content. It lies among the results, so that a copy of them has it."""
        return paths.INPUT_NOTES.below(self.audit.root)

    def digest_of(self, script: str, *modules: str) -> str:
        """Digest of a script, of all library modules that it imports, and of the named ones.

        A cheap rule has it as a parameter, and so reruns when its code changes. Only the main process computes it.
        """
        return digest_script(self.scripts, script, *modules) if self.invocation.is_main_process else PLANNED

    def weights_of(self, name: str) -> str:
        """Path of the fetched weights of a name, as it was when this run first asked for it."""
        if name not in self.known_weights:
            self.known_weights[name] = file_of(self.config, name).as_posix()
        return self.known_weights[name]

    def weight_files(self) -> list[Path]:
        """The weights that this run takes. Their folder may hold files of the user, too."""
        return [Path(self.weights_of(name)) for name in self.audit.all_weights]

    def command(self, cores: str = "1") -> str:
        """Command line that calls the workflow for the results of this run, from the folder where it was started.

        Targets and further options may be added to it: --cores stands last, because the options before it take several values.
        """
        invocation = self.invocation
        start = invocation.start_folder
        words = ["vidmem" if BRIEF in os.environ else "snakemake"]
        if relative(invocation.snakefile, self.home if BRIEF in os.environ else start) != "Snakefile":
            words += ["--snakefile", relative(invocation.snakefile, start)]
        if invocation.directory is not None:
            words += ["--directory", str(invocation.directory)]
        if invocation.given_configfiles:
            words += ["--configfile", *(relative(path, start) for path in invocation.given_configfiles)]
        if invocation.config_words:
            words += ["--config", *invocation.config_words]
        if invocation.gpu_limit is not None:  # the first run shards the audit by it
            words += ["--resources", f"gpu={invocation.gpu_limit}"]
        return as_typed([*words, "--cores", cores])

    def cluster_options(self) -> str:
        """The options of this call that send jobs to a cluster; '' if they run here."""
        words = [part for word in sys.argv for part in word.split("=", 1)]
        given = [pair for pair in pairwise(words) if pair[0] in ("--profile", "--workflow-profile", "--executor", "--jobs")]
        return as_typed([word for pair in given for word in pair]) if self.invocation.is_for_cluster else ""


@called_by_snakefile
def read_run(workflow: Any, config: Config, home: Path) -> Run:
    """Check and complete the configuration of a start.

    Args:
        workflow: Snakemake's object of that name.
        config: changed in place, because Snakemake passes this object to the scripts.
        home: the folder of our Snakefile.

    Raises:
        WorkflowError: the configuration or a plugin is faulty.
    """
    invocation = Invocation(workflow)
    if invocation.is_main_process and not os.environ.get(TOLD_GPUS):
        tell([gpu_line(invocation.gpu_limit, invocation.is_for_cluster)])
    plan = Plan(workflow)
    patches = Patches(workflow)
    with refusing("This task of a job array cannot start."):
        patches.apply(become_own_job)
    keep_freed_memory(os.environ)
    with refusing(BAD_CONFIGURATION):
        folder, notes = settle_config(config, invocation, home)
        recipes = recipes_with_plugins(config)
    return Run(home, config, Audit(config), folder, recipes, notes, invocation, plan, patches)
