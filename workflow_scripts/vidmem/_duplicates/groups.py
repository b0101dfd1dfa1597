"""Links between items, and the groups that they connect."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping

Links = Mapping[str, Collection[str]]
"""Clip id -> the ids that it is linked to."""


def both_ways(pairs: Iterable[tuple[str, str]]) -> dict[str, set[str]]:
    """Pairs as Links."""
    links = defaultdict[str, set[str]](set)
    for one, other in pairs:
        links[one].add(other)
        links[other].add(one)
    return dict(links)


def components(names: Iterable[str], links: Links) -> Iterator[list[str]]:
    """The connected groups of some names, each once, with all that they reach. Nearer members come first.

    >>> list(components("adb", both_ways(["ab", "bc"])))
    [['a', 'b', 'c'], ['d']]
    """
    seen = set[str]()
    for name in names:
        if name not in seen:
            seen.add(name)
            for member in (group := [name]):
                group += (new := sorted({*links.get(member, ())} - seen))
                seen.update(new)
            yield group
