"""The region of a copy is found where it was planted, and strangers do not align."""

import cv2
import numpy as np
import pytest

from part_pictures import described, textured
from vidmem._audit.calibrate.region_controls import INSETS, PARTS, part_copy, restyled
from vidmem._audit.search.sharpen import ALIGNED, aligned_regions, climb, sharpened_match
from vidmem._inputs.video.regions import FRAME, Box, cut_region, overlap_of, region_boxes


@pytest.mark.parametrize("control", [*INSETS, *PARTS])
def test_geometry_finds_the_part_that_was_copied(stream, control):
    training, ground = textured(stream), textured(stream)
    made, planted = part_copy(training[None], ground, control, stream)
    found, inliers = aligned_regions(made[0], training)
    assert found is not None
    assert inliers >= ALIGNED
    assert overlap_of(found[0], planted) > 0.7
    assert overlap_of(found[1], FRAME if control in INSETS else planted) > 0.7


@pytest.mark.parametrize("shape", [(108, 192), (256, 144)])
def test_copies_align_in_frames_of_another_shape(stream, shape):
    training, ground = textured(stream), textured(stream)
    made, planted = part_copy(training[None], ground, "picture-in-picture-70", stream)
    found, _ = aligned_regions(cv2.resize(made[0], shape[::-1], interpolation=cv2.INTER_AREA), training)
    assert found is not None
    assert overlap_of(found[0], planted) > 0.7


@pytest.mark.parametrize("control", ["banner", "lettering"])
def test_a_logo_that_two_frames_share_is_no_match(stream, control):
    for _ in range(40):
        one, other = (restyled(textured(stream), control) for _ in range(2))
        assert aligned_regions(one, other)[0] is None


def test_a_copy_aligns_with_the_lettering_of_both(stream):
    picture = restyled(textured(stream), "lettering")
    assert aligned_regions(cv2.GaussianBlur(picture, (3, 3), 0), picture)[0] is not None


def test_strangers_do_not_align(stream):
    pictures = [textured(stream) for _ in range(6)]
    counts = [aligned_regions(one, other)[1] for place, one in enumerate(pictures) for other in pictures[:place]]
    assert max(counts) < ALIGNED
    flat = np.full((64, 64, 3), 9, np.uint8)
    assert aligned_regions(flat, pictures[0]) == (None, 0)
    assert aligned_regions(flat, flat) == (None, 0)


def test_the_small_search_comes_closer_than_the_grid(stream):
    training, ground = textured(stream), textured(stream)
    made, planted = part_copy(training[None], ground, "picture-in-picture-50", stream)
    (wanted,) = described([training])
    grid = region_boxes([0.6, 0.4], 0.5)
    scores = described([cut_region(made[0], box) for box in grid]) @ wanted
    start = grid[int(scores.argmax())]
    box, score = climb(made[0], start, wanted, described)
    assert score >= scores.max()
    assert overlap_of(box, planted) > overlap_of(start, planted)


def test_the_frames_that_match_are_named(stream):
    training = np.stack([textured(stream) for _ in range(5)])
    made = np.stack([textured(stream), *training[1:4]])  # its frames 1 to 3 are those of the training clip
    row = sharpened_match(made, training, (2, 2), (FRAME, Box(0, 0, 0.6, 0.6)), 0.3, 0.8, described)
    assert [row[name] for name in ("query_first", "query_last", "reference_first", "reference_last")] == [1, 3, 1, 3]
    assert row["query_box"] == row["reference_box"] == ""
    assert row["inliers"] >= ALIGNED
    stranger = sharpened_match(made, training, (0, 0), (FRAME, FRAME), 0.3, 0.8, described)
    assert stranger["query_first"] == stranger["reference_last"] == -1
