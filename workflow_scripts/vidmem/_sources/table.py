"""The training sources of a corpus, and which of its files resemble each other. See docs/reference/methods/sources.md.

A model saw all takes of a source. So a real item stands for an unseen one only if it is compared with the other sources.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property
from itertools import permutations
from typing import NamedTuple

import numpy as np
import pandas as pd

from .._base.clip_table import choose_negatives
from .._base.groups import first_names
from .._base.identity import video_of
from .._base.seeding import seed_of
from .._search.references import ReferenceShards

TYPES = {
    "clip_id": "str",
    "is_training": "bool",
    "training_source": "str",
    "found_by": "str",  # in words; '' for a file that counts as a source because none is known
    "neighbours": "str",  # ids of the training items that resemble it, separated by blanks
    "is_regularization": "bool",  # the base model has often generated such an image, so it stands for no real data
    "stated_source": "str",  # its source before versions were joined
    "version_of": "str",  # id of the first item of its group of versions; '' if these were not sought
    "is_untested": "bool",  # see Versions
    "overlaps": "str",  # for the first item of a group: the ids of its overlaps
}
"""Columns of the table of sources, which has a row for each usable item of a corpus."""
DEFAULTS = {"neighbours": "", "is_regularization": False, "version_of": "", "is_untested": False, "overlaps": ""}
"""The values of the columns that a table may lack, as those of releases do."""
VERSION_COLUMNS = ["versions", "untested_versions", "overlaps"]
"""The columns of the verifier's table that hold the fields of Versions."""
MAX_SCENE_SHARE = 0.1
"""A scene with a larger share of the training files is a domain, such as one robot's table, and not one source."""
MIN_DUPLICATED_SHARE = 1 / 2
"""Two sources are one if more than this share of the files of each are versions. A recap or a stock shot stays below it."""
LARGE_SOURCE = 32
"""Files of a source that could take half of the matches that a search keeps."""
MAX_SEARCHES = 16
"""Most further scans of a corpus that leave out large sources."""


class Versions(NamedTuple):
    """The items that show one picture or shot, as sorted clip ids.

    Attributes:
        tested: those whose pixels confirm it.
        untested: in a large group, the further ones. They are as close to it as a confirmed version is.
        overlaps: the items that share only a part of it. They are other sources, but no rivals.
    """

    tested: tuple[str, ...]
    untested: tuple[str, ...] = ()
    overlaps: tuple[str, ...] = ()

    @property
    def members(self) -> set[str]:
        """The tested and the untested versions."""
        return {*self.tested, *self.untested}

    @property
    def with_overlaps(self) -> set[str]:
        """All items with some of its footage."""
        return {*self.members, *self.overlaps}

    @property
    def n_files(self) -> int:
        """How often it is known to be in training. The windows of one video count once."""
        return len(set(map(video_of, self.tested)))


def versions_in(tests: pd.DataFrame) -> Iterator[Versions]:
    """The groups that the verifier's table names."""
    for row in tests.loc[tests["versions"] != "", VERSION_COLUMNS].drop_duplicates().itertuples(index=False):
        yield Versions(*(tuple(names.split()) for names in row))


class Sources:
    """A table of TYPES. Without one, each video is a source, and nothing is known of their likeness.

    Attributes:
        training: its rows on training items, without the regularization images.
        regularization: the ids of those.
    """

    def __init__(self, table: pd.DataFrame | None = None) -> None:
        self.table = pd.DataFrame(columns=[*TYPES]).astype(TYPES) if table is None else table
        defaults = DEFAULTS | {"stated_source": self.table["training_source"]}
        self.table = self.table.assign(**{name: value for name, value in defaults.items() if name not in self.table})
        self.training = self.table[self.table["is_training"] & ~self.table["is_regularization"]]
        self.regularization = set(self.table.loc[self.table["is_regularization"], "clip_id"])
        self._shuffled: dict[int, pd.Index] = {}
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

    @cached_property
    def versions(self) -> dict[str, Versions]:
        """Training item -> its group, if its versions were sought."""
        return _groups_in(self.table[self.table["is_training"]])

    @cached_property
    def distinct(self) -> pd.DataFrame:
        """The rows of `training`, with only one of each group of versions."""
        return _one_of_each_group(self.training)

    def real_items(self, count: int, seed: int, among: Iterable[str] | None = None) -> list[str]:
        """The ids of at most `count` training items for a baseline, sorted: one of each source, then a second one, and so on.

        A false-positive rate rests on the number of sources, to which a further take adds little, and a version nothing.
        """
        if self.table.empty:
            return choose_negatives([] if among is None else list(among), count, seed)
        if seed not in self._shuffled:
            keys = self.training["clip_id"].map(lambda name: (seed_of("negatives", seed, name), name))
            self._shuffled[seed] = keys.sort_values().index
        rows = self.training.loc[self._shuffled[seed]]
        rows = _one_of_each_group(rows if among is None else rows[rows["clip_id"].isin(set(among))])
        turns = rows.groupby("training_source").cumcount()
        return sorted(rows.loc[turns.sort_values(kind="stable").index[:count], "clip_id"])

    def with_versions(self, groups: Iterable[Versions]) -> Sources:
        """The sources once some groups of versions are known. An item stays in its first group, and the largest comes first.

        Groups that share an item are one. But a group with overlaps may be a link in a chain of cuts, so it only takes in
        the groups that it contains.
        """
        known = _groups_in(self.table)
        for group in sorted(set(groups), key=lambda group: (-len(group.members), group)):
            earlier = {known[name].tested[0]: known[name] for name in group.members if name in known}.values()
            joining = [other for other in earlier if not group.overlaps or other.members <= group.members]
            members = (group.members - known.keys()).union(*(other.members for other in joining))
            if members:
                tested = members & {name for one in (group, *joining) for name in one.tested} or {min(members)}
                footage = group.with_overlaps.union(*(other.overlaps for other in joining))
                merged = Versions(*(tuple(sorted(names)) for names in (tested, members - tested, footage - members)))
                known |= dict.fromkeys(members, merged)
        firsts = {name: group.tested[0] for name, group in known.items()}
        overlaps = {first: " ".join(known[first].overlaps) for first in set(firsts.values())}
        untested = {name for first in overlaps for name in known[first].untested}
        ids = self.table["clip_id"]
        columns = {"version_of": firsts, "overlaps": overlaps}
        table = self.table.assign(
            **{column: ids.map(texts).astype(object).fillna("").astype("str") for column, texts in columns.items()}
        )
        joined = Sources(table.assign(is_untested=ids.isin(untested), training_source=_joined_names(table)))
        joined._shuffled = self._shuffled
        return joined

    def as_stated(self) -> Sources:
        """The sources as if no versions were known."""
        return Sources(self.table.assign(training_source=self.table["stated_source"], version_of=""))

    def searches(self, names: Sequence[str], references: ReferenceShards) -> Iterator[tuple[list[str], ReferenceShards]]:
        """Real items in groups, each with the references among which it is searched. The first group may be empty.

        A search keeps a few matches, which the files of a large source would fill. Such a source is left out of the scan.
        If there are more than MAX_SEARCHES of them, several are left out together, as in a cross-validation.
        Regularization images are always left out.
        """
        grouped = self.training[(self.training["found_by"] != "") | (self.training["version_of"] != "")]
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
        """Training video -> the first video of its scene. Files show one scene if a chain of neighbours joins them."""
        neighbours = zip(self.training["clip_id"], self.training["neighbours"])
        links = [(video_of(name), video_of(other)) for name, others in neighbours for other in others.split()]
        videos = sorted({*map(video_of, self.training["clip_id"])})
        firsts = first_names(links)
        return pd.Series([firsts.get(video, video) for video in videos], videos, object)

    @cached_property
    def scene_sizes(self) -> pd.Series:
        """Training video -> number of the training videos that show its scene, itself among them. Versions count once."""
        counted = self.scenes[self.scenes.index.isin(self.distinct["clip_id"].map(video_of))]
        return self.scenes.map(counted.value_counts()).fillna(1).astype(int)

    @cached_property
    def n_distinct(self) -> int:
        """The number of training videos and images. Versions count once."""
        return self.distinct["clip_id"].map(video_of).nunique()

    @property
    def can_be_scenes(self) -> bool:
        """Whether every scene is small enough to be taken for one source."""
        return bool((self.scene_sizes <= max(1, MAX_SCENE_SHARE * self.n_distinct)).all())


def _groups_in(table: pd.DataFrame) -> dict[str, Versions]:
    """Item -> its group, for the rows of a table of TYPES whose versions were sought."""
    rows = table[table["version_of"] != ""].sort_values("clip_id")
    overlaps = dict(zip(rows["clip_id"], rows["overlaps"]))
    members: dict[str, tuple[list[str], list[str]]] = {first: ([], []) for first in rows["version_of"]}
    for name, first, is_untested in zip(rows["clip_id"], rows["version_of"], rows["is_untested"]):
        members[first][is_untested].append(name)
    groups = {first: Versions(*map(tuple, (*own, overlaps[first].split()))) for first, own in members.items()}
    return dict(zip(rows["clip_id"], map(groups.__getitem__, rows["version_of"])))


def _one_of_each_group(rows: pd.DataFrame) -> pd.DataFrame:
    """The first of the rows in each group of versions. Further windows of that video stay, because they are no files."""
    grouped = rows[rows["version_of"] != ""]
    videos = grouped["clip_id"].map(video_of)
    return rows.drop(grouped.index[videos != videos.groupby(grouped["version_of"]).transform("first")])


def _joined_names(table: pd.DataFrame) -> pd.Series:
    """The column `training_source`, with one name for the versions of a picture or shot.

    A source that has nothing else takes the name of a stated source in its group, or else the first name of its like.
    Sources with further footage join only if they duplicate each other, so that a compilation never joins its clips.
    """
    names = table["stated_source"]
    shots = table.assign(training_source=names, shot=table["version_of"].where(table["version_of"] != "", table["clip_id"]))
    shots = shots.sort_values("found_by", ascending=False).drop_duplicates(["training_source", "shot"])
    sizes = shots["training_source"].value_counts()
    renamed: dict[str, str] = {}
    shared = Counter[tuple[str, ...]]()
    for _, group in shots[shots["shot"].duplicated(keep=False)].groupby("shot"):
        single = [name for name in group["training_source"] if sizes[name] == 1]
        stated = group.loc[group["found_by"] != "", "training_source"].tolist()
        renamed |= dict.fromkeys(single, min(stated or single, key=lambda name: (sizes[name] == 1, name), default=""))
        shared.update(permutations({*group["training_source"]} - {*single}, 2))
    for (first, other), count in sorted(shared.items()):
        is_duplicated = count > MIN_DUPLICATED_SHARE * max(sizes[first], sizes[other])
        if is_duplicated and first < other and first not in renamed:
            renamed.setdefault(other, first)
    return names.map({name: renamed.get(new, new) for name, new in renamed.items()}).astype(object).fillna(names).astype("str")
