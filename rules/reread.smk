"""Shards that are read again although their files have their sizes and dates: a file was replaced, or is read otherwise now."""

import contextlib
import functools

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


def _changes_of(job):
    """The last change to each folder that a job reads whole, as it was when this run was planned."""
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


def jobs_to_reread():
    """Finished jobs with a file that is read differently now. Each table is tried once with each reader."""
    tried, again, settled = read_object(_TRIED), [], []
    for job in _reading_jobs():
        table, changes = str(job.output.clips), _changes_of(job)
        if not os.path.exists(table) or tried.get(table) == [_state_of(table), *changes]:
            continue
        if has_other_parameters(job):
            continue
        with contextlib.suppress(VidmemError):  # the checks before the first job say what is wrong with a table or a list
            is_tried = _state_of(table) in tried.get(table, ())
            failures, suspects = ({}, {}) if is_tried else (reread.failures_of(table), reread.suspects_of(table))
            differs = reread.is_replaced(table) or (failures and reread.is_read_otherwise(failures, _files_of(job)))
            (again if differs or (suspects and reread.has_other_pixels(suspects, _files_of(job))) else settled).append(job)
    _note_tried(settled)
    if again:
        shards = f"{len(again)} shards are" if again[1:] else "1 shard is"
        invocation.warn(f"{shards} read again: files were replaced, or are read differently with today's decoder and vidmem.")
    return again


def _note_tried(jobs):
    """Remember that the failures in the tables of these jobs are those of today's reader."""
    tables = {str(job.output.clips): job for job in jobs if os.path.exists(job.output.clips)}
    if states := {table: [_state_of(table), *_changes_of(job)] for table, job in tables.items()}:
        from vidmem._base.store import save_json

        with contextlib.suppress(VidmemError):  # such as a folder that can only be read
            save_json(_TRIED, read_object(_TRIED) | states)


def note_read():
    """Remember the reader of the shards that this run has read."""
    if invocation.executor != "touch":
        _note_tried(job for job in _reading_jobs() if plan.has_run(job))
