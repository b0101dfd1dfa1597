"""A run owns its folder and nothing else: it takes no folder of the user, reads no output, and writes settings whole."""

import errno
import os
from pathlib import Path

import pytest

from museum.make import MUSEUM, unpack
from refusals import refused
from vidmem._base import store
from vidmem._base.folder_walk import walk_folder
from vidmem._base.machine.file_locks import hold_locks
from vidmem._base.run_marks import is_run
from vidmem._inputs.listing.folders.named_files import walk_source
from vidmem._inputs.setup.given_sets import sample_sets
from vidmem._inputs.setup.path_words import SEPARATOR, expanded
from vidmem._run.door import RunFolder, left_out_runs

ROOT = Path("results/exp1")
SETTINGS, COPY = ROOT / "audit.yaml", ROOT / ".written.yaml"


@pytest.fixture(autouse=True)
def here(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def put(*names, text="mine\n"):
    for name in names:
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text)


def saved(texts):
    with RunFolder(ROOT) as folder:
        folder.save_settings(texts)
    return folder


@pytest.mark.parametrize(
    "name", ["report.html", "tables/matches.csv", "verdict.json", "audit.yaml", "logs/train.log", "data/a/b.npy", ".env"]
)
def test_a_folder_with_a_file_of_the_user_is_refused(name):
    put(ROOT / name)
    refused(lambda: RunFolder(ROOT), name, "--name NAME")


def test_a_new_or_an_empty_folder_is_taken_and_opening_writes_nothing():
    RunFolder(ROOT)
    assert os.listdir() == []
    (ROOT / "work/lists/training").mkdir(parents=True)
    put(ROOT / ".gitkeep")
    RunFolder(ROOT).note({})
    put(ROOT / "report.html")
    assert RunFolder(ROOT).record() == {"format": 2}


def test_a_file_a_dead_link_and_the_folder_of_the_weights_are_refused():
    put("results/file")
    Path("results/link").symlink_to("unmounted")
    for name, told in (("file", "a file"), ("link", "points nowhere"), ("weights", "the weights")):
        refused(lambda name=name: RunFolder(Path("results", name)), told)


@pytest.mark.parametrize("exhibit", sorted(path.relative_to(MUSEUM).as_posix() for path in MUSEUM.glob("[!u]*/*.tar.xz")))
def test_the_runs_of_every_release_are_known_without_a_mark(exhibit, tmp_path):
    unpack(MUSEUM / exhibit, tmp_path)
    for root in Path("results").glob("*/"):
        assert is_run(root, os.listdir(root))
    assert [entry.path for entry in walk_folder(Path()) if entry.path.parts[0] == "results"] == []


@pytest.mark.parametrize("path", ["results/exp1", "results/exp1/samples", "results/exp1/samples.npz", "link"])
def test_an_input_in_the_folder_of_its_run_is_refused_even_before_it_exists(path):
    Path("link").symlink_to(ROOT)
    refused(lambda: RunFolder(ROOT, ["train", path]), path, "--name NAME")
    RunFolder(Path("results/exp1-audit"), ["train", path])


def test_no_listing_enters_a_run():
    RunFolder(ROOT).note({})
    mine = ["a.png", "results/mine/b.png", "weights/mine.pt"]
    put(*mine, ROOT / "figures/pair.png", "results/exp1.lock", "results/weights/sscd_int8", ".snakemake/log/a.log")
    Path("results/Alias").symlink_to(ROOT.name)
    assert [entry.path.as_posix() for entry in walk_folder(Path())] == mine
    assert [entry.path.name for entry in walk_folder(ROOT / "figures")] == ["pair.png"]  # somebody has asked for these
    refused(lambda: list(walk_folder(ROOT)), "results of a run", str(ROOT))
    assert len(left_out_runs([".", "results", "results/mine", "train"])) == 2


def test_no_wildcard_leads_into_a_run():
    RunFolder(ROOT).note({})
    mine = ["results/a.png", "results/mine/b.png"]
    put(*mine, ROOT / "figures/pair.png", "results/weights/a.png")
    assert expanded("results/**/*.png") == mine
    assert expanded("results/*") == ["results/a.png", "results/mine"]
    assert [entry.path.as_posix() for entry in walk_source({"path": "results", "only": ["**/*.png"]})] == mine
    assert expanded("results/exp1/figures/*.png") == ["results/exp1/figures/pair.png"]  # somebody has asked for these


def test_files_of_its_own_folder_that_a_shell_has_found_are_refused():
    RunFolder(ROOT).note({})
    put("results/a.png", ROOT / "figures/pair.png")
    (samples,) = sample_sets(SEPARATOR.join(["results/a.png", "results/exp1/figures/pair.png"]))
    refused(lambda: RunFolder(ROOT, samples.paths), "pair.png", "--name NAME")


def test_a_folder_of_data_that_a_release_has_written_into_is_named():
    put("a.png", "people/b.png", "people/invmm.json", "people/invmm.csv")
    assert [(entry.path.name, entry.status) for entry in walk_folder(Path())] == [("a.png", ""), ("people", "skipped")]


def test_a_file_of_the_user_is_not_taken_for_a_lock():
    put("uv.lock", text="version = 1")
    with RunFolder(Path("uv")) as folder:
        refused(folder.lock, "uv.lock", "other content")
    assert Path("uv.lock").read_text() == "version = 1"


def test_settings_are_not_written_while_another_start_has_the_lock():
    saved({SETTINGS: "old"})
    with hold_locks({Path("results/exp1.lock"): ""}):
        refused(lambda: saved({SETTINGS: "new"}), "no other run", "results/exp1.lock")
        saved({})
    assert SETTINGS.read_text() == "old"
    assert not Path("results/exp1.lock").exists()


@pytest.mark.parametrize("failing", [SETTINGS, COPY])
def test_without_room_all_settings_stay(failing, monkeypatch):
    saved({SETTINGS: "old", COPY: "old"})
    replace = store._replace

    def without_room(temporary, path):
        if path == failing:
            raise OSError(errno.ENOSPC, "No space left on device")
        replace(temporary, path)

    monkeypatch.setattr(store, "_replace", without_room)
    refused(lambda: saved({SETTINGS: "new", COPY: "new"}), "room for a file")
    assert (SETTINGS.read_text(), COPY.read_text()) == ("old", "old")


@pytest.mark.parametrize(("has_begun", "left"), [(False, b"# mine\r\nold"), (True, b"new")])
def test_settings_are_undone_unless_a_start_has_begun_with_them(has_begun, left):
    RunFolder(ROOT).begin()
    SETTINGS.write_bytes(b"# mine\r\nold")
    folder = saved({SETTINGS: "new", COPY: "new"})
    if has_begun:
        RunFolder(ROOT).begin()
    folder.undo_settings()
    assert (SETTINGS.read_bytes(), COPY.exists()) == (left, has_begun)
