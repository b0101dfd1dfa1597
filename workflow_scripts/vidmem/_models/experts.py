"""Which denoiser a file of weights is for, where a pipeline has one for high noise and one for low noise (Wan 2.2).

This module uses the standard library only, because the workflow calls it, too.
"""

from __future__ import annotations

import re
from collections.abc import Collection
from pathlib import Path

from ..errors import VidmemError

NAMED = {"transformer": r"high[-_ ]?noise", "transformer_2": r"low[-_ ]?noise"}
"""Expert -> what trainers write into the names of its files."""


def named_expert(file: Path) -> str:
    """The expert that the name of a file states, or else that of its folder; '' if neither states exactly one."""
    for name in (file.name, file.parent.name):
        found = [expert for expert, words in NAMED.items() if re.search(words, name, re.IGNORECASE) or name == expert]
        if found:
            return found[0] if len(found) == 1 else ""
    return ""


def expert_of(file: Path, stated: str | None, present: Collection[str]) -> str:
    """The component that a file of weights is for; '' for a pipeline whose one denoiser is not the second expert.

    Args:
        stated: the key `component` of the file.
        present: the components of the pipeline.

    Raises:
        VidmemError: the pipeline lacks the stated one, or has two and nothing says which is meant.
    """
    experts = [expert for expert in NAMED if expert in present]
    if stated and stated not in experts:
        raise VidmemError(f"a component of this pipeline: {', '.join(experts) or 'it has no experts'}", stated, str(file))
    if "transformer_2" not in experts:
        return ""
    if chosen := stated or (named_expert(file) if len(experts) > 1 else experts[0]):
        return chosen
    hint = "add component: transformer (high noise) or component: transformer_2 (low noise) to it"
    raise VidmemError("to know which network it is for, as this model has two networks", "no sign of it", str(file), hint)
