"""Sweeps of which plain `pytest` runs only some cases."""

import pytest


def slow_except(cases, *quick):
    """The cases for `parametrize`, marked as slow but for those named. A tuple is a case of several parameters."""
    cases = list(cases)
    assert [case for case in quick if case not in cases] == []
    return [
        case if case in quick else pytest.param(*(case if isinstance(case, tuple) else [case]), marks=pytest.mark.slow)
        for case in cases
    ]
