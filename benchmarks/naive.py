"""The scripts that a user would write in place of vidmem's commands. command_ratios.py times them.

    python benchmarks/naive.py scan TRAINING SAMPLES VECTORS.npy    it saves the descriptors of TRAINING
    python benchmarks/naive.py find VECTORS.npy SAMPLES
    python benchmarks/naive.py duplicates TRAINING

TRAINING and SAMPLES are a file or a folder. Each script embeds frames by SSCD at 288 pixels, and takes one matrix product.
None has motion, verification or calibration. VIDMEM_WEIGHTS names the network.
"""

import os
import sys
from pathlib import Path

os.environ["ORT_DISABLE_TELEMETRY"] = "1"

import av
import numpy as np
import onnxruntime
from PIL import Image

TRAINING_HZ = 1
SAMPLE_HZ = 4
THRESHOLD = 0.5


def frames_of(file: Path, fps: float) -> list[np.ndarray]:
    """The central square of a frame every 1 / fps seconds, uint8 [s, s, 3] each. An image gives its only frame."""
    kept: list[np.ndarray] = []
    with av.open(str(file)) as container:
        for frame in container.decode(video=0):
            if (frame.time or 0) * fps >= len(kept):
                side = min(frame.height, frame.width)
                top, left = (frame.height - side) // 2, (frame.width - side) // 2
                kept.append(frame.to_ndarray(format="rgb24")[top : top + side, left : left + side])
    return kept


def described(path: Path, fps: float, network: onnxruntime.InferenceSession) -> list[np.ndarray]:
    """The descriptors of a file, or of each file in a folder: float32 [frames, 512] of unit norm."""
    videos = []
    for file in sorted(path.iterdir()) if path.is_dir() else [path]:
        images = (Image.fromarray(frame).resize((288, 288), Image.Resampling.BILINEAR) for frame in frames_of(file, fps))
        vectors = np.concatenate([network.run(None, {"image": np.asarray(image)[None]})[0] for image in images])
        videos.append(vectors / np.linalg.norm(vectors, axis=1, keepdims=True))
    return videos


def count_flagged(samples: list[np.ndarray], training: np.ndarray) -> int:
    return sum(bool((sample @ training.T).max() >= THRESHOLD) for sample in samples)


def count_duplicated(videos: list[np.ndarray]) -> int:
    owners = np.repeat(np.arange(len(videos)), [len(video) for video in videos])
    vectors = np.concatenate(videos)
    return sum(bool((video @ vectors.T)[:, owners != own].max() >= THRESHOLD) for own, video in enumerate(videos))


def main(script: str, *paths: Path) -> None:
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads = options.inter_op_num_threads = 1
    network = onnxruntime.InferenceSession(os.environ["VIDMEM_WEIGHTS"], options)
    if script == "duplicates":
        print(count_duplicated(described(paths[0], TRAINING_HZ, network)))
        return
    if script == "scan":
        training = np.concatenate(described(paths[0], TRAINING_HZ, network))
        np.save(paths[2], training)
    else:
        training = np.load(paths[0])
    print(count_flagged(described(paths[1], SAMPLE_HZ, network), training))


if __name__ == "__main__":
    main(sys.argv[1], *map(Path, sys.argv[2:]))
