"""The gate compares released verdicts of another processor or rule, and refuses those of other training data."""

import json
import tarfile
from functools import cache

import pytest

from museum.make import MUSEUM, releases_in
from refusals import refused
from vidmem._compat.formats import current_verdict
from vidmem._tools.gate.comparison import compare_verdicts

WHOLE = [f"{kind}/{release}" for kind in ("folders", "checkpoints", "first_pass") for release in releases_in(kind)]
WINDOWS = [f"{kind}/{release}" for kind in ("audits", "literature") for release in releases_in(kind)]
BEFORE_VERSIONS = "first_pass/7ca08d91"


@cache
def stored_text(exhibit):
    with tarfile.open(MUSEUM / f"{exhibit}.tar.xz") as archive:
        return archive.extractfile(next(file for file in archive if file.name.endswith("/verdict.json"))).read()


def released(exhibit):
    verdict = current_verdict(json.loads(stored_text(exhibit)))
    verdict["models"].pop("elsewhere", None)  # a third of its prompts gave no sample, which the gate refuses
    return verdict


def edited(exhibit):
    """A released verdict with the digest of another processor, and its model."""
    verdict = released(exhibit)
    verdict["provenance"] |= {"corpus_sha256": "0" * 64, "vidmem": "0.6.0"}
    return verdict, *verdict["models"].values()


def gate(now, before):
    rows = compare_verdicts(now, before, {"margin": 0, "common": 0.9, "new_sources": 0}, 0.95)
    return {row["rule"]: row for row in rows if row["kind"] == "content"}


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


def test_two_releases_that_ran_on_different_processors_are_compared():
    now, before = released("audits/b8fa1d5"), released("audits/653d54d")
    assert now["provenance"]["corpus_sha256"] != before["provenance"]["corpus_sha256"]
    assert gate(now, before)["against"]["passes"]


@pytest.mark.parametrize("exhibit", [name for name in WHOLE + WINDOWS if "c2f3d33" not in name])  # it counted nothing
def test_another_number_of_items_is_refused(exhibit):
    now, model = edited(exhibit)
    model["training"]["n_clips"] += 1
    refused(lambda: gate(now, released(exhibit)), "one corpus", "numbers of training items")


def test_windows_of_longer_videos_are_refused():
    now, model = edited("audits/4ce4cb46")
    model["coverage"]["training"]["present_s"] += 10
    refused(lambda: gate(now, released("audits/4ce4cb46")), "one corpus", "seconds")


def test_the_release_that_misstated_its_version_is_known():
    now, model = edited(BEFORE_VERSIONS)
    assert "of vidmem 0.5.0" in gate(now, released(BEFORE_VERSIONS))["against"]["note"]
    model["read_as"]["training"] = ["embedded_images"]  # that would excuse another corpus of 0.4.0
    model["coverage"]["sha256"] = "1" * 64
    refused(lambda: gate(now, released(BEFORE_VERSIONS)), "one corpus")


DEFINITIONS = [
    {"threshold": 0.86, "false_positive_rate": 0.01},
    {"threshold": 0.61, "false_positive_rate": 0.01},
    {"threshold": 0.5, "uncalibrated": {"n": 55, "needs": 100}},
    {"threshold": 0.5, "uncalibrated": {"n": 40, "needs": 199}},
]


@pytest.mark.parametrize("then", DEFINITIONS[::2])
@pytest.mark.parametrize("today", DEFINITIONS[1::2])
def test_the_rule_on_versions_is_named_and_may_change_the_calibration(then, today):
    now, model = edited(BEFORE_VERSIONS)
    before = released(BEFORE_VERSIONS)
    model["training_sources"] |= {"n": 2, "n_versions": 2}
    model["generated_sha256"] = "other"
    for one, definition in ((model, today), (before["models"]["samples"], then)):
        one["content"]["definition"] = {"metric": "gsscd", "samples": "any"} | definition
    for pair in ((now, before), (before, now)):
        assert all(row["passes"] and "are one source" in row["note"] for row in gate(*pair).values())
    assert "rule changed" not in gate(now, now)["against"]["note"]


def test_copies_that_only_the_new_rule_finds_pass_among_unchanged_samples():
    now, model = edited(BEFORE_VERSIONS)
    model["content"]["verified"]["training"].append(["hidden"])
    assert not gate(now, released(BEFORE_VERSIONS))["new_copies"]["passes"]
    model["training_sources"]["n_versions"] = 0
    assert gate(now, released(BEFORE_VERSIONS))["new_copies"]["passes"]
    model |= {"generated_sha256": "other", "samples_sha256": "other"}
    row = gate(now, released(BEFORE_VERSIONS))["new_copies"]
    assert not row["passes"]
    assert "another processor read them" in row["note"]


def test_more_negatives_do_not_excuse_other_training_data():
    now, model = edited(BEFORE_VERSIONS)
    before = released(BEFORE_VERSIONS)
    before["models"]["samples"]["content"]["held_out"]["n_scored"] -= 1
    model["coverage"]["sha256"] = "1" * 64
    refused(lambda: gate(now, before), "one corpus")
