"""The steps in the names of samples, before the first job: a wrong pattern is refused, and what was recognized is named."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Sequence
from contextlib import suppress
from pathlib import Path

from ..._base.identity import hash_text
from ..._base.text import short_name, some
from ..._config.schema import Config
from ...errors import VidmemError
from ..listing.samples.listing import list_made
from ..listing.trainers.checkpoint_files import find_weights
from ..listing.trainers.name_parts import split_tile
from ..listing.trainers.other_trainers import OTHER_TRAINER
from ..listing.trainers.sample_names import AUTO, NONE, SampleName, names_setting, read_sample_names
from ..listing.trainers.user_pattern import CHOICES, USER_PATTERN, WHERE, compile_pattern

MAX_NAMED_RUNS = 4
NAME_LENGTH = 60


def sample_names_key(setting: object) -> dict[str, str]:
    """The key `sample_names` of a configuration; {} for the default.

    Raises:
        VidmemError: the setting is no text, or a malformed pattern.
    """
    if not isinstance(setting, str):
        raise VidmemError("a text", repr(setting), WHERE, CHOICES)
    if setting not in (AUTO, NONE):
        compile_pattern(setting)
    return {} if setting == AUTO else {"sample_names": setting}


def check_sample_names(config: Config) -> None:
    """Raise VidmemError if the configuration has a pattern that is malformed, or that matches no sample."""
    setting = names_setting(config)
    if setting in (AUTO, NONE):
        return
    compile_pattern(setting)
    models = {name: model for name, model in config["models"].items() if model["kind"] == "files"}
    if not models:
        raise VidmemError("a folder or a list of samples", "none", WHERE, "name one with --generated, or state auto")
    samples = []
    for name, model in models.items():
        with suppress(VidmemError):  # the check of that folder says what is wrong
            samples += [one for one in list_made(name, model) if one.file]
    if samples and not read_sample_names([one.file for one in samples], setting):
        hint = "a template describes a whole name, and * stands for any text"
        if any("frames" in one.item.read_as for one in samples):
            hint = "numbered images were read as one video; --sequences never keeps them apart"
        example = short_name(split_tile(samples[0].file)[0], NAME_LENGTH)
        raise VidmemError(f"a pattern that matches a sample, such as {example}", setting, WHERE, hint)


def digest_weights(config: Config) -> str:
    """Digest of the paths of the weights near all samples. A trainer saves and deletes weights without touching a sample."""
    paths: list[str] = []
    for name, model in config["models"].items():
        if model["kind"] == "files":
            with suppress(VidmemError):  # the check of that folder says what is wrong
                files = [one.file for one in list_made(name, model) if one.file]
                names = read_sample_names(files, names_setting(config), Path(model["path"]))
                weights = find_weights(Path(model["path"]), names)
                paths += map(
                    ascii, [*weights.paths.items(), *weights.left_over.values(), *weights.doubtful, *weights.abandoned]
                )
    return hash_text("\n".join(sorted(paths)))


def step_lines(files: Sequence[str], setting: str) -> list[str]:
    """Lines of the inventory: one for each run, and one on the files without a step. Ordinary samples give none."""
    names = read_sample_names(files, setting)
    if not names and setting in (AUTO, NONE):
        return []
    runs = defaultdict[str, dict[str, SampleName]](dict)
    for file, name in names.items():
        runs[name.run][file] = name
    lines = [f"  checkpoints: {_run_in_words(runs[run])}" for run in sorted(runs)[:MAX_NAMED_RUNS]]
    if len(runs) > MAX_NAMED_RUNS:
        lines.append(f"  checkpoints: {some(len(runs) - MAX_NAMED_RUNS, 'more run')}")
    if others := {split_tile(file)[0] for file in files if file not in names}:
        example = short_name(min(others), NAME_LENGTH)
        lines.append(f"  without a step: {some(len(others), 'file')}, such as {example} (--sample-names)")
    return lines


def _run_in_words(names: dict[str, SampleName]) -> str:
    file, last = max(names.items(), key=lambda pair: (pair[1].step or 0, pair[1].epoch or 0))
    steps = {name.step for name in names.values() if name.step is not None}
    epochs = {name.epoch for name in names.values() if name.step is None and name.epoch is not None}
    if epochs and steps == {0}:  # the base model, in a run that counts in epochs
        epochs.add(steps.pop())
    text = " and ".join(_range(numbers, unit) for unit, numbers in (("step", steps), ("epoch", epochs)) if numbers)
    if last.run:
        text += f" of {short_name(last.run, NAME_LENGTH)}"
    if prompts := {name.prompt for name in names.values()} - {""}:
        text += f", {some(len(prompts), 'prompt')}"
    if last.trainer not in (OTHER_TRAINER, USER_PATTERN):
        return f"{text}, as {last.trainer} names them"
    position = f"epoch {last.epoch}" if last.step is None else f"step {last.step}"
    return f"{text}; {short_name(file, NAME_LENGTH)} is read as {position} (--sample-names)"


def _range(numbers: Collection[int], unit: str) -> str:
    if len(numbers) == 1:
        return f"{unit} {min(numbers)}"
    return f"{some(len(numbers), unit)} ({min(numbers)} to {max(numbers)})"
