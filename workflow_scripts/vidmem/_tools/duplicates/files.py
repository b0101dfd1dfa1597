"""Save and load the files of `vidmem duplicates`."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pandas as pd

from ..._audit.decide.review import Decided, decided_pairs
from ..._audit.keeping.file_judge import FileJudge
from ..._audit.keeping.pair_judge import PairJudge, damaged_videos
from ..._audit.keeping.tables import Tables, duplicate_tables
from ..._audit.pipeline.records import Corpus, Settings
from ..._audit.pipeline.search import videos_of
from ..._base.clip_table import is_usable
from ..._base.reasons import Code, is_mainly
from ..._base.store import load_csv, load_tables, save_csv, save_json, save_text
from ..._base.text import some
from ..._config.descriptor_words import descriptor_note, descriptor_of, is_sscd
from ..._config.first_pass import stored_preset
from ..._inputs.datasets.items.item import Item
from ..._inputs.datasets.items.roles import SIDE_FILES
from ..._inputs.datasets.recording import Recording
from ..._inputs.listing.corpus import list_corpus
from ..._inputs.listing.examples.assembly import examples_of, parts_of
from ..._run import paths
from ..._weights.pinned import weights_in
from .answer import answer_of, deletion_lines
from .changes import changes_of
from .kept_files import save_kept_files
from .lossless import lossless_items
from .set_summary import example_lines, possible_pairs, recognized

TABLE_FILES = Tables(paths.DUPLICATES(ending="csv").name, paths.DUPLICATE_PAIRS.name, paths.DUPLICATE_CAPTIONS.name)
NUMBER_COLUMNS = ("seconds", "score", "start_s", "end_s", "other_start_s", "other_end_s", "repeats", "items")
BOOLEAN_COLUMNS = ("keep", "leak", "lossless")
SMALL_SCAN_NOTE = (
    "A first pass at a small size chose which files were compared. It can miss a copy that fills only a part of the frame, "
    "which was not measured here; --no-first-pass turns it off."
)


def corpus_name(config: Mapping[str, Any]) -> str:
    """The corpus that is searched for duplicates: the one that the key `duplicates` names, or else that of the first model."""
    return config.get("duplicates") or next(iter(config["models"].values()))["corpus"]


def save_duplicates(root: Path, config: Mapping[str, Any], corpus: Corpus, found: pd.DataFrame, search: str) -> Tables:
    """Save the tables, the lists of files, and the answer as JSON and as text; see duplicate_tables and answer_of."""
    clips = load_tables([clips for clips, *_ in corpus.references["content"].files])
    listed = listed_items(config)
    decided = decided_pairs(config["labels"]["file"], clips, clips)
    sets = examples_of(listed.values())
    judge = _judge(corpus, clips, listed, tuple(config["corpora"][corpus_name(config)]["size"]))
    found = judge.completed(found, set(clips.loc[clips["split"] == "heldout", "clip_id"]))
    parts = parts_of(listed.values(), sets)

    def tables_with(decisions: Decided) -> Tables:
        chosen = duplicate_tables(clips, found, judge, decisions, parts)
        is_lossless = chosen.items["id"].isin(lossless_items(chosen, sets, judge.is_exact_copy))
        return chosen._replace(items=chosen.items.assign(lossless=is_lossless))

    tables = tables_with(decided)
    undecided = tables_with({}) if decided else tables
    for name, table in zip(TABLE_FILES, tables):
        save_csv(root / name, table)
    cleaned = [sets[source["name"]] for source in training_datasets(config) if source["name"] in sets]
    answer = answer_of(tables, search, changes_of(undecided, tables))
    answer["weights"] = weights_in([corpus.references["content"].provenance])
    if not is_sscd(descriptor := descriptor_of(config)):
        answer["descriptor"] = descriptor
    answer |= save_kept_files(root, tables.items, listed, cleaned)
    answer["examples"] = recognized(cleaned)
    if stored_preset(config) != config["descriptors"]["preset"]:
        answer["first_pass"] = {"descriptors": stored_preset(config)}
    answer["summary"] = [*whole_summary(answer, tables.items), *deletion_lines(tables.items)]
    save_json(paths.DUPLICATES.below(root, ending="json"), answer)
    save_text(paths.DUPLICATES.below(root, ending="txt"), "\n".join(answer["summary"]) + "\n")
    return tables


def _judge(corpus: Corpus, clips: pd.DataFrame, listed: Mapping[str, tuple[dict, Item]], size: tuple[int, int]) -> FileJudge:
    """What compares any two items of a corpus, also those that could not be decoded."""
    settings = Settings(size=size)
    by_pixels = PairJudge(lambda name: videos_of(corpus, {name}, settings)[name], damaged_videos(clips))
    names = clips.loc[~is_usable(clips) & ~is_mainly(clips, Code.REPEATED_ROW, *SIDE_FILES), "clip_id"]
    unread = {
        item.clip_id: Recording(*item.place, item.kind, 0.0, size, start_s=item.start_s, crop=item.crop, end_s=item.end_s)
        for item in (listed[name][1] for name in names if name in listed)
    }
    return FileJudge(by_pixels, clips, unread)


def whole_summary(answer: Mapping[str, Any], items: pd.DataFrame) -> list[str]:
    """The summary of answer_of, with the lines for the keys that save_duplicates adds."""
    notes = [descriptor_note(answer["descriptor"])] if "descriptor" in answer else []
    if "first_pass" in answer:
        notes.append(SMALL_SCAN_NOTE)
    if count := answer.get("n_rows_to_drop"):
        where = f"The indices to keep are in {paths.KEPT_ROWS.name}, beside keep.txt."
        notes.append(f"Inside arrays or TIFF stacks: {some(count, 'item')} to drop. {where}")
    return [*answer["summary"], *example_lines(answer["examples"]), *possible_pairs(items), *notes]


def load_duplicates(root: Path) -> Tables:
    """The tables of save_duplicates."""

    def load(name: str) -> pd.DataFrame:
        table = load_csv(root / name, dtype=str)
        for column in table.columns:
            if column in NUMBER_COLUMNS:
                table[column] = pd.to_numeric(table[column])
            elif column in BOOLEAN_COLUMNS:
                table[column] = table[column] == "True"
        return table

    return Tables(*map(load, TABLE_FILES))


def listed_items(config: Mapping[str, Any]) -> dict[str, tuple[dict, Item]]:
    """Clip id -> the configured source that lists the item, and the item."""
    sources = config["corpora"][corpus_name(config)]["sources"]
    return {item.clip_id: (source, item) for source, item in list_corpus(sources)}


def training_datasets(config: Mapping[str, Any]) -> list[dict[str, Any]]:
    """The configured sources of the set to clean, without those of the other set."""
    return [source for source in config["corpora"][corpus_name(config)]["sources"] if source["split"] != "heldout"]
