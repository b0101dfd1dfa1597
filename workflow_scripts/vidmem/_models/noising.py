"""Forward processes of diffusion models and flow-matching models: how a scheduler mixes clean data and noise."""

from __future__ import annotations

import math
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any, NamedTuple

import torch

from ..errors import VidmemError
from .schedulers import FLOW, noising_of

if TYPE_CHECKING:
    import diffusers

PREDICTIONS = ("epsilon", "v_prediction", "sample")


@dataclass(frozen=True)
class DiffusionPath:
    """Variance-preserving noising at discrete times: noisy = sqrt(alpha) clean + sqrt(1 - alpha) noise (DDPM, Ho et al.
    2006.11239).

    Attributes:
        alphas: float32 [T], cumulative product of 1 - beta.
        prediction: what the network predicts: 'epsilon', 'v_prediction' or 'sample'.
        network_times: float32 [T], rising: what the network is told at each time. None if it is told the time itself.

    Raises:
        VidmemError: another prediction, or a time without signal where 'epsilon' is predicted.
    """

    alphas: torch.Tensor
    prediction: str
    network_times: torch.Tensor | None = None

    def __post_init__(self) -> None:
        if self.prediction not in PREDICTIONS:
            raise VidmemError(f"a prediction type of {PREDICTIONS}", self.prediction, "scheduler.config.prediction_type")
        if self.prediction == "epsilon" and float(self.alphas.min()) <= 1e-12:
            hint = "the clean sample is not defined there; models with zero terminal signal predict v or the sample"
            raise VidmemError("a signal at every time step", "zero terminal SNR with epsilon prediction", "scheduler", hint)

    def draw(self, count: int, stream: torch.Generator) -> torch.Tensor:
        """Draw times uniformly, int64 [count]."""
        return torch.randint(len(self.alphas), (count,), generator=stream, device=stream.device)

    def quantile(self, shares: torch.Tensor) -> torch.Tensor:
        """Times below which shares 0..1 of the times lie that `draw` draws."""
        return (shares * len(self.alphas)).long().clamp(0, len(self.alphas) - 1)

    def mix(self, clean: torch.Tensor, noise: torch.Tensor, times: torch.Tensor) -> torch.Tensor:
        """Noisy samples [N, ...] at times [N]."""
        signal, sigma = self.levels(times, clean)
        return signal * clean + sigma * noise

    def denoised(self, noisy: torch.Tensor, output: torch.Tensor, times: torch.Tensor) -> torch.Tensor:
        """Clean samples that the network's output stands for."""
        signal, sigma = self.levels(times, noisy)
        if self.prediction == "epsilon":
            return (noisy - sigma * output) / signal
        return signal * noisy - sigma * output if self.prediction == "v_prediction" else output

    def network_time(self, times: torch.Tensor) -> torch.Tensor:
        """Times in the form that the network takes."""
        return times if self.network_times is None else self.network_times.to(times.device)[times]

    def own_time(self, told: torch.Tensor | float, count: int, device: torch.device) -> torch.Tensor:
        """Times [count] from the times that a pipeline gave its network; the inverse of network_time."""
        times = torch.as_tensor(told, device=device).reshape(-1)[:count].expand(count)
        if self.network_times is None:
            return times.long()
        return (times[:, None] - self.network_times.to(device)).abs().argmin(1)

    def noise_of(self, noisy: torch.Tensor, output: torch.Tensor, times: torch.Tensor) -> torch.Tensor:
        """Noise that the network's output stands for."""
        if self.prediction == "epsilon":
            return output
        signal, sigma = self.levels(times, noisy)
        return sigma * noisy + signal * output if self.prediction == "v_prediction" else (noisy - signal * output) / sigma

    def goal(self, clean: torch.Tensor, noise: torch.Tensor, times: torch.Tensor) -> torch.Tensor:
        """Output towards which the network was trained."""
        signal, sigma = self.levels(times, clean)
        return {"epsilon": noise, "sample": clean}.get(self.prediction, signal * noise - sigma * clean)

    def times_at(self, shares: torch.Tensor) -> torch.Tensor:
        """Times at shares 0..1 of the schedule."""
        return (shares * (len(self.alphas) - 1)).round().long()

    def levels(self, times: torch.Tensor, like: torch.Tensor) -> tuple[torch.Tensor, torch.Tensor]:
        """Shares of the signal and of the noise at times [N], each [N, 1, ...]."""
        alpha = self.alphas.to(like.device)[times].reshape(-1, *[1] * (like.ndim - 1))
        return alpha.sqrt(), (1 - alpha).sqrt()


class Sense(NamedTuple):
    """How a network of flow matching states times and velocities.

    Attributes:
        clean: time that it is told for clean data, if its times start from 0 at pure noise. 0 if it is told noise levels.
        to_data: whether its velocity points from the noise to the data, in place of from the data to the noise.
    """

    clean: float = 0.0
    to_data: bool = False


USUAL = Sense()
SENSES = {
    "Ideogram4Transformer2DModel": Sense(1.0, True),
    "Ideogram46Transformer2DModel": Sense(1.0, True),
    "Lumina2Transformer2DModel": Sense(1.0, True),
    "LuminaNextDiT2DModel": Sense(1.0, True),
    "ZImageTransformer2DModel": Sense(1.0, True),
    "HiDreamImageTransformer2DModel": Sense(0.0, True),
    "NucleusMoEImageTransformer2DModel": Sense(0.0, True),
}
"""Networks of diffusers 0.44 whose pipelines turn the times, the velocity or both for the scheduler. No setting says so.
Mochi is not among them, because its scheduler has invert_sigmas."""


@dataclass(frozen=True)
class FlowPath:
    """Rectified flow: straight lines from the sample to the noise, with times shifted towards the noise.

    Times are noise levels sigma in 0..1: noisy = sigma noise + (1 - sigma) clean.

    Attributes:
        shift: sigma = shift * s / (1 + (shift - 1) * s) for s uniform in 0..1.
        scale: the network takes the time sigma * scale.
        sense: how the network states times and velocities.
    """

    shift: float = 3.0
    scale: float = 1000.0
    prediction: str = "flow"
    sense: Sense = USUAL

    def draw(self, count: int, stream: torch.Generator) -> torch.Tensor:
        """Draw noise levels, float32 [count]."""
        return self.quantile(torch.rand(count, generator=stream, device=stream.device))

    def quantile(self, shares: torch.Tensor) -> torch.Tensor:
        """Noise levels below which shares 0..1 of the levels lie that `draw` draws."""
        return self.shift * shares / (1 + (self.shift - 1) * shares)

    def mix(self, clean: torch.Tensor, noise: torch.Tensor, times: torch.Tensor) -> torch.Tensor:
        """Noisy samples [N, ...] at levels [N]."""
        level = times.reshape(-1, *[1] * (clean.ndim - 1))
        return level * noise + (1 - level) * clean

    def denoised(self, noisy: torch.Tensor, output: torch.Tensor, times: torch.Tensor) -> torch.Tensor:
        """Clean samples that the velocity stands for."""
        return noisy - times.reshape(-1, *[1] * (noisy.ndim - 1)) * self._to_noise(output)

    def network_time(self, times: torch.Tensor) -> torch.Tensor:
        """Noise levels in the form that the network takes."""
        return (1 - times) * self.sense.clean if self.sense.clean else times * self.scale

    def own_time(self, told: torch.Tensor | float, count: int, device: torch.device) -> torch.Tensor:
        """Noise levels [count] from the times that a pipeline gave its network. Some pipelines give noise levels themselves."""
        times = torch.as_tensor(told).float().to(device).reshape(-1)[:count].expand(count)
        return 1 - times / self.sense.clean if self.sense.clean else torch.where(times > 1, times / self.scale, times)

    def noise_of(self, noisy: torch.Tensor, output: torch.Tensor, times: torch.Tensor) -> torch.Tensor:
        """Noise that the velocity stands for."""
        return noisy + self.levels(times, noisy)[0] * self._to_noise(output)

    def goal(self, clean: torch.Tensor, noise: torch.Tensor, times: torch.Tensor) -> torch.Tensor:
        """Velocity towards which the network was trained."""
        return self._to_noise(noise - clean)

    def _to_noise(self, velocity: torch.Tensor) -> torch.Tensor:
        """Velocity from the data to the noise, from that of the network; also the other way round."""
        return -velocity if self.sense.to_data else velocity

    def times_at(self, shares: torch.Tensor) -> torch.Tensor:
        """Noise levels at shares 0..1 of the schedule."""
        return shares

    def levels(self, times: torch.Tensor, like: torch.Tensor) -> tuple[torch.Tensor, torch.Tensor]:
        """Shares of the signal and of the noise at levels [N], each [N, 1, ...]."""
        level = times.reshape(-1, *[1] * (like.ndim - 1))
        return 1 - level, level


def path_of(
    scheduler: diffusers.SchedulerMixin, device: torch.device | str = "cpu", told: bool = False
) -> DiffusionPath | FlowPath:
    """The forward process that a scheduler of diffusers inverts.

    Args:
        device: device of the table of alphas, so that no step waits for a copy.
        told: whether all times come from calls of the pipeline itself. They have the shift in them, so it need not be known.

    Raises:
        VidmemError: a scheduler without a noise schedule, or with one that depends on the resolution.
    """
    config: Any = getattr(scheduler, "config", {})
    if noising_of(type(scheduler).__name__, config) == FLOW:
        if config.get("use_dynamic_shifting") and not told:
            raise VidmemError("a fixed shift", "use_dynamic_shifting", type(scheduler).__name__, "set the shift of your size")
        shift, scale = float(config.get("shift", config.get("flow_shift", 1.0))), float(config.num_train_timesteps)
        return FlowPath(shift, scale, sense=Sense(scale, True) if config.get("invert_sigmas") else USUAL)
    if config.get("timestep_type") == "continuous" and config.get("prediction_type") == "v_prediction":
        return _continuous_path(scheduler, device)
    if hasattr(scheduler, "alphas_cumprod"):
        return DiffusionPath(scheduler.alphas_cumprod.float().to(device), config.prediction_type)
    raise VidmemError("a scheduler with alphas_cumprod or of flow matching", type(scheduler).__name__, "pipeline.scheduler")


def _continuous_path(scheduler: diffusers.SchedulerMixin, device: torch.device | str) -> DiffusionPath:
    """The noising of Stable Video Diffusion, whose network is told ln(sigma) / 4 (Karras et al. 2206.00364).

    Its pipeline divides clean + sigma noise by sqrt(1 + sigma^2), so the network sees variance-preserving noising.
    """
    config, alphas = scheduler.config, scheduler.alphas_cumprod
    trained = ((1 - alphas) / alphas).sqrt()
    lowest, highest = config.get("sigma_min") or float(trained[0]), config.get("sigma_max") or float(trained[-1])
    log_sigmas = torch.linspace(math.log(lowest), math.log(highest), len(alphas), device=device)
    return DiffusionPath(torch.sigmoid(-2 * log_sigmas), config.prediction_type, log_sigmas / 4)


def path_for(path: DiffusionPath | FlowPath, network: str) -> DiffusionPath | FlowPath:
    """The same forward process for a network, by its class name: some state times and velocities in another sense."""
    return replace(path, sense=SENSES[network]) if isinstance(path, FlowPath) and network in SENSES else path
