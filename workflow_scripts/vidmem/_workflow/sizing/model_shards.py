"""Into how many shards a new audit cuts its generation and its inversions, so that every GPU has work until the end."""

from __future__ import annotations

import math
from collections.abc import Iterator

from ..._config.audit import Audit
from ..._config.completion import MOST_SAMPLE_SHARDS
from .costs import CostModel
from .gpus import Gpus

LONGEST_S = 4 * 3600
"""GPU time of a shard on a cluster. With its margin and a retry, it still asks for less than a day."""
BALANCING_S = 900
"""Hashes fill shards unevenly, so a GPU gets several of them, if each is long enough to pay for loading the model."""
SHORTEST_S = 60
"""A GPU gets no shard that is shorter."""
MOST_SHARDS = 256
"""Each shard of samples is also a job that scans the whole corpus."""


def shards_for_models(audit: Audit, gpus: Gpus) -> int:
    """The sample shards that the most demanding model needs; 0 if no model runs on a GPU."""
    if not gpus.number and not gpus.on_cluster:
        return 0
    return max((shards_for(seconds, items, gpus) for seconds, items in _predicted_work(audit)), default=0)


def idle_gpu_notices(audit: Audit, gpus: Gpus) -> list[str]:
    """A line if the stated or stored shards leave GPUs idle for which the models have enough work."""
    jobs = len(audit.sample_shards) * len([*audit.prompted, *audit.inversions])
    if jobs >= gpus.number or (wanted := shards_for_models(audit, gpus)) <= jobs:
        return []
    reason = f"Models run on only {jobs} of {gpus.number} GPUs, because the shards of this run are stated or stored."
    return [f"{reason} The key sample_shards: {wanted} would use more, but stored samples must then be generated again."]


def shards_for(seconds: float, items: float, gpus: Gpus) -> int:
    """The shards for some seconds of a GPU, spent on so many prompts or inverted items. None of these is divided.

    >>> [shards_for(seconds, 200, Gpus(4)) for seconds in (100, 1800, 36 * 3600)]
    [1, 4, 16]
    """
    at_once = max(1, min(gpus.number, int(seconds / SHORTEST_S)))
    for_balance = min(MOST_SAMPLE_SHARDS, int(seconds / BALANCING_S)) if gpus.number != 1 else 1
    for_time_limit = seconds / LONGEST_S if gpus.on_cluster else 1
    rounds = math.ceil(max(1, for_balance, for_time_limit) / at_once)
    # With as many shards as items, a third of the shards would be empty, and others would have two or three items.
    return max(1, min(rounds * at_once, 2 * round(items) - 1, MOST_SHARDS))


def _predicted_work(audit: Audit) -> Iterator[tuple[float, float]]:
    """Yield the GPU seconds of each model and inversion, and the number of its prompts or items."""
    costs = CostModel(audit)
    for name in audit.prompted:
        seconds = costs.job("generate_clips", {"model": name}).gpu_s * len(audit.sample_shards)
        # A list that is not here yet may be of any length.
        prompts = costs.amounts(f"generated-{name}").clips / audit.model(name)["samples"]
        yield (seconds, prompts) if prompts else (LONGEST_S, MOST_SHARDS)
    for name, inversion in audit.config["inversions"].items():
        from ..._invmm.method.plans import configured_plan  # it loads NumPy, which most plans do without

        plan = configured_plan(inversion)
        groups = inversion.get("groups")
        drawn = inversion["images_each"] * len(groups if groups and isinstance(groups, dict) else inversion["splits"])
        items = min(filter(None, (drawn, audit.size_of(inversion["corpus"]).items)), default=MOST_SHARDS)
        passes = 2 * plan.steps * plan.batch * inversion["seeds"]  # forward and backward, without the tests
        yield items * passes * costs.evaluation_s(name), items
