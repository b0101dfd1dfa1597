"""A run says first how many GPUs it found, and does not begin days of generation on a CPU unasked."""

import re

import pytest
import yaml

import small_data
from forked_snakemake import command
from workflow_helpers import SMOKE, smoke_config

NO_GPU = {"CUDA_VISIBLE_DEVICES": ""}
MISSING = "Found no GPU on this machine, although --resources gpu=4 asks for 4."
SAMPLES = "results/smoke/work/data/generated-tiny-unconditional/0.clips.parquet"
EVALUATIONS = 4
"""The smoke audit's unconditional model makes two samples of two steps."""
STOPPED = "at most a day"


def slow(folder, days, **keys):
    """Arguments for a smoke audit that states so many days for the samples of its unconditional model."""
    estimate = {"seconds": {"tiny-unconditional": days * 86_400 / EVALUATIONS}}
    (folder / "slow.yaml").write_text(yaml.safe_dump(smoke_config(folder) | {"estimate": estimate} | keys))
    return "--configfile", "slow.yaml", "--cores", "1"


def gpu_lines(text):
    return re.findall(r"^(?:Found \w+ GPU|Jobs that need a GPU).*", text, re.MULTILINE)


@pytest.mark.parametrize(("options", "line"), [
    ("--cores 1", MISSING),
    ("--workflow-profile profiles/slurm", "Jobs that need a GPU ask the cluster for it, up to 4 at once (--resources gpu=4)."),
])  # fmt: skip
def test_snakemake_and_the_command_say_it_once(project, run, options, line):
    folder = project()
    words = (*SMOKE, *options.split(), "--resources", "gpu=4", "-n", "--", SAMPLES)
    assert gpu_lines(run(folder, *words, **NO_GPU).text) == [line]
    ended = command(folder, *words, **NO_GPU)
    assert (ended.returncode, ended.stderr.splitlines()[0], gpu_lines(ended.text)) == (0, line, [line])


def test_a_model_with_too_many_samples_stops_before_its_first_job(project):
    folder = project()
    small_data.write_picture(folder / "images/one.png", 1)
    (folder / "prompts.txt").write_text("".join(f"photograph number {number}\n" for number in range(2000)))
    words = "audit --training images --model reference_models/text-to-image --prompts prompts.txt --samples 100 --steps 500"
    ended = command(folder, *words.split(), "--name", "many", "--resources", "gpu=4", "--cores", "1", **NO_GPU)
    assert (ended.returncode, ended.stderr.splitlines()[0]) == (1, MISSING)
    assert STOPPED in ended.text
    assert "--device cpu" in ended.text
    assert not (folder / "results/many/work/logs").exists()


def test_more_than_a_day_needs_device_cpu_until_the_samples_are_made(project, run):
    folder = project()
    refused = run(folder, *slow(folder, 1.1), "--", SAMPLES, check=False, **NO_GPU)
    assert (refused.returncode, STOPPED in refused.text) == (1, True)
    assert "1.1 days on 1 core for the samples of tiny-unconditional" in refused.text
    assert not (folder / "results/smoke/work/logs").exists()
    run(folder, *slow(folder, 1.1, device="cpu"), "--", SAMPLES, **NO_GPU)
    made = (folder / SAMPLES).stat().st_mtime_ns
    run(folder, *slow(folder, 1.1), "--", SAMPLES.replace("clips", "descriptors"), **NO_GPU)
    assert (folder / SAMPLES).stat().st_mtime_ns == made


@pytest.mark.slow
@pytest.mark.parametrize(("days", "keys", "words", "machine"), [
    (0.9, {}, f"-- {SAMPLES}", NO_GPU),
    (1.5, {"sample_shards": 2}, f"-- {SAMPLES}", NO_GPU),  # only one of the two shards is due
    (9, {}, f"-- {SAMPLES}", {"VIDMEM_PRETEND_GPUS": "1"}),
    (9, {}, "-n", NO_GPU), (9, {}, "-- estimate", NO_GPU), (9, {}, "-- preflight", NO_GPU), (9, {}, "-- fetch", NO_GPU),
])  # fmt: skip
def test_what_takes_no_day_on_the_cpu_goes_on(project, run, days, keys, words, machine):
    folder = project()
    ended = run(folder, *slow(folder, days, **keys), *words.split(), check=False, **machine)
    assert (ended.returncode, STOPPED in ended.text) == (0, False), ended.text[-2000:]
