"""Whether two verdicts are on the same training data, whichever machines made them.

Only bytes, names and counts show a difference. Decoded pixels and computed floats may differ between processors,
so their digests count only where they are equal.

Special cases:
    * The gate refuses another number of training items, or a clearly different total length.
    * For whole videos, it also refuses other files, names, captions, splits or stated copies, and settings that change the
      frames.
    * For windows it does the same, but other files count only if their pixels differ, too. It checks the files of a fixed
      sample of 1,000 items of each corpus, and no file if one of these is gone.
    * Another method may read the same files as other items. Equal hashes of the files then suffice.
    * Windows and whole videos divide a corpus into other items, so the gate cannot verify that two such audits had one corpus.
    * Nothing is left unchecked if both audits decoded the same pixels.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..._records.verdict import CorpusIdentity, ModelVerdict, Verdict
from ...errors import VidmemError
from .differences import coverage_modes, has_other_method

DOUBT = "so it cannot be verified that both had the same corpus"
BY_FILES = "the corpus is recognized by the hashes of its files, which leave out names, captions and splits"
LENGTH_TOLERANCE_S = 0.5
"""The lengths of the same training videos may differ so much for each of them, because decoders estimate some."""


def check_corpus(now: Verdict, before: Verdict, models: Sequence[tuple[ModelVerdict, ModelVerdict]]) -> str:
    """Return a note on what cannot be verified; '' if the training data is known to be the same.

    Args:
        models: the pairs of their models that are compared.

    Raises:
        VidmemError: the training data is known to differ.
    """
    mine, theirs = now["provenance"], before["provenance"]
    has_equal_files = _check_equal("hashes of files", ([_coverage(one).get("sha256") for one in pair] for pair in models))
    if mine["corpus_sha256"] and mine["corpus_sha256"] == theirs["corpus_sha256"]:
        return ""
    has_windows = {model.get("corpus") for model in before["models"].values()} != {"training"}  # a folder has one of each video
    if coverage_modes(now) != coverage_modes(before) and has_windows:
        return f"the audits divide the training videos otherwise, {DOUBT}"
    if has_other_method(now, before) and (has_equal_files or _has_all_files_of(now, before)):
        return BY_FILES
    _check_sizes(models)
    if "corpus" in mine and "corpus" in theirs:
        return _check_identities(mine["corpus"], theirs["corpus"], has_equal_files)
    if has_equal_files:
        return BY_FILES
    return f"one verdict has no hashes of its training files, and may be of another processor, {DOUBT}"


def _has_all_files_of(now: Verdict, before: Verdict) -> bool:
    mine, theirs = (verdict["provenance"].get("corpus") for verdict in (now, before))
    return bool(mine and theirs and mine["has_all_files"] and mine["files_sha256"] == theirs["files_sha256"])


def _check_identities(mine: CorpusIdentity, theirs: CorpusIdentity, has_equal_files: bool) -> str:
    _check_equal("hashes of names, captions, splits and statuses", [(mine["items_sha256"], theirs["items_sha256"])])
    if mine["pixels_sha256"] == theirs["pixels_sha256"]:
        return ""
    is_hashed = _check_equal("hashes of files and of how they are read", [(mine["files_sha256"], theirs["files_sha256"])])
    if has_equal_files or (is_hashed and mine["has_all_files"]):
        return ""
    return f"the decoded pixels differ, as they may on another machine, and not all training files were hashed, {DOUBT}"


def _check_sizes(models: Sequence[tuple[ModelVerdict, ModelVerdict]]) -> None:
    for key, what in (("n_clips", "numbers of training items"), ("n_compared", "numbers of compared training items")):
        _check_equal(what, ([(one["training"] or {}).get(key) for one in pair] for pair in models))
    for one, other in models:
        mine, theirs = _measured_seconds(one), _measured_seconds(other)
        if mine is None or theirs is None or _coverage(one)["mode"] != _coverage(other)["mode"]:
            continue
        if abs(mine - theirs) > LENGTH_TOLERANCE_S * one["training"]["n_compared"]:
            raise _refusal("seconds of training video", mine, theirs)


def _measured_seconds(model: ModelVerdict) -> float | None:
    training = _coverage(model).get("training") or {}
    return None if training.get("estimated") else training.get("present_s")


def _coverage(model: ModelVerdict) -> Mapping[str, Any]:
    return model.get("coverage", {})


def _check_equal(what: str, pairs: Iterable[Sequence[object]]) -> bool:
    """Refuse a pair of values that differ, and return whether all are known. None is an unknown value."""
    are_known = True
    for mine, theirs in pairs:
        if mine is None or theirs is None:
            are_known = False
        elif mine != theirs:
            raise _refusal(what, mine, theirs)
    return are_known


def _refusal(what: str, mine: object, theirs: object) -> VidmemError:
    got = f"other {what}: {mine!s:.16} and {theirs!s:.16}"
    return VidmemError("verdicts on one corpus", got, "against: corpus", "audit both models against one corpus")
