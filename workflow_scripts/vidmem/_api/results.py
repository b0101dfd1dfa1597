"""What vidmem.compare, vidmem.scan and vidmem.load_results return."""

from __future__ import annotations

import base64
import html
import json
import warnings
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, cast

import cv2
import numpy as np
import pandas as pd

from .._audit.verify.grades import SCENE
from .._base.store import CheckedArray, load_csv, load_tables
from .._config.descriptor_words import DEFAULT_DESCRIPTOR, descriptor_note, is_sscd
from .._config.descriptors import descriptors_in
from .._inputs.datasets.recording import Recording
from .._inputs.video.stored_frames import at_set_size
from .._metrics.registry import KINDS
from .._records.match import Match, score_text
from .._records.verdict import ModelVerdict, Verdict
from .._report.checkpoints import checkpoints_table
from .._report.closest_pairs import strongest_of
from .._report.flat_metrics import flat_metrics
from .._report.match_rows import NUMBERS, SEED, SEED_TYPE, TEXTS, table_of
from .._report.outcome import n_copies, overall_answer
from .._report.phrases import match_sentence
from .._report.verdict_file import read_verdict
from .._run import paths
from .._run.outdated_verdict import OUTDATED, contradicting_table
from .._upgrade.caches import remove_old_frames
from .._upgrade.layout import stored_files
from .._upgrade.matches import has_table_of_matches, with_all_columns, with_scored_matches
from .._weights.pinned import weights_in
from ..errors import ClipError, VidmemError

PAIRS, HEIGHT = 8, 160
"""Pairs that a notebook shows, and the height of their images in pixels."""


@dataclass(frozen=True, eq=False, repr=False)
class Comparison:
    """How a sample compares with a training video or image.

    Attributes:
        content: best GSSCD of their frames, -1 to 1; None if one of them shows nothing. Copies mostly reach 0.5.
        motion: best COFS of their optical flow, -1 to 1; None for images, and where only the camera moves.
        verified: whether their pixels confirm a copy.
        generated_s, training_s: where the best match by content begins and ends in each, in seconds; None for an image.
            Both are equal if the frames could not be aligned: then this one moment matches.
            These are copied seconds only if `verified`, or if `content` reaches the threshold.
        matches: the matching segments by content and by motion, with the columns of tables/matches.csv.
        weights: where the weights of the descriptor come from.
        descriptor: its name, such as 'sscd-288'.
    """

    content: float | None
    motion: float | None
    verified: bool
    generated_s: tuple[float, float] | None
    training_s: tuple[float, float] | None
    matches: pd.DataFrame
    weights: str = ""
    descriptor: str = DEFAULT_DESCRIPTOR

    @classmethod
    def of_matches(cls, matches: pd.DataFrame, computed_by: str = "") -> Comparison:
        scored = strongest_first(matches.dropna(subset="score"))
        scores = scored.groupby("kind")["score"].max()
        spans: list[Any] = [None, None]
        for best in scored[scored["kind"] == "content"].head(1).itertuples():
            ends = (best.generated_s, best.duration_s), (best.training_s, best.duration_s * best.speed)
            spans = [None if np.isnan(start) else (round(start, 3), round(start + length, 3)) for start, length in ends]
        content, motion = (round(float(scores[kind]), 6) if kind in scores else None for kind in ("content", "motion"))
        return cls(
            content,
            motion,
            bool(matches["verified"].any()),
            spans[0],
            spans[1],
            matches,
            weights_in([computed_by]),
            next(iter(descriptors_in([computed_by])), DEFAULT_DESCRIPTOR),
        )

    def __repr__(self) -> str:
        shown = ["content", "motion", "verified", "generated_s", "training_s"]
        if not is_sscd(self.descriptor):
            shown.append("descriptor")
        return f"Comparison({', '.join(f'{name}={getattr(self, name)!r}' for name in shown)})"

    def __str__(self) -> str:
        scene = self.matches["finding"].eq(SCENE).any()
        lines = [
            "A verified copy." if self.verified else "The same scene, but no verified copy." if scene else "No verified copy."
        ]
        for row in strongest_first(self.matches).drop_duplicates("kind").sort_values("kind").to_dict("records"):
            best = Match.from_row(row)
            text = f"no score: {best.reason}" if np.isnan(best.score) else f"{score_text(best.score)}  {match_sentence(best)}"
            lines.append(f"{best.kind:8} {text}")
        if note := descriptor_note(self.descriptor):
            lines.append(f"Note: {note}")
        return "\n".join(lines)


def strongest_first(matches: pd.DataFrame) -> pd.DataFrame:
    return matches.sort_values(["verified", "memorized", "flagged", "score"], ascending=False, kind="stable")


def _finding(match: Match) -> str:
    """The strongest of the three words that holds for a flagged pair."""
    return "verified copy" if match.verified else "memorized" if match.memorized else "flagged"


@dataclass(frozen=True, eq=False, repr=False)
class Result:
    """A finished audit. A notebook shows its answer and its strongest pairs.

    Attributes:
        matches: a row for each sample, kind and matching segment, with the columns of tables/matches.csv.
        verdict: the content of verdict.json: answers, rates with their intervals, and coverage, by model.
        path: folder of its files. That of vidmem.scan is deleted together with the result.
    """

    matches: pd.DataFrame
    verdict: dict[str, Any]
    path: Path
    owner: object = None

    @property
    def answer(self) -> str:
        """'memorized', 'inconclusive' or 'no evidence': the first that holds for any model, by content, motion or regions."""
        return overall_answer(self.verdict["models"].values())

    @property
    def metrics(self) -> dict[str, float]:
        """The main numbers in one flat mapping for a logger, such as 'memorization/memorized_rate'. metrics.json has them."""
        return flat_metrics(cast(Verdict, self.verdict))

    @property
    def copies(self) -> pd.DataFrame:
        """The rows of `matches` that are verified copies, the strongest first."""
        return strongest_first(self.matches[self.matches["verified"]]).reset_index(drop=True)

    @property
    def memorized(self) -> pd.DataFrame:
        """The rows of `matches` that are memorized by content, including the verified copies, the strongest first."""
        by_content = self.matches[self.matches["kind"] == "content"]
        return strongest_first(by_content[by_content["memorized"]]).reset_index(drop=True)

    @property
    def checkpoints(self) -> pd.DataFrame:
        """A row for each training step, with the columns of tables/checkpoints.csv. It is empty if no file name states one."""
        return checkpoints_table(cast(Verdict, self.verdict))

    def __repr__(self) -> str:
        return "\n".join(self.verdict["summary"])

    def _repr_html_(self) -> str:
        rows = []
        flagged = strongest_first(self.matches[self.matches["flagged"]]).drop_duplicates(["model", "generated_id"])
        for match in map(Match.from_row, flagged.head(PAIRS).to_dict("records")):
            model: ModelVerdict = self.verdict["models"][match.model]
            corpus = model.get("corpus", "*")
            if any(listed.is_regularization for listed in strongest_of(model["content"]) if listed.source == match.source):
                match = replace(match, is_regularization=True)
            times = np.array([match.sample_s, match.source_s, match.duration_s, match.speed], float)
            sample_s, source_s, duration_s, speed = times
            middle = np.nan_to_num(duration_s) / 2
            sample = self._image(f"generated-{match.model}", match.sample, sample_s + middle)
            source = self._image(f"corpus-{corpus}", match.source, source_s + middle * speed)
            told = html.escape(f"{match.kind} {score_text(match.score)}, {_finding(match)}: {match_sentence(match)}")
            rows.append(f'<tr><td>{sample}</td><td>{source}</td><td style="text-align: left">{told}</td></tr>')
        table = f"<table><tr><th>Sample</th><th>Training data</th><th></th></tr>{''.join(rows)}</table>" if rows else ""
        return f"<pre>{html.escape(repr(self))}</pre>{table}"

    def _image(self, name: str, clip_id: str, second: float) -> str:
        with suppress(ClipError, VidmemError, OSError, LookupError):
            frame = _frame(self.path, name, clip_id, second)
            size = max(1, round(frame.shape[1] * HEIGHT / frame.shape[0])), HEIGHT
            data = cv2.imencode(".jpg", cv2.resize(frame, size, interpolation=cv2.INTER_AREA)[..., ::-1])[1]
            return (
                f'<img alt="{html.escape(clip_id)}" src="data:image/jpeg;base64,{base64.b64encode(data.tobytes()).decode()}">'
            )
        return "its file is gone or has changed"


def _frame(root: Path, name: str, clip_id: str, second: float) -> np.ndarray:
    """The frame of a clip at a second of its file (NaN for an image), uint8 [H, W, 3]. Raises LookupError without one.

    Args:
        name: its set, or a pattern of sets.
    """
    folders = root, *stored_files(root, paths.FOLLOW)
    tables = [table for folder in folders for table in stored_files(folder, paths.CLIP_TABLE(set=name))]
    for table in map(str, sorted(tables, key=lambda table: -table.stat().st_mtime)):
        for clip in (clips := load_tables([table]))[clips["clip_id"] == clip_id].itertuples():
            start = json.loads(clip.provenance).get("start_s") or 0
            number = max(0, int(np.nan_to_num((second - start) * clip.fps)))
            if video := Recording.of_provenance(clip.provenance):
                video = replace(video, file=str(root.parents[1] / video.file))  # relative to where the workflow ran
                return [picture for _, picture, _ in video.pictures([min(number, video.frames - 1)])][0]  # noqa: RUF015
            frames = CheckedArray(Path(table).with_name(paths.FRAMES(shard=Path(table).name.partition(".")[0]).file_name))
            first = clip.first + min(number, clip.count - 1)
            return at_set_size(np.asarray(frames[first : first + 1]), clip.provenance)[0]
    raise LookupError(clip_id)


def load_results(path: Path | str) -> Result:
    """Open the results of a finished workflow, whichever version of vidmem made them. A column that it did not store is null.

    Args:
        path: folder results/<run>, or a verdict. A renamed or moved verdict has only its ten strongest matches of each kind.

    Raises:
        VidmemError: it has no verdict, or only one that a later run has contradicted.
    """
    remove_old_frames()
    file = Path(path).resolve()
    if not file.is_file() and file.name != paths.VERDICT.name:
        file = paths.VERDICT.below(file)
    root = file.parent
    if not file.is_file():
        if (root / (OUTDATED + paths.VERDICT.name)).is_file():
            raise VidmemError("a current verdict", "one that a later run contradicts", str(path), "run vidmem audit again")
        raise VidmemError("a finished audit", "no verdict.json", str(path), "give results/<run> after its run has ended")
    verdict = read_verdict(file, "results")
    table = paths.TABLE.below(root, name="matches")
    if newer := contradicting_table(file):
        warnings.warn(f"This answer is outdated: {newer} contradicts it. Run vidmem audit again.", stacklevel=2)
    is_in_run = file.name == paths.VERDICT.name
    if not has_table_of_matches(verdict):
        matches = with_scored_matches(_worst_matches(verdict), verdict, root if is_in_run else None)
    elif is_in_run and table.is_file():
        matches = read_matches(table)
    else:
        matches = _worst_matches(verdict)
        if any(n_copies(model) > len(model["content"]["worst"]) for model in verdict["models"].values()):
            warnings.warn(f"{path} has no tables/matches.csv, so the result lacks some of its copies.", stacklevel=2)
    return Result(with_all_columns(matches), dict(verdict), root)


def read_matches(file: Path) -> pd.DataFrame:
    """A table of matches from its CSV file. A missing number is NaN, a missing seed NA, and a missing text ''."""
    types = dict.fromkeys(TEXTS, str) | {SEED: SEED_TYPE}
    return load_csv(file, dtype=types, na_values={name: [""] for name in (*NUMBERS, SEED)})


def records_of(table: pd.DataFrame) -> list[dict[str, Any]]:
    """The rows of a table as JSON holds them."""
    return json.loads(table.to_json(orient="records"))


def match_records(matches: pd.DataFrame) -> list[dict[str, Any]]:
    """The same for a table of matches. A seed is a string, because JavaScript and jq would round the number."""
    return records_of(matches.astype({SEED: "string"}))


def _worst_matches(verdict: Verdict) -> pd.DataFrame:
    """The ten strongest matches of each model and kind, as a table of matches."""
    matches = []
    for name, model in verdict["models"].items():
        for kind in KINDS:
            threshold = model[kind]["definition"].get("threshold")
            for match in map(Match.from_verdict, model[kind]["worst"]):
                is_copy = bool(match.verified)
                matches.append(
                    replace(
                        match,
                        model=name,
                        kind=kind,
                        threshold=np.nan if threshold is None else threshold,
                        speed=1.0 if match.speed is None else match.speed,
                        memorized=match.memorized or is_copy,
                        tested=is_copy,
                        more_versions=False,
                    )
                )
    return table_of(matches).astype(dict.fromkeys(TEXTS, object))
