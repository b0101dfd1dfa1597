"""Whatever happens to the feature cache, a lookup gives the right value or none."""

import contextvars
import errno
import multiprocessing
import os
import resource
import signal
import stat
import tempfile
import time

import numpy as np
import pytest
from filelock import FileLock

from refusals import refused
from vidmem._base import cache
from vidmem._base.cache import Cache, Entry, chosen_cache, content_hash, get_all, load_all, using
from vidmem._base.hashes import hash_file
from vidmem._base.run_scratch import enter_run, temporary_folder


def value_of(number, size=2000):
    return np.random.default_rng(number).integers(0, 256, size, np.uint8)


def fill(numbers, size=2000, **kind):
    """Look up some values; check them, and return the numbers of those that were computed."""
    computed = []

    def compute(missing):
        computed.extend(numbers[index] for index in missing)
        return [value_of(numbers[index], size) for index in missing]

    values = get_all([Entry(number, **kind) for number in numbers], compute)
    assert all(np.array_equal(value, value_of(number, size)) for number, value in zip(numbers, values))
    return computed


@pytest.fixture
def folder(tmp_path):
    with using(Cache(tmp_path / "cache")):
        yield tmp_path / "cache"


def test_a_value_comes_back_exactly(folder):
    arrays = [np.float16([[0.1, np.inf]]), np.zeros((0, 3), np.int64), np.arange(6, dtype=np.uint8).reshape(2, 3)[:, ::2]]
    Entry("a", arrays[0], range(2)).save([1 / 3, np.float32(0.1), "ü\n", None, False, {"arrays": arrays}])
    *plain, named = Entry("a", arrays[0], range(2)).load()
    assert plain == [1 / 3, float(np.float32(0.1)), "ü\n", None, False]
    assert all(
        one.dtype == other.dtype and np.array_equal(one, other) for one, other in zip(named["arrays"], arrays, strict=True)
    )
    assert Entry("a", arrays[0].T, range(2)).load() is None


def test_many_entries_are_few_files_that_only_their_owner_reads(folder):
    assert (len(fill(range(2000))), fill(range(2000))) == (2000, [])
    assert (len([*folder.iterdir()]) <= 2 * cache.N_FILES, stat.S_IMODE(folder.stat().st_mode)) == (True, 0o700)


def test_other_code_has_other_entries(folder, monkeypatch):
    fill([1])
    monkeypatch.setattr(cache, "library_hash", lambda: b"another version")
    assert fill([1]) == [1]


def test_without_a_cache_nothing_is_hashed_or_kept():
    assert Entry(lambda: pytest.fail("hashed")).get(lambda: 1) == 1
    assert fill([1]) == fill([1]) == [1]


@pytest.mark.parametrize("seed", range(12))
def test_damaged_files_are_computed_again(folder, seed):
    stream = np.random.default_rng(seed)
    fill(range(100))
    for file in sorted(folder.glob("*.sqlite")):  # else the file system decides where the damage falls
        content = np.fromfile(file, np.uint8)
        content[stream.integers([100, 4096, len(content)][seed % 3], size=30)] = stream.integers(256, size=30)
        content[: len(content) // (1 + seed // 9)].tofile(file)
    assert fill(range(100))
    fill(range(100))  # a file whose damage shows only when it is written is replaced now
    assert fill(range(100)) == []


def test_the_limit_holds_and_raw_values_go_first(tmp_path):
    with using(Cache(tmp_path, 0.004)):
        fill(range(100), 10_000)
        for first in range(100, 1100, 50):
            fill(range(first, first + 50), 10_000, raw=True)
        assert 2e6 < sum(file.stat().st_size for file in tmp_path.iterdir()) <= 4e6
        assert fill(range(100), 10_000) == []


def test_pixels_last_for_a_block_and_have_no_file_with_a_name(tmp_path, monkeypatch):
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    for _ in range(2):
        with using(Cache(tmp_path / "cache")):
            assert (fill([1, 2], are_frames=True), fill([1, 2], are_frames=True)) == ([1, 2], [])
            assert [*tmp_path.iterdir()] == []


@pytest.mark.parametrize("raw", [False, True])
def test_at_the_limit_new_pixels_overwrite_the_oldest(tmp_path, raw):
    with using(Cache(tmp_path, 0.0001)):
        for number in range(100):
            fill([number], 3000 + 97 * number % 2000, are_frames=True, raw=raw)
        found = load_all([Entry(number, are_frames=True) for number in range(100)])
    kept = [number for number, value in enumerate(found) if value is not None]
    assert 15 < len(kept) < 34
    assert set(range(85, 100)) <= set(kept)
    assert all(np.array_equal(found[number], value_of(number, 3000 + 97 * number % 2000)) for number in kept)


def test_a_full_temporary_folder_only_costs_time(folder, monkeypatch, caplog):
    monkeypatch.setattr(cache, "_SAID", {})
    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (2_000_000, limits[1]))
    try:
        assert fill([1, 2, 3], 1_500_000, are_frames=True) == fill([1, 2, 3], 1_500_000, are_frames=True) == [1, 2, 3]
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, limits)
    assert (["TMPDIR" in message for message in caplog.messages], cache.claim_room(1, 1)) == ([True], False)


def test_the_jobs_of_a_run_share_pixels_in_its_folder(tmp_path):
    def job(run):
        (tmp_path / run).mkdir(exist_ok=True)
        cache.activate(Cache(tmp_path / "cache"), enter_run(tmp_path / run / "work/logs/read_videos/0.log"))
        with temporary_folder() as temporary:
            assert temporary.startswith(str(tmp_path / run))
        return fill([1], are_frames=True)

    assert [contextvars.Context().run(job, run) for run in ("one", "one", "other")] == [[1], [], [1]]
    assert sorted(path.relative_to(tmp_path).as_posix() for path in tmp_path.glob("*/work/*")) == [
        "one/work/decoded",
        "other/work/decoded",
    ]


def test_what_was_used_least_recently_goes_first(tmp_path, monkeypatch):
    with using(Cache(tmp_path, 0.004)):
        for day, numbers in enumerate([range(100), range(100, 200), range(100), range(200, 370)]):
            monkeypatch.setattr(time, "time", lambda day=day: 1.8e9 + 86400 * day)
            fill(numbers, 10_000)
        lost = np.array([value is None for value in load_all([Entry(number) for number in range(200)])])
    assert lost[100:].sum() > max(10, 3 * lost[:100].sum())


def write_for_ever(folder, first):
    with using(Cache(folder, 0.02)):
        for start in range(first, 10**9, 20):
            fill(range(start, start + 20), 50_000)


def test_writers_that_race_and_are_killed_harm_nobody(tmp_path):
    writers = [multiprocessing.get_context("spawn").Process(target=write_for_ever, args=(tmp_path, first)) for first in (0, 10)]
    for writer in writers:
        writer.start()
    with using(Cache(tmp_path, 0.02)):
        deadline = time.monotonic() + 120
        while len([*tmp_path.glob("*.sqlite")]) < cache.N_FILES and time.monotonic() < deadline:
            time.sleep(0.05)
        fill(range(200), 50_000)
        for writer in writers:
            writer.kill()
            writer.join()
        assert [writer.exitcode for writer in writers] == [-signal.SIGKILL] * 2
        fill(range(100), 50_000)
        new = range(10**6, 10**6 + 100)  # those that the writers left may be the oldest, and so be evicted next
        fill(new, 50_000)
        assert fill(new, 50_000) == []


def test_a_lock_that_is_not_released_costs_one_wait(folder, monkeypatch, caplog):
    monkeypatch.setattr(cache, "MAX_WAIT_S", 0.05)
    fill([1])
    with FileLock(folder / f"entries-{Entry(1).key[0] % cache.N_FILES:02d}.lock"):
        assert fill([1]) == [1]
        monkeypatch.setattr(cache, "locked", None)
        assert fill([1]) == [1]
    assert caplog.text.count("is left out") == 1


def test_a_folder_that_cannot_be_made_only_costs_time(tmp_path, caplog):
    (tmp_path / "file").touch()
    with using(Cache(tmp_path / "file/cache")):
        assert fill(range(40)) == fill(range(40)) == [*range(40)]
    assert caplog.text.count("is left out") == 1


@pytest.mark.parametrize("settled_s", [0, 1000])
def test_a_changed_file_has_another_hash_even_with_its_size_and_date(folder, tmp_path, monkeypatch, settled_s):
    monkeypatch.setattr(cache, "SETTLED_S", settled_s)
    file, reads = tmp_path / "a.mp4", []

    def known():
        return content_hash([str(file)], "", lambda: reads.append(1) or hash_file(file))

    file.write_bytes(b"one")
    before, state = known(), file.stat()
    assert (known(), len(reads)) == (before, 2 if settled_s else 1)
    time.sleep(0.02)
    file.write_bytes(b"two")
    os.utime(file, ns=(state.st_atime_ns, state.st_mtime_ns))
    assert known() == hash_file(file) != before


def test_nothing_is_kept_of_a_file_that_changes_while_it_is_read(folder):
    content = ["one"]
    Entry(lambda: content[0]).get(lambda: content.insert(0, "two") or "half of each")
    assert load_all([Entry("one"), Entry("two")]) == [None, None]


def test_a_disk_that_is_nearly_full_is_still_read_and_is_named_once(folder, monkeypatch, caplog):
    fill([1])
    monkeypatch.setattr(cache, "MIN_FREE_BYTES", 10**18)
    assert (fill([2]), fill([1, 2])) == ([2], [2])
    assert (caplog.text.count("has stopped saving: its disk is nearly full"), cache.claim_room(1, 1)) == (1, False)


@pytest.mark.parametrize("trial", [OSError(errno.EDQUOT, "Disk quota exceeded"), None])
def test_a_used_quota_is_named_once_and_raw_values_make_room(folder, monkeypatch, caplog, trial):
    fill(range(50))
    fill(range(50, 150), 50_000, raw=True)
    monkeypatch.setattr(cache, "refusal_to_grow", lambda *_: trial)
    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (2_000_000, limits[1]))  # SQLite reports this as it does a quota
    try:
        assert fill([200, 201], 3_000_000) == fill([200, 201], 3_000_000) == [200, 201]
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, limits)
    assert ["quota is used up" in message for message in caplog.messages] == [True]
    assert (fill(range(50)), sum(file.stat().st_size for file in folder.iterdir()) < 10**6) == ([], True)


@pytest.mark.parametrize(
    ("above", "umask", "of_folder", "of_files"),
    [
        (0o2770, 0o007, 0o2770, 0o660),
        (0o775, 0o002, 0o775, 0o664),
        (0o2770, 0o077, 0o2700, 0o600),
        (0o755, 0o022, 0o700, 0o644),
        (0o1777, 0o002, 0o700, 0o664),
    ],
)
def test_the_umask_decides_in_a_shared_folder(tmp_path, above, umask, of_folder, of_files):
    tmp_path.chmod(above)
    before = os.umask(umask)
    try:
        with using(chosen_cache(tmp_path / "cache")):
            fill(range(40))
    finally:
        os.umask(before)
    assert stat.S_IMODE((tmp_path / "cache").stat().st_mode) == of_folder
    assert {stat.S_IMODE(file.stat().st_mode) for file in (tmp_path / "cache").iterdir()} == {of_files}


@pytest.mark.parametrize(
    ("name", "files", "counts"),
    [
        ("onnxruntime_gpu", {}, True),
        ("opencv_contrib_python_headless", {}, True),
        ("ort_nightly", {"top_level.txt": "onnxruntime\n"}, True),
        ("vendor_vision", {"RECORD": "cv2/__init__.py,,\n"}, True),
        ("average", {"RECORD": "average/cv2/__init__.py,,\n"}, False),
    ],
)
def test_keys_have_the_version_of_whatever_provides_a_library(tmp_path, monkeypatch, name, files, counts):
    monkeypatch.syspath_prepend(tmp_path)
    (record := tmp_path / f"{name}-1.0.dist-info").mkdir()
    for file, text in files.items():
        (record / file).write_text(text)
    before = cache.library_hash.__wrapped__()
    record.rename(tmp_path / f"{name}-1.1.dist-info")
    assert (cache.library_hash.__wrapped__() != before) == counts


def test_the_settings(tmp_path, monkeypatch):
    refused(lambda: chosen_cache(5), "a folder", "5", "cache")
    monkeypatch.delenv("VIDMEM_CACHE")
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    assert (chosen_cache().folder, chosen_cache(False)) == (tmp_path / "vidmem/features", None)
    monkeypatch.setenv("VIDMEM_CACHE", "off")
    assert (chosen_cache(), chosen_cache(tmp_path / "a").folder) == (None, tmp_path / "a")
    (tmp_path / "file").touch()
    refused(lambda: chosen_cache(tmp_path / "file"), "a folder that can be written")
    monkeypatch.setenv("VIDMEM_CACHE_GB", "5 GB")
    refused(lambda: chosen_cache(tmp_path), "VIDMEM_CACHE_GB", "5 GB")
