"""`pip install ./light`: the same package as `pip install .`, without the dependencies that only models need.

It has the same name, so either install can follow the other. Everything is read from the full project. In a clone, that is
the folder above. A source distribution cannot reach outside itself, so it carries a copy of the project in the folder `full`.
"""

import os
import re
import runpy
import tomllib
from pathlib import Path

from setuptools import find_packages, setup
from setuptools.command.sdist import sdist

HERE = Path(__file__).resolve().parent
COPY = "full"
ROOT = HERE / COPY if (HERE / COPY).is_dir() else HERE.parent

full_setup = runpy.run_path(str(ROOT / "setup.py"))
stated = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))
project = stated["project"]
tools = stated["tool"]


class SdistWithProject(sdist):
    """Adds the parts of the full project from which the wheel is built."""

    def make_release_tree(self, base_dir: str, files: list[str]) -> None:
        # setuptools would copy the files of the folder above to a place outside the archive.
        super().make_release_tree(base_dir, [file for file in files if Path(file).parts[0] not in (os.pardir, COPY)])
        full_setup["copy_parts"]((*full_setup["PARTS"], "pyproject.toml", "setup.py"), Path(base_dir, COPY))


setup(
    **{key: project[key] for key in ("name", "version", "description")},
    license_expression=project["license"],
    python_requires=project["requires-python"],
    install_requires=[
        one for one in project["dependencies"] if re.split(r"[<=>]", one)[0] not in tools["vidmem"]["for-models"]
    ],
    entry_points={"console_scripts": [f"{name} = {call}" for name, call in project["scripts"].items()]},
    package_dir={"vidmem": Path(os.path.relpath(ROOT, HERE), "workflow_scripts/vidmem").as_posix()},
    packages=find_packages(str(ROOT / "workflow_scripts"), include=["vidmem*"]),
    package_data=tools["setuptools"]["package-data"],
    cmdclass={"build_py": full_setup["BuildWithWorkflow"], "sdist": SdistWithProject},
)
