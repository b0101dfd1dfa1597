"""The versions of Snakemake and its SLURM plugin with which the patches were tested. pyproject.toml allows later ones."""

from __future__ import annotations

import importlib.metadata
import sys

from .names import Names, first_lacking

SNAKEMAKE = "snakemake"
SLURM_PLUGIN = "snakemake-executor-plugin-slurm"
TESTED = {SNAKEMAKE: "9.27", SLURM_PLUGIN: "2.8"}
"""Package -> its minor version in requirements.txt."""


def installed(package: str) -> str:
    """Name and installed version of a package, such as 'snakemake 9.27.1'."""
    return f"{package} {importlib.metadata.version(package)}"


def is_tested(package: str) -> bool:
    """Whether the installed minor version of a package is the tested one."""
    return importlib.metadata.version(package).startswith(f"{TESTED[package]}.")


def how_to_get_tested(package: str) -> str:
    """Advice that names the tested version, in the form that pip, uv and pipx all take."""
    return f"install '{package}=={TESTED[package]}.*' beside vidmem"


def require(names: Names) -> None:
    """End the process with one line if Snakemake lacks a name without which stored results cannot be checked."""
    if lacking := first_lacking(names):
        hint = f"update vidmem, or {how_to_get_tested(SNAKEMAKE)}"
        sys.exit(f"Expected a Snakemake with {lacking}, got {installed(SNAKEMAKE)}. Hint: {hint}")
