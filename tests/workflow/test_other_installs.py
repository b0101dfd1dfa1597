"""Installations that differ from the lock: a Snakemake without an internal that the rules use, a torch that finds no GPU."""

import json
import re
import subprocess
import sys
import tomllib

import pandas as pd
import pytest

from workflow_helpers import ROOT, SMOKE, changed

TABLE = (ROOT / "rules/internals.smk").read_text()
RULES = "\n".join(path.read_text() for path in (ROOT / "Snakefile", *ROOT.glob("rules/**/*.smk")))
SAMPLES = "results/smoke/data/generated-tiny-unconditional/0.clips.parquet"


def test_every_internal_that_the_rules_name_is_checked():
    imported = re.findall(r"^from snakemake\.(?!utils)[\w.]+ import (.+)", RULES, re.M)
    used = re.findall(
        r"\b(?:workflow|dag|records|scheduler|persistence|job|script|PythonScript|\w+_settings)\.(?=(\w+))", RULES
    )
    named = {*used, *re.findall(r"\w+", " ".join(imported))}
    assert len(named) > 60
    assert named - set(re.findall(r"\w+", TABLE)) == set()


def test_the_allowed_versions_are_those_that_the_error_names():
    allowed = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]["dependencies"]
    for package, major, minor in (found := re.findall(r'"(snakemake[\w-]*)": "(\d+)\.(\d+)"', TABLE)):
        assert f"{package}>={major}.{minor},<{major}.{int(minor) + 1}" in [one.partition(";")[0] for one in allowed]
    assert len(found) == 2


@pytest.mark.parametrize(
    ("place", "name", "options"),
    [
        ("snakemake.scheduling.job_scheduler", "JobScheduler._schedule_reevalutation", ["--cores", "1"]),
        ("snakemake.benchmark", "benchmarked", ["--cores", "1", "-n"]),
        ("snakemake_executor_plugin_slurm", "pending_jobs_for_rule", ["--workflow-profile", "profiles/slurm"]),
    ],
)
def test_a_missing_internal_gives_one_line(project, place, name, options):
    code = f"import snakemake.cli, snakemake.workflow, {place}\ndel {place}.{name}\nsnakemake.cli.main()"
    command = [sys.executable, "-c", code, *SMOKE, *options]
    ended = subprocess.run(command, cwd=project(), capture_output=True, text=True, timeout=120)
    assert (ended.returncode, "Traceback" in ended.stderr) == (1, False)
    hint = r"pip install '\S+'; with uv or pipx, install vidmem again"
    expected = rf"Expected snakemake\S* [\d.]+, got [\d.]+, which lacks {place}.{name}. Hint: {hint}"
    assert re.fullmatch(expected, ended.stderr.splitlines()[-1])


def test_a_gpu_that_torch_cannot_use_is_named_once_and_the_cpu_is_taken(project, run):
    folder = project()
    refused = run(
        folder, "--cores", "2", *changed(folder, "device", "cuda"), "--", SAMPLES, check=False, CUDA_VISIBLE_DEVICES="99"
    )
    assert (refused.returncode, "Got torch cannot compute on GPU 99" in refused.text) == (1, True)
    assert not (folder / "results/smoke/data").exists()
    ended = run(folder, "--cores", "2", *SMOKE, "--", SAMPLES, CUDA_VISIBLE_DEVICES="99")
    assert ended.text.count("This run takes the CPU, because torch cannot compute on GPU 99") == 1
    clips = pd.read_parquet(folder / SAMPLES)
    assert {(row.status, json.loads(row.provenance)["device"]) for row in clips.itertuples()} == {("ok", "cpu")}
