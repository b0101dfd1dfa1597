"""Where each sample matches the training data: the rows of tables/matches.csv."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

import numpy as np
import pandas as pd

from ..._datasets.items.roles import REGULARIZATION
from ..._datasets.sample_provenance import file_of
from ..._metrics.registry import KINDS
from ..decide.results import Results
from ..decide.table import RARE_SCENE, is_contested
from ..pipeline.decide import findings_of, matched_clips
from ..verify.grades import DECIDED, TEMPLATE, template_words

COLUMNS = [
    "model", "kind", "generated_file", "generated_s", "training_file", "training_s", "duration_s", "score", "flagged",
    "threshold", "speed", "view", "generated_id", "training_id", "reason", "verified", "grade", "finding",
    "tested", "memorized", "training_source", "versions", "more_versions",
]  # fmt: skip
NUMBERS = ("generated_s", "training_s", "duration_s", "score", "threshold", "speed", "versions")
FLAGS = ("flagged", "verified", "tested", "memorized", "more_versions")
TEXTS = tuple(name for name in COLUMNS if name not in (*NUMBERS, *FLAGS))
CONTESTED = "for review: its pixels agree, but a rival in the training data is nearly as close"


def training_file(provenance: str) -> tuple[str, float]:
    """File of a training clip as its list or folder names it, hostile text, and where the clip begins in it, in seconds.

    >>> training_file('{"kind": "folder", "file": "a.mp4", "start_s": 2.5}'), training_file('{"kind": "gameplay"}')
    (('a.mp4', 2.5), ('', 0.0))
    """
    about = json.loads(provenance or "{}")
    return str(about.get("file") or about.get("url") or ""), float(about.get("start_s") or 0.0)


def matches_table(run: Results, kinds: Sequence[str] = KINDS) -> pd.DataFrame:
    """A row for the best match of each sample and kind, and for each flagged match of another part of that sample.

    A sample without a match has a row that says why. Files are untrusted; a clip without a file is named by its id.
    """
    rows = [row for model in run.models for row in _rows(run, model, kinds)]
    table = pd.DataFrame(rows, columns=COLUMNS).astype(dict.fromkeys(NUMBERS, float) | dict.fromkeys(FLAGS, bool))
    texts = ["training_file", "training_source"]
    table[texts] = table[texts].where(table[texts].notna(), "")  # fillna refuses text for a column without any value
    order = ["model", "kind", "generated_file", "generated_id", "flagged", "score"]
    return table.sort_values(order, ascending=[True] * 4 + [False] * 2, kind="stable", ignore_index=True)


def names_part(run: Results, name: str, model: Mapping[str, Any]) -> dict[str, Any]:
    """The key `names`: the file or the prompt behind each id that a gate may name; {} if there is none."""
    made, training = run.clips(f"generated-{name}"), matched_clips(run, model["corpus"])
    made = made[made["prompt_id"].isin({one for own in model["replayed"].values() for one in own})]
    copied = {one for group in model["content"].get("verified", {}).get("training", ()) for one in group}
    names = {one.prompt_id: one.caption * model["prompted"] or file_of(one.provenance) for one in made[::-1].itertuples()}
    names |= {one.clip_id: training_file(one.provenance)[0] for one in training[training["clip_id"].isin(copied)].itertuples()}
    exposed = model["content"].get("memorized", {}).get("sources", ())
    names = {source["training"][0]: source["name"] for source in exposed} | names
    return {"names": known} if (known := {key: text for key, text in names.items() if text}) else {}


def _rows(run: Results, model: str, kinds: Sequence[str]) -> Iterator[dict[str, Any]]:
    findings = findings_of(run, f"generated-{model}")
    findings = findings[findings["listed"] & findings["kind"].isin(kinds)]
    findings = findings.assign(contested=is_contested(findings))
    columns = findings.columns.tolist()
    samples = _by_id(run.clips(f"generated-{model}"), findings["sample"])
    sources = _by_id(matched_clips(run, run.models[model]["corpus"]), findings["source"])
    for values in findings.itertuples(index=False, name=None):  # to_dict would hold all rows at once
        pair = dict(zip(columns, values))
        sample = samples[pair["sample"]]
        row = {name: pair[name] for name in ("kind", "score", "threshold", "view", "grade", "finding", *FLAGS)}
        row["model"] = model
        row["versions"] = pair["n_versions"] or np.nan
        row["generated_id"] = pair["sample"]
        row["generated_file"] = file_of(sample["provenance"]) or pair["sample"]
        row["training_id"] = pair["source"]
        row["reason"] = _reason(pair)
        if source := sources.get(pair["source"]):
            row["training_file"] = training_file(source["provenance"])[0] or pair["source"]
            row["training_source"] = pair["training_source"] or row["training_file"]
            row |= seconds_of_match(pair, sample, source)
        yield row


def _by_id(clips: pd.DataFrame, wanted: pd.Series) -> dict[str, dict[str, Any]]:
    return clips[clips["clip_id"].isin(wanted)].set_index("clip_id")[["provenance", "fps"]].to_dict("index")


def _reason(pair: Mapping[str, Any]) -> str:
    if pair["decision"]:
        return DECIDED + pair["decision"]
    if pair["dismissed"]:
        return "dismissed by a person"
    if pair["grade"] == TEMPLATE:
        return template_words(pair["template"])
    if pair["is_regularization"]:
        return pair["note"] or REGULARIZATION
    if pair["verified"] and not pair["score"]:
        return pair["note"] or "a plain image has no score"
    if pair["contested"]:
        return "; ".join(filter(None, (CONTESTED, pair["note"])))
    if pair["scene_is"] == RARE_SCENE:
        return pair["note"] or "a scene that few training files have"
    return pair["note"]


def seconds_of_match(pair: Mapping[str, Any], sample: Mapping[str, Any], source: Mapping[str, Any]) -> dict[str, float]:
    """Where a row of the table of findings lies in both files. `sample` and `source` are their rows of the clip tables."""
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
    return {"generated_s": sample_s, "training_s": start_s + source_s, "duration_s": duration_s, "speed": speed}


def _length_s(clip: Mapping[str, Any]) -> float:
    """The length of a whole video; infinite for a window or an image."""
    return json.loads(clip["provenance"] or "{}").get("seconds", {}).get("present") or np.inf


def _time(frame: int, fps: float) -> float:
    return frame / fps if fps else np.nan
