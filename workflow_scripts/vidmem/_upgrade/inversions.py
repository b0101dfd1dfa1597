"""Keep the identity that the stored checkpoints of inversions have."""

from __future__ import annotations


def checkpoint_recipe(recipe: int | str) -> int | str:
    """The recipe of invert_images as its checkpoints state it. 0.8.0 has recipe 6, and wrote 5 into its checkpoints."""
    return 5 if recipe == 6 else recipe
