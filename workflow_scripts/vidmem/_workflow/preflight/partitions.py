"""The limits of the partitions of a Slurm cluster, as `sinfo` tells them."""

from __future__ import annotations

import math
import re
import subprocess
from typing import NamedTuple

from ...errors import VidmemError

COMMAND = ("sinfo", "--noheader", "--all", "--exact", "--format", "%P|%l|%m|%c|%G")
TIMEOUT_S = 30
_LINE = re.compile(r"^([^|*\s]+)(\*?)\|([^|]*)\|(\d+)\+?\|(\d+)\+?\|(.*)$", re.MULTILINE)


class Nodes(NamedTuple):
    """The nodes of one kind in a partition, and the longest job that it takes, in minutes."""

    partition: str
    is_default: bool
    runtime: float
    mem_mb: int
    threads: int
    has_gpu: bool


def cluster_nodes() -> list[Nodes]:
    """The kinds of nodes of all partitions.

    Raises:
        VidmemError: `sinfo` is not there, does not answer, or names no partition.
    """
    try:
        answer = subprocess.run(COMMAND, capture_output=True, text=True, errors="replace", timeout=TIMEOUT_S)
    except (OSError, subprocess.TimeoutExpired) as error:
        raise VidmemError("a list of partitions", error, "sinfo") from error
    nodes = [
        Nodes(name, bool(star), minutes_of(limit), int(memory), int(cores), "gpu" in resources)
        for name, star, limit, memory, cores, resources in _LINE.findall(answer.stdout)
    ]
    if not nodes:
        raise VidmemError("a list of partitions", repr(answer.stderr.strip()[:200]), "sinfo")
    return nodes


def minutes_of(limit: str) -> float:
    """The whole minutes of a time limit, as `sinfo` prints it.

    >>> minutes_of("2-00:00:00"), minutes_of("4:30:00"), minutes_of("30:00"), minutes_of("infinite")
    (2880, 270, 30, inf)
    """
    if not (parts := re.fullmatch(r"(?:(\d+)-)?(?:(\d+):)?(\d+):\d+", limit)):
        return math.inf
    days, hours, minutes = (int(part or 0) for part in parts.groups())
    return (24 * days + hours) * 60 + minutes
