"""Tests of the library's packages that are too costly for tests/unit.

They load torch or a network, start Python processes, draw figures, encode much footage, or repeat a computation many times.
"""

import pytest


@pytest.fixture(autouse=True)
def without_downloaded_weights(user_cache):
    """Give every test an empty cache of weights."""
