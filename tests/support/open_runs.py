"""A run as the script of a job opens it, for the tests of a stage."""

from pathlib import Path

import yaml

from vidmem._config.audit import Audit
from vidmem._inputs.setup.folder_audit import completed_config
from vidmem._run.opened import Job, OpenRun

EXAMPLE = Path(__file__).parents[2] / "config.yaml"


def run_of_job(folder: Path, **parameters) -> OpenRun:
    """The built-in example with its results in a folder, for a job whose rule has these parameters."""
    audit = Audit(completed_config(yaml.safe_load(EXAMPLE.read_text())))
    audit.root = folder.as_posix()
    return OpenRun(audit, job=Job([], [], parameters, folder / "job.log"))
