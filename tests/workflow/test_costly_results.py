"""Stored samples and inversions are replaced only on the user's order. The audits are those of the last release."""

import re
import shlex
import shutil
from pathlib import Path

import pytest
import yaml

from forked_snakemake import command
from museum.make import GENERATED, LAST_RELEASE, MUSEUM, link_weights, unpack, write_photograph
from stated_facts import assert_states
from vidmem._base.file_dates import outdate

CALL = ("--cores", "2", "--configfile", "museum.yaml")
SAMPLES, INVERSIONS = "results/museum/work/data/generated-text/0.frames.npy", "results/museum/work/inversion/pixels/0.parquet"
REFUSAL = "would replace costly results"


@pytest.fixture
def generated(root, weights, tmp_path):
    """The folder of a finished `vidmem content --model model --samples 1 --steps 3 --guidance 2`."""
    unpack(MUSEUM / f"generated/{LAST_RELEASE}.tar.xz", tmp_path)
    shutil.copytree(root / "reference_models/text-to-image", tmp_path / "model")
    return link_weights(tmp_path, weights)


@pytest.fixture
def audit(project, weights):
    unpack(MUSEUM / f"audits/{LAST_RELEASE}.tar.xz", folder := project())
    return link_weights(folder, weights)


def state(folder, pattern="results/model/work/data/generated-*/*.frames.npy"):
    """The bytes and dates of some files."""
    found = {path: (path.read_bytes(), path.stat().st_mtime_ns) for path in folder.glob(pattern)}
    assert found
    return found


def edit(folder, old, new):
    text = (folder / "museum.yaml").read_text()
    assert old in text
    (folder / "museum.yaml").write_text(text.replace(old, new))


def order_in(text):
    return shlex.split(re.search(r"to compute them again, add (.*)", text)[1])


def test_forgotten_options_keep_their_values_and_the_samples(generated):
    before = state(generated)
    ended = command(generated, *GENERATED, "--content-threshold", "0.6")
    assert ended.returncode == 0, ended.text
    assert_states(ended.stderr, "still hold", "steps: 3", "guidance: 2.0", "samples: 1")
    assert state(generated) == before


def test_a_stated_option_stops_the_run_and_the_order_in_the_hint_lets_it_go_on(generated):
    before, settings = state(generated), (generated / "results/model/audit.yaml").read_bytes()
    ended = command(generated, *GENERATED, "--steps", "2")
    assert ended.returncode != 0
    assert_states(ended.text, REFUSAL, "samples of model", "steps was 3 and is 2", "--name NAME", "--forcerun generate_clips")
    assert (state(generated), (generated / "results/model/audit.yaml").read_bytes()) == (before, settings)

    ordered = command(generated, *GENERATED, "--steps", "2", *order_in(ended.text))
    assert ordered.returncode == 0, ordered.text
    assert [content for content, _ in state(generated).values()] != [content for content, _ in before.values()]
    assert yaml.safe_load((generated / "results/model/audit.yaml").read_text())["models"]["model"]["steps"] == 2


def add_an_image(folder):
    write_photograph("rocket", folder / "clips/rocket.jpg", (64, 64))


def train_on(folder):
    scheduler = folder / "model/scheduler/scheduler_config.json"
    scheduler.write_text(scheduler.read_text().replace("beta_end", "beta_last"))


@pytest.mark.parametrize(
    ("change", "words", "cause"),
    [
        (add_an_image, (), "the real data"),
        (train_on, (), "the files of the model"),
        pytest.param(str, ("--config", "seed=1"), "their settings", marks=pytest.mark.slow),
        pytest.param(str, ("--forcerun", "list_prompts"), "which you have forced", marks=pytest.mark.slow),
    ],
)
def test_other_inputs_stop_the_run(generated, change, words, cause):
    before = state(generated)
    change(generated)
    assert_states(command(generated, *GENERATED, *words).text, REFUSAL, cause)
    assert state(generated) == before


def test_a_dry_run_shows_the_plan_and_leaves_the_settings(generated):
    before = state(generated, "results/model/*.yaml")
    ended = command(generated, *GENERATED, "--steps", "2", "--dry-run")
    assert (ended.returncode, "generate_clips" in ended.text) == (0, True)
    assert {path: content for path, (content, _) in state(generated, "results/model/*.yaml").items()} == {
        path: content for path, (content, _) in before.items()
    }


def test_the_workflow_keeps_inversions_and_an_order_for_samples_does_not_cover_them(audit, run):
    before = state(audit, INVERSIONS) | state(audit, SAMPLES)
    edit(audit, "steps: 6", "steps: 3")
    ended = run(audit, *CALL, "--forcerun", "generate_clips", check=False)
    assert_states(ended.text, REFUSAL, "inversions of pixels", "--config run=NAME")
    assert order_in(ended.text) == ["--forcerun", "generate_clips", "invert_images"]
    assert state(audit, INVERSIONS) | state(audit, SAMPLES) == before


@pytest.mark.slow
def test_an_upgrade_that_changes_a_recipe_stops_the_run(audit, run):
    recipes = audit / "workflow_scripts/vidmem/_config/audit.py"
    recipes.write_text(re.sub(r'"generate_clips": (\d+)', r'"generate_clips": 9\1', recipes.read_text()))
    assert_states(run(audit, *CALL, "--", SAMPLES, check=False).text, REFUSAL, "version")


@pytest.mark.slow
def test_a_killed_run_that_had_the_order_goes_on_without_it(audit, run):
    edit(audit, "steps: 5", "steps: 2")
    outdate(map(str, audit.glob("results/museum/work/data/generated-text/0.*")))  # as that run did before its first job
    ((before, _),) = state(audit, SAMPLES).values()
    run(audit, *CALL, "--", SAMPLES)
    assert (audit / SAMPLES).read_bytes() != before


@pytest.mark.slow
def test_the_finished_part_of_an_interrupted_job_is_kept(audit, run):
    run(audit, *CALL, "--force", "--", SAMPLES)
    for path in (audit / SAMPLES).parent.glob("0.*"):
        path.unlink()
    unpack(MUSEUM / f"unfinished/{LAST_RELEASE}.tar.xz", audit / "killed")
    shutil.copytree(audit / "killed/results/museum/work/data", audit / "results/museum/work/data", dirs_exist_ok=True)
    before = state(audit, "results/museum/work/data/generated-text/parts/*")
    edit(audit, "steps: 5", "steps: 2")
    assert REFUSAL in run(audit, *CALL, "--", SAMPLES, check=False).text
    assert state(audit, "results/museum/work/data/generated-text/parts/*") == before
    edit(audit, "steps: 2\n    guidance", "steps: 5\n    guidance")
    run(audit, *CALL, "--", SAMPLES)


def test_the_workflow_takes_no_folder_of_the_user(project, run):
    (folder := project()).joinpath("results/smoke").mkdir()
    Path(folder, "results/smoke/report.html").write_text("mine")
    ended = run(folder, "--cores", "1", "--configfile", "tests/config/smoke.yaml", check=False)
    assert_states(ended.text, "cannot be written", "results/smoke/report.html", "--config run=NAME")
    assert [path.name for path in (folder / "results/smoke").iterdir()] == ["report.html"]


@pytest.mark.slow
def test_a_run_inside_its_training_data_finds_nothing_new_there(generated):
    words = ("content", "--training", ".", "--model", "../model", "--cores", "2", "--samples", "1", "--steps", "2")
    assert command(generated / "clips", *words).returncode == 0
    again = command(generated / "clips", *words)
    assert (again.returncode, "Nothing to be done" in again.text) == (0, True), again.text
