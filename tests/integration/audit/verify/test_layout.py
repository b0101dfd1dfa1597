"""Layout: a redrawn image verifies, a second photograph does not, and a subject is no template."""

import numpy as np
import onnx
import pytest

from image_pairs import judged, moment, photograph, redrawn
from vidmem._audit.extract.feature_map import load_feature_map
from vidmem._audit.verify.agreement import is_same_footage
from vidmem._audit.verify.layout import Layout, LayoutMatcher, match_cells
from vidmem._audit.verify.pairs import Pair
from vidmem._base.telemetry import import_onnxruntime
from vidmem._weights.sscd.converted_file import with_source
from vidmem._weights.sscd.network import build_network
from vidmem._weights.sscd.torchscript import read_tensors


def pasted(background, subject, left, top):
    image = background.copy()
    image[top : top + len(subject), left : left + len(subject)] = subject
    return image


@pytest.fixture(scope="module")
def layouts(weights):
    return LayoutMatcher(weights / "sscd_int8")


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


@pytest.mark.parametrize(("step", "shared"), [(0, 3), (30, 0)], ids=["logo", "subject"])
def test_what_training_images_share_is_a_template_only_if_it_keeps_its_place(layouts, step, shared):
    backgrounds = map(photograph, ("coffee", "chelsea", "rocket", "immunohistochemistry"))
    images = [pasted(image, photograph(side=90), 10 + step * number, 10) for number, image in enumerate(backgrounds)]
    assert judged(images[0], images[1], layouts, images[2:]).shared == shared
