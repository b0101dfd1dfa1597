"""What programs for releases up to 0.3.0 import about regions. They take a region's place as a verdict spells it."""

from __future__ import annotations

from typing import Any

import pandas as pd

from ..._audit.report.exhibits.regions import seconds_and_points
from ..._audit.report.region_places import with_region
from ..._records.match import Match, StoredMatch

SIDES = (("image", "training"), ("frame", "generated"))


def region_place(region: pd.Series, training: pd.Series, made: pd.Series) -> dict[str, Any]:
    """The keys of a verdict's match that say where its region lies; see with_region."""
    of_every_match = Match().to_verdict()
    return {
        key: value
        for key, value in with_region(Match(), region, training, made).to_verdict().items()
        if key not in of_every_match
    }


def when(place: StoredMatch) -> str:
    """Seconds of both videos that match, and how many points of the two frames do."""
    return seconds_and_points(Match.from_verdict(place))
