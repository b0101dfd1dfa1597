"""The verification of the stored sets of an audit: which clips it takes, and where their pairs and frames come from."""

from __future__ import annotations

from functools import partial

import pandas as pd

from ..base.clip_table import REFERENCE_SPLITS, choose_negatives, query_clips, usable
from ..corpus.clip_frames import Frames
from ..features.clip_features import ClipFeatures
from ..features.metrics import GSSCD
from ..scoring._given import unverified_if_given
from ..search._templates import DEPTH, keyframes_of, look_up
from ..search.references import ReferenceShards
from ._grades import HELD_OUT, LEFT_OUT
from ._verification import verify


def verify_samples(
    queries: ClipFeatures, references: ReferenceShards, frames: Frames, sets: tuple[str, str], pairs: pd.DataFrame
) -> pd.DataFrame:
    """The findings on some samples; see verify.

    Args:
        sets: names of the set of the samples, and of the corpus.
        pairs: their matches by content, or their segments.
    """
    pairs = pairs[pairs["metric"] == GSSCD] if "metric" in pairs else pairs
    footage = partial(frames._recordings, sets[0]), partial(frames._recordings, sets[1])
    return unverified_if_given(verify(queries, pairs, references, footage), pairs, queries.clips)


def verify_negatives(
    held_out: ClipFeatures,
    references: ReferenceShards,
    frames: Frames,
    name: str,
    drawn: tuple[int, int],
    part: tuple[int, int],
) -> pd.DataFrame:
    """The findings on some held-out clips, and on a part of the training clips that the calibration looks up; see verify.

    Args:
        name: name of the set of the corpus.
        drawn: number of training clips, and seed, of the calibration.
        part: number of the part, and number of parts.
    """
    training = list(usable(frames.clips[frames.clips["set"] == name], REFERENCE_SPLITS)["clip_id"])
    roles = dict.fromkeys(query_clips(held_out.clips), HELD_OUT)
    roles |= dict.fromkeys(choose_negatives(training, *drawn)[part[0] :: part[1]], LEFT_OUT)
    queries, footage = references.features_of(roles.keys()), partial(frames._recordings, name)
    pairs = look_up({one: keyframes_of(queries, one) for one in sorted(roles) if one in queries.spans}, references, DEPTH)
    return verify(queries, pairs, references, (footage, footage), roles)
