"""The fine pass of the search: around keyframes that resemble each other, the thumbnails of both videos are aligned."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

from .._base.cache import Entry
from .._extract.indexing import Describer, Features
from ..errors import ClipError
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
    frames, found, network = SpanReader(source.recording), list[Segment](), describe and describe.key
    for place in sorted(places, key=lambda place: (place.source_frames.start, place.query, place.sample_frames.start)):
        sample = samples[place.query]
        entry = Entry(sample.recording.key, source.recording.key, network, sample.keyframes, sample.descriptors, place[2:])
        pair = PlaceAlignment(place, sample, source, SpanReader(sample.recording), frames, describe)
        try:
            found += [Segment(place.query, place.reference, *values) for values in entry.get(pair.segment_values)]
        except ClipError as error:
            coarse = coarse_segment(place.query, place.reference, place.seeds[0])
            found.append(replace(coarse, note=f"not refined: {error.reason}"))
    return found


def coarse_segment(query: str, reference: str, seed: Seed) -> Segment:
    """Two keyframes as a segment of one frame."""
    return Segment(query, reference, *seed, seed.sample_frame, seed.source_frame)
