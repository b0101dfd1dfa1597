"""How a run uses its GPUs: the layout of a new audit, the search, and the memory that a model needs on its host.

This module uses the standard library only, because every job reads the configuration with it.

Special cases:
    * On a cluster, `gpus: all` computes descriptors on GPUs if the profile has `slurm_gpu_partition` or `slurm_gpu_model`.
      `--resources gpu=N` or a model that generates is enough, too, unless `set-resources` gives single rules their partition or
      GPUs.
    * On one machine, a job that decodes videos for its GPU gets that GPU's share of the cores, and a job with a diffusion model
      gets half of it. For large videos, decoding is still slower than SSCD. `vidmem estimate` shows that wait as *GPU
      reserved*.
"""

from __future__ import annotations

import importlib.metadata
import re
from collections.abc import Callable, Mapping, MutableMapping
from typing import Any, NamedTuple

from ..._config.audit import Audit
from ..._config.descriptors import AUTO_ON_GPU
from ..._models.saved_files import find_model, hub_cache, least_memory, parameter_counts
from ..._run import paths
from ..._run.record import folder_of, read_record
from ...errors import VidmemError
from .published_sizes import PUBLISHED

MOST_SELECTED = 2048
"""Most neighbours and lists that FAISS selects for a query on a GPU (GPU_MAX_SELECTION_K)."""
CODE_BYTES = (1, 2, 3, 4, 8, 12, 16, 20, 24, 28, 32, 40, 48, 56, 64, 96)
"""Lengths of the product codes that FAISS searches on a GPU (isSupportedPQCodeLength in faiss/gpu/impl/IVFPQ.cu)."""
_MOVABLE = re.compile(r"((OPQ|PCAW?R?|RR|HR|Pad)[\d_]*,)*(Flat|IVF\d+[kM]?,(Flat|SQ(4|6|8|fp16)|PQ\d+(x8)?(np)?))")
"""Factory strings of the indexes that FAISS 1.15 copies to a GPU and back unchanged (faiss/gpu/GpuCloner.cpp).

It copies neither codes without lists, nor a graph of centres as in IVF4096_HNSW32, nor the transforms L2norm and ITQ.
"""


class Gpus(NamedTuple):
    """The GPUs that a run may use.

    Attributes:
        number: how many at once. On a cluster, 0 means that the run states no limit.
        on_cluster: whether jobs get them from a cluster.
    """

    number: int = 0
    on_cluster: bool = False


NO_GPUS = Gpus()


def spread(config: MutableMapping[str, Any], given: Callable[[], int]) -> int:
    """Give an audit with `gpus: all` descriptors on its GPUs. Return their number, for each should get a shard.

    An audit that has begun keeps its layout, for another one would make everything again.

    Args:
        config: configuration before its defaults are filled in; changed in place. What the schema refuses stays as it is.
        given: tells the usable GPUs of this run.
    """
    if config.get("gpus") != "all":
        return 0
    count = read_record(config).get("gpus")
    if count is None:
        has_begun = paths.DATA.below(folder_of(config)).exists()
        count = 0 if has_begun or config.get("device") == "cpu" else given()
    if count and config.get("preset", "standard") == "standard" and isinstance(own := config.get("descriptors", {}), dict):
        config["descriptors"] = {"preset": AUTO_ON_GPU} | own
    return count


def gpu_uses(audit: Audit, own_environments: bool) -> set[str]:
    """What an audit computes on a GPU. A rule asks for one if its row in costs.yaml lists one of these uses."""
    search = audit.config["search"]
    index_on_cpu = bool(why_on_cpu(search, own_environments))
    searches = search["gpu"] and not index_on_cpu
    has_index = searches and search["method"] == "index"  # an index that nobody searches is built on the CPU
    has_lists = "IVF" in search["index"]
    uses = {
        "model": True,
        "training": True,
        "descriptors": audit.descriptor_gpus,
        "pairs": audit.descriptor_gpus and audit.whole,  # windows have all their descriptors already
        # In a large corpus, these jobs scan for hours and describe only a frame for each query.
        "baseline": audit.descriptor_gpus and not any(map(audit.is_large, audit.audited)),
        "flow": audit.flow_weights,
        "search": searches,
        "index": has_index,
        # The centres of the lists are found on a GPU, whatever the codes are.
        "index_training": has_index or (index_on_cpu and has_lists and (own_environments or not has_faiss_for_cpus())),
    }
    return {use for use, holds in uses.items() if holds}


def why_on_cpu(search: Mapping[str, Any], own_environments: bool) -> str:
    """Why an index is searched on the CPU although the section `search` asks for a GPU; '' if it is not.

    Args:
        own_environments: whether Snakemake installs the packages of each stage, and so faiss-gpu.
    """
    if not search["gpu"] or search["method"] != "index":
        return ""
    factory = search["index"]
    codes = re.search(r"IVF[^,]*,PQ(\d+)(?:x(\d+))?", factory)
    nprobe = re.fullmatch(r"nprobe=(\d+)", search["parameters"].strip() or "nprobe=1")
    lengths = f"{', '.join(map(str, CODE_BYTES[:-1]))} or {CODE_BYTES[-1]}"
    reasons = {
        "faiss-cpu is installed, not faiss-gpu": not own_environments and has_faiss_for_cpus(),
        "FAISS searches only codes of 8 bits on a GPU": codes and codes[2] not in (None, "8"),
        f"FAISS takes only codes of {lengths} bytes on a GPU": codes and int(codes[1]) not in CODE_BYTES,
        f"FAISS cannot move {factory} to a GPU, unlike IVF4096,PQ64 for example": not _MOVABLE.fullmatch(factory),
        "nprobe=N is the only search parameter on a GPU": not nprobe,
        f"FAISS takes at most nprobe={MOST_SELECTED} on a GPU": nprobe and int(nprobe[1]) > MOST_SELECTED,
        f"FAISS finds at most {MOST_SELECTED} candidates on a GPU": search["candidates"] > MOST_SELECTED,
    }
    return next((reason for reason, holds in reasons.items() if holds), "")


def has_faiss_for_cpus() -> bool:
    """Whether the installed FAISS is the build without GPUs."""
    return any(importlib.metadata.distributions(name="faiss-cpu"))


def weights_mb(model: Mapping[str, Any]) -> int:
    """Memory that a model's weights take on the host while they load or are offloaded, in MB; 0 below a GB, or if not known."""
    try:
        folder = find_model(model["path"], model["revision"], hub_cache())
        counts: Mapping[str, float] = parameter_counts(folder, model["variant"]) if folder else {}
    except VidmemError, OSError:  # the job says what is wrong with the files
        counts = {}
    if not counts and model["path"] in PUBLISHED:
        counts = PUBLISHED[model["path"]].counts
    return int(1.25 * least_memory(counts, model["dtype"]) // 10**9) * 1000
