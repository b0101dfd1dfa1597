"""The tables, the page and the last lines of an audit say which inversions its checks contradict."""

from types import SimpleNamespace

import numpy as np
import pandas as pd
import pytest

from vidmem._invmm.method.outcome import image_means, with_doubts, with_probes
from vidmem._report.pages.table_summaries import inverted
from vidmem._workflow.hooks.inversion_notes import inversion_notes

IMAGES = ["copied", "alike", "lucky", "unseen"]
EVIDENCE = pd.DataFrame({"model": "m", "image_id": IMAGES, "loss": -1.0, "n_ordinary": 48, "n_shown": [5, 5, 5, 0]})
VERIFIED = {"n_verified": [4, 0, 0, 0], "n_not_finite": 0}


def tables(evidence, test):
    scores = pd.DataFrame({"image_id": IMAGES * 2, "seed": [0] * 4 + [1] * 4, "split": (["member"] * 3 + ["heldout"]) * 2})
    scores = scores.assign(model="m", mode="none", descriptor="d", copies=1, test=test, best_similarity=0.4)
    scores = scores.assign(status="not_replicated", score=np.inf)
    scores.loc[6, ["status", "score"]] = "replicated", 0.1
    return with_doubts(with_probes(scores, evidence), with_probes(image_means(scores), evidence))


@pytest.mark.parametrize(("test", "expected"), [
    ("copy", {"copied", "alike"}),
    ("similarity", {"copied"}),
])  # fmt: skip
def test_look_alikes_contradict_nothing(test, expected):
    scores, images = tables(EVIDENCE.assign(**VERIFIED), test)
    assert set(images.query("inconclusive")["image_id"]) == expected
    assert scores.query("image_id == 'lucky'")["inconclusive"].tolist() == [test == "copy", False]
    assert (images["denoising_loss"] == 1).all()


@pytest.mark.parametrize(("test", "doubt_if_shown"), [("copy", "ordinary_copies"), ("similarity", "unchecked")])
def test_a_stored_probe_without_the_checks_confirms_no_failure(test, doubt_if_shown):
    _, images = tables(EVIDENCE, test)
    expected = {"copied": doubt_if_shown, "alike": doubt_if_shown, "lucky": "", "unseen": "unchecked"}
    assert images.set_index("image_id")["doubt"].to_dict() == expected
    assert "--forcerun probe_model" in " ".join(inverted(images, {}))


def test_the_terminal_names_the_items_and_the_page_counts_them(tmp_path):
    _, images = tables(EVIDENCE.assign(**VERIFIED), "similarity")
    (tmp_path / "tables").mkdir()
    images.to_csv(tmp_path / "tables/invmm_images.csv", index=False)
    inversions = {name: {"descriptor": "sscd-288"} for name in ("m", "not-run")}
    run = SimpleNamespace(audit=SimpleNamespace(root=tmp_path), config={"inversions": inversions})
    copies, doubt = inversion_notes(run)
    assert (copies.endswith("copied in 4 of 48."), "inconclusive for 1 item" in doubt) == (True, True)
    page = " ".join(inverted(images, {}))
    assert ("copy 1 item" in page, "inconclusive for 1 item" in page, "copied" in page) == (True, True, False)
