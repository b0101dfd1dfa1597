"""Whether torch can compute on the GPUs of this machine. A GPU may be there and still be of no use.

A process of its own asks torch, because CUDA cannot be hidden from a process that has started it.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import warnings
from collections.abc import Collection, Sequence

CHECKED = "VIDMEM_CHECKED_GPUS"
"""Variable with the GPUs on which torch has computed. The jobs of a local run inherit it, and do not ask again."""
BUSY = ("out of memory", "busy or unavailable")
"""Errors of a GPU that works, and that another job uses now."""
MIN_FREE_BYTES = 2**30
"""Memory that must be free on a GPU before a run counts on it."""
FULL = f"less than {MIN_FREE_BYTES / 2**30:g} GiB of its memory is free, or another program has it to itself (see nvidia-smi)"


def hide_unusable(present: Sequence[str], idle: Collection[str] = ()) -> str:
    """Take the GPUs on which torch cannot compute out of CUDA_VISIBLE_DEVICES.

    Args:
        present: names of the GPUs that this process may use.
        idle: those that no job of vidmem has now. They need free memory, too; the others free theirs when that job ends.

    Returns:
        Which GPUs are not used, and why; '' if torch computes on all of them.
    """
    if os.environ.get("VIDMEM_PRETEND_GPUS") or set(present) <= set(os.environ.get(CHECKED, "").split(",")):
        return ""
    faults = dict(zip(present, _ask_torch(present, idle), strict=True))
    usable, unusable = ([gpu for gpu in present if bool(faults[gpu]) == bad] for bad in (False, True))
    os.environ[CHECKED] = ",".join(usable)
    if not unusable:
        return ""
    os.environ["CUDA_VISIBLE_DEVICES"] = ",".join(usable)
    reasons = {faults[gpu]: [one for one in unusable if faults[one] == faults[gpu]] for gpu in unusable}
    told = "; ".join(f"torch cannot compute on GPU {', '.join(gpus)}: {reason}" for reason, gpus in reasons.items())
    if re.search(r"(no kernel image|too old|driver version is insufficient).*built for CUDA 13", told):
        from .installed import install_for_cuda_12  # this file also runs as a script

        told += f". CUDA 13 needs driver 580 and a GPU newer than the V100. For older ones, run `{install_for_cuda_12()}`"
    return told


def _ask_torch(present: Sequence[str], idle: Collection[str]) -> list[str]:
    """For each GPU why torch cannot compute on it; '' where it can."""
    from importlib.util import find_spec

    if find_spec("torch") is None:
        return ["it is not installed, as in the light install"] * len(present)
    environment = os.environ | {"CUDA_VISIBLE_DEVICES": ",".join(present)}
    needed = [str(MIN_FREE_BYTES * (gpu in idle)) for gpu in present]
    command = [sys.executable, "-P", __file__, *needed]  # -P: the modules beside this one hide no package
    asked = subprocess.run(command, env=environment, capture_output=True, text=True, errors="replace")
    if asked.returncode:
        last = asked.stderr.strip().rpartition("\n")[2]
        return [last or f"the test ended with status {asked.returncode}"] * len(present)
    return json.loads(asked.stdout.strip().rpartition("\n")[2])


def _fault(number: int, free_bytes: int) -> str:
    """Why one addition on a GPU fails, or why it lacks so much free memory; '' if neither holds. With 0 it may be busy."""
    import torch

    if not (torch.version.cuda or torch.version.hip):
        return f"torch {torch.__version__} is a build for the CPU; pytorch.org has the command that installs one with CUDA"
    try:
        (torch.ones(1, device=f"cuda:{number}") + 1).item()
        torch.ones(free_bytes // 4, device=f"cuda:{number}")  # float32
    except (RuntimeError, AssertionError) as error:
        first = str(error).strip().partition("\n")[0].partition(". ")[0]
        built = f"torch {torch.__version__} is built for CUDA {torch.version.cuda}; pytorch.org has builds for other versions"
        return FULL * bool(free_bytes) if any(words in first for words in BUSY) else f"{first} ({built})"
    return ""


if __name__ == "__main__":
    warnings.simplefilter("ignore")
    print(json.dumps([_fault(number, int(needed)) for number, needed in enumerate(sys.argv[1:])]))
