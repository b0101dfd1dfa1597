"""The matches of a run, made from its table of findings, and tables/matches.csv, which lists them."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import fields
from typing import Any, get_type_hints

import numpy as np
import pandas as pd

from .._audit.decide.results import Results
from .._audit.decide.table import RARE_SCENE, is_contested
from .._audit.pipeline.decide import findings_of, matched_clips
from .._audit.verify.grades import DECIDED, TEMPLATE, template_words
from .._base.reasons import Code, Reason, joined, reason_cells
from .._inputs.datasets.items.roles import REGULARIZATION
from .._inputs.datasets.sample_provenance import file_of
from .._metrics.registry import KINDS
from .._records.match import CSV_COLUMNS, Match

COLUMNS = list(CSV_COLUMNS.values())
_TYPES = {CSV_COLUMNS[name]: kind for name, kind in get_type_hints(Match).items() if name in CSV_COLUMNS}
TEXTS = tuple(column for column, kind in _TYPES.items() if kind is str)
FLAGS = tuple(column for column, kind in _TYPES.items() if kind in (bool, bool | None))
SEED = CSV_COLUMNS["seed"]
NUMBERS = tuple(column for column in COLUMNS if column not in (*TEXTS, *FLAGS, SEED))
"""The columns of tables/matches.csv by their type. A number is a float, because it may be missing."""
SEED_TYPE = "Int64"
"""An integer that may be missing. A float would round a seed."""
CONTESTED = "for review: its pixels agree, but a rival in the training data is nearly as close"
Row = Mapping[str, Any]


def training_file(provenance: str) -> tuple[str, float]:
    """File of a training clip as its list or folder names it, hostile text, and where the clip begins in it, in seconds.

    >>> training_file('{"kind": "folder", "file": "a.mp4", "start_s": 2.5}'), training_file('{"kind": "gameplay"}')
    (('a.mp4', 2.5), ('', 0.0))
    """
    about = json.loads(provenance or "{}")
    return str(about.get("file") or about.get("url") or ""), float(about.get("start_s") or 0.0)


def matches_table(run: Results, kinds: Sequence[str] = KINDS) -> pd.DataFrame:
    """The table tables/matches.csv of a run: the listed_matches of all its models, sorted by model, kind and sample."""
    table = table_of(match for model in run.models for match in listed_matches(run, model, kinds))
    order = [CSV_COLUMNS[name] for name in ("model", "kind", "sample_file", "sample", "flagged", "score")]
    return table.sort_values(order, ascending=[True] * 4 + [False] * 2, kind="stable", ignore_index=True)


def table_of(matches: Iterable[Match]) -> pd.DataFrame:
    """Some matches with the columns of tables/matches.csv."""
    rows = [match.to_row() for match in matches]
    table = pd.DataFrame(rows, columns=COLUMNS)
    table[SEED] = pd.array([row[SEED] for row in rows], SEED_TYPE)
    return table.astype(dict.fromkeys(NUMBERS, float) | dict.fromkeys(FLAGS, bool))


def listed_matches(run: Results, model: str, kinds: Sequence[str] = KINDS) -> Iterator[Match]:
    """Yield the best match of each sample of a model by each kind, and each flagged match of another part of that sample.

    A sample without a match gets one without a source, whose reason says why.
    """
    findings = findings_of(run, f"generated-{model}")
    findings = findings[findings["listed"] & findings["kind"].isin(kinds)]
    return matches_in(findings, run.clips(f"generated-{model}"), matched_clips(run, run.models[model]["corpus"]), model)


def matches_in(findings: pd.DataFrame, samples: pd.DataFrame, training: pd.DataFrame, model: str = "") -> Iterator[Match]:
    """Yield the match of each row of a table of findings.

    Args:
        samples, training: clip tables that have the samples and the training items which these rows name.
    """
    findings = findings.assign(contested=is_contested(findings), model=model)
    columns = findings.columns.tolist()
    same_named = [declared.name for declared in fields(Match) if declared.name in columns]
    sample_rows = _by_id(samples, findings["sample"])
    source_rows = _by_id(training, findings["source"])
    for cells in findings.itertuples(index=False, name=None):  # to_dict would hold all rows at once
        pair = dict(zip(columns, cells))
        sample, source = sample_rows[pair["sample"]], source_rows.get(pair["source"])
        yield Match(**{name: pair[name] for name in same_named} | _computed_fields(pair, sample, source))


def _by_id(clips: pd.DataFrame, wanted: pd.Series) -> dict[str, dict[str, Any]]:
    rows = clips[clips["clip_id"].isin(wanted)].set_index("clip_id")
    return rows[["provenance", "fps", "caption", "copies", "seed"]].to_dict("index")


def _computed_fields(pair: Row, sample: Row, source: Row | None) -> dict[str, Any]:
    """The fields of a match that the table of findings does not have as they are. The others are rows of clip tables."""
    reason = reason_cells(_reason(pair))
    computed = {
        "sample_file": file_of(sample["provenance"]),
        "prompt": sample["caption"],
        "seed": int(sample["seed"]) if sample["seed"] >= 0 else None,
        "versions": pair["n_versions"],
        "template": pair["template"] if pair["grade"] == TEMPLATE else 0,
        "rare_scene": pair["scene_is"] == RARE_SCENE,
        "reason": reason["reason"],
        "reason_code": reason["reason_code"],
        "speed": None,
    }
    if source is None:
        return computed | {"training_source": ""}
    file = training_file(source["provenance"])[0]
    computed |= {
        "source_file": file,
        "training_source": pair["training_source"] or file or pair["source"],
        "caption": source["caption"],
        "copies": int(source["copies"]),
    }
    return computed | _seconds(pair, sample, source) if pair["listed"] else computed


def _reason(pair: Row) -> str:
    if pair["decision"]:
        return Reason(Code.DECIDED, DECIDED + pair["decision"])
    if pair["dismissed"]:
        return Reason(Code.DISMISSED, "dismissed by a person")
    if pair["grade"] == TEMPLATE:
        return Reason(Code.TEMPLATE, template_words(pair["template"]))
    if pair["is_regularization"]:
        return Reason(Code.REGULARIZATION, pair["note"] or REGULARIZATION)
    if pair["verified"] and not pair["score"]:
        return Reason(Code.OTHER, pair["note"] or "a plain image has no score")
    if pair["contested"]:
        return joined(Reason(Code.CONTESTED, CONTESTED), pair["note"])
    if pair["scene_is"] == RARE_SCENE:
        return Reason(Code.RARE_SCENE, pair["note"] or "a scene that few training files have")
    return joined(pair["note"])


def _seconds(pair: Row, sample: Row, source: Row) -> dict[str, float]:
    """The fields of a match that say where it lies in both files."""
    speed = pair["speed"]
    sample_s = _time(pair["sample_start"], sample["fps"])
    source_s = _time(pair["source_start"] + (speed < 0), source["fps"])  # a backward copy begins at a frame's end
    duration_s = pair["frames"] / sample["fps"] if sample["fps"] else 0.0
    # The last of the evenly sampled frames may stand for more time than its video has left.
    duration_s = max(0.0, min(duration_s, _length_s(sample) - sample_s))
    if speed > 0:
        duration_s = max(0.0, min(duration_s, (_length_s(source) - source_s) / speed))
    elif speed < 0:
        duration_s = min(duration_s, _length_s(source) / -speed)
    source_s = min(max(source_s, -duration_s * speed), _length_s(source))
    start_s = training_file(source["provenance"])[1]
    return {"sample_s": sample_s, "source_s": start_s + source_s, "duration_s": duration_s, "speed": speed}


def _length_s(clip: Mapping[str, Any]) -> float:
    """The length of a whole video; infinite for a window or an image."""
    return json.loads(clip["provenance"] or "{}").get("seconds", {}).get("present") or np.inf


def _time(frame: int, fps: float) -> float:
    return frame / fps if fps else np.nan
