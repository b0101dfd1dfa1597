"""The patches that change how Snakemake plans, in a dry run, too.

A run that has jobs also keeps what it said about the configuration, and watches its cluster.
"""

import os
import threading

from vidmem._workflow.slurm import watch_controller
from vidmem._workflow.snakemake_internals.patches.copied_results import date_copied_results
from vidmem._workflow.snakemake_internals.patches.finished_jobs import keep_finished_jobs
from vidmem._workflow.snakemake_internals.patches.folder_lock import replace_folder_lock
from vidmem._workflow.snakemake_internals.patches.former_rules import rename_rule_settings, rename_targets
from vidmem._workflow.snakemake_internals.patches.input_contents import plan_by_content
from vidmem._workflow.snakemake_internals.patches.module_start import start_module
from vidmem._workflow.snakemake_internals.patches.plan_hooks import add_plan_hooks
from vidmem._workflow.snakemake_internals.patches.rerun_triggers import set_rerun_triggers
from vidmem._workflow.snakemake_internals.patches.scheduler_timer import pace_scheduler
from vidmem._workflow.snakemake_internals.patches.slurm_arrays import submit_job_arrays, submit_single_jobs
from vidmem._workflow.snakemake_internals.patches.slurm_cancel import cancel_at_once
from vidmem._workflow.snakemake_internals.patches.slurm_gpu_models import allow_gpu_models


def _patch_settings():
    """Put the command line and the profile in order."""
    patches.apply(set_rerun_triggers)
    patches.apply(rename_targets)
    if IS_MODULE:
        patches.apply(start_module, _keep_for_jobs)
    if invocation.executor == "slurm":
        patches.apply(allow_gpu_models)
        patches.apply(cancel_at_once)
        if not patches.apply(submit_job_arrays):
            patches.apply(submit_single_jobs)


def _keep_for_jobs():
    """Record what the processes of jobs read in place of finding it out. Outside a module, the hook `onstart` does that."""
    if invocation.executor != "touch":
        keep_recipes()
        keep_notices()
        keep_layout()
    note_contents()


def _patch_planning():
    """Tell Snakemake what to lock, and which results still hold."""
    patches.apply(replace_folder_lock, place_of, take_locks, remove_locks)
    patches.apply(keep_finished_jobs, has_other_parameters)
    patches.apply(date_copied_results, audit.root)
    forget_comparison()
    patches.apply(plan_by_content, unchanged_edges, outdated_files)


def plans_with(*wanted):
    """Whether all of these patches are on, and the hooks that apply them."""
    return all(map(patches.is_on, (add_plan_hooks, *wanted)))


def keep_notices():
    """Keep what was said about the configuration, so that later starts of the run do not repeat it, and its checkpoints."""
    from vidmem._base.store import save_json, save_text  # it loads NumPy, which a plan does without

    if trainings.patterns:
        save_json(CHECKPOINTS, trainings.patterns)
    if folder_keys or FOLDERS.exists():
        save_json(FOLDERS, folder_keys)
    if told := [notice for notice in notices if notice not in said]:
        save_text(NOTICES, "".join(f"{notice}\n" for notice in [*said, *told]))


def watch_cluster():
    """End a run on Slurm if its controller does not answer for five minutes, and warn about jobs that Slurm holds.

    The executor alone would wait for ever in both cases.
    """

    def give_up(error):
        invocation.abort(WorkflowError(f"The cluster does not answer.\n{error}"))

    if invocation.executor == "slurm":
        patience_s = float(os.environ.get("VIDMEM_CONTROLLER_PATIENCE_S", 300))
        watched = (give_up, invocation.warn, patience_s, min(10, patience_s / 3))
        threading.Thread(target=watch_controller, args=watched, daemon=True).start()


patches.apply(rename_rule_settings)
if invocation.is_main_process:
    patches.apply(add_plan_hooks, _patch_settings, _patch_planning)
