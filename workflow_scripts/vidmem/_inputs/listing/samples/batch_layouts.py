"""Choose the lattice in which a batch of samples was saved, by its writer and by the size of the training images.

_inputs/video/lattices.py finds the lattices that the pixels of one file allow. Standard library only.

Special cases:
    * A saved batch needs no visible seams, so digits on black are split, too. Its tiles must be equal and fill the file
      exactly, with at most 16 pixels of padding.
    * Such tiles must also meet one of three conditions. They are arranged as by torchvision, TensorBoard or W&B; or they are
      at least 16 squares; or they have about the size of the training images, which the key `training_sizes` can state. In
      the last case, they may be as small as 8 pixels.
    * The black cells with which `add_images` and `add_video` fill up a batch are no samples.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from ..trainers.conventions import TENSORBOARD, WANDB

Size = Sequence[int]
"""Height and width in pixels."""

CLEAR = 0.8
"""Strength from which a lattice needs neither its writer nor other files to confirm it."""
FEW_TILES = 4
"""Up to so many tiles, a single sample may have a lattice by chance."""
MIN_HALVED_FILES = 3
"""So many files must have two tiles without padding. A plain line through the middle of one sample is common."""
MANY_TILES = 16
"""So many square tiles are a batch, whatever their size."""
MIN_UNEXPECTED_PIXELS = 24
"""Smaller tiles count only if the training images have their size."""
RESIZED = 1.2
"""Factor by which tiles may exceed the training images. MNIST's 28 pixels are often padded or scaled to 32."""
LOGGED_COLUMNS = 8
"""Images in a row of TensorBoard's add_images."""


class Origin(NamedTuple):
    """What is known of a file beside its pixels. `writer` is a trainer of conventions.py, or ''."""

    size: tuple[int, int]
    writer: str
    tag: str
    is_video: bool


class Lattice(NamedTuple):
    """Equal tiles: their size in pixels, and the first pixel of each row and column."""

    height: int
    width: int
    tops: tuple[int, ...]
    lefts: tuple[int, ...]

    @classmethod
    def of(cls, layout: Mapping[str, Any]) -> Lattice:
        """The lattice that has the first tile and the positions of a stored layout."""
        rows, columns = layout["spans"]
        tops, lefts = (tuple(start for start, _ in spans) for spans in (rows, columns))
        return cls(rows[0][1] - tops[0], columns[0][1] - lefts[0], tops, lefts)

    @property
    def shape(self) -> tuple[int, int]:
        """Numbers of rows and columns."""
        return len(self.tops), len(self.lefts)

    @property
    def n_tiles(self) -> int:
        """Number of tiles, with the blank ones."""
        return len(self.tops) * len(self.lefts)

    @property
    def gap(self) -> int:
        """Pixels between two tiles."""
        starts, side = (self.lefts, self.width) if self.lefts[1:] else (self.tops, self.height)
        return starts[1] - starts[0] - side

    @property
    def is_square(self) -> bool:
        """Whether the tiles are squares."""
        return self.height == self.width

    @property
    def is_of_make_grid(self) -> bool:
        """Whether the padding around the tiles equals that between them, as in torchvision's make_grid and save_image."""
        return self.gap == self.tops[0]

    @property
    def is_generable(self) -> bool:
        """Whether the tiles can be halved twice, as nearly every denoiser requires."""
        return self.height % 4 == self.width % 4 == 0

    def has_size(self, sizes: Sequence[Size], factor: float = 1.0) -> bool:
        """Whether the tiles have one of some sizes, or the same shape and up to `factor` times its height."""
        return any(
            self.height * width == self.width * height and 1 <= self.height / height <= factor for height, width in sizes
        )

    def is_logged(self, origin: Origin) -> bool:
        """Whether the writer of a file arranges a batch so.

        Source: make_grid and _prepare_video in torch/utils/tensorboard/_utils.py. W&B arranges videos in the same way.
        """
        rows, columns = self.shape
        if self.gap or origin.writer not in (TENSORBOARD, WANDB):
            return False
        if origin.is_video:
            return rows.bit_count() == 1 and columns in (rows, 2 * rows, 4 * rows)
        return origin.writer == TENSORBOARD and (columns == LOGGED_COLUMNS or (rows == 1 and columns < LOGGED_COLUMNS))


class Batches:
    """Decides on files of one origin together, because a script saves all its batches alike.

    Args:
        files: for each file, the stored layouts of its lattices.
        sizes: the usual sizes of the training images.
    """

    def __init__(self, origin: Origin, files: Sequence[Sequence[Mapping[str, Any]]], sizes: Sequence[Size]) -> None:
        self._origin = origin
        self._sizes = sizes
        clear = [layout for layouts in files for layout in layouts if self._is_clear(layout)]
        self._votes = Counter(map(Lattice.of, clear))
        self._usual = {lattice for lattice, count in self._votes.items() if 3 * count >= len(files)}
        # The first steps of a training give noise, in which nothing continues. One tag keeps its layout.
        logged = [one for one in clear if Lattice.of(one) in self._usual and Lattice.of(one).is_logged(origin)]
        self._of_tag = self._best([one for one in logged if Lattice.of(one).n_tiles > FEW_TILES])
        if self._of_tag:
            shown = zip(*(one["shown"] for one in logged if one["spans"] == self._of_tag["spans"]))
            self._of_tag = {**self._of_tag, "shown": [*map(any, shown)]}

    def layout_of(self, layouts: Sequence[Mapping[str, Any]]) -> Mapping[str, Any] | None:
        """The layout by which a file with these lattices is cut; None if nothing confirms one."""
        return self._best([*filter(self._is_shown, layouts)]) or self._of_tag

    def suspected_tiles(self, layouts: Sequence[Mapping[str, Any]]) -> int:
        """How many tiles a file seems to have, although layout_of gives none; 0 if it seems to be one sample."""
        return max((Lattice.of(one).n_tiles for one in layouts if self._is_suspect(one)), default=0)

    def _is_suspect(self, layout: Mapping[str, Any]) -> bool:
        lattice = Lattice.of(layout)
        if not self._is_possible(lattice):
            return False
        if lattice.has_size(self._sizes) and (lattice.n_tiles > FEW_TILES or lattice.gap or lattice in self._usual):
            return True
        if not all(layout["shown"][: sum(layout["shown"])]):  # a batch has its blank cells at the end
            return False
        is_typical = lattice.is_square and lattice.is_generable and lattice.is_of_make_grid
        return self._is_shown(layout) and lattice.n_tiles > (2 if is_typical else FEW_TILES)

    def _best(self, layouts: Sequence[Mapping[str, Any]]) -> Mapping[str, Any] | None:
        expected = [one for one in layouts if self._is_expected(Lattice.of(one))]
        return max(expected, key=lambda one: self._rank(Lattice.of(one)), default=None)

    def _is_clear(self, layout: Mapping[str, Any]) -> bool:
        lattice = Lattice.of(layout)
        if lattice.has_size(self._sizes) and (lattice.gap or lattice.is_logged(self._origin)):
            return True  # the size of the file is then a sign of its own
        return layout["strength"] >= CLEAR

    def _is_shown(self, layout: Mapping[str, Any]) -> bool:
        """Whether the pixels of this file, or those of the others, show a lattice beyond chance."""
        lattice = Lattice.of(layout)
        return lattice in self._usual or (self._is_clear(layout) and lattice.n_tiles > FEW_TILES)

    def _is_possible(self, lattice: Lattice) -> bool:
        """Whether the sizes allow a batch. A file of the size of the training images is most likely one sample."""
        if self._origin.size in map(tuple, self._sizes) and not (lattice.is_square and lattice.n_tiles >= MANY_TILES):
            return False
        return lattice.has_size(self._sizes) or min(lattice.height, lattice.width) >= MIN_UNEXPECTED_PIXELS

    def _is_expected(self, lattice: Lattice) -> bool:
        """Whether something beside the pixels speaks for a lattice."""
        if not self._is_possible(lattice):
            return False
        if lattice.is_logged(self._origin):
            return lattice.is_square or lattice.n_tiles > FEW_TILES or lattice.has_size(self._sizes)
        if lattice.n_tiles == 2 and not lattice.gap and self._votes[lattice] < MIN_HALVED_FILES:
            return False
        if lattice.has_size(self._sizes) or self._is_resized(lattice):
            return True
        is_padded = lattice.is_of_make_grid and lattice.gap > 0
        return lattice.is_square and lattice.is_generable and (is_padded or lattice.n_tiles >= MANY_TILES)

    def _rank(self, lattice: Lattice) -> tuple[int, ...]:
        """Objects on a plain background fit several paddings. The likeliest ranks highest."""
        is_exact = lattice.has_size(self._sizes)
        is_usual = lattice.is_of_make_grid and (is_exact or self._is_resized(lattice))
        return is_usual, is_exact, lattice.is_square, lattice.n_tiles, lattice.is_generable, -lattice.gap

    def _is_resized(self, lattice: Lattice) -> bool:
        return lattice.is_of_make_grid and lattice.is_generable and lattice.has_size(self._sizes, RESIZED)
