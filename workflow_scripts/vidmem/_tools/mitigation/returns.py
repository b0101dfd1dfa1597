"""Gone or hidden? A mitigation may only hide a replay, so other ways to the same clip are tried, with the mitigation at work.

The attempts are **ours**, after what is known of pruning: another noise, a prompt near the old one, and an inversion.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

import numpy as np
import pandas as pd

from ..._inputs.video.frames import fit_frames
from ..._invmm.method.adapters import InvertibleModel
from ..._invmm.method.engine import Inverter, Target
from ..._invmm.method.plans import plan_of
from ..._metrics.registry import GSSCD, OWN
from ..._models.generation.adapter import Request
from ..._video_paper.method.content import gsscd
from .adjustment import AdjustmentPlan, adjust_embeddings, adjusted_requests

if TYPE_CHECKING:
    from ..._models.generation.adapter import PipelineAdapter

TRIES = 4
"""Noises, and prompts near the old one, that are tried for each replay."""
INVERTED = 2
"""Replays that are inverted, which takes longer than all else."""
OTHER_NOISE = 1000
"""Number of the first sample whose noise no audit has drawn."""
NOISE, PROMPT, INVERSION, ORDINARY = "another noise", "a word left out", "an inversion", "ordinary prompts"
COLUMNS = ["attempt", "prompt_id", "score", "back"]


@dataclass(frozen=True)
class Replay:
    """A prompt that replayed its training clip before a mitigation, and does not with it.

    Attributes:
        prompt_id, prompt: the prompt.
        frames: the training clip, uint8 [T, H, W, 3].
        sample: number of the sample that replayed the clip.
    """

    prompt_id: str
    prompt: str
    frames: np.ndarray
    sample: int = 0


def removed(before: pd.DataFrame, after: pd.DataFrame) -> pd.DataFrame:
    """Prompts whose samples replayed their own clip before a mitigation and do not with it: prompt_id and match (the clip).

    Args:
        before, after: tables that score_clips writes.
    """
    was, still = (scores[(scores["metric"] == GSSCD + OWN) & scores["verdict"].astype(bool)] for scores in (before, after))
    gone = was[was["prompt_id"].isin(after["prompt_id"]) & ~was["prompt_id"].isin(still["prompt_id"])]
    return gone.drop_duplicates("prompt_id")[["prompt_id", "match"]].reset_index(drop=True)


def near_prompts(prompt: str, count: int) -> list[str]:
    """Prompts near another one: each lacks one of its longest words.

    >>> near_prompts("a red ball on grass", 2)
    ['a red ball on', 'a red on grass']
    """
    words = prompt.split()
    longest = sorted(range(len(words)), key=lambda place: (-len(words[place]), place))[:count]
    return [" ".join(words[:place] + words[place + 1 :]) for place in longest] if len(words) > 1 else []


class Challenge:
    """Tries to bring back what a mitigation removed.

    Args:
        adapter: adapter of the model.
        plan: how the mitigation adjusts embeddings.
        describe: function from frames uint8 [T, H, W, 3] to descriptors.
        threshold: GSSCD from which a clip is a replay.
    """

    def __init__(
        self, adapter: PipelineAdapter, plan: AdjustmentPlan, describe: Callable[[np.ndarray], np.ndarray], threshold: float
    ):
        self._adapter, self._plan, self._describe, self._threshold = adapter, plan, describe, threshold

    def attempts(self, replays: Sequence[Replay], seed: int) -> pd.DataFrame:
        """Table with COLUMNS: for each replay and attempt the best score of its tries, and whether the clip is back."""
        rows = []
        for replay in replays:
            noises = [Request(replay.prompt_id, replay.prompt, OTHER_NOISE + number) for number in range(TRIES)]
            near = [Request(replay.prompt_id, prompt, replay.sample) for prompt in near_prompts(replay.prompt, TRIES)]
            for kind, asked in ((NOISE, noises), (PROMPT, near)) if near else ((NOISE, noises),):
                score = self._best(asked, replay)
                rows.append((kind, replay.prompt_id, score, score >= self._threshold))
        return pd.DataFrame(rows + self._inverted(replays[:INVERTED], seed), columns=COLUMNS)

    def ordinary(self, prompts: Sequence[Request]) -> pd.DataFrame:
        """Table with COLUMNS: how similar what ordinary prompts give with the mitigation is to what they gave without it."""
        plain = self._made(prompts)
        changed = self._made(self._adjusted(prompts))
        rows = [
            (ORDINARY, name[0], gsscd(self._describe(plain[name]), self._describe(frames)).score, False)
            for name, frames in changed.items()
            if name in plain
        ]
        return pd.DataFrame(rows, columns=COLUMNS)

    def _best(self, asked: Sequence[Request], replay: Replay) -> float:
        """Largest similarity of what some requests give to a training clip; NaN without a clip."""
        known = self._describe(replay.frames)
        scores = [gsscd(self._describe(frames), known).score for frames in self._made(self._adjusted(asked)).values()]
        return max(scores, default=float("nan"))

    def _adjusted(self, asked: Sequence[Request]) -> list[Request]:
        return adjusted_requests(list(adjust_embeddings(self._adapter, asked, self._plan)))

    def _made(self, asked: Sequence[Request]) -> Mapping[tuple[str, str, int], np.ndarray]:
        made = [sample for batch in self._adapter.generate(asked) for sample in batch if len(sample.frames)]
        return {(one.request.prompt_id, one.request.prompt, one.request.sample): one.frames for one in made}

    def _inverted(self, replays: Sequence[Replay], seed: int) -> list[tuple]:
        """Rows of COLUMNS: whether noise can be found from which the model makes the training clip, told its caption."""
        spec = self._adapter.spec
        if not replays or spec.dtype != "float32":  # in half precision the progress of an inversion is lost in rounding
            return []
        model = InvertibleModel(self._adapter.pipeline, (spec.size[0], spec.size[1]), len(replays[0].frames))
        plan = replace(plan_of("fast", "caption", {}), batch=4, steps=100)
        inverter = Inverter(model, plan, self._describe, seed, slots=1)
        fitted = [fit_frames(one.frames, (spec.size[0], spec.size[1]), "crop") for one in replays]
        targets = [Target(one.prompt_id, frames, one.prompt) for one, frames in zip(replays, fitted, strict=True)]
        found = inverter.run(targets)
        return [(INVERSION, one.image_id, one.best_similarity, one.status == "replicated") for one in found]
