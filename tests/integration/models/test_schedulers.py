"""A scheduler that mixes data and noise in another way than the model was trained is refused by name."""

from __future__ import annotations

from pathlib import Path

import diffusers
import pytest

from checkpoints import SHAPES
from refusals import IMAGE, VIDEO, refused
from vidmem._models.fitting.model_sizes import check_other_scheduler
from vidmem._models.generation.adapter import GenerationSpec
from vidmem._models.loading import load_pipeline, other_scheduler
from vidmem._models.schedulers import noising_of
from vidmem._models.signatures import settings_of

UNFIT = [
    ("StableDiffusion3Pipeline", "UniPCMultistepScheduler", "flow matching"),
    ("StableDiffusion3Pipeline", "DPMSolverMultistepScheduler", "flow matching"),
    ("StableDiffusion3Pipeline", "EulerDiscreteScheduler", "flow matching"),
    ("HunyuanVideoPipeline", "DDIMScheduler", "flow matching"),
    ("WanPipeline", "EulerDiscreteScheduler", "flow matching"),
    ("MochiPipeline", "FlowMatchHeunDiscreteScheduler", "invert_sigmas True"),
    ("LTXPipeline", "FlowMatchHeunDiscreteScheduler", "use_dynamic_shifting True"),
    ("CogVideoXPipeline", "DDIMScheduler", "snr_shift_scale 3.0"),
    ("CogVideoXPipeline", "DPMSolverMultistepScheduler", "snr_shift_scale 3.0"),
    ("StableVideoDiffusionPipeline", "DDIMScheduler", "timestep_type continuous"),
    (IMAGE, "FlowMatchEulerDiscreteScheduler", "diffusion"),
    (IMAGE, "EDMEulerScheduler", "diffusion"),
]
FIT = [
    ("StableDiffusion3Pipeline", "FlowMatchHeunDiscreteScheduler"),
    ("WanPipeline", "DPMSolverMultistepScheduler"),
    ("WanPipeline", "FlowMatchEulerDiscreteScheduler"),
    ("CogVideoXPipeline", "CogVideoXDPMScheduler"),
    ("StableVideoDiffusionPipeline", "EulerDiscreteScheduler"),
    (IMAGE, "DDIMScheduler"),
    (IMAGE, "UniPCMultistepScheduler"),
    (VIDEO, "DPMSolverMultistepScheduler"),
    ("DDPMPipeline", "DDIMScheduler"),
]


def asked(saved, name, scheduler):
    frames, size = SHAPES[name]
    return GenerationSpec(name, str(saved(name)), frames=frames, size=size, scheduler=scheduler)


@pytest.mark.parametrize(("name", "scheduler", "told"), UNFIT)
def test_an_unfit_scheduler_is_refused_before_the_first_job_and_by_the_job(saved, name, scheduler, told):
    spec = asked(saved, name, scheduler)
    refused(lambda: load_pipeline(spec), scheduler, told, "models.<name>.scheduler")
    refused(lambda: check_other_scheduler("models.mine", vars(spec), Path(spec.path)), scheduler, told, "models.mine.scheduler")


@pytest.mark.parametrize(("name", "scheduler"), FIT)
def test_a_fit_scheduler_is_taken(saved, name, scheduler):
    spec = asked(saved, name, scheduler)
    check_other_scheduler("models.mine", vars(spec), Path(spec.path))
    assert type(load_pipeline(spec).scheduler).__name__ == scheduler


def test_a_setting_keeps_its_value_under_another_name():
    saved = diffusers.UniPCMultistepScheduler(prediction_type="flow_prediction", use_flow_sigmas=True, flow_shift=5.0)
    assert other_scheduler(saved, diffusers.FlowMatchEulerDiscreteScheduler).config.shift == 5.0
    assert other_scheduler(diffusers.DDIMScheduler(), diffusers.CogVideoXDDIMScheduler).config.snr_shift_scale == 1.0


def test_the_pipeline_tells_the_noising_of_a_model_that_is_not_here():
    def check(pipeline, scheduler):
        check_other_scheduler("models.mine", {"pipeline": pipeline, "scheduler": scheduler}, None)

    refused(lambda: check("StableDiffusion3Pipeline", "EulerDiscreteScheduler"), "flow matching", "models.mine.scheduler")
    check("WanPipeline", "UniPCMultistepScheduler")  # the saved settings will say whether it is of flow matching
    check("StableDiffusionPipeline", "EulerDiscreteScheduler")
    check("NoSuchPipeline", "EulerDiscreteScheduler")


def test_every_scheduler_that_a_published_diffusion_model_can_take_is_of_diffusion():
    """diffusers names them, and with them those of EDM, which tell the network other times."""
    named = [one.name for one in diffusers.schedulers.KarrasDiffusionSchedulers]
    names = [name for name in named if not name.startswith("EDM")]
    assert len(names) > 10
    assert {noising_of(name, settings_of(name)) for name in names} == {"diffusion"}
