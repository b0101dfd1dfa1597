"""The fast tests of the library's packages. They compute on small arrays, tables and files, in the process of pytest.

tests/integration has the same folders, and says which tests belong there.
"""

import sys
from pathlib import Path

import pytest

SLOW_TO_IMPORT = {"torch", "diffusers", "transformers", "matplotlib"}


@pytest.fixture(autouse=True)
def without_downloaded_weights(user_cache):
    """Give every test an empty cache of weights."""


@pytest.fixture(scope="session", autouse=True)
def without_slow_imports(pytestconfig):
    """Fail at the end of a run of unit tests alone, if it has imported a library that would slow every such run."""
    yield
    here = Path(__file__).resolve().parent
    asked = [(pytestconfig.invocation_params.dir / argument).resolve() for argument in pytestconfig.args]
    if all(path.is_relative_to(here) for path in asked):
        imported = sorted(SLOW_TO_IMPORT & sys.modules.keys())
        assert not imported, f"A unit test of this run has imported {imported}. Move that test to tests/integration."
