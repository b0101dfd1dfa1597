"""Complete a configuration before any job starts: check it, and fill in its preset and its defaults."""

from __future__ import annotations

import hashlib
import json
import math
from collections.abc import Callable, Mapping
from copy import deepcopy
from types import MappingProxyType
from typing import Any

from .._base.where import ConfigKey
from .._run import paths
from ..errors import VidmemError
from .checks import check_against, check_finite, check_keys, check_reading, check_references, check_sources
from .coverage import has_only_pairs, is_whole, searched_corpora
from .descriptors import CHOSEN, OPEN, open_networks
from .first_pass import settle_first_pass
from .gate_limits import GIVEN_LIMITS, check_limit
from .model_locations import parts_of
from .schema import Config, explain_violation, fill_defaults

BACKGROUND_GRID = 16
"""Side of the grid on which motion is compared without its background, in cells."""


MOST_SAMPLE_SHARDS = 16


def check_schema(config: Config, schema: Config) -> None:
    """Raise VidmemError for the deepest key or value that the schema refuses."""
    from jsonschema import Draft202012Validator

    check_keys(config, "")
    errors = sorted(Draft202012Validator(schema).iter_errors(config), key=lambda error: (-len(error.path), str(error.path)))
    if errors:
        raise explain_violation(errors[0])


def complete_config(
    config: Config,
    schema: Config,
    families: Mapping[str, str] = MappingProxyType({}),
    official_call: Callable[[Mapping[str, Any]], Config] = lambda model: {},
) -> Config:
    """Check a configuration and fill in the values of its preset, and the schema's defaults.

    Args:
        config: as read from YAML; not changed.
        schema: closed JSON Schema.
        families: model family -> class name of its pipeline. Class names of pipelines are not checked if none are given.
        official_call: keys of a model, and its arguments, as the official script of its family has them.

    Returns:
        A new configuration in which every key of the schema has a value.

    Raises:
        VidmemError: names the key path, what was expected and what was found.
    """
    config = deepcopy(dict(config))
    check_schema(config, schema)
    stated = deepcopy(config)
    config = over_preset(preset_of(config, schema), config)
    if not config.setdefault("models", {}) and "duplicates" not in config and not config.get("inversions"):
        raise VidmemError("the key models", "none", "the configuration", "only duplicates and inversions go without it")
    shared = fill_defaults(config.get("descriptors", {}), schema["properties"]["descriptors"], schema)["preset"]
    for inversion in config.get("inversions", {}).values():
        inversion.setdefault("descriptor", shared)
    completed = fill_defaults(config, schema, schema)
    open_networks(completed)
    if completed["sample_shards"] is None:
        # A corpus may be thousands of times larger than what is generated.
        completed["sample_shards"] = min(completed["shards"], MOST_SAMPLE_SHARDS)
    _name_static(completed)
    completed["answer"].setdefault("enforce_margin", "margin" in config.get("answer", {}))
    if "motion_grid" not in config.get("search", {}):
        grid, most = completed["flow"]["grid"], completed["search"]["motion_grid"]
        completed["search"]["motion_grid"] = max(side for side in range(1, most + 1) if grid % side == 0)
    for model in completed["models"].values():
        if model["kind"] == "diffusers" and model["drop_frames"] is None:
            # The model did not generate the frames that it was given.
            model["drop_frames"] = model.get("given_frames", 1) * (model["first_frame"] is not None)
    _follow_coverage(completed, config)
    _without_idle_keys(completed)
    settle_first_pass(completed, stated)
    _follow_families(completed, config, official_call)
    _follow_corpora(completed, config)
    _follow_group_lists(completed, config)
    check_finite(completed, "")
    _place_checkpoints(completed, families)
    check_references(completed, schema, families)
    check_against(completed)
    for name, value in completed.get(GIVEN_LIMITS, {}).items():
        check_limit(name, value, schema, ConfigKey(f"{GIVEN_LIMITS}.{name}"))
    check_sources(completed, schema)
    check_reading(completed)
    return completed


def over_preset(preset: Config, given: Config) -> Config:
    """Given keys, and those of a preset that they leave open, at any depth."""
    filled = {key: over_preset(own, given.get(key, {})) if isinstance(own, dict) else given.get(key, deepcopy(own))
              for key, own in preset.items()}  # fmt: skip
    return given | filled


def preset_of(config: Config, schema: Config) -> Config:
    """The keys that the preset of a checked configuration sets."""
    return schema["properties"]["preset"]["presets"][config["preset"]] if "preset" in config else {}


def preset_notices(config: Config, schema: Config) -> list[str]:
    """A line that names where a completed configuration departs from the sections that its preset sets; or no line."""
    sections = preset_of(config, schema)
    plain = fill_defaults(sections, schema, schema)
    _name_static(plain)
    others = [
        f"{name}.{key} is {config[name][key]} (not {value})"
        for name in sections
        if isinstance(plain[name], dict)
        for key, value in plain[name].items()
        if config[name][key] != value and key != "batch"  # which changes no number
    ]
    if "coverage" in sections and config["coverage"] != sections["coverage"]:
        others.append(f"coverage is {config['coverage']} (not {sections['coverage']})")
    return [f"Keys of the configuration replace those of preset {config['preset']}: {'; '.join(others)}"] if others else []


def _name_static(config: Config) -> None:
    """NaturalMotionFilter calls the area 'static'."""
    natural = config["motion"]["filter"]
    config["motion"]["filter"] = {"static": natural.pop("static_area")} | natural


def as_stated(config: Mapping[str, Any]) -> Config:
    """A completed configuration with the keys that a user states, so that it can be completed again."""
    natural = {"static_area" if key == "static" else key: value for key, value in config["motion"]["filter"].items()}
    stated = {key: value for key, value in config.items() if key not in (OPEN, CHOSEN)}
    return stated | {"motion": config["motion"] | {"filter": natural}}


def _without_idle_keys(config: Config) -> None:
    """Drop the optional keys of `motion` that change nothing, so that equal methods have equal definitions in a verdict."""
    motion = config["motion"]
    if not (has_only_pairs(motion) and is_whole(config)):
        motion.pop("search", None)
    if not motion["filter"].get("per_frame"):
        motion["filter"].pop("per_frame", None)


def _follow_coverage(config: Config, given: Config) -> None:
    """A corpus that is searched whole stores no frames, and has one clip for each video."""
    for name in config["corpora"].keys() & searched_corpora(config) if is_whole(config) else ():
        if given["corpora"][name].get("keep_frames"):
            where, hint = ConfigKey(f"corpora.{name}.keep_frames"), "leave it out, or set coverage: windows"
            raise VidmemError("no stored frames with coverage: whole", "keep_frames: true", where, hint)
        config["corpora"][name]["keep_frames"] = False
        for source in config["corpora"][name]["sources"]:
            source["windows"] = 1
        if BACKGROUND_GRID % config["search"]["motion_grid"]:
            if "motion_grid" in given.get("search", {}):
                expected = f"a divisor of {BACKGROUND_GRID}, the grid of the flows of whole videos"
                raise VidmemError(expected, config["search"]["motion_grid"], ConfigKey("search.motion_grid"))
            config["search"]["motion_grid"] = math.gcd(BACKGROUND_GRID, config["flow"]["grid"])


def _follow_families(config: Config, given: Config, official_call: Callable[[Mapping[str, Any]], Config]) -> None:
    """Call models of a family as its official script does, where the configuration does not say otherwise."""
    for name, model in config["models"].items():
        if model["kind"] == "diffusers":
            stated, official = given["models"][name], official_call(model)
            told = official.pop("arguments", {})
            model.update({key: value for key, value in official.items() if key not in stated})
            model["arguments"] = told | model["arguments"]


def _follow_corpora(config: Config, given: Config) -> None:
    """Give clips that were generated elsewhere the frames, size and rate of their corpus, and inversions its size.

    Keys that the configuration states stay. A copy at another rate or size would look less similar.
    """
    for name, inversion in config["inversions"].items():
        if "size" not in given["inversions"][name] and inversion["corpus"] in config["corpora"]:
            inversion["size"] = list(config["corpora"][inversion["corpus"]]["size"])
    for name, model in config["models"].items():
        corpus = config["corpora"].get(model["corpus"])
        if model["kind"] != "files" or corpus is None:
            continue
        moving = [source for source in corpus["sources"] if source.get("split") != "image"]  # pictures have no rate
        for key in (key for key in ("frames", "size", "fps", "fit", "max_damaged") if key not in given["models"][name]):
            values = [corpus[key]] if key in corpus else [source[key] for source in moving or corpus["sources"]]
            if any(value != values[0] for value in values):
                where = ConfigKey(f"models.{name}.{key}")
                raise VidmemError(f"the {key} of its samples: sources of corpus {model['corpus']} differ", values, where)
            model[key] = deepcopy(values[0])


def _follow_group_lists(config: Config, given: Config) -> None:
    """Invert all images of groups that the user has listed, unless the configuration states a number."""
    for name, inversion in config["inversions"].items():
        if not (groups := inversion.get("groups")) or "images_each" in given["inversions"][name]:
            continue
        if isinstance(groups, str) or all("list" in group and not group.get("optional") for group in groups.values()):
            inversion["images_each"] = 0


def _place_checkpoints(config: Config, families: Mapping[str, str]) -> None:
    """Set the path of every model with an official checkpoint to its folder of converted files: one folder a checkpoint."""
    loaded = [(f"models.{name}", model) for name, model in config["models"].items() if model["kind"] == "diffusers"]
    for name, model in loaded + [(f"inversions.{name}", model) for name, model in config["inversions"].items()]:
        where, checkpoint = ConfigKey(name), model.get("checkpoint")
        if "trained" in model:
            _place_trained(config["train"], model, where)
        root = paths.run_folder(config["run"])
        folder = paths.CONVERTED_MODEL.at(root, conversion=conversion_of(checkpoint)) if checkpoint else None
        if model.get("path", folder) is None or (checkpoint and model.get("path", folder) != folder):
            got = sorted(key for key in ("path", "checkpoint") if key in model)
            raise VidmemError("a path, or a checkpoint to convert", got or "neither", where)
        if checkpoint is None:
            continue
        model["path"] = folder
        made = families.get(checkpoint["layout"], model["pipeline"])
        if model["pipeline"] != made:
            raise VidmemError(f"{made} for layout {checkpoint['layout']}", model["pipeline"], where.inner("pipeline"))


def _place_trained(train: Config, model: Config, where: ConfigKey) -> None:
    """Set the path of a model that the audit trains itself."""
    if model["trained"] not in train["models"]:
        raise VidmemError(f"a kind of train.models: {list(train['models'])}", model["trained"], where.inner("trained"))
    folder = f"{train['output']}/{model['trained']}"
    if model.setdefault("path", folder) != folder or "checkpoint" in model or parts_of(model):
        hint = "leave out path, checkpoint, adapters and components"
        raise VidmemError("a trained model without other files", "both", where.inner("trained"), hint)


def conversion_of(checkpoint: Config) -> str:
    """Name of the folder that an official checkpoint is converted to: its layout, and a digest of the checkpoint's keys.

    >>> conversion_of({"layout": "ramvid", "file": "a.pt"}) == conversion_of({"file": "a.pt", "layout": "ramvid"})
    True
    """
    text = json.dumps(checkpoint, sort_keys=True)
    return f"{checkpoint['layout']}-{hashlib.sha256(text.encode()).hexdigest()[:8]}"
