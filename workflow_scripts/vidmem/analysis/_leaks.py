"""The items of a set that share footage with another set."""

from __future__ import annotations

from collections.abc import Collection

from ..search._shared_footage import DUPLICATE, NEAR, OVERLAP
from ._groups import both_ways
from ._pairs import LEAKING, Pairs

VERBS = {DUPLICATE: "duplicates", OVERLAP: "overlaps", NEAR: "is nearly identical to"}


def find_leaks(pairs: Pairs, against: Collection[str]) -> dict[str, tuple[str, str]]:
    """Each leak -> its closest relation, and the item of the other set that it has it with; clip ids.

    The search tests only some members of a large group. So whatever shares footage with a leak is tested, too, and always
    against the other set itself: a neighbour of a leak need not be one.
    """
    links = both_ways(pairs.related(*LEAKING))
    leaks: dict[str, tuple[str, str]] = {}
    for other in sorted(links.keys() & {*against}):
        seen = {other, *links[other]}
        for name in (due := sorted(links[other])):
            relation = "" if name in against else pairs.shared(name, other).relation
            if not relation:
                continue
            if name not in leaks or LEAKING.index(relation) < LEAKING.index(leaks[name][0]):
                leaks[name] = relation, other
            due += sorted(one for one in links[name] - seen if one not in leaks)
            seen |= links[name]
    return leaks
