"""Videos of a cut-out that moves over a hidden backdrop."""

import av
import numpy as np


def cut_outs(count, opaque=0):
    """Frames uint8 [count, 64, 64, 4]: a red square on transparent green. The first `opaque` ones show the green."""
    frames = np.zeros((count, 64, 64, 4), np.uint8) + np.array([20, 160, 20, 0], np.uint8)
    for number, frame in enumerate(frames):
        left = 2 * (number % 16)
        frame[16:48, left : left + 32] = 200, 30, 30, 255
    frames[:opaque, ..., 3] = 255
    return frames


def write_alpha(path, frames, codec="libvpx-vp9", key_frames=16, form="yuva420p", **metadata):
    path.parent.mkdir(parents=True, exist_ok=True)
    with av.open(str(path), "w") as file:
        options = {"g": str(key_frames), "auto-alt-ref": "0", "crf": "4", "b": "2M", "cpu-used": "5", "threads": "1"}
        stream = file.add_stream(codec, 8, options=options)
        stream.width, stream.height, stream.pix_fmt = 64, 64, form
        stream.metadata.update(metadata)
        for frame in frames:
            file.mux(stream.encode(av.VideoFrame.from_ndarray(frame, format="rgba")))
        file.mux(stream.encode())
    return path
