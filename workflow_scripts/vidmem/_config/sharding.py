"""The size of a corpus, and the jobs into which it is cut. `_workflow/sizing/` decides both, and Audit tells them.

They travel in the key `sharding` of a completed configuration, which no user writes.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from types import MappingProxyType
from typing import Any, NamedTuple

from .schema import Config

SHARDING = "sharding"
FITTED = "fitted"
"""Another such key: the names of the models whose jobs choose an offload for their GPU."""
MINIATURE = "VIDMEM_MINIATURE"
"""Variable by which an estimate gives its dry run fewer shards: keys of the configuration, as JSON."""


class CorpusSize(NamedTuple):
    """The size of a corpus before it is read.

    Long lists are sampled, so the numbers are approximate. They must not enter a result, or the parameters of a job.

    Attributes:
        items: videos and images of all splits.
        heldout: those of them that are held out.
        images: those of them that are still images.
        video_s: mean length of a video, in seconds.
        pixels_per_s: pixels that a second of a video has in its file.
        origin: where the counts come from: 'lists', 'estimate' (the section of the configuration) or 'unknown'.
        length_origin: where video_s comes from: 'estimate', 'lists', 'headers' or 'assumed'.
    """

    items: int = 0
    heldout: int = 0
    images: int = 0
    video_s: float = 0.0
    pixels_per_s: float = 0.0
    origin: str = "unknown"
    length_origin: str = "assumed"

    @property
    def videos(self) -> int:
        return self.items - self.images

    @property
    def training(self) -> int:
        return self.items - self.heldout

    @property
    def seconds(self) -> float:
        """Length of all videos together."""
        return self.videos * self.video_s


class Sharding(NamedTuple):
    """How a corpus is cut into jobs.

    Attributes:
        shards: number of the jobs that read it.
        slices: number of the jobs that scan its motion for one set of queries; at most `shards`.
        origin: what decided `shards`: 'stated' by the user, 'stored' results, or the 'size'.
        blocks: number of the blocks in which it is curated; 0 if one job curates it.
        planned_items: the items that it had when `slices` and `blocks` were chosen.
        fractions: the keys `fraction` of those of its sources that have one.
        samples: name of a model that is audited against it -> the size of its samples.
    """

    shards: int
    slices: int = 1
    size: CorpusSize = CorpusSize()
    origin: str = "stated"
    blocks: int = 0
    planned_items: int = 0
    fractions: Sequence[float] = ()
    samples: Mapping[str, CorpusSize] = MappingProxyType({})

    @classmethod
    def from_keys(cls, keys: Mapping[str, Any]) -> Sharding:
        samples = {model: CorpusSize(**size) for model, size in keys.get("samples", {}).items()}
        return cls(**{**keys, "size": CorpusSize(**keys["size"]), "samples": samples})

    def as_keys(self) -> Config:
        """The same in the types of JSON."""
        samples = {model: size._asdict() for model, size in self.samples.items()}
        return self._asdict() | {"size": self.size._asdict(), "fractions": list(self.fractions), "samples": samples}


def sharding_of(config: Config, corpus: str) -> Sharding:
    """The sharding of a corpus. Outside the workflow nobody has measured it, and it has the shards of the configuration."""
    if keys := config.get(SHARDING, {}).get(corpus):
        return Sharding.from_keys(keys)
    return Sharding(config["shards"])


def models_to_fit(stated: Config) -> list[str]:
    """The value of FITTED, from a checked configuration without its defaults."""
    return [name for kind in ("models", "inversions") for name, keys in stated.get(kind, {}).items() if "offload" not in keys]


def without_sharding(config: Config) -> Config:
    """A completed configuration as a user could write it. The workflow finds the same sharding for it again."""
    is_stated = all(sharding_of(config, corpus).origin == "stated" for corpus in config["corpora"])
    derived = {SHARDING, FITTED} if is_stated else {SHARDING, FITTED, "shards"}
    return {key: value for key, value in config.items() if key not in derived}
