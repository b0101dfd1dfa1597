"""Find the held-out video that a sample was started from, if no list names it. Such samples are the baseline of the others.

Both the name and the pixels of the input must fit. The videos of one fixed camera all look like it, and a sample that started
from a training video would then lower the baseline.
"""

from __future__ import annotations

import json
from collections import defaultdict
from pathlib import Path

import pandas as pd


class HeldOutNames:
    """The held-out videos of a corpus's clip table, by the names of their files."""

    def __init__(self, clips: pd.DataFrame) -> None:
        self._held_out = defaultdict[str, list[str]](list)
        self._of_training = set[str]()
        for clip in clips.itertuples():
            stem = _stem(clip.provenance, "file")
            if clip.split != "heldout":
                self._of_training.add(stem)
            elif stem and clip.count > 1:
                self._held_out[stem].append(clip.clip_id)

    def named_by_input(self, provenance: str) -> list[str]:
        """Ids of the held-out clips with the name of a sample's input; none if a training item has that name, too."""
        stem = _stem(provenance, "input")
        return [] if stem in self._of_training else self._held_out.get(stem, [])


def _stem(provenance: str, key: str) -> str:
    return Path(json.loads(provenance or "{}").get(key) or "").stem
