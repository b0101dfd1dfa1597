"""Before the calibration: group the files of a corpus into training sources, and find the files that resemble each other."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

import numpy as np
import pandas as pd

from ..._base.clip_table import usable
from ..._base.identity import video_of
from ..._inputs.datasets.listing_calls import regularization_images
from ..._inputs.listing.source_names import SCENES, WHERE, File, Source, each_source
from ...errors import VidmemError
from ..search.references import OpenReferences, ReferenceShards
from ..search.scan_plan import scan_plan
from ..sources.naming import SortedFiles, stated_sources
from ..sources.relations import MIN_ALIKE_SCORE
from ..sources.table import Sources
from ..sources.versions import VersionFinder
from ..verify.candidates import keyframes_of, look_up
from .records import Corpus, Settings

MAX_KEPT_NEIGHBOURS = 64
"""Neighbours that are kept for an item. A scene with more files is still found, because chains of neighbours join it."""
MAX_SEARCHED_KEYFRAMES = 16
"""Keyframes of an item that are looked up, spread over its length. All keyframes of the others are searched."""
ITEMS_PER_NEIGHBOUR_SCAN = 1000
"""Items whose neighbours one scan of the corpus finds. Their descriptors are in memory together."""


def find_sources(corpus: Corpus, setting: str, datasets: Sequence[Mapping[str, Any]], settings: Settings) -> Sources:
    """The sources of a corpus; see named_sources for `setting` and `datasets`.

    The training items of the baseline get their versions and their neighbours. With SCENES all get their neighbours.

    Raises:
        VidmemError: see named_sources; or SCENES is asked for, and one scene holds too many files.
    """
    parts = corpus.clip_shards.each("clip_id", "source", "split", "status", "provenance")
    return sources_of((file for clips in parts for file in files_of(usable(clips))), corpus, setting, datasets, settings)


def sources_of(
    files: Iterable[File], corpus: Corpus, setting: str, datasets: Sequence[Mapping[str, Any]], settings: Settings
) -> Sources:
    """What find_sources gives, for a corpus that is not stored."""
    regularization = {name for dataset in datasets for name in regularization_images(dataset)}
    ordered = SortedFiles(files)
    stated = stated_sources(ordered, each_source(ordered, setting, datasets), regularization)
    if setting == SCENES:
        searched = list(stated.items.ids_of(stated.items.is_training))
    else:
        # A first pass has few negatives. Scenes need more items than that, and a scan of their keyframes costs little.
        count = max(settings.calibration.negatives, ITEMS_PER_NEIGHBOUR_SCAN if settings.first_pass else 0)
        searched = stated.real_items(count, settings.seed)
    finder = replace(corpus, sources=stated).versions
    neighbours: dict[str, str] = {}
    for names, references in stated.searches(searched, corpus.references["content"]):
        can_share_scan = scan_plan().is_large and setting != SCENES and not references.left_out
        neighbours |= _neighbours(names, finder.shortlist(names) if can_share_scan else references)
    if setting == SCENES:
        stated = stated_sources(ordered, _by_scenes(stated.with_neighbours(neighbours), searched).items(), regularization)
        finder = replace(corpus, sources=stated).versions
    return _with_held_out_versions(_with_training_versions(stated.with_neighbours(neighbours), finder, settings), corpus)


def _with_training_versions(sources: Sources, finder: VersionFinder, settings: Settings) -> Sources:
    """Join the versions of the baseline's training items. Each that turns out to repeat another makes room for a new one."""
    examined: set[str] = set()
    while new := sorted({*sources.real_items(settings.calibration.negatives, settings.seed)} - examined):
        sources = sources.with_versions(finder.groups_of(new))
        examined.update(new)
    return sources


def _with_held_out_versions(sources: Sources, corpus: Corpus) -> Sources:
    """Join the held-out items that are versions of each other. A version of a training item is a leak, and joins nothing."""
    held_out = list(sources.items.ids_of(sources.items.is_held_out))
    if not held_out:
        return sources
    among = OpenReferences(corpus.references["content"].features_of(held_out), held_out)
    return sources.with_versions(VersionFinder(among, corpus.footage, sources).groups_of(held_out))


def files_of(clips: pd.DataFrame) -> list[File]:
    """The items of a clip table, in the order of their ids."""
    files = []
    for clip in clips.sort_values("clip_id").itertuples():
        about = json.loads(clip.provenance)
        name = about.get("file") or video_of(clip.clip_id)
        files.append(File(clip.clip_id, name, clip.source, about.get("scene", ""), clip.split == "heldout"))
    return files


def _neighbours(names: Sequence[str], references: ReferenceShards) -> dict[str, str]:
    found: dict[str, str] = {}
    if not references.scale.is_sscd:  # only a score says that two items show one scene
        return found
    for first in range(0, len(names), ITEMS_PER_NEIGHBOUR_SCAN):
        stored = references.features_of(names[first : first + ITEMS_PER_NEIGHBOUR_SCAN])
        queries = {}
        for name in sorted(stored.spans):
            numbers, vectors = keyframes_of(stored, name)
            chosen = np.linspace(0, len(numbers) - 1, min(len(numbers), MAX_SEARCHED_KEYFRAMES)).round().astype(int)
            queries[name] = numbers[chosen], vectors[chosen]
        pairs = look_up(queries, references, MAX_KEPT_NEIGHBOURS)
        pairs = pairs[(pairs["score"] >= MIN_ALIKE_SCORE) & (pairs["query"] != pairs["reference"])]
        found |= pairs.groupby("query")["reference"].agg(" ".join).to_dict()
    return found


def _by_scenes(by_files: Sources, training: Sequence[str]) -> dict[str, Source]:
    """Training item -> its scene as a source, which is named after the scene's first file.

    Held-out items get no source. So they are compared with every scene, and test the assumption that a scene is one source.
    """
    videos = sorted(set(map(video_of, training)))
    if not by_files.can_be_scenes:
        example = max(videos, key=by_files.scene_size)
        got = f"one scene in {by_files.scene_size(example)} of {len(videos)} files, such as {by_files.of(example)!r}"
        hint = (
            "unseen data of that scene would count as memorized; "
            "state the sources by folders, a column or a pattern, or go back to --sources auto"
        )
        raise VidmemError("scenes that each hold at most a tenth of the training files", got, WHERE, hint)
    first_files = {by_files.scene_of(video): by_files.of(video) for video in sorted(videos, key=by_files.of, reverse=True)}
    return {name: Source(f"scene of {first_files[by_files.scene_of(name)]}", "their scenes") for name in training}
