"""WebDataset: tars in which the members with one name form a sample, also as img2dataset writes them.

Listing reads only names and captions. A job later reads the bytes of its own items from the tar. Nothing is unpacked to disk,
and no name inside a tar becomes a path. Standard library only, except for lists in Parquet.
"""

from __future__ import annotations

import json
import math
import os
import re
import tarfile
from collections.abc import Collection, Iterator
from dataclasses import replace
from pathlib import Path, PurePath, PurePosixPath
from typing import Any, BinaryIO, NamedTuple

from ...._base.file_faults import file_fault
from ...._base.lists.caption_text import LONGEST, checked_text, decode_caption, no_caption
from ...._base.lists.list_cells import first_line
from ...._base.lists.list_files import cell_text, open_list
from ...._base.lists.text_encoding import decode_text
from ...._base.machine.faults import raise_if_machine_fault
from ...._base.reasons import joined
from ...._base.where import InFile
from ....errors import ClipError, VidmemError
from ...video.files import check_file
from ..items.item import (
    DOWNLOAD_COLUMNS,
    HASHES,
    IMAGE_SUFFIXES,
    JOINED_TARS,
    UNREAD_ARCHIVES,
    VIDEO_SUFFIXES,
    Item,
    is_unread,
    make_item,
    not_read,
    readable,
    without_heading,
)
from .published_layouts import download_hashes, download_problem, list_parts
from .tars import MAX_MEMBERS, TOO_MANY, ZEROS, TarMember, list_tar

FOOTAGE = IMAGE_SUFFIXES | VIDEO_SUFFIXES
END_OF_NAME = re.compile(r"\.(?!(?<=[0-9]\.)[0-9])")
"""The first dot that does not stand between two digits: clip_0.5.mp4 is clip_0.5 and .mp4."""

LINK = "a text of its sample is a link or no plain file"
FAILED_DOWNLOADS = "failed_downloads"
"""Mark of a failed download whose texts are in the tar, in Item.read_as."""
_DAMAGED = "the tar is damaged or ends too early"


class Member(NamedTuple):
    """Where a member of a tar lies: offset and size in bytes, and whether it is a plain file (no link, not sparse)."""

    offset: int
    size: int
    plain: bool


class _JoinedMember(Member):
    """A member behind the first end mark of a tar."""


Sample = dict[str, Member]
"""Members of a sample by their endings."""
Expected = tuple[tuple[str, str], ...]
"""What a list says about a file, as in Item.expect."""


def list_webdataset(source: dict) -> Iterator[Item]:
    """List the samples in tar files. A sample consists of the members whose names agree up to the first dot, in any order.

    Special cases:
        * The members whose names agree up to the first dot form one sample, wherever they lie in the tar. A dot between
          digits belongs to the name, as in `clip_0.5.mp4`. A second `.jpg` of the same name starts another sample.
        * A sample's first video is read, or else its first image. `.mp4` goes before `.left.mp4`. The reason counts the
          others.
        * The caption is the first line of the `.txt`, or `caption` or `text` in the `.json`.
        * Hashes come from the sample's `.json`, or else from the Parquet file that img2dataset writes beside the tar. They
          are checked only if nothing was re-encoded.
        * A failed download in that Parquet file is `gone`. It is listed once, although video2dataset leaves its texts in the
          tar. A listed sample that an intact tar lacks is `missing`.
        * A damaged tar is read up to the damage, and its remaining downloaded samples are `undecodable`. Without a Parquet
          file, one row stands for them all. One row also stands for the members beyond the limit of an archive.
        * Tars that were joined with `cat` are read whole. Links and devices are `skipped`. A `.tar.gz` is refused.

    Raises:
        VidmemError: no tar, an empty one, or a compressed one.
    """
    for path in list_parts(source, [".tar"]):
        if path.suffix.lower() != ".tar":
            raise VidmemError("a plain tar", path.name, str(path), "unpack a .tar.gz: parts of it cannot be read by themselves")
        samples, damage = _samples(path)
        listed = Path(list_beside(path))
        beside = _hashes_beside(listed)
        lost: list[Item] = []
        if os.path.lexists(listed):
            lost += _not_inside(source, path, {_name_of(key) for key, _ in samples}, without_heading(damage))
        positions = {item.name: position for position, item in enumerate(lost)}
        with open(path, "rb") as file:
            for key, sample in samples:
                item = _sample_item(source, path, file, key, sample, beside.get(_name_of(key), ()))
                position = positions.get(readable(f"{path.name}/{_name_of(key)}"))
                if position is None or item.place.part:
                    yield item
                else:
                    lost[position] = replace(lost[position], read_as=(FAILED_DOWNLOADS,))
        yield from lost
        if is_unread(damage) or (damage and not os.path.lexists(listed)):
            marks = (UNREAD_ARCHIVES,)
            yield make_item(source, f"{path.name}/rest", str(path), problem=damage, status="undecodable", read_as=marks)
        elif not samples and not os.path.lexists(listed):
            raise VidmemError("at least one sample", "none", str(path))


def list_beside(path: PurePath) -> PurePath:
    """Path of the Parquet file that img2dataset writes beside a tar."""
    return path.with_suffix(".parquet")


def beside_tar(path: PurePath) -> PurePath | None:
    """Path of the Parquet file that is read together with a tar; None if `path` is no tar."""
    return list_beside(path) if path.suffix == ".tar" else None


def _name_of(key: str) -> str:
    """Name of a sample in the lists of img2dataset: its key without the folder inside the tar."""
    return key.rpartition("/")[2]


def _samples(path: Path) -> tuple[list[tuple[str, Sample]], str]:
    """Whole samples of a tar in the order of their first members; and what is wrong with the tar, '' if nothing is."""
    if fault := file_fault(path):
        raise VidmemError("a tar", fault.reason, str(path))
    if not path.stat().st_size:
        raise VidmemError("at least one sample", "an empty file", str(path))
    samples: list[tuple[str, Sample]] = []
    latest: dict[str, Sample] = {}
    try:
        with open(path, "rb") as file:
            members, cause = list_tar(file)
    except (tarfile.TarError, OSError) as error:
        raise_if_machine_fault(error)
        members, cause = [], " ".join(str(error).split())[:80]
    for member in members:
        _sort_in(member, samples, latest)
    many = f"more than {MAX_MEMBERS:,} members: split the tar"
    told = {"": "", ZEROS: not_read(f"{_DAMAGED}: {ZEROS}"), TOO_MANY: not_read(f"the rest of {many}")}
    damage = told.get(cause, f"{_DAMAGED}: {cause}")
    size = path.stat().st_size
    return _share_captions([(key, sample) for key, sample in samples if not _is_cut(sample, size)]), damage


def _share_captions(samples: list[tuple[str, Sample]]) -> list[tuple[str, Sample]]:
    """Samples in which 1.txt also describes 1.0.jpg and 1.1.jpg, unless they have captions of their own."""
    texts = {key: sample for key, sample in samples if not any(_suffix(ending) in FOOTAGE for ending in sample)}
    shared = set()
    for key, sample in samples:
        whole = key.rpartition(".")[0]
        if whole in texts and key not in texts and not {".txt", ".json"} & set(sample):
            sample |= texts[whole]
            shared.add(whole)
    return [(key, sample) for key, sample in samples if key not in shared]


def _is_cut(sample: Sample, size: int) -> bool:
    """Whether a tar of `size` bytes ends within a sample. A .json does not count: if half of it is missing, it is not used."""
    parts = (part for ending, part in sample.items() if ending != ".json")
    return any(part.plain and part.offset + part.size > size for part in parts)


def _sort_in(member: TarMember, samples: list[tuple[str, Sample]], latest: dict[str, Sample]) -> None:
    """Add a member to its sample. If the sample already has a member with this ending, a new sample of that name begins."""
    if PurePosixPath(member.name).name.startswith("."):
        return
    folder, slash, file = member.name.rpartition("/")
    stem, *endings = END_OF_NAME.split(file, maxsplit=1)
    key, ending = f"{folder}{slash}{stem}", f".{''.join(endings).lower()}"
    if ending in latest.get(key, {ending: None}):
        latest[key] = {}
        samples.append((key, latest[key]))
    latest[key][ending] = (_JoinedMember if member.joined else Member)(member.offset, member.size, member.plain)


def _sample_item(source: dict, path: Path, file: BinaryIO, key: str, sample: Sample, beside: Expected) -> Item:
    name, (caption, url, hashes, noticed) = readable(f"{path.name}/{key}"), _described(file, sample)
    footage = [ending for ending in sample if _suffix(ending) in FOOTAGE]
    endings = sorted(footage, key=lambda ending: (ending not in FOOTAGE, _suffix(ending) in IMAGE_SUFFIXES))
    if len(endings) > 1:
        others = f"{len(endings) - 1} further pictures or videos of its sample are not read"
        noticed = joined(noticed, others)
    about: dict[str, Any] = {"caption": caption, "url": url, "noticed": noticed}
    about["read_as"] = (JOINED_TARS,) * any(isinstance(member, _JoinedMember) for member in sample.values())
    if not endings:
        stated = _object_in(_content_of(file, sample.get(".json")) or b"")[0]
        if str(stated.get("status")).startswith("failed"):
            problem = _storable(download_problem(stated["status"], str(stated.get("error_message") or "")))
            about["read_as"] += (FAILED_DOWNLOADS,)
            return make_item(source, name, str(path), problem=problem, status="gone", **about)
        return make_item(source, name, str(path), problem="a sample without picture or video", **about)
    member, problem = sample[endings[0]], ""
    if not member.plain:
        problem = "a member that is a link or no plain file"
    elif any(sample[ending].size > LONGEST for ending in (".txt", ".json") if ending in sample):
        problem = "a caption of more than 1 MiB"
    part = f"{member.offset}+{member.size}{_suffix(endings[0])}"
    return make_item(source, name, str(path), part=part, problem=problem, expect=hashes or beside, **about)


def _suffix(ending: str) -> str:
    """The last part of an ending: .mp4 of .left.mp4."""
    return f".{ending.rpartition('.')[2]}"


def _described(file: BinaryIO, sample: Sample) -> tuple[str, str, Expected, str]:
    """Caption, address and hashes of a sample, and what was noticed."""
    text, about = (_content_of(file, sample.get(ending)) for ending in (".txt", ".json"))
    found, damage = ({}, LINK) if about is None else _object_in(about)
    beside = ("", no_caption(LINK)) if text is None else decode_caption(text)
    if beside[0] != str(found.get("caption")).strip():  # else the line breaks are those of the caption
        beside = first_line(*beside)
    said = [beside, *(_told(found.get(name)) for name in ("caption", "text"))]
    caption, noticed = next((one for one in said if one[0]), ("", next((note for _, note in said if note), "")))
    url = found.get("url")
    noted = {name: str(found[name] or "") for name in DOWNLOAD_COLUMNS if isinstance(found.get(name), (str, int, float))}
    hashes = tuple((what, _storable(value)) for what, value in download_hashes(noted))
    return caption, _storable(url if isinstance(url, str) else ""), hashes, joined(noticed, damage)


def _object_in(content: bytes) -> tuple[dict, str]:
    """The object that a .json holds, {} if it holds another thing; and why it cannot be used, or how it was decoded."""
    text, fault, guessed = decode_text(content)
    try:
        found = json.loads(text) if text.strip() else {}
    except ValueError, RecursionError:
        found = None
    if not fault and isinstance(found, dict):
        return found, guessed
    return {}, f"its .json is not used: {fault or 'it holds no JSON object'}"


def _told(value: object) -> tuple[str, str]:
    """Caption that a value of a .json gives, and what was noticed: a text, a number, or the first text of a list of texts."""
    if value is None:
        return "", ""
    if isinstance(value, (int, float)) and not isinstance(value, bool) and math.isfinite(value):
        return str(value), ""
    listed = value if isinstance(value, list) else [value]
    texts = [text for text in listed if isinstance(text, str)]
    if len(texts) < len(listed):
        return "", no_caption(f"its .json has one of type {type(value).__name__}")
    said = [text for text in texts if text.strip()] or [""]
    caption, fault = checked_text(said[0])
    return caption, no_caption(fault) or (f"its caption is the first of {len(said)}" if len(said) > 1 else "")


def _content_of(file: BinaryIO, member: Member | None) -> bytes | None:
    """Content of a member, empty if there is none or if it is too long; None if it is no plain file."""
    if member is None or member.size > LONGEST:
        return b""
    if not member.plain:
        return None
    file.seek(member.offset)
    return file.read(member.size)


def _storable(text: str) -> str:
    """Text that UTF-8 can store: JSON may hold half of a surrogate pair, which UTF-8 cannot."""
    return text.encode("utf-8", "replace").decode("utf-8")


def _hashes_beside(path: Path) -> dict[str, Expected]:
    """Hashes by key of the samples that img2dataset lists beside a tar; empty if its list has no hashes."""
    if not os.path.lexists(path):
        return {}
    names, rows = open_list(path)
    columns = [name for name in ("key", *DOWNLOAD_COLUMNS) if name in names]
    if "key" not in columns or not set(HASHES) & set(columns):
        return {}
    cells = ({name: cell_text(row.get(name), InFile(path, f"line {line}")) for name in columns} for line, row in rows(columns))
    return {row["key"]: download_hashes(row) for row in cells}


def _not_inside(source: dict, path: Path, seen: Collection[str], damage: str) -> Iterator[Item]:
    """Items that img2dataset lists beside a tar but that are not in it: failed downloads, and losses of a damaged tar.

    Args:
        source: a source of the configuration.
        path: the tar.
        seen: keys of the samples in the tar.
        damage: what is wrong with the tar; '' for nothing.
    """
    beside = Path(list_beside(path))
    names, rows = open_list(beside)
    columns = ["key", "error_message", "caption", "url", *DOWNLOAD_COLUMNS]
    if not {"key", "status"} <= set(names):
        hint = "a Parquet file beside a tar has to be the one that img2dataset writes"
        raise VidmemError("columns key and status", names, str(beside), hint)
    for line, row in rows([name for name in columns if name in names]):
        told = {name: cell_text(row.get(name), InFile(beside, f"line {line}")) for name in columns}
        problem, status = download_problem(told["status"], told["error_message"]), "gone"
        if told["status"] == "success":
            problem, status = damage or "listed beside the tar, not in it", "undecodable" if damage else "missing"
        if told["status"] != "success" or told["key"] not in seen:
            about: dict[str, Any] = {"caption": told["caption"], "url": told["url"], "problem": problem, "status": status}
            yield make_item(source, f"{path.name}/{told['key']}", str(path), expect=download_hashes(told), **about)


def read_member(path: Path, part: str) -> bytes:
    """Read a member of a tar.

    Args:
        path: the tar.
        part: offset+size.suffix, as list_webdataset writes it.

    Raises:
        ClipError: no such tar, or the tar ends within the member.
    """
    check_file(path)
    span = part.partition(".")[0]
    offset, size = (int(number) for number in span.split("+"))
    with open(path, "rb") as file:
        file.seek(offset)
        content = file.read(size)
    if len(content) < size:
        raise ClipError("undecodable", "the tar ends within this member")
    return content


def is_picture(part: str) -> bool:
    """Whether a member is a picture and not a video, told by its ending."""
    return PurePosixPath(part).suffix in IMAGE_SUFFIXES
