"""Read the listed samples: each becomes frames and a row of the clip table."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ....errors import VidmemError
from ...datasets.arrays.range_words import range_of_item
from .listing import Made

if TYPE_CHECKING:
    import numpy as np
    import pandas as pd

    from ...datasets.reading import Wanted


Targeted = tuple[Made, str, int]
"""A clip with the split and the copies of its target in the corpus; '' and 0 if it has no target."""


def with_targets(made: Iterable[Made], corpus: pd.DataFrame, folder: Path) -> list[Targeted]:
    """Clips, each with the split and the copies of its target.

    Args:
        made: clips, as list_made returns them.
        corpus: clips of the corpus with the columns split and copies, indexed by clip id.
        folder: folder of the clip tables of the corpus, for the error message.

    Raises:
        VidmemError: a target that is no clip of the corpus.
    """
    found = []
    for listed in made:
        one = listed if listed.needs_target or listed.target in corpus.index else replace(listed, target="")
        if one.target and one.target not in corpus.index:
            hint = f"clip ids are in {folder}/*.clips.parquet; leave the column empty where unknown"
            raise VidmemError("a clip id of the corpus in target, or nothing", one.target, one.where, hint)
        known: tuple[str, int]
        known = (corpus.loc[one.target, "split"], int(corpus.loc[one.target, "copies"])) if one.target else ("", 0)
        found.append((one, *known))
    return found


def read_made(
    name: str, model: dict, made: Iterable[Targeted], with_frames: bool = True, keeps_small: bool = False
) -> Iterator[tuple[dict, np.ndarray]]:
    """Read clips generated elsewhere, one at a time.

    Args:
        name: name of the model; model: its entry in the configuration.
        made: clips, as with_targets returns them.
        keeps_small: see read_clips.

    Yields:
        The row of the clip table, and the frames uint8 [T, H, W, 3]; T = 0 if the clip cannot be read.

    Raises:
        VidmemError: our own code fails on several files; see InternalErrors.
    """
    from ...._base.clip_table import clip_row
    from ...datasets.reading import read_items
    from ...video.internal_errors import InternalErrors

    first, errors, wanted = 0, InternalErrors(), replace(wanted_of_model(model), with_frames=with_frames)
    for one, split, copies in made:
        record = read_items([one.item], wanted)[0]
        if one.file:  # without one, the reason is the user's text
            errors.see(one.item.place.file, [record.reason])
        empty = record.why_empty()
        frames, noted = record.to_store(keeps_small)
        row = clip_row(
            provenance_of(one) | noted,
            clip_id=one.item.clip_id,
            set=f"generated-{name}",
            source=name,
            caption=one.item.caption,
            prompt_id=one.prompt_id,
            target=one.target,
            split=split,
            copies=copies,
            seed=one.seed,
            first=first,
            **record.fields() | ({"status": "failed", "reason": empty} if empty else {}),
        )
        first += row["count"]
        yield row, frames
    errors.end()


def wanted_of_model(model: dict) -> Wanted:
    """What the clips of a model are to be, as its entry in the configuration says."""
    from ...datasets.reading import Wanted
    from ...video.images import Look

    about = model["frames"], tuple(model["size"]), model["fps"], model["fit"]
    return Wanted(*about, max_damaged=model["max_damaged"], look=Look.of(model), every_frame=model.get("every_frame", False))


def provenance_of(made: Made) -> dict[str, Any]:
    """What the clip table notes about a clip: its file, and what its list says."""
    known = {"file": made.file, "read_as": list(made.item.read_as), "value_range": range_of_item(made.item)}
    return {"kind": "files", **{key: value for key, value in known.items() if value}, **made.noted}
