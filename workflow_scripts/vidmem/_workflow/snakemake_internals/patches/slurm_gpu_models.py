"""GPU models with a hyphen in their name, such as a100-80gb, can be asked for.

The plugin refuses such a name in the resource `gres`, too, and it allows neither --gres nor --gpus in `slurm_extra`.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from functools import partial
from typing import Any

from ..patching import patch
from ..versions import SLURM_PLUGIN


@patch(
    uses={"snakemake_executor_plugin_slurm": ["set_gres_string(job)"]},
    without="The plugin may refuse a gpu_model with a hyphen.",
    package=SLURM_PLUGIN,
)
def allow_gpu_models(workflow: Any) -> None:
    """Let the executor pass on every name of a GPU model that Slurm takes."""
    import snakemake_executor_plugin_slurm as plugin

    plugin.set_gres_string = partial(with_hyphens, plugin.set_gres_string)


def with_hyphens(gres_of: Callable[[Any], str], job: Any) -> str:
    """The executor's options for the GPUs of a job. It refuses a model such as a100-80gb, which Slurm takes."""
    model = job.resources.get("gpu_model")
    if not model or not re.fullmatch(r"[\w.][\w.-]*", str(model), re.ASCII) or job.resources.get("gres"):
        return gres_of(job)
    return f" --gpus={model}:{job.resources.get('gpu', 1)}"
