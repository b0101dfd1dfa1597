"""The examples of docs/how-to/invert.md, on code that we did not write."""

import importlib
import re
import subprocess
import sys
from unittest import mock

import diffusers
import numpy as np
import pytest
import torch
from PIL import Image

import vidmem
from vidmem._invmm.method.adapters import InvertibleModel
from vidmem._invmm.method.pipeline_sampler import pipeline_samples

pytestmark = pytest.mark.slow
PACKAGES = (
    "denoising-diffusion-pytorch==2.3.4", "video-diffusion-pytorch==0.7.0", "einops", "einops-exts", "ema-pytorch",
    "rotary-embedding-torch",
)  # fmt: skip
PLAN = {"steps": 2, "batch": 1, "samples": 2, "sampler_steps": 2}


@pytest.fixture(scope="module")
def imported(tmp_path_factory):
    """Imports one of PACKAGES. Only their trainers need torchvision, whose wheels fit one build of torch, so it is left out."""
    folder = tmp_path_factory.mktemp("packages")
    subprocess.run([sys.executable, "-m", "pip", "install", "-q", "--no-deps", "--target", folder, *PACKAGES], check=True)

    def load(name):
        importlib.import_module("vidmem._invmm.call.call")  # transformers must not see the stand-in
        with pytest.MonkeyPatch.context() as patch:
            patch.syspath_prepend(folder)
            patch.setitem(sys.modules, "torchvision", mock.Mock())
            return importlib.import_module(name)

    return load


@pytest.fixture
def example(root):
    """Runs the example that has some text, and returns its model."""

    def run(text, **names):
        blocks = re.findall(r"```python\n(.*?)```", (root / "docs/how-to/invert.md").read_text(encoding="utf-8"), re.S)
        (code,) = (block for block in blocks if text in block)
        assert len(code.splitlines()) <= 5
        names |= {"vidmem": vidmem, "torch": torch, "diffusers": diffusers}
        exec(code, names)
        return names["model"]

    return run


@pytest.mark.parametrize("objective", ["pred_noise", "pred_x0", "pred_v"])
def test_denoising_diffusion_pytorch_has_the_samples_of_its_own_ddim(imported, example, objective, weights, stream):
    package = imported("denoising_diffusion_pytorch")
    net = package.Unet(8, dim_mults=(1, 2), channels=1)
    diffusion = package.GaussianDiffusion(net, image_size=16, sampling_timesteps=5, objective=objective, beta_schedule="linear")
    model = example("diffusion.objective", diffusion=diffusion)
    torch.manual_seed(0)
    theirs = diffusion.sample(2).permute(0, 2, 3, 1).numpy() * 255
    called, starts = InvertibleModel(model), torch.randn(2, 1, 16, 16, generator=torch.manual_seed(0))
    ours = pipeline_samples(called, starts, [called.request("", None)] * 2, [1, 1], 5, keep_clipping=True)
    assert np.abs(ours[:, 0] - theirs).max() < 1.5
    item = Image.fromarray(stream.integers(0, 256, (16, 16), dtype=np.uint8))
    result = vidmem.invert(item, model, plan=PLAN, weights=weights / "sscd_int8", progress=False)
    assert result.scores[["status", "steps"]].to_numpy().tolist() == [["not_replicated", 2]]


def test_video_diffusion_pytorch_is_inverted_and_watched(imported, example, weights, stream, tmp_path):
    package = imported("video_diffusion_pytorch")
    net = package.Unet3D(8, dim_mults=(1,), attn_heads=1)
    model = example("diffusion.denoise_fn", diffusion=package.GaussianDiffusion(net, image_size=16, num_frames=4, timesteps=8))
    np.save(tmp_path / "clips.npy", stream.integers(0, 256, (1, 4, 16, 16, 3), dtype=np.uint8))
    result = vidmem.invert(tmp_path, model, plan=PLAN, weights=weights / "sscd_int8", progress=False)
    assert result.scores[["status", "steps"]].to_numpy().tolist() == [["not_replicated", 2]]
    assert (result.summary["sampler"]["own"], result.summary["settings"]["sampler"]) == ("your sampler", "DDIMScheduler")
    assert vidmem.watch(model, tmp_path, every=1, samples=2, weights=weights / "sscd_int8")(1)["vidmem/memorized"] == 0


def test_the_bare_network_of_cifar_has_the_scores_of_its_pipeline(example, weights):
    model = example("google/ddpm-cifar10-32")
    pipeline = diffusers.DDPMPipeline.from_pretrained("google/ddpm-cifar10-32", use_safetensors=True)
    items = diffusers.DDIMPipeline(pipeline.unet, pipeline.scheduler)(1, torch.manual_seed(0), num_inference_steps=2).images
    plan = PLAN | {"threshold": 0, "verify": False, "prior_check": False}  # so that there are finite scores to compare
    own, wrapped = (
        vidmem.invert(items, one, plan=plan, weights=weights / "sscd_int8", progress=False).scores for one in (pipeline, model)
    )
    assert np.isfinite(own["score"]).any()
    assert wrapped[["score", "best_similarity"]].to_numpy() == pytest.approx(own[["score", "best_similarity"]].to_numpy())
