"""Shards to read again although their digests stay: a file is decoded otherwise now, or one without a hash was replaced."""

from __future__ import annotations

import contextlib
import os
from collections import Counter
from collections.abc import Iterable
from functools import cache, cached_property, partial
from pathlib import Path

from ..._base.identity import hash_text
from ..._base.json_objects import read_object
from ..._inputs.listing.corpus import LISTED_FILES
from ...errors import VidmemError
from .. import reread
from ..run.context import Run
from ..run.rule_groups import FOOTAGE_READING, READING, SAMPLE_READING
from ..run.user_files import listing_of
from ..snakemake_internals.plan import Job
from .finished import has_other_parameters


class FootageShards:
    """The shards of a run's footage, and the reader with which the failures of each were last seen.

    A reader is a digest of the decoders and of our code. Its record is only a cache: without it, failures are tried once more.
    """

    def __init__(self, run: Run) -> None:
        self._run = run
        self._record = Path(".snakemake/readers", f"{run.audit.run}.json")
        self._listing_of = cache(partial(listing_of, run))
        self._sample_files = cache(lambda model: reread.sample_files(model, run.config["models"][model]))

    def to_read_again(self) -> list[Job]:
        """Finished jobs with a file that is read differently now. Each table is tried once with each reader."""
        tried = read_object(self._record)
        again: list[Job] = []
        settled: list[Job] = []
        tried_in_vain = Counter[str]()
        for job in self._jobs():
            table = str(job.output.clips)
            changes = self._changes_of(job)
            if not os.path.exists(table) or tried.get(table) == [self._state_of(table), *changes]:
                continue
            if has_other_parameters(self._run, job):
                continue
            with contextlib.suppress(VidmemError):  # the checks before the first job say what is wrong with a table or a list
                is_tried = self._state_of(table) in tried.get(table, ()) or tried.get(table) == [self._reader]
                is_replaced = not self._has_many_files(job) and reread.is_replaced(table)
                differs = is_replaced or (not is_tried and self._is_read_differently(job, tried_in_vain))
                (again if differs else settled).append(job)
        self._note_tried(settled)
        if again:
            shards = f"{len(again)} shards are" if again[1:] else "1 shard is"
            reason = "files were replaced, or are read differently with today's decoder and vidmem"
            self._run.invocation.warn(f"{shards} read again: {reason}.")
        return again

    def note_planned(self) -> None:
        """Remember the reader of the shards that a large corpus still lacks, so that the start after a kill opens none."""
        tables = (str(job.output.clips) for job in self._jobs() if self._has_many_files(job))
        self._save({table: [self._reader] for table in tables if not os.path.exists(table)})

    def note_finished(self) -> None:
        """Remember the reader of the shards that this run has read."""
        if self._run.invocation.executor != "touch":
            self._note_tried(filter(self._run.plan.has_run, self._jobs()))

    @cached_property
    def _reader(self) -> str:
        return hash_text(reread.decoder_state(), self._run.digest_of("read_corpus"))[:16]

    def _jobs(self) -> list[Job]:
        return [job for job in self._run.plan.jobs() if job.rule_name in FOOTAGE_READING]

    def _state_of(self, table: str) -> str:
        """A clip table as it is now, with the reader of this run."""
        state = os.stat(table)
        return f"{self._reader} {state.st_size} {state.st_mtime_ns}"

    def _has_many_files(self, job: Job) -> bool:
        """Whether a job reads a corpus whose files are too many to be asked for their dates."""
        return job.rule_name in READING and self._run.audit.size_of(job.wildcards.corpus).items > LISTED_FILES

    def _changes_of(self, job: Job) -> list[int]:
        """The last change to each folder that a job reads whole, as it was when this run was planned."""
        if not self._run.audit.whole or self._has_many_files(job):
            return []
        config = self._run.config
        named = job.wildcards
        sources = config["corpora"][named.corpus]["sources"] if job.rule_name in READING else [config["models"][named.model]]
        return [reread.last_change(source.get("path")) for source in sources if not source.get("repository")]

    def _files_of(self, job: Job) -> Iterable[tuple[reread.Item, reread.Wanted]]:
        """Files that a job may read, each with what is read of it."""
        if job.rule_name in SAMPLE_READING:
            return self._sample_files(job.wildcards.model)
        corpus = job.wildcards.corpus
        return reread.corpus_files(
            self._run.config["corpora"][corpus], self._listing_of(corpus).items(int(job.wildcards.shard))
        )

    def _is_read_differently(self, job: Job, tried_in_vain: Counter[str]) -> bool:
        """Whether today's reader makes something else of a file of a finished job. `tried_in_vain` counts the files tried."""
        table = str(job.output.clips)
        failures = reread.failures_of(table)
        if self._has_many_files(job):
            failures = reread.sample_failures(failures, tried_in_vain)
        if failures and reread.is_read_otherwise(failures, self._files_of(job)):
            return True
        tried_in_vain.update(map(reread.cause_of_failure, failures.values()))
        return False

    def _note_tried(self, jobs: Iterable[Job]) -> None:
        """Remember that the failures in the tables of these jobs are those of today's reader."""
        tables = {str(job.output.clips): job for job in jobs if os.path.exists(job.output.clips)}
        self._save({table: [self._state_of(table), *self._changes_of(job)] for table, job in tables.items()})

    def _save(self, states: dict[str, list[str | int]]) -> None:
        if states:
            from ..._base.store import save_json

            with contextlib.suppress(VidmemError):  # such as a folder that can only be read
                save_json(self._record, read_object(self._record) | states)
