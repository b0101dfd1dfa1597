"""Edits of an image, as the web has them."""

from functools import partial, reduce

import cv2
import numpy as np
from PIL import Image, ImageDraw, ImageFont


def lettered(picture, height=0.5, words="SALE at shop24", opacity=255, angle=0):
    image = Image.fromarray(np.ascontiguousarray(picture)).convert("RGBA")
    layer = Image.new("RGBA", image.size)
    place, font = (image.width / 2, image.height * height), ImageFont.load_default(image.width // 10)
    rim = int(opacity == 255)
    ImageDraw.Draw(layer).text(place, words, (255, 255, 255, opacity), font, "mm", stroke_width=rim, stroke_fill="black")
    return np.asarray(Image.alpha_composite(image, layer.rotate(angle)).convert("RGB"))


def padded(picture, side, level):
    return np.pad(picture, ((side, side), (side, side), (0, 0)), constant_values=level)


EDITS = {
    "smaller": lambda picture: cv2.resize(picture, None, fx=0.6, fy=0.6, interpolation=cv2.INTER_AREA),
    "cropped": lambda picture: picture[30:-8, 10:-30],
    "mirrored": lambda picture: picture[:, ::-1],
    "recoloured": lambda picture: (255 * (picture[..., ::-1] / 255) ** 0.7).astype(np.uint8),
    "mock-up": lambda picture: padded(padded(picture, 4, 20), 45, 220),
    "caption": lambda picture: lettered(picture, 0.88),
    "words across the centre": lettered,
    "watermark": lambda picture: lettered(picture, opacity=130, angle=30),
    "painted border": lambda picture: cv2.rectangle(picture.copy(), (4, 4), (187, 187), (255, 255, 0), 18),
    "tiled watermark": lambda picture: reduce(partial(lettered, opacity=120), (0.1, 0.3, 0.5, 0.7, 0.9), picture),
    "sticker": lambda picture: cv2.circle(picture.copy(), (90, 100), 18, (255, 240, 0), -1),
}
