"""Gone or hidden? What the attempts to bring back replays found, for each mitigation of an audit."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

import numpy as np
import pandas as pd

from ..._base.machine.devices import Device, torch_device
from ..._base.statistics import IntervalRule
from ..._base.store import load_table
from ..._config.audit import generation_keys
from ..._metrics.registry import GSSCD, OWN
from ..._models.generation.adapter import adapter_of
from ..._models.generation.shard import requests_of
from ..._models.saved_files import with_commits
from ..._report.exhibits.run import Run
from ..._run import paths
from .adjustment import AdjustmentPlan
from .comparison import harmless_magnitude
from .returns import INVERSION, NOISE, ORDINARY, PROMPT, Challenge, Replay, removed

COMPARED = 8
"""Ordinary prompts that are generated with and without each mitigation."""


def challenge(run: Run, config: Mapping[str, Any], name: str, describe: Callable, device: Device) -> pd.DataFrame:
    """Try to bring back what a mitigation removed; see returns.COLUMNS.

    Args:
        config: the configuration of the audit.
        name: name of the mitigation.
        describe: function from frames to their descriptors.
    """
    plan, seed = config["mitigations"][name], config["seed"]
    model, spec = plan["model"], config["models"][plan["model"]]
    loaded = with_commits(generation_keys(spec), run.file(paths.MODEL_RECORD(model=model)))
    adapter = adapter_of(loaded, spec, seed, torch_device(device))
    target = harmless_magnitude(run.file(paths.DETECTORS(model=model)), plan["objective"], plan["target"])
    tried = Challenge(
        adapter,
        AdjustmentPlan(plan["objective"], target, plan["steps"], plan["rate"]),
        describe,
        run.thresholds(spec["corpus"])[GSSCD],
    )
    gone = removed(run.scores(f"generated-{model}"), run.scores(f"mitigated-{name}"))
    prompts = load_table(run.file(paths.PROMPTS(model=model))).set_index("prompt_id")["prompt"]
    corpus = f"corpus-{spec['corpus']}"
    own = run.scores(f"generated-{model}").query(f"metric == '{GSSCD}{OWN}' and verdict").drop_duplicates("prompt_id")
    matched = gone["prompt_id"].map(own.set_index("prompt_id")["reference_frame"])
    places = list(zip(gone["match"], matched))  # in a whole video, the frames around the match count
    how = config["corpora"][spec["corpus"]]["frames"], True
    run.frames.read_around(corpus, places, *how)
    frames = [run.frames.around(corpus, *place, *how)[0] for place in places]
    replays = [Replay(prompt, prompts[prompt], clip) for prompt, clip in zip(gone["prompt_id"], frames, strict=True)]
    harmless = load_table(run.file(paths.NEGATIVE_PROMPTS(model=model)))
    found = [tried.attempts(replays, seed), tried.ordinary(requests_of(harmless[harmless["status"] == "ok"].head(COMPARED), 1))]
    return pd.concat(found, ignore_index=True)


def hidden_table(found: Mapping[str, pd.DataFrame], interval: IntervalRule) -> pd.DataFrame:
    """One row for each mitigation and attempt.

    Args:
        found: name of a mitigation -> its table of challenge().
    """
    rows = []
    for name, table in found.items():
        for attempt, own in table.groupby("attempt", sort=False):
            share = interval.share(int(own["back"].sum()), len(own)) if attempt != ORDINARY else None
            numbers = (share.value, share.low, share.high) if share else (np.nan,) * 3
            rows.append((name, attempt, len(own), int(own["back"].sum()), *numbers, own["score"].mean()))
    return pd.DataFrame(rows, columns=["mitigation", "attempt", "prompts", "back", "share", "low", "high", "similarity"])


def hidden_lines(name: str, table: pd.DataFrame) -> list[str]:
    """What a mitigation did, in a sentence, and what it costs.

    Args:
        table: table of challenge().
    """
    asked = {kind: table[table["attempt"] == kind] for kind in (NOISE, PROMPT, INVERSION, ORDINARY)}
    kept = asked[ORDINARY]["score"]
    cost = f"  On {len(kept)} non-memorized prompts, samples before and after have a similarity of {kept.mean():.2f}."
    tried = table[table["attempt"].isin([NOISE, PROMPT])]
    back = tried.groupby("prompt_id")["back"].any()
    if not len(back):
        return [f"{name}: it removed no flagged sample, so there is nothing to recover.", cost]
    words = {NOISE: "other seeds", PROMPT: "a word left out"}
    ways = [f"{int(asked[kind]['back'].sum())} of {len(asked[kind])} with {words[kind]}" for kind in words if len(asked[kind])]
    verdict = "memorization is hidden, not removed" if back.any() else "no attempt recovered a copy"
    lines = [f"{name}: {verdict}. {int(back.sum())} of {len(back)} suppressed copies reappear: {', '.join(ways)}."]
    if len(found := asked[INVERSION]["back"]):
        lines.append(f"  Without the mitigation, inversion recovers {int(found.sum())} of {len(found)} from the weights.")
    return [*lines, cost]
