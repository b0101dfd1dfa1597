"""How many exact copies an audit verifies if the range of their array is guessed wrongly.

python benchmarks/range_copies.py IMAGES COPIES

IMAGES is a folder of at least some hundred photographs of one size. COPIES of them are tried for each row.
"""

import sys
import tempfile
from collections.abc import Callable, Iterator
from itertools import islice, product
from pathlib import Path

import numpy as np
from PIL import Image

import vidmem
from vidmem._inputs.datasets.arrays.value_range import ranges_of, summarize, to_rgb
from vidmem._inputs.video.images import USUAL
from vidmem.errors import ClipError

Scale = Callable[[np.ndarray], np.ndarray]
SCALES: dict[str, Scale] = {
    "signed": lambda image: 2 * image - 1,
    "centred": lambda image: image - 0.5,
    "standardized": lambda image: (image - [0.485, 0.456, 0.406]) / [0.229, 0.224, 0.225],
}
SETTINGS = ("alone", "among")
"""A copy is the only image of its array, or the others there range from 0 to 1."""
OTHERS = 19


def misread(images: np.ndarray, scale: Scale, setting: str) -> Iterator[tuple[int, np.ndarray | None]]:
    """The number of each image that gets a wrong range, and its pixels as an audit reads them; None if it refuses them."""
    for number, image in enumerate(images):
        array = [scale(image), *(images[-OTHERS:] if setting == "among" else ())]
        (found,) = ranges_of([summarize(array)], [len(array)], {})
        if not found.problem and not np.allclose(scale(np.array([[0.0] * 3, [1.0] * 3])).T, found[:2]):
            if found.black == 0 or scale is SCALES["standardized"]:  # a range that is too wide only lowers the contrast
                try:
                    yield number, to_rgb(array[0], found.black, found.white, USUAL)[0]
                except ClipError:
                    yield number, None


def main(folder: str, n_copies: int) -> None:
    images = np.stack([np.asarray(Image.open(path).convert("RGB")) for path in sorted(Path(folder).rglob("*.*"))[:1000]])
    rows = {
        (name, setting): [*islice(misread(images / 255, SCALES[name], setting), n_copies)]
        for name, setting in product(SCALES, SETTINGS)
    }
    with tempfile.TemporaryDirectory() as work:
        training, samples = Path(work, "training"), Path(work, "samples")
        training.mkdir()
        samples.mkdir()
        for (name, setting), copies in rows.items():
            for number, pixels in copies:
                Image.fromarray(images[number]).save(training / f"{number}.png")
                if pixels is not None:
                    Image.fromarray(pixels).save(samples / f"{name}-{setting}-{number}.png")
        result = vidmem.scan(training, samples, progress=False, grid="none", sequences="never")
        verified = list(result.copies["generated_file"])
    for (name, setting), copies in rows.items():
        n_verified = sum(file.startswith(f"{name}-{setting}-") for file in verified)
        n_refused = sum(pixels is None for _, pixels in copies)
        print(f"{name}, {setting}: of {len(copies)}, {n_verified} verified and {n_refused} refused")


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]))
