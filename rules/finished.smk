"""Which jobs are finished: also those of an earlier release, and those whose results were copied here.

Snakemake knows a finished job by the parameters that it recorded, and by dates. An update changes the one, a copy loses both. So a
job is finished, too, if its files state that they were made with the same parameters, or with these in the words of a release.
"""

import functools
import sys
import time

from vidmem._compat.conversions import read_object
from vidmem._compat.parameters import earlier_parameters, with_valid_recipe
from vidmem._workflow.snakemake_internals.patches.finished_jobs import record_finished_jobs

CORRECTED = "CHANGELOG.md says what was corrected since, and docs/how-to/upgrade.md how to make it again."


def wordings(job, recorded=()):
    """Yield the parameters of a job by name, as they are stated today, then as an earlier release stated them.

    Args:
        recorded: what Snakemake recorded of the job, if it did. Only an earlier release recorded an earlier digest of the code.
    """
    stated = dict(job.params.items())
    yield stated
    if former := with_valid_recipe(job.rule_name, stated):
        yield former
    earlier = earlier_parameters(job.rule_name, stated)
    if earlier is None or (recorded and "code" in earlier and repr(earlier["code"]) not in recorded):
        return
    try:
        digests = former_digests(job)
    except VidmemError:  # the job says what is wrong with the files
        return
    yield earlier | digests


def former_digests(job):
    """Digests of users' files in the parameters of a job, as they were when they covered less."""
    if job.rule_name == "read_generated":
        from vidmem._datasets.samples.listing import digest_made

        return {"files": digest_made(job.wildcards.model, config["models"][job.wildcards.model], named=False)}
    if job.rule_name in ("read_corpus", "read_features"):
        return {"listed": former_shards(job.wildcards.corpus)[int(job.wildcards.shard)]}
    return {}


@functools.cache
def former_shards(corpus):
    """Digests of the shards of a corpus, without the further endings that a listed file may have."""
    from vidmem._datasets.listing import digest_shards

    return digest_shards(config["corpora"][corpus]["sources"], audit.shard_count(corpus), endings=False)


def made_files(job):
    """Outputs of a job that exist."""
    return [path for path in job.output if os.path.exists(path)]


def _outlives_source(job):
    """Whether a job has read whole videos whose folder or list is gone now, and nothing else about it has changed."""
    if job.rule_name == "read_videos":
        paths = [source["path"] for source in config["corpora"][job.wildcards.corpus]["sources"] if not source["repository"]]
    else:
        paths = [config["models"][job.wildcards.model]["path"]] if job.rule_name == "read_samples" else []
    if all(map(os.path.exists, paths)):
        return False
    stated = {repr(value) for name, value in job.params.items() if name not in ("listed", "files")}
    return all(os.path.exists(path) and stated <= set(plan.recorded_parameters(path) or ()) for path in job.output)


def holds(job):
    """Whether the files of a job are what it would make now, whatever its parameters are called in the records."""
    from vidmem._base.job_recipes import digest_parameters, stated_recipes

    if job.rule_name in TELLING:
        return TELLING[job.rule_name](job)
    known = {path: plan.recorded_parameters(path) for path in made_files(job)}
    recorded = {frozenset(one) for one in known.values() if one}
    if recorded and not any(recorded == {frozenset(map(repr, told.values()))} for told in wordings(job, min(recorded))):
        return False
    copied = [path for path, one in known.items() if one is None]
    try:
        stated = set(stated_recipes(copied).values())
    except VidmemError:  # check_results names the damage
        return True
    return not copied or job.rule_name in HASHED or any(stated == {digest_parameters(told)} for told in wordings(job))


def same_model(job):
    """Whether the record of a model has the places, the commits and the hashes of the files that are there now."""
    from vidmem._config.model_locations import parts_of
    from vidmem._models.fingerprint import model_fingerprint, part_fingerprint

    record = read_object(Path(job.output[0]))
    parts, recorded = parts_of(audit.model(job.wildcards.model)), record.get("components", {})
    places = [(record, dict(job.params.items()), model_fingerprint)]
    places += [(recorded.get(name, {}), part, functools.partial(part_fingerprint, place=part)) for name, part in parts.items()]
    stated = all(recorded.get(name, {}).get(key) == part[key] for name, part in parts.items() if (key := "weight_name") in part)
    return parts.keys() == recorded.keys() and stated and all(same_place(*place) for place in places)


def same_place(record, stated, fingerprint):
    """Whether a record has the path and the commit that are stated, and the hashes of the files if they lie in a folder."""
    if record.get("path") != stated["path"] or (stated["revision"] or record.get("revision")) != record.get("revision"):
        return False
    try:
        if not Path(stated["path"]).is_dir():
            return True
        now = fingerprint(Path(stated["path"]))
        # An earlier release also recorded what its training left beside the parts of a model.
        parts = {name.partition("/")[0] for name in now}
        return now == {name: known for name, known in record["files"].items() if name.partition("/")[0] in parts}
    except VidmemError:  # the job says what is wrong with the files
        return False


def same_source(job):
    """Whether the record of a data set names the files and the commit that are stated now."""
    record = read_object(Path(job.output[0]))
    return {key: record.get(key) for key in job.params.source} == dict(job.params.source)


def lists_shards(job):
    """Whether a list names the files that it would name now."""
    from vidmem._base.shards import load_shards

    try:
        return load_shards(job.output[0]) == {kind: list(job.input[kind]) for kind in job.params.kinds}
    except VidmemError:
        return False


# Rules whose files say themselves whether they hold.
TELLING = {"fetch_model": same_model, "fetch_corpus": same_source, "list_shards": lists_shards}
HASHED = ("convert_model", "fetch_weights")  # their files are checked by their hashes before they are used


def _unrecorded_files(job):
    """Outputs of a job that exist, but of which Snakemake has no record."""
    return [path for path in made_files(job) if plan.recorded_parameters(path) is None]


def has_other_parameters(job):
    """Whether the existing outputs of a job were made with parameters that give another result than today's."""
    is_copied = any(path.startswith(audit.root) for path in _unrecorded_files(job))
    if not is_copied and not plan.differs_from_record(job):
        return False
    return not _outlives_source(job) and not holds(job)


def check_results():
    """Check before the first job for results of another recipe, and correct dates that a wrong clock gave.

    Outputs that will be made again are dated back. Lists of shards that will be made again are deleted: after a kill, a list
    could name a file that is gone, and Snakemake sees the list only.
    """
    from vidmem._base import job_recipes, file_dates

    now, due = time.time(), plan.due()
    kept = [job for job in plan.jobs() if job not in due and not _outlives_source(job)]
    expected = {path: (job.rule_name, map(job_recipes.digest_parameters, wordings(job))) for job in kept for path in job.output}
    try:
        job_recipes.check_recipes(expected, called_as("all"))
    except VidmemError as error:
        raise WorkflowError(f"The results of an earlier run do not hold.\n{error}") from None
    record_finished(kept)
    for path in file_dates.redate([Path(audit.root), Path("results/weights")], now):
        print(f"Its date lay in the future, is now: {path}", file=sys.stderr)
    file_dates.outdate(path for job in due for path in job.output)
    for job in due:
        if job.rule_name == "list_shards":
            Path(job.output[0]).unlink(missing_ok=True)
    keep_recipes()


def keep_recipes():
    """Write the recipes of the planned jobs to a file, because the process of a job on a cluster cannot compute all of them."""
    from vidmem._base import job_recipes
    from vidmem._base.store import save_json

    if not invocation.is_local:
        due = plan.due()
        planned = {str(job.log[0]): job_recipes.digest_parameters(job.params) for job in due if job.log}
        save_json(Path(audit.root) / "logs" / job_recipes.PLAN, planned)


def record_finished(kept):
    """Record jobs that are taken over with their parameters of today, so that Snakemake sees when these change."""
    others = [job for job in kept if made_files(job) and (_unrecorded_files(job) or plan.differs_from_record(job))]
    taken = [job for job in others if holds(job)]  # not those that were due, but not asked for
    patches.apply(record_finished_jobs, taken)
    if any(path.startswith(audit.root) for job in taken for path in job.output):
        print(f"Results of {len(taken)} finished jobs are taken over. {CORRECTED}", file=sys.stderr)
