"""Open runs, for the tests of stages."""

from pathlib import Path

import yaml

from vidmem._config.audit import Audit
from vidmem._inputs.setup.folder_audit import completed_config, with_source_keys
from vidmem._run.opened import Job, OpenRun

EXAMPLE = Path(__file__).parents[2] / "config.yaml"


def run_of_job(folder: Path, **parameters) -> OpenRun:
    """The built-in example with its results in a folder, for a job whose rule has these parameters."""
    audit = Audit(completed_config(yaml.safe_load(EXAMPLE.read_text())))
    audit.root = folder.as_posix()
    return OpenRun(audit, job=Job([], [], parameters, folder / "job.log"))


def run_in(root, config):
    audit = Audit(config)
    audit.root = str(root)
    return OpenRun(audit)


def run_of_windows(root, samples="samples"):
    """An audit of the model `mine` against the corpus `training`, which compares windows."""
    config = with_source_keys("run", {"training": {"path": "clips"}}, {"mine": {"path": str(samples)}})
    return run_in(root, completed_config(config | {"coverage": "windows"}))
