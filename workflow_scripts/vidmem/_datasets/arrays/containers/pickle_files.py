"""The files of pickle.dump and torch.save. Source: the module torch.serialization.

torch.save keeps the numbers of its tensors outside the pickle, in storages. They are members of a zip, or follow the pickle
in the legacy format. For a tensor in a plain pickle, the storage is a string that holds a whole file of the legacy format.

Special cases:
    * Pickles of Python 2 and 3 are read. Tensors may come from any device, be views, or have the types bfloat16 and float8.
    * Nested keys are joined by `/`. The first tensor of a `TensorDataset` under the key `train` is `train/tensors/0`.
    * A tensor that repeats its numbers, as after `expand`, is refused. Call `.contiguous()` before you save it.
    * A pickle with over 8 million instructions is refused. A tensor takes 30 to 90 of them, so stack your images into one
      array.
    * Long byte strings count as not read.
"""

from __future__ import annotations

import zipfile
from collections.abc import Callable
from functools import cache, partial
from typing import Any, NamedTuple

from ...._base.pickle_parser import PERSISTENT, TORCH_MAGIC, Budget, Call, Parser
from ...._base.unpacking import member_blocks
from .entries import Entries, Opaque, as_parameters, below, sizes, unread_rest
from .pickled_arrays import Storage, storage_type
from .pickled_objects import EMBEDDED_STORAGE, Walk
from .pickled_strings import region_of, word
from .regions import Region, zip_member
from .signatures import START_BYTES, format_of

JOBLIB = Opaque("a file of joblib")


class _OfJoblib(ValueError):
    """joblib writes its arrays between the instructions of a pickle, which then cannot be parsed."""


def _stop_at_joblib(name: str) -> None:
    if "joblib.numpy_pickle" in name:
        raise _OfJoblib(JOBLIB.what)


class _Parsed(NamedTuple):
    """A pickle's value, where it lies, and where its storages lie by their keys."""

    value: Any
    pickle: Region
    storage_at: Callable[[str], Region]
    byte_order: str = "<"


class PickleReader:
    """Reads the pickles of one file, which share the limits on the work."""

    def __init__(self) -> None:
        self._parsing = Budget()
        self._walking = Budget()

    def first(self, region: Region) -> tuple[Entries, Region]:
        """The entries of the pickle or legacy file at the start of a region, and what follows it."""
        parsed, rest = self.parse(region)
        return self.entries(parsed), rest

    def parse(self, region: Region) -> tuple[_Parsed, Region]:
        """The pickle or legacy file at the start of a region, and what follows it."""
        self._parsing.spend(16)  # even an empty pickle takes some time
        stream = region.stream()
        parser = Parser(stream, _stop_at_joblib, self._parsing)
        value = parser.parse()
        keys = []
        if value == TORCH_MAGIC:
            _version, _system, value, keys = (parser.parse() for _ in range(4))
        stated = {_key(one[2]): one for one in parser.persistent_ids if keys and word(one[0]) == "storage"}
        storages = {}
        rest = region.part(stream.tell())
        for key in map(_key, keys):
            size = int.from_bytes(rest.read(8), "little") * storage_type(stated[key])[1]
            storages[key] = rest.part(8, size)
            rest = rest.part(8 + size)
        return _Parsed(value, region, storages.__getitem__), rest

    def entries(self, parsed: _Parsed) -> Entries:
        return Walk(parsed.pickle, partial(self._storage, parsed), self._walking).entries(parsed.value)

    def _storage(self, parsed: _Parsed, call: Call) -> Storage:
        if call.name == EMBEDDED_STORAGE:
            parsed, _ = self.parse(region_of(call.arguments[0], parsed.pickle))
            self._walking.spend(parsed.pickle.size // 2**16)  # many tensors could ask to decode one string
            call = parsed.value
        if call.name != PERSISTENT or word(call.arguments[0][0]) != "storage":
            raise ValueError("a pickle whose data lies in another file")
        stated = call.arguments[0]
        name, itemsize = storage_type(stated)
        is_view = len(stated) > 5 and stated[5]  # before torch 1.0, a storage could be a part of another
        offset, count = sizes(stated[5][1:] if is_view else (0, stated[4]))
        return Storage(parsed.storage_at(_key(stated[2])).part(offset * itemsize, count * itemsize), name, parsed.byte_order)


def _key(stated: Any) -> str:
    return str(stated) if isinstance(stated, int) else word(stated)


def pickle_entries(region: Region) -> Entries:
    """The entries of a pickle or a legacy file. Several of them in one file are numbered like the places of a list."""
    reader = PickleReader()
    parts = []
    while format_of(region.read(START_BYTES)) == "pickle":
        try:
            entries, region = reader.first(region)
        except _OfJoblib:
            return [("", JOBLIB)]
        parts.append(entries)
    numbered = [entry for number, part in enumerate(parts) for entry in below(str(number) if len(parts) > 1 else "", part)]
    return numbered + unread_rest(region.size)


def torch_folder(names: list[str]) -> str | None:
    """The folder in which a zip of torch.save has its members, with its slash; None for another zip."""
    folder = "".join(names[0].partition("/")[:2]) if names else ""
    return folder if f"{folder}data.pkl" in names and {f"{folder}version", f"{folder}.data/version"} & set(names) else None


def torch_entries(region: Region, archive: zipfile.ZipFile, folder: str) -> Entries:
    """The entries of a zip of torch.save or of TorchScript."""

    @cache  # the views of a compressed storage share one unpacked file
    def member(name: str) -> Region:
        info = archive.getinfo(folder + name)
        return zip_member(region, info, partial(member_blocks, archive, info))

    names = archive.namelist()
    is_big_endian = f"{folder}byteorder" in names and member("byteorder").read(3) == b"big"
    reader = PickleReader()
    parsed, _ = reader.parse(member("data.pkl"))
    parsed = parsed._replace(storage_at=lambda key: member(f"data/{key}"), byte_order=">" if is_big_endian else "<")
    entries = reader.entries(parsed)
    return as_parameters(entries) if f"{folder}constants.pkl" in names else entries
