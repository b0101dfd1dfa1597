"""Where two verdicts may differ in the gate because vidmem changed between their audits.

Releases lost clips to errors of our reader, read files otherwise, read only windows, had other settings and did not verify.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Mapping
from typing import Any, TypeVar, cast, get_args

from .._datasets.items.part_ids import whole_id
from .._records.answer import ExposedSource, KindVerdict
from .._records.compared import ComparedKind, ComparedModel, ComparedVerdict
from .._records.match import Match
from .._records.values import ComparedSide, Kind
from .verdict_codes import with_codes

_Part = TypeVar("_Part", bound=Mapping[str, object])
SIDES: tuple[ComparedSide, ...] = get_args(ComparedSide)
KINDS: tuple[Kind, ...] = get_args(Kind)
MOTION_MARGINS_FROM = 100
"""Training videos from which scores by COFS differ from those of 0.4.0."""
NOISE_OF_FEW = "grainy"
"""Code of the doubt on fewer than eight prompts or training items, which releases did not test for noise."""
LISTED_MATCHES = 10
"""Matches that a released verdict lists."""
CALIBRATED = ["threshold", "uncalibrated.n", "uncalibrated.needs"]
"""Parts of a calibrated definition that follow from the clips that were read."""
DEEP, DARK = (".png", ".tif", ".tiff", ".pgm", ".ppm", ".pnm", ".jp2", ".j2k"), 4.2
"""Endings of images that may have 16 bits, and the most bits of information that releases kept of a small range."""
MATROSKA = (".webm", ".mkv")
"""Endings of videos that may have an alpha track, which releases up to 0.2.0 ignored."""
AFTER_0_2 = ("alpha_tracks", "joined_tars", "photographs", "size_limits", "unread_archives")
"""Conventions that 0.2.0 did not know."""
UNCHANGED = "the samples begin alike and last as long, so they pass as unchanged"
UNKNOWN_UNTIL = dict.fromkeys(AFTER_0_2, (0, 2, 0)) | {"few_numbered_images": (0, 3, 0)}
UNKNOWN_UNTIL |= dict.fromkeys(("episodes", "segments", "tables"), (0, 3, 0))
UNKNOWN_UNTIL |= dict.fromkeys(("embedded_images", "event_files", "named_inputs", "sheets", "unsplit_sheets"), (0, 4, 0))
UNKNOWN_UNTIL["value_range"] = (0, 5, 0)
UNKNOWN_UNTIL |= dict.fromkeys(("array_formats", "batch_sheets", "unread_arrays"), (0, 5, 0))
UNKNOWN_UNTIL |= dict.fromkeys(("further_images", "tiff_pages"), (0, 5, 0))
UNKNOWN_UNTIL |= dict.fromkeys(("repeated_arrays", "test_arrays"), (0, 5, 0))
UNKNOWN_UNTIL["named_arrays"] = (0, 6, 0)  # which knew only some of the names
UNKNOWN_UNTIL["every_frame"] = (0, 5, 0)
UNKNOWN_UNTIL |= dict.fromkeys(("failed_downloads", "named_files", "named_maps", "project_paths"), (0, 6, 0))
UNKNOWN_UNTIL |= dict.fromkeys(("array_axes", "images_beside_videos", "latent_shapes", "repeated_videos"), (0, 6, 0))
UNKNOWN_UNTIL["named_prompts"] = (0, 7, 0)  # which knew only some of the names
UNKNOWN_UNTIL |= dict.fromkeys(("input_images", "last_frames", "second_forms", "time_first"), (0, 7, 0))
"""Convention -> the last version that did not know it."""
NOW_READ = re.compile("a table with (files in it|bytes)|a pickle or a dump|an array (of|inside)")
"""Parts of the reasons that releases gave the Parquet files and arrays of a folder which they could not read."""
PAPER: dict[Kind, dict[str, tuple[Any, Any]]] = {
    "content": {"threshold": (0.5, 0.4)},
    "motion": {
        "cosine": ("field", "all_pixels"), "views": (["mirrored", "cropped"], []), "filter.static": (0.005, None),
        "filter.static_magnitude": (None, 0.0005), "filter.affine": (0.65, None), "filter.entropy": (0.1, 1.0),
    },
}  # fmt: skip
"""Setting -> its values in the preset and the configuration paper-video, as released and now."""


def with_lost_clips(now: ComparedVerdict, before: ComparedVerdict) -> tuple[ComparedVerdict, str]:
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
    lost = f"the older audit could not read {gained} real clip{'s' * (gained > 1)} that this one compares"
    return _of_any_corpus(before), f"{lost}, so it cannot be verified that both had the same corpus"


def _gained(now: ComparedModel, before: ComparedModel) -> int:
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
    unusable = before.get("unusable", {}).get("held_out")
    ours = (unusable["status"] if unusable else "undecodable") == status
    return training + (max(0, held_now["n_scored"] - held["n_scored"]) if ours and held_now["n"] <= held["n"] else 0)


def _held_out(model: ComparedModel, with_leaks: bool) -> dict[str, int]:
    """Numbers of held-out clips. Verification finds other leaks than releases did, so these must then be counted in."""
    held = model["content"].get("held_out")
    n_leaks = with_leaks * len(model.get("leaks", ()))
    if not held or held.get("source") == "training":  # the rule on sources decides how many training items stand in
        return {"n": n_leaks, "n_scored": n_leaks}
    return {"n": held["n"] + n_leaks, "n_scored": held["n_scored"] + n_leaks}


def _open(by_kind: KindVerdict) -> KindVerdict:
    """A verdict of one kind whose threshold may differ if it was calibrated."""
    calibrated = by_kind["definition"].keys() & {"false_positive_rate", "uncalibrated"}
    return leaving(by_kind, CALIBRATED) if calibrated else by_kind


def _of_any_corpus(verdict: ComparedVerdict) -> ComparedVerdict:
    return {**verdict, "of_any_corpus": True, "provenance": _without(verdict["provenance"], "corpus_sha256")}


def _without(part: _Part, *keys: str) -> _Part:
    """A part of a verdict with None for some keys, as the first release has it for all that it did not state."""
    return cast(_Part, {**part, **dict.fromkeys(keys)})


def _marks(model: ComparedModel, side: ComparedSide) -> list[str]:
    """The conventions by which the files of one side were read."""
    return model["read_as"].get(side, []) if "read_as" in model else []


def with_other_reading(now: ComparedVerdict, before: ComparedVerdict) -> tuple[ComparedVerdict, str]:
    """The older of two verdicts as the gate compares it, and a note on the difference; '' if there is none.

    The key `read_as` of a model names the conventions by which its files were read. A verdict without the key knew none.
    """
    marks = {side: sorted({mark for model in now["models"].values() for mark in _marks(model, side)}) for side in SIDES}
    marks["training"] = [mark for mark in marks["training"] if mark != "metadata"]  # only `vidmem audit` lost that of samples
    if any("read_as" in model for model in before["models"].values()):
        marks = {side: [mark for mark in own if _was_unknown(mark, side, before)] for side, own in marks.items()}
    if not any(marks.values()):
        return before, ""
    # Photographs that were a video had motion.
    were_video = any(mark in own for own in marks.values() for mark in ("photographs", "few_numbered_images"))
    still = were_video and not any(map(_has_motion, now["models"].values()))
    is_cut = bool({"episodes", "segments"} & {*marks["training"]})
    parts = _parts_named(now) if is_cut else {}
    known = [model["prompts"] for model in now["models"].values()]
    models = {}
    for name, stored in before["models"].items():
        model = stored | {"read_otherwise": True, "parts": parts}
        for kind in (kind for kind in KINDS if kind in model):
            model[kind] = _without(model[kind], "tries")
        if still and "motion" in model:
            model["motion"]["share"] = None
        if model["prompts"] not in known:
            model = _without(model, "prompts", "replayed")
        if {"tables", "array_formats", "array_axes", "latent_shapes", "time_first"} & {*marks["training"]}:
            model = _without_unread_tables(model)
        if is_cut and (verified := model["content"].get("verified")):
            model["content"]["verified"] = verified | {
                "training": [_with_parts(group, parts) for group in verified["training"]]
            }
        models[name] = model
    words = ", ".join(sorted({mark.replace("_", " ") for own in marks.values() for mark in own}))
    note = f"the older audit read the files in another way ({words})"
    is_one_corpus = now["provenance"]["corpus_sha256"] == before["provenance"]["corpus_sha256"]
    if is_cut and _whole_hashes(now) != _whole_hashes(before):  # a segment may begin as its file does
        is_one_corpus = False
    if not marks["training"] or is_one_corpus:
        return {**before, "models": models}, note
    return _of_any_corpus({**before, "models": models}), f"{note}, so it cannot be verified that both had one corpus"


def has_named_prompts(model: ComparedModel) -> bool:
    """Whether the names of a model's samples told their prompts. Up to 0.6.0, each such sample counted as a prompt."""
    return "named_prompts" in _marks(model, "generated")


def without_new_doubts(model: ComparedModel, before: ComparedVerdict) -> ComparedModel:
    """A model of the new verdict without what an older audit ignored: noise in few samples, unread files and sheets."""
    if with_codes(model).get("doubt_code") == NOISE_OF_FEW and not any(map(_knows_versions, before["models"].values())):
        model = {**model, "doubt": ""}  # both came after 0.5.0
    if "coverage" not in model or not model["training"]:
        return model
    knew_containers = any(map(_knows_margins, before["models"].values()))  # they and sheets came after 0.4.0
    sides = {side: model["coverage"][side].copy() for side in SIDES}
    ignored = dict.fromkeys(sides, 0)
    for side, own in sides.items():
        doubts = {"named_maps", "array_axes", "time_first"}.intersection(_marks(model, side))
        if any(_was_unknown(mark, side, before) for mark in ("unread_arrays", *doubts)):
            ignored[side] += own.get("n_unread_arrays", 0)
        if not knew_containers:
            ignored[side] += own.get("n_unread_containers", 0)
        if not knew_containers or _overlooked_sheets(model, before):
            own.pop("unsplit_sheets", None)
        in_part = own.get("n_read_in_part", 0) if _was_unknown("further_images", side, before) else 0
        if ignored[side] + in_part == own.get("n_unread"):
            del own["unread"]
    return {
        **model,
        "coverage": {**model["coverage"], "training": sides["training"], "generated": sides["generated"]},
        "training": model["training"] | {"n_clips": model["training"]["n_clips"] - ignored["training"]},
        "n_failed": model["n_failed"] - ignored["generated"],
        "n_prompts": model["n_prompts"] - ignored["generated"],
    }


def _overlooked_sheets(model: ComparedModel, before: ComparedVerdict) -> bool:
    """Whether a model has sheets without visible seams, which an older audit could not tell from single samples."""
    has_them = "batch_sheets" in _marks(model, "generated")
    return has_them and _was_unknown("batch_sheets", "generated", before)


def with_excluded_side_files(now: ComparedVerdict, before: ComparedVerdict) -> tuple[ComparedVerdict, str]:
    """The older of two verdicts as the gate compares it, and a note on the difference; '' if there is none.

    Releases ignored some documents and arrays, which must now be excluded. Their row was a part of the hash of their corpus.
    """

    def excluded(verdict: ComparedVerdict) -> set[str]:
        sides = (model["coverage"].get("training") for model in verdict["models"].values() if "coverage" in model)
        return {pattern for side in sides if side for pattern in side.get("excluded", ())}

    def compared(verdict: ComparedVerdict) -> set[int | None]:
        return {model["training"]["n_compared"] if model["training"] else None for model in verdict["models"].values()}

    if before["provenance"]["corpus_sha256"] in (None, now["provenance"]["corpus_sha256"]):
        return before, ""
    if excluded(now) <= excluded(before) or not _was_unknown("unread_arrays", "training", before):
        return before, ""
    hashes = [_whole_hashes(verdict) - {None} for verdict in (now, before)]
    if compared(now) != compared(before) or (all(hashes) and hashes[0] != hashes[1]):
        return before, ""
    note = "this audit excludes files that the older one ignored, so it cannot be verified that both had one corpus"
    return _of_any_corpus(before), note


def _without_unread_tables(model: ComparedModel) -> ComparedModel:
    """An older model without the tables and arrays that it could not read, so that they are not held against it."""
    covered = model["coverage"].get("training") if "coverage" in model else None
    if not covered or not covered.get("unread") or not all(NOW_READ.search(file["reason"]) for file in covered["unread"]):
        return model
    covered = covered.copy()
    del covered["unread"]
    training = model["training"] | {"n_clips": model["training"]["n_clips"] - covered.pop("n_unread")}
    return {**model, "training": training, "coverage": model["coverage"] | {"training": covered}}


def _whole_hashes(verdict: ComparedVerdict) -> set[str | None]:
    return {model.get("coverage", {}).get("sha256") for model in verdict["models"].values()}


def _parts_named(verdict: ComparedVerdict) -> dict[str, list[str]]:
    """Id of a whole file -> those of its segments or episodes that a verdict calls copied or exposed."""
    parts = defaultdict[str, list[str]](list)
    for model in verdict["models"].values():
        verified, memorized = model["content"].get("verified"), model["content"].get("memorized")
        copied = verified.get("training", []) if verified else []
        exposed = [source["training"] for source in memorized.get("sources", ())] if memorized else []
        for name in (name for group in (*copied, *exposed) for name in group):
            parts[whole_id(name)].append(name)
    return dict(parts)


def _with_parts(names: list[str], parts: Mapping[str, list[str]]) -> list[str]:
    """An older verdict does not say which part of a file was copied, so none of them is new."""
    return [*dict.fromkeys([*names, *(part for name in names for part in parts.get(whole_id(name), ()))])]


def _version(verdict: ComparedVerdict) -> str | None:
    """The release that wrote a verdict. 0.5.0 called itself 0.4.0, and was the first to know margins."""
    stated = verdict["provenance"].get("vidmem")
    return "0.5.0" if stated == "0.4.0" and any(map(_knows_margins, verdict["models"].values())) else stated


def version_numbers(verdict: ComparedVerdict) -> tuple[int, ...]:
    """The version that wrote a verdict, such as (0, 6, 0); () if it states none."""
    return tuple(map(int, re.findall(r"\d+", _version(verdict) or "")[:3]))


def _was_unknown(mark: str, side: ComparedSide, verdict: ComparedVerdict) -> bool:
    """Whether a verdict that names its conventions lacks one because its version did not know it."""
    stated = any(mark in _marks(model, side) for model in verdict["models"].values())
    return mark in UNKNOWN_UNTIL and version_numbers(verdict) <= UNKNOWN_UNTIL[mark] and not stated


def _has_motion(model: ComparedModel) -> bool:
    return model.get("motion", {}).get("share") is not None


def with_other_coverage(now: ComparedVerdict, before: ComparedVerdict) -> tuple[ComparedVerdict, str]:
    """The older of two verdicts as the gate compares it, and a note on the difference; '' if there is none."""
    mine, theirs = ({_manner(model) for model in verdict["models"].values()} for verdict in (now, before))
    if mine == theirs:
        return before, ""
    modes = [", ".join(sorted({mode for mode, _ in own})) for own in (theirs, mine)]
    if modes[0] == modes[1] and first_pass_note(now, before):  # it draws other negatives
        return before, ""
    if modes[0] == modes[1]:
        return before, "the samples differ in length, and so do the negatives"
    note = f"coverage was {modes[0]} and is {modes[1]} now, and more seconds find more matches"
    # With several windows of a video the same corpus has another hash. A verdict does not say how many it had, but an audit
    # of two folders had one.
    of_folders = {model.get("corpus") for model in before["models"].values()} == {"training"}
    if not of_folders and now["provenance"]["corpus_sha256"] != before["provenance"]["corpus_sha256"]:
        return _of_any_corpus(before), f"{note}; it cannot be verified that both had the same corpus"
    return before, note


def _manner(model: ComparedModel) -> tuple[str, float | None]:
    coverage = model.get("coverage", {})
    return coverage.get("mode", "windows"), coverage.get("baseline_s")


def with_other_motion(now: ComparedVerdict, before: ComparedVerdict) -> ComparedVerdict:
    """The older of two verdicts with leave to differ in these settings. The gate names those that do."""
    new, models = next(iter(now["models"].values())), dict(before["models"])  # all models of an audit have the same settings
    for name, stored in models.items():
        old = stored.copy()
        if setting_of(new["motion"], "metric") == "cofs" != setting_of(old["motion"], "metric"):
            old["motion"] = leaving(old["motion"], ["metric"])
        if (setting_of(old["motion"], "metric"), setting_of(new["motion"], "metric")) == ("ofs_k", "cofs"):
            # configs/video-dit.yaml made this change, and at once went from the paper's thresholds to calibrated ones.
            for kind in ("content", "motion"):
                if setting_of(new[kind], "false_positive_rate"):
                    old[kind] = leaving(old[kind], ["threshold"])
        for kind, changes in PAPER.items() if "ofs_k" in [setting_of(own["motion"], "metric") for own in (old, new)] else ():
            keys = [
                key for key, values in changes.items() if (setting_of(old[kind], key), setting_of(new[kind], key)) == values
            ]
            old[kind] = leaving(old[kind], keys)
        models[name] = old
    return {**before, "models": models}


def setting_of(by_kind: KindVerdict, key: str) -> Any:
    """A setting of a verdict of one kind, such as 'filter.affine'; None if its definition lacks it."""
    section, _, name = key.rpartition(".")
    definition: Mapping[str, Any] = by_kind["definition"]
    return (definition.get(section, {}) if section else definition).get(name)


def may_differ(by_kind: KindVerdict) -> list[str]:
    """The settings of a verdict of one kind that `leaving` has allowed to differ."""
    return cast(ComparedKind, by_kind).get("defaults", [])


def leaving(by_kind: KindVerdict, keys: list[str]) -> ComparedKind:
    """A verdict of one kind in which some settings may differ. The gate names those that do."""
    return {**by_kind, "defaults": [*may_differ(by_kind), *keys]}


def _is_verified(model: ComparedModel) -> bool:
    return "verified" in model["content"]


def _knows_scenes(model: ComparedModel) -> bool:
    return "findings" in model["content"]


def _knows_margins(model: ComparedModel) -> bool:
    return "prompts" in model["content"].get("memorized", ())


def _knows_poses(model: ComparedModel) -> bool:
    return "baseline" in model["content"].get("verified", ())


def _knows_takes(model: ComparedModel) -> bool:
    return "recall" in model["content"]


def _knows_versions(model: ComparedModel) -> bool:
    return "n_versions" in model.get("training_sources", ())


def has_other_motion_scale(one: ComparedModel, other: ComparedModel) -> bool:
    """Whether only one of two models has the lower scores by COFS that margins give, so that no threshold fits both."""
    is_large = (one["training"] or {}).get("n_compared", 0) >= MOTION_MARGINS_FROM
    return is_large and setting_of(one["motion"], "metric") == "cofs" and _knows_margins(one) != _knows_margins(other)


def rule_note(now: ComparedModel, before: ComparedModel) -> str:
    """A note for the gate on each rule by which only one of two models was judged; '' for none."""
    changes = []
    if _knows_margins(now) != _knows_margins(before) and all("memorized" in model["content"] for model in (now, before)):
        changes.append("0.4.0 judged a match by its score, and now its margin over rival sources counts")
    if _knows_versions(now) != _knows_versions(before):
        changes.append("since 0.6.0 all versions of an image or shot are one source, and the calibration counts sources")
    if _knows_poses(now) != _knows_poses(before) and _is_verified(now) and _is_verified(before):
        changes.append(
            "since 0.7.0 a shared pose is no copy and no version, tiny images are also searched by pixels, "
            "and copies are weighed against real items"
        )
    if _knows_takes(now) != _knows_takes(before) and _is_verified(now) and _is_verified(before):
        changes.append(
            "since 0.8.0 another take of a scene, or a flat drawing in other colours, is no copy and no version, "
            "copies verify at any speed, and a single copy must be significantly closer than real items"
        )
    return "; ".join(f"the rule changed: {change}" for change in changes)


def why_judged_otherwise(now: ComparedModel, before: ComparedModel) -> str:
    """A note for the gate if only one of two models was judged by today's verifier, rules or weights; else ''."""
    notes = []
    if _knows_scenes(now) != _knows_scenes(before):
        notes.append("only one verdict tells a copy from the same scene, so the same samples may count otherwise")
    if is_only_judged_otherwise(now, before):
        notes.append(UNCHANGED)
    elif _is_judged_otherwise(now, before) and ("samples_sha256" in now) != ("samples_sha256" in before):
        notes.append("the samples differ, or another processor read them: if they are the same, keep the new verdict")
    return "; ".join(notes)


def is_only_judged_otherwise(now: ComparedModel, before: ComparedModel) -> bool:
    """Whether two verdicts are on the same samples, so that vidmem alone makes them differ."""
    # A hash may have only the first window of each sample. A released verdict knows no more of the rest than its length.
    seconds = {round(own["generated"]["present_s"] or 0) for model in (now, before) if (own := model.get("coverage"))}
    has_equal_hash = any(now.get(key, "") == before.get(key) for key in ("samples_sha256", "generated_sha256"))
    return has_equal_hash and len(seconds) < 2 and _is_judged_otherwise(now, before)


def _is_judged_otherwise(now: ComparedModel, before: ComparedModel) -> bool:
    return (
        ("rule" in now["content"]) != ("rule" in before["content"])  # 0.3.0 knew no sources, and other duplicates
        or any(has(now) != has(before) for has in (_knows_scenes, _has_first_pass))
        or any(mark in before for mark in ("other_sources", "other_weights"))
        or bool(rule_note(now, before))
    )


def why_unverified(one: ComparedModel, other: ComparedModel) -> str:
    """A note for the gate if only one of two models was verified; else ''."""
    if _is_verified(one) == _is_verified(other):
        return ""
    return "one verdict has no verification, so rates are compared, and newly copied training items are not"


def with_other_thresholds(before: ComparedVerdict) -> ComparedVerdict:
    """The older of two verdicts with leave to differ in a calibrated threshold. The gate names one that does.

    Nobody chose it: it follows from the version, the weights, the training sources, and the items and seconds that were read.
    """
    models = {name: model.copy() for name, model in before["models"].items()}
    for model in models.values():
        for kind in (kind for kind in KINDS if kind in model):
            model[kind] = _open(model[kind])
    return {**before, "models": models}


def with_other_sources(now: ComparedVerdict, before: ComparedVerdict) -> tuple[ComparedVerdict, str]:
    """The older of two verdicts as the gate compares it, and a note; '' unless they group the training files otherwise.

    Releases took each file for a source. Their baseline may therefore be so high that the gate would call itself blind.
    0.4.0 recognized times in fewer names, which only the number of sources shows.
    """

    def ways(verdict: ComparedVerdict) -> set[tuple[str, int]]:
        stated = [model.get("training_sources", {}) for model in verdict["models"].values()]
        return {(own.get("found_by", ""), own["n"] if "an id with times" in own.get("found_by", "") else 0) for own in stated}

    if ways(now) == ways(before):
        return before, ""
    models = {name: model | {"other_sources": True} for name, model in before["models"].items()}
    for model in models.values():
        for kind in ("content", "motion"):
            model[kind] = _without(model[kind], "held_out", "per_sample")
    return {**before, "models": models}, "the audits group the training files into other sources, so their baselines differ"


def exposed_before(before: ComparedModel) -> tuple[list[ExposedSource], str]:
    """The training sources that an older model exposed, and a note if its verdict knows only some of them."""
    content = before["content"]
    if "memorized" in content:
        return content["memorized"]["sources"], ""
    matches = map(Match.from_verdict, content.get("worst", ()))
    flagged = [_with_parts([match.source], before.get("parts", {})) for match in matches if match.flagged]
    groups = [*content.get("verified", {}).get("training", ()), *flagged]
    note = "not enforced: the older verdict names only its copies and its ten strongest matches, so audit that model again"
    if len(flagged) < LISTED_MATCHES:
        note = ""
    return [
        {"name": name, "samples": 0, "training": [name]} for name in sorted({name for group in groups for name in group})
    ], note


def _networks(verdict: ComparedVerdict) -> dict[str, str]:
    """Preset of SSCD -> first digits of the hash of its weights."""
    marks = (mark.rpartition(" ") for mark in verdict["provenance"].get("computed_by", ()) if mark.startswith("sscd-"))
    return {preset: digest for preset, _, digest in marks}


def with_other_weights(now: ComparedVerdict, before: ComparedVerdict) -> tuple[ComparedVerdict, str]:
    """The older of two verdicts as the gate compares it, and a note; '' unless their SSCD differs.

    Releases took the default network from a wheel, and now it comes from Meta. On a cluster, they never ran it on a GPU.
    """
    mine, theirs = _networks(now), _networks(before)
    changed = sorted(preset for preset in mine.keys() & theirs.keys() if mine[preset] != theirs[preset])
    if changed:
        hashes = f"{theirs[changed[0]][:8]} before, {mine[changed[0]][:8]} now"
        note = f"the weights of SSCD differ ({hashes}), and so do the scores, a little"
    elif len({any(preset.startswith("sscd-288-gpu") for preset in presets) for presets in (mine, theirs)}) > 1:
        note = "only one audit computed its descriptors on a GPU (sscd-288-gpu), so the scores differ a little"
    else:
        return before, ""
    models = {name: model | {"other_weights": True} for name, model in before["models"].items()}
    return {**before, "models": models}, note


def _has_first_pass(model: ComparedModel) -> bool:
    return "first_pass" in model.get("coverage", {})


def first_pass_note(now: ComparedVerdict, before: ComparedVerdict) -> str:
    """A note for the gate if only one of two verdicts comes from a first pass; else ''."""
    if len({any(map(_has_first_pass, verdict["models"].values())) for verdict in (now, before)}) == 1:
        return ""
    return "only one audit had a first pass, so the scores and the baselines differ a little"


def version_note(now: ComparedVerdict, before: ComparedVerdict) -> str:
    """A note for the gate if the versions differ; else ''. A verdict from before verification gets notes of its own."""
    mine, theirs = _version(now), _version(before)
    if mine == theirs or not all(_is_verified(model) for verdict in (now, before) for model in verdict["models"].values()):
        return ""
    return f"the older verdict is of vidmem {theirs}, and CHANGELOG.md says which of its results were wrong"
