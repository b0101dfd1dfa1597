"""The training sources of a corpus, and which of its files resemble each other. See docs/reference/methods/sources.md.

A model saw all takes of a source. So a real item stands for an unseen one only if it is compared with the other sources.

Special cases:
    * Regularization images are searched, but are no part of the baseline, because the base model has often generated them. A
      sample that matches one is memorized only if it is a verified copy.
    * If you name another regularization folder in the trainer's settings, and change nothing else, add `--forcerun
      find_sources`.
    * If more than 16 sources have over 32 files each, they are searched in 16 groups to save time. An item of such a source is
      then not compared with the other sources of its group.
    * A group of versions takes the name of a stated source among its files, or else the first of their names. Two sources with
      several takes become one only if over half of the files of each are versions.
    * Held-out versions of each other are one source, too. A held-out version of a training item is a leak if it verifies.
    * `--sources scenes` compares all files with each other, at a cost that grows with the square of their number. It assigns no
      held-out item to a scene, so one that matches a training scene still raises the required margin.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from functools import cache, cached_property
from itertools import chain, islice, permutations
from pathlib import Path
from typing import NamedTuple

import numpy as np
import pandas as pd

from ..._base.clip_table import choose_negatives
from ..._base.groups import first_names
from ..._base.identity import hash_text, video_of
from ..._base.store import save_table_parts, stacked
from ..._base.table_parts import StoredParts
from ..search.references import ReferenceShards
from .stated_items import StatedItems, marked

TYPES = {
    "clip_id": "str",
    "is_training": "bool",
    "training_source": "str",
    "found_by": "str",  # in words; '' for a file that counts as a source because none is known
    "neighbours": "str",  # ids of the training items that resemble it, separated by blanks
    "is_regularization": "bool",  # the base model has often generated such an image, so it stands for no real data
    "version_of": "str",  # id of the first item of its group of versions; '' if these were not sought
    "is_untested": "bool",  # see Versions
    "overlaps": "str",  # for the first item of a group: the ids of its overlaps
    "stated_source": "str",  # its source before versions were joined
}
"""Columns of the table of sources, which has a row for each usable item of a corpus."""
DEFAULTS = {
    "found_by": "",
    "neighbours": "",
    "is_regularization": False,
    "version_of": "",
    "is_untested": False,
    "overlaps": "",
}
"""The values of the columns that a table may lack, such as one that only states the sources."""
VERSION_COLUMNS = ["versions", "untested_versions", "overlaps"]
"""The columns of the verifier's table that hold the fields of Versions."""
MAX_SCENE_SHARE = 0.1
"""A scene with a larger share of the training files is a domain, such as one robot's table, and not one source."""
MIN_DUPLICATED_SHARE = 1 / 2
"""Two sources are one if more than this share of the files of each are versions. A recap or a stock shot stays below it."""
LARGE_SOURCE = 32
"""Files of a source that could take half of the matches that a search keeps."""
PART_ROWS = 32_768
"""Rows of the table that are unpacked at once."""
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

    What is stated about all items is packed, and shared by all objects that derive from this one. Only the items with
    neighbours or versions take further memory.

    Args:
        table: the whole table, or its parts in the order of the ids.

    Attributes:
        regularization: the ids of the regularization images. They do not count as training items here.
    """

    def __init__(self, table: pd.DataFrame | Iterable[pd.DataFrame] | None = None) -> None:
        self._neighbours: dict[str, str] = {}
        self._renamed: dict[str, str] = {}  # stated source -> the source that versions have joined it to
        versioned = []

        def noted(part: pd.DataFrame) -> pd.DataFrame:
            defaults = DEFAULTS | {"stated_source": part["training_source"]}
            part = part.assign(**{name: value for name, value in defaults.items() if name not in part})
            linked = part[part["neighbours"] != ""]
            self._neighbours.update(zip(linked["clip_id"], linked["neighbours"]))
            joined = part[part["training_source"] != part["stated_source"]]
            self._renamed.update(zip(joined["stated_source"], joined["training_source"]))
            versioned.append(part[part["version_of"] != ""])
            return part

        parts = [table.sort_values("clip_id")] if isinstance(table, pd.DataFrame) else table or ()
        self.items = StatedItems(map(noted, parts))
        self._groups = _groups_in(stacked(versioned)) if versioned else {}
        self.regularization = set(self.items.ids_of(self.items.is_regularization))

    @classmethod
    def load(cls, path: Path | str) -> Sources:
        """The sources that `save` has stored. Errors: see load_table."""
        return cls(StoredParts(path))

    def save(self, path: Path | str) -> None:
        """Store the table as Parquet."""
        save_table_parts(path, self._parts())

    def _parts(self) -> Iterator[pd.DataFrame]:
        firsts = {name: group.tested[0] for name, group in self._groups.items()}
        overlaps = {first: " ".join(self._groups[first].overlaps) for first in set(firsts.values())}
        untested = {name for first in overlaps for name in self._groups[first].untested}
        for start in range(0, max(1, len(self.items)), PART_ROWS):
            rows = self.items.rows(np.arange(start, min(len(self.items), start + PART_ROWS)))
            ids = rows["clip_id"].tolist()
            for column, texts in (("neighbours", self._neighbours), ("version_of", firsts), ("overlaps", overlaps)):
                rows[column] = [texts.get(name, "") for name in ids]
            rows["is_untested"] = [name in untested for name in ids]
            rows["training_source"] = [self._renamed.get(name, name) for name in rows["stated_source"].tolist()]
            yield rows[list(TYPES)].astype(TYPES)

    @cached_property
    def digest(self) -> str:
        """SHA-256 of the table without the neighbours."""
        groups = [group for name, group in sorted(self._groups.items()) if name == group.tested[0]]
        return hash_text(self.items.digest, groups, sorted(self._renamed.items()))

    def _derived(self, neighbours: dict[str, str], groups: dict[str, Versions], renamed: dict[str, str]) -> Sources:
        other = Sources()
        other.items = self.items
        other.regularization = self.regularization
        other._neighbours = neighbours
        other._groups = groups
        other._renamed = renamed
        return other

    def of(self, clip_id: str) -> str:
        """The name of an item's source."""
        place = self.items.place(clip_id)
        stated = self.items.sources[place] if place >= 0 else ""
        return self._renamed.get(stated, stated) or video_of(clip_id)

    def is_training(self, clip_id: str) -> bool:
        """Whether an id is that of a training item."""
        place = self.items.place(clip_id)
        return place >= 0 and bool(self.items.is_training[place])

    def has_known_source(self, clip_id: str) -> bool:
        """Whether an id is that of a training item whose source a name or a list states."""
        return self.is_training(clip_id) and bool(self.items.way[self.items.place(clip_id)])

    def are_takes(self, one: str, other: str) -> bool:
        """Whether two items are different files of one source."""
        return self.of(one) == self.of(other) and video_of(one) != video_of(other)

    def without_takes(self, pairs: pd.DataFrame) -> pd.DataFrame:
        """The pairs, with the columns query and reference, without two takes of one source."""
        source_of = cache(self.of)  # an item is in hundreds of pairs
        sides = zip(pairs["query"].tolist(), pairs["reference"].tolist())
        are_takes = (source_of(one) == source_of(other) and self.are_takes(one, other) for one, other in sides)
        return pairs[~np.fromiter(are_takes, bool, len(pairs))]

    @cached_property
    def versions(self) -> dict[str, Versions]:
        """Training item -> its group, if its versions were sought."""
        return {name: group for name, group in self._groups.items() if not self.items.is_held_out[self.items.place(name)]}

    @cached_property
    def repeated(self) -> list[str]:
        """The training items that are versions of an earlier one."""
        return self._repeated_among(filter(self.is_training, sorted(self._groups)))

    def _repeated_among(self, names: Iterable[str]) -> list[str]:
        """All but the first of some items in each group. Further windows of that video stay, because they are no files."""
        videos: dict[str, str] = {}
        return [name for name in names if videos.setdefault(self._groups[name].tested[0], video_of(name)) != video_of(name)]

    def real_items(self, count: int, seed: int, among: Iterable[str] | None = None) -> list[str]:
        """The ids of at most `count` training items for a baseline, sorted: one of each source, then a second one, and so on.

        A false-positive rate rests on the number of sources, to which a further take adds little, and a version nothing.
        """
        items = self.items
        if not len(items):
            return choose_negatives([] if among is None else among, count, seed)
        order = items.shuffled(seed)
        is_allowed = items.is_training if among is None else items.is_training & items.mask_of(among)
        versioned = order[(is_allowed & items.mask_of(self._groups))[order]]
        is_allowed = is_allowed & ~items.mask_of(self._repeated_among(items.ids[place] for place in versioned))
        taken = Counter[str]()
        turns: list[list[int]] = [[] for _ in range(count)]
        for place in map(int, order[is_allowed[order]]):
            if len(taken) == count:
                break
            stated = items.sources[place]
            source = self._renamed.get(stated, stated)
            if taken[source] < count:
                turns[taken[source]].append(place)
            taken[source] += 1
        return sorted(items.ids[place] for place in islice(chain(*turns), count))

    def with_neighbours(self, neighbours: dict[str, str]) -> Sources:
        """The sources with the column `neighbours` of some items."""
        return self._derived(neighbours, self._groups, self._renamed)

    def with_versions(self, groups: Iterable[Versions]) -> Sources:
        """The sources once some groups of versions are known. An item stays in its first group, and the largest comes first.

        Groups that share an item are one. But a group with overlaps may be a link in a chain of cuts, so it only takes in
        the groups that it contains.
        """
        known = dict(self._groups)
        for group in sorted(set(groups), key=lambda group: (-len(group.members), group)):
            earlier = {known[name].tested[0]: known[name] for name in group.members if name in known}.values()
            joining = [other for other in earlier if not group.overlaps or other.members <= group.members]
            members = (group.members - known.keys()).union(*(other.members for other in joining))
            if members:
                tested = members & {name for one in (group, *joining) for name in one.tested} or {min(members)}
                footage = group.with_overlaps.union(*(other.overlaps for other in joining))
                merged = Versions(*(tuple(sorted(names)) for names in (tested, members - tested, footage - members)))
                known |= dict.fromkeys(members, merged)
        known = {name: known[name] for name in sorted(known) if self.items.place(name) >= 0}
        return self._derived(self._neighbours, known, _joined_names(self.items, known))

    def as_stated(self) -> Sources:
        """The sources as if no versions were known."""
        return self._derived(self._neighbours, {}, {})

    def source_numbers(self) -> np.ndarray:
        """As StatedItems.source_numbers, for the sources that versions have joined."""
        if not self._renamed:
            return self.items.source_numbers
        numbers = self.items.source_numbers.copy()
        names = sorted({*self._renamed, *self._renamed.values()})
        places, name_of_place = self.items.of_sources(names)
        stated = pd.Series(0, names)
        stated.iloc[name_of_place] = numbers[places]
        numbers[places] = stated[[self._renamed.get(name, name) for name in names]].to_numpy()[name_of_place]
        return numbers

    @cached_property
    def n_sources(self) -> int:
        """The number of sources with a training item."""
        return int(marked(self.source_numbers(), self.items.is_training).sum())

    def searches(self, names: Sequence[str], references: ReferenceShards) -> Iterator[tuple[list[str], ReferenceShards]]:
        """Real items in groups, each with the references among which it is searched. The first group may be empty.

        A search keeps a few matches, which the files of a large source would fill. Such a source is left out of the scan.
        If there are more than MAX_SEARCHES of them, several are left out together, as in a cross-validation.
        Regularization images are always left out.
        """
        folds = {name: self._folds[self.items.place(name)] for name in names}
        yield [name for name in names if folds[name] < 0], references.without(self.regularization)
        for fold in range(MAX_SEARCHES):
            if asked := [name for name in names if folds[name] == fold]:
                left_out = self.items.ids_of(self._is_grouped & (self._folds[:-1] == fold))
                yield asked, references.without(self.regularization.union(left_out))

    @cached_property
    def _is_grouped(self) -> np.ndarray:
        return self.items.is_training & ((self.items.way > 0) | self.items.mask_of(self._groups))

    @cached_property
    def _folds(self) -> np.ndarray:
        """The search that leaves out each item's source, or -1; int8 [n + 1], whose last value is that of an unknown id.

        The folds do not depend on the queries, so that every sharding gives the same scores.
        """
        numbers = self.source_numbers()
        grouped, sizes = np.unique(numbers[self._is_grouped], return_counts=True)
        large = grouped[sizes > LARGE_SOURCE]
        of_sources = np.full(len(numbers), -1, np.int8)
        of_sources[large] = np.arange(len(large)) % MAX_SEARCHES
        return np.append(of_sources[numbers], np.int8(-1))

    @cached_property
    def _links(self) -> list[tuple[str, str]]:
        linked = filter(self.is_training, self._neighbours)
        return [(name, other) for name in linked for other in self._neighbours[name].split()]

    @cached_property
    def _scenes(self) -> dict[str, str]:
        return first_names(map(video_of, link) for link in self._links)

    def scene_of(self, clip_id: str) -> str:
        """The first video of a training item's scene. Files show one scene if a chain of neighbours joins them."""
        video = video_of(clip_id)
        return self._scenes.get(video, video)

    def scene_size(self, clip_id: str) -> int:
        """The number of training videos that show a training item's scene, itself among them. Versions count once."""
        return self._scene_sizes.get(self.scene_of(clip_id), 1)

    @cached_property
    def _scene_sizes(self) -> Counter[str]:
        linked = filter(self.is_training, set(chain(*self._links)))
        videos = {video_of(name) for name in linked if self._is_distinct[self.items.video_numbers[self.items.place(name)]]}
        return Counter(map(self.scene_of, videos))

    @cached_property
    def _is_distinct(self) -> np.ndarray:
        """By the number of a video: whether it has a training item that repeats no other."""
        return marked(self.items.video_numbers, self.items.is_training & ~self.items.mask_of(self.repeated))

    @cached_property
    def n_files(self) -> int:
        """The number of training videos and images."""
        return int(marked(self.items.video_numbers, self.items.is_training).sum())

    @cached_property
    def n_distinct(self) -> int:
        """The same, but versions count once."""
        return int(self._is_distinct.sum())

    @property
    def can_be_scenes(self) -> bool:
        """Whether every scene is small enough to be taken for one source."""
        return max(self._scene_sizes.values(), default=1) <= max(1, MAX_SCENE_SHARE * self.n_distinct)


def _groups_in(table: pd.DataFrame) -> dict[str, Versions]:
    """Item -> its group, for the rows of a table of TYPES whose versions were sought."""
    rows = table[table["version_of"] != ""].sort_values("clip_id")
    overlaps = dict(zip(rows["clip_id"], rows["overlaps"]))
    members: dict[str, tuple[list[str], list[str]]] = {first: ([], []) for first in rows["version_of"]}
    for name, first, is_untested in zip(rows["clip_id"], rows["version_of"], rows["is_untested"]):
        members[first][is_untested].append(name)
    groups = {first: Versions(*map(tuple, (*own, overlaps[first].split()))) for first, own in members.items()}
    return dict(zip(rows["clip_id"], map(groups.__getitem__, rows["version_of"])))


def _joined_names(items: StatedItems, groups: dict[str, Versions]) -> dict[str, str]:
    """Stated source -> its new name, so that the versions of a picture or shot have one. `groups` has each item's group.

    A source that has nothing else takes the name of a stated source in its group, or else the first name of its like.
    Sources with further footage join only if they duplicate each other, so that a compilation never joins its clips.
    """
    if not groups:
        return {}
    rows = items.rows(np.array([items.place(name) for name in groups]))
    rows = rows.assign(training_source=rows["stated_source"], shot=[group.tested[0] for group in groups.values()])
    shots = rows.sort_values("found_by", ascending=False).drop_duplicates(["training_source", "shot"])
    names = sorted(set(rows["training_source"]))
    n_items = pd.Series(np.bincount(items.of_sources(names)[1]), names)
    # Each item outside the groups is a shot of its own.
    sizes = n_items - rows["training_source"].value_counts() + shots["training_source"].value_counts()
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
    joined = {name: renamed.get(new, new) for name, new in renamed.items()}
    return {name: new for name, new in joined.items() if new != name}
