"""The page of a preflight: every need of an audit, and what is still to be done before it can run."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from pathlib import Path

from ..._base.needs import SECTIONS, STATES, Need
from ..._config.model_locations import named_models
from ..._config.schema import Config
from ..._invmm.planning.needs import inversion_needs
from ..._models.saved_files import with_commits
from ..._run import paths
from ...errors import FORCED
from .amount_needs import amount_needs
from .data_needs import corpus_needs, list_needs, made_needs
from .machine_needs import disk_need, package_needs
from .model_needs import memory_needs, model_needs, setting_needs
from .weight_needs import weight_needs


def audit_needs(
    config: Config, results: Path, cache: Path, command: str, scripts: Path | None, on_cluster: bool = False
) -> list[Need]:
    """Everything that a configured audit needs.

    Args:
        config: completed configuration; results: folder of all runs; cache: cache folder of the hub.
        command: command that calls the workflow with this configuration on one core; options and targets may be added to it.
        scripts: folder of the rules' scripts, whose packages are looked for. None if Snakemake makes an environment for each
            stage.
        on_cluster: whether other machines will run the jobs.
    """
    models, corpora = {}, corpus_needs(config, command)
    for name, model in named_models(config).items():
        models[name] = with_commits(model, paths.MODEL_RECORD.below(results / config["run"], model=name))
    told = {need.found for need in corpora}
    return [
        *weight_needs(config, results, command),
        *model_needs(config, models, cache, command),
        *setting_needs(config, models, cache),
        *made_needs(config),
        *list_needs(config),
        *corpora,
        *(need for need in amount_needs(config) if need.found not in told),
        *inversion_needs(config["inversions"], cache),
        *memory_needs(config, models, cache, on_cluster),
        disk_need(config, results),
        *(package_needs(config, scripts, cache) if scripts else []),
    ]


def lacking(needs: Iterable[Need]) -> list[Need]:
    """Needs that are missing or still to be fetched. If there are none, the audit can run offline to its end."""
    return [need for need in needs if need.state in ("missing", "fetch")]


def preflight_text(run: str, needs: Sequence[Need], command: str, cluster: str = "") -> str:
    """The page as text for a terminal. `cluster` has the options that keep heavy jobs off a login node."""
    lines = [f"Preflight of the audit '{run}' (nothing was run or downloaded)"]
    for section in SECTIONS:
        rows = [need for need in needs if need.section == section]
        lines += ["", section] if rows else []
        for need in rows:
            lines.append(f"  {STATES[need.state]:8}  {need.name}: {need.found}")
            lines += ["            -> " + need.remedy.replace("\n", "\n               ")] if need.remedy else []
    if any(need.section == "Models" for need in needs):
        trial = command.removesuffix("--cores 1") + cluster if cluster else command
        lines += ["", f"One real sample of each model, with its time and peak memory: {trial} -- trial"]
    return "\n".join([*lines, "", verdict_line(needs, command, cluster)])


def verdict_line(needs: Sequence[Need], command: str, cluster: str = "") -> str:
    """What is still to be done before the audit can run, in one line.

    >>> verdict_line([], "snakemake --cores 1")
    'Nothing is missing: snakemake --cores all'
    """
    missing, fetched = (sum(need.state == state for need in needs) for state in ("missing", "fetch"))
    if missing:
        more = f", and {fetched} to fetch" if fetched else ""
        return f"{missing} missing{more}: follow the advice after each arrow, then run the preflight again."
    if fetched:
        again = [need.remedy.rpartition(FORCED)[2] for need in needs if FORCED in need.remedy]
        forced = f"{command} --forcerun {' '.join(again)} --" if again else command
        return f"{fetched} to fetch. All at once: {forced} fetch"
    return f"Nothing is missing: {command.removesuffix('--cores 1')}{cluster or '--cores all'}"


def preflight_record(run: str, needs: Sequence[Need]) -> dict:
    """The page as a dictionary for JSON."""
    rows = [{key: getattr(need, key) for key in ("section", "name", "state", "found", "remedy")} for need in needs]
    return {"run": run, "complete": not lacking(needs), "needs": rows}
