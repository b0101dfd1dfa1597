"""Folders as trainers leave them, made of photographs and of small drawn images."""

import io
from functools import cache, lru_cache

import cv2
import numpy as np
import skimage.data
from PIL import Image

from packed_footage import source_of
from vidmem._inputs.datasets.reading import read_clips
from vidmem._inputs.listing.corpus import list_source

PHOTOGRAPHS = ("astronaut", "coffee", "chelsea", "rocket", "immunohistochemistry", "camera", "coins", "grass", "gravel")
POINTER = b"version https://git-lfs.github.com/spec/v1\noid sha256:" + b"0" * 64 + b"\nsize 12345\n"


def photograph(number):
    return _loaded(PHOTOGRAPHS[number % len(PHOTOGRAPHS)])


@cache
def _loaded(name):
    found = np.atleast_3d(getattr(skimage.data, name)())
    return cv2.resize(np.broadcast_to(found, (*found.shape[:2], 3)).copy(), (256, 256), interpolation=cv2.INTER_AREA)


def view(number, height=64, width=64):
    """A part of a photograph. Consecutive numbers show different photographs."""
    return _view(number, height, width).copy()


@lru_cache(256)
def _view(number, height, width):
    top, left = np.random.default_rng(number).integers(0, 96, 2)
    return cv2.resize(photograph(number)[top : top + 160, left : left + 160], (width, height), interpolation=cv2.INTER_AREA)


def pan(number, frames, step=1):
    return np.stack([photograph(number)[60:124, step * place :][:, :64] for place in range(frames)])


def encoded(pixels, form="png", **options):
    content = io.BytesIO()
    Image.fromarray(pixels).save(content, form, **{"compress_level": 1} | options)  # only PNG reads it
    return content.getvalue()


def animated(frames, form, **options):
    return encoded(frames[0], form, save_all=True, append_images=[Image.fromarray(one) for one in frames[1:]], **options)


def fill(root, files):
    """Write texts, bytes and images by their relative paths."""
    for name, content in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        content = content.encode() if isinstance(content, str) else content
        (root / name).write_bytes(content if isinstance(content, bytes) else encoded(content))
    return root


def folder_source(path, **keys):
    return source_of("folder", path, **{"captions": "sidecar", "fps": 8, "fit": "stretch"} | keys)


def listed(path, **keys):
    """Items by their names."""
    return {item.name: item for item in list_source(folder_source(path, **keys))}


def footage(path, **keys):
    return {name: item for name, item in listed(path, **keys).items() if not item.problem}


def read_all(path, frames=16, size=(64, 64), **keys):
    """Row and frames of every item by its name."""
    source = folder_source(path, **keys)
    items = list_source(source)
    found = read_clips({"frames": frames, "size": size, "min_information": 0}, "c", [(source, item) for item in items])
    return {item.name: one for item, one in zip(items, found, strict=True)}


def grid(tiles, columns, gap=0, margin=0, colour=0):
    height, width = tiles[0].shape[:2]
    rows = -(-len(tiles) // columns)
    whole = np.full((rows * (height + gap) - gap + 2 * margin, columns * (width + gap) - gap + 2 * margin, 3), colour, np.uint8)
    for place, tile in enumerate(tiles):
        whole[margin + place // columns * (height + gap) :, margin + place % columns * (width + gap) :][:height, :width] = tile
    return whole
