"""Only what a training has caused may stop it."""

import pytest

from vidmem._tools.follow.failing import stops_training


def row(step, copies=0, new=0, **keys):
    counts = {"samples": 3, "copies": copies, "new_copies": new, "new_memorized": new}
    return {"run": "", "unit": "step", "step": step, "epoch": 0} | counts | keys


@pytest.mark.parametrize(
    ("trainer", "rows", "n_copies", "expected"),
    [
        ("", [], 1, (True, True)),
        ("", [], 0, (False, True)),
        ("sd-scripts", [row(0, 1), row(5, 1)], 2, (False, False)),
        ("sd-scripts", [row(0, 1), row(5, 1, 1)], 2, (True, True)),
        ("sd-scripts", [row(0, 1), row(5, new_memorized=1)], 1, (False, True)),
        ("sd-scripts", [row(0, 1), row(0, 1, unit="epoch")], 2, (True, True)),
        ("wandb", [row(5, 1, 1)], 1, (False, False)),
        ("wandb", [row(5, 1, 1), row(9, samples=1)], 1, (False, False)),
        ("wandb", [row(5, 1, 1), row(9)], 1, (True, True)),
    ],
)
def test_the_base_model_and_possible_inputs_stop_nothing(trainer, rows, n_copies, expected):
    model = {"content": {"answer": "replays", "verified": {"n": n_copies}}}
    if rows:
        model |= {
            "checkpoints": rows,
            "training_runs": [{"run": "", "unit": "step", "trainer": trainer, "abandoned": {"copies": 0}}],
        }
    verdict = {"models": {"m": model}}
    assert (stops_training(verdict, True, False), stops_training(verdict, False, True)) == expected
    assert not stops_training(verdict, False, False)


def test_copies_that_a_rollback_has_abandoned_stop_nothing():
    run = {"run": "", "unit": "step", "trainer": "ai-toolkit", "abandoned": {"copies": 2}}
    model = {"content": {"answer": "replays", "verified": {"n": 2}}, "checkpoints": [row(5)], "training_runs": [run]}
    assert not stops_training({"models": {"m": model}}, True, True)
