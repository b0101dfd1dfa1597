"""The feature cache around the verifier. It decides nothing: each method returns what that of Verifier does."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

from ..._base.cache import Entry
from ..._inputs.datasets.recording import Recording
from .candidates import Match
from .copies import Finding
from .footage import Position
from .verifier import Verifier


@dataclass
class CachedVerifier(Verifier):
    """A verifier that keeps its results by the content of the files. `network` is the provenance of the descriptors."""

    network: str

    def judge(self, match: Match, rivals: Iterable[Match]) -> Finding:
        """The cached finding depends only on the rivals that the rule asked for. Adding a weaker one does not invalidate it.

        So there are two entries: the number of these rivals, and the finding under a key that names them.
        Duplicates are stored by their rank, because the same files may have other ids in another audit.
        """
        ranked = list(rivals)
        names = ["", *(rival["reference"] for rival in ranked)]
        count_entry = self._entry(match, "rivals")

        def finding_entry(count: int) -> Entry:
            keys = [self._rival_key(match, rival) for rival in ranked[:count]]
            return self._entry(match, self.network, match["score"], count, keys)

        count = count_entry.load()
        stored = None if count is None else finding_entry(count).load()
        if stored is not None:
            fields, ranks, close_take = stored
            return Finding(*fields)._replace(duplicates=tuple(names[rank] for rank in ranks), close_take=names[close_take])

        failed_reads = self.footage.failed_reads
        counter = _CountingIterator(ranked)
        finding = super().judge(match, counter)
        if self.footage.failed_reads == failed_reads:  # a rival that was skipped may be readable next time
            ranks = [names.index(name) for name in finding.duplicates]
            count_entry.save(counter.requests)
            without_ids = finding._replace(duplicates=(), close_take="")
            finding_entry(counter.requests).save((without_ids, ranks, names.index(finding.close_take)))
        return finding

    def is_take(self, match: Match) -> bool:
        return self._entry(match, "take").get(partial(super().is_take, match))

    def is_same_lettering(self, match: Match) -> bool:
        return self._entry(match, "equal").get(partial(super().is_same_lettering, match))

    def compare_halves(self, video: Recording) -> dict:
        if video.frames == 1:  # an image has no halves, so a look-up would only cost time
            return super().compare_halves(video)
        return Entry(video.key, "halves").get(partial(super().compare_halves, video))

    def _entry(self, match: Match, *question: Any) -> Entry:
        sample = self._key(self.footage.sample_position(match))
        source = self._key(self.footage.source_position(match))
        return Entry(sample, source, *question)

    def _rival_key(self, match: Match, rival: Match) -> tuple:
        frames = rival["query_frame"], match["query_frame"]
        samples = [self._key(self.footage.sample_position(rival | {"query_frame": frame})) for frame in frames]
        return self._key(self.footage.source_position(rival)), samples, rival["score"], rival.get("is_version")

    def _key(self, position: Position) -> Callable[[], tuple]:
        """All that determines a moment. It is a function, so that Entry can check that the file has not changed."""
        side, name, frame, within, direction = position
        return lambda: (self.footage.recording(side, name).key(), frame, within, direction)


class _CountingIterator(Iterator[Match]):
    """Counts how often a rival is asked for. A request after the last one counts, too: a further rival would have mattered."""

    def __init__(self, rivals: Sequence[Match]) -> None:
        self._rivals = iter(rivals)
        self.requests = 0

    def __next__(self) -> Match:
        self.requests += 1
        return next(self._rivals)
