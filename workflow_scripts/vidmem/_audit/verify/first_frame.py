"""Find the samples that show the first frame of a training video, and nothing that follows it.

An image-to-video model that was given this frame makes such samples, whatever it has memorized.
"""

from __future__ import annotations

from contextlib import suppress
from functools import partial

import pandas as pd

from ..._base.cache import Entry
from ..._inputs.datasets.recording import Recording, Recordings
from ...errors import ClipError, VidmemError
from ..search.conditioned_sample import COMPARED, score_beyond_first_frame, stays_at_first_frame
from ..search.given_frames import BEYOND
from .footage import Footage


def with_first_frames(tests: pd.DataFrame, samples: Recordings, corpus: Recordings) -> pd.DataFrame:
    """The verifier's table of some samples, with the column `only_first_frame` filled in.

    A frozen or zoomed first frame can verify as a still. A sample with any other verified copy is not marked.
    """
    has_copy = tests["query"].isin(tests.loc[tests["verified"], "query"])
    is_early = tests[["query_frame", "reference_frame"]].max(axis=1) < COMPARED
    examined = tests[(tests["verified"] & is_early) | (tests["tested"] & tests["counted"] & ~has_copy)].to_dict("index")
    footage = Footage(samples, corpus)
    if examined:
        footage.prefetch(examined.values())
    only_first_frame = pd.Series(False, tests.index)
    for place, test in examined.items():
        with suppress(ClipError, VidmemError):  # the file was lost after its test, and the pair counts as it did then
            sample, source = (footage.recording(side, test[side]) for side in ("query", "reference"))
            finding = int(test["reference_frame"]), bool(test["verified"])
            entry = Entry(sample.key, source.key, "only first frame", finding)
            only_first_frame[place] = entry.get(partial(_lacks_what_follows, sample, source, *finding))
    has_further_copy = tests["query"].isin(tests.loc[tests["verified"] & ~only_first_frame, "query"])
    return tests.assign(only_first_frame=only_first_frame & ~has_further_copy)


def _lacks_what_follows(sample: Recording, source: Recording, matching: int, is_verified: bool) -> bool:
    if is_verified and not stays_at_first_frame(sample, source):
        return False
    score = score_beyond_first_frame(sample, source, matching)
    return score is not None and bool(score < BEYOND)
