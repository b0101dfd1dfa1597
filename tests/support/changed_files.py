"""Change the content of a file and nothing else, or everything but its content."""

import os
import shutil
import time
from pathlib import Path

TICK_S = 0.02
"""The clock that dates changes advances in steps."""


def replace_unnoticed(file: Path, content: bytes | None = None) -> None:
    """Overwrite a file and give it its date back. By default, one bit of its last byte changes."""
    state, before = file.stat(), file.read_bytes()
    time.sleep(TICK_S)
    file.write_bytes(content or before[:-1] + bytes([before[-1] ^ 1]))
    os.utime(file, ns=(state.st_atime_ns, state.st_mtime_ns))
    assert file.stat().st_size == state.st_size


def restore_from_backup(*folders: Path) -> None:
    """Give all files below some folders new inodes and dates."""
    time.sleep(TICK_S)
    for file in [path for folder in folders for path in folder.rglob("*") if path.is_file()]:
        shutil.copyfile(file, draft := file.with_name("restored"))
        draft.replace(file)
