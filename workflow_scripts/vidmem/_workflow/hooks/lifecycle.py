"""What happens when a run is planned, before its first job, and after its last."""

from __future__ import annotations

import contextlib
import os
import uuid
from functools import partial
from pathlib import Path

from ..._base.run_scratch import remove_decoded
from ..._config.audit import FLOW_FOLLOWS
from ..._inputs.datasets.items.guesses import save_guesses
from ..._run.outdated_verdict import remove_outdated
from ..checks.cpu_time import check_cpu_time
from ..checks.machine import check_gpus, check_installed
from ..checks.models import show_loading
from ..checks.needs import check_needs
from ..checks.settings import check_index, check_name_pattern, check_sources, check_targets, show_inventory, show_reading
from ..reruns.contents import InputContents
from ..reruns.costly_results import check_costly_results, note_costly_jobs
from ..reruns.finished import has_other_parameters
from ..reruns.safeguards import check_job_arrays, check_plan, check_triggers, sees_outdated_results, warn_of_unchecked_plan
from ..reruns.stored_results import check_kept_results, prepare_results, record_plan
from ..run.context import Run
from ..run.outcome import check_outcome, exit_with_answer, remove_gate_result, why_verdict_is_empty
from ..snakemake_internals.directives import UNWRITABLE, called_by_snakefile, refusing
from ..snakemake_internals.patches.copied_results import date_copied_results
from ..snakemake_internals.patches.finished_jobs import keep_finished_jobs
from ..snakemake_internals.patches.folder_lock import replace_folder_lock
from ..snakemake_internals.patches.input_contents import plan_by_content
from ..snakemake_internals.patches.module_start import start_module
from ..snakemake_internals.patches.plan_hooks import add_plan_hooks
from ..snakemake_internals.patches.scheduler_timer import pace_scheduler
from ..snakemake_internals.terminal import wait_for_terminal
from .answer import closing_message, failure_message, outdated_message
from .display import Display
from .executors import fork_local_jobs, patch_slurm, watch_slurm
from .job_logs import gather_logs, warn_of_cache
from .locks import Locks


class Hooks:
    """The hooks of the Snakefile. Snakemake calls none in a dry run, or if there is nothing to be done.

    Attributes:
        trigger: a path that does not exist yet. A target that asks for it always has a job, so that the hooks are called.
    """

    def __init__(self, run: Run) -> None:
        self.trigger = f".snakemake/checked/{uuid.uuid4().hex}"
        self._run = run
        self._locks = Locks(run)
        self._contents = InputContents(run)
        self._display = Display(run)

    @called_by_snakefile
    def before_rules(self) -> None:
        """Check what planning itself needs, and patch how Snakemake plans. This happens in a dry run, too."""
        run = self._run
        if run.invocation.is_main_process:
            check_index(run.config["search"])
            self._display.add_answers()
            run.patches.apply(add_plan_hooks, self._patch_settings, self._patch_planning)
            warn_of_unchecked_plan(run)

    @called_by_snakefile
    def on_start(self) -> None:
        """Lock the results, check that all jobs can run, and only then change a result."""
        wait_for_terminal()
        self._locks.take()
        remove_gate_result(self._run)
        if self._run.invocation.executor != "touch":  # which runs no job
            self._check()
            self._begin()
            prepare_results(self._run)
            record_plan(self._run)
            save_guesses()
            self._prepare_jobs()
        self._contents.note_planned()

    @called_by_snakefile
    def on_success(self) -> None:
        """Print the answer, and end with its status."""
        self._end()
        if not self._locks.has_other_start():
            remove_decoded(Path(self._run.audit.root))
        warn_of_cache(self._run.plan)
        is_audited = any(job.rule_name == "write_verdict" for job in self._run.plan.jobs())
        remove_outdated(Path(self._run.audit.root))
        outdated = "" if is_audited else outdated_message(self._run)
        print(closing_message(self._run), *filter(None, [outdated]), sep="\n")
        check_outcome(self._run)
        gather_logs(self._run)
        exit_with_answer(self._run)

    def on_error(self) -> None:
        """Say how to go on after Ctrl-C, or what may have caused the failure."""
        self._end()
        print(self._display.message_if_stopped() or failure_message(self._run))
        if outdated := outdated_message(self._run):
            print(outdated)
        warn_of_cache(self._run.plan)

    def trigger_if_needed(self, wildcards: object) -> list[str]:
        """Input function of a target: the trigger, if Snakemake might wrongly find nothing to be done."""
        return [] if sees_outdated_results(self._run) else [self.trigger]

    def trigger_of_audit(self, wildcards: object) -> list[str]:
        """The same for the whole audit. One that compared nothing must fail again at every start."""
        # A damaged verdict must not stop the planning. answer_without_jobs tells the user of it.
        with contextlib.suppress(OSError, ValueError, KeyError, TypeError, AttributeError):
            if why_verdict_is_empty(self._run.audit):
                return [self.trigger]
        return self.trigger_if_needed(wildcards)

    def _check(self) -> None:
        run = self._run
        check_installed(run)
        check_gpus(run)
        check_name_pattern(run.config)
        show_inventory(run)
        check_targets(run)
        check_needs(run)
        check_sources(run)
        check_job_arrays(run)
        check_triggers(run)
        check_plan(run, self._contents)
        check_kept_results(run)
        check_costly_results(run)
        check_cpu_time(run)
        show_loading(run)

    def _begin(self) -> None:
        """Mark the folder as this run's, before anything is written into it."""
        run = self._run
        due = run.plan.due()
        if any(self._locks.place_of(path) == run.audit.root for job in due for path in job.output):
            with refusing(UNWRITABLE):
                run.folder.begin()
                note_costly_jobs(run)
        elif any(self._locks.place_of(path) == run.audit.root for job in due for path in job.log):
            with refusing(UNWRITABLE):
                run.folder.note({})

    def _prepare_jobs(self) -> None:
        run = self._run
        if "flow_videos" in run.plan.due_rules() and not run.audit.only_pairs:
            os.environ[FLOW_FOLLOWS] = "1"
        run.patches.apply(pace_scheduler)
        watch_slurm(run.invocation)
        self._display.show()
        workers = fork_local_jobs(run, interruptible=not self._display.is_shown)
        self._display.start_estimate(workers)

    def _end(self) -> None:
        Path(self.trigger).unlink(missing_ok=True)
        self._contents.note_finished()
        self._display.close()

    def _patch_settings(self) -> None:
        """Apply the patches that depend on the executor. Only now is a dry run known as one."""
        run = self._run
        if run.is_module:
            run.patches.apply(start_module, self._on_start_of_module)
        patch_slurm(run)
        show_reading(run)

    def _patch_planning(self) -> None:
        """Tell Snakemake what to lock, and which results still hold."""
        run = self._run
        run.patches.apply(replace_folder_lock, self._locks.place_of, self._locks.take, self._locks.remove)
        run.patches.apply(keep_finished_jobs, partial(has_other_parameters, run))
        run.patches.apply(date_copied_results, run.audit.root, run.weight_files())
        self._contents.forget_comparison()
        run.patches.apply(plan_by_content, self._contents.compare)

    def _on_start_of_module(self) -> None:
        """The part of `on_start` that protects stored results, and without which no job can run on a cluster."""
        if self._run.invocation.executor != "touch":
            check_job_arrays(self._run)
            check_triggers(self._run)
            check_costly_results(self._run)
            self._begin()
            record_plan(self._run)
        self._contents.note_planned()
