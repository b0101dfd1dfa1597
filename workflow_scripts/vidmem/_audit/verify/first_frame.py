"""Find the samples that show the first frame of a training video, and nothing that follows it.

An image-to-video model that was given this frame makes such samples, whatever it has memorized.
"""

from __future__ import annotations

from contextlib import suppress

import pandas as pd

from ..._inputs.datasets.recording import Recordings
from ...errors import ClipError, VidmemError
from ..search.conditioned_sample import score_beyond_first_frame
from ..search.given_frames import BEYOND
from .footage import Footage


def with_first_frames(tests: pd.DataFrame, samples: Recordings, corpus: Recordings) -> pd.DataFrame:
    """The verifier's table of some samples, with the column `only_first_frame` filled in.

    A verified copy is not examined. It has the events or the frames of its source, and so more than the first frame.
    """
    has_copy = tests["query"].isin(tests.loc[tests["verified"], "query"])
    examined = tests[tests["tested"] & tests["counted"] & ~has_copy].to_dict("index")
    footage = Footage(samples, corpus)
    if examined:
        footage.prefetch(examined.values())
    only_first_frame = pd.Series(False, tests.index)
    for place, test in examined.items():
        with suppress(ClipError, VidmemError):  # the file was lost after its test, and the pair counts as it did then
            sample, source = (footage.recording(side, test[side]) for side in ("query", "reference"))
            score = score_beyond_first_frame(sample, source, test["reference_frame"])
            only_first_frame[place] = score is not None and score < BEYOND
    return tests.assign(only_first_frame=only_first_frame)
