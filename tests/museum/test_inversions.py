"""An inversion that the last release stored is resumed by the same command: no item is inverted again, and the scores stay."""

import json
import sys

import pandas as pd
import pytest

from museum.make import INVERT, LAST_RELEASE, MUSEUM, unpack
from vidmem._cli.command import main


@pytest.mark.slow
def test_it_is_resumed_with_its_scores(weights, user_cache, tmp_path, monkeypatch):
    unpack(MUSEUM / f"inversions/{LAST_RELEASE}.tar.xz", tmp_path)
    results = tmp_path / "results/inverted"
    scores = pd.read_csv(results / "invmm.csv")
    summary, model = (json.loads((results / name).read_text()) for name in ("invmm.json", "work/model.json"))
    monkeypatch.setattr("vidmem._models.download.commit_of", lambda *_: model["revision"])  # the hub may have a newer one
    monkeypatch.setattr("vidmem._cli.invert_command._quiet_libraries", lambda: None)  # other tests read their messages
    monkeypatch.setattr("vidmem._invmm.method.engine.Inverter._advance", lambda _: pytest.fail("it was inverted again"))
    monkeypatch.setattr("vidmem._invmm.method.chance.SAMPLES", 1)  # each ordinary sample of this model takes a second
    monkeypatch.setattr(sys, "argv", ["vidmem", *INVERT, "--weights", str(weights / "sscd_int8")])
    monkeypatch.chdir(tmp_path)
    assert main() == 0
    pd.testing.assert_frame_equal(pd.read_csv(results / "invmm.csv")[list(scores)], scores)
    assert summary.keys() <= json.loads((results / "invmm.json").read_text()).keys()
    assert (results / "invmm.html").is_file()
    assert list(results.glob("earlier-*")) == []
