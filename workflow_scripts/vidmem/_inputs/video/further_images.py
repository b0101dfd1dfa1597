"""Say that a file which is read as one still has further images. Previews, gain maps and depth maps are none.

Special cases:
    * Only the first image is compared of a HEIC with several images, and of a stereo JPEG. The same holds for a TIFF stack in
      a Parquet cell, in a source of the kind `webdataset`, or with another ending.
    * The inventory names such a file, and it turns the answer *no evidence* into *inconclusive*.
"""

from __future__ import annotations

from PIL import Image

from ..._base.machine.faults import suppress_file_faults
from ..._base.reasons import Code, Reason

FURTHER_IMAGES = Reason(Code.FURTHER_IMAGES, "only the first of its images is compared: save each as a file")
"""Part of the reason of such a clip. It forbids the answer "no evidence"."""
MP_ENTRIES = 0xB002
"""The field of a multi-picture JPEG that lists its images."""


def has_further_images(image: Image.Image) -> bool:
    """Whether the other frames of an opened file are images of their own. It may be left at any of them."""
    return image.format == "HEIF" or (image.format == "MPO" and _has_further_views(image))


def _has_further_views(image: Image.Image) -> bool:
    """Stereo cameras state the type of their views. Phones state none for their maps, which are smaller or grey."""
    area = image.width * image.height
    mode = image.mode
    kinds = [entry["Attribute"]["MPType"] for entry in vars(image)["mpinfo"][MP_ENTRIES]]
    found = False
    for number, kind in enumerate(kinds[1:], 1):
        with suppress_file_faults(OSError, ValueError, SyntaxError):  # editors drop the images and keep their list
            image.seek(number)
            is_alike = image.width * image.height >= area and image.mode == mode
            found |= kind.startswith("Multi-Frame") or (is_alike and kind.startswith(("Undefined", "Baseline")))
    return found
