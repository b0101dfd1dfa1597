"""Inputs that count by their content, not by their date: weights, and the captions of a shard that is read again.

Snakemake runs a job again if an input is newer, or will be made again. But weights of one hash give the same descriptors.
And a shard that is read again lists the same captions, so that its prompts and their samples stay.
The user's own files enter the parameters of jobs by their contents; see _base/file_contents.py.
"""

from __future__ import annotations

import contextlib
import math
import os
import time
from collections.abc import Collection, Iterable, Iterator
from pathlib import Path
from typing import Any, NamedTuple

from ..._base.file_contents import shared_contents
from ..._base.json_objects import read_object
from ..._config.audit import Audit
from ..._config.descriptors import weights_name
from ..._config.sharding import MINIATURE
from ..._run import paths
from ..._run.followed_files import followed_files
from ..._weights.choice import network_of
from ..._weights.pinned import weights_hash
from ..run.configuration import tell
from ..run.context import Run
from ..run.outcome import undrawn_figures
from ..run.rule_groups import READING, SAMPLE_READING
from ..snakemake_internals.directives import UNWRITABLE, refusing
from ..snakemake_internals.plan import Job
from .finished import has_other_parameters
from .records import keep_model_records
from .shards import FootageShards

Notes = dict[str, dict[str, Any]]
"""Path of an input -> `content`, a digest of it, and `since`, the time from which it has had that content."""
_TOLD_BYTES = 5e9
"""Size of new files from which hashing them takes long enough to be announced."""
_CAPTIONED = ("list_prompts", "list_negatives", *SAMPLE_READING)
"""Rules that take of a corpus only what its lists say.

The order of prompts also depends on which videos can be read. But a better decoder is no reason to generate all samples again.
"""


class Comparison(NamedTuple):
    """How the contents of inputs correct a plan.

    Attributes:
        unchanged_edges: pairs of a producer and a finished consumer that need not run again because of it.
        outdated_files: outputs to make again although Snakemake sees no change. Besides those of other contents, these are
            failed figures, and what `--follow` has written.
    """

    unchanged_edges: set[tuple[Job, Job]]
    outdated_files: set[str]


class InputContents:
    """Compares the inputs of a plan with what earlier starts noted of them, and keeps the new notes."""

    def __init__(self, run: Run) -> None:
        self._run = run
        self._shards = FootageShards(run)
        self._new: Notes = {}
        self._comparison: Comparison | None = None

    def compare(self) -> Comparison:
        """The comparison for the present plan. It is made once, when Snakemake's graph has all jobs."""
        if self._comparison is None:
            run = self._run
            edges, jobs = self._compare_inputs()
            outdated = {*undrawn_figures(run), *followed_files(Path(run.audit.root))}
            self._comparison = Comparison(edges, outdated | {path for job in jobs for path in job.output})
        return self._comparison

    def forget_comparison(self) -> None:
        """Prepare for a new plan. With --report-after-run, one process makes two."""
        self._comparison = None

    def note_planned(self) -> None:
        """Keep what this plan has learnt of its inputs, so that a killed run goes on in the same way."""
        _learn_files(self._run)
        self._shards.note_planned()
        keep_model_records(self._run.plan.due())
        self._save()

    def note_finished(self) -> None:
        """Keep what the jobs have decided: the reader of their shards."""
        self._shards.note_finished()

    def _known(self) -> Notes:
        """What earlier starts noted. A copy without dates has one date for all files, and nothing holds since a later one."""
        file = self._run.contents_file
        return {
            path: noted | {"since": min(noted["since"], os.path.getmtime(file))} for path, noted in read_object(file).items()
        }

    def _save(self) -> None:
        if self._new:
            from ..._base.store import save_json

            # A run has one file for the weights of each name, so the note on another origin's file goes.
            replaced = {path.partition("-")[0] for path in self._new if Path(path).parent == paths.WEIGHTS}
            kept = {path: noted for path, noted in self._known().items() if path.partition("-")[0] not in replaced}
            save_json(self._run.contents_file, kept | self._new)

    def _compare_inputs(self) -> tuple[set[tuple[Job, Job]], list[Job]]:
        """The edges of the plan that bring nothing new, and the finished jobs whose inputs have another content now."""
        if os.environ.get(MINIATURE):  # its shards are not the stored ones; their digests would replace the kept listing
            return set(), []
        known = self._known()
        weights = list(self._weight_edges(known))
        read_again = self._shards.to_read_again() if self._run.invocation.compares_parameters else []
        self._new |= _caption_notes(self._run, read_again, known)
        same_weights = [(fetch, job) for fetch, job, is_same in weights if is_same]
        other_weights = [job for _, job, is_same in weights if not is_same]
        return {*same_weights, *_same_captions(self._run, known | self._new)}, [*other_weights, *read_again]

    def _weight_edges(self, known: Notes) -> Iterator[tuple[Job, Job, bool]]:
        """Yield a job that fetches weights, a finished job that took them, and whether it had the weights of today."""
        run = self._run
        names = {run.weights_of(name): name for name in run.audit.all_weights}
        for fetch in [job for job in run.plan.jobs() if job.rule_name == "fetch_weights" and str(job.output[0]) in names]:
            path = str(fetch.output[0])
            if not (expected := network_of(run.config, names[path]).sha256):
                continue  # check_needs asks for a hash
            noted = known.get(path)
            never_had_others = noted and not noted["since"]
            stated = {} if never_had_others else _stated_hashes(run.audit, names[path])
            if not noted or not _same_hash(noted["content"], expected):
                since = time.time() if noted else _weights_since(path, expected, set(stated.values()))
                noted = self._new[path] = {"content": expected, "since": since}
            for job in run.plan.consumers(fetch):
                if (made := _made_at(job)) is None:
                    continue
                has_same_hash = all(_same_hash(stated.get(str(file), ""), expected) for file in job.output)
                yield fetch, job, made >= noted["since"] and has_same_hash


def _learn_files(run: Run) -> None:
    """Hash the user's files before a job reads them, so that a later start can tell whether their contents have changed."""
    from ..._base.job_recipes import digest_parameters

    if not run.folder.record():  # a start that only fetches weights has no folder
        return
    for job in run.plan.jobs():
        if job.rule_name in READING:
            digest_parameters(job.params)  # a new corpus has not been listed yet
    contents = shared_contents()
    if (size := sum(contents.new_files().values())) > _TOLD_BYTES:
        tell([f"Reading {size / 1e9:,.0f} GB of your files once, so that a later start knows whether they have changed."])
    with refusing(UNWRITABLE):
        contents.learn()


def _made_at(job: Job) -> float | None:
    """Date of the oldest output of a job, in seconds since 1970; None if it has none, or lacks one."""
    return min(map(os.path.getmtime, job.output)) if job.output and all(map(os.path.exists, job.output)) else None


def _same_hash(one: str, other: str) -> bool:
    """Whether two hashes agree as far as both are known."""
    return one.startswith(other) or other.startswith(one)


def _stated_hashes(audit: Audit, name: str) -> dict[str, str]:
    """Table of features of this run -> beginning of the hash that it states, for the tables of one kind of weights."""
    found = {}
    tables = [paths.FLOW_ROWS] if name in audit.flow_weights else [paths.DESCRIPTOR_ROWS, paths.REGION_ROWS]
    for table in (table for path in tables for table in path.find(audit.root)):
        from ..feature_origin import computed_by

        with contextlib.suppress(ValueError):  # an empty table states nothing, and check_kept_results names a damaged one
            network, *_, digest = computed_by(table).split()
            if name == (network.replace("-", "_") if name in audit.flow_weights else weights_name(network)):
                found[str(table)] = digest
    return found


def _weights_since(path: str, expected: str, stated: Collection[str]) -> float:
    """From when a run that has not noted its weights has had these; `stated` are the hashes in its tables."""
    if stated and all(_same_hash(one, expected) for one in stated):
        return 0.0
    if not os.path.exists(path):
        return time.time() if stated else 0.0
    if not weights_hash(Path(path)).startswith(expected):
        return time.time()
    return os.path.getmtime(path) if stated else 0.0


def _listed_between(run: Run, job: Job, known: Notes) -> tuple[float, float]:
    """From when until when prompts were made from what the clip table of a job lists now; seconds since 1970."""
    from ..._base.job_recipes import digest_parameters

    table = str(job.output.clips)
    if (noted := known.get(table)) and noted["content"] == digest_parameters(job.params):
        return noted["since"], noted["until"]
    stays = os.path.exists(table) and not has_other_parameters(run, job)
    return os.path.getmtime(table) if stays else math.inf, math.inf


def _caption_notes(run: Run, read_again: Iterable[Job], known: Notes) -> Notes:
    """Notes on the clip tables of a corpus that are about to be replaced by others with the same captions."""
    from ..._base.job_recipes import digest_parameters

    notes = {}
    for job in read_again:
        if job.rule_name in READING:
            since, _ = _listed_between(run, job, known)
            notes[str(job.output.clips)] = {"content": digest_parameters(job.params), "since": since, "until": time.time()}
    return notes


def _takes_only_captions(run: Run, job: Job) -> bool:
    """The negatives of a model that starts from a frame also depend on which held-out videos could be read."""
    takes_videos = job.rule_name == "list_negatives" and run.config["models"][job.wildcards.model]["first_frame"]
    return job.rule_name in _CAPTIONED and not takes_videos


def _same_captions(run: Run, known: Notes) -> Iterator[tuple[Job, Job]]:
    """Yield the edges from the lists of shards that are read again to the jobs that only took their captions."""
    plan = run.plan
    for listing in [job for job in plan.jobs() if job.rule_name == "list_shards" and job.wildcards.kind == "clips"]:
        readers = [job for job in plan.producers(listing) if job.rule_name in READING]
        if any(str(job.output.clips) in known for job in readers):
            since, until = zip(*(_listed_between(run, job, known) for job in readers))
            for job in plan.consumers(listing):
                if _takes_only_captions(run, job) and max(since) <= (_made_at(job) or -1) <= min(until):
                    yield listing, job
