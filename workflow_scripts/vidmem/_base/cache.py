"""The feature cache: work on unchanged files is done once, by whichever run or Python call comes first.

An entry's key holds everything that determines its value: the content of the files, the settings, and the code.
Entries lie in 16 SQLite files. Each is opened only under a lock file and closed at once, which is safe on NFS, too.
A value carries its key and a checksum. So whatever happens to the files, a lookup gives the right value or none.

An entry with pixels never goes there, because the cache outlives the user's files. It goes to a second, private cache.
The jobs of a run share one in the run's folder, and a single process has one in a file without a name.

Special cases:
    * The feature cache keeps descriptors and flow of each file, and the alignment and verification of each pair. It keeps no
      regions and no indexes.
    * Frames, grey thumbnails, keypoints, previews and the encoded fields of a motion metric stay with the run or the call. A
      first pass keeps neither frames nor thumbnails of the videos that it only scans.
    * Frames are not compressed, so a minute of 16:9 video takes 170 MB. Once there is no room for frames, a video's flow is
      computed while it is read, which delays the answer on content.
    * A folder or `false` in the configuration or in a call overrides `VIDMEM_CACHE`. A folder that you name must be writable,
      or the run stops before its first job.
    * A disk quota shows only when a write fails. The cache then stops saving, and deletes its large entries to make
      room for results. The run warns once.
    * If a file of the cache stays locked or cannot be written, the job goes on without it, and the run says so when it ends.
"""

from __future__ import annotations

import errno
import hashlib
import json
import logging
import math
import os
import shutil
import sqlite3
import tempfile
import threading
import time
import zlib
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import closing, contextmanager, suppress
from contextvars import ContextVar
from functools import cache, lru_cache
from pathlib import Path
from typing import IO, Any

import numpy as np

from .._upgrade.caches import remove_old_frames
from ..errors import ClipError, VidmemError
from .cache_files import (
    DEFAULT_LIMIT_GB,
    N_FILES,
    NOTICE,
    TABLE,
    database_of,
    default_folder,
    is_off,
    locked,
    make_folder,
    refusal_to_grow,
    stated_limit_gb,
    with_journal,
)
from .hashes import hash_file
from .machine.library_versions import library_versions
from .store import NO_ROOM

ROOM_FOR_FRAMES = 0.4
"""Share of the limit that the frames of one set of videos may fill. A training set and its samples then both fit."""
MAX_WAIT_S = 5.0
"""Longest wait for a lock. Its holder may be a suspended job."""
PAUSE_S = 120.0
"""Seconds for which a process leaves a file alone that it could not lock or write."""
MIN_FREE_BYTES = 10**9
"""Room that the cache leaves on its disk, because results must still fit."""
PROBE_BYTES = 2**20
"""Bytes that are written on trial, to learn why SQLite could not write."""
LARGE_BYTES = 2**14
"""Size above which a value is deleted when a quota is used up: the flow of two seconds, or the descriptors of sixteen."""
FRAMES_AGE_S = 30 * 86400
"""Pixels count as so much older than they are, and so do raw values; both add up. They are large, and need no network."""
SETTLED_S = 2.0
"""Age from which a file's ctime shows its next change. Some file systems count in steps of two seconds."""
PIECES_TOGETHER = 32
"""Consecutive pieces of an entry that lie in one file."""
SCHEMA = f"""PRAGMA auto_vacuum = FULL;
    {TABLE};
    CREATE INDEX eviction ON entries (used - age);"""
RAW = b"raw "
"""Beginning of a value that is not compressed."""
NO_DAMAGE = ("SQLITE_FULL", "SQLITE_IOERR", "SQLITE_CANTOPEN", "SQLITE_READONLY", "SQLITE_PERM")
"""Errors of SQLite that a new file would not cure."""
FAILED_WRITES = ("SQLITE_IOERR_WRITE", "SQLITE_IOERR_FSYNC")
"""Errors of SQLite for data that the system refused."""
MOVE_CACHE = "make room, or name a folder elsewhere with VIDMEM_CACHE; `vidmem cache` shows its size"
_SAID: dict[tuple[Path, str], object] = {}
"""Folders and subjects of which this process has warned. Each Python call has a Cache of its own."""


class Cache:
    """A folder of entries. Whatever goes wrong with it costs time, and raises no error.

    Args:
        limit_gb: size from which the entries that were used least recently are evicted, in units of 10^9 bytes.
        hint: what the user can do if its disk is full.
    """

    def __init__(self, folder: Path, limit_gb: float = DEFAULT_LIMIT_GB, hint: str = MOVE_CACHE) -> None:
        self._hint = hint
        self.folder, self.limit_gb, self._file_bytes = folder, limit_gb, int(limit_gb * 1e9 / N_FILES)
        self._paused_until: dict[int, float] = {}
        self._full_until = -math.inf
        self.claims: list[int] = []  # see claim_room
        self.complete: set[bytes] = set()  # see Entry.is_complete

    def load(self, keys: Sequence[bytes]) -> dict[bytes, bytes]:
        """The values of those keys that have one."""
        found: dict[bytes, bytes] = {}

        def read(database: sqlite3.Connection, keys: list[bytes]) -> None:
            now = int(time.time())
            for key in keys:
                for value, used in database.execute("SELECT value, used FROM entries WHERE key = ?", (key,)).fetchall():
                    found[key] = value
                    if used < now - 3600:  # most lookups then write nothing
                        database.execute("UPDATE entries SET used = ? WHERE key = ?", (now, key))

        self._in_each_file(keys, read)
        return found

    def save(self, values: Mapping[bytes, bytes], age_s: int) -> None:
        """Store values by their keys, and evict others to stay within the limit. They count as `age_s` seconds old."""

        def write(database: sqlite3.Connection, keys: list[bytes]) -> None:
            if not self.has_disk_room():
                return
            rows = [(key, int(time.time()), age_s, values[key]) for key in keys]
            database.executemany("REPLACE INTO entries VALUES (?, ?, ?, ?)", rows)
            size = "SELECT (page_count - freelist_count) * page_size"
            size += " FROM pragma_page_count, pragma_freelist_count, pragma_page_size"
            oldest = "DELETE FROM entries WHERE rowid = (SELECT rowid FROM entries ORDER BY used - age LIMIT 1)"
            while database.execute(size).fetchone()[0] > self._file_bytes and database.execute(oldest).rowcount:
                pass

        if not self.is_full:
            self._in_each_file([key for key, value in values.items() if len(value) < self._file_bytes / 2], write)

    @property
    def is_full(self) -> bool:
        """Whether its disk or the user's quota was found full a short while ago. It is then only read."""
        return time.monotonic() < self._full_until

    def has_disk_room(self, size: int = 0) -> bool:
        """Whether so many more bytes leave its disk the room for results. It stops saving if the disk is nearly full."""
        if self.is_full:
            return False
        try:
            free = shutil.disk_usage(self.folder if self.folder.is_dir() else self.folder.parent).free
        except OSError:
            return False
        if free < MIN_FREE_BYTES:
            self._stop_saving(f"its disk is nearly full, with {free / 1e9:.1f} GB free")
        return free - size >= MIN_FREE_BYTES

    def _in_each_file(self, keys: Iterable[bytes], work: Callable[[sqlite3.Connection, list[bytes]], None]) -> None:
        by_file = defaultdict[int, list[bytes]](list)
        for key in keys:
            by_file[key[0] % N_FILES].append(key)
        for number, own in by_file.items():
            if time.monotonic() < self._paused_until.get(number, -math.inf):
                continue
            path = database_of(self.folder, number)
            try:
                if not self.folder.is_dir():
                    make_folder(self.folder)
                with locked(path, MAX_WAIT_S):
                    _transact(path, work, own)
            except (OSError, sqlite3.Error) as error:
                self._after_failure(number, error)

    def _after_failure(self, number: int, error: OSError | sqlite3.Error) -> None:
        """Stop saving if room ran out. After any other fault, leave a file or all of them alone for a while."""
        if reason := _why_no_room(error, database_of(self.folder, number)):
            if not self.is_full:
                self._stop_saving(reason)
                self._drop_large_values()
            return
        self._say_once("fault", f"is left out for now: {error}")
        # One holder that does not let go has one file. Other faults are those of the folder.
        numbers = [number] if isinstance(error, BlockingIOError) else range(N_FILES)
        self._paused_until |= dict.fromkeys(numbers, time.monotonic() + PAUSE_S)

    def _stop_saving(self, reason: str) -> None:
        self._full_until = time.monotonic() + PAUSE_S
        self._say_once("full", f"has stopped saving: {reason}. Results stay the same, but take longer. Hint: {self._hint}")

    def _drop_large_values(self) -> None:
        """Give back room, because results may count against the same quota. The large values are mostly frames and flow."""

        def drop(database: sqlite3.Connection, _: list[bytes]) -> None:
            # A journal would need room. If this process is killed without one, the damaged file is replaced.
            database.execute("PRAGMA journal_mode = OFF")
            database.execute("DELETE FROM entries WHERE length(value) > ?", (LARGE_BYTES,))

        for path in (database_of(self.folder, number) for number in range(N_FILES)):
            with suppress(OSError, sqlite3.Error):
                if path.exists():
                    with locked(path, MAX_WAIT_S):
                        _transact(path, drop, [])

    def _say_once(self, subject: str, words: str) -> None:
        mine = object()
        if _SAID.setdefault((self.folder, subject), mine) is mine:  # one step, because threads meet a fault at once
            logging.getLogger("vidmem").warning("%s %s %s", NOTICE, self.folder, words)


class UnnamedCache(Cache):
    """The cache of one process, in a temporary file without a name. The system frees it however the process ends.

    At the limit, new values overwrite the oldest. Those then lack their key or their checksum, and so count as missing.
    """

    def __init__(self, limit_gb: float) -> None:
        super().__init__(Path(tempfile.gettempdir()), limit_gb, "make room, or name another folder with TMPDIR")
        self._file: IO[bytes] | None = None
        self._places: dict[bytes, tuple[int, int]] = {}
        self._end = 0
        self._lock = threading.RLock()

    def load(self, keys: Sequence[bytes]) -> dict[bytes, bytes]:
        """See Cache."""
        found = {}
        with self._lock, suppress(OSError):
            for key in keys:
                if self._file and key in self._places:
                    start, size = self._places[key]
                    self._file.seek(start)
                    found[key] = self._file.read(size)
        return found

    def save(self, values: Mapping[bytes, bytes], age_s: int) -> None:
        """See Cache."""
        with self._lock:
            try:
                if self.has_disk_room():
                    self._write(values)
            except OSError as error:
                self._stop_saving(error.strerror or str(error))
                self.close()  # the results of a call lie on the same disk

    def _write(self, values: Mapping[bytes, bytes]) -> None:
        self._file = self._file or tempfile.TemporaryFile(buffering=0)
        for key, value in values.items():
            if self._end + len(value) > self.limit_gb * 1e9:
                self._end = 0
            self._places[key] = self._file.seek(self._end), len(value)
            self._end += self._file.write(value)

    def close(self) -> None:
        """Free all entries."""
        with self._lock, suppress(OSError):
            file, self._file, self._places, self._end = self._file, None, {}, 0
            if file:
                file.close()


def has_warned() -> bool:
    """Whether this process has said that a cache has stopped."""
    return bool(_SAID)


def _why_no_room(error: OSError | sqlite3.Error, path: Path) -> str:
    """Words for an error that comes from a full disk or a used quota; '' for any other error."""
    name = getattr(error, "sqlite_errorname", "")
    cause = refusal_to_grow(path, PROBE_BYTES) if name.startswith(("SQLITE_IOERR", "SQLITE_CANTOPEN")) else error
    number = getattr(cause, "errno", None)
    if number == errno.EDQUOT:
        return "your disk quota is used up"
    if number in NO_ROOM or name == "SQLITE_FULL":
        return "its disk is full"
    # The failed write has been rolled back, so the small trial may fit where the entries did not.
    return "its disk takes no more data, as when a quota is used up" if name in FAILED_WRITES else ""


def _transact(path: Path, work: Callable[[sqlite3.Connection, list[bytes]], None], keys: list[bytes]) -> None:
    """Work on a file of entries, whose lock the caller holds. A damaged file is deleted."""
    if not path.exists():
        path.touch(0o666)  # SQLite would deny the group to write, whatever the umask. Its journal copies these permissions.
    try:
        with closing(sqlite3.connect(f"{path.absolute().as_uri()}?nolock=1", uri=True)) as database, database:
            database.executescript("PRAGMA synchronous = OFF;" + SCHEMA * (not path.stat().st_size))
            work(database, keys)
    except (sqlite3.Error, ValueError, TypeError, MemoryError) as error:
        if getattr(error, "sqlite_errorname", "").startswith(NO_DAMAGE):
            raise
        for file in with_journal(path):
            file.unlink(missing_ok=True)


_ACTIVE: ContextVar[Cache | None] = ContextVar("cache", default=None)
_PRIVATE: ContextVar[Cache | None] = ContextVar("cache of pixels", default=None)


def chosen_cache(folder: Path | str | bool | None = None) -> Cache | None:
    """The cache in a folder; None for False or 'off'. Without a folder, VIDMEM_CACHE or the user's cache folder counts.

    Raises:
        VidmemError: VIDMEM_CACHE_GB is no positive number, or the folder was named and cannot be written.
    """
    named = os.environ.get("VIDMEM_CACHE") if folder is None or folder is True else folder
    if not isinstance(named, str | os.PathLike | bool | None):
        raise VidmemError("a folder, or False", named, "the argument cache")
    path = Path(named).expanduser().absolute() if named and not is_off(named) else None
    remove_old_frames(path)
    if is_off(named):
        return None
    limit_gb = stated_limit_gb()
    if path is None:
        return Cache(default_folder(), limit_gb)
    with suppress(OSError):
        make_folder(path)
    if not path.is_dir() or not os.access(path, os.W_OK | os.X_OK):
        raise VidmemError("a folder that can be written", path, "the feature cache", "name another one, or off")
    return Cache(path, limit_gb)


def activate(active: Cache | None, scratch: Path | None) -> None:
    """Use a cache, or none, for the rest of a job. Pixels are kept in the scratch folder of its run, if it has one."""
    _ACTIVE.set(active)
    _PRIVATE.set(Cache(scratch, active.limit_gb, "make room") if active and scratch else None)


@contextmanager
def using(active: Cache | None) -> Iterator[None]:
    """Use a cache, or none, inside a block. Pixels are kept until the block ends.

    Outside such a block and outside a job, the library keeps nothing.
    """
    private = UnnamedCache(active.limit_gb) if active else None
    token, private_token = _ACTIVE.set(active), _PRIVATE.set(private)
    try:
        yield
    finally:
        _ACTIVE.reset(token)
        _PRIVATE.reset(private_token)
        if private:
            private.close()


def claim_room(size: int, jobs: int) -> bool:
    """Whether there is room for so many more bytes of frames, from one of some jobs that read a set."""
    if (private := _PRIVATE.get()) is None or not private.has_disk_room(size):
        return False
    if sum(private.claims) + size > ROOM_FOR_FRAMES * private.limit_gb * 1e9 / jobs:
        return False
    private.claims.append(size)
    return True


def forget_claims() -> None:
    """Let the frames of further videos displace those that are kept."""
    if private := _PRIVATE.get():
        private.claims.clear()


_faults = 0


def note_fault(error: BaseException | None) -> None:
    """Hear of an error that a decoder has passed over. If the disk did not give the data, no work under way is kept."""
    global _faults
    # Pillow reports damaged data as an OSError without a number.
    _faults += isinstance(error, OSError) and bool(error.errno)


class Entry:
    """The place of one value in the active cache. A value consists of what JSON holds, and of arrays. Tuples load as lists.

    Args:
        parts: all that determines the value: texts, numbers, arrays, sequences of them, and functions that give the hash
            of a file. Nothing is kept if such a function fails, or gives another hash when the value is saved.
            Entries with the same first part share a file, and are loaded together at the price of one.
        are_frames: whether the value stays with the run or the call. It must if it shows anything of an image, and should if
            it is large and quick to compute. Any other value outlives the user's files, so it must hold no name, path or
            caption either.
        raw: whether the value is stored uncompressed. Compressing frames costs more than decoding them again.
    """

    def __init__(self, *parts: Any, are_frames: bool = False, raw: bool = False) -> None:
        self._parts, self.age_s, self.raw, self._faults = parts, FRAMES_AGE_S * (are_frames + raw), raw, _faults
        self.cache = (_PRIVATE if are_frames else _ACTIVE).get()
        self.key = self.current_key()

    def current_key(self) -> bytes | None:
        """Its key with the files as they are now; None if there is no cache, or a file cannot or could not be read."""
        if self.cache is not None and self._faults == _faults:
            with suppress(OSError, ClipError, VidmemError):
                first, rest = (json.dumps(part, default=_as_text).encode() for part in (self._parts[0], self._parts[1:]))
                return hashlib.sha256(first).digest()[:1] + hashlib.sha256(library_hash() + first + rest).digest()[:23]
        return None

    def piece(self, number: int) -> Entry:
        """A further entry that is named by this one, without a look at the files. It counts only once this one has a value."""
        # Neighbours share a file, but a long video would not fit into one.
        return Entry((self.key and self.key.hex(), number // PIECES_TOGETHER), number, are_frames=True, raw=self.raw)

    def is_complete(self) -> bool:
        """Whether its pieces count. A process remembers that they do, because it asks before every frame."""
        if self.cache is None or self.key is None:
            return False
        if self.key not in self.cache.complete and self.load():
            self.cache.complete.add(self.key)
        return self.key in self.cache.complete

    def load(self) -> Any:
        """Its value; None if it has none."""
        return load_all([self])[0]

    def save(self, value: Any) -> None:
        """Keep a value."""
        save_all([(self, value)])

    def get(self, compute: Callable[[], Any]) -> Any:
        """Its value, which is computed and kept if it has none."""
        return get_all([self], lambda _: [compute()])[0]


def load_all(entries: Sequence[Entry]) -> list[Any]:
    """The value of each of some entries of one kind; None where it has none."""
    active = entries[0].cache if entries else None
    found = active.load([entry.key for entry in entries if entry.key]) if active else {}
    return [unpacked_value(entry.key, found[entry.key]) if entry.key and entry.key in found else None for entry in entries]


def save_all(values: Sequence[tuple[Entry, Any]]) -> None:
    """Keep values in their entries, which are of one kind."""
    valid = {entry.key: value for entry, value in values if entry.key and entry.key == entry.current_key()}
    if valid and (active := values[0][0].cache):
        first = values[0][0]
        active.save({key: _packed(key, value, first.raw) for key, value in valid.items()}, first.age_s)


def get_all(entries: Sequence[Entry], compute: Callable[[list[int]], Iterable[Any]]) -> list[Any]:
    """The value of each entry. `compute` takes the indices of the entries that have none, and gives their values."""
    values = load_all(entries)
    if missing := [index for index, value in enumerate(values) if value is None]:
        for index, value in zip(missing, compute(missing), strict=True):
            values[index] = value
        save_all([(entries[index], values[index]) for index in missing])
    return values


def array_hash(array: np.ndarray) -> str:
    """Type, shape and SHA-256 of an array, for an array that is a part of many keys."""
    return f"{array.dtype.str} {array.shape} {hashlib.sha256(np.ascontiguousarray(array).reshape(-1).data).hexdigest()}"


def content_hash(files: Sequence[str], part: str, compute: Callable[[], str]) -> str:
    """The hash of a part of some files, which is computed again only if an inode or its ctime has changed.

    Raises:
        OSError: a file cannot be read.
    """
    states = []
    for file in files:
        with open(file, "rb") as opened:  # NFS answers a plain stat from memory, for up to a minute
            state = os.fstat(opened.fileno())
        states.append((os.path.abspath(file), state.st_ino, state.st_size, state.st_mtime_ns, state.st_ctime_ns))
    # On Windows, ctime is the time of creation.
    if os.name == "nt" or any(time.time() - state[-1] / 1e9 < SETTLED_S for state in states):
        return compute()
    known = _known_hash(hashlib.sha256(ascii((part, states)).encode()).hexdigest())
    if not known:
        known.append(Entry(ascii((part, states))).get(compute))
    return known[0]


def remembered_hash(path: Path) -> str:
    """SHA-256 of a large file that every call reads, such as weights; see content_hash."""
    return content_hash([str(path)], "bytes", lambda: hash_file(path))


@lru_cache(65536)
def _known_hash(state: str) -> list[str]:
    """A slot for the hash of files in one state, which saves this process the lookup."""
    return []


@cache
def library_hash() -> bytes:
    """Hash of this library and of the versions of those that it computes with."""
    digest = hashlib.sha256()
    for source in sorted(Path(__file__).parents[1].glob("**/*.py")):
        digest.update(source.read_bytes())
    digest.update(ascii(library_versions()).encode())
    return digest.digest()


def _as_text(part: Any) -> Any:
    """A part of a key that JSON does not hold."""
    if isinstance(part, np.ndarray):
        return array_hash(part)
    if isinstance(part, range):
        return part.start, part.stop
    return part.item() if isinstance(part, np.generic) else part()


def _packed(key: bytes, value: Any, raw: bool = False) -> bytes:
    """The key, the value as a line of JSON, and the bytes of its arrays: in gzip, or `raw` behind RAW and a checksum."""
    arrays: list[bytes] = []

    def as_json(item: np.ndarray | np.generic) -> Any:
        if isinstance(item, np.generic):
            return item.item()
        arrays.append(item.tobytes())
        return {"array": item.dtype.str, "shape": item.shape}

    content = b"".join([key, json.dumps(value, default=as_json).encode(), b"\n", *arrays])
    return RAW + zlib.adler32(content).to_bytes(4) + content if raw else zlib.compress(content, 1, wbits=31)


def unpacked_value(key: bytes, packed: bytes) -> Any:
    """The value of _packed; None if it is damaged, or is that of another key."""
    offset = 0

    def as_array(item: dict[str, Any]) -> Any:
        nonlocal offset
        if item.keys() != {"array", "shape"}:
            return item
        array = np.frombuffer(content, item["array"], math.prod(item["shape"]), offset)
        offset += array.nbytes
        return array.reshape(item["shape"]).copy()

    with suppress(zlib.error, TypeError, ValueError):
        content, first = (packed, len(RAW) + 4) if packed[: len(RAW)] == RAW else (zlib.decompress(packed, wbits=31), 0)
        is_whole = not first or zlib.adler32(memoryview(content)[first:]).to_bytes(4) == content[len(RAW) : first]
        if is_whole and content.startswith(key, first):
            offset = content.index(b"\n", first + len(key)) + 1
            return json.loads(content[first + len(key) : offset], object_hook=as_array)
    return None
