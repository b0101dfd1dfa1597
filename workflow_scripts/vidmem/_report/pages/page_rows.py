"""The rows that the report page shows: one for each sample, each training item of a pair, each model and each label."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from types import MappingProxyType
from typing import Any

import pandas as pd

from ..._audit.calibrate.labels import DECISIONS, label_rows_of
from ..._audit.verify.grades import SCENE
from ..._base.identity import hash_text
from ..._base.reasons import Code
from ..._base.text import threshold_text
from ..._inputs.datasets.sample_provenance import file_of
from ..._metrics.registry import KINDS
from ..._records.match import Match, score_text
from ..._records.verdict import Verdict
from ..phrases import match_sentence
from ..privacy import PrivateSamples
from ..sample_names import WITHHELD

Data = dict[str, Any]
"""A part of the JSON that the page embeds, and that page/page.js reads."""
ITEM_NAMES = {"source": "dataset"}
"""Column of tables/clips.csv -> its name in the page's data, where the two differ."""
SPAN_DIGITS = 3
"""Decimal places of the seconds at which the viewer plays. The seconds that it states are in the sentence `where`."""


@dataclass
class PagePair:
    """A sample and a training item that the viewer shows, for one kind of memorization.

    Attributes:
        match: the match that stands for the pair.
        segments: all its matches, the strongest first. A copy that runs forwards and then backwards has two.
        rank: its place in the order of review; None until that is known.
        other: id and score of the next closest training item, if the viewer shows it.
        stills: numbers of the page's thumbnails of the training item and of the sample, if it has no preview.
    """

    match: Match
    segments: Sequence[Match]
    rank: int | None = None
    other: tuple[str, str] | None = None
    stills: tuple[int, int] | None = None

    @property
    def span(self) -> list[float]:
        """Where its strongest segment lies; see span_of."""
        return span_of(self.segments[0])

    def to_page(self) -> Data:
        """The fields of its match, with `where` it lies as a sentence, and what the viewer needs to play it.

        Numbers that the page shows are made text here, because JavaScript rounds otherwise than the terminal.
        """
        strongest, *others = self.segments
        further_spans = [span_of(segment) for segment in others if segment.flagged and segment.duration_s]
        optional = {"further_spans": further_spans or None, "rank": self.rank, "other": self.other, "stills": self.stills}
        place = {"where": place_in_words(strongest), "span": self.span, "score_text": score_text(self.match.score)}
        return self.match.to_page() | place | {key: value for key, value in optional.items() if value is not None}


@dataclass
class SampleRow:
    """A sample with its pairs. Files, names and prompts are untrusted text.

    Attributes:
        name: what the page calls a sample that vidmem generated; '' for a supplied one.
        split: the split of the item that its prompt describes.
        reason: why it could not be read; else ''.
        counted: kind -> the pair that stands for the sample in the rates. A kind by which it has no score is absent.
        more: its flagged or decided pairs with further training items.
        wofs: its best match by WOFS-k, where that is shown beside the verdict's metric.
        is_private: whether its id tells of an item that the page does not show; see privacy.py.
        file_is: what the viewer knows of its file; see add_files.
    """

    model: str
    sample: str
    sample_file: str
    name: str
    prompt: str
    split: str
    reason: str
    counted: dict[str, PagePair] = field(default_factory=dict)
    more: list[PagePair] = field(default_factory=list)
    wofs: Match | None = None
    file_is: Data = field(default_factory=dict)
    is_private: bool = False

    @property
    def page_id(self) -> str:
        """What the page's data has in place of its id."""
        return hash_text(self.sample)[:16] if self.is_private else self.sample

    @property
    def pairs(self) -> list[PagePair]:
        """All its pairs, the counted ones first."""
        return [*(self.counted[kind] for kind in KINDS if kind in self.counted), *self.more]

    def to_page(self) -> Data:
        """Its row in the page's data. The counted pairs stand under their kinds, and are None without a score."""
        about = {name: getattr(self, name) for name in ("model", "sample_file", "prompt", "split", "reason")}
        counted = {kind: self.counted[kind].to_page() if kind in self.counted else None for kind in KINDS}
        optional = {
            "name": self.name,
            "more": [pair.to_page() for pair in self.more],
            "wofs": self.wofs and {"source": self.wofs.source, "score_text": score_text(self.wofs.score)},
            "file_is": self.file_is,
            "is_private": self.is_private,
        }
        return about | {"sample": self.page_id} | counted | {key: value for key, value in optional.items() if value}


def span_of(match: Match) -> list[float]:
    """A match as the viewer takes it: its starts in the training file and in the sample, its length and its speed."""
    span = match.source_s, match.sample_s, match.duration_s, match.speed
    return [0.0 if number is None or math.isnan(number) else round(float(number), SPAN_DIGITS) for number in span]


def place_in_words(match: Match) -> str:
    """The sentence that says where a match lies. Like the terminal, it goes by the grade and the main reason alone."""
    return match_sentence(
        replace(match, scene=match.grade == SCENE, is_regularization=match.reason_code == Code.REGULARIZATION)
    )


def sources_shown(matches: Iterable[Match]) -> dict[str, str]:
    """Id -> name, of the training items in the pairs that rows_of_samples makes of some matches."""
    shown = (match for match in matches if _is_counted(match) or match.flagged or match.decision)
    return {match.source: match.source_name for match in shown if match.source}


def _is_counted(match: Match) -> bool:
    return match.counted and not math.isnan(match.score)


def rows_of_samples(
    samples: Mapping[str, pd.DataFrame],
    matches: Iterable[Match],
    names: Mapping[tuple[str, str], str],
    private: PrivateSamples = MappingProxyType({}),
) -> list[SampleRow]:
    """A row for every sample, with its pairs.

    Args:
        samples: model -> the clip table of its samples.
        matches: the listed matches of these samples.
        names: model and id of a sample that vidmem generated -> its name.
    """
    rows = {
        (model, clip.clip_id): SampleRow(
            model=model,
            sample=clip.clip_id,
            sample_file=file_of(clip.provenance),
            name=names.get((model, clip.clip_id), ""),
            prompt=clip.caption and (private.get((model, clip.clip_id), clip.caption) or WITHHELD),
            split=clip.split,
            reason=clip.reason,
            is_private=(model, clip.clip_id) in private,
        )
        for model, clips in samples.items()
        for clip in clips.sort_values("clip_id").itertuples()
    }
    for segments in _segments_of_pairs(matches):
        strongest = segments[0]
        row = rows[strongest.model, strongest.sample]
        if counted := next(filter(_is_counted, segments), None):
            row.counted[counted.kind] = PagePair(counted, segments)
        elif strongest.flagged or strongest.decision:
            row.more.append(PagePair(strongest, segments))
    return list(rows.values())


def _segments_of_pairs(matches: Iterable[Match]) -> Iterable[list[Match]]:
    """The matches of each sample with each training item by each kind: copies first, then flagged ones, then by score."""
    by_pair: dict[tuple[str, ...], list[Match]] = {}
    for match in sorted(matches, key=lambda match: (not match.verified, match.kind, not match.flagged, _falling(match.score))):
        if match.source:
            by_pair.setdefault((match.model, match.kind, match.sample, match.source), []).append(match)
    return by_pair.values()


def _falling(score: float) -> float:
    """A key that sorts the highest score first, and a missing one last."""
    return math.inf if math.isnan(score) else -score


def rows_of_items(training: pd.DataFrame) -> list[Data]:
    """What the page says of some training items.

    Args:
        training: rows of tables/clips.csv.
    """
    shown = training[["clip_id", "source", "file", "caption", "copies"]].rename(columns=ITEM_NAMES)
    shown = shown.assign(place=[place_of(item) for item in training[["file", "start_s"]].to_dict("records")])
    return shown.astype(object).where(shown.notna(), None).to_dict("records")


def rows_to_fix(to_fix: Iterable[Mapping[str, Any]]) -> list[Data]:
    """Rows of tables/training_to_fix.csv, each with the `sample_name` of its strongest match."""
    return [{**row, "sample_name": row.get("generated_file") or row["generated"]} for row in to_fix]


def clips_of_models(rows: Iterable[Mapping[str, Any]], verdict: Verdict) -> dict[str, dict[str, Any]]:
    """Number of generated clips of every model, how many have a score by kind, and its thresholds by kind, as text.

    Args:
        rows: the page's data of the samples; see SampleRow.to_page.
    """
    counts: dict[str, dict[str, Any]] = {}
    for name, about in verdict["models"].items():
        limits = {kind: threshold_text(about[kind]["definition"]["threshold"]) for kind in KINDS}
        counts[name] = {"clips": 0, "scored": dict.fromkeys(KINDS, 0), "limits": limits}
    for row in rows:
        of_model = counts[row["model"]]
        of_model["clips"] += 1
        for kind in KINDS:
            of_model["scored"][kind] += row[kind] is not None
    return counts


def labels_for_viewer(path: str | None) -> list[tuple[str, ...]]:
    """Both names, label and kind of each row of a file of labels. The viewer saves them again, so that one file has all."""
    return [row[1:] for row in label_rows_of(path)] if path else []


def labels_of_shown(labels: Iterable[tuple[str, ...]], ids: Collection[str]) -> list[tuple[str, ...]]:
    """Those labels_for_viewer that name their clips by content, or by one of some ids, which may follow a set."""
    return [row for row in labels if row[2] in DECISIONS or all(name.rpartition("/")[2] in ids for name in row[:2])]


def place_of(row: Mapping[str, Any]) -> str:
    """File of a training clip, and where in it the clip begins; '' without a file.

    >>> place_of({"file": "a.mp4", "start_s": 1.92}), place_of({"file": "a.mp4", "start_s": 0.0})
    ('a.mp4, from second 1.92', 'a.mp4')
    """
    start = f", from second {round(row['start_s'], 2):g}" if row["file"] and row["start_s"] > 0 else ""
    return f"{row['file']}{start}"
