"""The reference lists every command, option and key of the configuration that a release has promised.

tests/integration/test_public_api.py does the same for the Python names.
"""

import json
import re

import pytest
import yaml
from snakemake.cli import get_argument_parser

from docs.generate.options import options_page
from vidmem._cli.arguments import COMMANDS, parser


@pytest.fixture(scope="module")
def sections():
    """The text of each command on the page of options, with that of the shared options."""
    own, _, shared = options_page().partition("\n## Shared options\n")
    return {name: text + shared for name, text in re.findall(r"^### vidmem (\w+)\n(.*?)(?=^#|\Z)", own, re.M | re.S)}


def is_listed(option, text):
    return re.search(rf"^\| [^|]*`{option}[` ]", text, re.M) is not None


def test_every_command_is_listed_with_all_its_options(sections):
    commands = next(action.choices for action in parser()._actions if isinstance(action.choices, dict))
    assert set(sections) == set(COMMANDS)
    for name, command in commands.items():
        options = set(command._option_string_actions) - {"-h", "--help"}
        assert [option for option in options if not is_listed(option, sections[name])] == [], name


def test_every_argument_is_explained_and_states_its_default():
    commands = next(action.choices for action in parser()._actions if isinstance(action.choices, dict))
    actions = [action for command in commands.values() for action in command._actions if action.dest != "help"]
    assert [action.dest for action in actions if not action.help] == []
    with_default = [action for action in actions if action.default is not None and action.default is not False]
    assert [action.dest for action in with_default if "; default: " not in action.help] == []


def test_the_page_of_options_does_not_depend_on_the_terminal(monkeypatch):
    usual = options_page()
    monkeypatch.setenv("COLUMNS", "30")
    monkeypatch.setenv("FORCE_COLOR", "1")
    assert options_page() == usual


def test_the_commands_and_options_of_releases_are_listed(root, sections):
    of_snakemake = get_argument_parser()._option_string_actions
    for call in yaml.safe_load((root / "tests/golden/released.yaml").read_text())["commands"]:
        words = call.split()[1:]
        command = "audit" if words[0].endswith(".yaml") else words[0]
        options = [word for word in words if re.fullmatch(r"--[a-z-]+", word) and word not in of_snakemake]
        assert [option for option in options if not is_listed(option, sections[command])] == [], call


def paths_in(value, path=""):
    """The dotted path of each value of a configuration, as the reference spells it, but with the user's own names."""
    if isinstance(value, dict):
        return {found for key, inner in value.items() for found in paths_in(inner, f"{path}.{key}".lstrip("."))}
    if isinstance(value, list) and any(isinstance(inner, dict) for inner in value):
        return {found for inner in value for found in paths_in(inner, f"{path}[]")}
    return {path}


def test_the_keys_of_released_configurations_are_listed(root):
    """A key counts if a row has it, or has a mapping that holds it, or if its section names it as a key of another one."""
    text = "\n".join(
        (root / f"docs/reference/{name}.md").read_text() for name in ("configuration", "configuration-expert", "presets")
    )
    listed = set(re.findall(r"^\| `([^`]+)` \| (?!keys )", text, re.M))
    for prefix, names in re.findall(r"^`([^`]+)` also takes these keys of `[^`]+`: (.*)", text, re.M):
        listed |= {f"{prefix}.{name}" for name in re.findall("`([^`]+)`", names)}
    pattern = re.compile("|".join(re.escape(path).replace("<name>", "[^.]+") + r"([.\[].*)?" for path in listed))
    configurations = []
    for file in (root / "tests/museum/configs").glob("*/*.json"):
        stored = json.loads(file.read_text())
        configurations += stored.values() if file.stem == "pages" else [stored]  # that file has the examples of the manual
    used = {path for configuration in configurations for path in paths_in(configuration)}
    assert len(used) > 100
    assert sorted(path for path in used if not pattern.fullmatch(path)) == []
