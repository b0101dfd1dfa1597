"""Tables, figures and the verdict."""

import base64
import csv
import html
import io
import re

import numpy as np
import pandas as pd
import pytest
from PIL import Image

from exhibit_runs import save_exhibit
from footage import read_video
from stated_findings import held_out
from vidmem._audit.decide.results import Results
from vidmem._audit.decide.table import findings_from, pairs_of_scores
from vidmem._audit.search.scores import VerdictRule, prompt_verdicts
from vidmem._base.clip_shards import ClipShards
from vidmem._base.clip_table import clip_row, clip_table
from vidmem._base.statistics import IntervalRule
from vidmem._inputs.listing.samples.skipped_stages import NOT_DONE, not_done_for_files
from vidmem._report.corpus_counts import CorpusCounts
from vidmem._report.digests import CorpusDigests
from vidmem._report.exhibits.column_figures import Panel, panel_figure
from vidmem._report.exhibits.detection import detection_roc, magnitude_steps
from vidmem._report.exhibits.figures import plain_text, save_figure, strip
from vidmem._report.exhibits.matches import gallery
from vidmem._report.exhibits.memorization import copies_figure
from vidmem._report.exhibits.pair_panels import pair_words
from vidmem._report.exhibits.playable_clips import MARK, save_mp4, side_by_side
from vidmem._report.exhibits.score_distributions import score_distributions
from vidmem._report.exhibits.table_files import to_latex, to_markdown
from vidmem._report.model_verdict import ModelResults, model_verdict
from vidmem._report.rate_tables import HELD_OUT, memorization_rows, real_rows
from vidmem._report.verdict import with_provenance
from vidmem._video_paper.detection.evaluation import why_not_defined
from vidmem._video_paper.detection.tables import judged_tables, not_done_table
from workflow_helpers import ROOT


def verdict_inputs():
    rows = [("p1", "ok", 0.9), ("p1", "ok", 0.1), ("p2", "ok", 0.2), ("p2", "failed", None), ("p3", "failed", None)]
    clips = clip_table(
        clip_row({}, clip_id=f"{p}-s{i}", prompt_id=p, target="t", status=status, reason="" if status == "ok" else "died")
        for i, (p, status, _) in enumerate(rows)
    )
    scores = pd.DataFrame(
        [
            {"clip_id": f"{p}-s{i}", "metric": "gsscd", "value": v, "verdict": v > 0.5, "natural": ""}
            for i, (p, _, v) in enumerate(rows)
            if v
        ]
    )
    return clips, scores


def test_failed_samples_stay_in_the_denominator():
    clips, scores = verdict_inputs()
    anyone = prompt_verdicts(clips, scores, "gsscd", "any").set_index("prompt_id")
    assert anyone["flagged"].to_dict() == {"p1": True, "p2": False, "p3": False}
    assert anyone["n_ok"].to_dict() == {"p1": 2, "p2": 1, "p3": 0}
    assert anyone["share"].to_dict() == {"p1": 0.5, "p2": 0.0, "p3": 0.0}
    assert anyone["defined"].to_dict() == {"p1": True, "p2": True, "p3": False}
    every = prompt_verdicts(clips, scores, "gsscd", "every").set_index("prompt_id")
    assert not every["flagged"].any()


@pytest.mark.parametrize(
    ("reason", "defined"), [("short", False), ("no reference window", False), ("static", True), ("", True)]
)
def test_motion_that_is_not_defined_is_not_a_share_of_zero(reason, defined):
    clips, scores = verdict_inputs()
    scores = pd.concat([scores.assign(metric=name, verdict=False, natural=reason, match="") for name in METRICS])
    rules = {"content": VerdictRule("gsscd"), "motion": VerdictRule("ofs_k")}, IntervalRule()
    references = clips.assign(split="member")
    row = memorization_rows("m", "c", clips, scores, references, *rules)[0]
    held = clips.assign(split="heldout")
    for found in (row, real_rows("c", held, scores, *rules)[0]):
        assert np.isnan(found["motion_share"]) != defined
        assert np.isnan(found["motion_share_unfiltered"]) != defined
        assert found["n_prompts"] in (3, 5)


METRICS = ("gsscd", "ofs_k", "ofs_k_unfiltered")


def test_matches_with_images_are_counted_apart():
    clips, scores = verdict_inputs()
    scores = scores.assign(match=["photo"] + ["video"] * (len(scores) - 1))
    references = pd.DataFrame({"clip_id": ["photo", "video"], "split": ["image", "member"]})
    rules = {"content": VerdictRule("gsscd"), "motion": VerdictRule("ofs_k")}, IntervalRule()
    row = memorization_rows("m", "c", clips, scores, references, *rules)[0]
    assert (row["content_share"], row["content_share_images"]) == (pytest.approx(1 / 3), pytest.approx(1 / 3))
    row = memorization_rows("m", "c", clips, scores.assign(match="video"), references, *rules)[0]
    assert (row["content_share"], row["content_share_images"]) == (pytest.approx(1 / 3), 0)


@pytest.mark.parametrize("samples", ["any", "every"])
def test_a_prompt_whose_only_sample_failed_is_in_the_denominator_and_told_apart(samples):
    """Two prompts of one sample each, one memorised, one blacked out: half, and one of the two is known to have failed."""
    rows = [("a", "one", "ok", ""), ("b", "two", "failed", "blacked out by the safety checker")]
    about = {"set": "generated-m", "split": "", "target": ""}
    made = [
        clip_row({}, clip_id=clip, status=status, reason=why) | about | {"prompt_id": prompt}
        for clip, prompt, status, why in rows
    ]
    scores = pd.DataFrame({"clip_id": ["a"], "match": ["x"], "value": [0.9], "verdict": [True], "natural": [""]})
    scores = pd.concat([scores.assign(metric=name) for name in METRICS])
    rules = {"content": VerdictRule("gsscd", samples), "motion": VerdictRule("ofs_k", samples)}, IntervalRule()
    references = pd.DataFrame({"clip_id": ["x"], "split": ["member"]})
    row = memorization_rows("m", "c", pd.DataFrame(made), scores, references, *rules)[0]
    assert (row["n_prompts"], row["n_ok"], row["n_failed"]) == (2, 1, 1)
    assert (row["content_share"], row["motion_share"]) == (0.5, 0.5)
    page = (ROOT / "docs/reference/models.md").read_text()
    assert "`n_failed`" in page
    assert "never counted as not memorised" not in page


def test_false_alarms_of_a_search_count_clips_not_pairs():
    """Of four unrelated clips one resembles one other: one pair of six fires, but two clips of four."""
    from vidmem._audit.calibrate.validation import FILTERS
    from vidmem._report.exhibits.validation import filter_table

    pairs = [(a, b) for place, a in enumerate("abcd") for b in "abcd"[place + 1 :]]
    rows = [("unrelated-moving", a, b, 0.9 if (a, b) == ("b", "d") else 0.1) for a, b in pairs]
    rows += [("motion-twin", "a", "t", 0.9), ("camera", "x", "y", 0.9), ("motion-twin", "a", "short", np.nan)]
    table = pd.DataFrame(rows, columns=["control", "first", "second", "value"])
    table = pd.concat([table.assign(filter=stage, metric="ofs_k", variant="v", corpus="c") for stage in FILTERS])
    found = filter_table(table, "ofs_k", 0.5, "v", IntervalRule())
    found = found[found["filter"] == "none"].set_index("pairs")
    assert found.loc["unrelated", ["n", "fires"]].tolist() == [6, pytest.approx(1 / 6)]
    assert found.loc["unrelated, any of the corpus", ["n", "fires"]].tolist() == [4, 0.5]
    assert found.loc["motion copies", "n"] == 1


HOSTILE = 'a|b & 50% "x"_<i>\n$1'


def test_tables_escape_hostile_text(tmp_path):
    table = pd.DataFrame({"caption": [HOSTILE], "share": [1 / 3], "empty": [np.nan]})
    assert "a\\|b" in to_markdown(table)
    assert "<i>" not in to_markdown(table)
    assert r"50\% " in to_latex(table)
    assert "n/a" in to_latex(table)
    save_exhibit(tmp_path / "t.csv", table)
    assert next(csv.DictReader(io.StringIO((tmp_path / "t.csv").read_text())))["caption"] == HOSTILE
    assert {path.suffix for path in tmp_path.iterdir()} == {".csv", ".md", ".tex"}


def test_a_picture_tells_prompt_and_caption_apart():
    """A match may be of another training clip than the one that was asked for."""
    assert pair_words({"caption": "a red ball", "prompt": "a red ball"}, 60) == ["a red ball"]
    assert pair_words({"caption": "a red ball", "prompt": ""}, 60) == ["match: a red ball"]
    told = pair_words({"caption": "a red ball", "prompt": "two cats on a wall"}, 80)
    assert told == ["prompt: two cats on a wall", "match: a red ball"]


def test_a_gallery_says_of_each_pair_whether_it_reaches_the_threshold(stream):
    frames = stream.integers(0, 255, (4, 16, 16, 3), dtype=np.uint8)
    row = {"training": frames, "generated": frames, "training_frame": 0, "generated_frame": 0, "threshold": 0.5, "copies": 1,
           "metric": "GSSCD", "caption": "a", "prompt": "a", "label": "model"}  # fmt: skip
    lines = [gallery([row | {"score": score}]).texts[0].get_text() for score in (0.5, 0.49)]
    assert lines == ["GSSCD 0.500 ≥ 0.5, 1x in training", "GSSCD 0.49 < 0.5, 1x in training"]


def test_figures_come_out_byte_identical(tmp_path, stream):
    frames = stream.integers(0, 255, (8, 32, 32, 3), dtype=np.uint8)
    row = {
        "training": frames,
        "generated": frames[::-1],
        "training_frame": 3,
        "generated_frame": 4,
        "score": 0.7,
        "threshold": 0.5,
        "metric": "GSSCD",
    }
    row |= {"copies": 4, "caption": HOSTILE * 5, "prompt": HOSTILE, "label": "model"}
    distribution = pd.DataFrame({"metric": "GSSCD", "group": ["a", "b"] * 20, "value": stream.random(40)})
    share = {"content_share": 0.5, "low": 0.2, "high": 0.8, "mean_own_gsscd": 0.4}
    copies = pd.DataFrame([{"model": "m", "data": "video", "copies": c, "n": 5, **share} for c in (0, 1, 64)])
    for name in ("first", "second"):
        save_figure(gallery([row]), tmp_path / f"{name}-gallery.png")
        save_figure(gallery([]), tmp_path / f"{name}-nothing.png")
        save_figure(score_distributions(distribution, {"GSSCD": [0.5]}), tmp_path / f"{name}-scores.png")
        save_figure(copies_figure(copies), tmp_path / f"{name}-copies.png")
    made = sorted(path.name.removeprefix("first-") for path in tmp_path.glob("first-*"))
    assert len(made) == 12
    for name in made:
        assert (tmp_path / f"first-{name}").read_bytes() == (tmp_path / f"second-{name}").read_bytes(), name


def test_hostile_captions_in_figures_are_plain():
    text = plain_text("\x1b[31m$\\alpha$ <b>", 60)
    assert "\x1b" not in text
    assert r"\$" in text
    assert len(plain_text("word " * 100, 20, 2).splitlines()) == 2


def test_strip_shows_the_marked_frame():
    frames = np.arange(8, dtype=np.uint8)[:, None, None, None].repeat(16, 1).repeat(16, 2).repeat(3, 3)
    shown = strip(frames, 4, marked=3)
    assert shown.shape == (16, 64, 3)
    assert 3 in shown[8, ::16, 0].tolist() or 3 in shown[8, 8::16, 0].tolist()
    assert strip(frames[:1], 3).shape == (16, 48, 3)


def test_clips_play_everywhere_and_repeat_byte_for_byte(tmp_path, stream):
    frames = stream.integers(0, 255, (5, 32, 32, 3), dtype=np.uint8)
    both = side_by_side(frames, frames[:3], 0, 0, 1)
    assert both.shape == (5, 32, 64, 3)
    assert (both[0, 0] == MARK).all()
    assert np.array_equal(both[4], np.concatenate([frames[4], frames[2]], axis=1))
    for name in ("a.mp4", "b.mp4"):
        save_mp4(tmp_path / name, both, 5, loops=2)
    assert (tmp_path / "a.mp4").read_bytes() == (tmp_path / "b.mp4").read_bytes()
    import av

    with av.open(str(tmp_path / "a.mp4")) as container:
        stream_ = container.streams.video[0]
        assert (stream_.codec_context.name, stream_.codec_context.pix_fmt) == ("h264", "yuv420p")
    played = read_video(tmp_path / "a.mp4", 100, 5.0).frames
    assert len(played) == 10
    assert np.array_equal(played[:5], played[5:])


def test_an_svg_has_the_pixels_that_matplotlib_would_embed(tmp_path, stream):
    def embedded(name):
        found = re.findall(r'base64,([^"]*)', html.unescape((tmp_path / name).read_text()))
        return [np.asarray(Image.open(io.BytesIO(base64.b64decode(text))).convert("RGB")) for text in found]

    figure = panel_figure([Panel(["a"], picture) for picture in stream.integers(0, 255, (3, 20, 30, 3), np.uint8)], 2, 2.0)
    figure.savefig(tmp_path / "plain.svg")
    save_figure(figure, tmp_path / "quick.png")
    assert np.shape(embedded("quick.svg")) == (3, 20, 30, 3)
    assert np.array_equal(embedded("quick.svg"), embedded("plain.svg"))


def test_clips_play_in_step_and_matching_frames_are_marked(stream):
    training, generated = (stream.integers(0, 200, (length, 32, 32, 3)).astype(np.uint8) for length in (8, 6))
    both = side_by_side(training, generated, 5, 2, 1)
    assert both.shape == (9, 32, 64, 3)
    assert np.array_equal(both[5, 1:-1, 1:32], training[5, 1:-1, 1:])
    assert np.array_equal(both[5, 1:-1, 32:-1], generated[2, 1:-1, :-1])
    assert (both[5, 0] == MARK).all()
    assert np.array_equal(both[4, :, :32], training[4])
    assert np.array_equal(both[0, :, 32:], generated[0])
    assert np.array_equal(both[-1, :, :32], training[-1])


def verdict_from(table, scores, clips, corpora, config, not_done):
    """The verdict on samples that have only scores. Each model has the corpus of its name, and corpus a has a baseline."""
    models = {}
    for name, scored, made, corpus in zip(config["models"], scores, clips, corpora, strict=True):
        real = held_out(4, flagged=1) + held_out(3, kind="motion", flagged=1) if name == "a" else []
        results = ModelResults(
            name=name,
            config=config,
            clips=made,
            training=corpus,
            counts=CorpusCounts(ClipShards.of(corpus)),
            findings=findings_from(pairs_of_scores(scored, "content")),
            real_findings=findings_from(real),
            is_verified=False,
            scores=scored,
            shares=table,
        )
        models[name] = model_verdict(results, None)
    return with_provenance(models, config, scores, CorpusDigests(corpora).sha256, pd.DataFrame(not_done))


def test_verdict_quotes_the_caption_of_the_corpus_that_was_searched():
    corpora, clips, scores = [], [], []
    for name in ("a", "b"):
        about = {"clip_id": "same", "set": f"corpus-{name}", "split": "member", "copies": 1, "pixels": name}
        row = clip_row({}, caption=f"caption of {name}", **about)
        generated = clip_row({}, clip_id="p-s0", set=f"generated-{name}", caption="a prompt", prompt_id="p")
        match = {"clip_id": "p-s0", "metric": "gsscd", "value": 0.7, "match": "same", "query_frame": 0, "reference_frame": 0,
                 "natural": ""}  # fmt: skip
        corpora.append(clip_table([row]))
        clips.append(clip_table([generated]))
        scores.append(pd.DataFrame([match | {"verdict": True, "preset": f"preset of {name}", "search": "exact", "view": ""}]))
    share = {f"{kind}_{part}": 0.5 for kind in ("content", "motion") for part in ("share", "low", "high")}
    share |= {"content_scored": 1, "motion_scored": 0}
    rows = [{"model": m, "corpus": m, "kind": "all", "n_prompts": 1, "n_ok": 1, "n_failed": 0, **share} for m in "ab"]
    held = {"model": HELD_OUT, "kind": "heldout", "n_ok": 1, "n_failed": 0}
    floor = dict.fromkeys(share, 0.25) | {"content_scored": 4, "motion_scored": 3}
    rows += [
        held | {"corpus": "a", "n_prompts": 4} | floor,
        held | {"corpus": "b", "n_prompts": 0} | dict.fromkeys(share, np.nan),
    ]
    table = pd.DataFrame(rows)
    config = {"run": "r", "seed": 0, "interval": {"level": 0.95}, "answer": {"margin": 0.1, "missing": 0.1}}
    config |= {"content": {"metric": "gsscd", "samples": "any"}, "motion": {"metric": "ofs_k", "samples": "every"}}
    config["models"] = {name: {"corpus": name, "path": "x", "kind": "video", "label": f"Model {name}"} for name in "ab"}
    left_out = [{"model": "a", "what": "inversion", "status": "not_defined", "reason": "generated elsewhere, n/a"}]
    verdict = verdict_from(table, scores, clips, corpora, config, left_out)
    assert verdict["not_done"] == left_out
    assert verdict["models"]["a"]["content"]["held_out"] == {"n": 4, "n_scored": 4, "share": 0.25, "low": 0.25, "high": 0.25}
    assert (verdict["models"]["a"]["motion"]["n_scored"], verdict["models"]["a"]["motion"]["held_out"]["n_scored"]) == (0, 3)
    assert verdict["models"]["b"]["motion"]["held_out"] is None
    assert [verdict["models"][name]["content"]["answer"] for name in "ab"] == ["inconclusive"] * 2
    assert [verdict["models"][name]["content"]["rule"] for name in "ab"] == ["no_bound", "no_baseline"]
    assert verdict["models"]["a"]["content"]["difference"]["low"] == 0.25  # both intervals are points here
    assert verdict["models"]["b"]["content"]["difference"] is None
    assert [verdict["models"][name]["content"]["tries"] for name in "ab"] == [1, 1]
    assert verdict["compared"] == []  # two corpora
    assert verdict["summary"][1].split()[:3] == ["Model", "a", "inconclusive"], verdict["summary"]
    assert verdict["models"]["a"]["training"] == {"n_clips": 1, "n_compared": 1, "absent": {}}
    quoted = [verdict["models"][name]["content"]["worst"][0]["caption"] for name in "ab"]
    assert quoted == ["caption of a", "caption of b"]
    assert verdict["provenance"]["computed_by"] == ["preset of a", "preset of b"]
    corpora[1] = corpora[1].assign(pixels="other")
    changed = verdict_from(table, scores, clips, corpora, config, left_out)
    assert changed["provenance"]["corpus_sha256"] != verdict["provenance"]["corpus_sha256"]


def test_what_is_left_out_is_a_table_and_no_zero():
    reason = why_not_defined({"kind": "files"})
    assert reason == NOT_DONE["detection"]
    columns = ["model", "detector", "status", "reason", "n_negative"]
    rows = [["closed", "all", "not_defined", reason, ""], ["open", "content", "ok", "", "100"]]
    rows += [["open", "motion", "not_defined", "few", "100"]]
    detection = {
        "content detection": pd.DataFrame(rows, columns=columns),
        "motion detection": pd.DataFrame(rows[1:], columns=columns),
    }
    table = not_done_table({"closed": {"kind": "files"}, "open": {"kind": "diffusers"}}, detection)
    assert list(table["what"]) == ["content detection", "inversion", "mitigation"]
    assert set(table["model"]) == {"closed"}
    assert table["reason"].str.startswith("generated elsewhere: ").all()
    assert len(not_done_table({"open": {"kind": "diffusers"}}, detection)) == 0
    none = [["open", "content", "not_defined", "in any words", 0, 3], ["open", "motion", "not_defined", "few", 0, 0]]
    detection["motion detection"] = pd.DataFrame(none, columns=[*columns, "n_positive"])
    (row,) = not_done_table({"open": {"kind": "diffusers"}}, detection).to_dict("records")
    assert (row["what"], row["status"]) == ("motion detection", "not_defined")
    assert row["reason"].startswith("few; in any words (detection.negatives")
    detection["motion detection"]["n_positive"] = 0
    assert not_done_table({"open": {"kind": "diffusers"}}, detection)["reason"].tolist() == ["few; in any words"]


def test_too_few_harmless_prompts_for_a_guard_are_told_where_it_is_made():
    table = pd.DataFrame({"model": "open", "detector": "content", "status": "ok", "reason": "", "n_negative": ["50", ""]})
    (row,) = not_done_table({"open": {"kind": "diffusers"}}, {"content detection": table}).to_dict("records")
    assert row["what"] == "guard"
    assert (
        row["reason"] == "50 non-memorized prompts allow false-positive rates from 2.0%; 100 are needed (detection.negatives)"
    )


def test_empty_figures_say_why():
    drawn = ((detection_roc([]), "No case has prompts of both classes"), (magnitude_steps(pd.DataFrame()), "No guidance was"))
    for figure, words in drawn:
        (text,) = (found.get_text() for found in figure.texts)
        assert words in text


def test_what_supplied_samples_lack_is_known_without_the_detectors(tmp_path):
    models = {"one": {"kind": "files"}, "other": {"kind": "files"}}
    judged = judged_tables(Results(tmp_path, [], {"models": models}), {})["not_done"]
    pd.testing.assert_frame_equal(not_done_for_files(models | {"open": {"kind": "diffusers"}}), judged)
