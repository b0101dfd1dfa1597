"""Pipelines that are given an image, a video or a class, and the score beyond what an input explains."""

import cv2
import diffusers
import numpy as np
import pytest

import checkpoints
from conditioned_models import camera
from long_videos import seconds
from refusals import refused
from sampling import samples_of
from vidmem._audit.calibrate.controls import reencode
from vidmem._metrics.continuation import beyond_input, small
from vidmem._models.generation.adapter import PipelineAdapter, Request
from vidmem._models.generation_spec import GenerationSpec
from vidmem._workflow.preflight.model_needs import input_needs


def adapter_of(pipeline, folder, **keys):
    pipeline.save_pretrained(folder)
    return PipelineAdapter(GenerationSpec(type(pipeline).__name__, str(folder), **{"steps": 2, "size": (32, 32)} | keys), 0)


def wan_from_an_image():
    parts = checkpoints.wan().components
    transformer = diffusers.WanTransformer3DModel.from_config(parts["transformer"].config, in_channels=36)
    return diffusers.WanImageToVideoPipeline(**parts | {"transformer": transformer})


def ltx_continuing():
    return diffusers.LTXConditionPipeline(**checkpoints.ltx().components | {"scheduler": checkpoints.flow_schedule()})


def wan_from_a_video():
    return diffusers.WanVideoToVideoPipeline(**{name: part for name, part in checkpoints.wan().components.items() if part})


@pytest.mark.parametrize(("build", "keys", "frames"), [
    (wan_from_an_image, {"frames": 5, "drop_frames": 1}, 4),
    (ltx_continuing, {"frames": 17, "given_frames": 9, "drop_frames": 9}, 8),
    (wan_from_a_video, {"frames": 5, "given_frames": 5, "steps": 3}, 5),
])  # fmt: skip
def test_each_sample_starts_from_its_own_input(tmp_path, stream, build, keys, frames):
    made = adapter_of(build(), tmp_path, first_frame="target", **keys)
    given = stream.integers(0, 256, (2, keys.get("given_frames", 1), 48, 48, 3), np.uint8)
    requests = [Request("p", "a ball", 0, first_frame=own if "given_frames" in keys else own[0]) for own in given[[0, 1, 0]]]
    samples = samples_of(made, requests)
    assert [(one.status, one.reason, len(one.frames)) for one in samples] == [("ok", "", frames)] * 3
    assert [np.array_equal(samples[0].frames, other.frames) for other in samples[1:]] == [False, True]


def test_a_pipeline_that_needs_a_video_names_the_key(tmp_path):
    refused(lambda: adapter_of(wan_from_a_video(), tmp_path, frames=5), "given_frames")


def test_a_class_is_named_by_its_number_or_label_or_is_drawn(tmp_path):
    network = diffusers.DiTTransformer2DModel(
        num_attention_heads=2, attention_head_dim=8, num_layers=1, sample_size=4, out_channels=8
    )
    pipeline = diffusers.DiTPipeline(network, checkpoints.vae(), diffusers.DDIMScheduler())
    pipeline.register_to_config(id2label={"7": "cock, rooster"})
    made = adapter_of(pipeline, tmp_path, frames=1)
    samples = samples_of(made, [Request("p", prompt, 0) for prompt in ("7", "rooster", "8", "", "a ball")])
    assert [one.status for one in samples] == ["ok"] * 4 + ["failed"], samples[0].reason
    assert "names no class" in samples[-1].reason
    assert [np.array_equal(samples[0].frames, other.frames) for other in samples[1:3]] == [True, False]


@pytest.mark.parametrize("start", [0.5, 12.5])
def test_only_the_true_continuation_scores_beyond_its_input(start):
    """In the first clip the camera pans, too."""
    truth = seconds("one", start, start + 1)
    first, count = truth[0], len(truth)

    def score(frames):
        return beyond_input(small(frames[1:]), small(truth[1:]), small(truth[:1])[0])

    assert min(score(reencode(truth, 32)), score(np.stack([cv2.GaussianBlur(frame, (0, 0), 2) for frame in truth]))) > 0.7
    moves = [{}, {"zoom": 0.02}, {"right": -1 / 224, "down": -2 / 96}, {"right": 0.03, "border": cv2.BORDER_CONSTANT}]
    faded = np.stack([cv2.GaussianBlur(first, (0, 0), 1 + step) for step in range(count)])
    assert max(map(score, [faded, *(reencode(camera(first, count, **move), 23) for move in moves)])) < 0.3


@pytest.mark.parametrize(("first_frame", "splits", "remedies"), [
    (None, ["member"], ["first_frame: target"]), ("target", ["member"], ["splits: [member, heldout]"]),
    ("target", ["heldout"], []),
])  # fmt: skip
def test_the_preflight_names_what_an_image_to_video_model_lacks(first_frame, splits, remedies):
    model = {"pipeline": "WanImageToVideoPipeline", "first_frame": first_frame, "prompts": {"splits": splits}}
    assert [need.remedy for need in input_needs("m", model, {"image": None})] == remedies
