"""Which examples of a set are kept. One is dropped only for a kept one that has all that it has, at least as well.

Special cases:
    * A file cannot replace its duplicate if it shows less, has less real detail, or has fewer distinct frames. The number
      of pixels alone proves nothing.
    * Neither can it if it lacks colour, sound, subtitles, transparency, bit depth, metadata, a colour profile, chapters or
      attachments. The same holds for the other's label, caption, mask or row in a table.
    * If their labels, captions or annotations contradict each other, both stay, even if a person calls them copies.
    * Neither can it if it shows something else in one place or in other colours, runs backwards, is turned, or is a link to
      the other.
    * Neither can it if it was made by adding material around the other, as a compilation, an end card, a loop, a banner or a
      collage.
    * If each can replace the other, the one without letterbox bars or repeated frames is kept. Next come the one that a list
      repeats more often, and the shorter name. Dates never count.
    * The dropped file and the kept one are compared directly, never through a third file. An example of several parts is
      dropped only if one kept example can replace every part.
    * Where both files stay because of a doubt, marking the pair as a copy on the review page settles it.
    * A file that cannot be read is kept.
"""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Collection, Mapping
from functools import cache
from pathlib import Path

import pandas as pd

from ..._base.groups import both_ways, components
from ..._base.machine.faults import suppress_file_faults
from ..._base.reasons import Code, Reason
from ..._inputs.datasets.contents import content_at
from ..._inputs.datasets.items.item import Place
from ..._inputs.listing.examples.assembly import Part
from ...errors import ClipError
from ..footage.shared_footage import DUPLICATE, MIN_SHARED_S, OVERLAP
from ..footage.versions import AS_GOOD, COMPILATION, CROP, DOUBTS, EXCERPT, Version, Versions
from ..verify.grades import COPY, SCENE, UNRELATED
from .pairs import Pairs

LINK = "a link to"
LOOSE = "a loose copy of"
BOTH_STAY = "both stay: "
"""How the reason of a pair of duplicates begins, of which neither stands for the other."""
LABEL, CAPTION = "label", "caption"
OWN_TO_FILE = ".json file"
"""The annotation in which any two downloads differ."""
MIN_COMPILED_SHARE = 2 / 3
"""Share of a video that several clips of the set fill, from which it is their compilation even without visible cuts."""

Matches = dict[str, str]
"""Each part of an example -> the part of another example that stands for it; clip ids."""


class Keeping:
    """The choice among the duplicates of a set.

    Args:
        items: those that may be dropped and may stand for others, by clip id, with `file`, `caption`, `repeats`, `seconds`.

    Attributes:
        kept_for: each dropped item -> the kept item that it was compared with.
        why_both: each kept item that has a kept duplicate -> why that one does not stand for it.
    """

    def __init__(self, items: pd.DataFrame, parts: Mapping[str, Part], pairs: Pairs) -> None:
        self._pairs = pairs
        self._parts = parts
        self._files = items["file"].to_dict()
        self._captions = items["caption"].to_dict()
        self._repeats = items["repeats"].to_dict()
        self._origin = cache(pairs.judge.origin)
        self._compared = cache(self._compare)
        self._members: dict[str, list[str]] = defaultdict(list)
        for name in sorted(self._files):
            self._members[parts[name].example].append(name)
        duplicates = [pair for pair in pairs.related(DUPLICATE) if self._files.keys() >= {*pair}]
        self._duplicates = both_ways(duplicates)
        self._compilations = {name for name in self._duplicates if self._is_compiled(name, items.at[name, "seconds"])}
        self._apart = both_ways(pair for pair in pairs.related(SCENE, UNRELATED) if pairs.decision(*pair))
        self.kept_for: Matches = {}
        self.why_both: dict[str, str] = {}

        links = both_ways((parts[one].example, parts[other].example) for one, other in duplicates)
        for group in components(sorted(links), links):
            self._choose(group, links)
        self._keep_targets()
        for name, other in pairs.related(DUPLICATE):
            if self.keeps(name, other):
                self._explain(name, other)

    def why_dropped(self, name: str) -> str:
        """How a dropped item compares with the one that is kept in its place."""
        version = self._versions(name, self.kept_for[name])[0]
        return f"{next(iter(version.defects), version.blemish or AS_GOOD)} {self._files[self.kept_for[name]]}"

    def keeps(self, *names: str) -> bool:
        """Whether all of some items were chosen among, and stay."""
        return all(name in self._files and name not in self.kept_for for name in names)

    def conflicts(self, name: str, other: str) -> list[str]:
        """In what two duplicates contradict each other: LABEL, CAPTION, or the kind of an annotation."""
        own, theirs = self._parts[name], self._parts[other]
        captions = [" ".join(self._captions[one].casefold().split()) for one in (name, other)]
        found = [LABEL] if own.label and theirs.label and own.label != theirs.label else []
        if all(captions) and captions[0] != captions[1]:
            found.append(CAPTION)
        kinds = sorted((own.annotations.keys() & theirs.annotations.keys()) - {OWN_TO_FILE})
        return found + [kind for kind in kinds if not _are_equal(own.annotations[kind], theirs.annotations[kind])]

    def _choose(self, group: list[str], links: Mapping[str, Collection[str]]) -> None:
        """A knockout finds the best examples of a group. Each of the others is then tested against those themselves."""
        beaten_by: dict[str, str] = {}
        finalists: dict[str, str] = {}
        for example in group:
            for neighbour in sorted(links[example]):
                rivals = _end_of(finalists, example), _end_of(finalists, neighbour)
                if rivals[0] != rivals[1] and (loser := self._loser(*rivals)):
                    beaten_by[loser] = finalists[loser] = rivals[1 - rivals.index(loser)]
        dropped_for: dict[str, str] = {}
        for example, winner in reversed(beaten_by.items()):  # a winner that stays after all may stand for its losers
            others = (_end_of(finalists, neighbour) for neighbour in sorted(links[example]))
            for best in dict.fromkeys([dropped_for.get(winner, winner), *others]):
                matches = self._matches(example, best)
                if matches and not self._joins_apart(matches):
                    self.kept_for |= matches
                    dropped_for[example] = best
                    break

    def _loser(self, one: str, other: str) -> str:
        """Which of two examples the other one can stand for, the lesser if both can; '' if neither."""
        losers = {loser: matches for loser, best in ((one, other), (other, one)) if (matches := self._matches(loser, best))}

        def flaws(example: str) -> tuple:
            name = next(iter(losers[example]))
            blemishes = sum(bool(self._versions(*pair)[0].blemish) for pair in losers[example].items())
            return blemishes, self._origin(name).links, -self._repeats[name], len(example), example

        return max(losers, key=flaws, default="")

    def _matches(self, example: str, best: str) -> Matches:
        """The parts of `best` that stand for all parts of an example; empty if one has none."""
        by_role = {self._parts[name].role: name for name in self._members[best]}
        matches = {}
        for name in self._members[example]:
            partner = by_role.get(self._parts[name].role)
            if partner is None and len(self._members[example]) == 1:  # a loose copy of some part
                partner = next((one for one in by_role.values() if one in self._duplicates.get(name, ())), None)
            if partner is None or self._versions(name, partner)[1].defects:
                return {}
            matches[name] = partner
        return matches

    def _joins_apart(self, matches: Matches) -> bool:
        """Whether one file would stand for two that a person has told apart."""
        return any(self.kept_for.get(other) == best for name, best in matches.items() for other in self._apart.get(name, ()))

    def _versions(self, name: str, other: str) -> Versions:
        return self._compared(name, other) if name < other else self._compared(other, name)[::-1]

    def _compare(self, name: str, other: str) -> Versions:
        shared = self._pairs.shared(name, other)
        if shared.relation != DUPLICATE:
            return Version((EXCERPT,)), Version((EXCERPT,))
        is_confirmed = self._pairs.decision(name, other) == COPY
        versions = []
        sides = zip((name, other), (other, name), (shared.own_s, shared.other_own_s))
        for (one, partner, own_s), version in zip(sides, self._pairs.judge.versions(name, other, shared)):
            defects = [*version.defects, *self._lacks(one, partner)]
            if one in self._compilations and own_s == math.inf:
                defects.append(COMPILATION)
            if is_confirmed:
                defects = [words for words in defects if words not in DOUBTS]
            versions.append(version._replace(defects=tuple(defects)))
        return versions[0], versions[1]

    def _lacks(self, name: str, other: str) -> list[str]:
        """The defects of an item that its pixels do not show."""
        own, theirs = self._origin(name), self._origin(other)
        defects = [LINK] if own.place == theirs.place and own.links > theirs.links else []
        if self._parts[other].is_row and not self._parts[name].is_row:
            defects.append(LOOSE)
        defects += [f"a version without the {kind} of" for kind in sorted(self._kinds_of(other) - self._kinds_of(name))]
        return defects + [f"different in its {kind} from" for kind in self.conflicts(name, other)]

    def _kinds_of(self, name: str) -> set[str]:
        """The kinds of all that describes an item."""
        stated = {LABEL: self._parts[name].label, CAPTION: self._captions[name]}
        return {*self._parts[name].annotations, *(kind for kind, text in stated.items() if text)}

    def _is_compiled(self, name: str, seconds: float) -> bool:
        """Whether several clips lie side by side in a video, and fill most of it."""
        if math.isnan(seconds):
            return False
        inner = (self._pairs.shared(name, other) for other in self._duplicates[name])
        spans = [span[:2] for shared in inner if shared.own_s == math.inf for span in shared.spans if span.end_s > 0]
        filled = reached = 0.0
        for start, end in sorted(spans):
            filled += max(0.0, end - max(start, reached))
            reached = max(reached, end)
        longest = max((end - start for start, end in spans), default=0.0)
        return filled >= MIN_COMPILED_SHARE * seconds and filled > longest + MIN_SHARED_S

    def _keep_targets(self) -> None:
        """A link that is kept would lead nowhere if its target were deleted."""
        links: dict[str, int] = defaultdict(int)
        for origin in map(self._origin, self._duplicates.keys() - self.kept_for.keys()):
            links[origin.place] = max(links[origin.place], origin.links)
        for name in [name for name in self.kept_for if self._origin(name).links < links[self._origin(name).place]]:
            self.why_both[name] = "a link that is kept leads to it"
            for member in self._members[self._parts[name].example]:
                self.kept_for.pop(member, None)

    def _explain(self, name: str, other: str) -> None:
        """Note why two duplicates both stay. If each shows something of its own, they only overlap."""
        versions = self._versions(name, other)
        if all({EXCERPT, CROP} & {*version.defects} for version in versions):
            self._pairs.note(name, other, OVERLAP, "")
            return
        clauses: dict[str, str] = {}
        for one, partner, version in zip((name, other), (other, name), versions):
            words = next(iter(version.defects), "part of another example than")
            clause = f"{self._files[one]} is {words} {self._files[partner]}"
            clauses.setdefault(words, clause)
            self.why_both.setdefault(partner, f"it stays, because {clause}")
        self._pairs.note(name, other, DUPLICATE, Reason(Code.BOTH_STAY, BOTH_STAY + "; ".join(clauses.values())))


def _end_of(following: dict[str, str], name: str) -> str:
    """The end of the chain from a name. The chain is shortened, or a group of thousands would take quadratic time."""
    passed = []
    while name in following:
        passed.append(name)
        name = following[name]
    following.update(dict.fromkeys(passed, name))
    return name


def _are_equal(one: Place | bytes, other: Place | bytes) -> bool:
    """Whether two annotations have the same bytes. One that cannot be read may differ."""
    with suppress_file_faults(ClipError, OSError):
        first, second = (place if isinstance(place, bytes) else content_at(place) for place in (one, other))
        contents = [content.read_bytes() if isinstance(content, Path) else content for content in (first, second)]
        return isinstance(contents[0], bytes) and contents[0] == contents[1]
    return one == other
