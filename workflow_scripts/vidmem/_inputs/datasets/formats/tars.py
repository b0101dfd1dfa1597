"""List the members of a tar file with tarfile, also if it is damaged or was joined from several with cat.

tarfile's option ignore_zeros also skips a damaged header, and with it a member, without an error. So each of the joined tars is
opened by itself, and what lies between them is checked. This module uses the standard library only.
"""

from __future__ import annotations

import os
import tarfile
from collections.abc import Iterator
from typing import IO, Any, NamedTuple

from ...._base.machine.faults import raise_if_machine_fault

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
