"""Zip and tar files, also tars that were joined with cat, read where they lie. Standard library only.

No name of a member becomes a path on a disk.
"""

from __future__ import annotations

import lzma
import math
import os
import tarfile
import tempfile
import threading
import zipfile
import zlib
from collections.abc import Callable, Iterable, Iterator
from functools import lru_cache, partial
from pathlib import Path
from typing import IO, Any, NamedTuple

from ..._base.machine.faults import raise_if_machine_fault
from ..._base.unpacking import file_blocks, joined, member_blocks
from ..._video.files import LOADING, check_file, state_of
from ...errors import ClipError
from ..items.item import readable

MAX_MEMBERS = 1_000_000
"""Most files and folders of one archive. A listing keeps them all in memory."""
NAME_LENGTH = 256
"""A member counts once more for so many characters of its name."""
MAX_HEADER_BYTES = 2**20
"""Most bytes of the headers of one member, with its long name and its extended attributes."""
END_MARK_BYTES = 2 * tarfile.BLOCKSIZE
RECORD_BYTES = (tarfile.BLOCKSIZE, tarfile.RECORDSIZE, 126 * 512, 200 * 512, *(2**power for power in range(14, 23)))
"""Programs pad a tar with zeros to a multiple of one of these sizes."""
NO_END = "no end mark where the next member should be"
ZEROS = "it has zeros where members may have been"
TOO_MANY = "it has too many members"
LARGEST_MEMBER = 10**9
"""Most bytes of a member, which is decoded from memory."""
FAULTS = (OSError, EOFError, ValueError, RuntimeError, zipfile.BadZipFile, tarfile.TarError, zlib.error, lzma.LZMAError)
"""What the libraries raise on a damaged file. An unknown compression and a missing password are RuntimeErrors."""


class TarMember(NamedTuple):
    """A member that is no folder.

    Attributes:
        name: as the tar states it. A joined tar that repeats an earlier name has its members below 'tar 2/' and so on.
        offset, size: of its content, in bytes. The file may end before.
        plain: whether it is a plain file: no link, and not sparse.
        joined: whether it lies behind the first end mark.
    """

    name: str
    offset: int
    size: int
    plain: bool
    joined: bool


class _Headers:
    """A file of which tarfile may read MAX_HEADER_BYTES for each member. It would allocate whatever a header states."""

    def __init__(self, file: IO[bytes]) -> None:
        self._file, self.seek, self.tell, self.left = file, file.seek, file.tell, MAX_HEADER_BYTES

    def read(self, size: int) -> bytes:
        if not 0 <= size <= self.left:
            raise tarfile.ReadError("a header of more than 1 MiB")
        self.left -= size
        return self._file.read(size)


def list_tar(file: IO[bytes]) -> tuple[list[TarMember], str]:
    """The members of a tar, and why there may be more: NO_END, ZEROS, TOO_MANY, or '' if there are no more.

    Raises:
        tarfile.ReadError: the file does not begin as a tar.
    """
    size, start, count, part = file.seek(0, os.SEEK_END), 0, 0, 0
    members, names, damage = list[TarMember](), set[str](), ""
    while start < size and damage in ("", ZEROS):
        own, end, part = list[TarMember](), start, part + 1
        try:
            for info, end in _headers(file, start):  # noqa: B007
                count += 1 + len(info.name) // NAME_LENGTH
                if count > MAX_MEMBERS:
                    break
                if not info.isdir():
                    own.append(
                        TarMember(info.name, info.offset_data, info.size, info.isreg() and not info.issparse(), part > 1)
                    )
        except (tarfile.TarError, ValueError, IndexError, OverflowError, RecursionError) as error:
            raise_if_machine_fault(error)
            if not end:
                raise tarfile.ReadError(str(error)) from error
        if not names.isdisjoint(member.name for member in own):  # such as shards that each count from 0
            own = [member._replace(name=f"tar {part}/{member.name}") for member in own]
        members += own
        following = _behind_zeros(file, end) if end < size else end
        if count > MAX_MEMBERS or following == end:
            damage = TOO_MANY if count > MAX_MEMBERS else NO_END
        elif not _is_end_mark(following - end, following - start, following >= size):
            damage = ZEROS
        names.update(member.name for member in own if following < size)
        start = following
    return members, damage


def _headers(file: IO[bytes], start: int) -> Iterator[tuple[tarfile.TarInfo, int]]:
    """Each header from a byte on, with the place of the next one. The library ends at zeros, and at a damaged block."""
    file.seek(start)
    bounded: Any = _Headers(file)
    archive: Any = tarfile.open(fileobj=bounded, mode="r:", encoding="utf-8", errors="surrogateescape")
    while (info := archive.next()) is not None and info.size >= 0 and archive.offset > start:
        start, bounded.left = archive.offset, MAX_HEADER_BYTES
        archive.members.clear()  # the library would keep all members, and all global attributes
        archive.pax_headers.clear()
        yield info, start


def _behind_zeros(file: IO[bytes], place: int) -> int:
    """Where the whole blocks of zeros end that begin at a byte; the file's size if only zeros follow such a block."""
    file.seek(place)
    zeros = 0
    while chunk := file.read(2**16):
        rest = len(chunk.lstrip(b"\0"))
        zeros += len(chunk) - rest
        if rest:
            return place + zeros - zeros % tarfile.BLOCKSIZE
    return place + zeros * (zeros >= tarfile.BLOCKSIZE)


def _is_end_mark(zeros: int, length: int, last: bool) -> bool:
    """Whether so many zeros are the end mark and the padding of a tar of `length` bytes, the zeros included.

    Other zeros are a hole, as a download leaves them. The `last` tar of a file may have lost some of its padding.
    """
    if last and zeros < END_MARK_BYTES + tarfile.RECORDSIZE:
        return True
    if length % tarfile.RECORDSIZE == 0 and 0 <= zeros - END_MARK_BYTES < 2 * tarfile.RECORDSIZE:
        return True  # tar -A pads the padding of the tar that it appends
    return any(length % record == 0 and 0 <= zeros - END_MARK_BYTES < record for record in RECORD_BYTES)


class Member(NamedTuple):
    """A file in an archive.

    Attributes:
        size: unpacked, in bytes.
        read: gives its first so many bytes, or all for None.
        problem: why it cannot be read; '' if it can.
        joined: whether it lies behind the first end mark of a tar.
    """

    size: int
    read: Callable[[int | None], bytes]
    problem: str = ""
    joined: bool = False


class Archive(NamedTuple):
    """The members of an archive by their relative names, and why there may be more; '' if there are no more."""

    members: dict[str, Member]
    damage: str = ""


def open_archive(path: Path, most_gb: float = math.inf) -> Archive:
    """List an archive. The few that were opened last stay open.

    Raises:
        ClipError: it is not there, is no archive, has too many members, or unpacks to more than `most_gb` gigabytes.
    """
    check_file(path)
    with LOADING:
        return _listed(path, most_gb)


def _listed(path: Path, most_gb: float) -> Archive:
    tried = _tried(path, state_of(path))
    fitting = (one for limit, one in tried.items() if isinstance(one, Archive) and limit <= most_gb)
    found = next(fitting, None) or tried.get(most_gb)
    if found is None:
        try:
            found = _zip(path, most_gb) if path.suffix.lower() == ".zip" else _tar(path, most_gb)
        except ClipError as error:
            found = error.reason
        except FAULTS as error:
            raise_if_machine_fault(error)
            raise ClipError("undecodable", f"a damaged archive: {str(error)[:80]}") from error
        tried[most_gb] = found
    if isinstance(found, str):
        raise ClipError("skipped", found)
    return found


@lru_cache(maxsize=4)
def _tried(path: Path, state: tuple[int, ...]) -> dict[float, Archive | str]:
    """Limit in gigabytes -> the archive, or why it was refused."""
    return {}


def read_member(path: Path, name: str) -> bytes:
    """Bytes of a member of an archive. Raises ClipError if they cannot be read."""
    member = open_archive(path).members.get(name)
    if member is None:
        raise ClipError("missing", "no such member of its archive")
    return bytes_of(member)


def bytes_of(member: Member, most: int | None = None) -> bytes:
    """Bytes of a member, or the first `most` of them. Raises ClipError if they cannot be read."""
    if member.problem:
        raise ClipError("skipped", member.problem)
    try:
        return member.read(most)
    except FAULTS as error:
        raise_if_machine_fault(error)
        raise ClipError("undecodable", f"a damaged member of its archive ({type(error).__name__})") from error


def too_large(most_gb: float) -> ClipError:
    """The error for a file that unpacks to more than a limit."""
    return ClipError("skipped", f"it unpacks to more than {most_gb:g} GB: raise max_unpacked_gb, or unpack it")


def unpacked(blocks: Iterable[bytes], most_gb: float = math.inf) -> tuple[IO[bytes], bool]:
    """Unpacked data in a temporary file without a name, because it cannot be read from the middle; and whether it is whole.

    If the data is damaged, the file has what came before. Raises ClipError if there are more than `most_gb` gigabytes.
    """
    file, blocks = tempfile.TemporaryFile(), iter(blocks)
    while True:
        try:
            block, whole = next(blocks, None), True
        except FAULTS as error:
            raise_if_machine_fault(error)
            block, whole = None, False
        if block is None:
            file.seek(0)
            return file, whole
        if file.tell() + len(block) > most_gb * 1e9:
            file.close()
            raise too_large(most_gb)
        file.write(block)


def _too_many() -> ClipError:
    return ClipError("skipped", f"it has more than {MAX_MEMBERS:,} members: unpack it, or split it")


def _add(members: dict[str, Member], stated: str, member: Member) -> None:
    """Add a member under a relative name of its own: an archive may have any name, and any name twice."""
    parts = [part for part in readable(stated).replace("\\", "/").replace("\0", "").split("/") if part not in ("", ".", "..")]
    name = "/".join(parts) or "unnamed"
    if name in members:
        stem, ending = os.path.splitext(name)
        name = f"{stem} (member {len(members) + 1}){ending}"
    large = f"a member of more than {LARGEST_MEMBER / 1e9:g} GB: unpack its archive" if member.size > LARGEST_MEMBER else ""
    members[name] = member._replace(problem=member.problem or large)


def _zip(path: Path, most_gb: float) -> Archive:
    file, members = zipfile.ZipFile(path), dict[str, Member]()
    listed = [info for info in file.infolist() if not info.is_dir()]
    if sum(info.file_size for info in listed) > most_gb * 1e9:
        raise too_large(most_gb)
    if len(file.infolist()) > MAX_MEMBERS:
        raise _too_many()

    def read(info: zipfile.ZipInfo, most: int | None) -> bytes:
        return joined(member_blocks(file, info), most)

    for info in listed:
        problem = "its archive has a password: unpack it" if info.flag_bits & 1 else ""
        _add(members, info.filename, Member(info.file_size, partial(read, info), problem))
    with open(path, "rb") as start:  # a zip is listed from its end, and so only the last one of several
        follows_another = start.read(4) == b"PK\3\4" and all(info.header_offset for info in file.infolist())
    return Archive(members, "it begins with another zip, which is not listed: keep zips apart" * follows_another)


def _tar(path: Path, most_gb: float) -> Archive:
    with open(path, "rb") as packed:
        blocks = file_blocks(packed)
        # The file is closed with the last member that reads from it.
        file, whole = (open(path, "rb"), True) if blocks is None else unpacked(blocks, most_gb)
    listed, damage = list_tar(file)
    if damage == TOO_MANY:
        file.close()
        raise _too_many()
    members, size, in_turn = dict[str, Member](), file.seek(0, os.SEEK_END), threading.Lock()  # threads share the file

    def read(one: TarMember, most: int | None) -> bytes:
        wanted = one.size if most is None else min(most, one.size)
        with in_turn:
            file.seek(one.offset)
            content = file.read(wanted) if one.offset + one.size <= size else b""
        if len(content) < wanted:
            raise EOFError
        return content

    for one in listed:
        problem = "" if one.plain else "a member that is a link or no plain file"
        _add(members, one.name, Member(one.size, partial(read, one), problem, one.joined))
    if damage == NO_END or not whole:
        return Archive(members, "the rest of a tar that is damaged or ends too early")
    return Archive(members, damage and f"a damaged tar: {damage}")


JOINED_TARS = "joined_tars"
"""Mark of the items behind the first end mark of a tar, in Item.read_as."""
UNREAD_ARCHIVES = "unread_archives"
"""Mark of the item that stands for an archive, or for a part of it, that is not read."""
