"""What to do after a call of a pipeline has run out of memory."""

from __future__ import annotations

import gc
from traceback import walk_tb
from typing import Any

import torch

from ...errors import VidmemError


def free_memory() -> None:
    """Give back the memory of tensors and models that nothing refers to any more."""
    gc.collect()
    if torch.cuda.is_initialized():
        torch.cuda.empty_cache()


def check_decoder(pipeline: Any, error: BaseException, where: str, tiling: str) -> None:
    """Raise VidmemError if one sample ran out of memory in the autoencoder: every further one would, after all its steps.

    Args:
        tiling: how the user switches tiling on.
    """
    vae = getattr(pipeline, "vae", None)
    if vae is not None and any(frame.f_locals.get("self") is vae for frame, _ in walk_tb(error.__traceback__)):
        hint = "fewer frames, or a smaller size" if getattr(vae, "use_tiling", False) else f"decode in tiles: {tiling}"
        raise VidmemError("memory for one sample in the autoencoder", "out of memory", where, hint) from error
