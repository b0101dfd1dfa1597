"""Bring a model to this machine."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ..._base.json_objects import read_object
from ..._base.store import save_json
from ..._config.model_locations import hub_repository, parts_of
from ..._run import paths
from ..._run.opened import OpenRun
from ..saved_files import earlier_record


def fetch_model(run: OpenRun, model: str) -> None:
    """Make sure that a model is on this machine, and record the hash of each of its files."""
    # The parts of the model are no parameter of the rule, because its digest of the files names them, too.
    keys = run.audit.model(model)
    destination = run.path(paths.MODEL_RECORD, model=model)
    save_model_record(keys["path"], keys.get("revision"), parts_of(keys), destination, keys["variant"])


def save_model_record(
    path: str, revision: str | None, parts: dict[str, Any], destination: Path, variant: str | None = None
) -> None:
    """Download what is missing of a model, and save the record of its files; see record_of_files."""
    from ..download import record_of_files

    earlier = read_object(earlier_record(destination))
    record = record_of_files(path, revision, parts, variant, earlier)
    if hub_repository(path):
        record["variant"] = variant
    save_json(destination, record)
    earlier_record(destination).unlink(missing_ok=True)
