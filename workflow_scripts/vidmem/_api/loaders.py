"""How to read all that a loader, a data set or a stream gives a training, and no more.

One epoch on one rank leaves items out, and their copies would go unnoticed. The whole data set may hold held-out items.

Special cases:
    * In a distributed training, a stream or a subset may be the share of one rank. It is whole only if a known library
      shares it out. A data set that takes its share silently, without an attribute such as `rank`, is not recognized.
    * A data set with `set_epoch` may draw its windows by the epoch, which a second read would not show.
"""

from __future__ import annotations

import itertools
import sys
from collections.abc import Iterable, Iterator, Mapping, MappingView, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from .._inputs.datasets.items.guesses import spread
from ..errors import VidmemError
from .loader_parts import FILES_HINT, LONGEST, is_of_package, n_ranks, parts_of, shallow_copy, stated_length, stated_ranks
from .python_objects import is_collection, samples_in
from .samplers import LIGHTNING, drawn_by

READ_AGAIN = 32
"""Items that are read a second time."""
FEWEST_BATCHES = 8
"""Batches that are read a second time, however large they are. A smaller data set is read that often."""
ONE_SHARE = "it may be the share of one rank"
_LIST_ITERATORS: tuple[type, ...] = type(iter([])), type(iter(()))


@dataclass(frozen=True)
class Reading:
    """How some real data is read.

    Attributes:
        whole: gives each item.
        again: gives items a second time, each of which should be one of `whole`; None if that cannot be done.
        positions: for each entry of `again`, that of `whole` which it repeats; None for a stream, whose order may change.
        length: the number of items that it states; 0 for none.
        ends: whether it is known to end.
        doubt: why a training may get further items, as a part of a sentence; '' if nothing suggests that.
    """

    whole: Any
    again: Any = None
    positions: Sequence[int] | None = None
    length: int = 0
    ends: bool = False
    doubt: str = ""


@dataclass(frozen=True)
class _Indexed:
    """Some items of a data set. Iterating the data set itself would not end if it takes its index modulo its length."""

    dataset: Any
    indices: Sequence[int]

    def __iter__(self) -> Iterator[Any]:
        return (self.dataset[index] for index in self.indices)


def is_loaded(value: Any) -> bool:
    """Whether a value makes its items while it is read. A path, an array or a list has them already."""
    if isinstance(value, list | tuple | set | frozenset | Mapping | MappingView) or type(value) in _LIST_ITERATORS:
        return False
    is_table = any(hasattr(value, name) for name in ("ndim", "columns", "to_pylist"))
    return is_collection(value) and not is_table and samples_in(value) is None


def reading_of(value: Any, name: str) -> Reading:
    """How to read a value for which is_loaded holds. A DataLoader of the user is not iterated, so its epoch goes on.

    Raises:
        VidmemError: see check_ends and drawn_by.
    """
    value = _unwrapped(value)
    check_ends(value, name)
    if _is_of_torch(value, "DataLoader"):
        return _of_stream_loader(value) if _is_of_torch(value.dataset, "IterableDataset") else _of_loader(value, name)
    if not _is_indexed(value):
        return _of_stream(value, is_shared_out=False)
    positions = _positions(len(value), 1)
    whole = _Indexed(value, range(len(value)))
    return Reading(whole, _Indexed(value, positions), positions, len(value), True, _dataset_doubt(value, False))


def check_ends(value: Any, name: str) -> None:
    """Raise VidmemError if a value shows that it is endless before it is read. `name` is that of the argument."""
    value = _unwrapped(value)
    dataset = value.dataset if _is_of_torch(value, "DataLoader") else value
    is_endless = isinstance(dataset, itertools.cycle) or (_is_indexed(dataset) and len(dataset) >= LONGEST)
    if is_of_package(dataset, "webdataset") and getattr(dataset, "nsamples", -1) <= 0:
        is_endless = getattr(dataset, "repetitions", 1) >= LONGEST
    if is_endless:
        raise VidmemError("real data that ends", f"an endless {type(dataset).__name__}", name, FILES_HINT)


def _unwrapped(value: Any) -> Any:
    """The loader inside a progress bar, or inside the wrapper of Fabric, which only moves batches to a device."""
    if is_of_package(value, "tqdm") and is_loaded(value.iterable):
        return _unwrapped(value.iterable)
    held = vars(value).values() if is_of_package(value, *LIGHTNING) else ()
    return next((part for part in held if _is_of_torch(part, "DataLoader")), value)


def _is_of_torch(value: Any, kind: str) -> bool:
    """Whether a value is of a class of torch.utils.data. torch is not imported to find out."""
    data = sys.modules.get("torch.utils.data")
    return data is not None and isinstance(value, getattr(data, kind))


def _is_indexed(value: Any) -> bool:
    if not (hasattr(value, "__getitem__") and hasattr(value, "__len__")) or _is_of_torch(value, "IterableDataset"):
        return False
    is_dataset = _is_of_torch(value, "Dataset") or is_of_package(value, "datasets")
    return is_dataset or isinstance(value, Sequence) or not isinstance(value, Iterable)


def _positions(n_batches: int, batch_size: int) -> list[int]:
    """The batches that are read again. They come in reverse, since a worker may start from the same seed each time."""
    chosen = spread(range(n_batches), max(FEWEST_BATCHES, READ_AGAIN // batch_size))[::-1]
    return [*itertools.islice(itertools.cycle(chosen), max(len(chosen), FEWEST_BATCHES))]


def _like(loader: Any, dataset: Any, **order: Any) -> Any:
    """A new DataLoader that makes its items as another one does."""
    kept = ("collate_fn", "num_workers", "worker_init_fn", "multiprocessing_context")
    return sys.modules["torch.utils.data"].DataLoader(dataset, **order, **{name: getattr(loader, name) for name in kept})


def _of_loader(loader: Any, name: str) -> Reading:
    """The reading of a DataLoader whose data set has an index."""
    dataset, has_batches = loader.dataset, loader.batch_sampler is not None
    drawn = drawn_by(loader.batch_sampler if has_batches else loader.sampler, dataset, has_batches, name)
    positions = _positions(len(drawn.batches), max(map(len, drawn.batches), default=1))
    # Without a batch sampler, a sampler may still give lists, with which the data set makes a batch.
    gives_lists = not has_batches and _is_of_torch(loader.sampler, "BatchSampler")

    def loader_of(batches: Iterable[Sequence[Any]]) -> Any:
        if has_batches:
            return _like(loader, dataset, batch_sampler=[[*batch] for batch in batches])
        return _like(loader, dataset, batch_size=None, sampler=[[*batch] if gives_lists else batch[0] for batch in batches])

    length = sum(map(len, drawn.batches))
    doubt = drawn.doubt or _dataset_doubt(dataset, drawn.is_shared_out, is_subset=length < len(dataset))
    again = loader_of(drawn.batches[position] for position in positions)
    return Reading(loader_of(drawn.batches), again, positions, length, True, doubt)


def _dataset_doubt(dataset: Any, is_shared_out: bool, is_subset: bool = False) -> str:
    parts = parts_of(dataset)
    is_subset = is_subset or any(_is_of_torch(part, "Subset") for part in parts)
    if any(stated_ranks(part) > 1 for part in parts) or (is_subset and not is_shared_out and n_ranks() > 1):
        return ONE_SHARE
    return "it may give other pixels in each epoch" if any(hasattr(type(part), "set_epoch") for part in parts) else ""


def _of_stream_loader(loader: Any) -> Reading:
    """The reading of a DataLoader whose data set is a stream."""
    stream = loader.dataset
    is_wrapped = is_of_package(stream, "accelerate")
    # The dispatcher of accelerate reads the whole stream on one rank, and sends the others their shares.
    is_shared_out = is_wrapped or (is_of_package(loader, "accelerate") and hasattr(loader, "slice_fn"))
    reading = _of_stream(stream.dataset if is_wrapped else stream, is_shared_out)
    if is_of_package(loader, "accelerate") and is_of_package(stream, "datasets") and not is_shared_out:
        reading = replace(reading, doubt=ONE_SHARE)  # accelerate takes some of its files, which leaves no trace
    batched = partial(_like, loader, reading.whole, batch_size=loader.batch_size)
    return replace(reading, whole=batched(), again=None if reading.again is None else batched())


def _of_stream(stream: Any, is_shared_out: bool) -> Reading:
    attributes = vars(stream) if is_of_package(stream, "datasets") else {}
    if shares := [name for name, held in attributes.items() if hasattr(held, "world_size")]:  # of split_dataset_by_node
        stream, is_shared_out = shallow_copy(stream), True
        vars(stream).update(dict.fromkeys(shares))
    parts = parts_of(stream)
    doubt = ""
    if any(stated_ranks(part) > 1 for part in parts) or (n_ranks() > 1 and not is_shared_out):
        doubt = ONE_SHARE
    elif any(map(_leaves_items_out, parts)):
        doubt = "it draws other items each time"
    ends = is_of_package(stream, "datasets", "webdataset") and not any(map(_may_repeat, parts))
    return Reading(stream, None if isinstance(stream, Iterator) else stream, None, stated_length(stream), ends, doubt)


def _leaves_items_out(part: Any) -> bool:
    """Whether a loader inside an unknown wrapper drops items or draws with replacement, or WebDataset cuts its epoch."""
    if is_of_package(part, "webdataset"):
        return getattr(part, "nsamples", -1) > 0
    return any(getattr(part, "__dict__", {}).get(name) is True for name in ("drop_last", "replacement"))


def _may_repeat(part: Any) -> bool:
    """Whether a stage of a stream of WebDataset or of Hugging Face's datasets may go on for ever."""
    source = getattr(part, "__dict__", {}).get("generate_examples_fn")
    is_from_generator = getattr(source, "__module__", "").endswith(".generator")
    return is_from_generator or type(part).__name__.startswith(("Resampled", "Repeat"))
