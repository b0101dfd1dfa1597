"""Folders with a special meaning to a trainer: regularization images, its own samples, and control inputs."""

from __future__ import annotations

import json
import os
import posixpath
import re
import tomllib
from collections.abc import Iterator, Mapping
from contextlib import suppress
from functools import cache
from typing import Any

import yaml

from ...._base.lists.text_encoding import decode_text
from ...._base.reasons import Code, Reason, code_of
from ...datasets.items.item import has_own_files
from ...datasets.items.roles import REGULARIZATION
from ..corpus import list_source
from ..folders.folder import REPEATED
from ..trainers.conventions import is_named_by_trainer
from .part_names import ending_of, folders_above
from .set_files import SetFiles

SAMPLE = Reason(Code.TRAINER_SAMPLE, "a sample of a trainer")
REGULARIZATION_FOLDER = re.compile(
    r"(regs?|prior([-_ ]preservation)?)([-_ ]?(images?|imgs?|data|dir))?|class[-_ ](images?|imgs?|data)(_dir)?"
    r"|(.*[-_ ])?regulari[sz]ations?([-_ ].*)?",
    re.I,
)
SAMPLE_FOLDER = re.compile(r"samples?([-_ ](images|videos))?|validation[-_](images|videos)", re.I)
OUTPUT_FOLDER = re.compile(r"models?|outputs?|logs?|workspace|checkpoints?|runs?", re.I)
WEIGHTS = (".safetensors", ".ckpt", ".pt", ".pth", ".gguf", ".onnx")

FOLDER_KEYS = ("image_dir", "folder_path", "instance_data_dir", "path")
REGULARIZATION_FLAGS = ("is_reg", "is_regularisation_data", "is_regularization_data")
REGULARIZATION_KEYS = ("reg_data_dir", "class_data_dir")
CONTROL_KEY = re.compile(r"conditioning_data_dir|control_directory|(control|mask|inpaint)_path(_\d)?")
"""Keys of those trainers' settings."""
MAX_SETTINGS = 50
MAX_SETTINGS_BYTES = 2**17
"""Settings are few and small. Other files of their endings describe examples."""


class TrainerFolders:
    """What the names of folders, and the settings of a trainer among the files, say.

    Attributes:
        controls: the folders that settings name as control inputs.
    """

    def __init__(self, files: SetFiles) -> None:
        self._files = files
        self._folders = {folder for name in files.footage for folder in folders_above(name)}
        self.controls: set[str] = set()
        self._regularization = {one for one in self._folders if REGULARIZATION_FOLDER.fullmatch(posixpath.basename(one))}
        for section in self._sections():
            self._read(section)

    def set_aside(self) -> dict[str, str]:
        """Clip id -> REGULARIZATION or SAMPLE. If that would be every item, they are the set itself, and none is named."""
        with_weights = {posixpath.dirname(name) for name in self._files.places if ending_of(name) in WEIGHTS}
        concepts = [folder for folder in self._folders if REPEATED.fullmatch(posixpath.basename(folder))]

        @cache
        def is_of_trainer(folder: str) -> bool:
            """People call their training data `samples`, too, so the name alone does not tell."""
            parent = posixpath.dirname(folder)
            beside_concepts = bool(concepts) and not any(concept.startswith(f"{folder}/") for concept in concepts)
            return parent in with_weights or beside_concepts or any(map(OUTPUT_FOLDER.fullmatch, parent.split("/")))

        found: dict[str, str] = {}
        for clip_id, (name, *_) in self._files.names.items():
            for folder in folders_above(name):
                if folder in self._regularization:
                    found[clip_id] = REGULARIZATION
                elif SAMPLE_FOLDER.fullmatch(posixpath.basename(folder)) and not self._files.is_list:
                    if is_of_trainer(folder) or is_named_by_trainer(name):
                        found[clip_id] = SAMPLE
        return found if len(found) < len(self._files.items) else {}

    def _sections(self) -> Iterator[dict]:
        readers = {".toml": tomllib.loads, ".yaml": yaml.safe_load, ".yml": yaml.safe_load, ".json": json.loads}
        names = [name for name in self._files.places if ending_of(name) in readers and not self._files.is_hidden(name)]
        names.sort(key=lambda name: (ending_of(name) == ".json", name.count("/")))
        waiting = []
        for name in names[:MAX_SETTINGS]:
            text = decode_text(self._files.read(name, MAX_SETTINGS_BYTES))[0]
            with suppress(ValueError, RecursionError, yaml.YAMLError):  # the file of another tool
                waiting.append(readers[ending_of(name)](text))
        seen = set()  # the aliases of YAML may form a circle
        for value in waiting:
            if isinstance(value, dict | list) and id(value) not in seen:
                seen.add(id(value))
                waiting.extend(value.values() if isinstance(value, dict) else value)
                if isinstance(value, dict):
                    yield value

    def _read(self, section: dict) -> None:
        is_prior = any(section.get(flag) is True for flag in REGULARIZATION_FLAGS) or section.get("type") == "PRIOR_PREDICTION"
        is_control = section.get("dataset_type") == "conditioning"
        for key, value in section.items():
            if key in REGULARIZATION_KEYS or (is_prior and key in FOLDER_KEYS):
                self._regularization.update(self._meant(value))
            elif CONTROL_KEY.fullmatch(str(key)) or (is_control and key in FOLDER_KEYS):
                self.controls.update(self._meant(value))

    def _meant(self, value: object) -> Iterator[str]:
        """The folders of the set in which some paths end. They may be paths of another machine."""
        for path in value if isinstance(value, list) else [value]:
            parts = path.replace("\\", "/").rstrip("/").split("/") if isinstance(path, str) else []
            tails = ("/".join(parts[start:]) for start in range(len(parts)))
            if found := next((tail for tail in tails if tail in self._folders), None):
                yield found


def regularization_ids(dataset: Mapping[str, Any]) -> list[str]:
    """The ids of the items of a data set that a trainer takes for regularization images, as `vidmem split` finds them."""
    if not has_own_files(dataset) or dataset.get("split") == "heldout" or not os.path.exists(dataset["path"]):
        return []
    set_aside = TrainerFolders(SetFiles(dataset, list_source(dict(dataset)))).set_aside()
    return [name for name, reason in set_aside.items() if code_of(reason) is Code.REGULARIZATION]
