"""A copy verifies although all its sampled frames fall between those of its source."""

from dataclasses import replace

import cv2
import numpy as np

from long_videos import write
from photographs import photograph
from vidmem._datasets.items.item import Item, Place
from vidmem._datasets.reading import wanted_of
from vidmem._datasets.recording import Recording
from vidmem._duplicates.compare.fast_motion import has_frames_of_source
from vidmem._verify.copies import judge_pair
from vidmem._verify.moments import Moment
from vidmem._verify.pairs import Pair

WANTED = wanted_of({"frames": 16, "size": [128, 128], "min_information": 0}, {"fps": 8, "fit": "crop"})


def flutter(count, stream):
    """A flag in a storm: each frame bends the photograph anew."""
    pixels = np.dstack(np.meshgrid(range(128), range(128)))
    bends = (cv2.resize(stream.normal(0, 4, (5, 5, 2)), (128, 128)) for _ in range(count))
    return np.stack([cv2.remap(photograph(0), np.float32(pixels + bend), None, cv2.INTER_LINEAR) for bend in bends])


def test_the_second_look_finds_the_copy_and_no_other_take(tmp_path, stream):
    def moment(name, frames, number):
        item = Item(name, "own", "folder", Place(str(write(tmp_path / f"{name}.mp4", frames))))
        return Moment(replace(Recording.of_item(item, WANTED), frames=len(frames) // 2), number, reach_s=2)

    frames = flutter(64, stream)
    source = moment("source", frames, 12)
    copy = Pair(moment("copy", frames[9:41], 8), source)
    other = Pair(moment("other", flutter(32, stream), 8), source)
    assert not judge_pair(copy, 0.8, [], [], None).verified
    assert judge_pair(copy, 0.8, [], [], None, has_frames_of_source).verified
    assert not judge_pair(other, 0.8, [], [], None, has_frames_of_source).verified
