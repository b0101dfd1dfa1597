"""A followed folder gives each file once it is complete."""

import numpy as np
import pytest
from PIL import Image

from event_logs import SCALARS, TORCH
from long_videos import write
from vidmem._tools.follow.arrivals import LONGEST_PAUSE_S, PATIENCE_S, Arrivals, Snapshot
from vidmem._tools.follow.file_ends import has_end

FRAMES = np.random.default_rng(0).integers(0, 256, (4, 32, 32, 3), np.uint8)


def save(path, frame=0):
    path.parent.mkdir(parents=True, exist_ok=True)
    Image.fromarray(FRAMES[frame]).save(path)
    return path


class Watched:
    """A folder that is watched by a clock of the test."""

    def __init__(self, folder):
        self.now = 0.0
        self.arrivals = Arrivals(folder, lambda: self.now)

    def after(self, seconds, is_last=False):
        self.arrivals.look()
        self.now += seconds
        return self.arrivals.look(is_last)


@pytest.mark.parametrize("name", ["a.png", "a.jpg", "a.gif", "a.webp", "a.mp4", "faststart.mp4"])
def test_only_a_whole_file_has_an_end(tmp_path, name):
    options = {"movflags": "faststart"} if name.startswith("faststart") else {}
    path = write(tmp_path / name, FRAMES, **options) if name.endswith(".mp4") else save(tmp_path / name)
    content = path.read_bytes()
    assert has_end(path)
    for length in (0, 5, 32, 40, len(content) // 2, len(content) - 1):
        path.write_bytes(content[:length])
        assert has_end(path) is False, length


@pytest.mark.parametrize("name", ["step_500.npz", "samples_500.pt"])
def test_an_array_is_awaited_until_its_zip_ends(tmp_path, name):
    watched = Watched(tmp_path)
    path = tmp_path / name
    with path.open("wb") as file:
        np.savez(file, FRAMES)
    content = path.read_bytes()
    path.write_bytes(content[:1000])
    assert watched.after(PATIENCE_S - 1).unfinished == {path}
    path.write_bytes(content)
    assert list(watched.after(1).complete) == [path]


def test_a_folder_and_its_subfolders_may_come_later(tmp_path):
    watched = Watched(tmp_path / "samples")
    assert watched.after(1) == Snapshot()
    path = save(tmp_path / "samples/step-1/a.png")
    assert watched.arrivals.is_due()
    assert watched.after(0).unfinished == {path}
    assert list(watched.after(1).complete) == [path]


def test_a_slow_writer_is_awaited_as_long_as_it_writes(tmp_path):
    watched = Watched(tmp_path)
    path = save(tmp_path / "a.png")
    content = path.read_bytes()
    for length in (100, 200, 300):
        path.write_bytes(content[:length])
        assert not watched.after(PATIENCE_S - 1).complete
    path.write_bytes(content)
    assert watched.after(1).complete


@pytest.mark.parametrize("name", ["a.tmp.png", "a.png.part", "tmpk3x9_q2a.png", "broken.png"])
@pytest.mark.parametrize("is_last", [False, True])
def test_a_doubtful_file_is_late_but_never_lost(tmp_path, name, is_last):
    path = save(tmp_path / "a.png").rename(tmp_path / name)
    if name == "broken.png":
        path.write_bytes(path.read_bytes()[:100])
    watched = Watched(tmp_path)
    assert not watched.after(5).complete
    assert watched.after(1 if is_last else PATIENCE_S, is_last).complete


def test_replacing_and_deleting_are_news_but_a_log_is_not(tmp_path):
    watched = Watched(tmp_path)
    path = save(tmp_path / "a.png")
    first = watched.after(1)
    (tmp_path / "train.log").write_text("loss")
    path.write_bytes(b"")
    assert not watched.after(1).has_news(first)
    Image.new("RGB", (8, 8)).save(path)
    assert watched.after(1).has_news(first)
    path.unlink()
    assert watched.after(0).has_news(first)


def test_a_quiet_folder_is_rarely_listed(tmp_path):
    watched = Watched(tmp_path)
    save(tmp_path / "a.png")
    watched.after(1)
    assert not watched.arrivals.is_due()
    watched.now += LONGEST_PAUSE_S
    assert watched.arrivals.is_due()


def test_an_event_file_is_news_only_with_a_new_image(tmp_path):
    watched = Watched(tmp_path)
    path = tmp_path / "events.out.tfevents.1.node"
    path.write_bytes(SCALARS)
    assert watched.after(0) == Snapshot()
    path.write_bytes(SCALARS + TORCH)
    first = watched.after(0)
    assert list(first.complete) == [path]
    path.write_bytes(SCALARS + TORCH + SCALARS[:-5])
    assert not watched.after(0).has_news(first)
    path.write_bytes(SCALARS + TORCH + SCALARS + TORCH)
    second = watched.after(0)
    assert second.has_news(first)
    assert second.complete == first.complete  # so the earlier samples are not audited again
