"""`vidmem cache` shows the cache, and clears nothing but the features."""

import json
import sqlite3
import sys
import threading
from contextlib import closing

import pytest
from filelock import FileLock

from vidmem._base.cache import Entry, chosen_cache, using
from vidmem._cli import cache_command
from vidmem._cli.command import main


@pytest.fixture
def vidmem(tmp_path, monkeypatch, capsys):
    """Runs the command with a cache in `features`, and gives its status and its output."""
    monkeypatch.setattr("vidmem._base.cache_files.user_cache_path", lambda name: tmp_path / name)
    monkeypatch.setenv("VIDMEM_CACHE", str(tmp_path / "features"))

    def call(*words):
        monkeypatch.setattr(sys, "argv", ["vidmem", *words])
        return main(), "".join(capsys.readouterr())

    return call


def fill(count=100):
    with using(chosen_cache()):
        return [Entry(number).get(lambda number=number: [number]) for number in range(count)]


def test_it_shows_places_and_sizes_and_makes_nothing(vidmem, tmp_path):
    status, said = vidmem("cache")
    assert (status, f"{tmp_path / 'features'}, 0 bytes of at most 5.0 GB" in said, [*tmp_path.iterdir()]) == (0, True, [])
    fill()
    (tmp_path / "vidmem").mkdir()
    (tmp_path / "vidmem/sscd").write_bytes(bytes(1234))
    found = json.loads(vidmem("--json", "cache")[1])
    assert found["features"]["bytes"] == sum(file.stat().st_size for file in (tmp_path / "features").iterdir()) > 0
    assert found["weights"] == {"path": str(tmp_path / "vidmem"), "bytes": 1234, "files": {"sscd": 1234}}


@pytest.mark.parametrize("word", ["clear", "--clear"])
def test_it_clears_only_its_own_files(vidmem, tmp_path, monkeypatch, word):
    monkeypatch.setenv("VIDMEM_CACHE", str(folder := tmp_path / "vidmem"))
    fill()
    (folder / "entries-03.sqlite").unlink()
    for name in ("03.sqlite", "entries-03.sqlite", "notes.sqlite"):
        with closing(sqlite3.connect(folder / name)) as database:
            database.execute("CREATE TABLE entries (note TEXT)")
    (folder / "sscd").write_bytes(b"weights")
    found = json.loads(vidmem("cache", word, "--json")[1])["features"]
    assert (found["bytes"], found["cleared_bytes"] > 0) == (0, True)
    left = {file.name for file in folder.iterdir() if file.suffix != ".lock"}
    assert left == {"03.sqlite", "entries-03.sqlite", "notes.sqlite", "sscd"}


def test_a_file_that_a_run_is_writing_stays(vidmem, tmp_path, monkeypatch):
    fill()
    monkeypatch.setattr(cache_command, "WAIT_S", 0.05)
    with FileLock(tmp_path / "features/entries-05.lock"):
        status, said = vidmem("cache", "clear")
    assert (status, "another process holds its lock" in said) == (2, True)
    assert [file.name for file in (tmp_path / "features").glob("*.sqlite")] == ["entries-05.sqlite"]


def test_a_run_goes_on_while_the_cache_is_cleared(vidmem, caplog):
    found, statuses = [], set()
    (run := threading.Thread(target=lambda: found.extend(fill(300)))).start()
    while run.is_alive():
        statuses.add(vidmem("cache", "clear")[0])
    assert (found, statuses, caplog.messages) == ([[number] for number in range(300)], {0}, [])


@pytest.mark.parametrize("words", [("cache", "purge"), ("cache", "clear", "--cores", "2")])
def test_other_words_clear_nothing(vidmem, tmp_path, words):
    fill()
    assert (vidmem(*words)[0], len([*(tmp_path / "features").glob("*.sqlite")])) == (2, 16)
