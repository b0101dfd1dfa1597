"""Batches as torchvision and TensorBoard save them, and how an audit lists them."""

import struct

import numpy as np

from trainer_folders import grid
from vidmem._inputs.listing.samples.listing import list_made
from vidmem._inputs.setup.folder_audit import completed_config, with_source_keys
from vidmem._inputs.setup.sides import add_keys, settle


def make_grid(tiles, nrow=8, padding=2, pad_value=0):
    """A sheet, and left, top, width and height of each tile in pixels. Without padding it is that of add_images."""
    columns = min(nrow, len(tiles))
    height, width = tiles[0].shape[:2]
    cells = (divmod(number, columns) for number in range(len(tiles)))
    boxes = [[padding + column * (width + padding), padding + row * (height + padding), width, height] for row, column in cells]
    return grid(tiles, columns, padding, padding, pad_value), boxes


def _field(number, content):
    length = b""
    size = len(content)
    while size > 127:
        length += bytes([size & 127 | 128])
        size >>= 7
    return bytes([number << 3 | 2]) + length + bytes([size]) + content


def event(image, step=1):
    """A record of an event file with an encoded image. Only its length has a checksum."""
    content = bytes([16, step]) + _field(5, _field(1, _field(1, b"samples") + _field(4, _field(4, image))))
    length = struct.pack("<Q", len(content))
    crc = 0xFFFFFFFF
    for byte in length:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    crc ^= 0xFFFFFFFF
    return length + struct.pack("<I", ((crc >> 15 | crc << 17) + 0xA282EAD8) & 0xFFFFFFFF) + content + bytes(4)


def settled_model(root):
    """The model of an audit of root/samples against root/training."""
    settings = with_source_keys("a", {"training": {"path": str(root / "training")}}, {"m": {"path": str(root / "samples")}})
    config = completed_config(settings)
    add_keys(config, settle(config)[0])
    return config["models"]["m"]


def listed_samples(root):
    return [one.item for one in list_made("m", settled_model(root))]


def boxes_of(items, image):
    """The crops of the tiles among some items, in pixels."""
    return [np.rint(np.multiply(item.crop, image.shape[1::-1] * 2)).astype(int).tolist() for item in items if item.crop]
