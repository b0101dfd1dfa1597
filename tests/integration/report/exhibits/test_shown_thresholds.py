"""A metric that is only shown must not stop an audit whose verdicts have their thresholds."""

import pytest

from vidmem import VidmemError
from vidmem._audit.calibrate.thresholds import Threshold, save_in_force
from vidmem._report.exhibits.run import Run

SETTINGS = {"content": {"metric": "gsscd"}, "motion": {"metric": "cofs"}, "regions": {"use": False}}


def test_only_the_metric_of_a_verdict_needs_negatives(tmp_path):
    file = tmp_path / "work/thresholds.json"
    missing = Threshold(None, rate=0.01, needs=100)
    save_in_force(file, {"films": {"gsscd": Threshold(0.78), "vsscd": missing, "cofs": missing}})
    run = Run(tmp_path, [file], [], SETTINGS)
    assert run.shown_thresholds("films", ["gsscd", "vsscd"]) == {"gsscd": 0.78, "vsscd": 0.5}
    with pytest.raises(VidmemError, match="metric cofs"):
        run.shown_thresholds("films", ["cofs"])
