"""Best matches of a model with their frames, for the exhibits that show pictures."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

import numpy as np
import pandas as pd

from ..._base.store import load_table, stacked
from ..._inputs.datasets.clip_frames import Frames
from ..._inputs.datasets.sample_provenance import file_of
from ..._inputs.video.frames import fit_frames
from ..._run import paths
from ..privacy import private_samples
from .playable_clips import side_by_side
from .run import Run


@dataclass(frozen=True)
class FigurePair:
    """A sample and a training clip that a figure shows, with the frames (or first frame pairs) that gave the score.

    Attributes:
        view: how the generated clip was seen where it matches, '' for as it is.
    """

    model: str
    generated: str
    training: str
    generated_frame: int
    training_frame: int
    view: str


@dataclass(frozen=True)
class Pair(FigurePair):
    """A match with the texts that pictures show of it.

    Attributes:
        caption: caption of the training clip.
        prompt: prompt of the generated clip; '' for an unconditional model.
        copies: how often training saw the training clip.
        threshold: threshold of the verdict.
        file: file of a clip that was generated elsewhere, hostile text; '' for other clips.
    """

    score: float
    caption: str
    prompt: str
    copies: int
    threshold: float
    file: str


def best_pairs(
    model: str,
    scores: pd.DataFrame,
    frames: Frames,
    corpus: str,
    metric: str,
    count: int,
    still: bool | None = None,
    around: bool = False,
) -> list[Pair]:
    """Best matches of a model, at most one for each training clip, best first.

    Args:
        scores: table that score_clips writes.
        metric: metric by whose values the matches are ranked.
        count: largest number of matches.
        still: take only training clips of one frame (True) or of several (False); None for all.
        around: take the matches whose scores lie next to the threshold instead, the highest first.
    """
    real = frames.sets[f"corpus-{corpus}"]
    ranked = scores[(scores["metric"] == metric) & scores["value"].notna() & (scores["match"] != "")]
    if still is not None:
        counts = real.rows(ranked["match"]).set_index("clip_id")["count"]
        ranked = ranked[(ranked["match"].map(counts) == 1) == still]
    ranked = ranked.sort_values(["verdict", "value", "clip_id"], ascending=[False, False, True])
    ranked = ranked.drop_duplicates("match")
    if around:
        nearest = (ranked["value"] - ranked["threshold"]).abs().sort_values(kind="stable").index[:count]
        ranked = ranked[ranked.index.isin(nearest)]
    ranked = ranked.head(count)
    training = real.rows(ranked["match"]).set_index("clip_id")
    generated = frames.sets[f"generated-{model}"].rows(ranked["clip_id"]).set_index("clip_id")
    return [
        Pair(
            model,
            row.clip_id,
            row.match,
            int(row.query_frame),
            int(row.reference_frame),
            str(row.view),
            row.value,
            training.loc[row.match, "caption"],
            generated.loc[row.clip_id, "caption"],
            int(training.loc[row.match, "copies"]),
            float(row.threshold),
            file_of(generated.loc[row.clip_id, "provenance"]),
        )
        for row in ranked.itertuples()
    ]


def load_pairs(
    models: Mapping[str, dict],
    scores: Sequence[str],
    frames: Frames,
    metric: str,
    count: int,
    still: bool | None = None,
    around: bool = False,
) -> dict[str, list[Pair]]:
    """Best matches of every model. The frames of their training clips are read into `frames`."""
    tables = dict(zip(models, map(load_table, scores), strict=True))
    corpora = sorted({about["corpus"] for about in models.values()})
    for corpus in corpora if still is not None else ():  # one pass finds the lengths of the matches of all models
        table = stacked([tables[model] for model, about in models.items() if about["corpus"] == corpus])
        frames.sets[f"corpus-{corpus}"].rows(table.loc[table["metric"] == metric, "match"])
    pairs = {
        model: best_pairs(model, tables[model], frames, about["corpus"], metric, count, still, around)
        for model, about in models.items()
    }
    for corpus in corpora:
        own = [pair for model, found in pairs.items() if models[model]["corpus"] == corpus for pair in found]
        frames.read_around(f"corpus-{corpus}", [(pair.training, pair.training_frame) for pair in own])
    return pairs


def best_of_models(run: Run, metric: str, count: int, still: bool | None = None, around: bool = False) -> dict[str, list[Pair]]:
    """Best matches of every model of a run by a metric; see load_pairs."""
    scores = [run.file(paths.SCORES(set=f"generated-{name}")) for name in run.models]
    return load_pairs(run.models, scores, run.frames, metric, count, still, around)


def pairs_to_send(run: Run, pairs: Sequence[Pair]) -> list[Pair]:
    """The pairs of a figure of the report page, without the prompts that are the captions of other items."""
    private = private_samples(run, {pair.training for pair in pairs}) if any(pair.prompt for pair in pairs) else {}
    return [replace(pair, prompt=private.get((pair.model, pair.generated), pair.prompt)) for pair in pairs]


def shown_frames(match: FigurePair, frames: Frames, corpus: str) -> tuple[np.ndarray, np.ndarray, int, int]:
    """Frames of the two clips of a match. A whole video is shown in part, and the generated clip in the training clip's size.

    Args:
        frames: frames of both sets of clips.
        corpus: name of the corpus that has the training clip.

    Returns:
        Training clip uint8 [T, H, W, 3], generated clip uint8 [U, H, W, 3], and the place of the matching frame in each.
    """
    training, first = frames.around(f"corpus-{corpus}", match.training, match.training_frame)
    generated, second = frames.around(f"generated-{match.model}", match.generated, match.generated_frame)
    return training, fit_frames(generated, training.shape[1:3], "stretch"), first, second


def playing_frames(match: FigurePair, frames: Frames, corpus: str, length: int) -> np.ndarray:
    """The clips of a match in step, training left and generated right as it was seen; see side_by_side.

    Args:
        frames, corpus: as for shown_frames.
        length: number of matching frames.
    """
    training, generated, first, second = shown_frames(match, frames, corpus)
    if match.view == "mirrored":
        generated = generated[:, :, ::-1]
    return side_by_side(training, generated, first, second, length)


def match_row(pair: Pair, frames: Frames, about: Mapping[str, str], metric: str) -> dict:
    """Row of a gallery or an image panel: frames, score and texts of a match.

    Args:
        frames: frames of both sets of clips.
        about: corpus and label of the model.
        metric: name of the metric.
    """
    training, generated, first, second = shown_frames(pair, frames, about["corpus"])
    return {
        "training": training, "training_frame": first, "image": training[0],
        "generated": generated, "generated_frame": second, "frame": generated[second],
        "copies": pair.copies, "metric": metric, **words_of(pair, about["label"]),
    }  # fmt: skip


def run_row(run: Run, pair: Pair, metric: str) -> dict:
    """The match_row of a pair of a run, in which `copies` counts the versions of its training item, as the answer does.

    `has_more` says whether there are untested versions. `copies` is 0 for a single file whose versions nobody has sought.
    """
    row = match_row(pair, run.frames, run.models[pair.model] | {"label": run.label_of(pair.model)}, metric)
    if group := run.matched_sources(pair.model).versions.get(pair.training):
        return row | {"copies": pair.copies * group.n_files, "has_more": bool(group.untested)}
    return row | {"copies": pair.copies if pair.copies > 1 else 0}


def words_of(pair: Pair, label: str) -> dict:
    """Score and texts that every picture of a match shows."""
    return {
        "score": pair.score, "threshold": pair.threshold, "caption": pair.caption, "prompt": pair.prompt, "file": pair.file,
        "label": label,
    }  # fmt: skip
