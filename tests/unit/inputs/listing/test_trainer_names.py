"""Steps, epochs, prompts and runs in the names that trainers give their samples."""

import uuid

import pytest

from vidmem._inputs.listing.trainers.conventions import is_named_by_trainer
from vidmem._inputs.listing.trainers.sample_names import SampleName, read_sample_names
from vidmem._inputs.setup.training_steps import sample_names_key, step_lines
from vidmem.errors import VidmemError

STEPS = (250, 500, 750, 1000)
HASH = "0123456789abcdef0123"
KNOWN = {
    "cat_v2_000250_01_20260101120000_42.png": ("sd-scripts", "cat_v2", 250, None, "prompt 1"),
    "cat_260101_e000003_00_20260101120000.png": ("sd-scripts", "cat_260101", None, 3, "prompt 0"),
    "e000000_00_20260101120000_123456.png": ("sd-scripts", "", 0, 0, "prompt 0"),
    "cat_20230401120000_000250_02_123456.png": ("sd-scripts", "cat", 250, None, "prompt 2"),
    "20230401120000_e000002_00.png": ("sd-scripts", "", None, 2, "prompt 0"),
    "wan_000250_00_20260101120000_42.mp4": ("musubi-tuner", "wan", 250, None, "prompt 0"),
    "qwen_e000004_01_20260101120000_42_000.png": ("musubi-tuner", "qwen", None, 4, "prompt 1"),
    "cat/samples/1767268800000__000000250_3.jpg": ("ai-toolkit", "", 250, None, "prompt 3"),
    "samples/0 - a cat/2026-01-01_12-00-00-training-sample-250-3-10.jpg": ("OneTrainer", "", 250, 3, "0 - a cat"),
    "1 - a - no-ema/v22026-01-01_12-00-00-training-sample-5-0-5.png": ("OneTrainer", "v2 (no EMA)", 5, 0, "1 - a"),
    "training-sample-250-3-10.png": ("OneTrainer", "", 250, 3, ""),
    "step_50_red_car_0_1024x1024.png (panel 2 of 2)": ("SimpleTuner", "", 50, None, "red_car"),
    "step_50_validation_(512, 512).png": ("SimpleTuner", "", 50, None, "validation"),
    "benchmarks/base_model/red_car_1024x1024.png": ("SimpleTuner", "", 0, None, "red_car"),
    "validation-500-0-2-A-cat-1767268800.mp4": ("finetrainers", "", 500, None, "A-cat"),
    "final-2000-1-A-cat.mp4": ("finetrainers", "", 2000, None, "A-cat"),
    "step_100_val_img_3.png": ("diffusers", "", 100, None, "prompt 3"),
    f"run-20260101_120000-ab/files/media/images/validation_499_{HASH}.png": ("wandb", "", 499, None, "validation"),
    "gs00300-1-a cat.jpg (panel 2 of 3)": ("EveryDream", "", 300, None, "prompt 1, panel 2 of 3"),
}


def kohya(step, minute, name="cat"):
    number = f"{step:06d}" if step else "e000000"
    return f"{name}_{number}_00_2026010112{minute:02d}00.png"


def runs(files):
    names = read_sample_names(files)
    return [names[file].run if file in names else None for file in files]


@pytest.mark.parametrize("file", KNOWN)
def test_one_file_of_a_known_trainer_is_enough(file):
    assert read_sample_names([file]) == {file: SampleName(*KNOWN[file], None)}
    assert read_sample_names([file], "none") == {}


@pytest.mark.parametrize(
    "template",
    [
        "step_{step:06d}_{prompt}.mp4",
        "epoch={epoch}-step={step}_{prompt}.png",
        "epoch_{epoch}_step_{step}_{prompt}.png",
        "samples_gs-{step:06}_e-{epoch:06}_b-{step:06}.png (panel {prompt} of 3)",
        "checkpoint-{step}/image_{prompt}_steps30_cfg7.png",
        "checkpoint-{step}/samples/step{step}_{prompt}.png",
        "global_step{step}/{word}.mp4",
        "{step}/{prompt}.png",
        "{step}_dataset-folder_{word}.mp4",
        "{word}/iter_{step}.png",
        "{word}_step{step}.png",
        "prompt_{prompt}/step-{step}",
        "lora_p{prompt}_{step}steps.png",
        "lora_{step}_steps_{prompt}.png",
        "sample_{prompt}_step_{step}_seed{seed}.png",
        "2026010{epoch}_120000_it{step}_{prompt}.png",
        "{seed}_lora_step{step}_{word}.png",
        "lora_e{epoch}_s{step}_{prompt}.png",
        "sample_{step}-{prompt}.png",
        "sample-{step}/{prompt}.gif",
        "{step:07d}_{prompt}.png",
        "validation_step_{step}_inference_steps_50_video_{prompt}.mp4",
        "lora_2000steps/step{step}_{prompt}.png",
        "step_{step}.npz#{prompt}",
    ],
)
def test_other_trainers_give_one_run_with_its_steps_and_prompts(template):
    files = {
        template.format(step=step, epoch=epoch, prompt=prompt, word=word, seed=7919 * step + prompt): step
        for epoch, step in enumerate(STEPS, 1)
        for prompt, word in enumerate(("cat", "dog", "owl"))
    }
    names = read_sample_names(list(files))
    assert {file: name.step for file, name in names.items()} == files
    assert len({name.run for name in names.values()}) == 1
    assert len({name.prompt for name in names.values()}) == 3


@pytest.mark.parametrize("template", ["epoch{}/a.png", "sample_ep{}.png", "{:04d}.png", "epoch_{}_step_200.png"])
def test_epochs_are_no_steps(template):
    names = read_sample_names([template.format(epoch) for epoch in (9, 19, 29)])
    assert [(name.step, name.epoch) for name in names.values()] == [(None, 9), (None, 19), (None, 29)]


@pytest.mark.parametrize(
    ("template", "numbers"),
    [
        ("cat_steps{}_cfg7.png", (20, 30, 40)),
        ("cat_steps{}_cfg7.png", STEPS),
        ("cat_step{}_cfg7.png", (20, 30, 40)),
        ("cat_{}steps.png", (25, 50, 100, 250)),
        ("cat_30steps_{}.png", (12345, 67890)),
        ("cat_30_steps_{}.png", (12345, 67890)),
        ("cat_step30_{}.png", (1, 2, 3)),
        ("ddim_step{}.png", STEPS),
        ("timestep_{}.png", STEPS),
        ("step_{:04d}.png", range(200)),
        ("cat_gs{}.png", (3, 5, 7)),
        ("sample_seed_{}.png", STEPS),
        ("cat_{}.png", STEPS),
        ("frame_{:06d}.png", STEPS),
        ("{:06d}.png", (0, 100, 200, 300)),
        ("ComfyUI_{:05d}_.png", STEPS),
        ("sample-{}.png", (256, 512, 768, 1024)),
        ("00001-{}.png", STEPS),
        ("checkpoint_{}/a.png", (20260101, 20260102)),
        ("ckpt-2026-01-{}.png", (10, 20, 30)),
        ("validation-2026-10-{}-cat.png", (10, 20, 30)),
        ("epoch_{}.png", (1767268800, 1767268900)),
        ("show_S01E{:02d}.mp4", (1, 2, 3)),
        ("ep_{:03d}.mp4", (1, 2, 3)),
        ("samples/ep_{:03d}.mp4", (1, 2, 3)),
        ("a man walks up the steps-{}.mp4", range(5)),
        ("a man walks up the steps_{}.mp4", (48213, 90177, 1234567)),
        ("a border checkpoint-{}.mp4", range(5)),
        ("step_{}.png", (260101, 260215, 260330)),
        ("step_{}.png", (260101, 260102)),
        ("img_{}_00_20260101120000.png", (482913, 771204, 123456)),
        ("img_{}_00_20260101120000.png", (260101, 260102)),
        ("final-{}-0-cat.png", (482913, 771204)),
        ("dance_step_{}.png", (4821, 9017, 1234)),
        ("sd_v1.ckpt_{}.png", (42, 77, 1234)),
    ],
)
def test_other_numbers_are_never_steps(template, numbers):
    assert read_sample_names([template.format(number) for number in numbers]) == {}


@pytest.mark.parametrize(
    "file", ["step_000000_1.mp4", "checkpoint-50/a.png", "epoch=0-step=50.png", "step500_0.png", "step_0_1.png"]
)
def test_the_first_step_is_recognized_where_it_is_unambiguous(file):
    assert read_sample_names([file])[file].step is not None


def test_random_ids_have_no_steps():
    assert read_sample_names([f"sample_{uuid.uuid5(uuid.NAMESPACE_OID, str(index))}.png" for index in range(500)]) == {}


def test_runs_are_told_apart():
    assert runs([kohya(250, 1), kohya(250, 2, "dog")]) == ["cat", "dog"]
    assert runs([f"{folder}/sample/{kohya(250, 1)}" for folder in "ab"]) == ["a/cat", "b/cat"]
    assert runs(["run_1_step500.png", "run_2_step500.png"]) == ["run_1", "run_2"]
    assert runs(["cat_step500_0.png", "cat_step500_ema_0.png"]) == ["cat", "cat (EMA)"]
    assert runs([f"{name}-{step}.png" for name in "ab" for step in STEPS]) == list("aaaabbbb")


@pytest.mark.parametrize(
    ("first", "second", "is_restart"),
    [
        ((250, 500, 750), (250,), True),
        ((0, 250, 500), (0, 250), True),
        ((100, 200, 300), (250, 500), True),
        ((250, 500, 750), (500, 750, 1000), False),
        ((0, 250, 500), (250, 500), False),
        ((250, 500), (750,), False),
    ],
)
def test_a_restart_is_another_run_and_a_resumed_run_is_not(first, second, is_restart):
    files = [kohya(step, minute) for minute, step in enumerate(first + second)]
    restarted = ["cat (run 1)"] * len(first) + ["cat (run 2)"] * len(second)
    assert runs(files) == (restarted if is_restart else ["cat"] * len(files))


def test_the_first_sample_after_resuming_is_not_the_base_model():
    names = read_sample_names([kohya(step, minute) for minute, step in enumerate((0, 250, 0, 500))])
    assert [(name.run, name.step) for name in names.values()] == [("cat", step) for step in (0, 250, 250, 500)]


@pytest.mark.parametrize(
    "pattern", ["{run}_{step}_{prompt}", "o*/{run}_{step:03d}_{prompt}.png", r"^(?P<run>.+)_(?P<step>\d+)_(?P<prompt>\w+)$"]
)
def test_a_pattern_of_the_user(pattern):
    names = read_sample_names(["out/my_cat_017_beach.png", "out/cover.png"], pattern)
    assert names == {"out/my_cat_017_beach.png": SampleName("your pattern", "my_cat", 17, None, "beach", None)}


@pytest.mark.parametrize("pattern", ["", "{step", "{stpe}", "{run}", r"(\d+)", r"(?P<step>\d+", 5, None])
def test_a_malformed_pattern_is_refused(pattern):
    with pytest.raises(VidmemError, match="sample_names"):
        sample_names_key(pattern)


def test_the_inventory_says_what_was_recognized():
    assert step_lines([kohya(0, 1), kohya(250, 2), "cover.png"], "auto") == [
        "  checkpoints: 2 steps (0 to 250) of cat, 1 prompt, as sd-scripts names them",
        "  without a step: 1 file, such as cover.png (--sample-names)",
    ]
    assert step_lines(["cover.png"], "auto") == []
    assert all(line.isprintable() for line in step_lines([kohya(250, 1, "\x1b[2J\n")], "auto"))


@pytest.mark.parametrize("steps", [(100000, 125000), (101234, 102468, 103702), (1234, 123456)])
def test_a_long_run_keeps_its_large_steps(steps):
    assert runs([kohya(step, minute) for minute, step in enumerate(steps)]) == ["cat"] * len(steps)


def test_a_sample_with_an_extended_name_is_still_no_training_data():
    assert is_named_by_trainer("sample/cat_000250_00_20260101120000 (1).png")
