"""The sharding of a stored run: its record, or where that does not tell, what its files show."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from .._base.identity import shard_of, video_of
from .._base.json_objects import read_object
from .._base.machine.faults import suppress_file_faults
from .._config.schema import Config
from ..errors import VidmemError
from . import paths

MAX_SHARDS = 4096
"""As in the schema."""
ENOUGH_IDS = 32
"""So many ids fit a multiple of their true number of shards with a probability of about 2**-32."""
_REPEATED = re.compile(r"-repeat\d+$")


def folder_of(config: Mapping[str, Any]) -> Path:
    """The folder of the run that a configuration names."""
    return paths.RESULTS / str(config.get("run"))


def has_stored_work(root: Path) -> bool:
    """Whether a run has frames, features or inversions, which hold only for the settings that it began with."""
    return any(any(root.glob((folder / "*/*").pattern)) for folder in (paths.DATA, paths.INVERSIONS))


def record_file(config: Mapping[str, Any]) -> Path:
    """The file that keeps the sharding of a run, and the number of GPUs and the defaults with which it began."""
    return paths.SHARDING.below(folder_of(config))


def read_record(config: Mapping[str, Any]) -> Config:
    """The keys of that file; {} for a new run."""
    return read_object(record_file(config))


def update_record(config: Mapping[str, Any], keys: Config) -> None:
    """Set some keys of the record. It is written only if that changes it."""
    from .._base.store import save_json  # it loads NumPy, which a plan does without

    record = read_record(config)
    if record | keys != record:
        save_json(record_file(config), record | keys)


def keep_loading(config: Mapping[str, Any], models: Mapping[str, Config]) -> None:
    """Record with which keys some models generate. Their configuration cannot tell that later, as a dry run may rewrite it."""
    keys = ("dtype", "vae", "batch", "size", "frames")
    begun = {name: {key: model[key] for key in keys if key in model} for name, model in models.items()}
    if begun:
        update_record(config, {"generated": read_record(config).get("generated", {}) | begun})


def shards_of_files(folders: Sequence[Path], column: str, usual: int) -> int | None:
    """The number of shards with which some sets were written; None if no shard is finished.

    A finished set has a list of its shards. For an unfinished one, the ids in a shard tell the number, because their hashes
    all leave the same remainder.

    Args:
        column: the column of the clip tables whose hash chooses the shard.
        usual: the answer if the ids are too few to rule it out.
    """
    lists = [file for folder in folders for file in folder.glob(paths.SHARD_LIST(kind="*").file_name)]
    if lists and (listed := read_object(max(lists, key=_modified)).get("clips")):
        return len(listed)
    tables = [file for folder in folders for file in folder.glob(paths.CLIP_TABLE(shard="[0-9]*").file_name)]
    if not tables:
        return None
    possible = list(range(1, MAX_SHARDS + 1))
    seen = set[str]()
    for table in sorted(tables, key=_modified, reverse=True):
        shard = int(table.name.partition(".")[0])
        ids = _first_ids(table, column)
        fitting = [count for count in possible if count > shard and all(shard_of(one, count) == shard for one in ids)]
        if not fitting:  # a still earlier sharding has left this file
            break
        possible = fitting
        seen.update(ids)
        if len(seen) >= ENOUGH_IDS:
            return possible[-1]
    return usual if usual in possible or not seen else possible[-1]


def _modified(file: Path) -> int:
    return file.stat().st_mtime_ns


def _first_ids(table: Path, column: str) -> list[str]:
    """Up to ENOUGH_IDS different ids of a clip table; none if it is damaged, which the checks of the results report."""
    from .._base.store import load_table

    with suppress_file_faults(VidmemError, KeyError):
        ids = (video_of(one) for one in load_table(table)[column] if not _REPEATED.search(one))
        return list(dict.fromkeys(ids))[:ENOUGH_IDS]
    return []
