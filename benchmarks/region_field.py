"""Copies of a part on footage that had no part in any choice: what whole frames and regions find, and how often they are wrong.

    python benchmarks/region_field.py FOLDER SSCD_INT8 [--copies 10] [--threshold 0.6] [--threads 1]

FOLDER holds films, such as those of Debian's package opencv-doc. They are cut into windows, as motion_field.py does. The first
of eight windows is a reference, the fifth is held out. Parts of references are copied onto held-out pictures of other films.
"""

from __future__ import annotations

import argparse
import sys
import time
from pathlib import Path

import numpy as np

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / "workflow_scripts"), str(Path(__file__).resolve().parent)]

from motion_field import cut
from shared_network import use_sscd

from vidmem._audit.calibrate.region_controls import REGION_CONTROLS, part_copy
from vidmem._audit.extract.descriptors import PRESETS, describer
from vidmem._audit.search.sharpen import sharpen
from vidmem._inputs.video.regions import FRAME, RegionPlan, overlap_of

SIDE, FRAMES = 256, 2


def main(folder: Path, weights: str, copies: int, threshold: float, threads: int) -> None:
    films = {path.stem: list(cut(path, FRAMES, 10.0, SIDE).values()) for path in sorted(folder.iterdir())}
    references = [(film, clip) for film, clips in films.items() for clip in clips[::8]]
    held = [(film, clip) for film, clips in films.items() for clip in clips[4::8]]
    describe, plan = describer(PRESETS["sscd-288"], weights, threads), RegionPlan()
    vectors = describe([frame for _, clip in references for frame in clip])
    owners, seconds, fits = np.repeat(np.arange(len(references)), FRAMES), [], []

    def look(clip: np.ndarray, film: str = "") -> tuple[float, float, int, bool]:
        """Best score of whole frames and of regions outside a film, its reference, and whether they align."""
        began = time.process_time()
        regions = list(plan.regions(clip))
        scores = describe([pixels for *_, pixels in regions]) @ vectors.T
        scores[:, [references[owner][0] == film for owner in owners]] = -1
        seconds.append(time.process_time() - began)
        place, row = np.unravel_index(int(scores.argmax()), scores.shape)
        whole = [number for number, (_, box, _) in enumerate(regions) if box.area == 1]
        reference = references[owners[row]][1][row % FRAMES]
        found = sharpen(clip[regions[place][0]], reference, regions[place][1], FRAME)
        fits.append(found.box)
        return float(scores[whole].max()), float(scores.max()), int(owners[row]), found.aligned

    alarms = np.array([[whole >= 0.5, part >= threshold or aligned]
                       for whole, part, _, aligned in (look(clip, film) for film, clip in held)])  # fmt: skip
    print(f"{len(references)} references, {len(held)} held-out clips; false alarms: whole frames {alarms[:, 0].sum()}, "
          f"regions {alarms[:, 1].sum()}; {np.median(seconds):.2f} s of a core a clip")  # fmt: skip
    stream = np.random.default_rng(0)
    chosen = stream.permutation(len(references))[:copies]
    for control in REGION_CONTROLS:
        rows = []
        for number in chosen:
            film, clip = references[number]
            others = [(name, other) for name, other in held if name != film]
            around, picture = others[int(stream.integers(len(others)))]
            made, box = part_copy(clip, picture[0], control, stream)
            whole, part, owner, aligned = look(made, around)  # the picture around a copy is rightly found in its own film
            right = owner == number or references[owner][0] == film
            rows.append((right and whole >= 0.5, right and (part >= threshold or aligned), overlap_of(fits[-1], box)))
        found = np.array(rows, float)
        fit = np.median(found[found[:, 1] > 0, 2]) if found[:, 1].any() else np.nan
        print(
            f"{control}: whole frames {found[:, 0].mean():.2f}, regions {found[:, 1].mean():.2f}, overlap {fit:.2f}", flush=True
        )


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n")[0])
    parser.add_argument("folder", type=Path)
    parser.add_argument("weights", nargs="?", help="SSCD; by default that of the tests")
    parser.add_argument("--copies", type=int, default=10)
    parser.add_argument("--threshold", type=float, default=0.6)
    parser.add_argument("--threads", type=int, default=1)
    given = parser.parse_args()
    main(given.folder, given.weights or use_sscd(), given.copies, given.threshold, given.threads)
