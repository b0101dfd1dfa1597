"""The options of `vidmem gate`, and the limits that they state."""

from __future__ import annotations

import json
import re
from argparse import ArgumentParser, Namespace
from functools import cache

from .._base.code_location import workflow_folder
from .._config.gate_limits import GIVEN_LIMITS, limit_schemas, read_limits
from .._config.schema import Config, load_schema
from ..errors import VidmemError

_CONFIG = re.compile(r"--config(=.*)?|-C.*")
_GATE_SETTING = re.compile(r"(--config=|-C)?gate=")


def add_gate_options(parser: ArgumentParser) -> None:
    """Give a parser the options that only `vidmem gate` has."""
    parser.usage = "%(prog)s VERDICT.json [NEW_VERDICT.json | FILE.yaml] [options]"
    parser.add_argument(
        "--limit",
        action="append",
        metavar="NAME=VALUE",
        help="a limit for this command, in place of the configuration's, such as memorized_rate=0.05; may be repeated. "
        "memorized_rate limits the rate of memorized samples. content_share, motion_share and regions_share limit the rates "
        "of flagged prompts, or with the ending _high their upper confidence bounds. margin is the rise of a rate that is "
        "allowed. All these are fractions. new_copies and new_sources count the training items and sources that may be new",
    )
    parser.add_argument(
        "--fail-on-memorized",
        action="store_true",
        help="allow no newly exposed source, whatever the configuration says; also fail if only a part was searched",
    )
    formats = parser.add_mutually_exclusive_group()
    formats.add_argument("--json", action="store_true", help="print the result as JSON, and all else to stderr")
    formats.add_argument(
        "--markdown", action="store_true", help="print a short summary for a pull request, and all else to stderr"
    )


@cache
def configuration_schema() -> Config:
    """The schema, whose section `gate` says which limits there are and which values they take."""
    return load_schema(workflow_folder() / "rules/schemas/config.schema.yaml")


def given_limits(given: Namespace) -> dict[str, float]:
    """The limits that the options state, by their names.

    Raises:
        VidmemError: a limit is wrong, contradicts another, or stands where it would have no effect.
    """
    _check_stray_limits([*given.rest, *given.targets])
    limits = read_limits(given.limit or (), configuration_schema())
    if given.fail_on_memorized and limits.setdefault("new_sources", 0):
        got = f"--limit new_sources={limits['new_sources']}"
        raise VidmemError("no new source with --fail-on-memorized", got, "vidmem gate", "leave one out")
    return limits


def limit_settings(given: Namespace) -> list[str]:
    """The setting that hands these limits to the workflow; none without limits."""
    limits = given_limits(given)
    return [f"{GIVEN_LIMITS}={json.dumps(limits)}"] if limits else []


def _check_stray_limits(words: list[str]) -> None:
    for place, word in enumerate(words):
        name, equals, _ = word.partition("=")
        if equals and name in limit_schemas(configuration_schema()):
            raise VidmemError("--limit before each limit", word, "vidmem gate", f"write --limit {word}")
        if _GATE_SETTING.match(word) and any(map(_CONFIG.fullmatch, words[place + 1 :])):
            hint = "Snakemake reads only the last --config, so put all settings after one"
            raise VidmemError("one --config", f"another one after {word}", "vidmem gate", hint)
