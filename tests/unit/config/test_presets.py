"""Presets of a configuration."""

import json
from fnmatch import fnmatchcase

import pytest

from docs.generate.configuration import schema_keys
from vidmem._config.completion import complete_config, preset_notices
from vidmem.errors import VidmemError
from workflow_helpers import config_in

PLAIN = {
    "run": "plain",
    "corpora": {"mine": {"sources": [{"name": "clips", "kind": "folder", "path": "clips"}]}},
    "models": {"made": {"kind": "files", "corpus": "mine", "path": "made"}},
}


def test_no_preset_is_the_standard(schema):
    assert complete_config(PLAIN, schema) == complete_config(PLAIN | {"preset": "standard"}, schema)


def test_a_preset_is_its_keys_written_out(schema):
    """In their order, too: Snakemake compares the parameters of finished jobs as text."""
    known = schema["properties"]["preset"]
    assert list(known["presets"]) == known["enum"]
    for name, values in known["presets"].items():
        named = complete_config(PLAIN | {"preset": name}, schema)
        assert json.dumps(named) == json.dumps(complete_config(PLAIN | values, schema) | {"preset": name})
        assert preset_notices(named, schema) == []


@pytest.mark.parametrize("name", ["paper-video", "paper-image"])
def test_a_preset_measures_as_the_audit_of_its_paper(root, schema, name):
    """That file states the keys itself, so that they replace those of a file before it on the command line."""
    paper = complete_config(config_in(root, f"configs/{name}.yaml"), schema)
    named = complete_config(PLAIN | {"preset": name, "descriptors": {"batch": paper["descriptors"]["batch"]}}, schema)
    paper["motion"].pop("search", None)  # no part of the preset, so that other audits keep their search
    for section in ("descriptors", "flow", "content", "motion", "interval"):
        assert named[section] == paper[section]


def test_a_stated_key_wins_and_is_told(schema):
    config = complete_config(PLAIN | {"preset": "paper-video", "motion": {"k": 5, "cosine": "pixel"}}, schema)
    assert (config["motion"]["k"], config["motion"]["metric"]) == (5, "ofs_k")
    assert preset_notices(config, schema)[0].endswith(
        "preset paper-video: motion.k is 5 (not 3); motion.cosine is pixel (not all_pixels)"
    )


@pytest.mark.parametrize("wrong", ["paper", None, ["standard"], {}])
def test_an_unknown_preset_is_refused(schema, wrong):
    with pytest.raises(VidmemError, match="config key preset"):
        complete_config(PLAIN | {"preset": wrong}, schema)


def test_every_constant_is_a_key(schema):
    paths = [key.path for key in schema_keys(schema) if key.leaf]
    for pattern in schema["properties"]["preset"]["constants"]:
        assert any(fnmatchcase(path, pattern) for path in paths), pattern


def test_a_stated_key_of_the_filter_leaves_the_others_of_the_preset(schema):
    config = complete_config(PLAIN | {"preset": "paper-video", "motion": {"filter": {"entropy": 0.5}}}, schema)
    assert config["motion"]["filter"] == dict(
        static=None, static_magnitude=0.0005, affine=None, entropy=0.5, sides="either", per_frame=True
    )
