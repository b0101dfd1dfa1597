"""Negatives of a model that starts from a frame: held-out videos, each with its own first frame and its own caption.

A video gives one negative. If several sentences shared a frame, the false-positive rate would seem to rest on many inputs,
while it rests on few. And a sentence that does not describe its frame is unlike the calls that a guard sees.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence

import pandas as pd

from ..._base.clip_table import choose_negatives, usable
from .audit_prompts import COLUMNS


def heldout_negatives(
    clips: pd.DataFrame, audited: Collection[str], sentences: Sequence[str] | None, count: int, seed: int
) -> pd.DataFrame:
    """Table of negatives whose targets are held-out videos.

    Args:
        clips: clip tables of the corpus, with clip_id, split, status and caption. Videos that cannot be read are left out.
        audited: targets of the audit's own prompts. They are left out: the held-out ones are negatives already.
        sentences: prompts for the videos without a caption, used in turn; None for a model that takes no prompt.
        count: largest number of videos, which are drawn at random; 0 for all.
        seed: seed of the audit.

    Returns:
        Table of audit_prompts.COLUMNS, with the split 'negative'. A video that lacks a prompt has the status 'skipped'.
    """
    heldout = usable(clips[~clips["clip_id"].isin(audited)], ["heldout"])
    captions = dict(zip(heldout["clip_id"], heldout["caption"], strict=True))
    # Videos that would be skipped must not use up the count.
    lacking = {clip_id for clip_id, caption in captions.items() if sentences == [] and not caption.strip()}
    served = [clip_id for clip_id in captions if clip_id not in lacking]

    rows = []
    for place, clip_id in enumerate(choose_negatives(served, count or len(served), seed)):
        prompt = captions[clip_id]
        if sentences and not prompt.strip():
            prompt = sentences[place % len(sentences)]
        rows.append((f"n-{clip_id}", prompt, clip_id, "negative", 0, "ok", ""))
    reason = "no caption, and no sentences in detection.negatives.file"
    rows += [(f"n-{clip_id}", "", clip_id, "negative", 0, "skipped", reason) for clip_id in sorted(lacking)]
    return pd.DataFrame(rows, columns=COLUMNS)
