"""The results of a run: every file by its path in _run/paths.py, and what the configuration says of the audit."""

from __future__ import annotations

import copy
import math
import re
from collections.abc import Callable, Hashable, Iterable, Mapping
from fnmatch import translate
from functools import cached_property, partial
from pathlib import Path
from typing import Any, Self

import pandas as pd

from ..._base.clip_shards import ClipShards
from ..._base.machine.system import relative
from ..._base.set_aside import without_set_aside
from ..._base.shards import load_shards
from ..._base.statistics import IntervalRule
from ..._base.store import load_csv, load_table, load_tables, stacked
from ..._config.audit import described
from ..._config.descriptor_words import descriptor_of
from ..._inputs.datasets.clip_frames import Frames
from ..._metrics.motion_comparison import MotionComparison
from ..._metrics.registry import KINDS, REGIONS
from ..._run import paths
from ..._run.opened import OpenRun
from ..._run.paths import RunPath
from ..._upgrade.layout import todays_name
from ...errors import VidmemError
from ..calibrate.thresholds import Threshold, load_in_force
from ..extract.clip_features import ClipFeatures, listed_features
from ..extract.scale import Scale
from ..search.references import ReferenceShards
from ..search.scores import COLUMNS as SCORE_COLUMNS
from ..sources.table import Sources, versions_in
from ..verify.grades import verification_table
from .prompts import with_named_prompts
from .review import decided_pairs, reviewed_clips, with_decisions

_USER_TEXTS = [
    *("model", "corpus", "source", "file", "caption", "prompt", "generated_file", "training_file", "training_source"),
    *(f"{kind}_{name}" for kind in ("content", "motion") for name in ("model", "generated_file", "prompt")),
]
"""Columns with the user's names and words. A folder of samples may be named 1000, after its checkpoint."""


class Results:
    """Files of a run by their names. Only files that a job declares can be opened, so that it runs again when they change.

    Attributes:
        root: folder of the run.
        settings: sections of the completed configuration that the job declares.
        computed: what compute_once has kept. Results with the same corpora and baseline may share it.
    """

    def __init__(self, root: Path | str, files: Iterable[Path | str], settings: Mapping[str, Any]):
        self.root = Path(root)
        self.settings = settings
        self._files = {relative(path, root): str(path) for path in files}
        self._read: dict[Hashable, pd.DataFrame] = {}
        self.computed: dict[Hashable, Any] = {}
        self._clip_shards: dict[str, ClipShards] = {}
        self._matched_sources: dict[str, Sources] = {}
        self._decisions: dict[tuple[str, str], Mapping[tuple[str, str, str], str]] = {}
        self._with_set_aside = False

    @classmethod
    def of(cls, run: OpenRun) -> Self:
        """The results that a stage may read."""
        results = cls(run.audit.root, run.files, run.settings)
        results.computed = run.computed
        return results

    @classmethod
    def stored(cls, root: Path, settings: Mapping[str, Any]) -> Self:
        """All files in the folder of a finished run, whichever version of vidmem made it."""
        results = cls(root, [], settings)
        results._files = {todays_name(relative(path, root)): str(path) for path in sorted(root.rglob("*"))}
        return results

    def with_set_aside(self) -> Self:
        """The same results, in which the files that are set aside count as samples; see _base/set_aside.py."""
        results = copy.copy(self)
        results._with_set_aside = True
        results._read = {}
        results._matched_sources = {}
        results._decisions = {}
        results._clip_shards = {name: shards for name, shards in self._clip_shards.items() if name.startswith("corpus-")}
        return results

    # What the configuration says.

    @property
    def descriptor(self) -> str:
        """Name of the audit's descriptor."""
        return descriptor_of(self.settings)

    @cached_property
    def models(self) -> dict[str, dict[str, Any]]:
        """Model -> its label, its corpus, and whether it takes prompts."""
        return {name: described(name, model) for name, model in self.settings["models"].items()}

    @cached_property
    def corpora(self) -> list[str]:
        """Names of the corpora that models are audited against, sorted."""
        return sorted({about["corpus"] for about in self.models.values()})

    def models_on(self, corpus: str) -> list[str]:
        """Names of the models that are audited against a corpus."""
        return [name for name, about in self.models.items() if about["corpus"] == corpus]

    @property
    def kinds(self) -> list[str]:
        """What the audit gives a verdict on; each is a section of the configuration."""
        if self.settings[REGIONS]["use"]:
            return [*KINDS, REGIONS]
        return list(KINDS)

    @property
    def interval(self) -> IntervalRule:
        """How intervals are computed."""
        return IntervalRule(**self.settings["interval"])

    # What earlier stages made. A set of clips is named as its folder: 'generated-<model>', 'corpus-<corpus>'.

    def declare(self, files: Iterable[Path | str]) -> None:
        """Let further files be opened, which this process has made in the meantime."""
        self._files |= {relative(path, self.root): str(path) for path in files}

    def file(self, path: RunPath) -> str:
        """Where a file of the run lies.

        Raises:
            VidmemError: the job does not declare it.
        """
        if path.name not in self._files:
            raise VidmemError("a file that the job declares", path.name, "its inputs", "FILES in rules/inputs/exhibits.smk")
        return self._files[path.name]

    def files(self, path: RunPath) -> list[str]:
        """The files that fit a path with open fields, in the order in which the job declares them."""
        fits = re.compile(translate(path.pattern)).match
        return [file for name, file in self._files.items() if fits(name)]

    def lists(self, kind: str) -> dict[str, str]:
        """Set of clips -> path of the list of its shards, of one kind."""
        return {Path(path).parent.name: path for path in self.files(paths.SHARD_LIST(kind=kind))}

    def scores(self, clips: str) -> pd.DataFrame:
        """Scores of a set of clips, as score_clips writes them."""
        self.file(paths.SCORES(set=clips))  # its error names a file that the job does not declare
        return self.reviewed(clips, self.stored_scores(clips))

    def stored_scores(self, clips: str) -> pd.DataFrame:
        """The scores of a set without a person's decisions. The table is empty for `compare`, which stores no scores."""
        files = self.files(paths.SCORES(set=clips))
        if not files:
            return pd.DataFrame(columns=SCORE_COLUMNS)
        return self.read_once(partial(load_table, files[0]), files[0])

    def reviewed(self, clips: str, scores: pd.DataFrame) -> pd.DataFrame:
        """Some scores of a set, with a person's decisions applied; see with_decisions."""
        role, _, model = clips.partition("-")
        if role != "generated":
            return scores
        decided = self.decisions(model)
        for kind in {kind for kind, *_ in decided}:
            pattern = paths.MATCHES(set=clips, kind=kind)
            if self.files(pattern):  # the early answer has no matches by motion
                scores = with_decisions(scores, decided, kind, self.settings[kind]["metric"], self.parts_once(pattern))
        return scores

    def decisions(self, model: str) -> Mapping[tuple[str, str, str], str]:
        """A person's decisions on the samples of a model and their training clips, if the job declares the labels."""
        path = self.settings.get("labels", {}).get("file")
        if not path:
            return {}
        if (path, model) not in self._decisions:
            samples = self.clips(f"generated-{model}")
            corpus = f"corpus-{self.models[model]['corpus']}"
            training = self.read_once(lambda: reviewed_clips(path, self.clip_shards(corpus)), ("reviewed", path, corpus))
            self._decisions[path, model] = decided_pairs(path, samples, training)
        return self._decisions[path, model]

    def clip_shards(self, clips: str) -> ClipShards:
        """Clip table of a set, as a stream or by id."""
        if clips not in self._clip_shards:
            lists = self.files(paths.SHARD_LIST(set=clips))  # that of the flows may have only the paired videos
            shards = load_shards(min(lists, key=paths.SHARD_LIST(kind="motion").fits))
            self._clip_shards[clips] = ClipShards(shards["clips"], self._with_set_aside)
        return self._clip_shards[clips]

    def clips(self, clips: str) -> pd.DataFrame:
        """The whole clip table of a set of samples or controls. For a corpus, which may be large, use `clip_shards`."""
        return self.read_once(lambda: with_named_prompts(stacked(list(self.clip_shards(clips).each()))), ("clips", clips))

    def features(self, clips: str, kind: str, chosen: Iterable[str] | None = None) -> ClipFeatures:
        """Features of a set of clips, of all or of the chosen ones; see listed_features."""
        wanted = None if chosen is None else set(chosen)
        listed = "content" if kind == REGIONS else kind  # regions are listed as descriptors are
        return listed_features(self.file(paths.SHARD_LIST(set=clips, kind=kind)), listed, wanted)

    def parts(self, path: RunPath) -> pd.DataFrame:
        """The tables that fit a path with open fields, as one."""
        table = load_tables(self.files(path))
        return table if self._with_set_aside else without_set_aside(table, "query")

    def parts_once(self, path: RunPath) -> pd.DataFrame:
        """The same as `parts`, but the files are read only at the first call."""
        return self.read_once(partial(self.parts, path), ("parts", path))

    def verification(self, clips: str) -> pd.DataFrame:
        """The verifier's table of a set; see _audit/verify/grades.py. It is empty if the job declares no such files."""
        pattern = paths.VERIFIED(set=clips)
        return self.parts_once(pattern) if self.files(pattern) else verification_table()

    def sources(self, corpus: str) -> Sources:
        """The training sources of a corpus. Without a table of them, as in `compare`, each video is a source by itself."""
        files = self.files(paths.SOURCES(corpus=corpus))

        def load() -> Sources:
            return Sources.load(files[0]) if files else Sources()

        return self.compute_once(load, ("sources", corpus))

    def matched_sources(self, model: str) -> Sources:
        """The sources of a model's corpus, with the further versions that were found around the matches of its samples."""
        if model not in self._matched_sources:
            groups = versions_in(self.verification(f"generated-{model}"))
            self._matched_sources[model] = self.sources(self.models[model]["corpus"]).with_versions(groups)
        return self._matched_sources[model]

    def descriptors(self, clips: str) -> ReferenceShards:
        """The descriptors of a set, of which one shard is open at a time."""
        return ReferenceShards.listed(self.file(paths.SHARD_LIST(set=clips, kind="content")), "content")

    def thresholds(self, corpus: str) -> dict[str, float]:
        """Metric -> threshold in force on a corpus; NaN if the calibration had too few negatives."""
        return {metric: math.nan if one.value is None else one.value for metric, one in self.in_force[corpus].items()}

    def scale(self, corpus: str) -> Scale:
        """The scale of the scores by content on a corpus."""
        return self.in_force[corpus][self.settings["content"]["metric"]].scale

    @cached_property
    def in_force(self) -> dict[str, dict[str, Threshold]]:
        """Corpus -> metric -> the threshold in force, with how it was chosen."""
        return load_in_force(self.file(paths.THRESHOLDS))

    def comparison(self, corpus: str) -> MotionComparison:
        """How motion is compared on a corpus."""
        return MotionComparison.of(self.settings["motion"], self.file(paths.BACKGROUND(corpus=corpus)))

    @cached_property
    def frames(self) -> Frames:
        """Frames of all sets whose lists of frames the job declares."""
        return Frames.listed(list(self.lists("frames").values()), self.settings["corpora"])

    def table(self, name: str, **options: Any) -> pd.DataFrame:
        """A table of the folder tables, as another job saved it. Names stay strings, even if they look like numbers.

        Args:
            options: see load_csv.
        """
        dtype = options.pop("dtype", {})
        if isinstance(dtype, dict):
            dtype = dict.fromkeys(_USER_TEXTS, str) | dtype
        return load_csv(self.file(paths.TABLE(name=name)), dtype=dtype, **options)

    def compute_once[Value](self, compute: Callable[[], Value], key: Hashable) -> Value:
        """As read_once, for a value that a further sample does not change. `--follow` keeps these between updates."""
        if key not in self.computed:
            self.computed[key] = compute()
        return self.computed[key]

    def read_once(self, read: Callable[[], pd.DataFrame], key: Hashable) -> pd.DataFrame:
        """The table that `read` gives. It is kept in memory under `key`, so callers must not change it."""
        if key not in self._read:
            self._read[key] = read()
        return self._read[key]
