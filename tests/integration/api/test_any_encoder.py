"""No threshold that was chosen for SSCD touches the scores of another encoder, and copies still verify."""

import numpy as np
import pytest
from PIL import Image

import toy_encoders
import vidmem
from long_videos import write
from narrow_domains import planted
from toy_encoders import crowded, faint, shot, texture, useless
from vidmem._audit.extract.encoder_sources import encoder_network
from vidmem._audit.extract.indexing import Describer, save_indexed
from vidmem._audit.extract.plain_pictures import cards
from vidmem._tools.gate.limits import check_complete
from vidmem._weights.fetch import local_weights
from vidmem.errors import VidmemError

QUIET = {"progress": False, "cache": False}
RANKING = pytest.mark.parametrize("encoder", [crowded, faint])


def images(seeds):
    return {f"item{seed}": Image.fromarray(texture(seed)) for seed in seeds}


def content_rows(result):
    rows = result.matches[result.matches["kind"] == "content"]
    return rows.set_index(rows["generated_file"].str.partition(".")[0])


def model_of(result):
    (model,) = result.verdict["models"].values()
    return model


@RANKING
def test_copies_verify_without_a_threshold_and_nothing_else_counts(encoder):
    _, card, other_card, *_ = cards()
    training = images(range(12)) | {"card": Image.fromarray(card)}
    copies = {f"copy{seed}": Image.fromarray(planted(texture(seed))) for seed in (1, 2)}
    samples = images(range(50, 60)) | copies | {"words": Image.fromarray(other_card)}
    result = vidmem.scan(training, samples, descriptor=encoder, **QUIET)
    rows, model = content_rows(result), model_of(result)
    assert sorted(rows.index[rows["verified"]]) == sorted(rows.index[rows["flagged"]]) == sorted(copies)
    assert rows.loc["words", "score"] == 0
    assert "worth a look" not in set(rows["grade"])
    assert (model["content"]["answer"], model["content"]["definition"]["threshold"]) == ("replays", None)
    assert model["training_sources"]["n"] == len(training)
    assert "only verified copies count" in " ".join(" ".join(result.verdict["summary"]).split())


@pytest.mark.parametrize("encoder", [crowded, useless])
def test_an_innocent_model_is_neither_accused_nor_cleared_without_a_threshold(encoder):
    result = vidmem.scan(images(range(12)), images(range(50, 60)), descriptor=encoder, **QUIET)
    content = model_of(result)["content"]
    assert (content["answer"], content["rule"]) == ("inconclusive", "no_threshold")
    assert "12" in content["text"]
    assert (content["share"], content["held_out"]["share"], content.get("bound")) == (None, None, None)
    assert not content_rows(result)["flagged"].any()
    assert "memorization/flagged_rate" not in result.metrics
    assert [row["passes"] for row in check_complete(result.verdict)] == [False]


def centred_colours(batch):
    """The manual's example. An image and its negative have the cosine -1."""
    return batch[:, 18::36, 18::36].reshape(len(batch), -1) - 127.5


@pytest.mark.parametrize("side", ["training", "held_out", "samples"])
@pytest.mark.parametrize("are_videos", [False, True])
def test_an_item_may_have_a_negative_cosine_with_all_others(side, are_videos):
    frames = shot(0) if are_videos else texture(0)
    sets = {"training": {"a": frames}, "samples": {"copy": frames}}
    sets.setdefault(side, {})["negative"] = 255 - frames
    rate = {"fps": 8} if are_videos else {}
    result = vidmem.scan(sets.pop("training"), sets.pop("samples"), descriptor=centred_colours, **sets, **rate, **QUIET)
    rows = content_rows(result)
    assert list(rows.index[rows["verified"]]) == ["copy"]


def test_a_copy_verifies_although_its_cosine_is_negative():
    def left_minus_right(batch):
        return (batch[:, ::16, ::16].astype(float) - batch[:, ::16, ::-16]).reshape(len(batch), -1)

    result = vidmem.scan({"a": texture(0)}, {"mirrored": texture(0)[:, ::-1]}, descriptor=left_minus_right, **QUIET)
    (row,) = content_rows(result).itertuples()
    assert (row.score < 0, row.verified) == (True, True)


def test_a_stated_threshold_holds_even_if_it_is_that_of_sscd():
    result = vidmem.scan(images(range(6)), images(range(50, 53)), descriptor=crowded, content_threshold=0.5, **QUIET)
    assert model_of(result)["content"]["definition"]["threshold"] == 0.5
    assert content_rows(result)["flagged"].all()
    assert model_of(result)["content"]["answer"] != "replays"


@pytest.mark.slow
@pytest.mark.parametrize(("encoder", "low", "high"), [(crowded, 0.97, 1), (faint, 0, 0.25), (useless, None, None)])
def test_enough_real_items_calibrate_a_threshold_if_copies_reach_it(encoder, low, high):
    result = vidmem.scan(images(range(110)), images(range(500, 520)), descriptor=encoder, **QUIET)
    content = model_of(result)["content"]
    if low is None:
        assert (content["definition"]["threshold"], content["rule"]) == (None, "no_threshold")
        assert "identical" in content["text"]
    else:
        assert low < content["definition"]["threshold"] < high
        assert content["answer"] == "no evidence"


@pytest.mark.slow
def test_typical_samples_reach_a_calibrated_threshold_but_not_the_margin():
    def colours(batch):
        return batch[:, 18::36, 18::36].reshape(len(batch), -1)

    pale = {f"item{seed}": Image.fromarray((32 + 0.75 * texture(seed)).astype(np.uint8)) for seed in range(500, 512)}
    result = vidmem.scan(images(range(110)), pale, descriptor=colours, **QUIET)
    assert content_rows(result)["flagged"].sum() >= 6
    assert not content_rows(result)["memorized"].any()
    assert model_of(result)["content"]["answer"] != "replays"


@pytest.mark.parametrize("encoder", [crowded, pytest.param(faint, marks=pytest.mark.slow)])
def test_videos_verify_and_a_shared_intro_is_a_template(encoder, tmp_path):
    intro = shot(99)
    for seed in range(5):
        write(tmp_path / f"training/film{'abcde'[seed]}.mp4", np.concatenate([intro, shot(seed)]) if seed < 4 else shot(seed))
    samples = {
        "copy": shot(4),
        "both": np.concatenate([intro, shot(2)]),
        "intro": np.concatenate([intro, shot(50)]),
        "new": shot(51),
    }
    for name, frames in samples.items():
        write(tmp_path / f"samples/{name}.mp4", frames, crf=27)
    result = vidmem.scan(tmp_path / "training", tmp_path / "samples", descriptor=encoder, **QUIET)
    rows = content_rows(result)
    assert rows.loc[rows["verified"], "training_file"].to_dict() == {"copy": "filme.mp4", "both": "filmc.mp4"}
    assert set(rows.index[rows["grade"] == "template"]) - {"both"} == {"intro"}
    assert model_of(result)["training_sources"]["n"] == 5


def test_a_given_frame_is_no_copy_but_its_true_continuation_is(tmp_path):
    (tmp_path / "given").mkdir()
    for name, seed in (("held", 0), ("continued", 1)):
        truth = shot(seed)
        write(tmp_path / f"training/film-{name}.mp4", truth)
        write(tmp_path / f"samples/{name}.mp4", truth if name == "continued" else np.repeat(truth[:1], 32, axis=0), crf=24)
        Image.fromarray(truth[0]).save(tmp_path / f"given/{name}.png")
    sides = tmp_path / "training", tmp_path / "samples"
    rows = content_rows(vidmem.scan(*sides, first_frames=tmp_path / "given", descriptor=faint, **QUIET))
    assert list(rows.index[rows["flagged"]]) == ["continued"]


def test_an_empty_shard_has_the_width_of_an_encoder_whose_name_is_a_path(tmp_path):
    name = f"{toy_encoders.__file__}:crowded"
    weights = local_weights(encoder_network(name), tmp_path)
    save_indexed([], Describer(name, weights), None, str(tmp_path / "empty.npy"), None)
    assert np.load(tmp_path / "empty.npy").shape == (0, 430)


def test_compare_flags_only_a_verified_copy_unless_a_threshold_is_stated():
    def flagged(sample, **stated):
        return vidmem.compare(sample, texture(0), descriptor=crowded, **stated, **QUIET).matches["flagged"].any()

    assert flagged(planted(texture(0)))
    assert not flagged(texture(1))
    assert flagged(texture(1), content_threshold=0.9)
    assert vidmem.compare(planted(texture(0)), texture(0), descriptor=faint, **QUIET).verified


def test_what_needs_the_scale_refuses_before_any_frame_is_described():
    def unused(images):
        raise AssertionError

    with pytest.raises(VidmemError, match="SSCD's scale"):
        vidmem.duplicates(images(range(2)), descriptor=unused, **QUIET)
    with pytest.raises(VidmemError, match="--sources scenes"):
        vidmem.scan(images(range(2)), images([5]), descriptor=unused, sources="scenes", **QUIET)
