"""Keep the identity that the stored checkpoints of inversions have, so that they go on."""

from __future__ import annotations

from pathlib import Path

from .._base.json_objects import read_object
from .._run import paths


def checkpoint_recipe(recipe: int | str) -> int | str:
    """The recipe of invert_images as its checkpoints state it. 0.8.0 has recipe 6, and wrote 5 into its checkpoints."""
    return 5 if recipe == 6 else recipe


def has_blanked_prompts(folder: Path) -> bool:
    """Whether the inversions in a folder of `vidmem invert` had the empty prompt, although some of its items have captions.

    0.8.0 chose that if a single caption was missing. If it was stopped before its result, it left checkpoints without checks.
    """
    if not (paths.INVERT_STATES / "*.checkpoint").find(folder):
        return False
    if not (record := read_object(paths.INVMM.below(folder, ending="json"))):
        return not (paths.INVERT_STATES / "*.checks.json").find(folder)
    is_captioned = any(row["caption"] and row["split"] == "member" for row in record.get("scores", ()))
    return is_captioned and record.get("settings", {}).get("mode") == "empty"
