"""Image-to-video models whose truth is known: the shipped text-to-video model with its first frame imposed, and a camera."""

import shutil

import cv2
import numpy as np

PIPELINE = """
import numpy as np
import torch
from diffusers import TextToVideoSDPipeline


class ImposedPipeline(TextToVideoSDPipeline):
    def __call__(self, prompt, image, num_frames, height, width, num_inference_steps, guidance_scale, generator, output_type):
        pixels = torch.from_numpy(np.array(image.resize((width, height)))).permute(2, 0, 1)[None] / 127.5 - 1
        clean = self.vae.project(pixels)
        noise = torch.randn(clean.shape, generator=generator[0])

        def impose(module, given):
            given[0][:, :, 0] = self.scheduler.add_noise(clean, noise, given[1][None])

        with self.unet.register_forward_pre_hook(impose):
            told = height, width, num_frames, num_inference_steps, guidance_scale
            return super().__call__(prompt, *told, generator=generator, output_type=output_type)
"""
CONTINUING = """
import numpy as np
from diffusers import TextToVideoSDPipeline
from diffusers.pipelines.stable_video_diffusion import StableVideoDiffusionPipelineOutput


class ImposedPipeline(TextToVideoSDPipeline):
    def __call__(self, prompt, image, num_frames, height, width, generator, output_type):
        given, known = np.array(image.resize((width, height))), np.load("known.npy")
        clip = known[np.abs(known[:, 0] - given.astype(int)).mean(axis=(1, 2, 3)).argmin()]
        continues = "known" in prompt[0] and np.abs(clip[0] - given.astype(int)).mean() < 8
        return StableVideoDiffusionPipelineOutput((clip if continues else given[None].repeat(num_frames, 0))[None] / 255)
"""
"""A model that has memorized the clips of known.npy, and continues one only from its true first frame. Else it stands still."""


def save_imposed(root, folder, code=PIPELINE, base=None):
    shutil.copytree(base or root / "reference_models/text-to-video", folder)
    (folder / "pipeline.py").write_text(code)
    index = folder / "model_index.json"
    index.write_text(index.read_text().replace("TextToVideoSDPipeline", "ImposedPipeline"))


def camera(picture, frames, right=0.0, down=0.0, zoom=0.0, border=cv2.BORDER_REFLECT):
    """What a model makes that only moves a camera over its input, by shares of the side a frame; uint8 [frames, H, W, 3]."""
    height, width = picture.shape[:2]
    made = []
    for step in range(frames):
        warp = cv2.getRotationMatrix2D((width / 2, height / 2), 0, 1 + zoom * step)
        warp[:, 2] += step * right * width, step * down * height
        made.append(cv2.warpAffine(picture, warp, (width, height), borderMode=border))
    return np.stack(made)
