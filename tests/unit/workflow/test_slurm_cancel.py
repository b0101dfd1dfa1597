"""An interrupted run submits nothing more, and cancels its jobs by their name."""

import threading
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

import pytest

from vidmem._workflow.snakemake_internals.patches.slurm_cancel import cancel_run


@pytest.fixture
def executor(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PATH", str(tmp_path))
    (tmp_path / "scancel").touch(0o755)
    return SimpleNamespace(
        run_uuid="abc", tmpdir="scripts", _submitted_job_clusters=set(), _job_submission_executor=ThreadPoolExecutor(1)
    )


def test_a_submission_under_way_is_cancelled_too_despite_a_second_interrupt(executor, tmp_path):
    (tmp_path / "scancel").write_text('#!/bin/sh\nkill -INT $$\necho "$@" >> calls\n')
    begun = threading.Event()
    dropped = threading.Event()

    def submit():
        begun.set()
        dropped.wait(10)
        (tmp_path / "calls").write_text("sbatch\n")

    executor._job_submission_executor.submit(submit)
    waiting = executor._job_submission_executor.submit(submit)
    waiting.add_done_callback(lambda _: dropped.set())
    begun.wait()
    cancel_run(executor)
    assert waiting.cancelled()
    assert (tmp_path / "calls").read_text() == "sbatch\n--name=abc\n"


def test_a_failure_names_the_command_to_repeat(executor, tmp_path, capsys):
    (tmp_path / "scancel").write_text("#!/bin/sh\necho Unable to contact slurm controller >&2\nexit 1\n")
    executor._submitted_job_clusters = {"other"}
    cancel_run(executor)
    said = capsys.readouterr().err
    assert "Unable to contact" in said
    assert "scancel --name=abc --clusters=all" in said
