"""How often the range of arrays is misjudged, in seeded sets of photographs and of drawn digits.

python benchmarks/range_guesses.py CIFAR.parquet SEED SETS

The table has a column `image` with the bytes of image files of one size.
"""

import io
import sys
from collections import Counter
from itertools import product

import cv2
import numpy as np
import pandas as pd
from PIL import Image

from vidmem._inputs.datasets.arrays.value_range import UNCERTAIN_RANGE, ranges_of, summarize

SPANS = ((0, 1), (-1, 1), (0, 255), (-0.5, 0.5), None)
"""None stands for standardized images, which must not be read."""
FLAWS = ("none", "outlier", "noise", "diverged")


def digit(random: np.random.Generator) -> np.ndarray:
    image = np.zeros((28, 28, 1), np.uint8)
    corner = random.integers((3, 20), (8, 25)).tolist()
    font = int(random.choice([0, 2, 6]))
    return cv2.putText(image, str(random.integers(10)), corner, font, random.uniform(0.6, 0.9), 255, 2, cv2.LINE_AA)


def with_flaw(images: np.ndarray, flaw: str, random: np.random.Generator) -> np.ndarray:
    """Images from 0 to 1 as a sampler may leave them. A diverged sample is appended."""
    if flaw == "outlier":
        images[0, 5, 5, 0] = random.choice([-0.3, -50, 1e6, np.nan])
    if flaw == "noise":
        return images + random.normal(0, random.uniform(0.01, 0.15), images.shape)
    if flaw == "diverged" and len(images) > 1:
        return np.concatenate([images, random.normal(0, 10 ** random.uniform(0, 3), images[:1].shape)])
    return images


def outcome(values: np.ndarray, count: int, span: tuple | None, is_one_file: bool) -> str:
    """What becomes of the first `count` images. One that is misread makes the set wrong."""
    arrays = [values] if is_one_file else values[:, None]
    found = ranges_of([*map(summarize, arrays)], [*map(len, arrays)], {})[:count]
    others = [one for one in found if (None if one.problem else one[:2]) != span]
    if not others:
        return "right"
    return "said" if all(one.problem or UNCERTAIN_RANGE in one.read_as for one in others) else "wrong"


def main(table: str, seed: int, n_sets: int) -> None:
    random = np.random.default_rng(seed)
    cells = pd.read_parquet(table)["image"].sample(3000, random_state=seed)
    pools = {
        "photographs": np.stack([np.asarray(Image.open(io.BytesIO(cell))) for cell in cells]) / 255,
        "digits": np.stack([digit(random) for _ in range(1000)]) / 255,
    }
    for name, pool in pools.items():
        mean = pool.mean(axis=(0, 1, 2))
        deviation = pool.std(axis=(0, 1, 2))
        for count, span in product((1, 6, 32), SPANS):
            counts = Counter[str]()
            for flaw, is_one_file, _ in product(FLAWS, (True, False), range(n_sets)):
                images = with_flaw(random.choice(pool, count, replace=False), flaw, random)
                values = (images - mean) / deviation if span is None else span[0] + images * (span[1] - span[0])
                counts[outcome(values.astype(np.float32), count, span, is_one_file)] += 1
            print(name, count, span or "standardized", dict(counts))


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]), int(sys.argv[3]))
