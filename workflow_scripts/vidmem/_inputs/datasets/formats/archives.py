"""Zip and tar files, also tars that were joined with cat, read where they lie. Standard library only.

No name of a member becomes a path on a disk. Each job unpacks a compressed tar into a temporary file.
If zips were joined, only the last is read. Such a file counts as damaged, and so does a tar with a hole of zeros.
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

from ...._base.machine.faults import raise_if_machine_fault
from ...._base.reasons import Code, Reason, code_of
from ...._base.unpacking import BLOCK_BYTES, file_blocks, joined, member_blocks
from ....errors import ClipError
from ...video.files import LOADING, check_file, state_of
from ..items.item import readable
from .tars import MAX_MEMBERS, NO_END, TOO_MANY, TarMember, list_tar

LARGEST_MEMBER = 10**9
"""Most bytes of a member, which is decoded from memory."""
LARGE_MEMBER = Reason(Code.LARGE_MEMBER, f"a member of more than {LARGEST_MEMBER / 1e9:g} GB: unpack its archive")
MAX_DEPTH = 100
"""Most parts of a member's path. The cost of a listing grows with their square."""
MAX_PART = 1024
"""Most characters of one part of a member's path. The cost of a listing grows with their square."""
FAULTS = (OSError, EOFError, ValueError, RuntimeError, zipfile.BadZipFile, tarfile.TarError, zlib.error, lzma.LZMAError)
"""What the libraries raise on a damaged file. An unknown compression and a missing password are RuntimeErrors."""


class Member(NamedTuple):
    """A file in an archive.

    Attributes:
        size: unpacked, in bytes.
        read: gives its first so many bytes, or all for None.
        entry: what the archive states of it.
        problem: why it cannot be read; '' if it can.
        joined: whether it lies behind the first end mark of a tar.
    """

    size: int
    read: Callable[[int | None], bytes]
    entry: zipfile.ZipInfo | TarMember
    problem: str = ""
    joined: bool = False


class Archive(NamedTuple):
    """A zip or tar file.

    Attributes:
        members: by their relative names.
        blocks: gives the content for a member's entry block by block, also beyond LARGEST_MEMBER.
        damage: why there may be more members; '' if there are no more.
    """

    members: dict[str, Member]
    blocks: Callable[[Any], Iterator[bytes]]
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


def member_start(member: Member, most: int) -> bytes:
    """The first bytes of a member, even if it is too large for memory. Raises ClipError if they cannot be read."""
    return bytes_of(member._replace(problem="") if code_of(member.problem) is Code.LARGE_MEMBER else member, most)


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


def _shortened[Part: (str, list[str])](things: Part, most: int, gap: Part) -> Part:
    """A text or a list without its middle, if it is longer than a limit."""
    return things if len(things) <= most else things[: most // 2] + gap + things[-(most // 2) :]


def _add(members: dict[str, Member], stated: str, member: Member) -> None:
    """Add a member under a relative name of its own: an archive may have any name, and any name twice."""
    parts = [part for part in readable(stated).replace("\\", "/").replace("\0", "").split("/") if part not in ("", ".", "..")]
    name = "/".join(_shortened(part, MAX_PART, "…") for part in _shortened(parts, MAX_DEPTH, ["…"])) or "unnamed"
    if name in members:
        stem, ending = os.path.splitext(name)
        name = f"{stem} (member {len(members) + 1}){ending}"
    large = LARGE_MEMBER if member.size > LARGEST_MEMBER else ""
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
        _add(members, info.filename, Member(info.file_size, partial(read, info), info, problem))
    with open(path, "rb") as start:  # a zip is listed from its end, and so only the last one of several
        follows_another = start.read(4) == b"PK\3\4" and all(info.header_offset for info in file.infolist())
    damage = "it begins with another zip, which is not listed: keep zips apart" if follows_another else ""
    return Archive(members, partial(member_blocks, file), damage)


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

    def read(one: TarMember, most: int | None, start: int = 0) -> bytes:
        wanted = one.size if most is None else min(most, one.size - start)
        with in_turn:
            file.seek(one.offset + start)
            content = file.read(wanted) if one.offset + one.size <= size else b""
        if len(content) < wanted:
            raise EOFError
        return content

    def blocks_of(one: TarMember) -> Iterator[bytes]:
        return (read(one, BLOCK_BYTES, start) for start in range(0, one.size, BLOCK_BYTES))

    for one in listed:
        problem = "" if one.plain else "a member that is a link or no plain file"
        _add(members, one.name, Member(one.size, partial(read, one), one, problem, one.joined))
    if damage == NO_END or not whole:
        return Archive(members, blocks_of, "the rest of a tar that is damaged or ends too early")
    return Archive(members, blocks_of, damage and f"a damaged tar: {damage}")
