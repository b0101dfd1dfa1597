"""The guard takes the audit's own call and refuses another guidance scale, wherever a pipeline states that scale."""

import numpy as np
import pytest

from modular_folders import load_modular
from recent_specs import recent_spec
from refusals import refused
from vidmem._models.generation.adapter import PipelineAdapter, Request
from vidmem._models.generation.guidance_scale import guided_call
from vidmem._tools.mitigation.guard import Guard
from vidmem._video_paper.detection.detectors import Detector


def audited(saved, name, **keys):
    """A pipeline as an audit loads it, the arguments of its call, and a detector that was made of such calls."""
    adapter = PipelineAdapter(recent_spec(name, saved(name), **keys), 0)
    detector = Detector("m", "stability", np.zeros(100), 0.9, guided_call(vars(adapter.spec)))
    return adapter.pipeline, adapter.arguments([Request("p", "a red ball", 0)]), detector


@pytest.mark.parametrize("keys", [{}, {"negative_prompt": "blurred"}, {"arguments": {"true_cfg_scale": 5.0}}])
def test_qwen_image_guides_by_its_true_scale(saved, keys):
    pipeline, call, detector = audited(saved, "QwenImagePipeline", **keys)
    pipeline.__class__ = type("Served", (type(pipeline),), {})  # a server may have a class of its own
    guard = Guard(pipeline, detector, action="check")
    assert np.isfinite(guard(**call).scores).all()
    refused(lambda: guard(**call | {"true_cfg_scale": 9.0}), f"true_cfg_scale={call['true_cfg_scale']:g} as in the audit")
    refused(lambda: guard(**call | {"negative_prompt": None}), "the negative prompt")


def test_a_released_detector_of_qwen_image_takes_the_call_that_it_took(saved):
    """Its guidance_scale had no effect, so its probes ran at the pipeline's own true_cfg_scale."""
    pipeline, call, _ = audited(saved, "QwenImagePipeline", negative_prompt="blurred")
    released = Detector("m", "stability", np.zeros(100), 0.9, {"negative_prompt": "blurred", "guidance_scale": 7.5})
    del call["true_cfg_scale"]
    assert np.isfinite(Guard(pipeline, released, action="check")(**call, guidance_scale=7.5).scores).all()


def test_a_modular_pipeline_guides_by_its_guider(saved):
    name = "WanModularPipeline"
    ours, call, detector = audited(saved, name)
    theirs = load_modular(saved(name))
    state = call["generator"][0].get_state()
    expected = Guard(ours, detector, action="check")(**call).scores
    guard = Guard(theirs, detector, action="check")
    refused(lambda: guard(**call), "guider.guidance_scale=3 as in the audit")
    theirs.guider.guidance_scale = 3.0
    call["generator"][0].set_state(state)
    assert guard(**call).scores == pytest.approx(expected)
