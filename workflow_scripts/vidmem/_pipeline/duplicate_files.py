"""From the pairs of a corpus to the files of `vidmem duplicates`, and to the folders of `vidmem split`."""

from __future__ import annotations

import json
import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pandas as pd

from ..analysis._decisions import decided_pairs
from ..analysis._duplicates import TRAINING, Tables, answer_of, duplicate_tables, examples
from ..analysis._split import HELD_OUT, LEFT_OUT, SIDES, split_answer, split_table
from ..analysis._text import on_one_line
from ..base._fetching.pinned import weights_in
from ..base._system import as_typed, relative
from ..base.store import load_csv, load_tables, save_csv, save_json, save_text, write_atomic
from ..corpus._examples import parts_of
from ..corpus._source_names import AUTO, SCENES, File, named_sources, setting_of
from ..corpus._split_folder import SplitFolder, loose_files
from ..corpus.files import walk_folder
from ..corpus.item import Item
from ..corpus.listing import list_corpus
from ..errors import VidmemError
from .records import Corpus

NAMES = Tables("duplicates.csv", "pairs.csv", "captions.csv")
NUMBERS = ("seconds", "score", "start_s", "end_s", "other_start_s", "other_end_s")
OTHERS = {"keep": bool, "leak": bool, "repeats": int, "items": int}
"""Columns of those files that are neither text nor NUMBERS."""


def corpus_name(config: Mapping[str, Any]) -> str:
    """The corpus that is searched for duplicates: the one that the key `duplicates` names, or else that of the first model."""
    return config.get("duplicates") or next(iter(config["models"].values()))["corpus"]


def save_duplicates(root: Path, config: Mapping[str, Any], corpus: Corpus, found: pd.DataFrame, search: str) -> Tables:
    """Save the tables, the list to keep, and the answer as JSON and as text; see duplicate_tables and answer_of."""
    clips = load_tables([clips for clips, *_ in corpus.references["content"].files])
    listed = _listed(config)
    decided = decided_pairs(config["labels"]["file"], clips, clips)
    tables = duplicate_tables(clips, found, corpus.footage, decided, parts_of(listed.values()))
    for name, table in zip(NAMES, tables):
        save_csv(root / name, table)
    lines = list[str]()
    for name in tables.items.query("keep and set == @TRAINING")["id"]:
        source, item = listed[name]
        folder = Path(source["path"]) if os.path.isdir(source["path"]) else Path(source["path"]).parent
        lines += [relative(file, folder) for file in loose_files(item)] or [item.name]
    # A line break in a name would let the list name another file.
    text = "".join(f"{json.dumps(line) if {*line} & {chr(10), chr(13)} else line}\n" for line in dict.fromkeys(lines))
    write_atomic(root / "keep.txt", lambda file: file.write(os.fsencode(text)))
    answer = answer_of(tables, search) | {"weights": weights_in([corpus.references["content"].provenance])}
    save_json(root / "duplicates.json", answer)
    save_text(root / "duplicates.txt", "\n".join(answer["summary"]) + "\n")
    return tables


def load_duplicates(root: Path) -> Tables:
    """The tables of save_duplicates."""

    def load(name: str) -> pd.DataFrame:
        table = load_csv(root / name, dtype=str)
        for column in table.columns.intersection([*NUMBERS, *OTHERS]):
            table[column] = table[column] == "True" if OTHERS.get(column) is bool else pd.to_numeric(table[column])
        return table

    return Tables(*map(load, NAMES))


def _listed(config: Mapping[str, Any]) -> dict[str, tuple[dict, Item]]:
    sources = config["corpora"][corpus_name(config)]["sources"]
    return {item.clip_id: (source, item) for source, item in reversed(list_corpus(sources))}


def _training_sources(config: Mapping[str, Any]) -> list[dict[str, Any]]:
    return [source for source in config["corpora"][corpus_name(config)]["sources"] if source["split"] != "heldout"]


def split_folder(config: Mapping[str, Any]) -> SplitFolder:
    """The folder that the section `split` names. Raises VidmemError if it may not be filled, or if nothing can be split."""
    sources = _training_sources(config)
    if "split" not in config:
        raise VidmemError("a folder for the split", "none", "config key split.out", "vidmem split FOLDER --out FOLDER")
    if len(sources) != 1 or sources[0]["kind"] not in ("folder", "images", "list") or sources[0]["repository"]:
        got = ", ".join(source["kind"] for source in sources)
        raise VidmemError(
            "one folder or list to split", got, f"corpus {corpus_name(config)}", "vidmem split FOLDER --out FOLDER"
        )
    against = [Path(one["path"]) for one in config["corpora"][corpus_name(config)]["sources"] if one not in sources]
    return SplitFolder(Path(config["split"]["out"]), Path(sources[0]["path"]), against)


def save_split(root: Path, config: Mapping[str, Any], corpus: Corpus) -> pd.DataFrame:
    """Fill the folder of the split from the files of save_duplicates, and save its table and its answer beside these."""
    tables, folder, listed, asked = load_duplicates(root), split_folder(config), _listed(config), config["split"]
    items = tables.items[tables.items["set"] == TRAINING]
    # An item keeps its side under another name. Its name counts only if its content is new.
    keys = {name: f"name {file}" for name, file in zip(items["id"], items["file"])}
    known = folder.sides
    contents = {name: f"content {video.fingerprint} {video.part}" for name, video in corpus.footage(keys.keys()).items()}
    earlier, unclaimed = dict[str, str](), {*known}
    for name in sorted(items.sort_values("keep", ascending=False)["id"], key=lambda name: keys[name] not in known):
        key = contents[name] if contents.get(name) in known else keys[name]
        earlier |= {name: known[key]} if key in unclaimed else {}
        unclaimed.discard(key)  # a further file with that content is a new duplicate
    setting = setting_of(config)
    files = [File(name, item.name, item.source, item.scene) for name in items["id"] for item in [listed[name][1]]]
    sources = {name: source.name for name, source in named_sources(files, setting, _training_sources(config)).items()}
    table = split_table(tables, earlier, asked["held_out"], config["seed"], asked["scenes"] or setting == SCENES, sources)
    placed = table[table["side"] != LEFT_OUT]
    for name, side in zip(placed["id"], placed["side"]):
        known |= dict.fromkeys(filter(None, (keys[name], contents.get(name))), side)
    sides = {side: [listed[name][1] for name in placed.loc[placed["side"] == side, "id"]] for side in SIDES}
    failed = folder.fill(sides, [listed[name][1] for name in tables.items["id"]], asked["copy"])
    answer = split_answer(table, _audit_command(config, folder.out, items["seconds"].notna().any(), bool(sides[HELD_OUT])))
    answer["not_placed"] = failed
    answer["summary"][1:1] = ["NOT PLACED, or no longer compared:", *examples([*map(on_one_line, failed)])] if failed else []
    duplicates = json.loads((root / "duplicates.json").read_text(encoding="utf-8"))
    answer = answer | {"summary": [*duplicates["summary"], *answer["summary"]], "duplicates": duplicates}
    for place in (root, folder.out):
        save_csv(place / "split.csv", table.drop(columns="id"))
    save_json(root / "split.json", answer)
    save_text(root / "split.txt", "\n".join(answer["summary"]) + "\n")
    return table


def _holds_in(folder: Path, setting: str) -> bool:
    """Whether a setting of sources still finds any in a side of the split, which may lack the table with their column."""
    dataset = {"name": TRAINING, "path": str(folder)}
    names = [relative(entry.path, folder) for entry in walk_folder(folder)]
    try:
        return bool(named_sources([File(name, name, TRAINING) for name in names], setting, [dataset]))
    except VidmemError:
        return False


def _audit_command(config: Mapping[str, Any], out: Path, has_videos: bool, holds_out: bool) -> str:
    """The audit that reads a split as it was read here, and so finds its features in the cache."""
    (source,) = _training_sources(config)
    out = out.relative_to(Path.cwd()) if out.is_relative_to(Path.cwd()) else out
    held_out = ["--held-out", str(out / HELD_OUT)] * holds_out
    words = ["vidmem", "audit", "--training", str(out / TRAINING), *held_out, "--generated", "SAMPLES"]
    for key in sorted(
        source.keys() & {"sequences", "frame_rate", "transparency", "levels", "caption_lines", "caption_extension"}
    ):
        words += [
            f"--{key.replace('_', '-')}",
            ",".join(map(str, value)) if isinstance(value := source[key], list) else str(value),
        ]
    if (setting := setting_of(config)) not in (AUTO, SCENES) and _holds_in(out / TRAINING, setting):
        words += ["--sources", setting]
    preset = config["descriptors"]["preset"]
    settings = [*["coverage=whole"] * (not has_videos), *[f"descriptors={{preset: {preset}}}"] * (preset[:8] != "sscd-288")]
    return as_typed([*words, *["--config"] * bool(settings), *settings])
