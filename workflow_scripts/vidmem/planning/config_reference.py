"""The pages of docs/reference/ that list the keys of a configuration, made from its schema.

Run it at the root of the checkout after a change of the schema:

    PYTHONPATH=workflow_scripts python -m vidmem.planning.config_reference rules/schemas/config.schema.yaml docs/reference
"""

from __future__ import annotations

import argparse
import json
import re
from collections.abc import Collection, Iterator
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any, NamedTuple

from ..base.store import save_text
from ..config import Config, load_schema, resolve
from .registries import registered_names

USUAL, EXPERT, PRESETS = "configuration.md", "configuration-expert.md", "presets.md"
"""Names of the pages."""

COMMAND = " ".join((__doc__ or "").split("\n")[4].split())

HEADS = {
    USUAL: """# Configuration: the usual keys

Most audits need only the keys of this page. [configuration-expert.md](configuration-expert.md) lists the rare keys.
[Presets](presets.md) carry the constants of the methods.
Every key that is not required has a default.
`configs/your-model.yaml` is a configuration to start from.
""",
    EXPERT: """# Configuration: keys for experts

The defaults of these keys suit most audits. [configuration.md](configuration.md) lists the usual keys.
[Presets](presets.md) carry the constants of the methods.
""",
    PRESETS: """# Presets

A preset says in one line how an audit measures:

```yaml
preset: paper-video
```

`standard` has all defaults. The others measure your model as our [audits of the papers](../how-to/papers.md) do.
They need the official SSCD weights, and `paper-video` needs RAFT. `vidmem preflight audit.yaml` says how to get them.

A key that you state wins over the preset, also over `--config preset=NAME`. Every start names the keys that depart from a
paper's preset, in the sections that it sets.
An empty cell has the value of `standard`.

{values}
The tables below have the constants of the methods, with the values of `standard`. State one only to study the method itself.
Each [inversion](methods/inversion.md) has a `preset` of its own, which sets the keys of its `plan`.
""",
}
NOTATION = f"""
A dot stands between a key and the keys inside it. `<name>` is a name that you choose, and `[]` is each entry of a list.
A mistake in a configuration stops the run before its first job, with the key and what was expected there.
So does a key that stands twice, also in a profile or in a grammar of prompts.

A path is relative to the file that sets it; a path of `--config` is relative to the working folder. A path that exists in the
working folder only still works, and the run says so. `run` and `train.output` name folders of the working folder.

This page is made from `rules/schemas/config.schema.yaml`, and a test compares them. Change the schema, then run
`{COMMAND}`.
"""


class Key(NamedTuple):
    """A key of the configuration.

    Attributes:
        path: the keys that lead to it, such as corpora.<name>.sources[].path.
        kind: value that the key 'kind' beside it must have, if that key decides which keys there are; else ''.
        schema: schema of the key, with its references resolved.
        required: whether a configuration must state the key.
        expert: whether only an expert needs the key.
        leaf: whether the key has a value and no keys inside it.
    """

    path: str
    kind: str
    schema: Config
    required: bool
    expert: bool
    leaf: bool


def schema_keys(schema: Config) -> list[Key]:
    """All keys that a schema describes, in the schema's order. A key comes before the keys inside it."""
    return list(_keys_below(schema, schema, "", "", False))


def _keys_below(node: Config, root: Config, path: str, kind: str, expert: bool) -> Iterator[Key]:
    """Keys inside a mapping, in the entries of a list, or below names that the user chooses."""
    for branch in (resolve(branch, root) for branch in node.get("oneOf", [])):
        yield from _keys_below(branch, root, path, branch["properties"]["kind"]["const"], expert)
    for name, inner in {} if "oneOf" in node else node.get("properties", {}).items():
        inner, below = resolve(inner, root), f"{path}.{name}".lstrip(".")
        for_experts = expert or inner.get("expert", False)
        keys = list(_keys_below(inner, root, below, kind, for_experts))
        yield Key(below, kind, inner, name in node.get("required", []), for_experts, not keys)
        yield from keys
    for keyword, suffix in (("additionalProperties", ".<name>"), ("items", "[]")):
        if isinstance(node.get(keyword), dict):
            yield from _keys_below(resolve(node[keyword], root), root, path + suffix, kind, expert)


def reference_pages(schema: Config) -> dict[str, str]:
    """Text of the pages by their names: the usual keys, the keys for experts, and the presets with their constants.

    Args:
        schema: the schema as load_schema returns it, with the names of the registries.
    """
    keys = schema_keys(schema)
    known = {_row(key) for key in keys if key.path.startswith("models.")}
    heads = {name: HEADS[name] + NOTATION for name in (USUAL, EXPERT)}
    if preset := schema["properties"].get("preset", {}):
        heads[PRESETS] = HEADS[PRESETS].format(values=_preset_table(preset["presets"], keys))
    return {name: head + _sections(_chosen(keys, name, preset.get("constants", ())), known) for name, head in heads.items()}


def page_of(key: Key, constants: Collection[str]) -> str:
    """Name of the page that explains a key with a value; `constants` are patterns of the keys that presets carry."""
    if any(fnmatchcase(key.path, pattern) for pattern in constants):
        return PRESETS
    return EXPERT if key.expert else USUAL


def _preset_table(presets: Config, keys: list[Key]) -> str:
    """A row for each key that a preset sets. The first preset has the defaults."""
    rows = [["key", *map(_code, presets)], ["---"] * (1 + len(presets))]
    for key in keys:
        section, _, name = key.path.partition(".")
        cells = [_code(values[section][name]) if name in values.get(section, {}) else "" for values in presets.values()]
        if any(cells):
            rows.append([_code(key.path), _code(key.schema["default"]), *cells[1:]])
    return "".join(f"| {' | '.join(row)} |\n" for row in rows)


def _chosen(keys: list[Key], page: str, constants: Collection[str]) -> list[Key]:
    """Keys of one page. A key with keys inside it is on every page that has one of these."""
    leaves = [key.path for key in keys if key.leaf and page_of(key, constants) == page]

    def holds_one(key: Key) -> bool:
        return any(path.startswith((f"{key.path}.", f"{key.path}[")) for path in leaves)

    return [key for key in keys if (page_of(key, constants) == page if key.leaf else holds_one(key))]


def _sections(keys: list[Key], known: Collection[str]) -> str:
    """Headings and tables of a page. Keys of the top level that have a value come first.

    Args:
        known: rows of the keys of models, which inversions do not explain again.
    """
    groups: dict[tuple[str, str], list[Key]] = {}
    for key in keys:
        top, dot, _ = key.path.partition(".")
        groups.setdefault((top if dot or not key.leaf else "", key.kind), []).append(key)
    return "".join(_section(top, kind, group, known) for (top, kind), group in groups.items())


def _section(top: str, kind: str, keys: list[Key], known: Collection[str]) -> str:
    heading = f"`{top}`" + f", kind `{kind}`" * bool(kind) if top else "The audit"
    about = [_meaning(key.schema) + "\n" for key in keys if key.path == top and not key.leaf]
    same = [key for key in keys if top == "inversions" and _row(key).replace("`inversions.", "`models.", 1) in known]
    if same:
        names = dict.fromkeys(re.split(r"[.\[]", key.path)[2] for key in same)
        about.append(f"These keys, or keys inside them, are those of `models`: {', '.join(f'`{name}`' for name in names)}.\n")
    rows = [_row(key) for key in keys if key not in same and (key.path != top or key.leaf)]
    table = ["| key | value | default | meaning |\n| --- | --- | --- | --- |\n" + "".join(rows)] if rows else []
    return "\n".join([f"\n## {heading}\n", *about, *table])


def _row(key: Key) -> str:
    default = "required" if key.required else ""
    if not key.required and key.leaf and "default" in key.schema:
        default = _code(key.schema["default"])
    cells = (f"`{key.path}`", value_words(key.schema) if key.leaf else "keys", default, _meaning(key.schema))
    return "| " + " | ".join(cell.replace("|", "\\|") for cell in cells) + " |\n"


def _meaning(schema: Config) -> str:
    """Description of a key and the names that it admits, with every '<' escaped for Markdown."""
    names = ", ".join(f"`{name}`" for name in schema.get("propertyNames", {}).get("enum", []))
    return schema["description"].replace("<", "&lt;") + f" Its names are {names}." * bool(names)


def value_words(schema: Config) -> str:
    """Values that a key takes, in words.

    >>> value_words({"type": ["integer", "null"], "minimum": 1, "maximum": 9})
    'integer or null, 1 to 9'
    """
    if "const" in schema:
        return _code(schema["const"])
    if "enum" in schema:
        return ", ".join(_code(value) for value in schema["enum"])
    kinds = schema.get("type", "any")
    if kinds == "array":
        length = schema.get("maxItems")
        exact = f"{length}: " if length and length == schema.get("minItems") else ""
        return f"list of {exact}{value_words(schema['items'])}"
    if kinds == "object":
        inner = schema.get("additionalProperties")
        return "mapping of names to " + value_words(inner) if isinstance(inner, dict) else "mapping"
    only = re.fullmatch(r"\^(\w+)\$", schema.get("pattern", ""))
    words = {"string": _code(only[1]) if only else "text", "boolean": "`true`, `false`"}
    named = " or ".join(words.get(kind, kind) for kind in ([kinds] if isinstance(kinds, str) else kinds))
    return named + _bounds(schema)


def _code(value: Any) -> str:
    """A value as YAML writes it."""
    return f"`{value if isinstance(value, str) and value else json.dumps(value)}`"


def _bounds(schema: Config) -> str:
    low, high = schema.get("minimum"), schema.get("maximum")
    if low is not None and high is not None:
        return f", {low} to {high}"
    words = {"minimum": "at least", "exclusiveMinimum": "above", "maximum": "at most", "exclusiveMaximum": "below"}
    return "".join(f", {word} {schema[key]}" for key, word in words.items() if key in schema)


def main(arguments: list[str] | None = None) -> None:
    """Write the pages. The command line names the schema and the folder of the pages."""
    parser = argparse.ArgumentParser(description=main.__doc__)
    parser.add_argument("schema", type=Path)
    parser.add_argument("folder", type=Path)
    options: Any = parser.parse_args(arguments)
    for name, text in reference_pages(load_schema(options.schema, registered_names())).items():
        save_text(options.folder / name, text)


if __name__ == "__main__":
    main()
