"""Sheets of samples with labels, as comparison scripts and matplotlib save them."""

import numpy as np
from PIL import Image, ImageDraw, ImageFont

KINDS = {
    "labels below": {"below": 32},
    "labels above, dark": {"above": 24, "colour": 0},
    "labels and padding, grey": {"below": 30, "gap": 6, "colour": 48},
    "header": {"header": 60},
    "footer, dark": {"footer": 47, "colour": 0},
    "footer and grey lines": {"footer": 47, "colour": 0, "gap": 4, "padding": 200},
    "header and side": {"header": 50, "side": 90},
    "header and labels": {"header": 41, "below": 27, "colour": 235},
}


def sheet(tiles, columns, above=0, below=0, header=0, footer=0, side=0, gap=0, colour=255, padding=None):
    """A sheet with strips of so many pixels, and the box (left, top, width, height) of each tile."""
    height, width = tiles[0].shape[:2]
    period = above + height + below + gap
    bottom = header + -(-len(tiles) // columns) * period - gap
    image = Image.new("RGB", (side + columns * (width + gap) - gap, bottom + footer), (colour,) * 3)
    if padding is not None:
        image.paste((padding,) * 3, (side, header, image.width, bottom))

    def label(strip, left, top, text):
        if strip:
            ink = "black" if colour > 127 else "white"
            ImageDraw.Draw(image).text((left + 5, top + 3), text, ink, ImageFont.load_default(min(26, 0.55 * strip)))

    label(header, side, 0, "A photograph of a dog in a bucket, by epoch and strength")
    label(footer, side, bottom + 5, "Prompt: a photograph of a dog in a bucket")
    boxes = []
    for place, tile in enumerate(tiles):
        left = side + place % columns * (width + gap)
        top = header + place // columns * period + above
        image.paste(Image.fromarray(tile), (left, top))
        label(above, left, top - above, f"epoch {place} w 1")
        label(below, left, top + height, f"epoch {place} w 1")
        label(side, 0, top + height // 2, "cfg 7")
        boxes.append((left, top, width, height))
    return np.asarray(image), boxes


def subplots(tiles, columns, axis="off"):
    """A figure with a title above each tile, and the boxes of the tiles."""
    from matplotlib.backends.backend_agg import FigureCanvasAgg
    from matplotlib.figure import Figure

    rows = len(tiles) // columns
    figure = Figure((2.5 * columns, 2.8 * rows + 1))
    figure.suptitle("Samples of epoch 12")
    for place, tile in enumerate(tiles):
        axes = figure.add_subplot(rows, columns, place + 1, title=f"seed {place}")
        axes.imshow(tile)
        axes.axis(axis)
    canvas = FigureCanvasAgg(figure)
    canvas.draw()
    image = np.array(canvas.buffer_rgba())[..., :3]
    return image, [(axes.bbox.x0, len(image) - axes.bbox.y1, *axes.bbox.size) for axes in figure.axes]


def least_overlap(crops, boxes, image):
    """The lowest intersection over union of crops, as in Item, with the boxes of an image; 0 if their numbers differ."""
    if len(crops) != len(boxes):
        return 0.0
    found = np.array(crops) * np.tile(image.shape[1::-1], 2)
    true = np.array(boxes)
    ends = np.minimum(found[:, :2] + found[:, 2:], true[:, :2] + true[:, 2:])
    shared = (ends - np.maximum(found[:, :2], true[:, :2])).clip(0).prod(axis=1)
    return (shared / (found[:, 2:].prod(axis=1) + true[:, 2:].prod(axis=1) - shared)).min()
