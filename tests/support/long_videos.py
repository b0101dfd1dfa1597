"""Videos with a known answer: a camera that wanders over photographs, shot after shot, and copies cut out of them."""

from functools import cache

import av
import cv2
import numpy as np
import skimage.data

from vidmem._audit.pipeline.records import Corpus, Queries
from vidmem._audit.search.references import OpenReferences

FPS, HEIGHT, WIDTH, SHOT_S = 16, 96, 224, 3
SHOTS = {
    "one": ("astronaut", "coffee", "chelsea", "rocket", "immunohistochemistry"),
    "two": ("camera", "coins"),
    "other": ("brick", "grass", "moon"),
}


@cache
def film(name):
    """Frames uint8 [T, HEIGHT, WIDTH, 3]. A piece of each photograph moves by itself. In a fifth shot the camera stands."""
    frames = []
    for number, photograph in enumerate(SHOTS[name]):
        whole = cv2.resize(np.atleast_3d(getattr(skimage.data, photograph)()), (320, 240), interpolation=cv2.INTER_AREA)
        whole = np.broadcast_to(np.atleast_3d(whole), (240, 320, 3))
        for step in range(SHOT_S * FPS):
            moved = step * (number < 4)
            frame = whole[20 + 2 * moved :][:HEIGHT, moved : moved + WIDTH].copy()
            left = 70 + round(25 * (1 + np.sin(step / (4 + number + len(name))))) if number < 4 else 40 + 2 * step
            frame[30:62, left : left + 32] = whole[100:132, 150:182]
            frames.append(frame)
    return np.stack(frames)


def seconds(name, first, last):
    return film(name)[round(first * FPS) : round(last * FPS)]


def resized(frames, height, width):
    return np.stack([cv2.resize(frame, (width, height), interpolation=cv2.INTER_AREA) for frame in frames])


EDITS = {
    "plain": lambda frames: frames[:, :, 28:196],
    "portrait": lambda frames: frames[:, :, 84:140],
    "aside": lambda frames: frames[:, :, 44:140],
    "squashed": lambda frames: resized(frames, 96, 96),
    "padded": lambda frames: np.pad(resized(frames, 60, 140), ((0, 0), (40, 40), (0, 0), (0, 0))),
    "mirrored": lambda frames: frames[:, :, ::-1],
    "slow": lambda frames: np.repeat(frames, 2, axis=0),
}


def write(path, frames, crf=20, **options):
    path.parent.mkdir(parents=True, exist_ok=True)
    with av.open(str(path), "w", options=options) as file:
        stream = file.add_stream("libx264", rate=FPS, options={"crf": str(crf), "preset": "veryfast", "g": "24"})
        stream.height, stream.width, stream.pix_fmt = *frames.shape[1:3], "yuv420p"
        for frame in frames:
            file.mux(stream.encode(av.VideoFrame.from_ndarray(np.ascontiguousarray(frame), format="rgb24")))
        file.mux(stream.encode())
    return path


def corpus_of(videos, settings):
    """Features in memory as a corpus."""
    known = Queries.of(videos, settings)
    return Corpus({"content": OpenReferences(known.features["content"], [*videos])}, known.footage)
