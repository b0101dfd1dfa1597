"""The index of a saved pipeline, which names its class and its components, in the classic and in the modular form.

This module uses the standard library only, because the workflow calls it before the first job.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path, PurePosixPath
from typing import Any, NamedTuple

CLASSIC, MODULAR = "model_index.json", "modular_model_index.json"
OWN_BLOCKS = "modular_config.json"
"""File in which a modular pipeline names the code of its own blocks."""
UNNAMED_BLOCKS = (None, "SequentialPipelineBlocks")
"""What an index says of blocks that are the default of its class, or a selection from them."""


class Listed(NamedTuple):
    """A component as the index lists it.

    Attributes:
        library, kind: module and name of its class.
        subfolder: its folder within the saved pipeline.
        source, revision: the repository or folder that a modular index names for it, and its commit.
        variant: variant of its weight files, if the index states one.
    """

    library: str
    kind: str
    subfolder: str
    source: str = ""
    revision: str | None = None
    variant: str | None = None


def index_file(folder: Path) -> Path:
    """The index of a saved pipeline, which may not exist. If a folder has both forms, the classic one counts."""
    is_modular = (folder / MODULAR).is_file() and not (folder / CLASSIC).is_file()
    return folder / (MODULAR if is_modular else CLASSIC)


def listed_components(index: Mapping[str, Any]) -> dict[str, Listed]:
    """The components of an index by name, without those that the model does not have.

    >>> listed_components({"vae": ["diffusers", "AutoencoderKL"], "safety_checker": [None, None]})["vae"].subfolder
    'vae'
    """
    found = {}
    for name, entry in index.items():
        if name.startswith("_") or not isinstance(entry, list):
            continue
        if len(entry) == 2 and all(entry):
            found[name] = Listed(str(entry[0]), str(entry[1]), name)
        elif len(entry) == 3 and isinstance(entry[2], dict) and (listed := _modular_entry(name, entry)):
            found[name] = listed
    return found


def _modular_entry(name: str, entry: list) -> Listed | None:
    """An entry has the class that was loaded when the index was saved, or two nulls, and then how to load the component."""
    how = entry[2]
    source = how.get("pretrained_model_name_or_path") or how.get("repo")
    library, kind = [*(entry[:2] if all(entry[:2]) else how.get("type_hint") or ()), None, None][:2]
    if not (source and library and kind):  # diffusers may write a place even for a component that the model never had
        return None
    subfolder = PurePosixPath(str(how.get("subfolder") or name))
    is_inside = not subfolder.is_absolute() and ".." not in subfolder.parts
    home = str(subfolder) if is_inside else name
    return Listed(str(library), str(kind), home, str(source), how.get("revision"), how.get("variant"))
