"""The parts of a verdict that say what was compared, what was left out, and how the files were read."""

from __future__ import annotations

from typing import Any, Literal, NotRequired, TypedDict

from .values import Count, Positive, Seconds, Share, Side


class TrainingItems(TypedDict):
    """The items of the training data."""

    n_clips: Count
    """Items that are listed."""
    n_compared: Count
    """Items that could be compared."""
    absent: dict[str, Positive]
    """The others, by status."""


class Unusable(TypedDict):
    """The items of one side that could not be compared."""

    n: Positive
    """Their number."""
    of: Positive
    """Number of all items on this side."""
    status: str
    """Status of the most common cause."""
    cause: str
    """The most common cause."""
    n_cause: Positive
    """Number of items with that cause."""
    file: NotRequired[str]
    """One file with that cause."""


class Coverage(TypedDict):
    """How much of the videos was compared."""

    mode: Literal["whole", "windows"]
    """Whether whole videos were read, or windows of them."""
    why: NotRequired[str]
    """Why windows were read although the configuration asks for whole videos."""
    training: SideCoverage
    """That of the training data."""
    generated: SideCoverage
    """That of the samples."""
    part: NotRequired[SearchedPart]
    """Present if `fraction` or `repeated_captions` left training items out. All answers, rates and other counts are then
    about this part alone."""
    loader: NotRequired[str]
    """Present if the training data came from a loader in Python that may give a training more than was read. It says why."""
    baseline_s: NotRequired[float]
    """Mean length of the negatives of whole videos."""
    sha256: NotRequired[str]
    """Hash of the fingerprints of the corpus's files."""
    recall: NotRequired[KeyframeRecall]
    """What the search by keyframes loses against a dense scan."""
    first_pass: NotRequired[FirstPass]
    """Present after a first pass."""


class SideDetails(TypedDict):
    """What was left out or lost of the training data, or of the samples. Each key is absent if it does not apply."""

    estimated: NotRequired[Literal[True]]
    """Present if the durations are estimated from a subset of the files."""
    n_partial: NotRequired[int]
    """Videos that break off, are damaged, or are longer than `longest_video_s`."""
    partial: NotRequired[list[PartialVideo]]
    """The twenty of them with the most seconds missing."""
    n_without_motion: NotRequired[int]
    """Videos whose file was gone or changed when their flow was due."""
    n_unread: NotRequired[int]
    """Unread files that may hold images or videos. They prevent the answer `no evidence`."""
    n_unread_containers: NotRequired[int]
    """Unread files that are event files, documents or databases."""
    n_unread_arrays: NotRequired[int]
    """Unread files that are arrays, further pages, or files whose format is not recognized at all."""
    n_read_in_part: NotRequired[int]
    """Files of which only the first image was compared."""
    unread: NotRequired[list[UnreadFile]]
    """The first twenty unread files."""
    unsplit_sheets: NotRequired[SomeFiles]
    """Samples that seem to be sheets of several samples, and were compared as one."""
    lost_captions: NotRequired[LostCaptions]
    """Items whose caption or prompt could not be read."""
    excluded: NotRequired[list[str]]
    """The first twenty patterns of the key `exclude`."""
    held_out_arrays: NotRequired[list[str]]
    """The first twenty arrays whose names say test data."""
    left_out_arrays: NotRequired[list[str]]
    """The first twenty arrays whose names say another side."""
    left_out: NotRequired[list[LeftOut]]
    """Other images and videos that were left out by their names, by reason."""


class SideCoverage(SideDetails):
    """What was compared of the training data, or of the samples."""

    compared_s: Seconds
    """Seconds that were compared."""
    present_s: Seconds | None
    """Seconds that the files have; null if the duration of no file can be read any more."""
    lost_s: Seconds
    """Seconds of whole videos that were lost to damage."""


class PartialVideo(TypedDict):
    """A video that was compared in part."""

    file: str
    """Its file."""
    compared_s: float
    """Seconds that were compared."""
    present_s: float
    """Seconds that it has."""
    reason: str
    """Why the rest was not compared."""


class UnreadFile(TypedDict):
    """A file that was not read."""

    file: str
    """Its name."""
    reason: str
    """Why it was not read."""
    reason_code: NotRequired[str]
    """[The codes](matches.md#reason-codes) of `reason`."""


class SomeFiles(TypedDict):
    """Files that have something in common."""

    n: Positive
    """Their number."""
    file: str
    """The first of them."""


class LostCaptions(SomeFiles):
    """Items without the caption that they should have."""

    reason: str
    """Why that of the first could not be read."""


class LeftOut(TypedDict):
    """The files that were left out for one reason."""

    reason: str
    """That reason."""
    reason_code: NotRequired[str]
    """[Its code](matches.md#reason-codes)."""
    n: int
    """Their number."""
    files: list[str]
    """The first twenty of them."""


class SearchedPart(TypedDict):
    """The part of the training data that was searched."""

    n_searched: Count
    """Training items of the part that could be compared."""
    n_listed: Positive
    """Training items that the sources list in all."""
    share: Share
    """`n_searched` divided by `n_listed`."""
    estimated: NotRequired[bool]
    """Present if a list is gone, so that `n_listed` follows from its fraction."""
    sources: list[PartialSource]
    """The sources of which a part was read."""


class PartialSource(TypedDict):
    """A source of the configuration of which a part was read."""

    name: str
    """Its name."""
    fraction: float
    """The size of the part."""
    seed: int
    """The seed that chose it."""
    repeated_captions: NotRequired[dict[str, Any]]
    """The source's key of that name. The part is then not random: `fraction` is its measured size, and `seed` is 0."""


class SelfTest(TypedDict):
    """A search for edited copies."""

    n: int
    """Copies that should be found."""
    found: int
    """Copies that were found."""


class KeyframeRecall(SelfTest):
    """The controls that reach the threshold in a dense scan of their source, and those that the search retrieves."""

    mean_loss: float | None
    """By how much their scores are lower than in the dense scan."""


class FirstPass(TypedDict):
    """The cheap pass that chose which training items were compared closely."""

    descriptors: str
    """Its descriptor preset."""
    flow: str
    """Its optical flow."""
    content: NotRequired[SelfTest]
    """The counts of `recall`."""
    motion: NotRequired[SelfTest]
    """The edited copies that were searched by motion, and those whose best match is their original."""


class ReadAs(TypedDict):
    """The conventions by which files were read."""

    training: list[str]
    """Conventions of the training data."""
    generated: list[str]
    """Conventions of the samples."""


class Levels(TypedDict):
    """The range of values by which some arrays were read."""

    side: Side
    """Whose arrays they are."""
    n: int
    """Number of their items."""
    black: float | list[float]
    """The value that is black, or one for each channel."""
    white: float | list[float]
    """The same for white. It equals `black` for integers that are scaled as image files are."""
    doubt: NotRequired[str]
    """Why the range may be wrong."""
