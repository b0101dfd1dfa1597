"""Alpha of VP8 and VP9. WebM stores it as a second video beside each packet, which FFmpeg's own decoders ignore.

The colours stay those of FFmpeg's decoder, which also reports damage.
"""

from __future__ import annotations

from typing import Any

import av
import cv2
import numpy as np

from ..._base.machine.faults import raise_if_machine_fault
from .container import limit_decoder

ALPHA_ID = (1).to_bytes(8)
"""How the data beside a packet begins if it is alpha: Matroska's BlockAddID."""


class AlphaDecoder:
    """Decodes the alpha of the packets of a stream, which must come in their order from a key frame on.

    Attributes:
        broken: whether a packet since the last key frame could not be decoded.
    """

    def __init__(self, stream: av.VideoStream) -> None:
        self._decoder: Any = av.CodecContext.create(stream.codec_context.codec.name, "r")
        limit_decoder(self._decoder)
        self.broken = False

    def decode(self, packet: av.Packet) -> av.VideoFrame | None:
        """The frame whose luma is the alpha of a packet's frame; None if it is missing or damaged."""
        kind: Any = "matroska_block_additional"
        data = bytes(packet.get_sidedata(kind)) if packet.has_sidedata(kind) else b""
        if not data.startswith(ALPHA_ID) or data == ALPHA_ID:
            return None
        try:
            frame = next(iter(self._decoder.decode(av.Packet(data[len(ALPHA_ID) :]))), None)
        except (av.FFmpegError, ValueError) as error:
            raise_if_machine_fault(error)
            frame, self.broken = None, True
        self.broken = self.broken and not (frame and frame.key_frame)
        return None if self.broken else frame


def opacity_of(alpha: av.VideoFrame, height: int, width: int) -> np.ndarray:
    """A frame of AlphaDecoder as uint8 [height, width], from 0 for transparent to 255 for opaque."""
    plane, bits = alpha.planes[0], alpha.format.components[0].bits
    levels = np.frombuffer(plane, np.uint8 if bits == 8 else np.uint16).reshape(plane.height, -1)[:, : plane.width]
    levels = levels if bits == 8 else (levels >> (bits - 8)).astype(np.uint8)
    return levels if levels.shape == (height, width) else cv2.resize(levels, (width, height), interpolation=cv2.INTER_AREA)
