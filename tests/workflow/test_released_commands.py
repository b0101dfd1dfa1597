"""Commands and profiles that were written for a release do what they did, or say in a line why not."""

import os
import re
import shlex
from functools import cache

import pytest
import yaml
from snakemake.cli import parse_args

from vidmem._cli.arguments import COMMANDS, SUBJECTS, parse
from workflow_helpers import ROOT, SMOKE

RELEASED = yaml.safe_load((ROOT / "tests/golden/released.yaml").read_text())
SCRIPT = "workflow_scripts/generate_clips.py"


def test_documented_calls_have_their_options_targets_and_configurations(monkeypatch):
    monkeypatch.chdir(ROOT)
    rules = {
        rule
        for file in (ROOT / "Snakefile", *ROOT.glob("rules/*.smk"))
        for rule in re.findall(r"^rule (\w+):", file.read_text(), re.M)
    }
    for call in RELEASED["calls"]:
        _, asked = parse_args(call.split()[1:])
        assert [file for file in asked.configfile or () if not file.is_file()] == [], call
        assert {*asked.targets, *asked.forcerun} - {"results/default/verdict.json"} <= rules, call


@cache
def check_with_snakemake(*words):
    """Most commands leave the same words to Snakemake, which builds its parser anew for each call."""
    parse_args([*words])


@pytest.mark.parametrize("command", RELEASED["commands"])
def test_documented_commands_are_understood(command):
    words = shlex.split(command)[1:]
    given = parse(words)
    assert given.command == (words[0] if words[0] in COMMANDS else "audit")
    if given.command in SUBJECTS:
        assert given.subject == words[1]
    check_with_snakemake(*given.rest, "--", *given.targets)


def test_every_rule_and_file_can_be_asked_for(smoke, run):
    files = [f"results/smoke/{name}" for name in RELEASED["files"].split()]
    planned = run(smoke[0], "-n", "--cores", "1", *SMOKE, "--forcerun", *RELEASED["rules"].split(), "--", *files).text
    assert "show_detection" in planned  # it makes the file of tabulate_omissions
    assert run(smoke[0], "-n", "--cores", "1", *SMOKE, "--until", "tabulate_omissions").returncode == 0


def own_profile(folder, kind):
    """A user's copy of a profile without a line; the line."""
    lines = (ROOT / f"profiles/{kind}/profile.yaml").read_text().splitlines()
    (lost,) = [line for line in lines if line.startswith("rerun-triggers")]
    (folder / "mine").mkdir()
    (folder / "mine/profile.yaml").write_text("\n".join(line for line in lines if line != lost))
    return lost


@pytest.mark.parametrize("kind", ["slurm", "default"])
def test_an_earlier_profile_generates_nothing_again_and_is_told_its_line(finished, run, kind):
    lost = own_profile(finished, kind)
    os.utime(finished / SCRIPT)
    cores = ["--cores", "1"] if kind == "default" else []
    planned = run(finished, "-n", *SMOKE, "--workflow-profile", "mine", *cores).text
    assert "Nothing to be done" in planned
    told, line = planned[planned.index("mine/profile.yaml lacks a line") :].splitlines()[:2]
    assert told.endswith("Add it:")
    assert line == lost


def test_jobs_say_nothing_about_the_profile(finished, run):
    own_profile(finished, "default")
    arguments = (
        "--cores",
        "1",
        *SMOKE,
        "--workflow-profile",
        "mine",
        "--forcerun",
        "write_thresholds",
        "--",
        "results/smoke/thresholds.json",
    )
    assert run(finished, *arguments).text.count("rerun-triggers: [") == 1


def test_who_wants_the_date_of_scripts_gets_it(finished, run):
    os.utime(finished / SCRIPT)
    assert "generate_clips" in run(finished, "-n", "--cores", "1", *SMOKE, "--rerun-triggers", "code", "mtime").text
