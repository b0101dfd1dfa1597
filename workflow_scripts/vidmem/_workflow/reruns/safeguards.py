"""What protects a run whose patches are off, whose version of Snakemake was not tested, or which lacks our profile.

Snakemake alone may keep a result that is out of date, or repeat one that holds. The hook `onstart` cannot change the plan.
So it stops the run before any result is touched, and says how to go on.

Special cases:
    * Without the patches, Snakemake would repeat costly work for a copy without dates, and for weights that were downloaded
      again. It would also compute the optical flow of whole videos again after a change such as a new sample.
    * Without the patches, Snakemake would keep outdated results in a copy without the folder `.snakemake`, and for a replaced
      video with its old size and date.
    * A profile that asks for job arrays stops the run, too. Add `--slurm-array-jobs none`.
    * The message "Expected a Snakemake with ..." means that this version has changed how its settings, jobs or records are
      read, which the checks need. Update vidmem, or install the tested version.
    * Snakemake skips `onstart`, and so these checks, in a dry run, with `--no-hooks`, and when another workflow uses the audit
      as a module. A module without the patches therefore warns at every start.
"""

from __future__ import annotations

import graphlib
import os
from collections import Counter
from collections.abc import Collection, Iterable

from ..._base.file_dates import LONG_AGO_S
from ..._base.machine.system import as_typed
from ..._config.executor import RERUN_TRIGGERS
from ...errors import VidmemError
from ..estimate.dry_run import own_name
from ..run.context import Run
from ..run.rule_groups import READING
from ..sizing.table import cost_table
from ..snakemake_internals.directives import refusal
from ..snakemake_internals.patches.copied_results import date_copied_results
from ..snakemake_internals.patches.finished_jobs import keep_finished_jobs
from ..snakemake_internals.patches.input_contents import plan_by_content
from ..snakemake_internals.patches.plan_hooks import add_plan_hooks
from ..snakemake_internals.patches.slurm_arrays import submit_job_arrays
from ..snakemake_internals.patches.slurm_status import follow_job_states
from ..snakemake_internals.patching import Patch, how_to_turn_on
from ..snakemake_internals.plan import Job, Plan
from ..snakemake_internals.versions import SNAKEMAKE, is_tested
from .contents import Comparison, InputContents
from .finished import has_other_parameters, made_files

_REPEAT = "VIDMEM_REPEAT"
_PLANNING_PATCHES = (keep_finished_jobs, plan_by_content, date_copied_results)


def sees_outdated_results(run: Run) -> bool:
    """Whether Snakemake is right when it finds nothing to be done."""
    return _plans_with(run, keep_finished_jobs, plan_by_content)


def can_order_jobs(run: Run) -> bool:
    """Whether an ancient input may serve to put one job after another.

    While the producer of such an input is due, Snakemake alone overlooks other reasons to run its consumer.
    """
    return _plans_with(run, plan_by_content)


def warn_of_unchecked_plan(run: Run) -> None:
    """Warn where neither the patches nor `check_plan` protect the results."""
    if not _plans_with(run, *_PLANNING_PATCHES) and run.is_module:
        run.invocation.warn(
            "Snakemake runs no hooks of a module, so vidmem cannot check this plan: it may repeat costly work, or keep "
            f"outdated results. Add --rerun-triggers input mtime params, and read a dry run first; or {how_to_turn_on()}."
        )


def check_job_arrays(run: Run) -> None:
    """Stop a run that would submit job arrays without their patches. It could wait for ever, or lose the outputs of tasks."""
    has_arrays = run.invocation.array_rules & {"all", *run.plan.due_rules()}
    if has_arrays and not _plans_with(run, submit_job_arrays, follow_job_states):
        hint = "add --slurm-array-jobs none, which submits the jobs one by one"
        error = VidmemError("no job arrays while their patch is off", "some", "slurm-array-jobs in the profile", hint)
        raise refusal("The jobs cannot be submitted.", error)


def check_triggers(run: Run) -> None:
    """Stop a run that would repeat costly work because Snakemake's default triggers react to a script's date or a package."""
    if not run.invocation.has_default_triggers or run.invocation.forces_all or os.environ.get(_REPEAT) == "yes":
        return
    ours = [job for job in run.plan.due() if own_name(job.rule_name) in cost_table()["rules"] and made_files(job)]
    if any(map(run.plan.has_new_code, ours)) and (repeated := [job for job in ours if _is_costly(run, job)]):
        hint = f"add --rerun-triggers {' '.join(RERUN_TRIGGERS)}, or state that in your profile; vidmem tracks its code itself"
        got = f"a plan that repeats {_counted(repeated)}"
        error = VidmemError("that a newer script or package repeats no finished job", got, run.audit.root, hint)
        raise refusal("Snakemake would repeat costly work. No result has been changed.", error)


def check_plan(run: Run, contents: InputContents) -> None:
    """Stop a run that would keep outdated results or repeat costly ones. With an untested version, a patch may be idle."""
    if is_tested(SNAKEMAKE) and _plans_with(run, *_PLANNING_PATCHES):
        return
    root = run.audit.root
    due = run.plan.due()
    comparison = contents.compare()
    outdated = {job for job in run.plan.jobs() if _is_outdated(run, job, comparison)}
    if overlooked := outdated - due:
        hint = f"{how_to_turn_on()}; or add {as_typed(['--forcerun', *names_of(run.plan, overlooked)])}"
        error = VidmemError("results of today's files and settings", f"others of {_counted(overlooked)}", root, hint)
        raise refusal("Snakemake would keep results that are out of date.", error)
    if run.invocation.forces_all or os.environ.get(_REPEAT) == "yes":
        return
    if repeated := [job for job in due - _necessary(run, outdated, comparison) if _is_costly(run, job)]:
        hint = f"to keep their results, {how_to_turn_on()}; to compute them again, set {_REPEAT}=yes"
        got = f"a plan that repeats {_counted(repeated)}"
        error = VidmemError("that finished jobs are kept while their settings stay", got, root, hint)
        raise refusal("Snakemake would repeat costly work. No result has been changed.", error)


def _plans_with(run: Run, *wanted: Patch) -> bool:
    """Whether all of these patches are on, and the hooks that apply them."""
    return all(map(run.patches.is_on, (add_plan_hooks, *wanted)))


def _is_costly(run: Run, job: Job) -> bool:
    name = own_name(job.rule_name)
    return name in (*run.recipes, *READING) and not name.startswith("list_")


def _is_outdated(run: Run, job: Job, comparison: Comparison) -> bool:
    """Whether a job has outputs that it would make differently now."""
    files = made_files(job)
    if not comparison.outdated_files.isdisjoint(files):
        return True
    return bool(files) and run.invocation.compares_parameters and has_other_parameters(run, job)


def _is_unfinished(job: Job, wanted: set[str]) -> bool:
    """Whether a job has no outputs, lacks one of the wanted paths, or was due in a run that was killed."""
    files = made_files(job)
    lacking = set(job.output) - set(files)
    return not files or bool(lacking & wanted) or any(os.path.getmtime(path) <= LONG_AGO_S for path in files)


def _necessary(run: Run, outdated: set[Job], comparison: Comparison) -> set[Job]:
    """The due jobs that would also run with all patches: outdated, forced or unfinished ones, and those that follow them."""
    plan = run.plan
    due = plan.due()
    wanted = run.invocation.targets | {path for job in due for path in job.input}
    forced = run.invocation.forced
    causes = {job: [producer for producer in plan.producers(job) if _passes_changes(producer, job, comparison)] for job in due}
    necessary = set(outdated)
    for job in graphlib.TopologicalSorter(causes).static_order():
        if job not in due:
            continue
        has_new_input = any(producer in necessary or _was_made_after(plan, producer, job) for producer in causes[job])
        if has_new_input or forced & {job.rule_name, *job.output} or _is_unfinished(job, wanted):
            necessary.add(job)
    return necessary


def _was_made_after(plan: Plan, producer: Job, job: Job) -> bool:
    """Whether an earlier run has made an input of a job again, and ended before the job. Copied files have no record."""
    made_at = min(map(os.path.getmtime, made_files(job)), default=0)
    inputs = [path for path in made_files(producer) if path in job.input]
    return any(os.path.getmtime(path) > made_at and plan.recorded_parameters(path) is not None for path in inputs)


def _passes_changes(producer: Job, job: Job, comparison: Comparison) -> bool:
    """Whether a job must run again when its producer does. An input named `after` only orders the two."""
    only_orders = any(path in producer.output for path in job.input.get("after") or ())
    return not only_orders and (producer, job) not in comparison.unchanged_edges


def _counted(jobs: Iterable[Job]) -> str:
    """The rules of jobs with their numbers, such as 'compute_flow (4), generate_clips (2)'."""
    counts = Counter(job.rule_name for job in jobs)
    return ", ".join(f"{name} ({count})" for name, count in sorted(counts.items()))


def names_of(plan: Plan, jobs: Collection[Job]) -> list[str]:
    """Names for --forcerun that select just these jobs: a rule if all its jobs are meant, and otherwise an output of each."""
    partly_meant = {job.rule_name for job in plan.jobs() if job not in jobs}
    return sorted({str(job.output[0]) if job.rule_name in partly_meant else job.rule_name for job in jobs})
