"""The fine pass of the search: around keyframes that resemble each other, the thumbnails of both videos are aligned.

places.py chooses where, and place_alignment.py computes the segments of one place. This module runs it, and caches the result.

Special cases:
    * The best match of each keyframe of a sample is refined. Three further matches are aligned, but embedded only if their
      thumbnails look like those of a duplicate. Otherwise they keep the score of their keyframes, and are reported as one
      moment.
    * A negative needs only its best score, so its further matches are refined only if the best may be a duplicate.
    * A match states seconds only if thumbnails align over at least three frames of each video, and a quarter of them correlate
      by 0.7 or more. The seconds are as fine as the `fps` at which the videos are read.
    * A copy at over four times the speed is reported as one moment or in short pieces, however long it lasts. A match of the
      same scene at another speed is one moment, too.
    * A copy that runs backwards has a negative `speed`. Another take can look like a reversed copy, so a backward path must fit
      much better than any forward one. A sample that runs both ways has a segment for each direction.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import astuple, replace

from ..._base.cache import Entry
from ...errors import ClipError
from ..extract.indexing import Describer, Features
from .place_alignment import PlaceAlignment
from .places import Place, Seed
from .segments import Segment
from .span_reader import SpanReader


def refine(
    places: Sequence[Place], samples: Mapping[str, Features], source: Features, describe: Describer | None
) -> list[Segment]:
    """Segments at the places of one training video, which is read once at most. If a file is gone, the coarse pair stands.

    Without `describe` no further frame is embedded. A segment then has the score of its keyframes, or 0 if it has none.
    """
    source_reader = SpanReader(source.recording)
    segments = []
    for place in sorted(places, key=lambda place: (place.source_frames.start, place.query, place.sample_frames.start)):
        sample = samples[place.query]
        alignment = PlaceAlignment(place, sample, source, SpanReader(sample.recording), source_reader, describe)
        try:
            segments += _cached_segments(alignment)
        except ClipError as error:
            coarse = coarse_segment(place.query, place.reference, place.seeds[0])
            segments.append(replace(coarse, note=f"not refined: {error.reason}"))
    return segments


def coarse_segment(query: str, reference: str, seed: Seed) -> Segment:
    """Two keyframes as a segment of one frame."""
    return Segment(
        query=query,
        reference=reference,
        score=seed.score,
        query_frame=seed.sample_frame,
        reference_frame=seed.source_frame,
        query_first=seed.sample_frame,
        reference_first=seed.source_frame,
    )


def _cached_segments(alignment: PlaceAlignment) -> list[Segment]:
    """The segments of a place. The cache knows videos by their content, so their names are in neither key nor value."""
    place = alignment.place
    entry = Entry(
        alignment.sample.recording.key,
        alignment.source.recording.key,
        alignment.describe.key if alignment.describe else None,
        alignment.sample.keyframes,
        alignment.sample.descriptors,
        place._replace(query="", reference=""),
    )
    without_names = entry.get(lambda: [astuple(segment)[2:] for segment in alignment.segments()])
    return [Segment(place.query, place.reference, *fields) for fields in without_names]
