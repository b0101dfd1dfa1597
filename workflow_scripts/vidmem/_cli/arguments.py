"""The words of the command `vidmem`. What it does not know is left to Snakemake."""

from __future__ import annotations

import argparse
import json
import os
import re
import subprocess
import sys
import textwrap
from collections.abc import Iterator, Mapping, Sequence
from functools import cache

from .. import __version__
from .._inputs.setup.folder_options import (
    POSITIVE,
    READING,
    SCORE,
    Parser,
    add_duplicate_options,
    add_options,
    add_side_levels,
)
from .._inputs.setup.path_words import CONFIGURATIONS as CONFIGURATIONS
from .._inputs.setup.path_words import with_joined_paths
from .._run import paths
from ..errors import VidmemError
from .cache_command import add_cache_options
from .gate_options import add_gate_options
from .invert_command import add_invert_options
from .unknown_options import PROFILES, check_options

COMMANDS = {
    "audit": "audit samples or a model against training data; without arguments, run the built-in example",
    "content": "audit by content only, which is faster: whole videos then need no optical flow and no controls",
    "compare": "compare one sample with one training video or image",
    "invert": "measure how strongly a model has memorized each of some items, by InvMM",
    "duplicates": "find duplicates and overlaps in a folder, or leaks between two",
    "split": "hold data out, without duplicates or leaks",
    "find": "search the training data and the samples of an audit for one file",
    "collection": "dataset inference: test whether a model was trained on a collection",
    "gate": "fail if a model memorizes more than a released one: vidmem gate OLD.json NEW.json",
    "init": "write a commented configuration, and the negative prompts that it names",
    "preflight": "list what an audit needs, and fail while any of it is missing",
    "part": "list the files that an audit of a part of a dataset reads, and whether they are there",
    "trial": "generate one sample of each model in two denoising steps, and print its time and peak memory",
    "estimate": "estimate the jobs, time, storage, network evaluations and downloads of an audit",
    "fetch": "download weights, models and pinned datasets",
    "cache": "show the place and size of the feature cache and of the weights, or clear the features",
    "tables": "make only the tables; those of InvMM need the inversions, which take long",
    "figures": "make only the figures; those of InvMM need the inversions, which take long",
    "literature": "report f_mem and the other numbers by which papers measure memorization",
    "hidden": "test whether mitigations remove memorization or only hide it",
}
TASKS = {
    "Find memorization": ("audit", "content", "compare", "invert"),
    "Ask about a finished audit": ("gate", "find", "collection"),
    "Clean data before training": ("duplicates", "split"),
    "Prepare a large audit": ("init", "preflight", "estimate", "part", "fetch", "trial", "cache"),
    "Get the numbers of papers": ("tables", "figures", "literature", "hidden"),
}
"""The headings under which the help lists the commands."""
SUBJECTS = {"find": "FILE", "collection": "FOLDER", "gate": "VERDICT.json"}
"""Command -> what it asks about."""
SUBJECT_HELP = {
    "find": "the video or image to search for",
    "collection": "the videos or images that may have been in the training data",
    "gate": "the verdict of the released model",
}
WHICH_AUDIT = "Without FILE.yaml, the command uses the only audit in ./results"
BEFORE_TRAINING = ("duplicates", "split")
"""Commands on a folder alone."""
WITHOUT_SNAKEMAKE = ("init", "compare", "invert", "cache")
"""Commands that run in this process."""
LEADING = ("audit", "content", "literature", *WITHOUT_SNAKEMAKE, *SUBJECTS)
"""Commands that may follow options. There the other commands are targets of Snakemake, which do the same."""
PASSED_ON = """A word that ends in .yaml or .json is a configuration. All other options go to Snakemake, such as --cores 8,
--resources gpu=4, --workflow-profile profiles/slurm, --config seed=1 or -n. Results go to ./results."""
OUTPUT = re.compile(rf"{paths.RESULTS}/[^/]+/(verdict|thresholds|.+/.+)\.json")
"""Files of the workflow that end as a configuration does."""
COPIES_FOUND = 3
"""Exit status of --fail-on-copies and its like. A failed job gives 1, and a wrong command 2."""
UNEXAMINED = ", or if some of the data was not examined"
"""End of the help of these options. Finding nothing in what was not examined is no pass."""


SETTINGS = "="
"""Arity of an option that takes the following words of the form KEY=VALUE."""
Arity = int | str | None
"""How many words an option takes: `nargs` of argparse, or SETTINGS."""
LIST_OPTIONS = f"""
import json, snakemake.cli
actions = snakemake.cli.get_argument_parser()._actions
print(json.dumps({{name: "{SETTINGS}" if one.nargs in ("*", "+") and "=" in str(one.metavar) else one.nargs
                  for one in actions for name in one.option_strings}}))
"""


def parser() -> Parser:
    """The parser of the command, with one for each of COMMANDS."""
    about = "Audit a video or image diffusion model for memorization of its training data."
    top = Parser(
        "vidmem",
        usage="%(prog)s COMMAND [options]",
        description="\n".join([about, *_command_lines()]),
        epilog="`vidmem COMMAND --help` has the options.",
        formatter_class=argparse.RawDescriptionHelpFormatter,
        allow_abbrev=False,
    )
    top.add_argument("--version", action="version", version=f"vidmem {__version__}")
    commands = top.add_subparsers(dest="command", metavar="COMMAND", prog="vidmem", help=argparse.SUPPRESS)
    for name, told in COMMANDS.items():
        own = commands.add_parser(name, description=f"{told[0].upper()}{told[1:]}.", allow_abbrev=False)
        if name in ("cache", "invert"):
            (add_cache_options if name == "cache" else add_invert_options)(own)
            continue
        if name == "init":
            own.add_argument("file", nargs="?", default="audit.yaml", help="the new configuration; default: %(default)s")
        elif name == "compare":
            own.add_argument("sample", help="a generated video or image, or a folder of frames")
            own.add_argument("source", metavar="training", help="a training video or image, or a folder of frames")
            own.add_argument("--frame-rate", type=POSITIVE, metavar="HZ", help="frame rate of a folder of frames")
            own.add_argument("--levels", **READING["levels"])
            add_side_levels(own, ("generated", "training"))
        else:
            subject = "FOLDER" if name in BEFORE_TRAINING else SUBJECTS.get(name, "")
            own.usage, own.epilog = f"%(prog)s {subject}{' ' * bool(subject)}[FILE.yaml] [options]", PASSED_ON
            own.add_argument(
                "--verbose", action="store_true", help="also show Snakemake's call, plan and jobs, all files and all notes"
            )
        _add_named_options(own, name)
    return top


def _command_lines() -> Iterator[str]:
    for task, names in TASKS.items():
        yield f"\n{task}:"
        for name in names:
            yield textwrap.fill(COMMANDS[name], 80, initial_indent=f"  {name:12}", subsequent_indent=" " * 14)


def _add_named_options(own: Parser, name: str) -> None:
    """Add the options that the command of this name has."""
    if name != "init":
        own.add_argument(
            "--weights",
            metavar="FILE",
            help="a file in place of a download: that of SSCD or ResNet-50, or an ONNX network. The run keeps it",
        )
        own.add_argument(
            "--descriptor",
            metavar="NAME",
            help="what describes the frames: a preset such as resnet-288, an image model on the Hub, or FILE.py:FUNCTION",
        )
    if name in SUBJECTS:
        own.add_argument("subject", metavar=SUBJECTS[name], help=f"{SUBJECT_HELP[name]}. {WHICH_AUDIT}")
    _add_outcome_options(own, name)
    if name == "audit":
        own.add_argument(
            "--follow",
            action="store_true",
            help="audit each new sample of one --generated folder while a training runs, until Ctrl-C. It takes no --model, "
            "no configuration, and of Snakemake's options only --cores",
        )
    if name == "find":
        own.add_argument("--levels", dest="clip_levels", **READING["levels"])
    if name == "collection":
        own.add_argument(
            "--held-out",
            dest="unseen",
            metavar="FOLDER",
            help="items of the same kind that no model saw; default: the audit's held-out data",
        )
    if name == "gate":
        add_gate_options(own)
    if name in ("audit", "content", "gate", *BEFORE_TRAINING):
        own.add_argument(
            "--labels",
            metavar="FILE",
            help="apply the decisions that you saved from the report's page. Later runs on these folders keep them, "
            "until `--labels none`",
        )
    if name in BEFORE_TRAINING:
        leak = "two sets share footage" + ", or the sides share a scene or a source" * (name == "split")
        own.add_argument("--fail-on-leaks", action="store_true", help=f"exit with {COPIES_FOUND} if {leak}{UNEXAMINED}")
        add_duplicate_options(own, name == "split")
    elif name != "init":
        for kind in ("content", "motion"):
            own.add_argument(
                f"--{kind}-threshold",
                type=SCORE,
                metavar="X",
                help=f"score from which a sample is flagged by {kind}, in place of the configured or calibrated threshold",
            )
    if name in ("audit", "content", "literature", "preflight", "trial", "estimate"):
        add_options(own)


def _add_outcome_options(own: Parser, name: str) -> None:
    """Add the options by which a program learns the outcome of this command: as JSON, or from the exit status."""
    if name in ("audit", "content", "compare", *BEFORE_TRAINING):
        result = {"audit": "verdict, with a list of copies,", "content": "matches", "compare": "matches"}.get(name, "result")
        own.add_argument("--json", action="store_true", help=f"print the {result} as JSON, and all else to stderr")
        unexamined = "" if name == "compare" else UNEXAMINED
        own.add_argument(
            "--fail-on-copies", action="store_true", help=f"exit with {COPIES_FOUND} if a copy is verified{unexamined}"
        )
    if name in ("audit", "content"):
        own.add_argument(
            "--fail-on-memorized",
            action="store_true",
            help=f"exit with {COPIES_FOUND} if the answer on content is memorized{UNEXAMINED}",
        )
        own.add_argument(
            "--fail-on-inconclusive",
            action="store_true",
            help=f"exit with {COPIES_FOUND} if a model's answer is inconclusive, "
            f"if only its motion or regions are memorized{UNEXAMINED}",
        )


def parse(words: Sequence[str]) -> argparse.Namespace:
    """The options of a command line, with `configurations`, Snakemake's other options as `rest`, and `targets`.

    Raises:
        VidmemError: an unknown command, or a wrong value of an option.
        SystemExit: the help or the version was asked for, and is printed.
    """
    end = words.index("--") if "--" in words else len(words)
    own, last = with_joined_paths(words[:end], (*COMMANDS, "help")), words[end + 1 :]
    if "help" in own[:1] or (own[-1:] == ["help"] and len(own) - 1 in _free_words(own)[0]):
        own = [*(word for word in own[:2] if word in COMMANDS), "--help"]
    if own and own[0] in SUBJECTS and last and _subject(own[1:], 0, own[0]) is None:
        own, last = [own[0], last[0], *own[1:]], last[1:]
    own = _in_order(_with_negative_values(own))
    if not own or own[0] not in (*COMMANDS, "-h", "--help", "--version"):
        own.insert(0, "audit")
    given, rest = parser().parse_known_args(own)
    if rest and given.command in WITHOUT_SNAKEMAKE:
        raise VidmemError(
            f"only the arguments of vidmem {given.command}", " ".join(rest), "vidmem", f"vidmem {given.command} --help"
        )
    if "--follow" in rest:
        raise VidmemError("vidmem audit with --follow", f"vidmem {given.command}", "vidmem", "vidmem audit --help")
    check_options(rest, given.command, _options_by_command(), snakemake_options)
    if given.command in BEFORE_TRAINING and rest and _is_further_set(rest[0], given):
        raise VidmemError("one folder", f"also {rest[0]}", "vidmem", "vidmem duplicates FOLDER --against OTHER")
    is_first_word_left = rest[:1] == own[1:2] and given.command != "gate"  # the gate may get the same word twice
    if rest and is_first_word_left and not rest[0].startswith("-") and not rest[0].endswith(CONFIGURATIONS):
        if os.path.isdir(rest[0]):
            raise VidmemError("options before folders", rest[0], "vidmem", "vidmem audit --training FOLDER --generated FOLDER")
        raise VidmemError(f"a command of {', '.join(COMMANDS)}, or a configuration", rest[0], "vidmem", "vidmem --help")
    given.configurations, given.rest, given.targets, option = [], [], [], ""
    by_name = not getattr(given, "training", None)  # an audit of folders writes its own configuration
    for word in (part for one in rest for part in (one.split("=", 1) if one.startswith("--configfile") else [one])):
        option = word if word.startswith("-") else option
        is_value = word == option or (given.rest[-1:] == [option] and option in PROFILES)
        if word not in ("--configfile", "--configfiles"):
            named = option.startswith("--configfile") or (by_name and not is_value and is_configuration(word))
            (given.configurations if named else given.rest).append(word)
    for word in last:
        (given.configurations if by_name and is_configuration(word) else given.targets).append(word)
    return given


def _is_further_set(word: str, given: argparse.Namespace) -> bool:
    """Whether a word is a folder, or a file that a shell has found beside the one that `duplicates` or `split` reads."""
    folders = {os.path.dirname(path) for path in (given.subject, given.against) if path and not is_configuration(str(path))}
    return os.path.isdir(word) or (os.path.isfile(word) and os.path.dirname(word) in folders and not is_configuration(word))


@cache
def _options_by_command() -> dict[str, dict[str, Arity]]:
    commands = next(action.choices for action in parser()._actions if isinstance(action.choices, dict))
    return {
        command: {name: action.nargs for action in own._actions for name in action.option_strings}
        for command, own in commands.items()
    }


def _own_options() -> dict[str, Arity]:
    shared = [own for name, own in _options_by_command().items() if name != "invert"]  # elsewhere -n means something else
    return {name: arity for own in shared for name, arity in own.items()}


def _free_words(words: Sequence[str]) -> tuple[list[int], list[int]]:
    """See free_words. Snakemake is asked only if one of its options is there."""
    options = _own_options() | dict.fromkeys(("-c", "--cores"))  # so common that they should not cost a second
    foreign = any(word.startswith("-") and word not in options for word in words)
    return free_words(words, (snakemake_options() if foreign else {}) | options)


def _with_negative_values(words: Sequence[str]) -> list[str]:
    """The words with a value such as -1000,400 attached to its option. Else argparse takes it for another option."""
    joined, options = list[str](), _own_options()
    for word in words:
        if re.match(r"-\.?\d", word) and joined and options.get(joined[-1], 0) is None:
            joined[-1] += f"={word}"
        else:
            joined.append(word)
    return joined


def _in_order(words: list[str]) -> list[str]:
    """The words with the command first, and then what it asks about. Options and configurations may stand before both."""
    if not words:
        return words
    place: int | None = 0
    if words[0] not in COMMANDS:
        free = _free_words(words)[0] if {*words} & {*LEADING} else []
        named = [one for one in free if not words[one].endswith(CONFIGURATIONS)]
        place = named[0] if named and words[named[0]] in LEADING else None
        if place is not None and words[place] in ("content", "literature") and len(named) > 1:
            place = None  # one of several targets
    if place is None:
        return words
    command, others = words[place], words[:place] + words[place + 1 :]
    if command not in SUBJECTS:
        return [command, *others]
    if place and any(word.removeprefix("--config=").startswith(("clip=", "against=", "collection=")) for word in others):
        return words  # a target, whose subject is a setting
    if (subject := _subject(others, place, command)) is not None:
        return [command, others.pop(subject), *others]
    if words[0] == command and not {"-h", "--help"} & {*others}:
        raise VidmemError(f"{SUBJECTS[command]} after vidmem {command}", "none", "vidmem", f"vidmem {command} --help")
    return words  # a target, whose subject the configuration may name


def _subject(words: Sequence[str], first: int, command: str) -> int | None:
    """Place of the file or folder that a command asks about, from the place `first` on; None if there is none."""
    endings = (".yaml", ".yml") + (".json",) * (command == "find")  # a verdict is JSON, and a list of clips may be

    def may_be(place: int) -> bool:
        return place >= first and not words[place].startswith("-") and not words[place].endswith(endings)

    if first < len(words) and may_be(first):
        return first
    free, spare = _free_words(words)
    there = [place for place in reversed(spare) if os.path.exists(words[place])]
    return next(filter(may_be, (*free, *there)), None)


def is_configuration(word: str) -> bool:
    """Whether a word names a configuration, and no setting or target. A mistyped name does, so that it gets an error."""
    if not word.endswith(CONFIGURATIONS) or OUTPUT.fullmatch(word):
        return False
    return os.path.isfile(word) or not ("=" in word or re.fullmatch(rf"{paths.RESULTS}/.*\.json", word))


@cache
def snakemake_options() -> dict[str, Arity]:
    """The options of Snakemake and its plugins; none if it cannot start. This takes a second, in a process of its own."""
    asked = subprocess.run([sys.executable, "-P", "-c", LIST_OPTIONS], capture_output=True, text=True, check=False)
    return {} if asked.returncode else json.loads(asked.stdout.splitlines()[-1])


def _arity(word: str, options: Mapping[str, Arity]) -> Arity:
    """Arity of an option as it is typed: abbreviated, with its value attached, or among joined letters as in -nc."""
    if word.startswith("--"):
        meant = [word] if word in options else [name for name in options if name.startswith(word)]
        return options[meant[0]] if meant else 0
    for place, letter in enumerate(word[1:], 2):
        if (arity := options.get(f"-{letter}", 0)) != 0:
            return arity if place == len(word) else 0
    return 0


def free_words(words: Sequence[str], options: Mapping[str, Arity]) -> tuple[list[int], list[int]]:
    """Places of the words that no option takes, and of those that an option takes although it does not need them.

    >>> free_words("-c 4 a -n b --config k=1 c --until d e".split(), {"-c": None, "-n": 0, "--config": "=", "--until": "+"})
    ([2, 4, 7], [6, 10])
    """
    free, spare = list[int](), list[int]()
    arity: Arity = 0
    for place, word in enumerate(words):
        if word.startswith("-"):
            arity = _arity(word, options)
        elif arity == 0 or (arity == SETTINGS and "=" not in word):
            free.append(place)
            arity = 0
        else:
            spare += [place] if arity in ("?", "*", SETTINGS) else []
            arity = "*" if arity in ("*", "+") else SETTINGS if arity == SETTINGS else 0
    return free, spare
