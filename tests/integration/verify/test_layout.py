"""Layout: a redrawn image verifies, a second photograph does not, and a subject is no template."""

from functools import cache, partial

import cv2
import numpy as np
import onnx
import pytest
import skimage.data

from vidmem._base.telemetry import import_onnxruntime
from vidmem._datasets.recording import Recording
from vidmem._extract.feature_map import load_feature_map
from vidmem._extract.indexing import Describer
from vidmem._verify.agreement import is_same_footage, needs_layout
from vidmem._verify.copies import judge_pair
from vidmem._verify.layout import Layout, LayoutMatcher, match_cells
from vidmem._verify.moments import Moment
from vidmem._verify.pairs import Pair
from vidmem._verify.rivals import Rival
from vidmem._weights.sscd.converted_file import with_source
from vidmem._weights.sscd.network import build_network
from vidmem._weights.sscd.torchscript import read_tensors

SIDE = 224


@cache
def photograph(name="astronaut", side=SIDE):
    return cv2.resize(getattr(skimage.data, name)(), (side, side), interpolation=cv2.INTER_AREA)


def redrawn(image, seed=0):
    """Every stroke lies some pixels off."""
    stream = np.random.default_rng(seed)
    shifts = cv2.resize(stream.normal(0, 7, (18, 18, 2)), (SIDE, SIDE))
    places = np.dstack(np.meshgrid(range(SIDE), range(SIDE))) + shifts
    return cv2.remap(image, places.astype(np.float32), None, cv2.INTER_LINEAR, borderMode=cv2.BORDER_REFLECT)


def pasted(background, subject, left, top):
    image = background.copy()
    image[top : top + len(subject), left : left + len(subject)] = subject
    return image


def moment(image, frames=1):
    return Moment(Recording.of_frames(np.stack([image] * frames), 8.0 * (frames > 1), (SIDE, SIDE)), 0, 2)


def judged(sample, source, layouts, others=(), score=0.6):
    rivals = [Rival(str(number), score, partial(moment, image)) for number, image in enumerate(others)]
    return judge_pair(Pair(moment(sample), moment(source)), score, rivals, [], layouts)


@pytest.fixture(scope="module")
def layouts(weights):
    return LayoutMatcher(weights / "sscd_int8")


@pytest.fixture
def cells():
    return np.random.default_rng(0).normal(size=(14, 14, 64))


def test_shifted_and_mirrored_cells_are_in_place(cells):
    layout, warp = match_cells(cells, np.roll(cells, 2, axis=0)[:, ::-1])
    assert layout == Layout(1, 1)
    np.testing.assert_allclose(warp, [[-1, 0, 1], [0, 1, 2 / 14]], atol=1e-6)


def test_cells_that_changed_places_are_counted(cells):
    changed = cells.copy()
    changed[4:10, 4:10] = np.roll(cells[4:10, 4:10], 3, axis=0)
    layout, _ = match_cells(cells, changed)
    assert layout == pytest.approx((1 - 36 / 196, 1 - 36 / 64))
    assert not layout.agrees


def test_maps_without_detail_have_no_layout(cells):
    assert match_cells(np.ones_like(cells), np.ones_like(cells))[0] == Layout()


def test_the_feature_map_is_the_output_of_the_third_stage(weights):
    network = onnx.load(str(weights / "sscd_int8"))
    name = "/backbone/blocks/2/block2-5/relu/Relu_output_0_DequantizeLinear_Output"
    network.graph.output.append(onnx.helper.make_tensor_value_info(name, onnx.TensorProto.FLOAT, None))
    session = import_onnxruntime().InferenceSession(network.SerializeToString())
    expected = session.run([name], {session.get_inputs()[0].name: photograph()[None]})[0][0]
    np.testing.assert_array_equal(load_feature_map(weights / "sscd_int8")(photograph()), expected.transpose(1, 2, 0))


def test_a_converted_network_has_the_same_feature_map(weights, meta_file, tmp_path):
    converted = tmp_path / "converted"
    converted.write_bytes(with_source(build_network(read_tensors(meta_file), "test"), "ab" * 32))
    maps = [load_feature_map(path)(photograph()) for path in (converted, weights / "sscd_int8")]
    assert match_cells(*maps)[0] == Layout(1, 1)


@pytest.mark.parametrize("part", [np.s_[:], np.s_[:, ::-1], np.s_[:140]], ids=["whole", "mirrored", "cropped"])
def test_a_redrawn_image_verifies_by_its_layout_but_is_no_duplicate(layouts, part):
    sample = redrawn(photograph())[part]
    assert not judged(sample, photograph(), None).verified
    assert judged(sample, photograph(), layouts, [photograph("coffee")]).verified
    assert not is_same_footage(Pair(moment(sample), moment(photograph())))


def test_another_take_cancels_a_redrawn_copy_and_a_duplicate_does_not(layouts):
    sample = redrawn(photograph())
    assert judged(sample, photograph(), layouts, [redrawn(photograph(), 1)]).scene
    assert judged(sample, photograph(), layouts, [photograph()]).duplicates == ("0",)


def test_another_subject_before_the_same_background_is_the_same_scene(layouts):
    first, second = (pasted(photograph(), photograph(name, 112), 84, 72) for name in ("chelsea", "coffee"))
    assert judged(first, second, None).verified
    assert judged(first, second, layouts).scene


def test_clear_pairs_low_scores_tiny_images_and_videos_need_no_network(tmp_path):
    missing = LayoutMatcher(tmp_path / "missing")
    assert judged(photograph(), photograph(), missing).verified
    assert not judged(photograph("coffee"), photograph(), missing, score=0.4).verified
    assert not judged(photograph("coffee", 32), photograph(side=32), missing).verified
    assert not needs_layout(Pair(moment(redrawn(photograph()), 4), moment(photograph(), 4)))


def test_only_presets_of_the_default_network_compare_layouts():
    presets = ["sscd-288", "sscd-288-gpu", "sscd-160 at 64x64", "sscd-distilled-160", "sscd-large-288"]
    assert [name for name in presets if Describer(name, "weights").layout_weights] == presets[:3]


@pytest.mark.parametrize(("step", "shared"), [(0, 3), (30, 0)], ids=["logo", "subject"])
def test_what_training_images_share_is_a_template_only_if_it_keeps_its_place(layouts, step, shared):
    backgrounds = map(photograph, ("coffee", "chelsea", "rocket", "immunohistochemistry"))
    images = [pasted(image, photograph(side=90), 10 + step * number, 10) for number, image in enumerate(backgrounds)]
    assert judged(images[0], images[1], layouts, images[2:]).shared == shared
