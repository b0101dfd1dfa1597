"""Whether a few samples of each step name the same checkpoint as all of them do.

    python benchmarks/checkpoint_draws.py run/

run/ is a folder that fine_tune.py wrote. Its seeds are dealt at random into draws of four. Like a trainer's prompts, the seeds
of a draw are the same at every step. Each draw is audited by itself.
"""

import shutil
import sys
import tempfile
from itertools import combinations
from pathlib import Path
from typing import Any

import numpy as np

import vidmem

SAMPLES_IN_A_DRAW = 4


def seed_of(name: str) -> int:
    return int(Path(name).stem.split("_")[-1])


def step_of(name: str) -> int:
    return int(Path(name).stem.split("_")[1])


def answer_of(result: vidmem.Result) -> dict[str, Any]:
    """The answer on the only training run of an audit."""
    return result.verdict["models"]["generated"]["training_runs"][0]


def share_of_all_draws(whole: vidmem.Result, seeds: list[int], steps: list[int]) -> float:
    """The share of all possible draws whose first copy comes at most one checkpoint late, by the copies of the whole audit."""
    first_copy = dict.fromkeys(seeds, len(steps))
    for name in whole.copies["generated_file"]:
        first_copy[seed_of(name)] = min(first_copy[seed_of(name)], steps.index(step_of(name)))
    earliest = min(first_copy.values())
    return float(np.mean([min(draw) <= earliest + 1 for draw in combinations(first_copy.values(), SAMPLES_IN_A_DRAW)]))


def main(run: Path) -> None:
    files = sorted((run / "output/sample").glob("*.png"))
    seeds = sorted({seed_of(file.name) for file in files})
    whole = vidmem.scan(run / "images", run / "output/sample", progress=False)
    print(whole, end="\n\n")
    steps = list(whole.checkpoints["step"])
    expected = steps.index(answer_of(whole)["chosen"] or 0)
    for draw in np.random.default_rng(0).permutation(seeds).reshape(-1, SAMPLES_IN_A_DRAW):
        with tempfile.TemporaryDirectory() as folder:
            for file in files:
                if seed_of(file.name) in draw:
                    shutil.copy(file, folder)
            answer = answer_of(vidmem.scan(run / "images", folder, progress=False))
        offset = steps.index(answer["chosen"] or 0) - expected
        print(f"seeds {np.sort(draw)}: step {answer['chosen']} ({offset:+} checkpoints), closer from {answer['closer_from']}")
    print(f"within one checkpoint, of all possible draws: {share_of_all_draws(whole, seeds, steps):.0%}")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
