"""Which items the sampler of a DataLoader gives in all epochs and on all ranks together.

The samplers of torch, accelerate and Lightning are known by what they hold. Any other is copied, and the copy is drawn from.
"""

from __future__ import annotations

import copy
import operator
from collections.abc import Hashable, Iterator, Sequence
from contextlib import suppress
from itertools import batched, product
from typing import Any, NamedTuple

from ..errors import VidmemError
from .loader_parts import FILES_HINT, is_of_package, n_ranks, parts_of, rank_names, shallow_copy, stated_length, stated_ranks
from .python_objects import is_collection

LIGHTNING = ("lightning", "lightning_fabric", "pytorch_lightning")
EPOCHS = 8
"""Epochs in which an unknown sampler must give the same items, so that these count as a fixed subset."""
MOST_PASSES = 30
"""A sampler is endless if it states no length, and gives so many times more indices than its data set has items."""
FEWEST_DRAWS = 5000
"""The sampler of a small data set may give this many all the same."""


class Drawn(NamedTuple):
    """What a sampler gives.

    Attributes:
        batches: keys of the data set, each of them once.
        is_shared_out: whether a known library divides them among the ranks, so that nobody else does.
        doubt: why it may give further keys, as a part of a sentence; '' if it gives none.
    """

    batches: Sequence[Sequence[Any]]
    is_shared_out: bool = False
    doubt: str = ""


def drawn_by(sampler: Any, dataset: Any, has_batches: bool, name: str) -> Drawn:
    """All that a sampler or a batch sampler gives. Its state stays as it is, but the global random generators advance.

    Raises:
        VidmemError: it can be read only once, or it is endless and leaves items out. `name` is that of the argument.
    """
    from torch.utils import data

    if is_of_package(sampler, "accelerate") and hasattr(sampler, "batch_sampler"):  # it takes a share, or skips batches
        inner = drawn_by(sampler.batch_sampler, dataset, True, name)
        return inner._replace(is_shared_out=inner.is_shared_out or hasattr(sampler, "num_processes"))
    if _iterates_as(sampler, data.BatchSampler):
        inner = drawn_by(sampler.sampler, dataset, False, name)
        return inner._replace(batches=[*batched((key for (key,) in inner.batches), sampler.batch_size, strict=False)])
    if isinstance(sampler, data.DistributedSampler) and is_of_package(sampler.dataset, *LIGHTNING):
        # Its data set wraps the user's sampler, and may have a list of what that has drawn.
        held = [part for part in vars(sampler.dataset).values() if not isinstance(part, list | None)]
        wrapped = held[0] if len(held) == 1 else list(sampler.dataset)
        return drawn_by(wrapped, dataset, has_batches, name)._replace(is_shared_out=True)
    if (indices := _known_indices(sampler)) is not None:
        return Drawn([(index,) for index in indices], isinstance(sampler, data.DistributedSampler))
    return _by_trial(sampler, dataset, has_batches, name)


def _iterates_as(sampler: Any, kind: type[Any]) -> bool:
    """Whether a sampler is of a class, or of a subclass that draws in the same way."""
    return isinstance(sampler, kind) and type(sampler).__iter__ is kind.__iter__


def _known_indices(sampler: Any) -> Sequence[int] | None:
    """The indices from which a sampler of torch draws; None for any other sampler."""
    from torch.utils import data

    is_random = _iterates_as(sampler, data.RandomSampler)
    is_random |= isinstance(sampler, data.RandomSampler) and is_of_package(sampler, "accelerate")
    if is_random or _iterates_as(sampler, data.SequentialSampler):
        return range(len(sampler.data_source))
    if _iterates_as(sampler, data.DistributedSampler):
        return range(len(sampler.dataset))
    if _iterates_as(sampler, data.WeightedRandomSampler):
        return sampler.weights.nonzero().flatten().tolist()
    if _iterates_as(sampler, data.SubsetRandomSampler):
        keys: set[Any] = set(map(_hashable, sampler.indices))
        return sorted(keys)
    return None


def _by_trial(sampler: Any, dataset: Any, has_batches: bool, name: str) -> Drawn:
    """Draw some epochs as each rank would, until all items have come. Batches stay together, since their shapes agree."""
    own, parts = _copy_of(sampler, dataset, name)
    ranked = [part for part in parts if rank_names(part)]
    ranks = range(max((stated_ranks(part) for part in ranked), default=1))
    n_items = len(dataset)
    most = max(MOST_PASSES * n_items, FEWEST_DRAWS)
    missing = set[Hashable](range(n_items))
    seen = set[Hashable]()
    batches = []
    by_epoch = [set[Hashable]() for _ in range(EPOCHS)]
    n_of_one_rank = 0
    is_endless = False
    for epoch, rank in product(range(EPOCHS), ranks):
        _prepare(parts, epoch, rank, may_set_epoch=not hasattr(dataset, "set_epoch"))
        n_draws = 0
        for count, batch in enumerate(_batches_of(own, has_batches)):
            keys = {_hashable(key): key for key in batch}
            by_epoch[epoch].update(keys)
            if new := [key for hashable, key in keys.items() if hashable not in seen]:
                batches.append(new)
            seen.update(keys)
            missing.difference_update(keys)
            if not missing:
                return Drawn(batches, is_shared_out=bool(ranked))
            n_draws += len(batch)
            if n_draws > most and count > stated_length(own):
                is_endless = True
                break
        n_of_one_rank = n_of_one_rank or len(seen)
        if is_endless and rank == ranks[-1]:
            raise VidmemError("a DataLoader that ends", "one whose sampler is endless", name, FILES_HINT)
    if any(keys != seen for keys in by_epoch):
        return Drawn(batches, doubt="its sampler draws other items each time")
    if len(ranks) > 1 and len(seen) == n_of_one_rank:  # it chose its share when it was made
        return Drawn(batches, doubt="its sampler gives the share of one rank")
    return Drawn(batches, is_shared_out=len(ranks) > 1 and len(ranks) >= n_ranks())


def _copy_of(sampler: Any, dataset: Any, name: str) -> tuple[Any, list[Any]]:
    """A copy of a sampler that shares the data set with it, and the objects in the copy that may be changed."""
    shared = {id(part): part for part in parts_of(dataset)}
    with suppress(Exception):  # it may hold an open file or a lock
        own = copy.deepcopy(sampler, dict(shared))
        return own, [part for part in parts_of(own) if id(part) not in shared]
    if isinstance(sampler, Iterator):
        raise VidmemError("a DataLoader that can be read again", "one whose sampler is an iterator", name, FILES_HINT)
    own = shallow_copy(sampler)
    return own, [own]


def _prepare(parts: Sequence[Any], epoch: int, rank: int, may_set_epoch: bool) -> None:
    """Put the copy of a sampler into an epoch of a rank. Its `set_epoch` might pass the epoch on to the shared data set."""
    for part in parts:
        for attribute in rank_names(part):
            setattr(part, attribute, rank)
        if may_set_epoch and hasattr(part, "set_epoch"):
            part.set_epoch(epoch)


def _batches_of(sampler: Any, has_batches: bool) -> Iterator[list[Any]]:
    return ([*drawn] if has_batches else [drawn] for drawn in sampler)


def _hashable(key: Any) -> Hashable:
    """A key of a data set in a form that compares by value. It may be a tensor, or a list such as [index, height, width]."""
    with suppress(TypeError):
        return operator.index(key)
    return tuple(map(_hashable, key)) if is_collection(key) else key
