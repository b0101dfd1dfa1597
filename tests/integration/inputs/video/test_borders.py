"""A camera that moves inside a still border is a camera that moves."""

import numpy as np
import pytest
import skimage.data
from PIL import Image

from vidmem._audit.extract.flow import clip_flows, load_estimator
from vidmem._inputs.video.borders import without_borders
from vidmem._inputs.video.regions import FRAME
from vidmem._video_paper.method.flow_measures import flow_features

PHOTO = np.asarray(Image.fromarray(skimage.data.astronaut()).resize((300, 300)))
PAN = np.stack([PHOTO[60:204, 4 * n : 4 * n + 104] for n in range(6)])  # a camera that goes to the right


def explained(frames):
    """Share of the motion that a camera explains, over all frame pairs."""
    flows = clip_flows(frames, load_estimator("dis"), 256, 64).astype(np.float32)
    found = flow_features(flows, size=frames.shape[1:3], picture=without_borders(frames))
    return 1 - found.residual.sum() / found.energy.sum()


@pytest.mark.parametrize("border", ["black", "white", "grain", "photograph"])
@pytest.mark.parametrize(("size", "top", "left"), [((144, 256), 0, 76), ((256, 104), 56, 0), ((200, 200), 28, 48)])
def test_a_camera_explains_the_motion_inside_a_border(stream, border, size, top, left):
    grounds = {
        "black": np.zeros((6, *size, 3)), "white": np.full((6, *size, 3), 255), "grain": stream.integers(0, 6, (6, *size, 3)),
        "photograph": np.repeat(np.asarray(Image.fromarray(skimage.data.coffee()).resize(size[::-1]))[None], 6, axis=0),
    }  # fmt: skip
    frames = grounds[border].astype(np.uint8)
    frames[:, top : top + 144, left : left + 104] = PAN
    found = without_borders(frames)
    assert (found.left * size[1], found.top * size[0]) == pytest.approx((left, top), abs=2)
    assert (found.width * size[1], found.height * size[0]) == pytest.approx((104, 144), abs=3)
    assert explained(frames) > 0.65


def test_a_thing_before_a_still_background_is_no_picture_in_a_border():
    rows, columns = np.mgrid[:144, :200]
    frames = np.repeat(np.asarray(Image.fromarray(skimage.data.coffee()).resize((200, 144)))[None], 6, axis=0)
    for n, frame in enumerate(frames):
        ball = np.hypot(rows - 70, columns - 50 - 12 * n) < 30
        frame[ball] = (250, 40, 40)
    assert without_borders(frames) == FRAME
    assert without_borders(frames[:1]) == FRAME
