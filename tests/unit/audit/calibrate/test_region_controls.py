"""Controls that copy a part: what was copied stands in its box, and nothing else does."""

import numpy as np
import pandas as pd
import pytest

from part_pictures import textured
from vidmem._audit.calibrate.region_controls import COVERED, INSETS, PARTS, REGION_CONTROLS, part_copy, plan_part_copies
from vidmem._inputs.video.regions import FRAME, cut_region
from vidmem.errors import VidmemError


@pytest.fixture
def clip(stream):
    return np.stack([textured(stream, 128) for _ in range(3)])


@pytest.mark.parametrize("control", REGION_CONTROLS)
def test_every_control_keeps_length_and_size_and_equal_streams_give_equal_clips(stream, clip, control):
    ground = textured(stream, 128)
    made, box = part_copy(clip, ground, control, np.random.default_rng(3))
    again, other = part_copy(clip, ground, control, np.random.default_rng(3))
    assert made.shape == clip.shape
    assert made.dtype == np.uint8
    assert np.array_equal(made, again)
    assert box == other
    assert not np.array_equal(made, clip)
    assert not np.array_equal(made[0], ground)


@pytest.mark.parametrize("control", [*INSETS, *PARTS, "object"])
def test_outside_of_its_box_a_copy_shows_the_other_picture(stream, clip, control):
    ground = textured(stream, 128)
    made, box = part_copy(clip, ground, control, stream)
    assert box != FRAME
    outside = np.ones(ground.shape[:2], bool)
    cut_region(outside[..., None], box)[:] = False
    assert outside.any()
    assert (made[:, outside] == ground[outside]).all()
    if control in PARTS:
        assert all(np.array_equal(cut_region(one, box), cut_region(other, box)) for one, other in zip(made, clip))


def test_a_border_and_a_banner_leave_the_rest_of_the_picture(stream, clip):
    for control, covered in COVERED.items():
        made, box = part_copy(clip, textured(stream, 128), control, stream)
        seen = np.ones(clip.shape[1:3], bool)
        cut_region(seen[..., None], covered)[:] = False
        assert box == FRAME
        assert (made[:, seen] == clip[:, seen]).all()
        assert (made[:, ~seen] != clip[:, ~seen]).any()


def test_copies_stand_on_pictures_that_no_model_was_trained_on():
    clips = pd.DataFrame({"clip_id": [f"c{n}" for n in range(9)], "split": ["member", "image", "heldout"] * 3, "fps": 8.0})
    plan = plan_part_copies(clips, 4, 0)
    split = clips.set_index("clip_id")["split"]
    assert len(plan) == 4 * len(REGION_CONTROLS)
    assert plan["clip_id"].is_unique
    assert set(plan["picture"].map(split)) == {"heldout"}
    assert "heldout" not in set(plan["origin"].map(split))
    assert plan_part_copies(clips.sample(frac=1, random_state=1), 4, 0).equals(plan)
    assert plan_part_copies(clips[clips["split"] != "heldout"], 4, 0).empty


def test_an_unknown_control_is_refused(clip):
    with pytest.raises(VidmemError, match="picture-in-picture-50"):
        part_copy(clip, clip[0], "quarter", np.random.default_rng(0))
