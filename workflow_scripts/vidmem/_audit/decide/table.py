"""The table of findings. Everything that an audit says about a sample is read from it.

A row is a pair of a sample and a source in the training data, for one kind of memorization. Exactly one row of each sample and
kind is `counted`: it stands for the sample in every rate. Real items that no model saw have such rows too, as the baseline.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

import numpy as np
import pandas as pd

from ..extract.scale import scale_of
from ..verify.grades import COPY, FLAGGED, LOOK, SCENE, TEMPLATE, UNRELATED, VERIFIED, WORTH_A_LOOK

FROM_TRAINING = "training"
"""Value of `started_from` if the model was given frames of a training item, or frames of unknown origin."""
FROM_HELD_OUT = "held-out"
"""Value of `started_from` if the model was given frames of a held-out item."""
LEAK = "leak"
"""Role of a held-out item that duplicates a training item. The other roles are those of the verifier's table."""
RARE_SCENE = "rare"
"""Value of `scene_is` if few training files show the scene. They may be takes of one source."""
COMMON_SCENE = "common"
"""Value of `scene_is` if many training files show the scene."""

PAIR_COLUMNS: dict[str, Any] = {
    "kind": "",
    "sample": "",  # a clip id; for a baseline, that of a real item
    "prompt_id": "",
    "role": "",
    "source": "",  # '' if the sample has no score
    "training_source": "",  # the recording, person or episode that this training item is of
    "n_versions": 0,  # training files that show its picture or shot, itself among them; 0 if they were not sought
    "more_versions": False,  # whether further ones were not tested
    "is_regularization": False,  # whether this training item is a regularization image
    "video": "",  # for a baseline: the real video that gave the score. Several short ones may be one item
    "own_source": "",  # the training source of that video
    "score": np.nan,
    "threshold": np.nan,
    "counted": False,
    "listed": False,  # whether tables/matches.csv has the row
    "sample_frame": -1,  # the two frames that gave the score
    "source_frame": -1,
    "sample_start": -1,  # the first frames of the matching segment
    "source_start": -1,
    "frames": 0,  # its length in the sample; 0 for one moment
    "speed": 1.0,
    "view": "",
    "preset": "",
    "search": "",
    "note": "",  # why there is no score, or what limits the pair
}
"""Columns that say which pair a row is, each with the value that it has if nothing is known."""
EVIDENCE_COLUMNS: dict[str, Any] = {
    "reaches_threshold": False,
    "memorized_from": np.nan,  # the score that has the required margin; NaN where only a copy is memorized
    "tested": False,  # whether the verifier has compared the pixels
    "pixels_show_copy": False,
    "is_copy_by_content": False,  # for motion: whether the same pair is a verified copy
    "mismatch": np.nan,  # how loose that copy is; 0 for an exact one
    "pixels_show_scene": False,
    "contested": False,  # whether the pixels agree, and only a rival keeps the pair from being a copy
    "template": 0,  # training items that share what matches, such as a watermark; 0 for no template
    "duplicates": "",  # ids of the other training items that have the copied footage
    "decision": "",  # a person's: 'copy', 'same scene' or 'unrelated'
    "labelled_wrong": False,  # whether a file of labels gives the pair a 0
}
"""Columns from which `judged` derives the finding, and the strength of a copy."""
SAMPLE_COLUMNS: dict[str, Any] = {
    "largest_template": 0,  # in any part of the sample
    "template_source": "",
    "rival_score": np.nan,  # mean score with the next training sources; NaN where it was not needed
    "required_margin": np.nan,  # by so much the score must exceed that
    "least_score": np.nan,  # below which no margin makes the sample memorized
    "baseline": "",  # the role of the real items that the sample is judged against
    "is_take": False,  # whether a real item is probably another take of the recording that it matches
    "scene_is": "",  # for a close match that is not memorized
    "why_untested": "",  # why a pair that was due could not be tested
    "started_from": "",  # for a model that was given frames
    "only_first_frame": False,  # whether it shows no more of its source than the first frame, which it may have been given
    "continuation": np.nan,  # score against the true continuation of a held-out input
    "calibrates": False,  # whether a real item helped to choose the calibrated thresholds
}
"""Evidence about a whole sample, which its counted row carries."""
FROM_SEARCH_COLUMNS = {
    "query": "sample",
    "reference": "source",
    "query_frame": "sample_frame",
    "reference_frame": "source_frame",
    "query_first": "sample_start",
    "reference_first": "source_start",
}
"""Columns of the search's tables -> those of the table of findings."""
FROM_VERIFIER_COLUMNS = FROM_SEARCH_COLUMNS | {
    "verified": "pixels_show_copy",
    "scene": "pixels_show_scene",
    "shared": "template",
}
"""Columns of the verifier's table -> those of the table of findings."""


def findings_from(rows: Iterable[Mapping[str, Any]] | pd.DataFrame) -> pd.DataFrame:
    """Make a table of findings from incomplete rows. Missing values get their defaults, and every pair is judged."""
    defaults = PAIR_COLUMNS | EVIDENCE_COLUMNS | SAMPLE_COLUMNS
    given = rows.reset_index(drop=True) if isinstance(rows, pd.DataFrame) else pd.DataFrame(list(rows))
    columns = {}
    for name, default in defaults.items():
        values = given[name].to_numpy(object, na_value=default) if name in given else np.full(len(given), default, object)
        columns[name] = pd.Series(values, dtype="str") if isinstance(default, str) else values.astype(type(default))
    return judged(pd.DataFrame(columns))


def judged(table: pd.DataFrame) -> pd.DataFrame:
    """Derive what is said of each pair from its evidence.

    A person's decision overrules the verifier, and the verifier overrules the score.

    Returns:
        The table with these columns:
        `dismissed`, for a pair that a person has taken out of the rates;
        `verified`, for a copy by content;
        `scene`, for a pair that is known to show the same scene and to be no copy;
        `memorized`, for a copy by content and its flagged motion, or one that reaches `memorized_from` outside a template;
        `flagged`, for a copy or a memorized pair, and for any other that reaches the threshold outside a template;
        `finding`, which is 'copy', 'same scene' or 'unrelated' by content, and '' for the other kinds;
        `grade`, which is the first that applies of 'verified', 'template', 'same scene', 'flagged' and 'worth a look', or ''.
    """
    is_content = table["kind"] == "content"
    decision = table["decision"]
    is_undecided = decision == ""
    is_decided_copy = decision == COPY
    # Two videos of one scene whose motion differs are no match by motion.
    dismissed = (decision == UNRELATED) | ((decision == SCENE) & ~is_content) | (is_undecided & table["labelled_wrong"])

    goes_by_pixels = is_undecided & ~dismissed
    verified = is_content & (is_decided_copy | (goes_by_pixels & table["pixels_show_copy"]))
    is_template = goes_by_pixels & ~verified & (table["template"] > 0)
    scene = is_content & ~verified & ((decision == SCENE) | (goes_by_pixels & table["pixels_show_scene"]))
    goes_by_score = ~dismissed & ~is_template
    memorized = verified | (goes_by_score & (table["score"] >= table["memorized_from"]))
    flagged = memorized | is_decided_copy | (goes_by_score & table["reaches_threshold"])
    memorized = memorized | (flagged & table["is_copy_by_content"])

    scale = scale_of(table.loc[is_content, "preset"].unique())
    is_close = is_content & ~dismissed & (scale.at_least(table["score"]) >= WORTH_A_LOOK)
    grade = np.select([verified, is_template, scene, flagged, is_close], [VERIFIED, TEMPLATE, SCENE, FLAGGED, LOOK], "")
    # A model may redraw a scene too loosely for the pixels to agree. So a flagged pair counts as the same scene, too.
    finding = np.select([verified, is_template, scene | flagged], [COPY, UNRELATED, SCENE], UNRELATED)
    has_finding = is_content & (table["source"] != "")
    return table.assign(
        dismissed=dismissed,
        verified=verified,
        scene=scene,
        flagged=flagged,
        memorized=memorized,
        grade=pd.Series(grade, table.index, "str"),
        finding=pd.Series(finding, table.index, "str").where(has_finding, ""),
    )


def with_motion_of_copies(findings: pd.DataFrame) -> pd.DataFrame:
    """Tell the rows on motion which of their pairs are verified copies, also of a duplicate of their source."""
    copies = findings.loc[findings["verified"], ["sample", "source", "duplicates"]].itertuples(index=False)
    pairs = {(sample, name) for sample, source, duplicates in copies for name in (source, *duplicates.split())}
    if not pairs:
        return findings
    is_copy = np.array([pair in pairs for pair in zip(findings["sample"], findings["source"])])
    return judged(findings.assign(is_copy_by_content=is_copy & (findings["kind"] == "motion")))


def is_contested(findings: pd.DataFrame) -> pd.Series:
    """Which pairs are named for review: their pixels agree, they fail only at their rivals, and no person has decided."""
    is_open = ~findings["memorized"] & ~findings["dismissed"] & (findings["decision"] == "") & (findings["started_from"] == "")
    return is_open & findings["contested"]


def counted_rows(findings: pd.DataFrame, kind: str) -> pd.DataFrame:
    """The row that stands for each sample in one kind of memorization. Samples without a score are included."""
    return findings[findings["counted"] & (findings["kind"] == kind)]


def scored_rows(findings: pd.DataFrame, kind: str) -> pd.DataFrame:
    """The counted rows that have a score. Only these samples could have matched, so they are the denominator of a rate."""
    return findings[findings["counted"] & (findings["kind"] == kind) & findings["score"].notna()]


def baseline_rows(real_findings: pd.DataFrame, findings: pd.DataFrame, kind: str) -> pd.DataFrame:
    """The scored rows of the real items that a model is judged against in one kind; all, if its findings do not say which."""
    roles = set(findings.loc[findings["kind"] == kind, "baseline"]) - {""}
    rows = scored_rows(real_findings, kind)
    return rows[rows["role"].isin(roles)] if roles else rows


def with_margins(findings: pd.DataFrame, rival_score: pd.Series, required: float | pd.Series, least: float) -> pd.DataFrame:
    """The findings, judged by their margins. A row that `rival_score` does not have is memorized only if it is a copy.

    Args:
        required, least: the margin and the score that a memorized pair needs.
    """
    return judged(
        findings.assign(
            rival_score=rival_score,
            required_margin=pd.Series(required, rival_score.index, float),
            least_score=least,
            memorized_from=(rival_score + required).clip(lower=least),
        )
    )


def at_threshold(findings: pd.DataFrame, threshold: float) -> pd.DataFrame:
    """The findings as another threshold would make them."""
    findings = findings.assign(**{name: findings[name].clip(lower=threshold) for name in ("memorized_from", "least_score")})
    return judged(findings.assign(threshold=threshold, reaches_threshold=findings["score"] >= threshold))


def pairs_of_scores(scores: pd.DataFrame, kind: str) -> pd.DataFrame:
    """Counted rows for findings_from, of a table of best scores by one metric; see _audit.search.scores.COLUMNS."""
    names = {
        "clip_id": "sample",
        "match": "source",
        "value": "score",
        "verdict": "reaches_threshold",
        "query_frame": "sample_frame",
        "reference_frame": "source_frame",
    }
    return scores.rename(columns={"source": "dataset"}).rename(columns=names).assign(kind=kind, counted=True)
