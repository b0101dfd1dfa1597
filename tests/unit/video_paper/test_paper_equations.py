"""The public metrics, and the search with the paper's preset, against Equations 1 to 5."""

from dataclasses import replace

import numpy as np
import pandas as pd
import pytest

import paper_equations as paper
from vidmem import metrics
from vidmem._audit.calibrate import validation
from vidmem._audit.extract.clip_features import ClipFeatures
from vidmem._audit.search import motion_matches
from vidmem._audit.search.exact_motion import clip_scores
from vidmem._audit.search.motion_matches import block_of
from vidmem._audit.search.scores import own_scores, window_reasons
from vidmem._metrics.motion_comparison import MotionComparison
from vidmem._metrics.registry import metric_of
from vidmem._report.clip_rows import without_motion
from vidmem._video_paper.exhibits.protocol import RULE, THRESHOLDS, pair_motion
from vidmem._video_paper.method.flow_measures import flow_features
from vidmem._video_paper.method.natural_motion import PAPER_FILTER, NaturalMotionFilter
from vidmem.errors import VidmemError


def descriptors(stream, count):
    vectors = stream.normal(size=(count, 16))
    return vectors / np.linalg.norm(vectors, axis=1, keepdims=True)


def flows(stream, kinds):
    """A field for each letter: moving, static, a pan, or a pan behind a few long vectors."""
    fields = stream.normal(size=(len(kinds), 2, 12, 12))
    for field, kind in zip(fields, kinds):
        if kind == "s":
            field *= 1e-3
        if kind in "pl":
            field[:] = 0.01 * field + np.array([1, 0])[:, None, None]
        if kind == "l":
            field[:, 0] = 100 * stream.normal(size=(2, 12))
    return fields


def stored(**clips):
    rows = pd.concat([pd.DataFrame(vars(flow_features(own))) for own in clips.values()], ignore_index=True)
    spans = {name: (place, 0, len(own)) for place, (name, own) in enumerate(clips.items())}
    return ClipFeatures(pd.DataFrame(), spans, list(clips.values()), rows, "dis")


def test_equation_1(stream):
    pair = descriptors(stream, 5), descriptors(stream, 5)
    assert metrics.vsscd(*pair) == pytest.approx(paper.vsscd(*pair))


@pytest.mark.parametrize("frames", [1, 7])
def test_equation_2(stream, frames):
    pair = descriptors(stream, 5), descriptors(stream, frames)
    assert metrics.gsscd(*pair).score == pytest.approx(paper.gsscd(*pair))


def test_equation_3(stream):
    fields = flows(stream, "ml")
    fields[0, :, 5:] = 0
    one, other = metrics.normalise_flows(fields, "all_pixels")
    assert one @ other == pytest.approx(paper.flow_similarity(*fields), abs=1e-6)


@pytest.mark.parametrize("k", [1, 2, 3, 4])
def test_equation_4(stream, k):
    pair = flows(stream, "mmpmm"), flows(stream, "mpmmmsm")
    assert metrics.ofs_k(*pair, k, "all_pixels").score == pytest.approx(paper.ofs(*pair, k), abs=1e-6)


def test_equation_5(stream):
    fields = flows(stream, "msplm")
    fields[4] = 0
    assert metrics.angle_entropy(fields) == pytest.approx([paper.entropy(field) for field in fields])
    assert metrics.natural_motion(fields).tolist() == paper.dropped(fields) == [False, True, True, True, True]


@pytest.mark.parametrize("seed", range(12))
def test_filtered_scores_are_those_of_the_text(seed):
    stream = np.random.default_rng(seed)
    k = 1 + seed % 4
    sample, video = (flows(stream, stream.choice(list("mmmmmmspl"), count)) for count in (7, 12))
    expected = paper.ofs(sample, video, k, paper.dropped(sample), paper.dropped(video))
    natural = metrics.natural_motion(sample), metrics.natural_motion(video)
    assert metrics.ofs_k(sample, video, k, "all_pixels", natural=natural).score == pytest.approx(expected, abs=1e-6)
    (found,) = pair_motion([("sample", "video")], [stored(sample=sample, video=video)], k)
    assert found[:2] == pytest.approx((expected or 0, paper.ofs(sample, video, k)), abs=1e-6)


def repeating(fields, times):
    """The flows of a video whose frames are each read so many times."""
    read = np.zeros((len(fields) * times, *fields.shape[1:]))
    read[times - 1 :: times] = fields
    return read


@pytest.mark.parametrize("times", [(2, 1), (1, 3), (2, 2), (4, 3)])
@pytest.mark.parametrize("k", [2, 3, 4])
def test_a_video_that_is_read_above_its_frame_rate_keeps_its_score(stream, times, k):
    video = flows(stream, "mpmmmmmsm")
    sample = np.concatenate([flows(stream, "m"), video[3:7] + 0.3 * flows(stream, "mmmm")])
    (native,) = pair_motion([("sample", "video")], [stored(sample=sample, video=video)], k)
    features = stored(sample=repeating(sample, times[0]), video=repeating(video, times[1]))
    (found,) = pair_motion([("sample", "video")], [features], k)
    assert found.ofs == pytest.approx(paper.ofs(sample, video, k, paper.dropped(sample), paper.dropped(video)), abs=1e-6)
    assert np.array_equal(features.of("sample")[found.query_flow], sample[native.query_flow])
    assert np.array_equal(features.of("video")[found.reference_flow], video[native.reference_flow])

    rule = replace(RULE, k=k)
    queries, both = block_of(features, ["sample"], rule, query=True), block_of(features, ["video", "sample"], rule)
    assert clip_scores(queries, both, rule, ["either"])[0][0] == pytest.approx([found.ofs, 1], abs=1e-6)


def test_own_scores_and_controlled_pairs_skip_repeats_too(stream):
    video = flows(stream, "pmmm")
    features = stored(sample=repeating(video[1:], 2), video=video)
    features.clips = pd.DataFrame({"clip_id": ["sample", "video"], "target": ["video", ""]})
    features.clips = features.clips.assign(set="corpus-a", split="member", status="ok", prompt_id="a")
    content = replace(features, arrays=[descriptors(stream, 6)] * 2)
    comparison = MotionComparison(RULE, (metric_of("ofs_k"),), None)
    own = own_scores(features.clips, (content, features), (content, features), comparison, {}).set_index("metric")
    assert own.loc["ofs_k_own", ["value", "query_frame", "reference_frame"]].tolist() == pytest.approx([1, 1, 1], abs=1e-5)
    pairs = pd.DataFrame([dict.fromkeys(validation.COLUMNS, "") | {"first": "sample", "second": "video"}])
    values = validation.motion_values(pairs, [features], comparison).query("variant == 'all_pixels max'")
    assert values["value"].tolist() == pytest.approx([1] * len(validation.FILTERS), abs=1e-5)


def test_a_window_with_repeats_is_found_across_the_pieces_of_a_long_video(stream, monkeypatch):
    monkeypatch.setattr(motion_matches, "_PIECE", 16)
    video = flows(stream, "m" * 12)
    features = stored(sample=video[3:6], video=repeating(video, 4))
    queries = block_of(features, ["sample"], RULE, query=True)
    (found,) = motion_matches.scan_shard(queries, features, ["video"], RULE, ["either"], 1)
    assert found.scores[0, 0] == pytest.approx(1, abs=1e-5)


def test_the_report_calls_a_slow_video_moving_and_a_slideshow_static(stream):
    features = stored(slow=repeating(flows(stream, "mmmm"), 8), slides=repeating(flows(stream, "mmmm"), 9))
    clips = pd.DataFrame({"clip_id": ["slow", "slides"], "count": [33, 37]})
    assert list(without_motion(clips, features, RULE)) == ["slides"]


def test_a_pause_still_ends_a_window_and_a_pan_with_repeats_is_a_pan(stream):
    video = flows(stream, "mmm")
    paused = np.concatenate([np.insert(video, 1, 0, axis=0), flows(stream, "m")])
    features = stored(video=video, paused=paused, pan=repeating(flows(stream, "ppp"), 2), frozen=0 * video)
    found, pan, frozen = pair_motion([("paused", "video"), ("pan", "pan"), ("frozen", "video")], [features])
    assert found.ofs == pytest.approx(paper.ofs(paused, video, 3, paper.dropped(paused)), abs=1e-6)
    assert (pan.ofs, pan.is_pan, frozen.ofs) == (0, True, 0)


def test_only_the_papers_filter_drops_a_window_for_one_field(stream):
    features = stored(clip=flows(stream, "smmml"))
    assert window_reasons(features, "clip", RULE).tolist() == ["static", "", "entropy"]
    assert not any(window_reasons(features, "clip", replace(RULE, filter=replace(PAPER_FILTER, per_frame=False))))


def test_a_pan_scores_zero_and_a_short_clip_has_no_score(stream):
    features = stored(pan=flows(stream, "ppp"), still=flows(stream, "sss"), short=flows(stream, "mm"))
    pan, still, short, image = pair_motion([("pan", "pan"), ("still", "still"), ("pan", "short"), ("pan", "image")], [features])
    assert (pan.ofs, pan.is_pan, still.ofs, still.is_pan) == (0, True, 0, False)
    assert np.isnan([short.ofs, image.ofs]).all()


def test_flags_of_another_clip_are_refused(stream):
    with pytest.raises(VidmemError, match="a flag for each flow field"):
        metrics.ofs_k(flows(stream, "mmm"), flows(stream, "mmmm"), natural=(np.zeros(3, bool), np.zeros(3, bool)))


def test_the_preset_has_the_settings_of_the_tables_and_keeps_the_search(schema):
    preset = schema["properties"]["preset"]["presets"]["paper-video"]
    keys = dict(preset["motion"]["filter"])
    assert NaturalMotionFilter(keys.pop("static_area"), **keys) == RULE.filter
    assert (preset["motion"]["k"], preset["motion"]["cosine"]) == (RULE.k, RULE.cosine)
    assert {kind: preset[kind]["threshold"] for kind in THRESHOLDS} == THRESHOLDS
    assert "search" not in preset["motion"]
