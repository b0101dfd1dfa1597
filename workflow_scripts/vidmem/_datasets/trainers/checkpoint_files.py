"""Find the weights that a trainer saved at the steps of its samples.

No file is opened, and only a few folders are listed. In doubt no weights are named. Standard library only.
"""

from __future__ import annotations

import math
import os
import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import islice
from pathlib import Path
from typing import NamedTuple

from ..._base.machine.faults import suppress_file_faults
from .conventions import AI_TOOLKIT, MUSUBI, ONE_TRAINER, ONE_TRAINER_START, SD_SCRIPTS
from .name_parts import EMA, FOOTAGE_SUFFIXES, NO_EMA, SAMPLE_WORD, matched_parts, only_says_samples, words_of
from .runs import Run, RunKey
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
_OF_KOHYA = re.compile(r"(?P<run>.+)-(?:step(?P<step>\d{8})|(?P<epoch>\d{6}))")
_CONVENTIONS = {
    SD_SCRIPTS: _OF_KOHYA,
    MUSUBI: _OF_KOHYA,
    AI_TOOLKIT: re.compile(r"(?!CRITIC_)(?P<run>.+?)(?:_LoRA)?_(?P<step>\d{9})(?:_high_noise|_low_noise)?"),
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


def find_weights(samples: Path, names: Iterable[SampleName]) -> dict[Checkpoint, Path]:
    """Run, step and epoch -> the file or folder with its weights. A checkpoint whose weights are not found is absent.

    Args:
        samples: the folder of the samples, or their list.
        names: what read_sample_names gave for all of them.
    """
    root = samples.parent if os.path.isfile(samples) else samples
    runs = defaultdict[tuple[Run, str], set[Checkpoint]](set)
    for name in names:
        run = name.origin or Run(name.run, RunKey((), name.run, "", ""))
        runs[run, name.trainer].add((name.run, name.step, name.epoch))

    claims: dict[tuple[Path, RunKey], Checkpoint] = {}
    # A restart overwrites the files of the same steps, so its claim replaces the earlier one.
    for run, trainer in sorted(runs, key=lambda pair: pair[0].started):
        saved = _saved_by(root, run, trainer)
        for checkpoint in sorted(runs[run, trainer], key=str):
            if fitting := [one for one in saved if _is_at(one, checkpoint)]:
                claims[min(fitting, key=_preference).path, run.key] = checkpoint
    n_runs = Counter(path for path, _ in claims)
    return {checkpoint: path for (path, _), checkpoint in claims.items() if n_runs[path] == 1}


def _is_at(saved: _Saved, checkpoint: Checkpoint) -> bool:
    _, step, epoch = checkpoint
    return saved.epoch == epoch if step is None else saved.step == step


def _preference(saved: _Saved) -> tuple[int, bool, float, Path]:
    """A file comes before a folder, exported weights before a trainer's state, and a later save before an earlier one."""
    suffix = saved.path.suffix
    kind = WEIGHT_SUFFIXES.index(suffix) if suffix in WEIGHT_SUFFIXES else len(WEIGHT_SUFFIXES)
    return kind, not saved.path.parent.name.endswith("weights"), -(saved.time or 0), saved.path


def _saved_by(root: Path, run: Run, trainer: str) -> list[_Saved]:
    """The weights of a run, from the nearest folder that has any."""
    if trainer == ONE_TRAINER and run.key.variant == NO_EMA:  # it saves the average
        return []
    for home in _homes(root, run.key):
        saved = [one for path in _candidates(home) if (one := _read(path, trainer)) and _holds_weights(path)]
        if own := _of_run(saved, run.key, trainer, home):
            return [one for one in own if _is_in_time(one, run)]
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


def _holds_weights(path: Path) -> bool:
    """Whether a path is a file of weights, or a folder that has such a file or at least no samples."""
    if not os.path.isdir(path):
        return path.suffix in WEIGHT_SUFFIXES and os.path.isfile(path)
    entries = _entries(path)
    if any(entry.suffix in WEIGHT_SUFFIXES or entry.name == "model_index.json" for entry in entries):
        return True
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
    if _NO_WEIGHTS.search(stem):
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


def _is_in_time(saved: _Saved, run: Run) -> bool:
    """Whether weights were saved by this start of a run, and not by an earlier or a later one."""
    if saved.time is not None:
        return run.started <= saved.time < run.replaced
    if run.started == -math.inf and run.replaced == math.inf:
        return True
    with suppress_file_faults(OSError):
        return run.started <= saved.path.stat().st_mtime < run.replaced
    return False
