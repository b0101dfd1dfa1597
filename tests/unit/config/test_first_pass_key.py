"""Which audits have a first pass, and what it stores."""

import pytest

from vidmem import VidmemError
from vidmem._config.audit import Audit
from vidmem._config.completion import over_preset
from vidmem._inputs.setup.first_pass import with_chosen_first_pass
from vidmem._inputs.setup.folder_audit import completed_config, with_source_keys

EXACT, SMALL = ("sscd-288", "dis", 1000), ("sscd-128", "dis-fast", 220)


def method_of(tmp_path, keys):
    folders = with_source_keys("run", {"training": {"path": str(tmp_path / "a")}}, {"made": {"path": str(tmp_path / "b")}})
    audit = Audit(completed_config(over_preset(folders | {"coverage": "whole", "motion": {"metric": "cofs"}}, keys)))
    return audit.stored_preset_of("corpus-training"), audit.stored_flow["estimator"], audit.config["calibration"]["negatives"]


@pytest.mark.parametrize(
    ("keys", "method"),
    [
        ({}, SMALL),
        ({"first_pass": False}, EXACT),
        ({"coverage": "windows"}, EXACT),
        ({"descriptors": {"preset": "sscd-288"}}, EXACT),
        ({"flow": {"estimator": "dis"}}, EXACT),
        ({"descriptors": {"preset": "sscd-288-gpu"}}, ("sscd-288-gpu", "dis-fast", 220)),
        ({"motion": {"metric": "ofs_k"}}, ("sscd-128", "dis", 220)),
        ({"calibration": {"negatives": 700}}, ("sscd-128", "dis-fast", 700)),
        ({"calibration": {"false_positive_rate": 0.005}}, ("sscd-128", "dis-fast", 440)),
    ],
)
def test_what_the_user_states_stays_exact(tmp_path, keys, method):
    assert method_of(tmp_path, {"first_pass": "auto"} | keys) == method


def test_a_configuration_without_the_key_and_a_papers_preset_have_none(tmp_path):
    assert method_of(tmp_path, {}) == EXACT
    assert method_of(tmp_path, {"preset": "paper-video", "first_pass": "auto"}) == method_of(
        tmp_path, {"preset": "paper-video"}
    )


def test_a_stored_run_keeps_its_choice_until_the_user_makes_another():
    grown = {"first_pass": "auto"}
    assert with_chosen_first_pass(grown, None, {}) == grown
    assert with_chosen_first_pass(grown, None, {"run": "of a release"}) == {}
    assert with_chosen_first_pass({}, None, grown) == grown
    assert with_chosen_first_pass({}, False, grown) == {"first_pass": False}


def test_images_get_a_first_pass_on_request_unless_windows_are_stated():
    assert with_chosen_first_pass({}, True) == {"first_pass": True, "coverage": "whole"}
    assert with_chosen_first_pass({"coverage": "windows"}, True)["coverage"] == "windows"


def test_an_audit_of_windows_does_not_ignore_the_request(tmp_path):
    with pytest.raises(VidmemError, match="coverage=whole"):
        method_of(tmp_path, {"first_pass": True, "coverage": "windows"})
