"""The papers' tables name another descriptor in place of SSCD, and keep their words with SSCD."""

import pandas as pd
import pytest

from printed_papers import StatedRun, inversion, tables_of
from vidmem._report.exhibits.paper_files import save_paper_table
from vidmem._video_paper.exhibits.protocol import NO_THRESHOLD

OF_PUBLISHED = "The published values of content were measured with SSCD"


def texts_of(folder, descriptor, inverted_by=None):
    """File name -> its Markdown."""
    run = StatedRun(folder, ["a"], {"m": inversion(descriptor=inverted_by or descriptor)}, descriptor)
    for name, table in tables_of(run).items():
        save_paper_table(str(folder / f"{name}.csv"), pd.DataFrame(), table)
    return {path.stem: path.read_text(encoding="utf-8") for path in folder.glob("*.md")}


def test_every_table_names_resnet_and_sscd_is_named_only_for_published_values(tmp_path):
    texts = texts_of(tmp_path, "resnet-160")
    for name in ("table1", "table2", "table3", "invmm_detection", "invmm_weight"):
        assert "ResNet-50 (resnet-160)" in texts[name]
    assert "| G-ResNet-50 | 0.900 | 0.500 |" in texts["table1"]
    assert "| V-ResNet-50 | 0.900 | 0.500 |" in texts["table1"]
    assert "G-ResNet-50 above 0.4" in texts["table2"]
    assert {name for name, text in texts.items() if OF_PUBLISHED in text} == {f"table{n}_baselines" for n in (1, 2, 3)}
    assert [name for name, text in texts.items() if "SSCD" in text.replace(OF_PUBLISHED, "")] == []


def test_an_inversion_is_named_by_its_own_descriptor(tmp_path):
    texts = texts_of(tmp_path, "facebook/dinov2-small", inverted_by="sscd-288")
    assert "| G-dinov2-small |" in texts["table1"]
    assert "facebook/dinov2-small" in texts["table2"]
    assert "SSCD" not in texts["table2"].replace(NO_THRESHOLD, "")
    assert "dinov2" not in texts["invmm_detection"]
    assert "their best SSCD" in texts["invmm_detection_notes"]


@pytest.mark.parametrize("descriptor", ["sscd-160", "sscd-288-gpu", "sscd-large-224-half"])
def test_tables_of_sscd_have_no_remark_on_it(tmp_path, descriptor):
    texts = texts_of(tmp_path, descriptor)
    assert "and of VSSCD and GSSCD, on controlled pairs with a known answer.**" in texts["table1"]
    assert "GSSCD above 0.4 for content and OFS-3 above 0.5 for motion.**" in texts["table2"]
    assert [name for name, text in texts.items() if "Frames were compared" in text or OF_PUBLISHED in text] == []
