"""An inversion of an audit names its descriptor, unless the answer above it has named the same network."""

from types import SimpleNamespace

import pytest

from vidmem._workflow.hooks.inversion_notes import inversion_notes


@pytest.mark.parametrize(
    ("of_answer", "of_inversion", "notes"),
    [
        ("sscd-288", "sscd-160", []),
        ("resnet-288", "resnet-160", []),
        ("sscd-288", "resnet-160", ["Inversion m: Frames were compared by ResNet-50 (resnet-160), not by SSCD."]),
        ("facebook/dinov2-small", "sscd-288", ["Inversion m: Frames were compared by SSCD."]),
    ],
)
def test_the_descriptor_is_named_once(tmp_path, of_answer, of_inversion, notes):
    (tmp_path / "tables").mkdir()
    (tmp_path / "tables/invmm_images.csv").write_text("model,image_id,split\nm,cat,member\n")
    run = SimpleNamespace(config={"inversions": {"m": {"descriptor": of_inversion}}}, audit=SimpleNamespace(root=tmp_path))
    assert [*inversion_notes(run, of_answer)] == notes
