"""Extract a shard of a corpus without repeating work: after a kill, and after the stated part of the corpus has grown.

A job looks its videos up in the pieces of earlier jobs, extracts the others, and then writes the shard from both.
The pieces of a job lie in <set>/<kinds of features>/<shard>-of-<shards>/ below the run's folder EXTRACTED.

Special cases:
    * Finished shards are kept for a growing corpus only if a source states `fraction` or `repeated_captions`. This needs no
      feature cache, and works when the number of shards grows. The features equal those of a fresh run.
    * A file system without hard links stores these features twice.
    * A smaller fraction discards the features of the videos that it leaves out. `--forcerun` extracts a finished shard again.
    * Later steps still decode the few videos that they compare closely, such as matches, controls and the baseline.
    * A corpus that stores its frames, by `coverage: windows` with `keep_frames: true`, is read again, shard by shard.
    * With `coverage: whole`, a file in a folder is also checked if its status change time (ctime) is later than its extraction.
      The check reads up to 4 MiB of its bytes, or 16 frames of a folder or an array.
"""

from __future__ import annotations

import json
import math
import os
import re
import shutil
import time
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from ..._base.cache import library_hash
from ..._base.checksums import recipe_of
from ..._base.identity import hash_text
from ..._base.logs import LOGGER
from ..._base.machine.faults import suppress_file_faults
from ..._base.plugins import LAYOUT_GROUP, digest_plugin
from ..._config.audit import PAIRED
from ..._inputs.datasets.items.item import Item, file_state
from ..._inputs.datasets.items.places import files_of
from ..._inputs.datasets.reading import wanted_of
from ..._inputs.datasets.recording import Recording
from ..._inputs.listing.corpus import folder_state
from ..._run.opened import OpenRun
from ..._run.paths import EXTRACTED
from ...errors import USABLE, ClipError, VidmemError
from .extract import Extracted, extract, flow_mark
from .files import kinds_in, save_shard
from .pieces import INDEX, NO_FOOTAGE, Index, Piece, Result, link_piece, save_piece
from .records import Settings, Video

PIECE_S = 120.0
"""Seconds of work after which a job saves a piece. A kill loses no more, and a shorter job saves none."""
PIECE_BYTES = 2**26
"""Bytes of features after which it saves one sooner, because they wait in memory until then."""
VIDEOS_AT_ONCE = 16
"""Videos that are read from a piece at once."""
_FOLDER = re.compile(r"(\d+)-of-(\d+)")
_OF_THE_LISTING = ("shards", "corpus", "listed")
"""Parameters of a rule that say which videos it has. The key of a video covers what they say about this one."""


@dataclass(frozen=True)
class ShardJob:
    """A job that extracts features of one shard.

    Attributes:
        folder: holds the pieces of all jobs on this set of videos.
        method: the parameters and the recipe of its rule, as far as they determine the features of a video.
        recipe: tells this job from one on another listing. A finished job that runs again with the same recipe was forced to,
            and so does not take its own result.
        may_grow: whether the finished shard is kept as a piece.
    """

    folder: Path
    shard: int
    shards: int
    method: str = ""
    recipe: str = "none"
    may_grow: bool = False

    @classmethod
    def of(cls, run: OpenRun, corpus: str, shard: str, clip_table: str = "") -> ShardJob | None:
        """The job that a run is opened for; None outside the workflow, where nothing resumes.

        Args:
            clip_table: that of the shard, if an earlier job has read its videos.
        """
        if run.job is None:
            return None
        method = {name: value for name, value in run.job.parameters.items() if name not in _OF_THE_LISTING}
        sources = run.config["corpora"][corpus]["sources"]
        own = cls(
            folder=run.path(EXTRACTED) / f"corpus-{corpus}",
            shard=int(shard.removeprefix(PAIRED)),
            shards=run.audit.shard_count(corpus),
            method=json.dumps(method, sort_keys=True),
            recipe=run.job.recipe + (recipe_of(clip_table) if clip_table else ""),
            may_grow=any("fraction" in source or "repeated_captions" in source for source in sources),
        )
        if not shard.startswith(PAIRED):
            return own
        # The paired videos are listed again with every new model or label, and most of them stay.
        return replace(
            own,
            folder=own.folder.with_name(f"{PAIRED}{corpus}"),
            shards=run.config["sample_shards"],
            recipe=f"{own.recipe} {os.stat(clip_table).st_mtime_ns}",
            may_grow=True,
        )


def item_keys(corpus: dict, work: Iterable[tuple[dict, Item]]) -> dict[str, str]:
    """Clip id -> digest of what its list says, of how it is read, and of the contents of its files."""
    of_sources = {}
    for source in corpus["sources"]:
        recoverable = folder_state(source["recover"]) if source.get("recover") else []
        plugin = digest_plugin(LAYOUT_GROUP, source["kind"])
        of_sources[source["name"]] = hash_text(wanted_of(corpus, source), plugin, recoverable)
    return {
        item.clip_id: hash_text(ascii((item, item.name, item.read_as)), file_state(item), of_sources[source["name"]])
        for source, item in work
    }


class ResumedShard:
    """The work of one job. Its files are those that extract_shard writes for the same videos.

    Args:
        keys: clip id -> all that determines the video's frames and its row, in the order of the shard.
        paths: see extract_shard. Frames cannot be saved.
    """

    def __init__(self, job: ShardJob, keys: Mapping[str, str], settings: Settings, paths: Mapping[str, Any]) -> None:
        self._job = job
        self._settings = settings
        self._paths = {group: str(path) for group, path in paths.items() if path}
        self._kinds = kinds_in(self._paths)
        self._folder = job.folder / "-".join(self._kinds) / f"{job.shard}-of-{job.shards}"
        marks = [settings.describe.computed_by if kind == "content" else flow_mark(settings) for kind in self._kinds]
        self._keys = {clip_id: hash_text(key, job.method, *marks)[:24] for clip_id, key in keys.items()}
        self._began_s = time.time()
        self._saved: dict[str, Piece] = {}
        self._unsaved: dict[str, Result] = {}

    def extract(self, videos_of: Callable[[Collection[str]], Iterable[Video]]) -> None:
        """Write the shard. `videos_of` gives the videos of the clip ids that no piece has. Errors: see `extract`."""
        for folder in self._overlapping():
            shutil.rmtree(self._receipt(folder, self._job.shard), ignore_errors=True)  # one of an earlier run
            for index in sorted(folder.glob(f"*/{INDEX}")):
                with suppress_file_faults(VidmemError, OSError, ValueError, TypeError):  # its videos are extracted again
                    self._take(index.parent)
        missing = self._keys.keys() - self._saved.keys()
        LOGGER.info("%d items are taken from earlier jobs, and %d are extracted", len(self._saved), len(missing))
        self._collect(extract(videos_of(missing), self._settings, self._kinds))
        save_shard(self._in_order(), self._settings, self._paths)
        self._tidy_up()

    def _overlapping(self) -> dict[Path, range]:
        """Folders of pieces that may have videos of this shard -> all of today's shards of which that holds.

        A shard is a hash modulo the number of shards. So two shards overlap if they agree modulo the greatest common divisor.
        """
        found = {}
        for folder in sorted(self._folder.parent.glob("*")):
            if named := _FOLDER.fullmatch(folder.name):
                divisor = math.gcd(int(named[2]), self._job.shards)
                heirs = range(int(named[1]) % divisor, self._job.shards, divisor)
                if self._job.shard in heirs:
                    found[folder] = heirs
        return found

    def _take(self, path: Path) -> None:
        """Note the videos of a piece that are still valid. They are read once now, so that damage shows in time."""
        index = Index.of(path)
        if index.finished == self._job.recipe and path.parent == self._folder:
            return
        wanted = [name for name, key in index.keys.items() if self._keys.get(name) == key and name not in self._saved]
        if not wanted:
            return
        piece = Piece(path, self._paths, wanted)
        for batch in _batches(list(piece.rows)):
            self._saved |= {row["clip_id"]: piece for row, video in piece.read(batch) if _is_valid((row, video), index)}

    def _collect(self, found: Extracted) -> None:
        """Hold extracted videos in memory, and save them as a piece from time to time."""
        saved_at = time.monotonic()
        size = 0
        for row, video in found:
            if video:
                video = replace(video, recording=NO_FOOTAGE)  # the recording of a window holds its frames
                size += video.descriptors.nbytes + (0 if video.flows is None else video.flows.nbytes)
            self._unsaved[row["clip_id"]] = (row, video)
            if size >= PIECE_BYTES or time.monotonic() - saved_at >= PIECE_S:
                self._save_piece()
                saved_at = time.monotonic()
                size = 0

    def _save_piece(self) -> None:
        names = list(self._unsaved)
        path = save_piece(self._folder, list(self._unsaved.values()), self._index(names), self._settings, self._paths)
        self._saved |= dict.fromkeys(names, Piece(path, self._paths, names))
        self._unsaved.clear()

    def _index(self, clip_ids: Iterable[str], finished: str = "") -> Index:
        return Index({name: self._keys[name] for name in clip_ids}, library_hash().hex(), self._began_s, finished)

    def _in_order(self) -> Extracted:
        """All videos of the shard. The column `first` counts the frames before a video, so it is computed anew."""
        first = 0
        for batch in _batches([name for name in self._keys if name in self._saved or name in self._unsaved]):
            by_piece = defaultdict[Piece, list[str]](list)
            for name in batch:
                if name in self._saved:
                    by_piece[self._saved[name]].append(name)
            loaded = {row["clip_id"]: (row, video) for piece, names in by_piece.items() for row, video in piece.read(names)}
            for name in batch:
                row, video = loaded.get(name) or self._unsaved[name]
                yield row | {"first": first}, video
                if "clips" in self._paths:
                    first += json.loads(row["provenance"]).get("first_window", row)["count"]

    def _receipt(self, folder: Path, shard: int) -> Path:
        """An empty folder by which one of today's shards says that it no longer needs some pieces."""
        return folder / f"taken-by-{shard}-of-{self._job.shards}"

    def _tidy_up(self) -> None:
        """Delete the pieces that the finished shard replaces. Those of another number of shards wait for their last heir."""
        job = self._job
        replaced = [self._folder]
        if job.may_grow:
            kept = link_piece(self._folder, self._paths, self._index(self._keys, job.recipe))
            replaced = [path for path in self._folder.iterdir() if path != kept]
        for folder, heirs in self._overlapping().items():
            if folder != self._folder:
                with suppress_file_faults(OSError):  # another heir has just deleted it
                    self._receipt(folder, job.shard).mkdir(exist_ok=True)
                if all(self._receipt(folder, heir).exists() for heir in heirs):
                    replaced.append(folder)
        for path in replaced:
            shutil.rmtree(path, ignore_errors=True)


def _batches(clip_ids: Sequence[str]) -> Iterator[Sequence[str]]:
    return (clip_ids[first : first + VIDEOS_AT_ONCE] for first in range(0, len(clip_ids), VIDEOS_AT_ONCE))


def _is_valid(result: Result, index: Index) -> bool:
    """Whether a video whose key has stayed would be extracted as a piece has it."""
    row, video = result
    if "status" not in row:  # of flows alone. A video has none if its file was gone, and that may be back.
        return video is not None
    if row["status"] not in USABLE:  # another decoder may be able to read it
        return index.reader == library_hash().hex()
    if not (recording := Recording.of_provenance(row["provenance"])) or not recording.fingerprint:
        return True
    with suppress_file_faults(OSError, ClipError):  # a file may have been replaced by one of its size and date
        is_untouched = max(map(os.path.getctime, files_of(recording.file, recording.part))) < index.began_s
        return is_untouched or recording.fingerprint_of(recording.content()) == recording.fingerprint
    return False
