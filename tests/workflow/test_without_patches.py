"""Snakemake without vidmem's patches, or without a name that one uses: equal results, and none that is stale or lost."""

import json
import os
import re
import shlex
import shutil
import subprocess
import sys

import pytest

from vidmem._base.machine.file_locks import hold_locks
from workflow_helpers import SMOKE, changed, exhibits

OFF = {"VIDMEM_PATCHES": "off"}
CALL = ("--cores", "2", *SMOKE)
THRESHOLDS = "results/smoke/work/thresholds.json"
UNCHECKED = "vidmem cannot check this plan"
REPEATS = "Snakemake would repeat costly work"


def dates_of_data(folder):
    return {path: path.stat().st_mtime_ns for path in folder.glob("results/*/work/data/*/*")}


def with_other_snakemake(folder, change, *arguments):
    """Run a Snakemake that a statement has changed, as a later version might."""
    program = f"import snakemake.cli, snakemake.workflow, snakemake.persistence\n{change}\nsnakemake.cli.main()"
    return subprocess.run([sys.executable, "-c", program, *arguments], cwd=folder, capture_output=True, text=True, timeout=600)


@pytest.mark.slow
def test_the_smoke_audit_gives_equal_results(smoke, project, run):
    folder = project()
    text = run(folder, *CALL, **OFF).text
    assert text.count("Snakemake runs without vidmem's patches") == 1
    assert exhibits(folder, "smoke") == exhibits(smoke[0], "smoke")
    unpatched, patched = (json.loads((place / "results/smoke/verdict.json").read_text()) for place in (folder, smoke[0]))
    assert unpatched["models"] == patched["models"]
    assert "Nothing to be done" in run(folder, *CALL).text


def test_an_audit_that_was_made_with_patches_stays_and_answers(finished, run):
    before = dates_of_data(finished)
    for _ in range(2):  # every start runs the checks, and so ends with the answer
        assert "Look at the pairs" in run(finished, *CALL, **OFF).text
    assert dates_of_data(finished) == before


def test_a_run_stops_before_it_repeats_costly_work_for_weights_with_a_new_date(finished, weights, run):
    (finished / "results/weights").unlink()
    shutil.copytree(weights, finished / "results/weights", copy_function=shutil.copyfile)
    before = dates_of_data(finished)
    ended = run(finished, *CALL, check=False, **OFF)
    assert ended.returncode == 1
    for words in (REPEATS, "describe_frames (", "unset VIDMEM_PATCHES", "VIDMEM_REPEAT=yes"):
        assert words in ended.text
    assert dates_of_data(finished) == before


@pytest.mark.slow
@pytest.mark.parametrize(("options", "variables"), [((), {"VIDMEM_REPEAT": "yes"}), (("--force",), {})])
def test_weights_with_a_new_date_repeat_work_only_on_demand(finished, weights, run, options, variables):
    (finished / "results/weights").unlink()
    shutil.copytree(weights, finished / "results/weights", copy_function=shutil.copyfile)
    target = "results/smoke/work/data/corpus-tiny/0.descriptors.npy"
    before = os.path.getmtime(finished / target)
    assert REPEATS in run(finished, *CALL, "--", target, check=False, **OFF).text
    assert os.path.getmtime(finished / target) == before
    run(finished, *CALL, *options, "--", target, **OFF, **variables)
    assert os.path.getmtime(finished / target) > before


@pytest.mark.slow
def test_another_setting_is_no_repetition(finished, run):
    """Nor is the job that follows, if it runs only at the next start."""
    call = ("--cores", "2", *changed(finished, "seed", 7))
    for name, order in (("0.clips.parquet", ["--force"]), ("0.descriptors.npy", [])):
        target = f"results/smoke/work/data/generated-tiny-unconditional/{name}"
        before = os.path.getmtime(finished / target)
        assert UNCHECKED not in run(finished, *call, *order, "--", target, **OFF).text
        assert os.path.getmtime(finished / target) > before


def test_a_workflow_that_uses_the_audit_as_a_module_is_warned(finished, run):
    module = 'module vidmem:\n    snakefile: "Snakefile"\n    config: config\nuse rule * from vidmem as vidmem_*\n'
    (finished / "outer.smk").write_text(module)
    call = ("-n", "--snakefile", "outer.smk", *CALL, "--", THRESHOLDS)
    assert UNCHECKED in run(finished, *call, **OFF).text
    assert UNCHECKED not in run(finished, *call).text


@pytest.mark.parametrize("prefix", ["", "vidmem_"])
def test_without_our_profile_a_newer_script_stops_the_run_before_costly_work(project, run, prefix):
    folder = project()
    module = 'module vidmem:\n    snakefile: "Snakefile"\n    config: config\nuse rule * from vidmem as vidmem_*\n'
    (folder / "outer.smk").write_text(module)
    call = ("--workflow-profile", "none", "--snakefile", "outer.smk" if prefix else "Snakefile", *CALL)
    target = ("--", "results/smoke/work/data/corpus-tiny/0.clips.parquet")
    run(folder, *call, *target)
    before = dates_of_data(folder)
    next(folder.glob("workflow_scripts/*/read_corpus.py")).touch()
    ended = run(folder, *call, *target, check=False)
    assert (ended.returncode, REPEATS in ended.text, f"repeats {prefix}read_corpus (1)" in ended.text) == (1, True, True)
    advice = re.search(r"add (--rerun-triggers [\w ]+)", ended.text)[1].split()
    assert "Nothing to be done" in run(folder, *call, *advice, *target).text
    assert dates_of_data(folder) == before


def test_copied_results_of_other_settings_are_not_taken_for_the_answer(finished, run):
    """Snakemake alone has no record of them, and would find nothing to be done."""
    shutil.rmtree(finished / ".snakemake")
    call = ("--cores", "2", *changed(finished, "content/threshold", 0.9))
    ended = run(finished, *call, check=False, **OFF)
    assert (ended.returncode, "would keep results that are out of date" in ended.text) == (1, True)
    advice = shlex.split(re.search(r"or add (--forcerun .*)", ended.text)[1])
    planned = re.findall(r"^(\w+) +\d+$", run(finished, "-n", *call, *advice, **OFF).text, re.M)
    assert "write_verdict" in planned
    assert "generate_clips" not in planned


def test_a_second_start_is_refused(finished, run):
    with hold_locks({finished / "results/smoke.lock": ""}):
        ended = run(finished, *CALL, "--force", "--", THRESHOLDS, check=False, **OFF)
    assert (ended.returncode, "another run works in it" in ended.text) == (1, True)


@pytest.mark.slow
def test_a_gate_that_fails_has_its_status_and_its_page(finished, run):
    strict = changed(finished, "gate/limits", {"content_share_high": 0.01})
    ended = run(finished, "--cores", "2", *strict, "--", "gate", check=False, **OFF)
    assert (ended.returncode, "The models fail the gate." in ended.text) == (1, True)


@pytest.mark.slow
def test_a_job_that_fails_says_why(finished, run):
    (finished / "other.json").write_text("{}")
    ended = run(finished, *CALL, "--config", "against=other.json", "--", "gate", check=False, **OFF)
    assert (ended.returncode, "no format" in ended.text) == (1, True)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("change", "patch"),
    [
        ("del snakemake.persistence.PersistenceBase.cleanup_locks", "replace_folder_lock"),
        ("snakemake.persistence.PersistenceBase.has_metadata = lambda self, job, strict=True: True", "keep_finished_jobs"),
    ],
)
def test_a_changed_internal_turns_only_its_patch_off(finished, change, patch):
    ended = with_other_snakemake(finished, change, *CALL, "--force", "--", THRESHOLDS)
    assert ended.returncode == 0, ended.stderr
    assert re.findall(r"The patch (\w+) is off", ended.stderr) == [patch]
    assert not (finished / "results/smoke.lock").exists()


def test_a_snakemake_whose_records_cannot_be_read_gives_one_line(project):
    ended = with_other_snakemake(project(), "del snakemake.persistence.PersistenceBase.params", *CALL)
    assert (ended.returncode, "Traceback" in ended.stderr) == (1, False)
    assert re.fullmatch(r"Expected a Snakemake with params.*Hint: .*'snakemake==.*", ended.stderr.splitlines()[-1])
