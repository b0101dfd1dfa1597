"""Read costs.yaml, the table of what each rule costs."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import cache
from pathlib import Path
from types import MappingProxyType
from typing import Any, NamedTuple

import yaml

FILE = Path(__file__).with_name("costs.yaml")


class RuleCosts(NamedTuple):
    """The row of a rule. The defaults are those of a small job, such as one that the main process runs itself.

    Attributes:
        wildcard: what names the subject of a job: 'set', 'corpus', 'model', 'mitigation' or 'inversion'; '' for the whole run.
        sets: the roles of the sets that it works on. The quantities of a job are those of its set.
        by_kind: whether there is a job for each index of a corpus.
        split: the wildcard of the jobs that share a subject: 'shard', 'part', 'slice', 'block' or 'tile'; '' for one job.
        when: quantities that must not be 0 for an audit to have such a job.
        gpu: what it may use a GPU for; see gpu_uses.
        threads: fewest and most threads on a cluster.
        scans: whether it gets the most with any large corpus, because it may scan that more than its terms foresee.
        min_mb, min_minutes: the least that it requests.
        seconds: product of factors -> CPU seconds of a job for each unit of it.
        memory_mb: the same for its peak memory, in MB.
    """

    wildcard: str = ""
    sets: Sequence[str] = ("corpus",)
    by_kind: bool = False
    split: str = ""
    when: Sequence[str] = ()
    gpu: Sequence[str] = ()
    threads: Sequence[int] = (1, 1)
    scans: bool = False
    min_mb: int = 2000
    min_minutes: int = 0
    seconds: Mapping[str, float] = MappingProxyType({"job": 0.3})
    memory_mb: Mapping[str, float] = MappingProxyType({"job": 700})


@cache
def cost_table() -> Mapping[str, Any]:
    """The content of costs.yaml."""
    text = FILE.read_text(encoding="utf-8")
    # Every job reads it, and the parser in C is ten times as fast.
    return yaml.load(text, yaml.CSafeLoader) if yaml.__with_libyaml__ else yaml.safe_load(text)


@cache
def costs_of(rule: str) -> RuleCosts:
    """The row of a rule; that of a small job if it has none."""
    return RuleCosts(**cost_table()["rules"].get(rule, {}))
