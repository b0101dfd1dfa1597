"""Cut a file of a set out of a published video or figure. PyAV brings FFmpeg's filters, so no ffmpeg program is needed."""

import io
from collections.abc import Iterator, Sequence
from dataclasses import replace
from fractions import Fraction
from itertools import chain

import av
import cv2
import numpy as np
from PIL import Image

from vidmem.errors import VidmemError

from .manifest import HINT, Entry
from .planting import PLANTS, bounce, seeded

FFMPEG_STEPS = ("crop", "format", "fps", "scale", "setpts", "tpad", "trim", "untile")
"""Other filters are refused, because some of them read and write files."""
PILLOW_STEPS = ("crop", "shrink")
CPU_AVX_512 = 13
"""OpenCV's CV_CPU_AVX_512F, which its Python module does not name."""


def cut_file(original: bytes, entry: Entry, others: Sequence[bytes] = ()) -> bytes:
    """The content of an entry's file, from that of the file in its repository, and of the others if it names several."""
    encoder, *settings = entry.encoding.split(":")
    if encoder == "unchanged":
        return original
    if encoder == "jpeg":
        return cut_image(original, entry, int(settings[0]))
    entry, plant = without_plant(entry)
    if encoder == "png":
        return cut_icon(original, entry, plant)
    quality = int(settings[0])
    frames = moving_digits([original, *others], entry) if entry.cut == "bounce" else filtered_frames(original, entry)
    first = next(frames, None)
    if first is None:
        raise VidmemError("at least one frame", f"none after {entry.cut}", entry.file, "check the times of the cut")
    if plant:
        pixels = np.stack([frame.to_ndarray(format="rgb24") for frame in chain([first], frames)])
        frames = as_frames(planted(pixels, plant, entry))
        first = next(frames)
    if encoder == "mjpeg":
        return encode_frame(first, quality)
    return encode_video(first, frames, quality, Fraction(settings[1]))


def without_plant(entry: Entry) -> tuple[Entry, str]:
    """An entry without the last step of its cut, and that step, if it plants a copy. Else the entry and ''."""
    earlier, _, last = entry.cut.rpartition(",")
    return (replace(entry, cut=earlier), last) if last in PLANTS else (entry, "")


def planted(pixels: np.ndarray, plant: str, entry: Entry) -> np.ndarray:
    return PLANTS[plant](pixels, seeded(f"{entry.path} {plant}"))


def as_frames(pixels: np.ndarray) -> Iterator[av.VideoFrame]:
    return (av.VideoFrame.from_ndarray(frame, format="rgb24") for frame in pixels)


def moving_digits(originals: Sequence[bytes], entry: Entry) -> Iterator[av.VideoFrame]:
    """The paths seed the motion, so a planted copy moves as its source does."""
    digits = [np.asarray(Image.open(io.BytesIO(original)).convert("RGB")) for original in originals]
    return as_frames(bounce(digits, seeded(entry.path)))


def steps_of(entry: Entry, allowed: tuple[str, ...]) -> Iterator[tuple[str, str]]:
    """The name and the arguments of each step of a cut."""
    for step in filter(None, entry.cut.split(",")):
        name, _, arguments = step.partition("=")
        if name not in allowed:
            raise VidmemError(f"one of the steps {', '.join(allowed)}", name, f"the cut of {entry.file}", HINT)
        yield name, arguments


def cut_image(original: bytes, entry: Entry, quality: int) -> bytes:
    image = Image.open(io.BytesIO(original)).convert("RGB")
    for name, arguments in steps_of(entry, PILLOW_STEPS):
        if name == "crop":
            width, height, left, top = map(int, arguments.split(":"))
            image = image.crop((left, top, left + width, top + height))
        else:
            image.thumbnail((int(arguments), int(arguments)), Image.Resampling.LANCZOS)
    output = io.BytesIO()
    image.save(output, "JPEG", quality=quality)
    return output.getvalue()


def cut_icon(original: bytes, entry: Entry, plant: str) -> bytes:
    """A PNG on white: of an image, or of one item of a NumPy array of RGB images with values from 0 to 1."""
    steps = dict(steps_of(entry, ("item", "shrink")))
    if "item" in steps:
        pixels = np.load(io.BytesIO(original), allow_pickle=False)[int(steps["item"])]
        image = Image.fromarray(np.rint(255 * pixels).astype(np.uint8))
    else:
        image = Image.open(io.BytesIO(original))
    image = Image.alpha_composite(Image.new("RGBA", image.size, "white"), image.convert("RGBA")).convert("RGB")
    if "shrink" in steps:
        image.thumbnail((int(steps["shrink"]),) * 2, Image.Resampling.LANCZOS, reducing_gap=None)
    if plant:
        image = Image.fromarray(planted(np.asarray(image)[None], plant, entry)[0])
    output = io.BytesIO()
    image.save(output, "PNG")
    return output.getvalue()


def filtered_frames(original: bytes, entry: Entry) -> Iterator[av.VideoFrame]:
    with av.open(io.BytesIO(original)) as container:
        stream = container.streams.video[0]
        graph = av.filter.Graph()
        source = graph.add_buffer(template=stream)
        filters = [graph.add(name, arguments) for name, arguments in steps_of(entry, FFMPEG_STEPS)]
        graph.link_nodes(source, *filters, graph.add("buffersink")).configure()
        for frame in chain(container.decode(stream), [None]):
            try:
                graph.push(frame)
                while True:
                    yield graph.pull()
            except av.BlockingIOError:  # the filters need the next frame
                continue
            except av.EOFError:
                return


def encode_frame(frame: av.VideoFrame, quantizer: int) -> bytes:
    encoder = av.CodecContext.create("mjpeg", "w")
    encoder.width = frame.width
    encoder.height = frame.height
    encoder.pix_fmt = "yuvj444p"
    encoder.qmin = quantizer
    encoder.qmax = quantizer
    return b"".join(map(bytes, [*encoder.encode(frame), *encoder.encode(None)]))


def encode_video(first: av.VideoFrame, others: Iterator[av.VideoFrame], crf: int, rate: Fraction) -> bytes:
    options = {"crf": str(crf), "preset": "veryfast"}
    if cv2.checkHardwareSupport(CPU_AVX_512):
        options["x264-params"] = "asm=AVX2"  # with AVX-512, the same frames give another file from run to run
    output = io.BytesIO()
    with av.open(output, "w", format="mp4") as container:
        stream = container.add_stream("libx264", rate=rate, options=options)
        stream.width = first.width
        stream.height = first.height
        stream.pix_fmt = "yuv420p"
        stream.thread_count = 1  # x264's output depends on the number of threads
        for number, frame in enumerate(chain([first], others)):
            frame.pts = number
            frame.time_base = 1 / rate
            frame.pict_type = av.video.frame.PictureType.NONE  # else the encoder repeats the original's frame types
            container.mux(stream.encode(frame))
        container.mux(stream.encode(None))
    return output.getvalue()
