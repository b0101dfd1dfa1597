"""A number that advances while the rest of the name repeats is read as a step, or the template for it is offered."""

import uuid

import pytest

from vidmem._inputs.listing.trainers.possible_steps import possible_steps
from vidmem._inputs.listing.trainers.sample_names import read_sample_names

PROMPTS = ("a red boot", "a boot on 2 tables.", "batman_in_boots")


@pytest.mark.parametrize(
    ("layout", "numbers"),
    [
        ("{prompt}_{number}_00.png", (25, 50, 75, 100)),
        ("{prompt}_{number}_{index:02d}.png", (10, 20, 30)),
        ("{number}/{prompt}_00.png", (175, 275, 375)),
        ("{number}/{index}.png", (1, 2, 3)),
        ("sample-{number}.png", range(1, 12)),
        ("sample-{number}.png (panel {index} of 3)", range(1, 5)),
        ("ep{number}/{index}.png", (5, 10)),
        ("ep{number}/samples/{prompt}.png", (1, 2, 3)),
        ("{prompt}/{number}.png", (199, 399, 599)),
        ("out/img_{number}_{index}_{seed}.png", (40, 80, 120)),
        ("cat-{number:06d}_{index:05d}_.png", (2, 4, 6)),
        ("{{it's}}_{number}-{prompt}.mp4", (30, 60, 90)),
        ("model{number}_loss0.{seed}_{index}.png", (100, 250, 1000, 2000)),
        ("{number}/{index}.png", (117, 234)),
        ("{number}/{index}.png", (1, 2)),
        ("{number}/{seed}.png", range(1, 6)),
        ("image_{number}_{index}.png", (1, 2, 3)),
        ("{number}_f{seed:07x}.png", (120, 240, 360)),
        ("fakes{number:06d}.png", (0, 201, 403)),
        ("sample.{number}.{index}.png", (30, 60, 90)),
        ("{prompt}_{number}.png", (1, 2, 4, 8, 16)),
        ("{index}_{number}.jpg", range(20)),
    ],
)
def test_the_offered_template_reads_one_run(layout, numbers):
    files = {
        layout.format(prompt=prompt, index=index, number=number, seed=(number + 3) ** (index + 7) % 9973): number
        for number in numbers
        for index, prompt in enumerate(PROMPTS)
    }
    names = read_sample_names([*files, "final.png"], possible_steps([*files, "final.png"]).template)
    assert {file: name.epoch if layout.startswith("ep") else name.step for file, name in names.items()} == files
    assert len({name.run for name in names.values()}) == 1


@pytest.mark.parametrize(
    "files",
    [
        [],
        [f"{name}.png" for name in "cat1 cat2 cat3 dog2 dog4 owl1 owl2 owl3 owl4".split()],
        [f"ComfyUI_{number:05d}_.png" for number in range(20)],
        [f"{number:05d}-{1234567 + number}.png" for number in range(20)],
        [f"image_{number}.png" for number in range(20)],
        [f"cat_seed{number}.png" for number in (100, 200, 300)],
        [f"cat_cfg{number}.png" for number in (3, 5, 7)],
        [f"cat_{number}.png" for number in (42, 1234, 777)],
        [f"{uuid.uuid5(uuid.NAMESPACE_OID, str(number))}.png" for number in range(300)],
    ],
)
def test_counters_seeds_and_settings_raise_no_question(files):
    assert possible_steps(files) is None


@pytest.mark.parametrize("final", ["cat", "cat_final"])
def test_a_file_without_a_step_does_not_hide_the_others(final):
    steps = {f"cat_{step:09d}_{index:05d}_.png": step for step in (250, 500, 750) for index in (1, 2)}
    names = read_sample_names([*steps, f"{final}_00001_.png", f"{final}_00002_.png"])
    assert {file: name.step for file, name in names.items()} == steps
