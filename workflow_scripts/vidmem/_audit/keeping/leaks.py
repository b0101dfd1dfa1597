"""The items of a set that share footage with another set."""

from __future__ import annotations

import math
from collections.abc import Collection

from ..._base.groups import both_ways
from ..footage.shared_footage import DUPLICATE, NEAR, OVERLAP
from ..verify.grades import COPY
from .pairs import LEAKING, Pairs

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
            if not relation and name not in against and _holds_decided_copy(pairs, name, other, links[name]):
                relation = NEAR
            if not relation:
                continue
            if name not in leaks or LEAKING.index(relation) < LEAKING.index(leaks[name][0]):
                leaks[name] = relation, other
            due += sorted(one for one in links[name] - seen if one not in leaks)
            seen |= links[name]
    return leaks


def _holds_decided_copy(pairs: Pairs, name: str, other: str, neighbours: Collection[str]) -> bool:
    """Whether an item holds all of one that a person has called a copy of `other`. No test would show that."""
    decided = (one for one in neighbours if pairs.decision(one, other) == COPY)
    return not pairs.decision(name, other) and any(pairs.shared(one, name).own_s < math.inf for one in decided)
