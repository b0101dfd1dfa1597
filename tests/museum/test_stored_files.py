"""Single files of all releases open, and those of later formats are refused."""

import io
import json
import shutil
from math import comb

import pandas as pd
import pyarrow.parquet as parquet
import pytest

import vidmem
from gate_verdicts import text_of
from refusals import refused
from stated_facts import assert_states
from vidmem._audit.calibrate.thresholds import load_in_force
from vidmem._base import store
from vidmem._base.checksums import sign_table
from vidmem._base.formats import FORMATS, NUMBER
from vidmem._invmm.method.outcome import split_presets
from vidmem._records.verdict import METHOD
from vidmem._report.verdict_file import read_verdict
from vidmem._tools.gate.comparison import compare_verdicts
from vidmem._tools.gate.rows import COLUMNS
from vidmem._upgrade.layout import todays_name
from vidmem._video_paper.detection.detectors import load_detector

FIRST, SECOND, THIRD, FOURTH = "c2f3d33", "653d54d", "b8fa1d5", "17c07a6"
FIFTH, SIXTH, SEVENTH, EIGHTH, NINTH = "22ea0ed", "4ce4cb46", "7ca08d91", "fb8af33a", "6e8024d6"
MATCHES, SCORES = "matches/generated-text/0.motion.parquet", "scores/generated-text.parquet"


@pytest.fixture(params=[FIRST, SECOND, THIRD, FOURTH, FIFTH, SIXTH, SEVENTH, EIGHTH, NINTH])
def files(root, request):
    """Files that a released state wrote: all made the same audit."""
    return root / "tests/museum/files" / request.param


@pytest.fixture
def verdicts(root):
    """Verdict by the commit that wrote it."""
    return {name: read_verdict(root / f"tests/museum/files/{name}/verdict.json", "against") for name in (FIRST, SECOND)}


def compared(now, before, level=0.95):
    rows = pd.DataFrame(compare_verdicts(now, before, {"margin": 0.0, "common": 0.9}, level), columns=COLUMNS)
    return rows.set_index(["model", "kind"])


def test_a_released_verdict_passes_the_gate_against_itself(files):
    verdict = read_verdict(files / "verdict.json", "against")
    del verdict["models"]["elsewhere"]  # a third of its prompts gave no clip, which the gate of its release refused, too
    table = compared(verdict, verdict)
    assert set(table["difference"].dropna()) == {0}


def test_a_verdict_of_the_first_layout_is_compared(verdicts):
    now = verdicts[SECOND] | {"answer": {"margin": 0.1, "missing": 1.0}}
    now["provenance"]["method"] = METHOD
    table = compared(now, verdicts[FIRST])
    assert table["passes"].all()
    row = table.loc[("text", "content")]
    assert row[["before", "now", "n", "test", "new"]].tolist() == [0.5, 0.5, 6, "Fisher", ""]
    assert_states(row["note"], "not name", "prompts")
    assert "measured in another way: background, filter, metric, views;" in table.loc[("text", "motion"), "note"]
    assert "text, motion: 17 % -> 0 % of 6 prompts" in text_of(table.reset_index())
    assert compared(verdicts[FIRST], verdicts[FIRST])["passes"].all()


def test_a_worse_model_is_held_back_by_a_verdict_of_the_first_layout(verdicts):
    now, before = (json.loads(json.dumps(verdicts[FIRST])) for _ in range(2))
    for verdict, share in ((now, 0.5), (before, 0.1)):
        verdict["models"]["text"] |= {"n_prompts": 40}
        verdict["models"]["text"]["content"]["share"] = share
    row = compared(now, before).loc[("text", "content")]
    assert (row["passes"], row["difference"]) == (False, 0.4)
    tail = sum(comb(24, few) * comb(56, 40 - few) for few in range(5)) / comb(80, 40)  # 4 or fewer of the 24 on one side
    assert row["p"] == pytest.approx(2 * tail)
    assert 0.19 < row["low"] < row["high"] < 0.57
    before["models"]["text"]["n_prompts"] = 30
    refused(lambda: compared(now, before), "90 % of the prompts in both audits", "Got 30 of 40\n", "model text")


def test_a_lone_verdict_opens_with_its_strongest_matches(files, tmp_path):
    shutil.copy(files / "verdict.json", tmp_path / "released.json")
    stored = json.loads((files / "verdict.json").read_text())["models"]["text"]["content"]["worst"]
    matches = vidmem.load_results(tmp_path / "released.json").matches.query("model == 'text' and kind == 'content'")
    assert matches["score"].tolist() == [match["score"] for match in stored]


def test_detectors_are_opened(files):
    found = load_detector(files / "detection/text.json")
    first = files.name == FIRST
    assert found.quantity == ("content" if first else "stability" if files.name in (SECOND, THIRD, FOURTH, FIFTH) else "joint")
    assert found.draws == 1
    assert found.made_for["times"][0] == 999.0
    assert len(found.made_for["times"]) == (1 if first else 2)
    assert "time" not in found.made_for
    assert len(load_detector(files / "detection/text.json", "motion").negatives) == 7
    content = load_detector(files / "detection/text.json", "content")
    assert content.over_frames == ("max" if files.name == NINTH else "mean")
    assert (content.mean_negatives is not None) == (files.name == NINTH)


READERS = {
    "verdict": ("verdict.json", lambda path: read_verdict(path, "against")),
    "detectors": ("detection/text.json", load_detector),
    "thresholds": ("thresholds.json", load_in_force),
    "matches": (MATCHES, store.load_table),
    "scores": (SCORES, store.load_table),
}


@pytest.mark.parametrize("kind", READERS)
def test_a_later_format_is_refused_by_number(root, tmp_path, kind):
    name, read = READERS[kind]
    path, released, later = tmp_path / todays_name(name), root / "tests/museum/files" / SECOND / name, FORMATS[kind] + 1
    path.parent.mkdir(parents=True, exist_ok=True)
    if path.suffix == ".json":
        path.write_text(json.dumps(json.loads(released.read_text()) | {"format": later}))
    else:
        table, written = parquet.read_table(released), io.BytesIO()
        parquet.write_table(table.replace_schema_metadata({NUMBER: str(later), **table.schema.metadata}), written)
        path.write_bytes(sign_table(written.getvalue()))
    refused(lambda: read(path), f"{kind} of format 1 to {FORMATS[kind]}", f"Got format {later}", str(path), "update vidmem")


def test_one_preset_keeps_the_plain_columns_of_inversions(root, tmp_path):
    old = pd.read_csv(root / f"tests/museum/files/{FIRST}/tables/invmm_scores.csv")
    path = tmp_path / "tables/invmm_scores.csv"
    store.save_csv(path, split_presets(old.assign(descriptor="sscd-160")))
    new = pd.read_csv(path)
    pd.testing.assert_frame_equal(new[list(old)], old)
    store.save_csv(path, split_presets(old.assign(descriptor=["sscd-160", "sscd-288"])))
    assert "score" not in pd.read_csv(path)  # two presets do not compare
