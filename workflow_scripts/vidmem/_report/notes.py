"""What limits or explains the answer on a model. The terminal, the page and the statement all show these notes.

Texts hold the names of users' files, so they are untrusted. A note that names real data also needs a text `to_send`.
"""

from __future__ import annotations

import posixpath
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, Final, Literal, NamedTuple, get_args

from .._audit.decide.answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS, WORDS
from .._audit.decide.guesses import FIRST_FRAME_REMEDY
from .._audit.decide.recall import Recall
from .._audit.decide.rules import GRID_REMEDY, no_threshold, rests_on_guess, unsplit_sheets
from .._audit.verify.grades import template_words
from .._base.reasons import Code
from .._base.text import on_one_line, percent, sentence, short_name, some, threshold_text
from .._config.descriptor_words import DEFAULT_DESCRIPTOR, descriptor_note
from .._config.descriptors import SMALL_SIZE
from .._inputs.datasets.arrays.set_axes import AXES_HINT, UNCERTAIN_AXES
from .._metrics.registry import KINDS, REGIONS
from .._records.answer import KindVerdict, RealPair, RealPairs, SampleList, SomeOf, StatedRankTest, VerifiedCopies
from .._records.coverage import FirstPass, SideCoverage, SideDetails, Unusable
from .._records.values import ComparedSide, Kind, Priority, Side
from .._records.verdict import ModelVerdict
from .no_threshold import ONLY_COPIES, why_no_threshold
from .phrases import (
    HELD,
    SIDES,
    ends,
    part_of,
    part_warning,
    seconds_compared,
    things,
    unread,
    unread_count,
    unread_files,
    unsplit_files,
)
from .value_ranges import ranges_sentence

NOT_COMPARED: Final = 1
EXPLAINS: Final = 2
DETAIL: Final = 3
"""Priorities: something was left out or is wrong; the note helps to read the answer; it is a detail of the method."""
FEW = 0.05
"""False-positive rate above which a threshold tells little."""
NAMED = 3
"""Files or pairs that a note names."""
OF_SOUND = ("audio_vae/", "vocoder/", "sound_tokenizer/")
"""Folders of the components by which a saved pipeline generates sound."""
SAMPLE_LISTS: tuple[SampleList, ...] = get_args(SampleList)
"""The keys of a verdict's `memorized` that name samples."""
UNUSABLE_SIDES: dict[Side, str] = {"training": "training items", "held_out": "held-out items", "generated": "samples"}
IN_VERDICT = "The notes in verdict.json name files."
"""Ends a note that has left them out."""


class Note(NamedTuple):
    """One fact about a model's audit: its kind, its priority, its numbers by name, and its sentence.

    Attributes:
        to_send: the sentence without the names of real data, for the report and the statement; '' if `text` has none.
    """

    kind: str
    priority: Priority
    numbers: dict[str, Any]
    text: str
    to_send: str = ""


def notes_on(model: ModelVerdict, kinds: tuple[Kind, ...] = (*KINDS, REGIONS)) -> list[Note]:
    """The notes on a model, the most important first. `kinds` are the kinds of memorization that they may be about."""
    notes = [*_not_compared(model), *first_frame_notes(model), *review_notes(model), *_sources(model), *_verification(model)]
    if text := descriptor_note(descriptor_of_models([model])):
        notes.insert(0, Note("descriptor", EXPLAINS, {}, text))
    if (why := why_no_threshold(model["content"]["definition"])) and model["content"].get("rule") != no_threshold.__name__:
        notes.append(Note("no_threshold", NOT_COMPARED, {}, f"{ONLY_COPIES}, because {why}."))
    for kind in kinds:
        if kind in model and model[kind]["share"] is not None:
            notes += [*_threshold(model, kind), *_matches(model, kind)]
    notes += _coverage(model)
    if ranges := model.get("levels"):
        priority: Priority = NOT_COMPARED if any("doubt" in levels for levels in ranges) else EXPLAINS
        notes.append(Note("levels", priority, {}, ranges_sentence(ranges)))
    if (tries := max(model[kind]["tries"] for kind in KINDS)) > 1:
        text = f"A prompt counts as flagged if any of its {tries} samples reaches the threshold."
        notes.append(Note("tries", DETAIL, {"tries": tries}, text))
    return sorted(notes, key=lambda note: note.priority)


def notes_to_send(model: ModelVerdict, kinds: tuple[Kind, ...] = (*KINDS, REGIONS)) -> list[Note]:
    """The notes_on a model, each with its text `to_send`; see privacy.py."""
    notes = (note._replace(text=note.to_send or note.text) for note in notes_on(model, kinds))
    return list({note.text: note for note in notes}.values())


def merged_notes(
    models: Sequence[ModelVerdict], kinds: tuple[Kind, ...] = (*KINDS, REGIONS), to_send: bool = False
) -> list[Note]:
    """The notes on several models, each once. A note that does not hold for all models begins with their labels."""
    notes: dict[str, tuple[Note, list[str]]] = {}
    for model in models:
        for note in (notes_to_send if to_send else notes_on)(model, kinds):
            notes.setdefault(note.text, (note, []))[1].append(on_one_line(model["label"]))
    merged = (
        note if len(labels) >= len(models) else note._replace(text=f"{', '.join(labels)}: {note.text}")
        for note, labels in notes.values()
    )
    return sorted(merged, key=lambda note: note.priority)


def descriptor_of_models(models: Iterable[ModelVerdict]) -> str:
    """The descriptor of the audit of some models. A verdict names none for SSCD."""
    return next((model["descriptor"] for model in models if "descriptor" in model), DEFAULT_DESCRIPTOR)


def _not_compared(model: ModelVerdict) -> Iterator[Note]:
    if part := part_of(model):
        yield Note("searched_part", NOT_COMPARED, {"n": part["n_searched"], "of": part["n_listed"]}, part_warning(part))
    if "model" in model and any(file.startswith(OF_SOUND) for file in model["model"].get("files", ())):
        text = "The model can generate sound, which was not compared: the answer is about its frames alone."
        yield Note("sound", NOT_COMPARED, {}, text)
    unusable = model.get("unusable", {})
    yield from unusable_notes(unusable)
    if model["n_failed"] and (model["prompted"] or "generated" not in unusable):
        failed = "produced no sample" if model["prompted"] else "were not generated"
        text = f"{model['n_failed']} of {model['n_prompts']} {things(model)} {failed}."
        yield Note("failed_prompts", NOT_COMPARED, {"n": model["n_failed"], "of": model["n_prompts"]}, text)


def first_frame_notes(model: ModelVerdict) -> Iterator[Note]:
    """Samples that may have been given a frame, unless the answer names them; and those that were given none."""
    if (samples := model.get("first_frame_matches")) and model["content"].get("rule") != rests_on_guess.__name__:
        verb = "matches" if samples["n"] == 1 else "match"
        text = f"{samples['n']:,} of {some(samples['of'], 'flagged sample')} {verb} only the first frame of a training video"
        text += f", which the model may have been given. {FIRST_FRAME_REMEDY}"
        yield Note("first_frames", EXPLAINS, dict(samples), text)
    if samples := model.get("without_input"):
        text = (
            f"{samples['n']:,} of {some(samples['of'], 'sample')} had no input. Beside samples with an input, these count as "
            "memorized only if they are verified copies. Audit them separately to rank them against real items."
        )
        yield Note("without_input", NOT_COMPARED, dict(samples), text)


def steps_question(model: ModelVerdict) -> str:
    """Asks about a number that may be a step; '' without one. It stands beside the answer, followed by the options."""
    if not (possible := model.get("possible_steps")):
        return ""
    number = f"the {possible['number']} in “{short_name(possible['file'], 60)}”"
    return f"This answer pools all samples. If {number} is a training step or an epoch, judge each checkpoint by adding:"


def unusable_notes(unusable: Mapping[Side, Unusable]) -> Iterator[Note]:
    """For each side with items that could not be used: their number, one such file, and the most common cause."""
    for side, items in unusable.items():
        count = f"{items['n']} of {items['of']} {UNUSABLE_SIDES[side]} could not be compared"
        example = f", such as {on_one_line(items['file'])}" if "file" in items else ""
        cause = f"{on_one_line(items['cause']).rstrip('.')} (status {items['status']})"
        if items["n_cause"] < items["n"]:
            example += f"; the most common cause, in {items['n_cause']} of them"
        text = f"{count}{example}: {cause}."
        to_send = f"{count} (most often {items['status']}). tables/corpus_status.csv has the reasons." * (side != "generated")
        yield Note(f"unusable_{side}", NOT_COMPARED, {"n": items["n"], "of": items["of"]}, text, to_send)


def _coverage(model: ModelVerdict) -> Iterator[Note]:
    """Which seconds and files were compared."""
    if not (coverage := model.get("coverage")):
        return
    seconds: dict[str, float | None] = {}
    for side in SIDES:
        seconds |= {f"{side}_compared_s": coverage[side]["compared_s"], f"{side}_present_s": coverage[side]["present_s"]}
    sides = [seconds_compared(coverage[side], words) for side, words in SIDES.items() if coverage[side]["present_s"] != 0]
    compared = f"Compared{' in the searched part' * ('part' in coverage)}: {' and '.join(sides) or 'images only'}"
    if coverage["mode"] != "whole" and unread(coverage):
        why = f"the {coverage['why']}" if "why" in coverage else "to compare all seconds, set coverage: whole"
        yield Note("coverage", NOT_COMPARED, seconds, f"{compared}; {why}.")
    else:
        yield Note("coverage", EXPLAINS if sides else DETAIL, seconds, f"{compared}.")
    if (sheets := unsplit_files(coverage)) and model["content"].get("rule") != unsplit_sheets.__name__:
        count = coverage["generated"]["unsplit_sheets"]["n"]
        yield Note("unsplit_sheets", NOT_COMPARED, {"n": count}, f"{sentence(sheets)} {GRID_REMEDY}")
    for side in SIDES:
        yield from _left_out(coverage[side], side)
        yield from left_out_notes(coverage[side], side)
        if "read_as" in model and UNCERTAIN_AXES in model["read_as"].get(side, ()):
            text = f"Some arrays of the {HELD[side]} could be images or videos. If the counts are wrong, {AXES_HINT}."
            yield Note("uncertain_axes", EXPLAINS, {}, text)
    if (recall := coverage.get("recall")) and recall["n"]:
        text = f"Self-test: {recall['found']} of {recall['n']} edited excerpts are found by content"
        if (loss := round(recall["mean_loss"] or 0, 2)) > 0:
            text += f"; comparing every frame would raise their mean score by {loss:.2f}"
        yield Note("self_test", DETAIL, dict(recall), f"{text}.")
    if first_pass := coverage.get("first_pass"):
        yield _first_pass(first_pass)


def _first_pass(first_pass: FirstPass) -> Note:
    """What a first pass may have lost. A miss of the self-test may also be one that a full search makes."""
    tests = {"content": first_pass.get("content"), "motion": first_pass.get("motion")}
    tested = {kind: test for kind, test in tests.items() if test}
    words = {"content": "flagged {found} of {n} by content", "motion": "found the source of {found} of {n} by motion"}
    counts = [words[kind].format(**test) for kind, test in tested.items()]
    text = "A cheap first pass chose which training items were compared closely. "
    if counts:
        text += f"In a self-test with edited copies, the search {' and '.join(counts)}. "
    else:
        text += "This answer has no self-test of what it lost; the report of a whole audit of videos usually has one. "
    if first_pass["descriptors"].endswith(f"-{SMALL_SIZE}"):
        text += "The first pass can miss a copy that fills only a part of the frame. "
    text += "Turn it off with --no-first-pass."
    numbers = {f"{kind}_{key}": count for kind, test in tested.items() for key, count in test.items()}
    return Note("first_pass", NOT_COMPARED, numbers, text)


def _left_out(covered: SideCoverage, side: ComparedSide) -> Iterator[Note]:
    def to_send(text: str) -> str:
        return f"{text}. {IN_VERDICT}" if side == "training" else ""

    if "unread" in covered:
        text = f"{unread_files(covered, side)}; the key exclude leaves out files that hold none."
        yield Note("unread_files", NOT_COMPARED, {"n": covered["n_unread"]}, text, to_send(unread_count(covered, side)))
    if lost := covered.get("lost_captions"):
        what = f"{some(lost['n'], 'caption' if side == 'training' else 'prompt')} of the {HELD[side]} could not be read"
        text = f"{what}, such as that of {short_name(lost['file'], 60)}"
        text += f": {on_one_line(lost['reason'])}. The pixels were compared."
        yield Note("lost_captions", NOT_COMPARED, {"n": lost["n"]}, text, to_send(f"{what}. The pixels were compared"))
    if excluded := [short_name(pattern, 60) for pattern in covered.get("excluded", ())]:
        text = f"Left out of the {HELD[side]}: {', '.join(excluded[:NAMED])}{' and more' * (len(excluded) > NAMED)}."
        # --exclude gives its patterns to both sides.
        counted = f"Left out of the {HELD[side]}: the files that the key exclude names. {IN_VERDICT}"
        yield Note("excluded", NOT_COMPARED, {"n": len(excluded)}, text, counted)
    for video in covered.get("partial", [])[:NAMED]:
        seconds = {"compared_s": video["compared_s"], "present_s": video["present_s"]}
        share = f"{video['compared_s']:,.1f} of {video['present_s']:,.1f} s"
        text = f"{on_one_line(video['file'])}: {share} were compared; {video['reason']}."
        yield Note("partial_video", NOT_COMPARED, seconds, text, to_send(f"Only {share} of a training video were compared"))
    if (more := covered.get("n_partial", 0) - NAMED) > 0:
        yield Note("partial_videos", NOT_COMPARED, {"n": more}, f"{more} more {SIDES[side]} were compared in part.")
    if count := covered.get("n_without_motion"):
        text = f"{count} {SIDES[side]} were missing or changed when optical flow was computed; add --forcerun flow_videos."
        yield Note("without_flow", NOT_COMPARED, {"n": count}, text)


def left_out_notes(covered: SideDetails, side: ComparedSide) -> Iterator[Note]:
    """The arrays and files of one side that were held out or left out because of their names."""
    what = "samples" if side == "training" else "real images"
    texts: dict[Literal["held_out_arrays", "left_out_arrays"], str] = {
        "held_out_arrays": "Held out for the baseline, because the name says test or validation data",
        "left_out_arrays": f"Left out of the {HELD[side]}, because the name says {what}",
    }
    for key in (key for key in texts if key in covered):
        names = [short_name(name, 60) for name in covered[key]]
        listed = ", ".join(names[:NAMED]) + " and more" * (len(names) > NAMED) or "some arrays"
        text = f"{texts[key]}: {listed}. If that is wrong, name the array with --include, or with include= in Python."
        yield Note(key, NOT_COMPARED, {"n": len(names)}, text, f"{texts[key]}: some arrays. {IN_VERDICT}")
    for group in covered.get("left_out", ()):
        listed = ", ".join(short_name(name, 60) for name in group["files"][:NAMED])
        if group.get("reason_code") == Code.SAVED_INPUT:  # a trainer's long names would read like those of copies
            folders = sorted({short_name(posixpath.dirname(name), 60) or "the top folder" for name in group["files"]})
            listed = f"{some(group['n'], 'file')} in {', '.join(folders[:NAMED])}{' and more' * (len(folders) > NAMED)}"
        elif group["n"] > NAMED:
            listed += f" and {group['n'] - NAMED:,} more"
        text = f"Left out of the {HELD[side]} ({group['reason']}): {listed}. If that is wrong, use --include or include=."
        to_send = f"Left out of the {HELD[side]} ({group['reason']}): {some(group['n'], 'file')}. {IN_VERDICT}"
        yield Note("left_out", NOT_COMPARED, {"n": group["n"]}, text, to_send)


def review_notes(model: ModelVerdict) -> Iterator[Note]:
    """What a person's decisions changed."""
    if not (review := model.get("reviewed")):
        return
    changed = review["changed"]
    numbers = {"n": review["n"], "of": review["of"], "changed": len(changed)}
    if not review["n"]:
        text = f"No decision of the {review['of']:,} in the file of labels is about these files."
        yield Note("reviewed", NOT_COMPARED, numbers, text)
        return
    yield Note("reviewed", EXPLAINS, numbers, f"A person decided on {some(review['n'], 'pair')}, and changed {len(changed):,}.")
    for pair in changed[:NAMED]:
        files = f"{short_name(pair['generated_file'], 40)} and {short_name(pair['training_file'], 40)}"
        text = f"{files}{' by motion' * (pair['kind'] == 'motion')}: {pair['now']}, not {pair['was']}."
        yield Note("changed_pair", DETAIL, {}, text)


def n_listed(models: Sequence[ModelVerdict], key: SampleList) -> int:
    """The length of one of the SAMPLE_LISTS, over some models."""
    memorized = [model["content"]["memorized"] for model in models if "memorized" in model["content"]]
    return sum(rate[key]["n"] for rate in memorized if key in rate)


def contested_in_words(*models: ModelVerdict) -> str:
    """What the samples mean that fail only at their rivals; '' without any. It stands beside the answer."""
    if not (count := n_listed(models, "contested")):
        return ""
    return (
        f"For review: the pixels of {some(count, 'sample')} agree with a training item, but another training item "
        "is nearly as close. Such a sample does not count as memorized, but may be a copy."
    )


def rare_scenes_in_words(*models: ModelVerdict) -> str:
    """What the samples mean that show a scene of few training files; '' without any. It stands beside the answer."""
    if not (count := n_listed(models, "rare_scenes")):
        return ""
    memorized = [model["content"]["memorized"] for model in models]
    samples = some(count, "more sample" if any(rate["count"] for rate in memorized) else "sample")
    verb, they = ("shows", "It is") if count == 1 else ("show", "They are")
    finding = f"{samples} {verb} a scene that few training files have."
    if not any(rate.get("sources_could_decide", True) for rate in memorized):
        return f"{finding} That may be memorization or chance, so look at {'it' if count == 1 else 'them'}."
    can_be_scenes = all(model["training_sources"]["can_be_scenes"] for model in models)
    how = "--sources scenes assumes so" if can_be_scenes else "if they are, say so with --sources"
    return f"{finding} {they} memorized if those files come from one recording or person; {how}."


def _sources(model: ModelVerdict) -> Iterator[Note]:
    """What counts as memorized in this audit, and what that rests on."""
    sources, memorized = model.get("training_sources"), model["content"].get("memorized")
    if not sources or not memorized:
        return
    if test := memorized.get("test"):
        text = f"{_memorized_from(test)} {_false_positives(test)}"
        yield Note("memorized_threshold", EXPLAINS if memorized["unverified"]["n"] else DETAIL, dict(test), text)
    if count := sources.get("n_regularization"):
        matching = memorized["n_regularization"]
        text = f"The baseline leaves out {some(count, 'regularization image')}."
        if matching:
            text += (
                f" {some(matching, 'sample')} match{'es' * (matching == 1)} one, which counts only for a verified copy. "
                "If the base model generated these images, such a match says nothing about your training."
            )
        yield Note("regularization", EXPLAINS, {"n": matching, "of": count}, text)
    if text := contested_in_words(model):
        yield Note("contested", DETAIL, {"n": memorized["contested"]["n"]}, text)
    if text := rare_scenes_in_words(model):
        yield Note("rare_scenes", DETAIL, {"n": memorized["rare_scenes"]["n"]}, text)
    if count := memorized["n_common_scenes"]:
        text = (
            f"{some(count, 'sample')} score{'s' * (count == 1)} high with a training item that much of the training data "
            "resembles. Such a sample singles out no source, and does not count as memorized."
        )
        yield Note("common_scenes", EXPLAINS, {"n": count}, text)
    if count := sources["n_held_out_takes"]:
        text = (
            f"The training data has the source of {some(count, 'held-out item')}, so only other sources count for the "
            "baseline of content. vidmem split holds out whole sources."
        )
        yield Note("held_out_takes", EXPLAINS, {"n": count}, text)
    numbers = {"n": sources["n"], "of": sources["n_files"]}
    if sources["found_by"]:
        text = f"The training data has {some(sources['n_files'], 'file')} of {some(sources['n'], 'source')}"
        versions = ", and because duplicates count as one" * bool(sources.get("n_versions"))
        yield Note("sources", EXPLAINS, numbers, f"{text}, by {on_one_line(sources['found_by'])}{versions}.")
    elif sources["n"] < sources["n_files"]:
        text = f"The training data has {some(sources['n_files'], 'file')} of {some(sources['n'], 'source')}"
        yield Note("sources", EXPLAINS, numbers, f"{text}, because duplicates count as one.")
    else:
        yield Note("sources", DETAIL, numbers, "Each training file counts as one source.")


def _memorized_from(test: StatedRankTest) -> str:
    text = f"An unverified sample counts as memorized from a score of {test['threshold']:.2f}"
    if test.get("margin"):
        return f"{text}, if the next three training sources score at least {test['margin']:.2f} less on average."
    return f"{text}."


def _false_positives(test: StatedRankTest) -> str:
    """The false-positive rate of memorized samples, and why it is not the configured one."""
    real = some(test["n_real"], "held-out source" if test["held_out"] else "real source")
    text = f"With a baseline of {real}, the false-positive rate is up to {percent(test['false_positive_rate'])}."
    if test["false_positive_rate"] <= test.get("target_rate", 1):
        return text
    reasons = []
    if test["n_real"] < test["n_real_needed"]:
        reasons.append(f"it needs {test['n_real_needed']:,} sources")
    if count := test["n_takes"]:
        takes = f"{some(count, 'real item')} look{'s' * (count == 1)} like another take of a training source"
        reasons.append(f"{takes} (if so, say it with --sources)")
    if count := test["n_verified"]:
        reasons.append(f"the verifier takes {some(count, 'real item')} for a copy")
    why = ", and ".join(reasons) or "there are too few real items"
    return f"{text} The target of {percent(test['target_rate'])} is out of reach: {why}."


def _verification(model: ModelVerdict) -> Iterator[Note]:
    content = model["content"]
    findings, templates = content.get("findings"), content.get("templates")
    if verified := content.get("verified"):
        yield from _copies(verified)
    if templates and templates["n"]:
        total = content["verified"]["of"]
        example = on_one_line(templates.get("training_file") or templates["training"], 80)
        shows = f"{templates['n']:,} of {total:,} samples show {template_words(templates['shared'])}"
        text, to_send = (f"{shows}{named}, which the answer does not count." for named in (f", such as {example}", ""))
        yield Note("templates", EXPLAINS, {"n": templates["n"], "of": total, "shared": templates["shared"]}, text, to_send)
    yield from _scenes(content)
    check = findings.get("check", {}) if findings else {}
    has_neighbours = "neighbours" in check and check["neighbours"]["of"]
    if (shared := model.get("shared")) and not has_neighbours and not templates:
        text = f"{shared['n']} of {shared['of']} matching samples match several training items at once"
        yield Note("shared", EXPLAINS, dict(shared), f"{text}, perhaps through a common logo or layout: review them.")
    yield from _verifier_check(check)
    if verified and (count := verified.get("n_worth_a_look")):
        text = f"{some(count, 'sample')} score{'s' * (count == 1)} below the threshold, but as high as some known copies"
        yield Note("worth_a_look", DETAIL, {"n": count}, f"{text}: worth a look.")
    if kinds := [kind for kind in KINDS if "against_training" in model[kind]]:
        text = f"The answer on {' and '.join(kinds)} uses training items as its baseline, because the held-out items give a"
        yield Note("against_training", EXPLAINS, {}, f"{text} weaker test. Hold out more sources of the same kind.")
    if leaks := model.get("leaks"):
        first = f"such as {leaks[0]['held_out']} (matches {leaks[0]['training']}, {leaks[0]['score']:.2f})"
        verb = "duplicates a training item and is" if len(leaks) == 1 else "duplicate training items and are"
        instead = "; training items stand in for them" if content["held_out"] and "source" in content["held_out"] else ""
        fact = f"{some(len(leaks), 'held-out item')} {verb} left out of the baseline"
        yield Note("leaks", DETAIL, {"n": len(leaks)}, f"{fact}, {first}{instead}.", f"{fact}{instead}. {IN_VERDICT}")


def _copies(verified: VerifiedCopies) -> Iterator[Note]:
    """Samples that could not be verified, and real items that verify as copies."""
    if untested := verified.get("untested"):
        count = f"{untested['n']:,} of {verified['of']:,} samples could not be verified"
        text = f"{count}: {on_one_line(untested['reason'])}."
        to_send = f"{count}. tables/matches.csv has the reasons."
        yield Note("untested", NOT_COMPARED, {"n": untested["n"], "of": verified["of"]}, text, to_send)
    if (held_out := verified.get("held_out")) and held_out["n"]:
        pairs = ", ".join(" of ".join(_names_in(pair)) for pair in held_out["pairs"][:2])
        count = f"{held_out['n']:,} of {held_out['of']:,} held-out items "
        count += "is a verified copy of a training item" if held_out["n"] == 1 else "are verified copies of training items"
        advice = "remove any that were held out by mistake."
        text = f"{count}{':' if held_out['n'] == 1 else ', such as'} {pairs}; {advice}"
        numbers = {"n": held_out["n"], "of": held_out["of"]}
        yield Note("held_out_copies", EXPLAINS, numbers, text, f"{count}; {advice} {IN_VERDICT}")
    elif verified.get("n") and (real := verified.get("baseline")) and real.get("pairs"):
        pair = " and ".join(_names_in(real["pairs"][0]))
        finding, advice = "Training items also verify with each other", "If they are one source, say so with --sources."
        text = f"{finding}, such as {pair}. {advice}"
        yield Note("real_copies", EXPLAINS, {"n": real["n"], "of": real["of"]}, text, f"{finding}. {advice} {IN_VERDICT}")


def _names_in(pair: RealPair) -> tuple[str, str]:
    """The real item of a pair and its training item, each by its file or else by its id."""
    real = pair.get("held_out_file") or pair.get("real_file") or pair.get("held_out") or pair["real"]
    return on_one_line(real, 80), on_one_line(pair.get("training_file") or pair["training"], 80)


def _scenes(content: KindVerdict) -> Iterator[Note]:
    """How often samples and real items show the scene of a training item. The notes on sources say what that means."""
    findings = content.get("findings")
    scenes = findings.get("same_scene") if findings else None
    if not scenes or not scenes["rate"]:
        return
    numbers = {"n": round(scenes["rate"] * scenes["n"]), "of": scenes["n"]}
    verb = "shows" if numbers["n"] == 1 else "show"
    text = f"{numbers['n']:,} of {some(scenes['n'], 'sample')} {verb} the scene of a training item, with no copy verified"
    if not (baseline := scenes["baseline"]):
        yield Note("scenes", EXPLAINS, numbers, f"{text}, and there are no real items to compare that with.")
        return
    numbers |= {"real": round(baseline["rate"] * baseline["n"]), "of_real": baseline["n"]}
    real = f"{numbers['real']:,} of {some(baseline['n'], 'real item')}"
    yield Note("scenes", DETAIL, numbers, f"{text}, against {real}.")


def _verifier_check(check: Mapping[RealPairs, SomeOf]) -> Iterator[Note]:
    """How often the verifier takes real pairs that share a scene for copies; nothing if the data has no such pair."""
    words: dict[RealPairs, str] = {
        "moments": "pairs of different moments of a training video",
        "neighbours": "real items that share a training scene",
    }
    counts = {name: check[name] for name in words if name in check and check[name]["of"]}
    if counts:
        results = ", and in ".join(f"{count['n']:,} of {count['of']:,} {words[name]}" for name, count in counts.items())
        why = "; those are duplicates, loops or false positives" if any(count["n"] for count in counts.values()) else ""
        numbers = {str(name): count for name, count in counts.items()}
        yield Note(
            "verifier_check", DETAIL, numbers, f"Check for false positives: the verifier finds a copy in {results}{why}."
        )


def _threshold(model: ModelVerdict, kind: Kind) -> Iterator[Note]:
    """Where a threshold is not the calibrated one, and what that changes."""
    definition = model[kind]["definition"]
    if uncalibrated := definition.get("uncalibrated"):
        numbers = {"threshold": definition["threshold"], "n": uncalibrated["n"], "needs": uncalibrated["needs"]}
        threshold, why = threshold_text(definition["threshold"]), uncalibrated.get("reason")
        if not why:
            counts = f"needs {numbers['needs']} real sources, and there are {numbers['n']}"
            yield Note("uncalibrated", DETAIL, numbers, f"Calibrating the {kind} threshold {counts}: {threshold} is used.")
        elif (
            kind == "motion"
            and uncalibrated["n"] < uncalibrated["needs"]
            and uncalibrated.get("reason_code") == Code.RAISED_THRESHOLD
        ):
            text = f"The motion threshold is raised to {threshold}: {why}."
            yield Note("raised_threshold", EXPLAINS, numbers, text)
        else:
            text = f"The {kind} calibration is not used, and the threshold is {threshold}: {why}."
            yield Note("unused_calibration", EXPLAINS, numbers, text)
    for text in calibrated_words(model, kind):
        numbers = {"threshold": model[kind]["calibrated"]["threshold"]}
        yield Note(
            "calibrated", DETAIL if model[kind]["answer"] == REPLAYS else EXPLAINS, numbers, f"{kind.capitalize()}: {text}"
        )


def calibrated_words(model: ModelVerdict, kind: Kind) -> list[str]:
    """The answer at a threshold that hardly any real item reaches, where many reach the one in force, or where it accuses."""
    in_force, calibrated = model[kind], model[kind].get("calibrated")
    if not calibrated or in_force["share"] is None or "templates" in in_force:
        return []
    baseline = calibrated["held_out"]  # of items that did not choose the threshold, where there are any
    has_copies = "verified" in in_force and in_force["verified"]["n"]
    if has_copies and (calibrated["low"] or 0) <= ((baseline["high"] or 0) if baseline else 0):
        return []  # the copies decide there too, and its rate adds nothing
    false_positives = (in_force["held_out"]["share"] or 0) if in_force["held_out"] else 0
    threshold = in_force["definition"]["threshold"] or 0
    is_too_low = false_positives > FEW and calibrated["threshold"] > threshold
    if not is_too_low and (calibrated["answer"] != REPLAYS or in_force["answer"] == REPLAYS):
        return []
    measured = baseline["share"] if baseline else None
    rate = percent(calibrated["rate"] if measured is None else measured)
    text = f"at the threshold {threshold_text(calibrated['threshold'])}, with {rate} false positives, "
    text += f"{percent(calibrated['share'] or 0)} {ends(calibrated)} of all {things(model)} are flagged,"
    text += f" and the answer is {WORDS[calibrated['answer']]}"
    if false_positives > FEW:
        text = f"the threshold {threshold_text(threshold)} flags {percent(false_positives)} of all real items; {text}"
    if in_force["answer"] == INCONCLUSIVE != calibrated["answer"]:
        text += f"; to use it, set {kind}: {{threshold: {calibrated['threshold']:g}}}"
    return [f"{text}."]


def _matches(model: ModelVerdict, kind: Kind) -> Iterator[Note]:
    """Samples without a score, flagged ones that are no evidence, and dismissed ones."""
    by_kind, total = model[kind], model["n_prompts"]
    if unscored := total - model["n_failed"] - by_kind["n_scored"]:
        why = ", which requires several frames in which more than the camera moves" if kind == "motion" else ""
        verb = "has" if unscored == 1 else "have"
        text = f"{unscored} of {total} {things(model)} {verb} no {kind.removesuffix('s')} score{why}."
        yield Note(f"no_{kind}_score", EXPLAINS, {"n": unscored, "of": total}, text)
    if by_kind["answer"] == NO_EVIDENCE and (recall := Recall.stated_in(by_kind)).is_low:
        text = f"The search by {kind} is weak on this data: it finds only {recall.found} of {recall.n} edited copies."
        yield Note("low_recall", NOT_COMPARED, {"n": recall.found, "of": recall.n}, text)
    count = len(model["replayed"][kind])
    if by_kind["answer"] == NO_EVIDENCE and count and not by_kind.get("findings"):  # by content, the note on scenes has them
        text = f"{some(count, things(model, 1))} {'is' if count == 1 else 'are'} flagged by {kind} and worth a look"
        yield Note("to_review", EXPLAINS, {"n": count}, f"{text}, although the rate is not significantly above the baseline.")
    if dismissed := by_kind.get("dismissed"):
        text = f"Without {some(dismissed['n'], things(model, 1))} whose matches were dismissed"
        text += f", {percent(dismissed['share'])} of all {things(model)} are flagged by {kind}."
        yield Note("dismissed", EXPLAINS, dict(dismissed), text)
