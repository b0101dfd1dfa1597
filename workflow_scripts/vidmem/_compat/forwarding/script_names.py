"""Names that only the scripts of earlier releases called, made of today's code. Their sentences have today's wording.

`now` has today's names behind the former module as attributes; see old_calls.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from ...errors import VidmemError


def with_ratio(found: Any) -> Any:
    """Recorded quantities of prompts, with the columns that detectors now make of them."""
    ratio = found["motion"] / found["content"].where(found["content"] > 0)
    return found.assign(prediction_norm=found["conditional"], latent_norm=found["latent"], ratio=ratio)


def with_former_methods(now: Any, today: Any) -> type:
    """ProbedModel or ModelGuidance with the methods of c2f3d33, which took a negative prompt and knew one step."""

    def first_step(self: Any) -> Any:
        return with_ratio(now.prompt_magnitudes(self.probes, now.sample_numbers(self.probes["clip_id"]), 1, 1))

    def made_for(self: Any, negative_prompt: str | None) -> dict:
        known = today(**vars(self)).made_for({"negative_prompt": negative_prompt or ""})
        return known | ({"time": known["times"][0]} if "times" in known else {})

    def detectors(self: Any, name: str, least: int, negative_prompt: str | None) -> list:
        # Their thresholds must fit the values of first_step, so each frame gets the mean over frames.
        means = self.probes.groupby(["clip_id", "step", "quantity"])["value"].transform("mean")
        averaged = replace(today(**vars(self)), probes=self.probes.assign(value=means))
        found = averaged.detectors(name, least, {"negative_prompt": negative_prompt or ""})
        magnitudes = [detector for detector in found if detector.quantity in now.KINDS]
        return [replace(one, over_frames="mean", mean_negatives=None) for one in magnitudes]

    return type(today.__name__, (today,), {method.__name__: method for method in (first_step, made_for, detectors)})


def load_model(now: Any, inputs: Any, place: int, shards: int) -> Any:
    """Tables of one model, of files that come model by model and shard by shard."""
    files = {kind: [getattr(inputs, kind)[place]] for kind in ("prompts", "negatives", "scores")}
    files |= {kind: getattr(inputs, kind)[place * shards : (place + 1) * shards] for kind in ("probes", "guidance", "clips")}
    return with_former_methods(now, now.ModelGuidance)(**vars(now.load_model(files)))


def best_pairs(now: Any, model: str, scores: Any, frames: Any, corpus: str, metric: str, count: int, split: str = "") -> list:
    """Best matches of a model among the training clips of a split; '' for all."""
    clips = frames.clips[(frames.clips["set"] == f"corpus-{corpus}") & (frames.clips["split"] == split)]
    chosen = scores[scores["match"].isin(clips["clip_id"])] if split else scores
    return now.best_pairs(model, chosen, frames, corpus, metric, count)


def load_pairs(
    now: Any, models: Mapping[str, dict], scores: Sequence[str], frames: Any, metric: str, count: int, split: str = ""
) -> dict[str, list]:
    """Best matches of every model. The frames of their training clips are read into `frames`."""
    pairs = {}
    for (model, about), path in zip(models.items(), scores, strict=True):
        pairs[model] = best_pairs(now, model, now.load_table(path), frames, about["corpus"], metric, count, split)
        frames.read(f"corpus-{about['corpus']}", [pair.training for pair in pairs[model]])
    return pairs


def check_clock(now: Any, files: Iterable[Path], moment: float) -> None:
    """Raise VidmemError if a file is dated after a moment, in seconds since 1970."""
    for path in files:
        if (ahead := path.stat().st_mtime - moment) > now.SKEW_S:
            hint = "set the clock of this machine; or, if it is right, touch the file"
            raise VidmemError("a file of the workflow that is older than now", f"{ahead:.0f} s ahead", str(path), hint)


def chance_lines(now: Any, calibration: Any, corpus: str, metrics: Mapping[str, str]) -> list[str]:
    """False positives at the threshold of each kind, from the table of the calibration, in a sentence each."""
    at = {"corpus": corpus, "normalisation": "raw", "negatives": "together", "chosen_on": "configuration"}
    rows = calibration[(calibration[list(at)] == list(at.values())).all(axis=1)].dropna(subset="fpr").set_index("metric")
    counts = {row.Index: f"{row.n_fired:.0f} of {row.n_negative:.0f} unrelated real clips" for row in rows.itertuples()}
    return [f"False positives by {kind}: {counts.get(metric, 'not measured')}." for kind, metric in metrics.items()]


def _joined(lines: Iterable[str]) -> list[str]:
    """Wrapped lines of a summary as one text; none for no lines."""
    return [text] if (text := " ".join(" ".join(lines).split())) else []


VALUES: dict[str, Callable[[Any], Any]] = {
    "corpus.webdataset.CAPTION": lambda now: 2**20,
    "detection_data.ModelGuidance": lambda now: with_former_methods(now, now.ModelGuidance),
    "detection_data.ProbedModel": lambda now: with_former_methods(now, now.ProbedModel),
    "upkeep.check_clock": lambda today: lambda files, now: check_clock(today, files, now),
}
"""As old_calls.VALUES."""

CALLS: dict[str, Callable[..., Any]] = {
    "detection_data.load_model": load_model,
    "exhibit_data.Pair": (
        lambda now, model, generated, training, score, generated_frame, training_frame, caption, prompt, copies, threshold: (
            now.Pair(model, generated, training, generated_frame, training_frame, "", score, caption, prompt, copies,
                     threshold, "")
        )
    ),
    "exhibit_data.best_pairs": best_pairs,
    "exhibit_data.load_pairs": load_pairs,
    "exhibits.answers.region_words": lambda now, model, level: _joined(now.full_answers([model], ["regions"])),
    "exhibits.answers.scored_words": lambda now, scored, total, kind, before="": (
        f"{before}{scored} have a {kind} score" if scored < total else ""
    ),
    "exhibits.answers.strongest_matches": lambda now, model: _joined(now.closest_match_lines([model])),
    "exhibits.answers.summary_of": lambda now, model, label, level: "\n".join(
        now.summary_lines([{**model, "label": label}], level)
    ),
    "exhibits.found_clips.chance_lines": chance_lines,
}  # fmt: skip
"""As old_calls.CALLS."""
