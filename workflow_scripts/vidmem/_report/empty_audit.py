"""Recognize an audit that compared nothing, which no script may take for a result. Standard library only."""

from __future__ import annotations

from collections.abc import Collection

from .._base.reasons import SEPARATOR, Code
from .._records.verdict import Verdict


def nothing_compared(verdict: Verdict, prompted: Collection[str] = ()) -> str:
    """Why an audit compared nothing at all; '' if some model was compared. `prompted` are the models that generate here."""
    why = []
    for name, model in verdict["models"].items():
        if not model["training"]["n_compared"]:
            why.append(f"{name}: no training item could be read")
        elif model["n_failed"] >= model["n_prompts"]:
            noise = name in prompted and Code.NOISE in model["content"].get("reason_code", "").split(SEPARATOR)
            hint = ". Try more steps, or the scheduler DDIMScheduler (--steps, --sampler)" if noise else ""
            why.append(f"{name}: no sample is usable{hint}")
    return "; ".join(why) if len(why) == len(verdict["models"]) else ""
