"""The record of a verdict, which verdict.json holds: the whole audit, and the part on each model.

answer.py has the part on one kind of memorization, coverage.py what was compared, and checkpoints.py the steps of a training.
A key is NotRequired if it applies only to some audits, or if a stored verdict may lack it.
"""

from __future__ import annotations

from typing import Any, Literal, NotRequired, TypedDict

from .answer import KindVerdict, SomeOf
from .checkpoints import CheckpointRow, PossibleSteps, RunVerdict
from .coverage import Coverage, Levels, ReadAs, TrainingItems, Unusable
from .values import Count, Kind, OverallAnswer, Positive, Priority, Sentence, Sha256, Side

METHOD = 10
"""The number of the audit's method. Raise it, once for a release, if the same samples and data can get other findings."""


class Verdict(TypedDict):
    """The verdict of a vidmem audit."""

    format: Literal[3]
    """Number of this [layout](formats.md)."""
    run: str
    """Name of the run."""
    outcome: NotRequired[Outcome]
    """The answers in the words of the terminal. Scripts should read this."""
    summary: list[str]
    """The answer as printed at the end of a run. Only a line with a path or a command has over 80 characters."""
    compared: NotRequired[list[Sentence]]
    """Which of two models memorizes more. Only models with the same prompts and corpus are compared."""
    answer: AnswerSettings
    """The section `answer` of the configuration."""
    not_done: list[NotDone]
    """Results that are not defined for a model. No rate replaces them."""
    provenance: Provenance
    """The code, the weights and the data behind the numbers."""
    models: dict[str, ModelVerdict]
    """The verdict on each model, by its name."""


class Outcome(TypedDict):
    """The answers and the counts that scripts usually need."""

    answer: OverallAnswer
    """The first of these that holds for any model, by any kind."""
    models: dict[str, ModelOutcome]
    """The same for each model, by its name."""


class ModelOutcome(TypedDict):
    """The answers on one model. The answer on a kind may also be `not defined`."""

    answer: OverallAnswer
    """The first of these that holds by any kind."""
    content: str
    """The answer on content."""
    motion: NotRequired[str]
    """The answer on motion."""
    regions: NotRequired[str]
    """The answer on regions."""
    n_compared: int
    """Samples that have a score by content."""
    n_memorized: int
    """Samples that are memorized."""
    n_copies: int
    """Samples that are verified copies."""


class AnswerSettings(TypedDict):
    """The settings by which the answers were reached."""

    margin: float
    """A memorization rate that an audit should be able to rule out."""
    missing: float
    """Largest share of training items that could not be compared, and of prompts that failed."""
    enforce_margin: NotRequired[bool]
    """Whether an audit that cannot rule out `margin` is inconclusive."""


class NotDone(TypedDict):
    """An analysis that does not apply to a model."""

    model: str
    """Name of the model."""
    what: Literal["content detection", "motion detection", "guard", "inversion", "mitigation"]
    """The analysis."""
    status: Literal["not_defined"]
    """Its status."""
    reason: Sentence
    """Why it does not apply."""


class Provenance(TypedDict):
    """What an audit was made with."""

    vidmem: str
    """Version of vidmem."""
    method: NotRequired[int]
    """Number of its method. It rises with each version in which the same samples and data can get other findings."""
    commit: str | None
    """Commit of the code. It ends in `-dirty` if the checkout was edited."""
    seed: int
    """Seed of the run."""
    config_sha256: str
    """Hash of the completed configuration."""
    corpus_sha256: str
    """Hash of the training items. It depends on the processor, so compare `corpus`."""
    corpus: NotRequired[CorpusIdentity]
    """What the gate recognizes the training and held-out data by."""
    computed_by: list[str]
    """Descriptor preset and flow estimator of the scores, each with the start of its weights' SHA-256."""
    weights: NotRequired[str]
    """Where the weights of the descriptor come from."""


class CorpusIdentity(TypedDict):
    """Hashes of the training and held-out data."""

    items_sha256: str
    """Hash of the ids, captions, splits, stated copies, frame counts and statuses."""
    files_sha256: str | None
    """Hash of the files of up to 1,000 items of each corpus, and of how they are read; null if one is gone."""
    has_all_files: bool
    """Whether that hash covers every item that was compared."""
    pixels_sha256: str
    """Hash of the decoded first windows. Another machine may give another."""


class ModelVerdict(TypedDict):
    """The verdict on one model."""

    label: str
    """Display name of the model."""
    corpus: str
    """Name of the corpus that it is compared with."""
    descriptor: NotRequired[str]
    """Present if [another descriptor than SSCD](weights.md) compared the frames: its name, such as `resnet-288`."""
    content: KindVerdict
    """The answer on content, with its rates and matches."""
    motion: KindVerdict
    """The same on motion."""
    regions: NotRequired[KindVerdict]
    """The same on regions, if the configuration enables them."""
    notes: NotRequired[list[Sentence]]
    """What limits or explains the answers, the most important first."""
    note_data: NotRequired[list[StoredNote]]
    """The same notes as data."""

    prompted: bool
    """Whether the model takes a prompt. If not, every sample counts as a prompt."""
    prompts: list[str]
    """Ids of all prompts, sorted."""
    prompt_choice: NotRequired[PromptChoice]
    """Present if the prompts are captions of the corpus, or a part of a file."""
    n_prompts: Count
    """Number of prompts in the audit, the denominator of the rates by score."""
    n_ok: Count
    """Prompts that have a usable sample."""
    n_failed: Count
    """Prompts that failed or were skipped. They count as not memorized."""
    replayed: dict[Kind, list[str]]
    """Ids of the prompts that the rate by score counts, by kind."""
    replayed_scores: NotRequired[dict[Kind, dict[str, float | None]]]
    """The best score of each prompt in `replayed`. With it the gate counts at another threshold."""
    names: NotRequired[dict[str, str]]
    """The file or prompt behind each flagged or memorized id."""

    training: TrainingItems
    """Number of training items, and how many could be compared."""
    training_sources: NotRequired[TrainingSources]
    """The [sources](methods/sources.md) that the training files are of."""
    unusable: NotRequired[dict[Side, Unusable]]
    """Items that could not be compared, for each side that has any."""
    coverage: NotRequired[Coverage]
    """Seconds compared, out of the seconds present. Unusable items are not counted."""
    read_as: NotRequired[ReadAs]
    """Conventions by which the files were read, such as frames, grids or transparency."""
    levels: NotRequired[list[Levels]]
    """The values that were read as black and white, for items that come from arrays."""
    leaks: NotRequired[list[Leak]]
    """Held-out items that duplicate a training item, or are of its video. No baseline counts them."""

    doubt: NotRequired[str]
    """Why the samples may be broken, such as that they are all alike. A low rate is then uninformative."""
    doubt_code: NotRequired[str]
    """[The code](matches.md#reason-codes) of `doubt`."""
    without_input: NotRequired[SomeOf]
    """Compared samples without an input, out of all. Present if others have one, because no sample is ranked then."""
    first_frame_matches: NotRequired[SomeOf]
    """Flagged samples that match only the first frame of a training video, out of all flagged ones. The model may have been
    given these frames. Absent once the model has the key `first_frames`."""
    shared: NotRequired[SomeOf]
    """Samples that match several training items by content, out of those that match any. Present if they are the majority.
    They may share a logo or a layout rather than a scene."""
    reviewed: NotRequired[Review]
    """What a person's decisions changed."""

    checkpoints: NotRequired[list[CheckpointRow]]
    """A row for each step of each training run, in order. Present if the names of the samples state steps."""
    training_runs: NotRequired[list[RunVerdict]]
    """The [answer on each training run](methods/checkpoints.md)."""
    possible_steps: NotRequired[PossibleSteps]
    """Present if a number in the names of the samples may be a step, but was not read."""

    generated_sha256: Sha256
    """Hash of the samples. It depends on the processor."""
    samples_sha256: NotRequired[str]
    """Hash of the samples' files if they were read whole, and else of their frames."""
    model: ModelFiles
    """Where the model or its samples lie."""


class StoredNote(TypedDict):
    """One fact that limits or explains an answer."""

    kind: str
    """What it is about, such as `coverage`."""
    priority: Priority
    """1 says that something was left out or is wrong, 2 helps to read the answer, and 3 is a detail of the method."""
    numbers: dict[str, Any]
    """The numbers of its text, by name."""
    text: str
    """The note in words."""


class PromptChoice(TypedDict):
    """How vidmem chose a model's prompts."""

    rank: str
    """The model's `prompts.rank`, or `file`."""


class TrainingSources(TypedDict):
    """How the training files group into recordings, people or episodes."""

    n: Positive
    """Number of sources."""
    n_files: Positive
    """Number of training files."""
    n_versions: NotRequired[Count]
    """Files that repeat another one, as far as versions were sought."""
    found_by: str
    """How the sources were found. It is empty if each file counts as one because none is known."""
    n_held_out_takes: Count
    """Held-out items whose source is in the training data."""
    can_be_scenes: bool
    """Whether no scene holds more than a tenth of the files."""
    n_regularization: NotRequired[Count]
    """Regularization images, which the other numbers omit."""


class Leak(TypedDict):
    """A held-out item that the training data has, too."""

    held_out: str
    """Its clip id."""
    training: str
    """That of the training item."""
    score: float
    """Their score by content."""


class Review(TypedDict):
    """A person's decisions on the matches of a model."""

    n: int
    """Decisions that are about this model's matches."""
    of: int
    """All decisions in the file of labels."""
    changed: list[ChangedPair]
    """Decisions that differ from what vidmem found."""


class ChangedPair(TypedDict):
    """A pair on which a person has overruled vidmem."""

    kind: str
    """`content` or `motion`."""
    generated_file: str
    """The file of the sample, or its clip id."""
    training_file: str
    """The file of the training item, or its clip id."""
    was: str
    """What vidmem found: `copy`, `same scene` or `unrelated`."""
    now: str
    """What the person decided."""


class ModelFiles(TypedDict):
    """The files of a model."""

    path: str
    """Its folder, its name on the hub, or the path of its samples."""
    revision: str | None
    """Its commit on the hub."""
    files: dict[str, Sha256]
    """The hash of each of its files, by path."""
    components: NotRequired[dict[str, dict[str, Any]]]
    """The parts that come from elsewhere, such as an adapter, each with its own `path` and `files`."""
