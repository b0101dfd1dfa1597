"""Examples: a video or image with all that a trainer reads beside it, such as its caption, its mask or another camera."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from .item import Item, Place


@dataclass(frozen=True, slots=True)
class Part:
    """The place of one video or image in its example.

    Attributes:
        example: name of the example, equal for all its parts and unique within one source of the configuration.
        role: what tells the parts of an example apart, such as 'controls' or the name of a camera; '' for its only part.
        label: class or concept of the example; '' if the set has none.
        annotations: kind -> place of what a person would lose with the item, such as 'mask' or 'labels'. Captions are
            in the item itself, and caches can be made again.
        set_aside: why it is no training example, as for a regularization image or a trainer's sample; '' if it is one.
    """

    example: str
    role: str = ""
    label: str = ""
    annotations: Mapping[str, Place] = field(default_factory=dict)
    set_aside: str = ""


def parts_of(listed: Iterable[tuple[dict, Item]]) -> dict[str, Part]:
    """Clip id -> its part, for the items of a corpus, each with its source of the configuration."""
    return {item.clip_id: Part(item.example or item.name, item.role, item.label) for _, item in listed}
