"""Find the weights that a trainer saved at the steps of its samples.

No file is opened, and only a few folders are listed. In doubt no weights are named. Standard library only.

Special cases:
    * Weights are sought in the folder of a run's samples, and above it if that has a name such as `samples`. Folders such as
      `checkpoints` and `save` in these places count, too.
    * The known names are `cat-step00000500.safetensors` and `cat-000003.safetensors` of sd-scripts and musubi-tuner,
      `cat_000000500.safetensors` of ai-toolkit, `save/*-save-500-3-20.safetensors` and the backups of OneTrainer,
      `checkpoint-500/` of SimpleTuner and diffusers, `lora_weights/000500/` and `finetrainers_step_500/` of finetrainers, and
      `ckpts/*-gs00500.safetensors` of EveryDream. The padding does not matter.
    * The final `cat.safetensors` states no step, and is not named. Nor are weights that two runs could own, or a tensor of
      samples.
    * No weights are named for TensorBoard's samples, because many scripts log the epoch as the step. Those of wandb's samples
      lie elsewhere, and are not found.
    * If ai-toolkit saves two experts, the file for high noise is named.
    * A later start overwrites the weights of the steps that it reaches. So a file is named only if its date shows that it was
      saved with the samples. Without dates, it is named if no other known start may have reached its step.
"""

from __future__ import annotations

import os
import re
from collections import defaultdict
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from itertools import islice
from pathlib import Path
from typing import NamedTuple

from ...._base.machine.faults import suppress_file_faults
from ..roles.vocabulary import SAMPLE_WORD
from .conventions import AI_TOOLKIT, MUSUBI, ONE_TRAINER, ONE_TRAINER_START, SD_SCRIPTS, TENSORBOARD
from .file_dates import date_of, root_of
from .name_parts import (
    EMA,
    FOOTAGE_SUFFIXES,
    NO_EMA,
    is_named_as_samples,
    matched_parts,
    only_says_samples,
    words_of,
)
from .overwriting import abandoned_samples, is_only_writer, saving_period
from .runs import Origin, RunKey
from .sample_names import SampleName
from .step_numbers import EPOCH, STEP, worded_numbers

WEIGHT_SUFFIXES = (".safetensors", ".ckpt", ".pt", ".pth", ".bin", ".pkl")
"""In the order of preference."""
MAX_ENTRIES = 50_000
"""Most entries of one folder that are looked at."""
MAX_LEVELS_UP = 2
_WEIGHTS_WORD = re.compile(
    r"(checkpoint|ckpt|model|weight|lora|save|embed|embedding|hypernetwork|adapter)s?|learned|pytorch|finetrainers|unet",
    re.IGNORECASE,
)
"""Words that say that something holds weights. They name no run."""
_NO_WEIGHTS = re.compile(
    r"(?<![a-z])(optim|optimizer|scheduler|states?|critic|discriminator|latents?|rng|tmp)(?![a-z])", re.IGNORECASE
)
_OF_KOHYA = re.compile(r"(?P<run>.+?)(?:[-_]step[-_]?(?P<step>\d+)|-(?P<epoch>\d+))")
_CONVENTIONS = {
    SD_SCRIPTS: _OF_KOHYA,
    MUSUBI: _OF_KOHYA,
    AI_TOOLKIT: re.compile(r"(?!CRITIC_)(?P<run>.+?)(?:_LoRA)?_(?P<step>\d+)(?:_high_noise|_low_noise)?"),
    ONE_TRAINER: re.compile(ONE_TRAINER_START + r"(?:save|backup)-(?P<step>\d+)-\d+-\d+"),
}
_KOHYA_DEFAULT_NAMES = ("at", "epoch")
_FOLDER_OF_PROMPT = re.compile(r"\d+ - .*")

Checkpoint = tuple[str, int | None, int | None]
"""Run, step and epoch."""


class _Saved(NamedTuple):
    """A file or folder of weights, and what its name states. `time` is in seconds since 1970."""

    path: Path
    name: str
    step: int | None
    epoch: int | None
    time: float | None = None


class SavedWeights(NamedTuple):
    """What the weights near some samples show.

    Attributes:
        paths: the file or folder of each checkpoint, where it is the one that made the samples.
        doubtful: the checkpoints whose weights have the right name, but may be of another start of the trainer.
        abandoned: the files of the samples that a rollback has left behind.
        left_over: the weights that made those samples, where they still exist.
    """

    paths: dict[Checkpoint, Path]
    doubtful: set[Checkpoint]
    abandoned: set[str]
    left_over: dict[Checkpoint, Path]


def find_weights(samples: Path, names: Mapping[str, SampleName]) -> SavedWeights:
    """Find the weights that made the samples of each checkpoint.

    Args:
        samples: the folder of the samples, or their list.
        names: what read_sample_names gave for all of them.
    """
    runs = {(name.origin.key, name.trainer) for name in names.values()}
    with_samples = _paths_with_samples(root_of(samples), names)
    saved = {run: _saved_by(root_of(samples), *run, with_samples) for run in runs}
    of_final_weights = {key.name for key, _ in runs}  # cat-2.safetensors may end the run cat-2, and be no epoch of cat
    present = set[Checkpoint]()
    of_rounds: dict[str, Path] = {}
    for file in sorted({name.origin.round.files[0] for name in names.values()}):
        name = names[file]
        fitting = [one for one in saved[name.origin.key, name.trainer] if _is_at(one, name)]
        if fitting := [one for one in fitting if one.path.stem not in of_final_weights]:
            present.add((name.run, name.step, name.epoch))
        if own := [one for one in fitting if _has_made(one, name.origin, names)]:
            of_rounds[file] = min(own, key=_preference).path

    abandoned = abandoned_samples(names, of_rounds)
    claims = defaultdict[Path, set[Checkpoint]](set)
    left_over: dict[Checkpoint, Path] = {}
    for file, path in of_rounds.items():
        checkpoint = (names[file].run, names[file].step, names[file].epoch)
        if file in abandoned:
            left_over[checkpoint] = path
        else:
            claims[path].add(checkpoint)
    paths = {checkpoint: path for path, owners in claims.items() if len(owners) == 1 for checkpoint in owners}
    return SavedWeights(paths, present - paths.keys(), abandoned, left_over)


def _paths_with_samples(root: Path, files: Iterable[str]) -> set[str]:
    """The absolute paths of the files that hold some samples, and of the folders above them."""
    paths = {Path(os.path.abspath(root / file)) for file in {re.sub(r"#\d+( \(.*\))?$", "", file) for file in files}}
    folders = {path.parent for path in paths}
    return {*map(str, paths | folders), *(str(above) for folder in folders for above in folder.parents)}


def _is_at(saved: _Saved, name: SampleName) -> bool:
    return saved.epoch == name.epoch if name.step is None else saved.step == name.step


def _has_made(saved: _Saved, origin: Origin, names: Mapping[str, SampleName]) -> bool:
    """Whether weights of the right name were saved with these samples. A later start overwrites the files of its steps."""
    if saved.time is not None and origin.round.first_time:
        time = saved.time + (origin.zone_shift or 0)
    elif origin.zone_shift is not None:
        # A folder keeps its date when its files are overwritten.
        files = [path for path in _entries(saved.path) if path.suffix in WEIGHT_SUFFIXES]
        time = max(date_of(path) or 0 for path in files or [saved.path])
    else:
        return is_only_writer(origin, names)
    earliest, latest = saving_period(origin)
    return earliest <= time <= latest


def _preference(saved: _Saved) -> tuple[int, bool, float, Path]:
    """A file comes before a folder, exported weights before a trainer's state, and a later save before an earlier one."""
    suffix = saved.path.suffix
    kind = WEIGHT_SUFFIXES.index(suffix) if suffix in WEIGHT_SUFFIXES else len(WEIGHT_SUFFIXES)
    return kind, not saved.path.parent.name.endswith("weights"), -(saved.time or 0), saved.path


def _saved_by(root: Path, key: RunKey, trainer: str, with_samples: Container[str]) -> list[_Saved]:
    """The weights with the name of a run, from the nearest folder that has any."""
    if trainer == ONE_TRAINER and key.variant == NO_EMA:  # it saves the average
        return []
    if trainer == TENSORBOARD:  # many scripts log the epoch as its step
        return []
    for home in _homes(root, key):
        saved = [one for path in _candidates(home) if (one := _read(path, trainer)) and _holds_weights(path, with_samples)]
        if own := _of_run(saved, key, trainer, home):
            return own
    return []


def _homes(root: Path, key: RunKey) -> Iterator[Path]:
    """The folder of a run's samples, and those above it that still belong to this run."""
    home = root.joinpath(*key.folders)
    yield home
    for _ in range(MAX_LEVELS_UP):
        name = _name_of(home)
        is_of_run = only_says_samples(name) or _FOLDER_OF_PROMPT.fullmatch(name) or name == key.name
        if not is_of_run or name.lower() in ("output", "outputs", "results"):
            return
        home = Path(os.path.normpath(home / os.pardir))
        yield home


def _name_of(folder: Path) -> str:
    return os.path.basename(os.path.abspath(folder))


def _entries(folder: Path) -> list[Path]:
    """What is visible in a folder; nothing if it cannot be listed, because the answer does not depend on the weights."""
    with suppress_file_faults(OSError, ValueError), os.scandir(folder) as entries:
        return [folder / entry.name for entry in islice(entries, MAX_ENTRIES) if not entry.name.startswith(".")]
    return []


def _candidates(home: Path) -> Iterator[Path]:
    for path in _entries(home):
        if path.name == "backup" or all(map(_WEIGHTS_WORD.fullmatch, words_of(path.name))):
            yield from _entries(path)
        elif path.suffix.lower() not in FOOTAGE_SUFFIXES:
            yield path


def _may_be_weights(file: Path, with_samples: Container[str]) -> bool:
    return file.suffix in WEIGHT_SUFFIXES and os.path.abspath(file) not in with_samples


def _holds_weights(path: Path, with_samples: Container[str]) -> bool:
    """Whether a path is a file of weights, or a folder that has such a file or at least no samples."""
    if not os.path.isdir(path):
        return _may_be_weights(path, with_samples) and os.path.isfile(path)
    entries = _entries(path)
    if any(_may_be_weights(entry, with_samples) or entry.name == "model_index.json" for entry in entries):
        return True
    if os.path.abspath(path) in with_samples:
        return False
    is_named_so = any(map(_WEIGHTS_WORD.fullmatch, words_of(f"{path.parent.name} {path.name}"))) or "backup" in path.name
    return is_named_so and not any(
        entry.suffix.lower() in FOOTAGE_SUFFIXES or only_says_samples(entry.name) for entry in entries
    )


def _read(path: Path, trainer: str) -> _Saved | None:
    """What the name of a file or folder states; None if it has no step and no epoch."""
    stem = path.stem if path.suffix in WEIGHT_SUFFIXES else path.name
    if trainer in _CONVENTIONS:
        if not (match := _CONVENTIONS[trainer].fullmatch(stem)):
            return None
        parts = matched_parts(trainer, "", match)
        return _Saved(path, parts.name, parts.step, parts.epoch, parts.time)
    if _NO_WEIGHTS.search(stem) or is_named_as_samples(path.name):
        return None
    if numbers := worded_numbers(stem):
        values = {number.unit: number.value for number in numbers}
        name = stem[: min(number.start for number in numbers)] + stem[max(number.end for number in numbers) :]
        return _Saved(path, re.sub(r"[a-z_]+=[\d.]+", "", name), values.get(STEP), values.get(EPOCH))  # Lightning's metrics
    bare = re.fullmatch(r"(|.*[-_])(\d{1,9})", stem)
    return _Saved(path, bare[1], int(bare[2]), None) if bare else None


def _own_words(name: str) -> frozenset[str]:
    words = words_of(name.lower())
    return frozenset(word for word in words if not _WEIGHTS_WORD.fullmatch(word) and not SAMPLE_WORD.fullmatch(word))


def _of_run(saved: Sequence[_Saved], key: RunKey, trainer: str, home: Path) -> list[_Saved]:
    """The weights that have the name of a run. Samples without a name take that of their folder, or the only one."""
    if trainer in (SD_SCRIPTS, MUSUBI):
        return [one for one in saved if one.name in ((key.name,) if key.name else _KOHYA_DEFAULT_NAMES)]
    if trainer == ONE_TRAINER:
        return [one for one in saved if one.name == key.name]
    is_average = key.variant.upper() == EMA
    by_words = defaultdict[frozenset[str], list[_Saved]](list)
    for one in saved:
        words = _own_words(one.name)
        if ("ema" in words) == is_average:
            by_words[words - {"ema"}].append(one)
    if not key.name and len(by_words) == 1:
        return by_words.popitem()[1]
    return by_words[_own_words(key.name or _name_of(home))] or by_words[frozenset()]
