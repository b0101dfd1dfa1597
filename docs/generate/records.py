"""Generate the verdict's JSON Schema, and the reference pages of the verdict and of the matches, from the records."""

from __future__ import annotations

import inspect
import re
from collections.abc import Iterator, Sequence
from dataclasses import fields
from types import NoneType, UnionType
from typing import Annotated, Any, Literal, NamedTuple, NotRequired, Union, get_args, get_origin, get_type_hints, is_typeddict

import yaml

from vidmem._base.reasons import Code
from vidmem._records.answer import Definition
from vidmem._records.match import CSV_COLUMNS, JSON_KEYS, Match, StoredMatch
from vidmem._records.verdict import ModelFiles, Verdict

from .pages import meanings_in, notice, page, table

SCHEMA = "rules/schemas/verdict.schema.yaml"
SOURCE = "the records in `workflow_scripts/vidmem/_records`"
PLAIN_TYPES = {str: "string", int: "integer", float: "number", bool: "boolean", NoneType: "null"}
IN_WORDS = {str: "text", int: "whole number", float: "number", bool: "true or false", NoneType: "null", Any: "any value"}
OPEN_RECORDS = (Definition, ModelFiles)
"""The parts of a verdict that may have further keys."""
Schema = dict[str, Any]


class Key(NamedTuple):
    """A key of a record as its file spells it, with its Python type."""

    name: str
    type: Any
    meaning: str
    is_required: bool


def keys_of(record: Any) -> list[Key]:
    """The keys of a part of a verdict. Raises KeyError for one without a docstring."""
    if record is StoredMatch:
        return _match_keys()
    meanings = meanings_in(record)
    keys = []
    for name, declared in get_type_hints(record, include_extras=True).items():
        is_optional = get_origin(declared) is NotRequired
        keys.append(Key(name, get_args(declared)[0] if is_optional else declared, meanings[name], not is_optional))
    return keys


def _match_keys() -> list[Key]:
    meanings, types = meanings_in(Match), get_type_hints(Match)
    keys = []
    for declared in fields(Match):
        if key := JSON_KEYS.get(declared.name):
            stored = types[declared.name]
            if stored != float | None:  # None leaves a key out, and only NaN is stored as null
                stored = _without_none(stored)
            is_required = not declared.metadata["is_optional"]
            keys.append(Key(key, stored, meanings[declared.name], is_required))
    return keys


def _without_none(declared: Any) -> Any:
    return get_args(declared)[0] if get_origin(declared) in (Union, UnionType) else declared


def _is_record(declared: Any) -> bool:
    return declared is StoredMatch or is_typeddict(declared)


def _records_in(declared: Any, seen: list[Any]) -> list[Any]:
    """Add the records that a type contains to `seen`, each before its own parts, and return that list."""
    if not _is_record(declared):
        for inner in get_args(declared):
            _records_in(inner, seen)
    elif declared not in seen:
        seen.append(declared)
        for key in keys_of(declared):
            _records_in(key.type, seen)
    return seen


# The schema.


def verdict_schema() -> Schema:
    """The JSON Schema of verdict.json."""
    top, *parts = _records_in(Verdict, [])
    return {
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": "verdict of a vidmem audit",
        **_record_schema(top),
        "$defs": {part.__name__: _record_schema(part) for part in parts},
    }


def _record_schema(record: Any) -> Schema:
    keys = keys_of(record)
    return {
        "type": "object",
        "additionalProperties": record in OPEN_RECORDS,
        "required": [key.name for key in keys if key.is_required],
        "properties": {key.name: _schema_of(key.type) | {"description": _without_links(key.meaning)} for key in keys},
    }


def _schema_of(declared: Any) -> Schema:
    origin, arguments = get_origin(declared), get_args(declared)
    if _is_record(declared):
        return {"$ref": f"#/$defs/{declared.__name__}"}
    if origin is Annotated:
        return _schema_of(arguments[0]) | arguments[1].keywords
    if origin is Literal:
        return {"enum": list(arguments)}
    if origin in (Union, UnionType):
        return {"anyOf": [_schema_of(choice) for choice in arguments]}
    if origin in (list, Sequence):
        return {"type": "array", "items": _schema_of(arguments[0])}
    if origin is dict:
        names = {} if arguments[0] is str else {"propertyNames": _schema_of(arguments[0])}
        return {"type": "object", **names, "additionalProperties": _schema_of(arguments[1])}
    return {} if declared is Any else {"type": PLAIN_TYPES[declared]}


def _without_links(text: str) -> str:
    return re.sub(r"\[([^\]]*)\]\([^)]*\)", r"\1", text).replace("**", "")


# The pages.


def verdict_page() -> str:
    """The page that lists every key of verdict.json."""
    lines = [
        f"[Files](files.md#verdictjson) says which keys to read first,\nand `{SCHEMA}` has the same as a JSON Schema.",
        "An *optional* key applies only to some audits.\n"
        "Names, paths, prompts and reasons may hold any text of your files, so escape them before you show them.",
    ]
    for record in _records_in(Verdict, []):
        summary = inspect.getdoc(Match if record is StoredMatch else record)
        rows = [
            (f"`{key.name}`", _in_words(key.type) + ", *optional*" * (not key.is_required), key.meaning)
            for key in keys_of(record)
        ]
        lines += [f"## {record.__name__}", summary or "", table(("key", "type", "meaning"), rows)]
    return page("The keys of verdict.json", SOURCE, *lines)


def matches_page() -> str:
    """The page that lists the columns of tables/matches.csv, and the codes of reasons."""
    meanings, types = meanings_in(Match), get_type_hints(Match)
    columns = [(f"`{column}`", _in_words(_without_none(types[name])), meanings[name]) for name, column in CSV_COLUMNS.items()]
    codes = [(f"`{Code[name].value}`", meaning) for name, meaning in meanings_in(Code).items()]
    lines = [
        "[Tables](tables.md#matches) says which rows the table has.",
        table(("column", "type", "meaning"), columns),
        "## Reason codes",
        "The wording of a reason may change in any release, so programs should read its code.\n"
        "A row with several reasons has several codes, separated by `; `. The first is the main one.\n"
        "The tables that the Python calls return have no column of codes.",
        table(("code", "meaning"), codes),
    ]
    return page("The columns of matches.csv", SOURCE, *lines)


def _in_words(declared: Any) -> str:
    origin, arguments = get_origin(declared), get_args(declared)
    if _is_record(declared):
        return f"[{declared.__name__}](#{declared.__name__.lower()})"
    if origin is Annotated:
        return _in_words(arguments[0])
    if origin is Literal:
        return ", ".join(f"`{str(value).lower()}`" for value in arguments)
    if origin in (Union, UnionType):
        return " or ".join(map(_in_words, arguments))
    if origin in (list, Sequence):
        return f"list of {_in_words(arguments[0])}"
    if origin is dict:
        return f"{'name' if arguments[0] is str else _in_words(arguments[0])} → {_in_words(arguments[1])}"
    return IN_WORDS[declared]


def generated_files() -> Iterator[tuple[str, str]]:
    """Yield the path in the repository and the text of each file that comes from the records."""
    schema = yaml.safe_dump(verdict_schema(), sort_keys=False, width=124, default_flow_style=None)
    yield SCHEMA, f"# {notice(SOURCE)}\n{schema}"
    yield "docs/reference/verdict.md", verdict_page()
    yield "docs/reference/matches.md", matches_page()
