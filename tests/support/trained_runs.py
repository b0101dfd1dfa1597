"""Training runs as a trainer leaves them, with stated findings in place of pixels."""

import json
import os
import time
from pathlib import Path

import numpy as np
import pandas as pd

from vidmem._audit.decide.checkpoints import TrainingRun, judge_checkpoints
from vidmem._audit.decide.table import findings_from
from vidmem._report.checkpoint_samples import samples_by_run, trainer_samples

REAL = np.linspace(0.1, 0.3, 10)
SIMILARITIES = {".": 0.2, "+": 0.4, "m": 0.6, "A": 0.8, "B": 0.8, "C": 0.8, "R": 0.99, "?": np.nan}
"""A sample is new, close, memorized, a copy of the item A, B or C, the item R itself, or unreadable."""


def samples_of(letters, root=Path("nowhere"), frames=1, **columns):
    """What an audit makes of some files, each with its letter. All training items are of one source."""
    clips = [
        {"clip_id": file, "provenance": json.dumps({"kind": "files", "file": file}), "count": frames, "pixels": file}
        for file in letters
    ]
    rows = [
        {"sample": file, "source": letter, "score": SIMILARITIES[letter], "pixels_show_copy": letter.isupper()}
        for file, letter in letters.items()
    ]
    pairs = pd.DataFrame(rows).assign(kind="content", counted=True, memorized_from=0.5, training_source="one", **columns)
    return trainer_samples(pd.DataFrame(clips), findings_from(pairs), root, "auto")


def runs_of(samples):
    return {
        name: TrainingRun(judge_checkpoints(rows, unit, REAL[:0], 0.05), 0.05, True)
        for name, unit, rows in samples_by_run(samples.table)
    }


class Trainer:
    """Writes samples and weights every ten minutes. A file of weights holds the letters of the samples that it made."""

    def __init__(self, root, is_kohya=True):
        self.root = root
        self.is_kohya = is_kohya
        self.now = 1767268800
        self.letters = {}

    def train(self, steps, zone_hours=0, unsaved=(), name="cat"):
        self.now += 3000
        for step, letters in steps.items():
            self.now += 600
            if step and step not in unsaved:
                self._write(f"{name}-step{step:08d}.ckpt" if self.is_kohya else f"{name}_{step:09d}.ckpt", letters)
            for prompt, letter in enumerate(letters):
                self.now += 7
                file = f"{self.now * 1000}__{step:09d}_{prompt}.jpg"
                if self.is_kohya:
                    clock = time.strftime("%Y%m%d%H%M%S", time.gmtime(self.now + 3600 * zone_hours))
                    file = f"{name}_{'' if step else 'e'}{step:06d}_{prompt:02d}_{clock}.png"
                self._write(file)
                self.letters[file] = letter
        return self

    def _write(self, name, text=""):
        (self.root / name).write_text(text)
        os.utime(self.root / name, (self.now, self.now))

    def lose_dates(self):
        for path in self.root.iterdir():
            os.utime(path, (self.now + 60, self.now + 60))
        return self

    def samples(self):
        return samples_of(self.letters, self.root)

    def offered(self):
        """Run -> its chosen step, and the letters in the weights that are named for it."""
        samples = self.samples()
        steps = {name: run.chosen.step for name, run in runs_of(samples).items() if run.chosen}
        paths = {name: samples.weights.paths.get((name, step, None)) for name, step in steps.items()}
        return {name: (step, paths[name] and paths[name].read_text()) for name, step in steps.items()}
