"""A contact sheet of the clips of a model, so that a person sees what was judged."""

from __future__ import annotations

import io

import numpy as np
from PIL import Image

from ..sample_quality import sampled
from .run import Run

COLUMNS, ROWS = 12, 3
SIDE = 64
"""Height of a picture on the sheet, pixels."""


def contact_sheet(run: Run, model: str) -> bytes:
    """Middle frames of at most COLUMNS x ROWS clips of different prompts, as a JPEG; b'' if there is no clip."""
    clips = f"generated-{model}"
    names = sampled(run.clips(clips), run.settings["seed"])[: COLUMNS * ROWS]
    if not names:
        return b""
    return sheet_of(run.frames.middle_frames(clips, names))


def sheet_of(pictures: list[np.ndarray]) -> bytes:
    """Pictures uint8 [H, W, 3] of one size in rows, as a JPEG. Small ones are enlarged without blurring."""
    height, width = pictures[0].shape[:2]
    wide = max(1, round(SIDE * width / height))
    how = Image.Resampling.NEAREST if height < SIDE else Image.Resampling.LANCZOS
    columns = min(COLUMNS, len(pictures))
    sheet = Image.new("RGB", (columns * (wide + 2) - 2, -(-len(pictures) // columns) * (SIDE + 2) - 2), "white")
    for place, picture in enumerate(pictures):
        row, column = divmod(place, columns)
        sheet.paste(Image.fromarray(picture).resize((wide, SIDE), how), (column * (wide + 2), row * (SIDE + 2)))
    file = io.BytesIO()
    sheet.save(file, "JPEG", quality=85)
    return file.getvalue()
