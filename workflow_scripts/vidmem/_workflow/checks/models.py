"""Whether the models and the weights that the due jobs load are there, and are as the configuration says."""

from __future__ import annotations

import os
from collections.abc import Collection
from pathlib import Path

from ..._config.audit import MODEL_RULES, Audit
from ..._config.first_look import TOLD_LOADING
from ..._config.model_locations import check_pinned, check_there
from ..._config.schema import Config
from ..._models.saved_files import find_model, hub_cache, with_commits
from ..._run import paths
from ...errors import VidmemError
from ..run.configuration import tell
from ..run.context import Run
from ..run.job_sizes import gpus_of_run
from ..sizing.model_shards import idle_gpu_notices
from ..snakemake_internals.plan import Job
from .unmet import Errors, errors_of


def models_of(config: Config, job: Job) -> list[str]:
    """Names of the models that a job loads."""
    if job.rule_name not in MODEL_RULES:
        return []
    named = {key: name for key, name in job.wildcards.items() if key in ("model", "inversion", "mitigation")}
    return [config["mitigations"][name]["model"] if key == "mitigation" else name for key, name in named.items()]


def show_loading(run: Run) -> None:
    """Say how the models of the due jobs will be loaded, or in a dry run all models, and whether they leave GPUs idle."""
    if run.invocation.executor == "dryrun":
        names = set(run.audit.loaded)
    else:
        names = {name for job in run.plan.due() for name in models_of(run.config, job)}
        names.update(run.audit.prompted if run.plan.due_rules() & {"trial", "hidden", "collection"} else ())
    if names and not os.environ.get(TOLD_LOADING):
        from ..._models.fitting.machines import machine_of_run
        from ..estimate.fitted_models import loading_lines

        machine = machine_of_run(run.config["device"], run.invocation.gpu_limit != 0, run.invocation.is_for_cluster)
        tell(loading_lines(run.config, sorted(names), machine))
    if names:
        tell(idle_gpu_notices(run.audit, gpus_of_run(run.config, run.invocation)))


def missing_model(audit: Audit, job: Job, made: Collection[str]) -> Errors:
    """An error if the model that a job fetches has no pinned commit, or if its files neither exist nor will be `made`."""
    if job.rule_name not in ("fetch_model", "convert_model"):
        return {}
    from ..._models.kept_conversions import kept_record

    name = audit.conversions[job.wildcards.conversion] if job.rule_name == "convert_model" else job.wildcards.model
    model = audit.model(name)
    if "checkpoint" in model and (job.rule_name == "fetch_model" or kept_record(model["checkpoint"], Path(model["path"]))):
        model = {key: value for key, value in model.items() if key != "checkpoint"}  # only a conversion reads it
    try:
        check_pinned(name, model)
        check_there(name, model, made)
    except VidmemError as error:
        return {name: error}
    return {}


def unfit_models(run: Run) -> Errors:
    """An error for each setting of a model that its jobs would refuse, and for each saved model that cannot be loaded.

    Number formats are those of this machine. On a cluster the jobs check them, because another machine runs them.
    """
    config = run.config
    audit = run.audit
    names = {name for job in run.plan.due() for name in models_of(config, job)}
    if not names:
        return {}
    from ..._invmm.planning.needs import inversion_needs
    from ..preflight.model_needs import model_needs, setting_needs

    models = {name: with_commits(audit.model(name), audit.path(paths.MODEL_RECORD, model=name)) for name in sorted(names)}
    folders = {name: find_model(model["path"], model["revision"], hub_cache()) for name, model in models.items()}
    made = (*audit.converted, *audit.trained)
    saved = {name: model for name, model in models.items() if folders[name] and name not in made}
    needs = [*model_needs(config, saved, hub_cache(), run.command()), *setting_needs(config, models, hub_cache())]
    needs += inversion_needs({name: model for name, model in models.items() if name in config["inversions"]}, hub_cache())
    if not run.invocation.is_local:
        needs = [need for need in needs if not need.name.endswith(".dtype")]
    return errors_of(needs, "a model that can be used")


def unfit_weights(run: Run) -> Errors:
    """An error for weights that would not be what the configuration says: the user's file, or an earlier copy of another."""
    due = run.plan.due()
    made = {path for job in due if job.rule_name == "fetch_weights" for path in job.output}
    used = made | {path for job in due for path in job.input if Path(path).parent == paths.WEIGHTS}
    if not used:
        return {}
    from ..preflight.weight_needs import weight_needs

    def file_of(name_or_path: str) -> str:
        return run.weights_of(name_or_path) if name_or_path in run.audit.all_weights else Path(name_or_path).as_posix()

    needs = [need for need in weight_needs(run.config, paths.RESULTS, run.command()) if need.name not in made]
    return errors_of((need for need in needs if file_of(need.name) in used), "weights as configured")
