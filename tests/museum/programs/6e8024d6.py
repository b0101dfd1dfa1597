"""Small programs for release 6e8024d6: the calls that it added, and a guard with the detector file that it wrote.

6e8024d6.json has the results that the release itself computes; see c2f3d33.py. Add tests/support to PYTHONPATH.
"""

from __future__ import annotations

import json
import tempfile
from pathlib import Path

import numpy as np

from museum.make import MUSEUM, unpack

FILES = MUSEUM / "files/6e8024d6"


def scoring_motion_as_the_paper() -> list:
    """docs/reference/api.md. Both clips begin with the same pan, which the filter drops."""
    from vidmem.metrics import angle_entropy, natural_motion, ofs_k

    first, noise = np.random.RandomState(0).normal(size=(2, 8, 2, 8, 8))
    second = first + noise
    first[:3] = second[:3] = 1
    natural = (natural_motion(first), natural_motion(second))
    scores = [*ofs_k(first, second, cosine="all_pixels"), *ofs_k(first, second, cosine="all_pixels", natural=natural)]
    return [*scores, *angle_entropy(first), *natural[0], *natural_motion(second, min_entropy=2.9, min_magnitude=0.01)]


def filtering_single_frames() -> list:
    """docs/reference/methods/motion.md. Every second frame is a repeat."""
    from vidmem.extend import MotionRule, NaturalMotionFilter

    rule = MotionRule(filter=NaturalMotionFilter(entropy=1.0, static_magnitude=0.0005, per_frame=True))
    magnitudes = np.tile([0.01, 0], 4)
    counts, rows = rule.compared_rows(np.array([8, 8]), np.tile(magnitudes, 2))
    return [rule.skips_repeats, rule.reach, *rule.compared_pairs(magnitudes), *counts, *rows]


def detecting_from_predictions() -> list:
    """docs/reference/methods/detection.md."""
    from vidmem.metrics import content_magnitude, motion_magnitude

    predictions = np.random.RandomState(0).normal(size=(2, 4, 6, 8, 8))
    return [score(*predictions, frame_axis=axis) for score in (content_magnitude, motion_magnitude) for axis in (0, 1)]


def reading_the_answer() -> list:
    """docs/how-to/python.md."""
    import vidmem

    with tempfile.TemporaryDirectory() as place:
        unpack(MUSEUM / "pairs/6e8024d6.tar.xz", Path(place))
        answer = vidmem.load_results(f"{place}/results/museum").answer
    moved = vidmem.load_results(FILES / "verdict.json")
    return [answer, moved.answer, moved.verdict["outcome"]["answer"], len(moved.matches)]


def guarding_with_a_stored_file() -> list:
    """docs/how-to/guard.md. The file has format 3, in which `content` and `motion` are maxima over frames."""
    import torch

    import vidmem

    pipeline = vidmem.load_pipeline("TextToVideoSDPipeline", "reference_models/text-to-video")
    pipeline.set_progress_bar_config(disable=True)
    call = {"height": 32, "width": 32, "num_frames": 6, "num_inference_steps": 5, "guidance_scale": 1.5}
    results = []
    for quantity in (None, "content", "motion"):
        detector = vidmem.load_detector(FILES / "detection/text.json", quantity)
        guarded = vidmem.guard(pipeline, detector, rate=0.25, action="check")
        found = guarded(prompt="the bonnet of a taxi in city traffic", generator=torch.Generator().manual_seed(3), **call)
        results += [detector.quantity, detector.over_frames, detector.threshold(0.25)]
        results += [*found.scores, *found.harmless_shares, *found.flagged]
    return [*results, *detector.mean_negatives]


PROGRAMS = (
    scoring_motion_as_the_paper,
    filtering_single_frames,
    detecting_from_predictions,
    reading_the_answer,
    guarding_with_a_stored_file,
)

if __name__ == "__main__":
    rows = (f'"{program.__name__}": {json.dumps(program(), default=lambda one: one.item())}' for program in PROGRAMS)
    Path(__file__).with_suffix(".json").write_text("{\n" + ",\n".join(rows) + "\n}\n")
