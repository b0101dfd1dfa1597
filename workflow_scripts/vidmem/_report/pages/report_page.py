"""The report page of an audit: one HTML file that opens from disk, with its pictures and playing pairs inside or beside it."""

from __future__ import annotations

import base64
import gzip
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

import jinja2
import pandas as pd
from jinja2.utils import htmlsafe_json_dumps

from ..._base.text import clock, percent
from ..._calibrate.labels import label_rows_of
from ..._datasets.samples.provenance import file_of
from ..._metrics.registry import KINDS, METRICS
from ..notes import notes_on
from ..phrases import match_sentence
from ..summary import answer_text, region_sentence
from .browser_trials import browser_trials
from .first_screen import advice, answer_of, over_training, rates_of, to_review

PAGE = Path(__file__).parent / "page"
HEIGHT = 64
"""Smallest height of a playing pair, pixels. The page enlarges the pixels of small clips without blurring them."""
_LONGEST_JSON = 1_000_000
_MARKS = ("verified", "memorized", "rare", "shared", "scene", "dismissed", "untested")
"""Columns of the findings that a match on the page has wherever they are set."""
MEDIA = {".mp4": "video/mp4", ".png": "image/png", ".jpg": "image/jpeg"}


def data_address(name: str, content: bytes) -> str:
    """Content of a file as an address that stands in the page itself."""
    return f"data:{MEDIA[Path(name).suffix]};base64,{base64.b64encode(content).decode()}"


def sample_rows(
    models: Sequence[str], clips: Sequence[pd.DataFrame], scores: Sequence[pd.DataFrame], metrics: Mapping[str, str]
) -> list[dict[str, Any]]:
    """A row for every generated clip, with its best match by content and by motion.

    Args:
        clips, scores: clip table and table of scores of each model.
        metrics: kind -> metric of the verdict.
    """
    rows = []
    for model, made, table in zip(models, clips, scores, strict=True):
        best = {kind: best_match_by_clip(table[table["metric"] == metric]) for kind, metric in metrics.items()}
        for clip in made.sort_values("clip_id").itertuples():
            row = {"model": model, "id": clip.clip_id, "prompt": clip.caption, "file": file_of(clip.provenance),
                   "split": clip.split, "reason": clip.reason}  # fmt: skip
            rows.append(row | {kind: own.get(clip.clip_id) for kind, own in best.items()})
    return rows


def best_match_by_clip(scores: pd.DataFrame) -> dict[str, dict[str, Any]]:
    """Generated clip -> its best match by one metric. A clip no window of which can carry a verdict has none."""
    return {
        row.clip_id: {"score": round(float(row.value), 3), "match": row.match, "verdict": bool(row.verdict), "view": row.view,
                      "frames": [int(row.reference_frame), int(row.query_frame)]}
        | {key: int(value) for key in _MARKS if (value := getattr(row, key, 0)) > 0}
        for row in scores[scores["value"].notna() & (scores["match"] != "")].itertuples()
    }  # fmt: skip


def clip_records(training: pd.DataFrame) -> list[dict[str, Any]]:
    """What the page says of every training clip.

    Args:
        training: table of training_rows.
    """
    about = [f"{kind}_{name}" for kind in KINDS for name in ("score", "threshold", "model", "generated", "times")]
    shown = training[["clip_id", "source", "file", "start_s", "caption", "copies", "answer", *about]].round({"start_s": 3})
    records = shown.astype(object).where(shown.notna(), None).to_dict("records")
    # Only a matched clip needs what the viewer shows of its pair. A large corpus would fill the page.
    of_pair = training.filter(regex="_(training_s|generated_s|verified)$").apply(pd.to_numeric, errors="coerce").fillna(0)
    pairs = (dict(zip(of_pair.columns, values)) for values in of_pair.to_numpy().tolist())
    is_matched = training[[f"{kind}_times" for kind in KINDS]].any(axis=1)
    return [one | more if matched else one for one, more, matched in zip(records, pairs, is_matched)]


def clips_of_models(rows: Iterable[Mapping[str, Any]], verdict: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    """Number of generated clips of every model, how many have a score by kind, and its thresholds by kind.

    Args:
        rows: see sample_rows.
        verdict: verdict of the audit.
    """
    found: dict[str, dict[str, Any]] = {}
    for name, about in verdict["models"].items():
        limits = {kind: about[kind]["definition"]["threshold"] for kind in KINDS}
        found[name] = {"clips": 0, "scored": dict.fromkeys(KINDS, 0), "limits": limits}
    for row in rows:
        own = found[row["model"]]
        own["clips"] += 1
        for kind in KINDS:
            own["scored"][kind] += row[kind] is not None
    return found


def labels_for_viewer(path: str | None) -> list[tuple[str, ...]]:
    """Both names, label and kind of each row of a file of labels. The viewer saves them again, so that one file has all."""
    return [row[1:] for row in label_rows_of(path)] if path else []


def _trials_for_viewer() -> dict[str, dict[str, Any]]:
    """The browser_trials, each with its video as base64."""
    return {
        name: {"video": base64.b64encode(trial.video).decode(), "second": trial.second}
        for name, trial in browser_trials().items()
    }


def _packed(value: Any) -> str:
    """A value as the text of a script element: JSON, or base64 of its gzip where that is long."""
    text = htmlsafe_json_dumps(value, separators=(",", ":"))
    return text if len(text) < _LONGEST_JSON else base64.b64encode(gzip.compress(text.encode(), 6, mtime=0)).decode()


def render_page(parts: Mapping[str, Any], template: str = "report.html.j2") -> str:
    """A page. Everything that comes from prompts, captions and file names is escaped by the template."""
    loader = jinja2.FileSystemLoader(PAGE)
    environment = jinja2.Environment(
        loader=loader, autoescape=True, trim_blocks=True, lstrip_blocks=True, undefined=jinja2.StrictUndefined
    )
    environment.filters |= {"percent": percent, "region_sentence": region_sentence, "clock": clock, "place": match_sentence}
    environment.filters["to_review"] = to_review
    environment.filters |= {"answer": answer_of, "rates": rates_of, "advice": advice, "over_training": over_training}
    environment.filters |= {"answer_text": answer_text, "notes": notes_on, "packed": _packed}
    environment.filters["counted"] = lambda prompted: "prompts" if prompted else "samples"
    environment.filters["script"] = lambda name: jinja2.utils.markupsafe.Markup((PAGE / name).read_text(encoding="utf-8"))
    environment.globals["browser_trials"] = _trials_for_viewer
    environment.globals["registered_metrics"] = METRICS.values()
    return environment.get_template(template).render(parts) + "\n"
