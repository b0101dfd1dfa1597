"""Verification by pixels: copies verify, and what many training items share does not."""

from dataclasses import replace
from itertools import pairwise

import cv2
import numpy as np
import pytest
from PIL import Image, ImageDraw, ImageFont

import takes
from long_videos import EDITS, corpus_of, resized, seconds
from photographs import photograph
from stated_facts import assert_states
from vidmem._audit.extract.indexing import Describer, index_video
from vidmem._audit.pipeline.records import Queries, Search, Settings
from vidmem._audit.pipeline.search import search
from vidmem._audit.pipeline.verify import verify
from vidmem._audit.search.scan_plan import ScanPlan, scanning
from vidmem._audit.verify.grades import HELD_OUT, LEFT_OUT, OTHER_MOMENT
from vidmem._inputs.datasets.recording import Recording
from vidmem.errors import ClipError

pytestmark = pytest.mark.usefixtures("each_image_once")


def compressed(picture, quality=40):
    return cv2.imdecode(cv2.imencode(".jpg", np.ascontiguousarray(picture), [cv2.IMWRITE_JPEG_QUALITY, quality])[1], 1)


def before_backdrop(number, left=40, top=60):
    picture = photograph(0).copy()
    picture[top : top + 40, left : left + 40] = photograph(number, 40)
    return picture


def in_border(number, width=28):
    picture = photograph(0).copy()
    picture[width:-width, width:-width] = photograph(number, 128 - 2 * width)
    return picture


def lettering(words, ground="navy", ink="gold"):
    picture = Image.new("RGB", (256, 256), ground)
    ImageDraw.Draw(picture).multiline_text((128, 128), words, ink, ImageFont.load_default(38), "mm", align="center")
    return np.asarray(picture)


@pytest.fixture(scope="module")
def findings(weights):
    describe = Describer("sscd-160", weights / "sscd_int8")

    def indexed(clips, sample):
        clips = {name: clip[None] if clip.ndim == 3 else clip for name, clip in clips.items()}
        held = {name: Recording.of_frames(clip, 8.0 * (len(clip) > 1), (128, 128)) for name, clip in clips.items()}
        return {name: index_video(one, describe, sample) for name, one in held.items()}

    def of(samples, training, role=None, lost=""):
        settings = Settings(whole=True, size=(128, 128), describe=describe, search=Search(64 if role else 5, 1024))
        queries = Queries.of(indexed(samples, True), settings, dict.fromkeys(samples, role) if role == LEFT_OUT else None)
        corpus = corpus_of((indexed(samples, True) if role else {}) | indexed(training, False), settings)
        corpus = replace(corpus, references={"content": corpus.references["content"].without({*samples} - {*training})})
        found = search(queries, corpus, settings)
        queries = replace(queries, roles=dict.fromkeys(samples, role) if role else {})
        queries = replace(queries, footage=gone) if lost == "sample" else queries
        kept = replace(corpus, footage=lambda names: (gone if lost in names else corpus.footage)(names))
        return verify(replace(found, queries=queries, corpus=kept), settings).verification

    return of


def item_groups(found):
    """The training items that verified pairs show, each with its duplicates."""
    copies = found[found["verified"]]
    groups = {frozenset([source, *others.split()]) for source, others in zip(copies["reference"], copies["duplicates"])}
    return sorted(sorted(group) for group in groups if not any(group < other for other in groups))


def gone(names):
    raise ClipError("mismatch", "the file has changed")


def verified(found):
    return dict(found.loc[found["verified"], ["query", "reference"]].to_numpy())


STILLS = {
    "exact": lambda picture: picture,
    "mirrored": lambda picture: picture[:, ::-1],
    "compressed": compressed,
    "darker": lambda picture: (picture * 0.7).astype(np.uint8),
    "cropped and mirrored": lambda picture: cv2.resize(picture[10:110, 110:10:-1].copy(), (128, 128)),
}


def test_edited_copies_verify_and_other_pictures_do_not(findings):
    samples = {f"{edit} {number}": STILLS[edit](photograph(number)) for edit in STILLS for number in (0, 1)}
    found = findings(samples | {"new": photograph(6), "other": photograph(7)}, {str(one): photograph(one) for one in range(6)})
    assert verified(found) == {name: name[-1] for name in samples}
    assert found.groupby("query")["counted"].sum().eq(1).all()


def test_duplicates_are_one_training_item_and_do_not_hide_a_copy(findings):
    training = {"a": photograph(0), "b": photograph(0)[:, ::-1], "c": compressed(photograph(0), 80), "d": photograph(1)}
    found = findings({"x": compressed(photograph(0)), "y": photograph(0)[:, ::-1], "z": photograph(1)}, training)
    assert (set(verified(found)), item_groups(found)) == ({"x", "y", "z"}, [["a", "b", "c"], ["d"]])


@pytest.mark.parametrize("role", [LEFT_OUT, HELD_OUT])
def test_a_real_clip_counts_by_its_best_match_beside_its_duplicates(findings, role):
    training = {f"twin{one}": compressed(photograph(0)[:, :: (-1) ** one], 60 + one) for one in range(9)} | {
        "far": photograph(1)
    }
    found = findings({"own": photograph(0)}, training, role)
    assert list(found.loc[found["counted"], "reference"]) == ["far"]
    assert item_groups(found) == [sorted(training.keys() - {"far"})]


def test_a_fixed_backdrop_is_the_same_scene_and_a_copy_before_it_verifies(findings):
    samples = {"copy": compressed(before_backdrop(2), 80), "new": before_backdrop(6), "elsewhere": before_backdrop(7, 80, 10)}
    found = findings(samples, {str(one): before_backdrop(one) for one in range(1, 6)})
    assert verified(found) == {"copy": "2"}
    assert found.groupby("query")["scene"].any().to_dict() == {"copy": False, "elsewhere": True, "new": True}
    assert not found["shared"].any()


def test_a_border_is_a_template_and_a_copy_inside_it_verifies(findings):
    samples = {"copy": compressed(in_border(2), 80), "new": in_border(6)}
    found = findings(samples, {str(one): in_border(one) for one in range(1, 6)})
    assert (verified(found), found["scene"].any()) == ({"copy": "2"}, False)
    assert found.groupby("query")["shared"].max().to_dict() == {"copy": 0, "new": 5}
    assert not verified(findings({"new": in_border(6)}, {"alone": in_border(2)}))


def test_a_photograph_with_another_centre_is_another_take_of_the_room(findings):
    training, other_pose = {str(one): in_border(one, 18) for one in (1, 5)}, in_border(1, 18)
    other_pose[36:72, 40:76] = photograph(1, 36)[::-1]
    found = findings({"copy": compressed(training["1"], 80), "pose": other_pose}, training)
    assert verified(found) == {"copy": "1"}
    assert found.loc[found["query"] == "pose", "scene"].any()


def test_a_backdrop_of_two_training_images_verifies_only_their_copies(findings):
    samples = {"copy": compressed(before_backdrop(2), 70), "new": before_backdrop(6)}
    assert verified(findings(samples, {str(one): before_backdrop(one) for one in (1, 2)})) == {"copy": "2"}


def test_products_of_one_outline_verify_only_with_their_label(findings):
    def bottle(seed):
        stream, picture = np.random.default_rng(seed), np.full((128, 128, 3), 238, np.uint8)
        picture[38:116, 42:86] = picture[16:38, 56:72] = stream.integers(0, 200, 3)
        picture[10:17, 54:74], picture[62:92, 49:79] = 0, cv2.resize(stream.integers(0, 256, (8, 8, 3), np.uint8), (30, 30))
        return picture

    samples = {f"new{one}": bottle(one) for one in range(20, 32)} | {"copy": compressed(bottle(3), 80)}
    assert verified(findings(samples, {str(one): bottle(one) for one in range(12)})) == {"copy": "3"}


def test_a_watermark_verifies_nothing(findings):
    def marked(number):
        picture = photograph(number, 256).copy()
        picture[100:150, 20:236] = cv2.putText(
            np.zeros((50, 216, 3), np.uint8), "stock & Co 24", (4, 36), 2, 0.9, (255,) * 3, 2
        )
        return picture

    found = findings({"copy": marked(1), "new": marked(6), "other": marked(7)}, {str(one): marked(one) for one in range(6)})
    assert verified(found) == {"copy": "1"}
    assert not verified(findings({"new": marked(6)}, {"alone": marked(2)}))


def test_lettering_verifies_only_if_it_is_the_same(findings):
    training = {
        "mark": lettering("Keep Calm\nand\nWater Ferns"),
        "black": np.zeros((256, 256, 3), np.uint8),
        "a": photograph(0),
    }
    samples = {"same": training["mark"], "reworded": lettering("Keep Calm\nand\nWater Roses"), "black": training["black"]}
    training["year"] = lettering("Report of\nthe Harbour\nBoard for\nyear 2018")
    samples |= {"later": lettering("Report of\nthe Harbour\nBoard for\nyear 2013"), "compressed": compressed(training["year"])}
    assert verified(findings(samples, training)) == {"same": "mark", "compressed": "year"}


def test_a_plain_sample_says_that_not_all_plain_frames_of_a_large_corpus_were_searched(findings, monkeypatch):
    monkeypatch.setattr("vidmem._audit.verify.lettering.MAX_PLAIN_FRAMES", 1)
    training = {"a": lettering("Keep Calm\nand\nWater Ferns"), "b": lettering("Report of\nthe Harbour\nBoard for\nyear 2018")}
    with scanning(ScanPlan(is_large=True)):
        found = findings({"found": training["a"], "missed": training["b"]}, training)
    assert verified(found) == {"found": "a"}
    none, reason = found["reason"]
    assert none == ""
    assert_states(reason, "plain", "only 1", "searched")


@pytest.mark.parametrize("edit", EDITS)
def test_edited_copies_of_a_video_verify(findings, edit):
    sample = np.ascontiguousarray(EDITS[edit](seconds("one", 3.5, 5.5))[1::2])
    assert verified(findings({"sample": sample}, {"one": seconds("one", 3, 9)[::2]})) == {"sample": "one"}


def gesture(seed):
    stream = np.random.default_rng(seed)
    path = np.linspace(*stream.integers(0, 88, (2, 2)), 16).round().astype(int)
    return np.stack([before_backdrop(1, *place) for place in path])


def test_before_one_camera_only_the_same_movement_verifies(findings):
    samples = {"copy": gesture(2)[2:], "new": gesture(11), "backwards": gesture(3)[::-1]}
    found = findings(samples, {str(one): gesture(one) for one in range(5)})
    assert verified(found) == {"copy": "2", "backwards": "3"}
    assert found.loc[found["query"] == "new", "scene"].all()


def test_other_seconds_of_one_long_recording_are_takes_too_but_the_rounds_of_a_loop_are_not(findings):
    recording = np.concatenate([takes.repetition(seed, 50)[::3] for seed in range(7)])
    samples = {"new": takes.repetition(9, 50)[::3], "copy": np.stack([compressed(one, 80) for one in recording[40:56]])}
    found = findings(samples, {"recording": recording})
    assert verified(found) == {"copy": "recording"}
    assert found.loc[found["query"] == "new", "contested"].any()
    loop = np.concatenate([gesture(2)] * 7)
    assert verified(findings({"copy": np.stack([*map(compressed, loop[20:36])])}, {"loop": loop})) == {"copy": "loop"}


def test_a_frame_of_another_take_is_no_copy_of_videos_that_differ_only_in_what_moves(findings):
    training = {str(seed): takes.sentence(seed)[::3] for seed in range(4)}
    assert not verified(findings({"new": takes.sentence(9)[20]}, training))


def test_a_movement_that_is_redrawn_some_pixels_off_verifies(findings):
    stream = np.random.default_rng(0)
    places = np.linspace((5, 10), (70, 80), 24).round().astype(int)
    source, redrawn = (
        np.stack([before_backdrop(1, *place) for place in own]) for own in (places, places + stream.integers(-1, 2, (24, 2)))
    )
    training = {"source": source} | {str(one): gesture(one) for one in range(3)}
    assert verified(findings({"redrawn": resized(resized(redrawn[3:], 64, 64), 128, 128)}, training)) == {"redrawn": "source"}


def test_a_movement_that_agrees_for_a_moment_is_the_same_scene(findings):
    def walk(*corners):
        places = np.concatenate([np.linspace(*ends, 6, endpoint=False) for ends in pairwise(corners)]).round().astype(int)
        return np.stack([before_backdrop(1, *place) for place in places])

    source, other = walk((0, 0), (40, 0), (40, 40), (80, 40), (80, 80)), walk((85, 10), (40, 0), (40, 40), (0, 80), (0, 20))
    found = findings({"other": other}, {"source": source})
    assert (verified(found), found["scene"].all()) == ({}, True)


def test_equal_videos_verify_if_they_repeat_within_a_quarter_of_a_second(findings):
    blinking = np.stack([before_backdrop(1), before_backdrop(2)] * 10)
    assert verified(findings({"copy": blinking}, {"source": blinking})) == {"copy": "source"}


def test_a_moving_backdrop_verifies_only_with_what_stands_before_it(findings):
    def clip(number):
        frames = np.stack([photograph(0, 200)[20:148, 3 * step : 3 * step + 128] for step in range(20)])
        frames[:, 70:118, 10:58] = photograph(number, 48)
        return frames

    samples = {"new": clip(6), "copy": np.stack([*map(compressed, clip(2))])}
    found = findings(samples, {str(one): clip(one) for one in range(1, 5)})
    assert (verified(found), item_groups(found)) == ({"copy": "2"}, [["2"]])


def test_other_moments_of_one_video_show_what_its_scene_is(findings):
    lecture = np.stack([before_backdrop(one) for one in range(1, 5)]).repeat(40, axis=0)
    samples = {"new": np.stack([before_backdrop(6)] * 16), "image": before_backdrop(6), "copy": compressed(lecture[50], 80)}
    found = findings(samples, {"lecture": lecture})
    assert (verified(found), found["scene"].sum() >= 2) == ({"copy": "lecture"}, True)


def test_an_idle_camera_of_several_videos_is_the_same_scene_but_equal_files_are_one_item(findings):
    def idle(seed):
        return (photograph(0) + np.random.default_rng(seed).normal(0, 3, (12, 128, 128, 3))).clip(0, 255).astype(np.uint8)

    found = findings({"new": idle(9)}, {str(one): idle(one) for one in range(4)})
    assert (verified(found), found["scene"].all()) == ({}, True)
    assert item_groups(findings({"copy": idle(9)}, dict.fromkeys("abc", idle(1)))) == [["a", "b", "c"]]


def test_two_videos_in_which_nothing_happens_must_be_equal(findings):
    samples = {"copy": compressed(before_backdrop(2), 70), "moved": before_backdrop(2, 70, 20)}
    found = findings(
        {name: np.stack([one] * 12) for name, one in samples.items()}, {"idle": np.stack([before_backdrop(2)] * 12)}
    )
    assert (verified(found), [*found.loc[found["scene"], "query"]]) == ({"copy": "idle"}, ["moved"])


def test_two_moments_of_a_training_video_check_the_verifier(findings):
    videos = {"takes": np.concatenate([gesture(2), gesture(3)]), "loop": np.concatenate([gesture(4)] * 2)}
    videos["still"] = np.stack([photograph(3)] * 32)
    found = findings(videos, videos, LEFT_OUT)
    assert dict(found.loc[found["role"] == OTHER_MOMENT, ["query", "verified"]].to_numpy()) == {"loop": True, "takes": False}


def test_an_intro_leaves_the_search_and_what_follows_it_is_found(findings):
    def video(number):
        return np.stack([photograph(0)] * 8 + [photograph(number)] * 16)

    blurred = np.concatenate([video(6)[:8], resized(resized(video(6)[8:], 96, 96), 128, 128)])
    found = findings({"copy": blurred, "new": video(7), "intro": video(1)[:8]}, {str(one): video(one) for one in range(1, 7)})
    counted = found[found["counted"]].set_index("query")
    assert verified(found) == {"copy": "6"}
    assert found.groupby("query")["shared"].max().to_dict() == {"copy": 6, "intro": 6, "new": 6}
    assert (counted.loc["new", "score"] < 0.5, counted.loc["new", "shared"], counted.loc["intro", "shared"]) == (True, 0, 6)


@pytest.mark.parametrize("name", ["{}-{}", "video{}-0a1b2c3d-w{}"])
def test_duplicates_and_windows_do_not_take_the_places_of_rivals(findings, name):
    videos = {
        name.format(one, more): np.stack([photograph(0)] * 8 + [photograph(one)] * 16)
        for one in (1, 2, 3, 4)
        for more in (2, 3, 4)
    }
    stills = {name.format(one, more): in_border(one) for one in range(1, 6) for more in (2, 3, 4)}
    for sample, training in ((np.stack([photograph(0)] * 8 + [photograph(7)] * 8), videos), (in_border(6), stills)):
        found = findings({"new": sample}, training)
        assert (verified(found), found["shared"].max() >= 4) == ({}, True)


def test_a_cropped_frame_of_a_video_that_is_held_as_images_is_no_template(findings):
    frames = {str(one): before_backdrop(1, 30 + 2 * one) for one in range(8)}
    assert not findings({"crop": cv2.resize(frames["3"][14:114, 14:114], (128, 128))}, frames)["shared"].any()


def test_a_card_that_many_videos_of_lettering_share_is_a_template(findings):
    card = [lettering("The End\nof it all")] * 8
    videos = {words: np.stack([lettering(f"{words}\n{words[::-1]}")] * 8 + card) for words in ("Harbour", "Quiet one", "Ferns")}
    found = findings({"card": np.stack(card), "copy": videos["Ferns"]}, videos)
    assert (verified(found), found.groupby("query")["shared"].max()["card"]) == ({"copy": "Ferns"}, 3)


def test_a_pair_whose_frames_are_gone_says_so(findings):
    found = findings({"copy": photograph(0)}, {"a": photograph(0)}, lost="sample")
    assert found[["verified", "counted", "reason"]].to_numpy().tolist() == [[False, True, "the file has changed"]]


def test_a_rival_whose_frames_are_gone_does_not_cancel_a_copy(findings):
    training = {"a": photograph(0), "twin": compressed(photograph(0), 80)}
    assert verified(findings({"copy": photograph(0)}, training, lost="twin")) == {"copy": "a"}


@pytest.mark.parametrize("order", ["backwards", "ping-pong"])
def test_a_copy_that_runs_backwards_verifies(findings, order):
    source = seconds("one", 3, 6)[::2]
    sample = source[4:20][::-1] if order == "backwards" else np.concatenate([source[4:14], source[4:14][::-1]])
    found = findings({"sample": np.stack([*map(compressed, sample)])}, {"source": source, "other": seconds("two", 0, 3)[::2]})
    assert set(found.loc[found["verified"], "reference"]) == {"source"}
