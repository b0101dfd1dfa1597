"""The parts of a sample's path, and the words in them that every trainer uses. Standard library only."""

from __future__ import annotations

import posixpath
import re
import time
from dataclasses import dataclass

from ...datasets.items.item import IMAGE_SUFFIXES, VIDEO_SUFFIXES
from ..roles.vocabulary import SAMPLE_WORD

EMA = "EMA"
NO_EMA = "no EMA"
CLOCK = re.compile(r"(?<!\d)(20\d\d)-?(\d\d)-?(\d\d)[-_T ]?(\d\d)[-:.]?(\d\d)[-:.]?(\d\d)(?!\d)")
UNIX_TIME = re.compile(r"(1\d{9})(\d{3})?")
FOOTAGE_SUFFIXES = IMAGE_SUFFIXES | VIDEO_SUFFIXES
ARRAY_SUFFIX = re.compile(r"\.(?:np[yz]|pth?|pkl|pickle|safetensors|bin)(?:\.gz)?(?=#|$)")
_SAYS_SAMPLES = re.compile(r"(samples?|generated|fakes?|images|imgs)(?![a-z])", re.IGNORECASE)
_PART_OF_FILE = re.compile(rf" \((panel \d+ of \d+(?:, {EMA})?|row \d+, column \d+)\)$|{ARRAY_SUFFIX.pattern}(#\d+)$")


@dataclass(frozen=True)
class NameParts:
    """What the path of one sample states, before runs are told apart. All texts are untrusted.

    Attributes:
        folder: the folder of its run, relative to the folder of all samples.
        name: the name that the user gave the run, or ''.
        variant: which weights of the run made it, such as EMA; '' if the trainer samples only one kind.
        time: when it was written, in seconds since 1970.
        zone_shift: the seconds by which the file's date has corrected that time; None if the date says nothing.
        is_input: whether the name says that the model was given this file.
        index: its place among the files that finetrainers saves for one prompt.
        digest: the hash of its content, as wandb states it.
    """

    trainer: str
    folder: str = ""
    name: str = ""
    step: int | None = None
    epoch: int | None = None
    prompt: str = ""
    variant: str = ""
    time: float | None = None
    zone_shift: float | None = None
    is_input: bool = False
    index: int | None = None
    digest: str = ""


def split_tile(file: str) -> tuple[str, str]:
    """The path of a sample's file, and the position of the sample in it.

    >>> split_tile("a.png (panel 1 of 2)"), split_tile("a.npz#3"), split_tile("a (1).png")
    (('a.png', 'panel 1 of 2'), ('a', '#3'), ('a (1).png', ''))
    """
    found = _PART_OF_FILE.search(file)
    return (file[: found.start()], found[1] or found[2]) if found else (file, "")


def without_suffix(path: str) -> str:
    """A path without the suffix of an image or a video. A folder of frames has none, though its name may have a dot."""
    stem, suffix = posixpath.splitext(path)
    return stem if suffix.lower() in FOOTAGE_SUFFIXES else path


def words_of(text: str) -> list[str]:
    """The words and numbers between the separators of a path."""
    return re.findall(r"[^-_ =/,]+", text)


def only_says_samples(name: str) -> bool:
    """Whether a name, such as `validation_images`, has no other words than those of SAMPLE_WORD."""
    return all(map(SAMPLE_WORD.fullmatch, words_of(name)))


def is_named_as_samples(path: str) -> bool:
    """Whether the name of an array file says that it holds samples. Tensors of samples have the same suffixes as weights.

    >>> is_named_as_samples("run/samples_500.pt"), is_named_as_samples("samples/model_500.pt")
    (True, False)
    """
    name, n_suffixes = ARRAY_SUFFIX.subn("", posixpath.basename(path))
    return bool(n_suffixes and _SAYS_SAMPLES.match(name)) and only_says_samples(re.sub(r"step|epoch|iter|ema|\d+", "", name))


def prompt_label(text: str) -> str:
    """A prompt as the report names it.

    >>> prompt_label("02"), prompt_label("a dog")
    ('prompt 2', 'a dog')
    """
    return f"prompt {text.lstrip('0') or 0}" if text.isdecimal() else text


def seconds_of(text: str) -> float | None:
    """A Unix time, or the local date and time in a text, in seconds since 1970; None if it has neither."""
    if found := UNIX_TIME.fullmatch(text):
        return int(found[1]) + int(found[2] or 0) / 1000
    if found := CLOCK.search(text):
        year, month, day, hour, minute, second = map(int, found.groups())
        return time.mktime((year, month, day, hour, minute, second, 0, 0, -1))
    return None


def matched_parts(trainer: str, folder: str, match: re.Match[str]) -> NameParts:
    """The parts that the named groups of a pattern state. A step or an epoch that is no whole number is left out."""
    groups = match.groupdict("")

    def number(group: str) -> int | None:
        return int(groups[group]) if re.fullmatch(r"\d{1,18}", groups.get(group, "")) else None

    return NameParts(
        trainer=trainer,
        folder=folder.rstrip("/"),
        name=groups.get("run", ""),
        step=number("step"),
        epoch=number("epoch"),
        prompt=prompt_label(groups.get("prompt", "")),
        time=seconds_of(groups.get("time", "")),
        is_input=bool(groups.get("input")),
        index=number("index"),
        digest=groups.get("digest", ""),
    )
