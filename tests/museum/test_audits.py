"""An audit of the last release goes on, also as a copy: what took long is not made again, and the scores are the same."""

import os
import random
import re
import shutil
import subprocess
import time
from pathlib import Path

import pandas as pd
import pytest
import yaml

from float_network import as_sscd
from museum.make import LAST_RELEASE, MUSEUM, UNFINISHED, WEIGHTS, link_weights, unpack

CALL = ("--configfile", "museum.yaml")
LONG = {
    "read_corpus", "read_features", "describe_frames", "compute_flow", "generate_clips", "read_generated", "probe_guidance",
    "mitigate_clips", "invert_images", "probe_model", "fetch_weights", "fetch_model", "list_prompts", "list_negatives",
    "fit_detectors", "convert_model", "train_model",
}  # fmt: skip
"""Rules whose jobs take long in a large audit, and rules that these wait for."""


@pytest.fixture
def project(project, weights):
    return lambda: link_weights(project(), weights)


def opened(project: Path) -> Path:
    """A checkout of today with the results of the last release. The weights have their hash, and a later date."""
    unpack(MUSEUM / f"audits/{LAST_RELEASE}.tar.xz", project)
    return project


def planned(run, folder: Path, *targets: str, **environment: str) -> set[tuple[str, str]]:
    """Rule and first output of every job that would run."""
    ended = run(folder, "-n", "--quiet", "host", "--cores", "1", *CALL, "--", *targets, **environment)
    assert ended.returncode == 0, ended.text[-3000:]
    return set(re.findall(r"^(?:local)?rule (\w+):\n(?:    input:.*\n)?    output: ([^\s,]+)", ended.text, re.MULTILINE))


def long_jobs(jobs: set[tuple[str, str]]) -> set[tuple[str, str]]:
    """Jobs that take long. Controls are made for each state anew, and are few."""
    return {(rule, output) for rule, output in jobs if rule in LONG and "/controls-" not in output}


def test_a_finished_audit_is_taken_over(project, run):
    folder = opened(project())
    jobs = planned(run, folder)
    assert long_jobs(jobs) == set()
    assert len(jobs) > 5
    assert planned(run, folder, "fetch") == set()


def test_so_it_is_if_only_the_variable_has_its_weights(project, run, sscd, tmp_path):
    folder, empty_cache = opened(project()), {"XDG_CACHE_HOME": str(tmp_path)}
    (folder / "results/weights").unlink()
    assert long_jobs(planned(run, folder, **empty_cache)) == {("fetch_weights", f"results/weights/{WEIGHTS}")}
    run(folder, "--cores", "1", *CALL, "--", "fetch", **empty_cache)
    assert (folder / "results/weights" / WEIGHTS).read_bytes() == sscd.read_bytes()
    assert long_jobs(planned(run, folder, **empty_cache)) == set()
    assert [*tmp_path.rglob("sscd*")] == []


def copied(folder: Path, project: Path) -> Path:
    """Another checkout with a copy of the results, as `cp -r` makes it: dated in any order, without Snakemake's records."""
    for name in ("museum.yaml", "museum"):
        subprocess.run(["cp", "-a", folder / name, project / name], check=True)
    files = [path for path in (folder / "results/museum").rglob("*") if path.is_file()]
    for path in random.Random(0).sample(files, len(files)):
        target = project / path.relative_to(folder)
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(path, target)
    return project


@pytest.mark.slow
def test_results_that_were_copied_into_a_fresh_checkout_are_taken_over(project, run):
    folder = copied(opened(project()), project())
    assert long_jobs(planned(run, folder)) == set()
    weights = folder / "results/weights"
    weights.rename(folder / "weights")
    assert {rule for rule, _ in long_jobs(planned(run, folder))} == {"fetch_weights"}
    assert {rule for rule, _ in planned(run, folder, "fetch")} == {"fetch_weights"}


@pytest.mark.slow
def test_a_model_that_was_replaced_before_a_copy_generates_again(project, run):
    """The copy keeps the dates: the record of the model is newer than its clips."""
    folder, other = opened(project()), project()
    scheduler = folder / "reference_models/text-to-video/scheduler/scheduler_config.json"
    scheduler.write_text(scheduler.read_text().replace("beta_end", "beta_last"))
    run(folder, "--cores", "1", *CALL, "--", "fetch")
    time.sleep(1)  # a file that is copied as soon as it is written has the date of its copy
    for name in ("museum.yaml", "museum", "results/museum", "reference_models"):
        subprocess.run(["cp", "-a", "-T", folder / name, other / name], check=True)
    assert "generate_clips" in {rule for rule, _ in planned(run, other)}


def test_other_weights_are_fetched(project, run):
    folder = opened(project())
    own = {"weights": {"sscd_int8": {"path": "own.onnx", "sha256": "0" * 64}}}
    (folder / "museum.yaml").write_text(yaml.safe_dump(yaml.safe_load((folder / "museum.yaml").read_text()) | own))
    assert ("fetch_weights", "results/weights/sscd_int8-00000000") in planned(run, folder)


@pytest.mark.slow
def test_weights_count_by_their_hash(project, run):
    """The copy keeps its dates. Its weights are a new file with the same bytes; then they have other bytes and an old date."""
    folder, other = opened(project()), project()
    for name in ("museum.yaml", "museum", "results/museum"):
        subprocess.run(["cp", "-a", "-T", folder / name, other / name], check=True)
    (other / "results/weights").unlink()
    shutil.copytree(folder / "results/weights", other / "results/weights", copy_function=shutil.copyfile)
    weights = other / "results/weights" / WEIGHTS
    (other / "results/museum/inputs.json").unlink()
    for noted in (False, True):
        assert (other / "results/museum/inputs.json").exists() == noted
        assert long_jobs(planned(run, other)) == set()
        run(other, "--cores", "1", *CALL, "--force", "--", "results/museum/work/data/corpus-small/shards-content.json")
        weights.touch()
    own = {"weights": {"sscd_int8": {"sha256": as_sscd(weights)["sscd_int8"]["sha256"]}}}
    os.utime(weights, (1e9, 1e9))
    (other / "museum.yaml").write_text(
        yaml.safe_dump(yaml.safe_load((other / "museum.yaml").read_text()) | own, sort_keys=False)
    )
    for _ in ("by the note of the run", "by its tables"):
        assert {rule for rule, _ in long_jobs(planned(run, other))} >= {"describe_frames"}
        assert "generate_clips" not in {rule for rule, _ in planned(run, other)}
        (other / "results/museum/inputs.json").unlink(missing_ok=True)


@pytest.mark.slow
def test_a_fetch_of_other_weights_does_not_make_old_results_theirs(project, run):
    folder = opened(project())
    (folder / "results/weights").unlink()
    own = {"weights": as_sscd(folder / "other.onnx")}
    (folder / "museum.yaml").write_text((folder / "museum.yaml").read_text() + yaml.safe_dump(own))
    before = {job for job in long_jobs(planned(run, folder)) if job[0] != "fetch_weights"}
    assert {rule for rule, _ in before} == {"describe_frames", "invert_images", "probe_model"}
    run(folder, "--cores", "1", *CALL, "--", "fetch")
    assert long_jobs(planned(run, folder)) == before
    other = project()
    (other / "results/weights").unlink()
    assert {job for job in before if job[0] == "describe_frames"} <= planned(run, copied(folder, other))


@pytest.mark.slow
def test_what_is_out_of_date_stays_so_if_it_is_not_asked_for(project, run):
    folder = opened(project())
    run(folder, "--cores", "2", *CALL, "--", "results/museum/work/thresholds.json")
    (folder / "museum.yaml").write_text((folder / "museum.yaml").read_text().replace("threshold: 0.5", "threshold: 0.9"))
    before = planned(run, folder)
    run(folder, "--cores", "2", *CALL, "--rerun-triggers", "mtime", "--", "results/museum/tables/corpus_status.csv",
        "results/museum/work/thresholds.json")  # fmt: skip
    assert ("write_thresholds", "results/museum/work/thresholds.json") in before & planned(run, folder)


def test_another_setting_makes_again_what_depends_on_it(project, run):
    folder = opened(project())
    shutil.rmtree(folder / ".snakemake")
    text = (folder / "museum.yaml").read_text()
    assert "steps: 5" in text
    (folder / "museum.yaml").write_text(text.replace("steps: 5", "steps: 4"))
    again = {rule for rule, _ in long_jobs(planned(run, folder))}
    assert {"generate_clips", "mitigate_clips"} <= again
    assert not {"read_corpus", "invert_images", "list_prompts", "fetch_model"} & again


@pytest.mark.slow
def test_what_a_killed_run_left_goes_on(project, run):
    """Four of six clips were generated, and an inversion had passed its first check."""
    folder = opened(project())
    results = folder / "results/museum"
    for path in [*(results / "work/data/generated-text").glob("0.*"), *(results / "work/inversion/pixels").glob("0.*")]:
        path.unlink()
    unpack(MUSEUM / f"unfinished/{LAST_RELEASE}.tar.xz", folder)
    ended = run(folder, "--cores", "2", *CALL, "--", *(f"results/museum/{target}" for target in UNFINISHED))
    assert ended.returncode == 0, ended.text[-3000:]
    assert "generate: 2 done" in (results / "work/logs/generate_clips/text.0.log").read_text()
    assert "anew" not in (results / "work/logs/invert_images/pixels.0.log").read_text()


@pytest.mark.slow
def test_a_finished_audit_keeps_its_scores(project, run):
    folder = opened(project())
    before = pd.read_parquet(folder / "results/museum/work/scores/generated-text.parquet")
    ended = run(folder, "--cores", "2", *CALL)
    assert ended.returncode == 0, ended.text[-3000:]
    after = pd.read_parquet(folder / "results/museum/work/scores/generated-text.parquet")
    keys = ["clip_id", "metric", "match"]
    both = before.merge(after, on=keys, suffixes=("", "_now"))
    assert len(both) == len(before)
    pd.testing.assert_series_equal(both["value"], both["value_now"], check_names=False, atol=1e-6)
    assert planned(run, folder) == set()
