"""Open a file of arrays, whatever its format."""

from __future__ import annotations

import io
import math
import zipfile
from functools import lru_cache, partial
from pathlib import Path

from numpy.lib import format as npy

from ...._base.unpacking import joined, member_blocks
from ...._video.files import LOADING, check_file, state_of
from ...formats.archives import too_large
from ...items.item import Place
from .regions import LazyFile, Region, packed_region, reporting_damage
from .signatures import START_BYTES, format_of
from .stored import Container, array_in


def open_container(place: Place, most_gb: float = math.inf) -> Container | None:
    """The contents of a file; None if it has no supported format. Raises ClipError if it is damaged or beyond a limit."""
    path = Path(place.file)
    check_file(path)
    with LOADING, reporting_damage():
        return None if place.part else _opened(path, state_of(path), most_gb)


@lru_cache(maxsize=64)
def _opened(path: Path, state: tuple[int, ...], most_gb: float) -> Container | None:
    region = LazyFile(partial(open, path, "rb")).whole()
    container = Container()
    found = format_of(path.name, region.read(START_BYTES))
    if found == "npy":
        _add(container, "", region, region.read(2**14))
        return container
    if found != "zip":
        return None
    archive = zipfile.ZipFile(region.stream())
    if not all(name.endswith(".npy") for name in archive.namelist()):
        return None
    if sum(info.file_size for info in archive.infolist() if info.compress_type) > most_gb * 1e9:
        raise too_large(most_gb)
    for info in archive.infolist():
        blocks = partial(member_blocks, archive, info)
        _add(container, info.filename.removesuffix(".npy"), packed_region(blocks, info.file_size), joined(blocks(), 2**14))
    return container


def _add(container: Container, key: str, region: Region, start: bytes) -> None:
    stream = io.BytesIO(start)
    read = npy.read_array_header_1_0 if npy.read_magic(stream) == (1, 0) else npy.read_array_header_2_0
    shape, fortran, dtype = read(stream)
    if dtype.kind not in "buifU":
        container.opaque[key] = "an array of Python objects: save it as numbers"
        return
    array = array_in(region.part(stream.tell()), shape, dtype, "F" if fortran else "C")
    if dtype.kind == "U":
        container.texts[key] = lambda: array.read().ravel().tolist()
    else:
        container.arrays[key] = array
