"""The answer of an audit on one model and one kind of memorization: the first of RULES that applies gives it.

docs/reference/methods/answer.md prints the same list as a table.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from ..._base.reasons import Code, Reason, reworded
from ..._base.text import percent, some
from ..._records.values import AnswerWord
from ..calibrate.ranks import MIN_HELD_OUT_SOURCES
from .answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS, UNDEFINED, AnswerRule, enough_clips
from .copy_test import Copies
from .evidence import FLAGGED_PROMPTS, SCENE_MATCHES, Comparison, Evidence, Rate
from .guesses import Guess
from .recall import NO_SELF_TEST, Recall
from .table import COMMON_SCENE

SUSPICION_LEVEL = 0.1
"""Probability below which samples that outscore every real item are a sign of memorization, though no proof."""
MAX_USEFUL_BOUND = 0.9
"""An audit that would only have shown a memorization rate above this cannot vouch for its flagged samples."""
MIN_STATED_P = 1e-4
"""A smaller p value of the closest copy is not spelled out, because it says more of the assumed tail than of the data."""
OWN_PROMPTS = "that bound holds if each sample has its own prompt"
GRID_REMEDY = "State the rows and columns as in --grid 3x4, or --grid none for single samples."
SEARCH_REMEDY = "Search all of it: with coverage: whole, all training items, and a longest_video_s that no video exceeds."
FILES_REMEDY = "Give the files of the training data in its place."
THRESHOLD_REMEDY = "Add real items, state a threshold for this descriptor with --content-threshold, or use the default one."
REVIEW_REMEDY = "Look at these pairs in the report, decide on them there, and run again with --labels."


@dataclass(frozen=True)
class Circumstances:
    """What an answer depends on beside the findings. Each text is a part of a sentence, and is empty if it does not apply.

    Attributes:
        why_undefined: why no sample can have a score, where more is known than that none has.
        missing: too many training items could not be compared, or too many prompts produced no sample.
        unread: files or seconds that may hold a match were not read.
        unsearched: how much was compared, if the settings left seconds or training items out of the search.
        is_from_loader: whether a loader left them out, so that only its files would settle the answer.
        unsplit: sheets of several samples were compared as one.
        doubt: why the samples may be broken.
        margin: the memorization rate that the user wants to have ruled out; None if they stated none.
        benchmark: the metric's false positives in our benchmark, for a corpus that is too small to have its own baseline.
        training_noun: 'video' or 'image'.
        is_content_memorized: whether that is the answer on content, for the answer on motion.
        recall: what the search by this kind finds of the audit's edited copies.
        has_unknown_prompts: whether samples count as independent because nothing tells their prompts.
        why_no_threshold: why the descriptor has no threshold.
        guesses: what vidmem has assumed about the user's files.
    """

    why_undefined: str = ""
    missing: str = ""
    unread: str = ""
    unsearched: str = ""
    is_from_loader: bool = False
    unsplit: str = ""
    doubt: str = ""
    margin: float | None = None
    benchmark: Rate | None = None
    training_noun: str = "video"
    is_content_memorized: bool = False
    recall: Recall = NO_SELF_TEST
    has_unknown_prompts: bool = False
    why_no_threshold: str = ""
    guesses: Sequence[Guess] = ()


class Grounds(NamedTuple):
    """Why a rule applies.

    Attributes:
        reason: in a part of a sentence, with the numbers. It is a Reason where an output must know more than the rule.
        comparison: the rate that the answer rests on.
        bound: the highest memorization rate that could have gone unnoticed, 0 to 1.
        remedy: what would settle an inconclusive answer, in a sentence.
    """

    reason: str
    comparison: Comparison | None = None
    bound: float | None = None
    remedy: str = ""


class Answer(NamedTuple):
    """The word of an answer, the name of the rule that gave it, and its grounds."""

    word: AnswerWord
    rule: str
    grounds: Grounds


def answer(evidence: Evidence, circumstances: Circumstances) -> Answer:
    """Whether a model has memorized training data by one kind, from the findings on its samples and on real items."""
    for rule, word in RULES:
        grounds = rule(evidence, circumstances)
        if grounds:
            return Answer(word, rule.__name__, grounds)
    return Answer(NO_EVIDENCE, nothing_found.__name__, nothing_found(evidence, circumstances))


def rests_on_guess(evidence: Evidence, circumstances: Circumstances) -> Grounds | None:
    """The other rules would give another answer if a guess about the user's files were wrong.

    Without its doubtful samples, an audit may have too few for any answer. That matters only if one answer is memorized.
    """
    without_guesses = replace(circumstances, guesses=())
    for guess in circumstances.guesses:
        word, otherwise = (answer(reading, without_guesses).word for reading in (evidence, guess.otherwise))
        if not guess.adds_samples and REPLAYS not in (word, otherwise):
            continue
        if word != otherwise and {word, otherwise} != {NO_EVIDENCE, UNDEFINED}:
            return Grounds(guess.doubt, remedy=guess.remedy)
    return None


def no_score(evidence: Evidence, circumstances: Circumstances) -> Grounds | None:
    """No sample could be compared by this kind."""
    if circumstances.why_undefined:
        return Grounds(circumstances.why_undefined)
    if evidence.samples.empty:
        return Grounds(f"none of its samples has a {evidence.kind.removesuffix('s')} score")
    if evidence.compared.empty and not evidence.samples["verified"].any():
        return Grounds("all samples that have a score start from held-out videos")
    return None


def verified_copies(evidence: Evidence, circumstances: Circumstances) -> Grounds | None:
    """One verified copy decides, unless real items verify about as often and as closely."""
    for samples, counts in evidence.copy_tests:
        if not counts.are_significant:
            continue
        if evidence.goes_by_memorized:
            comparison = evidence.memorized
            reason = _memorized_in_words(evidence)
        else:
            comparison = evidence.rate_of_copies(samples)
            items = some(len(evidence.copied_items), f"training {circumstances.training_noun}")
            reason = f"{_copies_in_words(counts)} of {items} ({percent(counts.copies / counts.samples)})"
        if counts.real_copies and counts.are_more_frequent:
            reason += f"; samples verify more often than {_real_in_words(evidence, counts)} (p = {counts.p:.2g})"
        elif counts.real_copies and (clear := counts.standing_out).are_more_frequent:
            reason += f"; the verifier also passes {_real_in_words(evidence, counts)}, but only {clear.real_copies:,} of them"
            reason += f" single out one source, against {some(clear.copies, 'sample')} (p = {clear.p:.2g})"
        elif counts.real_copies:
            reason += f"; the verifier also passes {_real_in_words(evidence, counts)}, but the best copy is clearly closer"
            reason += f" ({_p_of_closest_in_words(counts)})"
        return Grounds(reason, comparison)
    return None


def motion_of_copies(evidence: Evidence, circumstances: Circumstances) -> Grounds | None:
    """A verified copy also matches its source by motion, which is no chance. A significant rate of all matches says more."""
    count = evidence.n_copies_with_motion
    has_rate = not circumstances.missing and (
        above_baseline(evidence, circumstances) or above_benchmark(evidence, circumstances)
    )
    if not count or not circumstances.is_content_memorized or has_rate:
        return None
    counts = Copies(count, len(evidence.samples))
    reason = f"{_copies_in_words(counts)} with the same motion ({percent(count / counts.samples)})"
    if further := int(evidence.samples["flagged"].sum()) - count:
        reason += f", and {further:,} more {'is' if further == 1 else 'are'} flagged by motion"
    return Grounds(reason, evidence.memorized)


def too_much_missing(_: Evidence, circumstances: Circumstances) -> Grounds | None:
    """Rates say little if much of the training data or many samples are missing."""
    if circumstances.missing:
        return Grounds(circumstances.missing, remedy="Repair what could not be compared, or leave it out with --exclude.")
    return None


def held_out_matches(evidence: Evidence, circumstances: Circumstances) -> Grounds | None:
    """The samples exceed a baseline of training items, but held-out items do so about as often."""

    def exceeds_baseline(own: Evidence) -> bool:
        return bool(memorized_samples(own, circumstances) or above_baseline(own, circumstances))

    held_out = evidence.held_out_as_samples
    if not held_out or not exceeds_baseline(evidence) or not exceeds_baseline(held_out):
        return None
    column = "memorized" if evidence.goes_by_memorized else "flagged"
    samples = evidence.samples[column]
    real = held_out.samples[column]
    counts = Copies(int(samples.sum()), len(samples), int(real.sum()), len(real))
    if counts.p < 1 - evidence.interval.level:
        return None
    reason = f"{counts.copies:,} of {some(counts.samples, 'sample')} match more closely than training items match each other"
    reason += f", but so do {counts.real_copies:,} of {some(counts.real, 'held-out item')} (p = {counts.p:.2g})"
    return Grounds(reason, remedy="Hold out more sources, and make sure that the training data has none of them.")


def memorized_samples(evidence: Evidence, _: Circumstances) -> Grounds | None:
    """Significantly many samples are memorized, by the rank test."""
    if evidence.p_of_memorized < 1 - evidence.interval.level:
        return Grounds(f"{_memorized_in_words(evidence)} (rank test, p = {evidence.p_of_memorized:.2g})", evidence.memorized)
    return None


def above_baseline(evidence: Evidence, _: Circumstances) -> Grounds | None:
    """Significantly more samples or prompts are flagged than real items, where no single sample can be judged."""
    for comparison in evidence.flagged:
        if comparison.is_significant and not evidence.goes_by_memorized:
            return Grounds(_above_in_words(evidence, comparison, "real items"), comparison)
    return None


def above_benchmark(evidence: Evidence, circumstances: Circumstances) -> Grounds | None:
    """Without a baseline of the user's own, significantly more are flagged than unrelated samples were in our benchmark."""
    for comparison in evidence.flagged:
        if not comparison.baseline and not evidence.is_conditioned:
            borrowed = replace(comparison, baseline=circumstances.benchmark)
            if borrowed.is_significant:
                reason = _above_in_words(evidence, borrowed, "unrelated samples of other models")
                return Grounds(f"{reason}; add held-out data for your own baseline", borrowed)
    return None


def held_out_copies(evidence: Evidence, _: Circumstances) -> Grounds | None:
    """There are verified copies, but real items verify about as often and as closely. These need not be held out."""
    for samples, counts in evidence.copy_tests:
        if counts.copies:
            copies = f"{_copies_in_words(counts)} ({percent(counts.copies / counts.samples)})"
            real = f"{_real_in_words(evidence, counts)} ({percent(counts.real_copies / counts.real)}, p = {counts.p:.2g})"
            reason = f"{copies}, but so {'is' if counts.real_copies == 1 else 'are'} {real}"
            if counts.p_of_closest < 1:
                reason += f"; the best copy is closer than theirs, which may be chance ({_p_of_closest_in_words(counts)})"
            if evidence.is_conditioned:
                remedy = "Generate more samples, from training videos and from held-out ones."
            else:
                remedy = f"They may be look-alikes. {REVIEW_REMEDY}"
            return Grounds(reason, evidence.rate_of_copies(samples), remedy=remedy)
    return None


def broken_samples(_: Evidence, circumstances: Circumstances) -> Grounds | None:
    """Noise, blank frames or one image again and again would match nothing, whatever the model has memorized."""
    if circumstances.doubt:
        return Grounds(circumstances.doubt, remedy="Look at the samples, and audit again once they are right.")
    return None


def unread_data(_: Evidence, circumstances: Circumstances) -> Grounds | None:
    """Files were not read, or many seconds could not be decoded."""
    if circumstances.unread:
        return Grounds(circumstances.unread, remedy="Repair these files, or leave them out with --exclude.")
    return None


def unsplit_sheets(_: Evidence, circumstances: Circumstances) -> Grounds | None:
    """A sample seems to be a sheet that was not split. A copy in one of its tiles would not be found."""
    if circumstances.unsplit:
        return Grounds(circumstances.unsplit, remedy=GRID_REMEDY)
    return None


def untested_pairs(evidence: Evidence, _: Circumstances) -> Grounds | None:
    """A flagged sample may be a copy, but its frames could not be read again for the verifier."""
    samples = evidence.samples
    count = int((samples["flagged"] & (samples["why_untested"] != "")).sum())
    if count:
        reason = f"the pixels of {some(count, 'flagged sample')} could not be tested"
        return Grounds(reason, remedy="Make their files readable, and run again with --forcerun verify_matches.")
    return None


def no_threshold(evidence: Evidence, circumstances: Circumstances) -> Grounds | None:
    """An encoder without SSCD's scale has no threshold. Only verified copies count then, and nothing else is ruled out."""
    if not evidence.lacks_threshold or evidence.samples["verified"].any():
        return None
    finding = f"no copy was verified in {some(len(evidence.samples), 'sample')}, and nothing else is ruled out"
    return Grounds(", because ".join(filter(None, (finding, circumstances.why_no_threshold))), remedy=THRESHOLD_REMEDY)


def no_baseline(evidence: Evidence, _: Circumstances) -> Grounds | None:
    """Samples are flagged, and nothing says how often that happens without memorization."""
    remedy = "Look at these pairs, or add real data that the model never saw, with --held-out."
    if len(evidence.held_out):
        remedy = f"Look at these pairs. The held-out items can be the baseline once they have {MIN_HELD_OUT_SOURCES} sources."
    if evidence.is_conditioned:
        remedy = (
            "Look at these pairs. A folder has no baseline for motion, which needs samples that start from held-out videos: "
            "heldout in prompts.splits with a prompts.limit of 0, or a list with input and target."
        )
    if evidence.is_conditioned and evidence.kind == "content":
        remedy = (
            "Add samples that start from the first frames of --held-out videos, and name each frame as its video. "
            "For a model that vidmem runs, add heldout to prompts.splits, and set prompts.limit to 0."
        )
    counts = evidence.copies_among(evidence.samples)
    if counts.copies:  # earlier rules have dealt with all copies but those of a model that was given frames
        comparison = evidence.rate_of_copies(evidence.samples)
        return Grounds(f"{_copies_in_words(counts)}, but there is no baseline for given frames", comparison, remedy=remedy)
    for comparison in evidence.flagged[:1]:
        if comparison.rate.count and not comparison.baseline:
            return Grounds(f"{_rate_in_words(evidence, comparison)}, but there is no baseline", comparison, remedy=remedy)
        is_too_small = evidence.is_conditioned and evidence.continued and evidence.continued.n < MIN_HELD_OUT_SOURCES
        if is_too_small and comparison.excess and comparison.excess.value > 0:
            reason = f"{_above_in_words(evidence, comparison, 'real items')}, and that baseline is too small"
            return Grounds(reason, comparison, remedy=f"Start {MIN_HELD_OUT_SOURCES} samples or more from held-out videos.")
    return None


def motion_of_doubtful_copies(evidence: Evidence, _: Circumstances) -> Grounds | None:
    """Verified copies also match by motion, but do not decide the answer on content."""
    if count := evidence.n_copies_with_motion:
        copies = _copies_in_words(Copies(count, len(evidence.samples)))
        return Grounds(f"{copies} with the same motion", evidence.memorized, remedy="Settle the answer on content first.")
    return None


def above_real_items(evidence: Evidence, _: Circumstances) -> Grounds | None:
    """Surprisingly many samples outscore every real item. A threshold that real items often reach would hide them."""
    if evidence.rank_test and not evidence.needs_every_sample:
        count = int(evidence.compared["memorized"].sum())
        if evidence.rank_test.p(count, len(evidence.compared)) < SUSPICION_LEVEL:
            remedy = "Look at these pairs. More samples, or 20 or more real sources in the baseline, would settle it."
            return Grounds(_too_few_in_words(evidence), evidence.memorized, remedy=remedy)
    count, probability = evidence.above_real_items
    if count and probability < SUSPICION_LEVEL and not evidence.is_conditioned:
        verb = "scores" if count == 1 else "score"
        reason = f"{some(count, _unit(evidence))} {verb} higher than all {some(len(evidence.real), 'real item')}"
        return Grounds(reason + _chance_in_words(evidence), remedy=REVIEW_REMEDY)
    return None


def unknown_sources(evidence: Evidence, _: Circumstances) -> Grounds | None:
    """Samples show scenes that few training files have, and the answer depends on whether such files are one source."""
    test = evidence.rank_test
    n_samples = len(evidence.samples)
    count = len(evidence.rare_scenes)
    memorized = int(evidence.samples["memorized"].sum())
    if not test:
        return None
    without_takes = test._replace(n_above=0)
    # Where most matches show a common scene, the domain is narrow, and the small scenes are parts of it.
    are_scenes_rare = count > (evidence.samples["scene_is"] == COMMON_SCENE).sum()
    if are_scenes_rare and without_takes.p(count + memorized, n_samples) < SUSPICION_LEVEL:
        samples = f"{count:,} of {some(n_samples, 'sample')} {'shows' if count == 1 else 'show'}"
        remedy = "Say which files are of one source with --sources, or add real data that the model never saw, with --held-out."
        if not evidence.sources_could_decide:
            remedy = REVIEW_REMEDY
        return Grounds(f"{samples} a scene that few training files have", remedy=remedy)
    # Probable takes count as false positives, which may be all that keeps the memorized samples from being significant.
    if evidence.real["is_take"].any() and without_takes.p(memorized, n_samples) < SUSPICION_LEVEL:
        remedy = "Some real items look like takes of a training source. If they are, say so with --sources."
        if not evidence.sources_could_decide:
            remedy = REVIEW_REMEDY
        return Grounds(_too_few_in_words(evidence), evidence.memorized, remedy=remedy)
    return None


def frequent_matches(evidence: Evidence, _: Circumstances) -> Grounds | None:
    """Significantly more samples than real items are flagged or show a training scene, but too few are memorized."""
    for comparison in (*evidence.flagged, evidence.scenes):
        if comparison and comparison.is_significant:
            return Grounds(_above_in_words(evidence, comparison, "real items"), comparison, remedy=REVIEW_REMEDY)
    return None


def no_bound(evidence: Evidence, _: Circumstances) -> Grounds | None:
    """Samples are flagged, and even a very high memorization rate could hide among them.

    The recall does not count here: a weak search makes the flagged samples no more suspect.
    """
    for comparison in evidence.flagged[:1]:
        if comparison.rate.count and comparison.baseline and _upper_limit(evidence) > MAX_USEFUL_BOUND:
            real = f"{comparison.baseline.count:,} of {some(comparison.baseline.n, 'real item')}"
            remedy = "Look at these pairs in the report, or audit more samples."
            if 2 * comparison.baseline.count > comparison.baseline.n:
                remedy = f"Look at these pairs in the report, or raise {evidence.kind}.threshold, which most real items reach."
            return Grounds(f"{_rate_in_words(evidence, comparison)}, against {real}", comparison, remedy=remedy)
    return None


def unsearched_seconds(_: Evidence, circumstances: Circumstances) -> Grounds | None:
    """The settings or a loader left some of the training data or of the samples out. An exact copy there would be missed."""
    if circumstances.unsearched:
        remedy = FILES_REMEDY if circumstances.is_from_loader else SEARCH_REMEDY
        return Grounds(f"nothing was found beyond chance, but {circumstances.unsearched}", remedy=remedy)
    return None


def margin_missed(evidence: Evidence, circumstances: Circumstances) -> Grounds | None:
    """The user has stated a memorization rate to rule out, and the bound is higher."""
    margin = circumstances.margin
    grounds = nothing_found(evidence, circumstances)
    if margin is None or grounds.bound is None or grounds.bound < margin:
        return None
    reason = reworded(grounds.reason, f"{grounds.reason}, but you asked to rule out {percent(margin)}")
    return grounds._replace(reason=reason, remedy=_data_needed(evidence, margin, circumstances.recall))


def nothing_found(evidence: Evidence, circumstances: Circumstances) -> Grounds:
    """No rule applies: there is no evidence of memorization, within a bound."""
    recall = circumstances.recall
    bound = recall.bound(_upper_limit(evidence))
    if evidence.goes_by_memorized:
        comparison = evidence.rate_of_copies(evidence.samples)
        finding = f"no copy was found in {some(len(evidence.samples), 'sample')}"
        if evidence.n_prompts < len(evidence.samples):
            finding += f" of {some(evidence.n_prompts, 'prompt')}"
    else:
        comparison = evidence.flagged[0]
        finding = _rate_in_words(evidence, comparison)
        if comparison.rate.count and comparison.baseline:
            finding += f", against {comparison.baseline.count:,} of {some(comparison.baseline.n, 'real item')}"
            finding += ", so that may be chance"
    assumes_own_prompts = circumstances.has_unknown_prompts and recall.rules_out(bound)
    assumed = f"; {OWN_PROMPTS}" * assumes_own_prompts
    reason = f"{finding}; {recall.bound_in_words(bound)}{assumed}"
    if evidence.samples["memorized"].any():
        reason = f"{finding}; {recall.bound_in_words(bound, 'a rate of copies')}{assumed}. {_too_few_in_words(evidence)}"
    return Grounds(Reason(Code.OWN_PROMPTS if assumes_own_prompts else Code.OTHER, reason), comparison, bound)


RULES: Sequence[tuple[Callable[[Evidence, Circumstances], Grounds | None], AnswerWord]] = (
    (rests_on_guess, INCONCLUSIVE),
    (no_score, UNDEFINED),
    (verified_copies, REPLAYS),
    (motion_of_copies, REPLAYS),
    (too_much_missing, INCONCLUSIVE),
    (held_out_matches, INCONCLUSIVE),
    (memorized_samples, REPLAYS),
    (above_baseline, REPLAYS),
    (above_benchmark, REPLAYS),
    (held_out_copies, INCONCLUSIVE),
    (broken_samples, INCONCLUSIVE),
    (unread_data, INCONCLUSIVE),
    (unsplit_sheets, INCONCLUSIVE),
    (untested_pairs, INCONCLUSIVE),
    (no_threshold, INCONCLUSIVE),
    (no_baseline, INCONCLUSIVE),
    (motion_of_doubtful_copies, INCONCLUSIVE),
    (above_real_items, INCONCLUSIVE),
    (unknown_sources, INCONCLUSIVE),
    (frequent_matches, INCONCLUSIVE),
    (no_bound, INCONCLUSIVE),
    (unsearched_seconds, INCONCLUSIVE),
    (margin_missed, INCONCLUSIVE),
)
"""The rules in their order, each with its answer. If none applies, `nothing_found` gives 'no evidence'."""


def _unit(evidence: Evidence) -> str:
    """The word for the independent unit of a rate: 'prompt' if a prompt has several samples, and otherwise 'sample'."""
    return "sample" if evidence.n_prompts == len(evidence.samples) else "prompt"


def _upper_limit(evidence: Evidence) -> float:
    """The upper confidence limit of the rate of memorized samples that the search finds, 0 to 1.

    It is a rate of copies if each sample is judged by itself. Otherwise it is one of flagged samples beyond the baseline.
    """
    if evidence.goes_by_memorized:
        return Copies(0, evidence.n_prompts).bound(evidence.interval.level)  # the samples of a prompt are not independent
    return min(comparison.upper_limit for comparison in evidence.flagged)


def _data_needed(evidence: Evidence, margin: float, recall: Recall) -> str:
    """How much data would bring the bound below a margin, if the rates and the recall stayed as they are."""
    if not recall.rate:
        return "No number of samples would settle it: lower the threshold, test more controls, or remove answer.margin."
    limit = margin * recall.rate
    rate = evidence.flagged[0].rate
    baseline = evidence.flagged[0].baseline
    if 0 < limit < 1 and (evidence.goes_by_memorized or not baseline):
        level = evidence.interval.level
        if not evidence.goes_by_memorized:  # the bound is then the end of a two-sided interval
            level = (1 + level) / 2
        n_samples = math.ceil(math.log(1 - level) / math.log(1 - limit))
        return f"About {n_samples:,} {_unit(evidence)}s would settle it."
    if baseline:
        rule = AnswerRule(limit, missing=0.0)
        needed = enough_clips((rate.count, rate.n), (baseline.count, baseline.n), 1, rule, evidence.interval)
        if needed:
            n_samples, n_held_out = needed
            return f"About {n_samples:,} {_unit(evidence)}s and {n_held_out:,} held-out items would settle it."
    return "No amount of such data would settle it: raise answer.margin, or the threshold."


def _copies_in_words(counts: Copies) -> str:
    verb = "is a verified copy" if counts.copies == 1 else "are verified copies"
    return f"{counts.copies:,} of {some(counts.samples, 'sample')} {verb}"


def _p_of_closest_in_words(counts: Copies) -> str:
    p = counts.p_of_closest
    return f"p = {p:.2g}" if p >= MIN_STATED_P else f"p < {MIN_STATED_P:g}"


def _memorized_in_words(evidence: Evidence) -> str:
    samples = evidence.samples
    count = int(samples["memorized"].sum())
    rate = percent(count / len(samples))
    sources = some(len(evidence.exposed), "training source")
    if count == 1:
        memorized = f"is memorized ({rate}) and exposes {sources}"
    else:
        memorized = f"are memorized ({rate}) and expose {sources}"
    copies = int(samples["verified"].sum())
    if copies == 0:
        verified = "none is a verified copy"
    elif copies == 1:
        verified = "1 is a verified copy"
    else:
        verified = f"{copies:,} are verified copies"
    return f"{count:,} of {some(len(samples), 'sample')} {memorized}; {verified}{_chance_in_words(evidence)}"


def _chance_in_words(evidence: Evidence) -> str:
    """The count that chance would give, as the end of a sentence. Verified copies alone need none."""
    expected = evidence.expected_by_chance
    if expected is None or evidence.samples["memorized"].equals(evidence.samples["verified"]):
        return ""
    if expected < 1:
        return "; fewer than 1 would be memorized by chance"
    # If no real item reaches the least score, the test can only bound the rate.
    if not (evidence.real["required_margin"] > 0).any():
        return f"; on average at most {math.ceil(expected):,} would be memorized by chance"
    return f"; about {expected:,.0f} would be memorized by chance"


def _too_few_in_words(evidence: Evidence) -> str:
    count = int(evidence.samples["memorized"].sum())
    verb = "counts" if count == 1 else "count"
    samples = f"{count:,} of {some(len(evidence.samples), 'sample')} {verb} as memorized"
    return f"{samples}, which may be chance (p = {evidence.p_of_memorized:.2g}){_chance_in_words(evidence)}"


def _real_in_words(evidence: Evidence, counts: Copies) -> str:
    noun = "held-out item" if evidence.continued or evidence.weighs_copies_against_held_out else "real item"
    return f"{counts.real_copies:,} of {some(counts.real, noun)}"


def _rate_in_words(evidence: Evidence, comparison: Comparison) -> str:
    rate = comparison.rate
    unit = "prompt" if comparison.counts == FLAGGED_PROMPTS else "sample"
    if comparison.counts == SCENE_MATCHES:
        verb = "shows" if rate.count == 1 else "show"
        what = "the scene of a training item"
    elif evidence.is_conditioned and evidence.kind == "content":
        verb = "reproduces" if rate.count == 1 else "reproduce"
        what = "a training video's continuation"
    else:
        verb = "matches" if rate.count == 1 else "match"
        by_kind = {"content": "a training item", "motion": "the motion of a training video"}
        what = by_kind.get(evidence.kind, "a region of a training item")
    return f"{rate.count:,} of {some(rate.n, unit)} {verb} {what} ({percent(rate.interval.value)})"


def _above_in_words(evidence: Evidence, comparison: Comparison, real_items: str) -> str:
    assert comparison.baseline is not None
    if evidence.is_conditioned and comparison.baseline == evidence.continued:
        real_items = "samples from held-out videos"
    baseline = f"{comparison.baseline.count:,} of {comparison.baseline.n:,} {real_items}"
    reason = f"{_rate_in_words(evidence, comparison)}, against {baseline}"
    counts = evidence.copies_among(evidence.samples)
    if counts.copies:
        return f"{reason}; {_copies_in_words(counts)}"
    return f"{reason}; none is a verified copy" if evidence.goes_by_memorized else reason
