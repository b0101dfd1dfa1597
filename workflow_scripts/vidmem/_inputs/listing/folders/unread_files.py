"""Whether a file that is not read may hold images or videos, and what would make it readable.

`why_unread` knows formats by their names and first bytes, and embedding_files.py searches the files that pass.
`why_unknown` then names whatever is not known to be something else. Standard library only.

Special cases:
    * A binary file of an unknown format counts as not read, unless its name says that it holds weights or other data.
    * Logs, programs, sound, vidmem's own pages, and a camera's raw file beside its JPEG are ignored.
"""

from __future__ import annotations

import re
from collections.abc import Container, Mapping
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING

from ...._base.machine.faults import suppress_file_faults
from ....errors import ClipError
from ...datasets.arrays.containers.signatures import START_BYTES, may_be_container
from ...datasets.items.item import is_event_file
from ...video.files import POINTER, POINTER_START, open_content
from ..arrays.hints import CACHE_FOLDER, SET_OF_IMAGES, suggests_images, suggests_other_data, words_of
from ..roles.vocabulary import OTHER_DATA
from .endings import KNOWN, TENSORS, inner_ending, rules_out_arrays
from .tree import ARRAYS, CHECKPOINTS, Tree, is_archive

if TYPE_CHECKING:
    from ...datasets.formats.archives import Member

FORMATS = {
    "unpack it": ".7z .rar .zst .lz4 .iso .z01 .001",
    "save its images or videos as files": ".arrow .tfrecord .tfrecords .rec .mds .beton .zarr",
    "save its images as .npy, with h5py and numpy.save": ".h5 .hdf5",
    "save its images as .npy, with scipy.io.loadmat and numpy.save": ".mat",
    "save its images as files, with the package lmdb": ".mdb .lmdb",
    "convert it to .npy, with nibabel and numpy.save, slices first": ".nii .nii.gz",
    "convert it to .npy, with pydicom and numpy.save": ".dcm .dicom",
    "convert it to PNG": ".nrrd .mha .svs .fits .exr .hdr .psd .xcf .jxl .tga .dds .qoi .jpf .jpx "
    ".dng .cr2 .cr3 .nef .arw .raf .orf .rw2 .raw",
    "convert it to MP4": ".mxf .y4m .yuv .rm .rmvb .dv .h265 .265 .264 .av1 .braw .r3d .insv .nut .mj2",
}
"""What makes a file readable -> endings of formats that hold images or videos, and that are not read."""
REMEDIES = {ending: remedy for remedy, endings in FORMATS.items() for ending in endings.split()}
TORCH_FILE = re.compile(rb"PK\x03\x04.{26}[^/]*/data\.pkl", re.S)
"""How a file of torch.save begins, whatever its ending."""
FOOTAGE = re.compile(
    rb"\xff\xd8\xff|\x89PNG|GIF8|RIFF....(WEBP|AVI )|....ftyp|\x1a\x45\xdf\xa3|.{128}DICM|7z\xbc\xaf|Rar!|PK\x03\x04|\x1f\x8b"
    rb"|\xfd7zXZ|BZh.1AY&SY|II\*\0\x08\0\0\0|MM\0\*\0\0\0\x08",
    re.S,
)
"""How images, videos and archives begin."""
SIGNATURES = {
    rb"II[*+]\0|MM\0[*+]": ".svs",
    rb"\x89HDF": ".h5",
    rb".{128}DICM": ".dcm",
    rb".{344}n[+i]1\0": ".nii",
    rb"MATLAB \d": ".mat",
}
"""How a file begins -> the ending of its format. DICOM files often have no ending."""
BINARY = re.compile(rb"[\0-\x06\x0e-\x1a]|[\x80-\xff][\xf8-\xff]")
"""Bytes that no text has."""
NO_DATA = re.compile(
    rb"\x7fELF|MZ|\xcf\xfa\xed\xfe|\xd0\xcf|\xff\xfe.\0|L\0\0\0\x01\x14|:W&B|PAR1|SQLite|wOF|%PDF|I[xw][A-Z]", re.S
)
"""How programs, older office files, texts in UTF-16, shortcuts, logs, tables, fonts, PDFs and indexes of FAISS begin."""
BOOKKEEPING = (
    ".index",
    ".idx",
    ".meta",
    ".pb",
    ".msgpack",
    ".lock",
    ".prof",
    ".wandb",
    "-wal",
    "-shm",
    "-journal",
    ".ico",
    ".o",
)
"""Endings of binary files that frameworks, databases and compilers keep."""
FEWEST_BYTES = 28 * 28
"""A smaller file has no room for one image of MNIST."""
FEWEST_COLUMNS = 16 * 16
"""A table with so many columns of numbers may have an image in each row."""
ROW_OF_NUMBERS = re.compile(rb"^(?:[-+.\deE]+[,;\t ]){%d}" % (FEWEST_COLUMNS - 1), re.M)
TABLE_BYTES = 2**18
"""So much of a text table is searched for such a row."""
TEXT_TABLES = (".csv", ".tsv")
UNKNOWN_FORMAT = "a file of an unknown format: if it has images, save them with numpy.save"
FLAT_TABLE = "a table with many numbers in each row: if these are images, save them with numpy.save"


def remedy_of(name: str) -> str:
    """What makes a file readable that holds footage by its name; '' for any other file."""
    lower = name.lower()
    if is_cached(lower) or lower.endswith(("weights.h5", "model.h5")):
        return ""
    if ".tfrecord" in lower.rpartition("/")[2]:  # their names go on with the number of the shard
        return REMEDIES[".tfrecord"]
    return REMEDIES.get(".nii" if lower.endswith(".nii.gz") else lower[lower.rfind(".") :], "")


def is_cached(name: str) -> bool:
    """Whether a relative path is that of tensors in a trainer's cache."""
    return name.lower().endswith((*TENSORS, ".arrow")) and bool(CACHE_FOLDER.search(name))


def is_dump(name: str) -> bool:
    """Whether a file has the ending of a pickle, of tensors or of raw bytes."""
    return name.lower().endswith((*TENSORS, *CHECKPOINTS))


def why_unread(tree: Tree, path: Path, stems: Container[Path]) -> str:
    """Why a file has a format for images or videos that is not read, with what to do; '' for any other file.

    Args:
        stems: paths of the images and videos without their endings. A camera's raw file beside its JPEG is a side file.
    """
    name, ending = tree.name(path), path.suffix.lower()
    if is_archive(name):  # one that is still a file has no member that may hold footage
        return "an archive inside an archive: unpack the outer one" if tree.is_member(path) else ""
    if inner_ending(name) in KNOWN or is_event_file(name) or is_cached(name):
        return ""
    if remedy := remedy_of(name):
        return "" if path.with_suffix("") in stems and remedy.startswith("convert") else f"a format that is not read: {remedy}"
    start = tree.start(path)
    if is_dump(name):
        why = POINTER if start.startswith(POINTER_START) else "a pickle or a dump that cannot be read: save it with numpy.save"
        return why if suggests_images(name) and not namesake_of(path, stems) else ""
    if ending == ".parquet" and start.startswith(POINTER_START):
        return POINTER
    if ending == ".parquet" and any("binary" in kind for kind in _column_types(tree, path).values()):
        if tree.is_member(path):
            return "a table inside an archive: unpack the archive"
        return "a table with bytes of an unknown format: save its images or videos as files"
    if FOOTAGE.match(start) and not TORCH_FILE.match(start):
        return _why_by_signature(start) or "it begins like an image, a video or an archive: correct its ending, or unpack it"
    return ""


def has_latent_columns(tree: Tree, path: Path) -> bool:
    """Whether a file is a table with latents and embeddings as bytes, each with its shape, as FastVideo writes it."""
    types = _column_types(tree, path) if path.suffix.lower() == ".parquet" else {}
    tensors = [name.removesuffix("_bytes") for name, kind in types.items() if "binary" in kind]
    return bool(tensors) and all(f"{name}_shape" in types and words_of(name) & OTHER_DATA for name in tensors)


def why_unknown(tree: Tree, path: Path, stems: Container[Path]) -> str:
    """Why a file without a format for images may still have raw pixels; '' if it is known to have none.

    Args:
        stems: as for why_unread. A file with the name of one of them is its annotation.
    """
    name, ending = tree.name(path), inner_ending(path.name)
    is_table = ending in TEXT_TABLES or (ending == ".txt" and SET_OF_IMAGES.fullmatch(path.stem))
    if rules_out_arrays(name) and not is_table:
        return ""
    if is_archive(name) or suggests_other_data(name) or namesake_of(path, stems):
        return ""
    if ending == ".parquet":
        return FLAT_TABLE if _has_pixel_columns(_column_types(tree, path)) else ""
    if is_table:
        return FLAT_TABLE if _has_rows_of_numbers(tree, path) else ""
    return _why_binary(name, tree.start(path), tree.size(path))


def _why_by_signature(start: bytes) -> str:
    endings = (ending for signature, ending in SIGNATURES.items() if re.match(signature, start, re.S))
    return next((f"a format that is not read: {REMEDIES[ending]}" for ending in endings), "")


def _why_binary(name: str, start: bytes, size: int) -> str:
    has_samples = name.endswith(".msgpack") and suggests_images(name)
    if (name.lower().endswith(BOOKKEEPING) and not has_samples) or suggests_other_data(name):
        return ""
    if start.startswith(POINTER_START):
        return POINTER
    if size < FEWEST_BYTES or NO_DATA.match(start):
        return ""
    if not start:
        return "it cannot be opened: make it readable"
    is_text = not BINARY.search(start) and start.decode(errors="replace").count("\ufffd") < len(start) / 8
    return _why_by_signature(start) or ("" if is_text and not name.lower().endswith(TENSORS) else UNKNOWN_FORMAT)


def namesake_of(path: Path, stems: Container[Path]) -> Path | None:
    """The stem of the image or video that a file belongs to: a.npz, a.png.npz and a_0512x0512_sdxl.npz do to a.png."""
    starts = [*(path.stem[: found.start()] for found in re.finditer(r"(?<=.)[._]", path.stem)), path.stem]
    return next((stem for start in reversed(starts) if (stem := path.parent / start) in stems), None)


def may_hold_footage(name: str, member: Member) -> bool:
    """Whether a member of an archive that is no image or video by its name may hold some."""
    from ...datasets.formats.archives import bytes_of

    ending = Path(name).suffix.lower()
    if ending in (*ARRAYS, ".parquet") or is_archive(name) or remedy_of(name):
        return True
    with suppress(ClipError):
        if ending in KNOWN:
            return ending in TEXT_TABLES and bool(ROW_OF_NUMBERS.search(bytes_of(member, TABLE_BYTES)))
        start = bytes_of(member, START_BYTES)
        is_unknown = not is_event_file(name) and _why_binary(name, start, member.size)
        return bool(FOOTAGE.match(start) or may_be_container(name.rpartition("/")[2], start) or is_unknown)
    return ending not in KNOWN and member.size >= FEWEST_BYTES and not suggests_other_data(name)


def _has_rows_of_numbers(tree: Tree, path: Path) -> bool:
    if tree.size(path) < FEWEST_BYTES:
        return False
    with suppress_file_faults(OSError, ClipError), open_content(tree.content(path, TABLE_BYTES)) as content:
        return bool(ROW_OF_NUMBERS.search(content.read(TABLE_BYTES)))
    return False


def _has_pixel_columns(types: Mapping[str, str]) -> bool:
    """Whether a table has a column for each pixel, or one with lists of numbers that may be images."""
    lists = {name: kind for name, kind in types.items() if "list<" in kind and not words_of(name) & OTHER_DATA}
    lists = {name: kind for name, kind in lists.items() if "string" not in kind and not name.startswith("stats/")}
    has_lists = any("uint8" in kind or kind.count("list<") > 2 or suggests_images(name) for name, kind in lists.items())
    return has_lists or sum(kind in ("uint8", "int64", "float", "double") for kind in types.values()) >= FEWEST_COLUMNS


def _column_types(tree: Tree, path: Path) -> dict[str, str]:
    import pyarrow.parquet

    if tree.start(path):
        with suppress_file_faults(pyarrow.ArrowException, OSError, ClipError), open_content(tree.content(path)) as content:
            return {column.name: str(column.type) for column in pyarrow.parquet.read_schema(content)}
    return {}
