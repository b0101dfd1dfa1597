"""The names that known trainers give their samples. Each is so distinct that one file is enough to recognize it.

docs/reference/trainers.md has an example of each. Standard library only.

Special cases:
    * Earlier versions of sd-scripts put the time first, as in `cat_20230401120000_000500_00.png`. The names of musubi-tuner
      end in `.mp4` or `_000.png`.
    * `e000000` of `--sample_at_first`, and SimpleTuner's `benchmarks/base_model/`, are step 0, which may be the base model.
    * A run with some samples by step and others by epoch gives two series, because the names do not say how long an epoch is.
    * For sd-scripts, musubi-tuner and finetrainers, a run that begins above step 100,000 needs round or evenly spaced steps.
      Other such numbers are taken for dates or seeds.
    * The names in wandb's folder have no prompt.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import replace

from .name_parts import NO_EMA, NameParts, matched_parts
from .step_numbers import are_dates_or_seeds

SD_SCRIPTS = "sd-scripts"
MUSUBI = "musubi-tuner"
AI_TOOLKIT = "ai-toolkit"
ONE_TRAINER = "OneTrainer"
SIMPLE_TUNER = "SimpleTuner"
FINETRAINERS = "finetrainers"
DIFFUSERS = "diffusers"
WANDB = "wandb"
TENSORBOARD = "TensorBoard"
EVERY_DREAM = "EveryDream"

ONE_TRAINER_START = r"(?P<run>[^/]*?)[-_ ]?(?:(?P<time>\d{4}-\d\d-\d\d_\d\d-\d\d-\d\d)-)?"
"""How OneTrainer begins the names of samples and of weights. Its first versions wrote no time."""
_KOHYA_RUN = r"(?:(?P<run>[^/]*)_)?"
_KOHYA = _KOHYA_RUN + r"(?:e(?P<epoch>\d{6})|(?P<step>\d{6,7}))_(?P<prompt>\d{2,4})_(?P<time>\d{14})(?:_-?\d+)?"
_SIMPLE_TUNER_PROMPT = r"(?P<prompt>[^/]+?)_(?:\d+x\d+|\(\d+, \d+\))"

_PATTERNS = (
    # An image inside an event file, as the listing names it. The time is that at which the trainer started.
    (TENSORBOARD, r"[^/]*tfevents(?:\.(?P<time>\d{10}))?[^/]*/(?P<prompt>.+)/step_(?P<step>\d{1,12})_\d+"),
    # `sample_image_inference` of musubi-tuner. It numbers an image as the first frame of a video.
    (MUSUBI, _KOHYA + r"(?:_0\d\d|(?=\.mp4))"),
    # `sample_image_inference` of sd-scripts, which is alike for all its models.
    (SD_SCRIPTS, _KOHYA),
    # Earlier versions put the time first. Other programs write microseconds there, so a large step must be round.
    (
        SD_SCRIPTS,
        _KOHYA_RUN + r"(?P<time>\d{14})_(?:e(?P<epoch>\d{6})|(?P<step>0[0-4]\d{4}|\d{4}[05]0))_(?P<prompt>\d{2,3})(?:_-?\d+)?",
    ),
    # jobs/process/BaseSDTrainProcess.py
    (AI_TOOLKIT, r"(?P<time>\d{10}|\d{13})__?(?P<step>00\d{7})_(?P<prompt>\d+)"),
    # modules/trainer/GenericTrainer.py
    (
        ONE_TRAINER,
        r"(?:(?P<prompt>\d+ -[^/]*?|custom)(?P<no_ema> - no-ema)?/)?"
        + ONE_TRAINER_START
        + r"training-sample-(?P<step>\d+)-(?P<epoch>\d+)-\d+",
    ),
    # helpers/training/validation*.py
    (SIMPLE_TUNER, r"step_(?P<step>\d{1,7})_" + _SIMPLE_TUNER_PROMPT),
    (SIMPLE_TUNER, r"(?P<base_model>benchmarks/base_model/)" + _SIMPLE_TUNER_PROMPT + r"(?:_\d+)?"),
    # trainer/*/trainer.py. The number after the step is the process. Earlier versions lack the time, or the index too.
    (
        FINETRAINERS,
        r"(?P<input>(?:control|input)(?:_[a-z]+)?-)?"
        r"(?:validation|final)-(?!20\d\d-\d\d-\d\d)(?P<step>0|[1-9]\d{0,6})-(?:0|[1-9]\d{0,2})-(?:(?P<index>\d)-)?"
        r"(?P<prompt>[^/]*?)(?:-(?P<time>\d{10}))?",
    ),
    # train_instruct_pix2pix_sdxl.py and train_gligen_text.py. The other examples hand their samples to a tracker.
    (DIFFUSERS, r"step_(?P<step>\d{1,7})_val_img_(?P<prompt>\d+)"),
    (DIFFUSERS, r"generated-images-(?P<step>\d{6})-(?P<prompt>\d\d)"),
    # `_wb_filename`: the key, the step and an id. Outside wandb's own folders, only the usual keys are trusted.
    (WANDB, r"media/(?:images|videos)/(?P<prompt>.+)_(?P<step>\d{1,7})_(?P<digest>[0-9a-f]{20}|[0-9a-f]{8})"),
    (WANDB, r"(?P<prompt>(?i:val|test|sample|eval|final)[^/]*)_(?P<step>\d{1,7})_(?P<digest>[0-9a-f]{20})"),
    (EVERY_DREAM, r"gs(?P<step>\d{5,7})-(?P<prompt>\d+)-(?P<variant>(?:non_?)?ema(?=_))?[^/]*"),
)
_CONVENTIONS = [(trainer, re.compile(rf"(?:^|/){pattern}\.\w+$")) for trainer, pattern in _PATTERNS]
_TELLING_PART = re.compile(r"_e?\d{6}_\d\d_\d{14}|\d{14}_e?\d{6}_\d\d|^\d{13}_+\d{9}_\d|-training-sample-|^step_\d+_")
"""What still marks a sample after a copy or an upscaler has added to its name."""


def is_named_by_trainer(path: str) -> bool:
    """Whether a file in a folder of samples is named as a trainer does, even if the name was extended later."""
    return bool(read_by_convention(path) or _TELLING_PART.search(path.rpartition("/")[2]))


def read_by_conventions(paths: Iterable[str]) -> dict[str, NameParts]:
    """Relative path -> what it states, for the files that known trainers have named.

    Other programs write names of the same form, with a date or a seed in the place of the step. Their files are absent.
    """
    runs = defaultdict[tuple[str, str], dict[str, NameParts]](dict)
    for path in paths:
        if parts := read_by_convention(path):
            runs[parts.trainer, parts.name][path] = parts
    known: dict[str, NameParts] = {}
    for (trainer, _), run in runs.items():
        steps = sorted({parts.step or 0 for parts in run.values()})
        if trainer not in (SD_SCRIPTS, MUSUBI, FINETRAINERS) or not are_dates_or_seeds(steps):
            known |= run
    return known


def read_by_convention(path: str) -> NameParts | None:
    """What the relative path of a file states, if a known trainer has named it.

    >>> read_by_convention("1767268800000__000000250_1.jpg").step
    250
    """
    for trainer, pattern in _CONVENTIONS:
        if match := pattern.search(path):
            parts = matched_parts(trainer, path[: match.start()], match)
            groups = match.groupdict("")
            # --sample_at_first writes epoch 0, also in a run that counts in steps.
            if groups.get("base_model") or (trainer in (SD_SCRIPTS, MUSUBI) and parts.epoch == 0):
                parts = replace(parts, step=0)
            if trainer == SIMPLE_TUNER:
                parts = replace(parts, prompt=parts.prompt.removesuffix("_0"))  # the base model's files lack this index
            return replace(parts, variant=NO_EMA if groups.get("no_ema") else groups.get("variant", ""))
    return None
