"""Fill the folders of `vidmem split` from the duplicates of a corpus, and save its tables and its answer."""

from __future__ import annotations

import json
import posixpath
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pandas as pd

from ..._audit.keeping.tables import TRAINING, Tables
from ..._audit.pipeline.records import Corpus
from ..._base.folder_walk import walk_folder
from ..._base.levels import option_text
from ..._base.machine.system import as_typed, relative
from ..._base.store import save_csv, save_json, save_text
from ..._base.where import ConfigKey
from ..._config.descriptors import FULL_SIZE, ON_GPU
from ..._inputs.datasets.items.item import Item, readable
from ..._inputs.datasets.items.segments import SEGMENTS
from ..._inputs.listing.corpus import first_of
from ..._inputs.listing.examples.assembly import Examples, examples_of
from ..._inputs.listing.examples.set_files import is_footage
from ..._inputs.listing.folders.episode_lists import remove_episode_lists, save_episode_lists
from ..._inputs.listing.source_names import AUTO, SCENES, File, named_sources, setting_of
from ..._records.outputs.duplicates import FILE_SIDES
from ..._run import paths
from ...errors import VidmemError
from ..duplicates.answer import answer_of
from ..duplicates.files import corpus_name, listed_items, load_duplicates, training_datasets, whole_summary
from ..duplicates.set_summary import change_lines, recognized
from .answer import split_answer
from .choice import COLUMNS, split_table, with_repeats
from .folder import SplitFolder
from .side_names import HELD_OUT, LEFT_OUT, SIDES
from .sides import Sides
from .unusable import file_faults, unusable_items, unusable_records

BOTH_SIDES = "both"
"""The `side` in that table of a file that the training side and the held-out side both get."""
READING_KEYS = ("axes", "caption_extension", "caption_lines", "frame_rate", "levels", "sequences", "transparency")
"""Keys of a dataset that say how its files are read. The audit of a split must be given the same."""


def split_folder(config: Mapping[str, Any]) -> SplitFolder:
    """The folder that the section `split` names. Raises VidmemError if it may not be filled, or if nothing can be split."""
    sources = training_datasets(config)
    if "split" not in config:
        raise VidmemError("a folder for the split", "none", ConfigKey("split.out"), "vidmem split FOLDER --out FOLDER")
    if len(sources) != 1 or sources[0]["kind"] not in ("folder", "images", "list") or sources[0]["repository"]:
        got = ", ".join(source["kind"] for source in sources)
        raise VidmemError(
            "one folder or list to split", got, f"corpus {corpus_name(config)}", "vidmem split FOLDER --out FOLDER"
        )
    against = [Path(one["path"]) for one in config["corpora"][corpus_name(config)]["sources"] if one not in sources]
    return SplitFolder(Path(config["split"]["out"]), Path(sources[0]["path"]), against)


def save_split(root: Path, config: Mapping[str, Any], corpus: Corpus) -> pd.DataFrame:
    """Fill the folder of the split from the files of save_duplicates, and save its table and its answer beside these."""
    tables = load_duplicates(root)
    folder = split_folder(config)
    listed = listed_items(config)
    item_of = {name: item for name, (_, item) in listed.items()}
    (source,) = training_datasets(config)
    examples = examples_of(listed.values())[source["name"]]
    items = tables.items[tables.items["set"] == TRAINING]
    items = items.assign(first=[first_of(item_of[name]) for name in items["id"]])
    repeats = items[items["first"] != ""]
    items = items.drop(repeats.index)
    unusable = unusable_items(items, file_faults(examples.files))
    records = unusable_records(items, unusable, source["path"])
    keys = _record_keys(items, corpus)
    training = [item_of[name] for name in items["id"]]
    earlier = sides_of_whole_files(training, folder.sides) | _sides_of_converted(items, folder.sides)
    earlier |= _earlier_sides(items, keys, folder.sides)
    table = with_repeats(_chosen(config, tables._replace(items=items), examples, earlier, unusable), repeats)

    placed = {side: [item_of[name] for name in table.loc[table["side"] == side, "id"]] for side in SIDES}
    for side, of_side in placed.items():
        folder.sides |= {key: side for item in of_side for key in keys.get(item.clip_id, ())}
    sides = Sides(examples, placed, dict(zip(table["id"], table["reason"])))
    sides.fill(folder, config["split"].get("copy"))
    folder.note_new_items({side for side, of_side in placed.items() if any(item.clip_id not in earlier for item in of_side)})
    episodes = save_episode_lists(folder.out, Path(source["path"]), placed, sides.has_whole_set)
    if not episodes:
        folder.removed += remove_episode_lists(folder.out, SIDES)

    has_segments = examples.files.is_list and any(SEGMENTS in item.read_as for item in examples.files.listed)
    sets = {side: folder.out / side / (examples.files.subject if has_segments else "") for side in SIDES}
    trained = {item.episode for item in placed[TRAINING] if item.episode}
    holds_out = any(item.episode not in trained for item in placed[HELD_OUT])
    has_videos = items["seconds"].notna().any()
    command = audit_command(config, episodes.paths if episodes else sets, has_videos, holds_out)
    answer = split_answer(table, command, records, [*map(readable, folder.unchecked)]) | _changes(examples, sides, folder)
    *lines, last_line = answer["summary"]
    lines += change_lines(answer)
    if answer["n_links"]:
        lines += [f"Links into the source: {answer['n_links']:,}. To edit one edits its original. --copy makes them copies."]
    if episodes:
        answer["episodes"] = episodes.answer
        lines += episodes.lines
    duplicates = json.loads(paths.DUPLICATES.below(root, ending="json").read_text(encoding="utf-8"))
    answer["summary"] = [*_search_lines(duplicates, tables, examples, {*unusable, *repeats["id"]}), *lines, last_line]
    answer["duplicates"] = duplicates

    every_file = _file_table(examples, sides)
    for place in (root, folder.out):
        save_csv(paths.SPLIT.below(place, ending="csv"), table[COLUMNS])
        save_csv(paths.SPLIT_FILES.below(place), every_file)
    save_json(paths.SPLIT.below(root, ending="json"), answer)
    save_text(paths.SPLIT.below(root, ending="txt"), "\n".join(answer["summary"]) + "\n")
    return table


def _chosen(
    config: Mapping[str, Any], tables: Tables, examples: Examples, earlier: Mapping[str, str], unusable: Mapping[str, str]
) -> pd.DataFrame:
    """The split_table of some items of the first set, with the settings of a configuration."""
    setting = setting_of(config)
    counted = (examples.files.items[name] for name in tables.items["id"] if name in earlier or name not in unusable)
    files = [File(item.clip_id, item.name, item.source, item.scene) for item in counted]
    sources = {name: found.name for name, found in named_sources(files, setting, training_datasets(config)).items()}
    set_aside = {name: part.set_aside for name, part in examples.parts.items() if part.set_aside}
    asked = config["split"].get("scenes")
    scenes = asked is not False or setting == SCENES
    are_sources_final = setting != AUTO and not asked
    share, seed = config["split"]["held_out"], config["seed"]
    return split_table(tables, earlier, share, seed, scenes, sources, set_aside, unusable, are_sources_final)


def _search_lines(duplicates: dict[str, Any], tables: Tables, examples: Examples, uncounted: set[str]) -> list[str]:
    """The summary of duplicates.json, without the items that a split does not count, and without the lines on deleting."""
    items = tables.items[~tables.items["id"].isin(uncounted)]
    answer = duplicates | answer_of(tables._replace(items=items), duplicates["search"], duplicates)
    return whole_summary(answer | {"examples": recognized([examples], uncounted)}, items)


def _record_keys(items: pd.DataFrame, corpus: Corpus) -> dict[str, list[str]]:
    """Id -> the keys under which a split records the item's side: content and name, content alone, and name alone.

    They are tried in this order. So a renamed item keeps its side, and its name decides only if its content is new.
    """
    keys = {name: [f"name {file}"] for name, file in zip(items["id"], items["file"])}
    for name, video in corpus.footage(keys.keys()).items():
        (by_name,) = keys[name]
        by_content = f"content {video.fingerprint} {video.part}"
        keys[name] = [f"{by_content} {by_name}", by_content, by_name]  # two examples may have files of equal content
    return keys


def _earlier_sides(items: pd.DataFrame, keys: Mapping[str, list[str]], recorded: Mapping[str, str]) -> dict[str, str]:
    """Id -> side, for the items that an earlier split has placed.

    Each recorded key gives its side to one item. Any further file with the same content is a new duplicate.
    """
    kept = dict(zip(items["id"], items["keep"]))
    earlier = {}
    claimed: set[str] = set()

    def strength_of_claim(name: str) -> tuple[bool, bool, bool]:
        is_unchanged = keys[name][0] in recorded
        has_known_name = keys[name][-1] in recorded
        return is_unchanged, has_known_name, bool(kept[name])

    for name in sorted(keys, key=strength_of_claim, reverse=True):
        key = next((key for key in keys[name] if key in recorded), "")
        if key in claimed and kept[name]:  # equal files, such as blank controls, may share one recorded key
            key = keys[name][-1]
        if key in recorded and key not in claimed:
            earlier[name] = recorded[key]
            claimed.update([key, *keys[name][:-1]])
    return earlier


def _sides_of_converted(items: pd.DataFrame, recorded: Mapping[str, str]) -> dict[str, str]:
    """Id -> side, for the new files that have the name of a vanished one with another ending, as a.mkv after a.mp4."""
    named = {key.removeprefix("name "): side for key, side in recorded.items() if key.startswith("name ")}
    vanished = filter(is_footage, named.keys() - {*items["file"]})
    of_stems = {posixpath.splitext(file)[0]: named[file] for file in sorted(vanished)}
    stems = {name: posixpath.splitext(file)[0] for name, file in zip(items["id"], items["file"]) if file not in named}
    return {name: of_stems[stem] for name, stem in stems.items() if stem in of_stems}


def sides_of_whole_files(items: list[Item], recorded: Mapping[str, str]) -> dict[str, str]:
    """Id -> side, for the segments and episodes of the files that an earlier split has placed whole."""
    sides = {}
    for item in items:
        if SEGMENTS in item.read_as or item.end_s is not None:
            file = item.name.rpartition(" (")[0]
            side = recorded.get(f"name {file}")
            if side:
                sides[item.clip_id] = side
    return sides


def _changes(examples: Examples, sides: Sides, folder: SplitFolder) -> dict[str, Any]:
    """What split.json says of the filled folder."""
    gone = [f"{name}: its source is gone, so it stays and is no longer compared" for name in folder.orphans]
    lines = {
        "not_placed": [*sides.failed, *gone],
        "warnings": list(sides.warnings()),
        "removed": folder.removed,
        "links_replaced": sorted({*folder.unlinked} - {*folder.linked}),
        "edited": folder.edited,
    }
    left_out = sum(not place.sides for name, place in sides.destinations.items() if name not in examples.files.footage)
    counts = {"n_other_files_left_out": left_out, "n_links": len(folder.linked)}
    return counts | {key: [*map(readable, texts)] for key, texts in lines.items()}


def _file_table(examples: Examples, sides: Sides) -> pd.DataFrame:
    rows = []
    for name, destination in sorted(sides.destinations.items()):
        side = BOTH_SIDES if len(destination.sides) > 1 else min(destination.sides, default=LEFT_OUT)
        rows.append((readable(name), side, examples.example_of(name), destination.reason))
    return pd.DataFrame(rows, columns=FILE_SIDES.names)


def _holds_in(folder: Path, setting: str) -> bool:
    """Whether a value of --sources also works for one side of the split. The side may lack the table that it refers to."""
    dataset = {"name": TRAINING, "path": str(folder)}
    names = [relative(entry.path, folder) for entry in walk_folder(folder)]
    try:
        return bool(named_sources([File(name, name, TRAINING) for name in names], setting, [dataset]))
    except VidmemError:
        return False


def audit_command(config: Mapping[str, Any], sets: Mapping[str, Path], has_videos: bool, holds_out: bool) -> str:
    """The audit that reads a split as it was read here, and so finds its features in the cache."""
    (source,) = training_datasets(config)
    training = _from_working_folder(sets[TRAINING])
    words = ["vidmem", "audit", "--training", str(training)]
    if holds_out:
        words += ["--held-out", str(_from_working_folder(sets[HELD_OUT]))]
    words += ["--generated", "SAMPLES"]
    for key in READING_KEYS:
        if key in source:
            words += [f"--{key.replace('_', '-')}", option_text(source[key])]
    for pattern in source.get("include", ()):
        words += ["--include", pattern]
    setting = setting_of(config)
    if setting not in (AUTO, SCENES) and (training.is_file() or _holds_in(training, setting)):
        words += ["--sources", setting]

    overrides = []
    if not has_videos:
        overrides.append("coverage=whole")
    preset = config["descriptors"]["preset"]
    if not re.fullmatch(rf"(sscd|resnet)-{FULL_SIZE}({ON_GPU})?", preset):
        words += ["--descriptor", preset]
    if overrides:
        words += ["--config", *overrides]
    return as_typed(words)


def _from_working_folder(path: Path) -> Path:
    return path.relative_to(Path.cwd()) if path.is_relative_to(Path.cwd()) else path
