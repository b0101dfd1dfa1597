"""What the pages call a sample that vidmem generated: its prompt and its seed. Stored tables keep its id.

A supplied sample is called by its file. So the functions here put the name where the page would read that file.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from copy import deepcopy
from dataclasses import replace
from types import MappingProxyType

import pandas as pd

from .._audit.decide.results import Results
from .._base.text import on_one_line
from .._metrics.registry import KINDS
from .._records.match import Match
from .._records.verdict import Verdict
from .closest_pairs import parts_with_matches, strongest_of
from .privacy import PrivateSamples

PROMPT_LETTERS = 60
"""Longest part of a prompt in a name. The viewer and the table of samples show all of it beside the name."""

WITHHELD = "caption withheld"
"""Stands for a prompt that is the caption of an item which a page does not show."""

SampleNames = Mapping[tuple[str, str], str]
"""Model and id of a sample -> its name, which is untrusted text."""


def sample_name(prompt: str, seed: int) -> str:
    """The name of a generated sample; '' if it has neither a prompt nor a seed. A prompt that was left out has the seed -1.

    >>> sample_name("a red" + chr(10) + "ball", 7), sample_name("", 7), sample_name("a ball", -1)
    ('“a red ball”, seed 7', 'seed 7', '“a ball”')
    """
    words = on_one_line(prompt, PROMPT_LETTERS)
    parts = [f"“{words}”" if words else "", f"seed {seed}" if seed >= 0 else ""]
    return ", ".join(filter(None, parts))


def sample_names(run: Results, private: PrivateSamples = MappingProxyType({})) -> SampleNames:
    """The names of all samples of a run that were generated here. A `private` one always has a name, in place of its id."""
    names = {}
    for model, about in run.models.items():
        for clip in run.clips(f"generated-{model}").itertuples():
            key = model, clip.clip_id
            prompt = private.get(key, clip.caption)
            name = sample_name(prompt if about["prompted"] else "", clip.seed)
            if key in private and not prompt:
                name = ", ".join(filter(None, [WITHHELD if clip.caption else "no prompt", name]))
            if name and json.loads(clip.provenance).get("kind") != "files":
                names[key] = name
    return names


def match_with_name(match: Match, names: SampleNames) -> Match:
    """A match that has the name of its sample as `sample_file`."""
    name = names.get((match.model, match.sample))
    return replace(match, sample_file=name) if name else match


def with_names(table: pd.DataFrame, names: SampleNames, model: str, sample: str, file: str) -> pd.DataFrame:
    """A table with names in its column `file`. Its columns `model` and `sample` say which sample a row is about."""
    keys = zip(table[model].astype(str), table[sample])
    return table.assign(**{file: [names.get(key, stored) for key, stored in zip(keys, table[file])]})


def training_with_names(training: pd.DataFrame, names: SampleNames) -> pd.DataFrame:
    """The table of training_rows with the names of its nearest samples."""
    for kind in KINDS:
        training = with_names(training, names, f"{kind}_model", f"{kind}_generated", f"{kind}_generated_file")
    return training


def found_with_names(found: pd.DataFrame, names: SampleNames, private: PrivateSamples = MappingProxyType({})) -> pd.DataFrame:
    """The rows of found_rows with names in place of the ids of generated samples, and without the `private` prompts."""

    def by_set(texts: SampleNames) -> SampleNames:
        return {(f"generated-{model}", clip_id): text for (model, clip_id), text in texts.items()}

    if hidden := by_set(private):
        found = with_names(found, hidden, "set", "clip_id", "caption")
        files = found["file"].where([key in hidden for key in zip(found["set"], found["clip_id"])], "")
        found = found.assign(clip_id=files.where(files != "", found["clip_id"]))
    return with_names(found, by_set(names), "set", "clip_id", "clip_id")


def verdict_with_names(verdict: Verdict, names: SampleNames) -> Verdict:
    """A copy of a verdict with names in the matches and the changed decisions that the page tells of."""
    named = deepcopy(verdict)
    for model, about in named["models"].items():
        for part in parts_with_matches(about, (*KINDS, "regions")):
            matches = (replace(match, sample=names.get((model, match.sample), match.sample)) for match in strongest_of(part))
            part["worst"] = [match.to_verdict() for match in matches]
        for change in about["reviewed"]["changed"] if "reviewed" in about else ():
            change["generated_file"] = names.get((model, change["generated_file"]), change["generated_file"])
    return named
