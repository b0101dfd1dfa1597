"""Where two verdicts may differ in the gate because the video paper's protocol and the order of prompts changed after 0.6.0.

with_other_protocol marks the models of the older verdict. Each mark holds the note that names the change:

    other_prompts   vidmem chooses other prompts, or fewer
    other_motion    motion is scored by another equation, or of pairs
    retired         configs/paper-video.yaml no longer has the model
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .._records.compared import ComparedModel, ComparedVerdict
from .older_audits import leaving, setting_of, version_numbers

LAST_RELEASE = (0, 6, 0)
"""The last version with the former protocol."""
MOTION_CHANGES = {
    ("filter.per_frame", True): "the filter now follows Equation 5: it counts angles without weights, and drops single frames",
    ("search", "pairs"): "motion rates are now of pairs, and were of the best match in the corpus",
}
"""A new setting of motion and its value -> the note on it."""
WEBVID_CORPORA = ("webvid", "webvid-laion")
RERANKED_MODELS = ("modelscope", "lavie", "videocrafter")
RETIRED_MODELS = ("lavie-laion", "videocrafter-laion")
"""Names in the released paper-video.yaml and paper-video-part.yaml. A verdict does not say which file it came from."""
RAMVID_SAMPLES = (2000, 1000)
"""As released, and now."""


def with_other_protocol(now: ComparedVerdict, before: ComparedVerdict, pairs: Mapping[str, str]) -> ComparedVerdict:
    """The older of two verdicts with the marks of this module. Between verdicts of one protocol, each change is the user's.

    Args:
        pairs: the models that are compared, name now -> name before.
    """
    if not version_numbers(before) <= LAST_RELEASE < version_numbers(now):
        return before
    models = dict(before["models"])
    for mine, theirs in pairs.items():
        models[theirs] = _with_motion_changes(now["models"][mine], models[theirs])
        if note := _why_other_prompts(theirs, now["models"][mine], models[theirs]):
            models[theirs] = {**models[theirs], "other_prompts": note}
    if any(map(_has_papers_prompts, now["models"].values())):
        for name in models.keys() & RETIRED_MODELS:
            models[name] = {**models[name], "retired": "is no longer in paper-video.yaml, because the paper does not have it"}
    return {**before, "models": models}


def _with_motion_changes(now: ComparedModel, before: ComparedModel) -> ComparedModel:
    changes = {key: note for (key, value), note in MOTION_CHANGES.items() if setting_of(now["motion"], key) == value}
    if not changes:
        return before
    # The former baseline is not that of today's scores, and may be so high that the gate would call itself blind.
    motion = leaving(before["motion"], [*changes])
    motion["held_out"] = None
    return {**before, "motion": motion, "other_motion": "; ".join(changes.values())}


def _has_papers_prompts(model: ComparedModel) -> bool:
    return model.get("corpus") in WEBVID_CORPORA and model.get("prompt_choice", {}).get("rank") == "duplicates"


def _why_other_prompts(name: str, now: ComparedModel, before: ComparedModel) -> str:
    """The change of vidmem that explains why a model has other prompts; '' if it has the same, or none explains it."""
    if now["prompts"] == before["prompts"]:
        return ""
    if (name, before.get("corpus")) == ("ramvid", "ucf101") and (before["n_prompts"], now["n_prompts"]) == RAMVID_SAMPLES:
        return "paper-video.yaml now has the paper's 1,000 samples of RaMViD, in place of 2,000"
    choice = now.get("prompt_choice")
    if not choice or now["n_prompts"] != before["n_prompts"]:  # another order gives as many
        return ""
    if name in RERANKED_MODELS and _has_papers_prompts(now):
        return "the prompts are now the captions of the most duplicated videos, as in the paper"
    if choice["rank"] not in ("copies", "curated", "file") or before["prompts"] is None:
        return ""
    n_missing = now["training"]["n_clips"] - now["training"]["n_compared"]
    if held_out := now.get("unusable", {}).get("held_out"):
        n_missing += held_out["n"]
    n_replaced = len({*before["prompts"]} - {*now["prompts"]})
    if n_replaced > n_missing:
        return ""
    # The older verdict does not say which of its prompts had a video, or how they were chosen.
    return f"{n_replaced} prompts differ: captions whose video is missing now come last, or you have changed the prompts"


def is_released_model(now: ComparedModel, before: ComparedModel) -> bool:
    """Whether both audits are of one model, so that only the protocol makes them differ.

    A verdict does not state how samples were generated. So equal weights count only if no common prompt is newly memorized.
    """
    has_equal_samples = any(now.get(key, "") == before.get(key) for key in ("samples_sha256", "generated_sha256"))
    has_equal_weights = any(_hashes(now).values()) and _hashes(now) == _fetched_today(_hashes(before), now)
    known = _memorized_prompts(before) | {*(before["replayed"] or {}).get("content", ())}
    return has_equal_samples or (has_equal_weights and (_memorized_prompts(now) - known).isdisjoint(before["prompts"] or ()))


def cells_for_other_prompts(cells: Mapping[str, Any], now: ComparedModel, before: ComparedModel) -> dict[str, Any]:
    """The cells that change in a row on new copies or sources, if these may come from prompts that only the new audit has."""
    if cells["passes"] or "other_prompts" not in before or _memorized_prompts(now) <= {*(before["prompts"] or ())}:
        return {}
    if is_released_model(now, before) and "untested" not in now["content"].get("verified", ()):
        return {"passes": True, "note": f"{cells['note']}; the model is unchanged, and {before['other_prompts']}"}
    return {"note": f"{cells['note']}; {before['other_prompts']}: audit the older model again to see if it copies them, too"}


def _hashes(model: ComparedModel) -> dict[str, Any]:
    """The hashes of a model's files, and of those of its adapters and other parts."""
    record = model.get("model", {})
    return {name: part.get("files") for name, part in {"": record, **record.get("components", {})}.items()}


def _fetched_today(older: Mapping[str, Any], now: ComparedModel) -> dict[str, Any]:
    """Older hashes without the files of a repository that are no longer fetched: releases took every variant of its weights."""
    record = now.get("model", {})
    kept = dict(older)
    for name, part in {"": record, **record.get("components", {})}.items():
        if part.get("revision") and older.get(name):
            kept[name] = {file: digest for file, digest in older[name].items() if file in part["files"]}
    return kept


def _memorized_prompts(model: ComparedModel) -> set[str]:
    return {*model["content"].get("memorized", {}).get("prompts", ())}
