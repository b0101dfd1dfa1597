"""Small programs for release 4ce4cb46: the calls that it added.

4ce4cb46.json has the results that the release itself computes; see c2f3d33.py. Add tests/support to PYTHONPATH.
"""

from __future__ import annotations

import json
import tempfile
from pathlib import Path

from museum.make import MUSEUM, unpack


def loading_checkpoints_and_sources() -> list:
    """docs/tutorials/which-checkpoint.md."""
    import vidmem

    with tempfile.TemporaryDirectory() as place:
        unpack(MUSEUM / "checkpoints/4ce4cb46.tar.xz", Path(place))
        result = vidmem.load_results(f"{place}/results/samples")
        steps = result.checkpoints
    return [*steps["step"], *steps["copies"], *sorted(result.memorized["training_source"])]


def inverting_images() -> list:
    """docs/how-to/invert.md."""
    import vidmem

    quick = {"size": (32, 32), "max_steps": 1, "steps": 2, "plan": {"batch": 1, "samples": 1}, "progress": False}
    model = "reference_models/unconditional-image"
    with tempfile.TemporaryDirectory() as place:
        unpack(MUSEUM / "inversions/4ce4cb46.tar.xz", Path(place))
        result = vidmem.invert(f"{place}/items", model, f"{place}/unseen", descriptors="sscd-distilled-160", **quick)
    return [*result.scores["status"], *result.scores.columns[:8], result.summary["settings"]["mode"]]


PROGRAMS = (loading_checkpoints_and_sources, inverting_images)

if __name__ == "__main__":
    rows = (f'"{program.__name__}": {json.dumps(program(), default=float)}' for program in PROGRAMS)
    Path(__file__).with_suffix(".json").write_text("{\n" + ",\n".join(rows) + "\n}\n")
