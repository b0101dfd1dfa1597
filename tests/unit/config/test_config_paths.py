"""Paths of a configuration: seen from the file that set them, from the command line, or found in the working folder only."""

import os
import re
from copy import deepcopy
from pathlib import Path

import pytest

from stated_facts import assert_states
from vidmem._config.paths import PATH_KEYS, REPOSITORY, Origin, places_of_key, resolve_paths, value_at
from vidmem._config.schema import load_schema
from vidmem._config.strict_yaml import read_strictly

SOURCE = {"name": "clips", "kind": "list"}


@pytest.fixture
def resolved(tmp_path):
    """Merge a configuration of audits/mine.yaml under the folder `work` with values of the command line, and resolve it."""
    (tmp_path / "work/audits").mkdir(parents=True)
    (tmp_path / "elsewhere").mkdir()

    def of(content, line=None, file="work/audits/mine.yaml"):
        merged = deepcopy(content) | deepcopy(line or {})
        origins = [Origin(tmp_path / file, content), Origin(None, line or {})]
        return merged, resolve_paths(merged, origins, tmp_path / "work")

    return of


def test_a_path_is_seen_from_its_file(resolved, tmp_path):
    (tmp_path / "work/audits/clips.csv").touch()
    content = {"corpora": {"own": {"sources": [SOURCE | {"path": "clips.csv", "root": "/videos", "recover": None}]}}}
    found, notices = resolved(content)
    assert found["corpora"]["own"]["sources"] == [SOURCE | {"path": "audits/clips.csv", "root": "/videos", "recover": None}]
    assert notices == []
    assert (
        resolved({"labels": {"file": "labels.csv"}}, file="elsewhere/a.yaml")[0]["labels"]["file"] == "../elsewhere/labels.csv"
    )
    assert resolved({"labels": {"file": "none.csv"}}, file="work/a.yaml")[0]["labels"]["file"] == "none.csv"


def test_a_path_of_the_command_line_is_seen_from_the_working_folder(resolved, tmp_path):
    (tmp_path / "work/audits/labels.csv").touch()
    found, notices = resolved({"labels": {"file": "labels.csv"}}, {"labels": {"file": "labels.csv"}})
    assert (found["labels"]["file"], notices) == ("labels.csv", [])


def test_the_strongest_file_counts(tmp_path):
    (tmp_path / "a").mkdir()
    first, second = {"labels": {"file": "x.csv"}}, {"labels": {"file": "y.csv"}}
    merged = deepcopy(second)
    resolve_paths(merged, [Origin(tmp_path / "one.yaml", first), Origin(tmp_path / "a/two.yaml", second)], tmp_path)
    assert merged["labels"]["file"] == "a/y.csv"
    merged = deepcopy(first)
    resolve_paths(merged, [Origin(tmp_path / "a/one.yaml", first), Origin(tmp_path / "two.yaml", {"labels": {}})], tmp_path)
    assert merged["labels"]["file"] == "a/x.csv"


def test_a_path_that_is_in_the_working_folder_only_still_works_with_a_notice(resolved, tmp_path):
    (tmp_path / "work/clips.csv").touch()
    (tmp_path / "work/net").mkdir()
    content = {"curation": {"lists": [{"name": "a", "path": "clips.csv"}]}, "models": {"net": {"path": "./net"}}}
    found, (notice,) = resolved(content)
    assert found == content
    assert_states(notice, "audits/mine.yaml", "2 paths", "./net", "working folder only", "../net")


def test_repositories_of_the_hub_are_no_paths(resolved, tmp_path):
    content = {
        "models": {"net": {"path": "org/net", "checkpoint": {"file": "org/net", "base": "org/base"}}},
        "corpora": {"own": {"sources": [SOURCE | {"path": "list.csv", "repository": "org/data", "root": "/r"}]}},
    }
    found, _ = resolved(content)
    assert found["models"]["net"] == {"path": "org/net", "checkpoint": {"file": "audits/org/net", "base": "org/base"}}
    assert found["corpora"] == content["corpora"]
    (tmp_path / "work/audits/org/net").mkdir(parents=True)
    assert resolved(content)[0]["models"]["net"]["path"] == "audits/org/net"


def test_an_address_is_left_to_the_check_that_refuses_it(resolved):
    content = {"models": {"net": {"path": "https://huggingface.co/org/net"}}}
    assert resolved(content) == (content, [])


def test_only_a_model_may_be_a_repository(resolved):
    """Any other path with one slash is a path, and so is that of a model which climbs out of its folder."""
    content = {
        "corpora": {"own": {"sources": [SOURCE | {"path": "data/clips.csv"}]}},
        "models": {"made": {"kind": "files", "path": "data/made.csv"}, "net": {"kind": "diffusers", "path": "../data/net"}},
        "weights": {"sscd": {"path": "data/w.onnx"}},
        "obtain": {"data/clips.csv": "ask", "../data/net": "train it"},
    }
    found, _ = resolved(content)
    assert found["corpora"]["own"]["sources"][0]["path"] == "audits/data/clips.csv"
    assert [model["path"] for model in found["models"].values()] == ["audits/data/made.csv", "./data/net"]
    assert found["weights"]["sscd"]["path"] == "audits/data/w.onnx"
    assert found["obtain"] == {"audits/data/clips.csv": "ask", "./data/net": "train it"}


def test_an_alias_is_resolved_once(resolved):
    """YAML loads `*sources` as the same object."""
    sources = [SOURCE | {"path": "../clips.csv"}]
    content = {"corpora": {"one": {"sources": sources}, "two": {"sources": sources}}}
    origins = [Origin(Path("/project/a/b/mine.yaml"), deepcopy(content))]
    resolve_paths(content, origins, Path("/project"))
    assert [corpus["sources"][0]["path"] for corpus in content["corpora"].values()] == ["a/clips.csv"] * 2


def test_obtain_names_the_same_paths(resolved):
    found, _ = resolved({"labels": {"file": "../data/l.csv"}, "obtain": {"../data/l.csv": "ask", "/x": "get"}})
    assert found == {"labels": {"file": "data/l.csv"}, "obtain": {"data/l.csv": "ask", "/x": "get"}}


@pytest.mark.parametrize("content", [{"models": 3}, {"corpora": {"own": None}}, {"labels": {"file": ["a"]}}, {"obtain": [1]}])
def test_what_does_not_hold_is_left_to_the_check(resolved, content):
    assert resolved(content) == (content, [])


def test_every_path_of_the_schema_is_known(root):
    """A key that is a path by its name is in the list, or says another kind of path."""
    other = {"corpora.*.sources.*.kind", "train.output", "clip"}  # the command line alone gives clip; train.output is made
    schema = load_schema(root / "rules/schemas/config.schema.yaml")
    named = {
        key
        for key in _keys(schema, schema, ())
        if re.fullmatch(r"path|file|root|recover|base|out|first_frames|groups|list", key.rpartition(".")[2])
    }
    assert named - other == set(PATH_KEYS)


def _keys(schema, whole, way):
    if "$ref" in schema:
        inner = whole
        for name in schema["$ref"].removeprefix("#/").split("/"):
            inner = inner[name]
        yield from _keys(inner, whole, way)
    for branch in schema.get("oneOf", []):
        yield from _keys(branch, whole, way)
    for name, inner in schema.get("properties", {}).items():
        yield ".".join([*way, name])
        yield from _keys(inner, whole, (*way, name))
    for inner in (schema.get("additionalProperties"), schema.get("items")):
        if isinstance(inner, dict):
            yield from _keys(inner, whole, (*way, "*"))


@pytest.mark.parametrize("data", [True, False])
def test_shipped_configurations_name_the_data_of_the_working_folder(root, tmp_path, data):
    """Whether the data is there or not, every path is below data/ or in the repository, and has its remedy."""
    for part in ("config.yaml", "configs", "tests/config", "reference_models"):
        (tmp_path / part).parent.mkdir(exist_ok=True)
        (tmp_path / part).symlink_to(root / part)
    lists = ("configs/default/", "configs/detection-study", "configs/motion-study/")
    own = ("data/", "./data/", "reference_models/", *lists, "results/", "tests/config/")
    for file in [tmp_path / "config.yaml", *(tmp_path / "configs").glob("*.yaml"), *(tmp_path / "tests/config").glob("*.yaml")]:
        content = read_strictly(file)
        for path in _paths(content, file) if data else []:
            if Path(path).is_relative_to(tmp_path / "data"):
                Path(path).mkdir(parents=True, exist_ok=True)
        merged = deepcopy(content)
        assert resolve_paths(merged, [Origin(file, content)], tmp_path) == [], file
        found = _values(merged)
        assert all(path.startswith(own) or (path in _values(content) and REPOSITORY.fullmatch(path)) for path in found), file
        assert set(merged.get("obtain", {})) <= set(found)


def _values(content):
    """Values of all keys that are paths."""
    places = [way for key in PATH_KEYS for way in places_of_key(content, key.split("."))]
    return [value for value in (value_at(content, way) for way in places) if isinstance(value, str) and value]


def _paths(content, file):
    return [os.path.normpath(file.parent / value) for value in _values(content)]
