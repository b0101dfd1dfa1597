"""A small denoiser that records its passes, and their replay. That replay is the floor of an inversion in command_ratios.py.

    vidmem invert ITEMS --model benchmarks/denoiser_passes.py:load    records in ./passes.txt
    python benchmarks/denoiser_passes.py                               repeats those passes, and does nothing else

The weights are random, so no item is replicated, and each takes all its steps. That is the usual outcome of an inversion.
"""

from pathlib import Path

import torch
from diffusers import UNet2DModel

SHAPE = (3, 32, 32)
PASSES = Path("passes.txt")


def network() -> UNet2DModel:
    torch.manual_seed(0)
    blocks = {"down_block_types": ("DownBlock2D",) * 3, "up_block_types": ("UpBlock2D",) * 3}
    return UNet2DModel(SHAPE[1], block_out_channels=(32, 64, 64), layers_per_block=1, **blocks).eval().requires_grad_(False)


def load() -> object:
    import vidmem

    unet = network()

    def denoise(noisy: torch.Tensor, step: torch.Tensor) -> torch.Tensor:
        with PASSES.open("a") as record:
            print(len(noisy), int(noisy.requires_grad and torch.is_grad_enabled()), file=record)
        return unet(noisy, step).sample

    return vidmem.wrap(denoise, shape=SHAPE, betas=torch.linspace(0.0001, 0.02, 1000))


def replay() -> None:
    unet = network()
    for line in PASSES.read_text().splitlines():
        batch, has_gradient = map(int, line.split())
        noise = unet(torch.randn(batch, *SHAPE, requires_grad=bool(has_gradient)), 500).sample
        if has_gradient:
            noise.square().sum().backward()


if __name__ == "__main__":
    replay()
