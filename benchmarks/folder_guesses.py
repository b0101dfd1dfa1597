"""How often ordinary images and videos are taken for grids or for frames, and how often real ones are recognised.

    python benchmarks/folder_guesses.py CIFAR.parquet FOLDER...

CIFAR.parquet has the columns image and label. The folders have images and videos, none of which is a grid. They are listed
as an audit lists them. All else is made of them in a temporary folder.
"""

import io
import sys
import tempfile
from pathlib import Path

import cv2
import numpy as np
import pandas as pd
from PIL import Image

sys.path.insert(0, str(Path(__file__).parents[1] / "workflow_scripts"))
from vidmem._inputs.datasets.contents import glimpses
from vidmem._inputs.datasets.layouts import is_still
from vidmem._inputs.listing.own_layouts import list_folder
from vidmem._inputs.listing.samples.listing import list_made
from vidmem._inputs.video.sheets import all_layouts

LENGTHS = (4, 5, 8, 16, 50, 200)


def listed(folder):
    source = {"name": "a", "kind": "folder", "path": str(folder), "split": "member", "captions": "none"}
    return [item for item in list_folder(source) if not item.problem]


def tiles(folder):
    """Number of tiles of each file that is split."""
    made = list_made("a", {"path": str(folder), "captions": "none"})
    return pd.Series([one.item.path for one in made if one.item.crop], dtype=str).value_counts()


def saved(work, groups):
    """A new folder with a folder of numbered JPEG files for each group of images."""
    root = Path(tempfile.mkdtemp(dir=work))
    for number, images in enumerate(groups):
        (root / str(number)).mkdir()
        for place, image in enumerate(images):
            Image.fromarray(image).save(root / str(number) / f"{place:05}.jpg", quality=90)
    return root


def joined(work, groups):
    return f"{sum('frames' in item.read_as for item in listed(saved(work, groups)))} of {len(groups)} folders"


def cut(images):
    return [images[first : first + n] for n in LENGTHS for first in range(0, min(len(images) - n + 1, 100 * n), n)]


def grid(images, rows, columns, gap):
    padded = [np.pad(image, ((gap, 0), (gap, 0), (0, 0))) for image in images]
    whole = np.vstack([np.hstack(padded[row * columns : (row + 1) * columns]) for row in range(rows)])
    return np.pad(whole, ((0, gap), (0, gap), (0, 0)))


def main(work, table, folders):
    rng, cifar = np.random.default_rng(0), pd.read_parquet(table).sort_values("label", kind="stable")
    cells = (cell["bytes"] if isinstance(cell, dict) else cell for cell in cifar["image"])
    small = [np.asarray(Image.open(io.BytesIO(cell)).convert("RGB")) for cell in cells]
    large = (cv2.resize(image, (128, 128), interpolation=cv2.INTER_CUBIC) for image in small)
    print(f"CIFAR-10 at 128 pixels taken for grids: {sum(any(one.is_sure for one in all_layouts([image])) for image in large)}"
          f" of {len(small)}")  # fmt: skip
    print("CIFAR-10, sorted by class, taken for frames:", joined(work, cut(small)))
    items = [item for folder in folders for item in listed(folder)]
    split = pd.concat([tiles(folder) for folder in folders])
    print(f"Files taken for grids: {len(split)} of {len(items)}", *split.index)
    print("Files taken for frames:", sum("frames" in item.read_as for item in items))
    middles = [cv2.resize(glimpses(item.place, (0, 0.5))[-1], (192, 192), interpolation=cv2.INTER_AREA) for item in items]
    print("One frame of each file, in the order of their names, taken for frames:", joined(work, cut(middles)))
    videos = [glimpses(item.place, tuple(np.arange(48) / 24)) for item in items if not is_still(item)]
    print("Two seconds of each video at 24 Hz recognised as frames:", joined(work, videos))
    for rows, columns, gap in ((1, 2, 0), (1, 3, 0), (2, 2, 0), (4, 4, 2)):
        chosen = (rng.choice(len(middles), rows * columns, replace=False) for _ in range(50))
        grids = [grid([middles[number] for number in numbers], rows, columns, gap) for numbers in chosen]
        alone, together = saved(work, [[one] for one in grids]), saved(work, [grids])
        right = [int((tiles(root) == rows * columns).sum()) for root in (alone, together)]
        print(f"{rows} x {columns} tiles, padding {gap}: {right[0]} of 50 split right alone, {right[1]} in one folder")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        main(temporary, sys.argv[1], sys.argv[2:])
