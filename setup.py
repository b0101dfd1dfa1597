"""Puts the workflow into the wheel, as data of the package; pyproject.toml has everything else."""

import shutil
from pathlib import Path

from setuptools import setup
from setuptools.command.build_py import build_py

ROOT = Path(__file__).resolve().parent
PARTS = ("LICENSE", "Snakefile", "config.yaml", "configs", "envs", "profiles", "reference_models", "rules", "workflow_scripts")


def copy_parts(parts: tuple[str, ...], target: Path, *left_out: str) -> None:
    """Copy files and folders of the project, without what runs leave in them and without the names in `left_out`."""
    ignore = shutil.ignore_patterns("*.egg-info", "__pycache__", "training.log", *left_out)
    target.mkdir(parents=True, exist_ok=True)
    for part in parts:
        if (ROOT / part).is_dir():
            shutil.copytree(ROOT / part, target / part, ignore=ignore)
        else:
            shutil.copy2(ROOT / part, target / part)


class BuildWithWorkflow(build_py):
    """Copies the parts of the workflow to vidmem/workflow. The library is there already, and stands once."""

    def run(self) -> None:
        # An earlier build in the same clone may have left modules that the library no longer has.
        shutil.rmtree(Path(self.build_lib, "vidmem"), ignore_errors=True)
        super().run()
        if self.editable_mode:  # the command then finds the checkout
            return
        copy_parts(PARTS, Path(self.build_lib, "vidmem", "workflow"), "vidmem")


if __name__ == "__main__":  # light/setup.py takes the names above, too
    setup(cmdclass={"build_py": BuildWithWorkflow})
