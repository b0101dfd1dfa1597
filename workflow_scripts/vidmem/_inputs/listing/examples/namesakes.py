"""Which files of a set belong together by their names: sidecars, parallel folders, suffixes, and samples of WebDataset."""

from __future__ import annotations

import posixpath
import re
import unicodedata
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator
from functools import cache, reduce
from itertools import combinations

from ...datasets.items.item import IMAGE_SUFFIXES, VIDEO_SUFFIXES
from ..folders.endings import TENSORS
from ..folders.tree import ARRAYS, is_archive
from .part_names import (
    BARE,
    CACHES,
    INPUTS,
    MAIN,
    NEEDS_COUNTERPART,
    NO_CLASS,
    OTHER_CLASSES,
    SCALE,
    WORD,
    Named,
    are_counterparts,
    ending_of,
    folders_above,
    of_folder,
    of_stem,
)
from .set_files import SetFiles, is_footage

CACHE_ENDINGS = (*ARRAYS, *TENSORS, ".cache")
"""Trainers add a size, a model or a hash to the names of such files: cat_0512x0512_sdxl.npz."""
PROJECT_ENDINGS = (".py", ".sh", ".bat", ".toml", ".md", ".ipynb", ".log")
"""train.py does not describe images/train.jpg."""
MIN_MATCHED_SHARE = 0.5
"""Share of the files of a folder or role that must have a namesake. Below it, equal names are a coincidence."""
MAX_PARTS = 128
"""Most files that a name may join. The largest camera rigs have about a hundred."""
Key = tuple[str, str]
"""A folder and a name in it."""


class Namesakes:
    """Finds the footage that a file belongs to.

    Args:
        footage: the images and videos, including those that are not compared.
        controls: folders that hold control inputs, whatever they are called.
    """

    def __init__(self, files: SetFiles, footage: Collection[str], controls: Collection[str]) -> None:
        self._files = files
        self._controls = controls
        self._with_footage = {posixpath.dirname(name) for name in footage}
        folders = {above for folder in self._with_footage for above in folders_above(f"{folder}/")}
        self._of_classes = {posixpath.dirname(one) for one in folders if posixpath.basename(one) in OTHER_CLASSES}
        self._nameless = set(_nameless_counterparts(folders))
        self.folder = cache(self._folder)
        self.role = cache(self._role)
        self._by_folder_name = cache(self._index_folders)
        self._stems = {name: _stem(name) for name in footage}
        self._stems |= {name: _composed(posixpath.basename(name)) for name in files.videos_of_frames}
        self._beside = defaultdict[Key, list[str]](list)
        self._parallel = defaultdict[Key, list[str]](list)
        self._by_rest = defaultdict[Key, list[str]](list)
        self._anywhere = defaultdict[str, list[str]](list)
        for name, stem in self._stems.items():
            folder, file = posixpath.split(name)
            for key in {stem, _composed(file)}:
                self._beside[folder, key].append(name)
                self._parallel[self.folder(folder).rest, key].append(name)
                self._anywhere[key].append(name)
            self._by_rest[self.folder(folder).rest, SCALE.sub("", of_stem(stem).rest)].append(name)
            if of_stem(stem).role:  # img_01.png goes with mask_01.png, and with img_01_end.png
                self._by_rest[self.folder(folder).rest, stem].append(name)
        self._samples = self._webdataset_samples()

    def _folder(self, path: str) -> Named:
        """The roles in the path of a folder."""
        if not path:
            return Named("")
        parent, name = posixpath.split(path)
        if parent == path:
            return Named(path)
        own = Named(name) if parent in self._of_classes else of_folder(_composed(name))
        if path in self._nameless:
            own = Named("", name, frozenset({"image"}))
        if path in self._controls:
            own = Named("", name, own.words | {"control"})
        above = self.folder(parent)
        return Named(_joined(above.rest, own.rest), _joined(above.role, own.role), above.words | own.words)

    def _role(self, name: str) -> Named:
        """The roles in the folders and in the name of a file."""
        folder = self.folder(posixpath.dirname(name))
        stem = of_stem(self._stems.get(name) or _stem(name))
        return Named(_joined(folder.rest, stem.rest), _joined(folder.role, stem.role), folder.words | stem.words)

    def role_among(self, name: str, parts: Iterable[str]) -> tuple[str, ...]:
        """The words of a file's role, without those that the names of all parts of its example have."""
        shared = reduce(Counter.__and__, (Counter(WORD.findall(part)) for part in parts))
        role = Counter(WORD.findall(self.role(name).role))
        rest = Counter(WORD.findall(name)) - role
        return tuple(role - (shared - rest))

    def is_cache(self, name: str) -> bool:
        """Whether a trainer can make a file again."""
        words = self.role(name).words
        return bool(words & CACHES) or (ending_of(name) in CACHE_ENDINGS and words <= MAIN)

    def sample_role(self, name: str) -> str:
        """The key of a member in its sample of WebDataset, such as 'depth.png'; '' for any other file."""
        return posixpath.basename(name).partition(".")[2] if name in self._samples.get(_sample_key(name), ()) else ""

    def pairs(self) -> Iterator[tuple[str, str]]:
        """Pairs of footage that are parts of one example."""
        for first, *others in self._samples.values():
            yield from ((first, other) for other in others)
        yield from self._counterparts()
        for names in self._beside.values():  # a video's cover need not show one of its frames
            videos = [name for name in names if ending_of(name) in VIDEO_SUFFIXES]
            yield from ((video, name) for video in videos[:1] for name in names if ending_of(name) in IMAGE_SUFFIXES)
        for name in filter(self._is_data, self._stems):
            yield from ((owner, name) for owner in self.near(name) or self.around(name))
        inputs = [name for name in self._stems if self.role(name).words & INPUTS]
        near = {name: self.near(name) for name in inputs}
        in_own_folders = [name for name in inputs if not near[name] and self._is_in_input_folder(name)]
        far = self.far(in_own_folders, [name for name in inputs if near[name]])
        for name, owners in (near | far).items():
            if name in far and len({self.role(owner).rest for owner in owners}) > 1:
                owners = list(filter(self._has_caption, owners))  # else `control` is one of several classes
            yield from ((owner, name) for owner in owners)

    def near(self, name: str) -> list[str]:
        """The footage of a file's name in its folder, in a parallel folder, or in its sample of WebDataset."""
        folder = posixpath.dirname(name)
        rest = self.folder(folder).rest
        for stem in self._stems_meant(name):
            places = (self._beside.get((folder, stem)), self._parallel.get((rest, stem)), self._by_rest.get((rest, stem)))
            for found in places:
                if owners := self._may_own(name, found or ()):
                    return owners
        if name not in self._stems and (sample := self._samples.get(_sample_key(name))):
            return sample
        if is_footage(name) and self.role(name).words & INPUTS:
            return self.around(name)
        return []

    def around(self, name: str) -> list[str]:
        """The footage after which a file's folder is named: masks/walk/ for walk.mp4, or 7/ for 7/source.png."""
        folder = posixpath.dirname(name)
        parent, last = posixpath.split(folder)
        rest = self.folder(folder).rest
        named = self._parallel.get((self.folder(parent).rest, _composed(last)), [])
        if not self.folder(folder).role:
            named = [other for other in named if other == folder]
        inside = self._by_rest.get((rest, ""), []) if rest and (name not in self._stems or self._is_data(name)) else []
        return self._may_own(name, named or inside)

    def far(self, names: Iterable[str], placed: Iterable[str]) -> dict[str, list[str]]:
        """The footage of the same name in any other folder, for folders in which most files of an ending have some.

        Args:
            placed: files whose footage is near. The others of their folders have lost theirs.
        """
        settled = {(posixpath.dirname(name), ending_of(name)) for name in placed}
        kinds = defaultdict[Key, list[str]](list)
        for name in names:
            folder = posixpath.dirname(name)
            is_apart = name in self._stems or folder not in self._with_footage
            is_visible = not self._files.is_hidden(name) or self.folder(folder).words & CACHES
            if is_apart and is_visible and ending_of(name) not in PROJECT_ENDINGS:
                kinds[folder, ending_of(name)].append(name)
        found: dict[str, list[str]] = {}
        for kind in sorted(kinds.keys() - settled):
            matched = {name: owners for name in kinds[kind] if (owners := self._closest(name))}
            reached = {owner for owners in matched.values() for owner in owners}
            if len(matched) >= MIN_MATCHED_SHARE * len(kinds[kind]) or len(reached) >= MIN_MATCHED_SHARE * len(self._stems):
                found |= matched
        return found

    def _closest(self, name: str) -> list[str]:
        folders = set(name.split("/")[:-1])
        for stem in self._stems_meant(name):
            if found := self._may_own(name, self._few_namesakes(stem, folders)):
                shared = {other: len(folders.intersection(other.split("/")[:-1])) for other in found}
                most = max(shared.values())
                return [other for other in found if shared[other] == most]
        return []

    def _few_namesakes(self, stem: str, folders: Iterable[str]) -> list[str]:
        """The footage of a name. If that name is common, the rarest folder tells which is meant, as in notes/s7/1.json."""
        found = self._anywhere.get(stem, [])
        if len(found) <= MAX_PARTS:
            return found
        below = (self._by_folder_name(stem).get(folder, []) for folder in sorted(folders))
        return min(filter(None, below), key=len, default=[])

    def _index_folders(self, stem: str) -> dict[str, list[str]]:
        """Name of a folder -> the footage of a name that lies below such a folder."""
        found = defaultdict[str, list[str]](list)
        for name in self._anywhere[stem]:
            for folder in set(name.split("/")[:-1]):
                found[folder].append(name)
        return found

    def _may_own(self, name: str, others: Collection[str]) -> list[str]:
        """Footage belongs to other footage only by a word such as `control` that the other's name lacks."""
        if name not in self._stems:
            return list(others)
        if self._is_data(name) and (found := [other for other in others if not self._is_data(other)]):
            return found
        words = self.role(name).words & INPUTS
        return [other for other in others if self.role(other).words & INPUTS < words]

    def _is_data(self, name: str) -> bool:
        """Whether a file is an item only because it may hold images, as the actions.h5 of an episode may."""
        return not is_footage(name) and not is_archive(name) and len(self._files.footage.get(name, ())) == 1

    def _stems_meant(self, name: str) -> Iterator[str]:
        """The names that the footage of a file may have, the likeliest first."""
        stem = self._stems.get(name) or _stem(name)
        yield stem
        words = self.folder(posixpath.dirname(name)).words
        may_add_anything = ending_of(name) in CACHE_ENDINGS or words & CACHES
        for cut in reversed(list(re.finditer(r"(?<=.)[-_. ]", stem))):
            added = stem[cut.end() :]
            if added.isdecimal():
                fits = bool(words - MAIN)  # musubi-tuner numbers several controls: control/cat_0.png
            else:
                fits = cut[0] == "." or of_stem(f"0_{added}").rest == "0"
            if fits or may_add_anything:
                yield stem[: cut.start()]
        if rest := of_stem(stem).rest:
            yield rest

    def _is_in_input_folder(self, name: str) -> bool:
        """`depth_maps` holds inputs, and `remote control` is a class."""
        for folder in folders_above(name):
            named = of_folder(posixpath.basename(folder))
            if folder in self._controls or (named.words & INPUTS and not named.rest):
                return True
        return False

    def _has_caption(self, name: str) -> bool:
        return any(self._files.items[clip_id].caption for clip_id in self._files.footage.get(name, ()))

    def _counterparts(self) -> Iterator[tuple[str, str]]:
        """Namesakes in roles such as source and target, if that is the rule among the files of one of these roles."""
        found = defaultdict[frozenset[tuple[str, ...]], set[tuple[str, str]]](set)
        for names in self._by_rest.values():
            for pair in combinations(names, 2) if len(names) <= MAX_PARTS else ():
                if self._may_be_counterparts(*pair):
                    found[frozenset(self.role_among(name, pair) for name in pair)].add(pair)
        uses = Counter(word for name in self._stems for word in set(WORD.findall(self.role(name).role)))
        for roles, pairs in found.items():
            fewest = min((uses[word] for role in roles for word in role), default=0)
            if len(roles) > 1 and len(pairs) >= max(2, MIN_MATCHED_SHARE * fewest):
                yield from sorted(pairs)

    def _may_be_counterparts(self, one: str, other: str) -> bool:
        if SCALE.sub("", self._stems[one]) != SCALE.sub("", self._stems[other]):
            return are_counterparts(self._stem_words(one), self._stem_words(other))
        is_first_frame = (ending_of(one) in VIDEO_SUFFIXES) != (ending_of(other) in VIDEO_SUFFIXES)
        if is_first_frame and not (self._has_caption(one) and self._has_caption(other)):
            return True
        return are_counterparts(self.folder(posixpath.dirname(one)).words, self.folder(posixpath.dirname(other)).words)

    def _stem_words(self, name: str) -> frozenset[str]:
        return of_stem(self._stems[name]).words or BARE

    def _webdataset_samples(self) -> dict[Key, list[str]]:
        """The footage in tars by its name up to the first dot. What follows must recur, as the keys of samples do."""
        tars = [members for name, members in self._files.archives.items() if is_tar(name)]
        samples = defaultdict[Key, list[str]](list)
        keys = {name: posixpath.basename(name).partition(".")[2] for tar in tars for name in tar if name in self._stems}
        uses = Counter(keys.values())
        for name, key in keys.items():
            if uses[key] > 1 or not key[:1].isdecimal():
                samples[_sample_key(name)].append(name)
        found = {}
        for (folder, sample), names in samples.items():
            is_class = sample.isalpha() and all(keys[name][:1].isdecimal() for name in names)  # cat.1.jpg, cat.2.jpg
            if len(names) <= MAX_PARTS and not is_class:
                found[folder, sample] = names
        return found


def _nameless_counterparts(folders: Iterable[str]) -> Iterator[str]:
    """The folders without a role that lie alone beside one such as `source`."""
    siblings = defaultdict[str, list[str]](list)
    for folder in folders:
        parent, name = posixpath.split(folder)
        siblings[parent].append(name)
    for parent, names in siblings.items():
        for name, other in (names, names[::-1]) if len(names) == 2 else ():
            is_wanted = of_folder(other).words & NEEDS_COUNTERPART and not of_folder(other).rest
            if is_wanted and not of_folder(name).role and not NO_CLASS.fullmatch(name):
                yield posixpath.join(parent, name)


def is_tar(name: str) -> bool:
    """Whether a file is a tar by its name, compressed or not."""
    return is_archive(name) and ending_of(name) != ".zip"


def _sample_key(name: str) -> Key:
    folder, file = posixpath.split(name)
    return folder, file.partition(".")[0]


def _composed(text: str) -> str:
    return unicodedata.normalize("NFC", text)


def _stem(name: str) -> str:
    return _composed(posixpath.splitext(posixpath.basename(name))[0])


def _joined(first: str, second: str) -> str:
    return f"{first}/{second}" if first and second else first or second
