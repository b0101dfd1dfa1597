"""The findings on real items that no model saw. They were searched and verified as samples are, and give the baseline."""

from __future__ import annotations

from itertools import product

import pandas as pd

from ..._base.identity import video_of
from ..._base.store import stacked
from ..._metrics.registry import GSSCD
from ..._run import paths
from ..calibrate.scenes import is_duplicate
from ..sources.table import Sources
from ..verify.grades import HELD_OUT, LEFT_OUT, OTHER_MOMENT
from .baseline import training_scores, unseen_clips
from .memorized import ranked_real_items, with_sources
from .results import Results
from .table import FROM_VERIFIER_COLUMNS, LEAK, findings_from, pairs_of_scores


def real_findings(run: Results, corpus: str) -> pd.DataFrame:
    """The table of findings for the real items of a corpus.

    The counted rows are of two baselines, which their `role` tells apart: the held-out items, and the training items among
    all others. Leaks are not counted. Further rows have the verifier's tests, which show how often it takes real footage for
    a copy.
    """
    real = unseen_clips(run, corpus)
    scores = {HELD_OUT: real.scores} if real.kind == "heldout" else {}
    scores[LEFT_OUT] = training_scores(run, corpus)
    sources = run.sources(corpus)
    tests = _tests(run, corpus)
    without_duplicates = tests[~is_duplicate(tests) & ~tests["query"].isin(real.leaks["held_out"])]
    calibrating = set(run.scores(f"calibration-{corpus}")["clip_id"])
    tables = []
    for role, kind in product(scores, run.kinds):
        metric = run.settings[kind]["metric"]
        threshold = run.thresholds(corpus)[metric]
        rows = pairs_of_scores(scores[role][scores[role]["metric"] == metric], kind)
        rows["video"] = rows.get("video", rows["sample"])
        if kind == "content":
            of_baseline = without_duplicates[without_duplicates["role"] == role]
            rows = _with_tests(rows, _by_negative(of_baseline, run, corpus), threshold, metric, sources)
        tables.append(rows.assign(role=role, threshold=threshold, calibrates=rows["sample"].isin(calibrating)))
    tables.append(tests.rename(columns=FROM_VERIFIER_COLUMNS).assign(kind="content", counted=False, video=tests["query"]))
    leaks = real.leaks.rename(columns={"held_out": "sample", "training": "source"})
    tables.append(leaks.assign(kind="content", role=LEAK))
    findings = with_sources(stacked([findings_from(table) for table in tables]), sources)
    return ranked_real_items(findings, run, corpus)


def _tests(run: Results, corpus: str) -> pd.DataFrame:
    """The verifier's rows on held-out items, on training items among all others, and on two moments of one training video."""
    tests = run.verification(f"corpus-{corpus}")
    is_of_one_video = tests["query"].map(video_of) == tests["reference"].map(video_of)
    # A held-out window of a training video is a fault of the split, which fresh data would not share.
    badly_split = tests.loc[(tests["role"] == HELD_OUT) & is_of_one_video, "query"]
    return tests[tests["role"].isin([HELD_OUT, LEFT_OUT, OTHER_MOMENT]) & ~tests["query"].isin(badly_split)]


def _by_negative(tests: pd.DataFrame, run: Results, corpus: str) -> pd.DataFrame:
    """The tests with the id of their negative as `query`, and that of the video as `video`.

    The two differ where several short videos together make one negative.
    """
    excerpts = paths.EXCERPTS(corpus=corpus)
    if not run.files(excerpts):
        return tests
    negative_of = run.parts(excerpts).set_index("clip_id")["group"]
    return tests.assign(video=tests["query"], query=tests["query"].map(negative_of))


def _with_tests(rows: pd.DataFrame, tests: pd.DataFrame, threshold: float, metric: str, sources: Sources) -> pd.DataFrame:
    """Add the verifier's results to the best pairs of real items.

    As for a sample, the search's best pair is replaced by a verified copy, or by the best pair outside a template.
    It is also replaced if its two items are takes of one source.
    """
    templates = tests.groupby("query")["shared"].max()
    has_template = tests["query"].map(templates) > 0
    # The search of held-out windows does not know their sources, but the verifier does.
    matching_a_take = [row.sample for row in rows.itertuples() if sources.are_takes(row.video, row.source)]
    matches_own_source = tests["query"].isin(matching_a_take)
    leading = tests[tests["verified"] | (tests["counted"] & (has_template | matches_own_source))]
    leading = leading.assign(is_template=leading["shared"] > 0)
    leading = leading.sort_values(["verified", "is_template", "score"], ascending=[False, True, False]).drop_duplicates("query")
    replacements = leading.set_index("query").to_dict("index")

    results = tests.groupby(["query", "reference"])[["tested", "scene"]].any().to_dict("index")
    found = []
    for row in rows.to_dict("records"):
        test = replacements.get(row["sample"])
        if test:
            if metric == GSSCD:
                row |= {"score": test["score"], "reaches_threshold": test["score"] >= threshold}
            else:  # another metric has a score only for its own best pair
                row["reaches_threshold"] &= test["reference"] == row["source"]
            row |= {"source": test["reference"], "pixels_show_copy": test["verified"], "template": test["shared"]}
            row["mismatch"] = test["mismatch"]
            row["video"] = test.get("video", row["video"])
        result = results.get((row["sample"], row["source"]))
        if result:
            row |= {"tested": result["tested"], "pixels_show_scene": result["scene"]}
        found.append(row | {"largest_template": templates.get(row["sample"], 0)})
    return pd.DataFrame(found) if found else rows
