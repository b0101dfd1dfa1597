"""`pip install ./light`: the same package as `pip install .`, without the dependencies that only models need.

It has the same name, so either install can follow the other. Everything is read from the pyproject.toml above.
"""

import re
import runpy
import tomllib
from pathlib import Path

from setuptools import find_packages, setup

ROOT = Path(__file__).resolve().parents[1]
stated = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))
project, tools = stated["project"], stated["tool"]

setup(
    **{key: project[key] for key in ("name", "version", "description")},
    license_expression=project["license"],
    python_requires=project["requires-python"],
    install_requires=[
        one for one in project["dependencies"] if re.split(r"[<=>]", one)[0] not in tools["vidmem"]["for-models"]
    ],
    entry_points={"console_scripts": [f"{name} = {call}" for name, call in project["scripts"].items()]},
    package_dir={"vidmem": "../workflow_scripts/vidmem"},
    packages=find_packages(str(ROOT / "workflow_scripts"), include=["vidmem*"]),
    package_data=tools["setuptools"]["package-data"],
    cmdclass={"build_py": runpy.run_path(str(ROOT / "setup.py"))["BuildWithWorkflow"]},
)
