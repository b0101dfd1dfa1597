"""Which groups of examples are held out, so that the whole set and each class come close to the wanted share."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Sequence

from ..._base.seeding import seed_of

TOLERANCE = 0.1
"""A choice is good enough if it misses the wanted numbers by this share of their sum, or by one example."""
ATTEMPTS = 32
"""Orders that are tried if groups are too large for that."""
MIN_CLASSED_SHARE = 0.5
"""Labels are classes if this share of the examples has one that can be on both sides. Else they name takes or persons."""

Labels = Counter[str]
"""Label -> number of examples."""


def held_out_groups(groups: Sequence[Labels], training: Labels, held: Labels, share: float, seed: int) -> set[int]:
    """The numbers of the groups to hold out. No class loses its last training example.

    Args:
        groups: those that may go to either side, in a seeded order. The first that fit are taken.
        training, held: the examples whose side is settled.
        share: of all examples that is to be held out, 0 to 1.

    >>> held_out_groups([Counter(cat=1)] * 4 + [Counter(dog=1)] * 2, Counter(), Counter(), 0.5, 0)
    {0, 1, 4}
    """
    sizes, has_classes = _sizes(groups, training + held)
    if not has_classes:
        return held_out_groups([*map(_unlabelled, groups)], _unlabelled(training), _unlabelled(held), share, seed)
    quotas = _quotas(sizes, share, seed)
    wanted = quotas.total()
    order = list(range(len(groups)))
    attempts = []
    for attempt in range(ATTEMPTS):
        chosen, counts = _first_that_fit(groups, order, held, sizes, quotas)
        missed = (abs(counts.total() - wanted) + sum(abs(counts[label] - quotas[label]) for label in sizes)) / 2
        attempts.append((missed, attempt, chosen))
        if missed <= max(1, TOLERANCE * wanted):
            break
        order.sort(key=lambda number: seed_of("order", seed, attempt, number))
    return min(attempts)[2]


def quotas_of(groups: Sequence[Labels], share: float, seed: int) -> Labels:
    """The examples of each class that are to be held out of some groups. Without classes, all count under the label ''."""
    sizes, has_classes = _sizes(groups, Counter())
    return _quotas(sizes if has_classes else _unlabelled(sizes), share, seed)


def smallest_group(groups: Sequence[Labels], training: Labels) -> int:
    """The number of the smallest group, if possible of one without which training still has all classes."""
    sizes = Counter(training)
    for group in groups:
        sizes.update(group)
    ranks = [(any(size == sizes[label] for label, size in group.items()), group.total()) for group in groups]
    return ranks.index(min(ranks))


def _sizes(groups: Sequence[Labels], settled: Labels) -> tuple[Labels, bool]:
    """The examples of each label, and whether the labels are classes."""
    sizes = Counter(settled)
    spread = Counter(settled)
    for group in groups:
        sizes.update(group)
        spread.update(group.keys())
    classed = sum(size for label, size in sizes.items() if spread[label] > 1)
    return sizes, len(sizes) <= 1 or classed >= MIN_CLASSED_SHARE * sizes.total()


def _unlabelled(labels: Labels) -> Labels:
    return Counter({"": labels.total()})


def _quotas(sizes: Labels, share: float, seed: int) -> Labels:
    """Share out the wanted examples among the classes, by the largest remainder."""
    total = sizes.total()
    wanted = max(1, round(share * total))
    exact = {label: wanted * size / max(1, total) for label, size in sizes.items()}
    quotas = Counter({label: math.floor(value) for label, value in exact.items()})

    def rank(label: str) -> tuple[bool, float, int]:
        return quotas[label] + 1 >= sizes[label], quotas[label] - exact[label], seed_of("class", seed, label)

    quotas.update(sorted(sizes, key=rank)[: wanted - quotas.total()])
    return quotas


def _first_that_fit(
    groups: Sequence[Labels], order: Sequence[int], held: Labels, sizes: Labels, quotas: Labels
) -> tuple[set[int], Labels]:
    """Take the groups that bring their classes closer to the quotas, and then those that bring the sum closer."""
    chosen = set()
    counts = Counter(held)
    lacking = quotas.total() - held.total()
    for by_class in (True, False):
        for number in order:
            group = groups[number]
            if number in chosen or any(counts[label] + size >= sizes[label] for label, size in group.items()):
                continue
            gaps = [(quotas[label] - counts[label], size) for label, size in group.items()]
            if sum(abs(gap - size) - abs(gap) for gap, size in (gaps if by_class else [(lacking, group.total())])) < 0:
                chosen.add(number)
                counts.update(group)
                lacking -= group.total()
    return chosen, counts
