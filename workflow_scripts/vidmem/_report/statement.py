"""A statement to hand on: one page in Markdown from the numbers of a verdict, for a model card or an authority."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from types import MappingProxyType
from typing import Any

import pandas as pd

from .._audit.decide.results import Results
from .._base.clip_table import REFERENCE_SPLITS
from .._base.code_location import workflow_folder
from .._base.store import save_csv, save_json, save_text
from .._base.text import as_markdown, on_one_line, percent, some
from .._config.descriptor_words import descriptor_note
from .._metrics.registry import KINDS
from .._records.answer import Rate
from .._records.match import Match
from .._records.verdict import ModelVerdict, Verdict
from .._run import paths
from .answer_words import statement_answers
from .calibrated_thresholds import copies_found
from .checkpoint_answer import NOT_MEASURED
from .checkpoints import checkpoints_table
from .closest_pairs import strongest_of
from .corpus_counts import counts_of
from .flat_metrics import flat_metrics
from .no_threshold import why_no_threshold
from .notes import descriptor_of_models
from .phrases import THREE_WORDS, THREE_WORDS_INTRODUCTION, is_of_images, is_read_whole, pairs_warnings, part_of, part_warning
from .privacy import private_samples, verdict_to_send
from .rate_tables import shares
from .sample_names import sample_names, verdict_with_names
from .summary import at_least, common_to, notes_of, pair_sentence, strongest_pair, thresholds_in_words
from .verdict import check_verdict, verdict_of


def save_verdict(run: Results) -> None:
    """Write the verdict of a run as JSON, its statement, and metrics.json.

    With supplied samples, also write tables/checkpoints.csv.

    Raises:
        VidmemError: the verdict does not fit its schema.
    """
    verdict = verdict_of(run)
    check_verdict(verdict, workflow_folder() / "rules/schemas/verdict.schema.yaml")
    private = private_samples(run, ())
    names = {sample: name for sample, name in sample_names(run, private).items() if sample in private}
    named = verdict_with_names(verdict, names)  # the id of a sample tells whose caption its prompt was
    save_text(paths.STATEMENT.below(run.root), statement_of(named, run.settings, copies_of(run), asked_with(run, shares(run))))
    if any(model["kind"] == "files" for model in run.settings["models"].values()):
        save_csv(paths.TABLE.below(run.root, name="checkpoints"), checkpoints_table(verdict))
    save_json(paths.METRICS.below(run.root), flat_metrics(verdict))
    save_json(paths.VERDICT.below(run.root), verdict)


def asked_with(run: Results, shares: pd.DataFrame) -> dict[str, list[str]]:
    """Model -> what its prompts describe, and how often training saw its clips, in sentences."""
    seen = {name: duplication_words(counts_of(run, name).copies) for name in run.corpora}
    # The captions of supplied samples are not looked up in the corpus, so without targets nothing is known of them.
    unknown = {name for name, own in run.settings.get("models", {}).items()
               if own.get("kind") == "files" and run.clips(f"generated-{name}")["target"].eq("").all()}  # fmt: skip
    return {name: [*(prompts_asked(shares, name) if about["prompted"] and name not in unknown else []), *seen[about["corpus"]]]
            for name, about in run.models.items()}  # fmt: skip


def copies_of(run: Results) -> dict[str, tuple[int, int]]:
    """How many edited copies the audit finds by each kind, in all corpora together."""
    metrics = {kind: run.settings[kind]["metric"] for kind in KINDS}
    counts = {
        kind: [
            copies_found(run.scores(f"calibration-{corpus}"), metric, run.thresholds(corpus)[metric])
            for corpus in run.corpora
            if not run.in_force[corpus][metric].is_waived
        ]
        for kind, metric in metrics.items()
    }
    return {kind: (sum(found for found, _ in own), sum(total for _, total in own)) for kind, own in counts.items()}


def statement_of(
    verdict: Verdict, config: Mapping[str, Any], copies: Mapping[str, tuple[int, int]],
    asked: Mapping[str, Sequence[str]] = MappingProxyType({}),
) -> str:  # fmt: skip
    """The statement of an audit in Markdown. Labels, paths and names are escaped. For what it leaves out, see privacy.py.

    Args:
        config: completed configuration.
        copies: kind -> how many of how many edited copies of training clips the audit finds.
        asked: see asked_with.
    """
    level = config["interval"]["level"]
    verdict = verdict_to_send(verdict)
    models = list(verdict["models"].values())
    question = "Have these models memorized their" if len(models) > 1 else "Has this model memorized its"
    parts = [f"# {question} training data? Audit “{plain(verdict['run'])}”"]
    if note := descriptor_note(descriptor_of_models(models)):
        parts.append(plain(note))
    notes = {name: [*asked.get(name, ()), *notes_of(model)] for name, model in verdict["models"].items()}
    common = common_to(list(notes.values()))
    for name, model in verdict["models"].items():
        about = _about(model, config.get("models", {}).get(name, {}).get("kind") == "files")
        parts += [f"## {plain(model['label'])}", *_checkpoints(model), *_answers(model, level), *about, *_strongest(model)]
        parts += [*_flagged(model), *_list("Notes:", [note for note in notes[name] if note not in common])]
    parts += _list("## Notes on each of these models", common)
    parts += ["## Method", *_method(verdict, copies), "## Safeguards", *_safeguards(config), "## Versions"]
    return "\n\n".join([*parts, _versions(verdict)]) + "\n"


def plain(text: str, limit: int = 200) -> str:
    """A text of users on one line, without effect in Markdown or HTML. A text beyond `limit` letters is cut.

    >>> plain("a|b <i>*c*</i>")
    'a\\\\|b \\\\<i\\\\>\\\\*c\\\\*\\\\</i\\\\>'
    """
    return as_markdown(on_one_line(text, limit))


def _about(model: ModelVerdict, supplied: bool) -> Iterator[str]:
    """What was audited against what."""
    made, training, files = model["n_prompts"], model["training"], model["model"]
    revision = f", revision {plain(files['revision'])}" if files["revision"] else ""
    unprompted = "supplied sample" if supplied else "unconditional sample"
    asked = some(made, "prompt" if model["prompted"] else unprompted)
    parts = "".join(f", with {plain(name)} of {plain(one['path'])}" for name, one in files.get("components", {}).items())
    yield (f"The model ({plain(files['path'])}{revision}{parts}) was audited with {asked}, against {training['n_compared']:,} "
           f"of {training['n_clips']:,} training items of {'a random part of ' * bool(part_of(model))}the corpus "
           f"“{plain(model['corpus'])}”.")  # fmt: skip


def _checkpoints(model: ModelVerdict) -> Iterator[str]:
    """The answer on each training run. Without it, a reader would take the pooled rates for those of one model."""
    for run in model.get("training_runs", ()):
        yield plain(f"Run {run['run']}: {run['answer']}" if run["run"] else run["answer"], 1000)
    if "checkpoints" in model:
        yield NOT_MEASURED
        yield "All that follows is about the samples of all steps together."


def _answers(model: ModelVerdict, level: float) -> Iterator[str]:
    """The answer on each kind, with the interval of the rate that it rests on."""
    if part := part_of(model):
        yield f"**{part_warning(part)}**"
    for claim, grounds, interval in statement_answers(model, level):
        yield f"**{claim}** {plain(grounds, 1000)} {interval}".rstrip()


def _flagged(model: ModelVerdict) -> Iterator[str]:
    """The flagged samples among those that the answer counts, beside the flagged real items."""

    def counted(rate: Rate, noun: str) -> str:
        return f"{round(rate['rate'] * rate['n']):,} of {some(rate['n'], noun)} ({percent(rate['rate'])})"

    texts = []
    for kind in KINDS:
        if (rate := model[kind].get("per_sample")) and not why_no_threshold(model[kind]["definition"]):
            against = f", against {counted(rate['baseline'], 'real item')}" if rate["baseline"] else ""
            texts.append(f"By {kind}: {counted(rate, 'sample')}{against}.")
    yield from _list("Flagged:", texts)


def _strongest(model: ModelVerdict) -> Iterator[str]:
    """The verified copies, or else the strongest match, so that a reader can look at them."""
    if copies := [match for match in strongest_of(model["content"]) if match.verified]:
        yield from _list("The closest verified copies:", [_pair(model, match) for match in copies])
    elif pair := strongest_pair([model]):
        _, best = pair
        yield f"The closest pair scores {at_least(best.score)}: {plain(_pair(model, best))}."


def _pair(model: ModelVerdict, match: Match) -> str:
    """A statement may be published, so it does not quote the prompts that extract training data."""
    return pair_sentence(model, replace(match, prompt=""))


def _list(heading: str, texts: Sequence[str]) -> list[str]:
    return [heading, "\n".join(f"* {plain(text, 1000)}" for text in texts)] if texts else []


def _method(verdict: Verdict, copies: Mapping[str, tuple[int, int]]) -> Iterator[str]:
    """How the clips were compared, what would have been found, and what was not looked for."""
    models = list(verdict["models"].values())
    if all(map(is_of_images, models)):
        how = "Each sample was compared with the training images."
    elif any(map(is_read_whole, models)):
        how = "Keyframes of all samples and training videos were compared, and the closest pairs then frame by frame."
    else:
        how = "The frames read from each sample were compared with those of every training item."
    if any(map(part_of, models)):
        how += " Training items outside the searched part were not read."
    yield f"{how} An exact copy scores 1 by content. {plain(thresholds_in_words(models), 1000)}"
    yield "Rates count the samples that have a score. Only a rate “of all” in a note includes the others."
    if any("verified" in model["content"] for model in models):
        yield THREE_WORDS_INTRODUCTION
        yield "\n".join(f"* **{word.capitalize()}:** {meaning}" for word, meaning in THREE_WORDS.items())
    floors = [model[kind]["held_out"] for model in models for kind in KINDS]
    trained = any(floor and floor.get("source") == "training" for floor in floors)
    trained |= any("against_training" in model[kind] for model in models for kind in KINDS)
    others = "Training items were compared with all other sources" if trained else "Real held-out items were compared"
    yield f"{others} in the same way. Their matches are false positives, and provide the baseline."
    found = [f"{count} of {total} by {kind}" for kind, (count, total) in copies.items() if total]
    if found:
        yield f"Recall was measured on edited copies of training items. The same search flagged {', '.join(found)}."
    elif not any(why_no_threshold(model["content"]["definition"]) for model in models):
        yield "Recall was not measured, because the audit made no edited copies of training items."
    if pairs_warnings(models):
        yield "By motion, an edited copy was compared only with its own source, and a real item with its best match by content."
    yield out_of_scope(models)


def out_of_scope(models: Sequence[ModelVerdict]) -> str:
    """What no audit of these models looks for."""
    untested = "untested prompts" if any(model["prompted"] for model in models) else "other samples"
    aspects = "meaning or style" if all(map(is_of_images, models)) else "meaning, style or sound"
    return f"Out of scope: data outside the corpus, {untested}, loose copies, and similarity of {aspects}."


def _safeguards(config: Mapping[str, Any]) -> Iterator[str]:
    """What the audit itself has set up. It cannot know what runs where the model serves."""
    limits = [f"{_limited_rate(name)} may be at most {100 * value:.3g} %" for name, value in config["gate"]["limits"].items()]
    yield "\n".join([
        f"* Release gate: {'; '.join(limits) or 'no limits are set'}.",
        f"* Mitigations evaluated: {', '.join(map(plain, config['mitigations'])) or 'none'}.",
        "* A guard can monitor a model at inference time. This audit cannot tell whether one is deployed.",
    ])  # fmt: skip


def _limited_rate(key: str) -> str:
    """A key of gate.limits in words."""
    rate = "the rate of memorized samples" if key == "memorized_rate" else f"the rate flagged by {key.partition('_')[0]}"
    return f"the upper confidence bound of {rate}" if key.endswith("_high") else rate


def _versions(verdict: Verdict) -> str:
    """What computed the numbers, with hashes of what they are about."""
    about = verdict["provenance"]
    known = {"vidmem": f"{about['vidmem']}, commit {about['commit'] or 'not known'}", "configuration": about["config_sha256"],
             "corpus": about["corpus_sha256"]}  # fmt: skip
    if weights := about.get("weights"):
        known["weights of the descriptor"] = plain(weights)
    known |= {f"samples ({plain(model['label'])})": model["generated_sha256"] for model in verdict["models"].values()}
    return "\n".join(f"* {name}: {value}" for name, value in known.items())


def prompts_asked(shares: pd.DataFrame, model: str) -> list[str]:
    """What the prompts of a model describe: training clips, held-out clips, or nothing known.

    Args:
        shares: the table of the rates by score.
        model: name of the model.
    """
    counts = shares[shares["model"] == model].set_index("kind")["n_prompts"].fillna(0).astype(int)
    total, held_out = int(counts.get("all", 0)), int(counts.get("heldout", 0))
    training = sum(int(counts.get(kind, 0)) for kind in REFERENCE_SPLITS)
    known = f"{training} of its {total} prompts are captions of training items"
    known += f", and {held_out} of held-out items" if held_out else ""
    other = total - training - held_out
    return [f"{known}{f'; {other} describe no known item' if other else ''}."] if total else []


def duplication_words(copies: Counter[int]) -> list[str]:
    """How often training saw an item, where the corpus lists copies, from the number of training items by their copies."""
    most = int(max(copies, default=0))
    if most < 2:
        return []
    often = sum(count for times, count in copies.items() if times > 1)
    return [
        f"{often} of {copies.total()} training items were duplicated in training, up to {most} times. "
        "Duplication promotes memorization, so these rates do not apply to items that occur once."
    ]
