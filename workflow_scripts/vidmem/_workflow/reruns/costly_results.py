"""Samples and inversions take hours, so a run replaces them only on the user's order.

Special cases:
    * Other settings, other files of the model, and other prompts or training data all make a run stop before its first job.
      So does `--forcerun` of an earlier stage. The finished part of an interrupted job is protected, too.
    * The order is `--forcerun` with the rule or one of its files, or `--forceall`. If such a run is killed, the next start
      goes on without the order.
    * A dry run shows the jobs that would replace them. Snakemake skips the check with `--no-hooks`.
"""

from __future__ import annotations

import ast
import json
import os
from collections.abc import Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from ..._base.file_dates import LONG_AGO_S
from ..._base.job_recipes import digest_parameters
from ..._base.machine.system import as_typed
from ...errors import VidmemError
from ..estimate.dry_run import own_name
from ..run.context import Run
from ..snakemake_internals.directives import refusal
from ..snakemake_internals.plan import Job
from .finished import has_other_parameters, made_files
from .safeguards import names_of

COSTLY = {"generate_clips": "samples", "mitigate_clips": "mitigated samples", "invert_images": "inversions"}
"""Rule -> what it makes."""
_CAUSES = {
    "fetch_model": "the files of the model have changed",
    "fetch_weights": "the weights of the descriptor have changed",
    "list_prompts": "the prompts, or the real data that they come from, have changed",
    "list_shards": "the real data, or the way it is read, has changed",
    "fit_detectors": "the detector will be fitted again",
}
"""Rule that runs before a costly job -> why that job would run again."""
_BEGUN = "begun"
"""Key of the run's record: folder of a costly rule's outputs -> the recipe with which its jobs were last started."""


def check_costly_results(run: Run) -> None:
    """Stop a run that would replace stored samples or inversions without an order."""
    if run.invocation.forces_all:
        return
    due, forced = run.plan.due(), run.invocation.forced
    unasked = [job for job in _costly(due) if forced.isdisjoint({job.rule_name, *job.output})]
    begun = run.folder.record().get(_BEGUN, {})
    replacing = [job for job in unasked if _is_finished(run, job) or _loses_its_parts(run, job, begun)]
    if not replacing:
        return
    causes = {f"{_subject(job)}, because {_cause(run, job, due)}" for job in replacing}
    order = as_typed(["--forcerun", *sorted({*forced, *names_of(run.plan, replacing)})])
    hint = f"to keep them, {run.folder.other_name} and state all your options; to compute them again, add {order}"
    got = f"a plan that replaces {'; '.join(sorted(causes))}"
    error = VidmemError("that stored samples and inversions stay", got, run.audit.root, hint)
    raise refusal("This run would replace costly results. No result has been changed.", error)


def note_costly_jobs(run: Run) -> None:
    """Record the recipes of the costly jobs that are about to start. Snakemake records only those that have finished."""
    if started := {_folder_of(job).name: digest_parameters(job.params) for job in _costly(run.plan.due())}:
        run.folder.note({_BEGUN: run.folder.record().get(_BEGUN, {}) | started})


def _costly(jobs: set[Job]) -> list[Job]:
    return [job for job in jobs if own_name(job.rule_name) in COSTLY]


def _folder_of(job: Job) -> Path:
    return Path(job.output[0]).parent


def _is_finished(run: Run, job: Job) -> bool:
    """Whether a job has its results. An earlier start that was ordered to replace them has dated them back."""
    files = made_files(job)
    is_given_up = any(os.path.getmtime(path) == LONG_AGO_S for path in files)
    return len(files) == len(job.output) and not is_given_up and not run.plan.is_incomplete(job)


def _loses_its_parts(run: Run, job: Job, begun: Mapping[str, str]) -> bool:
    """Whether an interrupted job has left samples or checkpoints that it could not go on from."""
    folder, recipe = _folder_of(job), digest_parameters(job.params)
    if not any(folder.glob("parts/*.json")) and not any(folder.glob("*.checkpoint")):
        return False
    fetches = [one for one in run.plan.producers(job) if own_name(one.rule_name) == "fetch_model"]
    return begun.get(folder.name, recipe) != recipe or any(has_other_parameters(run, one) for one in fetches)


def _subject(job: Job) -> str:
    """What a job makes, such as 'the samples of lora'."""
    name = next(value for key, value in job.wildcards.items() if key not in ("run", "shard"))
    return f"the {COSTLY[own_name(job.rule_name)]} of {name}"


def _cause(run: Run, job: Job, due: set[Job]) -> str:
    if has_other_parameters(run, job):
        return ", ".join(_changes(run, job)) or "their settings, or the version of vidmem's method, have changed"
    earlier = {producer.rule_name for producer in run.plan.producers(job) if producer in due}
    if ordered := sorted(earlier.intersection(run.invocation.forced)):
        return f"they follow from {ordered[0]}, which you have forced"
    causes = {_CAUSES[name] for name in map(own_name, earlier) if name in _CAUSES}
    return " and ".join(sorted(causes)) or "a setting or an input has changed"


def _changes(run: Run, job: Job) -> Iterator[str]:
    """The changed keys of a job's model or inversion, such as 'steps was 3 and is 5', as far as Snakemake has recorded them."""
    recorded = []
    for text in run.plan.recorded_parameters(job.output[0]) or ():
        with suppress(ValueError, SyntaxError):
            recorded.append(ast.literal_eval(text))
    now: dict[str, Any] = next(value for value in job.params if isinstance(value, dict) and "pipeline" in value)
    before = next((value for value in recorded if isinstance(value, dict) and "pipeline" in value), now)
    for key in sorted(now.keys() | before.keys()):
        if now.get(key) != before.get(key):
            yield f"{key} was {json.dumps(before.get(key))} and is {json.dumps(now.get(key))}"
