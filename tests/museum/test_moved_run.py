"""The working files of a run of the last release move into `work`: whole, with their dates, and also after a kill."""

import json
import os
import shutil
from base64 import urlsafe_b64decode
from pathlib import Path

import pytest

import vidmem
from museum.make import LAST_RELEASE, MUSEUM, unpack
from refusals import refused
from vidmem._base.machine.file_locks import hold_locks
from vidmem._base.run_marks import is_run
from vidmem._run import paths
from vidmem._run.door import RunFolder, lock_of
from vidmem._upgrade import moved_run
from vidmem._upgrade.layout import former_entries, former_path, todays_name

ROOT = Path("results/museum")


@pytest.fixture
def stored(tmp_path, monkeypatch):
    """The working folder of a finished audit, and of what a killed one has left."""
    for kind in ("audits", "unfinished"):
        unpack(MUSEUM / f"{kind}/{LAST_RELEASE}.tar.xz", tmp_path / "project")
    monkeypatch.chdir(tmp_path / "project")
    return tmp_path / "project"


def files_in(folder):
    """The bytes and the date of each file, without the mark, which is written anew."""
    files = (path for path in folder.rglob("*") if path.is_file() and path.name != paths.MARK.name and path.suffix != ".lock")
    return {path.relative_to(folder).as_posix(): (path.read_bytes(), path.stat().st_mtime_ns) for path in files}


def records():
    files = Path(".snakemake/metadata").iterdir()
    return {urlsafe_b64decode(file.name).decode(): json.loads(file.read_text()) for file in files}


def test_results_stay_and_all_else_moves_unchanged(stored):
    before, answer = files_in(ROOT), vidmem.load_results(ROOT).verdict
    assert files_in(ROOT) == before, "reading moves nothing"
    RunFolder(ROOT)
    after = files_in(ROOT)
    assert {name.removeprefix("work/"): state for name, state in after.items()} == before
    assert {name.partition("/")[0] for name in after} == {
        *("verdict.json", "statement.md", "inputs.json", "tables", "paper", "clips", "prompts", "detection", "work")
    }
    assert {name for name in after if name.startswith(("prompts", "detection"))} == {
        *("prompts/curated-small.parquet", "prompts/curated-small.md", "detection/text.json", "detection/text.one_step.parquet")
    }
    assert vidmem.load_results(ROOT).verdict == answer


def test_the_records_of_snakemake_name_the_new_paths(stored):
    before = records()
    RunFolder(ROOT)
    after = records()
    assert len(after) == len(before)
    detectors = after["results/museum/detection/text.json"]
    assert detectors["params"] == before["results/museum/detection/text.json"]["params"]
    assert all(path.startswith("results/museum/work/") and os.path.exists(path) for path in detectors["input"])
    assert "results/museum/work/data/generated-text/0.frames.npy" in after


@pytest.mark.parametrize("step", ["os.replace", "os.rename", "os.unlink"])
def test_the_next_start_finishes_a_killed_move(stored, step, monkeypatch):
    """Each start gets twice as far as the one before it, until a call that changes the folder kills it."""
    fresh = shutil.copytree(stored, stored.with_name("fresh"))
    RunFolder(ROOT)
    whole = files_in(stored)
    monkeypatch.chdir(fresh)

    class Killed(BaseException):
        pass

    change = getattr(os, step.removeprefix("os."))
    n_kills = 0
    while former_entries(ROOT):
        calls = iter(range(2**n_kills - 1))

        def change_until_killed(*arguments, calls=calls, **options):
            if ".lock" not in str(arguments[0]) and next(calls, None) is None:
                raise Killed
            return change(*arguments, **options)

        with monkeypatch.context() as patched:
            patched.setattr(step, change_until_killed)
            try:
                RunFolder(ROOT)
            except Killed:
                n_kills += 1
        assert is_run(ROOT, os.listdir(ROOT))
    assert n_kills > 3
    assert files_in(fresh) == whole


@pytest.mark.parametrize("name", ["data", "data/generated-text"])
def test_a_relative_link_to_another_disk_still_leads_there(stored, name):
    shutil.move(ROOT / name, stored / "disk")
    (ROOT / name).symlink_to(os.path.relpath("disk", (ROOT / name).parent))
    RunFolder(ROOT)
    assert (ROOT / "work" / name).resolve() == (stored / "disk").resolve()
    assert not os.path.lexists(ROOT / "data")


def test_a_model_that_was_trained_into_the_run_stays(stored):
    """configs/detection-study.yaml has such a `train.output`."""
    (trained := ROOT / "models/text-to-video/model_index.json").parent.mkdir()
    trained.write_text("{}")
    RunFolder(ROOT)
    assert [path for path in (ROOT / "models").rglob("*") if path.is_file()] == [trained]
    assert paths.MODEL_RECORD.below(ROOT, model="text").is_file()


def test_the_folder_of_an_inversion_keeps_the_folders_of_the_user(tmp_path):
    unpack(MUSEUM / f"inversions/{LAST_RELEASE}.tar.xz", tmp_path)
    out = tmp_path / "results/inverted"
    for name in ("logs", "models", "data"):
        (out / name).mkdir()
    RunFolder(out)
    assert {path.name for path in (out / "work").iterdir()} == {"inversions", "model.json", "weights.json", "loading.json"}
    assert all((out / name).is_dir() for name in ("logs", "models", "data"))


def test_the_move_leads_to_every_working_file_of_today():
    """Whoever moves one in _run/paths.py must also tell _upgrade/layout.py where it lay."""
    working = [path for path in vars(paths).values() if isinstance(path, paths.RunPath) and path.name.startswith("work/")]
    unreached = [path for path in working if todays_name(former_path(path).name) != path.name]
    assert unreached == [paths.MODEL_RECORDS, paths.PROMPT_TABLES, paths.TABLE_TEXTS]  # files that move one by one; a new one


def test_files_of_the_user_in_work_are_never_replaced(stored):
    (ROOT / "work").mkdir()
    (ROOT / "work/thresholds.json").write_text("mine")
    before = files_in(stored)
    refused(lambda: RunFolder(ROOT), "work/thresholds.json", "move it away")
    assert files_in(stored) == before


def test_a_run_in_which_another_start_works_is_not_moved(stored):
    before = files_in(stored)
    with hold_locks({lock_of(ROOT): ""}):
        refused(lambda: RunFolder(ROOT), "wait for it")
    assert files_in(stored) == before


def test_a_record_with_a_long_name_is_found_where_snakemake_looks(tmp_path):
    from snakemake.persistence.file import FilePersistence

    output = f"results/{'x' * 200}/work/thresholds.json"
    snakemake = type("Stand", (), {"_fetch_max_len": lambda self, folder: os.pathconf(folder, "PC_NAME_MAX")})()
    assert moved_run._record_file(tmp_path, output) == Path(FilePersistence._record_path(snakemake, str(tmp_path), output))
