"""The words by which the name of a folder, a file or a key says what it holds. Standard library only."""

from __future__ import annotations

import re
from enum import Flag, auto
from functools import lru_cache
from typing import NamedTuple

from ...datasets.items.item import IMAGE_SUFFIXES, VIDEO_SUFFIXES


class Says(Flag):
    """What words can say."""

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
    Says.TRAINING: "training|train|trainval|trn",
    Says.TEST: "testing|test|validation|valid|val|dev|eval|tst",
    Says.REAL: "real|gt|truth|reference",
    Says.NEIGHBOUR: "nearest|closest|neighbor|neighbour|nn|knn",
    Says.RECONSTRUCTION: "recon|reconstruction|reconstructed|rec",
    Says.CONDITION: "cond|condition|conditioning|control",
    Says.INPUT: "input|ref|target|source|src|orig|origin|original",
    Says.GENERATED: "fake|generated|generation|gen|pred|prediction|predicted",
    Says.OUTPUT: "sample|output|result|sampled|synthetic|synth|syn|edited",
}
"""The words for the sides of an audit, without a final s. Real data has those of OUTPUT, too, as in `real_samples`."""
SPLIT = Says.TRAINING | Says.TEST
SAMPLES = Says.GENERATED | Says.OUTPUT
INPUTS = Says.REAL | Says.NEIGHBOUR | Says.RECONSTRUCTION | Says.CONDITION | Says.INPUT
"""What scripts save beside their samples. It shows real images, so it would count as a copy."""
SAMPLE_WORD = re.compile(
    r"(sample|image|img|video|preview|output|result|file|log|generation|grid|pred|prediction|fake)s?"
    r"|val|valid|validation|eval|test|train|training|generated|gen|media|vis|res|at",
    re.IGNORECASE,
)
"""Words that name neither a run nor a prompt. The stored labels of runs depend on them."""
ARTICLES = frozenset("a an the".split())
PREPOSITIONS = frozenset("in on of with at through under over and is are".split())
"""Words that show a sentence."""
NEGATIONS = frozenset("no non not with without".split())
"""`with_mask` and `no_ref` are classes or settings."""
LATENTS = frozenset("latent z moment posterior feature feat cache cached precomputed".split())
MASKS = frozenset("mask label seg segmentation annotation".split())
OTHER_DATA = (LATENTS | MASKS).union(
    "embed embedding emb hidden pooled token id logit activation act pool attention attn noise eps".split(),
    "mu sigma cov mean std stat statistic loss losse score distance index indice timestep".split(),
    "flow depth pose keypoint action audio mel".split(),
)
"""Words, without a final s, for what trainers and evaluation scripts store beside images."""
WEIGHTS = frozenset(
    "model weight checkpoint ckpt snapshot network net unet vae transformer encoder lora adapter ema best last latest final "
    "optimizer optim opt scheduler scaler sampler state rng arg tokenizer param variable step epoch".split()
)
IMAGES = frozenset("image img video frame sample pixel generated generation gen fake batch".split())
NAMED_MASK = re.compile(r"(.+?)[-_. ](?:masklabel|mask|matte|alpha)(?:[-_. ]?\d+)?|mask[-_. ](.+)", re.I | re.S)
MASK_FOLDER = re.compile(
    r"(^|/)(?!(no|with|without)[-_ ])(([^/]*[-_ ])?(masks?|mattes?)([-_ ][^/]*)?|annotations|segmentations?)/", re.I
)
MASK_COLUMN = re.compile(r"(^|[^a-z])(masks?|mattes?|annotations?|segmentations?|labels?)([^a-z]|$)", re.I)
DATA = "x|y|data|dataset|set|split|batch|image|img|video|frame|arr|array|tensor|clip|vid|step|epoch|iter"
"""Words that any set of images may have."""
OTHER_SPELLINGS = {
    r"^data_batch_(?=\d)": "train_batch_",  # CIFAR-10
    r"^t\d+k": "test",  # MNIST
    r"^VIRTUAL_.*": "reference",  # the reference batches of OpenAI's guided-diffusion
    r"(?i)^([xy]_)?trues?(?![a-z])": "real",  # elsewhere it is the value of a setting
    r"(?<=\d_)driving": "input",  # of face animation; elsewhere it is a prompt
    r"(?i)ground[-_ ]?truth": "_gt",
    r"(?i)h[eo]ld[-_ ]?out": "_test",
    r"(?i)diffusion_row|(first|init|start)[-_ ]?(frame|image)": "input",  # the first has noised training images
    r"(?i)control[-_ ](lora|net)|cond(?=[-_ ]sample)": "conditional",  # kinds of models
    r"(\.(?i:parquet|np[yz]|pth?|pkl|pickle|p|bin|safetensors|zip|tar|t?gz|bz2|xz))+$": "",
}
_SIDE = f"{WORDS[Says.TRAINING]}|{WORDS[Says.TEST]}|real|fake|gen"
_JOINED = re.compile(rf"([xy])({_SIDE})|({_SIDE})((?:{DATA})s?)")
_MEANINGS = {word + plural: says for says, words in WORDS.items() for word in words.split("|") for plural in ("", "s")}
_DATA_WORDS = {word + plural for word in DATA.split("|") for plural in ("", "s")}
_SPELLINGS = {re.compile(pattern): usual for pattern, usual in OTHER_SPELLINGS.items()}
_MAY_SAY = re.compile("|".join([*WORDS.values(), r"data_batch|t\d+k|virtual|true|h[eo]ld|diffusion|driving|first|init|start"]))
FOOTAGE = tuple(IMAGE_SUFFIXES | VIDEO_SUFFIXES)


class Name(NamedTuple):
    """One part of a path, or one level of a key.

    Attributes:
        says: what its words say.
        data_words: those of DATA.
        other_words: the remaining words, such as the name of a data set or a prompt. Numbers are no words.
        is_single: whether it names one image or video.
    """

    says: Says
    data_words: frozenset[str]
    other_words: frozenset[str]
    is_single: bool


@lru_cache(maxsize=2**12)
def read_name(text: str) -> Name:
    """Sort the words of one part of a name.

    >>> [read_name(text).says.name for text in ("trainX", "Xtest", "t10k-images-idx3-ubyte.gz", "latest.npy")]
    ['TRAINING', 'TEST', 'TEST', 'NOTHING']
    """
    says = Says.NOTHING
    data_words, other_words = set(), set()
    for word in words_in(text):
        if meaning := _MEANINGS.get(word):
            says |= meaning
        elif word in _DATA_WORDS:
            data_words.add(word)
        else:
            other_words.add(word)
    return Name(says, frozenset(data_words), frozenset(other_words), text.lower().endswith(FOOTAGE))


def may_say(text: str) -> bool:
    """Whether read_name may find a meaning. Most names of a large folder have none, which is much faster to rule out."""
    return bool(_MAY_SAY.search(text.lower()))


def usual_spelling(text: str) -> str:
    """One part of a name in small letters, without its ending, and with the words of this module for their OTHER_SPELLINGS."""
    if text.lower().endswith(FOOTAGE):
        text = text.rpartition(".")[0]
    for pattern, usual in _SPELLINGS.items():
        text = pattern.sub(usual, text)
    return re.sub(r"(?<=[a-z])(?=[A-Z])", " ", text).lower()


def words_in(text: str) -> list[str]:
    """The words of one part of a name."""
    words = list[str]()
    for word in re.findall(r"[^\W\d_]+", usual_spelling(text)):
        joined = _JOINED.fullmatch(word)
        words += filter(None, joined.groups()) if joined else [word]
    return words


def hub_split(path: str) -> Says:
    """The split with which the name of a table, or else of its innermost folder, begins, as on the Hub.

    >>> [hub_split(path).name for path in ("data/train-0.parquet", "en/validation/0.parquet", "valleys.parquet")]
    ['TRAINING', 'TEST', 'NOTHING']
    """
    first_words = re.findall(r"(?:^|/)(?:partial-)?([a-z]+)", path)
    return next((says for word in reversed(first_words) for says in SPLIT if word in WORDS[says].split("|")), Says.NOTHING)
