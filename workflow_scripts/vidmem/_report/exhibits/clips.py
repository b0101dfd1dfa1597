"""The best matches of a model as playable clips, training clip left, generated clip right, and an index of them."""

from __future__ import annotations

import csv
from collections.abc import Sequence
from pathlib import Path

import numpy as np
import pandas as pd

from ..._base.formula_text import unguarded_text
from ..._base.logs import LOGGER
from ..._base.store import save_csv
from ..._base.text import short_name
from ..._config.audit import PLAYED
from ..._records.outputs.findings import VIDEO_PAIRS
from ..._run import paths
from .best_matches import Pair, best_of_models, playing_frames
from .playable_clips import save_mp4
from .run import Run

COLUMNS = tuple(VIDEO_PAIRS.names)
SHOWN = "training item left, generated sample right"
UNSAFE = str.maketrans("<>{}", "‹›()")
"""Snakemake takes braces in a label for wildcards, and writes labels into a script of the report as they are."""


def make(run: Run) -> None:
    """Make the clips of the only model of the settings, and their index."""
    ((model, pairs),) = best_of_models(run, run.settings["content"]["metric"], PLAYED).items()
    for rank in range(1, PLAYED + 1):
        path = run.made(paths.PLAYABLE_CLIP(model=model, rank=rank))
        if rank > len(pairs):
            LOGGER.warning("%s has only %d matches, so %s is grey", model, len(pairs), Path(path).name)
            save_mp4(path, np.full((8, 64, 128, 3), 128, np.uint8), 8.0)
            continue
        pair = pairs[rank - 1]
        fps = max(1.0, run.frames.fps(f"generated-{model}", pair.generated))
        save_mp4(path, playing_frames(pair, run.frames, run.models[model]["corpus"], 1), fps, title=pair.file)
    save_csv(run.made(paths.CLIP_INDEX(model=model)), clip_index(model, pairs))


def clip_index(model: str, pairs: Sequence[Pair]) -> pd.DataFrame:
    """Table of the playable clips of a model, best match first: name of the clip, file, ids of both clips, score."""
    rows = [(f"{model}-{rank}.mp4", pair.file, pair.generated, pair.training, pair.score) for rank, pair in enumerate(pairs, 1)]
    return pd.DataFrame(rows, columns=list(COLUMNS))


def clip_label(index: Path, clip: str) -> str:
    """What a report says of a playable clip, with the file that the index names, if any.

    Args:
        index: CSV file of a table of clip_index; it need not exist.
        clip: name of the playable clip.
    """
    if not index.exists():
        return SHOWN
    with open(index, encoding="utf-8", newline="") as file:
        files = {row["clip"]: unguarded_text(row["file"]) for row in csv.DictReader(file) if row["file"]}
    return f"{SHOWN}: {short_name(files[clip], 80).translate(UNSAFE)}" if clip in files else SHOWN
