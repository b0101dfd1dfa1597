"""CI runs every test and every stage in its turn, on every host, and type-checks new scripts."""

import os
import re
import shutil
import subprocess
import tomllib

import pytest
import yaml

from ci_groups import GROUPS, group_of


@pytest.fixture
def ci(root, tmp_path):
    """Runs a copy of .ci/run."""
    shutil.copytree(root / ".ci", tmp_path / ".ci")

    def run(*words, **variables):
        environment = {"PATH": os.environ["PATH"]} | variables
        return subprocess.run([tmp_path / ".ci/run", *words], env=environment, capture_output=True, text=True, check=False)

    return run


def test_the_workflow_of_github_has_every_group(root):
    jobs = yaml.safe_load((root / ".github/workflows/ci.yaml").read_text())["jobs"]
    assert jobs["group"]["strategy"]["matrix"]["group"] == list(GROUPS)


def test_a_stage_runs_always_or_in_one_group(root):
    stages = re.findall(r"^stage_(\w+)\(\)", (root / ".ci/run").read_text(), re.M)
    of_groups = [stage for group in GROUPS.values() for stage in group.get("stages", [])]
    assert sorted(stages) == sorted(["install", "lint", "tests", "slow", *of_groups])


def test_every_file_has_one_group(root):
    named = [path for group in GROUPS.values() for path in group["tests"]]
    assert len(set(named)) == len(named)
    assert [path for path in named if not (root / path).exists()] == []
    assert group_of(root / "tests/new/test_new.py") in GROUPS


def test_the_tests_of_the_default_audit_are_in_the_group_that_makes_it(root):
    """In another group they would make it again, which takes ten minutes."""
    users = [path for path in (root / "tests").rglob("test_*.py") if re.search(r"def .*\bdefault_audit[,)]", path.read_text())]
    assert {group_of(path) for path in users} == {name for name, group in GROUPS.items() if "audit" in group.get("stages", [])}


def test_advancing_visits_every_group_and_returns(ci, root, tmp_path):
    visited = [ci("advance", CI_GROUP=next(iter(GROUPS))).stdout.strip() for _ in GROUPS]
    assert sorted(visited) == sorted(GROUPS)
    assert (tmp_path / ".ci/group").read_text() == (root / ".ci/group").read_text()


@pytest.mark.parametrize(
    ("words", "variables"), [([], {"CI_GROUP": "typo"}), ([], {"VERSIONS": "typo"}), (["lint", "typo"], {})]
)
def test_an_unknown_name_is_refused_before_the_first_stage(ci, words, variables):
    ended = ci(*words, **variables)
    assert (ended.returncode, ended.stdout) == (2, "")
    assert "Got 'typo'" in ended.stderr


def expanded(word):
    """The words that bash makes of one with braces."""
    if braces := re.search(r"\{(.*?)\}", word):
        return [whole for part in braces[1].split(",") for whole in expanded(word.replace(braces[0], part, 1))]
    return [word]


def test_the_tests_that_the_stages_name_exist(root):
    """A stage of a group runs seldom, so a moved test would be missed for long."""
    words = re.findall(r"\btests/[\w/.,:{}]+", (root / ".ci/run").read_text())
    assert words
    for named in (whole for word in words for whole in expanded(word)):
        path, _, test = named.partition("::")
        assert (root / path).exists(), named
        assert not test or f"def {test}(" in (root / path).read_text(), named


def test_every_script_is_type_checked(root):
    mypy = tomllib.loads((root / "pyproject.toml").read_text())["tool"]["mypy"]
    assert "workflow_scripts" in mypy["files"]
    assert "exclude" not in mypy
