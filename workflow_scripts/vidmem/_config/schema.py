"""The JSON Schema of the configuration: load it, fill in its defaults, and explain a violation to the user."""

from __future__ import annotations

import difflib
import re
from collections.abc import Mapping, Sequence
from copy import deepcopy
from decimal import Decimal
from pathlib import Path
from types import MappingProxyType
from typing import TYPE_CHECKING, Any

import yaml

from .._base.where import ConfigKey
from ..errors import VidmemError

if TYPE_CHECKING:
    from jsonschema import ValidationError


try:  # Every job reads the schema. The loader of libyaml, which most builds of PyYAML have, is several times faster.
    from yaml import CSafeLoader as SafeLoader
except ImportError:
    from yaml import SafeLoader

Config = dict[str, Any]


def load_schema(path: Path | str, names: Mapping[str, Sequence[str]] = MappingProxyType({})) -> Config:
    """Read a JSON Schema written as YAML with its sections, and fill in the names of registered records.

    A top-level key may refer to a file beside the schema (`$ref: sections/search.yaml`). That file replaces the reference, and
    its `$defs` join those of the schema.

    A key whose value is the name of a record (a metric, a detector, a model family, a layout) says `names: <registry>` in place
    of `enum`. So a new record needs no change of the schema. A key of a source that only some kinds of sources take says
    `kinds: <registry>`.

    Args:
        path: the YAML file.
        names: registry -> names of its records. The values of a registry that is not given are not checked.

    Returns:
        The schema.
    """
    schema = read_yaml(Path(path))
    for key, inner in schema["properties"].items():
        if inner.get("$ref", "").endswith(".yaml"):
            section = read_yaml(Path(path).parent / inner["$ref"])
            schema["$defs"] |= section.pop("$defs", {})
            schema["properties"][key] = section
    return _with_names(schema, names)


def read_yaml(path: Path) -> Config:
    """Content of one of vidmem's own YAML files."""
    return yaml.load(path.read_text(encoding="utf-8"), SafeLoader)


def _with_names(schema: Any, names: Mapping[str, Sequence[str]]) -> Any:
    if isinstance(schema, list):
        return [_with_names(inner, names) for inner in schema]
    if not isinstance(schema, dict):
        return schema
    filled = {key: _with_names(inner, names) for key, inner in schema.items()}
    for word, filled_in in (("names", "enum"), ("kinds", "kinds")):
        if isinstance(schema.get(word), str) and schema[word] in names:
            filled[filled_in] = list(names[schema[word]])
    return filled


def explain_violation(error: ValidationError) -> VidmemError:
    """Error of the schema validator as a VidmemError, with the key it is about and a hint."""
    of_all_forms = error.schema.get("description") if error.validator == "anyOf" and isinstance(error.schema, dict) else None
    while error.context:
        error = _closest_branch(error)
    where = ConfigKey(".".join(str(part) for part in error.absolute_path) or "(top level)")
    if error.validator == "additionalProperties":
        known = sorted(error.schema.get("properties", {}))
        unknown = sorted(set(error.instance) - set(known))
        near = difflib.get_close_matches(unknown[0], known, n=1, cutoff=0.5)
        return VidmemError(
            "only the keys " + ", ".join(known),
            "unexpected key " + ", ".join(repr(key) for key in unknown),
            where,
            f"did you mean {near[0]!r}?" if near else "",
        )
    expectations = {
        "type": lambda: f"a value of type {error.validator_value}",
        "enum": lambda: f"one of {error.validator_value}",
        "const": lambda: repr(error.validator_value),
        "minimum": lambda: f"a number >= {error.validator_value}",
        "maximum": lambda: f"a number <= {error.validator_value}",
        "exclusiveMinimum": lambda: f"a number > {error.validator_value}",
        "exclusiveMaximum": lambda: f"a number < {error.validator_value}",
        "pattern": lambda: f"text of the form {error.validator_value}",
        "minProperties": lambda: f"{error.validator_value} or more keys",
        "minItems": lambda: f"a list of {error.validator_value} or more",
        "minLength": lambda: f"text of {error.validator_value} or more characters",
        "required": lambda: f"the key {error.message.split(' is ')[0]}",
    }
    expected = expectations.get(error.validator, lambda: error.message)()
    hint = str(error.schema.get("description", "")) if isinstance(error.schema, dict) else ""
    if error.validator == "enum" and isinstance(error.instance, str):
        near = difflib.get_close_matches(error.instance, [str(value) for value in error.validator_value], n=1)
        hint = f"did you mean {near[0]!r}?" if near else of_all_forms or hint
        if isinstance(error.schema, dict) and str(error.schema.get("names")).endswith("_metrics"):
            hint += " A plugin that adds a metric must be installed in vidmem's environment."
    if (
        error.validator == "type"
        and isinstance(error.instance, str)
        and re.fullmatch(r"\d+\.?\d*[eE][-+]?\d\d?", error.instance)
    ):
        hint = f"YAML reads that as text; write {Decimal(error.instance):f}"
    got = sorted(error.instance) if error.validator == "required" else error.instance
    return VidmemError(expected, repr(got), where, hint)


def _closest_branch(error: ValidationError) -> ValidationError:
    """The error from the branch of a oneOf whose 'kind' fits; if no branch fits, an error from any branch."""
    branches: dict[Any, list] = {}
    for child in error.context:
        branches.setdefault(child.schema_path[0], []).append(child)
    fitting = [found for found in branches.values() if not any(child.validator == "const" for child in found)]
    return sorted(fitting[0] if fitting else error.context, key=lambda child: -len(child.path))[0]


def fill_defaults(value: Any, schema: Config, root: Config) -> Any:
    """Value with the schema's defaults. Its keys stand in the schema's order, so that their order in the file is irrelevant."""
    schema = resolve(schema, root)
    if "oneOf" in schema and isinstance(value, dict):
        kind = value.get("kind")
        branches = [resolve(branch, root) for branch in schema["oneOf"]]
        schema = next(branch for branch in branches if branch["properties"]["kind"].get("const") == kind)
    if isinstance(value, dict):
        return _fill_mapping(value, schema, root)
    if isinstance(value, list) and isinstance(schema.get("items"), dict):
        return [fill_defaults(item, schema["items"], root) for item in value]
    return value


def _fill_mapping(value: Config, schema: Config, root: Config) -> Config:
    filled = {}
    for key, inner in schema.get("properties", {}).items():
        resolved = resolve(inner, root)
        if key in value or "default" in resolved:
            filled[key] = fill_defaults(value[key] if key in value else deepcopy(resolved["default"]), inner, root)
    extra = schema.get("additionalProperties")
    named = {key: inner for key, inner in value.items() if key not in filled}
    return filled | {
        key: fill_defaults(inner, extra, root) if isinstance(extra, dict) else inner for key, inner in named.items()
    }


def resolve(schema: Config, root: Config) -> Config:
    """Part of a schema, its `$ref` replaced by the definition. Keywords beside the reference take precedence."""
    if "$ref" not in schema:
        return schema
    target = root
    for part in schema["$ref"].removeprefix("#/").split("/"):
        target = target[part]
    return {**resolve(target, root), **{key: value for key, value in schema.items() if key != "$ref"}}
