"""What the ending of a file says of its content. Standard library only."""

from __future__ import annotations

import os

from ...datasets.items.item import IMAGE_SUFFIXES, VIDEO_SUFFIXES, is_event_file

PLAIN = frozenset(
    ".txt .caption .toml .ini .log .out .err .srt .vtt .py .pyc .sh .js .css .so .dll .exe .whl .jar .ttf .otf .thm .lrv .lrf "
    ".xmp .m4a .m4b .aac .mp3 .wav .flac .weba .mka .opus .ogg".split()
)
"""Endings of captions, logs, programs, previews and sound. They are never opened: an image in them is an icon or a cover."""
DOCUMENTS = frozenset(".pdf .ipynb .html .svg .db .sqlite .docx .pptx .xlsx .xlsm .odt .odp .ods".split())
"""Endings of formats that often have images inside."""
KNOWN = PLAIN | DOCUMENTS | set(".json .jsonl .csv .tsv .yaml .yml .xml .md".split())
"""Endings of files that are no image, video or archive under a wrong name."""
TENSORS = (".pt", ".pth", ".ckpt", ".bin", ".pkl", ".pickle", ".keras", ".safetensors")


def inner_ending(name: str) -> str:
    """The ending of a file, or that before the ending of its compression.

    >>> inner_ending("train.LOG.gz"), inner_ending("a.pdf")
    ('.log', '.pdf')
    """
    stem, ending = os.path.splitext(name.lower())
    return os.path.splitext(stem)[1] if ending in (".gz", ".bz2", ".xz") else ending


def rules_out_arrays(name: str) -> bool:
    """Whether a file's name rules out that it has arrays."""
    ending = inner_ending(name)
    return ending in KNOWN or ending in IMAGE_SUFFIXES or ending in VIDEO_SUFFIXES or is_event_file(name)
