"""Transport streams that were joined end to end are whole; what is lost in them is still told."""

import random

import av
import numpy as np
import pytest

from footage import picture, read_video

SIZE = 188


def recording(path, first, start_s, codec, **options):
    """A transport stream of 24 frames, one second long, whose times begin at start_s."""
    with av.open(str(path), "w", format="mpegts", options=options) as file:
        stream = file.add_stream(codec, rate=24, options={"g": "12"})
        stream.height, stream.width, stream.pix_fmt = 48, 64, "yuv420p"
        for number in range(25):
            frame = av.VideoFrame.from_ndarray(picture(first + number), format="rgb24") if number < 24 else None
            for packet in stream.encode(frame):
                shift = round(start_s / packet.time_base)
                packet.pts, packet.dts = packet.pts + shift, packet.dts + shift
                file.mux(packet)
    return path.read_bytes()


@pytest.mark.parametrize("codec", ["libx264", "mpeg2video"])
@pytest.mark.parametrize("overlap_s", [0.0, 0.03, 0.06, 0.1, -0.2])
def test_joined_recordings_are_not_damaged(tmp_path, codec, overlap_s):
    whole = recording(tmp_path / "a.ts", 0, 0.0, codec) + recording(tmp_path / "b.ts", 24, 1 - overlap_s, codec)
    found = read_video(whole, 20, 12.0)
    assert "damaged" not in found.reason
    expected = np.stack([picture(2 * number) for number in range(20)]).astype(int)
    assert np.abs(found.frames - expected).mean() < 8


def test_clips_of_cameras_are_joined_the_same_way(tmp_path):
    parts = [recording(tmp_path / f"{n}.mts", 24 * n, n - 0.05 * n, "libx264", mpegts_m2ts_mode="1") for n in range(3)]
    assert "damaged" not in read_video(b"".join(parts), 30, 12.0).reason


def test_a_loss_beside_a_joint_is_still_told(tmp_path):
    """Seeded: packets are lost at any place of the second recording but its first frame."""
    first, second = (recording(tmp_path / f"{n}.ts", 24 * n, n, "libx264") for n in range(2))
    draw, told = random.Random(0), 0
    for _ in range(8):
        place = draw.randrange(8, len(second) // SIZE // 2) * SIZE
        lost = second[:place] + second[place + SIZE * draw.randrange(1, 5) :]
        alone, joined = (read_video(content, 48, 24.0).reason for content in (lost, first + lost))
        assert ("damaged" in joined) == ("damaged" in alone)
        told += "damaged" in joined
    assert told
