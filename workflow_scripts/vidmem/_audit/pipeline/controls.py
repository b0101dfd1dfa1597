"""Search the controls of a corpus of whole videos. They are edited copies of training videos, so they should match."""

from __future__ import annotations

import pandas as pd

from ..._base.clip_table import usable
from ..._base.store import stacked
from ..calibrate.control_plan import STAGED
from ..calibrate.control_sets import apart
from ..search.scan_plan import scan_plan, scanning
from .cached_motion import CachedMotionSearch
from .records import Corpus, Queries, Settings
from .search import search

CONTROLS_AT_ONCE = 16
CONTROLS_PER_LARGE_SCAN = 256
"""Controls whose frames are in memory at once, 3 MB each. Each batch costs a scan of the corpus."""


def search_controls(corpus: Corpus, controls: Queries, settings: Settings) -> pd.DataFrame:
    """The matches of the controls by GSSCD and by every motion metric."""
    # Motion comes first, so that the network that embeds the controls can reuse its memory.
    tables = controls_by_motion(corpus, controls, settings)
    _, copies = apart(controls.features["content"])
    edited = list(copies.clips.loc[~copies.clips["control"].isin(STAGED), "clip_id"])
    at_once = CONTROLS_PER_LARGE_SCAN if scan_plan().is_large else CONTROLS_AT_ONCE
    for first in range(0, len(edited), at_once):
        batch = Queries({"content": copies.only(edited[first : first + at_once])}, controls.footage, are_controls=True)
        tables.append(search(batch, corpus, settings).table("content"))
    return stacked(tables)


def controls_by_motion(corpus: Corpus, controls: Queries, settings: Settings) -> list[pd.DataFrame]:
    """Their matches by each motion metric."""
    assert corpus.comparison is not None
    _, copies = apart(controls.features["motion"])
    names = sorted(usable(copies.clips)["clip_id"])
    cached = CachedMotionSearch(corpus, settings)
    origins = dict(zip(copies.clips["clip_id"], copies.clips["origin"])) if settings.only_pairs else None
    with scanning(scan_plan()._replace(partners=origins)):
        return [cached.of_controls(metric, controls, names) for metric in corpus.comparison.metrics]
