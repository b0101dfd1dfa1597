"""Alignment finds the frames of a source that a sample follows."""

import numpy as np
import pytest

from vidmem._audit.align.in_time import best_paths


@pytest.mark.parametrize("speed", [0.5, 1.0, 2.0, -1.0, -2.0])
def test_a_planted_path_is_found(stream, speed):
    similar, own = stream.uniform(0, 0.4, (30, 80)), np.arange(6, 26)
    similar[own, (40 + (own - 6) * speed).astype(int)] = 0.98
    (path,) = best_paths(similar)
    assert (path.speed, path.rows.tolist(), path.columns[0]) == (speed, own.tolist(), 40)


@pytest.mark.parametrize("ahead", [5, -5], ids=["beyond the end", "before the start"])
@pytest.mark.parametrize("change", [0.002, 0.02], ids=["slow movement", "fast movement"])
def test_a_source_is_not_stretched_over_frames_that_it_lacks(ahead, change):
    frames = np.arange(11)
    similar = 1 - change * np.abs(frames[:, None] + ahead - frames) ** 1.5
    path = best_paths(similar)[0]
    shown = frames[np.isin(frames + ahead, frames)]
    assert path.speed == 1
    assert set(shown) <= set(path.rows)
    assert len(path.rows) <= len(shown) + 1
