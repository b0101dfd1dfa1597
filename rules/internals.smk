"""What the rules patch or read of Snakemake and its Slurm plugin beyond their documented interfaces.

A version that lacks one of these names ends the run at once. Later it would end in a traceback, or in a thread for which the
run waits for ever. pyproject.toml allows the versions that were tested; others run as long as they have all the names.
"""

import importlib
import importlib.metadata
import sys

_SNAKEMAKE = {
    "snakemake.benchmark": "BENCHMARK_INTERVAL_SHORT benchmarked",
    "snakemake.cli": "parse_args",
    "snakemake.common": "NOTHING_TO_BE_DONE_MSG",
    "snakemake.dag:DAG": "_dependencies _priority bfs dependencies depending finished forcefiles jobs needrun_jobs update_needrun",
    "snakemake.io:_IOFile": "flags",
    "snakemake.jobs:Job": "input log output params resources rule wildcards wildcards_dict",
    "snakemake.persistence": "NO_PARAMS_CHANGE ParamsChange",
    "snakemake.persistence:PersistenceBase": """_params all_inputfiles all_outputfiles cleanup_locks finished has_metadata lock
        metadata params params_changed started""",
    "snakemake.resources": "Resources",
    "snakemake.resources:Resource": "raw",
    "snakemake.scheduling.job_scheduler:JobScheduler": "_open_jobs _schedule_reevalutation executor_error_callback",
    "snakemake.script": "PythonScript",
    "snakemake.script:PythonScript": "bench_record execute_script resources rulename threads",
    "snakemake.settings.types": "RerunTrigger",
    "snakemake.settings.types:ConfigSettings": "config config_args",
    "snakemake.settings.types:DAGSettings": "forcerun omit_from rerun_triggers targets until",
    "snakemake.settings.types:DeploymentSettings": "deployment_method",
    "snakemake.settings.types:GroupSettings": "overwrite_groups",
    "snakemake.settings.types:OutputSettings": "quiet",
    "snakemake.settings.types:ResourceSettings": "cores nodes overwrite_resources overwrite_threads",
    "snakemake.settings.types:SchedulingSettings": "prioritytargets",
    "snakemake.workflow:Workflow": """_prepare_dag async_run basedir config_settings configfiles current_basedir dag dag_settings
        deployment_settings dryrun executor_plugin executor_settings group_settings is_main_process local_exec main_snakefile
        output_settings overwrite_configfiles overwrite_workdir persistence remote_exec resource_settings rules rundir
        scheduler scheduling_settings touch global_resources""",
    "snakemake_interface_executor_plugins.settings:CommonSettings": "non_local_exec",
}
"""Module, or module:class -> names in it."""
SLURM = {
    "snakemake_executor_plugin_slurm": "pending_jobs_for_rule",
    "snakemake_executor_plugin_slurm:ExecutorSettings": "array_jobs",
    "snakemake_executor_plugin_slurm:Executor": "format_job_exec max_array_size run_jobs",
}
_TESTED = {"snakemake": "9.27", "snakemake-executor-plugin-slurm": "2.8"}


def _has_name(place, name):
    """Whether a module or a class has a name. Of a class, the attributes count that its objects get when they are made."""
    path, _, kind = place.partition(":")
    try:
        owner = importlib.import_module(path)
        owner = getattr(owner, kind) if kind else owner
    except (ImportError, AttributeError):
        return False
    makers = [vars(base).get(maker) for base in getattr(owner, "__mro__", ()) for maker in ("__init__", "__post_init__")]
    return hasattr(owner, name) or any(name in maker.__code__.co_names for maker in makers if hasattr(maker, "__code__"))


def check_internals(package, places):
    """End the process with one line if the installed version of a package lacks a name."""
    lacking = [f"{place}.{name}" for place, names in places.items() for name in names.split() if not _has_name(place, name)]
    if lacking:
        got = f"{importlib.metadata.version(package)}, which lacks {lacking[0].replace(':', '.')}"
        hint = f"pip install '{package}=={_TESTED[package]}.*'; with uv or pipx, install vidmem again"
        sys.exit(f"Expected {package} {_TESTED[package]}, got {got}. Hint: {hint}")


check_internals("snakemake", _SNAKEMAKE)
