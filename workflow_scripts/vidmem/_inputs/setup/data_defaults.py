"""The defaults that follow from the data of an audit. A configuration, the command and `scan` all take them from here.

Special cases:
    * Data that cannot be listed yet, such as a data set that is still to be downloaded, counts as many videos.
    * A very long list, a part of a corpus, or one of the Hub is only counted. Its images count as differing in shape.
"""

from __future__ import annotations

import os
from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import cached_property
from math import isqrt
from pathlib import Path

from ..._base.machine.faults import suppress_file_faults
from ..._base.reasons import Code, has_code
from ..._config.schema import Config
from ...errors import VidmemError
from ..datasets.items.item import Item
from ..datasets.layouts import LAYOUTS, is_still
from ..listing.fraction import is_partial
from ..listing.samples.listing import as_source, is_folder, list_made
from .counting import LISTED_ITEMS, Count, count_corpus
from .first_pass import first_pass_by_size

VIDEO_FRAMES = 16
"""The key `frames` of a corpus of videos."""
PAIRS = 40
"""Pairs of videos of which the page has previews. Each takes a second, because the run has not kept its frames."""


def footage_of(source: Config) -> list[Item]:
    """The videos and images of a source."""
    return [item for item in LAYOUTS[source["kind"]].items(source) if not item.problem]


def training_items(sources: Sequence[Config], models: Sequence[Config]) -> list[Item]:
    """The training videos and images, without those in a folder of another side, which the workflow leaves out."""
    others = [source for source in sources if source["split"] == "heldout"]
    others += [model for model in models if model["kind"] == "files"]
    folders = [Path(keys["path"]).resolve() for keys in others if "only" not in keys]
    items = []
    for source in (source for source in sources if source["split"] != "heldout"):
        found, top = footage_of(source | {"captions": "sidecar"}), Path(source["path"]).resolve()
        for inner in (folder for folder in folders if top in folder.parents):
            found = [item for item in found if not Path(item.place.file).resolve().is_relative_to(inner)]
        items += [item for item in found if item.split != "heldout"]
    return items


def sample_items(name: str, model: Config) -> list[Item]:
    """The samples of a model of the kind `files`; none if they are not there yet."""
    if not os.path.exists(model["path"]):
        return []
    if is_folder(model):
        return footage_of(as_source(name, model))
    return [made.item for made in list_made(name, model) if not made.item.problem]


def captions_of(samples: Sequence[Item]) -> str:
    """The key `captions` for a folder of samples. Without any prompt, its model counts as unconditional."""
    return "sidecar" if any(item.caption or has_code(item.noticed, Code.LOST_CAPTION) for item in samples) else "none"


def few_controls(files: int) -> Config:
    """The section `controls` for so many training files. With it, the controls take less than a tenth of the audit.

    >>> few_controls(60)
    {'clips': 2, 'twins': 2, 'candidates': 40, 'camera': 1, 'scenes': 1}
    """
    videos, staged = min(40, max(2, isqrt(files // 9))), min(45, isqrt(files // 60))
    return {"clips": videos, "twins": videos, "candidates": 40, "camera": staged, "scenes": staged}


@dataclass
class AuditData:
    """What a corpus and the samples of its models hold, and the defaults that follow from it.

    Attributes:
        training, samples: the listed items.
        models: the keys of the models, with the frames and size of any that generates here.
        count: stands in for training data that is not listed.
    """

    training: Sequence[Item]
    samples: Sequence[Item] = ()
    models: Sequence[Config] = field(default_factory=list)
    count: Count | None = None

    @cached_property
    def has_training_videos(self) -> bool:
        if self.count is not None:
            return bool(self.count.videos or self.count.error)
        return not all(map(is_still, self.training))

    @cached_property
    def has_videos(self) -> bool:
        """Whether either side has a video, or will have one."""
        generates_videos = any(model["frames"] > 1 for model in self._generating if "frames" in model)
        return self.has_training_videos or generates_videos or not all(map(is_still, self.samples))

    @cached_property
    def coverage(self) -> str:
        """Windows suffice for images of one shape. Other images need the search that tries how trainers fit them."""
        if self.has_videos or self.count is not None:
            return "whole"
        from .aspects import differ_in_shape  # it loads the decoders

        sizes = [model["size"] for model in self._generating if "size" in model]
        return "whole" if differ_in_shape((self.training, self.samples), sizes) else "windows"

    def frames(self, coverage: str) -> int:
        """The key `frames` of the corpus. Windows of samples take their length from it."""
        return VIDEO_FRAMES if self.has_training_videos or (self.has_videos and coverage != "whole") else 1

    def first_pass(self, coverage: str) -> Config:
        """The key `first_pass`; {} for an audit without one."""
        if coverage != "whole":
            return {}
        if self.count is not None:
            return first_pass_by_size(self.count.examples, self.count.videos)
        return first_pass_by_size(self.training)

    def controls(self) -> Config:
        """The section `controls`."""
        if self.count is None:
            return few_controls(len(self.training))
        return few_controls(LISTED_ITEMS if self.count.error and not self.count.items else round(self.count.items))

    @property
    def _generating(self) -> list[Config]:
        return [model for model in self.models if model["kind"] != "files"]


def data_of_corpus(config: Config, corpus: str) -> AuditData:
    """The data of a corpus, in a configuration with the defaults of the schema. The checks of a run explain any fault."""
    models = {name: model for name, model in config.get("models", {}).items() if model["corpus"] == corpus}
    samples = []
    for name, model in models.items():
        with suppress_file_faults(VidmemError, OSError, ValueError):
            samples += sample_items(name, model) if model["kind"] == "files" else []
    sources, count = config["corpora"][corpus]["sources"], count_corpus(config, corpus)
    is_whole_set = not any(source["repository"] or is_partial(source) for source in sources)
    are_folders = all(source["kind"] in ("folder", "images") for source in sources)
    if is_whole_set and not count.error and (are_folders or count.items <= LISTED_ITEMS):
        with suppress_file_faults(VidmemError, OSError, ValueError):
            return AuditData(training_items(sources, [*models.values()]), samples, [*models.values()])
    return AuditData([], samples, [*models.values()], count)
