"""Verified copies and templates of a verdict in words, for the terminal, the page and the statement."""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import Any

from ._grades import template_words
from ._text import on_one_line
from .answers import percent


def headline(model: Mapping[str, Any]) -> str:
    """How many samples are verified copies, or what none rule out; '' for a verdict without verification, or without samples.

    >>> headline({"content": {"verified": {"n": 12, "of": 48, "training": [["a"], ["b", "c"]], "stills": True}}})
    '12 of 48 samples are verified copies of 2 training images.'
    >>> headline({"content": {"verified": {"n": 0, "of": 1000, "high": 0.002991}}})
    '0 verified copies in 1,000 samples: under 0.3 %.'
    """
    found = model["content"].get("verified")
    if not found or not found["of"] or model["content"].get("n_scored") == 0:
        return ""
    samples = f"{found['of']:,} sample{'s' * (found['of'] != 1)}"
    if not found["n"]:
        steps = 1000 if found["high"] < 0.1 else 100
        bound = "" if "untested" in found else f": under {percent(math.ceil(found['high'] * steps) / steps)}"
        return f"0 verified copies in {samples}{bound}."
    count, verb = len(found["training"]), "is a verified copy" if found["n"] == 1 else "are verified copies"
    what = "image" if found["stills"] else "video"
    return f"{found['n']:,} of {samples} {verb} of {count:,} training {what}{'s' * (count > 1)}."


def as_shown(found: Mapping[str, Any]) -> Mapping[str, Any]:
    """The verdict of one kind with the rates that fit its answer: per sample, where the share of Table 2 would mislead.

    That share counts templates, and does not count verified copies below the threshold.
    """
    rates, copies = found.get("per_sample"), found.get("verified", {}).get("n", 0)
    if not rates or not ("templates" in found or (found["tries"] == 1 and copies > round(found["share"] * rates["n"]))):
        return found
    own, real = (one and {"share": one["rate"], "low": one["low"], "high": one["high"]} for one in (rates, rates["baseline"]))
    return {
        **found,
        **own,
        "held_out": found["held_out"] and found["held_out"] | (real if real and "templates" in found else {}),
    }


def _named(pair: Mapping[str, Any], side: str) -> str:
    return on_one_line(pair.get(f"{side}_file") or pair[side], 80)


def copy_notes(model: Mapping[str, Any]) -> list[str]:
    """What must be known beside the headline, in sentences. They hold untrusted text."""
    content, said = model["content"], []
    found, templates = content.get("verified", {}), content.get("templates")
    if (held := found.get("held_out")) and held["n"]:
        pairs = ", ".join(f"{_named(pair, 'held_out')} of {_named(pair, 'training')}" for pair in held["pairs"][:2])
        verb = "is a verified copy of a training item:" if held["n"] == 1 else "are verified copies of training items, such as"
        said.append(f"The data has duplicates. {held['n']:,} of {held['of']:,} held-out items {verb} {pairs}.")
        said[-1] += " Remove any that were held out by mistake."
    if untested := found.get("untested"):
        said.append(
            f"{untested['n']:,} of {found['of']:,} samples could not be verified: {on_one_line(untested['reason'], 200)}."
        )
    if templates and templates["n"]:
        where = f"{template_words(templates['shared'])}, such as {_named(templates, 'training')}"
        said.append(f"{templates['n']:,} of {found['of']:,} samples show {where}.")
    if templates:
        said.append("These rates and the held-out baseline exclude template matches. Table 2 includes them.")
    if why := content["definition"].get("uncalibrated", {}).get("reason"):
        said.append(f"The calibration is not used: {why}. The threshold is {content['definition']['threshold']:g}.")
    return said
