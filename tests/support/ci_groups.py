"""The option `--group` of pytest, which selects the slow tests of one group of .ci/groups.toml."""

import tomllib
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
GROUPS = tomllib.loads((ROOT / ".ci/groups.toml").read_text(encoding="utf-8"))
OWNERS = {ROOT / path: name for name, group in GROUPS.items() for path in group["tests"]}


def group_of(file):
    """The group that names a file of tests, or else its nearest folder."""
    return next(OWNERS[path] for path in (file, *file.parents) if path in OWNERS)


def pytest_addoption(parser):
    parser.addoption("--group", choices=list(GROUPS), help="run the slow tests of this group of .ci/groups.toml")


def pytest_configure(config):
    if config.option.group:
        config.option.markexpr = "slow"


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config, items):
    if group := config.option.group:
        config.hook.pytest_deselected(items=[item for item in items if group_of(item.path.resolve()) != group])
        items[:] = [item for item in items if group_of(item.path.resolve()) == group]
