"""Negatives of whole videos: an excerpt of each real video, as long as a sample, searched as a sample is.

The best score of a longer clip is higher by chance. Where a video is too short, several videos form one negative.

Special cases:
    * The length of an excerpt is drawn from the model with the longest samples. No video counts twice in a rate or an interval.
    * An excerpt is searched by the stored keyframes of its video, and by at least four, as a sample is. These can span four
      seconds, and so overstate the baseline of shorter samples.
    * By COFS, the middle five seconds of each real video serve as its excerpt, unless a much longer one is needed.
    * After a first pass, the baselines of OFS-k and WOFS-k use these five seconds, too, unless that metric decides the answer.
      They can then be too high for shorter samples.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

import numpy as np
import pandas as pd

from ..._base.clip_table import REFERENCE_SPLITS, choose_negatives, usable
from ..._base.seeding import random_stream, seed_of
from ..._inputs.datasets.recording import Recording
from ..._inputs.video.keyframes import EVERY_S, FEWEST, spacing
from ..._metrics.registry import GSSCD
from ..extract.clip_features import ClipFeatures
from ..extract.indexing import Describer, Features, index_video
from .calibration import negative_rows
from .scenes import choose_background, with_duplicates

TYPES = {"clip_id": "str", "kind": "str", "group": "str", "first": "float64", "count": "int64", "seconds": "float64"}
"""Columns of a table of excerpts. Kind is one of NEGATIVES, or 'background'. A group has the id of its first video."""
MIN_LENGTH_SHARE = 0.75
"""A negative has at least this share of the length of its sample."""
MATCHES_PER_EXCERPT = 64
"""Matches kept for an excerpt of a whole video, so that some are left beside its near-duplicates."""
MOTION_S = 5.0
"""Seconds of each real video that set the threshold of COFS. Most video models generate about as many."""


def seconds_of(clips: pd.DataFrame) -> np.ndarray:
    """Length of each usable clip of a clip table in seconds, 0 for a still; float [n]."""
    rows = usable(clips)[["provenance", "count", "fps"]].itertuples(index=False)
    found = ((Recording.of_provenance(provenance), count, fps) for provenance, count, fps in rows)
    return np.array([(whole.frames if whole else count) / fps if fps else 0.0 for whole, count, fps in found])


def choose_excerpts(
    clips: pd.DataFrame,
    lengths: Sequence[np.ndarray],
    count: int,
    share: float,
    seed: int,
    source_of: Callable[[str], str] | None = None,
) -> pd.DataFrame:
    """Choose an excerpt of every held-out video, and of a sample of the training videos; a table of TYPES.

    Args:
        clips: clip table of the corpus.
        lengths: seconds of the samples of each model. The model with the longest samples on average counts.
        count: most training videos.
        share: of the held-out videos that become the background.
        source_of: gives the source of a video. A negative counts for one source, so with this, short training videos fill up
            each other, source by source, and use up no video that is a negative by itself.
    """
    clips, longest = usable(clips), max((own for own in lengths if len(own)), key=np.mean, default=np.zeros(1))
    training = choose_negatives(list(usable(clips, REFERENCE_SPLITS)["clip_id"]), count, seed)
    held = set(usable(clips, ["heldout"])["clip_id"])
    background = choose_background({name: name for name in held}, share, seed)
    kinds = {"held-out": held - {*background}, "background": background, "leave-one-out": training}
    provenance, rows = clips.set_index("clip_id")["provenance"], list[tuple]()
    short = {}
    if source_of:
        chosen = clips[clips["clip_id"].isin(training)]
        for name, video in zip(chosen["clip_id"], map(Recording.of_provenance, chosen["provenance"])):
            if video and (video.frames / video.fps if video.fps else 0) < MIN_LENGTH_SHARE * np.median(longest):
                short[name] = source_of(name)
    for kind, names in kinds.items():
        group: list[tuple] = []
        closed = False
        for name in sorted(names, key=lambda name: (name in short, seed_of("excerpts", seed, short.get(name, name)), name)):
            stream, video = random_stream("excerpt", seed, name), Recording.of_provenance(provenance[name])
            if video is None:
                continue
            drawn = float(np.quantile(longest, stream.random(), method="inverted_cdf"))
            if not group:
                leader, wanted, has = name, drawn, 0.0
            frames = int(np.clip(round((wanted - has) * video.fps), 1, video.frames))
            seconds = frames / video.fps if video.fps else min(wanted, EVERY_S / 2)
            group.append((name, kind, leader, float(stream.integers(video.frames - frames + 1)), frames, seconds))
            if (has := has + seconds) >= MIN_LENGTH_SHARE * wanted:
                rows, group, closed = rows + group, [], True
        rows += [] if closed else group  # a short negative is better than none
    return pd.DataFrame(rows, columns=[*TYPES]).astype(TYPES)


def fixed_excerpts(clips: pd.DataFrame, count: int, share: float, seed: int) -> pd.DataFrame:
    """What choose_excerpts gives, whatever the samples are: the middle MOTION_S seconds of each video, not grouped."""
    provenance, rows = clips.set_index("clip_id")["provenance"], []
    for name, kind in choose_excerpts(clips, [], count, share, seed)[["clip_id", "kind"]].to_numpy():
        if (video := Recording.of_provenance(provenance[name])) and video.fps:
            frames = int(np.clip(round(MOTION_S * video.fps), 1, video.frames))
            rows.append((name, kind, name, (video.frames - frames) // 2, frames, frames / video.fps))
    return pd.DataFrame(rows, columns=[*TYPES]).astype(TYPES)


def narrowed(flows: ClipFeatures, excerpts: pd.DataFrame) -> ClipFeatures:
    """The flows of excerpts, under the ids of their videos. Other videos are left out."""
    starts = excerpts["first"].astype(int)
    return flows.only(list(excerpts["clip_id"])).cut(zip(excerpts["clip_id"], starts, starts + excerpts["count"] - 1))


def excerpt_of(video: Features, first: int, count: int, describe: Describer) -> Features:
    """The stored keyframes of `count` frames from `first` on, with the frames that they stand for.

    A short sample has four keyframes, and a negative with fewer would score too low. So the nearest ones fill up the excerpt.
    A video that has too few is indexed once more, as a whole. Neither depends on the exact length of a sample.

    Raises:
        ClipError: such a video cannot be read again.
    """
    recording, wanted, every = video.recording, min(count, FEWEST), spacing(video.recording.fps)
    if len(video.keyframes) < wanted:
        video, every = index_video(recording, describe, sample=True), spacing(recording.fps, recording.frames)
    chosen = excerpt_keyframes(video.keyframes, first, count)
    reach = every // 2 * (count > 1)
    begin, end = max(0, video.keyframes[chosen][0] - reach), min(recording.frames, video.keyframes[chosen][-1] + reach + 1)
    excerpt = recording.excerpt(int(begin), int(end - begin))
    return Features(excerpt, video.keyframes[chosen] - begin, video.descriptors[chosen], scale=video.scale)


def excerpt_keyframes(keyframes: np.ndarray, first: int, count: int) -> np.ndarray:
    """Positions of the keyframes, int [n], that stand for `count` frames from `first` on; see excerpt_of."""
    outside = np.maximum(first - keyframes, keyframes - (first + count - 1))
    return np.sort(np.argsort(outside, kind="stable")[: max(min(count, FEWEST), int((outside <= 0).sum()))])


def items_of(excerpts: pd.DataFrame, findings: pd.DataFrame) -> dict[str, set[str]]:
    """Video -> itself and its verified duplicates. Its look-alikes stay, because a sample is compared with them, too."""
    return with_duplicates({name: {name} for name in excerpts["clip_id"]}, findings)


def content_negatives(matches: pd.DataFrame, excerpts: pd.DataFrame, findings: pd.DataFrame) -> pd.DataFrame:
    """Raw scores of the negatives by GSSCD, from their matches: all that the content threshold needs."""
    rows = negative_rows(matches, excerpts, items_of(excerpts, findings), findings)
    return rows.assign(metric=GSSCD, normalisation="raw")
