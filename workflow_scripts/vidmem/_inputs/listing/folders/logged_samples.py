"""The samples in the event files of a folder, each named by its file, its tag and its step. Standard library only.

Special cases:
    * Event files among training or held-out data are ignored. So is one without images, even if it is cut off.
    * A sample's name ends in `.png`, `.jpg` or `.gif`. Its index counts the images of that tag and step from 0.
    * Images inside another kind of summary, such as a text, count as not read. So does a pointer of Git LFS.
    * With `--follow`, an image is found within 30 seconds after the trainer has flushed it. New scalars start no work.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

from ...datasets.formats.event_files import LoggedImage, list_images
from ...datasets.items.item import Item, is_event_file, make_item, not_read, readable
from ...datasets.items.places import EVENT, part_text
from ...datasets.items.roles import Assigned
from .tree import Tree

EVENT_FILES = "event_files"
"""Mark of these items in Item.read_as."""


class LoggedSamples:
    """The event files among some files of a tree.

    Attributes:
        paths: those that have images, or may have some.
    """

    def __init__(self, source: dict, tree: Tree, files: Iterable[Path]) -> None:
        self._source = source
        self._tree = tree
        listed = {path: list_images(path) for path in files if is_event_file(path)}
        self._logged = {path: logged for path, logged in listed.items() if logged.images or logged.problem}
        self.paths = self._logged.keys()

    def names(self) -> list[str]:
        """The names of all images."""
        return [name for path in self.paths for name, _ in self._named(path)]

    def items(self, path: Path, role_of: Callable[[str], Assigned]) -> Iterator[Item]:
        """The items of one of `paths`. `role_of` takes the name of an image."""
        for name, image in self._named(path):
            part = part_text(EVENT, image.ending == ".gif", image.offset, image.size, image.checksum)
            role = role_of(name)
            yield make_item(self._source, name, str(path), part=part, problem=role.problem, read_as=(EVENT_FILES, *role.marks))
        logged = self._logged[path]
        if logged.problem:
            yield make_item(
                self._source,
                readable(self._tree.name(path)),
                str(path),
                problem=not_read(logged.problem),
                status=logged.status,
                read_as=("unread_files", EVENT_FILES),
            )

    def _named(self, path: Path) -> Iterator[tuple[str, LoggedImage]]:
        """The images that are not excluded. A name stays as it is while the file grows."""
        earlier = Counter[str]()
        for image in self._logged[path].images:
            start = f"{readable(self._tree.name(path))}/{image.tag or 'untagged'}/step_{image.step}"
            name = f"{start}_{earlier[start]}{image.ending}"
            earlier[start] += 1
            if not self._tree.is_excluded(name):
                yield name, image
