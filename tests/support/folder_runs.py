"""A run that is open for stages in the test's own process."""

from vidmem._config.audit import Audit
from vidmem._inputs.setup.folder_audit import completed_config, with_source_keys
from vidmem._run.opened import OpenRun


def run_in(root, config):
    audit = Audit(config)
    audit.root = str(root)
    return OpenRun(audit)


def run_of_windows(root, samples="samples"):
    """An audit of the model `mine` against the corpus `training`, which compares windows."""
    config = with_source_keys("run", {"training": {"path": "clips"}}, {"mine": {"path": str(samples)}})
    return run_in(root, completed_config(config | {"coverage": "windows"}))
