"""Large images and videos: read within a job's memory below the limits, and refused with a reason beyond them."""

import io
import json
import struct
import subprocess
import sys
import zlib
from pathlib import Path

import av
import cv2
import numpy as np
import pytest
import tifffile
from PIL import Image, ImageOps

import vidmem
from sweeps import slow_except
from trainer_folders import animated, encoded, fill, pan, read_all, view
from vidmem._inputs.video import container, images, reader, size_limits
from vidmem._inputs.video.decode import read_image
from vidmem._inputs.video.images import USUAL, scaled


def scaled_at_once(values):
    """The levels of a whole image in double precision."""
    values = np.nan_to_num(values, posinf=0, neginf=0)
    low, high = np.percentile(values, [0.1, 99.9])
    kept = values[(values >= 2 * low - high) & (values <= 2 * high - low)] if high > low else values
    low, high, full = float(kept.min()), float(kept.max()), 1 if values.dtype.kind == "f" else 65535
    if high == low or (low >= 0 and high <= full and high - low >= full * 2**14 / 65535):
        if full > 1:
            return np.clip(values.astype(int), 0, 65535) >> 8
        low, high = 0, 1
    return np.round(np.clip((values.astype(float) - low) * 255 / (high - low), 0, 255))


@pytest.mark.parametrize("seed", range(60))
def test_levels_in_strips_are_those_of_the_whole_image(monkeypatch, seed):
    rng = np.random.default_rng(seed)
    monkeypatch.setattr(size_limits, "STRIP_PIXELS", int(rng.choice([1, 500, 10**6])))
    shape = (*rng.choice([1, 2, 40, 300], 2), rng.choice([1, 3]))
    values = rng.gamma(rng.choice([0.01, 1, 9]), rng.choice([0.05, 3, 200, 5000]), shape)
    values[rng.random(shape) < rng.choice([0, 0.0005, 0.001, 0.01])] = 65535
    values = values.clip(0, 65535).astype([np.uint16, np.float32, np.int32][seed % 3])
    assert (scaled(values, "auto")[0] == scaled_at_once(values)).all()


@pytest.mark.parametrize("mode", ["1", "L", "LA", "P", "RGB", "RGBA", "CMYK"])
def test_an_image_in_strips_is_the_whole_image(monkeypatch, mode):
    Image.fromarray(np.dstack([view(0), view(1)[..., 0]])).convert(mode).save(
        file := io.BytesIO(), "tiff" if mode == "CMYK" else "png"
    )
    whole = read_image(file.getvalue())
    monkeypatch.setattr(size_limits, "STRIP_PIXELS", 200)
    parts = read_image(file.getvalue())
    assert np.array_equal(whole.frames, parts.frames)
    assert whole.reason == parts.reason


def chunk(kind, data):
    return struct.pack(">I", len(data)) + kind + data + struct.pack(">I", zlib.crc32(kind + data))


@pytest.mark.parametrize("orientation", range(1, 9))
def test_what_opencv_decodes_is_turned_as_pillow_turns_it(tmp_path, monkeypatch, orientation):
    (exif := Image.Exif())[274], image = orientation, view(0, 20, 30)
    expected = np.asarray(ImageOps.exif_transpose(Image.open(io.BytesIO(encoded(image, exif=exif)))))
    deep = cv2.imencode(".png", image[..., ::-1].astype(np.uint16) * 257)[1].tobytes()
    (path := tmp_path / "\udcff.png").write_bytes(deep[:33] + chunk(b"eXIf", exif.tobytes()[6:]) + deep[33:])
    assert np.array_equal(images.still_of(path, USUAL._replace(levels="full"))[0], expected)
    tifffile.imwrite(path := tmp_path / "a.tif", image.astype(np.uint16) * 16, extratags=[(274, "H", 1, orientation)])
    assert np.array_equal(images.still_of(path, USUAL._replace(levels=(0, 4080)))[0], expected)
    files = [encoded(one, "webp", exif=exif) for one in (image, np.dstack([image, image[..., 0]]))]
    by_pillow = [read_image(file) for file in files]
    monkeypatch.setattr(images, "MAX_FRAME_PIXELS", 1)
    for file, before in zip(files, by_pillow):
        assert np.array_equal(read_image(file).frames, before.frames)
        assert read_image(file).reason == before.reason


def stating(png, width, height):
    return png[:8] + chunk(b"IHDR", struct.pack(">II", width, height) + png[24:29]) + png[33:]


@pytest.mark.parametrize(
    ("moves", "width", "height", "words"),
    [
        (False, 13000, 13000, "13000 x 13000 pixels, more than 160 megapixels"),
        (False, 60000, 60000, "more than 160 megapixels"),
        (False, 200000, 2, "more than 100,000 on one side"),
        (True, 8000, 8000, "8000 x 8000 pixels, more than 50 megapixels"),
        (True, 60000, 60000, "more than 50 megapixels"),
    ],
)
def test_an_image_beyond_a_limit_is_refused_by_its_header(tmp_path, moves, width, height, words):
    fill(tmp_path, {"a.png": stating(animated(pan(0, 3), "png") if moves else encoded(view(0)), width, height)})
    row, _ = read_all(tmp_path)["a.png"]
    assert (row["status"], words in row["reason"]) == ("skipped", True)


def write(path, codec, *sizes, form="yuv420p", count=8, **options):
    """A video with `count` frames of each size. Its header states the first one."""
    with av.open(str(path), "w") as file:
        stream = file.add_stream(codec, 8)
        (stream.width, stream.height), stream.pix_fmt = sizes[0], form
        for part, size in enumerate(sizes):
            coder = av.CodecContext.create(codec, "w") if part else stream.codec_context
            (coder.width, coder.height), coder.pix_fmt, coder.options = size, form, options
            coder.time_base = 1 / stream.codec_context.framerate
            frame = av.VideoFrame.from_ndarray(view(0), format="rgb24").reformat(*size, form)
            for number in range(count + 1):
                frame.pts = part * count + number
                for packet in coder.encode(frame if number < count else None):
                    packet.stream = stream
                    file.mux(packet)
    return path


@pytest.mark.parametrize(
    ("name", "codec", "form"),
    [("a.ts", "libx264", "yuv420p"), ("a.webm", "libvpx-vp9", "yuv420p"), ("a.webm", "libvpx", "yuv420p"),
     ("a.avi", "mjpeg", "yuvj420p"), ("a.mov", "png", "rgb24")],
)  # fmt: skip
def test_frames_beyond_the_limit_are_not_decoded_wherever_they_begin(tmp_path, monkeypatch, name, codec, form):
    for module in (container, reader):
        monkeypatch.setattr(module, "MAX_FRAME_PIXELS", 50_000)
    monkeypatch.setitem(container._DECODER_LIMIT, "max_pixels", "50000")
    fast = {"threads": "1", "compression_level": "1"}  # the threads of libvpx spin while they wait
    write(tmp_path / name, codec, (320, 320), form=form, **fast)
    row, _ = read_all(tmp_path)[name]
    assert (row["status"], row["reason_code"]) == ("skipped", "too_large")
    write(tmp_path / name, codec, (64, 64), (320, 320), form=form, count=60, **fast)
    row, frames = read_all(tmp_path, frames=120)[name]
    assert (row["status"], 55 < len(frames) <= 60, "too_large" in row["reason_code"]) == ("ok", True, True)


def test_a_decoder_that_holds_too_many_frames_is_stopped(tmp_path, monkeypatch):
    monkeypatch.setattr(reader, "MAX_DECODER_BYTES", 12 * 256 * 256 * 3 // 2)
    for refs in (2, 16):
        write(tmp_path / f"{refs}.mp4", "libx264", (256, 256), count=40, refs=str(refs), bf="0")
    many, few = (row for row, _ in read_all(tmp_path, frames=40).values())
    assert (few["status"], many["status"], "its decoder holds" in many["reason"]) == ("ok", "skipped", True)


READER = """
import json, resource, sys
from vidmem._inputs.datasets.recording import Recording
from vidmem._inputs.listing.corpus import list_source
from vidmem._inputs.datasets.reading import Wanted, read_items
import cv2, psutil
cv2.setNumThreads(0)
resource.setrlimit(resource.RLIMIT_AS, (psutil.Process().memory_info().vms + int(sys.argv[2]) * 10**6,) * 2)
source = {"name": "a", "kind": "folder", "path": sys.argv[1], "split": "member", "captions": "none", "windows": 4}
items, wanted = list_source(source), Wanted(4, (64, 64), 8, "crop")
reasons = [record.reason for record in read_items(items, wanted) if record.status != "ok"]
print(json.dumps(reasons or sum(1 for _ in Recording.of_item(items[0], wanted).pictures(range(99)))))
"""


def frames_under_a_cap(folder, megabytes):
    """Frames of the only file of a folder that are read with so much more address space than the libraries take."""
    command = [sys.executable, "-c", READER, str(folder), str(megabytes)]
    done = subprocess.run(command, cwd=Path(vidmem.__file__).parents[1], capture_output=True, text=True)
    assert not done.returncode, done.stderr
    return json.loads(done.stdout)


@pytest.mark.skipif(sys.platform != "linux", reason="other systems do not enforce the cap")
@pytest.mark.parametrize("megapixels", [12, pytest.param(100, marks=pytest.mark.slow)])
@pytest.mark.parametrize(
    ("channels", "kind"), slow_except([(3, np.uint16), (1, np.uint16), (4, np.uint8), (3, np.uint8)], (3, np.uint16))
)
def test_a_photograph_takes_at_most_11_bytes_a_pixel(tmp_path, megapixels, channels, kind):
    small = np.dstack([view(0), view(1)])[..., :channels].astype(kind) * (16 if kind == np.uint16 else 1)
    cv2.imwrite(str(tmp_path / "a.png"), cv2.resize(small, (1000 * megapixels // 4, 4000), interpolation=cv2.INTER_NEAREST))
    assert frames_under_a_cap(tmp_path, 80 + 11 * megapixels) == 1


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="other systems do not enforce the cap")
@pytest.mark.parametrize(("size", "megabytes"), [((3840, 2160), 330), ((7680, 4320), 1300)])
def test_a_video_holds_few_frames_at_once(tmp_path, size, megabytes):
    write(tmp_path / "a.mp4", "libx264", size, count=32, preset="ultrafast", bf="3")
    assert frames_under_a_cap(tmp_path, megabytes) == 32
