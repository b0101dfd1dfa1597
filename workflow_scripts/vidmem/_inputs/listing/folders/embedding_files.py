"""Which side files of a folder have images inside, as a PDF, a notebook or a database may. Standard library only.

Special cases:
    * A file with images or videos inside counts as not read. Images in base64 count, and so do plots.
    * Among training or held-out data, notebooks, annotations and documents such as `README` are ignored even if they have
      images.
"""

from __future__ import annotations

import io
import re
from collections import defaultdict
from collections.abc import Container, Iterable
from pathlib import Path, PurePosixPath
from typing import TYPE_CHECKING, BinaryIO

from ...._base.machine.faults import raise_if_machine_fault
from ....errors import ClipError
from ...datasets.arrays.containers.signatures import START_BYTES
from ...datasets.formats.embedded import DOCUMENT_BYTES, embeds_images, searched_bytes
from ...datasets.items.guesses import Guesses, spread
from ...datasets.items.item import IMAGE_SUFFIXES, VIDEO_SUFFIXES, is_event_file
from ...video.files import POINTER, POINTER_START
from .endings import DOCUMENTS, PLAIN, inner_ending
from .tree import ARRAYS, Tree, is_archive
from .unread_files import TORCH_FILE, is_cached, namesake_of

if TYPE_CHECKING:
    from ...datasets.formats.archives import Member

EMBEDDED_IMAGES = "embedded_images"
"""Mark of the item of such a file in Item.read_as."""
EMBEDS = "it has images or videos inside: save them as files"
NO_ITEMS = re.compile(r"(^|[^a-z])(licen[cs]e|copying|eula)([^a-z]|$)|^(eh)?thumbs\.db$", re.I)
"""Names of files whose images are logos, or Windows' thumbnails of the other files."""
ABOUT_DATA = re.compile(
    r"(^|[^a-z])(read_?me|datasheet|data(set)?[-_ ]?card|documentation|paper|terms|agreement)([^a-z]|$)|\.(md|ipynb|wandb)$",
    re.I,
)
"""Names of files that describe training data or a training. No trainer reads them."""
OWN_PAGE = re.compile(rb"""'unsafe-inline'">\s*<title>(Memorization audit|Duplicates|Dataset inference|Search results|InvMM)""")
"""How a page of vidmem begins. One that is saved beside the files which it shows must not change the next answer."""
PROBED = 50
"""If so many of the largest files of an ending have no images, nor so many evenly spread ones, the rest is not searched."""


def embedding_files(tree: Tree, files: Iterable[Path], stems: Container[Path], of_samples: bool) -> dict[Path, str]:
    """Those of some side files that have images inside, or may have, each with the reason and what to do.

    Args:
        stems: paths of the images and videos without their endings.
        of_samples: whether the tree has samples, and not real data.
    """
    by_ending = defaultdict[str, list[Path]](list)
    for path in files:
        if not _is_searched(tree.name(path), of_samples) or (is_event_file(path) and not tree.is_member(path)):
            continue
        # An annotation may repeat its own image, as LabelMe's do.
        if of_samples or path.suffix.lower() in DOCUMENTS or not namesake_of(path, stems):
            by_ending[path.suffix.lower()].append(path)
    found: dict[Path, str] = {}
    with Guesses("embedded", tree.root) as guesses:
        for paths in by_ending.values():
            probed = {*sorted(paths, key=tree.size)[-PROBED:], *spread(paths, PROBED)}
            if any(_why(tree, path, guesses) for path in probed):
                found |= {path: why for path in paths if (why := _why(tree, path, guesses))}
    return found


def why_member_embeds(name: str, member: Member, of_samples: bool = True) -> str:
    """The same reason for a member of an archive; '' if it has no images inside."""
    from ...datasets.formats.archives import bytes_of

    if not _is_searched(name, of_samples):
        return ""
    try:
        is_whole = is_event_file(name) or inner_ending(name) in DOCUMENTS
        length = member.size if is_whole else searched_bytes(bytes_of(member, START_BYTES))
        why = _search(name, io.BytesIO(bytes_of(member, length)), length)
    except ClipError as error:
        why = _doubt(name, error.reason)
    return "an event file inside an archive: unpack the archive" if why and is_event_file(name) else why


def _is_searched(name: str, of_samples: bool) -> bool:
    own = name.rpartition("/")[2]
    ending = inner_ending(own)
    if ending in PLAIN or ending in ARRAYS or ending in VIDEO_SUFFIXES or is_archive(own):
        return False
    if NO_ITEMS.search(own) or is_cached(name):
        return False
    return of_samples or not (ABOUT_DATA.search(own) or is_event_file(own))


def _why(tree: Tree, path: Path, guesses: Guesses) -> str:
    def search() -> str:
        if tree.is_member(path):
            return why_member_embeds(path.name, tree.member(path))
        if not path.is_file():  # opening a pipe would wait for ever
            return ""
        with open(path, "rb") as file:
            return _search(path.name, file)

    place = tree.place(path)
    try:
        return guesses.of(place.part, [place.file], search)
    except (OSError, ClipError) as error:
        raise_if_machine_fault(error)
        return _doubt(path.name, "it cannot be opened: make it readable")


def _doubt(name: str, why: str) -> str:
    """A file that cannot be searched counts if its format is one for images."""
    return why if inner_ending(name) in DOCUMENTS or is_event_file(name) else ""


def _search(name: str, file: BinaryIO, length: int = 0) -> str:
    """Search an open file. `length` replaces its searched_bytes."""
    import zipfile

    from ...._base.unpacking import file_blocks, joined
    from ...datasets.formats.archives import FAULTS

    start = file.read(START_BYTES)
    file.seek(0)
    if OWN_PAGE.search(start):
        return ""
    if start.startswith(POINTER_START):
        return _doubt(name, POINTER)
    try:
        if start[4:10] == b'\0\0\0\0{"':  # safetensors, whose metadata may have a thumbnail
            found = False
        elif start.startswith(b"PK\3\4") and not TORCH_FILE.match(start):
            found = any(map(_is_shown, zipfile.ZipFile(file).namelist()))
        elif blocks := file_blocks(file):
            found = embeds_images(io.BytesIO(joined(blocks, DOCUMENT_BYTES)), DOCUMENT_BYTES)
        else:
            file.seek(0)
            found = embeds_images(file, length or searched_bytes(start))
    except FAULTS as error:
        raise_if_machine_fault(error)
        return _doubt(name, "a damaged document: copy it again")
    return EMBEDS if found else ""


def _is_shown(member: str) -> bool:
    """Whether a member of an office file is an image or a video, other than the preview of its first page."""
    path = PurePosixPath(member.lower())
    return path.stem != "thumbnail" and path.suffix in IMAGE_SUFFIXES | VIDEO_SUFFIXES
