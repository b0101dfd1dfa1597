"""Edits leave one picture. Another take, another print and a collage are no versions."""

from itertools import combinations

import cv2
import numpy as np
import pytest

from narrow_domains import digit, icon, planted
from photographs import photograph
from reposted import EDITS, lettered
from vidmem._audit.extract.indexing import Features
from vidmem._audit.sources.relations import link_between
from vidmem._inputs.datasets.recording import Recording


def link(*pictures):
    videos = (Recording.of_frames(np.ascontiguousarray(one)[None], 0.0, (256, 256)) for one in pictures)
    return link_between(*(Features(video, np.zeros(1, int), np.ones((1, 4))) for video in videos))


def with_patch(number, top, left, rows, columns):
    picture = photograph(1, 192).copy()
    picture[top : top + rows, left : left + columns] = photograph(number, 96)[:rows, :columns]
    return picture


@pytest.mark.parametrize("edit", EDITS)
@pytest.mark.parametrize("number", [0, 2])
def test_an_edit_is_a_version_in_both_directions(number, edit):
    original = photograph(number, 192)
    assert link(original, EDITS[edit](original)).is_version
    assert link(EDITS[edit](original), original).is_version


def test_a_logo_is_seen_by_its_colour_where_it_is_as_bright_as_the_picture():
    marked = cv2.circle(photograph(2, 192).copy(), (75, 70), 20, (0, 130, 255), -1)
    assert link(photograph(2, 192), cv2.putText(marked, "TV", (64, 76), 0, 0.5, (255, 255, 255))).is_version


def test_two_captions_of_one_picture_are_versions():
    assert link(lettered(photograph(0, 192), 0.2), lettered(photograph(0, 192), 0.6, "Top ten of the year")).is_version


def test_one_caption_on_two_pictures_joins_nothing():
    assert link(lettered(photograph(0, 192)), lettered(photograph(1, 192))) is None


@pytest.mark.parametrize("other", [(0, 120, 140, 60, 24), (0, 120, 12, 60, 24), (0, 0, 0, 0, 0)], ids=["far", "near", "gone"])
def test_a_figure_that_has_moved_makes_another_take_even_at_the_rim(other):
    assert link(with_patch(0, 120, 6, 60, 24), with_patch(*other)) is None


def test_two_prints_in_one_mock_up_are_no_versions():
    assert link(with_patch(0, 55, 55, 80, 80), with_patch(2, 55, 55, 80, 80)) is None


def test_a_collage_only_overlaps_with_its_pictures():
    pictures = photograph(0, 192), photograph(1, 192)
    assert [link(picture, np.hstack(pictures)).is_version for picture in pictures] == [False, False]


@pytest.mark.parametrize("draw", [digit, icon])
def test_simple_images_are_versions_of_their_copies_and_not_of_each_other(draw):
    images = [draw(seed) for seed in range(8)]
    assert not any(link(*pair) for pair in combinations(images, 2))
    assert all(link(image, planted(image)).is_version for image in images)


def book(*emblem):
    """An icon of 16 pixels, with faint lines between some points on its cover."""
    pixels = np.full((16, 16, 3), 255, np.uint8)
    pixels[:, 2:14] = 20, 12, 8
    pixels[1:13, 3:13] = 80, 50, 30
    pixels[13:15, 4:13] = 230, 190, 110
    pixels[14:, 6] = 200, 20, 20
    return cv2.polylines(pixels, [np.array(emblem)], False, (150, 105, 70))


def test_tiny_icons_that_differ_only_in_their_centre_are_versions():
    """Otherwise they are each other's rivals, and a copy of one of them does not verify."""
    assert link(book((8, 3), (8, 10), (8, 5), (5, 5), (11, 5)), book((5, 3), (11, 3), (5, 9), (11, 9))).is_version


def gesture(end=0, has_late_caption=False):
    """A figure walks for two seconds. In the second one, a small part of it moves aside by `end` pixels."""
    frames = [with_patch(0, 60, 10 + 8 * min(number, 12), 70, 50) for number in range(16)]
    for number, frame in enumerate(frames):
        cv2.circle(frame, (30 + 8 * min(number, 12) + end * (number > 9), 120), 4, (255, 255, 255), -1)
    if has_late_caption:
        frames[10:] = map(lettered, frames[10:])
    return Features(Recording.of_frames(np.stack(frames), 8.0, (192, 192)), np.array([4, 12]), np.eye(2))


def test_videos_that_share_only_their_start_are_no_versions():
    assert link_between(gesture(), gesture(end=3)) is None
    assert link_between(gesture(), gesture()).is_version
    assert link_between(gesture(), gesture(has_late_caption=True)).is_version
