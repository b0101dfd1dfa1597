"""Made-up verdicts for the tests of the gate, and its rows for two of them."""

import pandas as pd

from vidmem._base.formats import VERDICT_FORMAT
from vidmem._records.verdict import METHOD
from vidmem._tools.gate.comparison import compare_verdicts
from vidmem._tools.gate.record import record_of_rows
from vidmem._tools.gate.rows import COLUMNS
from vidmem._tools.gate.text import gate_text


def verdict(content, motion=(), prompts=40, name="m"):
    ids = [f"p{number:02d}" for number in range(prompts)]
    definition = {"definition": {"metric": "gsscd", "threshold": 0.5}}
    kinds = {
        kind: definition | {"share": len(own) / prompts, "high": 0.9}
        for kind, own in (("content", content), ("motion", motion))
    }
    model = {"prompts": ids, "n_prompts": prompts, "replayed": {"content": list(content), "motion": list(motion)}, **kinds}
    model |= {"prompted": True, "n_failed": 0, "training": {"n_clips": 78, "n_compared": 78}}
    rule = {"margin": 0.1, "missing": 0.1}
    return {
        "format": VERDICT_FORMAT,
        "models": {name: model},
        "provenance": {"corpus_sha256": "a" * 64, "method": METHOD},
        "answer": rule,
    }


def lacking(compared=78, failed=0):
    """A verdict of an audit of which much is missing, so that it found nothing."""
    made = verdict([])
    made["models"]["m"] |= {"n_failed": failed, "training": {"n_clips": 78, "n_compared": compared}}
    return made


def seconds(compared, present=None):
    """One side of the key `coverage`."""
    return {"compared_s": compared, "present_s": compared if present is None else present, "lost_s": 0}


def unnamed(made):
    """A verdict of the first release, which names no prompts."""
    made["models"]["m"] |= {"prompts": None, "replayed": None}
    return made


def rows(now, before, margin=0.0, common=0.9, level=0.95, **more):
    section = {"margin": margin, "common": common, **more}
    return pd.DataFrame(compare_verdicts(now, before, section, level), columns=COLUMNS).set_index("kind")


def text_of(table, models=None):
    """The terminal's text on some rows."""
    return gate_text(record_of_rows(table.to_dict("records"), models or {}))


FEW, MANY = [f"p{number:02d}" for number in range(3)], [f"p{number:02d}" for number in range(15)]


def covering(training=None, generated=None, **keys):
    """The key `coverage` of an audit that has compared 60 s of each side, unless these keys say otherwise."""
    sides = {"training": seconds(60) | (training or {}), "generated": seconds(60) | (generated or {})}
    return {"coverage": {"mode": "whole", **sides, **keys}}


UNTESTED = {"n": 0, "of": 40, "training": [], "untested": {"n": 2, "reason": "the file has changed"}}
FAILED_EXAMINATIONS = {
    "samples": ({}, {"n_failed": 20}, "20 of 40 prompts"),
    "training items": ({}, {"training": {"n_clips": 78, "n_compared": 5}}, "73 of 78 training items"),
    "no score": ({"rule": "no_score"}, {}, "no sample could be compared"),
    "unread file": ({}, covering({"n_unread": 1, "unread": [{"file": "old.7z", "reason": "an archive"}]}), "old.7z"),
    "damage": ({}, covering({"compared_s": 30, "lost_s": 30}), "30 of 60 s"),
    "sheets": ({}, covering(generated={"unsplit_sheets": {"n": 1, "file": "grid.png"}}), "grid.png"),
    "untested pairs": ({"verified": UNTESTED}, {}, "2 samples could not be read again"),
    "loader": ({}, covering(loader="it draws a random window"), "random window"),
    "self-test": ({"recall": {"found": 1, "n": 4}}, {}, "1 of 4 edited copies"),
}
"""Each way in which an examination fails -> the keys of the verdict on content, those of the model, and words of the reason."""
PARTIAL_SEARCHES = {
    "training seconds": ({}, covering({"compared_s": 20}), "20 of 60 s of the training videos"),
    "seconds of samples": ({}, covering(generated={"compared_s": 20}), "20 of 60 s of the samples"),
    "fraction": ({}, covering(part={"n_searched": 78, "n_listed": 780, "sources": []}), "78 of 780 items"),
}
"""The same for each way in which the settings leave something out."""
