"""The schema in sections: its pages in docs/reference/, and that something reads every key."""

import re
from pathlib import Path

import pytest
import yaml

from docs.generate.configuration import EXPERT, PRESETS, SHARED, USUAL, page_of, reference_pages, schema_keys
from vidmem._config.schema import load_schema
from vidmem._workflow.registries import registered_names
from workflow_helpers import ROOT

SCHEMA, SECTIONS = ROOT / "rules/schemas/config.schema.yaml", ROOT / "rules/schemas/sections"
SCHEMAS = [SCHEMA, ROOT / "rules/schemas/verdict.schema.yaml", *sorted(SECTIONS.glob("*.yaml"))]
KEYWORDS = set(
    "$schema $ref $defs title description type enum const default properties required additionalProperties propertyNames "
    "minProperties items minItems maxItems uniqueItems minimum maximum exclusiveMinimum exclusiveMaximum multipleOf pattern "
    "minLength maxLength oneOf anyOf dependentRequired names kinds expert presets constants".split()
)


@pytest.fixture(scope="module")
def schema():
    return load_schema(SCHEMA, registered_names())


@pytest.fixture(scope="module")
def keys(schema):
    return schema_keys(schema)


def rows(page):
    return set(re.findall(r"^\| `([^`]+)` \| (?!keys )", page[page.index("\n## ") :], re.MULTILINE))


def only_named(page):
    """Paths of the keys that a section does not list again, because another section has the same."""
    lines = re.findall("^`([^`]+)` also takes these keys of `[^`]+`: (.*)", page, re.MULTILINE)
    return {f"{prefix}.{name}" for prefix, line in lines for name in re.findall("`([^`]+)`", line)}


def same(key, other):
    """Whether a key of another section says all of a key that is left out, but for the page on which it stands."""
    here, there = SHARED[key.path.partition(".")[0]]
    meant = [{name: value for name, value in one.schema.items() if name != "expert"} for one in (key, other)]
    return other.path == key.path.replace(here, there, 1) and meant[0] == meant[1] and key.required == other.required


def test_every_key_stands_on_a_page_and_a_user_reads_few(schema, keys):
    pages = reference_pages(schema)
    for name, page in pages.items():
        known = {key.path for key in keys if key.leaf and page_of(key, schema["properties"]["preset"]["constants"]) == name}
        assert rows(page) <= known
        left_out = known - rows(page)
        assert {".".join(path.split(".")[:3]).removesuffix("[]") for path in left_out} == only_named(page)
        assert all(any(same(key, other) for other in keys) for key in keys if key.path in left_out)
    assert 30 < len(rows(pages[USUAL])) < 58 < len(rows(pages[EXPERT]))


def test_each_section_is_described_once(schema, keys):
    lines = "".join(reference_pages(schema).values()).replace("&lt;", "<").splitlines()
    sections = [key for key in keys if "." not in key.path and not key.leaf]
    assert {sum(line.startswith(key.schema["description"]) for line in lines) for key in sections} == {1}


def test_a_repeated_description_points_to_a_row_that_has_it(schema, keys):
    described = {key.path: key.schema["description"] for key in keys}
    page = reference_pages(schema)[EXPERT]
    pointers = re.findall(r"^\| `([^`]+)` .*\| See `([^`]+)`\. \|$", page, re.MULTILINE)
    assert pointers
    for path, first in pointers:
        assert described[path] == described[first]
        assert f"| `{first}` |" in page
        assert first not in dict(pointers)


def test_a_key_that_must_be_given_is_a_usual_one(keys):
    """It may only be an expert's inside a key that is, as a whole, an expert's."""
    assert [key.path for key in keys if key.required and key.schema.get("expert")] == []


def test_the_usual_page_names_the_records_of_registries():
    names = registered_names() | {"content_metrics": ["gsscd", "a_new_metric"]}
    assert "| `gsscd`, `a_new_metric` |" in reference_pages(load_schema(SCHEMA, names))[USUAL]


def test_the_presets_of_inversions_have_their_values(schema):
    lines = reference_pages(schema)[PRESETS].splitlines()
    head, batch = (next(line for line in lines if line.startswith(start)) for start in ("| key | `ddpm`", "| `batch`"))
    assert dict(zip(head.split(" | "), batch.split(" | "), strict=True))["`ddpm`"] == "`32`"


def test_sections_join_the_schema_in_the_order_it_states(tmp_path):
    (tmp_path / "a.yaml").write_text('items: {$ref: "#/$defs/item"}\n$defs: {item: {type: integer}}\n')
    top = 'properties: {z: {type: string}, a: {$ref: a.yaml}, b: {$ref: "#/$defs/item"}}\n$defs: {other: {}}\n'
    (tmp_path / "top.yaml").write_text(top)
    schema = load_schema(tmp_path / "top.yaml")
    assert list(schema["properties"]) == ["z", "a", "b"]
    assert schema["properties"]["a"] == {"items": {"$ref": "#/$defs/item"}}
    assert schema["$defs"] == {"other": {}, "item": {"type": "integer"}}


def test_every_section_belongs_to_the_key_of_its_name():
    named = {key: inner.get("$ref") for key, inner in yaml.safe_load(SCHEMA.read_text())["properties"].items()}
    assert SECTIONS.is_dir()
    for path in SECTIONS.iterdir():
        assert named[path.stem] == f"sections/{path.name}"


def parts(node):
    """Every schema inside a schema."""
    yield node
    for keyword in ("properties", "$defs"):
        for inner in node.get(keyword, {}).values():
            yield from parts(inner)
    for keyword in ("items", "additionalProperties", "propertyNames"):
        if isinstance(node.get(keyword), dict):
            yield from parts(node[keyword])


@pytest.mark.parametrize("path", SCHEMAS, ids=lambda path: path.name)
def test_schemas_use_known_keywords(path):
    """A comma in a description without quotes makes a keyword of what follows it."""
    for part in parts(yaml.safe_load(path.read_text())):
        assert set(part) <= KEYWORDS, part


def test_something_reads_every_key(keys):
    """As text in quotes, as an attribute or as the field of a record. The check of the configuration reads nothing."""
    places = [*(ROOT / "rules").rglob("*.smk"), *(ROOT / "workflow_scripts").rglob("*.py")]
    code = "\n".join(path.read_text() for path in places if not path.match("vidmem/_config/schema.py"))
    # Switches of an autoencoder are called by name: loading.py asks for enable_tiling and enable_slicing.
    named = {"tiling", "slicing"}
    leaves = {Path(key.path).name.split(".")[-1].replace("[]", "") for key in keys if key.leaf} - named
    assert len(leaves) > 100
    reads = (r"[\"']([\w-]+)(?=[\"'])", r"\.(\w+)", r"\n    (\w+): ")
    assert leaves - {name for pattern in reads for name in re.findall(pattern, code)} == set()
