"""Write the event files of this folder with the real writers, and the pixels that they were given.

Run it in an environment of its own: pip install torch tensorboard tensorflow-cpu 'moviepy<2' pillow
The files here are of torch 2.14.1, TensorBoard 2.22.0 and TensorFlow 2.22.1.
"""

import shutil
import tempfile
from pathlib import Path

import numpy as np
import tensorflow as tf
from PIL import Image
from torch.utils.tensorboard import SummaryWriter

HERE = Path(__file__).parent
COLOURS = np.random.default_rng(0).integers(0, 256, (8, 3, 3, 3), np.uint8)
IMAGES = np.stack([Image.fromarray(colours).resize((48, 48), Image.Resampling.BILINEAR) for colours in COLOURS])


def write_torch(folder: str) -> None:
    with SummaryWriter(folder) as writer:
        writer.add_image("a cat/ema", IMAGES[0], 0, dataformats="HWC")
        writer.add_scalar("loss", 0.5, 1)
        writer.add_images("validation", IMAGES[:4], 500, dataformats="NHWC")  # as diffusers' examples call it
        writer.add_image("a cat/ema", IMAGES[4], 500, dataformats="HWC")
        writer.add_image("a cat/ema", IMAGES[5], 500, dataformats="HWC")
        writer.add_video("clip", np.stack([IMAGES[6] // dimmed for dimmed in (1, 2, 3)]).transpose(0, 3, 1, 2)[None], 1000)
        writer.add_scalar("loss", 0.25, 1000)


def write_tensorflow(folder: str) -> None:
    writer = tf.summary.create_file_writer(folder)
    with writer.as_default():
        tf.summary.scalar("loss", 0.5, step=1)
        tf.summary.image("samples", IMAGES[6:], step=300)
    writer.close()


def write_scalars(folder: str) -> None:
    with SummaryWriter(folder) as writer:
        writer.add_text("config", "Samples are saved as PNG. " * 20, 0)
        writer.add_histogram("weights", np.arange(100.0), 0, bins=20)
        writer.add_audio("sound", np.zeros(200), 0)
        for step in range(5):
            writer.add_scalar("loss", 1 / (step + 1), step)


if __name__ == "__main__":
    Image.fromarray(np.vstack(IMAGES)).save(HERE / "pixels.png")
    for name, write in {"torch": write_torch, "tensorflow": write_tensorflow, "scalars": write_scalars}.items():
        with tempfile.TemporaryDirectory() as folder:
            write(folder)
            (written,) = Path(folder).iterdir()
            shutil.copyfile(written, HERE / f"{name}.tfevents")
