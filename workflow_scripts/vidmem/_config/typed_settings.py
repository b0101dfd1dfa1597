"""Values inside a setting of the command line, such as content={threshold: 0.6}. Snakemake hands them all on as text."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, MutableMapping
from contextlib import suppress
from typing import Any

import yaml

from .schema import Config, resolve


def type_settings(config: MutableMapping[str, Any], stated: Mapping[str, Any], schema: Config) -> None:
    """Read such texts as numbers, truth values or null, where the schema takes no such text. `config` is changed in place.

    Args:
        stated: the settings of the command line.
    """
    for key, value in stated.items():
        if isinstance(value, dict | list) and key in config:
            config[key] = _typed(config[key], value, [*_below([schema], key, schema)], schema)


def _branches(parts: list[Config], root: Config) -> Iterator[Config]:
    for part in (resolve(one, root) for one in parts):
        inner = [*part.get("oneOf", ()), *part.get("anyOf", ())]
        yield from _branches(inner, root) if inner else [part]


def _below(parts: list[Config], key: str | int, root: Config) -> Iterator[Config]:
    """The parts of the schema that may describe the value at a key or a place."""
    for part in _branches(parts, root):
        found = (
            part.get("items") if isinstance(key, int) else part.get("properties", {}).get(key, part.get("additionalProperties"))
        )
        yield from [found] if isinstance(found, dict) else []


def _typed(value: Any, stated: Any, parts: list[Config], root: Config) -> Any:
    if isinstance(stated, dict) and isinstance(value, dict):
        keys = stated.keys() & value.keys()
        return value | {key: _typed(value[key], stated[key], [*_below(parts, key, root)], root) for key in keys}
    if isinstance(stated, list):
        return [_typed(one, one, [*_below(parts, 0, root)], root) for one in stated]
    if isinstance(stated, str):
        from jsonschema import Draft202012Validator

        read: Any = stated
        with suppress(yaml.YAMLError):
            read = yaml.safe_load(stated)
        with suppress(ValueError):  # YAML takes 1e-3 for a text
            read = float(read) if isinstance(read, str) else read
        checks = [Draft202012Validator(part) for part in _branches(parts, root)]
        is_typed = not isinstance(read, str) and any(check.is_valid(read) for check in checks)
        is_number = isinstance(read, int | float) and not any(check.is_valid(stated) for check in checks)
        return read if is_typed or is_number else stated
    return value
