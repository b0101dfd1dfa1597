"""What the test of a collection needs to know of each clip, measured once and kept in a file."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path

import numpy as np
import pandas as pd

from ..._base.hashes import hash_frames
from ..._base.identity import hash_text
from ..._base.logs import progress
from ..._base.store import load_table, save_table
from ..._inputs.video.frames import fit_frames
from ..._invmm.method.engine import Target
from .looks import looks_of
from .orientation import AskedModel, upright_evidence

COLUMNS = ("clip", "evidence", "looks", "descriptor", "caption")
OFTEN = 20
"""Batches after which the file is written, so that a run that was ended goes on from there."""


class MeasuredClips:
    """Measures clips with a model, and remembers those that it has measured.

    Args:
        file: Parquet file with a row for each clip that was measured before.
        model: the model.
        batch: clips that the model sees at once.
        describe: function from pictures uint8 [H, W, 3] to their descriptors float [N, d].
    """

    def __init__(self, file: Path, model: AskedModel, batch: int, describe: Callable[[Sequence[np.ndarray]], np.ndarray]):
        self._file, self._model, self._batch, self._describe = file, model, batch, describe
        rows = load_table(file).to_dict("records") if file.exists() else []
        self._known = {str(row["clip"]): row for row in rows}
        self._fresh = 0  # batches that are not in the file

    def of(self, clips: Iterable[Target], told: bool, label: str, left_out: Counter[str] | None = None) -> pd.DataFrame:
        """Rows of clips, in order, with COLUMNS: a digest, the evidence, the looks, the descriptor, and a caption's length.

        A caption that the model is not told has the length 0.

        Clips are read one after the other, and those that were measured before are not measured again.

        Args:
            told: whether the model is told the captions.
            label: what the clips are, for the progress.
            left_out: gets the reasons of clips that are left out, and how many there are of each.
        """
        length = getattr(self._model, "frames", self._model.shape[1] if self._model.video else 1)
        reasons = Counter[str]() if left_out is None else left_out
        names, waiting = [], dict[str, Target]()
        for clip in progress(clips, label, unit="clip"):
            if len(clip.frames) < length:
                reasons[f"still pictures or shorter than the {length} frames of the model"] += 1
                continue
            fitted = self._fitted(clip, length, told)
            names.append(fitted.image_id)
            if fitted.image_id not in self._known:
                waiting[fitted.image_id] = fitted
            if len(waiting) == self._batch:
                self._measure(list(waiting.values()), told)
                waiting.clear()
        if waiting:
            self._measure(list(waiting.values()), told)
        if self._fresh:
            self._save()
        rows = pd.DataFrame([self._known[name] for name in names], columns=list(COLUMNS))
        sound = np.isfinite(rows["evidence"].to_numpy(float))
        reasons["for which the network gives no number"] += int((~sound).sum())
        return rows[sound].reset_index(drop=True)

    def _fitted(self, clip: Target, length: int, told: bool) -> Target:
        """The middle frames of a clip at the size of the model, under a name that says what is measured."""
        first = len(clip.frames) // 2 - length // 2
        frames = fit_frames(clip.frames[first : first + length], self._model.size, "crop")
        return Target(hash_text(f"{hash_frames(frames)} {told} {clip.caption}"), frames, clip.caption)

    def _measure(self, clips: Sequence[Target], told: bool) -> None:
        frames = np.stack([clip.frames for clip in clips])
        evidence = upright_evidence(self._model, frames, [clip.caption if told else "" for clip in clips])
        descriptors = self._describe(list(frames[:, frames.shape[1] // 2]))
        for clip, value, own in zip(clips, evidence, descriptors, strict=True):
            measured = (clip.image_id, float(value), looks_of(clip.frames).tolist(), own.tolist(), len(clip.caption) * told)
            self._known[clip.image_id] = dict(zip(COLUMNS, measured, strict=True))
        self._fresh += 1
        if self._fresh == OFTEN:
            self._save()

    def _save(self) -> None:
        save_table(self._file, pd.DataFrame(list(self._known.values())))
        self._fresh = 0
