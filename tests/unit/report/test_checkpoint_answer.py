"""The answer on a training run, from stated findings."""

import shlex
from dataclasses import replace
from types import SimpleNamespace

import numpy as np
import pandas as pd
import pytest

from vidmem._cli.arguments import parse
from vidmem._decide.checkpoints import TrainingRun, judge_checkpoints
from vidmem._report.checkpoint_answer import RunAnswer
from vidmem._report.checkpoints import checkpoints_table, data_options_of, samples_by_run

REAL = np.linspace(0.1, 0.3, 10)
SIMILARITIES = {".": 0.2, "+": 0.4, "m": 0.6, "A": 0.9, "B": 0.9, "?": np.nan}
"""A sample is new, close, memorized, a copy of the source A or B, or unreadable."""


def answer_on(steps, content_answer="replays", real=REAL, **changes):
    rows = [
        {
            "step": step,
            "epoch": None,
            "training_source": letter,
            "similarity": SIMILARITIES[letter],
            "copy": letter in "AB",
            "memorized": letter in "ABm",
        }
        for step, letters in steps.items()
        for letter in letters
    ]
    samples = pd.DataFrame(rows).astype({"step": "Int64", "epoch": "Int64"})
    training = TrainingRun(judge_checkpoints(samples, "step", real, 0.05), 0.05, content_answer == "replays")
    answer = RunAnswer(training, "step", {}, {"n": len(real)}, False, content_answer, 0, 0, ["--training", "my clips"])
    return replace(answer, **changes)


@pytest.mark.parametrize(
    ("steps", "headline", "chosen"),
    [
        ({1000: "AAB", 250: "...", 500: "...", 750: "A.."}, "Copies begin at step 750. Step 500 is the last without one.", 500),
        ({1: "...", 2: "A..", 3: "..."}, "Copies begin at step 2. Step 1 is the last before them.", 1),
        ({1: "...", 2: "???", 3: "A.."}, "Copies begin at step 3. Step 1 is the last without one.", 1),
        ({1: "...", 2: "...", 3: "???"}, "No copy up to step 2.", 2),
        ({0: "...", 1: "A.."}, "Copies begin at step 1. No earlier checkpoint was compared.", None),
        ({0: "..."}, "No sample of a trained checkpoint has been compared.", None),
        (
            {1: "...", 2: "mmm"},
            "No copy is verified, but memorized samples begin at step 2. Step 1 is the last without one.",
            1,
        ),
    ],
)
def test_the_headline_names_the_checkpoint_before_the_first_copy(steps, headline, chosen):
    answer = answer_on(steps)
    assert answer.headline() == headline
    assert getattr(answer.training.chosen, "step", None) == chosen


def test_a_checkpoint_whose_samples_are_half_memorized_is_rejected_before_the_first_copy():
    steps = {1: "....", 2: "m...", 3: "mm..", 4: "Amm."}
    assert answer_on(steps).headline() == (
        "Copies begin at step 4, but step 3 already shows memorization in 2 of 4 samples. Step 2 is the last before that."
    )
    assert answer_on(steps, "inconclusive").training.chosen.step == 3


def test_what_the_base_model_copies_is_not_blamed_on_the_training():
    answer = answer_on({0: "A..", 100: "A..", 200: "AB."})
    assert [(one.copies, one.new_copies) for one in answer.training.checkpoints] == [(1, 0), (1, 0), (2, 1)]
    assert answer.headline() == (
        "The base model already copies training data, in 1 of 3 samples. "
        "Copies of other training sources begin at step 200. Step 100 is the last without one."
    )


def test_a_memorized_sample_that_may_be_chance_is_told_but_rejects_no_checkpoint():
    answer = answer_on({1: "...", 2: "m..", 3: "..."}, "no evidence")
    assert answer.training.chosen.step == 3
    assert "no verified copies first appear at step 2" in " ".join(answer.notes())


@pytest.mark.parametrize(
    ("steps", "changes", "words"),
    [
        ({1: "...", 2: "+++", 3: "+++"}, {}, "From step 2 on, the samples are significantly closer"),
        ({1: "...", 2: "+++", 3: "."}, {}, "From step 2 on"),
        ({1: "+++", 2: "..."}, {}, "may be chance"),
        ({1: "+++", 2: "+++", 3: "..."}, {}, "at 2 of 3 steps, first at step 1, but not at the end"),
        ({0: "+++", 1: "+++"}, {}, "Even the base model's samples"),
        ({1: "...", 2: "..."}, {}, "At no step"),
        ({1: "+++"}, {"real": REAL[:2]}, "too few samples or real items"),
        ({1: "+++"}, {"baseline": None}, "--held-out"),
        ({1: "A.."}, {"may_be_conditioned": True}, "--first-frames"),
        ({1: "+++"}, {"is_conditioned": True}, "is not tested"),
        ({1: "..."}, {}, "With 3 samples, a copy rate of up to 64 % at step 1 could go unnoticed"),
        ({1: "..."}, {}, "copying, not quality"),
        ({1: "..?"}, {}, "1 sample could not be compared, at step 1"),
        (
            {1: "..."},
            {"n_unnamed": 2, "n_unnamed_copies": 1},
            "2 samples without a step in the file name. Copies among them: 1",
        ),
        ({1: "..."}, {"content_answer": "inconclusive"}, "is inconclusive"),
        ({1: "...", 2: "...", 3: "A.."}, {"weights": {1: "early.pt", 3: "late.pt"}}, "are of step 1: early.pt"),
    ],
)
def test_the_notes_say_what_limits_the_answer(steps, changes, words):
    assert words in " ".join(answer_on(steps, **changes).notes())


def test_the_command_compares_the_chosen_checkpoint_with_the_last_one_before_a_warning():
    answer = answer_on({1: "...", 2: "...", 3: "+++", 4: "+++", 5: "A++"})
    given = parse(shlex.split(answer.command())[1:])
    assert str(given.training) == "my clips"
    assert [folder.name for folder in given.generated] == ["step-2", "step-4"]


def test_a_verdict_without_steps_gives_an_empty_table_with_its_columns():
    table = checkpoints_table({"models": {"mine": {}}})
    assert table.empty
    assert {"step", "samples", "copies"} <= set(table)


def test_the_command_prefers_an_earlier_checkpoint_whose_weights_were_saved():
    answer = answer_on(dict.fromkeys((1, 2, 3, 4), "..."), weights={2: "two.pt", 4: "four.pt"})
    assert answer.command().endswith("--generated step-2/ --generated step-4/")


def test_the_command_keeps_the_held_out_data_and_the_first_frames():
    sources = [{"path": "clips"}, {"path": "unseen", "split": "heldout"}]
    run = SimpleNamespace(settings={"corpora": {"real": {"sources": sources}}})
    options = data_options_of(run, {"corpus": "real", "first_frames": "frames"})
    assert " ".join(options) == "--training clips --held-out unseen --first-frames frames"


def test_both_series_of_a_run_in_steps_and_epochs_know_the_base_model():
    samples = pd.DataFrame({"step": [0, 250, None], "epoch": [0, None, 1]}, dtype="Int64").assign(run="cat")
    assert {unit: list(rows[unit]) for _, unit, rows in samples_by_run(samples)} == {"step": [0, 250], "epoch": [0, 1]}
