"""Small images stay small on disk, and every reader gets the pixels of the set's size."""

import numpy as np
import pytest

from trainer_folders import fill, folder_source, view
from vidmem._audit.pipeline.files import extract_shard
from vidmem._audit.pipeline.listed_videos import training_videos
from vidmem._audit.pipeline.records import Settings
from vidmem._base.store import CheckedArray, save_array
from vidmem._inputs.datasets.clip_frames import Frames
from vidmem._inputs.datasets.reading import read_clips
from vidmem._inputs.listing.corpus import list_source

CORPUS = {"frames": 1, "size": [256, 256], "min_information": 0}


@pytest.mark.parametrize("fit", ["crop", "stretch"])
@pytest.mark.parametrize(
    ("sizes", "is_small"),
    [([(32, 32)] * 3, True), ([(28, 40)] * 2, True), ([(32, 32), (64, 64)], False), ([(32, 32), (300, 300), (32, 32)], False)],
)
def test_the_stored_frames_equal_those_that_are_read_at_full_size(tmp_path, sizes, is_small, fit):
    folder = fill(tmp_path / "images", {f"{'abc'[number]}.png": view(number, *size) for number, size in enumerate(sizes)})
    source = folder_source(fill(folder, {"broken.png": b"no image"}), fit=fit)
    work = [(source, item) for item in list_source(source)]
    paths = {"clips": str(tmp_path / "corpus-c/0.clips.parquet"), "frames": str(tmp_path / "corpus-c/0.frames.npy")}
    extract_shard(training_videos(CORPUS, "c", work, whole=False), Settings(), paths, CORPUS["size"])
    assert (CheckedArray(paths["frames"]).shape[1] < 256) == is_small

    stored = Frames([paths["clips"]], [paths["frames"]])
    expected = {row["clip_id"]: (row["pixels"], frames) for row, frames in read_clips(CORPUS, "c", work) if len(frames)}
    assert len(expected) == len(sizes)
    for name, (pixels, frames) in expected.items():
        assert stored.clips.set_index("clip_id").at[name, "pixels"] == pixels
        assert np.array_equal(stored.recordings("corpus-c", [name])[name].held, frames)
        assert np.array_equal(stored.middle_frames("corpus-c", [name]), frames)


def test_the_readers_of_one_file_share_its_map_until_it_is_replaced(tmp_path):
    save_array(tmp_path / "a.npy", np.arange(100))
    views = [CheckedArray(tmp_path / "a.npy")[:10] for _ in range(2)]
    assert np.shares_memory(*views)
    save_array(tmp_path / "a.npy", np.arange(100) + 1)
    assert (views[0][0], CheckedArray(tmp_path / "a.npy")[:1][0]) == (0, 1)
