"""Workers run several scripts in one process, and no script sees what an earlier one has set."""

import os
import sys

import psutil
import pytest

from vidmem._workflow import script_workers
from vidmem._workflow.script_forks import Script, ScriptForks
from workflow_helpers import ROOT

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="only Linux has forks")

LOGGING = """
import warnings
from vidmem._base.logs import LOGGER, start_logging
start_logging("{0}.log", "no folder", {{}})
LOGGER.info("job {0}")
warnings.warn("take care")
"""


@pytest.fixture(scope="module")
def workers():
    forks = ScriptForks.started(ROOT / "workflow_scripts", os.environ, networks=False, draws=False)
    assert forks.ready(wait=True)
    started = script_workers.Workers(forks)
    yield started
    started.stop()
    assert forks.process.returncode == 0


@pytest.fixture
def run(workers, tmp_path):
    """Run a script, check its exit status, and return the number of its process."""

    def process_of(text="", status=0, **options):
        path = tmp_path / "script.py"
        path.write_text(f"import os, pathlib, sys\npathlib.Path('process').write_text(str(os.getpid()))\n{text}")
        assert workers.run(Script(str(path), str(tmp_path), 1, str(tmp_path), False), **options) == status
        return int((tmp_path / "process").read_text())

    return process_of


def test_scripts_share_a_process_but_no_settings(run):
    first = run("os.environ['CHANGED'] = 'yes'\nsys.path.append('changed')")
    assert run("assert 'CHANGED' not in os.environ and 'changed' not in sys.path") == first


def test_each_script_has_its_own_log(run, tmp_path):
    assert run(LOGGING.format("a")) == run(LOGGING.format("b") + "1 / 0", status=1)
    first = (tmp_path / "a.log").read_text()
    second = (tmp_path / "b.log").read_text()
    assert "job b" not in first
    assert "ZeroDivisionError" not in first
    assert "ZeroDivisionError" in second
    assert "take care" in second


@pytest.mark.parametrize(("text", "status"), [("sys.exit(3)", 3), ("sys.exit()", 0), ("os.kill(os.getpid(), 9)", -9)])
def test_a_script_that_ends_its_process_harms_no_other(run, text, status):
    assert run(text, status) != run()


def test_a_script_can_have_a_process_alone(run):
    shared = run()
    own = run(alone=True)
    assert own != shared
    assert not psutil.pid_exists(own)


def test_a_large_worker_returns_its_memory(run, monkeypatch):
    monkeypatch.setattr(script_workers, "MAX_IDLE_BYTES", 1)
    assert not psutil.pid_exists(run())
