"""The gate compares the verdict of any release, says if the method has changed, and refuses other training data."""

import json
import sys
import tarfile
from functools import cache

import pytest

from museum.make import LAST_RELEASE, MUSEUM, releases_in
from refusals import refused
from vidmem._cli.command import main
from vidmem._records.verdict import METHOD
from vidmem._report.flat_metrics import flat_metrics
from vidmem._tools.gate.comparison import compare_verdicts
from vidmem._upgrade.verdicts import load_verdict, upgraded_verdict

WHOLE = [f"{kind}/{release}" for kind in ("folders", "checkpoints", "first_pass") for release in releases_in(kind)]
WINDOWS = [f"{kind}/{release}" for kind in ("audits", "literature") for release in releases_in(kind)]
BEFORE_VERSIONS = "first_pass/7ca08d91"


@cache
def stored_text(exhibit):
    with tarfile.open(MUSEUM / f"{exhibit}.tar.xz") as archive:
        return archive.extractfile(next(file for file in archive if file.name.endswith("/verdict.json"))).read()


def released(exhibit):
    verdict = upgraded_verdict(json.loads(stored_text(exhibit)))
    verdict["models"].pop("elsewhere", None)  # a third of its prompts gave no sample, which the gate refuses
    return verdict


def edited(exhibit):
    """A released verdict with the digest of another processor, and its model."""
    verdict = released(exhibit)
    verdict["provenance"] |= {"corpus_sha256": "0" * 64, "vidmem": "0.10.0", "method": METHOD}
    return verdict, *verdict["models"].values()


def gate(now, before):
    rows = compare_verdicts(now, before, {"margin": 0, "common": 0.9, "new_sources": 0}, 0.95)
    return {row["rule"]: row for row in rows if row["kind"] == "content"}


@pytest.mark.parametrize("exhibit", WHOLE + WINDOWS)
def test_each_release_has_flat_metrics(exhibit):
    metrics = flat_metrics(released(exhibit))
    assert sum(name.endswith("/answer") for name in metrics) == len(released(exhibit)["models"])
    assert all(0 <= value <= 1 for name, value in metrics.items() if "_rate" in name)


def values_of(part, key):
    """The values of a key at any depth."""
    inner = part.values() if isinstance(part, dict) else part if isinstance(part, list) else ()
    own = [part[key]] if isinstance(part, dict) and key in part else []
    return own + [value for one in inner for value in values_of(one, key)]


@pytest.mark.parametrize("exhibit", [name for name in WHOLE + WINDOWS if not name.endswith("a71a3c05")])
def test_the_key_memorised_of_formats_1_and_2_is_read_as_flagged(exhibit, tmp_path):
    (tmp_path / "verdict.json").write_bytes(stored_text(exhibit))
    verdict = load_verdict(tmp_path / "verdict.json")
    before = [pair["memorised"] for pairs in values_of(json.loads(stored_text(exhibit)), "worst") for pair in pairs]
    assert [pair["flagged"] for pairs in values_of(verdict, "worst") for pair in pairs] == before != []
    assert values_of(verdict, "memorised") == []


def test_a_model_may_be_called_memorised():
    verdict = {"models": {"memorised": {"content": {"worst": [{"memorised": True}]}}}}
    assert upgraded_verdict(verdict) == {"models": {"memorised": {"content": {"worst": [{"flagged": True}]}}}}


@pytest.mark.parametrize("exhibit", WHOLE)
def test_whole_videos_are_recognized_by_their_files(exhibit):
    now, model = edited(exhibit)
    assert "recognized by the hashes of its files" in gate(now, released(exhibit))["against"]["note"]
    model["coverage"]["sha256"] = "1" * 64
    model["corpus"] = "renamed"
    refused(lambda: gate(now, released(exhibit)), "one corpus", "hashes of files")


@pytest.mark.parametrize("exhibit", WINDOWS)
def test_windows_are_compared_with_a_doubt_unless_their_files_were_hashed(exhibit):
    row = gate(edited(exhibit)[0], released(exhibit))["against"]
    assert row["passes"]
    assert ("cannot be verified" in row["note"]) == ("corpus" not in released(exhibit)["provenance"])


@pytest.mark.parametrize("release", releases_in("audits"))
def test_the_command_takes_each_release_and_one_line_says_that_the_method_has_changed(release, tmp_path, monkeypatch, capsys):
    for name, exhibit in (("old", release), ("new", LAST_RELEASE)):
        stored = json.loads(stored_text(f"audits/{exhibit}"))
        del stored["models"]["elsewhere"]
        (tmp_path / f"{name}.json").write_text(json.dumps(stored))
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(sys, "argv", ["vidmem", "gate", "old.json", "new.json"])
    assert main() == 0
    advice = [line for line in capsys.readouterr().out.splitlines() if "method" in line]
    assert [line.endswith("Audit the released model again.") for line in advice] == [True] * (release != LAST_RELEASE)


def test_two_releases_that_ran_on_different_processors_are_compared():
    now, before = released("audits/b8fa1d5"), released("audits/653d54d")
    assert now["provenance"]["corpus_sha256"] != before["provenance"]["corpus_sha256"]
    assert gate(now, before)["against"]["passes"]


@pytest.mark.parametrize("exhibit", [name for name in WHOLE + WINDOWS if "c2f3d33" not in name])  # it counted nothing
def test_another_number_of_items_is_refused_unless_the_files_are_known_to_be_the_same(exhibit):
    now, model = edited(exhibit)
    model["training"]["n_clips"] += 1
    now["provenance"].pop("corpus", None)
    model.get("coverage", {}).pop("sha256", None)
    refused(lambda: gate(now, released(exhibit)), "one corpus", "numbers of training items")


def test_windows_of_longer_videos_are_refused():
    now, model = edited("audits/4ce4cb46")
    model["coverage"]["training"]["present_s"] += 10
    refused(lambda: gate(now, released("audits/4ce4cb46")), "one corpus", "seconds")


DEFINITIONS = [
    {"threshold": 0.86, "false_positive_rate": 0.01},
    {"threshold": 0.61, "false_positive_rate": 0.01},
    {"threshold": 0.5, "uncalibrated": {"n": 55, "needs": 100}},
    {"threshold": 0.5, "uncalibrated": {"n": 40, "needs": 199}},
]


@pytest.mark.parametrize("then", DEFINITIONS[::2])
@pytest.mark.parametrize("today", DEFINITIONS[1::2])
def test_another_method_may_change_the_calibration(then, today):
    now, model = edited(BEFORE_VERSIONS)
    before = released(BEFORE_VERSIONS)
    model["training_sources"] |= {"n": 2, "n_versions": 2}
    model["generated_sha256"] = "other"
    for one, definition in ((model, today), (before["models"]["samples"], then)):
        one["content"]["definition"] = {"metric": "gsscd", "samples": "any"} | definition
    for pair in ((now, before), (before, now)):
        assert all(row["passes"] for row in gate(*pair).values())


def test_copies_that_only_the_new_rule_finds_pass_among_unchanged_samples():
    now, model = edited(BEFORE_VERSIONS)
    model["content"]["verified"]["training"].append(["hidden"])
    assert gate(now, released(BEFORE_VERSIONS))["new_copies"]["passes"]
    model |= {"generated_sha256": "other", "samples_sha256": "other"}
    assert not gate(now, released(BEFORE_VERSIONS))["new_copies"]["passes"]


def test_a_verdict_that_names_no_exposed_sources_excuses_only_its_copies():
    before = released("folders/22ea0ed")
    now, model = edited("folders/22ea0ed")
    copied = [{"name": group[0], "samples": 1, "training": group} for group in model["content"]["verified"]["training"]]
    model |= {"generated_sha256": "other"}
    model["content"]["memorized"] = {"n": 4, "sources": copied}
    assert gate(now, before)["new_sources"]["passes"]
    copied.append({"name": "new", "samples": 1, "training": ["new"]})
    assert not gate(now, before)["new_sources"]["passes"]


def test_more_negatives_do_not_excuse_other_training_data():
    now, model = edited(BEFORE_VERSIONS)
    before = released(BEFORE_VERSIONS)
    before["models"]["samples"]["content"]["held_out"]["n_scored"] -= 1
    model["coverage"]["sha256"] = "1" * 64
    refused(lambda: gate(now, before), "one corpus")
