"""Configurations of earlier releases hold, and every value that they state means what it meant."""

import json
from copy import deepcopy

import pytest

from vidmem._compat.settings import DEFAULTS, OFFICIAL, translate
from vidmem._config.completion import complete_config
from vidmem._config.schema import load_schema
from vidmem._metrics.motion_rule import MotionRule
from vidmem._models.families.records import family_pipelines, official_call
from vidmem._workflow.registries import registered_names
from workflow_helpers import ROOT

MUSEUM = ROOT / "tests/museum/configs"
WHOLE = sorted(path.relative_to(MUSEUM).as_posix() for path in MUSEUM.glob("*/*.json") if path.stem != "pages")
PARTS = [(path.parent.name, page) for path in sorted(MUSEUM.glob("*/pages.json")) for page in json.loads(path.read_text())]
SIZED = ("inversions", "sd-2-1-inverted", "corpus")  # its corpus has pictures of another size


@pytest.fixture(scope="module")
def schema():
    return load_schema(ROOT / "rules/schemas/config.schema.yaml", registered_names())


@pytest.fixture
def completed(schema, monkeypatch, tmp_path):
    """Complete a configuration as the workflow does; what it says to the user comes with it."""
    monkeypatch.chdir(tmp_path)

    def of(given):
        given = deepcopy(given)
        notices = translate(given)
        return complete_config(given, schema, family_pipelines(), official_call), notices

    return of


def read(name):
    return json.loads((MUSEUM / name).read_text())


def changed(given, now, path=()):
    """Paths of the values that a configuration states and that are others, or gone, in the completed one."""
    if isinstance(given, dict) and isinstance(now, dict):
        now = now | {"static_area": now["static"]} if "static" in now else now  # a completed one has the name that jobs state
        now = {"per_frame": False} | now if "static" in now else now  # and states this key of the filter only if it is true
        return [found for key, value in given.items() for found in changed(value, now.get(key, "gone"), (*path, key))]
    if isinstance(given, list) and isinstance(now, list) and len(given) == len(now):
        return [found for place, value in enumerate(given) for found in changed(value, now[place], (*path, place))]
    return [] if given == now else [path]


@pytest.mark.parametrize("name", WHOLE)
def test_a_configuration_of_a_release_says_what_it_said(completed, name):
    moved = {"c2f3d33/config.json": [("motion", "filter", "static")], "c2f3d33/paper-image.json": [SIZED]}
    assert changed(read(name), completed(read(name))[0]) == moved.get(name, [])


@pytest.mark.parametrize(("release", "page"), PARTS)
def test_what_the_pages_of_a_release_showed_holds(completed, release, page):
    part, whole = read(f"{release}/pages.json")[page], read(f"{release}/pages.json")[whole_page(release)]
    corpora = whole["corpora"] | {name: whole["corpora"]["mine"] for name in ("webvid", "ucf101", "ffhq", "my-clips")}
    given = whole | {"corpora": corpora} | {key: value for key, value in part.items() if key != "corpora"}
    for name, corpus in part.get("corpora", {}).items():
        given["corpora"] = given["corpora"] | {name: corpora["mine"] | corpus}
    settled = [("first_pass",)] if given.get("first_pass") == "auto" else []  # it becomes true or false
    assert changed(given, completed(given)[0]) == settled


def whole_page(release):
    """Place of a whole configuration: in the README if it had one, else in the tutorial."""
    return min(page for page in read(f"{release}/pages.json") if page.startswith(("README.md", "docs/tutorials/your-model.md")))


@pytest.mark.parametrize(
    ("given", "area", "magnitude", "told"),
    [
        ({"static": 0.0005}, None, 0.0005, "is read as the mean magnitude"),
        ({"static": 5e-4, "affine": 0.65}, None, 0.0005, "is read as the mean magnitude"),
        ({"static": 0.0006}, 0.0006, None, "is read as the share of the frame"),
        ({"static": 0}, 0, None, "is read as the share of the frame"),
        ({"static": None}, None, None, ""),
        ({"static_area": 0.0005}, 0.0005, None, ""),
        ({"static_magnitude": 0.0005}, 0.005, 0.0005, ""),
        ({"static": 0.0005, "static_area": 0.01}, 0.01, None, "is not used"),
        ({"static": 0.01, "static_magnitude": 0.001}, 0.01, 0.001, "is read as the share of the frame"),
        ({}, 0.005, None, ""),
    ],
)
def test_the_static_test_has_the_unit_it_was_written_in(completed, given, area, magnitude, told):
    config, notices = completed(read("653d54d/your-model.json") | {"motion": {"filter": given}})
    rule = MotionRule.of(config["motion"]).filter
    assert (rule.static, rule.static_magnitude) == (area, magnitude)
    assert [told in notice for notice in notices if notice.startswith("motion.filter.static:")] == [True] * bool(told)


def test_a_renamed_key_leaves_results_of_the_last_release_valid(completed):
    """Snakemake compares the written form of the parameters of a job."""
    natural = '{"static": 0.005, "affine": 0.65, "entropy": 0.1, "sides": "either"}'
    new = {"sides": "either", "static_area": 0.005}
    for given in (read("653d54d/config.json")["motion"]["filter"], {}, new):
        config, _ = completed(read("653d54d/config.json") | {"motion": {"filter": given}})
        assert json.dumps(config["motion"]["filter"]) == natural


def test_open_defaults_that_changed_are_named_once(completed, tmp_path):
    config, (notice,) = completed(read("c2f3d33/your-model.json"))
    for key, (now, before) in DEFAULTS.items():
        section, _, name = key.replace("static_area", "static").rpartition(".")
        value = config
        for part in [*section.split("."), name]:
            value = value[part]
        assert now.startswith(str(value).replace("'", ""))
        assert f"{key} is {now} (was {before})" in notice
    stated = {"metric": "wofs_k", "views": [], "filter": {"static_area": None}}
    assert completed(read("c2f3d33/your-model.json") | {"motion": stated, "controls": {"camera": 1}})[1] == []
    (tmp_path / "results" / config["run"] / "background").mkdir(parents=True)  # results that were made with them
    assert completed(read("c2f3d33/your-model.json"))[1] == []


@pytest.mark.parametrize("pipeline", OFFICIAL)
def test_models_that_are_called_in_another_way_are_named(completed, pipeline):
    given = read("c2f3d33/your-model.json")
    given["models"] = {"m": {"kind": "diffusers", "corpus": "mine", "pipeline": pipeline, "path": "./m"}}
    config, (notice,) = completed(given)
    for key, (now, before) in OFFICIAL[pipeline].items():
        assert f"models.m.{key} is {now} (was {before})" in notice
        assert "." in key or config["models"]["m"][key] == float(now)


def test_an_inversion_of_another_size_has_pictures_of_that_size(completed):
    config, notices = completed(read("c2f3d33/paper-image.json"))
    inversion = config["inversions"]["sd-2-1-inverted"]
    own, former = config["corpora"][inversion["corpus"]], config["corpora"]["laion"]
    assert (inversion["size"], own) == ([768, 768], former | {"size": [768, 768]})
    assert config["estimate"]["clips"][inversion["corpus"]] == config["estimate"]["clips"]["laion"]
    assert notices[0].startswith("inversions.sd-2-1-inverted: its size is not that of corpus laion")


@pytest.mark.parametrize("wrong", [None, [], 3, {"motion": 3}, {"motion": {"filter": []}}, {"inversions": {"a": None}}])
def test_what_is_no_configuration_is_left_to_the_check(wrong):
    config = wrong if isinstance(wrong, dict) else {"corpora": wrong, "inversions": {"a": {"corpus": "b", "size": [1, 2]}}}
    before = deepcopy(config)
    translate(config)
    assert config == before


@pytest.mark.parametrize("grid", [8, 20, 40, 97, 100, 128, 256])
def test_every_grid_of_the_flows_is_accepted(completed, grid):
    config, _ = completed(read("c2f3d33/config.json") | {"flow": {"grid": grid}, "search": {}})
    assert config["search"]["motion_grid"] == max(side for side in range(1, 17) if grid % side == 0)
