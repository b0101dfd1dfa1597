"""Rates, spans and configurations for tests of the estimate."""

import math

from vidmem._base.spans import Span
from vidmem._config.completion import as_stated, complete_config
from vidmem._workflow.estimate.rates import Rate

UNKNOWN = Span(0, math.inf)


def changed(config, schema, **keys):
    return complete_config(as_stated(config) | keys, schema)


RATES = [
    Rate("describe_frames", "sscd-288", "frame", 0.5, 2.0, "here"),
    Rate("./net", "6x32x16", "evaluation", 0.1, 9.0, "here", "generate_clips"),
    Rate("torch", "", "job", 9.0, 0.0, "here"),
    Rate("other", "", "job", 3.0, 0.0, "here"),
]
