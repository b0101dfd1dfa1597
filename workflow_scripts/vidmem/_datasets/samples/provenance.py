"""What the clip table notes about the origin of a sample: its file, and how it was made."""

from __future__ import annotations

import json
from typing import Any

from ..arrays.range_words import range_of_item
from .listing import Made
from .tiles import UNSPLIT_SHEETS


def provenance_of(made: Made) -> dict[str, Any]:
    """What the clip table notes about a clip: its file, and what its list says."""
    known = {"file": made.file, "read_as": list(made.item.read_as), "value_range": range_of_item(made.item)}
    return {"kind": "files", **{key: value for key, value in known.items() if value}, **made.noted}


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
