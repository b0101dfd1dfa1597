"""What the outputs that people send on may say of the real data: the report, the statement, and the page of `vidmem find`.

They name, quote and show a training or held-out item only in a pair that they show. They only count the other items.

Special cases:
    * A prompt that is the caption of an item is withheld, unless that item is in a pair that is shown. Its sample is then
      called by its seed, or by its file. Any other prompt, and the file name of a sample, are stated as they are.
    * The viewer shows a sample's next closest training item if that is in a pair anyway, or if only this rival keeps the
      sample from being a copy.
    * The report leaves out why single files could not be read, because a reason may name a file. It also leaves out the keys
      of the configuration that may, such as `corpora` and `exclude`.
    * The report holds the rows of a file of labels that name items by id only if it shows these items. It says how many rows
      a saved file then lacks.
    * The terminal, `verdict.json`, `duplicates.html` and the tables of a run name any item.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Any

import pandas as pd

from .._audit.decide.answers import cause_of
from .._audit.decide.results import Results
from .._base.text import sentence, some
from .._records.verdict import ModelVerdict, Verdict
from .checkpoint_answer import excused_sentence
from .phrases import unread_count, unread_files

KEYS_THAT_NAME_ITEMS = {"corpora", "include", "exclude", "only", "trained_on", "first_frames", "clip", "collection", "unseen"}
"""Keys of a configuration, at any depth, whose values may be the names of files of real data."""

PrivateSamples = Mapping[tuple[str, str], str]
"""Model and id of a sample whose id tells of an item that is not shown -> its prompt, or '' if that is withheld, too."""


def private_samples(run: Results, shown: Collection[str]) -> PrivateSamples:
    """The samples that were made for an item that is not shown, or from its caption. `shown` has the ids of the others."""
    private = {}
    for corpus in run.corpora:
        samples = {model: run.clips(f"generated-{model}") for model in run.models_on(corpus)}
        prompts = {prompt for clips in samples.values() for prompt in _comparable(clips["caption"])} - {""}
        stated, captions = {""}, set[str]()
        for items in run.clip_shards(f"corpus-{corpus}").each("clip_id", "caption") if prompts else ():
            texts = _comparable(items["caption"])
            captions.update(texts[texts.isin(prompts)])
            stated.update(texts[items["clip_id"].isin(shown)])
        for model, clips in samples.items():
            for sample, text in zip(clips.itertuples(), _comparable(clips["caption"])):
                if (sample.target and sample.target not in shown) or (text in captions and text not in stated):
                    private[model, sample.clip_id] = sample.caption if text in stated else ""
    return private


def _comparable(captions: pd.Series) -> pd.Series:
    """Captions without what a list of prompts may have changed in them."""
    return captions.str.lower().str.replace(r"[\s.,]+", " ", regex=True).str.strip()


def verdict_to_send(verdict: Verdict, shown_files: Collection[str] = ()) -> Verdict:
    """A copy of a verdict whose stored sentences name no files of real data but some. For its notes, see notes_to_send."""
    models = {name: _replaced(model, dict(_phrases(model, shown_files))) for name, model in verdict["models"].items()}
    return {**verdict, "models": models}


def _phrases(model: ModelVerdict, shown_files: Collection[str]) -> Iterator[tuple[str, str]]:
    """Yield each part of the answers on a model that names a file, and what stands in its place."""
    if "coverage" in model and "unread" in (training := model["coverage"]["training"]):
        named, counted = unread_files(training, "training"), unread_count(training, "training")
        yield named, counted
        yield sentence(named).removesuffix("."), counted
    if unusable := model.get("unusable", {}).get("training"):
        yield cause_of(unusable), f" (most often {unusable['status']})"
    for training_run in model.get("training_runs", ()):
        if not set(excused := training_run.get("excused", [])) <= set(shown_files):
            yield excused_sentence(excused), excused_sentence([some(len(excused), "training item")])


def _replaced(value: Any, phrases: Mapping[str, str]) -> Any:
    if isinstance(value, dict):
        return {key: _replaced(part, phrases) for key, part in value.items()}
    if isinstance(value, list):
        return [_replaced(part, phrases) for part in value]
    for old, new in phrases.items() if isinstance(value, str) else ():
        if old in value:  # a Reason that is left as it is keeps its code
            value = value.replace(old, new)
    return value


def settings_to_send(settings: Any) -> Any:
    """A configuration without the KEYS_THAT_NAME_ITEMS."""
    if isinstance(settings, Mapping):
        return {key: settings_to_send(part) for key, part in settings.items() if key not in KEYS_THAT_NAME_ITEMS}
    return settings
