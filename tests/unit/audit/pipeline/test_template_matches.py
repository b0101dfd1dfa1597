"""The verification step, on matches that are written out by hand."""

import numpy as np

from vidmem._audit.verify.copies import Finding
from vidmem._audit.verify.footage import Footage
from vidmem._audit.verify.queries import Query, verify_query
from vidmem._audit.verify.verifier import Verifier
from vidmem._inputs.datasets.recording import Recording


def test_a_match_just_beside_a_template_has_its_finding(monkeypatch):
    def segment(frame, first, frames, score):
        places = {"query_frame": frame, "reference_frame": frame, "query_first": first, "frames": frames}
        return {"query": "x", "reference": "a", "score": score, **places}

    video = Recording.of_frames(np.zeros((40, 8, 8, 3), np.uint8), 8, (8, 8))
    footage = Footage(lambda _: {"x": video}, lambda _: {"a": video})
    pairs = [segment(12, 8, 28, 0.7), segment(20, 20, 4, 0.65), segment(7, 4, 4, 0.6), segment(0, 0, 3, 0.55)]
    footage.prefetch(pairs)
    monkeypatch.setattr(Verifier, "judge", lambda _, pair, *rest: Finding(False, 5 if pair["query_frame"] == 12 else 0))
    found = verify_query(Query("x", pairs), Verifier(footage, None, None), lambda *_: False)
    assert [(row["query_frame"], row["shared"]) for row in found] == [(12, 5), (0, 0), (7, 5)]
