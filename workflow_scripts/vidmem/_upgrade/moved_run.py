"""Move the working files of a run of 0.8.0 into its folder `work`, so that no job runs again because of the move.

Files are renamed, and keep their content and the dates by which jobs count as finished. Each step can be repeated, and the
caller notes the new format after the last one. So the next start finishes a move that was killed.
"""

from __future__ import annotations

import json
import os
from base64 import urlsafe_b64decode, urlsafe_b64encode
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

from .._base.file_dates import date_copy
from .._base.json_objects import read_object
from .._run import paths
from ..errors import VidmemError
from .layout import former_entries, former_path, stored_files, todays_name

SNAKEMAKE = Path(".snakemake")
RECORD_FOLDERS = ("metadata", "incomplete")
"""Where Snakemake keeps a record of each finished and each begun output, under the output's path in Base64."""


def check_room_for_move(root: Path) -> None:
    """Raise VidmemError if files of the user lie where the working files are to go."""
    work = paths.WORK.below(root)
    taken = [work] if work.exists(follow_symlinks=False) and not work.is_dir() else []
    targets = (root / todays_name(name) for name in former_entries(root))
    taken += [target for target in targets if target.exists(follow_symlinks=False)]
    if taken:
        raise VidmemError("room for the working files of this run", f"{taken[0]}, which is there", str(root), "move it away")


def move_run(root: Path) -> None:
    """Move a run, whose lock the caller holds. The files come last, because they are the sign of an unfinished move."""
    prefix = f"{paths.run_folder(root.name)}/"

    def moved(path: str) -> str:
        return prefix + todays_name(path.removeprefix(prefix)) if path.startswith(prefix) else path

    if os.path.realpath(prefix) == os.path.realpath(root):  # else the records here are those of another run
        if _is_copy(root, prefix):
            date_copy([root])  # once a file is renamed, it no longer shows that it has lost its date
        for folder in RECORD_FOLDERS:
            _move_records(SNAKEMAKE / folder, moved, prefix)
    _rename_keys(paths.INPUT_NOTES.below(root), moved)
    _rename_keys(former_path(paths.FOLLOWED).below(root), todays_name)
    _move_files(former_path(paths.FOLLOW).below(root))  # `--follow` keeps a run of its own there
    _move_files(root)


def _is_copy(root: Path, prefix: str) -> bool:
    """Whether a run has clips of which Snakemake has no record here, neither in files nor in its optional database."""
    outputs = (output for folder in RECORD_FOLDERS for _, output in _records_in(SNAKEMAKE / folder))
    has_records = any(output.startswith(prefix) for output in outputs) or any(SNAKEMAKE.glob("*.db"))
    return bool(stored_files(root, paths.CLIP_TABLE)) and not has_records


def _move_files(root: Path) -> None:
    for name in former_entries(root):
        source, target = root / name, root / todays_name(name)
        for link in _links_out_of(source):
            draft = link.with_name(f".{link.name}.link")
            draft.unlink(missing_ok=True)
            draft.symlink_to(os.path.realpath(link))
            draft.replace(link)
        target.parent.mkdir(parents=True, exist_ok=True)
        source.rename(target)
        if source.parent != root:
            with suppress(OSError):  # it has results, too
                source.parent.rmdir()


def _links_out_of(entry: Path) -> list[Path]:
    """The relative links that lead out of a file or folder, as to a larger disk. After the move they would lead elsewhere."""
    inside = [] if entry.is_symlink() else entry.rglob("*")
    relative = (path for path in (entry, *inside) if path.is_symlink() and not path.readlink().is_absolute())
    return [link for link in relative if not Path(os.path.normpath(link.parent / link.readlink())).is_relative_to(entry)]


def _rename_keys(file: Path, moved: Callable[[str], str]) -> None:
    stored = read_object(file)
    if (renamed := {moved(key): value for key, value in stored.items()}) != stored:
        _replace(file, renamed, dated_as=file, draft=file.with_name(f".{file.name}.tmp"))


def _move_records(folder: Path, moved: Callable[[str], str], prefix: str) -> None:
    """Let Snakemake's records name the new paths. It would take a job whose inputs have other names for outdated."""
    for file, output in list(_records_in(folder)):
        stored = read_object(file)
        record = _moved_record(stored, moved, prefix)
        if record == stored and moved(output) == output:
            continue
        target = _record_file(folder, moved(output))
        _replace(target, record, dated_as=file, draft=SNAKEMAKE / f"{Path(prefix).name}.moved-record")
        if target != file:
            file.unlink()


def _moved_record(stored: dict[str, Any], moved: Callable[[str], str], prefix: str) -> dict[str, Any]:
    record = dict(stored)
    for key in ("input", "log"):
        if any(moved(path) != path for path in record.get(key) or ()):
            record[key] = sorted(map(moved, record[key]))
    if record.get("input_checksums"):
        record["input_checksums"] = {moved(path): checksum for path, checksum in record["input_checksums"].items()}
    if record.get("params"):  # the training of a reference model had the path of its checkpoint as a parameter
        record["params"] = [value for value in record["params"] if not value.startswith(f"'{prefix}train/")]
    return record


def _records_in(folder: Path) -> Iterator[tuple[Path, str]]:
    """Yield the file of each record, and the path of the output that it is about."""
    for file in filter(Path.is_file, folder.rglob("*")):
        with suppress(ValueError):  # a temporary file of another start
            encoded = "".join(part.removeprefix("@") for part in file.relative_to(folder).parts)
            yield file, urlsafe_b64decode(encoded).decode()


def _record_file(folder: Path, output: str) -> Path:
    """The file of an output's record. Snakemake cuts a name that is too long for the file system into folders."""
    encoded = urlsafe_b64encode(output.encode()).decode()
    longest = (os.pathconf(folder, "PC_NAME_MAX") if os.name == "posix" else 0) or 255
    *folders, name = (encoded[start : start + longest - 1] for start in range(0, len(encoded), longest - 1))
    return folder.joinpath(*(f"@{part}" for part in folders), name)


def _replace(file: Path, content: dict[str, Any], dated_as: Path, draft: Path) -> None:
    state = dated_as.stat()
    draft.write_text(json.dumps(content), encoding="utf-8")
    os.utime(draft, ns=(state.st_atime_ns, state.st_mtime_ns))
    file.parent.mkdir(parents=True, exist_ok=True)
    draft.replace(file)
