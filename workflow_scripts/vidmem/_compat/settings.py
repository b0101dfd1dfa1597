"""Configurations of earlier releases: what their keys and their open defaults mean today."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, MutableMapping
from pathlib import Path
from typing import Any

STATIC_MAGNITUDE = 0.0005
"""Value of `motion.filter.static` that is read as a mean magnitude: the default from when it was one."""
SIZE = [256, 256]
"""Default size of a corpus."""
DEFAULTS = {
    "motion.metric": ("wofs_k", "ofs_k"),
    "motion.views": ("[mirrored, cropped]", "[]"),
    "motion.filter.static_area": ("0.005", "null, with static_magnitude: 0.0005"),
    "controls.camera": ("45", "40"),
}
"""Key whose default has changed -> the default now and before, as they are written."""
OFFICIAL = {
    "LaViePipeline": {"steps": ("50", "25")},
    "VideoCrafterPipeline": {
        "steps": ("50", "25"), "guidance": ("12", "7.5"), "arguments.fps": ("28 if the network takes a rate", "the key fps"),
    },
}  # fmt: skip
"""The same for keys of models, by their pipeline."""
_CORRECTED = (
    *("content.threshold", "motion.cosine", "motion.views"),
    *(f"motion.filter.{key}" for key in ("static_area", "static_magnitude", "affine", "entropy")),
)
"""Keys to which the preset paper-video once gave other values."""


def translate(config: MutableMapping[str, Any]) -> list[str]:
    """Say a configuration in today's words.

    Args:
        config: merged configuration, not yet checked or completed; changed in place.

    Returns:
        What its user should know, a line for each thing.
    """
    return [*_static(config), *_sizes(config), *_defaults(config), *_paper(config)]


def _paper(config: Mapping[str, Any]) -> Iterator[str]:
    """Say that the preset of the video paper was corrected, unless the configuration states every corrected key itself."""
    if config.get("preset") == "paper-video" and not all(_states(config, key) for key in _CORRECTED):
        yield "preset: paper-video has the paper's settings. Release 0.1.0 had others, which docs/how-to/upgrade.md lists"


def _states(config: Mapping[str, Any], key: str) -> bool:
    """Whether a configuration gives a value to a key such as 'motion.views'."""
    *sections, name = key.split(".")
    return name in section(config, *sections)


def section(config: Any, *names: str) -> dict[str, Any]:
    """Keys of a section at any depth; {} where there is none, or something else in its place."""
    for name in names:
        config = config.get(name) if isinstance(config, Mapping) else None
    return config if isinstance(config, dict) else {}


def _static(config: Mapping[str, Any]) -> Iterator[str]:
    """Put the unit into the name of `motion.filter.static`."""
    keys = section(config, "motion", "filter")
    if not isinstance(keys.get("static", ""), (int, float, type(None))):
        return  # not there, or wrong
    value = keys.pop("static")
    told = f"motion.filter.static: {value} is"
    if "static_area" in keys:
        yield f"{told} not used, because static_area is stated, too"
    elif value == STATIC_MAGNITUDE:
        keys |= {"static_area": None, "static_magnitude": value}
        section(config, "motion").setdefault("views", [])  # there were none when the key had this unit
        yield (
            f"{told} read as the mean magnitude of the motion, which it was when that was the default. "
            f"Write static_area: null, static_magnitude: {value}; or static_area alone for today's measure"
        )
    else:
        keys["static_area"] = value
        if value is not None:
            yield f"{told} read as the share of the frame that moves. Write static_area: {value}, or static_magnitude"


def _sizes(config: Mapping[str, Any]) -> Iterator[str]:
    """Give inversions of another size than their corpus a corpus of that size, from the same sources."""
    corpora, known = section(config, "corpora"), section(config, "estimate", "clips")
    for name, inversion in section(config, "inversions").items():
        former, size = str(section(inversion).get("corpus")), section(inversion).get("size")
        corpus = section(corpora, former)
        if not corpus or not isinstance(size, list) or len(size) != 2 or size == corpus.get("size", SIZE):
            continue
        own = f"{former[:36]}-{size[0]}x{size[1]}"
        while own in corpora and corpora[own] != {**corpus, "size": size}:
            own += "-own"
        corpora[own], inversion["corpus"] = {**corpus, "size": size}, own
        if former in known:
            known[own] = known[former]
        yield f"inversions.{name}: its size is not that of corpus {former}, which is read again at {size[0]} x {size[1]} pixels"


def _defaults(config: Mapping[str, Any]) -> Iterator[str]:
    """Name the keys that the configuration leaves to a default that has changed, unless its results were made with it.

    No release with the former defaults had presets.
    """
    if "preset" in config or Path("results", str(config.get("run")), "background").is_dir():
        return
    changed = dict(DEFAULTS)
    for name, model in section(config, "models").items():
        own = OFFICIAL.get(str(section(model).get("pipeline")), {})
        changed |= {f"models.{name}.{key}": values for key, values in own.items()}
    left = {key: values for key, values in changed.items() if not _states(config, key)}
    if left:
        told = "; ".join(f"{key} is {now} (was {before})" for key, (now, before) in left.items())
        since = "Defaults that this configuration leaves open have changed since the first release"
        yield f"{since}: {told}. State a key to choose its value"
