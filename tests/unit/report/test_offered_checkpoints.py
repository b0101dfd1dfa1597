"""No checkpoint is offered whose samples copy, however its run was restarted, resumed or rolled back."""

import random

import pytest

from trained_runs import Trainer, runs_of, samples_of


def draw_run(seed, root):
    """A trainer after up to four starts, and the items that its base model reproduced."""
    draw = random.Random(seed)
    trainer = Trainer(root, is_kohya=draw.random() < 0.5)
    keeps_dates = draw.random() < 0.7
    known = set()
    last = 0
    for start in range(draw.randint(1, 4)):
        first = draw.randint(1, last + 1) if start and draw.random() < 0.6 else draw.randint(0, 1)
        last = first + draw.randint(0, 3)
        weights = [draw.choice((4, 20, 100)), 1, 1, 1]
        steps = {250 * step: "".join(draw.choices(".ABC", weights, k=3)) for step in range(first, last + 1)}
        if start == 0:
            known |= set(steps.get(0, ""))
        trainer.train(steps, zone_hours=draw.choice((0, 0, -8, 5.5)) if keeps_dates else 3)
    return trainer if keeps_dates else trainer.lose_dates(), known


@pytest.mark.parametrize("seeds", [range(40), pytest.param(range(40, 1000), marks=pytest.mark.slow)])
def test_no_offered_checkpoint_copies_what_the_base_model_did_not(tmp_path, seeds):
    n_named = 0
    for seed in seeds:
        (tmp_path / str(seed)).mkdir()
        trainer, known = draw_run(seed, tmp_path / str(seed))
        samples = trainer.samples()
        for name, run in runs_of(samples).items():
            if not run.chosen:
                continue
            rows = samples.table[(samples.table["run"] == name) & (samples.table["step"] <= run.chosen.step)]
            assert {trainer.letters[file] for file in rows["file"]} <= {".", *known}, seed
            if path := samples.weights.paths.get((name, run.chosen.step, None)):
                assert set(path.read_text()) <= {".", *known}, seed
                n_named += 1
    assert n_named > len(seeds) / 3


@pytest.mark.parametrize("name", ["cat", "cat2"])
@pytest.mark.parametrize("zone_hours", [0, -8])
@pytest.mark.parametrize("keeps_dates", [True, False])
def test_step_0_of_a_continued_run_excuses_nothing(tmp_path, name, zone_hours, keeps_dates):
    trainer = Trainer(tmp_path).train({0: "...", 250: "...", 500: "A.."})
    trainer.train({0: "A..", 250: "A..", 500: "A.."}, zone_hours, name=name)
    offered = (trainer if keeps_dates else trainer.lose_dates()).offered()
    assert list(offered.values()) == [(250, None if name == "cat" else "...")]


def test_a_restart_from_the_same_base_model_keeps_its_excuse(tmp_path):
    trainer = Trainer(tmp_path).train({0: "A..", 250: "A..", 500: "A.."}).train({0: "A..", 250: ".A."})
    assert trainer.offered() == {"cat (run 1)": (500, "A.."), "cat (run 2)": (250, ".A.")}


def test_a_step_0_of_mostly_copies_is_no_base_model(tmp_path):
    assert Trainer(tmp_path).train({0: "AB.", 250: "AB."}).offered() == {}


def test_a_second_step_0_excuses_nothing_that_the_first_lacks(tmp_path):
    assert Trainer(tmp_path).train({0: ".."}).train({0: "A.", 250: "A."}).offered() == {}


def test_a_restart_with_a_longer_interval_is_no_rollback(tmp_path):
    trainer = Trainer(tmp_path).train({0: "..", 250: "A.", 500: "A."}).train({0: "..", 500: "..", 1000: ".."})
    assert trainer.offered() == {"cat (run 2)": (1000, "..")}


def test_a_restart_may_have_saved_once_more_than_it_sampled(tmp_path):
    trainer = Trainer(tmp_path).train({250: "..", 500: "..", 750: "A."}).train({250: "AA", 500: ""})
    assert trainer.offered() == trainer.lose_dates().offered() == {"cat (run 1)": (500, None)}


@pytest.mark.parametrize(("real", "letter"), [("step_0_1.png", "R"), ("step_0_0.png (panel 1 of 2)", "A")])
def test_a_real_image_at_step_0_neither_excuses_nor_rules_out(real, letter):
    samples = samples_of({real: letter, "step_0_2.png": ".", "step_250_0.png": ".", "step_500_0.png": letter})
    assert runs_of(samples)[""].chosen.step == 250


@pytest.mark.parametrize("is_kohya", [True, False])
@pytest.mark.parametrize("abandoned", [{750: "A.."}, {750: "A..", 1000: "AB.", 1250: "ABC"}])
def test_what_a_rollback_abandoned_is_not_pooled(tmp_path, is_kohya, abandoned):
    trainer = Trainer(tmp_path, is_kohya).train({250: "...", 500: "..."} | abandoned).train({750: "...", 1000: "..."})
    assert list(trainer.offered().values()) == [(1000, "...")]
    assert len(trainer.samples().abandoned) == 3 * len(abandoned)
    assert {step for _, step, _ in trainer.samples().weights.left_over} == abandoned.keys() - {750, 1000}


def test_a_checkpoint_that_is_sampled_again_keeps_its_copies(tmp_path):
    trainer = Trainer(tmp_path).train({250: "...", 500: "A..", 750: "A.."}).train({500: "...", 750: "..."}, unsaved=[500])
    assert trainer.offered() == {"cat": (250, "...")}


def test_the_first_samples_after_resuming_count_for_the_resumed_checkpoint(tmp_path):
    trainer = Trainer(tmp_path).train({0: "...", 250: "...", 500: "..."}).train({0: "A..", 750: "..."})
    assert trainer.offered() == {"cat": (250, "...")}


def test_a_run_that_is_resumed_further_west_is_one_run(tmp_path):
    trainer = Trainer(tmp_path).train({250: "...", 500: "A.."}).train({750: "...", 1000: "..."}, zone_hours=-8)
    assert trainer.offered() == trainer.lose_dates().offered() == {"cat": (250, "...")}


def test_weights_that_a_start_without_samples_has_overwritten_are_not_named(tmp_path):
    trainer = Trainer(tmp_path).train({250: "...", 500: "..."}).train({250: "", 500: ""})
    assert trainer.offered() == {"cat": (500, None)}
    assert ("cat", 500, None) in trainer.samples().weights.doubtful


@pytest.mark.parametrize(
    "template",
    [
        "wandb/run-2026010{start}_120000-abcdefg{start}/files/media/images/validation_{step}_{step:020}.png",
        "train_2026-01-0{start}T12-00-00/samples/step_{step}_0.png",
        "logs/version_{start}/step_{step}_0.png",
        "logs/events.out.tfevents.176{start}268800.machine.1.0/validation/step_{step}_0.png",
    ],
)
def test_a_run_that_is_resumed_into_a_new_folder_is_one_run(template):
    def chosen(later_steps):
        letters = {template.format(start=1, step=250): ".", template.format(start=1, step=500): "A"}
        letters |= {template.format(start=2, step=step): "." for step in later_steps}
        return [run.chosen.step for run in runs_of(samples_of(letters)).values()]

    assert chosen([750, 1000]) == chosen([600, 700]) == chosen([500, 750]) == [250]
    assert chosen([250, 500]) == [250, 500]
