"""The files below a folder, with the members of its archives among them, and those that are no training items.

These are masks, and files of other formats, some of which may hold footage. Standard library only, until a mask is opened.
"""

from __future__ import annotations

import fnmatch
import re
from collections import defaultdict
from collections.abc import Callable, Container, Iterable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ..._base.folder_walk import ATTRIBUTES, Entry, walk_folder
from ..._base.machine.faults import suppress_file_faults
from ..._video.files import POINTER, POINTER_START, File, check_file, open_content
from ...errors import ClipError, VidmemError
from ..formats.cells import holds_media
from ..items.guesses import Guesses, spread
from ..items.item import UNREAD, Place
from ..items.places import MEMBER, part_text

if TYPE_CHECKING:
    from ..formats.archives import Archive, Member


ARCHIVES = (".zip", ".tar", ".tar.gz", ".tgz", ".tar.bz2", ".tbz2", ".tar.xz", ".txz")
CHECKPOINTS = (".pth.tar", ".pt.tar", ".ckpt.tar")
"""Endings that PyTorch's examples give to weights. Such a file is no tar."""
UNPACKED_GB = 20.0
"""Most gigabytes that a compressed file may unpack to, unless the key max_unpacked_gb says otherwise."""
ARRAYS = (".npy", ".npz")
HIDDEN_FOLDERS = ("__MACOSX", "@eaDir", "$RECYCLE.BIN")
"""Folders of operating systems and file servers that have no dot in front."""
HIDDEN, MASK = "a hidden file", "the mask of another file"
"""Problems of images and videos that no trainer takes for training items."""
FORMATS = {
    "unpack it": ".7z .rar .zst .lz4 .iso .z01 .001",
    "save its images or videos as files": ".arrow .tfrecord .tfrecords .h5 .hdf5 .mdb .lmdb .rec .mat .mds .beton .zarr",
    "convert it to PNG": ".dcm .dicom .nii .nii.gz .nrrd .mha .svs .fits .exr .hdr .psd .xcf .jxl .tga .dds .qoi .jpf .jpx "
    ".dng .cr2 .cr3 .nef .arw .raf .orf .rw2 .raw",
    "convert it to MP4": ".mxf .y4m .yuv .rm .rmvb .dv .h265 .265 .264 .av1 .braw .r3d .insv .nut .mj2",
}
"""What makes a file readable -> endings of formats that hold images or videos, and that are not read."""
REMEDIES = {ending: remedy for remedy, endings in FORMATS.items() for ending in endings.split()}
KNOWN = frozenset(
    ".txt .caption .json .jsonl .csv .tsv .xlsx .toml .yaml .yml .xml .md .html .log .py .sh .srt .vtt .db .ini .thm .lrv .lrf "
    ".docx .pptx .odt .ods .xlsm .whl .jar .safetensors .m4a .m4b .aac .mp3 .wav .flac .weba .mka .opus .ogg".split()
)
"""Endings of side files that need no look."""
TENSORS = (".pt", ".pth", ".ckpt", ".bin", ".pkl", ".pickle", ".keras")
OF_PIXELS = re.compile(r"(^|[^a-z])((data|test)_batch|images|imgs|videos|frames|samples|pixels)([^a-z]|$)", re.I)
"""Names of files of TENSORS that hold pixels and no weights. Nobody knows without running their code."""
FOOTAGE = re.compile(
    rb"\xff\xd8\xff|\x89PNG|GIF8|RIFF....(WEBP|AVI )|....ftyp|\x1a\x45\xdf\xa3|.{128}DICM|7z\xbc\xaf|Rar!|PK\x03\x04|\x1f\x8b",
    re.S,
)
"""How images, videos and archives begin."""
START_BYTES = 132
"""Bytes of a file that FOOTAGE looks at."""
CACHES = re.compile(r"(^|/)(([^/]*[-_])?(caches?|latents)|cache[-_][^/]*|latent)/.*\.(np[yz]|arrow|pt|bin|pkl)$", re.I | re.S)
"""What trainers have computed of the files, in the folders in which they keep it."""
NAMED_MASK = re.compile(r"(.+?)[-_. ](?:masklabel|mask|matte|alpha)(?:[-_. ]?\d+)?|mask[-_. ](.+)", re.I | re.S)
MASK_FOLDER = re.compile(
    r"(^|/)(?!(no|with|without)[-_ ])(([^/]*[-_ ])?(masks?|mattes?)([-_ ][^/]*)?|annotations|segmentations?)/", re.I
)
PROBED = 8
"""If so many of the masks of a folder look like masks, the others are not opened."""


def is_archive(name: str) -> bool:
    """Whether a file is a zip or a tar, by its name.

    >>> [is_archive(name) for name in ("part.TAR.GZ", "best.pth.tar", "a.7z")]
    [True, False, False]
    """
    return name.lower().endswith(ARCHIVES) and not name.lower().endswith(CHECKPOINTS)


def is_packed(path: Path | str) -> bool:
    """Whether a file holds many samples: an archive, an array, or a Parquet file of them. It may stand for a folder."""
    return is_archive(Path(path).name) or Path(path).suffix.lower() in ARRAYS or holds_media(Path(path))


def matcher(patterns: Iterable[str]) -> Callable[[str], bool]:
    """A test of relative paths. A pattern names files or folders at any depth, or from the top if it begins with a slash.

    >>> [matcher(["*.7z", "/val"])(name) for name in ("a/b.7z", "val/1.png", "a/val/1.png")]
    [True, True, False]
    """
    given = [pattern.removeprefix(".") if pattern.startswith("./") else pattern for pattern in patterns]
    full = [(pattern if pattern.startswith("/") else f"*/{pattern}").rstrip("/") for pattern in given]
    found = re.compile("|".join(fnmatch.translate(one + below) for one in full for below in ("", "/*")) or "(?!)")
    return lambda name: bool(found.match(f"/{name}"))


def is_hidden(name: str) -> bool:
    """Whether a relative path leads through a hidden folder, or names a hidden file."""
    return any(part.startswith(".") or part in HIDDEN_FOLDERS for part in name.split("/"))


class Tree:
    """What a source of the configuration has below its path, without what its key `exclude` names.

    A member of an archive has the path that it would have if the archive were a folder. No such path is opened.

    Args:
        matters: whether a member, with its name, is footage, or may hold some. An archive without any stays a file.

    Attributes:
        root: the folder that names are relative to.
        entries: files, members and problems, sorted by the parts of their paths.
        excluded: the files that `exclude` names.
        most_gb: the key max_unpacked_gb.
        included, is_excluded: whether the key `include`, or `exclude`, names a relative path.

    Raises:
        VidmemError: the path is no folder, archive or array, or may not be entered.
    """

    def __init__(self, source: Mapping[str, Any], matters: Callable[[str, Member], bool]) -> None:
        path, excluded = Path(source["path"]), matcher(source.get("exclude", ()))
        packed = is_packed(path) and path.is_file()
        self.root, self.most_gb = path.parent if packed else path, source.get("max_unpacked_gb", UNPACKED_GB)
        self.included, self._members = matcher(source.get("include", ())), dict[Path, tuple[Path, str]]()
        found = [Entry(path)] if packed else list(walk_folder(path))
        if not packed and found and found[0].path == path:
            raise VidmemError("a folder", found[0].problem or "a file", f"{path} (source {source['name']})")
        self.is_excluded = excluded
        self._skipped, self._joined = len(self.root.parts), set[Path]()
        self.entries, self.excluded = list[Entry](), list[Path]()
        for entry in found:
            for inner in [entry] if (gone := excluded(self.name(entry.path))) else self._opened(entry, matters):
                if gone or (inner.path in self._members and excluded(self.name(inner.path))):
                    self.excluded.append(inner.path)
                else:
                    self.entries.append(inner)

    def name(self, path: Path) -> str:
        """A path relative to the root."""
        return "/".join(path.parts[self._skipped :])

    def is_hidden(self, path: Path) -> bool:
        """Whether a file is hidden, and not asked for."""
        return is_hidden(name := self.name(path)) and not self.included(name)

    def loose_files(self) -> list[Path]:
        """The files that are neither hidden nor inside an archive."""
        paths = (entry.path for entry in self.entries if not entry.problem)
        return [path for path in paths if not self.is_member(path) and not self.is_hidden(path)]

    def is_member(self, path: Path) -> bool:
        """Whether a path lies in an archive."""
        return path in self._members

    def place(self, path: Path) -> Place:
        """Where a file or a member lies."""
        archive, name = self._members.get(path, (path, ""))
        return Place(str(archive), part_text(MEMBER, name) if name else "")

    def member(self, path: Path) -> Member:
        """The member at a path."""
        from ..formats.archives import open_archive

        archive, name = self._members[path]
        return open_archive(archive, self.most_gb).members[name]

    def size(self, path: Path) -> int:
        """Bytes of a file or a member; 0 if it is gone."""
        with suppress_file_faults(OSError, ClipError):
            return self.member(path).size if path in self._members else path.stat().st_size
        return 0

    def content(self, path: Path, most: int | None = None) -> File:
        """A file, or the bytes of a member, at most the first `most`. Raises ClipError if these cannot be read."""
        if path not in self._members:
            return path
        from ..formats.archives import bytes_of

        return bytes_of(self.member(path), most)

    def is_joined(self, path: Path) -> bool:
        """Whether a path lies behind the first end mark of a tar."""
        return path in self._joined

    def _archive(self, path: Path) -> Archive:
        """Open an archive. That it exceeds a limit is remembered, because every job would unpack it up to the limit again."""
        from ..formats.archives import open_archive

        def refusal() -> str:
            try:
                open_archive(path, self.most_gb)
            except ClipError as error:
                if error.status != "skipped":
                    raise
                return error.reason
            return ""

        check_file(path)
        with Guesses("archive", path) as guesses:
            reason = guesses.of(f"limit {self.most_gb}", [path], refusal)
        if reason:
            raise ClipError("skipped", reason)
        return open_archive(path, self.most_gb)

    def _opened(self, entry: Entry, matters: Callable[[str, Member], bool]) -> list[Entry]:
        path = entry.path
        if entry.problem or not is_archive(path.name) or path.name.startswith(ATTRIBUTES) or self.is_hidden(path):
            return [entry]
        try:
            members, damage = self._archive(path)
        except ClipError as error:
            return [Entry(path, f"{UNREAD}: {error.reason}", error.status)]
        rest = [Entry(path, f"{UNREAD}: {damage}", "undecodable")] if damage else []
        if not any(map(matters, members, members.values())):
            return rest or [entry]
        self._members |= {path / name: (path, name) for name in members}
        self._joined |= {path / name for name, member in members.items() if member.joined}
        return rest + [Entry(path / name) for name in sorted(members, key=lambda name: name.split("/"))]


def remedy_of(name: str) -> str:
    """What makes a file readable that holds footage by its name; '' for any other file."""
    lower = name.lower()
    if CACHES.search(lower):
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
    known = (
        ending in KNOWN or (ending == ".gz" and Path(path.stem).suffix.lower() in KNOWN) or name.lower().endswith(CHECKPOINTS)
    )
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
        return "a pickle or a dump: save its images or videos as files" if OF_PIXELS.search(path.stem) else ""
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
            if FOOTAGE.match(start):
                return "it begins like an image, a video or an archive: correct its ending, or unpack it"
    return ""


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


def masks_among(tree: Tree, footage: Sequence[Path], guesses: Guesses) -> set[Path]:
    """The images and videos that are named as the mask of another one, and that look like a mask."""
    names = {path: tree.name(path) for path in footage}
    in_folders = {path for path, name in names.items() if MASK_FOLDER.search(name)}
    stems = {path.stem for path in footage if path not in in_folders}
    named = defaultdict[Path, list[Path]](list)
    for path, name in names.items():
        found = NAMED_MASK.fullmatch(path.stem)
        of = {Path(found[1] or found[2]).stem, found[1] or found[2]} if found else set()
        if not stems.isdisjoint(of | ({path.stem, Path(path.stem).stem} if path in in_folders else set())):
            named[path.parent] += [] if tree.included(name) else [path]

    def is_mask(path: Path) -> bool:
        place = tree.place(path)
        return guesses.of(f"mask {place.part}", [place.file], lambda: looks_like_mask(place))

    chosen = (paths if all(map(is_mask, spread(paths, PROBED))) else filter(is_mask, paths) for paths in named.values())
    return {path for paths in chosen for path in paths}


def looks_like_mask(place: Place) -> bool:
    """Whether an image is grey and mostly black or white, or has no more than 16 colours."""
    import numpy as np

    from ..formats.contents import glimpses

    for frame in glimpses(place):
        pixels = frame[:: 1 + len(frame) // 128, :: 1 + frame.shape[1] // 128].reshape(-1, 3).astype(int)
        if len(np.unique(pixels @ [65536, 256, 1])) <= 16:
            return True
        black, white = (np.mean(abs(pixels.mean(axis=1) - end) < 24) for end in (0, 255))
        return bool(np.ptp(pixels, axis=1).max() <= 12 and min(black, white) > 0 and black + white >= 0.5)
    return False
