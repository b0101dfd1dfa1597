"""How a decoded frame is to be shown: its rotation, mirroring and pixel aspect ratio, and traits such as HDR.

Special cases:
    * The display matrix or the EXIF orientation is applied, rounded to quarter turns. Borders that an MP4, MOV or Matroska
      file hides are removed.
    * `fit: crop` crops by the displayed shape, and stores square pixels. Pixel aspect ratios beyond 1:8, and changes in
      mid-stream, are ignored.
    * BT.601 and BT.709, in full or limited range and with 8 or 10 bits, become 8-bit RGB. FFmpeg assumes BT.601 if the file
      says nothing.
    * An interlaced video keeps both fields, and a stereo video both views that share a frame. HDR is not tone-mapped. The
      clip's reason notes each of these.
    * MV-HEVC is read by its first layer, and Dolby Vision by its compatible base layer. Profile 5 has none, so its colours
      are wrong, as the reason notes.
"""

from __future__ import annotations

import sys
from fractions import Fraction

import av
import numpy as np
from av.sidedata.sidedata import SideDataContainer, Type

HDR = {16: "PQ", 18: "HLG"}
"""Transfer functions of high dynamic range, by their numbers in ITU-T H.273, table 3."""
VIEWS = {1: "side by side", 2: "one above the other", 4: "as a checkerboard", 5: "side by side", 6: "in rows", 7: "in columns"}
"""How two views share a frame, by FFmpeg's numbers (libavutil/stereo3d.h). A film in other forms decodes as one view."""
STRETCHED = (Fraction(1, 8), Fraction(8))  # a pixel of another shape is an error of the file
Matrix = tuple[int, int, int, int]
QUARTERS: tuple[Matrix, ...] = ((1, 0, 0, 1), (0, -1, 1, 0), (-1, 0, 0, -1), (0, 1, -1, 0))
"""Matrices of no, one, two and three quarter turns, counter-clockwise."""


def display_matrix(frame: av.VideoFrame) -> Matrix:
    """Part (a, b, c, d) of a frame's display matrix, each 1, 0 or -1.

    A pixel (x, y) is shown at (a x + c y, b x + d y).

    A matrix that turns by another angle than a multiple of 90 degrees is rounded to the next one. Source: ISO/IEC 14496-12,
    8.3.2 (track header); numbers of the first two columns are fixed-point 16.16.
    """
    try:
        stated = _side_data(frame, Type.DISPLAYMATRIX)
    except ValueError:  # PyAV knows not all kinds of side data, such as the EXIF of a camera, and then tells the angle only
        return QUARTERS[round(frame.rotation / 90) % 4]
    if stated is None:
        return 1, 0, 0, 1
    numbers = np.frombuffer(stated, np.int32)
    a, b, c, d = (float(numbers[place]) for place in (0, 1, 3, 4))
    straight = abs(a) + abs(d) >= abs(b) + abs(c)
    signs = [int(np.sign(number)) or 1 for number in (a, b, c, d)]
    return (signs[0], 0, 0, signs[3]) if straight else (0, signs[1], signs[2], 0)


def upright(pixels: np.ndarray, frame: av.VideoFrame) -> np.ndarray:
    """Turn and mirror pixels [H, W, 3] as the display matrix of their frame says."""
    a, b, c, d = display_matrix(frame)
    if (a, d) == (1, 1):
        return pixels
    if not a:
        pixels = pixels.transpose(1, 0, 2)
    return np.ascontiguousarray(pixels[:: b or d, :: a or c])


def pixel_aspect(stream: av.VideoStream | None, frame: av.VideoFrame) -> float:
    """Width / height of a pixel of the upright frame. A file with an impossible aspect has square pixels."""
    stated = (stream and stream.sample_aspect_ratio) or Fraction(1)
    if not STRETCHED[0] <= stated <= STRETCHED[1]:
        return 1.0
    return float(stated if display_matrix(frame)[0] else 1 / stated)


def traits_of(frame: av.VideoFrame) -> list[str]:
    """Traits of a frame that are taken as stored, in words for the reason of its clip."""
    told = ["interlaced: both fields of a frame are kept"] if frame.interlaced_frame else []
    if int(frame.color_trc) in HDR:
        told.append(f"high dynamic range ({HDR[int(frame.color_trc)]}): its values are kept")
    try:
        stereo = _side_data(frame, Type.STEREO3D)
    except ValueError:  # as in display_matrix
        stereo = None
    views = VIEWS.get(int.from_bytes(stereo[:4], sys.byteorder)) if stereo else None
    told += [f"two views in each frame, {views}: both are kept"] if views else []
    return told


def has_alpha(frame: av.VideoFrame) -> bool:
    return any(component.is_alpha for component in frame.format.components) or frame.format.has_palette


def _side_data(frame: av.VideoFrame, kind: Type) -> bytes | None:
    """What a frame says of itself beside its picture; None if it says nothing of this kind.

    Raises:
        ValueError: there is a kind that PyAV does not know, such as the EXIF of a camera.
    """
    # frame.side_data would tie the frame into a cycle of references, and its pixels would wait for the garbage collector.
    stated = SideDataContainer(frame)  # type: ignore[call-arg]
    data = stated.get(kind)
    return None if data is None else bytes(data)
