"""What a file says of its picture is applied, as players do: the part to show; a speed is told."""

import io
import struct

import av
import numpy as np
import pytest
from PIL import Image
from pillow_heif import from_pillow

from footage import picture, read_video, write_video
from packed_footage import source_of
from vidmem._inputs.datasets.contents import first_frame
from vidmem._inputs.datasets.items.item import Item, Place
from vidmem._inputs.datasets.reading import read_item
from vidmem._inputs.listing.corpus import list_source
from vidmem._inputs.video.track_metadata import SEGMENT, TRACK, TRACK_LIST, VIDEO, matroska_elements

SIZE, HIDDEN = (48, 96), 16  # a picture of 64 columns between two black borders


def bordered(path):
    frames = np.zeros((6, *SIZE, 3), np.uint8)
    frames[:, :, HIDDEN:-HIDDEN] = [picture(step) for step in range(6)]
    with av.open(str(path), "w") as file:
        stream = file.add_stream("libx264", rate=10, options={"crf": "1"})
        stream.height, stream.width, stream.pix_fmt = *SIZE, "yuv420p"
        for frame in frames:
            file.mux(stream.encode(av.VideoFrame.from_ndarray(frame, format="rgb24")))
        file.mux(stream.encode(None))
    return path


def insert(data, kinds, box):
    """Append a box to that to which the kinds lead. The index lies behind the frames, so no offset changes."""
    made, at = b"", 0
    while at < len(data):
        size, kind = struct.unpack(">I4s", data[at : at + 8])
        body = data[at + 8 : at + size]
        if kind == kinds[0]:
            skip = 8 if kind == b"stsd" else 0
            body = body[:skip] + insert(body[skip:], kinds[1:], box) if kinds[1:] else body + box
        made, at = made + struct.pack(">I4s", len(body) + 8, kind) + body, at + size
    return made


def aperture(path):
    box = struct.pack(">I4s8I", 40, b"clap", SIZE[1] - 2 * HIDDEN, 1, SIZE[0], 1, 0, 1, 0, 1)
    path.write_bytes(insert(path.read_bytes(), [b"moov", b"trak", b"mdia", b"minf", b"stbl", b"stsd", b"avc1"], box))


def pixel_crop(path):
    """Append PixelCropLeft and PixelCropRight to the description of the video, and correct the sizes around it."""
    data = bytearray(path.read_bytes())
    content, span, begins = io.BytesIO(bytes(data)), (0, len(data)), []
    for wanted in (SEGMENT, TRACK_LIST, TRACK, VIDEO):
        ((_, span),) = matroska_elements(content, span, [wanted])
        begins.append(span[0])
    added = b"".join(struct.pack(">HBB", number, 0x81, HIDDEN) for number in (0x54CC, 0x54DD))
    for begin in begins:
        length = next(n for n in range(1, 9) if 9 - data[begin - n].bit_length() == n)
        data[begin - length : begin] = (int.from_bytes(data[begin - length : begin]) + len(added)).to_bytes(length)
    path.write_bytes(bytes(data[: span[1]] + added + data[span[1] :]))


@pytest.mark.parametrize(("name", "crop"), [("a.mp4", aperture), ("a.mov", aperture), ("a.mkv", pixel_crop)])
def test_borders_that_a_file_hides_are_cut_off(tmp_path, name, crop):
    path = bordered(tmp_path / name)
    assert read_video(path, 6, 10.0).frames.shape[1:3] == SIZE
    crop(path)
    shown = read_video(path, 6, 10.0).frames
    assert shown.shape == (6, 48, 64, 3)
    assert np.abs(shown.astype(int) - [picture(step) for step in range(6)]).mean() < 8
    assert read_video(path.read_bytes(), 6, 10.0).frames.shape == shown.shape


@pytest.mark.parametrize(("compatible", "told"), [(0, True), (1, False), (4, False)])
def test_dolby_vision_that_only_its_own_players_show_is_told(tmp_path, compatible, told):
    """Profile 5 has no compatible format. The base of profile 8 is HDR10 or HLG."""
    path = write_video(tmp_path / "a.mp4")
    record = struct.pack(">I4s4BB19x", 32, b"dvcC", 1, 0, 5 << 1, 0, compatible << 4)
    path.write_bytes(insert(path.read_bytes(), [b"moov", b"trak", b"mdia", b"minf", b"stbl", b"stsd", b"avc1"], record))
    assert ("Dolby Vision" in read_video(path, 4, 10.0).reason) is told


@pytest.mark.parametrize("name", ["a.mp4", "a.mkv"])
def test_tags_that_are_not_utf_8_do_no_harm(tmp_path, name):
    """Older tools write tags in the encoding of their system."""
    path = tmp_path / name
    with av.open(str(path), "w") as file:
        stream = file.add_stream("libx264", rate=10)
        stream.height, stream.width, stream.pix_fmt = 48, 64, "yuv420p"
        file.metadata["title"] = stream.metadata["handler_name"] = "Caf? au lait"
        for step in range(6):
            file.mux(stream.encode(av.VideoFrame.from_ndarray(picture(step), format="rgb24")))
        file.mux(stream.encode(None))
    data = path.read_bytes()
    assert data.count(b"Caf? au lait") == 2
    path.write_bytes(data.replace(b"Caf? au lait", "Café au lait".encode("latin-1")))
    footage = read_video(path, 6, 10.0)
    assert (len(footage.frames), footage.reason) == (6, "")


def test_another_speed_is_told(tmp_path):
    path = write_video(tmp_path / "a.mp4")
    assert read_video(path, 4, 10.0).reason == ""
    data = path.read_bytes()
    place = data.index(b"elst") + 12 + 8
    assert data[place : place + 4] == b"\0\1\0\0"
    path.write_bytes(data[:place] + b"\0\0\x40\0" + data[place + 4 :])  # a quarter of the speed
    assert "an edit list changes its speed" in read_video(path, 4, 10.0).reason


@pytest.mark.parametrize("name", ["a.heic", "a.HEIC", "a.avif", "a.jp2", "a.jfif", "no-ending"])
def test_a_picture_is_one_frame_whatever_its_name(tmp_path, name):
    image = Image.fromarray(picture(0))
    form = {"avif": "AVIF", "jp2": "JPEG2000", "jfif": "JPEG"}.get(name.rpartition(".")[2])
    if form:
        image.save(tmp_path / name, form, quality=95)
    else:
        from_pillow(image).save(tmp_path / name, quality=95, format="HEIF")
    found = read_item(Item("a", "s", "list", Place(str(tmp_path / name))), 4, (48, 64), 10.0, "crop")
    assert (found.status, found.reason, len(found.frames)) == ("ok", "", 1)
    assert np.abs(found.frames[0].astype(int) - np.asarray(image)).mean() < 12


def test_attributes_from_a_mac_are_no_clips(tmp_path):
    write_video(tmp_path / "a.mp4")
    (tmp_path / "._a.mp4").write_bytes(b"\0\5\x16\7" + bytes(4092))
    (other, clip) = list_source(source_of("folder", tmp_path, captions="none"))
    assert (other.name, other.status, clip.problem) == ("._a.mp4", "skipped", "")
    assert "macOS" in other.problem


def test_a_frame_with_the_name_of_its_video_is_its_preview(tmp_path):
    for name in ("a.mp4", "b.mp4"):
        write_video(tmp_path / name)
    for name in ("a.png", "b.mp4.jpg", "c.png"):
        Image.fromarray(first_frame(Place(str(tmp_path / "a.mp4")))).save(tmp_path / name)
    told = {item.name: item.problem for item in list_source(source_of("folder", tmp_path, captions="none"))}
    assert told == {"a.mp4": "", "a.png": "the preview of a.mp4", "b.mp4": "", "b.mp4.jpg": "the preview of b.mp4", "c.png": ""}
    alone = {item.name: item.problem for item in list_source(source_of("images", tmp_path, captions="none"))}
    assert (alone["a.png"], alone["c.png"]) == ("", "")  # pictures are what this kind asks for


def test_a_stream_of_jpegs_is_a_video(tmp_path):
    pages = [io.BytesIO() for _ in range(12)]
    for step, page in enumerate(pages):
        Image.fromarray(picture(step)).save(page, "JPEG")
    (tmp_path / "camera.mjpeg").write_bytes(b"".join(page.getvalue() for page in pages))
    assert len(read_item(Item("a", "s", "list", Place(str(tmp_path / "camera.mjpeg"))), 4, (48, 64), 10.0, "crop").frames) == 4
