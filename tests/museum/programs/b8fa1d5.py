"""Small programs for release b8fa1d5: what it added to the Python of its pages, and how it read footage.

b8fa1d5.json has the numbers that the release itself computes; see c2f3d33.py.
"""

from __future__ import annotations

import json
from pathlib import Path

SAMPLES = Path("tests/museum/audit/made")


def reading_a_folder() -> list:
    """docs/reference/api.md."""
    from vidmem.corpus.own_clips import own_clips

    corpus = {"frames": 4, "size": [32, 32], "min_information": 0, "sources": [{"fps": 8, "fit": "crop", "split": "member"}]}
    return [part for row, frames in own_clips(SAMPLES, corpus) for part in (row["status"], len(frames), frames.mean())]


def watching_a_training() -> list:
    """docs/how-to/watch-a-training.md. The first step is no multiple of `every`, so no weights are needed."""
    import vidmem

    pipeline = vidmem.load_pipeline("DDPMPipeline", "reference_models/unconditional-image")
    watch = vidmem.watch(pipeline, SAMPLES, every=500, stop_at=0.1, samples=2)
    return [len(watch(1)), watch.stop, str(watch.last)]


PROGRAMS = (reading_a_folder, watching_a_training)

if __name__ == "__main__":
    rows = (f'"{program.__name__}": {json.dumps(program(), default=float)}' for program in PROGRAMS)
    Path(__file__).with_suffix(".json").write_text("{\n" + ",\n".join(rows) + "\n}\n")
