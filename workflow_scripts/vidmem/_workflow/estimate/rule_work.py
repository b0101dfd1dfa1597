"""The network evaluations of each rule that loads a model, from the counts of workload.py."""

from __future__ import annotations

import math
from dataclasses import dataclass

from ..._base.spans import Span, total
from ..._config.schema import Config
from ..._invmm.method.groups import count_groups
from ..._invmm.planning.cost import inversion_calls
from .workload import Workload, comparison_calls, generation_calls, mitigation_calls, probe_calls


@dataclass(frozen=True)
class Work:
    """Part of a rule's work.

    Attributes:
        rule: name of the rule.
        unit: what the work is counted in, as in Rate.
        amount: number of units.
        of, variant: keys of its rate, as in Rate.
        model: configuration of the model if a unit is a network evaluation.
        name: name of the model or the inversion; '' for other work.
    """

    rule: str
    unit: str
    amount: Span
    of: str = ""
    variant: str = ""
    model: Config | None = None
    name: str = ""


def _negatives(model: Config, config: Config, work: Workload) -> Span:
    """Number of negatives of a model. For one that starts from a frame, the held-out videos that its prompts leave."""
    if not model["first_frame"]:
        return work.negatives
    heldout = Span(0, work.corpora[model["corpus"]].clips(["heldout"]).high)
    count = config["detection"]["negatives"]["count"]
    return heldout.at_most(count) if count else heldout


def network_calls(config: Config, work: Workload) -> list[Work]:
    """Network evaluations of every rule and model, as work."""
    rows = []
    for name, model in config["models"].items():
        if model["kind"] == "diffusers":
            prompts = work.prompts[name]
            rows.append(_evaluations("generate_clips", name, model, generation_calls(model, prompts)))
            if not model["unconditional"]:
                calls = probe_calls(model, prompts, _negatives(model, config, work), config["detection"])
                rows.append(_evaluations("probe_guidance", name, model, calls))
    clips, adjusted = {one.name: one.clips for one in work.sets}, dict[str, list[Span]]()
    for name, mitigation in config["mitigations"].items():
        calls = mitigation_calls(mitigation, config["models"][mitigation["model"]], clips[f"mitigated-{name}"])
        adjusted.setdefault(mitigation["model"], []).append(calls)
    rows += [_evaluations("mitigate_clips", name, config["models"][name], total(calls)) for name, calls in adjusted.items()]
    for name, inversion in config["inversions"].items():
        corpus = work.corpora[inversion["corpus"]]
        targets = corpus.targets(inversion["splits"], inversion["images_each"], inversion["frames"])
        if n_groups := count_groups(inversion):
            targets = corpus.clips(inversion["splits"]).at_most(n_groups * inversion["images_each"] or math.inf)
        rows.append(_evaluations("invert_images", name, inversion, inversion_calls(inversion, targets)))
        rows.append(_evaluations("probe_model", name, inversion, comparison_calls(inversion, targets)))
    return rows


def _evaluations(rule: str, name: str, model: Config, amount: Span) -> Work:
    return Work(rule, "evaluation", amount, model["path"], "", model, name)
