"""One clip or image of a corpus before it is read: its identity, where it should lie, and what its list says about it.

Standard library only: the workflow lists a corpus to know which of its shards changed.
"""

from __future__ import annotations

import json
import os
import unicodedata
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path, PurePosixPath
from typing import Any, NamedTuple

from ...._base.file_contents import mark_of
from ...._base.file_faults import file_fault
from ...._base.identity import hash_text, shard_of, slug, video_of
from ...._base.lists.caption_text import checked_text, no_caption
from ...._base.reasons import Code, Reason, caused_by, code_of, detail_of, joined
from .places import ARRAY, EVENT, MEMBER, Episode, Row, files_of, parse_part

USUAL_IMAGES = frozenset({".png", ".jpg", ".jpeg", ".bmp", ".webp", ".tif", ".tiff"})
USUAL_VIDEOS = frozenset({".mp4", ".m4v", ".mov", ".mkv", ".webm", ".avi", ".gif", ".mpg", ".mpeg", ".ts", ".wmv"})
"""Endings that the text of an item may name. It enters the digest of a shard, so these stay as they are."""
IMAGE_SUFFIXES = USUAL_IMAGES | set(".apng .avif .dib .heic .heif .hif .j2k .jfif .jp2 .jpe .pbm .pgm .pnm .ppm".split())
VIDEO_SUFFIXES = USUAL_VIDEOS | set(
    ".3g2 .3gp .asf .divx .f4v .flv .h264 .hevc .ivf .m2t .m2ts .m2v .mjpeg .mpe .mts .ogv .qt .vob".split()
)
VIDEO_ENDINGS = (".mp4", *sorted(USUAL_VIDEOS - {".mp4"}))
"""Endings that a listed video may have instead of the listed one, in the order in which they are looked for."""
_PACKED = ".zip .tar .gz .tgz .bz2 .tbz2 .xz .txz .zst .7z .rar .npy .npz .parquet".split()
STACKS = ".npy"
"""Ending of stacks of pictures. Only for such files may a list name a part, as FILE#INDEX."""

KEYS = {"laion": 9}
"""Layout whose files are named by a number -> its digits. Spreadsheets and pandas take zeros at its start away."""
OWN = ("folder", "list")
"""Layouts whose paths the user has written, and which may lead anywhere."""

HASHES = ("sha256", "md5")
DOWNLOAD_COLUMNS = ("status", "width", "original_width", *HASHES)
"""Columns of img2dataset that tell whether its hash is of the stored file or of the download."""
DOWNLOADED = "downloaded "
"""Prefix to the name of a hash: the hash is of the downloaded file. The stored file may have been encoded again since."""
CAPTION_ROWS = "caption_rows"
LIST_ROWS = "list_rows"
"""What an item of `repeated_captions` states of its list: the rows with its caption, and all rows. So no job counts them."""


class Place(NamedTuple):
    """Where footage lies: a file, and the part of the file; '' for the whole file.

    The layout decides how a part is written: index of a picture (.npy, .bin), offset+size.suffix (.tar) or row:column
    (.parquet). A folder writes its parts by part_text.
    """

    file: str
    part: str = ""

    def __str__(self) -> str:
        return f"{self.file}#{self.part}" if self.part else self.file

    def __repr__(self) -> str:
        return repr(str(self))


def _spelt_otherwise(kind: str, file: str) -> Iterator[str]:
    """Other paths that may mean a listed file: with accents as another system stores them, without backslashes, with zeros."""
    folder, name = os.path.split(file)
    stem, ending = os.path.splitext(name)
    if stem.isdecimal() and len(stem) < KEYS.get(kind, 0):
        whole = stem.zfill(KEYS[kind])
        yield from (os.path.join(folder, whole[:5], whole + ending), os.path.join(folder, whole + ending))
    if "\\" in file and kind in OWN:
        yield file.replace("\\", "/")
    if not file.isascii():
        yield from (other for form in ("NFC", "NFD") if (other := unicodedata.normalize(form, file)) != file)


def names_image(place: Place) -> bool:
    """Whether a whole file, or a part that a folder has listed, is an image by its name."""
    kind, *values = parse_part(place.part)
    if kind and kind != MEMBER:
        return not values[0]
    return PurePosixPath(values[0] if kind else place.file).suffix.lower() in IMAGE_SUFFIXES


def is_event_file(path: Path | str) -> bool:
    """Whether a file is one of TensorBoard by its name, which ends in that of a host or in any suffix.

    >>> is_event_file("logs/events.out.tfevents.1767268800.node.1.0"), is_event_file("tfevents.zip")
    (True, False)
    """
    name = os.path.basename(path).lower()
    return "tfevents" in name and not name.endswith((*IMAGE_SUFFIXES, *VIDEO_SUFFIXES, *_PACKED))


def parse_place(text: str) -> Place:
    """Parse a place that a list or a folder names.

    >>> parse_place("a/stack.npy#3").part, parse_place("a/#b.png").part
    ('3', '')
    """
    file, found, part = text.rpartition(f"{STACKS}#")
    return Place(file + STACKS, part) if found and part else Place(text)


@dataclass(frozen=True, slots=True)
class Item:
    """One clip or image to read.

    Attributes:
        clip_id: unique and safe in file names; made of the source's name and the item's own.
        source: name of the source.
        kind: name of the source's layout.
        place: where the footage lies, or the name of a game.
        caption: hostile text; it never becomes a path.
        split: 'member', 'heldout' or 'image'.
        copies: how often the item was seen in training (a sampling weight).
        start_s: where the clip begins in the video, seconds.
        crop: (x, y, width, height) as fractions of the frame, or None.
        problem: why the item must not be read; '' if it may be. Decisions read its code, if it is a Reason.
        packaged: whether the footage lies in an installed package, whose version already pins it.
        others: further places where the file may lie. The first file that matches the list counts.
        url: address in the list; hostile text, never opened.
        expect: what the list says of the file: (sha256 or md5, hexadecimal digits), (bytes, size), (seconds, duration). A hash
            of the download that the file was made from has DOWNLOADED before its name. `repeated_captions` adds two counts.
        recover: folder in which to look for a file with the listed hash; '' for none.
        scene: name of the scene, equal for all its clips; '' if it is not known.
        status: status of an item with a problem.
        window: (n, N): the n-th of N clips, which are spread over the video from start_s on.
        endings: endings that the file may have instead of the one in `place` and `others`.
        noticed: what its row says although the item is read; '' for nothing.
        name: file as the list or the folder names it; hostile text that exhibits show.
        read_as: the conventions of trainers by which a folder was understood here, such as 'frames' or 'repeats'.
        example, role, label: see the Part of an example; '' unless the format states them, as a row of a table does.
        end_s: where a segment ends in its video, seconds; None for the end of the video.
        row: the row that lists or holds the item; None for a file of a folder.
        episode: the episode of which the item is one camera, or None.
    """

    clip_id: str
    source: str
    kind: str
    place: Place
    caption: str = ""
    split: str = "member"
    copies: int = 1
    start_s: float = 0.0
    crop: tuple[float, float, float, float] | None = None
    problem: str = ""
    packaged: bool = False
    others: tuple[Place, ...] = ()
    url: str = ""
    expect: tuple[tuple[str, str], ...] = ()
    recover: str = ""
    scene: str = ""
    status: str = "skipped"
    window: tuple[int, int] = (1, 1)
    endings: tuple[str, ...] = ()
    noticed: str = ""
    name: str = ""
    read_as: tuple[str, ...] = ()
    example: str = ""
    role: str = ""
    label: str = ""
    end_s: float | None = None
    row: Row | None = None
    episode: Episode | None = None

    @property
    def path(self) -> str:
        """The item's place as text: FILE, or FILE#PART."""
        return str(self.place)

    @property
    def places(self) -> Iterator[Place]:
        """Places where the file may lie, in the order in which they are looked at: the listed names come first."""
        # What is derived here is no field, because the digest of a shard has all fields.
        listed = (self.place, *self.others)
        yield from listed
        for place in listed if self.endings else ():
            if os.path.isdir(os.path.dirname(place.file)):
                stem, own = os.path.splitext(place.file)
                yield from (Place(stem + ending) for ending in self.endings if ending != own)
        yield from (Place(file) for place in listed if not place.part for file in _spelt_otherwise(self.kind, place.file))

    def __repr__(self) -> str:
        # This text enters the digest of a shard: if the text changes, every corpus is read again. The clip id covers the name.
        shown = [f"{label}={value!r}" for name, label in SHOWN if (value := getattr(self, name)) or label not in LATER]
        return f"Item({', '.join(shown)})"


LATER = ("endings", "noticed", "end_s")
"""Fields that a digest has only if they say something, so that adding one does not change the digests of stored shards."""
_NOT_SHOWN = ("name", "read_as", "example", "role", "label", "row", "episode")
SHOWN = [(name, "path" if name == "place" else name) for name in Item.__slots__ if name not in _NOT_SHOWN]
"""Fields in the text of an item, with their names there."""


def make_item(
    source: dict,
    name: str,
    path: str,
    start: float = 0.0,
    crop: tuple | None = None,
    split: str = "",
    part: str = "",
    identity: str = "",
    **fields: Any,
) -> Item:
    """Make an item of a source.

    Args:
        source: a source of the configuration.
        name: name of the item in its list or folder, unique there; hostile text.
        path: a file, or the text of a place as a list names it.
        start: where the clip begins in the video, seconds.
        crop: as in Item.
        split: '' for the split of the source.
        part: the part of the file, if the layout knows it; else `path` may name it.
        identity: second half of the clip id, unique in the source; '' to make it of the name, the start and the crop.
        **fields: further fields of Item. A caption that no caption can be is left out, and `noticed` says why.
    """
    split = split or source["split"]
    identity = identity or f"{stem_of(name)}-{hash_text(name, start, crop)[:8]}"
    place = Place(path, part) if part else parse_place(path)
    fields.setdefault("copies", 1)
    caption, fault = checked_text(fields.get("caption", ""))
    if fault:
        fields["noticed"] = joined(fields.get("noticed"), no_caption(fault))
    fields["caption"] = caption
    if split == "heldout":
        fields["copies"] = 0
    fields.setdefault("recover", source.get("recover") or "")
    return Item(f"{source['name']}-{identity}", source["name"], source["kind"], place, split=split, start_s=start, crop=crop,
                name=readable(name), **fields)  # fmt: skip


def stated_rows(provenance: str, name: str) -> int:
    """The count CAPTION_ROWS or LIST_ROWS in the provenance of a clip; 0 for a clip that `repeated_captions` did not choose."""
    return int(json.loads(provenance).get("listed", {}).get(name, 0)) if name in provenance else 0


def has_own_files(source: Mapping[str, Any]) -> bool:
    """Whether a user has arranged the files of a source, and no publisher."""
    return source["kind"] in ("folder", "images", "list") and not source.get("repository")


def scene_of(source: dict, example: str) -> str:
    """The training source of the parts of an example. Other entries of a corpus may have an 'episode 0', too."""
    return example if source["name"] == "training" else f"{source['name']}: {example}"


def stem_of(name: str) -> str:
    """A listed name without its folders and its ending, as a clip id uses it."""
    stem = name if name.isalnum() else PurePosixPath(name).stem  # a shortcut for ids: lists have millions
    return slug(stem.lower().replace("_", "-"))


def shard_of_clip(clip_id: str, shards: int) -> int:
    """Shard of a corpus that holds a clip. All windows of a video are in one shard, so that one job reads them in one pass."""
    return shard_of(video_of(clip_id), shards)


def place_inside(root: Path | str, *parts: str) -> str:
    """Join a listed path to a folder; '' if the path leads out of the folder, or no file system accepts it.

    >>> place_inside("clips", "0001", "a.mp4"), place_inside("clips", "../a.mp4"), place_inside("clips", "", "/etc/passwd")
    ('clips/0001/a.mp4', '', '')
    """
    for part in parts:
        if part.startswith("/") or "\0" in part or (".." in part and ".." in PurePosixPath(part).parts):
            return ""
    return "/".join([str(root), *(part for part in parts if part)])


OUTSIDE = "the listed path leads out of the folder of the source"


def readable(name: str) -> str:
    """A file name as text that can be stored. Bytes that are not UTF-8 become replacement characters."""
    return name.encode("utf-8", "surrogateescape").decode("utf-8", "replace")


def has_file(item: Item) -> bool:
    """Whether a file that can be read lies at one of an item's places."""
    return any(_readable_files(item))


def _readable_files(item: Item) -> Iterator[str]:
    return (file for place in item.places for file in files_of(*place) if not file_fault(file))


RANGE_RECIPE = 2
"""Raise it when arrays in another range than 0 to 255 give other pixels, so that a stored run reads them again."""


def file_state(item: Item) -> str:
    """The marks of the files at an item's places that can be read; '' if there is none. See mark_of.

    A part counts as its whole file. An image of an event file has its checksum instead, because that file keeps growing.
    """
    kind, *values = parse_part(item.place.part)
    if kind == EVENT:
        return "" if file_fault(item.place.file) else item.place.part
    marks = " ".join(f"{size} {version}" for size, version in map(mark_of, _readable_files(item)))
    is_rescaled = kind == ARRAY and values[3:5] != [0, 255]
    return f"{marks} range {RANGE_RECIPE}" if marks and is_rescaled else marks


UNREAD = "not read, and it may hold images or videos"
"""The heading of a problem with the code UNREAD."""


def not_read(why: str) -> Reason:
    """The problem of a file that counts against coverage."""
    return caused_by(why, Code.UNREAD, UNREAD, detail=why)


def is_unread(problem: str) -> bool:
    """Whether a problem is one of not_read."""
    return code_of(problem) is Code.UNREAD


def without_heading(problem: str) -> str:
    """What a problem of not_read says after its heading. Any other problem comes back as it is."""
    return detail_of(problem, Code.UNREAD) or problem


JOINED_TARS = "joined_tars"
"""Mark of the items behind the first end mark of a tar, in Item.read_as."""
UNREAD_ARCHIVES = "unread_archives"
"""Mark of the item that stands for an archive, or for a part of it, that is not read."""
UNREAD_ARRAYS = "unread_arrays"
"""Mark of an array, a pickle or a dump that is not read."""
