"""Reasons: a text for people, and beside it the codes that decisions read. Standard library only.

A `Reason` is a string, so it goes wherever the public API has plain text. Any other text is a reason with the code OTHER.
Formatting a reason gives plain text, and so do JSON and pandas. So combine reasons with `joined`, `reworded` or
`caused_by`. Put them into a table with `reason_cells`, and into JSON with `storable`.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Collection, Iterable, Mapping
from enum import StrEnum, auto
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    import pandas as pd

SEPARATOR = "; "
"""Stands between the reasons of one row, and between their codes."""
REASON_COLUMNS = ("reason", "reason_code", "reason_detail")
"""The columns in which a table keeps a reason: its text, its codes, and its details as JSON."""


class Code(StrEnum):
    """The kinds of reasons that some decision tells apart. Stored tables hold these values, so none may be renamed."""

    OTHER = auto()
    """Any reason on which no decision depends, and every reason from a plugin or from a user's list."""

    # Why a file or a row is no item of its set
    NO_FOOTAGE = auto()
    """The file holds neither images nor videos."""
    FILE_ATTRIBUTES = auto()
    """macOS keeps the attributes of another file in it."""
    HIDDEN = auto()
    """The file, or a folder above it, is hidden."""
    MASK = auto()
    """The image is the mask of another file."""
    LEFTOVER = auto()
    """LeRobot left the frame behind when it saved an episode."""
    PREVIEW = auto()
    """The image is the preview of a video."""
    ASSUMED_PREVIEW = auto()
    """The image is taken for a preview without a look, because all opened images beside videos were previews."""
    STORED_TWICE = auto()
    """Other items have the same pixels in another format."""
    SECOND_FORM = auto()
    """It shows another sample again: in a grid, rescaled, interpolated or in part."""
    SAVED_INPUT = auto()
    """A trainer saved it as its input, beside its samples."""
    GIVEN = auto()
    """It was given to the model as the input of a sample."""
    REFERENCE = auto()
    """A list names it as a reference that the model is given, or it shows nothing but such a reference."""
    REAL_BESIDE_SAMPLES = auto()
    """It is named as real data, and lies among samples."""
    SAMPLES_BESIDE_REAL = auto()
    """It is named as samples, and lies among real data."""
    TRAINING_BESIDE_TEST = auto()
    """It is named as training data, and lies among test data."""
    LATENTS = auto()
    """The array has the shape of latents."""
    MAPS = auto()
    """It is named as masks, depth or other maps."""
    REPEATED_ROW = auto()
    """An earlier row of its list names the same footage."""
    NO_FURTHER_WINDOW = auto()
    """The video is too short for this window, or does not say how long it is."""

    # Why an item cannot be used
    UNREAD = auto()
    """It was not read, but may hold images or videos, so it counts against coverage. The detail says why."""
    ARRAY_SHAPE = auto()
    """The shape of the array leaves open how to read it, so the option --axes may help."""
    NO_FILE = auto()
    """Nothing lies at its path."""
    POINTER = auto()
    """A pointer of Git LFS lies in place of the file."""
    TOO_LARGE = auto()
    """An image or a frame exceeds the limits on size."""
    LARGE_MEMBER = auto()
    """The member of an archive is too large for memory."""
    UNKNOWN_SUMMARY = auto()
    """The event file has images in a form that is not read."""
    INTERNAL_ERROR = auto()
    """Our own code failed on it."""
    MISFILED_ERROR = auto()
    """It counts as undecodable because of an error whose type suggests a fault of a program."""
    LOW_INFORMATION = auto()
    """Its frames have less information than the configuration demands."""
    BLANK = auto()
    """Its frames show nothing."""
    NOISE = auto()
    """Its frames are noise. Such a reason also has the code `blank`."""
    NO_EPISODE = auto()
    """It lies in a LeRobot data set, but belongs to none of its episodes."""

    # What was noticed while an item was read
    DAMAGED_FRAMES = auto()
    """Some frames could not be decoded whole."""
    ANIMATION = auto()
    """It is an animated image, and was read as a video."""
    READ_AS_STILL = auto()
    """The file has several frames, and only the first was read."""
    FURTHER_IMAGES = auto()
    """The file has further images, which were not compared."""
    COMPOSITED = auto()
    """Transparent parts were put on a background."""
    ALPHA_TRACK = auto()
    """The video has an alpha track."""
    SCALED = auto()
    """Its levels were scaled to 8 bits. The detail, if there is one, has the levels that became black and white."""
    DOUBTFUL_RANGE = auto()
    """The values of its array contradict their range, or leave it open. The detail says how."""
    LOST_CAPTION = auto()
    """It has a caption or a prompt that cannot be read. The detail says why."""

    # What became of an item or a pair in a comparison
    NOT_RESCORED = auto()
    """The match keeps the score of the first pass, because a file could not be read again."""
    OTHER_SIZE = auto()
    """The pixel rules of other papers do not apply, because the images differ in size."""
    NOT_COMPARED = auto()
    """The item, or a part of it, was not compared."""
    LEAK = auto()
    """The item, or its example, shares footage with the other set."""
    BOTH_STAY = auto()
    """Neither of two duplicates can stand for the other."""
    CONFIRMED = auto()
    """A person has confirmed the finding on a pair."""
    OVERRULED = auto()
    """A person has changed the finding on a pair."""

    # What explains the finding on a match
    DECIDED = auto()
    """A person has decided on the pair."""
    DISMISSED = auto()
    """A file of labels gives the pair a 0."""
    TEMPLATE = auto()
    """What matches is a template of many training items."""
    REGULARIZATION = auto()
    """The training item is a regularization image."""
    CONTESTED = auto()
    """The pixels agree, but a rival in the training data is nearly as close."""
    RARE_SCENE = auto()
    """Few training files have the scene."""

    # What limits an answer, or a row of the gate
    OWN_PROMPTS = auto()
    """The bound assumes that each sample has its own prompt."""
    GRAINY = auto()
    """The samples are grainy, as noise is."""
    RAISED_THRESHOLD = auto()
    """Real items score too high for the threshold that stands in for a calibrated one."""
    NO_THRESHOLD = auto()
    """The descriptor lacks SSCD's scale, and no threshold could be calibrated for it."""
    TOO_FEW = auto()
    """There are too few prompts or samples to tell a rise from chance."""

    # Why a split puts an item where it does
    TRAINER_SAMPLE = auto()
    """A trainer generated it, and saved it among the training data. `duplicates.csv` gives such a file the code `other`."""
    BRIDGE = auto()
    """It shares footage or a scene with both sides."""
    PLACED_EARLIER = auto()
    """An earlier split has placed it."""
    DUPLICATE_PLACED_EARLIER = auto()
    """An earlier split has placed a duplicate of it."""


class Reason(str):
    """The text of one reason, or of several, with their codes. Every such text passes through this constructor.

    Args:
        codes: one code or several. The first says what the reason is mainly about.
        details: code -> a value that the text mentions and that a later step needs.

    >>> lost = Reason(Code.LOST_CAPTION, "no caption: it is too long", {Code.LOST_CAPTION: "it is too long"})
    >>> both = joined("empty file", lost)
    >>> both, code_of(both).value, has_code(both, Code.LOST_CAPTION), detail_of(both, Code.LOST_CAPTION)
    ('empty file; no caption: it is too long', 'other', True, 'it is too long')
    """

    __slots__ = ("codes", "details")
    codes: tuple[Code, ...]
    details: Mapping[Code, str]

    def __new__(cls, codes: Code | Iterable[Code], text: str, details: Mapping[Code, str] | None = None) -> Reason:
        reason = super().__new__(cls, text)
        first, *others = [codes] if isinstance(codes, Code) else dict.fromkeys(codes)
        reason.codes = (first, *(code for code in others if code is not Code.OTHER))
        reason.details = details or {}
        return reason

    def __reduce__(self) -> tuple:
        return Reason, (self.codes, str(self), self.details)


def caused_by(cause: str, code: Code, heading: str, detail: str = "") -> Reason:
    """The reason 'heading: cause' with a code, and maybe a detail for it. The codes and details of the cause follow."""
    details = {**_details_of(cause), **({code: str(detail)} if detail else {})}
    return Reason((code, *codes_of(cause)), f"{heading}: {cause}", details)


def reworded(reason: str, text: str) -> Reason:
    """A reason with another text, which usually quotes it. Its codes and details stay."""
    return Reason(codes_of(reason) or Code.OTHER, text, _details_of(reason))


def joined(*reasons: str | None) -> str:
    """Several reasons as that of one row; '' if all are empty. The first detail of each code is kept."""
    given = [reason for reason in reasons if reason]
    if not given:
        return ""
    details = {code: detail for reason in reversed(given) for code, detail in _details_of(reason).items()}
    if code_of(given[0]) is Code.UNREAD:  # outputs list such files under a heading, with all else that their rows say
        details[Code.UNREAD] = SEPARATOR.join([details.get(Code.UNREAD, given[0]), *given[1:]])
    return Reason((code for reason in given for code in codes_of(reason)), SEPARATOR.join(given), details)


def codes_of(reason: str) -> tuple[Code, ...]:
    """The codes of a reason: OTHER for plain text, and none for ''."""
    return reason.codes if isinstance(reason, Reason) else (Code.OTHER,) if reason else ()


def code_of(reason: str) -> Code | None:
    """The main code of a reason; None for ''."""
    return reason.codes[0] if isinstance(reason, Reason) else Code.OTHER if reason else None


def has_code(reason: str, *codes: Code) -> bool:
    """Whether a reason has one of some codes, as its main code or as a further one."""
    return any(code in codes for code in codes_of(reason))


def detail_of(reason: str, code: Code) -> str:
    """The value that a reason carries for a code; '' for none."""
    return _details_of(reason).get(code, "")


def _details_of(reason: str) -> Mapping[Code, str]:
    return reason.details if isinstance(reason, Reason) else {}


def reason_cells(reason: str) -> dict[str, str]:
    """A reason as plain texts in REASON_COLUMNS, for a row of a table."""
    details = _details_of(reason)
    return {
        "reason": str(reason),
        "reason_code": SEPARATOR.join(codes_of(reason)),
        "reason_detail": json.dumps(details, sort_keys=True) if details else "",
    }


def reason_columns(reasons: Collection[str]) -> dict[str, list[str]]:
    """Some reasons as the columns `reason` and `reason_code` of a table that needs no details."""
    return {"reason": [*map(str, reasons)], "reason_code": [SEPARATOR.join(codes_of(reason)) for reason in reasons]}


def reason_in(row: Mapping[str, Any]) -> str:
    """The reason that reason_cells has put into a row. Without the column `reason_detail`, it has no details."""
    if not row["reason"]:
        return ""
    details = json.loads(row.get("reason_detail") or "{}")
    codes = map(Code, (row["reason_code"] or Code.OTHER).split(SEPARATOR))
    return Reason(codes, row["reason"], {Code(code): detail for code, detail in details.items()})


def reasons_in(table: pd.DataFrame) -> list[str]:
    """The reason of each row of a table; see reason_in. To test many rows, use is_mainly or mentions."""
    columns = [column for column in REASON_COLUMNS if column in table]
    return [reason_in(dict(zip(columns, cells))) for cells in zip(*(table[column].tolist() for column in columns))]


def storable(value: Any) -> Any:
    """A value for JSON, in which each Reason has become the object of its cells. Load it with the hook `restored`.

    >>> text = json.dumps(storable({"faults": [Reason(Code.MASK, "a mask"), "plain"]}))
    >>> [code_of(fault).value for fault in json.loads(text, object_hook=restored)["faults"]]
    ['mask', 'other']
    """
    if isinstance(value, Reason):
        return reason_cells(value)
    if isinstance(value, dict):
        return {key: storable(inner) for key, inner in value.items()}
    return [*map(storable, value)] if isinstance(value, list | tuple) else value


def restored(value: Any) -> Any:
    """The reason of which `storable` has made an object. Any other value comes back as it is."""
    return reason_in(value) if isinstance(value, dict) and value.keys() == {*REASON_COLUMNS} else value


def is_mainly(table: pd.DataFrame, *codes: Code) -> pd.Series:
    """Whether the main code of each row is one of some codes; bool by row."""
    return _test_codes(table, lambda stored: stored[0] in codes)


def mentions(table: pd.DataFrame, *codes: Code) -> pd.Series:
    """Whether each row has one of some codes, as its main code or as a further one; bool by row."""
    return _test_codes(table, lambda stored: any(code in codes for code in stored))


def _test_codes(table: pd.DataFrame, test: Callable[[list[str]], bool]) -> pd.Series:
    """A table of millions of rows has only a few different cells of codes, so each of these is tested once."""
    column = table["reason_code"]
    return column.isin([cell for cell in column.unique() if test(cell.split(SEPARATOR))])
