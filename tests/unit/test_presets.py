"""Presets of a configuration."""

import json
from fnmatch import fnmatchcase

import pytest

from vidmem.config import complete_config, preset_notices
from vidmem.errors import VidmemError
from vidmem.past.settings import translate
from vidmem.planning.config_reference import schema_keys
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
def test_the_audit_of_a_paper_measures_as_it_was_released(root, schema, name):
    released = json.loads((root / f"tests/museum/configs/653d54d/{name}.json").read_text())
    today = complete_config(config_in(root, f"configs/{name}.yaml"), schema)
    for section in released.keys() & {"descriptors", "flow", "content", "motion", "interval"}:
        assert today[section] | released[section] == today[section]


def test_a_stated_key_wins_and_is_told(schema):
    config = complete_config(PLAIN | {"preset": "paper-video", "motion": {"k": 5}}, schema)
    assert (config["motion"]["k"], config["motion"]["metric"]) == (5, "ofs_k")
    assert preset_notices(config, schema)[0].endswith("preset paper-video: motion.k is 5 (not 3)")


@pytest.mark.parametrize("wrong", ["paper", None, ["standard"], {}])
def test_an_unknown_preset_is_refused(schema, wrong):
    with pytest.raises(VidmemError, match="config key preset"):
        complete_config(PLAIN | {"preset": wrong}, schema)


def test_a_configuration_with_a_preset_hears_of_no_former_defaults():
    assert translate(dict(PLAIN))
    assert translate(PLAIN | {"preset": "standard"}) == []


def test_every_constant_is_a_key(schema):
    paths = [key.path for key in schema_keys(schema) if key.leaf]
    for pattern in schema["properties"]["preset"]["constants"]:
        assert any(fnmatchcase(path, pattern) for path in paths), pattern
