"""One real sample of a model at few steps: whether it runs here, how long it takes, and its peak memory."""

from __future__ import annotations

import sys
import time
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

import numpy as np
import psutil
import torch

from ..._base.logs import LOGGER
from ..._config.audit import generation_keys
from .adapter import Request, adapter_of
from .memory import free_memory

STEPS = 2


def tried(model: Mapping[str, Any], seed: int, device: str) -> dict[str, Any]:
    """Status and reason of one sample at full size, its seconds, and the peak memory of host and GPU in bytes."""
    free_memory()
    with suppress(OSError):
        Path("/proc/self/clear_refs").write_text("5", encoding="ascii")  # forgets the peak of the model before
    if device == "cuda":
        torch.cuda.reset_peak_memory_stats()
    steps, began = min(STEPS, model["steps"]), time.monotonic()
    try:
        adapter = adapter_of(generation_keys(dict(model)) | {"steps": steps}, dict(model), seed, device)
        loaded = time.monotonic()
        frames = np.random.default_rng(seed).integers(0, 256, (model.get("given_frames", 1), *model["size"], 3), np.uint8)
        prompt = "a ball rolls over a table" if adapter.prompted and not model["unconditional"] else ""
        request = Request("trial", prompt, 0, first_frame=frames if "given_frames" in model else frames[0])
        ((sample,),) = adapter.generate([request])
    except Exception as error:  # a model may raise anything, and the others are still to be tried
        LOGGER.error("no sample of %s", model["label"], exc_info=error)
        return {"status": "failed", "reason": " ".join(str(error).split())[:500]}
    return {
        "status": sample.status, "reason": sample.reason, "steps": steps, "load_s": loaded - began,
        "sample_s": time.monotonic() - loaded, "host_bytes": _peak_bytes(),
        "gpu_bytes": torch.cuda.max_memory_allocated() if device == "cuda" else None,
    }  # fmt: skip


def _peak_bytes() -> int:
    with suppress(OSError, IndexError):
        return 1024 * int(Path("/proc/self/status").read_text(encoding="ascii").split("VmHWM:")[1].split()[0])
    if sys.platform == "win32":
        return psutil.Process().memory_info().peak_wset
    import resource

    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss  # bytes on macOS


def trial_text(found: Mapping[str, Mapping[str, Any]], device: str) -> str:
    """The results of `tried` by model, as text for a terminal."""
    lines = [f"One sample of each model, on the {'CPU' if device == 'cpu' else 'GPU'}:" if found else "No model runs here."]
    for name, one in found.items():
        if one["status"] != "ok":
            lines.append(f"  FAILED  {name}: {one['reason']}")
            continue
        gpu = "" if one["gpu_bytes"] is None else f", {one['gpu_bytes'] / 1e9:.1f} GB on the GPU"
        times = f"loaded in {one['load_s']:.1f} s; {one['steps']} steps and decoding took {one['sample_s']:.1f} s"
        lines.append(f"  ok      {name}: {times}; peak memory {one['host_bytes'] / 1e9:.1f} GB on the host{gpu}")
    return "\n".join(lines) + "\n"
