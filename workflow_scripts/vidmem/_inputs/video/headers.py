"""What PNG and WebP files say before their pixels: whether they are animated, and their prompt. Standard library only.

Pillow would read all of a WebP for this, and a folder may have a million.
"""

from __future__ import annotations

import json
import re
import struct
import zlib
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

from ..._base.lists.caption_text import LONGEST
from ..._base.machine.faults import raise_if_machine_fault, suppress_file_faults
from .files import File, open_content

PNG = b"\x89PNG\r\n\x1a\n"
ANIMATED = (".png", ".apng", ".webp", ".avif")
"""Endings of images that may be animated. A GIF is a video by its name."""
TEXTS = ("text", "text_g", "t5xxl", "prompt", "positive_prompt", "positive", "conditioning", "string", "value", "guider",
         "text_embeds", "conditioning_1", "conditioning_to", "clip_l")  # fmt: skip
"""Inputs of ComfyUI's nodes that lead from a sampler to its prompt."""
STATED = ("positive_prompt", "prompt", "Prompt")
"""Keys of the prompt in the JSON of InvokeAI, SwarmUI and Fooocus."""


def _chunks(file: File, wanted: tuple[bytes, ...]) -> Iterator[tuple[bytes, bytes]]:
    """Type and content of some chunks: in a PNG up to its pixels, in a WebP anywhere."""
    with suppress_file_faults(OSError, struct.error), open_content(file) as content:
        png = (start := content.read(12)).startswith(PNG)
        if not png and start[8:] != b"WEBP":
            return
        content.seek(8 if png else 12)
        while True:
            size, kind = struct.unpack(">I4s", content.read(8)) if png else struct.unpack("<4sI", content.read(8))[::-1]
            if kind == b"IDAT":
                return
            following = content.tell() + size + (4 if png else size % 2)
            if kind in wanted and size <= 16 * LONGEST:
                yield kind, content.read(size)
            content.seek(following)


def is_animated(file: File) -> bool:
    """Whether a file is an APNG, a WebP or an AVIF of several frames; False if it cannot be read."""
    try:
        with open_content(file) as content:
            start = content.read(32)
    except (OSError, ValueError) as error:
        raise_if_machine_fault(error)
        return False
    if start.startswith(PNG):
        return any(int.from_bytes(data[:4]) > 1 for _, data in _chunks(file, (b"acTL",)))
    return start[4:12] == b"ftypavis" or (start[8:16] == b"WEBPVP8X" and bool(int.from_bytes(start[20:21]) & 2))


def embedded_prompt(file: File) -> str:
    """The prompt that ComfyUI, AUTOMATIC1111's web UI and the like store in an image; '' if there is none."""
    keys = ("parameters", "prompt", "invokeai_metadata")
    texts = {key: text for key, text in _texts(file) if key in keys}  # each may unpack to 16 MiB
    for key in keys:
        with suppress(RecursionError):
            if found := _prompt_in(texts.get(key, ""), key):
                return found.strip()
    return ""


def _texts(file: File) -> Iterator[tuple[str, str]]:
    """Key and value of each text of a PNG, and of ComfyUI's texts in the EXIF of a WebP."""
    for kind, data in _chunks(file, (b"tEXt", b"iTXt", b"zTXt", b"comf", b"EXIF")):
        if kind == b"EXIF":
            yield from (("prompt", _decoded(text)) for text in re.findall(rb"[Pp]rompt:(\{[^\0]*)", data))
            continue
        key, _, value = data.partition(b"\0")
        packed = kind == b"zTXt" or (kind == b"iTXt" and value[:1] == b"\1")
        value = value[2:].split(b"\0", 2)[-1] if kind == b"iTXt" else value[packed:]
        with suppress(zlib.error):
            yield _decoded(key).lower(), _decoded(zlib.decompressobj().decompress(value, 16 * LONGEST) if packed else value)


def _decoded(text: bytes) -> str:
    try:
        return text.decode()
    except UnicodeDecodeError:
        return text.decode("latin-1")


def _prompt_in(text: str, key: str) -> str:
    try:
        stated = json.loads(text)
    except ValueError:
        stated = None
    if not isinstance(stated, dict):
        return re.split(r"(?:^|\n)(?:Negative prompt:|Steps: \d)", text)[0] if key == "parameters" else text
    values = (part.get(name) for part in (stated, stated.get("sui_image_params")) if isinstance(part, dict) for name in STATED)
    if found := next((value for value in values if isinstance(value, str)), ""):
        return found
    nodes = {name: node["inputs"] for name, node in stated.items() if isinstance(node, dict) and "inputs" in node}
    nodes = {name: inputs for name, inputs in nodes.items() if isinstance(inputs, dict)}
    samplers = (inputs for inputs in nodes.values() if inputs.keys() & {"positive", "guider", "text_embeds"})
    return next(filter(None, (_followed(inputs, nodes, set()) for inputs in samplers)), "")


def _followed(inputs: dict[str, Any], nodes: dict[str, dict], seen: set[str]) -> str:
    """The text behind the inputs of a node of ComfyUI. An input is a value, or a link [node, output]."""
    for value in (inputs[name] for name in TEXTS if name in inputs):
        if isinstance(value, list) and value and (name := str(value[0])) in nodes and name not in seen:
            seen.add(name)
            value = _followed(nodes[name], nodes, seen)
        if isinstance(value, str) and value.strip():
            return value
    return ""
