"""The codes of reasons in tables that were stored without them. This is the only place that reads the text of a reason.

The wordings are those of the releases up to 0.7.0, and must not follow later changes. `Code` in `_base/reasons.py` explains
the codes.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Collection
from functools import lru_cache
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    import pandas as pd

CODE_COLUMNS = frozenset({"reason_code", "reason_detail"})
"""The columns that the clip tables of those releases lack."""
KEPT_TEXTS = 2**16
"""Reasons whose codes a process remembers. A report loads each shard several times, and shards share most reasons."""
_UNREAD = "not read, and it may hold images or videos"
_BEGINNINGS = {
    "unread": _UNREAD,
    "no_footage": "not one of",
    "file_attributes": "macOS keeps attributes of a file in it",
    "hidden": "a hidden file",
    "mask": "the mask of another file",
    "leftover": "a frame that LeRobot left behind when it saved its episode",
    "preview": "the preview of",
    "stored_twice": "stored twice",
    "second_form": "a second form of",
    "saved_input": "an input that a trainer saved beside its samples",
    "given": "the input of a sample",
    "real_beside_samples": "an array of another side: real images beside samples",
    "samples_beside_real": "an array of another side: samples beside real images",
    "training_beside_test": "an array of another side: training data beside test data",
    "repeated_row": "repeats",
    "no_further_window": "fewer windows cover the video|the file does not say how long it lasts",
    "no_file": "no such file(?!:)",
    "internal_error": "internal error",
    "misfiled_error": "(?:Attribute|Type|Name)Error:",
    "low_information": "information ",
}
"""Code -> pattern of how the reason of a clip began."""
_PARTS = {
    "array_shape": f"(?<={_UNREAD}: )an array of shape",
    "pointer": "a Git LFS pointer and not the file itself: run git lfs pull",
    "too_large": "too large to decode",
    "large_member": r"a member of more than \S+ GB: unpack its archive",
    "unknown_summary": "a record of an event file that is damaged, or no image summary",
    "blank": "every frame is ",
    "noise": "(?<=every frame is )noise",
    "damaged_frames": r"(?:\d+ of \d+|[\d.]+ s of its) frames are damaged",
    "animation": "an animated image: read as a video",
    "read_as_still": r"(?:first of \d+ )?frames: read as a still",
    "further_images": "only the first of its images is compared: save each as a file",
    "composited": "transparent parts: composited on",
    "transparency_ignored": "transparent parts: read with the colours",
    "alpha_track": "it has an alpha track",
    "scaled": r"levels (?:\S+ to \S+ )?scaled to 8 bits",
    "doubtful_range": "doubtful range: ",
    "lost_caption": "(?:^|(?<=; ))no (?:caption|prompt): ",
}
"""Code -> pattern of words that could stand anywhere in the reason of a clip."""
_DETAILS = {
    "unread": f"{_UNREAD}: (.*)",
    "scaled": r"levels (\S+ to \S+) scaled to 8 bits",
    "doubtful_range": "doubtful range: (.*?)(?:; |$)",
    "lost_caption": "(?:^|; )no (?:caption|prompt): ([^;]*)",
}
"""Code -> pattern whose group is its detail."""
_Wordings = tuple[tuple[str, re.Pattern[str]], ...]
"""Codes, each with the pattern of its words."""


def _compiled(patterns: dict[str, str]) -> _Wordings:
    return tuple((code, re.compile(pattern)) for code, pattern in patterns.items())


_OF_CLIPS = _compiled({code: f"^(?:{pattern})" for code, pattern in _BEGINNINGS.items()} | _PARTS)
_OF_ITEMS = _compiled({"leak": "^a leak", "not_compared": "(?:^|(?<=; ))(?:not|only partly) compared: "})
_OF_PAIRS = _compiled(
    {"both_stay": "^both stay: ", "overruled": "^a person decided: .*, not ", "confirmed": "^a person decided: (?!.*, not )"}
)


def lacks_clip_codes(columns: Collection[str]) -> bool:
    """Whether a stored table with these columns is a clip table without codes."""
    return {"clip_id", "status", "reason", "provenance"} <= {*columns} and "reason_code" not in columns


def with_clip_codes(clips: pd.DataFrame) -> pd.DataFrame:
    """A clip table of an earlier release, with the columns `reason_code` and `reason_detail`."""
    return clips.assign(
        reason_code=_of_each_reason(clips, lambda text: _cells_of_clip(text)[0]),
        reason_detail=_of_each_reason(clips, lambda text: _cells_of_clip(text)[1]),
    )


@lru_cache(KEPT_TEXTS)
def _cells_of_clip(text: str) -> tuple[str, str]:
    """The codes and the details of a clip's reason, as a clip table stores them."""
    codes = _codes_in(text, _OF_CLIPS)
    return "; ".join(codes), _details_in(text, codes)


def with_item_codes(items: pd.DataFrame) -> pd.DataFrame:
    """The table of duplicates.csv with the column `reason_code`, whichever release wrote it."""
    return _with_codes(items, _OF_ITEMS)


def with_pair_codes(pairs: pd.DataFrame) -> pd.DataFrame:
    """The table of pairs.csv with the column `reason_code`, whichever release wrote it."""
    return _with_codes(pairs, _OF_PAIRS)


def _with_codes(table: pd.DataFrame, wordings: _Wordings) -> pd.DataFrame:
    if "reason_code" in table:
        return table
    return table.assign(reason_code=_of_each_reason(table, lambda text: "; ".join(_codes_in(text, wordings))))


def _of_each_reason(table: pd.DataFrame, derive: Callable[[str], str]) -> pd.Series:
    """A column that follows from the reasons. Most rows share theirs with others, and each different text is read once."""
    return table["reason"].map({text: derive(text) for text in table["reason"].unique().tolist()}).astype("str")


def _codes_in(text: str, wordings: _Wordings) -> list[str]:
    """The codes in the order of the text. The first is 'other' if the text begins with words that have no code."""
    starts = {code: match.start() for code, pattern in wordings if (match := pattern.search(text))}
    codes = sorted(starts, key=starts.__getitem__)
    begins_with_code = 0 in starts.values()
    return codes if begins_with_code or not text else ["other", *codes]


def _details_in(text: str, codes: Collection[str]) -> str:
    matches = {code: re.search(_DETAILS[code], text, re.DOTALL) for code in codes if code in _DETAILS}
    details = {code: match[1] for code, match in matches.items() if match}
    return json.dumps(details, sort_keys=True) if details else ""
