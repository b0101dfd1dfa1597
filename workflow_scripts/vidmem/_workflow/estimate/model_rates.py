"""The seconds of one network evaluation: as stated, as measured, as counted from the model's files, or as assumed.

Special cases:
    * A *network evaluation* is one pass of one sample through the denoiser. A step with guidance takes 2, and a backward pass
      1, because the weights are frozen. A probe of a prompt's first two steps takes 4, plus 2 each for `alignment` and
      `curvature`.
    * `estimate.seconds` states its time. Otherwise finished jobs of this run give it, scaled by frames times pixels if the size
      has changed.
    * Without either, the denoiser's operations are counted and divided by an assumed speed. That serves on a CPU, and for
      inversions of a model that is on this machine.
    * For generation on a GPU, the estimate assumes 0.1 seconds for each megapixel of a sample. Up to 64 pixels a side it
      assumes ten times that, because such models have no autoencoder. If the weights are here, and their counted arithmetic and
      offload take longer, that time holds.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path

from ..._config.schema import Config
from ..._invmm.planning.cost import PASS_S, InversionCost
from ..._models.fitting.choice import DENOISERS
from ..._models.fitting.denoiser_time import denoiser_cost
from ..._models.fitting.machines import CORE_SPEED
from ..._models.network_cost import UNET_OPERATIONS
from ..._models.saved_files import find_model, hub_cache, parameter_counts
from ...errors import VidmemError
from ..sizing.costs import LARGEST_PIXEL_MODEL, CostModel
from ..sizing.published_sizes import PUBLISHED
from .rates import Rate, evaluation_rate
from .rule_work import Work
from .workload import frames_made

ASSUMED_PARAMETERS, ASSUMED_PIXEL_PARAMETERS = 1e9, 50e6
"""A denoiser of unknown size is taken to be like Stable Diffusion's; for samples of up to 64 pixels, like DDPM's or EDM's."""
PIXELS_PER_LATENT = 64


def model_rate(work: Work, known: Sequence[Rate], costs: CostModel, inversions: Mapping[str, InversionCost]) -> Rate:
    """The rate of some network evaluations, without the start of a job.

    Args:
        known: measured rates of the device that `costs` is for.
        inversions: see configured_costs.
    """
    config = costs.audit.config
    model = costs.audit.model(work.name)
    frames = frames_made(model).high
    path = Path(model["path"])
    reference = f"reference_models/{path.name}" if path.parent == Path(config["train"]["output"]) else model["path"]
    if work.name in config["estimate"]["seconds"]:
        seconds = config["estimate"]["seconds"][work.name]
        source = f"config key estimate.seconds.{work.name}"
    elif rate := evaluation_rate(known, work.rule, model) or evaluation_rate(known, work.rule, model | {"path": reference}):
        return rate
    elif config["device"] == "cpu":
        operations, origin = _operations(model | {"frames": frames})
        seconds = operations / CORE_SPEED + PASS_S
        source = f"{origin}, at an assumed {CORE_SPEED / 1e9:g} GFLOP/s of a core"
    elif inversion := inversions.get(work.name):
        seconds = inversion.evaluation_s - PASS_S + PASS_S / inversion.passes.rows  # a batch shares the overhead of a pass
        source = f"counted from its configuration, at {inversion.speed_text()} of {inversion.machine.name}"
    else:
        seconds = costs.evaluation_s(work.name) * frames / model["frames"]
        source = "assumed from the pixels of a sample, or from the size of its denoiser"
    return Rate(model["path"], "", "evaluation", seconds, 0.0, source)


def _operations(model: Config) -> tuple[float, str]:
    """Floating-point operations of an evaluation, and how they were found."""
    with suppress(VidmemError, OSError):  # the preflight says which file is damaged
        folder = find_model(model["path"], model["revision"], hub_cache())
        if folder and (found := denoiser_cost(model, folder, parameter_counts(folder, model["variant"]))):
            return found[1].operations, "counted from its configuration"
    counts = PUBLISHED[model["path"]].counts if model["path"] in PUBLISHED else {}
    latents, assumed = model["frames"] * math.prod(model["size"]), ASSUMED_PIXEL_PARAMETERS
    if max(model["size"]) > LARGEST_PIXEL_MODEL:
        latents, assumed = latents / PIXELS_PER_LATENT, ASSUMED_PARAMETERS
    parameters = next((counts[name] for name in DENOISERS if name in counts), assumed)
    return UNET_OPERATIONS * parameters * latents, f"assumed for a U-Net of {parameters / 1e6:,.0f} million parameters"
