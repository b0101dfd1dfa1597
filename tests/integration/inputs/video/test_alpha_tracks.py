"""VP8 and VP9 with alpha lie on the background in every path that decodes, as libvpx shows them."""

import av
import numpy as np
import pytest

from alpha_videos import cut_outs, write_alpha
from trainer_folders import footage, read_all
from vidmem._inputs.datasets.contents import glimpses
from vidmem._inputs.datasets.reading import Wanted
from vidmem._inputs.datasets.recording import Recording
from vidmem._inputs.video.decode import Window, read_windows

CODECS = ("libvpx", "libvpx-vp9")


def by_libvpx(path, codec, background=255):
    with av.open(str(path)) as file:
        decoder = av.CodecContext.create(codec, "r")
        frames = [frame for packet in file.demux(video=0) for frame in decoder.decode(packet)]
        colours, alpha = ([frame.to_ndarray(format=form) for frame in frames] for form in ("rgb24", "rgba"))
    alpha = np.array(alpha)[..., 3:] / 255
    return np.round(np.array(colours) * alpha + background * (1 - alpha))


@pytest.mark.parametrize("codec", CODECS)
@pytest.mark.parametrize("ending", ["webm", "mkv"])
def test_every_path_composites_also_after_a_seek(tmp_path, codec, ending):
    path = write_alpha(tmp_path / f"a.{ending}", cut_outs(200), codec)
    expected, (item,) = by_libvpx(path, codec), footage(tmp_path).values()
    assert expected[:, 0].min() > 250
    for content in (path, path.read_bytes()):
        windows = read_windows(content, [Window(start, lambda frame, _: frame) for start in (0, 11.5, 21)], 4, 8)
        for window, first in zip(windows, (0, 92, 168), strict=True):
            assert np.array_equal(window.frames, expected[first : first + 4])
            assert window.reason == "transparent parts: composited on white; it has an alpha track"
    assert np.array_equal(glimpses(item.place, (0, 20)), expected[[0, 160]])
    whole, small = (Recording.of_item(item, Wanted(4, (side, side), 8, "crop")) for side in (64, 32))
    assert np.array_equal([frame for _, frame, _ in whole.pictures([3, 101, 199])], expected[[3, 101, 199]])
    ((_, frame, _),) = small.pictures([101])
    assert abs(frame - expected[101].reshape(32, 2, 32, 2, 3).mean(axis=(1, 3))).mean() < 3


@pytest.mark.parametrize("codec", CODECS)
def test_the_key_transparency_holds(tmp_path, codec):
    path = write_alpha(tmp_path / "a.webm", cut_outs(16), codec)
    assert np.array_equal(read_all(tmp_path, transparency="black")["a.webm"][1], by_libvpx(path, codec, 0))
    row, frames = read_all(tmp_path, transparency="stored")["a.webm"]
    assert abs(frames[0, 0, 0] - np.array([20, 160, 20])).max() < 6
    assert "composited" not in row["reason"]


def test_alpha_that_is_stated_and_not_there_is_said(tmp_path):
    write_alpha(tmp_path / "a.webm", cut_outs(16), form="yuv420p", alpha_mode="1")
    write_alpha(tmp_path / "b.webm", cut_outs(16), form="yuv420p")
    (stated, _), (plain, _) = read_all(tmp_path).values()
    assert (stated["status"], stated["pixels"], plain["reason"]) == ("ok", plain["pixels"], "")
    assert stated["reason"].startswith("alpha was lost")


def test_damaged_alpha_is_damage_up_to_its_next_key_frame(tmp_path):
    path = write_alpha(tmp_path / "a.webm", cut_outs(16), key_frames=8)
    with av.open(str(path)) as file:
        alpha = bytes(next(file.demux(video=0)).get_sidedata("matroska_block_additional"))[8:]
    path.write_bytes(path.read_bytes().replace(alpha, b"\xff" * len(alpha), 1))
    row, frames = read_all(tmp_path)["a.webm"]
    assert "8 of 16 frames are damaged; alpha was lost" in row["reason"]
    assert frames[8:, 0].min() > 250
