"""The arguments of `vidmem.invert` as a checked configuration with one corpus and one inversion."""

from __future__ import annotations

import json
import math
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from ..._base.text import short_name, some
from ..._base.where import ConfigKey
from ..._config.schema import Config
from ..._inputs.datasets.layouts import is_still
from ..._inputs.setup.folder_audit import completed_config, with_source_keys
from ..._inputs.setup.sides import add_keys, settle
from ..._models.saved_configs import per_latent
from ..._models.trainer_outputs import place_trainings, unloaded_weights
from ...errors import VidmemError
from ..method.plans import OWN_SAMPLER, PRESETS, InversionPlan, configured_plan
from ..planning.needs import unfit_settings
from .items import ListedItem, listed_items, usual_length
from .options import Options

PRESET = "general"
NAME = "model"
"""Name of the inversion in the configuration."""


@dataclass(frozen=True)
class Settings:
    """What is inverted, and how.

    Attributes:
        corpus, inversion: completed entries of the configuration.
        items: the items, and after them the held-out ones.
        choices: what was chosen for the user, in sentences.
    """

    corpus: Config
    inversion: Config
    items: list[ListedItem]
    choices: list[str]

    @property
    def plan(self) -> InversionPlan:
        """The plan of each inversion."""
        return configured_plan(self.inversion, replays=self.inversion["replays"])

    @property
    def usable(self) -> list[ListedItem]:
        """The items that can be read and are long enough."""
        return [one for one in self.items if not one.why_unfit(self.corpus["frames"])]

    @property
    def uncaptioned(self) -> list[str]:
        """The names of the usable items without a caption."""
        return [one.item.name for one in self.usable if not one.item.caption]

    @property
    def notes(self) -> list[str]:
        """The choices, and which items get the empty prompt in place of a caption."""
        if self.plan.mode != "caption" or not (bare := self.uncaptioned):
            return self.choices
        lacking = f"{some(len(bare), 'item')} without a caption, such as {short_name(bare[0], 100)}"
        return [*self.choices, f"The model gets the empty prompt for {lacking}. A caption would reveal more memorization."]


def settings_of(
    sides: Mapping[str, Config], entry: Config, folder: Path | None, is_prompted: bool, options: Options
) -> Settings:
    """Complete and check the settings, and choose what the caller has left open.

    Args:
        sides: keys of the sources 'training' and perhaps 'held-out'.
        entry: keys of the model; folder: its JSON files, or None if it is loaded already.
        is_prompted: whether its pipeline takes a prompt.

    Raises:
        VidmemError: a wrong setting, or no item that the model could replicate.
    """
    config = _configuration(sides, entry, is_prompted, options)
    added, notes = settle(config)
    add_keys(config, added)
    corpus, inversion = config["corpora"]["training"], config["inversions"][NAME]
    for file, key in (unloaded_weights(inversion) if folder else {}).items():
        remedy = " If it is your fine-tuning, give it with --adapter." * (key == "adapters")
        notes.append(f"{json.dumps(file)} lies beside the model and is not loaded.{remedy}")
    items = listed_items(corpus)
    unit = per_latent(folder)[1] if folder else None
    if not options.frames and unit and unit > 1 and (length := usual_length(items, unit)) < inversion["frames"]:
        notes.append(f"Most items are shorter than the model's usual {inversion['frames']} frames, so {length} are inverted.")
        corpus["frames"] = inversion["frames"] = length
    settings = Settings(corpus, inversion, items, notes)
    if all(one.is_held_out for one in settings.usable):
        longest = max(one.count for one in items if not one.is_held_out)
        hint = f"--frames {(longest - 1) // (unit or 1) * (unit or 1) + 1} inverts shorter samples" if longest else ""
        got = f"{items[0].item.name}: {items[0].why_unfit(corpus['frames'])}"
        raise VidmemError("an item that can be inverted", got, "the items", hint)
    if inversion.get("first_frame") and inversion["frames"] == 1:
        raise VidmemError("videos for a model that is given their first frame", "one frame", inversion["pipeline"])
    if not all(is_still(one.item) for one in settings.usable):
        several = f"{corpus['frames']} frames of each video are inverted, at {corpus['sources'][0]['fps']:g} Hz"
        notes.append(f"Only the first {several if corpus['frames'] > 1 else 'frame of each video is inverted'}.")
    inversion["mode"] = _mode(settings, is_prompted, options.mode)
    for key, found, remedy in unfit_settings(inversion, folder):
        raise VidmemError("settings that fit each other and the model", found, f"the setting {key}", remedy)
    return settings


def _configuration(sides: Mapping[str, Config], entry: Config, is_prompted: bool, options: Options) -> Config:
    preset = options.preset or PRESET
    if preset not in PRESETS:
        raise VidmemError(f"one of {', '.join(PRESETS)}", preset, "the preset")
    reading = {"captions": "sidecar"} | ({"fps": entry["fps"]} if entry.get("fps") else {})
    settings = with_source_keys("invert", {name: reading | keys for name, keys in sides.items()}, {})
    for source in settings["corpora"]["training"]["sources"]:
        if source["kind"] == "folder" and entry["frames"] == 1:  # for a model of images, numbered images are no video
            source["sequences"] = "never"
    settings["corpora"]["training"] |= {"frames": entry["frames"], "size": list(entry["size"])}
    inversion = {key: value for key, value in entry.items() if key != "steps"}
    inversion |= {"corpus": "training", "preset": preset, "slots": 1, "replays": 1, "offload": options.offload or "none"}
    inversion |= {"mode": options.mode or ("" if is_prompted else "none"), "plan": _plan(entry, preset, is_prompted, options)}
    inversion |= {"descriptor": options.descriptor} if options.descriptor else {}
    del settings["models"]  # nothing is generated from prompts; the schema allows that where `duplicates` names the corpus
    settings |= {"duplicates": "training", "inversions": {NAME: inversion}}
    place_trainings(settings)
    try:
        return completed_config(settings)
    except VidmemError as error:  # the caller has written no configuration
        where = error.where
        if isinstance(where, ConfigKey) and (key := where.below(f"inversions.{NAME}") or where.below("corpora.training")):
            where = f"the option {key.replace('scheduler', 'sampler')}"
        raise VidmemError(error.expected, error.got, where, error.hint) from error


def _plan(entry: Config, preset: str, is_prompted: bool, options: Options) -> Config:
    """Changes of a preset. Those of the paper stay as they are, unless the caller changes them."""
    own, changes = PRESETS[preset], dict(options.plan or {})
    if options.max_steps:
        changes["steps"] = options.max_steps
    if options.steps:
        changes.setdefault("sampler_steps", options.steps)
    if preset == PRESET:
        changes.setdefault("sampler_steps", min(own.sampler_steps, entry.get("steps") or own.sampler_steps))
    if (is_prompted or entry.get("first_frame")) and (preset == PRESET or options.guidance):
        changes.setdefault("scales", sorted({1.0, max(1.0, float(entry.get("guidance", 1)))}))
    if options.sampler and (own.sampler != OWN_SAMPLER or options.mode in ("prompt", "embedding")):
        changes.setdefault("sampler", options.sampler)  # else the pipeline samples, with that scheduler
    steps, period = changes.get("steps"), own.weights.check_every
    if isinstance(steps, int) and steps > 0 and "check_every" not in changes:  # the last step must end with a test
        tests = next(count for count in range(math.ceil(steps / period), steps + 1) if steps % count == 0)
        changes["check_every"] = steps // tests
    return changes


def _mode(settings: Settings, is_prompted: bool, stated: str | None) -> str:
    """How the model is conditioned. If the mode caption is stated, every item needs one."""
    mode, bare = settings.plan.mode, settings.uncaptioned
    if not is_prompted or mode != "caption" or not bare:
        return mode
    if stated:
        hint = "put a .txt beside each file, or take the mode empty"
        raise VidmemError("a caption of every item", f"none of {bare[0]}", "the mode caption", hint)
    if any(one.item.caption and not one.is_held_out for one in settings.usable):
        return mode
    settings.choices.append(
        "The items have no captions, so the model gets the empty prompt. Captions reveal more memorization."
    )
    return "empty"
