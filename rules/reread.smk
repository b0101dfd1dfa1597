"""Shards that are read again although their files have their sizes and dates: a file was replaced, or is read otherwise now."""

import contextlib
import functools
from collections import Counter
from itertools import islice

from vidmem._datasets.listing import LISTED_FILES
from vidmem._workflow import reread

# Clip table -> the reader with which its failures were last seen. It is only a cache: without it they are tried once more.
_TRIED = Path(".snakemake/readers", f"{audit.run}.json")


def _reading_jobs():
    """Jobs of a plan that read the user's footage."""
    return [job for job in plan.jobs() if job.rule_name in (*READING, *SAMPLE_READING)]


@functools.cache
def _reader():
    """Digest of the decoders and of our code that reads footage."""
    return hash_text(reread.decoder_state(), digest_of("read_corpus"))[:16]


def _state_of(table):
    """A clip table as it is now, with the reader of this run."""
    state = os.stat(table)
    return f"{_reader()} {state.st_size} {state.st_mtime_ns}"


def _has_many_files(job):
    """Whether a job reads a corpus whose files are too many to be asked for their dates, as in the digests of its shards."""
    return job.rule_name in READING and audit.size_of(job.wildcards.corpus).items > LISTED_FILES


def _changes_of(job):
    """The last change to each folder that a job reads whole, as it was when this run was planned."""
    if _has_many_files(job):
        return []
    named = job.wildcards
    sources = config["corpora"][named.corpus]["sources"] if job.rule_name in READING else [config["models"][named.model]]
    return [reread.last_change(one.get("path")) for one in sources if audit.whole and not one.get("repository")]


@functools.cache
def _sample_files(model):
    return reread.sample_files(model, config["models"][model])


@functools.cache
def _listing_of(corpus):
    from vidmem._datasets.kept_listing import KeptListing

    return KeptListing(f"{audit.root}/lists/{corpus}", config["corpora"][corpus]["sources"], audit.shard_count(corpus))


def _files_of(job):
    """Files that a job may read, each with what is read of it."""
    if job.rule_name in SAMPLE_READING:
        return _sample_files(job.wildcards.model)
    corpus = job.wildcards.corpus
    return reread.corpus_files(config["corpora"][corpus], _listing_of(corpus).items(int(job.wildcards.shard)))


def _is_read_differently(job, tried_in_vain):
    """Whether today's reader makes something else of a file of a finished job. `tried_in_vain` counts the files tried."""
    table = str(job.output.clips)
    failures = reread.failures_of(table)
    if _has_many_files(job):
        failures = reread.sample_failures(failures, tried_in_vain)
    if failures and reread.is_read_otherwise(failures, _files_of(job)):
        return True
    tried_in_vain.update(map(reread.cause_of_failure, failures.values()))
    suspects = reread.suspects_of(table)
    if _has_many_files(job):
        suspects = dict(islice(suspects.items(), reread.TRIED_SUSPECTS - tried_in_vain["suspects"]))
        tried_in_vain["suspects"] += len(suspects)
    return bool(suspects) and reread.has_other_pixels(suspects, _files_of(job))


def jobs_to_reread():
    """Finished jobs with a file that is read differently now. Each table is tried once with each reader."""
    tried, again, settled = read_object(_TRIED), [], []
    tried_in_vain = Counter()
    for job in _reading_jobs():
        table, changes = str(job.output.clips), _changes_of(job)
        if not os.path.exists(table) or tried.get(table) == [_state_of(table), *changes]:
            continue
        if has_other_parameters(job):
            continue
        with contextlib.suppress(VidmemError):  # the checks before the first job say what is wrong with a table or a list
            is_tried = _state_of(table) in tried.get(table, ()) or tried.get(table) == [_reader()]
            is_replaced = not _has_many_files(job) and reread.is_replaced(table)
            differs = is_replaced or (not is_tried and _is_read_differently(job, tried_in_vain))
            (again if differs else settled).append(job)
    _note_tried(settled)
    if again:
        shards = f"{len(again)} shards are" if again[1:] else "1 shard is"
        invocation.warn(f"{shards} read again: files were replaced, or are read differently with today's decoder and vidmem.")
    return again


def _note_tried(jobs):
    """Remember that the failures in the tables of these jobs are those of today's reader."""
    tables = {str(job.output.clips): job for job in jobs if os.path.exists(job.output.clips)}
    _save_tried({table: [_state_of(table), *_changes_of(job)] for table, job in tables.items()})


def _save_tried(states):
    if states:
        from vidmem._base.store import save_json

        with contextlib.suppress(VidmemError):  # such as a folder that can only be read
            save_json(_TRIED, read_object(_TRIED) | states)


def note_reader():
    """Remember the reader of the shards that a large corpus still lacks, so that the start after a kill opens none of them."""
    tables = (str(job.output.clips) for job in _reading_jobs() if _has_many_files(job))
    _save_tried({table: [_reader()] for table in tables if not os.path.exists(table)})


def note_read():
    """Remember the reader of the shards that this run has read."""
    if invocation.executor != "touch":
        _note_tried(job for job in _reading_jobs() if plan.has_run(job))
