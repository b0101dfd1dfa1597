"""Rates, spans and counted work for tests of the estimate."""

import math

from vidmem._compat.forwarding.old_estimate import feature_work, search_work
from vidmem._config.completion import complete_config
from vidmem._workflow.estimate.rates import Rate
from vidmem._workflow.estimate.spans import Span
from vidmem._workflow.estimate.workload import count_workload

UNKNOWN = Span(0, math.inf)


def changed(config, schema, **keys):
    return complete_config(config | keys, schema)


def counted_work(config):
    """All work that is no network evaluation."""
    work = count_workload(config)
    return feature_work(config, work) + search_work(config, work)


RATES = [
    Rate("describe_frames", "sscd-288", "frame", 0.5, 2.0, "here"),
    Rate("./net", "6x32x16", "evaluation", 0.1, 9.0, "here", "generate_clips"),
    Rate("torch", "", "job", 9.0, 0.0, "here"),
    Rate("other", "", "job", 3.0, 0.0, "here"),
]
