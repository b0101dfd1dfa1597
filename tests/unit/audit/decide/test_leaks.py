"""A real pair that is nearly exact is one item twice. It excuses no copy, while a looser pair may."""

from types import SimpleNamespace

import numpy as np
import pytest

from stated_findings import answer_on, held_out, rows_of
from vidmem._audit.calibrate.scenes import is_duplicate
from vidmem._audit.decide.answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS
from vidmem._audit.decide.evidence import exact_leaks
from vidmem._audit.decide.table import findings_from
from vidmem._audit.verify.copies import Finding
from vidmem._audit.verify.footage import Footage
from vidmem._audit.verify.grades import HELD_OUT, LEFT_OUT, verification_table
from vidmem._audit.verify.queries import Query, verify_query
from vidmem._inputs.datasets.recording import Recording


def loose_copies(total, count):
    return [row | {"mismatch": 0.5} for row in rows_of(total, copy=count)]


def verified_item(role, mismatch, is_version, n_frames):
    """The verifier's table on a real item that verifies with the training item 'twin', and not with 'other'."""
    item = Recording.of_frames(np.zeros((n_frames, 8, 8, 3), np.uint8), 8.0 * (n_frames > 1), (8, 8))
    footage = Footage(lambda _: {"own": item}, lambda _: {"twin": item, "other": item})
    matches = [
        {"query": "own", "reference": name, "score": score, "query_frame": 0, "reference_frame": 0}
        for name, score in (("twin", 0.9), ("other", 0.4))
    ]
    footage.prefetch(matches)
    findings = {"twin": Finding(True, mismatch=mismatch), "other": Finding(False)}
    verifier = SimpleNamespace(footage=footage, judge=lambda match, _: findings[match["reference"]])
    relations = SimpleNamespace(versions_of=lambda _: set(), same_footage=lambda _: set(), share_footage=lambda *_: is_version)
    return verification_table(verify_query(Query("own", matches, role), verifier, relations))


@pytest.mark.parametrize("role", [HELD_OUT, LEFT_OUT])
@pytest.mark.parametrize("n_frames", [1, 16])
@pytest.mark.parametrize(("mismatch", "counted"), [(0.0, "other"), (0.09, "other"), (0.11, "twin")])
def test_a_nearly_exact_pair_is_a_duplicate_although_it_was_not_known_as_a_version(role, n_frames, mismatch, counted):
    table = verified_item(role, mismatch, is_version=False, n_frames=n_frames)
    assert list(table.loc[table["counted"], "reference"]) == [counted]
    assert is_duplicate(table).any() == (counted == "other")


@pytest.mark.parametrize(("n_frames", "mismatch"), [(1, 0.3), (16, 0.0)])
def test_a_loose_version_counts_as_exact_only_if_it_is_a_video(n_frames, mismatch):
    table = verified_item(HELD_OUT, 0.3, is_version=True, n_frames=n_frames)
    assert list(table.loc[is_duplicate(table), "mismatch"]) == [mismatch]


@pytest.mark.parametrize(("n_held_out", "n_leaks"), [(4, 1), (100, 30), (12, 12)])
def test_exact_leaks_excuse_not_even_one_loose_copy(n_held_out, n_leaks):
    real = held_out(n_held_out, n_leaks, mismatch=0.05)
    assert len(exact_leaks(findings_from(real))) == n_leaks
    assert answer_on(loose_copies(6, 1), real)[:2] == (REPLAYS, "verified_copies")
    assert answer_on(rows_of(60), real).word == NO_EVIDENCE


def test_a_looser_version_is_weighed_as_a_chance_match():
    real = held_out(4, 1, mismatch=0.3)
    assert answer_on(loose_copies(6, 2), real)[:2] == (INCONCLUSIVE, "held_out_copies")
    assert answer_on([row | {"mismatch": 0.05} for row in rows_of(6, copy=2)], real).word == REPLAYS


def test_exact_leaks_leave_the_count_of_chance_matches():
    real = [row | {"mismatch": 0.3} if row["sample"] == "s0" else row for row in held_out(20, 8, mismatch=0.0)]
    assert "but so is 1 of 13 held-out items" in answer_on(loose_copies(6, 1), real).grounds.reason
