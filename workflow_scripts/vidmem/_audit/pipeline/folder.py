"""The folder of an audit that runs in one process. It has one corpus, one model and one shard, under the workflow's names."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from dataclasses import replace
from pathlib import Path

import pandas as pd

from ..._base.clip_table import clip_table, is_usable
from ..._base.shards import save_shards
from ..._base.store import load_table, save_table
from ..._base.text import on_one_line
from ..._config.audit import Audit
from ..._inputs.datasets.side_rows import is_clip
from ..._inputs.listing.source_names import setting_of
from ..._metrics.background import save_background
from ..._metrics.motion_comparison import MotionComparison
from ..._metrics.registry import KINDS
from ...errors import VidmemError
from ..calibrate.control_plan import CONTROL_COLUMNS
from ..calibrate.control_sets import controls_of
from ..calibrate.thresholds import Threshold, save_in_force
from ..decide.results import Results
from ..search.flow_sampling import background_of
from ..search.references import ReferenceShards
from .decide import FINDINGS
from .extract import Extracted
from .files import as_queries
from .records import Baseline, Corpus, GivenFrames, Matches, Negatives, Queries, Settings, Video
from .score import best_scores, limits_of
from .sources import find_sources
from .validation import validation_scores


class RunFolder:
    """Keeps features on disk, so that memory does not grow with them, and saves what the steps have found."""

    def __init__(self, audit: Audit, settings: Settings) -> None:
        self.root = Path(audit.root)
        self._audit = audit
        self._settings = settings
        (self._corpus,) = audit.audited
        (model,) = audit.models
        self._sets = {
            "generated": f"generated-{model}",
            "corpus": f"corpus-{self._corpus}",
            "controls": f"controls-{self._corpus}",
        }

    def _shard_list(self, role: str, kind: str) -> str:
        return self._audit.lists(kind, [self._sets[role]])[0]

    def as_queries(self, role: str, found: Extracted) -> Queries:
        """Save the features of the set 'generated', 'controls' or 'corpus', and open them."""
        name = self._sets[role]
        size = None if name in self._audit.unstored else self._audit.frame_size(name)
        queries = as_queries(found, self._settings, self.root / "data" / name, size)
        if role == "controls" and queries.clips.empty:  # without a row, the table lacks the columns that controls have
            clips = clip_table([], CONTROL_COLUMNS)
            self._save(f"data/{name}/0.clips", clips)
            by_kind = {kind: replace(features, clips=clips) for kind, features in queries.features.items()}
            queries = replace(queries, features=by_kind)
        for kind in ("clips", "frames", *KINDS):
            save_shards(self._shard_list(role, kind), self._audit.listed_shards(name, kind))
        if role == "generated":
            frame_lists = [self._shard_list("generated", "frames"), self._shard_list("corpus", "frames")]
            corpora = {self._corpus: self._audit.config["corpora"][self._corpus]}
            queries = replace(queries, given=GivenFrames(frame_lists, corpora))
        return queries

    def as_corpus(self, found: Extracted) -> Corpus:
        """Save the features of the corpus and the background of its motion, and open them."""
        footage = self.as_queries("corpus", found).footage
        references = {
            "content": ReferenceShards.listed(self._shard_list("corpus", "content"), "content"),
            "motion": ReferenceShards.listed(self._shard_list("corpus", "motion"), "motion"),
            "pooled": ReferenceShards.listed(self._shard_list("corpus", "motion"), "pooled"),
        }
        motion = self._audit.config["motion"]
        seed = self._settings.seed
        background = background_of(references["pooled"], self._corpus, motion["metric"], motion["background"], seed)
        path = self.root / f"background/{self._corpus}.parquet"
        save_background(path, background)
        return Corpus(references, footage, MotionComparison.of(motion, path))

    def check_training(self) -> None:
        """Raise VidmemError if no training item of the saved corpus could be read."""
        clips = load_table(self.root / f"data/{self._sets['corpus']}/0.clips.parquet")
        training = clips[is_clip(clips) & (clips["split"] != "heldout")]
        if is_usable(training).any():
            return
        got = "no image or video"
        for first in training[:1].itertuples():
            got = on_one_line(f"none of {len(training):,}; {json.loads(first.provenance).get('file')}: {first.reason}", 400)
        source = self._audit.config["corpora"][self._corpus]["sources"][0]
        raise VidmemError("a training item that can be read", got, source["path"], "check the paths and the files")

    def with_sources(self, corpus: Corpus) -> Corpus:
        """Find and save the training sources of the corpus."""
        config = self._audit.config
        sources = find_sources(corpus, setting_of(config), config["corpora"][self._corpus]["sources"], self._settings)
        sources.save(self.root / f"data/{self._sets['corpus']}/sources.parquet")
        return replace(corpus, sources=sources)

    def controls(self) -> Iterator[Video]:
        """The controls of the corpus: edited copies of training videos, which the metrics should find."""
        config = self._audit.config
        whole = {"grid": config["flow"]["grid"], "k": config["motion"]["k"]} if self._settings.whole else {}
        controls = controls_of(
            frames=self._shard_list("corpus", "frames"),
            flows=self._shard_list("corpus", "motion"),
            corpus=config["corpora"][self._corpus],
            name=self._corpus,
            controls=config["controls"],
            copied_parts=0,
            seed=config["seed"],
            part=(0, 1),
            whole=whole,
        )
        return (Video(row, frames) for row, frames in controls)

    def save_validation(self, corpus: Corpus) -> None:
        """Save the scores of the pairs with a known answer, once the controls are saved. Only the page needs them."""
        assert corpus.comparison is not None
        lists: dict[str, tuple[str, str]] = {
            kind: (self._shard_list("corpus", kind), self._shard_list("controls", kind)) for kind in KINDS
        }
        moving = self._audit.config["controls"]["moving"]
        scores = validation_scores(lists, corpus.comparison, moving, self._settings.seed, self._settings.whole)
        self._save(f"scores/validation-{self._corpus}", scores)

    def save_matches(self, matches: Matches, thresholds: Mapping[str, Threshold]) -> None:
        """Save the matches of the samples, and the thresholds in force."""
        self._save_set("generated", matches)
        save_in_force(self.root / "thresholds.json", {self._corpus: thresholds})

    def save_baseline(self, negatives: Negatives, held_out: Matches, baseline: Baseline) -> None:
        """Save what the real videos of the corpus score."""
        name = self._sets["corpus"]
        self._save_set("corpus", held_out)
        self._save(f"scores/calibration-{self._corpus}", baseline.scores)
        self._save(f"verified/{name}/0", negatives.verification)
        if self._settings.whole:
            self._save(f"data/{name}/excerpts", negatives.excerpts)
            self._save(f"negatives/{self._corpus}/0", negatives.content)

    def save_scores(self, samples: Matches, held_out: Matches, thresholds: Mapping[str, Threshold]) -> None:
        """Save the best score of each sample and of each held-out video, by every metric."""
        limits = limits_of(thresholds, self._settings.metrics.values())
        self._save_best_scores("generated", samples.queries.clips, samples, limits)
        self._save_best_scores("corpus", held_out.corpus.clip_shards.held_out, held_out, limits)

    def _save_best_scores(self, role: str, clips: pd.DataFrame, matches: Matches, limits: dict[str, float]) -> None:
        scores = best_scores(clips, [matches.table("content"), matches.table("motion")], limits)
        self._save(f"scores/{self._sets[role]}", scores)

    def save_findings(self, findings: pd.DataFrame) -> None:
        """Save the table of findings, which all answers are read from."""
        save_table(self.root / FINDINGS, findings)

    def _save_set(self, role: str, matches: Matches) -> None:
        name = self._sets[role]
        for kind in KINDS:
            self._save(f"matches/{name}/0.{kind}", matches.table(kind))
        self._save(f"segments/{name}/0", matches.segments)
        self._save(f"verified/{name}/0", matches.verification)

    def _save(self, name: str, table: pd.DataFrame | None) -> None:
        if table is not None:
            save_table(self.root / f"{name}.parquet", table)

    def results(self) -> Results:
        """All that is saved so far, as `decide` and the report read it."""
        return Results(self.root, sorted(self.root.rglob("*")), self._audit.config)
