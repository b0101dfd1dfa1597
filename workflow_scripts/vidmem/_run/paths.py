"""Every path of a run, stated once. Standard library only.

The top of results/<run> has what a user opens. What only vidmem reads lies in `work`. The rules, the stages, the manual's
list of files and the migration of stored runs all take their paths from here. _records/outputs says what each file holds.

A *set* is a group of clips: 'corpus-<corpus>', 'controls-<corpus>', 'generated-<model>' or 'mitigated-<name>'.
A set is stored in *shards*, and searched in *parts*.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import product
from pathlib import Path, PurePath, PurePosixPath

_FIELD = re.compile(r"\{(\w+)\}")


@dataclass(frozen=True)
class RunPath:
    """A file or a folder below the folder of a run. A field that is not filled in stays a wildcard, as Snakemake spells it.

    >>> scores = RunPath("scores") / "{set}.parquet"
    >>> scores.at("results/mine", set="corpus-films"), scores.at("results/mine")
    ('results/mine/scores/corpus-films.parquet', 'results/mine/scores/{set}.parquet')
    >>> scores(set="generated-{model}").pattern, scores.shown
    ('scores/generated-*.parquet', 'scores/<set>.parquet')
    """

    name: str

    def __truediv__(self, name: str) -> RunPath:
        return RunPath(f"{self.name}/{name}")

    def __call__(self, **fields: object) -> RunPath:
        """The same path with some fields filled in. Raises KeyError for a field that it does not have."""
        if unknown := fields.keys() - _FIELD.findall(self.name):
            raise KeyError(f"Expected a field of {self.name}. Got {', '.join(sorted(unknown))}")
        return RunPath(_FIELD.sub(lambda field: str(fields.get(field[1], field[0])), self.name))

    def at(self, root: Path | str, /, **fields: object) -> str:
        """The path in the run whose folder is `root`, as text."""
        return f"{PurePath(root).as_posix()}/{self(**fields).name}"

    def below(self, root: Path | str, /, **fields: object) -> Path:
        """The same as a Path."""
        return Path(root, self(**fields).name)

    def each(self, root: Path | str, /, **fields: str | Iterable[object]) -> list[str]:
        """The paths for all combinations of some values, as `collect` gives them. A text is a single value."""
        choices = [[values] if isinstance(values, str) else values for values in fields.values()]
        return [self.at(root, **dict(zip(fields, chosen))) for chosen in product(*choices)]

    @property
    def file_name(self) -> str:
        """The name without its folders."""
        return PurePosixPath(self.name).name

    @property
    def pattern(self) -> str:
        """The name as a pattern of the shell, with a star for each open field."""
        return _FIELD.sub("*", self.name)

    def find(self, root: Path | str, /, **fields: object) -> list[Path]:
        """The files of a run that fit, sorted."""
        return sorted(Path(root).glob(self(**fields).pattern))

    def fits(self, path: Path | str) -> bool:
        """Whether a path ends as this one does."""
        return PurePath(path).match(self.pattern)

    def root_of(self, path: Path | str) -> Path:
        """The folder of the run in which a path that fits lies."""
        return Path(path).parents[len(PurePosixPath(self.name).parts) - 1]

    @property
    def shown(self) -> str:
        """The name as the manual spells it."""
        return _FIELD.sub(r"<\1>", self.name)


# The folders of all runs, relative to where the workflow is started.

RESULTS = Path("results")
WEIGHTS = RESULTS / "weights"


def run_folder(name: str) -> str:
    """The folder of the run of a name."""
    return (RESULTS / name).as_posix()


# What a user opens.

REPORT = RunPath("report.html")
REPORT_MEDIA = RunPath("report")
VERDICT = RunPath("verdict.json")
METRICS = RunPath("metrics.json")
STATEMENT = RunPath("statement.md")
CONTENT = RunPath("content.{ending}")
TABLES = RunPath("tables")
TABLE = TABLES / "{name}.csv"
PRINTED_TABLE = TABLES / "{name}.{ending}"
FIGURES = RunPath("figures")
FIGURE = FIGURES / "{name}.png"
PAPER = RunPath("paper")
PAPER_FILE = PAPER / "{name}"
PAPER_DOCUMENT = PAPER / "paper.tex"
CLIPS = RunPath("clips")
CLIP_INDEX = CLIPS / "{model}.csv"
PLAYABLE_CLIP = CLIPS / "{model}-{rank}.mp4"
CURATED_PROMPTS = RunPath("prompts/curated-{corpus}.{ending}")
DETECTORS = RunPath("detection/{model}.json")
ONE_STEP_SCORES = RunPath("detection/{model}.one_step.parquet")
CONVERTED_MODEL = RunPath("converted/{conversion}")

# The answers of the other commands.

GATE = RunPath("gate.{ending}")
GATE_FILES = tuple(GATE(ending=ending) for ending in ("txt", "csv", "json", "md"))
FIND = RunPath("find.{ending}")
FIND_PAGE = RunPath("find/{digest}.html")
LITERATURE = RunPath("literature.{ending}")
COLLECTION = RunPath("collection.{ending}")
HIDDEN = RunPath("hidden.{ending}")
TRIAL = RunPath("trial.{ending}")
PART = RunPath("part.{ending}")
ESTIMATE = RunPath("estimate.json")
PREFLIGHT = RunPath("preflight.{ending}")
DUPLICATES = RunPath("duplicates.{ending}")
DUPLICATE_PAIRS = RunPath("pairs.csv")
DUPLICATE_CAPTIONS = RunPath("captions.csv")
ALL_FILES = RunPath("files.csv")
FILE_LIST = RunPath("{name}.txt")
SHORTENED_LISTS = RunPath("kept-lists")
KEPT_ROWS = RunPath("kept-rows.json")
SPLIT = RunPath("split.{ending}")
SPLIT_FILES = RunPath("split-files.csv")
INVMM = RunPath("invmm.{ending}")

# What a run is, and what it was asked.

MARK = RunPath(".vidmem-run.json")
AUDIT_SETTINGS = RunPath("audit.yaml")
DUPLICATE_SETTINGS = RunPath("duplicates.yaml")
WRITTEN_SETTINGS = RunPath(".written.yaml")
INVERT_OPTIONS = RunPath("options.json")
INPUT_NOTES = RunPath("inputs.json")

# Working files: records, logs and caches.

WORK = RunPath("work")
SHARDING = WORK / "sharding.json"
LOGS = WORK / "logs"
LOG = LOGS / "{job}.log"
BENCHMARKS = WORK / "benchmarks"
BENCHMARK = BENCHMARKS / "{job}.tsv"
STEP_TIMES = BENCHMARKS / "generate_clips/{model}.{shard}.steps.parquet"
KEPT_LISTS = WORK / "lists"
GUESSES = WORK / "guesses"
FILE_CONTENTS = WORK / "file-contents.jsonl"
EXTRACTED = WORK / "extracted"
DECODED = WORK / "decoded"
FOLLOW = WORK / "follow"
FOLLOWED = WORK / "followed.json"

# Inputs and prompts.

CORPUS_RECORDS = WORK / "corpora"
CORPUS_RECORD = CORPUS_RECORDS / "{corpus}.{source}.json"
MODEL_RECORDS = WORK / "models"
MODEL_RECORD = MODEL_RECORDS / "{model}.json"
PROMPT_TABLES = WORK / "prompts"
PROMPTS = PROMPT_TABLES / "{model}.parquet"
NEGATIVE_PROMPTS = PROMPT_TABLES / "{model}.negatives.parquet"
CAPTION_SIGNALS = PROMPT_TABLES / "signals-{corpus}.parquet"
CURATION = WORK / "curation"
CURATION_SAMPLE = CURATION / "{corpus}/sample.{ending}"
POOLED_BLOCK = CURATION / "{corpus}/pooled/{block}.{ending}"
LINKED_TILE = CURATION / "{corpus}/links/{tile}.parquet"
CAPTION_TARGETS = CURATION / "{corpus}/targets.parquet"
CAPTION_NGRAMS = CURATION / "{corpus}/ngrams.parquet"
CAPTION_TILE = CURATION / "{corpus}/captions/{tile}.parquet"

# Frames and features. A list of shards names them without their folder, so the files of a set lie together.

DATA = WORK / "data"
SET = DATA / "{set}"
SHARD_LIST = SET / "shards-{kind}.json"
SHARD_FILE = SET / "{shard}.{ending}"
CLIP_TABLE = SHARD_FILE(ending="clips.parquet")
PAIRED_CLIP_TABLE = SHARD_FILE(ending="videos.parquet")
FRAMES = SHARD_FILE(ending="frames.npy")
DESCRIPTORS = SHARD_FILE(ending="descriptors.npy")
DESCRIPTOR_ROWS = SHARD_FILE(ending="descriptors.parquet")
FLOWS = SHARD_FILE(ending="flows.npy")
POOLED_FLOWS = SHARD_FILE(ending="pooled.npy")
FLOW_ROWS = SHARD_FILE(ending="flows.parquet")
REGIONS = SHARD_FILE(ending="regions.npy")
REGION_ROWS = SHARD_FILE(ending="regions.parquet")
GUIDANCE = SHARD_FILE(ending="guidance.parquet")
PROBES = SHARD_FILE(ending="probe.parquet")
ADJUSTMENTS = SHARD_FILE(ending="adjusted.parquet")
SOURCES = SET(set="corpus-{corpus}") / "sources.parquet"
EXCERPTS = SET(set="corpus-{corpus}") / "excerpts.parquet"
REGION_NEGATIVES = SET(set="corpus-{corpus}") / "negatives.json"

# Search and verification.

BACKGROUND = WORK / "background/{corpus}.parquet"
INDEXES = WORK / "index"
INDEX = INDEXES / "{corpus}/{kind}.faiss"
INDEX_LISTS = INDEXES / "{corpus}/{kind}.lists"
INDEX_RECORD = INDEXES / "{corpus}/{kind}.json"
INDEX_CERTIFICATE = INDEXES / "{corpus}/{kind}.certificate.json"
TRAINED_INDEX = INDEXES / "{corpus}/{kind}.trained"
INDEX_PART = INDEXES / "{corpus}/{kind}.{part}.part"
MATCHES = WORK / "matches/{set}/{part}.{kind}.parquet"
CONTROL_MATCHES = MATCHES(set="controls-{corpus}", kind="calibration")
SEGMENTS = WORK / "segments/{set}/{part}.parquet"
VERIFIED = WORK / "verified/{set}/{part}.parquet"
MATCHED_REGIONS = WORK / "regions/{set}/{part}.parquet"
PAIRS = WORK / "pairs/{set}.parquet"
SLICES = WORK / "slices"
MOTION_REQUESTS = SLICES / "{set}/requests.parquet"
MOTION_FIELDS = SLICES / "{set}/fields.npy"
SCANNED_SLICE = SLICES / "{set}/{slice}.parquet"
MOTION_CANDIDATES = SLICES / "{set}/candidates.parquet"

# Scores, thresholds and findings.

NEGATIVES = WORK / "negatives/{corpus}/{part}.parquet"
MOTION_NEGATIVES = WORK / "negatives-motion/{corpus}/{part}.parquet"
SCORES = WORK / "scores/{set}.parquet"
VALIDATION_SCORES = SCORES(set="validation-{corpus}")
CALIBRATION_SCORES = SCORES(set="calibration-{corpus}")
CALIBRATED_THRESHOLDS = WORK / "scores/thresholds-{corpus}.json"
THRESHOLDS = WORK / "thresholds.json"
FINDINGS = WORK / "findings.parquet"
DETECTION_TABLE = WORK / "detection/tables/{name}.parquet"
TABLE_TEXTS = WORK / "tables/{subject}.json"

# Inversion and training.

INVERSIONS = WORK / "inversion"
INVERSION_SCORES = INVERSIONS / "{inversion}/{shard}.parquet"
INVERTED_NOISE = INVERSIONS / "{inversion}/{shard}.safetensors"
MEMBERSHIP = INVERSIONS / "{inversion}/membership.parquet"
CHANCE = INVERSIONS / "{inversion}/chance.parquet"
TRAINING = WORK / "train"
TRAINING_FRAMES = TRAINING / "corpus-{corpus}/{shard}.frames.npy"
TRAINING_CLIPS = TRAINING / "corpus-{corpus}/{shard}.clips.parquet"
AUTOENCODER = TRAINING / "autoencoder"
AUTOENCODER_CEILING = AUTOENCODER / "ceiling.json"
TRAINING_CHECKPOINT = TRAINING / "{kind}.checkpoint"

# Working files of the other commands.

DUPLICATE_PART = WORK / "duplicates/{part}.parquet"
DUPLICATE_RECALL = WORK / "duplicates/recall.json"
MEASURED_COLLECTION = WORK / "collection"
INVERT_STATES = WORK / "inversions"
INVERT_MODEL = WORK / "model.json"
INVERT_WEIGHTS = WORK / "weights.json"
INVERT_LOADING = WORK / "loading.json"
