"""The results of the Python calls name their descriptor beside the answer, unless it is SSCD."""

import pandas as pd
import pytest
from PIL import Image

import vidmem
from toy_encoders import crowded, texture
from vidmem._report.summary import summary_lines
from vidmem._tools.gate.markdown import gate_markdown
from vidmem._tools.gate.record import gate_record
from vidmem._tools.gate.text import gate_text

QUIET = {"progress": False, "cache": False}
IMAGES = {f"item{seed}": Image.fromarray(texture(seed)) for seed in range(4)}
NOTE = "Frames were compared by the function crowded, not by SSCD."


@pytest.fixture(scope="module")
def result():
    return vidmem.scan(IMAGES, [IMAGES["item1"]], descriptor=crowded, **QUIET)


def test_a_scan_names_it_once_in_its_answer_and_in_its_verdict(result):
    (model,) = result.verdict["models"].values()
    assert repr(result).count(NOTE) == 1
    assert [note["text"] for note in model["note_data"] if note["kind"] == "descriptor"] == [NOTE]


def test_several_models_share_one_line(result):
    (model,) = result.verdict["models"].values()
    models = [model | {"label": label, "descriptor": "resnet-288-gpu"} for label in "ab"]
    named = [line for line in summary_lines(models, 0.95) if "ResNet" in line]
    assert named == ["Note: Frames were compared by ResNet-50 (resnet-288-gpu), not by SSCD."]


def test_the_gate_names_it(result):
    section = {"limits": {"memorized_rate": 0.01}, "common": 0.9, "margin": 0.0}
    record = gate_record(result.verdict, None, section, 0.95)
    assert gate_text(record).count(NOTE) == gate_markdown(record).count(NOTE) == 1


def test_a_comparison_names_it():
    pair = vidmem.compare(IMAGES["item1"], IMAGES["item1"], descriptor=crowded, **QUIET)
    assert NOTE in str(pair)
    assert "crowded" in repr(pair)
    of_sscd = vidmem.Comparison.of_matches(pd.DataFrame(pair.matches), "sscd-160 at 32x32 86386042eb852df1")
    assert of_sscd.descriptor == "sscd-160"
    assert "sscd" not in f"{of_sscd} {of_sscd!r}".lower()
