"""Up to 0.3.0, MotionRule(cosine='compensated') chose the comparison of COFS by that word alone. Today it takes an encoder.

Importing this module teaches the class that word, in place; aliases.py says why there is no second class.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..._metrics.motion_rule import MotionRule
from ..._metrics.registry import metric_of

_check = MotionRule.__post_init__


def _choose_encoder(rule: MotionRule) -> None:
    if rule.cosine == "compensated" and rule.encoder is None:
        object.__setattr__(rule, "encoder", metric_of("cofs").encoder)
    _check(rule)


def _unpickle(rule: MotionRule, state: Mapping[str, Any]) -> None:
    vars(rule).update(state)
    _choose_encoder(rule)


MotionRule.__post_init__ = _choose_encoder  # type: ignore[method-assign, assignment]
MotionRule.__setstate__ = _unpickle  # type: ignore[attr-defined]
