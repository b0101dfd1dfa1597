"""Small programs for release 7ca08d91: the calls that it added.

7ca08d91.json has the results that the release itself computes; see c2f3d33.py. Add tests/support to PYTHONPATH.
"""

from __future__ import annotations

import json
import tempfile
from pathlib import Path

import numpy as np

from museum.make import MUSEUM, unpack


def numbers_of_other_papers() -> list:
    """docs/reference/methods/literature.md."""
    from vidmem.metrics import carlini_rate, dataset_similarity, f_mem

    images = np.random.RandomState(0).randint(0, 256, (63, 8, 8, 3)).astype(np.uint8)
    training, samples = images[:60], images[59:] // 8 * 8
    rates = [f_mem(samples, training).rate, f_mem(training[:10], training, leave_one_out=True).rate]
    return [*rates, *carlini_rate(samples, training).ratios, *dataset_similarity(np.linspace(0, 0.8, 10))]


def loading_a_first_pass() -> list:
    """docs/reference/methods/first-pass.md."""
    import vidmem

    with tempfile.TemporaryDirectory() as place:
        unpack(MUSEUM / "first_pass/7ca08d91.tar.xz", Path(place))
        result = vidmem.load_results(f"{place}/results/samples")
        found = result.memorized.sort_values("generated_file")
    preset = result.verdict["models"]["samples"]["coverage"]["first_pass"]["descriptors"]
    return [preset, *found["generated_file"], *found["training_source"], *found["score"]]


PROGRAMS = (numbers_of_other_papers, loading_a_first_pass)

if __name__ == "__main__":
    rows = (f'"{program.__name__}": {json.dumps(program(), default=float)}' for program in PROGRAMS)
    Path(__file__).with_suffix(".json").write_text("{\n" + ",\n".join(rows) + "\n}\n")
