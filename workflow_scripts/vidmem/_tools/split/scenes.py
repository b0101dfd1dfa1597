"""Keep the items of one scene on one side, and divide a scene that is too large for that at its weakest links.

Special cases:
    * Items are of one scene if a chain of `same scene` pairs joins them.
    * A scene is too large if it has over twice the wanted examples, and one more. It is divided only if whole scenes give less
      than two thirds of the wanted examples. The same holds within a class of which the scene has more than half.
    * If most labels have only one scene each, they name takes or persons, and some labels are held out whole.
    * Scenes do not join the sources that `--sources` states, unless you add `--scenes`. They do join the sources that vidmem
      recognizes by itself, such as episodes. A scene that two known sources share is never a leak.
    * A new file goes to the side of its scene. It is left out if it would join a scene of each side. If its scene is on both
      sides already, it goes into training, unless it resembles only held-out files or the held-out side is too small.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import NamedTuple

from ..._audit.keeping.tables import TRAINING
from ..._base.groups import both_ways, components
from .holding_out import Labels, held_out_groups, quotas_of, smallest_group
from .side_names import HELD_OUT, LEFT_OUT, SIDES

MIN_FILLED = 2 / 3
"""Fraction of the wanted examples that whole scenes must give. Equal scenes that are not too large always give this much."""

Group = list[str]
"""The ids of items that are never parted, because they share footage, an example or a known source."""


class SceneLink(NamedTuple):
    """Two items of one scene, and their similarity. `is_leak` says whether it is a leak to part them."""

    score: float
    one: str
    other: str
    is_leak: bool


def sides_by_scene(
    groups: Sequence[Group],
    settled: Mapping[str, str],
    links: Sequence[SceneLink],
    labels: Callable[[Iterable[str]], Labels],
    share: float,
    seed: int,
) -> dict[str, str]:
    """Id -> side, for the items of the groups that have none yet.

    Args:
        groups: in a seeded order.
        settled: id -> side. It has all the items of a group, or none.
        labels: counts the examples of some items.
        share: of the examples that is to be held out, 0 to 1.
    """
    together = [(group[0], name) for group in groups for name in group[1:]]
    order = [name for group in groups for name in group]
    scenes = [*components(order, both_ways([*together, *((link.one, link.other) for link in links)]))]
    sides = _following(groups, scenes, settled, links)

    def choose(free: Sequence[Group], following: Mapping[str, str]) -> dict[str, str]:
        known = {**settled, **following}
        training, held = (labels(name for name in known if known[name] == side) for side in SIDES)
        sizes = [*map(labels, free)]
        chosen = held_out_groups(sizes, training, held, share, seed)
        if free and not chosen and not held and (training or len(free) > 1):
            chosen = {smallest_group(sizes, training)}
        return {**following, **{name: SIDES[number in chosen] for number, group in enumerate(free) for name in group}}

    free = [scene for scene in scenes if not any(name in settled for name in scene)]
    whole = choose(free, sides)
    known = {**settled, **whole}
    held = labels(name for name in known if known[name] == HELD_OUT)
    sizes = [labels(name for name in scene if known[name] != LEFT_OUT) for scene in scenes]
    limits = {name: limit for scene, limit in zip(scenes, _limits(sizes, held, share, seed)) if limit for name in scene}
    loose = [group for group in groups if group[0] in limits and group[0] not in settled and known[group[0]] != LEFT_OUT]
    if not loose:
        return whole
    pieces = _pieces(loose, links, lambda names: labels(names).total(), limits)
    moved = {name for piece in pieces for name in piece}
    free = [scene for scene in free if scene[0] not in moved]  # first, so that no more is divided than the fraction needs
    return choose([*free, *pieces], {name: side for name, side in sides.items() if name not in moved})


def _following(
    groups: Sequence[Group], scenes: Sequence[Group], settled: Mapping[str, str], links: Sequence[SceneLink]
) -> dict[str, str]:
    """Id -> side, for the new items of the scenes in which others have a side."""
    group_of = {name: group for group in groups for name in group}
    near = both_ways((link.one, link.other) for link in links)
    leaking = both_ways((link.one, link.other) for link in links if link.is_leak)
    sides = dict(settled)

    def sides_of(names: Iterable[str], linked: Mapping[str, set[str]]) -> set[str]:
        return {sides.get(other, "") for name in names for other in linked.get(name, ())} & {*SIDES}

    for scene in scenes:
        placed = [name for name in scene if settled.get(name) in SIDES]
        is_divided = any(sides_of([name], near) - {settled[name]} for name in placed)
        waiting = [name for name in scene if name in settled]
        for reached in waiting:  # it grows outwards from the settled items
            for group in (group_of[name] for name in sorted(near.get(reached, ())) if name not in sides):
                is_bridge = not is_divided and len(sides_of(group, leaking)) > 1
                side = min(sides_of(group, leaking) or sides_of(group, near), key=SIDES.index, default=TRAINING)
                sides |= dict.fromkeys(group, LEFT_OUT if is_bridge else side)
                waiting += group
    return {name: side for name, side in sides.items() if name not in settled}


def _limits(scenes: Sequence[Labels], held: Labels, share: float, seed: int) -> list[int]:
    """For each scene, the most examples that a piece may have; 0 if it stays whole. `held` is what whole scenes hold out."""
    quotas = quotas_of(scenes, share, seed)
    wanted = quotas.total()
    totals = Counter[str]()
    for scene in scenes:
        totals.update(scene)
    is_missed = _is_short(held.total(), wanted) or not held or _is_too_large(held.total(), wanted)
    limits = []
    for scene in scenes:
        needs = [wanted] if is_missed and _is_too_large(scene.total(), wanted) else []
        for label, size in scene.items():
            quota = quotas[label]
            if 2 * size > totals[label] and _is_too_large(size, quota) and _is_short(held[label], quota):
                needs.append(quota)
        limits.append(min(needs) + 1 if needs else 0)
    return limits


def _is_short(count: int, wanted: int) -> bool:
    return count < min(MIN_FILLED * wanted, wanted - 1)


def _is_too_large(size: int, wanted: int) -> bool:
    return size > 2 * wanted + 1


def _pieces(
    groups: Sequence[Group], links: Sequence[SceneLink], size_of: Callable[[Group], int], limits: Mapping[str, int]
) -> list[Group]:
    """Join groups by single linkage, the most similar first. A piece that meets its limit takes no weaker link either.

    So the links within a piece are stronger than all that leave it. `limits` has the limit for each id.
    """
    number_of = {name: number for number, group in enumerate(groups) for name in group}
    pieces = {number: [*group] for number, group in enumerate(groups)}
    sizes = [*map(size_of, groups)]
    closed = set[int]()
    for link in sorted(links, reverse=True):
        if link.one not in number_of or link.other not in number_of or number_of[link.one] == number_of[link.other]:
            continue
        small, large = sorted((number_of[link.one], number_of[link.other]), key=sizes.__getitem__)
        if small in closed or large in closed or sizes[small] + sizes[large] > limits[link.one]:
            closed |= {small, large}
        else:
            sizes[large] += sizes[small]
            number_of |= dict.fromkeys(pieces[small], large)
            pieces[large] += pieces.pop(small)
    return [pieces[number] for number in dict.fromkeys(number_of[group[0]] for group in groups)]


def leaking_scenes(links: Iterable[SceneLink], sides: Mapping[str, str]) -> dict[str, str]:
    """Id of a held-out item that shares a scene with the training side -> the id of its most similar item there."""
    found = {}
    for link in sorted(link for link in links if link.is_leak):
        for one, other in ((link.one, link.other), (link.other, link.one)):
            if (sides[one], sides[other]) == (HELD_OUT, TRAINING):
                found[one] = other
    return found
