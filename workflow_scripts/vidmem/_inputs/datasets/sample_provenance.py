"""What the clip table notes about the origin of a sample: its file, and how it was made."""

from __future__ import annotations

import json

INPUT, LAST_INPUT = "input", "last_input"
"""The keys of the images that a sample starts from and ends on, in its provenance."""
UNSPLIT_SHEETS = "unsplit_sheets"
"""Mark in Item.read_as of a sample that seems to be a sheet, and was not split."""
MIN_LIKENESS = 0.9
"""Correlation from which the first frame of a sample shows an image that its model may have been given."""


def file_of(provenance: str) -> str:
    """File of a clip as its list or folder names it, hostile text; '' for a clip that was generated here, or without a file.

    Args:
        provenance: the clip's provenance in the clip table.

    >>> file_of('{"file": "a.mp4", "kind": "files"}'), file_of('{"pipeline": "P"}')
    ('a.mp4', '')
    """
    about = json.loads(provenance)
    return about.get("file", "") if about.get("kind") == "files" else ""


def may_be_sheet(provenance: str) -> bool:
    """Whether a clip seems to be a sheet of several samples, and was compared as one. Copies on it may be missed.

    Args:
        provenance: the clip's provenance in the clip table.

    >>> may_be_sheet('{"read_as": ["unsplit_sheets"]}'), may_be_sheet('{"file": "unsplit_sheets"}')
    (True, False)
    """
    return UNSPLIT_SHEETS in provenance and UNSPLIT_SHEETS in json.loads(provenance).get("read_as", ())
