"""An image-to-video model gets the source's frame at its own size, whatever size the corpus has."""

from unittest import mock

import numpy as np
import pandas as pd
import pytest
from PIL import Image, ImageOps

from long_videos import seconds, write
from refusals import refused
from trainer_folders import folder_source
from vidmem._audit.extract.indexing import indexed_rows
from vidmem._audit.extract.scale import SSCD_SCALE
from vidmem._base.clip_table import clip_table
from vidmem._base.store import save_array, save_table
from vidmem._inputs.datasets.clip_frames import Frames
from vidmem._inputs.datasets.reading import read_clips, wanted_of
from vidmem._inputs.listing.corpus import each_item
from vidmem._models.generation.adapter import PipelineAdapter, Request
from vidmem._models.generation.shard import first_frames

CLIP = seconds("one", 0, 3)
"""Three seconds of 96 x 224 pixels at 16 Hz."""


def corpus_of(folder, how, size=(32, 32), **keys):
    """A corpus of a video and an image, as its configuration and its frames; and a prompt for each clip."""
    write(folder / "files/video.mp4", CLIP)
    Image.fromarray(CLIP[0]).save(folder / "files/image.png")
    source = folder_source(folder / "files", **{"fps": 8, "fit": "crop"} | keys)
    entry = {"frames": 8, "size": [*size], "min_information": 0, "keep_frames": how == "stored", "sources": [source]}
    work = [*each_item([source])]
    rows, frames = zip(*read_clips(entry, "own", work))
    if how == "whole":
        read = ((row, item, wanted_of(entry, source)) for row, (_, item) in zip(rows, work))
        describe = mock.Mock(side_effect=lambda pictures, _: np.ones((len(pictures), 512)), spec=["scale"], scale=SSCD_SCALE)
        rows = [row for row, _ in indexed_rows(read, describe, False, 99)]
    save_table(table := folder / "corpus-own/0.clips.parquet", clip_table([*rows]))
    save_array(array := folder / "corpus-own/0.frames.npy", np.concatenate(frames))
    names = [f"{item.name} {item.window[0]}" for _, item in work]
    prompts = pd.DataFrame({"prompt_id": names, "target": [row["clip_id"] for row in rows], "status": "ok", "reason": ""})
    return entry, Frames([str(table)], [str(array)] * (how == "stored"), {"own": entry}), prompts


def as_trainers_fit(frame, size, fit="crop"):
    image = Image.fromarray(frame)
    return np.asarray(ImageOps.fit(image, size[::-1]) if fit == "crop" else image.resize(size[::-1]), float)


def apart(frame, expected):
    assert frame.shape == expected.shape
    return np.abs(frame - expected).mean()


CODEC_LEVELS = 6
"""Grey levels by which H.264 and another filter change a frame on average. The next frame of CLIP differs by 10 or more."""


@pytest.mark.parametrize("fit", ["crop", "stretch"])
@pytest.mark.parametrize("how", ["stored", "streamed", "whole"])
def test_the_frame_is_that_of_the_source_fitted_as_trainers_do(tmp_path, how, fit):
    entry, corpus, prompts = corpus_of(tmp_path, how, fit=fit)
    for size in [(96, 224), (64, 112), (96, 48), (96, 96), (16, 32)]:
        given, expected = first_frames(prompts, corpus, 0, size, entry)[1], as_trainers_fit(CLIP[0], size, fit)
        assert [apart(frame, expected) < CODEC_LEVELS for frame in given.values()] == [True, True], size


@pytest.mark.parametrize("how", ["stored", "streamed", "whole"])
def test_given_frames_are_those_of_each_window_at_the_rate_of_the_corpus(tmp_path, how):
    entry, corpus, prompts = corpus_of(tmp_path, how, windows=1 if how == "whole" else 3)
    table, given = first_frames(prompts, corpus, 3, (64, 112), entry)
    assert [*given] == [f"video.mp4 {window}" for window in range(1, 2 if how == "whole" else 4)]
    assert table.set_index("prompt_id").at["image.png 1", "status"] == "skipped"
    for second, frames in enumerate(given.values()):
        expected = np.stack([as_trainers_fit(CLIP[16 * second + 2 * step], (64, 112)) for step in range(3)])
        assert apart(frames, expected) < CODEC_LEVELS


def test_without_a_size_the_frame_is_whole(tmp_path):
    _, corpus, prompts = corpus_of(tmp_path, "whole")
    assert np.array_equal(first_frames(prompts, corpus)[1]["image.png 1"], CLIP[0])


def test_stored_frames_serve_where_they_can_and_a_lost_source_is_named(tmp_path):
    entry, corpus, prompts = corpus_of(tmp_path, "stored", (32, 64))
    (tmp_path / "files/video.mp4").unlink()
    for size in ((32, 64), (16, 32)):
        given = first_frames(prompts, corpus, 0, size, entry)[1]
        assert all(np.array_equal(given[row.prompt_id], corpus.of("corpus-own", row.target)[0]) for row in prompts.itertuples())
    refused(lambda: first_frames(prompts, corpus, 0, (64, 128), entry), "the source of a clip", "video")


def test_a_request_with_a_frame_of_another_shape_is_cropped_and_not_stretched(spec_of):
    adapter = PipelineAdapter(spec_of("StableVideoDiffusionPipeline"), 0)
    image = adapter.arguments([Request("p", "", 0, first_frame=CLIP[0])])["image"]
    assert apart(np.asarray(image).reshape(32, 32, 3), as_trainers_fit(CLIP[0], (32, 32))) < CODEC_LEVELS
