"""Sets without a manifest or a folder. Their files are made from those of other sets, when they are audited."""

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from pathlib import Path

from .manifest import Entry
from .reposting import EDITS, repost


@dataclass(frozen=True)
class Derivation:
    """How a set follows from those with manifests.

    Attributes:
        bases: the sets whose files it puts into one folder.
        audit: the only audit that it takes, of a base that has one for each trait.
        has_reposts: true if it adds a re-post with each edit, of each training file that a sample copies.
        is_renamed: true if all training files get hashed names.
    """

    bases: tuple[str, ...]
    audit: str = ""
    has_reposts: bool = False
    is_renamed: bool = False


DERIVED = {
    "images-once": Derivation(("sd-images", "subjects")),
    "images-duplicated": Derivation(("sd-images", "subjects"), has_reposts=True),
    "ucf-duplicated": Derivation(("ucf",), has_reposts=True),
    "ucf-renamed": Derivation(("ucf-large",), audit="published", is_renamed=True),
}


@dataclass(frozen=True)
class Input(Entry):
    """A file of an audit. `origin` is its file below the folder of all sets; a re-post has the number of its `edit`."""

    origin: Path
    edit: int | None = None

    def read(self, data: Path) -> bytes:
        return (data / self.origin).read_bytes() if self.edit is None else repost(data / self.origin, self.edit)


def derivation_of(name: str) -> Derivation:
    return DERIVED.get(name, Derivation((name,)))


def needed_files(name: str, manifests: Mapping[str, Sequence[Entry]]) -> list[Input]:
    """The files that a set needs of its bases."""
    derivation = derivation_of(name)
    return [
        Input(**asdict(entry), origin=Path(base, entry.file))
        for base in derivation.bases
        for entry in manifests[base]
        if not derivation.audit or entry.trait in ("", derivation.audit)
    ]


def under_hashed_name(original: Input, edit: int | None = None) -> Input:
    """A version whose name tells the audit nothing. Its `source` tells the count."""
    digest = hashlib.sha256(f"{original.name} {edit}".encode()).hexdigest()[:16]
    return replace(original, file=f"training/{digest}{original.origin.suffix}", source=original.name, edit=edit)


def inputs_of(name: str, originals: Sequence[Input]) -> list[Input]:
    """The files that are audited. This reads none of them, so a finished audit is counted without making them again."""
    derivation = derivation_of(name)
    inputs = [under_hashed_name(file) if derivation.is_renamed and not file.is_sample else file for file in originals]
    if derivation.has_reposts:
        copied = {f"training/{file.source}" for file in originals if file.label == "content"}
        inputs += [under_hashed_name(file, edit) for file in originals if file.file in copied for edit in range(len(EDITS))]
    return inputs
