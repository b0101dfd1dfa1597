"""Small programs for release fb8af33a: the calls that it added, and a guard with the detector file that it wrote.

fb8af33a.json has the results that the release itself computes; see c2f3d33.py. Add tests/support to PYTHONPATH.
"""

from __future__ import annotations

import json
import tempfile
from pathlib import Path

import numpy as np

from museum.make import MUSEUM, unpack


def counting_distinct_images() -> list:
    """docs/reference/methods/literature.md."""
    from vidmem.metrics import f_mem

    training = np.random.RandomState(0).randint(0, 256, (60, 8, 8, 3)).astype(np.uint8)
    found = f_mem(training[[0, 0, 1]] // 8 * 8, training)
    return [found.rate, found.n_distinct, *f_mem(training[:2] / 255, training.astype(float), check_scale=False).ratios]


def loading_versions_in_arrays() -> list:
    """docs/reference/methods/versions.md."""
    import vidmem

    with tempfile.TemporaryDirectory() as place:
        unpack(MUSEUM / "arrays/fb8af33a.tar.xz", Path(place))
        found = vidmem.load_results(f"{place}/results/samples").copies
    return [*found["generated_file"], *found["training_file"], *found["versions"], *found["score"]]


def guarding_with_a_stored_file() -> list:
    """docs/how-to/guard.md. The scores of these detectors are means over frames."""
    import torch

    import vidmem

    pipeline = vidmem.load_pipeline("TextToVideoSDPipeline", "reference_models/text-to-video")
    pipeline.set_progress_bar_config(disable=True)
    call = {"height": 32, "width": 32, "num_frames": 6, "num_inference_steps": 5, "guidance_scale": 1.5}
    results = []
    for quantity in (None, "content", "motion"):
        detector = vidmem.load_detector(MUSEUM / "files/fb8af33a/detection/text.json", quantity)
        guarded = vidmem.guard(pipeline, detector, rate=0.25, action="check")
        found = guarded(prompt="the bonnet of a taxi in city traffic", generator=torch.Generator().manual_seed(3), **call)
        results += [detector.quantity, detector.threshold(0.25), *found.scores, *found.harmless_shares, *found.flagged]
    return results


PROGRAMS = (counting_distinct_images, loading_versions_in_arrays, guarding_with_a_stored_file)

if __name__ == "__main__":
    rows = (f'"{program.__name__}": {json.dumps(program(), default=float)}' for program in PROGRAMS)
    Path(__file__).with_suffix(".json").write_text("{\n" + ",\n".join(rows) + "\n}\n")
