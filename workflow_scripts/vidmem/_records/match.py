"""The record of a match: a sample, the training item that it comes closest to, and what the audit says of the pair.

Released files spell some fields otherwise. A field's declaration names these spellings, and only the functions of this module
use them. To add a column to tables/matches.csv, declare a field with `csv`. It takes the value of the column of the same name
in the table of findings, unless _report/match_rows.py computes one. The data of the report page gets it, too.
A number that may be missing has the default None.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, fields
from typing import Any, NewType

StoredMatch = NewType("StoredMatch", Mapping[str, Any])
"""A match as verdict.json spells it. Read it with `Match.from_verdict`."""
DIGITS = 6
"""Decimal places of a score or a time in a verdict, and in the data of the report page."""


def _field(default: Any, csv: str = "", json: str = "", is_optional: bool = False, on_page: bool = True) -> Any:
    """A field of a match.

    Args:
        csv: its column in tables/matches.csv; '' if the table lacks it.
        json: its key in the matches of a verdict; '' if these lack it.
        is_optional: whether a verdict leaves the key out while the field has its default.
        on_page: whether the matches of the report page have it. To stay small, the page leaves out what it has once for each
            sample, training item or model, the times that its viewer has as a span, and details that only a verdict states.
            It also leaves out texts that may name a further training item.
    """
    return field(default=default, metadata={"csv": csv, "json": json, "is_optional": is_optional, "on_page": on_page})


@dataclass(frozen=True, kw_only=True, slots=True)
class Match:
    """A sample and a training item, compared by one kind of memorization. Names, captions and prompts are untrusted text."""

    model: str = _field("", csv="model", on_page=False)
    """Name of the model that made the sample."""
    kind: str = _field("", csv="kind")
    """What was compared: `content` or `motion`."""
    sample_file: str = _field("", csv="generated_file", json="generated_file", is_optional=True, on_page=False)
    """File of the sample, as its folder or list names it. Without a file, the table has the clip id."""
    sample_s: float | None = _field(None, csv="generated_s", json="generated_s", is_optional=True, on_page=False)
    """Start of the matching segment in the sample, in seconds. An image has none."""
    source_file: str = _field("", csv="training_file", json="training_file", is_optional=True, on_page=False)
    """File or URL of the training item, as its folder or list names it. Without a file, the table has the clip id."""
    source_s: float | None = _field(None, csv="training_s", json="training_s", is_optional=True, on_page=False)
    """Start of the segment in the training file, in seconds. An image has none."""
    duration_s: float | None = _field(None, csv="duration_s", json="duration_s", is_optional=True, on_page=False)
    """Length of the segment in the sample, in seconds. It is 0 for [one moment](methods/whole-videos.md#seconds).
    `ofs_k` and `wofs_k` match `k` frame pairs, and an audit of windows matches one frame by content."""
    score: float = _field(math.nan, csv="score", json="score")
    """Score of the pair by the verdict's metric. A sample without a match has none."""
    flagged: bool = _field(False, csv="flagged", json="flagged")
    """Whether the pair is [similar enough to deserve a look](tables.md#how-a-pair-is-judged)."""
    threshold: float = _field(math.nan, csv="threshold", on_page=False)
    """The score from which a pair is flagged."""
    speed: float | None = _field(None, csv="speed", json="speed", is_optional=True, on_page=False)
    """Seconds of the training video in a second of the sample. It is negative for a copy that runs backwards."""
    view: str = _field("", csv="view", json="view")
    """The transform under which the pair matches: `cropped`, `squashed`, `padded` or `mirrored`; empty for none."""
    sample: str = _field("", csv="generated_id", json="generated", on_page=False)
    """Clip id of the sample."""
    source: str = _field("", csv="training_id", json="training")
    """Clip id of the training item; empty if the sample has no match."""
    reason: str = _field("", csv="reason", on_page=False)
    """Why there is no match, refinement or verification, or what else explains the finding: a template, a person's decision,
    a scene that few training files have, or [a rival](methods/sources.md#the-margin)."""
    verified: bool | None = _field(None, csv="verified", json="verified", is_optional=True)
    """Whether the pixels show a copy. A verdict leaves it out for motion and regions, which are not verified."""
    grade: str = _field("", csv="grade")
    """The first that applies of `verified`, `template`, `same scene`, `flagged` and `worth a look`; else empty."""
    finding: str = _field("", csv="finding")
    """By content, `copy`, `same scene` or `unrelated`; empty by motion."""
    tested: bool = _field(False, csv="tested")
    """Whether the verifier has compared the pixels of the pair."""
    memorized: bool = _field(False, csv="memorized", json="memorized")
    """Whether the sample [reproduces one particular source](tables.md#how-a-pair-is-judged)."""
    training_source: str = _field("", csv="training_source", on_page=False)
    """The recording, person or episode of the training file; the file itself if none is known."""
    versions: int = _field(0, csv="versions", json="versions", is_optional=True)
    """Training files that show its [picture or shot](methods/versions.md), itself among them. A list's column `copies` does
    not count. The table has no number if they were not sought, as for a weak match. A verdict has it only above 1."""
    more_versions: bool = _field(False, csv="more_versions", json="more_versions", is_optional=True)
    """Whether the training item has further versions that were not tested."""
    reason_code: str = _field("", csv="reason_code")
    """[The code](#reason-codes) of `reason`, for programs."""
    prompt: str = _field("", csv="prompt", json="prompt", on_page=False)
    """The prompt of the sample; empty if it has none, or if none is known."""
    seed: int | None = _field(None, csv="seed", on_page=False)
    """The seed of the sample's initial noise, if vidmem generated it. It has up to 19 digits, which a float would round, and
    so would a spreadsheet. `--json` therefore prints it as a string."""

    sample_frame: int = _field(-1, json="generated_frame", on_page=False)
    """The frame of the sample that gave the score."""
    source_frame: int = _field(-1, json="training_frame", on_page=False)
    """The frame of the training item that gave the score."""
    caption: str = _field("", json="caption", on_page=False)
    """The caption of the training item."""
    copies: int = _field(0, json="copies", on_page=False)
    """How often training saw the item, as its list or folder states."""
    preset: str = _field("", json="preset", on_page=False)
    """The descriptors or the optical flow that the score was computed from."""
    search: str = _field("", json="search", on_page=False)
    """How the training data was searched, such as `exact`."""
    template: int = _field(0, json="shared", is_optional=True)
    """Training items that share the template which explains the match, such as a watermark."""
    scene: bool = _field(False, json="scene", is_optional=True)
    """Whether the pair is known to show the same scene, and to be no copy."""
    is_regularization: bool = _field(False, json="regularization", is_optional=True)
    """Whether the training item is a regularization image."""
    checkpoint: str = _field("", json="checkpoint", is_optional=True)
    """The checkpoint that made the sample, such as `step 500`, if the name of its file states one."""

    sample_box: Sequence[float] | None = _field(None, json="generated_box", is_optional=True)
    """For regions: left, top, width and height of the matching region in the sample, as fractions of the frame."""
    source_box: Sequence[float] | None = _field(None, json="training_box", is_optional=True)
    """For regions: the same in the training item."""
    source_span_s: Sequence[float] | None = _field(None, json="training_seconds", is_optional=True)
    """For regions: the first and the last matching second of the training file. An image and an unflagged pair have none."""
    sample_span_s: Sequence[float] | None = _field(None, json="generated_seconds", is_optional=True)
    """For regions: the same in the sample."""
    sample_region: str = _field("", json="place", is_optional=True)
    """For regions: `generated_box` in words."""
    source_region: str = _field("", json="part", is_optional=True)
    """For regions: `training_box` in words."""
    inliers: int | None = _field(None, json="inliers", is_optional=True)
    """For regions: the matched keypoints that agree on one translation, rotation and scale."""

    counted: bool = _field(False)
    """Whether this match stands for its sample in the rates. Exactly one does, for each kind."""
    decision: str = _field("")
    """A person's decision on the pair: `copy`, `same scene` or `unrelated`."""
    dismissed: bool = _field(False)
    """Whether a person has taken the pair out of the rates."""
    contested: bool = _field(False)
    """Whether the pair is named for review, because only a rival in the training data keeps it from being a copy."""
    rare_scene: bool = _field(False)
    """Whether the pair shows a scene that few training files have."""

    @property
    def sample_name(self) -> str:
        """What people know the sample by: its file, or else its id."""
        return self.sample_file or self.sample

    @property
    def source_name(self) -> str:
        """What people know the training item by: its file, or else its id."""
        return self.source_file or self.source

    def to_row(self) -> dict[str, Any]:
        """Its row in tables/matches.csv, by column. A number that it lacks is None or NaN."""
        row = {column: getattr(self, name) for name, column in CSV_COLUMNS.items()}
        names = {"generated_file": self.sample_name, "training_file": self.source_name}
        return row | names | {"verified": bool(self.verified), "versions": self.versions or None}

    @classmethod
    def from_row(cls, row: Mapping[str, Any]) -> Match:
        """The match of a row of tables/matches.csv. Columns that the row lacks get their defaults."""
        values = {name: row[column] for name, column in CSV_COLUMNS.items() if column in row}
        values["versions"] = int(values["versions"]) if values.get("versions", 0) > 0 else 0  # an empty cell is NaN
        return cls(
            **values, scene=row.get("grade") == "same scene", is_regularization=row.get("reason_code") == "regularization"
        )

    def to_page(self) -> dict[str, Any]:
        """The match in the data of the report page, by field. Defaults and unknown values are left out."""
        on_page = {}
        for name, default in PAGE_DEFAULTS.items():
            value = getattr(self, name)
            if isinstance(value, float):
                value = _rounded(value)
            if value is not None and value != default and not (value is False and default is None):
                on_page[name] = value
        return on_page

    def to_verdict(self) -> StoredMatch:
        """The match as verdict.json spells it."""
        stored = {}
        for name, key in JSON_KEYS.items():
            value = getattr(self, name)
            if name not in _LEFT_OUT or value not in _LEFT_OUT[name]:
                stored[key] = _rounded(value) if isinstance(value, float) else value
        return StoredMatch(stored)

    @classmethod
    def from_verdict(cls, stored: StoredMatch) -> Match:
        """The match that a verdict lists. It knows neither its model nor its kind."""
        values = {name: stored[key] for name, key in JSON_KEYS.items() if key in stored}
        values = {name: math.nan if value is None else value for name, value in values.items()}
        return cls(**values)


def _rounded(number: float) -> float | None:
    return None if math.isnan(number) else round(float(number), DIGITS)


def score_text(score: float | None) -> str:
    """A score as the terminal and the pages show it. Lettering verifies without a score, and then has 0.

    It starts from the digits that the files state, so that every output agrees with them.

    >>> score_text(0.8847), score_text(-0.001), score_text(0.0), score_text(math.nan)
    ('0.88', '0.00', 'n/a', 'n/a')
    """
    return f"{_rounded(score):z.2f}" if score and not math.isnan(score) else "n/a"


CSV_COLUMNS = {declared.name: declared.metadata["csv"] for declared in fields(Match) if declared.metadata["csv"]}
"""Field -> its column in tables/matches.csv, in the order of the table."""
JSON_KEYS = {declared.name: declared.metadata["json"] for declared in fields(Match) if declared.metadata["json"]}
"""Field -> its key in the matches of a verdict."""
PAGE_DEFAULTS = {declared.name: declared.default for declared in fields(Match) if declared.metadata["on_page"]}
"""Field that the matches of the report page have -> the value with which they do not state it."""
_LEFT_OUT = {declared.name: (declared.default,) for declared in fields(Match) if declared.metadata["is_optional"]} | {
    "versions": (0, 1)
}
"""Field -> the values with which a verdict does not state it."""
