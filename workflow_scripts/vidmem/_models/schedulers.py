"""Whether another scheduler can take the place of a saved one: both must mix data and noise in the same way.

This module uses the standard library only, because the workflow calls it before the first job.
"""

from __future__ import annotations

from collections.abc import Mapping

from .._base.where import ConfigKey
from ..errors import VidmemError
from .signatures import parts_of, settings_of

FLOW, DIFFUSION = "flow matching", "diffusion"
BY_NAME = {"FlowMatch": FLOW, "LTXEulerAncestralRF": FLOW, "EDM": "EDM"}
"""Noising of the classes whose settings do not say it, by the beginning of their names. EDM scales the input of its network."""
NOISE_LEVELS = ("num_train_timesteps", "beta_start", "beta_end", "beta_schedule", "trained_betas", "prediction_type")
"""Settings of the training that every class of its noising takes. diffusers takes those that equal the defaults of the saved
class for unset, and lets another class put its own defaults in their place."""
PLAIN: dict[str, object] = {
    "snr_shift_scale": 1.0,  # CogVideoX: less signal at every time
    "rescale_betas_zero_snr": False,  # no signal at the last time
    "timestep_type": "discrete",  # Stable Video Diffusion: the network is told the logarithm of the noise level
    "scale_end": 1.0,  # VideoCrafter: clean latents are scaled down
    "invert_sigmas": False,  # Mochi: times run from 0 to 1
    "use_dynamic_shifting": False,  # the pipeline gives a shift that depends on the size
}
"""Settings of the training that only some classes take, with the value that changes nothing."""


def noising_of(name: str, settings: Mapping[str, object]) -> str:
    """How a scheduler mixes data and noise: FLOW, DIFFUSION, 'EDM', or the name of a class that is alone in its way.

    Args:
        name: class name; settings: all its settings.

    >>> noising_of("UniPCMultistepScheduler", {"beta_start": 0.0001, "use_flow_sigmas": True})
    'flow matching'
    """
    if settings.get("use_flow_sigmas"):
        return FLOW
    if "beta_start" in settings and "prediction_type" in settings:
        return DIFFUSION
    return next((noising for start, noising in BY_NAME.items() if name.startswith(start)), name)


def kept_settings(
    saved: str, settings: Mapping[str, object], other: str, taken: Mapping[str, object], where: str
) -> dict[str, object]:
    """Settings of the training that another scheduler must be given.

    Args:
        saved: class name of the saved scheduler; settings: all its settings.
        other: name of the other class; taken: its settings with their defaults.
        where: config key, for the message.

    Raises:
        VidmemError: the other class mixes data and noise in another way, or lacks a setting. Pictures would be noise or wrong.
    """
    hint = f"leave {where.key if isinstance(where, ConfigKey) else where} out: the model needs {saved}"
    wanted = noising_of(saved, settings)
    found = noising_of(other, {name: settings.get(name, default) for name, default in taken.items()})
    if found != wanted:
        raise VidmemError(f"a scheduler of {wanted}, as the model's {saved}", f"{other}, of {found}", where, hint)
    values = {name: settings.get(name, plain) for name, plain in PLAIN.items()}
    if lost := {name: value for name, value in values.items() if value != PLAIN[name] and name not in taken}:
        told = ", ".join(f"{name} {value}" for name, value in lost.items())
        raise VidmemError(f"a scheduler that takes {', '.join(lost)} ({told})", other, where, hint)
    values |= {name: settings[name] for name in NOISE_LEVELS if name in settings}
    if "flow_shift" in settings:  # another name of the same setting
        values["shift"] = settings["flow_shift"]
    return {name: value for name, value in values.items() if name in taken}


def check_scheduler(pipeline: str, other: str, saved: Mapping[str, object], where: str) -> None:
    """Check the scheduler of a configuration against that of the model, before either is loaded.

    Args:
        pipeline: class name of the pipeline; other: class name of the configured scheduler.
        saved: content of the saved scheduler_config.json. Without a class name in it, the signature of the pipeline decides.
        where: config key of the scheduler.

    Raises:
        VidmemError: as kept_settings does.
    """
    taken, name = settings_of(other), saved.get("_class_name")
    if taken is None:
        return
    if isinstance(name, str):
        kept_settings(name, {**(settings_of(name) or {}), **saved}, other, taken, where)
        return
    usual = parts_of(pipeline).get("scheduler", ())
    known = {noising_of(kind, settings_of(kind) or {}) for kind in usual if settings_of(kind)}
    # A class with use_flow_sigmas has both noisings. Which of them, the saved settings will say.
    if len(usual) == 1 and known == {FLOW} and "use_flow_sigmas" not in taken:
        kept_settings(usual[0], settings_of(usual[0]) or {}, other, taken, where)
