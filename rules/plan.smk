"""What Snakemake plans from: the command line and the profile, put in order just before each plan, in a dry run, too.

A run that has jobs also keeps what it said about the configuration, and watches its cluster.
"""

import contextlib
import functools
import io
import os
import threading

from snakemake.cli import parse_args
from snakemake.resources import Resources
from snakemake.settings.types import RerunTrigger

from vidmem._workflow.snakemake_internals.patches.scheduler_timer import single_timer
from vidmem._workflow.snakemake_internals.patches.slurm_arrays import with_whole_videos
from vidmem._workflow.snakemake_internals.patches.slurm_arrays import submit_parts
from vidmem._workflow.slurm import watch_controller
from vidmem._compat.commands import present_names, present_settings
from vidmem._compat.conversions import to_correct
from vidmem._compat.profiles import lacking_line


def lacking_in_profile(triggers):
    """Message with the line that the user's profile lacks. Options are read again only if it may lack."""
    sources = {}
    if triggers == RerunTrigger.all():
        with contextlib.redirect_stderr(io.StringIO()), contextlib.chdir(workflow.rundir), contextlib.suppress(SystemExit):
            sources = parse_args(None)[0].get_source_to_settings_dict()
    files = [name.partition("|")[2] for name in sources if name.startswith("config_file|")]
    return lacking_line(files, sources.get("defaults", ()))


def settle(asked):
    """Put the settings of a plan in order.

    Unless the user chose the triggers, neither the date of a script nor a new version of a package is a change: stages state
    their code. Rules have their present names.
    """
    if asked.rerun_triggers == RerunTrigger.all():
        asked.rerun_triggers = RerunTrigger.all() - {RerunTrigger.CODE, RerunTrigger.SOFTWARE_ENV}
    for option in ("targets", "forcerun", "until", "omit_from"):
        setattr(asked, option, present_names(getattr(asked, option)))
    if scheduling := workflow.scheduling_settings:  # --unlock and the like have none
        scheduling.prioritytargets = present_names(scheduling.prioritytargets)


def larger(one, other):
    """The larger of two resources; the later one if they are no numbers, such as an expression."""
    known = all(isinstance(own.raw, int) for own in (one, other))
    return max(one, other, key=lambda own: own.raw) if known else other


def larger_of_each(one, other):
    """The resources of two rules, of each the larger."""
    return Resources({**one, **other, **{name: larger(one[name], other[name]) for name in one.keys() & other.keys()}})


def settle_rules(asked, groups):
    """Let threads, resources and groups that are set for a rule by an earlier name hold for it. Rules read them as they begin."""
    asked.overwrite_threads = present_settings(asked.overwrite_threads, larger)
    asked.overwrite_resources = present_settings(asked.overwrite_resources, larger_of_each)
    if groups:
        groups.overwrite_groups = present_settings(groups.overwrite_groups, lambda one, other: other)


def settle_and_plan(plan, **options):
    """Begin a plan with settings in order, and with the conversions and figures that have to be made again."""
    lacking = lacking_in_profile(workflow.dag_settings.rerun_triggers)
    settle(workflow.dag_settings)
    if workflow.executor_plugin and workflow.executor_plugin.name == "slurm":
        check_internals("snakemake-executor-plugin-slurm", SLURM)
        submit_parts()
        workflow.executor_settings.array_jobs = with_whole_videos(workflow.executor_settings.array_jobs)
    plan(**options)
    lock_runs(workflow.persistence)
    know_finished_jobs(workflow.persistence)
    date_copied_results(workflow.persistence)
    plan_by_content(workflow.dag)
    files, earlier = to_correct(audit.loaded.values())
    workflow.dag.forcefiles.update([*files, *undrawn_figures()])
    for words in filter(None, [lacking, earlier]):
        logger.warning(words)


def keep_notices():
    """Keep what was said about the configuration, so that later starts of the run do not repeat it, and its checkpoints."""
    from vidmem._base.store import save_json, save_text  # it loads NumPy, which a plan does without

    if trainings.patterns:
        save_json(CHECKPOINTS, trainings.patterns)
    if folder_keys or FOLDERS.exists():
        save_json(FOLDERS, folder_keys)
    if told := [notice for notice in notices if notice not in said]:
        save_text(NOTICES, "".join(f"{notice}\n" for notice in [*said, *told]))


def pace_scheduler():
    """Let the scheduler look for jobs once a second, however many are done. The spelling is Snakemake's."""
    workflow.scheduler._schedule_reevalutation = single_timer(workflow.scheduler._open_jobs.release)


def watch_cluster():
    """End a run on Slurm if its controller does not answer for five minutes, and warn about jobs that Slurm holds.

    The executor alone would wait for ever in both cases.
    """

    def give_up(error):
        workflow.scheduler.executor_error_callback(WorkflowError(f"The cluster does not answer.\n{error}"))

    if workflow.executor_plugin.name == "slurm":
        patience_s = float(os.environ.get("VIDMEM_CONTROLLER_PATIENCE_S", 300))
        watched = (give_up, logger.warning, patience_s, min(10, patience_s / 3))
        threading.Thread(target=watch_controller, args=watched, daemon=True).start()


settle_rules(workflow.resource_settings, workflow.group_settings)
if workflow.is_main_process:
    workflow._prepare_dag = functools.partial(settle_and_plan, workflow._prepare_dag)
