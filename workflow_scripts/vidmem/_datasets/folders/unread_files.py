"""Whether a file that is not read may hold images or videos, and what would make it readable.

This module goes by names and first bytes; embedding_files.py searches the files that pass. Standard library only.
"""

from __future__ import annotations

import os
import re
from collections.abc import Container
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING

from ..._base.machine.faults import suppress_file_faults
from ..._video.files import POINTER, POINTER_START, open_content
from ...errors import ClipError
from ..items.item import is_event_file
from .tree import ARRAYS, CHECKPOINTS, Tree, is_archive

if TYPE_CHECKING:
    from ..formats.archives import Member

FORMATS = {
    "unpack it": ".7z .rar .zst .lz4 .iso .z01 .001",
    "save its images or videos as files": ".arrow .tfrecord .tfrecords .h5 .hdf5 .mdb .lmdb .rec .mat .mds .beton .zarr",
    "convert it to PNG": ".dcm .dicom .nii .nii.gz .nrrd .mha .svs .fits .exr .hdr .psd .xcf .jxl .tga .dds .qoi .jpf .jpx "
    ".dng .cr2 .cr3 .nef .arw .raf .orf .rw2 .raw",
    "convert it to MP4": ".mxf .y4m .yuv .rm .rmvb .dv .h265 .265 .264 .av1 .braw .r3d .insv .nut .mj2",
}
"""What makes a file readable -> endings of formats that hold images or videos, and that are not read."""
REMEDIES = {ending: remedy for remedy, endings in FORMATS.items() for ending in endings.split()}
PLAIN = frozenset(
    ".txt .caption .toml .ini .log .out .err .srt .vtt .py .pyc .sh .js .css .so .dll .exe .whl .jar .ttf .otf .thm .lrv .lrf "
    ".xmp .m4a .m4b .aac .mp3 .wav .flac .weba .mka .opus .ogg".split()
)
"""Endings of captions, logs, programs, previews and sound. They are never opened: an image in them is an icon or a cover."""
DOCUMENTS = frozenset(".pdf .ipynb .html .svg .db .sqlite .docx .pptx .xlsx .xlsm .odt .odp .ods".split())
"""Endings of formats that often have images inside."""
KNOWN = PLAIN | DOCUMENTS | set(".json .jsonl .csv .tsv .yaml .yml .xml .md .safetensors".split())
"""Endings of files that are no image, video or archive under a wrong name."""
TORCH_FILE = re.compile(rb"PK\x03\x04.{26}[^/]*/data\.pkl", re.S)
"""How a file of torch.save begins, whatever its ending."""
TENSORS = (".pt", ".pth", ".ckpt", ".bin", ".pkl", ".pickle", ".keras")
OF_PIXELS = re.compile(r"(^|[^a-z])((data|test)_batch|images|imgs|videos|frames|samples|^sample|pixels)([^a-z]|$)", re.I)
"""Names of files of TENSORS that hold pixels and no weights. Nobody knows without running their code."""
FOOTAGE = re.compile(
    rb"\xff\xd8\xff|\x89PNG|GIF8|RIFF....(WEBP|AVI )|....ftyp|\x1a\x45\xdf\xa3|.{128}DICM|7z\xbc\xaf|Rar!|PK\x03\x04|\x1f\x8b"
    rb"|\xfd7zXZ|BZh.1AY&SY|II\*\0\x08\0\0\0|MM\0\*\0\0\0\x08",
    re.S,
)
"""How images, videos and archives begin."""
START_BYTES = 512
"""Bytes of a file that tell its format."""
CACHES = re.compile(r"(^|/)(([^/]*[-_])?(caches?|latents)|cache[-_][^/]*|latent)/.*\.(np[yz]|arrow|pt|bin|pkl)$", re.I | re.S)
"""What trainers have computed of the files, in the folders in which they keep it."""


def inner_ending(name: str) -> str:
    """The ending of a file, or that before the ending of its compression.

    >>> inner_ending("train.LOG.gz"), inner_ending("a.pdf")
    ('.log', '.pdf')
    """
    stem, ending = os.path.splitext(name.lower())
    return os.path.splitext(stem)[1] if ending in (".gz", ".bz2", ".xz") else ending


def remedy_of(name: str) -> str:
    """What makes a file readable that holds footage by its name; '' for any other file."""
    lower = name.lower()
    if CACHES.search(lower) or lower.endswith(".weights.h5"):
        return ""
    if ".tfrecord" in lower.rpartition("/")[2]:  # their names go on with the number of the shard
        return REMEDIES[".tfrecord"]
    return REMEDIES.get(".nii" if lower.endswith(".nii.gz") else lower[lower.rfind(".") :], "")


def why_unread(tree: Tree, path: Path, stems: Container[Path]) -> str:
    """Why a file that is no image or video by its name may hold some, with what to do; '' for a side file.

    Args:
        stems: paths of the images and videos without their endings. A camera's raw file beside its JPEG is a side file.
    """
    name, ending = tree.name(path), path.suffix.lower()
    if tree.is_member(path) and is_archive(name):
        return "an archive inside an archive: unpack the outer one"
    known = inner_ending(name) in KNOWN or name.lower().endswith(CHECKPOINTS) or is_event_file(name)
    # An archive that is still a file has no member that may hold footage.
    if (
        known
        or is_archive(name)
        or CACHES.search(name)
        or (path.with_suffix("") in stems and remedy_of(name).startswith("convert"))
    ):
        return ""
    if ending in (*ARRAYS, *TENSORS) and is_beside(path, stems):
        return ""
    if ending in ARRAYS:
        return "an array inside an archive: unpack the archive" if tree.is_member(path) else ""
    if remedy := remedy_of(name):
        return f"a format that is not read: {remedy}"
    if ending in TENSORS or path.name.startswith("data_batch"):
        return _why_pickle(path)
    with suppress_file_faults(OSError, ClipError):
        if tree.is_member(path) or path.is_file():  # opening a pipe would wait for ever
            with open_content(tree.content(path, START_BYTES)) as content:
                start = content.read(START_BYTES)
            if ending == ".parquet" and start.startswith(POINTER_START):
                return POINTER
            if ending == ".parquet" and _holds_bytes(tree, path):
                if tree.is_member(path):
                    return "a table inside an archive: unpack the archive"
                return "a table with bytes of an unknown format: save its images or videos as files"
            if TORCH_FILE.match(start):
                return _why_pickle(path)
            if FOOTAGE.match(start):
                return "it begins like an image, a video or an archive: correct its ending, or unpack it"
    return ""


def _why_pickle(path: Path) -> str:
    return "a pickle or a dump: save its images or videos as files" if OF_PIXELS.search(path.stem) else ""


def is_beside(path: Path, stems: Container[Path]) -> bool:
    """Whether a file belongs to an image or a video: a.npz, a.png.npz and a_0512x0512_sdxl.npz do to a.png."""
    starts = {path.stem, *(path.stem[: found.start()] for found in re.finditer(r"(?<=.)[._]", path.stem))}
    return any(path.parent / start in stems for start in starts)


def may_hold_footage(name: str, member: Member) -> bool:
    """Whether a member of an archive that is no image or video by its name may hold some."""
    from ..formats.archives import bytes_of

    ending = Path(name).suffix.lower()
    if ending in (*ARRAYS, ".parquet") or is_archive(name) or remedy_of(name):
        return True
    if ending in TENSORS or "data_batch" in name:
        return bool(OF_PIXELS.search(Path(name).stem))
    with suppress(ClipError):
        return ending not in KNOWN and bool(FOOTAGE.match(bytes_of(member, START_BYTES)))
    return False


def _holds_bytes(tree: Tree, path: Path) -> bool:
    import pyarrow.parquet

    with suppress_file_faults(pyarrow.ArrowException), open_content(tree.content(path)) as content:
        return any("binary" in str(kind) for kind in pyarrow.parquet.read_schema(content).types)
    return False
