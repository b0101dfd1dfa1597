"""The logger plugin writes what Snakemake would, and a shipped profile finds it in a clone that is not installed."""

import logging
import os
import re
import subprocess
import sys

import pytest
import snakemake.api  # noqa: F401 (Snakemake's modules import each other, and load only in this order)
from snakemake.settings.types import OutputSettings

import snakemake_logger_plugin_vidmem as plugin
from vidmem._config.first_look import BRIEF
from vidmem._workflow.snakemake_internals.terminal import PLUGIN, own_terminal

TOY = """
from vidmem._workflow.snakemake_internals.terminal import own_terminal

print("plugin:", own_terminal() is not None)

rule all:
    input: "a.txt"

rule make:
    output: touch("{name}.txt")
"""
FIXED_CHOICES = """
import argparse
add = argparse._ActionsContainer.add_argument
def add_argument(self, *names, **options):
    return add(self, *names, **options | ({"choices": list(options["choices"])} if names == ("--logger",) else {}))
argparse._ActionsContainer.add_argument = add_argument
"""
"""A later Snakemake might take only the plugins that it has found by itself."""


@pytest.fixture
def plan(root, tmp_path):
    """Gives what a dry run prints in a clone with a toy workflow."""
    (tmp_path / "Snakefile").write_text(TOY)
    for name in ("profiles", "workflow_scripts"):
        (tmp_path / name).symlink_to(root / name)

    def printed(*options, change=""):
        program = f"{change}\nimport snakemake.cli\nsnakemake.cli.main()"
        call = [sys.executable, "-c", program, "-n", "--quiet", "host", *options]
        ended = subprocess.run(call, cwd=tmp_path, env=os.environ | {"PYTHONPATH": ""}, capture_output=True, text=True)
        assert ended.returncode == 0, ended.stderr
        return ended.stdout

    return printed


def test_a_clone_has_the_plugin_or_else_the_same_lines_without_it(plan):
    ours, snakemakes = plan(), plan(change=FIXED_CHOICES)
    assert ("plugin: True" in ours, "plugin: False" in snakemakes) == (True, True)
    lines = [sorted(re.sub(r"plugin: \w+|\[.*\]|jobid: \d", "", text).splitlines()) for text in (ours, snakemakes)]
    assert lines[0] == lines[1]


def test_the_profile_of_a_cluster_has_the_plugin(plan):
    assert "plugin: True" in plan("--workflow-profile", "profiles/slurm")


@pytest.fixture
def brief(monkeypatch):
    """Starts the plugin as the command does, and gives it messages."""
    monkeypatch.setenv(BRIEF, "1")

    def show(*messages, answer_to=lambda record: ""):
        handler = plugin.LogHandler(OutputSettings(), None)
        assert (own_terminal(), PLUGIN) == (handler, plugin.NAME)
        handler.answer_to = answer_to
        for message in messages:
            handler.handle(logging.LogRecord("snakemake", logging.INFO, "", 1, message, (), None))
        handler.close()

    return show


def test_the_command_shows_no_routine_and_no_frame_around_our_errors(brief, capsys):
    ours = 'WorkflowError in file "Snakefile", line 3:\nIt does not hold.\n  File "Snakefile", line 3, in <module>'
    brief("Building DAG of jobs...", "Provided cores: 2", ours, "WorkflowError:\nAt least one job failed.")
    assert capsys.readouterr().err == "It does not hold.\nWorkflowError:\nAt least one job failed.\n"


def test_an_answer_follows_its_message_also_after_one_has_failed(brief, capsys):
    brief("first", "second", answer_to=lambda record: {"second": "the answer"}[record.msg])
    assert capsys.readouterr().err.endswith("second\nthe answer\n")
