"""Turn the arguments of a Python call into the configuration that `vidmem audit` would have for the same data."""

from __future__ import annotations

import os
import sys
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, fields
from functools import partial
from pathlib import Path
from typing import Any

from .._audit.extract.encoder_sources import name_of
from .._base.levels import keys_of_side
from .._config.audit import Audit
from .._config.completion import over_preset
from .._config.coverage import LOADER_DOUBT, why_not_whole
from .._config.descriptors import AUTO_ON_GPU
from .._inputs.datasets.layouts import is_still
from .._inputs.listing.samples.first_frames import NO_FIRST_FRAMES, checked_folder
from .._inputs.listing.samples.listing import list_made
from .._inputs.listing.source_names import AUTO, CHOICES
from .._inputs.listing.trainers.sample_names import NONE, read_sample_names
from .._inputs.setup.data_defaults import training_items
from .._inputs.setup.first_pass import with_chosen_first_pass
from .._inputs.setup.folder_audit import audit_of, checked_labels, completed_config, with_source_keys
from .._inputs.setup.inventory import inventory
from .._inputs.setup.sides import add_keys, settle
from .._inputs.setup.training_sources import source_lines
from .._inputs.setup.training_steps import check_sample_names, sample_names_key
from .._metrics.registry import metrics_of
from ..errors import VidmemError
from .inputs import APART, many_items, whole_array
from .python_objects import is_array, without_labels
from .real_data import real_items
from .spelling import Descriptor

SAMPLES = "generated"
"""The name of the samples: as an argument, as a side, and as the model of the configuration."""

Keys = dict[str, Any]
"""The keys of one side in a configuration, such as `path`."""


@dataclass(frozen=True)
class ScanOptions:
    """The keyword arguments of `scan`, whose docstring explains them."""

    content_threshold: float | None = None
    motion_threshold: float | None = None
    fps: float | None = None
    descriptor: Descriptor = None
    progress: bool = True
    cache: Path | str | bool | None = None
    device: str = "auto"
    labels: Path | str | None = None
    weights: Path | str | None = None
    sources: str = AUTO
    content_metric: str | None = None
    motion_metric: str | None = None
    sample_names: str = AUTO
    first_frames: Path | str | None = None
    first_pass: bool | None = None
    reading: Mapping[str, Any] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self.metric_settings()  # so that a wrong name is refused before data in memory is stored

    @classmethod
    def of(cls, arguments: Mapping[str, Any]) -> ScanOptions:
        """The options among some keyword arguments. All others are keys that say how folders are read."""
        names = {option.name for option in fields(cls)} - {"reading"}
        reading = {name: value for name, value in arguments.items() if name not in names}
        return cls(**{name: arguments[name] for name in names & arguments.keys()}, reading=reading)

    def metric_settings(self) -> dict[str, Any]:
        """Keys of the configuration for the chosen metrics. Raises VidmemError for a name that is no metric of its kind."""
        chosen = {"content": self.content_metric, "motion": self.motion_metric}
        for kind, name in chosen.items():
            known = [metric.name for metric in metrics_of(kind)]
            if name is not None and name not in known:
                hint = "vidmem.extend adds a metric"
                raise VidmemError(f"one of {', '.join(known)}", name, f"the argument {kind}_metric", hint)
        return {kind: {"metric": name} for kind, name in chosen.items() if name}


def side_keys(name: str, value: Any, reading: Mapping[str, Any], parent: Path) -> Keys:
    """The keys of the side 'training', 'held-out' or SAMPLES. Items in memory are stored in the new folder `parent / name`."""
    stated = keys_of_side(reading, name)
    value = without_labels(value)
    keys_of: Callable[[Any, Path], Keys] = (
        many_items if name == SAMPLES else partial(real_items, is_searched=name == "training")
    )
    if "axes" in stated and is_array(value):
        keys_of = whole_array
    keys = keys_of(value, parent / name) | stated
    if LOADER_DOUBT in keys:
        print(f"The training data may be searched only in part, because {keys[LOADER_DOUBT]}. Give its files.", file=sys.stderr)
    is_apart = keys.get("include") == APART["include"]  # items in memory are stored with a further axis
    if is_apart and keys.pop("axes", None):
        print(f"axes= does not apply to {name}, whose items were given one by one. Give one array.", file=sys.stderr)
    return keys


def is_in_memory(keys: Keys, parent: Path) -> bool:
    """Whether all items of a side were in memory, so that side_keys has named their files."""
    folder = Path(keys["path"])
    return folder.parent == parent and not any(path.is_symlink() for path in folder.rglob("*"))


def scan_audit(sides: Mapping[str, Keys], options: ScanOptions, folder: Path, on_gpu: bool, in_memory: bool = False) -> Audit:
    """The audit of some sides under the options of `scan`, before `settle_audit`. Its results lie in a folder.

    Args:
        in_memory: whether all samples were in memory. Against training images, a batch of them is then never one video.

    Raises:
        VidmemError: an option or a key is wrong.
    """
    further = with_chosen_first_pass(options.metric_settings(), options.first_pass)
    descriptor = name_of(options.descriptor) or (AUTO_ON_GPU if on_gpu else None)
    if options.first_frames is not None:
        is_none = options.first_frames == NO_FIRST_FRAMES
        first_frames = NO_FIRST_FRAMES if is_none else os.path.abspath(checked_folder(options.first_frames))
        sides = {**sides, SAMPLES: sides[SAMPLES] | {"first_frames": first_frames}}
    training = dict(sides["training"])
    doubt = training.pop(LOADER_DOUBT, "")
    sides = {**sides, "training": training}
    if in_memory and "sequences" not in sides[SAMPLES] and _has_only_training_images(sides):
        sides = {**sides, SAMPLES: sides[SAMPLES] | {"sequences": "never"}}
    thresholds = options.content_threshold, options.motion_threshold
    audit = audit_in(folder, sides, options.fps, descriptor, *thresholds, further=further)
    if doubt:
        audit.config["corpora"]["training"][LOADER_DOUBT] = doubt
    audit.config["labels"] |= labels_setting(options.labels)
    audit.config.update(training_sources(options.sources) | sample_names_key(options.sample_names))
    return audit


def _has_only_training_images(sides: Mapping[str, Keys]) -> bool:
    real = {name: keys for name, keys in sides.items() if name != SAMPLES}
    sources = with_source_keys("scan", real, {SAMPLES: sides[SAMPLES]})["corpora"]["training"]["sources"]
    return all(map(is_still, training_items(sources, [])))


def settle_audit(audit: Audit, progress: bool, has_made_up_names: bool) -> None:
    """Complete the configuration of `scan_audit` with what the folders show, and print the notices.

    Args:
        has_made_up_names: whether we have named the samples, as for those in memory.
    """
    if unmet := why_not_whole(audit.config):
        print(f"The {unmet}.", file=sys.stderr)
    added, notices = settle(audit.config)
    add_keys(audit.config, added)
    if has_made_up_names and "sample_names" not in audit.config and not _names_state_steps(audit):
        audit.config["sample_names"] = NONE  # else the answer would ask about a number in a name that we made up
    check_sample_names(audit.config)
    recognized = source_lines(audit.config, "training")
    for line in (*notices, *([*inventory(audit.config), *recognized] if progress else ())):
        print(line, file=sys.stderr)


def _names_state_steps(audit: Audit) -> bool:
    """Whether the samples are named after training steps, as the keys of a dictionary may be."""
    files = [made.file for made in list_made(SAMPLES, audit.config["models"][SAMPLES])]
    return bool(read_sample_names(files, AUTO))


def labels_setting(path: Path | str | None) -> dict[str, str]:
    """The section `labels` for a file of decisions; {} without one."""
    return {} if path is None else {"file": os.path.abspath(checked_labels(path))}


def training_sources(sources: str) -> dict[str, str]:
    """The key `training_sources` for the argument `sources`; {} for its default."""
    if not isinstance(sources, str) or not sources:
        raise VidmemError("a text", repr(sources), "the argument sources", CHOICES)
    return {} if sources == AUTO else {"training_sources": sources}


def audit_in(
    folder: Path,
    sides: Mapping[str, Keys],
    fps: float | None,
    preset: str | None,
    *thresholds: float | None,
    further: dict[str, Any] | None = None,
) -> Audit:
    """The audit that the command would configure, with one shard and with its results in a folder."""
    settings = audit_of({name: keys | ({"frame_rate": fps} if fps is not None else {}) for name, keys in sides.items()})
    settings = over_preset(settings, further or {})
    given = zip(("content", "motion"), thresholds)
    stated: dict[str, Any] = {kind: {"threshold": float(value)} for kind, value in given if value is not None}
    stated |= {"descriptors": {"preset": preset}} if preset else {}
    audit = Audit(completed_config(over_preset(settings, stated)))
    audit.root = str(folder / audit.root)
    return audit
