"""Edit an image or a video as those do who post it again on the web."""

import io
from collections.abc import Callable
from fractions import Fraction
from pathlib import Path
from random import Random

import av
from PIL import Image, ImageDraw, ImageEnhance, ImageOps

from .cutting import encode_video

WORDS = ("@daily_finds", "SALE -30%", "example.org", "wait for it", "TOP 10", "stock photo")


def any_colour(random: Random) -> tuple[int, ...]:
    return tuple(random.randbytes(3))


def any_box(image: Image.Image, width: float, height: float, random: Random) -> tuple[int, int, int, int]:
    """Left, top, right and bottom of a box of this size, anywhere in the image."""
    left, top = random.uniform(0, image.width - width), random.uniform(0, image.height - height)
    return int(left), int(top), int(left + width), int(top + height)


def crop(image: Image.Image, random: Random) -> Image.Image:
    return image.crop(any_box(image, image.width * random.uniform(0.7, 0.95), image.height * random.uniform(0.7, 0.95), random))


def mirror(image: Image.Image, _: Random) -> Image.Image:
    return ImageOps.mirror(image)


def recolour(image: Image.Image, random: Random) -> Image.Image:
    image = ImageEnhance.Color(image).enhance(random.choice((0, 0.5, 1.6)))
    image = ImageEnhance.Brightness(image).enhance(random.uniform(0.8, 1.2))
    return Image.blend(image, Image.new("RGB", image.size, any_colour(random)), random.uniform(0, 0.2))


def border(image: Image.Image, random: Random) -> Image.Image:
    width = int(min(image.size) * random.uniform(0.05, 0.2))
    sides = random.choice(((width, 0), (0, width), (width, width)))
    return ImageOps.expand(image, sides, random.choice(((0, 0, 0), (255, 255, 255), any_colour(random))))


def logo(image: Image.Image, random: Random) -> Image.Image:
    side = min(image.size) * random.uniform(0.12, 0.25)
    box = any_box(image, side, side, random)
    draw = ImageDraw.Draw(image)
    draw.ellipse(box, any_colour(random))
    draw.text((box[0] + side / 2, box[1] + side / 2), "TV", "white", anchor="mm", font_size=side / 2)
    return image


def lettering(image: Image.Image, random: Random) -> Image.Image:
    words, size = random.choice(WORDS), min(image.size) * random.uniform(0.08, 0.15)
    draw = ImageDraw.Draw(image)
    box = any_box(image, draw.textlength(words, font_size=size), 1.25 * size, random)
    if random.random() < 0.5:
        draw.rectangle(box, any_colour(random))
    draw.text(box[:2], words, "white", font_size=size, stroke_width=1, stroke_fill="black")
    return image


def mock_up(image: Image.Image, random: Random) -> Image.Image:
    """The picture in a frame on a wall, above a sideboard."""
    framed = ImageOps.expand(image, min(image.size) // 30, "black")
    width, height = (int(side * random.uniform(1.25, 1.6)) for side in framed.size)
    wall = ImageOps.colorize(Image.linear_gradient("L").resize((width, height)), "white", any_colour(random))
    ImageDraw.Draw(wall).rectangle((0.1 * width, 0.9 * height, 0.9 * width, height), any_colour(random))
    wall.paste(framed, (random.randint(0, width - framed.width), (height - framed.height) // 3))
    return wall


EDITS: tuple[tuple[Callable[[Image.Image, Random], Image.Image], ...], ...] = (
    (),
    (crop,),
    (mirror,),
    (recolour,),
    (border,),
    (logo,),
    (lettering,),
    (mock_up,),
    (crop, lettering),
    (mirror, logo),
    (recolour, border, lettering),
)
"""The steps of each re-post of a file. A step may draw on the image that it gets."""


def edited(image: Image.Image, number: int, seed: str) -> Image.Image:
    """One of EDITS, at another size with even sides. The seed gives all frames of a video the same edit."""
    random = Random(seed)
    for step in EDITS[number]:
        image = step(image, random)
    scale = random.uniform(0.6, 1.2)
    return image.resize((2 * round(image.width * scale / 2), 2 * round(image.height * scale / 2)))


def repost(original: Path, number: int) -> bytes:
    """A JPEG of a JPEG, or an MP4 of a video. The file's name and the number of the edit seed all choices."""
    seed = f"{original.name} {number}"
    random = Random(f"{seed} encoding")
    if original.suffix == ".jpg":
        output = io.BytesIO()
        with Image.open(original) as image:
            edited(image.convert("RGB"), number, seed).save(output, "JPEG", quality=random.randint(55, 92))
        return output.getvalue()
    with av.open(original) as container:
        rate = container.streams.video[0].average_rate or Fraction(25)
        frames = list(container.decode(video=0))
    if random.random() < 0.5:
        length = round(len(frames) * random.uniform(0.6, 0.9))
        start = random.randint(0, len(frames) - length)
        frames = frames[start : start + length]
    pictures = (av.VideoFrame.from_image(edited(frame.to_image(), number, seed)) for frame in frames)
    return encode_video(next(pictures), pictures, random.randint(22, 30), rate)
