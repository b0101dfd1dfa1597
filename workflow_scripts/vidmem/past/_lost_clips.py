"""Verdicts whose audit lost clips to an error of our reader. These clips are read now, so the same corpus has another hash."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

CALIBRATED = ["threshold", "uncalibrated.n"]
"""Parts of a calibrated definition that follow from the clips that were read."""


def with_lost_clips(now: Mapping[str, Any], before: Mapping[str, Any]) -> tuple[Mapping[str, Any], str]:
    """The older of two verdicts as the gate compares it, and a note on the difference; '' if its audit lost nothing.

    A verdict does not name its clips. The gate compares if no corpus is larger, and only clips that failed were gained.
    """
    if now["provenance"]["corpus_sha256"] == before["provenance"]["corpus_sha256"]:
        return before, ""
    pairs = [(one, other) for one in now["models"].values() for other in before["models"].values()]
    gains = {one.get("corpus"): _gained(one, other) for one, other in pairs if one.get("corpus") == other.get("corpus")}
    gained = sum(gains.values())
    if not gained or min(gains.values()) < 0:
        return before, ""
    models = {
        name: model | {kind: _open(model[kind]) for kind in ("content", "motion", "regions") if kind in model}
        for name, model in before["models"].items()
    }
    provenance = before["provenance"] | {"corpus_sha256": None}
    lost = f"the older audit could not read {gained} real clip{'s' * (gained > 1)} that this one compares"
    note = f"{lost}, so it cannot be verified that both had the same corpus"
    return {**before, "models": models, "provenance": provenance}, note


def _gained(now: Mapping[str, Any], before: Mapping[str, Any]) -> int:
    """Training and held-out clips that failed before and are compared now; -1 if the corpus differs in another way."""
    mine, theirs = now["training"], before["training"]
    if not mine or not theirs or mine["n_clips"] > theirs["n_clips"]:
        return -1
    # Releases stored an internal error as 'undecodable'. Their verdicts have no key `unusable`.
    status = "failed" if "unusable" in before else "undecodable"
    training = mine["n_compared"] - theirs["n_compared"]
    if not 0 <= training <= theirs.get("absent", {}).get(status, 0):
        return -1
    held_now, held = (_held_out(model, "verified" in now["content"]) for model in (now, before))
    ours = before.get("unusable", {}).get("held_out", {}).get("status", "undecodable") == status
    return training + (max(0, held_now["n_scored"] - held["n_scored"]) if ours and held_now["n"] <= held["n"] else 0)


def _held_out(model: Mapping[str, Any], with_leaks: bool) -> dict[str, int]:
    """Numbers of held-out clips. Verification finds other leaks than releases did, so these must then be counted in."""
    held = model["content"].get("held_out") or {"n": 0, "n_scored": 0}
    return {key: held[key] + with_leaks * len(model.get("leaks", ())) for key in ("n", "n_scored")}


def _open(found: Mapping[str, Any]) -> Mapping[str, Any]:
    """A verdict of one kind whose threshold may differ if it was calibrated."""
    calibrated = found["definition"].keys() & {"false_positive_rate", "uncalibrated"}
    return {**found, "defaults": [*found.get("defaults", ()), *CALIBRATED]} if calibrated else found
