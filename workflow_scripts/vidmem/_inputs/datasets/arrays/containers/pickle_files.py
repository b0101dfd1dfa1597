"""The files of pickle.dump and torch.save. Source: the module torch.serialization.

torch.save keeps the numbers of its tensors outside the pickle, in storages. They are members of a zip, or follow the pickle
in the legacy format. For a tensor in a plain pickle, the storage is a string that holds a whole file of the legacy format.
"""

from __future__ import annotations

import zipfile
from collections.abc import Callable
from functools import cache, partial
from typing import Any, NamedTuple

from ....._base.unpacking import member_blocks
from ....._base.unpickling import PERSISTENT, TORCH_MAGIC, Budget, InertUnpickler, Name, StandIn
from .entries import Entries, Opaque, as_parameters, below, sizes, unread_rest
from .pickled_arrays import Storage, numpy_scalar, storage_type
from .pickled_objects import EMBEDDED_STORAGE, Walk
from .pickled_strings import as_bytes, region_of, word
from .regions import Region, zip_member
from .signatures import START_BYTES, format_of

JOBLIB = Opaque("a file of joblib")


class _OfJoblib(ValueError):
    """joblib writes its arrays between the instructions of a pickle, which then cannot be loaded."""


def _stop_at_joblib(name: str) -> None:
    if "joblib.numpy_pickle" in name:
        raise _OfJoblib(JOBLIB.what)


def _allowed_names(pickle: Region, budget: Budget) -> dict[str, Callable]:
    """The names that a pickle may call, each with our function that replaces it. All others become stand-ins."""
    scalar = partial(numpy_scalar, pickle, budget)
    return {
        "_codecs.encode": as_bytes,
        "builtins.bytes": as_bytes,
        "builtins.bytearray": as_bytes,
        "__builtin__.bytes": as_bytes,
        "__builtin__.bytearray": as_bytes,
        "copyreg._reconstructor": _instance,
        "copy_reg._reconstructor": _instance,
        "numpy._core.multiarray.scalar": scalar,
        "numpy.core.multiarray.scalar": scalar,
    }


def _instance(kind: Any, base: Any, contents: Any) -> StandIn:
    """The protocols 0 and 1 make an object from its class, and from its contents if it is a list or a dictionary."""
    return StandIn(kind.text if isinstance(kind, Name) else "", () if contents is None else (contents,))


class _Loaded(NamedTuple):
    """A pickle's value, where it lies, and where its storages lie by their keys."""

    value: Any
    pickle: Region
    storage_at: Callable[[str], Region]
    byte_order: str = "<"


class PickleReader:
    """Reads the pickles of one file, which share the limits on the work."""

    def __init__(self) -> None:
        self._loading = Budget()
        self._walking = Budget()

    def first(self, region: Region) -> tuple[Entries, Region]:
        """The entries of the pickle or legacy file at the start of a region, and what follows it."""
        loaded, rest = self.load(region)
        return self.entries(loaded), rest

    def load(self, region: Region) -> tuple[_Loaded, Region]:
        """The pickle or legacy file at the start of a region, and what follows it."""
        self._loading.spend(16)  # even an empty pickle takes some time
        stream = region.stream()
        unpickler = InertUnpickler(stream, _allowed_names(region, self._loading), _stop_at_joblib, self._loading)
        value = unpickler.load()
        keys = []
        if value == TORCH_MAGIC:
            _version, _system, value, keys = (unpickler.load() for _ in range(4))
        stated = {_key(one[2]): one for one in unpickler.persistent_ids if keys and word(one[0]) == "storage"}
        storages = {}
        rest = region.part(stream.tell())
        for key in map(_key, keys):
            size = int.from_bytes(rest.read(8), "little") * storage_type(stated[key])[1]
            storages[key] = rest.part(8, size)
            rest = rest.part(8 + size)
        return _Loaded(value, region, storages.__getitem__), rest

    def entries(self, loaded: _Loaded) -> Entries:
        return Walk(loaded.pickle, partial(self._storage, loaded), self._walking).entries(loaded.value)

    def _storage(self, loaded: _Loaded, call: StandIn) -> Storage:
        if call.name == EMBEDDED_STORAGE:
            loaded, _ = self.load(region_of(call.arguments[0], loaded.pickle))
            self._walking.spend(loaded.pickle.size // 2**16)  # many tensors could ask to decode one string
            call = loaded.value
        if call.name != PERSISTENT or word(call.arguments[0][0]) != "storage":
            raise ValueError("a pickle whose data lies in another file")
        stated = call.arguments[0]
        name, itemsize = storage_type(stated)
        is_view = len(stated) > 5 and stated[5]  # before torch 1.0, a storage could be a part of another
        offset, count = sizes(stated[5][1:] if is_view else (0, stated[4]))
        return Storage(loaded.storage_at(_key(stated[2])).part(offset * itemsize, count * itemsize), name, loaded.byte_order)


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
    loaded, _ = reader.load(member("data.pkl"))
    loaded = loaded._replace(storage_at=lambda key: member(f"data/{key}"), byte_order=">" if is_big_endian else "<")
    entries = reader.entries(loaded)
    return as_parameters(entries) if f"{folder}constants.pkl" in names else entries
