"""How often frames are recognized as a video, and how often photographs of one sitting are taken for one.

    python benchmarks/frames_or_photographs.py SCENE FOLDER...

SCENE has videos of one scene, whose frames stand for photographs. The videos of all folders give the frames.
"""

import sys
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path

import av
import numpy as np

sys.path.insert(0, str(Path(__file__).parents[1] / "workflow_scripts"))
from vidmem._inputs.listing.folders.sequences import ROUGH, SMOOTH, continuity

Case = tuple[str, list[np.ndarray]]


def videos_in(folder: str) -> Iterator[tuple[list[np.ndarray], float]]:
    """Up to 400 small frames of each video, and its rate in Hz."""
    for path in sorted(path for path in Path(folder).rglob("*") if path.suffix in (".mp4", ".mkv", ".webm")):
        with av.open(str(path)) as file:
            frames = (frame for _, frame in zip(range(400), file.decode(video=0)))
            small = [frame.reformat(96, 96, "rgb24", interpolation="AREA").to_ndarray() for frame in frames]
            yield small, float(file.streams.video[0].average_rate or 8)


def cases(scene: str, folders: list[str]) -> Iterator[Case]:
    """Kind and images of each folder that is tried."""
    rng = np.random.default_rng(0)
    for frames, rate in (video for folder in (scene, *folders) for video in videos_in(folder)):
        for hertz in (24, 8, 3) if rate >= 16 else (8, 3):
            taken = frames[:: max(1, round(rate / hertz))]
            yield from ((f"frames at {hertz} Hz", taken[:n]) for n in (6, 12, 48) if len(taken) >= max(4, n // 3))
        if len(poses := frames[:: round(rate)][:6]) >= 4:
            yield "photographs: a handful of moments of one take, a second apart and in order", poses
        for n in (n for n in (4, 6, 11, 20) if n <= len(taken)):
            yield "photographs: moments of one take in no order", [taken[one] for one in rng.permutation(len(taken))[:n]]
    takes = [frames for frames, _ in videos_in(scene)]
    for _ in range(400):
        for kind, most in (("one of each take", 1), ("up to four of each take", 4)):
            chosen = [takes[one] for one in rng.permutation(len(takes))[: rng.integers(4, 13)]]
            moments = [(take, rng.integers(0, len(take), rng.integers(1, most + 1))) for take in chosen]
            yield f"photographs: {kind}", [take[one] for take, numbers in moments for one in numbers]


def main(scene: str, folders: list[str]) -> None:
    """Print how many folders of each kind are a video, with plain numbers and with a camera's names."""
    found = defaultdict[str, list[list[bool]]](list)
    for kind, images in cases(scene, folders):
        guesses = (continuity(len(images), images.__getitem__, (), name) for name in ("001.jpg", "IMG_0001.jpg"))
        found[kind].append([guess in (ROUGH, SMOOTH) for guess in guesses])
    for kind, joined in sorted(found.items()):
        plain, named = np.sum(joined, axis=0)
        print(f"{kind}: {plain} of {len(joined)} are a video, {named} with a camera's names")


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2:])
