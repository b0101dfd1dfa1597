"""Names that only the scripts of a release called work on the audit of that release."""

import json
from types import SimpleNamespace

import numpy as np
import pandas as pd
import pytest

from museum.make import MUSEUM, unpack
from refusals import refused
from vidmem import containers, detection_data, exhibit_data, upkeep
from vidmem.corpus import webdataset
from vidmem.corpus.clip_frames import Frames
from vidmem.exhibits import answers, found_clips
from vidmem.features.statistics import Interval


@pytest.fixture(scope="module")
def audits(tmp_path_factory):
    folders = {release: tmp_path_factory.mktemp(release) for release in ("c2f3d33", "653d54d")}
    for release, folder in folders.items():
        unpack(MUSEUM / f"audits/{release}.tar.xz", folder)
    return {release: folder / "results/museum" for release, folder in folders.items()}


def test_detectors_are_fitted_as_the_first_release_stored_them(audits):
    root = audits["c2f3d33"]
    names = {
        "prompts": "prompts/text.parquet", "negatives": "prompts/text.negatives.parquet",
        "scores": "scores/generated-text.parquet", "probes": "data/generated-text/0.probe.parquet",
        "guidance": "data/generated-text/0.guidance.parquet", "clips": "data/generated-text/0.clips.parquet",
    }  # fmt: skip
    model = detection_data.load_model(SimpleNamespace(**{kind: ["other", root / name] for kind, name in names.items()}), 1, 1)
    stored = json.loads((root / "detection/text.json").read_text())
    fitted = model.detectors("text", 16, None)
    assert [detector.quantity for detector in fitted] == ["content", "motion"]
    for detector in fitted:
        np.testing.assert_allclose(np.sort(detector.negatives), np.sort(stored["quantities"][detector.quantity]["negatives"]))
    assert model.made_for(None).items() >= stored["made_for"].items()
    probed = detection_data.ProbedModel(model.audited, model.negatives, model.probes)
    assert set(probed.first_step().index) == set(probed.prompts["prompt_id"])


def test_pairs_of_a_split_are_found(audits):
    root = audits["c2f3d33"]
    stems = [str(path).removesuffix(".frames.npy") for path in sorted(root.glob("data/*/*.frames.npy"))]
    frames = Frames([f"{stem}.clips.parquet" for stem in stems], [f"{stem}.frames.npy" for stem in stems])
    given = {"text": {"corpus": "small"}}, [root / "scores/generated-text.parquet"], frames, "gsscd", 9
    every, images = (exhibit_data.load_pairs(*given, split)["text"] for split in ("", "image"))
    assert 0 < len(images) < len(every)
    assert images == [pair for pair in every if pair.training.startswith("photographs-")]
    pair = exhibit_data.Pair("text", "made", "known", 0.7, 1, 2, "caption", "prompt", 4, 0.5)
    assert (pair.score, pair.generated_frame, pair.training_frame, pair.copies) == (0.7, 1, 2, 4)
    assert isinstance(every[0], exhibit_data.Pair)


def test_a_verdict_of_the_second_release_is_put_into_words(audits):
    root = audits["653d54d"]
    model = json.loads((root / "verdict.json").read_text())["models"]["text"]
    summary = answers.summary_of(model, "Mine", 0.95)
    assert "Mine" in summary
    assert answers.percent(model["content"]["share"]) in summary
    (strongest,) = answers.strongest_matches(model)
    assert model["content"]["worst"][0]["training"] in strongest
    assert answers.region_words(model, 0.95) == []
    assert ", regions: " in answers.region_words(model | {"regions": model["content"] | {"worst": []}}, 0.95)[0]
    assert (answers.scored_words(14, 18, "motion"), answers.scored_words(18, 18, "motion")) == ("14 have a motion score", "")
    assert answers.Floor(Interval(0.1, 0, 0.2), 2).words() == "floor 10 % for one clip, 19 % for 2 independent tries"
    lines = found_clips.chance_lines(pd.read_csv(root / "tables/calibration.csv"), "small", {"content": "gsscd", "motion": "x"})
    assert lines[0].endswith("of 6 unrelated real clips.")
    assert lines[1] == "False positives by motion: not measured."


def test_a_file_from_the_future_is_refused(tmp_path):
    moment = tmp_path.stat().st_mtime
    upkeep.check_clock([tmp_path], now=moment)
    refused(lambda: upkeep.check_clock([tmp_path], moment - 1000), "1000 s ahead")


def test_the_longest_caption_is_stated():
    assert containers.CAPTION == webdataset.CAPTION == 2**20
