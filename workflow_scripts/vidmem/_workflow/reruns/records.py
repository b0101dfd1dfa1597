"""Outputs whose own content shows whether they still hold: the records of models and data sets, and the lists of shards."""

from __future__ import annotations

import shutil
from collections.abc import Callable, Iterable, Mapping
from functools import partial
from pathlib import Path
from typing import Any

from ..._base.json_objects import read_object
from ..._config.audit import Audit
from ..._config.model_locations import parts_of
from ..._models.saved_files import earlier_record
from ...errors import VidmemError
from ..snakemake_internals.plan import Job


def keep_model_records(due: Iterable[Job]) -> None:
    """Copy the records of models that are fetched again. The job needs them, and Snakemake removes them before it starts."""
    for record in (Path(job.output[0]) for job in due if job.rule_name == "fetch_model"):
        if record.is_file():
            shutil.copyfile(record, earlier_record(record))


def _same_model(audit: Audit, job: Job) -> bool:
    """Whether the record of a model has the places, the commits and the hashes of the files that are there now."""
    from ..._models.fingerprint import model_fingerprint, part_fingerprint

    record = read_object(Path(job.output[0]))
    model = audit.model(job.wildcards.model)
    parts = parts_of(model)
    recorded = record.get("components", {})
    return (
        parts.keys() == recorded.keys()
        and record.get("variant", model["variant"]) == model["variant"]  # only that of a repository states one
        and all(
            recorded[name].get("weight_name") == part["weight_name"] for name, part in parts.items() if "weight_name" in part
        )
        and _same_place(record, dict(job.params.items()), model_fingerprint)
        and all(_same_place(recorded[name], part, partial(part_fingerprint, place=part)) for name, part in parts.items())
    )


def _same_place(record: Mapping[str, Any], stated: Mapping[str, Any], fingerprint: Callable[[Path], Mapping[str, Any]]) -> bool:
    """Whether a record has the path and the commit that are stated, and the hashes of the files if they lie in a folder."""
    if record.get("path") != stated["path"] or (stated["revision"] or record.get("revision")) != record.get("revision"):
        return False
    if not Path(stated["path"]).exists():
        return True
    try:
        now = fingerprint(Path(stated["path"]))
    except VidmemError:  # the job says what is wrong with the files
        return False
    return now == record["files"]


def _same_source(audit: Audit, job: Job) -> bool:
    """Whether the record of a data set names the files and the commit that are stated now."""
    record = read_object(Path(job.output[0]))
    return {key: record.get(key) for key in job.params.source} == dict(job.params.source)


def _same_shards(audit: Audit, job: Job) -> bool:
    """Whether a list names the files that it would name now."""
    from ..._base.shards import load_shards

    try:
        return load_shards(job.output[0]) == {kind: list(job.input[kind]) for kind in job.params.kinds}
    except VidmemError:
        return False


RECORD_CHECKS = {"fetch_model": _same_model, "fetch_corpus": _same_source, "list_shards": _same_shards}
"""Rule -> whether the output of one of its jobs holds."""
