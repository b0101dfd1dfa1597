"""The configuration of `vidmem duplicates` and `vidmem split`: the training side of an audit of folders, without a model."""

from __future__ import annotations

import argparse
import math
import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..._base.text import on_one_line
from ..._config.schema import Config
from ..._config.strict_yaml import read_strictly
from ..._run import paths
from ..._run.door import NAME_OPTION, RunFolder
from ..._tools.split.folder import SplitFolder
from ...errors import VidmemError
from ..datasets.items.item import is_unread
from ..listing.corpus import list_source
from .first_pass import first_pass_by_size, with_chosen_first_pass
from .folder_audit import (
    FEW_FILES,
    completed_config,
    has_results,
    labels_section,
    name_of,
    reading_keys,
    seen_from,
    stated_reading,
    training_sources,
    with_source_keys,
)
from .folder_options import HELD_OUT
from .given_paths import file_around, is_dataset, no_set_error
from .given_sets import GivenSet, real_set
from .kept_options import OF_SPLIT, kept_values, name_kept
from .user_edits import edits_of, save_configuration, set_values

FILES_PER_SHARD, MAX_SHARDS = 2000, 1024
MAX_EXACT_FILES = 20_000
"""Files up to which an exact scan costs less than a few percent of their descriptors."""
_STATED_ONLY = ("scenes", "copy")
"""Keys of a split that last only if the user has stated them. A stored false may be a former default."""


def settings_of_sides(run: str, sides: Mapping[str, dict[str, Any]]) -> dict[str, Any]:
    """The configuration for the keys of the side 'training', and perhaps of 'held-out', whose leaks are sought.

    Raises:
        VidmemError: a side is not there, or has no image or video.
    """
    settings = {key: value for key, value in with_source_keys(run, sides, {}).items() if key in ("run", "preset", "corpora")}
    settings |= {"coverage": "whole", "duplicates": "training"}
    counts, items = [], []
    for source in completed_config(settings)["corpora"]["training"]["sources"]:
        found = list_source(source)
        listed = [item for item in found if not item.problem]
        items += listed
        counts.append(len(listed))
        if not counts[-1]:
            unread = (on_one_line(f"{item.name} is {item.problem}", 400) for item in found if is_unread(item.problem))
            hint = next(unread, "docs/reference/folders.md says what is read")
            raise VidmemError("videos or images", "none", source["path"], hint)
    settings["shards"] = 1 if sum(counts) <= FEW_FILES else min(MAX_SHARDS, 2 + sum(counts) // FILES_PER_SHARD)
    if counts[0] > MAX_EXACT_FILES:
        lists = 2 ** round(math.log2(2 * math.sqrt(counts[0])))
        settings["search"] = {"method": "index", "index": f"IVF{lists},PQ128x4", "parameters": f"nprobe={lists // 8}"}
    return settings | first_pass_by_size(items)


def _sets_of(given: argparse.Namespace) -> dict[str, GivenSet]:
    """The sets that a command names, by their sides. Raises VidmemError if one is not there."""
    named = {name: Path(one) for name, one in (("training", given.subject), ("held-out", given.against)) if one}
    sets = {name: real_set(str(path)) if file_around(path) else GivenSet(path) for name, path in named.items()}
    for one in sets.values():
        if not is_dataset(one.path):
            raise no_set_error(one.path, "a folder, an archive or a list of videos or images")
    return sets


def run_of_sets(given: argparse.Namespace) -> RunFolder:
    """The run of `vidmem duplicates` or `vidmem split`. Raises VidmemError if a set is not there; see also RunFolder."""
    sets = _sets_of(given).values()
    name = given.name or "-".join([*(one.name or one.path.resolve().name for one in sets), "duplicates"])
    return RunFolder(paths.RESULTS / name_of(name), [path for one in sets for path in one.paths])


def write_settings(given: argparse.Namespace, run: RunFolder) -> Path:
    """Write the configuration of a command to duplicates.yaml in the folder of run_of_sets, and return that file.

    Raises:
        VidmemError: the results of this name are of other folders.
    """
    sets = _sets_of(given)
    folders = {name: one.path for name, one in sets.items()}
    file = paths.DUPLICATE_SETTINGS.below(run.root)
    stored = (read_strictly(file) or {}) if file.is_file() else {}
    former = {source["name"]: source for source in stored.get("corpora", {}).get("training", {}).get("sources", ())}
    locations = {side: seen_from(file.parent, str(folder)) for side, folder in folders.items()}
    is_of_others = stored and locations != {side: keys["path"] for side, keys in former.items()}
    if paths.AUDIT_SETTINGS.below(run.root).exists() or (is_of_others and has_results(file.parent)):
        raise VidmemError("a new name for other folders", "other results", str(file.parent), NAME_OPTION)
    reading = {side: stated_reading(given, side) for side in ("training", "held-out")}
    reading["held-out"]["levels"] = given.against_levels or given.levels
    settings = settings_of_sides(
        file.parent.name, {side: reading_keys(one, reading[side], former.get(side, {})) for side, one in sets.items()}
    )
    for source in settings["corpora"]["training"]["sources"]:
        source["path"] = locations[source["name"]]
    settings |= {"shards": stored.get("shards", settings["shards"]), "gpus": "all"}  # other shards would read all again
    settings |= labels_section(given, stored, file) | training_sources(given, stored)
    settings = with_chosen_first_pass(settings, getattr(given, "first_pass", None), stored)
    if given.command == "split":
        SplitFolder(given.out, folders["training"], [*folders.values()][1:])  # refuses a folder that is not ours
        settings |= _split_keys(given, stored, file)
    else:  # for the next split
        settings |= {key: stored[key] for key in ("seed", "split") if key in stored}
    stated = [("split", key) for key in _STATED_ONLY if getattr(given, key, None) is not None]
    save_configuration(run, file, settings, stated)
    return file


def _split_keys(given: argparse.Namespace, stored: Config, file: Path) -> Config:
    """The keys `seed` and `split`. An option that is left out keeps its stored value, unless the split goes elsewhere."""
    out = os.path.abspath(given.out)
    keys: Config = {"seed": given.seed or 0, "split": {"out": out, "held_out": given.share or HELD_OUT}}
    if os.path.abspath(file.parent / stored.get("split", {}).get("out", "")) == out:
        name_kept(kept := kept_values(OF_SPLIT, given, stored, keys), file)
        set_values(keys, kept | {key: value for key, value in edits_of(file).items() if key[-1] in _STATED_ONLY})
    keys["split"] |= {key: value for key in _STATED_ONLY if (value := getattr(given, key)) is not None}
    return keys
