"""What protects a run whose patches are off, or whose version of Snakemake was not tested.

Snakemake alone may keep a result that is out of date, or repeat one that holds. The hook `onstart` cannot change the plan.
So it stops the run before any result is touched, and says how to go on.
"""

import contextlib
import graphlib
import os
import uuid
from collections import Counter

from vidmem._base.machine.system import as_typed
from vidmem._base.file_dates import LONG_AGO_S
from vidmem._workflow.snakemake_internals.patching import how_to_turn_on
from vidmem._workflow.snakemake_internals.versions import SNAKEMAKE, is_tested

_REPEAT = "VIDMEM_REPEAT"
_COSTLY = {name for name in (*RECIPES, *READING) if not name.startswith("list_")}
# Snakemake runs no hook if it finds nothing to be done. Where it may be wrong about that, the targets ask for a new file.
CHECKED = f".snakemake/checked/{uuid.uuid4().hex}"
CHECKS = [] if plans_with(keep_finished_jobs, plan_by_content) else [CHECKED]
_HAS_PLANNING_PATCHES = plans_with(keep_finished_jobs, plan_by_content, date_copied_results, set_rerun_triggers)

if IS_MODULE and invocation.is_main_process and not _HAS_PLANNING_PATCHES:
    invocation.warn(
        "Snakemake runs no hooks of a module, so vidmem cannot check this plan: it may repeat costly work, or keep outdated "
        f"results. Add --rerun-triggers input mtime params, and read a dry run first; or {how_to_turn_on()}."
    )


def checks_of_audit(wildcards):
    """CHECKS for the whole audit. One that compared nothing must fail again, and not end well with nothing to be done."""
    with contextlib.suppress(OSError, ValueError, KeyError, TypeError, AttributeError):  # see repeated_answer
        if why_verdict_is_empty():
            return [CHECKED]
    return CHECKS


def only_after(files):
    """Inputs that only put a job after others.

    While the producer of an ancient input is due, Snakemake alone overlooks other reasons to run its consumer. So without the
    patch they are ordinary inputs.
    """
    return ancient(files) if plans_with(plan_by_content) else files


def check_job_arrays():
    """Stop a run that would submit job arrays without their patch. It could wait for ever, or lose the outputs of tasks."""
    if invocation.array_rules & {"all", *plan.due_rules()} and not plans_with(submit_job_arrays):
        hint = "add --slurm-array-jobs none, which submits the jobs one by one"
        error = VidmemError("no job arrays while their patch is off", "some", "slurm-array-jobs in the profile", hint)
        raise WorkflowError(f"The jobs cannot be submitted.\n{error}")


def check_plan():
    """Stop a run that would keep outdated results or repeat costly ones. With an untested version, a patch may be idle."""
    if is_tested(SNAKEMAKE) and _HAS_PLANNING_PATCHES:
        return
    due = plan.due()
    outdated = set(filter(_is_outdated, plan.jobs()))
    if overlooked := outdated - due:
        hint = f"{how_to_turn_on()}; or add {as_typed(['--forcerun', *_names_of(overlooked)])}"
        error = VidmemError("results of today's files and settings", f"others of {_counted(overlooked)}", audit.root, hint)
        raise WorkflowError(f"Snakemake would keep results that are out of date.\n{error}")
    if invocation.forces_all or os.environ.get(_REPEAT) == "yes":
        return
    if repeated := [job for job in due - _necessary(due, outdated) if job.rule_name in _COSTLY]:
        hint = f"to keep their results, {how_to_turn_on()}; to compute them again, set {_REPEAT}=yes"
        got = f"a plan that repeats {_counted(repeated)}"
        error = VidmemError("that finished jobs are kept while their settings stay", got, audit.root, hint)
        raise WorkflowError(f"Snakemake would repeat costly work. No result has been changed.\n{error}")


def _is_outdated(job):
    """Whether a job has outputs that it would make differently now."""
    files = made_files(job)
    if not outdated_files().isdisjoint(files):
        return True
    return bool(files) and invocation.compares_parameters and has_other_parameters(job)


def _is_unfinished(job, wanted):
    """Whether a job has no outputs, lacks one of the wanted paths, or was due in a run that was killed."""
    files = made_files(job)
    lacking = set(job.output) - set(files)
    return not files or bool(lacking & wanted) or any(os.path.getmtime(path) <= LONG_AGO_S for path in files)


def _necessary(due, outdated):
    """The due jobs that would also run with all patches: outdated, forced or unfinished ones, and those that follow them."""
    wanted = invocation.targets | {path for job in due for path in job.input}
    forced = invocation.forced
    causes = {job: [producer for producer in plan.producers(job) if _passes_changes(producer, job)] for job in due}
    necessary = set(outdated)
    for job in graphlib.TopologicalSorter(causes).static_order():
        if job not in due:
            continue
        has_new_input = any(producer in necessary or _was_made_after(producer, job) for producer in causes[job])
        if has_new_input or forced & {job.rule_name, *job.output} or _is_unfinished(job, wanted):
            necessary.add(job)
    return necessary


def _was_made_after(producer, job):
    """Whether an earlier run has made an input of a job again, and ended before the job. Copied files have no record."""
    made_at = min(map(os.path.getmtime, made_files(job)), default=0)
    inputs = [path for path in made_files(producer) if path in job.input]
    return any(os.path.getmtime(path) > made_at and plan.recorded_parameters(path) is not None for path in inputs)


def _passes_changes(producer, job):
    """Whether a job must run again when its producer does. The input `after` is the one that only_after gives."""
    only_orders = any(path in producer.output for path in job.input.get("after") or ())
    return not only_orders and (producer, job) not in unchanged_edges()


def _counted(jobs):
    """The rules of jobs with their numbers, such as 'compute_flow (4), generate_clips (2)'."""
    counts = Counter(job.rule_name for job in jobs)
    return ", ".join(f"{name} ({count})" for name, count in sorted(counts.items()))


def _names_of(jobs):
    """Names for --forcerun that select just these jobs: a rule if all its jobs are meant, and otherwise an output of each."""
    partly_meant = {job.rule_name for job in plan.jobs() if job not in jobs}
    return sorted({str(job.output[0]) if job.rule_name in partly_meant else job.rule_name for job in jobs})
