"""Which copy of the built-in example the command runs when it is given no configuration."""

from __future__ import annotations

from pathlib import Path

from .._base.json_objects import read_object

EXAMPLE_RUN = Path("results/default")
"""Folder of the example's results."""
_OF_A_CLONE = ("config.yaml", "Snakefile", "workflow_scripts/vidmem")


def example_configuration(home: Path) -> Path:
    """The configuration of the built-in example.

    In a clone it is the clone's, which `snakemake` reads there. The installed copy has its models at other paths, so the
    two commands could not continue each other's run. For the same reason, a run that has the installed models keeps them.

    Args:
        home: the folder of the command's own Snakefile.
    """
    is_in_clone = all(Path(name).exists() for name in _OF_A_CLONE)
    return (Path.cwd() if is_in_clone and not _has_models_of(home) else home) / "config.yaml"


def _has_models_of(home: Path) -> bool:
    """Whether the example's stored run took its models from the copy of the workflow in this folder."""
    paths = (read_object(record).get("path", "") for record in EXAMPLE_RUN.glob("models/*.json"))
    return any(Path(path).resolve().is_relative_to((home / "reference_models").resolve()) for path in paths)
