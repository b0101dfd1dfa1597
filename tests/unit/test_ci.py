"""CI has the same stages on every host, and type-checks new scripts."""

import re
import tomllib

import yaml


def test_the_workflow_of_github_has_every_stage(root):
    script = (root / ".ci/run").read_text()
    listed = " ".join(re.findall(r"^(?:quick|rest)=\((.*)\)", script, re.M)).split()
    matrix = yaml.safe_load((root / ".github/workflows/ci.yaml").read_text())["jobs"]["stage"]["strategy"]["matrix"]["stage"]
    assert listed == matrix == re.findall(r"^stage_(\w+)\(\)", script, re.M)


def expanded(word):
    """The words that bash makes of one with braces."""
    if braces := re.search(r"\{(.*?)\}", word):
        return [whole for part in braces[1].split(",") for whole in expanded(word.replace(braces[0], part, 1))]
    return [word]


def test_the_tests_that_the_stages_name_exist(root):
    """Most stages run only in `.ci/run full`, so a moved test would be missed for long."""
    words = re.findall(r"\btests/[\w/.,:{}]+", (root / ".ci/run").read_text())
    assert words
    for named in (whole for word in words for whole in expanded(word)):
        path, _, test = named.partition("::")
        assert (root / path).exists(), named
        assert not test or f"def {test}(" in (root / path).read_text(), named


def test_only_the_scripts_of_a_release_are_not_type_checked(root):
    """A script that is new since b8fa1d5 has no rule in the museum's list."""
    mypy = tomllib.loads((root / "pyproject.toml").read_text())["tool"]["mypy"]
    released = {*yaml.safe_load((root / "tests/golden/released.yaml").read_text())["rules"].split(), "make_exhibits"}
    names = [*(path.stem for path in (root / "workflow_scripts").glob("*.py")), "new_script", "find_more", "vidmem/base/gate"]
    left_out = {name for name in names if re.search(mypy["exclude"], f"workflow_scripts/{name}.py")}
    assert "workflow_scripts" in mypy["files"]
    assert len(left_out) > 40
    assert left_out <= released
