"""What a first pass may leave out: pixels of the network's input, and work of the decoder.

    python benchmarks/first_pass.py sizes VIDEOS WEIGHTS     a folder of some hundred videos, and sscd.onnx
    python benchmarks/first_pass.py decoding VIDEOS WEIGHTS  a folder of large H.264 videos

Times are printed as ratios of one run.
"""

import sys
import time
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "workflow_scripts"))

import av
import cv2
import numpy as np

from vidmem._audit.extract.descriptors import PRESETS, describer
from vidmem._inputs.video.frames import fit_frames

SIZES = (288, 160, 128, 96)
SIDE = 256
EVERY = 5
"""One of so many videos is indexed, so that few takes of one recording compete."""
CANDIDATES = 5
SHORTCUTS = {
    "every frame": {},
    "no frames that others do not need": {"skip_frame": "noref"},
    "no deblocking": {"skip_loop_filter": "all"},
    "I-frames only": {"skip_frame": "nokey"},
}


def half_seconds(video: Path) -> list[np.ndarray]:
    """The central square of two frames a second."""
    frames: list[np.ndarray] = []
    with av.open(str(video)) as file:
        for frame in file.decode(video=0):
            if (frame.time or 0) >= len(frames) / 2:
                frames.append(fit_frames(frame.to_ndarray(format="rgb24")[None], (SIDE, SIDE))[0])
    return frames


def cropped(share: float) -> Callable[[np.ndarray, np.ndarray], np.ndarray]:
    """An edit that keeps this share of each side, off the centre."""
    side = round(share * SIDE)
    return lambda frame, _: frame[(SIDE - side) // 4 :, (SIDE - side) * 3 // 4 :][:side, :side]


def inset(share: float) -> Callable[[np.ndarray, np.ndarray], np.ndarray]:
    """An edit that pastes the frame into another one, at this share of each side."""
    side = round(share * SIDE)

    def edit(frame: np.ndarray, ground: np.ndarray) -> np.ndarray:
        ground = ground.copy()
        ground[20 : 20 + side, 30 : 30 + side] = cv2.resize(frame, (side, side), interpolation=cv2.INTER_AREA)
        return ground

    return edit


def sizes(videos: list[Path], weights: Path) -> None:
    """Print how often each size retrieves the source of an edited frame that lies between two keyframes."""
    clips = [frames for frames in map(half_seconds, videos[::EVERY]) if len(frames) > 2]
    clips, grounds = clips[:-20], [frames[0] for frames in clips[-10:]]
    starts = np.cumsum([0, *(len(frames[::2]) for frames in clips[:-1])])
    edits = {"crop 70": cropped(0.7), "crop 50": cropped(0.5), "inset 80": inset(0.8), "inset 60": inset(0.6)}
    asked = np.arange(0, len(clips), 2)
    seconds = {}
    for size in SIZES:
        describe = describer(replace(PRESETS["sscd-288"], resize=size, crop=size), weights)
        began = time.process_time()
        index = np.concatenate([describe(frames[::2]) for frames in clips])
        seconds[size] = time.process_time() - began
        found = {}
        for name, edit in edits.items():
            queries = describe([edit(clips[number][1], grounds[number // 2 % len(grounds)]) for number in asked])
            scores = np.maximum.reduceat(queries @ index.T, starts, axis=1)
            ranks = (scores > scores[np.arange(len(asked)), asked, None]).sum(axis=1)
            found[name] = f"{(ranks == 0).sum()} first, {(ranks < CANDIDATES).sum()} retrieved"
        print(f"{size} px, time {seconds[size] / seconds[SIZES[0]]:.2f}, of {len(asked)} among {len(clips)}: {found}")


def decoding(videos: list[Path], weights: Path) -> None:
    """Print the time of each shortcut, the longest stretch without a frame, and the lowest SSCD of a video's last frame."""
    describe = describer(PRESETS["sscd-288"], weights)
    seconds, last_frames = {}, {}
    for name, options in SHORTCUTS.items():
        began, gap, last = time.process_time(), 0.0, []
        for video in videos:
            with av.open(str(video)) as file:
                file.streams.video[0].codec_context.options = dict(options)
                times = []
                for frame in file.decode(video=0):
                    times.append(frame.time)
                gap = max(gap, np.diff([*times, file.duration / av.time_base]).max())
                last.append(frame.to_ndarray(format="rgb24"))
        seconds[name], last_frames[name] = time.process_time() - began, describe(last)
        score = (last_frames[name] * last_frames["every frame"]).sum(axis=1).min()
        print(f"{name}: time {seconds[name] / seconds['every frame']:.2f}, gap {gap:.1f} s, SSCD {score:.2f}")


if __name__ == "__main__":
    {"sizes": sizes, "decoding": decoding}[sys.argv[1]](sorted(Path(sys.argv[2]).iterdir()), Path(sys.argv[3]))
