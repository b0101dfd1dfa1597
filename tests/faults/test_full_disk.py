"""A full disk is said once, without a traceback, whether a job meets it or Snakemake does."""

import subprocess
import sys

import pytest

from stated_facts import assert_states

TOY = """
rule fill:
    output: update("weights")
    log: "job.log"
    script: "job.py"
"""
JOB = """
import errno, logging, os
from vidmem._base.logs import start_logging
from vidmem._base.store import write_atomic

def fill(file):
    logging.getLogger("vidmem").info("writing")
    raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

start_logging(snakemake.log[0], {scripts!r}, {{}})
write_atomic(snakemake.output[0], fill)
"""
NO_ROOM_FOR_SNAKEMAKE = """
import errno, os, snakemake.api, snakemake.script
def refuse(*_):
    raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))
snakemake.script.PythonScript.write_script = refuse
"""
NO_ROOM_FOR_LOGS = "import logging\nlogging.FileHandler._open = lambda self: open('/dev/full', 'w')\n"
MAIN = """
import os, snakemake.cli
os.environ["PYTHONPATH"] = "workflow_scripts"
snakemake.cli.main()
"""


@pytest.mark.skipif(sys.platform != "linux", reason="it writes to /dev/full")
@pytest.mark.parametrize("fault", ["", NO_ROOM_FOR_SNAKEMAKE], ids=["in a job", "in Snakemake"])
def test_a_full_disk_is_said_once(root, tmp_path, fault):
    (tmp_path / "Snakefile").write_text(TOY)
    (tmp_path / "job.py").write_text(NO_ROOM_FOR_LOGS + JOB.format(scripts=str(root / "workflow_scripts/inputs")))
    for name in ("profiles", "workflow_scripts"):
        (tmp_path / name).symlink_to(root / name)
    program = NO_ROOM_FOR_LOGS + fault + MAIN
    ended = subprocess.run([sys.executable, "-c", program, "--cores", "1"], cwd=tmp_path, capture_output=True, text=True)
    shown = ended.stdout + ended.stderr
    assert (ended.returncode, shown.count("No space left on device")) == (1, 1), shown
    assert_states(shown, "room, then run again")
    assert [word for word in ("Traceback", "Error", "Cannot restore") if word in shown] == [], shown
