"""How often a batch that was saved as one image is cut into its samples, and how often a single sample is cut.

    python benchmarks/batch_guesses.py PHOTOGRAPHS.npy DIGITS.npy [SEED]

The arrays are uint8 [N, 32, 32, 3] of CIFAR-10 and [N, 28, 28] of MNIST. Each sheet lies alone in its folder, so no other file
vouches for its layout. It counts as right if all its tiles are located to the pixel, and there are no others.
"""

import sys
import tempfile
from collections import Counter
from pathlib import Path

import cv2
import numpy as np

sys.path[:0] = [str(Path(__file__).parents[1] / folder) for folder in ("workflow_scripts", "tests/support")]
from batch_sheets import boxes_of, event, listed_samples, make_grid
from trainer_folders import encoded, fill

TRIALS = 60
EVENTS = "events.out.tfevents.1767268800.node.1.0"
KINDS = ("add_images, 10", "add_images", "save_image", "save_image, other size", "scaled sheet", "single")


def resized(image: np.ndarray, factor: float, how: int = cv2.INTER_CUBIC) -> np.ndarray:
    return cv2.resize(image, None, fx=factor, fy=factor, interpolation=how)


def drawn(kind: str, images: np.ndarray, rng: np.random.Generator) -> tuple[np.ndarray, list]:
    """A file of some kind, and the boxes of its tiles."""
    count = 10 if kind == "add_images, 10" else round(2 ** rng.uniform(3 if kind == "scaled sheet" else 1, 6))
    tiles = list(images[rng.choice(len(images), count, replace=False)])
    if kind == "single":
        return resized(tiles[0], int(rng.choice([2, 3, 4, 8])), int(rng.choice([cv2.INTER_NEAREST, cv2.INTER_CUBIC]))), []
    if kind.startswith("add_images"):
        return make_grid(tiles, padding=0)
    if kind == "scaled sheet":
        image, boxes = make_grid(tiles)
        return np.pad(resized(image, rng.uniform(1.2, 2)), ((40, 50), (70, 60), (0, 0)), constant_values=255), boxes
    if kind.endswith("other size"):
        side = 64 if len(tiles[0]) == 32 else rng.choice([32, 64])
        tiles = [resized(tile, side / len(tile)) for tile in tiles]
    return make_grid(tiles, int(rng.choice([2, 4, 5, 8, 10, 16])), int(rng.choice([0, 1, 2, 4])), rng.choice([0, 0, 128, 255]))


def outcome(kind: str, images: np.ndarray, rng: np.random.Generator) -> str:
    image, boxes = drawn(kind, images, rng)
    form = rng.choice(["png", "png", "jpeg"])
    name, content = (EVENTS, event(encoded(image))) if kind.startswith("add_images") else (f"a.{form}", encoded(image, form))
    with tempfile.TemporaryDirectory() as folder:
        items = listed_samples(fill(Path(folder), {"training/a.png": images[0], f"samples/{name}": content}))
    found = boxes_of(items, image)
    if "unsplit_sheets" in items[0].read_as:
        return "named"
    if found == boxes:
        return "right"
    return "split otherwise" if found else "missed"


def main(photographs: str, digits: str, seed: str = "1") -> None:
    sets = {"photographs": np.load(photographs), "digits": np.load(digits)[..., None].repeat(3, axis=3)}
    rng = np.random.default_rng(int(seed))
    for name, images in sets.items():
        for kind in KINDS:
            print(f"{name}, {kind}:", dict(Counter(outcome(kind, images, rng) for _ in range(TRIALS))))


if __name__ == "__main__":
    main(*sys.argv[1:])
