"""Step 4: search and verify real videos as if they were samples. Their scores give the thresholds and the baseline.

*Negatives* are real videos that should not match: held-out videos, and training videos among the other sources.
*Controls* are edited copies of training videos, which should match. A video's *level* is its score against some unrelated
real videos, the *background*. It is used to normalize scores; see background_level.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import cache, partial
from typing import NamedTuple

import pandas as pd

from ..._base.clip_table import REFERENCE_SPLITS, usable
from ..._base.logs import LOGGER
from ..._base.machine.threads import in_order
from ..._base.store import stacked
from ..._metrics.registry import GSSCD, metric_of
from ..._video_paper.method.content import gsscd
from ...errors import ClipError
from ..calibrate import calibration, nearest_references
from ..calibrate.calibration import background_level, calibration_scores
from ..calibrate.control_sets import apart
from ..calibrate.margins import same_recordings, with_takes_marked
from ..calibrate.nearest_references import References
from ..calibrate.negatives import MATCHES_PER_EXCERPT, excerpt_of, items_of, narrowed
from ..calibrate.scenes import DUPLICATE_SCORE
from ..calibrate.threshold_choice import choose_thresholds
from ..extract.clip_features import ClipFeatures
from ..extract.indexing import Features
from ..search.content_search import exact_matches
from ..search.full_content import best_at_full_size
from ..search.places import Seed
from ..search.references import OpenReferences
from ..sources.table import Sources, Versions
from ..verify.candidates import GROUP_SEARCH_DEPTH, keyframes_of, look_up
from ..verify.grades import HELD_OUT, LEFT_OUT
from .controls import search_controls
from .real_motion import matches_by, motion_thresholds, search_real_motion
from .records import Baseline, Corpus, Matches, Negatives, Queries, Settings
from .search import search, videos_of
from .verify import verify


class _MetricMatches(NamedTuple):
    """What one metric has found for the negatives and the controls, as score_table takes it."""

    of_negatives: pd.DataFrame
    of_controls: pd.DataFrame
    levels: pd.Series
    preset: str


def calibrate(
    corpus: Corpus, negatives: Negatives, controls: Queries, settings: Settings, of_controls: pd.DataFrame | None = None
) -> Baseline:
    """Score the negatives and the controls, which are edited copies of training videos, and choose the thresholds.

    Args:
        of_controls: what search_controls gives, if other jobs have done that.
    """
    rate = settings.calibration.false_positive_rate
    for kind, features in controls.features.items():
        corpus.references[kind].check_preset(features)
    if settings.whole:
        if negatives.motion is None:
            negatives = replace(negatives, motion=search_real_motion(corpus, negatives.excerpts, settings))
        if of_controls is None:
            of_controls = search_controls(corpus, controls, settings)
        scores = _score_whole_videos(corpus, negatives, controls, of_controls, settings)
    else:
        scores = _score_windows(corpus, negatives, controls, settings)
    recordings = same_recordings(
        scores, corpus.references["content"], corpus.sources, negatives.excerpts, negatives.verification
    )
    mark = partial(with_takes_marked, sources=corpus.sources, recordings=recordings)
    scores = mark(scores)
    thresholds = choose_thresholds(scores, rate, corpus.references["content"].scale)
    if settings.whole:
        thresholds |= motion_thresholds(corpus, negatives.motion, negatives.verification, mark, settings)
    for metric, choice in thresholds.items():
        LOGGER.info("%s: %s negatives of %s, threshold %s", metric, choice["n_negative"], choice["needs"], choice["threshold"])
    return Baseline(scores, thresholds)


def search_negatives(corpus: Corpus, excerpts: pd.DataFrame, settings: Settings, part: tuple[int, int] = (0, 1)) -> Matches:
    """Search excerpts by content outside their own sources, from their stored features, and verify their matches.

    The matches of whole videos have the further column `level`; see background_level.

    Args:
        part: (i, n) to search only every n-th excerpt, from the i-th on. So n jobs can share the work.
    """
    number, n_parts = part
    of_part = excerpts.iloc[number::n_parts]
    found = []
    for names, references in corpus.sources.searches(list(of_part["clip_id"]), corpus.references["content"]):
        others = replace(corpus, references={**corpus.references, "content": references})
        group = of_part[of_part["clip_id"].isin(names)]
        if settings.whole:
            matches = _search_excerpts(others, group, _background(excerpts), settings)
        else:
            matches = _search_windows(others, group)
        found.append(verify(matches, settings))
    roles = {name: role for matches in found for name, role in matches.queries.roles.items()}
    content = stacked([matches.table("content") for matches in found])
    verification = stacked([matches.table("verification") for matches in found])
    return Matches(Queries({}, roles=roles), corpus, content=content, verification=verification)


def _roles_of(excerpts: pd.DataFrame) -> dict[str, str]:
    """Clip id -> LEFT_OUT for a training video, and HELD_OUT for any other, including those of the background."""
    return {name: LEFT_OUT if kind == LEFT_OUT else HELD_OUT for name, kind in zip(excerpts["clip_id"], excerpts["kind"])}


def _search_windows(corpus: Corpus, excerpts: pd.DataFrame) -> Matches:
    """Search real windows by their stored descriptors."""
    references = corpus.references["content"]
    roles = _roles_of(excerpts)
    stored = references.features_of(roles.keys())
    keyframes = {name: keyframes_of(stored, name) for name in sorted(stored.spans)}
    pairs = look_up(keyframes, references, GROUP_SEARCH_DEPTH)
    return Matches(Queries({"content": stored}, corpus.footage, roles), corpus, content=pairs)


def _search_excerpts(corpus: Corpus, excerpts: pd.DataFrame, background: list[str], settings: Settings) -> Matches:
    """Cut excerpts from whole real videos, search them, and add their levels."""
    roles = _roles_of(excerpts)
    videos = videos_of(corpus, set(roles), settings)

    def excerpt(place: tuple[str, int, int]) -> Features | None:
        name, first, count = place
        try:
            return excerpt_of(videos[name], int(first), count, settings.describe)
        except ClipError as error:
            LOGGER.warning("%s is no negative: %s", name, error.reason)
            return None

    found = in_order(excerpt, zip(excerpts["clip_id"], excerpts["first"], excerpts["count"]), settings.threads)
    cut = {name: video for name, video in zip(excerpts["clip_id"], found, strict=True) if video}
    queries = Queries.of(cut, settings, roles)
    matches = search(queries, corpus, settings.with_top_k(MATCHES_PER_EXCERPT))
    for network in filter(None, (settings.describe, settings.describe_fully)):
        network.unload()
    levels = _content_levels(queries.features["content"], corpus, background, settings)
    content = matches.table("content")
    return replace(matches, content=content.assign(level=content["query"].map(levels).astype(float)))


def held_out_matches(negatives: Matches, settings: Settings) -> pd.DataFrame:
    """The content matches of the held-out videos among the negatives of whole videos, as a search of samples gives them."""
    content = negatives.table("content")
    is_held_out = content["query"].map(dict(negatives.queries.roles)) == HELD_OUT
    return content[is_held_out & (content["rank"] <= settings.search.top_k)].drop(columns="level")


def _references_of(corpus: Corpus) -> References:
    stored = corpus.references
    return References(stored["content"], stored["motion"], stored.get("regions"), corpus.regions_with_regions)


def _score_windows(corpus: Corpus, negatives: Negatives, controls: Queries, settings: Settings) -> pd.DataFrame:
    """Scores of the negatives and of the controls by every metric, for a corpus of windows; see calibration_scores."""
    assert corpus.comparison is not None
    features = controls.features
    return calibration_scores(
        clips=corpus.clips("clip_id", "set", "source", "split", "status"),
        corpus=_references_of(corpus),
        controls=nearest_references.Footage(features["content"], features["motion"], features.get("regions")),
        calibration=settings.calibration._asdict(),
        block=settings.search.block,
        comparison=corpus.comparison,
        seed=settings.seed,
        findings=negatives.verification,
        sources=corpus.sources,
    )


def _score_whole_videos(
    corpus: Corpus, negatives: Negatives, controls: Queries, of_controls: pd.DataFrame, settings: Settings
) -> pd.DataFrame:
    """The table of _score_windows for a corpus of whole videos.

    Windows tell scenes apart by VSSCD, which needs frames at equal times. Keyframes are not, so whole videos go by GSSCD.
    The table has two more columns. `video` says which video of a negative gave its score, and _dense_scores gives `dense`.
    """
    excerpts = negatives.excerpts
    assert excerpts is not None
    assert negatives.content is not None
    assert corpus.comparison is not None
    origins, copies = apart(controls.features["content"])
    plan = usable(copies.clips)
    real = _references_of(corpus).features_of({*excerpts["clip_id"], *origins.spans})

    control_flows = controls.features["motion"].only(sorted(plan["clip_id"]))
    by_motion = _by_motion(corpus, negatives, real.flows, control_flows, of_controls, settings)

    control_matches = of_controls[of_controls["metric"] == GSSCD]
    control_levels = _content_levels(copies, corpus, _background(excerpts), settings)
    negative_levels = negatives.content.groupby("query")["level"].first().dropna()
    levels = pd.concat([negative_levels, control_levels])
    preset = settings.describe_fully.computed_by if settings.describe_fully else copies.provenance
    by_content = {GSSCD: _MetricMatches(negatives.content, control_matches, levels, preset)}

    training = usable(real.descriptors.clips, REFERENCE_SPLITS)["clip_id"]
    copied = [name for name in training if name in origins.spans]
    duplicate = settings.describe.scale.setting(settings.calibration.duplicate, DUPLICATE_SCORE)
    table = calibration.score_table(
        searched=by_content | by_motion,
        excerpts=excerpts,
        scenes=items_of(excerpts, negatives.verification),
        plan=plan,
        targets=_correct_matches(copied, corpus.sources, plan, control_matches, duplicate),
        findings=negatives.verification,
        beta=settings.calibration.beta,
    )
    datasets = real.descriptors.clips.set_index("clip_id")["source"]
    table = table.assign(source=table["target"].map(datasets), cluster=table["target"].map(corpus.sources.of))
    return table[[*calibration.COLUMNS, "video"]].assign(dense=_dense_scores(table, controls, settings))


def _by_motion(
    corpus: Corpus,
    negatives: Negatives,
    real_flows: ClipFeatures,
    control_flows: ClipFeatures,
    control_matches: pd.DataFrame,
    settings: Settings,
) -> dict[str, _MetricMatches]:
    """Motion metric -> what it finds for the excerpts and the controls. `real_flows` has the whole videos of the excerpts."""
    comparison = corpus.comparison
    assert comparison is not None
    training = corpus.references["motion"]
    excerpts = negatives.excerpts
    assert excerpts is not None
    excerpt_flows = narrowed(real_flows, excerpts)
    control_ids = sorted(control_flows.clips["clip_id"])
    top = settings.calibration.top
    background = _background(excerpts)
    found = {}
    for metric in comparison.metrics:
        nearest = partial(nearest_references.nearest_motion, metric, comparison=comparison, top=MATCHES_PER_EXCERPT)
        of_negatives = matches_by(metric, negatives.motion, is_fixed=False)
        of_controls = control_matches[control_matches["metric"] == metric.name]
        levels = pd.Series(dtype=float)
        if background:
            among = OpenReferences(real_flows, background)
            negative_levels = background_level(nearest(excerpt_flows, list(excerpts["clip_id"]), among), top)
            levels = pd.concat([negative_levels, background_level(nearest(control_flows, control_ids, among), top)])
        found[metric.name] = _MetricMatches(of_negatives, of_controls, levels, comparison.preset(metric, training.provenance))
    return found


def _correct_matches(
    origins: Sequence[str], sources: Sources, plan: pd.DataFrame, control_matches: pd.DataFrame, duplicate_score: float
) -> dict[str, set[str]]:
    """Training video -> the videos that count as a correct match for the controls that were made from it.

    The video and its known versions count. If a control reaches `duplicate_score` with it, so do all that reach this score.
    """
    close = control_matches[control_matches["score"] >= duplicate_score].groupby("query")["reference"].agg(set)
    correct = {origin: sources.versions.get(origin, Versions((origin,))).members for origin in origins}
    for control, origin in zip(plan["clip_id"], plan["picture"]):
        if origin in correct and origin in close.get(control, ()):
            correct[origin] |= close[control]
    return correct


def _dense_scores(table: pd.DataFrame, controls: Queries, settings: Settings) -> pd.Series:
    """The GSSCD of each control with its origin over all frames, and not only keyframes, by the index of a table of scores."""
    descriptors = controls.features["content"]

    @cache
    def score(control: str, origin: str) -> float:
        best = Seed(*gsscd(descriptors.of(control), descriptors.of(origin)))
        if settings.describe_fully:
            videos = controls.footage([control, origin])
            best = best_at_full_size([best], videos[control], videos[origin], settings.describe_fully)
        return best.score

    positives = table[(table["kind"] == "positive") & (table["metric"] == GSSCD)]
    return pd.Series(list(map(score, positives["clip_id"], positives["target"])), positives.index, float)


def _background(excerpts: pd.DataFrame) -> list[str]:
    return list(excerpts.loc[excerpts["kind"] == "background", "clip_id"])


def _content_levels(queries: ClipFeatures, corpus: Corpus, background: list[str], settings: Settings) -> pd.Series:
    """Query -> its level by GSSCD against the videos of the background."""
    top = settings.calibration.top
    references = OpenReferences(corpus.references["content"].features_of(set(background)), background)
    matches = exact_matches(metric_of(GSSCD), queries, sorted(queries.spans), references, top, settings.search.block, preset="")
    return background_level(matches, top)
