"""Two verdicts whose audits read different seconds of the same videos. Every release read windows."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ._lost_clips import _open


def with_other_coverage(now: Mapping[str, Any], before: Mapping[str, Any]) -> tuple[Mapping[str, Any], str]:
    """The older of two verdicts as the gate compares it, and a note on the difference; '' if there is none.

    A calibrated threshold follows from the seconds that were read, and from the length of the negatives. So it may differ.
    """
    mine, theirs = ({_manner(model) for model in verdict["models"].values()} for verdict in (now, before))
    if mine == theirs:
        return before, ""
    kinds = ("content", "motion")
    models = {name: model | {kind: _open(model[kind]) for kind in kinds} for name, model in before["models"].items()}
    modes = [", ".join(sorted({mode for mode, _ in own})) for own in (theirs, mine)]
    if modes[0] == modes[1]:
        return {**before, "models": models}, "the samples differ in length, and so do the negatives"
    note = f"coverage was {modes[0]} and is {modes[1]} now, and more seconds find more matches"
    # With several windows of a video the same corpus has another hash. A verdict does not say how many it had, but an audit
    # of two folders had one.
    of_folders = {model.get("corpus") for model in models.values()} == {"training"}
    if not of_folders and now["provenance"]["corpus_sha256"] != before["provenance"]["corpus_sha256"]:
        note += "; it cannot be verified that both had the same corpus"
        return {**before, "models": models, "provenance": before["provenance"] | {"corpus_sha256": None}}, note
    return {**before, "models": models}, note


def _manner(model: Mapping[str, Any]) -> tuple[str, float | None]:
    coverage = model.get("coverage", {})
    return coverage.get("mode", "windows"), coverage.get("baseline_s")
