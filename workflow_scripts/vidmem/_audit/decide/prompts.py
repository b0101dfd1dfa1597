"""Give the samples of one prompt one prompt id, where only their names tell it. Their stored rows and features stay."""

from __future__ import annotations

import pandas as pd

from ..._base.clip_table import usable
from ..._base.identity import hash_text, slug
from ..._base.reasons import Code, is_mainly
from ..._inputs.datasets.sample_provenance import file_of
from ..._inputs.listing.trainers.named_prompts import prompts_in_names

NAMED_PROMPT = "named-"
"""How such a prompt id begins."""


def with_named_prompts(clips: pd.DataFrame) -> pd.DataFrame:
    """A clip table with those prompt ids. Only samples that were generated elsewhere, and have no caption, can change."""
    bare = clips[(clips["caption"] == "") & clips["prompt_id"].str.startswith("f-") & ~is_mainly(clips, Code.UNREAD)]
    files = bare["provenance"].map(file_of)
    labels = prompts_in_names([*filter(None, files)])
    if not labels:
        return clips
    ids = {file: f"{NAMED_PROMPT}{slug(label, 24)}-{hash_text(label)[:8]}" for file, label in labels.items()}
    return clips.assign(prompt_id=files.map(ids).reindex(clips.index).fillna(clips["prompt_id"]).astype("str"))


def has_unknown_prompts(clips: pd.DataFrame) -> bool:
    """Whether some samples of a table of with_named_prompts count as independent only because nothing tells their prompts."""
    bare = usable(clips[(clips["caption"] == "") & clips["prompt_id"].str.startswith("f-")])
    return bare["prompt_id"].nunique() > 1
