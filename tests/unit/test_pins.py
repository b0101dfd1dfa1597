"""The lock is the only place of a version: environments repeat it, the bounds of pyproject admit it."""

import re
import tomllib

import pytest
import yaml
from packaging.requirements import Requirement

from vidmem._base.machine.private_names import WORKING_VERSIONS


def locked(root):
    lines = (root / "requirements.txt").read_text().splitlines()
    pins = [line.split("==") for line in lines if line and not line.startswith("#")]
    return {re.sub(r"[-_.]+", "-", name).lower(): version for name, version in pins}


def test_lock_pins_every_dependency_within_its_bounds(root):
    pins, project = locked(root), tomllib.loads((root / "pyproject.toml").read_text())["project"]
    for text in project["dependencies"] + project["optional-dependencies"]["dev"]:
        wanted = Requirement(text)
        assert pins[wanted.name.lower()] in wanted.specifier, text


@pytest.mark.parametrize("name", ["main", "media", "torch", "torch-cpu", "search-cpu", "search-gpu"])
def test_environments_repeat_the_lock(root, name):
    # Not in the lock: the GPU build of faiss, and torchvision, whose wheels fit one build of torch only.
    pins = locked(root) | {"faiss-gpu": "1.15.1", "torchvision": "0.29.2"}
    python, pip, *_, listed = yaml.safe_load((root / f"envs/{name}.yaml").read_text())["dependencies"]
    assert python == "python=" + (root / ".python-version").read_text().strip()
    assert pip == "pip"
    assert listed["pip"]
    for line in listed["pip"]:
        package, version = line.split("==")
        assert pins[re.sub(r"[-_.]+", "-", package).lower()] == version, line


def test_errors_recommend_the_versions_of_the_lock(root):
    assert WORKING_VERSIONS.items() <= locked(root).items()


def test_only_the_inert_unpickler_loads_pickles(root):
    for path in (root / "workflow_scripts").rglob("*.py"):
        text = path.read_text()
        assert path.name == "unpickling.py" or not re.search(r"import pickle\b", text), path
        assert not re.search(r"\bpickle\.loads?\(", text), path
        for call in re.findall(r"torch\.load\([^\n]*", text):
            assert "weights_only=True" in call, (path, call)


def test_rule_script_and_log_carry_one_name(root):
    shared = dict.fromkeys(("read_videos", "read_features"), "read_corpus")
    shared |= dict.fromkeys(("describe_frames", "compute_flow"), "extract_features")
    for path in (root / "rules").glob("*.smk"):
        for rule, body in re.findall(r"^rule (\w+):\n(.*?)(?=^rule |\Z)", path.read_text(), re.M | re.S):
            assert f"/{shared.get(rule, rule)}.py" in body, rule
            assert "log:" in body, rule
            assert "conda:" in body, rule
