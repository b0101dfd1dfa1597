"""The training sources of a corpus, and which of its files resemble each other. See docs/reference/methods/sources.md.

A model saw all takes of a source. So a real item stands for an unseen one only if it is compared with the other sources.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from functools import cached_property

import numpy as np
import pandas as pd
import scipy

from .._base.identity import video_of
from .._search.references import ReferenceShards
from .scenes import is_duplicate

TYPES = {
    "clip_id": "str",
    "is_training": "bool",
    "training_source": "str",
    "found_by": "str",  # in words; '' for a file that counts as a source because none is known
    "neighbours": "str",  # ids of the training items that resemble it, separated by blanks
    "is_regularization": "bool",  # the base model has often generated such an image, so it stands for no real data
}
"""Columns of the table of sources, which has a row for each usable item of a corpus."""
MAX_SCENE_SHARE = 0.1
"""A scene with a larger share of the training files is a domain, such as one robot's table, and not one source."""
MIN_DUPLICATED_SHARE = 1 / 3
"""A source duplicates another if this share of its files do. A recap or a stock shot stays below it."""
HELD_OUT_DUPLICATE = "held-out duplicate"
"""Role of a row of the verifier's table that pairs two held-out items which are duplicates."""
LARGE_SOURCE = 32
"""Files of a source that could take half of the matches that a search keeps."""
MAX_SEARCHES = 16
"""Most further scans of a corpus that leave out large sources."""


class Sources:
    """A table of TYPES. Without one, each video is a source, and nothing is known of their likeness.

    Attributes:
        training: its rows on training items, without the regularization images.
        regularization: the ids of those.
        twins: source -> the sources that duplicate it, or that it duplicates; see `with_duplicates`.
        distinct: the items of which the verifier has found no duplicate. In a large corpus, it has tested few.
    """

    def __init__(self, table: pd.DataFrame | None = None) -> None:
        self.table = pd.DataFrame(columns=[*TYPES]).astype(TYPES) if table is None else table
        if "is_regularization" not in self.table:  # 0.4.0 knew none
            self.table = self.table.assign(is_regularization=False)
        self.training = self.table[self.table["is_training"] & ~self.table["is_regularization"]]
        self.regularization = set(self.table.loc[self.table["is_regularization"], "clip_id"])
        self.twins: dict[str, set[str]] = {}
        self.distinct: set[str] = set()
        self._names = dict(zip(self.table["clip_id"], self.table["training_source"]))

    def of(self, clip_id: str) -> str:
        """The name of an item's source."""
        return self._names.get(clip_id) or video_of(clip_id)

    def are_takes(self, one: str, other: str) -> bool:
        """Whether two items are different files of one source."""
        return self.of(one) == self.of(other) and video_of(one) != video_of(other)

    def without_takes(self, pairs: pd.DataFrame) -> pd.DataFrame:
        """The pairs, with the columns query and reference, without two takes of one source."""
        return pairs[~np.fromiter(map(self.are_takes, pairs["query"], pairs["reference"]), bool, len(pairs))]

    def without_regularization(self, clips: pd.DataFrame) -> pd.DataFrame:
        """The rows of a clip table that may enter the baseline."""
        return clips[~clips["clip_id"].isin(self.regularization)]

    def with_twins(self, clip_id: str) -> set[str]:
        """The source of an item, and those with the same footage."""
        return {self.of(clip_id), *self.twins.get(self.of(clip_id), ())}

    def with_duplicates(self, tests: pd.DataFrame | None) -> Sources:
        """The sources once the verifier has tested the real items, which is how their duplicates become known.

        Sources that duplicate each other become one, under the first of their names. Where only one side duplicates the
        other, the two stay twins. Otherwise a compilation would join all the clips that it was cut from.
        """
        if tests is None or tests.empty:
            return self
        links = self._duplicating(tests)
        groups = _components(sorted({name for link in links for name in link}), links, "strong")
        first_names = groups.index.to_series().groupby(groups).transform("min").to_dict()
        names = self.table["training_source"]
        joined = Sources(self.table.assign(training_source=names.map(lambda name: first_names.get(name, name))))
        joined.distinct = set(tests["query"]) - set(tests.loc[is_duplicate(tests), "query"])
        for one, other in links:
            joined.twins.setdefault(first_names[one], set()).add(first_names[other])
            joined.twins.setdefault(first_names[other], set()).add(first_names[one])
        return joined

    def _duplicating(self, tests: pd.DataFrame) -> list[tuple[str, str]]:
        """The pairs of sources in which many files of the first duplicate the second."""
        duplicated = set()
        for test in tests[is_duplicate(tests) | (tests.get("role") == HELD_OUT_DUPLICATE)].itertuples():
            for duplicate in (test.reference, *test.duplicates.split()):
                duplicated.add((test.query, self.of(duplicate)))
        n_duplicated = Counter((self.of(item), other) for item, other in duplicated)
        n_files = Counter(self.table["training_source"])
        return [pair for pair, count in n_duplicated.items() if count >= MIN_DUPLICATED_SHARE * n_files[pair[0]]]

    def searches(self, names: Sequence[str], references: ReferenceShards) -> Iterator[tuple[list[str], ReferenceShards]]:
        """Real items in groups, each with the references among which it is searched. The first group may be empty.

        A search keeps a few matches, which the takes of a large source would fill. Such a source is left out of the scan.
        If there are more than MAX_SEARCHES of them, several are left out together, as in a cross-validation.
        Regularization images are always left out.
        """
        grouped = self.training[self.training["found_by"] != ""]
        sizes = Counter(grouped["training_source"])
        yield [name for name in names if sizes[self.of(name)] <= LARGE_SOURCE], references.without(self.regularization)
        # The folds do not depend on `names`, so that every sharding gives the same scores.
        large = sorted(source for source, size in sizes.items() if size > LARGE_SOURCE)
        for number in range(MAX_SEARCHES):
            fold = set(large[number::MAX_SEARCHES])
            if asked := [name for name in names if self.of(name) in fold]:
                left_out = set(grouped.loc[grouped["training_source"].isin(fold), "clip_id"])
                yield asked, references.without(left_out | self.regularization)

    @cached_property
    def scenes(self) -> pd.Series:
        """Training video -> number of its scene. Files show one scene if a chain of neighbours joins them."""
        neighbours = zip(self.training["clip_id"], self.training["neighbours"])
        links = [(video_of(name), video_of(other)) for name, others in neighbours for other in others.split()]
        return _components(sorted({*map(video_of, self.training["clip_id"])}), links, "weak")

    @cached_property
    def scene_sizes(self) -> pd.Series:
        """Training video -> number of the training videos that show its scene, itself among them."""
        return self.scenes.map(self.scenes.value_counts())

    @property
    def can_be_scenes(self) -> bool:
        """Whether every scene is small enough to be taken for one source."""
        return bool((self.scene_sizes <= max(1, MAX_SCENE_SHARE * len(self.scenes))).all())


def _components(names: Sequence[str], links: Sequence[tuple[str, str]], connection: str) -> pd.Series:
    """Name -> number of its connected component. `connection` is 'weak', or 'strong' if links must lead both ways."""
    index = pd.Index(names)
    ends = [index.get_indexer([link[side] for link in links]) for side in (0, 1)]
    graph = scipy.sparse.coo_matrix((np.ones(len(links)), ends), shape=(len(index), len(index)))
    return pd.Series(scipy.sparse.csgraph.connected_components(graph, connection=connection)[1], index)
