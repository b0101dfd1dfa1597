"""Which jobs are finished: also those of an earlier release, and those whose results were copied here.

Snakemake knows a finished job by its recorded parameters, and by dates. An update may reword the parameters, and a copy loses
both. So a job is finished, too, if its files state today's parameters, or the same ones in the words of a release.
"""

from __future__ import annotations

import os
from collections.abc import Collection, Iterator
from functools import cache
from typing import Any

from ..._compat.parameters import earlier_parameters, with_valid_recipes
from ...errors import VidmemError
from ..run.context import Run
from ..run.rule_groups import READING
from ..snakemake_internals.plan import Job, Plan
from .records import RECORD_CHECKS

_HASHED = ("convert_model", "fetch_weights")
"""Rules whose files are checked by their hashes before they are used."""


def has_other_parameters(run: Run, job: Job) -> bool:
    """Whether the existing outputs of a job were made with parameters that give another result than today's."""
    is_copied = any(path.startswith(run.audit.root) for path in unrecorded_files(run.plan, job))
    if not is_copied and not run.plan.differs_from_record(job):
        return False
    return not outlives_source(run, job) and not holds(run, job)


def holds(run: Run, job: Job) -> bool:
    """Whether the files of a job are what it would make now, whatever its parameters are called in the records."""
    from ..._base.job_recipes import digest_parameters, stated_recipes

    if job.rule_name in RECORD_CHECKS:
        return RECORD_CHECKS[job.rule_name](run.audit, job)
    known = {path: run.plan.recorded_parameters(path) for path in made_files(job)}
    recorded = {frozenset(one) for one in known.values() if one}
    if recorded and not any(recorded == {frozenset(map(repr, told.values()))} for told in wordings(run, job, min(recorded))):
        return False
    copied = [path for path, one in known.items() if one is None]
    try:
        stated = set(stated_recipes(copied).values())
    except VidmemError:  # check_kept_results names the damage
        return True
    return not copied or job.rule_name in _HASHED or any(stated == {digest_parameters(told)} for told in wordings(run, job))


def outlives_source(run: Run, job: Job) -> bool:
    """Whether a job has read whole videos whose folder or list is gone now, and nothing else about it has changed."""
    if job.rule_name == "read_videos":
        sources = run.config["corpora"][job.wildcards.corpus]["sources"]
        paths = [source["path"] for source in sources if not source["repository"]]
    else:
        paths = [run.config["models"][job.wildcards.model]["path"]] if job.rule_name == "read_samples" else []
    if all(map(os.path.exists, paths)):
        return False
    stated = {repr(value) for name, value in job.params.items() if name not in ("listed", "files")}
    return all(os.path.exists(path) and stated <= set(run.plan.recorded_parameters(path) or ()) for path in job.output)


def made_files(job: Job) -> list[str]:
    """Outputs of a job that exist."""
    return [path for path in job.output if os.path.exists(path)]


def unrecorded_files(plan: Plan, job: Job) -> list[str]:
    """Outputs of a job that exist, but of which Snakemake has no record."""
    return [path for path in made_files(job) if plan.recorded_parameters(path) is None]


def wordings(run: Run, job: Job, recorded: Collection[str] = ()) -> Iterator[dict[str, Any]]:
    """Yield the parameters of a job by name, as they are stated today, then as an earlier release stated them.

    Args:
        recorded: what Snakemake recorded of the job, if it did. Only an earlier release recorded an earlier digest of the code.
    """
    stated = dict(job.params.items())
    yield stated
    yield from with_valid_recipes(job.rule_name, stated)
    if job.rule_name in READING and (released := _released_tar_shards(run, job.wildcards.corpus)):
        reworded = stated | {"listed": released[int(job.wildcards.shard)]}
        yield from (reworded, *with_valid_recipes(job.rule_name, reworded))
    earlier = earlier_parameters(job.rule_name, stated)
    if earlier is None or (recorded and "code" in earlier and repr(earlier["code"]) not in recorded):
        return
    try:
        digests = _former_digests(run, job)
    except VidmemError:  # the job says what is wrong with the files
        return
    yield earlier | digests


def _former_digests(run: Run, job: Job) -> dict[str, str]:
    """Digests of users' files in the parameters of a job, as they were when they covered less."""
    if job.rule_name == "read_generated":
        from ..._listing.samples.listing import digest_made

        return {"files": digest_made(job.wildcards.model, run.config["models"][job.wildcards.model], named=False)}
    if job.rule_name in ("read_corpus", "read_features"):
        return {"listed": _former_shards(run, job.wildcards.corpus)[int(job.wildcards.shard)]}
    return {}


@cache
def _released_tar_shards(run: Run, corpus: str) -> list[str]:
    """Digests of the shards of a corpus in tars, with its failed downloads listed as by 0.6.0; none for another corpus."""
    sources = run.config["corpora"][corpus]["sources"]
    if all(source["kind"] != "webdataset" for source in sources):
        return []
    from ..._datasets.formats.webdataset import AS_RELEASED
    from ..._listing.kept_listing import KeptListing

    sources = [source if source["repository"] else source | {AS_RELEASED: True} for source in sources]
    try:
        return KeptListing(f"{run.audit.root}/lists/{corpus}.released", sources, run.audit.shard_count(corpus)).digests()
    except VidmemError:  # the job says what is wrong with the files
        return []


@cache
def _former_shards(run: Run, corpus: str) -> list[str]:
    """Digests of the shards of a corpus, without the further endings that a listed file may have."""
    from ..._listing.corpus import digest_shards

    return digest_shards(run.config["corpora"][corpus]["sources"], run.audit.shard_count(corpus), endings=False)
