"""Puts the workflow into the wheel, as data of the package; pyproject.toml has everything else."""

import shutil
from pathlib import Path

from setuptools import setup
from setuptools.command.build_py import build_py

ROOT = Path(__file__).resolve().parent
PARTS = ("LICENSE", "Snakefile", "config.yaml", "configs", "envs", "profiles", "reference_models", "rules", "workflow_scripts")


class BuildWithWorkflow(build_py):
    """Copies the parts of the workflow to vidmem/workflow. The library is there already, and stands once."""

    def run(self) -> None:
        super().run()
        if self.editable_mode:  # the command then finds the checkout
            return
        target = Path(self.build_lib, "vidmem", "workflow")
        shutil.rmtree(target, ignore_errors=True)
        for part in PARTS:
            if (ROOT / part).is_dir():
                left_out = shutil.ignore_patterns("vidmem", "*.egg-info", "__pycache__", "training.log")
                shutil.copytree(ROOT / part, target / part, ignore=left_out)
            else:
                target.mkdir(parents=True, exist_ok=True)
                shutil.copy2(ROOT / part, target / part)


if __name__ == "__main__":  # light/setup.py takes the class, too
    setup(cmdclass={"build_py": BuildWithWorkflow})
