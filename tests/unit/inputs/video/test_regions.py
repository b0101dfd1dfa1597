"""Regions: they cover the frame, are described as a frame of their own would be, and do not depend on batches."""

import numpy as np
import pytest

from part_pictures import textured
from vidmem._audit.extract import descriptors, writers
from vidmem._base.store import load_array, load_table
from vidmem._inputs.video.regions import FRAME, Box, RegionPlan, box_of, cut_region, overlap_of, region_boxes
from vidmem.errors import VidmemError


@pytest.mark.parametrize(("scales", "overlap"), [([0.6, 0.4], 0.5), ([0.35], 0.0), ([0.7, 0.5, 0.3], 0.8), ([0.95], 0.5)])
def test_regions_cover_the_frame_and_overlap(scales, overlap):
    boxes = region_boxes(scales, overlap)
    assert boxes[0] == FRAME
    for scale in scales:
        own = [box for box in boxes if box.width == box.height == scale]
        lefts = sorted({box.left for box in own})
        assert lefts[0] == 0
        assert lefts[-1] + scale == pytest.approx(1, abs=1e-3)
        assert all(scale - (right - left) >= overlap * scale - 2e-3 for left, right in zip(lefts, lefts[1:]))
        assert {box.top for box in own} == set(lefts)
        assert len(own) == len(lefts) ** 2


@pytest.mark.parametrize(("scales", "overlap"), [([0.5], 1.0), ([1.0], 0.5), ([0.0], 0.5), ([0.5], -0.1)])
def test_regions_out_of_range_are_refused(scales, overlap):
    with pytest.raises(VidmemError, match="region_boxes"):
        region_boxes(scales, overlap)


def test_the_overlap_of_boxes_is_that_of_their_pixels(stream):
    def pixels(box: Box) -> np.ndarray:
        picture = np.zeros((200, 200, 1), np.uint8)
        cut_region(picture, box)[:] = 1
        return picture.astype(bool)

    for _ in range(30):
        boxes = [Box(*(np.round(place * 200) / 200 for place in (*stream.uniform(0, 0.5, 2), *stream.uniform(0.1, 0.5, 2))))
                 for _ in range(2)]  # fmt: skip
        one, other = map(pixels, boxes)
        assert overlap_of(*boxes) == pytest.approx((one & other).sum() / (one | other).sum(), abs=1e-9)
        assert box_of(boxes[0].text()) == pytest.approx(boxes[0], abs=1e-3)


def test_flat_regions_are_left_out_but_no_whole_frame(stream):
    clip = np.repeat(textured(stream)[None], 4, axis=0)
    clip[:, :, 96:] = 7
    plan = RegionPlan((0.4,), 0.5, 2, 2.0)
    found = [(frame, box) for frame, box, _ in plan.regions(clip)]
    assert [frame for frame, box in found if box == FRAME] == [1, 3]
    assert {box.left for _, box in found if box != FRAME} == {0.0, 0.2, 0.4}  # the last begins left of the flat half
    assert Box(0, 0, 0.5, 1) in [box for _, box in found]
    assert Box(0.5, 0, 0.5, 1) not in [box for _, box in found]
    flat = np.full((1, 64, 64, 3), 9, np.uint8)
    assert [box for _, box, _ in plan.regions(flat)] == [FRAME]


@pytest.fixture
def encoder(monkeypatch):
    """A network that tells pictures apart: means of their parts."""

    def encode(images):
        return images.reshape(len(images), 512, -1).mean(axis=2) + 1

    monkeypatch.setattr(writers, "load_encoder", lambda *_: encode)
    monkeypatch.setattr(writers, "plain_descriptors", lambda *_: np.zeros((1, 512), np.float32))
    return encode


def test_a_region_is_described_as_a_frame_of_its_own(stream, tmp_path, encoder):
    (tmp_path / "weights").write_bytes(b"weights")
    clips = {name: np.stack([textured(stream, 160) for _ in range(count)]) for name, count in (("a", 3), ("b", 1))}
    plan, preset = RegionPlan((0.6, 0.4), 0.5, 2, 1.0), descriptors.PRESETS["sscd-160"]
    stored = []
    for batch in (1, 7, 500):
        files = writers.RegionFiles(plan, tmp_path / "r.npy", tmp_path / "r.parquet", tmp_path / "weights", "sscd-160", batch)
        with files:
            for clip_id, frames in clips.items():
                files.append(clip_id, frames)
        stored.append((np.array(load_array(tmp_path / "r.npy")), load_table(tmp_path / "r.parquet")))
    vectors, rows = stored[0]
    assert all(np.array_equal(vectors, other) and rows.equals(table) for other, table in stored[1:])
    assert rows.groupby("clip_id").size().to_dict() == {"a": 60, "b": 30}
    for place in stream.integers(0, len(rows), 12):
        row = rows.iloc[place]
        region = cut_region(clips[row["clip_id"]][row["frame"]], box_of(row["box"]))
        (alone,) = descriptors.describe_frames(region[None], encoder, preset)
        np.testing.assert_array_equal(vectors[place], alone[0])
