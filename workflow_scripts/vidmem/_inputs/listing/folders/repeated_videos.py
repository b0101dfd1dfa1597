"""Find the samples that were saved in several forms: as a video file, and as another one, as frames or in an array.

Names only propose a pair, and the pixels decide. Standard library only, unless videos have several forms.

Special cases:
    * Among samples, `a.mp4` counts in place of `a.gif`, of the frames in `a/`, or of the same video in any array, if 64
      frames differ only by compression.
"""

from __future__ import annotations

import posixpath
import re
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from itertools import chain, combinations

from ...datasets.items.guesses import Guesses
from ...datasets.items.item import VIDEO_SUFFIXES, Item, names_image
from ...datasets.items.places import ARRAY, FRAMES, MEMBER, array_name, files_of, parse_part
from ..trainers.name_parts import ARRAY_SUFFIX, only_says_samples, without_suffix, words_of
from ..trainers.sample_names import read_paths
from .tree import Tree

MAX_TRIES = 4
"""Originals that a video is compared with in full."""
_FORM = re.compile(r"(mp4|gif|webm|frame|png|jpg)s?", re.IGNORECASE)
SOUND = "-audio"
"""ComfyUI saves a video once more with this in its name."""
LESS_WANTED = (".gif", FRAMES, ARRAY)
"""Forms that give way to a video file, which has its frame rate and all its colours."""


def repeated_videos(items: Sequence[Item], tree: Tree) -> dict[str, str]:
    """The name of each second form of a video -> the name of its original."""
    forms = defaultdict[str, list[Item]](list)
    for item in items:
        kind = parse_part(item.place.part)[0]
        if kind in ("", MEMBER, FRAMES, ARRAY) and not item.problem:
            ending = posixpath.splitext(item.name)[1].lower()
            is_video = ending in VIDEO_SUFFIXES or (kind and not names_image(item.place))
            if is_video and not tree.included(array_name(item.name)):
                forms[kind if kind in LESS_WANTED else SOUND * item.name.endswith(SOUND + ending) + ending].append(item)
    order = sorted(forms.keys() - LESS_WANTED, key=lambda form: (form != ".mp4", form))
    order += [form for form in LESS_WANTED if form in forms]
    originals: dict[str, str] = {}
    with Guesses("videos", tree.root) as guesses:
        for pair in combinations(order, 2):
            preferred, others = ([item for item in forms[form] if item.name not in originals] for form in pair)
            originals |= {repeat.name: original.name for original, repeat in _pairs(preferred, others, guesses)}
    return originals


def _pairs(originals: Sequence[Item], others: Sequence[Item], guesses: Guesses) -> list[tuple[Item, Item]]:
    """Equal videos of two forms, one to one. Two sets may share a copy, so most videos of a batch must have an original."""
    from ...datasets.contents import MOMENTS, look_alike, thumbnails

    def are_equal(*pair: Item) -> bool:
        files = [file for item in pair for file in files_of(*item.place)]
        question = str([item.place.part for item in pair])
        return guesses.of(question, files, lambda: look_alike(*(thumbnails(item.place, MOMENTS) for item in pair)))

    stated = read_paths({_path(item) for item in (*originals, *others)})
    steps = {path: (parts.step, parts.epoch) for path, parts in stated.items()}
    pairs = []
    tries = Counter[str]()
    paired = set[str]()
    for original, other in chain(_by_names(originals, others), _by_colours(originals, others, guesses)):
        keeps_step = steps.get(_path(other)) in (None, steps.get(_path(original)))
        if not keeps_step or paired & {original.name, other.name} or tries[other.name] == MAX_TRIES:
            continue
        tries[other.name] += 1
        if are_equal(original, other):
            pairs.append((original, other))
            paired |= {original.name, other.name}
    lengths = Counter(map(_path, others))
    n_repeats = Counter(_path(other) for _, other in pairs)
    return [(one, other) for one, other in pairs if 2 * n_repeats[_path(other)] > min(lengths[_path(other)], len(originals))]


def _path(item: Item) -> str:
    return ARRAY_SUFFIX.sub("", without_suffix(array_name(item.name)))


def _by_names(originals: Sequence[Item], others: Sequence[Item]) -> Iterator[tuple[Item, Item]]:
    """Files and folders of frames that have one name, in folders that differ only as `gifs` and `videos` do."""

    def key(item: Item) -> tuple[str, ...]:
        folder, name = posixpath.split(_path(item))
        return name.removesuffix(SOUND).removesuffix("_frames"), *(
            word for word in words_of(folder) if not (only_says_samples(word) or _FORM.fullmatch(word))
        )

    named = defaultdict[tuple[str, ...], list[Item]](list)
    for item in originals:
        named[key(item)].append(item)
    return ((original, other) for other in others for original in named.get(key(other), ()))


def _by_colours(originals: Sequence[Item], others: Sequence[Item], guesses: Guesses) -> Iterator[tuple[Item, Item]]:
    """The videos of an array have no names, and may be in any order. Their last frames differ more than their first."""
    from scipy.spatial import KDTree

    from ...datasets.contents import MAX_THUMBNAIL_DIFFERENCE, thumbnails

    def colours(item: Item) -> list[int]:
        def guess() -> list[int]:
            return [int(value) for frame in thumbnails(item.place, [1.0]) for value in frame[2::4, 2::4].ravel()]

        return guesses.of(item.place.part, [item.place.file], guess)

    of_arrays = [item for item in others if "arrays" in item.read_as and colours(item)]
    if of_arrays and (readable := [*filter(colours, originals)]):
        index = KDTree([*map(colours, readable)])
        for other in of_arrays:
            near = index.query_ball_point(colours(other), MAX_THUMBNAIL_DIFFERENCE, p=float("inf"), return_sorted=True)
            yield from ((readable[number], other) for number in near)
