"""Open a file of arrays, whatever its format, also if it is compressed or a member of an archive.

The first bytes of a file show its format. Only the binary records of CIFAR and STL-10 need their original names.
"""

from __future__ import annotations

import math
import re
import zipfile
from collections import OrderedDict
from collections.abc import Iterator
from pathlib import Path

from ....._base.unpacking import file_blocks, joined
from .....errors import ClipError
from ....video.files import LOADING, check_file, state_of
from ...formats.archives import member_start, open_archive, too_large
from ...items.item import Place
from ...items.places import MEMBER, parse_part
from .dataset_files import idx_entries, idx_header, record_entries
from .entries import Entries, Opaque, container_of
from .numpy_files import HEADER_BYTES, npy_entries, npy_header, npz_entries
from .pickle_files import JOBLIB, pickle_entries, torch_entries, torch_folder
from .regions import SMALL_BYTES, LazyFile, Region, packed_region, reporting_damage, temporary_file, zip_member
from .safetensors_files import safetensors_entries
from .signatures import START_BYTES, dataset_of, format_of, may_be_container
from .stored import Container

MOST_KEPT = 64
"""Most listings of large files that are kept, and most of small ones. A listing holds no descriptor."""
READERS = {"npy": npy_entries, "pickle": pickle_entries, "safetensors": safetensors_entries, "idx": idx_entries}
_LARGE = OrderedDict[tuple, tuple[Container, int]]()
_SMALL = OrderedDict[tuple, tuple[Container, int]]()


class _Limit:
    """A limit on what a file unpacks to, and the most bytes that it was checked against."""

    def __init__(self, most_gb: float) -> None:
        self.most_gb = most_gb
        self.needed = 0

    def check(self, size: int) -> None:
        self.needed = max(self.needed, size)
        if size > self.most_gb * 1e9:
            raise too_large(self.most_gb)


def open_container(place: Place, most_gb: float = math.inf) -> Container | None:
    """The contents of a file, or of a member of an archive. Calling it again is cheap, and threads may share the result.

    Returns:
        None if it has no supported format. So does an archive of other files, unless all of them are .npy files.

    Raises:
        ClipError: it is missing or damaged, claims more data than it has, or unpacks to more than `most_gb` gigabytes.
        MachineError: there is no room to unpack it.
    """
    path = Path(place.file).absolute()
    check_file(path)
    limit = _Limit(most_gb)
    with LOADING, reporting_damage():
        key = (path, place.part, state_of(path))
        for kept in (_LARGE, _SMALL):
            if key in kept:
                kept.move_to_end(key)
                container, needed = kept[key]
                limit.check(needed)
                return container
        if (found := _listed(path, place.part, limit)) is None:
            return None
        container, size = found
        kept = _LARGE if max(size, limit.needed) > SMALL_BYTES else _SMALL
        kept[key] = (container, limit.needed)
        if len(kept) > MOST_KEPT:
            kept.popitem(last=False)
        return container


def _listed(path: Path, part: str, limit: _Limit) -> tuple[Container, int] | None:
    """The contents at a place, and its size in bytes."""
    kind, *values = parse_part(part)
    name = values[0] if kind == MEMBER else path.name
    file = LazyFile(lambda: open(path, "rb"), path)
    try:
        region = _member(path, file, name, limit) if kind == MEMBER else file.whole()
        if region is None or (entries := _entries(name, region, limit)) is None:
            return None
    finally:
        file.close()  # a trainer may want to delete the checkpoints that were only listed
    container = container_of(entries)
    count = sum(math.prod(array.shape) for array in container.arrays.values() if not array.is_parameter)
    if count > region.size:  # a pickle may refer to the same data any number of times
        limit.check(count)
    return container, region.size


def _member(path: Path, file: LazyFile, name: str, limit: _Limit) -> Region | None:
    """Where a member of an archive lies; None if its first bytes show no container."""
    member = open_archive(path, limit.most_gb).members.get(name)
    if member is None:
        raise ClipError("missing", "no such member of its archive")
    if not may_be_container(name, member_start(member, START_BYTES)) or not member.size:
        return None
    entry = member.entry

    def blocks() -> Iterator[bytes]:
        return open_archive(path).blocks(entry)  # keeping the archive would keep it open

    archive = file.whole()
    if isinstance(entry, zipfile.ZipInfo):
        region = zip_member(archive, entry, blocks)
    elif format_of(archive.read(START_BYTES)) == "compressed":
        region = packed_region(blocks, entry.size)
    else:
        region = archive.part(entry.offset, entry.size)
    limit.check(0 if region.file is file else region.size)
    return region


def _entries(name: str, region: Region, limit: _Limit) -> Entries | None:
    if (dataset := dataset_of(name)) and (entries := record_entries(region, dataset)):
        return entries
    match found := format_of(region.read(START_BYTES)):
        case "compressed":
            return _of_compressed(re.sub(r"\.(gz|bz2|xz)$", "", name), region, limit)
        case "zip":
            return _of_zip(name, region, limit)
        case "joblib":
            return [("", JOBLIB)]
    return READERS[found](region) if found else None


def _of_compressed(name: str, region: Region, limit: _Limit) -> Entries | None:
    def blocks() -> Iterator[bytes]:
        return file_blocks(region.stream()) or iter(())

    start = joined(blocks(), HEADER_BYTES)
    if not may_be_container(name, start[:START_BYTES]):
        return None
    match format_of(start[:START_BYTES]):
        case "compressed":
            return [("", Opaque("a file that was compressed twice", "unpack it"))]
        case "npy":
            limit.check(npy_header(start).end)
        case "idx":
            shape, dtype, _ = idx_header(start)
            limit.check(math.prod(shape) * dtype.itemsize)
    unpacked = LazyFile(lambda: temporary_file(blocks(), limit.most_gb)).whole()
    limit.check(unpacked.size)
    return _entries(name, unpacked, limit)


def _of_zip(name: str, region: Region, limit: _Limit) -> Entries | None:
    archive = zipfile.ZipFile(region.stream())
    members = archive.infolist()
    folder = torch_folder(archive.namelist())
    is_npz = name.lower().endswith(".npz") or all(info.filename.endswith(".npy") for info in members)
    if folder is None and not is_npz:
        return None
    limit.check(sum(info.file_size for info in members if info.compress_type != zipfile.ZIP_STORED))
    region.part(0, sum(info.compress_size for info in members))  # members could overlap
    entries = npz_entries(region, archive) if folder is None else torch_entries(region, archive, folder)
    if region.read(4) == b"PK\3\4" and all(info.header_offset for info in members):  # a zip is listed from its end
        return [*entries, ("start", Opaque("earlier arrays in the same file", "save each array to a file of its own"))]
    return entries
