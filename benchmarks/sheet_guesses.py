"""How often ordinary samples are split or said to be sheets, and what becomes of sheets with labels.

    python benchmarks/sheet_guesses.py FOLDER...

The folders have images and videos, none of which is a sheet. The sheets are made of their first frames, and every second
one is a JPEG of quality 75. Each lies alone in its folder, so no other file vouches for its layout.
"""

import sys
import tempfile
from collections import Counter
from itertools import product
from pathlib import Path

import cv2
import numpy as np
from PIL import Image

sys.path[:0] = [str(Path(__file__).parents[1] / folder) for folder in ("workflow_scripts", "tests/support")]
from labelled_sheets import KINDS, least_overlap, sheet, subplots
from vidmem._inputs.datasets.contents import glimpses
from vidmem._inputs.listing.samples.listing import list_made

SHAPES = ((1, 2), (1, 4), (2, 2), (2, 3), (3, 4))
SIZES = ((128, 128), (240, 160), (256, 256), (320, 400))
MIN_OVERLAP = 0.8


def listed(folder: str, grid: str = "auto") -> list:
    model = {"path": folder, "captions": "none", "grid": grid, "sequences": "never"}
    return [one.item for one in list_made("a", model) if not one.item.problem]


def outcome(items: list, boxes: list, image: np.ndarray) -> str:
    if "unsplit_sheets" in items[0].read_as:
        return "named"
    if not items[0].crop:
        return "missed"
    return "right" if least_overlap([item.crop for item in items], boxes, image) > MIN_OVERLAP else "split otherwise"


def main(folders: list[str]) -> None:
    items = [item for folder in folders for item in listed(folder)]
    places = list(dict.fromkeys(item.place for item in items))
    for mark in ("grids", "unsplit_sheets"):
        files = {item.path for item in items if mark in item.read_as}
        print(f"{mark}: {len(files)} of {len(places)} files", *sorted(files))
    frames = [frame for place in places for frame in glimpses(place)]
    rng = np.random.default_rng(0)
    counts = Counter[tuple[str, str]]()
    for number, (size, kind, (rows, columns)) in enumerate(product(SIZES, [*KINDS, "on", "off"], SHAPES)):
        chosen = rng.choice(len(frames), rows * columns, replace=False)
        tiles = [cv2.resize(frames[index], size, interpolation=cv2.INTER_AREA) for index in chosen]
        image, boxes = sheet(tiles, columns, **KINDS[kind]) if kind in KINDS else subplots(tiles, columns, kind)
        with tempfile.TemporaryDirectory() as folder:
            Image.fromarray(image).save(Path(folder, "a.jpg" if number % 2 else "a.png"), compress_level=1)
            counts["guessed", outcome(listed(folder), boxes, image)] += 1
            counts["stated", outcome(listed(folder, f"{rows}x{columns}"), boxes, image)] += 1
    for (grid, result), count in sorted(counts.items()):
        print(f"sheets, grid {grid}, {result}: {count}")


if __name__ == "__main__":
    main(sys.argv[1:])
