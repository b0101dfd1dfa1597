"""Which rules will not fit: into this machine, into their partition, or into the limits that the user has stated."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from types import MappingProxyType
from typing import Any, NamedTuple

import psutil

from ..._base.machine.gpu_driver import visible_gpus
from ..._base.needs import Need, in_words
from ..._config.audit import Audit
from ..._config.schema import Config
from ..._config.sharding import sharding_of
from ...errors import VidmemError
from ..sizing.costs import CostModel, Wildcards
from ..sizing.requests import Request, Requests
from ..sizing.sharding import shards_by_size
from ..sizing.table import cost_table, costs_of
from .partitions import Nodes, cluster_nodes

SECTION = "Jobs"
OVERLOAD = 4
"""Shards are named as too few from so many times their usual size."""
_UNITS = {"threads": "cores", "mem_mb": "MB", "runtime": "minutes"}
_Misfit = tuple[str, str]
"""What does not fit, and the remedy."""


class Site(NamedTuple):
    """Where the jobs will run. See Invocation for the last four.

    Attributes:
        executor: Snakemake's executor for a cluster; '' for this machine.
    """

    executor: str = ""
    default_resources: Mapping[str, Any] = MappingProxyType({})
    rule_settings: Mapping[str, Mapping[str, Any]] = MappingProxyType({})
    limits: Mapping[str, Any] = MappingProxyType({})
    deploys_software: bool = False


def job_needs(config: Config, site: Site) -> list[Need]:
    """A row for each reason why the jobs of some rules will not fit; one row for all if they fit."""
    audit = Audit(config)
    model = CostModel(audit, has_gpu=bool(site.executor or visible_gpus()), own_environments=site.deploys_software)
    requests = Requests(model, site.default_resources)
    rows = [row for corpus in audit.audited for row in _shard_needs(audit, corpus)]
    nodes = []
    if site.executor == "slurm":
        try:
            nodes = cluster_nodes()
        except VidmemError as error:
            rows.append(Need(SECTION, "partitions", "unknown", in_words(error), "run the preflight on a login node"))
    rules_of: dict[_Misfit, list[str]] = {}
    for rule in _rules_of(audit):
        for job in sorted(model.subjects(rule), key=lambda job: model.job(rule, job), reverse=True):
            misfits = _on_cluster(requests, site, nodes, rule, job) if site.executor else _on_this_machine(model, rule, job)
            if misfit := next(misfits, None):
                rules_of.setdefault(misfit, []).append(rule)
                break
    rows += [Need(SECTION, ", ".join(rules), "missing", *misfit) for misfit, rules in rules_of.items()]
    room = "the limits of the cluster's profile" if site.executor else "the memory of this machine"
    return rows or [Need(SECTION, "all rules", "here", f"each job is predicted to fit {room}{' and partitions' * bool(nodes)}")]


def _rules_of(audit: Audit) -> list[str]:
    """The rules that may have jobs. Without a model, a corpus is only read, searched for duplicates, or inverted."""
    rules = list(cost_table()["rules"])
    if audit.models:
        return rules
    return [rule for rule in rules if rule == "read_videos" or "duplicates" in rule or costs_of(rule).wildcard == "inversion"]


def _shard_needs(audit: Audit, corpus: str) -> Iterator[Need]:
    sharding = sharding_of(audit.config, corpus)
    if sharding.size.origin == "unknown" and sharding.origin == "size":
        remedy = "fetch or list it before the first run, or state estimate.clips"
        yield Need(SECTION, f"shards of {corpus}", "unknown", "it cannot be counted, and is taken for small", remedy)
    usual = shards_by_size(audit, corpus, sharding.size)
    if usual >= OVERLOAD * sharding.shards:
        rule = "read_videos" if corpus in audit.whole else "read_features" if corpus in audit.streamed else "read_corpus"
        found = (
            f"with the {sharding.origin} number, {sharding.shards:,}, a job of {rule} reads about "
            f"{sharding.size.items // sharding.shards:,} items, and may not end in time"
        )
        remedy = f"set shards: {usual}; a run that has begun then reads the corpus again"
        yield Need(SECTION, f"shards of {corpus}", "unknown", found, remedy)


def _on_this_machine(model: CostModel, rule: str, job: Wildcards) -> Iterator[_Misfit]:
    """The section Memory judges the weights of models."""
    needed_mb = model.job(rule, job, threads=1).memory_mb
    if needed_mb > (present_mb := psutil.virtual_memory().total / 1e6):
        found = f"a job needs about {needed_mb / 1000:,.1f} GB of memory, and this machine has {present_mb / 1000:,.1f} GB"
        yield found, "take more shards or a larger machine; for a cluster, add its --workflow-profile to this command"


def _on_cluster(requests: Requests, site: Site, nodes: Sequence[Nodes], rule: str, job: Wildcards) -> Iterator[_Misfit]:
    stated = site.rule_settings.get(rule, {})

    def granted(resource: str, own: int) -> int:
        value = stated[resource] if isinstance(stated.get(resource), int) else own
        return min(value, site.limits.get(resource, value))

    threads = granted("threads", requests.threads(rule, job))
    own = requests.of_job(rule, job, threads)
    asked = Request(threads, granted("mem_mb", own.mem_mb), granted("runtime", own.runtime))
    cost = requests.model.job(rule, job, threads)
    needed = {
        "threads": 1,
        "mem_mb": math.ceil(cost.memory_mb + requests.weights_mb(rule, job)),
        "runtime": math.ceil((cost.cpu_s / min(threads, costs_of(rule).threads[1]) + cost.gpu_s) / 60),
    }
    for resource, value in asked._asdict().items():
        if needed[resource] > value:
            option = "set-resources" if stated.get(resource) == value else "--resources"
            found = f"a job needs about {needed[resource]:,} {_UNITS[resource]}, and {option} grants {value:,}"
            yield found, f"remove {resource} from {option}, so that the rule asks for {getattr(own, resource):,}"
    if nodes:
        resources = {**site.default_resources, **requests.gpu_resources(rule), **stated}
        yield from _in_partition(nodes, resources, asked, needed)


def _in_partition(
    nodes: Sequence[Nodes], resources: Mapping[str, Any], asked: Request, needed: Mapping[str, int]
) -> Iterator[_Misfit]:
    """Yield why Slurm would refuse a request. A job may name several partitions, and one kind of their nodes must take it."""
    partition = str(resources.get("slurm_partition") or next((one.partition for one in nodes if one.is_default), ""))
    if not partition or " " in partition:  # the executor or an expression will choose it
        return
    fitting = [one for one in nodes if one.partition in partition.split(",")]
    if not fitting:
        yield f"there is no partition {partition}", f"name one of {', '.join(sorted({one.partition for one in nodes}))}"
        return
    if resources.get("gpu") and not (fitting := [one for one in fitting if one.has_gpu]):
        yield f"partition {partition} has no GPU", "set slurm_gpu_partition under default-resources in the profile"
        return
    for resource, value in asked._asdict().items():
        most = max(getattr(one, resource) for one in fitting)
        if value > most:
            found = f"a job asks for {value:,} {_UNITS[resource]}, and partition {partition} grants {most:,}"
            option = f"--max-threads {most}" if resource == "threads" else f"--set-resources RULE:{resource}={most}"
            yield found, f"take another partition, or {f'add {option}' if needed[resource] <= most else 'more shards'}"
            return
        fitting = [one for one in fitting if getattr(one, resource) >= value]
