"""Which copy of the built-in example the command runs when it is given no configuration."""

from __future__ import annotations

from pathlib import Path

from .._base.json_objects import read_object
from .._run import paths
from .._upgrade.layout import stored_files

_OF_A_CLONE = ("config.yaml", "Snakefile", "workflow_scripts/vidmem")


def example_configuration(home: Path, results: Path) -> Path:
    """The configuration of the built-in example.

    In a clone it is the clone's, which `snakemake` reads there. The installed copy has its models at other paths, so the
    two commands could not continue each other's run. For the same reason, a run that has the installed models keeps them.

    Args:
        home: the folder of the command's own Snakefile.
        results: the folder of the run, `results/NAME` below Snakemake's working folder. It need not exist.
    """
    is_in_clone = all(Path(name).exists() for name in _OF_A_CLONE)
    return (Path.cwd() if is_in_clone and not _has_models_of(home, results) else home) / "config.yaml"


def _has_models_of(home: Path, results: Path) -> bool:
    """Whether a stored run took its models from a copy of the workflow. Its records state paths from the working folder."""
    models = (results.parents[1] / read_object(record).get("path", "") for record in stored_files(results, paths.MODEL_RECORD))
    return any(path.resolve().is_relative_to((home / "reference_models").resolve()) for path in models)
