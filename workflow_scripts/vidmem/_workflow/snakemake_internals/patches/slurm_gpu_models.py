"""GPU models with a hyphen in their name, such as a100-80gb, can be asked for."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any


def with_hyphens(gres_of: Callable[[Any], str], job: Any) -> str:
    """The executor's options for the GPUs of a job. It refuses a model such as a100-80gb, which Slurm takes."""
    model = job.resources.get("gpu_model")
    if not model or not re.fullmatch(r"[\w.][\w.-]*", str(model), re.ASCII) or job.resources.get("gres"):
        return gres_of(job)
    return f" --gpus={model}:{job.resources.get('gpu', 1)}"
