"""Drawn digits, which SSCD finds all alike, and ideal denoisers that can draw only given images."""

import numpy as np
import torch
from PIL import Image, ImageDraw

BETAS = torch.linspace(1e-4, 0.02, 1000)
ALPHAS = (1 - BETAS).cumprod(0)
STROKES = {
    "1": [(11, 9), (15, 5), (14, 23)],
    "2": [(7, 10), (12, 5), (19, 7), (17, 14), (8, 22), (22, 22)],
    "3": [(9, 5), (17, 6), (18, 10), (12, 14), (19, 16), (18, 22), (8, 23)],
    "4": [(17, 23), (17, 5), (6, 17), (22, 17)],
    "5": [(21, 6), (10, 5), (9, 14), (16, 12), (20, 18), (15, 23), (8, 22)],
    "7": [(6, 6), (21, 7), (15, 15), (11, 23)],
}


def digit(name):
    """A grey image of 28 pixels."""
    image = Image.new("L", (112, 112))
    ImageDraw.Draw(image).line([(4 * x, 4 * y) for x, y in STROKES[name]], 255, 10, "curve")
    return image.resize((28, 28), Image.LANCZOS)


def frames_of(image):
    """uint8 [1, H, W, 3]."""
    return np.array(image.convert("RGB"))[None]


def pixels_of(image):
    """float32 [1, H, W] in -1..1."""
    return torch.from_numpy(np.array(image))[None] / 127.5 - 1


def per_sample(values, like):
    return values.reshape(-1, *[1] * (like.ndim - 1))


class Recaller(torch.nn.Module):
    """The ideal predictor of the noise for one clean sample."""

    def __init__(self, clean):
        super().__init__()
        self.clean = torch.nn.Parameter(clean.clone())

    def forward(self, x, t):
        alpha = per_sample(ALPHAS.to(x.device)[t], x)
        return (x - alpha.sqrt() * self.clean) / (1 - alpha).sqrt()
