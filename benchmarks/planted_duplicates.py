"""Cut a set with known duplicates and overlaps out of some videos, or edit some images.

    python benchmarks/planted_duplicates.py OUT SEED FOLDER...

OUT/clips has the files, and OUT/truth.csv the piece of footage and the seconds that each one shows. Long videos are cut into
pieces, which share scenes but no frames. A third of the pieces get no duplicate.
"""

import sys
from itertools import count, cycle, islice
from pathlib import Path

import av
import cv2
import numpy as np
import pandas as pd

PIECE_S, MOST_PIECES, HEIGHT = 9.0, 8, 360
EDITS = ("re-encoded", "resized", "cropped", "mirrored", "letterboxed", "other rate")
IMAGES = (".png", ".jpg", ".jpeg")


def pieces_of(file):
    """The frames and the rate of each piece of a video. An image is one piece."""
    if file.suffix in IMAGES:
        yield [cv2.imread(str(file))[..., ::-1]], 0.0
        return
    with av.open(str(file)) as container:
        stream = container.streams.video[0]
        rate, scale = float(stream.guessed_rate), min(1, HEIGHT / stream.height)
        size = {"width": round(stream.width * scale), "height": round(stream.height * scale)}
        frames = (frame.to_ndarray(format="rgb24", **size) for frame in container.decode(stream))
        for _ in range(MOST_PIECES):
            if len(piece := [*islice(frames, round(PIECE_S * rate))]) >= 1.5 * rate:
                yield piece, rate


def save(stem, frames, rate, edit, stream):
    """Write frames with one of EDITS, or with none; return the name of the file."""
    (height, width), share, (down, across) = frames[0].shape[:2], stream.uniform(0.7, 0.9), stream.uniform(size=2)
    top, left, bar = int(down * (1 - share) * height), int(across * (1 - share) * width), height // 5
    change = {
        "resized": lambda frame: cv2.resize(frame, None, fx=0.5, fy=0.5, interpolation=cv2.INTER_AREA),
        "cropped": lambda frame: frame[top : top + int(share * height), left : left + int(share * width)],
        "mirrored": lambda frame: frame[:, ::-1],
        "letterboxed": lambda frame: np.pad(frame, ((bar, bar), (0, 0), (0, 0))),
    }.get(edit, lambda frame: frame)
    if not rate:
        quality = 30 if edit == "re-encoded" else 90
        cv2.imwrite(str(file := stem.with_suffix(".jpg")), change(frames[0])[..., ::-1], [cv2.IMWRITE_JPEG_QUALITY, quality])
        return file.name
    written = round(rate * (2 / 3 if edit == "other rate" else 1))
    shown = [change(frames[int(number * rate / written)]) for number in range(int(len(frames) * written / rate))]
    height, width = (side // 2 * 2 for side in shown[0].shape[:2])
    with av.open(str(file := stem.with_suffix(".mp4")), "w") as container:
        options = {"crf": "32" if edit == "re-encoded" else "21", "preset": "veryfast"}
        video = container.add_stream("libx264", rate=written, width=width, height=height, options=options)
        for frame in shown:
            container.mux(video.encode(av.VideoFrame.from_ndarray(np.ascontiguousarray(frame[:height, :width]), "rgb24")))
        container.mux(video.encode())
    return file.name


def spans_of(seconds, stream):
    """Start and end of the files of a piece: alone, twice, with an excerpt, as two cuts that overlap, or as a chain."""
    kind, shared = stream.integers(6 if seconds >= 4 else 3), stream.uniform(1.5, max(1.5, seconds / 2))
    if kind == 0 or (kind == 3 and seconds < 8):
        return [(0, seconds)]
    if kind < 3:
        return [(0, seconds)] * 2 if kind == 1 or seconds < 4 else [(0, seconds), (at := stream.uniform(0, 2), at + shared)]
    if kind == 3:
        return [(first * seconds / 9, (first + 4) * seconds / 9) for first in (0, 2.5, 5)]
    first = stream.uniform(0.3, 0.7) * (seconds - shared)
    return [(0, first + shared), (first, seconds)]


if __name__ == "__main__":
    out, stream, rows, edits, numbers = Path(sys.argv[1]), np.random.default_rng(int(sys.argv[2])), [], cycle(EDITS), count()
    (out / "clips").mkdir(parents=True)
    for file in (file for folder in sys.argv[3:] for file in sorted(Path(folder).iterdir())):
        for piece, (frames, rate) in enumerate(pieces_of(file)):
            spans = spans_of(len(frames) / rate if rate else 0, stream)
            for place, (start, end) in enumerate(spans):
                edit = next(edits) if place else ""
                first, last = (round(start * rate), round(end * rate)) if rate else (0, 1)
                stem = out / "clips" / f"{stream.integers(16**6):06x}-{next(numbers)}x"  # no order tells the original
                name = save(stem, frames[first:last], rate, edit, stream)
                rows.append((name, f"{file.name} {piece}", first / (rate or 1), min(last, len(frames)) / (rate or 1), edit))
    pd.DataFrame(rows, columns=["file", "piece", "start_s", "end_s", "edit"]).to_csv(out / "truth.csv", index=False)
