"""The door to a run: a run owns its folder, and nothing else.

Special cases:
    * A run takes a folder that is new, that holds no file, or that is a run of vidmem already. Any other folder is refused.
    * A run in a format that cannot go on is refused, too, so that it is never overwritten. `_upgrade` decides that.
    * Training data, held-out data and samples may not lie in the folder of their own run. Where they lie around it, as with
      `--training .` or a pattern with `**`, the folders of all runs are left out.
    * A command takes the lock before it reads or writes the settings of a run. A dry run, `preflight`, `estimate` and `trial`
      take it only if they change the settings.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Iterable, Mapping
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Any, Self

from .._base.folder_walk import first_files
from .._base.formats import FORMATS, check_format
from .._base.json_objects import read_object
from .._base.machine.file_locks import hold_locks
from .._base.run_marks import MARK, is_run
from .._upgrade.runs import check_older_run
from ..errors import VidmemError
from .paths import RESULTS, WEIGHTS

LOCKED = "VIDMEM_LOCKED"
"""Variable by which the command tells its Snakemake of the lock that it holds for both."""
NAME_OPTION = "add --name NAME"
_CLUTTER = (".DS_Store", "Thumbs.db", ".gitkeep", ".gitignore", f".{MARK}.tmp")
"""Files with which a folder still counts as empty."""


def lock_of(place: Path | str) -> Path:
    """Path of the lock file of a run or of weights. It lies beside them, so that a copy of results has none."""
    return Path(f"{place if Path(place).name else os.path.abspath(place)}.lock")


def left_out_runs(inputs: Iterable[Path | str]) -> list[str]:
    """A notice for each of the user's folders that has the folder of all runs in it."""
    around = (path for path in inputs if Path(os.path.abspath(RESULTS)).is_relative_to(os.path.abspath(path)))
    return [f"Left out of {path}: the runs of vidmem in ./{RESULTS}." for path in around]


def check_run(root: Path, other_name: str) -> None:
    """Check that a stored run can go on. A folder that holds no run passes.

    Args:
        other_name: how the user chooses another folder, for hints.

    Raises:
        VidmemError: the run has an earlier or a later format.
    """
    if not _holds_run(root):
        return
    record = read_object(root / MARK)
    if "format" in record:
        check_format("run", record["format"], str(root / MARK), other_name)
    if record.get("format") != FORMATS["run"]:
        check_older_run(root, other_name)


def _holds_run(root: Path) -> bool:
    with suppress(OSError):  # it is new, or the first write says what is wrong with it
        return is_run(root, os.listdir(root))
    return False


class RunFolder:
    """The folder of one run. Opening it checks that it is ours, and that it can go on. Its lock ends with its `with` block.

    Args:
        root: the folder, usually results/<run>.
        inputs: the user's folders and files of training data, held-out data and samples.
        other_name: how the user chooses another folder, for hints.
        is_checked: True for a job, whose start has checked the folder.

    Attributes:
        needs_lock: False once the lock is held. Set it to False where the user has turned locking off.
        descriptors: the open lock file, once it is held. A process that inherits it keeps the lock alive.

    Raises:
        VidmemError: the folder holds files of the user, one of the inputs, or a run that cannot go on.
    """

    def __init__(
        self, root: Path, inputs: Iterable[Path | str] = (), other_name: str = NAME_OPTION, is_checked: bool = False
    ) -> None:
        self.root = root
        self.other_name = other_name
        self.needs_lock = True
        self.descriptors: list[int] = []
        self._held = ExitStack()
        self._former: dict[Path, str | None] = {}
        self._starts = 0
        if not is_checked:
            self._check_inputs(inputs)
            self._check_owner()
            check_run(root, other_name)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._held.close()

    def lock(self) -> None:
        """Keep other starts out of the run, unless this is done. Raises VidmemError if one works in it."""
        if not self.needs_lock:
            return
        lock = lock_of(self.root)
        hint = f"wait for it, end it, or {self.other_name}; if that process is gone, delete {lock}"
        self.descriptors = self._held.enter_context(hold_locks({lock: hint}))
        self.needs_lock = False

    @property
    def environment(self) -> dict[str, str]:
        """The variables for a Snakemake that works under this process's lock."""
        return {LOCKED: os.path.realpath(lock_of(self.root))} if self.descriptors else {}

    def record(self) -> dict[str, Any]:
        """What the starts of this run have noted in MARK; {} for a new run."""
        return read_object(self.root / MARK)

    def note(self, keys: dict[str, Any]) -> None:
        """Mark the folder as that of a run, and set some keys of its record."""
        from .._base.store import save_json  # it loads NumPy, which a plan does without

        record, keys = self.record(), keys | {"format": FORMATS["run"]}
        if record | keys != record:
            save_json(self.root / MARK, record | keys)

    def begin(self) -> None:
        """Note that a start has passed its checks, and is about to change results. Its settings then stay."""
        self.note({"starts": self.record().get("starts", 0) + 1})

    def save_settings(self, texts: Mapping[Path, str]) -> None:
        """Write files of settings under the lock: all of them, or none.

        Raises:
            VidmemError: another start works in the run, or a file cannot be written.
        """
        from .._base.store import save_text

        if not texts:
            return
        self.lock()
        self.note({})
        self._starts = self.record().get("starts", 0)
        try:
            for file, text in texts.items():
                self._former.setdefault(file, _text_of(file))
                save_text(file, text)
        except BaseException:
            self._restore_settings()
            raise

    def undo_settings(self) -> None:
        """Put back the settings from before `save_settings`, unless a start has begun with the new ones."""
        if self._former and self.record().get("starts", 0) == self._starts:
            names = [str(file) for file in self._former if not file.name.startswith(".")]
            self._restore_settings()
            for name in names:
                print(f"No result has changed, so {name} stays as it was.", file=sys.stderr)

    def _restore_settings(self) -> None:
        from .._base.store import save_text

        for file, text in self._former.items():
            if text is None:
                file.unlink(missing_ok=True)
            elif _text_of(file) != text:
                save_text(file, text)
        self._former.clear()

    def _check_inputs(self, inputs: Iterable[Path | str]) -> None:
        own = Path(os.path.realpath(self.root))
        for path in inputs:
            if Path(os.path.realpath(path)).is_relative_to(own):
                got = f"{path}, which a run would take for its own folder"
                raise VidmemError("data outside the folder of the results", got, str(self.root), self.other_name)

    def _check_owner(self) -> None:
        expected = "a new folder for the results, or a run of vidmem"
        for folder in (self.root.parent, self.root):
            if os.path.lexists(folder) and not folder.is_dir():
                got = "a file" if folder.exists() else "a link that points nowhere"
                raise VidmemError(expected, got, str(folder), f"move it, or {self.other_name}")
        if self.root == WEIGHTS:
            raise VidmemError(expected, "the folder of the weights", str(self.root), self.other_name)
        if _holds_run(self.root):
            return
        if file := next((path for path in first_files(self.root) if path.name not in _CLUTTER), None):
            raise VidmemError(expected, f"other files, such as {file}", str(self.root), f"{self.other_name}, or move them")


def _text_of(file: Path) -> str | None:
    """The text of a file, with its line endings; None if it is not there."""
    return file.read_bytes().decode(errors="surrogateescape") if file.is_file() else None
