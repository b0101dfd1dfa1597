"""Small programs for release 17c07a6: the calls of its README.

17c07a6.json has the numbers that the release itself computes; see c2f3d33.py. Add tests/support to PYTHONPATH.
"""

from __future__ import annotations

import json
import tempfile
from pathlib import Path

import numpy as np
from PIL import Image

from museum.make import MUSEUM, unpack

FAST = {"descriptors": "sscd-distilled-160", "progress": False}
COLUMNS = ("generated_file", "training_file", "generated_s", "training_s", "duration_s", "speed", "grade")


def _copies(result) -> list:
    """The places of the verified copies. A score is kept to one decimal, in which all CPUs agree."""
    rows = result.copies.sort_values("generated_file").fillna(-1).to_dict("records")
    return [value for row in rows for value in (*(row[name] for name in COLUMNS), round(row["score"], 1))]


def comparing_two_files() -> list:
    """README."""
    import vidmem

    with tempfile.TemporaryDirectory() as place:
        unpack(MUSEUM / "folders/17c07a6.tar.xz", Path(place))
        pair = vidmem.compare(f"{place}/samples/copy.mp4", f"{place}/clips/one.mp4", **FAST)
    return [pair.verified, round(pair.content, 1), *pair.generated_s, *pair.training_s, *pair.matches.columns[:17]]


def scanning_what_is_in_memory() -> list:
    """docs/reference/api.md: a list of files, and a dictionary of an array and an image."""
    import vidmem

    with tempfile.TemporaryDirectory() as place:
        unpack(MUSEUM / "folders/17c07a6.tar.xz", Path(place))
        stars = Image.open(f"{place}/samples/stars.jpg").convert("RGB")
        samples = {"stars": stars, "upside-down": np.asarray(stars)[::-1, :, ::-1].transpose(1, 0, 2)}
        result = vidmem.scan([f"{place}/clips/stars.jpg"], samples, content_threshold=0.5, **FAST)
        return [*_copies(result)[:8], *result.verdict["models"], result.path.is_dir()]


def loading_results() -> list:
    """README."""
    import vidmem

    with tempfile.TemporaryDirectory() as place:
        unpack(MUSEUM / "folders/17c07a6.tar.xz", Path(place))
        result = vidmem.load_results(f"{place}/results/samples")
    content = result.verdict["models"]["samples"]["content"]
    return [*_copies(result), len(result.matches), content["answer"], content["share"], content["verified"]["n"]]


PROGRAMS = (comparing_two_files, scanning_what_is_in_memory, loading_results)

if __name__ == "__main__":
    rows = (f'"{program.__name__}": {json.dumps(program(), default=float)}' for program in PROGRAMS)
    Path(__file__).with_suffix(".json").write_text("{\n" + ",\n".join(rows) + "\n}\n")
