"""Options of the command that describe an audit without a configuration file. Standard library only."""

from __future__ import annotations

import argparse
import re
import sys
from collections.abc import Callable, Iterable
from functools import partial
from pathlib import Path
from typing import Any, NoReturn

from ..._base.levels import SIDE_AXES, SIDE_OPTIONS, checked_axes, checked_levels
from ...errors import VidmemError


class Parser(argparse.ArgumentParser):
    """A parser whose mistakes are errors as all others are."""

    def error(self, message: str) -> NoReturn:
        """Raise VidmemError."""
        raise VidmemError("a complete and valid command", message, self.prog, f"{self.prog} --help")


class _Last(argparse.Action):
    """Takes the last value of an option as argparse does, and says so: people repeat it as they repeat --generated."""

    hint = "To audit several, put links to them into one folder."

    def __call__(self, parser: Any, namespace: argparse.Namespace, values: Any, option_string: str | None = None) -> None:
        if (former := getattr(namespace, self.dest)) not in (None, values):
            hint = self.hint * (self.dest != "model")
            print(f"Only the last {option_string} counts, so {former} is left out. {hint}".strip(), file=sys.stderr)
        setattr(namespace, self.dest, values)


class _RealSet(_Last):
    """Stores the GivenSet of the paths after an option."""

    hint = "To audit several, name them all after one option."

    def __call__(self, parser: Any, namespace: argparse.Namespace, values: Any, option_string: str | None = None) -> None:
        from .given_sets import real_set

        super().__call__(parser, namespace, real_set(values), option_string)


class _SampleSets(argparse.Action):
    """Adds a GivenSet for each model after an option."""

    def __call__(self, parser: Any, namespace: argparse.Namespace, values: Any, option_string: str | None = None) -> None:
        from .given_sets import sample_sets

        setattr(namespace, self.dest, [*(getattr(namespace, self.dest) or ()), *sample_sets(values)])


def _shaped(pattern: str, expected: str, read: Callable[[str], Any] = str) -> Callable[[str], Any]:
    def checked(text: str) -> Any:
        if not re.fullmatch(pattern, text):
            raise argparse.ArgumentTypeError(f"expected {expected}, got {text}")
        return read(text)

    return checked


def _checked(check: Callable[[str], Any], text: str) -> Any:
    try:
        return check(text)
    except VidmemError as error:  # argparse would drop its words
        raise argparse.ArgumentTypeError(f"expected {error.expected}, got {text}") from error


def _setting(text: str) -> tuple[str, Any]:
    import yaml

    key, equals, value = text.partition("=")
    try:
        if equals:
            return key, yaml.safe_load(value)
    except yaml.YAMLError:
        pass
    raise argparse.ArgumentTypeError(f"expected KEY=VALUE, got {text}")


SETTINGS: dict[str, Any] = {"type": _setting, "action": "append", "metavar": "KEY=VALUE"}
LEVELS: dict[str, Any] = {"type": partial(_checked, checked_levels), "metavar": "LOW,HIGH"}
AXES: dict[str, Any] = {"type": partial(_checked, checked_axes), "metavar": "LETTERS"}
POSITIVE = _shaped(r"(?=.*[1-9])\d*\.?\d+", "a number above 0", float)
COUNT = _shaped(r"[1-9]\d*", "a whole number above 0", int)
SCORE = _shaped(r"0?\.\d+|[01](\.0*)?", "a number from 0 to 1", float)
_SCALE = _shaped(r"\d*\.?\d+", "a number from 0", float)
_SHARE = _shaped(r"0?\.\d*[1-9]\d*", "a share between 0 and 1, such as 0.1", float)
READING: dict[str, dict[str, Any]] = {
    "sequences": {"choices": ["auto", "always", "never"], "help": "whether numbered images are the frames of one video"},
    "axes": AXES | {"help": "axes of arrays, such as NHWC for images, THWC for a video or NTHW for grey videos"},
    "frame_rate": {"type": POSITIVE, "metavar": "HZ", "help": "frame rate of videos that are stored as images or arrays"},
    "grid": {"type": _shaped(r"auto|none|[1-9]\d?x[1-9]\d?", "auto, none, or rows and columns such as 1x3"),
             "metavar": "ROWSxCOLUMNS", "help": "how a grid of samples is split into tiles, such as 1x3; none keeps it whole"},
    "transparency": {"choices": ["white", "black", "stored"], "help": "what lies behind the transparent parts of an image"},
    "levels": LEVELS | {"help": "the values of black and white in arrays and 16-bit images, such as -1,1. Give mean=M,std=S "
                                "for standardized data, or full for all 16 bits"},
    "caption_lines": {"choices": ["all", "first"], "help": "which lines of a text file are the caption"},
    "caption_extension": {"type": _shaped(r"\.\w+", "an ending such as .caption"), "metavar": ".EXT",
                          "help": "ending of the files that hold captions"},
    "repeats": {"type": _shaped("true|false", "true or false", "true".__eq__), "metavar": "{true,false}",
                "help": "whether the name of a folder, such as 10_name, states how often the training repeats its items"},
    "max_unpacked_gb": {"type": POSITIVE, "metavar": "GB", "help": "largest size to which a compressed file may unpack"},
    "include": {"action": "append", "metavar": "PATTERN",
                "help": "read matching files even if they seem to be real data, a mask or a preview; may be repeated"},
    "exclude": {"action": "append", "metavar": "PATTERN", "help": "leave matching files or folders out; may be repeated"},
}  # fmt: skip
"""Keys that override a guess about a folder -> arguments of their options, which hold for all folders."""
READING_TITLE = "overriding a guess about how files are read"
OFFLOADS = ("none", "model", "sequential")
OF_MODEL: dict[str, dict[str, Any]] = {
    "adapter": {"action": "append", "metavar": "FILE", "help": "a LoRA, or another adapter of peft; may be repeated"},
    "prompts": {"type": Path, "metavar": "FILE", "help": "a file of prompts; default: up to 200 training captions"},
    "samples": {"type": COUNT, "metavar": "N",
                "help": "samples per prompt, or in all if there are no prompts; default: 2 per prompt, or 100 in all"},
    "steps": {"type": COUNT, "metavar": "N",
              "help": "denoising steps. A DDPMPipeline takes 1,000, so on a CPU add `--sampler DDIMScheduler --steps 20`; "
                      "default: those of the pipeline"},
    "sampler": {"metavar": "CLASS", "help": "a diffusers scheduler in place of the model's own, such as DDIMScheduler"},
    "frames": {"type": COUNT, "metavar": "N", "help": "frames of a sample; default: those of the pipeline"},
    "size": {"type": _shaped(r"[1-9]\d*x[1-9]\d*", "a size such as 480x832", lambda text: [*map(int, text.split("x"))]),
             "metavar": "HxW", "help": "height and width of a sample; default: that of the model"},
    "fps": {"type": POSITIVE, "metavar": "HZ", "help": "frame rate of the model; default: that of the pipeline"},
    "guidance": {"type": _SCALE, "metavar": "SCALE",
                 "help": "guidance scale. A Turbo, LCM or Lightning model needs about `--steps 4 --guidance 1`; "
                         "default: that of the pipeline"},
    "argument": SETTINGS | {"help": "a further argument of the pipeline's call; may be repeated"},
    "dtype": {"choices": ["float32", "float16", "bfloat16"], "help": "number format; default: float32 where that fits"},
    "offload": {"nargs": "?", "choices": OFFLOADS, "const": "model",
                "help": "keep only one network on the GPU (model, which is meant without a value), or only one block "
                        "(sequential); default: the least that fits"},
    "device": {"choices": ["auto", "cpu", "cuda"], "help": "where the model runs; default: auto, a GPU if there is one"},
}  # fmt: skip
"""Options for a model -> their arguments. `audit` takes all, and `invert` all but those of PROMPTING."""
PROMPTING = ("prompts", "samples")
HELD_OUT = 0.1
"""The fraction that a new split holds out, unless the user states another."""


def _add_sources(parser: argparse._ActionsContainer) -> None:
    parser.add_argument(
        "--sources",
        type=_shaped(r".+", "auto, files, folders, scenes, a column or a pattern"),
        metavar="HOW",
        help="which training files are of one source, such as a recording, a person or an episode. HOW is folders, a column "
        "of their table, a pattern of names such as '(.+)_take', scenes (files that look alike), or files (each is a source); "
        "default: auto, which knows common names",
    )


def _add_first_pass(parser: argparse._ActionsContainer) -> None:
    parser.add_argument(
        "--first-pass",
        action=argparse.BooleanOptionalAction,
        help="scan at a small size, and score only the best matches at full size; default: on from 20 minutes of video",
    )


def add_side_levels(parser: argparse._ActionsContainer, sides: Iterable[str]) -> None:
    """Give a parser the options that state the levels of one side."""
    for side in sides:
        parser.add_argument(f"--{side}-levels", **LEVELS, help=f"--levels for the {side} data alone")


def add_options(parser: argparse.ArgumentParser) -> None:
    """Give a parser the options of an audit of folders."""
    data = parser.add_argument_group(
        "an audit without a configuration",
        "A folder may also be an archive, an array, a .parquet file, several files or a pattern.",
    )
    data.add_argument(
        "--training",
        action=_RealSet,
        metavar="FOLDER",
        help="videos and images that the model was trained on, or a list of files, segments or episodes",
    )
    data.add_argument(
        "--generated",
        metavar="[NAME=]FOLDER",
        action=_SampleSets,
        help="the model's samples. Repeat the option to compare models. Each folder is a model, and so are all files together",
    )
    data.add_argument(
        "--model",
        action=_Last,
        metavar="FOLDER_OR_REPO",
        help="a diffusers pipeline that generates the samples here, or FILE.py:FUNCTION that returns a model",
    )
    data.add_argument(
        "--held-out",
        action=_RealSet,
        metavar="FOLDER",
        help="real data that no model saw, for the baseline; in any form of --training",
    )
    data.add_argument(
        "--first-frames", action=_Last, metavar="FOLDER", help="the images that image-to-video samples start from, or none"
    )
    _add_sources(data)
    data.add_argument(
        "--sample-names",
        metavar="PATTERN",
        help="where the names of samples have their training step: a template such as '{run}_{step}_{prompt}', a regular "
        "expression with such groups, or none; default: auto, which knows the names of common trainers",
    )
    _add_first_pass(data)
    data.add_argument(
        "--name",
        help="results go to results/NAME. If NAME has capitals, underscores or the like, that is a link to a folder with a "
        "hash in its name; default: the name of the samples or the model",
    )
    for title, options in (("generating samples with --model", OF_MODEL), (READING_TITLE, READING)):
        group = parser.add_argument_group(title)
        for key, how in options.items():
            group.add_argument(f"--{key.replace('_', '-')}", **how)
    add_side_levels(group, SIDE_OPTIONS)
    for side in SIDE_AXES:
        group.add_argument(f"--{side}-axes", **AXES, help=f"--axes for the {side} data alone")


def add_duplicate_options(parser: argparse.ArgumentParser, splits: bool) -> None:
    """Give a parser the options of `vidmem duplicates`, or those of `vidmem split`."""
    parser.add_argument("subject", metavar="FOLDER", help="videos and images; or an archive, a table of files, or FILE.yaml")
    if splits:
        parser.add_argument(
            "--out",
            type=Path,
            metavar="FOLDER",
            help="the folder that gets training/ and held-out/. It must be new, or hold an earlier split",
        )
        parser.add_argument(
            "--held-out",
            dest="share",
            type=_SHARE,
            metavar="SHARE",
            help=f"fraction of the items to hold out; default: {HELD_OUT}",
        )
        parser.add_argument(
            "--seed",
            type=_shaped(r"\d+", "a whole number", int),
            metavar="N",
            help="seed of the random choice; default: 0",
        )
        parser.add_argument(
            "--scenes",
            action=argparse.BooleanOptionalAction,
            help="keep the items of one scene on one side; default: on, except between the sources that --sources states",
        )
        _add_sources(parser)
        parser.add_argument(
            "--copy",
            action=argparse.BooleanOptionalAction,
            help="--no-copy makes links to videos and images, and --copy replaces such links; default: new files are copied",
        )
    parser.add_argument(
        "--against",
        type=Path,
        action=_Last,
        metavar="FOLDER",
        help="another set, such as test data. What both sets have is a leak",
    )
    _add_first_pass(parser)
    parser.add_argument("--name", help="results go to results/NAME; default: the folders' names, with -duplicates")
    group = parser.add_argument_group(READING_TITLE)
    for key in (key for key in READING if key != "grid"):
        group.add_argument(f"--{key.replace('_', '-')}", **READING[key])
    group.add_argument("--against-levels", **LEVELS, help="--levels for the set of --against alone")
