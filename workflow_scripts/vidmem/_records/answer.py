"""The part of a verdict on one kind of memorization: the answer, the rates behind it, and the strongest matches."""

from __future__ import annotations

from typing import Annotated, Literal, NotRequired, TypedDict

from .match import StoredMatch
from .values import AnswerWord, Count, Counted, Positive, Rules, Sentence, Share

Strongest = Annotated[list[StoredMatch], Rules(maxItems=10)]


class SomeOf(TypedDict):
    """A count, and the count that it is a part of."""

    n: Count
    """The part."""
    of: Count
    """The whole."""


class ScoreRate(TypedDict):
    """A rate by score."""

    share: Share | None
    """The [rate by score](methods/answer.md#rates): the prompts that reach the threshold, copies or not.
    It is null if nothing has a score."""
    low: Share | None
    """Lower end of its interval."""
    high: Share | None
    """Upper end of its interval."""


class ScoreBaseline(ScoreRate):
    """The rate at which the threshold flags real items that no model was trained on."""

    n: Positive
    """Number of the real items."""
    n_scored: Count
    """Real items that have a score. The others are not flagged."""
    source: NotRequired[Literal["training"]]
    """Present if training items stand in, each searched among the other sources. That happens if nothing is held out, or
    if every held-out item is a leak."""


class Rate(TypedDict):
    """A rate among the items that have a score."""

    n: Positive
    """Items that have a score."""
    rate: Share
    """The fraction of them that count."""
    low: Share
    """Lower end of its interval."""
    high: Share
    """Upper end of its interval."""


class ComparedRate(Rate):
    """A rate of samples beside that of real items."""

    baseline: Rate | None
    """The rate of real items; null without any."""


class DecidingRate(ComparedRate):
    """The rate that an answer rests on."""

    counts: Counted
    """What is counted."""
    count: Count
    """How many of the `n` count."""


class KindVerdict(ScoreRate):
    """The verdict on one model by content, motion or regions."""

    answer: AnswerWord
    """The answer. `replays` means memorized."""
    rule: NotRequired[str]
    """The [rule](methods/answer.md#the-rules) that gave the answer."""
    reason: Sentence
    """Why the answer is this one, and which seconds were not compared."""
    reason_code: NotRequired[str]
    """[The codes](matches.md#reason-codes) of `reason`, for what `rule` does not tell."""
    text: NotRequired[str]
    """Why the answer is this one, as the terminal, the page and the statement say it."""
    remedy: NotRequired[str]
    """What would settle an inconclusive answer."""
    rests_on: NotRequired[DecidingRate]
    """The rate that the answer rests on, beside its baseline."""
    bound: NotRequired[Share]
    """The highest memorization rate that could have gone unnoticed, at the measured `recall`. 1 rules out no rate."""
    recall: NotRequired[StatedRecall]
    """What the search finds of edited copies."""
    definition: Definition
    """The metric, the threshold and the other settings that define memorization, as in the section of the configuration."""
    worst: Strongest
    """The strongest matches, copies first."""

    memorized: NotRequired[MemorizedRate]
    """Samples that are verified copies, or single out one training source by a wider margin than real items do. Only
    content has this key."""
    verified: NotRequired[VerifiedCopies]
    """Samples whose pixels confirm a copy. Only content has this key."""
    findings: NotRequired[Findings | None]
    """The rates of copies and of scenes. Only content has this key, and it is null for a model that is given frames."""
    templates: NotRequired[Templates]
    """Samples that show a template which many training items have, such as a watermark."""
    n_copies: NotRequired[Count]
    """For motion: the verified copies that also match their source by it."""
    per_sample: NotRequired[ComparedRate | None]
    """Rate of flagged samples outside templates, with an interval that is clustered by prompt; null without a score."""
    beyond_input: NotRequired[ComparedRate | None]
    """For a model that is given frames, the rate that decides: flagged samples among those that do not start from a
    held-out video. Its baseline is the rate at which the others reproduce their true continuations."""

    n_scored: Count
    """Prompts that have a score. The others count as not memorized."""
    tries: Positive
    """Samples of a prompt of which any counts; 1 if all must be memorized."""
    held_out: ScoreBaseline | None
    """The baseline of `share`, which a model must exceed; null without real items."""
    against_training: NotRequired[Literal[True]]
    """Present if [the answer's baseline](methods/answer.md#which-real-items-count) consists of training items, although
    `held_out` has held-out ones."""
    difference: Difference | None
    """Excess of the rate over its baseline; null without a baseline."""
    calibrated: NotRequired[CalibratedAnswer]
    """The answer at a calibrated threshold. Absent if the threshold in force is calibrated, or if there are too few items."""
    dismissed: NotRequired[Dismissed]
    """Prompts whose matches were dismissed by the label 0. `share` still counts them."""


class Definition(TypedDict):
    """What counts as memorized. It has the further keys of its section of the configuration."""

    metric: str
    """Name of the metric."""
    threshold: float | None
    """The threshold in force, also where the calibration chose it. It is null if another encoder has none."""
    samples: NotRequired[str]
    """Whether `any` sample of a prompt makes it count, or `every` one must."""
    k: NotRequired[int]
    """For motion: frame pairs of a window."""
    false_positive_rate: NotRequired[float]
    """Present if the threshold is calibrated: the rate that it was chosen for."""
    uncalibrated: NotRequired[Uncalibrated]
    """Present if the threshold should have been calibrated, and another is in force, or none."""


class Uncalibrated(TypedDict):
    """Why the calibrated threshold is not used."""

    n: int
    """Real sources that the calibration had."""
    needs: int
    """Real sources that its false-positive rate needs."""
    reason: NotRequired[str]
    """The reason, if there is another one than their number."""
    reason_code: NotRequired[str]
    """[The code](matches.md#reason-codes) of `reason`."""


class StatedRecall(TypedDict):
    """The self-test of the search, on edited copies of training items."""

    found: Count
    """Copies that the search finds at this threshold, or by content passes on to verification."""
    n: Count
    """All copies. It is 0 if recall was not measured."""
    text: NotRequired[str]
    """For motion: the recall in words, with which the answer's `text` ends."""


class Difference(TypedDict):
    """A difference of two rates."""

    value: Annotated[float, Rules(minimum=-1, maximum=1)]
    """The difference."""
    low: Annotated[float, Rules(minimum=-1.5, maximum=1)]
    """Lower end of its interval. Where any sample of a prompt counts, it is relative to as many independent real items."""
    high: Annotated[float, Rules(minimum=-1, maximum=1.5)]
    """Upper end of its interval."""


class CalibratedAnswer(ScoreRate):
    """The answer at a threshold that hardly any real item reaches."""

    threshold: float
    """That threshold."""
    rate: Share
    """The false-positive rate that it was chosen for."""
    n: Positive
    """Training items that chose it. Each was searched against all other scenes."""
    answer: AnswerWord
    """The answer."""
    reason: Sentence
    """Why the answer is this one."""
    held_out: ScoreBaseline | None
    """The baseline at that threshold."""


class Dismissed(TypedDict):
    """What a file of labels takes out of the rate by score."""

    n: Positive
    """Prompts whose matches were dismissed."""
    share: Share
    """The rate by score without them."""


class MemorizedRate(Rate):
    """The memorization rate, and the samples behind it."""

    count: Count
    """Memorized samples."""
    sources: list[ExposedSource]
    """The training sources that they expose."""
    prompts: NotRequired[list[str]]
    """Ids of their prompts."""
    unverified: SomeSamples
    """The memorized samples that are no verified copies."""
    contested: NotRequired[SomeSamples]
    """Other samples whose pixels agree with a training item, and that fail only because a rival is nearly as close."""
    rare_scenes: SomeSamples
    """Other samples that show a scene which few training files have, where the source of those is not known."""
    sources_could_decide: NotRequired[bool]
    """Whether stated sources could make those samples count."""
    n_common_scenes: Count
    """Other samples that show a scene of many training files."""
    n_regularization: NotRequired[Count]
    """Flagged samples whose match is a regularization image."""
    test: NotRequired[StatedRankTest]
    """The rank test. Without real items, and for a model that is given frames, only copies are memorized."""


SampleList = Literal["unverified", "contested", "rare_scenes"]
"""A key of MemorizedRate that names samples."""


class ExposedSource(TypedDict):
    """A training source that memorized samples show."""

    name: str
    """Its name."""
    samples: int
    """Number of these samples."""
    training: list[str]
    """Ids of the training items that they show."""


class SomeSamples(TypedDict):
    """Samples of one sort."""

    n: Count
    """Their number."""
    worst: Strongest
    """Their strongest matches."""


class StatedRankTest(TypedDict):
    """How real items decide which unverified samples are memorized."""

    threshold: float
    """Lowest score from which a sample or a real item is memorized."""
    highest_threshold: float
    """That score for the one with the closest rivals."""
    margin: NotRequired[float]
    """By so much a score must exceed the mean of the next three sources."""
    n_real: Positive
    """Real sources that set the thresholds."""
    held_out: bool
    """Whether they are held out."""
    n_verified: NotRequired[Count]
    """Real items that verify as copies and are no duplicates."""
    n_takes: NotRequired[Count]
    """Real items that are probably takes of a training source."""
    target_rate: NotRequired[Share]
    """The configured false-positive rate."""
    n_real_needed: NotRequired[Count]
    """Real sources that this rate needs."""
    false_positive_rate: Share
    """Highest expected rate of a model without memorization."""
    expected_by_chance: NotRequired[float]
    """The false-positive rate times the samples that are no copies."""
    p: Share
    """Probability of so many memorized samples from such a model."""


class VerifiedCopies(TypedDict):
    """The copies among the samples, and among real items."""

    n: Count
    """Samples that are verified copies."""
    of: Count
    """All usable samples."""
    high: Share
    """Upper end of the one-sided exact interval of their rate."""
    training: list[Annotated[list[str], Rules(minItems=1)]]
    """The copied training items, each as the ids of its duplicates."""
    stills: bool
    """Whether the corpus has images only."""
    n_worth_a_look: Count
    """Samples below the threshold that score as some real copies do."""
    held_out: RealCopies
    """Held-out items that also pass verification."""
    baseline: NotRequired[RealCopies]
    """The same for the real items of the baseline, without leaks. They are held-out items, or else training items."""
    p: NotRequired[float]
    """Where real items verify: the one-sided exact test of both counts."""
    mismatch: NotRequired[Mismatch]
    """Where real items verify: how loose the closest copy is on each side."""
    untested: NotRequired[Untested]
    """Samples with a pair whose frames could not be read again."""
    n_set_aside: NotRequired[Positive]
    """Verified copies among the files that were left out of the samples by their names. `n` does not count them."""


class RealCopies(SomeOf):
    """The `n` of `of` real items that pass verification."""

    pairs: NotRequired[list[RealPair]]
    """The ten closest."""


class RealPair(TypedDict):
    """A real item and the training item that it verifies with. A file is absent if the item has none."""

    held_out: NotRequired[str]
    """Clip id of the real item, in `held_out`."""
    held_out_file: NotRequired[str]
    """Its file."""
    real: NotRequired[str]
    """Clip id of the real item, in `baseline`."""
    real_file: NotRequired[str]
    """Its file."""
    training: str
    """Clip id of the training item."""
    training_file: NotRequired[str]
    """Its file."""
    score: NotRequired[float]
    """Their score, in `held_out`."""


class Mismatch(TypedDict):
    """How loose a copy is. It is 0 for an exact one."""

    samples: float | None
    """That of the closest copy among the samples."""
    real: float | None
    """That of the closest copy among the real items."""
    p: NotRequired[float]
    """Probability that some sample comes this close by chance. It is 1 if a real item does."""


class Untested(TypedDict):
    """Samples that could not be verified."""

    n: Positive
    """Their number."""
    reason: str
    """The reason of one of them."""


RealPairs = Literal["neighbours", "moments"]
"""The two sorts of real pairs on which the verifier is checked."""


class Findings(TypedDict):
    """What the verifier sees in the samples and in real items."""

    copies: ComparedRate | None
    """Rate of the samples that are copies."""
    same_scene: ComparedRate | None
    """Rate of those that show the same scene, and are no copies."""
    scenes_memorized: bool
    """Whether the answer is memorized, and real items share the scene of a training item less often."""
    check: dict[RealPairs, SomeOf]
    """Real pairs that verify as copies, out of those that share a scene. `neighbours` are real items with their best match,
    and `moments` are two moments of one training video."""


class Templates(TypedDict):
    """Matches that a template explains."""

    n: Count
    """Samples that show one."""
    replayed: list[str]
    """Ids of the prompts with a sample that is flagged without templates."""
    shared: NotRequired[Annotated[int, Rules(minimum=3)]]
    """The most frequent template is in at least so many training items."""
    training: NotRequired[str]
    """Clip id of one of them."""
    training_file: NotRequired[str]
    """Its file."""
