"""The page that lists every command with its options, made from the parser of the command `vidmem`.

It reads the parser's actions and not its formatted help, which differs between versions of Python and between terminals.
"""

from __future__ import annotations

import argparse
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from vidmem._cli.arguments import COMMANDS, PASSED_ON, TASKS, parser

from .pages import code, page, prose, table

MANY_COMMANDS = 6
"""An option that at least this many commands take stands once, and not under each of them."""
GENERAL = "general options"
"""The title of the shared options that the parser puts into no group."""
INTRODUCTION = """
`vidmem COMMAND --help` prints the same for one command, and `vidmem --version` prints the version.
[Running a command](commands.md) has what holds for all of them: exit statuses, environment variables and Snakemake's options.
"""


class Option(NamedTuple):
    """An option or a positional argument, as the cells of its row."""

    spelling: str
    default: str
    meaning: str


class Group(NamedTuple):
    """Options under one heading of a command's help. The title is '' for those that have no heading of their own."""

    title: str
    description: str
    options: list[Option]


def _value_of(action: argparse.Action) -> str:
    """What stands for the value of an argument, such as FOLDER or {auto,cpu}; '' for a switch."""
    if action.nargs == 0:
        return ""
    if action.choices and not action.metavar:
        value = "{" + ",".join(map(str, action.choices)) + "}"
    else:
        value = str(action.metavar or action.dest)
        value = value.upper() if value.islower() else value
    return f"[{value}]" if action.nargs == "?" else value


def _option(action: argparse.Action) -> Option:
    """The row of an argument. Its help states the default at its end, after '; default: '."""
    meaning, _, default = ((action.help or "") % {"default": action.default}).partition("; default: ")
    names = [f"{name} {_value_of(action)}".strip() for name in action.option_strings] or [_value_of(action)]
    return Option(", ".join(map(code, names)), "required" if action.required else prose(default), prose(meaning))


def _groups(command: argparse.ArgumentParser) -> list[Group]:
    """The arguments of a command, without --help and hidden ones. Those without a heading come first."""
    plain = Group("", "", [])
    groups = [plain]
    for number, group in enumerate(command._action_groups):
        actions = [action for action in group._group_actions if action.dest != "help" and action.help != argparse.SUPPRESS]
        if number < 2:  # argparse's own groups, of positional arguments and of options
            plain.options.extend(map(_option, actions))
        else:
            groups.append(Group(group.title or "", group.description or "", [*map(_option, actions)]))
    return groups


def _shared_groups(groups: Mapping[str, Sequence[Group]]) -> list[Group]:
    """The options that many commands take, each in the group in which the first of these commands has it."""
    counts = Counter(option for own in groups.values() for group in own for option in group.options)
    shared: dict[str, Group] = {}
    for group in (group for own in groups.values() for group in own):
        for option in group.options:
            if counts.pop(option, 0) >= MANY_COMMANDS:
                title = group.title or GENERAL
                shared.setdefault(title, Group(title, group.description, [])).options.append(option)
    return [*shared.values()]


def _sentence_case(text: str) -> str:
    return prose(text[:1].upper() + text[1:])


def _anchor(title: str) -> str:
    return re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-")


def _table(options: Iterable[Option]) -> str:
    return table(("argument", "meaning", "default"), [(one.spelling, one.meaning, one.default) for one in options])


def _usage(command: argparse.ArgumentParser) -> str:
    if command.usage:
        return command.usage % {"prog": command.prog}
    positionals = [_value_of(action) for action in command._actions if not action.option_strings]
    return " ".join([command.prog, *positionals, "[options]"])


def _shared_lines(taken: set[Option], shared: Sequence[Group]) -> Iterator[str]:
    """Yield a bullet for each shared group of which a command takes an option. It names the options unless it takes all."""
    for group in shared:
        names = [re.sub(r" [^`]+`", "`", option.spelling) for option in group.options if option in taken]
        link = f"* [{_sentence_case(group.title)}](#{_anchor(group.title)})"
        if names:
            yield link if len(names) == len(group.options) else f"{link}: {', '.join(names)}"


def _command_blocks(command: argparse.ArgumentParser, groups: Sequence[Group], shared: Sequence[Group]) -> Iterator[str]:
    yield f"### {command.prog}"
    yield code(_usage(command))
    yield prose(command.description or "")
    yield prose(command.epilog or "") if command.epilog != PASSED_ON else ""
    elsewhere = {option for group in shared for option in group.options}
    for group in groups:
        if own := [option for option in group.options if option not in elsewhere]:
            yield f"**{_sentence_case(group.title)}.** {prose(group.description)}".strip() if group.title else ""
            yield _table(own)
    if lines := [*_shared_lines({option for group in groups for option in group.options}, shared)]:
        yield "It also takes these shared options:"
        yield "\n".join(lines)


def options_page() -> str:
    """The text of the page."""
    commands = next(action.choices for action in parser()._actions if isinstance(action.choices, dict))
    groups = {name: _groups(command) for name, command in commands.items()}
    shared = _shared_groups(groups)
    rows = [(f"[{code(name)}](#vidmem-{name})", prose(COMMANDS[name])) for names in TASKS.values() for name in names]
    blocks = [INTRODUCTION, table(("command", "what it does"), rows)]
    for task, names in TASKS.items():
        blocks.append(f"## {task}")
        for name in names:
            blocks += _command_blocks(commands[name], groups[name], shared)
    blocks.append("## Shared options")
    for group in shared:
        blocks += [f"### {_sentence_case(group.title)}", prose(group.description), _table(group.options)]
    return page("Commands and options", "the parser in `workflow_scripts/vidmem/_cli`", *blocks)


def generated_files() -> Iterator[tuple[str, str]]:
    """Yield the path in the repository and the text of the page."""
    yield "docs/reference/options.md", options_page()
