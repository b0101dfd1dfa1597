"""Which training clips to drop, merge or caption anew before the next training, because a model replays them."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from types import MappingProxyType
from typing import Any

import pandas as pd

from ..features.metrics import KINDS

COLUMNS = [
    "clip_id", "corpus", "file", "start_s", "caption", "action", "reason", "copies", "near_duplicates", "times", "kind",
    "score", "model", "generated", "generated_file",
]  # fmt: skip


def clips_to_fix(
    training: pd.DataFrame, signals: pd.DataFrame, chance: Mapping[tuple[str, str], float] = MappingProxyType({}),
    unprompted: Collection[str] = (),
) -> pd.DataFrame:  # fmt: skip
    """A row for every training clip that is the best match of a generated one, those replayed most often first.

    Args:
        training: table of training_rows.
        signals: curated captions of all corpora, of which target, n_identical_captions and n_near_duplicate_clips are read.
        chance: corpus and kind -> highest score of a real clip that no model saw. Nobody should drop a clip for less.
        unprompted: models that saw no captions, so that another one would change nothing.

    Returns:
        Table of COLUMNS. Files and captions are untrusted.
    """
    known = signals.drop_duplicates("target").set_index("target").reindex(training["clip_id"])
    alike, captions = (known.get(name, pd.Series(index=known.index, dtype=float)).fillna(0).astype(int).to_numpy()
                       for name in ("n_near_duplicate_clips", "n_identical_captions"))  # fmt: skip
    rows = []
    for row in training.assign(near_duplicates=alike, captions=captions).to_dict("records"):
        found = [kind for kind in KINDS if row[f"{kind}_verdict"] and row[f"{kind}_times"]
                 and not row[f"{kind}_score"] <= chance.get((row["corpus"], kind), 0.0)]  # fmt: skip
        found = sorted({*found, "content"}) if row.get("content_verified") else found
        if found:
            kind = max(found, key=lambda kind: row[f"{kind}_score"])
            best = {name: row[f"{kind}_{name}"] for name in ("score", "model", "generated", "generated_file")}
            action, reason = advice(row | {"caption": ""} if best["model"] in unprompted else row)
            if row.get("content_verified") == 0 and action != "keep one copy":
                action, reason = "look at it", "a sample is flagged, but is not a verified copy"
            times = max(row[f"{kind}_times"] for kind in found)
            rows.append(row | best | {"kind": " and ".join(found), "times": times, "action": action, "reason": reason})
    table = pd.DataFrame(rows, columns=COLUMNS)
    return table.sort_values(["times", "score", "clip_id"], ascending=[False, False, True]).reset_index(drop=True)


def advice(row: Mapping[str, Any]) -> tuple[str, str]:
    """What to do with a replayed clip, and why. The strongest cause of a replay comes first.

    Args:
        row: copies, near_duplicates, caption, and captions, the number of clips with the same caption.

    >>> advice({"copies": 64, "near_duplicates": 0, "caption": "a", "captions": 1})
    ('keep one copy', 'it was duplicated 64 times in training')
    """
    if row["copies"] > 1:
        return "keep one copy", f"it was duplicated {row['copies']} times in training"
    if count := row["near_duplicates"]:
        return "merge it with them", f"it has {count} near-duplicate{'s' * (count > 1)} by score; keep any other take"
    if row["caption"] and row["captions"] <= 1:
        return "caption it anew", "its caption is unique"
    return "drop it", "it is memorized, although the corpus lists it once"
