"""Find the samples that repeat another one in a second form: as a tile of a grid, rescaled, interpolated, or in part.

It follows the cutting of tiles. Each sample absorbs at most one other of each form, and never one of its own form.
So a model that draws one picture many times still shows as such. Standard library only, until a file has to be opened.

Special cases:
    * The answer names each form that is left out, and `--include FILE` has it counted. The form that counts takes over the
      other's prompt and inputs, if it has none.
    * A grid is a second form if most of its tiles show other samples. Its remaining tiles still count.
    * Except for a grid, the two names must be related. One has all the words of the other, or they end in the same number, or
      in consecutive numbers. So `raw_07.mp4` may pair with `raw_07_2x.mp4`, `raw_large_01.mp4`, `smooth_07.mp4` and
      `raw_08.mp4`. A longer video may have any higher number.
    * The pixels then decide. A video's first frame, its last, and half of the others must be in the second form. An upscaler
      that redraws the image therefore gives a sample of its own.
    * Files of one size and length repeat each other only under one name. Samples of two checkpoints or two prompts never do.
    * A list of samples is not searched for second forms. Nor is a folder in which 200 evenly spread files all have one form.
"""

from __future__ import annotations

import posixpath
import re
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from itertools import islice
from typing import NamedTuple

from ...datasets.items.guesses import Guesses, spread
from ...datasets.items.item import Item, Place
from ...datasets.items.places import array_name, files_of
from ...datasets.sample_provenance import UNSPLIT_SHEETS
from ..trainers.name_parts import ARRAY_SUFFIX, only_says_samples, split_tile, without_suffix
from ..trainers.other_trainers import OTHER_TRAINER
from ..trainers.sample_names import read_paths
from ..trainers.step_numbers import worded_numbers
from .tiles import PROBED

SECOND_FORMS = "second_forms"
"""Mark in Item.read_as of a sample whose second form is left out."""
MAX_TRIES = 4
"""Samples with which another one is compared in full."""
MAX_CELLS = 64
"""Most cells that are tried in a grid which was not split."""
LOSSY_SUFFIXES = (".jpg", ".jpeg", ".webp", ".avif")

Crop = tuple[float, float, float, float] | None


class _Piece(NamedTuple):
    """A sample, a tile, or a cell of a grid that was not split.

    Attributes:
        file: the name of its sample.
        form: the height, width and frames of its file, whether that is a compressed image, and whether it is a part of that.
    """

    file: str
    place: Place
    crop: Crop
    form: tuple[int, ...]
    prompt: str


def second_forms(samples: Mapping[str, Item], root: str) -> dict[str, str]:
    """The name of each second form among the samples of a folder -> the name of the sample that counts for it."""
    with Guesses("second forms", root) as guesses:
        pieces = _pieces(samples, guesses)
        if len({piece.form for piece in pieces}) < 2:
            return {}
        files = dict.fromkeys(file for piece in pieces for file in files_of(*piece.place)[:1])
        return guesses.of(str(pieces), files, partial(_repeated_files, pieces, guesses))


def _repeated_files(pieces: Sequence[_Piece], guesses: Guesses) -> dict[str, str]:
    pairs = _Pairs(pieces, guesses).all()
    n_pieces = Counter(piece.file for piece in pieces)
    n_repeats = Counter(piece.file for piece in pairs)
    return {piece.file: original.file for piece, original in pairs.items() if n_repeats[piece.file] == n_pieces[piece.file]}


def _pieces(samples: Mapping[str, Item], guesses: Guesses) -> list[_Piece]:
    """The samples with their forms; none if evenly spread ones of each folder all have one form, and none is a grid."""

    def piece_of(file: str) -> _Piece:
        from ...datasets.contents import extent_at

        item = samples[file]
        extent = guesses.of(item.place.part, files_of(*item.place)[:1], partial(extent_at, item.place))
        is_lossy = item.place.file.lower().endswith(LOSSY_SUFFIXES)
        return _Piece(file, item.place, item.crop, (*extent, is_lossy, bool(item.crop)) if extent else (), item.caption)

    groups = defaultdict[tuple[str, bool], list[str]](list)
    for file, item in samples.items():
        groups[posixpath.dirname(file), bool(item.crop) or _may_be_grid(file, item)].append(file)
    probed = (piece_of(file) for files in groups.values() for file in spread(files, PROBED))
    if len(samples) < 2 or len({piece.form for piece in probed} - {()}) < 2:
        return []
    pieces = [piece for piece in map(piece_of, samples) if piece.form]
    usual = Counter(piece.form for piece in pieces if not piece.crop and not _may_be_grid(piece.file, samples[piece.file]))
    forms = [form for form, _ in usual.most_common()]
    return [
        cell
        for piece in pieces
        for cell in (_cells(piece, forms) if _may_be_grid(piece.file, samples[piece.file]) else [piece])
    ]


def _may_be_grid(file: str, item: Item) -> bool:
    return not item.crop and (UNSPLIT_SHEETS in item.read_as or "grid" in file.lower())


def _cells(whole: _Piece, forms: Sequence[tuple[int, ...]]) -> list[_Piece]:
    """The cells of a file that has the size of several other samples; else the file itself. Alike tiles show no seam."""
    height, width, frames, is_lossy, _ = whole.form
    for cell_height, cell_width, cell_frames, *_ in forms:
        (rows, rest_above), (columns, rest_beside) = divmod(height, cell_height), divmod(width, cell_width)
        if 1 < rows * columns <= MAX_CELLS and not rest_above and not rest_beside and frames == cell_frames:
            crops = ((column / columns, row / rows, 1 / columns, 1 / rows) for row in range(rows) for column in range(columns))
            return [whole._replace(crop=crop, form=(height, width, frames, is_lossy, True)) for crop in crops]
    return [whole]


class _Pairs:
    """Pairs pieces one to one. Their colours and names propose a pair, and their pixels decide."""

    def __init__(self, pieces: Sequence[_Piece], guesses: Guesses) -> None:
        self._pieces = pieces
        self._guesses = guesses
        self._crops = defaultdict[Place, list[Crop]](list)
        for piece in pieces:
            self._crops[piece.place].append(piece.crop)
        self._absorbed = {piece: {piece.form} for piece in pieces}
        self._originals: dict[_Piece, _Piece] = {}
        self._steps = _stated_steps([_path(piece) for piece in pieces])

    def all(self) -> dict[_Piece, _Piece]:
        """Each repeat -> the piece that counts for it."""
        from .same_pixels import Neighbours

        ends = {piece: own for piece in self._pieces if (own := self._ends(piece))}
        pieces = sorted(ends, key=lambda piece: (not piece.crop, piece.form[2], piece.form[0] * piece.form[1], piece.form))
        ranks = {form: rank for rank, form in enumerate(dict.fromkeys(piece.form for piece in pieces))}
        neighbours = Neighbours([ends[piece] for piece in pieces], [ranks[piece.form] for piece in pieces])
        for number, piece in enumerate(pieces):
            later = map(pieces.__getitem__, neighbours.of(number))
            for other in islice((other for other in later if self._may_join(piece, other)), MAX_TRIES):
                self._compare(piece, other)
        return {piece: self._counted(piece) for piece in self._of_repeated_files()}

    def _ends(self, piece: _Piece) -> list[list[int]]:
        from .same_pixels import end_colours

        crops = self._crops[piece.place]
        guess = partial(end_colours, piece.place, crops)
        found = self._guesses.of(f"ends {piece.place.part} {crops}", files_of(*piece.place)[:1], guess)
        return found[crops.index(piece.crop)] if found else []

    def _counted(self, piece: _Piece) -> _Piece:
        while piece in self._originals:
            piece = self._originals[piece]
        return piece

    def _may_join(self, piece: _Piece, other: _Piece) -> bool:
        own_forms, other_forms = (self._absorbed[self._counted(one)] for one in (piece, other))
        if piece in self._originals or own_forms & other_forms:
            return False
        steps = {self._steps.get(_path(one)) for one in (piece, other)} - {None}
        if len(steps) > 1 or (piece.form[2] > 1) != (other.form[2] > 1):
            return False
        if bool(piece.crop) != bool(other.crop):  # a grid has one prompt for all its tiles
            return True
        if piece.form[:3] == other.form[:3]:  # only the compression differs
            return without_suffix(_path(piece)) == without_suffix(_path(other))
        return len({piece.prompt, other.prompt} - {""}) < 2 and bool(_relations_by_name(_path(piece), _path(other)))

    def _compare(self, piece: _Piece, other: _Piece) -> None:
        """Join a piece with one that is whole, or that has at least as many frames, if that has its pixels."""
        from .same_pixels import PART, WHOLE, Footage, find_in

        sides = [Footage(one.place, one.form[2], tuple(self._crops[one.place]), one.crop) for one in (piece, other)]
        files = [file for one in (piece, other) for file in files_of(*one.place)[:1]]
        question = str([(one.place.part, one.crop) for one in (piece, other)])
        relation = self._guesses.of(question, files, partial(find_in, *sides))
        if bool(piece.crop) == bool(other.crop) and relation not in _relations_by_name(_path(piece), _path(other)):
            return
        other = self._counted(other)
        if relation == PART or (relation == WHOLE and piece.crop and not other.crop):
            self._absorb(other, piece)
        elif relation == WHOLE:  # the smaller one is what the model made
            self._absorb(piece, other)

    def _absorb(self, original: _Piece, repeat: _Piece) -> None:
        self._originals[repeat] = original
        self._absorbed[original] |= self._absorbed[repeat]

    def _of_repeated_files(self) -> Iterator[_Piece]:
        """The repeats. A grid of other samples may have a copy in common with these, so most of its tiles must be repeats."""
        n_whole = sum(not piece.crop for piece in self._pieces)
        n_repeats = Counter(piece.place for piece in self._originals)
        for piece in self._originals:
            if 2 * n_repeats[piece.place] > min(len(self._crops[piece.place]), n_whole or len(self._pieces)):
                yield piece


def _path(piece: _Piece) -> str:
    return ARRAY_SUFFIX.sub("", array_name(split_tile(piece.file)[0]))


def _stated_steps(paths: Sequence[str]) -> dict[str, tuple[int | None, int | None]]:
    """Path -> the step and the epoch that it clearly states. A bare number may as well count frames or samples."""
    parts = read_paths(set(paths))
    return {path: (own.step, own.epoch) for path, own in parts.items() if own.trainer != OTHER_TRAINER or worded_numbers(path)}


def _relations_by_name(path: str, other: str) -> tuple[str, ...]:
    """How a sample may lie in a larger one, by their names. A later form has the next number, and a longer one any higher one.

    >>> [_relations_by_name("raw_07.mp4", other) for other in ("raw_07_2x.mp4", "smooth_07.mp4", "raw_19.mp4", "smooth_08.mp4")]
    [('whole', 'part'), ('whole', 'part'), ('part',), ()]
    """
    from .same_pixels import PART, WHOLE

    own, theirs = (re.findall(r"\d{1,18}|[^\W\d_]+", without_suffix(posixpath.basename(one)).lower()) for one in (path, other))
    short, long = sorted((own, theirs), key=len)
    numbers = [[part for part in parts if part.isdecimal()] for parts in (own, theirs)]
    if short in (long[: len(short)], long[len(long) - len(short) :]) or (numbers[0] and numbers[0] == numbers[1]):
        return WHOLE, PART
    if not own[-1].isdecimal() or not theirs[-1].isdecimal():
        return ()
    fewer, more = sorted(({part for part in parts if not part.isdecimal()} for parts in (own, theirs)), key=len)
    if fewer != more:  # each of two series has its own counter
        return (WHOLE,) if own[-1] == theirs[-1] or (fewer and fewer < more) else ()
    if own[:-1] != theirs[:-1]:
        return ()
    ahead = int(theirs[-1]) - int(own[-1])
    if abs(ahead) == 1:
        return WHOLE, PART
    names_job = not only_says_samples(" ".join(own[:-1]))
    return (PART,) if ahead > 0 and names_job else ()
