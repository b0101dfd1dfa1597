"""What the name of a file says of its role in an example, by the conventions of trainers and data sets.

`controls/cat.png` and `targets/cat.png` differ only in words that name a role, so they may be parts of one example.
`dog/001.png` and `cat/001.png` differ in other words, so they are not. Standard library only.
"""

from __future__ import annotations

import posixpath
import re
from functools import lru_cache
from typing import NamedTuple

from ..folders.folder import REPEATED
from ..folders.tree import is_archive
from ..roles.vocabulary import NEGATIONS


def _words(text: str) -> frozenset[str]:
    return frozenset(text.split())


MAIN = _words("image img jpegimage pngimage leftimg8bit photo picture video clip frame rgb color data instance")
"""Words for the footage itself. All words are in the singular."""
MASKS = _words(
    "mask masklabel matte alpha trimap seg segmentation segmentationclass segmentationobject annotation ann label "
    "labelid instanceid gtfine gtcoarse panoptic semantic parse parsing"
)
INPUTS = MASKS | _words(
    "control controlnet ctrl cond condition conditioning condlabel hint guide guidance ref reference depth disparity "
    "canny edge hed softedge lineart scribble pose openpose dwpose densepose flow inpaint masked agnostic gt groundtruth "
    "truth albedo roughness"
)
"""Words for footage that only makes sense beside other footage, whatever that is called."""
TEXTS = _words("caption prompt text txt tag instruction description")
CACHES = _words("cache cached latent embed embedding precomputed vae te feature")
SIDECARS = TEXTS | CACHES | _words("json xml meta metadata info audio sound subtitle transcript action keypoint bbox polygon")
"""Words for what is no footage."""
CAMERAS = _words("cam camera view")
VIEWS = CAMERAS | _words("left right front back rear top side wrist overhead ego exo")
"""Words for cameras. Any two of them belong together."""
BARE = frozenset({""})
"""The words of a name without a role: cat.png is the main part beside cat_end.png, and a duplicate beside cat_edited.png."""
NEEDS_COUNTERPART = _words("source input target")
"""If such a folder has one other beside it, that is its counterpart under any name."""
COUNTERPARTS = (
    (_words("source src input before"), _words("target tgt dst output after edited edit result")),
    (MAIN | _words("original orig"), _words("target edited edit stylized styled retouched")),
    (_words("start first"), _words("end last target")),
    (_words("lq lr lowres degraded input"), _words("hq hr highres target")),
    (_words("low noisy blur blurry blurred hazy rain rainy"), _words("high clean sharp clear norain target")),
    (_words("gray grey grayscale greyscale bw"), _words("color colour colorized rgb")),
    (_words("A"), _words("B")),
    (_words("R"), _words("T")),  # reference and target
    (_words("source target input start end first last lq lr normal sketch cloth garment thermal infrared"), MAIN | BARE),
)
"""Words that name a role only beside one of their counterparts. `originals/` beside `images/` holds duplicates."""
ROLES = MAIN.union(INPUTS, SIDECARS, VIEWS, *(words for pair in COUNTERPARTS for words in pair))
QUALIFIERS = re.compile(r"x?\d{1,2}|x|map|maps|dir|folder|ground|bicubic|unknown|observation", re.I)
"""Words that belong to the role beside them, as in `control_1` and `depth_maps`."""
SCALE = re.compile(r"(?<=\d)x[2348]$|^x[2348]$", re.I)
"""How sets for super-resolution mark their small images: `X2/0001x2.png`."""
CAMERA_FOLDER = re.compile(r"observation\.images?\..+|cam(era)?[-_. ](?!roll|upload).+|.+[-_. ]cam|image_0[0-3]", re.I)
OTHER_CLASSES = _words("C up down forward straight stop no_mask no-mask nomask without_mask")
"""Beside a folder of such a name, `A`, `left` and `mask` are classes."""
NO_CLASS = re.compile(
    r"(train(ing)?|val(id(ation)?)?|test(ing)?|eval|dataset|set|all)[-_ ]?\d*"
    r"|(raw|new|more|extra|misc|tmp|part|chunk|shard|batch)[-_ ]?\d*"
    r"|(.*[-_ ])?(backups?|exports?|exported|cop(y|ies)|duplicates?|originals?|reposts?|resized|converted|downloads?)"
    r"|\d{5,}|\d{4}-\d\d(-\d\d)?|\d{3,4}p",
    re.I,
)
"""Folders that say how files are stored, and not what they show."""
WORD = re.compile(r"[^-_. /]+")
JOINED = re.compile(r"(train|val|test)([AB])|(images|labels)(Tr|Ts)")
"""The folders of pix2pix and nnU-Net have no separator between their words."""


class Named(NamedTuple):
    """A name, parted into its role and the rest.

    Attributes:
        rest: what all parts of an example share.
        role: the other words, as the name has them.
        words: those of ROLES among them.
    """

    rest: str
    role: str = ""
    words: frozenset[str] = frozenset()


def role_word(word: str) -> str:
    """The word of ROLES that a word stands for; '' if there is none.

    >>> [role_word(word) for word in ("Masks", "cam2", "A", "a", "image0001", "cat")]
    ['mask', 'cam', 'A', '', '', '']
    """
    plain = word.lower().rstrip("0123456789")
    if len(word) - len(plain) > (0 if plain in MAIN else 2):  # such a number counts examples
        return ""
    return next((form for form in (word, plain, plain.removesuffix("s")) if form in ROLES), "")


def role_words(text: str) -> frozenset[str]:
    """The words of ROLES in a text, such as the name of a column."""
    return frozenset(filter(None, map(role_word, WORD.findall(text))))


@lru_cache(maxsize=2**12)
def of_folder(name: str) -> Named:
    """The role in the name of one folder.

    >>> [of_folder(name)[:2] for name in ("train_masks", "control_1", "trainA", "with_mask")]
    [('train', 'masks'), ('', 'control_1'), ('train', 'A'), ('with_mask', '')]
    """
    if CAMERA_FOLDER.fullmatch(name):
        return Named("", name, role_words(name) & INPUTS | {"cam"})
    if SCALE.fullmatch(name):
        return Named("", name)
    joined = JOINED.fullmatch(name)
    words = [word for word in joined.groups() if word] if joined else WORD.findall(name)
    found = frozenset(filter(None, map(role_word, words)))
    if not found or REPEATED.fullmatch(name) or words[0].lower() in NEGATIONS:
        return Named("_".join(words))
    is_numbered = found <= MAIN  # video_1 and video_2 hold different examples
    role = [word for word in words if role_word(word) or (QUALIFIERS.fullmatch(word) and not is_numbered)]
    return Named("_".join(word for word in words if word not in role), "_".join(role), found)


def of_stem(stem: str) -> Named:
    """The role at the end of a file's name without its ending, or else at its start.

    >>> [of_stem(stem)[:2] for stem in ("cat-condlabel", "7_control_2", "input_07", "target", "cat_2")]
    [('cat', 'condlabel'), ('7', 'control_2'), ('07', 'input'), ('', 'target'), ('cat_2', '')]
    """
    words = list(WORD.finditer(stem))
    if len(words) > 2 and words[-1][0].isdecimal() and (inner := role_word(words[-2][0])):
        counts_examples = len(words[-1][0]) > 2 or inner not in INPUTS | CAMERAS  # street_left_01
        if counts_examples and not (inner in MAIN and role_word(words[0][0])):
            return Named(stem[: words[-2].start()] + words[-1][0], words[-2][0], frozenset({inner}))
    start = len(stem)
    counts = False
    for word in reversed(words):
        found = role_word(word[0])
        if not found and not QUALIFIERS.fullmatch(word[0]):
            break
        # The number of image_01 or input_01 counts examples, and that of cam_1 or 7_control_2 counts roles.
        if found and counts and (found in MAIN or (not word.start() and found not in CAMERAS)):
            break
        if found:
            start = word.start()
        elif word[0].isdecimal() and start < len(stem):
            break
        counts = counts or word[0].isdecimal()
    if start < len(stem):
        return Named(stem[:start].rstrip("-_. "), stem[start:], role_words(stem[start:]))
    if len(words) > 1 and role_word(words[0][0]):
        return Named(stem[words[1].start() :], words[0][0], role_words(words[0][0]))
    return Named(stem)


def are_counterparts(one: frozenset[str], other: frozenset[str]) -> bool:
    """Whether the words of two different roles are those of the parts of one example."""
    if one & other & CAMERAS:
        return True
    # `source_images` is a source, and not the main footage.
    first = one - other - MAIN or one & MAIN
    second = other - one - MAIN or other & MAIN
    if (first & VIEWS and second & VIEWS) or (first | second) & INPUTS:
        return True
    return any((first & left and second & right) or (first & right and second & left) for left, right in COUNTERPARTS)


def class_folders(folder: str) -> list[str]:
    """The parts of a folder's path that may name a class or a concept.

    >>> class_folders("train/img/10_sks dog"), class_folders("backup/shard-01.tar")
    (['sks dog'], [])
    """
    found = []
    for name in folder.split("/"):
        named = of_folder(name)
        is_plain = named.words <= MAIN and (not named.rest or NO_CLASS.fullmatch(named.rest))
        if repeated := REPEATED.fullmatch(name):
            found.append(repeated[2])
        elif not is_plain and not NO_CLASS.fullmatch(name) and not is_archive(name):
            found.append(name)
    return found


def ending_of(name: str) -> str:
    """The ending of a file in small letters, with its dot."""
    return posixpath.splitext(name)[1].lower()


def folders_above(name: str) -> list[str]:
    """The folders of a relative path, the innermost first, without the top.

    >>> folders_above("a/b/c.png")
    ['a/b', 'a']
    """
    parts = name.split("/")
    return ["/".join(parts[:count]) for count in range(len(parts) - 1, 0, -1)]
