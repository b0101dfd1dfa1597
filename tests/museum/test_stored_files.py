"""Files of all released states are opened, files of later ones are refused, and the names that scripts read stay."""

import io
import json
import shutil
import subprocess
from math import comb

import numpy as np
import pandas as pd
import pyarrow.parquet as parquet
import pytest

import vidmem
from refusals import refused
from stated_facts import assert_states
from vidmem._audit.calibrate.thresholds import Threshold, load_in_force
from vidmem._audit.report.exhibits.table_files import to_latex
from vidmem._audit.report.verdict_file import read_verdict
from vidmem._audit.search.pairing import MATCHED, MISMATCHED, partners_of
from vidmem._base import store
from vidmem._base.checksums import sign_table
from vidmem._compat.formats import KNOWN, NUMBER
from vidmem._invmm.method.outcome import join_presets, split_presets
from vidmem._tools.gate.comparison import compare_verdicts
from vidmem._tools.gate.rows import COLUMNS, gate_text
from vidmem._video_paper.detection.detectors import Detector, load_detector, save_detectors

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
    table = compared(verdicts[SECOND] | {"answer": {"margin": 0.1, "missing": 1.0}}, verdicts[FIRST])
    assert table["passes"].all()
    row = table.loc[("text", "content")]
    assert row[["before", "now", "n", "test", "new"]].tolist() == [0.5, 0.5, 6, "Fisher", ""]
    assert_states(row["note"], "earlier version", "not name", "prompts")
    assert "measured in another way: background, filter, metric, views;" in table.loc[("text", "motion"), "note"]
    assert "text, motion: 17 % -> 0 % of 6 prompts" in gate_text(table.reset_index())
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


def test_settings_that_both_versions_had_must_agree(verdicts):
    before = json.loads(json.dumps(verdicts[FIRST]))
    before["models"]["text"]["motion"]["definition"]["filter"]["affine"] = 0.5
    refused(lambda: compared(verdicts[SECOND], before), "one definition", "0.65 and 0.5", "motion.filter.affine")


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


def test_a_detector_made_by_hand_may_state_one_time():
    assert Detector("m", "content", np.ones(3), 0.9, {"time": 999.0, "frames": 6}).made_for == {"times": [999.0], "frames": 6}


def test_tables_have_the_names_of_today(files):
    matches, scores = store.load_table(files / MATCHES), store.load_table(files / SCORES)
    assert {"ofs_k", "ofs_k_unfiltered"} <= set(matches["metric"])
    assert {"view", "query_box", "reference_box"} <= set(matches) & set(scores)
    assert list(store.load_table(files / MATCHES, ["metric", "view"])) == ["metric", "view"]


def test_pairs_are_opened(root):
    pairs = store.load_table(root / f"tests/museum/files/{NINTH}/pairs/generated-text.parquet")
    assert set(pairs["pair"]) == {MATCHED, MISMATCHED}
    assert partners_of(pairs)


def test_thresholds_are_opened(root, tmp_path):
    chosen = Threshold(None, 0.01, 6, 100)
    for name in (FIRST, SECOND):
        assert load_in_force(root / f"tests/museum/files/{name}/scores/thresholds-small.json")["small"]["gsscd"] == chosen
    assert load_in_force(root / f"tests/museum/files/{SECOND}/thresholds.json")["small"]["ofs_k"] == Threshold(0.5)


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
    path, released, later = tmp_path / name, root / "tests/museum/files" / SECOND / name, KNOWN[kind] + 1
    path.parent.mkdir(parents=True, exist_ok=True)
    if path.suffix == ".json":
        path.write_text(json.dumps(json.loads(released.read_text()) | {"format": later}))
    else:
        table, written = parquet.read_table(released), io.BytesIO()
        parquet.write_table(table.replace_schema_metadata({NUMBER: str(later), **table.schema.metadata}), written)
        path.write_bytes(sign_table(written.getvalue()))
    refused(lambda: read(path), f"{kind} of format 1 to {KNOWN[kind]}", f"Got format {later}", str(path), "update vidmem")


def test_scripts_find_the_former_names_in_new_files(files, tmp_path):
    """What a script reads in a released file, it reads in one that this state writes of the same content."""
    store.save_table(tmp_path / MATCHES, store.load_table(files / MATCHES).drop(columns="kind", errors="ignore"))
    kinds = pd.read_parquet(tmp_path / MATCHES)["kind"]
    assert {"motion", "motion_unfiltered"} <= set(kinds)
    assert parquet.read_schema(tmp_path / MATCHES).metadata[NUMBER] == b"2"
    if files.name == FIRST:
        assert kinds.tolist() == pd.read_parquet(files / MATCHES)["kind"].tolist()
    save_detectors(tmp_path / "detection/text.json", [load_detector(files / "detection/text.json", "content")])
    saved = json.loads((tmp_path / "detection/text.json").read_text())
    assert (saved["step"], saved["made_for"]["time"]) == (1, 999.0)


def test_one_preset_keeps_the_former_columns_of_inversions(root, tmp_path):
    old = pd.read_csv(root / f"tests/museum/files/{FIRST}/tables/invmm_scores.csv")
    path = tmp_path / "tables/invmm_scores.csv"
    store.save_csv(path, split_presets(old.assign(descriptor="sscd-160")))
    new = pd.read_csv(path)
    pd.testing.assert_frame_equal(new[list(old)], old)
    pd.testing.assert_frame_equal(join_presets(new)[list(old)], old)
    store.save_csv(path, split_presets(old.assign(descriptor=["sscd-160", "sscd-288"])))
    assert "score" not in pd.read_csv(path)  # two presets do not compare


@pytest.mark.skipif(shutil.which("pdflatex") is None, reason="no LaTeX on this machine")
@pytest.mark.parametrize(
    ("around", "captions"),
    [
        (("", r"\ref{tab:ours}"), (0, 1)),
        ((r"\begin{table}", r"\caption{Mine}\end{table}"), (1, 0)),
        ((r"\begin{table}\resizebox{5cm}{!}{", r"}\caption{Mine}\end{table}"), (1, 0)),
        ((r"\resizebox{5cm}{!}{", "}"), (0, 0)),
    ],
)
def test_documents_may_have_a_table_environment_of_their_own(tmp_path, around, captions):
    (tmp_path / "own.tex").write_text(to_latex(pd.DataFrame({"a": [1]}), "Ours", "A note.", "ours"))
    body = rf"{around[0]}\input{{own}}{around[1]}\listoftables"
    text = rf"\documentclass{{article}}\usepackage{{graphicx}}\begin{{document}}{body}\end{{document}}"
    (tmp_path / "paper.tex").write_text(text)
    command = ["pdflatex", "-interaction=nonstopmode", "-halt-on-error", "paper"]
    for _ in range(2):
        subprocess.run(command, cwd=tmp_path, check=True, capture_output=True)
    listed = (tmp_path / "paper.lot").read_text()
    assert (listed.count("Mine"), listed.count("Ours")) == captions


def test_a_threshold_that_another_version_calibrated_is_compared_and_named(root):
    before, now = (read_verdict(root / f"tests/museum/files/{FOURTH}/verdict.json", "against") for _ in range(2))
    for verdict, threshold in ((before, 0.41), (now, 0.43)):
        del verdict["models"]["elsewhere"]
        verdict["models"]["text"]["content"]["definition"] |= {"threshold": threshold, "false_positive_rate": 0.01}
    assert compared(now, before)["note"].str.contains("measured in another way: threshold").any()
    now["provenance"]["vidmem"] = vidmem.__version__
    assert (
        "measured in another way: threshold; the older verdict is of vidmem 0.2.0"
        in compared(now, before).query("rule == 'against'").loc[("text", "content"), "note"]
    )


def test_a_verdict_of_the_released_video_dit_configuration_is_compared_and_named(root):
    before, now = (read_verdict(root / "tests/museum/files/7ca08d91/verdict.json", "against") for _ in range(2))
    for verdict, metric in ((before, "ofs_k"), (now, "cofs")):
        del verdict["models"]["elsewhere"]
        verdict["models"]["text"]["motion"]["definition"]["metric"] = metric
    definitions = [now["models"]["text"][kind]["definition"] for kind in ("content", "motion")]
    for definition in definitions:
        definition["threshold"] = 0.56
    with pytest.raises(vidmem.VidmemError, match="content.threshold"):  # the user has stated another one
        compared(now, before)
    for definition in definitions:
        definition["false_positive_rate"] = 0.01
    notes = compared(now, before).query("rule == 'against'")["note"]
    assert "measured in another way: false_positive_rate, threshold" in notes["text", "content"]
