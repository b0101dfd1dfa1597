"""The search of whole videos by content: keyframes find the candidates, and the best of them are refined."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import asdict, dataclass, field, fields

import numpy as np
import pandas as pd

from ..base.clip_table import usable
from ..base.logs import progress
from ..corpus._recording import Recording
from ..corpus.clip_frames import Frames
from ..features.clip_features import ClipFeatures
from ..features.content import gsscd
from ..features.metrics import GSSCD, OWN, metric_of
from ._indexing import Describer, Indexed, as_features, index_video, stored_video
from ._refining import Place, Seed, Segment, coarse_segment, joined_segments, places_of, refine
from .content_search import search_content
from .matches import COLUMNS
from .references import ReferenceShards, ScanState
from .through_index import CertifiedIndex

SEGMENT_TYPES = {one.name: str(one.type) for one in fields(Segment)}
CANDIDATES = 5
"""Training videos that are refined for a sample, and one more for each of its further SECONDS."""
SECONDS = 2.0


@dataclass
class VideoSearch:
    """Looks up samples among whole videos.

    Attributes:
        references: descriptors of the keyframes of the videos.
        search: section `search` of the configuration; top_k and block are read, and what an index needs.
        recordings: gives the recording of a clip id; by default the one that its clip table states.
        index, state, device: as for search_content.
    """

    references: ReferenceShards
    describe: Describer
    search: Mapping = field(default_factory=lambda: {"top_k": CANDIDATES, "block": 16384})
    recordings: Callable[[str], Recording] | None = None
    index: CertifiedIndex | None = None
    state: ScanState | None = None
    device: str = "cpu"

    def __call__(
        self, samples: Mapping[str, Indexed], targets: Mapping[str, str] | None = None, duplicate: float | None = None
    ) -> tuple[pd.DataFrame, pd.DataFrame]:
        """Matches of each sample, as search_content gives them, and their segments, a row for each Segment.

        Args:
            targets: sample -> the video whose caption prompted it. Its score is a further row, of the metric gsscd_own.
            duplicate: for samples that are cut out of the references and have their ids. Their own video is no match, and
                videos that reach this score are not refined.
        """
        coarse = self._coarse(samples)
        coarse = coarse[coarse["query"] != coarse["reference"]] if duplicate else coarse
        ranked = (coarse[coarse["score"] < duplicate] if duplicate else coarse).groupby("query")["reference"].agg(list)
        wanted = {name: ranked.get(name, [])[: _candidates(one.recording)] for name, one in samples.items()}
        videos = self._videos({*(name for names in wanted.values() for name in names), *(targets or {}).values()})
        targets = {name: target for name, target in (targets or {}).items() if target in videos and name in samples}
        refined = self._refined(samples, videos, wanted, targets)
        # Further rows are there only because another sample of the shard is longer.
        kept = coarse.groupby("query").cumcount() < self.search["top_k"]
        seeds = {
            (row.query, row.reference): Seed(row.score, row.query_frame, row.reference_frame)
            for row, keep in zip(coarse.itertuples(), kept)
            if keep or row.reference in wanted[row.query]
        }
        seeds |= {(name, target): _best_keyframes(samples[name], videos[target]) for name, target in targets.items()}
        segments: list[Segment] = []
        for pair, seed in seeds.items():
            own = refined.get(pair, [])
            segments += own if any(one.score >= seed.score - 1e-4 for one in own) else [*own, coarse_segment(*pair, seed)]
        table = pd.DataFrame(map(asdict, segments), columns=[*SEGMENT_TYPES]).astype(SEGMENT_TYPES)
        table = table.sort_values(["query", "score", "reference", "query_first"], ascending=[True, False, True, True])
        return self._matches(table, targets), table.reset_index(drop=True)

    def _coarse(self, samples: Mapping[str, Indexed]) -> pd.DataFrame:
        """Matches by keyframes alone."""
        if not samples:
            return pd.DataFrame(columns=COLUMNS)
        most = max(self.search["top_k"], *(_candidates(one.recording) for one in samples.values()))
        queries, search = as_features(samples, self.describe.computed_by), dict(self.search) | {"top_k": most}
        return search_content([metric_of(GSSCD)], queries, self.references, search, self.index, self.state, self.device)

    def _refined(
        self, samples: Mapping[str, Indexed], videos: Mapping[str, Indexed], wanted: Mapping[str, Sequence[str]],
        targets: Mapping[str, str],
    ) -> dict[tuple[str, str], list[Segment]]:  # fmt: skip
        """Segments of each sample and each of its candidates. Every training video is read once."""
        places: dict[str, list[Place]] = defaultdict(list)
        for name, sample in samples.items():
            candidates = {one: videos[one] for one in [*wanted[name], targets.get(name)] if one}
            for place in places_of(name, sample, candidates, targets.get(name, "")) if candidates else []:
                places[place.reference].append(place)
        found: dict[tuple[str, str], list[Segment]] = defaultdict(list)
        for name, own in progress(sorted(places.items()), "refine", unit="video"):
            for segment in refine(own, samples, videos[name], self.describe):
                found[segment.query, name].append(segment)
        return {
            (query, name): joined_segments(segments, samples[query].recording.fps, videos[name].recording.fps)
            for (query, name), segments in found.items()
        }

    def _videos(self, names: set[str]) -> dict[str, Indexed]:
        """The videos of some clip ids, shard by shard. Their descriptors stay mapped."""
        videos: dict[str, Indexed] = {}
        for number in sorted({self.references.number_of(name) for name in names}):
            features = self.references.shard(number)
            clips = features.clips.set_index("clip_id")
            for name in names & features.spans.keys():
                recording = self.recordings(name) if self.recordings else Recording.of_provenance(clips.at[name, "provenance"])
                videos |= {name: stored_video(features, name, recording)} if recording else {}
        return videos

    def footage(self, names: Collection[str]) -> dict[str, Recording]:
        """The recordings of some references."""
        return {name: video.recording for name, video in self._videos({*names}).items()}

    def _matches(self, segments: pd.DataFrame, targets: Mapping[str, str]) -> pd.DataFrame:
        best = segments.drop_duplicates(["query", "reference"])
        best = best.assign(rank=best.groupby("query").cumcount() + 1, metric=GSSCD)
        own = best[best["reference"] == best["query"].map(dict(targets))].assign(rank=1, metric=GSSCD + OWN)
        about = {"search": f"keyframes, refined; {self.index.words if self.index else 'exact'}", "natural": "", "view": ""}
        about |= {"preset": self.describe.computed_by, "query_box": "", "reference_box": ""}
        return pd.concat([best[best["rank"] <= self.search["top_k"]], own], ignore_index=True).assign(**about)[COLUMNS]


def _candidates(sample: Recording) -> int:
    return CANDIDATES + int(min(sample.frames / (sample.fps or 1), 600) / SECONDS)


def _best_keyframes(sample: Indexed, video: Indexed) -> Seed:
    score, own, theirs = gsscd(sample.vectors, video.vectors)
    return Seed(score, int(sample.frames[own]), int(video.frames[theirs]))


def samples_of(features: ClipFeatures, frames: Frames, corpus: Mapping, describe: Describer) -> dict[str, Indexed]:
    """The usable clips of a set as samples.

    Args:
        frames: frames of the set. If it stores them, its keyframes are chosen here.
        corpus: entry in the configuration of the corpus that they are compared with.
    """
    found = {}
    for clip in usable(features.clips).itertuples():
        if recording := Recording.of_provenance(clip.provenance):
            found[clip.clip_id] = stored_video(features, clip.clip_id, recording)
        else:
            held = held_recording(frames.of(clip.set, clip.clip_id), clip.fps, corpus)
            describe.knows(frames.of(clip.set, clip.clip_id), features.of(clip.clip_id))
            found[clip.clip_id] = index_video(held, describe, sample=True)
    return found


def held_recording(frames: np.ndarray, fps: float, corpus: Mapping) -> Recording:
    """Stored frames uint8 [T, H, W, 3] of a clip, to be compared at the size and the fit of a corpus."""
    fits: Sequence[str] = [source["fit"] for source in corpus["sources"]]
    return Recording.of_frames(frames, fps if len(frames) > 1 else 0.0, tuple(corpus["size"]), max(fits, key=fits.count))
