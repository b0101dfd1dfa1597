"""An inversion may state another size than its corpus has. That corpus is then read a second time, at this size."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from .._base.json_objects import section

SIZE = [256, 256]
"""Default size of a corpus."""


def corpora_for_inversions(config: Mapping[str, Any]) -> Iterator[str]:
    """Give each such inversion a corpus of its size, from the same sources, and yield a notice on it.

    Args:
        config: merged configuration, not yet checked or completed; changed in place.
    """
    corpora, known = section(config, "corpora"), section(config, "estimate", "clips")
    for name, inversion in section(config, "inversions").items():
        stated, size = str(section(inversion).get("corpus")), section(inversion).get("size")
        corpus = section(corpora, stated)
        if not corpus or not isinstance(size, list) or len(size) != 2 or size == corpus.get("size", SIZE):
            continue
        own = f"{stated[:36]}-{size[0]}x{size[1]}"
        while own in corpora and corpora[own] != {**corpus, "size": size}:
            own += "-own"
        corpora[own], inversion["corpus"] = {**corpus, "size": size}, own
        if stated in known:
            known[own] = known[stated]
        yield f"inversions.{name}: its size is not that of corpus {stated}, which is read again at {size[0]} x {size[1]} pixels"
