"""An audit leaves every file that the released states left, with every column and key that scripts may read."""

import json

import pandas as pd

from stored_layouts import layout_of
from workflow_helpers import ROOT

ELSEWHERE = "models.*.content.worst.generated_file"
"""Key for clips that were generated elsewhere. The smoke audit has none."""


def test_no_name_is_gone(smoke):
    released = json.loads((ROOT / "tests/museum/files/names.json").read_text())
    now = layout_of(smoke[0] / "results/smoke")
    gone = {place: set(names.split()) - now[place] - {ELSEWHERE} for place, names in released.items() if place in now}
    assert {place: names for place, names in gone.items() if names} == {}
    assert {place for place in released if place not in now and "inv" not in place} == set()  # it inverts no images


def test_ofs_k_has_verdicts_beside_those_of_the_audit(smoke):
    scores = pd.read_parquet(smoke[0] / "results/smoke/scores/generated-tiny-text.parquet").set_index("metric")
    for name in ("ofs_k", "ofs_k_unfiltered", "wofs_k", "wofs_k_unfiltered"):
        own = scores.loc[name]
        assert set(own["threshold"]) == {0.5}
        assert own["verdict"].tolist() == (own["value"] >= 0.5).tolist()


def test_a_run_on_an_audit_of_the_first_release_ends_well(finished, run):
    """One result is made, and the verdict beside it is the old one."""
    released = (ROOT / "tests/museum/files/c2f3d33/verdict.json").read_text()
    (finished / "results/smoke/verdict.json").write_text(released)
    (finished / "results/smoke/models/tiny-text.json").unlink()
    ended = run(finished, "--configfile", "tests/config/smoke.yaml", "--cores", "1", "--", "fetch")
    assert ended.returncode == 0, ended.stdout
    assert "Look at the pairs" not in ended.stdout  # it did not look at the verdict, which is of another audit
