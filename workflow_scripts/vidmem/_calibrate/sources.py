"""The training sources of a corpus, and which of its files resemble each other. See docs/reference/methods/sources.md.

A model saw all takes of a source. So a real item stands for an unseen one only if it is compared with the other sources.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Sequence
from functools import cached_property

import numpy as np
import pandas as pd
import scipy

from .._base.identity import video_of
from .._search.references import ReferenceShards

TYPES = {
    "clip_id": "str",
    "is_training": "bool",
    "training_source": "str",
    "found_by": "str",  # in words; '' for a file that counts as a source because none is known
    "neighbours": "str",  # ids of the training items that resemble it, separated by blanks
}
"""Columns of the table of sources, which has a row for each usable item of a corpus."""
MAX_SCENE_SHARE = 0.1
"""A scene with a larger share of the training files is a domain, such as one robot's table, and not one source."""
LARGE_SOURCE = 32
"""Files of a source that could take half of the matches that a search keeps."""
MAX_SEARCHES = 16
"""Most further scans of a corpus that leave out large sources."""


class Sources:
    """A table of TYPES. Without one, each video is a source, and nothing is known of their likeness."""

    def __init__(self, table: pd.DataFrame | None = None) -> None:
        self.table = pd.DataFrame(columns=[*TYPES]).astype(TYPES) if table is None else table
        self.training = self.table[self.table["is_training"]]
        self._names = dict(zip(self.table["clip_id"], self.table["training_source"]))

    def of(self, clip_id: str) -> str:
        """The name of an item's source."""
        return self._names.get(clip_id) or video_of(clip_id)

    def are_takes(self, one: str, other: str) -> bool:
        """Whether two items are different files of one source."""
        return self.of(one) == self.of(other) and video_of(one) != video_of(other)

    def without_takes(self, pairs: pd.DataFrame) -> pd.DataFrame:
        """The pairs of real items, with the columns query and reference, that are not two takes of one source."""
        return pairs[~np.fromiter(map(self.are_takes, pairs["query"], pairs["reference"]), bool, len(pairs))]

    def searches(self, names: Sequence[str], references: ReferenceShards) -> Iterator[tuple[list[str], ReferenceShards]]:
        """Real items in groups, each with the references among which it is searched. The first group may be empty.

        A search keeps a few matches, which the takes of a large source would fill. Such a source is left out of the scan.
        If there are more than MAX_SEARCHES of them, several are left out together, as in a cross-validation.
        """
        grouped = self.training[self.training["found_by"] != ""]
        sizes = Counter(grouped["training_source"])
        yield [name for name in names if sizes[self.of(name)] <= LARGE_SOURCE], references
        # The folds do not depend on `names`, so that every sharding gives the same scores.
        large = sorted(source for source, size in sizes.items() if size > LARGE_SOURCE)
        for number in range(MAX_SEARCHES):
            fold = set(large[number::MAX_SEARCHES])
            if asked := [name for name in names if self.of(name) in fold]:
                left_out = set(grouped.loc[grouped["training_source"].isin(fold), "clip_id"])
                yield asked, _Without(references, left_out)

    @cached_property
    def _links(self) -> list[tuple[str, str]]:
        rows = self.training[self.training["neighbours"] != ""]
        return [(name, other) for name, others in zip(rows["clip_id"], rows["neighbours"]) for other in others.split()]

    @cached_property
    def _similar_sources(self) -> dict[str, set[str]]:
        found = defaultdict[str, set[str]](set)
        for one, other in self._links:
            found[self.of(one)].add(self.of(other))
            found[self.of(other)].add(self.of(one))
        return {source: others - {source} for source, others in found.items()}

    def similar_to(self, source: str) -> set[str]:
        """The other training sources that have a neighbour of one of a source's files."""
        return self._similar_sources.get(source, set())

    @cached_property
    def scenes(self) -> pd.Series:
        """Training video -> number of its scene. Files show one scene if a chain of neighbours joins them."""
        videos = pd.Index(sorted({*map(video_of, self.training["clip_id"])}))
        ends = [videos.get_indexer([video_of(link[side]) for link in self._links]) for side in (0, 1)]
        graph = scipy.sparse.coo_matrix((np.ones(len(self._links)), ends), shape=(len(videos), len(videos)))
        return pd.Series(scipy.sparse.csgraph.connected_components(graph, directed=False)[1], videos)

    @cached_property
    def scene_sizes(self) -> pd.Series:
        """Training video -> number of the training videos that show its scene, itself among them."""
        return self.scenes.map(self.scenes.value_counts())

    @property
    def can_be_scenes(self) -> bool:
        """Whether every scene is small enough to be taken for one source."""
        return bool((self.scene_sizes <= max(1, MAX_SCENE_SHARE * len(self.scenes))).all())


class _Without(ReferenceShards):
    """The shards of a corpus, of which some items are no references."""

    def __init__(self, references: ReferenceShards, left_out: Collection[str]) -> None:
        super().__init__(*zip(*references.files))
        self._left_out = left_out

    def names(self, number: int) -> list[str]:
        return [name for name in super().names(number) if name not in self._left_out]
