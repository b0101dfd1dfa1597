"""Find the versions of single items of a corpus, on demand. So the pixel tests do not grow with the corpus.

Special cases:
    * Videos cost more to test than images, so a real video is compared only with its most similar neighbours. But a rival that
      contests a copy is always tested for being a version, and so is the verified match of a real item.
    * A video that resembles several takes of a source is compared only with the closest ones, and with any that scores 0.95.
    * A sample with several copied shots may be reported with only one source, if the versions of that source fill its list of
      candidates.
    * If samples are longer than the training videos, a first pass draws further real videos. Versions among these do not count
      as matches, but may be counted as separate sources of the baseline.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cache, lru_cache
from itertools import islice

import numpy as np

from ..._base.cache import Entry
from ..._base.logs import LOGGER, progress
from ..._inputs.datasets.recent_frames import holding_frames
from ..._inputs.datasets.recording import Recordings
from ...errors import ClipError, VidmemError
from ..extract.clip_features import ClipFeatures
from ..extract.indexing import Features, as_set, stored_video
from ..search.content_matches import nearest_clips
from ..search.references import OpenReferences, ReferenceShards
from ..search.scan_plan import scan_plan
from ..verify.candidates import MIN_TESTED_SCORE, SCAN_BLOCK_ROWS
from .growth import MAX_KEYFRAMES, grow, spread
from .places import Place
from .relations import MIN_ALIKE_SCORE, Link, link_between
from .table import Sources, Versions

SEARCH_DEPTH = 128
"""Nearest neighbours among which versions are sought. The search goes deeper while over half of them are versions."""
DEPTH_FACTOR = 8
"""Each deeper search has so many times as many."""
ITEMS_PER_SCAN = 512
"""Items whose neighbours one scan of the corpus finds."""
MAX_TESTED_TAKES = 8
"""Further files of a stated source whose versions are sought; those closest to the item. UCF-101 has up to seven."""
LIKELY_VERSION_SCORES = (0.6, 0.9, 0.95, 0.95)
"""GSSCD from which the nearest, second, third and fourth neighbour of a real video are tried. The verifier finds the rest."""
MIN_TESTED_TAKE_SCORE = 0.95
"""GSSCD from which a video is tested although it has a member's stated source. It is no rival anyway, and costs much."""
TAKE_SCORE_TOLERANCE = 0.05
"""By so much an edited copy may score higher with another take than with its original. Takes of one camera score alike."""
CROWD_TOLERANCE = 0.1
"""A deeper scan of a large corpus also serves the items whose neighbours lie at most so much farther off, in GSSCD."""
KEPT_VIDEOS = 256
"""Items whose recordings stay open."""


class _NeedsScan(Exception):
    """The neighbours of the items in `args` are not known yet."""


class VersionFinder:
    """The versions of items among some references. Only `groups_of` affects later answers, so they do not depend on shards.

    Args:
        footage: gives the recordings of the items.
        sources: their stated sources, and the versions that are known already.
    """

    def __init__(self, references: ReferenceShards, footage: Recordings, sources: Sources) -> None:
        self._references = references
        self._footage = footage
        self._sources = sources
        self._stated = sources.as_stated()
        self._known = dict(sources.versions)
        self._neighbours: dict[str, dict[str, float]] = {}
        self._deeper: dict[int, dict[str, dict[str, float]]] = {SEARCH_DEPTH: self._neighbours}
        self._postpones = False
        self._stored: dict[str, ClipFeatures] = {}
        self._video = lru_cache(KEPT_VIDEOS)(self._open)
        self._grown = cache(self._grow)
        self._compared = cache(self._compare)

    def prepare(self, items: Iterable[str]) -> None:
        """Find the neighbours of many items and of their takes at once. Otherwise each costs a scan of the corpus."""
        items = set(items)
        self._scan(items - self._neighbours.keys())
        self._scan({take for item in items for take in self._takes(item, Versions((item,)))} - self._neighbours.keys())

    def sharing_scans(self, tasks: Iterable[Callable[[], None]]) -> None:
        """Run some tasks that ask about versions, with few scans of a large corpus.

        A task that asks about an unprepared item is interrupted. It starts again after one scan has served all such tasks.
        """
        while tasks:
            postponed = []
            wanted: set[str] = set()
            for task in tasks:
                self._postpones = scan_plan().is_large
                try:
                    task()
                except _NeedsScan as need:
                    postponed.append(task)
                    wanted.update(need.args)
                finally:
                    self._postpones = False
            self.prepare(wanted)
            tasks = postponed

    def shortlist(self, items: Sequence[str]) -> ReferenceShards:
        """Some items and those that resemble them. A further search for their neighbours then needs no scan of the corpus."""
        self.prepare(items)
        names = sorted({name for item in items for name in (item, *self._alike(item))})
        return OpenReferences(self._references.features_of(names), names)

    def of(self, item: str) -> Versions:
        """The versions of an item, itself among them."""
        return self._known.get(item) or self._grown(item)

    def versions_of(self, item: str) -> set[str]:
        """Their ids, tested or not."""
        return self.of(item).members

    @holding_frames()
    def groups_of(self, items: Sequence[str]) -> list[Versions]:
        """The versions of many items and of their takes. Each group is grown once, from the first of its items."""
        self.prepare(items)
        groups = []
        waiting = set(items)
        for item in progress(items, "find versions", unit="item", settled=lambda: len(items) - len(waiting)):
            waiting.discard(item)
            for group in self._around(item):
                waiting.difference_update(group.members)
                self._known |= dict.fromkeys(group.members - self._known.keys(), group)
                groups.append(group)
        return groups

    def same_footage(self, item: str) -> set[str]:
        """The items with footage of an item's source, as far as the name of their source does not say so."""
        return {name for group in self._around(item) for name in group.with_overlaps}

    def share_footage(self, item: str, other: str) -> bool:
        """Whether two items are versions, or overlap. They are compared even if many look-alikes lie between them."""
        return other in self.of(item).with_overlaps or self._link(item, other) is not None

    def is_long(self, item: str) -> bool:
        """Whether only some keyframes of an item are looked up."""
        self._load([item])
        return len(self._stored[item].of(item)) > MAX_KEYFRAMES

    def _around(self, item: str) -> Iterator[Versions]:
        """The versions of an item and of its takes. This serves every real item, so it skips unlikely ones."""
        own = Versions((item,))
        if self._may_join_sources(item, {}):
            own = self.of(item)
            yield own
        takes = self._takes(item, own)
        self._scan(set(takes) - self._neighbours.keys())
        best_scores: dict[str, float] = {}
        for take in sorted(takes, key=lambda take: max(self._elsewhere(take).values(), default=0.0), reverse=True):
            if self._may_join_sources(take, best_scores):
                yield self.of(take)
            best_scores = dict(islice(self._elsewhere(take).items(), 1)) | best_scores

    def _elsewhere(self, item: str) -> dict[str, float]:
        """The look-alikes of an item in other sources, the best first -> their scores."""
        source = self._sources.of(item)
        return {name: self._neighbours[item][name] for name in self._alike(item) if self._sources.of(name) != source}

    def _alike(self, item: str) -> list[str]:
        self._scan({item} - self._neighbours.keys())
        return [name for name, score in self._neighbours[item].items() if self._at_most(score) >= MIN_ALIKE_SCORE]

    def _at_most(self, score: float) -> float:
        return self._references.scale.at_most(score)

    def _takes(self, item: str, versions: Versions) -> list[str]:
        stated = set(map(self._sources.of, versions.tested))
        known = versions.members
        return [name for name in self._alike(item) if self._sources.of(name) in stated and name not in known][:MAX_TESTED_TAKES]

    def _may_join_sources(self, item: str, best_scores: Mapping[str, float]) -> bool:
        """Whether an item may have a version in another source. Videos cost more, so only the likeliest pairs are tried.

        Args:
            best_scores: files that were compared with a closer take of its source -> their score with that take.
        """
        if item in self._known:
            return True
        others = self._elsewhere(item)
        if len(self._stored[item].of(item)) == 1:
            return bool(others)
        if not self._references.scale.is_sscd:  # only the rank says what is likely
            return any(self._link(item, name) for name in islice(others, 1))
        likely = (name for name, least in zip(others, LIKELY_VERSION_SCORES) if others[name] >= least)
        # An edited copy is about as close to its original as to any other take. A compilation is very close to several.
        least_scores = {name: min(score - TAKE_SCORE_TOLERANCE, MIN_TESTED_TAKE_SCORE) for name, score in best_scores.items()}
        return any(self._link(item, name) for name in likely if others[name] >= least_scores.get(name, 0.0))

    def _scan(self, items: set[str]) -> None:
        names = sorted(items)
        if names and self._postpones:
            raise _NeedsScan(*names)
        for first in range(0, len(names), ITEMS_PER_SCAN):
            self._neighbours |= self._nearest(names[first : first + ITEMS_PER_SCAN], SEARCH_DEPTH)

    def _nearest(self, items: list[str], depth: int) -> dict[str, dict[str, float]]:
        """Item -> its nearest other items, the best first -> their scores."""
        self._load(items)
        vectors = {item: spread(self._stored[item].of(item)) for item in items}
        queries = {item: (np.arange(len(own)), own) for item, own in vectors.items() if own.any()}
        nearest: dict[str, dict[str, float]] = {item: {} for item in items}
        if queries:
            found = nearest_clips(as_set(queries, ""), list(queries), self._references, depth, SCAN_BLOCK_ROWS)
            for item, names, scores in zip(queries, found.names.tolist(), found.scores.tolist()):
                nearest[item] = {
                    name: score
                    for name, score in zip(names, scores)
                    if self._at_most(score) >= MIN_TESTED_SCORE and name != item
                }
        self._load(name for neighbours in nearest.values() for name in neighbours)
        return nearest

    def _load(self, items: Iterable[str]) -> None:
        if new := set(items) - self._stored.keys():
            self._stored |= dict.fromkeys(new, self._references.features_of(new))

    def _grow(self, item: str) -> Versions:
        if not self._alike(item):
            return Versions((item,))
        candidates = self._neighbours[item]
        depth = SEARCH_DEPTH
        stated = {self._stated.of(item)}

        def link_of(member: str, name: str) -> Link | None:
            is_video_take = self._stated.of(name) in stated and len(self._stored[name].of(name)) > 1
            if is_video_take and self._at_most(self._score(member, name)) < MIN_TESTED_TAKE_SCORE:
                return None
            link = self._link(member, name)
            if link and link.is_version:
                stated.add(self._stated.of(name))
            return link

        while True:
            found = grow(
                item, {name: self._stored[name].of(name) for name in (item, *candidates)}, link_of, self._references.scale
            )
            if len(candidates) < depth or 2 * len(found.with_overlaps) <= depth:
                return found
            depth *= DEPTH_FACTOR
            stated = {self._stated.of(item)}
            candidates = self._deep_neighbours(item, depth)

    def _deep_neighbours(self, item: str, depth: int) -> dict[str, float]:
        """More neighbours of an item with many versions. In a large corpus, the items that may need the same share its scan."""
        known = self._deeper.setdefault(depth, {})
        if item not in known:
            others = []
            if scan_plan().is_large:
                former = depth // DEPTH_FACTOR
                full = {name: near for name, near in self._deeper[former].items() if len(near) >= former and name not in known}
                median = {name: list(near.values())[former // 2] for name, near in full.items()}
                least = median.pop(item) - CROWD_TOLERANCE
                others = sorted((name for name in median if median[name] >= least), key=lambda name: -median[name])
            known |= self._nearest([item, *others[: ITEMS_PER_SCAN * SEARCH_DEPTH // depth]], depth)
        return known[item]

    def _score(self, item: str, other: str) -> float:
        own, others = (spread(self._stored[name].of(name)) for name in (item, other))
        return float((own @ others.T).max())

    def _open(self, item: str) -> Features:
        self._load([item])
        return stored_video(self._stored[item], item, self._footage([item])[item])

    def _link(self, item: str, other: str) -> Link | None:
        link = self._compared(*sorted((item, other)))
        return link._replace(place=link.place.inverse) if link and other < item else link

    def _compare(self, item: str, other: str) -> Link | None:
        """A pair that cannot be read stays apart, which accuses no sample."""
        try:
            videos = self._video(item), self._video(other)
            keys = ((video.recording.key, video.keyframes) for video in videos)
            (link,) = Entry(*keys, self._stored[item].provenance, "link").get(lambda: [link_between(*videos)])
        except (ClipError, VidmemError, KeyError) as error:
            LOGGER.warning("%s and %s were not tested for being versions: %s", item, other, error)
            return None
        return link and Link(Place(*map(tuple, link[0])), link[1])
