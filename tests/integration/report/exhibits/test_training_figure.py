"""The figure of several checkpoints of one training."""

import matplotlib.pyplot as plt
import numpy as np
import pandas as pd

from vidmem._report.exhibits.catalogue import checkpoints_of
from vidmem._report.exhibits.memorization import training_figure


def test_models_that_count_their_steps_are_one_training():
    steps = {"mine-0500": 500, "mine-1000": 1000, "early": 9, "late": 90, "plain": None}
    models = {name: {"corpus": "clips"} | ({} if count is None else {"trained_steps": count}) for name, count in steps.items()}
    assert checkpoints_of(models) == {"mine": {"mine-0500": 500, "mine-1000": 1000}, "clips": {"early": 9, "late": 90}}


def test_each_checkpoint_is_a_point_at_its_steps():
    shares = {"mine-1000": 0.5, "mine-500": 0.25}
    rows = [{"model": name, "kind": "all", "n_prompts": 8, "content_share": share, "content_low": share - 0.1,
             "content_high": share + 0.1, "motion_share": np.nan, "motion_low": np.nan, "motion_high": np.nan}
            for name, share in shares.items()]  # fmt: skip
    figure = training_figure(pd.DataFrame(rows), {"mine": {"mine-1000": 1000, "mine-500": 500}})
    drawn = [line.get_xydata().tolist() for line in figure.axes[0].lines if len(line.get_xydata()) == 2]
    assert [[500.0, 0.25], [1000.0, 0.5]] in drawn
    assert "not defined" in " ".join(text.get_text() for text in figure.axes[1].texts)
    plt.close(figure)
