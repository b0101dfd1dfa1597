"""The step between listing and reading, which gives each entry of a folder its role.

Files, arrays, columns of tables and logged images are judged together, by their paths. The first rule that applies counts, and
`include` overrules them all. Standard library only, unless a rule has to look at pixels.

Special cases:
    * Among samples, a name such as `real`, `gt`, `ref`, `original`, `input`, `control`, `reconstruction`, `nearest` or
      `train` marks real data, if it lies beside a name such as `fake`, `generated`, `pred` or `samples`.
    * `cat_gt` beside `cat` is real data if most prompts have such a twin.
    * Hidden files among samples, and those with a name that is not plain, are only set aside; see roles/sides.py. So are the
      files to which the training folder has links.
    * Among training data, an array or a table such as `x_test` or `t10k-images` is held out if it lies beside one such as
      `x_train`. `vidmem duplicates` and `vidmem split` take it for the other set.
    * Among held-out data, `x_train` beside `x_test` is ignored. Among any real data, so is an array `fake` beside `real`.
      Image and video files are searched even in a folder `fake/`.
    * An entry that is left out counts neither as an item nor as unread. `verdict.json` lists those that were left out because
      of their names under `coverage`.
"""

from __future__ import annotations

import os
from collections.abc import Collection, Iterable, Mapping, Sequence
from itertools import groupby
from operator import attrgetter
from pathlib import Path

from ...datasets.items.guesses import Guesses
from ...datasets.items.roles import (
    GIVEN,
    GUESSED,
    HIDDEN,
    INPUT_IMAGES,
    LEFTOVER,
    LINKED,
    MASK,
    NAMED_ARRAYS,
    NAMED_FILES,
    READS_GUESSED,
    REAL_BESIDE_SAMPLES,
    REFERENCE,
    SAVED_INPUT,
    TEST_TABLES,
    Assigned,
)
from ..roles.sides import Entry, sides_of
from ..roles.vocabulary import Says, hub_split
from ..trainers.name_parts import NameParts
from ..trainers.sample_names import read_paths
from ..trainers.saved_inputs import FREELY_NAMED, is_training_batch, saved_first_frames, saved_inputs
from .job_images import images_of_jobs
from .masks import masks_among
from .previews import previews_among
from .references import REFERENCES, given_columns, given_in_training
from .tree import Tree, is_hidden, matcher

_USUAL = Assigned()


class Roles:
    """The roles of the entries of a tree.

    Args:
        files: its image and video files, by their relative paths.
        logged: the names of the images in its event files.

    Attributes:
        of_trainer: what the names of samples state.
        preview_of: video -> the image of its name, which may have its prompt.
    """

    def __init__(self, source: dict, tree: Tree, files: Mapping[str, Path], logged: Sequence[str]) -> None:
        self._source = source
        self._tree = tree
        self._files = files
        self._logged = logged
        self._assigned: dict[str, Assigned] = {}
        self.of_trainer: dict[str, NameParts] = {}
        self.preview_of: dict[Path, Path] = {}

    def of(self, name: str) -> Assigned:
        """The role of an entry, by its path."""
        return self._assigned.get(name, _USUAL)

    def read_files(self) -> dict[str, Path]:
        """The image and video files that are not left out."""
        return {name: path for name, path in self._files.items() if not self.of(name).problem}

    def assign(self, arrays: Sequence[Entry], columns: Sequence[Entry], leftovers: Collection[Path], guesses: Guesses) -> None:
        """Give every entry its role. `leftovers` are the frames that LeRobot's loader never reads."""
        self._leave_out(map(self._tree.name, leftovers), LEFTOVER)
        if given := given_in_training(self._source.get(REFERENCES, {})):
            self._leave_out((name for name, path in self._files.items() if os.path.realpath(path) in given), REFERENCE)
        for file, own in groupby(
            columns if REFERENCES in self._source and not self._source.get("of_samples") else (), attrgetter("file")
        ):
            self._leave_out((f"{file}/{key}" for key in given_columns([column.key for column in own])), REFERENCE)
        if self._source.get("of_samples"):
            self._leave_out(filter(is_hidden, self._files), HIDDEN, GUESSED)
            self._by_layouts_of_trainers(guesses)
        else:
            self._leave_out(filter(is_hidden, self._files), HIDDEN)
        self._by_names(arrays, columns)
        for image, video, role in previews_among(self._tree, self.read_files().values(), guesses):
            self._assigned[self._tree.name(image)] = role
            self.preview_of[video] = image
        self._leave_out(map(self._tree.name, masks_among(self._tree, self.read_files(), guesses)), MASK)
        if linked := self._source.get("trained_on"):
            names = (*self._files, *self._logged, *(entry.path for entry in (*arrays, *columns)))
            read = [name for name in filter(matcher(linked), names) if not (self.of(name).problem or self._tree.included(name))]
            self._assigned |= dict.fromkeys(read, Assigned(REAL_BESIDE_SAMPLES, (GUESSED, LINKED)))
        if self._source.get(READS_GUESSED):
            self._assigned |= {
                name: role._replace(problem="") for name, role in self._assigned.items() if GUESSED in role.marks
            }

    def _leave_out(self, names: Iterable[str], problem: str, *marks: str) -> None:
        for name in names:
            if not self._tree.included(name):
                self._assigned.setdefault(name, Assigned(problem, marks))

    def _by_layouts_of_trainers(self, guesses: Guesses) -> None:
        self._leave_out(filter(is_training_batch, self._files), SAVED_INPUT, NAMED_FILES)
        self.of_trainer = read_paths([*self.read_files(), *self._logged])
        self._leave_out(saved_first_frames(self.of_trainer).values(), GIVEN, NAMED_FILES)
        of_jobs = images_of_jobs(self.read_files(), lambda name: self._tree.place(self._files[name]), guesses)
        self._leave_out(of_jobs.values(), GIVEN, INPUT_IMAGES)
        self._leave_out((name for name, parts in self.of_trainer.items() if parts.is_input), SAVED_INPUT, "named_inputs")
        self._leave_out(saved_inputs(self.of_trainer), SAVED_INPUT)

    def _by_names(self, arrays: Sequence[Entry], columns: Sequence[Entry]) -> None:
        """Among real data, only arrays and the Hub's tables change sides. Most trainers read every file below a folder."""
        of_samples = self._source.get("of_samples")
        if not of_samples:
            self._hold_out_tables(columns)
            if not arrays:
                return
        names = (name for name in (*self._files, *self._logged) if not self.of(name).problem)
        others = {name: self._entry(name) for name in names} | {column.path: column for column in columns}
        of_arrays = {array.path: array for array in arrays}
        patterns = self._source.get("include", ())
        # A list of files has the pattern '*'. It asks for each file, and says nothing of the arrays in one.
        is_asked_for = matcher(pattern for pattern in patterns if pattern != "*")
        sides = sides_of([*arrays, *others.values()], self._source, only_keys="*" in patterns)
        for name, entry in others.items() if of_samples else ():
            if entry in sides and not is_asked_for(name):
                self._assigned[name] = sides[entry]._replace(marks=(NAMED_FILES, *sides[entry].marks))
        named = {name: sides[array] for name, array in of_arrays.items() if array in sides and not is_asked_for(name)}
        for name in of_arrays if named else ():
            role = named.get(name, _USUAL)
            self._assigned[name] = role._replace(marks=(NAMED_ARRAYS, *role.marks))

    def _entry(self, name: str) -> Entry:
        """A known trainer's file is a sample, whatever its run and its prompt are called."""
        parts = self.of_trainer.get(name)
        if parts and parts.trainer not in FREELY_NAMED:
            return Entry(f"{parts.folder}/generated sample.png".lstrip("/"))
        return Entry(name.replace(parts.digest, "") if parts else name)

    def _hold_out_tables(self, columns: Sequence[Entry]) -> None:
        if self._source["split"] != "heldout" and any(hub_split(column.file) == Says.TRAINING for column in columns):
            for column in columns:
                if hub_split(column.file) == Says.TEST and not self._tree.included(column.file):
                    self._assigned[column.path] = Assigned("", (TEST_TABLES,), "heldout")
