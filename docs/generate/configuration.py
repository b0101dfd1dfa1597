"""The pages of docs/reference/ that list the keys of a configuration, made from its schema."""

from __future__ import annotations

import json
import math
import re
from collections.abc import Collection, Iterator
from fnmatch import fnmatchcase
from typing import Any, NamedTuple

from vidmem._config.schema import Config, load_schema, resolve
from vidmem._invmm.method.plans import PRESETS as PLANS
from vidmem._workflow.registries import registered_names

from .pages import REPOSITORY, page, table

USUAL, EXPERT, PRESETS = "configuration.md", "configuration-expert.md", "presets.md"
"""Names of the pages."""

TITLES = {USUAL: "Configuration: common keys", EXPERT: "Configuration: advanced keys", PRESETS: "Presets"}
HEADS = {
    USUAL: """
Most audits need only these keys; see also the [advanced keys](configuration-expert.md) and [presets](presets.md).
`vidmem init` writes a configuration to start from.
""",
    EXPERT: """
These defaults suit most audits. [Common keys](configuration.md) explains the notation and the sections,
and [presets](presets.md) hold the hyperparameters of the methods.
""",
    PRESETS: """
A preset selects the settings of all methods in one line:

```yaml
preset: paper-video
```

`standard` has the default settings. The others use the settings of the [papers' audits](../how-to/papers.md).
They need the official SSCD weights, and `paper-video` needs RAFT. `vidmem preflight audit.yaml` says how to get them.

An explicit key overrides the preset, even with `--config preset=NAME`. A run tells you which keys differ from a
paper's preset, within the sections that the preset covers. Empty cells have the value of `standard`.

{values}

The tables below list the hyperparameters, with the values of `standard`. Change them only to study a method.
Each [inversion](methods/inversion.md#presets) has its own `preset`, which sets [its `plan`](#inversions) as follows.
`vidmem invert` takes `general`. A `stall` of `inf` halves the weight at every test after the first.

{plans}
""",
}
NOTATION = """
Dots separate nested keys. `<name>` is a name that you choose, and `[]` is each entry of a list.
An invalid key stops the run before its first job, with what was expected.
So does a duplicate key, also in a profile or a prompt grammar.

Paths are relative to the file that sets them; `--config` paths, `run` and `train.output` are relative to the working folder.
A path that exists only in the working folder also works, with a notice.
"""

SHARED = {
    "inversions": ("inversions.<name>.", "models.<name>."),
    "models": ("models.<name>.", "corpora.<name>.sources[]."),
    "curation": ("curation.lists[].", "models.<name>.prompts."),
}
"""Sections that repeat keys of another: the prefix of their keys, and the prefix under which a page lists them."""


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
    heads = {USUAL: HEADS[USUAL] + NOTATION, EXPERT: HEADS[EXPERT]}
    if preset := schema["properties"].get("preset", {}):
        heads[PRESETS] = HEADS[PRESETS].format(values=_preset_table(preset["presets"], keys), plans=_plan_table(keys))
    pages = {}
    for name, head in heads.items():
        chosen = _chosen(keys, name, preset.get("constants", ()))
        pages[name] = page(TITLES[name], "the schema in `rules/schemas`", head, *_sections(chosen))
        keys = [key for key in keys if key not in chosen]
    return pages


def page_of(key: Key, constants: Collection[str]) -> str:
    """Name of the page that explains a key with a value; `constants` are patterns of the keys that presets carry."""
    if any(fnmatchcase(key.path, pattern) for pattern in constants):
        return PRESETS
    return EXPERT if key.expert else USUAL


def _preset_table(presets: Config, keys: list[Key]) -> str:
    """A row for each key that a preset sets. The first preset has the defaults."""
    rows = []
    for key in keys:
        section, _, name = key.path.partition(".")
        stated = [values.get(section, {}) if name else values for values in presets.values()]
        cells = [_code(own[name or section]) if (name or section) in own else "" for own in stated]
        if any(cells) and (name or key.leaf):
            default = _code(key.schema["default"]) if "default" in key.schema else "by the data"
            rows.append([_code(key.path), default, *cells[1:]])
    return table(["key", *map(_code, presets)], rows)


def _plan_table(keys: list[Key]) -> str:
    """A row for each key of an inversion's plan that the presets of inversions set, with a column for each preset."""
    plans = [vars(plan) | vars(plan.weights) | vars(plan.acceptance) for plan in PLANS.values()]
    prefix = "inversions.<name>.plan."
    names = [key.path.removeprefix(prefix) for key in keys if key.path.startswith(prefix)]
    rows = [
        [_code(name), *(_code("inf" if plan[name] == math.inf else plan[name]) for plan in plans)]
        for name in names
        if name in plans[0]
    ]
    return table(["key", *map(_code, PLANS)], rows)


def _chosen(keys: list[Key], name: str, constants: Collection[str]) -> list[Key]:
    """Keys of one page, among those that no earlier page has. A key with keys inside it goes with the first of these."""
    leaves = [key.path for key in keys if key.leaf and page_of(key, constants) == name]

    def holds_one(key: Key) -> bool:
        return any(path.startswith((f"{key.path}.", f"{key.path}[")) for path in leaves)

    return [key for key in keys if (page_of(key, constants) == name if key.leaf else holds_one(key))]


def _sections(keys: list[Key]) -> list[str]:
    """Headings and tables of a page. Keys of the top level that have a value come first."""
    groups: dict[tuple[str, str], list[Key]] = {}
    for key in keys:
        top, dot, _ = key.path.partition(".")
        groups.setdefault((top if dot or not key.leaf else "", key.kind), []).append(key)
    return [_section(top, kind, group, keys) for (top, kind), group in groups.items()]


def _section(top: str, kind: str, keys: list[Key], on_page: list[Key]) -> str:
    """Heading and table of one section. Keys that another section of the page lists are only named."""
    heading = f"`{top}`" if top else "Top level"
    blocks = [f"## {heading}, kind `{kind}`" if top and kind else f"## {heading}"]
    blocks += [_meaning(key.schema) for key in keys if key.path == top and not key.leaf]
    here, there = SHARED.get(top, ("", ""))
    listed = [key for key in on_page if there and key.path.startswith(there)]
    known = {_row(key._replace(path=key.path.replace(there, here, 1))) for key in listed}
    same = [key for key in keys if _row(key) in known]
    if same:
        names = dict.fromkeys(re.split(r"[.\[]", key.path.removeprefix(here))[0] for key in same)
        blocks.append(f"`{here.rstrip('.')}` also takes these keys of `{there.rstrip('.')}`: {', '.join(map(_code, names))}.")
    rows = [_row(key, _reference(key, on_page)) for key in keys if key not in same and (key.path != top or key.leaf)]
    if rows:
        blocks.append(table(("key", "value", "default", "meaning"), rows))
    return "\n\n".join(blocks)


def _reference(key: Key, on_page: list[Key]) -> str:
    """Pointer to an earlier key of the page with the same long description; '' if there is none."""
    text = key.schema["description"]
    first = next(other for other in on_page if other.schema["description"] == text)
    return f"See `{first.path}`." if first.path != key.path and len(text.split()) > 6 else ""


def _row(key: Key, meaning: str = "") -> tuple[str, str, str, str]:
    default = "required" if key.required else ""
    if not key.required and key.leaf and "default" in key.schema:
        default = _code(key.schema["default"])
    return f"`{key.path}`", value_words(key.schema) if key.leaf else "keys", default, meaning or _meaning(key.schema)


def _meaning(schema: Config) -> str:
    """Description of a key and the names that it admits, with every '<' escaped for Markdown."""
    names = ", ".join(f"`{name}`" for name in schema.get("propertyNames", {}).get("enum", []))
    return schema["description"].replace("<", "&lt;") + f" Names: {names}." * bool(names)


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


def generated_files() -> Iterator[tuple[str, str]]:
    """Yield the path in the repository and the text of each page of the configuration."""
    schema = load_schema(REPOSITORY / "rules/schemas/config.schema.yaml", registered_names())
    for name, text in reference_pages(schema).items():
        yield f"docs/reference/{name}", text
