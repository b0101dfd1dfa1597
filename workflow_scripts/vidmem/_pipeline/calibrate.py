"""Step 4: search and verify real videos as if they were samples. Their scores give the thresholds and the baseline."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

import numpy as np
import pandas as pd

from .._base.clip_table import REFERENCE_SPLITS, usable
from .._base.logs import LOGGER
from .._base.store import stacked
from .._calibrate import calibration
from .._calibrate.calibration import References, background_level, calibration_scores, choose_thresholds
from .._calibrate.control_plan import STAGED
from .._calibrate.control_sets import apart
from .._calibrate.negatives import MATCHES_PER_EXCERPT, choose_excerpts, excerpt_of, items_of, narrowed
from .._calibrate.ranks import with_crowding
from .._extract.clip_features import ClipFeatures
from .._metrics.content import gsscd
from .._metrics.registry import GSSCD, metric_of
from .._search.content_search import exact_matches
from .._search.references import OpenReferences
from .._verify.candidates import GROUP_SEARCH_DEPTH, keyframes_of, look_up
from .._verify.grades import HELD_OUT, LEFT_OUT
from ..errors import ClipError
from .duplicates import shares_footage
from .real_motion import RealMotion
from .records import Baseline, Corpus, Matches, Negatives, Queries, Settings
from .search import search, videos_of
from .verify import verify

CONTROLS_AT_ONCE = 16
"""Controls whose frames are in memory at once, 3 MB each."""


def calibrate(corpus: Corpus, negatives: Negatives, controls: Queries, settings: Settings) -> Baseline:
    """Score the negatives and the controls, which are edited copies of training videos, and choose the thresholds."""
    rate = settings.calibration.false_positive_rate
    motion = RealMotion(corpus, settings)
    scores = _score_calibration(corpus, negatives, controls, settings, motion)
    scores = with_crowding(scores, corpus.sources, negatives.verification, rate)
    thresholds = choose_thresholds(scores, rate) | motion.thresholds(negatives.verification)
    for metric, choice in thresholds.items():
        LOGGER.info("%s: %s negatives of %s, threshold %s", metric, choice["n_negative"], choice["needs"], choice["threshold"])
    return Baseline(scores, thresholds)


def search_held_out(negatives: Matches, excerpts: pd.DataFrame, settings: Settings) -> Matches:
    """The matches of the held-out videos by content and by motion, as a search of samples gives them."""
    corpus = negatives.corpus
    if not settings.whole:
        return search(Queries({kind: corpus.held_out(kind) for kind in ("content", "motion")}), corpus, settings)
    moving = Queries({"motion": narrowed(corpus.held_out("motion"), excerpts)})
    return replace(search(moving, corpus, settings), content=held_out_matches(negatives, settings))


def excerpts_of(clips: pd.DataFrame, sample_seconds: Sequence[np.ndarray], settings: Settings) -> pd.DataFrame:
    """The negatives of a corpus; see choose_excerpts. A window is its own excerpt, and needs only clip_id and kind."""
    count, seed = settings.calibration.negatives, settings.seed
    if settings.whole:
        return choose_excerpts(clips, sample_seconds, count, settings.calibration.background, seed)
    training = list(usable(clips, REFERENCE_SPLITS)["clip_id"])
    kinds = dict.fromkeys(usable(clips, ["heldout"])["clip_id"], HELD_OUT)
    kinds |= dict.fromkeys(calibration.choose_negatives(training, count, seed), LEFT_OUT)
    return pd.DataFrame({"clip_id": [*kinds], "kind": [*kinds.values()]})


def search_negatives(corpus: Corpus, excerpts: pd.DataFrame, settings: Settings, part: tuple[int, int] = (0, 1)) -> Matches:
    """Search excerpts by content outside their own sources, from their stored features, and verify their matches.

    The matches of whole videos have the further column `level`; see background_level.

    Args:
        part: number of the part of the excerpts that is taken, and number of parts.
    """
    own = excerpts.iloc[part[0] :: part[1]]
    found = []
    for names, references in corpus.sources.searches(list(own["clip_id"]), corpus.references["content"]):
        others = replace(corpus, references={**corpus.references, "content": references})
        found.append(_search_excerpts(others, own[own["clip_id"].isin(names)], excerpts, settings))
    roles = {name: role for matches in found for name, role in matches.queries.roles.items()}
    tables = {name: stacked([matches.table(name) for matches in found]) for name in ("content", "verification")}
    return Matches(Queries({}, roles=roles), corpus, **tables)


def _search_excerpts(corpus: Corpus, own: pd.DataFrame, excerpts: pd.DataFrame, settings: Settings) -> Matches:
    """Search and verify `own`, which are some rows of `excerpts`."""
    references = corpus.references["content"]
    roles = {name: LEFT_OUT if kind == LEFT_OUT else HELD_OUT for name, kind in zip(own["clip_id"], own["kind"])}
    are_duplicates = partial(shares_footage, corpus, settings)
    if not settings.whole:
        stored = references.features_of(roles.keys())
        pairs = look_up({name: keyframes_of(stored, name) for name in sorted(stored.spans)}, references, GROUP_SEARCH_DEPTH)
        return verify(Matches(Queries({"content": stored}, corpus.footage, roles), corpus, pairs), settings, are_duplicates)
    videos, cut = videos_of(corpus, {*roles}, settings), {}
    for name, first, count in zip(own["clip_id"], own["first"], own["count"]):
        try:
            cut[name] = excerpt_of(videos[name], int(first), count, settings.describe)
        except ClipError as error:
            LOGGER.warning("%s is no negative: %s", name, error.reason)
    queries = Queries.of(cut, settings, roles)
    matches = search(queries, corpus, replace(settings, search=settings.search._replace(top_k=MATCHES_PER_EXCERPT)))
    settings.describe.unload()
    content, level = matches.table("content"), _content_level(queries.features["content"], corpus, excerpts, settings)
    matches = replace(matches, content=content.assign(level=content["query"].map(level).astype(float)))
    return verify(matches, settings, are_duplicates)


def held_out_matches(negatives: Matches, settings: Settings) -> pd.DataFrame:
    """The content matches of the held-out videos among the negatives of whole videos, as a search of samples gives them."""
    content = negatives.table("content")
    is_held_out = content["query"].map(dict(negatives.queries.roles)) == HELD_OUT
    return content[is_held_out & (content["rank"] <= settings.search.top_k)].drop(columns="level")


def _score_calibration(
    corpus: Corpus, negatives: Negatives, controls: Queries, settings: Settings, motion: RealMotion
) -> pd.DataFrame:
    """Scores of the negatives and of the controls by every metric; see calibration_scores.

    Windows tell scenes apart by VSSCD, which needs frames at equal times. Keyframes are not, so whole videos go by GSSCD.
    Their further column `dense` has the GSSCD of all frames of a control and its origin, and `video` says which
    video of a negative gave its score.
    """
    comparison, section = corpus.comparison, settings.calibration
    assert comparison is not None
    stored = corpus.references
    references = References(stored["content"], stored["motion"], stored.get("regions"), corpus.regions_with_regions)
    for kind, features in controls.features.items():
        stored[kind].check_preset(features)
    if not settings.whole:
        made = calibration.Footage(controls.features["content"], controls.features["motion"], controls.features.get("regions"))
        how = section._asdict(), settings.search.block, comparison, settings.seed, negatives.verification, corpus.sources
        return calibration_scores(corpus.clips("clip_id", "set", "source", "split", "status"), references, made, *how)
    excerpts, real = negatives.excerpts, negatives.content
    assert excerpts is not None
    assert real is not None
    (origins, copies), background = apart(controls.features["content"]), _background(excerpts)
    plan, known = usable(copies.clips), references.features_of({*excerpts["clip_id"], *origins.spans})
    moving = {}  # first, so that the network for the controls reuses its memory
    asked = (narrowed(known.flows, excerpts), list(excerpts["clip_id"])), (controls.features["motion"], sorted(plan["clip_id"]))
    for metric in comparison.metrics:
        real_motion = motion.matches_of(metric, excerpts)
        copied_motion = calibration.nearest_motion(metric, *asked[1], references.flows, comparison, MATCHES_PER_EXCERPT)
        among = OpenReferences(known.flows, background)
        levels = [calibration.nearest_motion(metric, *queries, among, comparison, MATCHES_PER_EXCERPT) for queries in asked]
        level = pd.concat([background_level(table, section.top) for table in levels])
        moving[metric.name] = real_motion, copied_motion, level, comparison.preset(metric, references.flows.provenance)
    edited = list(copies.clips.loc[~copies.clips["control"].isin(STAGED), "clip_id"])
    batches = (copies.only(edited[first : first + CONTROLS_AT_ONCE]) for first in range(0, len(edited) or 1, CONTROLS_AT_ONCE))
    found = stacked([search(Queries({"content": own}, controls.footage), corpus, settings).table("content") for own in batches])
    # A control is found in every video that shows its scene as well as its own video does.
    close = found[found["score"] >= section.duplicate].groupby("query")["reference"].agg(set)
    targets = {name: {name} for name in usable(known.descriptors.clips, REFERENCE_SPLITS)["clip_id"] if name in origins.spans}
    for control, shown in zip(plan["clip_id"], plan["picture"]):
        if shown in targets and shown in close.get(control, ()):
            targets[shown] |= close[control]
    level = _content_level(copies, corpus, excerpts, settings)
    searched = {GSSCD: (real, found, pd.concat([real.groupby("query")["level"].first().dropna(), level]), copies.provenance)}
    scenes = items_of(excerpts, negatives.verification)
    table = calibration.score_table(searched | moving, excerpts, scenes, plan, targets, negatives.verification, section.beta)
    sources = known.descriptors.clips.set_index("clip_id")["source"]
    table = table.assign(source=table["target"].map(sources), cluster=table["target"].map(corpus.sources.of))
    dense = table[(table["kind"] == "positive") & (table["metric"] == GSSCD)]
    scores = [gsscd(copies.of(name), origins.of(target)).score for name, target in zip(dense["clip_id"], dense["target"])]
    return table[[*calibration.COLUMNS, "video"]].assign(dense=pd.Series(scores, dense.index, float))


def _background(excerpts: pd.DataFrame) -> list[str]:
    return list(excerpts.loc[excerpts["kind"] == "background", "clip_id"])


def _content_level(queries: ClipFeatures, corpus: Corpus, excerpts: pd.DataFrame, settings: Settings) -> pd.Series:
    top, block, names = settings.calibration.top, settings.search.block, _background(excerpts)
    among = OpenReferences(corpus.references["content"].features_of({*names}), names)
    return background_level(exact_matches(metric_of(GSSCD), queries, sorted(queries.spans), among, top, block, ""), top)
