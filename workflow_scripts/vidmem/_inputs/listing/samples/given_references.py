"""Find the samples and panels that only repeat a reference which the model was given; see ../folders/references.py.

Standard library only, unless a list names references.

Special cases:
    * A reference of the training data may have been given for any sample. One that a list of the samples names counts only
      for the sample of its row, even if it is training data.
    * A sample that is not clearly closer to a reference than to that reference's target is compared as usual.
    * A file without a visible seam is split in two if one half repeats a reference.
    * `--include FILE` has all panels of a file compared.
"""

from __future__ import annotations

import os
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from functools import cache, partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ...._base.identity import hash_text
from ...._base.machine.faults import suppress_file_faults
from ...datasets.items.guesses import Guesses
from ...datasets.items.item import Item, Place
from ...datasets.items.places import files_of
from ...video.files import state_of
from ..folders.named_files import walk_source
from ..folders.references import REFERENCES, examples_of, given_in_training, lists_among, names_references
from ..folders.tree import is_hidden, matcher
from ..list_root import root_of_list
from .tiles import Tile

if TYPE_CHECKING:
    from .reference_pixels import References

HALVES = (((0.0, 0.0, 0.5, 1.0), (0.5, 0.0, 0.5, 1.0)), ((0.0, 0.0, 1.0, 0.5), (0.0, 0.5, 1.0, 0.5)))
"""The crops of two panels side by side, and of one above the other."""


def panels_by_references(places: Iterable[Place], model: Mapping[str, Any]) -> dict[Place, list[Tile]]:
    """The two panels of those files of which one half repeats a reference. The key `grid` of the model overrides this."""
    if model.get("grid", "auto") != "auto":
        return {}
    halves = (
        ((place, crops, crop), Item("", "", "folder", place, crop=crop))
        for place in places
        for crops in HALVES
        for crop in crops
    )
    return {
        place: [Tile(f"panel {number} of 2", crop, together=True) for number, crop in enumerate(crops, 1)]
        for place, crops, _ in repeating_references(halves, model, "panels of references")
    }


def repeating_references[Key](
    samples: Iterable[tuple[Key, Item]], model: Mapping[str, Any], kind: str = "references"
) -> list[Key]:
    """The keys of those samples of a model that are a reference, or that show nothing but one. `kind` is that of Guesses."""
    of_training = given_in_training(model.get(REFERENCES, {}))
    of_samples = _given_for_samples(model)
    if not of_training and not of_samples:
        return []
    listed = set[str]().union(*of_samples.values()) - of_samples.keys()
    state = _state_of(of_training)
    shared = cache(partial(_references, of_training))

    def repeats(item: Item, own: Collection[str]) -> bool:
        return _references(dict.fromkeys(own, ())).are_repeated_by(item) or shared().are_repeated_by(item)

    found = []
    with Guesses(kind, model["path"]) as guesses:
        for key, item in samples:
            file = os.path.realpath(item.place.file)
            own = sorted(of_samples.get(file, ()))
            question = f"{item.place.part} {item.crop} {state}"
            files = [*files_of(*item.place)[:1], *own]
            if file in listed or guesses.of(question, files, partial(repeats, item, own)):
                found.append(key)
    return found


def _references(targets: Mapping[str, Collection[str]]) -> References:
    from .reference_pixels import References

    return References(targets)


def _given_for_samples(model: Mapping[str, Any]) -> dict[str, set[str]]:
    """Resolved path of each sample in the lists of a model that name references -> those of its references."""
    root = Path(model["path"])
    files = [root]
    if os.path.isdir(root):
        is_excluded = matcher(model.get("exclude", ()))
        names = {entry.path.relative_to(root).as_posix(): entry.path for entry in walk_source(model) if not entry.problem}
        files = [path for name, path in names.items() if not is_hidden(name) and not is_excluded(name)]
    given = defaultdict[str, set[str]](set)
    for path in (path for path in lists_among(files) if names_references(path, of_samples=True)):
        for example in examples_of(path, root_of_list(path, None), of_samples=True):
            for sample in example.targets:
                given[sample].update(set(example.references) - {sample})
    return given


def _state_of(targets: Mapping[str, Collection[str]]) -> str:
    """A digest that changes with any reference, and with its targets."""
    states = []
    for reference, own in sorted(targets.items()):
        for file in (reference, *sorted(own)):
            with suppress_file_faults(OSError):
                states.append(ascii((file, state_of(Path(file)))))
    return hash_text(*states)
