"""Zip and tar files, read where they lie. No name of a member becomes a path on a disk. Standard library only."""

from __future__ import annotations

import bz2
import gzip
import lzma
import math
import os
import tarfile
import tempfile
import zipfile
import zlib
from collections.abc import Callable
from functools import lru_cache, partial
from pathlib import Path
from typing import IO, Any, NamedTuple

from ..errors import ClipError
from .files import check_file
from .item import readable

ENDINGS = (".zip", ".tar", ".tar.gz", ".tgz", ".tar.bz2", ".tbz2", ".tar.xz", ".txz")
CHECKPOINTS = (".pth.tar", ".pt.tar", ".ckpt.tar")
"""Endings that PyTorch's examples give to weights. Such a file is no tar."""
UNPACKED_GB = 20.0
"""Most gigabytes that a compressed file may unpack to, unless the key max_unpacked_gb says otherwise."""
LARGEST_MEMBER = 10**9
"""Most bytes of a member, which is decoded from memory."""
COMPRESSED: dict[bytes, Callable[..., Any]] = {b"\x1f\x8b": gzip.open, b"BZh": bz2.open, b"\xfd7zXZ": lzma.open}
FAULTS = (OSError, EOFError, ValueError, RuntimeError, zipfile.BadZipFile, tarfile.TarError, zlib.error, lzma.LZMAError)
"""What the libraries raise on a damaged file. An unknown compression and a missing password are RuntimeErrors."""


class Member(NamedTuple):
    """A file in an archive: its unpacked size in bytes, what reads it, and why it cannot be read ('' if it can)."""

    size: int
    read: Callable[[], bytes]
    problem: str = ""


class Archive(NamedTuple):
    """The members of an archive by their relative names, and why there may be more; '' if there are no more."""

    members: dict[str, Member]
    damage: str = ""


def is_archive(name: str) -> bool:
    """Whether a file is a zip or a tar, by its name.

    >>> [is_archive(name) for name in ("part.TAR.GZ", "best.pth.tar", "a.7z")]
    [True, False, False]
    """
    return name.lower().endswith(ENDINGS) and not name.lower().endswith(CHECKPOINTS)


def state_of(path: Path) -> tuple[int, ...]:
    """What changes when a file does."""
    found = os.stat(path)
    return found.st_size, found.st_mtime_ns, found.st_ctime_ns


def open_archive(path: Path, most_gb: float = math.inf) -> Archive:
    """List an archive. The few that were opened last stay open.

    Raises:
        ClipError: it is not there, is no archive, or unpacks to more than `most_gb` gigabytes.
    """
    check_file(path)
    return _open_archive(path, state_of(path), most_gb)


@lru_cache(maxsize=4)
def _open_archive(path: Path, state: tuple[int, ...], most_gb: float) -> Archive:
    try:
        return _zip(path, most_gb) if path.suffix.lower() == ".zip" else _tar(path, most_gb)
    except FAULTS as error:
        raise ClipError("undecodable", f"a damaged archive: {str(error)[:80]}") from error


def read_member(path: Path, name: str) -> bytes:
    """Bytes of a member of an archive. Raises ClipError if they cannot be read."""
    member = open_archive(path).members.get(name)
    if member is None:
        raise ClipError("missing", "no such member of its archive")
    return bytes_of(member)


def bytes_of(member: Member) -> bytes:
    """Bytes of a member. Raises ClipError if they cannot be read."""
    if member.problem:
        raise ClipError("skipped", member.problem)
    try:
        return member.read()
    except FAULTS as error:
        raise ClipError("undecodable", f"a damaged member of its archive ({type(error).__name__})") from error


def too_large(most_gb: float) -> ClipError:
    """The error for a file that unpacks to more than a limit."""
    return ClipError("skipped", f"it unpacks to more than {most_gb:g} GB: raise max_unpacked_gb, or unpack it")


def unpacked(stream: IO[bytes], most_gb: float = math.inf) -> IO[bytes]:
    """A compressed stream in a temporary file without a name, because it cannot be read from the middle.

    If the stream is damaged, the file has what came before. Raises ClipError if there are more than `most_gb` gigabytes.
    """
    file = tempfile.TemporaryFile()
    while True:
        try:
            block = stream.read(2**16)
        except FAULTS:
            block = b""
        if file.tell() + len(block) > most_gb * 1e9:
            file.close()
            raise too_large(most_gb)
        if not block:
            file.seek(0)
            return file
        file.write(block)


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

    def read(info: zipfile.ZipInfo) -> bytes:
        with file.open(info) as stream:
            return stream.read(info.file_size + 1)  # without a size, all is unpacked that the member really holds

    for info in listed:
        problem = "its archive has a password: unpack it" if info.flag_bits & 1 else ""
        _add(members, info.filename, Member(info.file_size, partial(read, info), problem))
    return Archive(members)


def _tar(path: Path, most_gb: float) -> Archive:
    with open(path, "rb") as plain:
        start = plain.read(8)
    opener = next((opener for mark, opener in COMPRESSED.items() if start.startswith(mark)), None)
    if opener:
        with opener(path) as stream:
            file = unpacked(stream, most_gb)
    else:
        file = open(path, "rb")  # it is closed with the last member that reads from it
    members, ended = dict[str, Member](), False

    def read(info: tarfile.TarInfo) -> bytes:
        content = os.pread(file.fileno(), info.size, info.offset_data)  # threads share the file
        if len(content) < info.size:
            raise EOFError
        return content

    archive = tarfile.open(fileobj=file, mode="r:", encoding="utf-8", errors="surrogateescape")
    try:
        for info in archive:
            if not info.isdir():
                problem = "" if info.isreg() and not info.issparse() else "a member that is a link or no plain file"
                _add(members, info.name, Member(info.size, partial(read, info), problem))
        # The library takes a damaged block for the end, too.
        ended = os.pread(file.fileno(), tarfile.BLOCKSIZE, archive.offset) == bytes(tarfile.BLOCKSIZE)
    except tarfile.TarError:
        pass
    return Archive(members, "" if ended else "the rest of a tar that is damaged or ends too early")
