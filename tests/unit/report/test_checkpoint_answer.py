"""The answer on a training run, from stated findings."""

import shlex
from dataclasses import replace
from types import SimpleNamespace

import pandas as pd
import pytest

from stated_facts import assert_states
from trained_runs import REAL, samples_of
from vidmem._audit.decide.checkpoints import TrainingRun, judge_checkpoints
from vidmem._audit.decide.recall import Recall
from vidmem._cli.arguments import parse
from vidmem._report.checkpoint_answer import RunAnswer
from vidmem._report.checkpoint_samples import samples_by_run
from vidmem._report.checkpoints import checkpoints_table, data_options_of


def answer_on(steps, content_answer="replays", real=REAL, found=None, **changes):
    files = {
        f"checkpoint-{step}/{index}.png": letter for step, letters in steps.items() for index, letter in enumerate(letters)
    }
    samples = samples_of(files, **found or {}).table
    training = TrainingRun(judge_checkpoints(samples, "step", real, 0.05), 0.05, content_answer == "replays")
    answer = RunAnswer(training, "step", samples, content_answer, ["--training", "my clips"], {"n": len(real)})
    return replace(answer, **changes)


@pytest.mark.parametrize(
    ("steps", "headline", "chosen"),
    [
        (
            {1000: "AAB", 250: "...", 500: "...", 750: "A.."},
            "Copies begin at step 750. Steps 750 to 1000 are ruled out, so do not use them. "
            "The last checkpoint before that is step 500.",
            500,
        ),
        (
            {1: "...", 2: "A..", 3: "..."},
            "Copies begin at step 2. Steps 2 to 3 are ruled out, so do not use them. "
            "The last checkpoint before that is step 1.",
            1,
        ),
        (
            {1: "...", 2: "???", 3: "A.."},
            "Copies begin at step 3. Step 3 is ruled out, so do not use it. The last checkpoint before that is step 1.",
            1,
        ),
        ({1: "...", 2: "...", 3: "???"}, "No copy was found up to step 2, so no checkpoint is ruled out.", 2),
        (
            {0: "...", 1: "A.."},
            "Copies begin at step 1. Step 1 is ruled out, so do not use it. No earlier step was compared.",
            None,
        ),
        ({0: "..."}, "No sample of a trained checkpoint has been compared.", None),
        (
            {1: "...", 2: "mmm"},
            "No copy is verified, but memorized samples begin at step 2. "
            "Step 2 is ruled out, so do not use it. "
            "The last checkpoint before that is step 1.",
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
    headline = answer_on(steps).headline()
    assert_states(headline, "begin at step 4", "step 3", "2 of 4 samples", "3 to 4", "ruled out", "last checkpoint", "step 2")
    assert answer_on(steps, "inconclusive").training.chosen.step == 3


def test_what_the_base_model_copies_is_not_blamed_on_the_training():
    answer = answer_on({0: "A..", 100: "A..", 200: "AB."}, excused=["a.png"])
    assert [(one.copies, one.new_copies) for one in answer.training.checkpoints] == [(1, 0), (1, 0), (2, 1)]
    assert_states(answer.headline(), "New copies", "step 200", "200", "ruled out", "last checkpoint", "step 100")
    assert_states(answer.headline(), "a.png", "excused", "base model")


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
        ({1: "+++"}, {"baseline": None}, "No real items"),
        ({1: "..."}, {}, "The weights of step 1 were not found"),
        ({1: "..."}, {"doubtful_weights": [1]}, "another run may have written it"),
        ({1: "..."}, {"n_abandoned": 3, "n_abandoned_copies": 2}, "3 samples of the abandoned steps"),
        ({1: "+++"}, {"is_conditioned": True}, "is not tested"),
        ({1: "..."}, {}, "With 3 samples, a copy rate of up to 64 % at step 1 could go unnoticed, or a higher one"),
        ({1: "..."}, {"recall": Recall(4, 4)}, "a copy rate of up to 64 % at step 1 could go unnoticed."),
        ({1: "..."}, {"recall": Recall(3, 4)}, "a copy rate of up to 85 % at step 1 could go unnoticed."),
        ({1: "..."}, {"recall": Recall(0, 4)}, "any rate of copies at step 1 could go unnoticed."),
        ({1: "..."}, {}, "overtraining, lost prompts and quality are not measured"),
        ({1: "..?"}, {}, "1 sample could not be compared, at step 1"),
        (
            {1: "..."},
            {"n_unnamed": 2, "n_unnamed_copies": 1},
            "2 samples without a step in the file name",
        ),
        ({1: "...", 2: "...", 3: "A.."}, {"weights": {1: "early.pt", 3: "late.pt"}}, "are of step 1: early.pt"),
    ],
)
def test_the_notes_say_what_limits_the_answer(steps, changes, words):
    assert words in " ".join(answer_on(steps, **changes).notes())


def test_the_command_audits_more_samples_of_the_checkpoint_before_the_copies():
    answer = answer_on({1: "...", 2: "...", 3: "+++", 4: "+++", 5: "A++"})
    given = parse(shlex.split(answer.command())[1:])
    assert str(given.training) == "my clips"
    assert [folder.path.name for folder in given.generated] == ["step-4"]


def test_a_verdict_without_steps_gives_an_empty_table_with_its_columns():
    table = checkpoints_table({"models": {"mine": {}}})
    assert table.empty
    assert {"step", "samples", "copies"} <= set(table)


def test_there_is_no_command_without_a_sign_of_copying_or_without_weights():
    assert answer_on({1: "...", 2: "+++"}).command() is None
    assert answer_on({1: "...", 2: "A.."}, weights={2: "two.pt"}).command() is None


def test_the_headline_tells_of_copied_motion_and_of_copies_without_a_step():
    answer = answer_on({1: "..", 2: ".."}, motion_answer="replays", n_unnamed_copies=2)
    samples = answer.samples.assign(copied_motion=pd.array([None, None, True, False], "boolean"))
    training = replace(answer.training, checkpoints=judge_checkpoints(samples, "step", REAL, 0.05))
    assert [checkpoint.copied_motion for checkpoint in training.checkpoints] == [None, 1]
    headline = replace(answer, samples=samples, training=training).headline()
    assert "motion is copied in 1 of 4 samples, first at step 2" in headline
    assert "2 samples without a step are copies" in headline


def test_the_headline_names_abandoned_weights_that_copy():
    assert "do not use them: late.pt" in answer_on({1: "."}, n_abandoned_copies=2, left_over_weights=["late.pt"]).headline()


def test_the_headline_says_if_the_audit_is_inconclusive():
    assert "is inconclusive" in answer_on({1: "..."}, "inconclusive").headline()


def test_the_command_keeps_the_held_out_data_and_the_first_frames():
    sources = [{"path": "clips"}, {"path": "unseen", "split": "heldout"}]
    run = SimpleNamespace(settings={"corpora": {"real": {"sources": sources}}})
    options = data_options_of(run, {"corpus": "real", "first_frames": "frames"})
    assert " ".join(options) == "--training clips --held-out unseen --first-frames frames"


def test_both_series_of_a_run_in_steps_and_epochs_know_the_base_model():
    samples = pd.DataFrame({"step": [0, 250, None], "epoch": [0, None, 1]}, dtype="Int64").assign(run="cat")
    assert {unit: list(rows[unit]) for _, unit, rows in samples_by_run(samples)} == {"step": [0, 250], "epoch": [0, 1]}
