"""What the name of an array says of its content, by its key, its file or its folders. Standard library only."""

from __future__ import annotations

import re
from enum import Flag, auto
from functools import lru_cache
from typing import NamedTuple

from ..items import side_words


class Says(Flag):
    """What words can say; see side_words.py."""

    NOTHING = 0
    TRAINING = auto()
    TEST = auto()
    REAL = auto()
    NEIGHBOUR = auto()
    RECONSTRUCTION = auto()
    CONDITION = auto()
    INPUT = auto()
    GENERATED = auto()
    OUTPUT = auto()


WORDS = {
    Says.TRAINING: f"{side_words.TRAINING}|trainval|trn",
    Says.TEST: f"{side_words.TEST}|tst",
    Says.REAL: f"{side_words.REAL}|truth|reference",
    Says.NEIGHBOUR: "nearest|closest|neighbou?r|k?nn",
    Says.RECONSTRUCTION: f"{side_words.RECONSTRUCTION}|reconstructed|rec",
    Says.CONDITION: side_words.CONDITION,
    Says.INPUT: side_words.INPUT,
    Says.GENERATED: f"{side_words.GENERATED}|predicted",
    Says.OUTPUT: f"{side_words.OUTPUT}|sampled|synthetic|synth|syn",
}
"""The shared words, with the forms that variables have. The first entry that fits a word counts."""
DATA = "x|y|data|dataset|set|split|batch|image|img|video|frame|arr|array|tensor"
"""Words that any array of images may have."""
OTHER_SPELLINGS = {
    r"^data_batch_(?=\d)": "train_batch_",  # CIFAR-10
    r"^t\d+k": "test",  # MNIST
    r"^VIRTUAL_.*": "reference",  # the reference batches of OpenAI's guided-diffusion
    r"(?i)^([xy]_)?true(?![a-z])": "real",  # elsewhere it is the value of a setting
    r"(?i)ground[-_ ]?truth": "_gt",
    r"(?i)h[eo]ld[-_ ]?out": "_test",
    r"(\.(?i:np[yz]|pth?|pkl|pickle|p|bin|safetensors|zip|tar|t?gz|bz2|xz))+$": "",
}
_SIDE = f"{side_words.TRAINING}|{side_words.TEST}|real|fake|gen"
_JOINED = re.compile(rf"([xy])({_SIDE})|({_SIDE})((?:{DATA})s?)")


class Name(NamedTuple):
    """One part of a path, or one level of a key.

    Attributes:
        says: what its words say.
        data_words: those of DATA.
        other_words: the remaining words, such as the name of a data set or a prompt. Numbers are no words.
    """

    says: Says
    data_words: frozenset[str]
    other_words: frozenset[str]


@lru_cache(maxsize=2**12)
def read_name(text: str) -> Name:
    """Sort the words of one part of a name.

    >>> [read_name(text).says.name for text in ("trainX", "Xtest", "t10k-images-idx3-ubyte.gz", "latest.npy")]
    ['TRAINING', 'TEST', 'TEST', 'NOTHING']
    """
    says = Says.NOTHING
    data_words, other_words = set(), set()
    for word in _words(text):
        if meaning := _meaning(word):
            says |= meaning
        elif re.fullmatch(f"({DATA})s?", word):
            data_words.add(word)
        else:
            other_words.add(word)
    return Name(says, frozenset(data_words), frozenset(other_words))


def _words(text: str) -> list[str]:
    for pattern, usual in OTHER_SPELLINGS.items():
        text = re.sub(pattern, usual, text)
    words = list[str]()
    for word in re.findall(r"[^\W\d_]+", re.sub(r"(?<=[a-z])(?=[A-Z])", " ", text).lower()):
        joined = _JOINED.fullmatch(word)
        words += filter(None, joined.groups()) if joined else [word]
    return words


@lru_cache(maxsize=2**12)
def _meaning(word: str) -> Says:
    return next((says for says, pattern in WORDS.items() if re.fullmatch(f"({pattern})s?", word)), Says.NOTHING)
