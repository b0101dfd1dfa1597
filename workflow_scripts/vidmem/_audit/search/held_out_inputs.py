"""Find the held-out video that a sample was started from, if no list names it. Such samples are the baseline of the others.

Both the name and the pixels of the input must fit. The videos of one fixed camera all look like it, and a sample that started
from a training video would then lower the baseline.
"""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterable
from pathlib import Path

from ..._base.clip_shards import ClipShards


class HeldOutNames:
    """The held-out videos of a corpus whose files have the names of some inputs.

    Args:
        samples: the provenance of each sample that will be asked for.

    Attributes:
        ids: of those videos.
    """

    def __init__(self, clips: ClipShards, samples: Iterable[str]) -> None:
        inputs = {_stem(provenance, "input") for provenance in samples} - {""}
        self._held_out = defaultdict[str, list[str]](list)
        for clip in clips.held_out.itertuples() if inputs else ():
            if clip.count > 1 and (stem := _stem(clip.provenance, "file")) in inputs:
                self._held_out[stem].append(clip.clip_id)
        for part in clips.each("split", "provenance") if self._held_out else ():
            for provenance in part.loc[part["split"] != "heldout", "provenance"]:
                self._held_out.pop(_stem(provenance, "file"), None)
        self.ids = [name for names in self._held_out.values() for name in names]

    def named_by_input(self, provenance: str) -> list[str]:
        """Ids of the held-out clips with the name of a sample's input; none if a training item has that name, too."""
        return self._held_out.get(_stem(provenance, "input"), [])


def _stem(provenance: str, key: str) -> str:
    return Path(json.loads(provenance or "{}").get(key) or "").stem
