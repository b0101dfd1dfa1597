"""Do the clips of a model show something, each its own? Noise, plain frames and one picture again and again do not.

Special cases:
    * The samples look like noise if, in the middle frames of most, adjacent pixels differ more than in 99 % of the training
      items. A corpus with `keep_frames: false` has no frames for this comparison.
    * With fewer than 8 prompts or training items, half of the samples must also be grainy: near pixels differ about as much as
      distant ones. The noise of latent models was only simulated when these limits were chosen.
    * The check whether the samples are all alike needs 8 prompts.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import numpy as np
import pandas as pd

from .._audit.decide.results import Results
from .._audit.extract.clip_features import ClipFeatures
from .._audit.extract.descriptors import preset_named
from .._base.clip_table import usable
from .._base.reasons import Code, Reason
from .._base.seeding import random_stream
from .._base.text import percent
from .._config.audit import Audit, is_small
from .._inputs.video.frames import fit_frames
from .._run import paths
from .grain import is_grainy

CLIPS = 200
"""Clips of a set that are looked at; of more a seeded sample is drawn."""
FEWEST = 8
"""With fewer clips, resemblance may be chance, and so may roughness."""
ROUGH = 8
"""Mean difference of neighbouring pixels below which no eye sees noise, grey levels."""
SHARED = 3
"""Training clips that a clip matches at once by their logo or layout. A copy matches one clip, and those that equal it."""
REMEDY = "inspect them, and try another scheduler, more steps, or pixels of 0 to 255"


def doubts_of(run: Results) -> dict[str, str]:
    """Model -> why its clips may show nothing; '' for no doubt."""
    seed, found = run.settings["seed"], {}
    drawn = {corpus: run.features(f"corpus-{corpus}", "content", _drawn(run, f"corpus-{corpus}")) for corpus in run.corpora}
    real = {corpus: alikeness(drawn[corpus], seed) for corpus in run.corpora}
    plain = {corpus: plain_share(drawn[corpus], seed) for corpus in run.corpora}
    for name, about in run.models.items():
        clips, corpus = f"generated-{name}", about["corpus"]
        alike = why_alike(alikeness(run.features(clips, "content"), seed), real[corpus])
        shares = plain_share(run.features(clips, "content"), seed), plain[corpus]
        doubt = why_small(name, run.settings) or why_plain(*shares, run.settings["answer"]["missing"])
        found[name] = doubt or why_rough(run, clips, f"corpus-{corpus}") or alike or why_grainy(run, clips, f"corpus-{corpus}")
    return found


def shared_matches(run: Results) -> dict[str, tuple[int, int]]:
    """Model -> how many of its clips match SHARED training sources or more by content, and how many match any."""
    metric, found = run.settings["content"]["metric"], {}
    for name, about in run.models.items():
        matches = run.parts(paths.MATCHES(set=f"generated-{name}", kind="content"))
        fires = matches[(matches["metric"] == metric) & (matches["score"] >= run.thresholds(about["corpus"])[metric])]
        counts = fires["reference"].map(run.matched_sources(name).of).groupby(fires["query"]).nunique()
        found[name] = int((counts >= SHARED).sum()), len(counts)
    return found


def why_small(name: str, settings: Mapping[str, Any]) -> str:
    """A doubt if the clips are compared with training clips of twice their size or more, because another model is as large."""
    size, corpus = (settings["models"][name][key] for key in ("size", "corpus"))
    compared = preset_named(Audit(dict(settings)).preset_of(f"corpus-{corpus}")).shrink or settings["corpora"][corpus]["size"]
    if not is_small(size, compared):
        return ""
    sizes = f"{size[0]} x {size[1]} pixels, the training data {compared[0]} x {compared[1]}"
    return f"its samples have {sizes}: give it a corpus of its size"


def why_plain(made: float, real: float, most: float) -> str:
    """A doubt if too many clips show nothing, or words on a plain ground; see plain_pictures. Copies of them are not found.

    Args:
        made, real: such a share of the generated clips and of the training clips, 0 to 1.
        most: largest share that may be missing, 0 to 1.

    >>> why_plain(0.05, 0.0, 0.1), why_plain(0.5, 0.0, 0.1)[:29], why_plain(0.0, 0.2, 0.1)[:28]
    ('', 'about 50 % of its samples are', 'about 20 % of the training i')
    """
    share, whose = max((made, "its samples"), (real, "the training items"))
    nothing = "are blank or show only text on a plain background, and cannot be compared"
    return f"about {percent(share)} of {whose} {nothing}" if share > most else ""


def plain_share(features: ClipFeatures, seed: int) -> float:
    """Share of the clips of a set that show nothing in any frame, from a sample of them."""
    names = sampled(features.clips[features.clips["clip_id"].isin(features.spans.keys())], seed)
    return sum(not features.of(name).any() for name in names) / max(1, len(names))


def why_alike(made: float, real: float) -> str:
    """A doubt if the clips resemble each other far more than those of the corpus do.

    Args:
        made, real: alikeness of the generated clips and of the training clips. NaN is no reason for a doubt.

    >>> why_alike(0.1, 0.11), why_alike(0.5, 0.45), why_alike(0.7, 0.1)[:26]
    ('', '', 'its samples are all alike ')
    """
    real = max(0.0, np.nan_to_num(real))
    return f"its samples are all alike ({made:.2f} of 1, training data {real:.2f}): {REMEDY}" if made > (1 + real) / 2 else ""


def alikeness(features: ClipFeatures, seed: int) -> float:
    """Median cosine of the middle frames of two clips of a set, -1..1; NaN for fewer than FEWEST clips.

    Unrelated pictures have about 0.1, noise has 0.7, and black frames have 1. One clip of each prompt counts.
    """
    names = sampled(features.clips[features.clips["clip_id"].isin(features.spans.keys())], seed)
    if len(names) < FEWEST:
        return float("nan")
    middle = np.stack([own[len(own) // 2] for own in map(features.of, names)]).astype(np.float32)
    return float(np.median((middle @ middle.T)[np.triu_indices(len(middle), 1)]))


def sampled(clips: pd.DataFrame, seed: int) -> list[str]:
    """Ids of at most CLIPS usable clips, one of each prompt."""
    kept = usable(clips)
    descending = sorted(zip(kept["clip_id"].tolist(), kept["prompt_id"].tolist()), reverse=True)
    first_of_prompts = {prompt_id or clip_id: clip_id for clip_id, prompt_id in descending}
    names = sorted(first_of_prompts.values())
    return [names[place] for place in random_stream("doubts", seed).permutation(len(names))[:CLIPS]]


def _drawn(run: Results, name: str) -> list[str]:
    """What `sampled` gives for a set of a run. The items of a corpus have no prompts."""
    seed = run.settings["seed"]
    if not name.startswith("corpus-"):
        return sampled(run.clips(name), seed)
    return run.compute_once(lambda: run.clip_shards(name).sample(CLIPS, random_stream("doubts", seed)), ("doubts", name, seed))


def why_rough(run: Results, made: str, real: str) -> str:
    """A doubt if most clips are rougher than 99 of 100 training clips, as noise is. Both sets need FEWEST clips with frames.

    Args:
        made, real: names of the two sets.
    """
    excess = _excess_roughness(run, made, real, FEWEST)
    return f"its samples look like noise ({excess}): {REMEDY}" if excess else ""


def why_grainy(run: Results, made: str, real: str) -> str:
    """The doubt of why_rough at any count. A few detailed images may be as rough by chance, so half must be grainy, too."""
    if not (excess := _excess_roughness(run, made, real, 1)):
        return ""
    frames = run.frames.middle_frames(made, sampled(run.clips(made), run.settings["seed"]))
    is_noise = 2 * sum(map(is_grainy, frames)) >= len(frames)
    return Reason(Code.GRAINY, f"its samples are grainy and look like noise ({excess}): {REMEDY}") if is_noise else ""


def _excess_roughness(run: Results, made: str, real: str, fewest: int) -> str:
    """How much rougher the samples are than the training data, in words; '' if they are not, or a set has too few frames."""
    if not {made, real} <= run.lists("frames").keys():
        return ""
    chosen = {name: _drawn(run, name) for name in (made, real)}
    if min(map(len, chosen.values())) < fewest:
        return ""
    shapes = [run.frames.middle_frames(name, clips[:1])[0].shape for name, clips in chosen.items()]
    size = min(shape[0] for shape in shapes), min(shape[1] for shape in shapes)
    typical = float(np.median(_roughness_of_clips(run, made, chosen[made], size)))
    if typical <= ROUGH:  # the training videos need not be decoded
        return ""
    limit = float(np.quantile(_roughness_of_clips(run, real, chosen[real], size), 0.99))
    if run.frames.lost or typical <= limit:
        return ""
    return f"adjacent pixels differ by {typical:.0f} grey levels, in 99 % of the training data by at most {limit:.0f}"


def _roughness_of_clips(run: Results, name: str, clip_ids: list[str], size: tuple[int, int]) -> list[float]:
    """The roughness of the middle frames of some clips of a set. Under --follow, each content is measured only once."""
    clips = run.clip_shards(name).rows(clip_ids)
    contents = list(zip(clips["clip_id"], clips["pixels"], clips["provenance"]))
    known: dict[tuple, float] = run.compute_once(dict, ("roughness", name, size))
    missing = [content for content in contents if content not in known]
    frames = run.frames.middle_frames(name, [clip_id for clip_id, _, _ in missing])
    measured = {content: roughness(frame, size) for content, frame in zip(missing, frames)}
    if not run.frames.lost:  # a lost file gives a grey frame
        known |= measured
    return [measured[content] if content in measured else known[content] for content in contents]


def roughness(frame: np.ndarray, size: tuple[int, int]) -> float:
    """Mean difference of neighbouring pixels, in grey levels of 0 to 255.

    Pictures of CIFAR-10 have 15, and 1 % of them more than 26. Half-finished samples of a diffusion model have 32 to 55.

    Args:
        frame: uint8 [H, W, 3].
        size: height and width that it is brought to first, because smaller pictures are rougher.
    """
    grey = fit_frames(frame[None], size, "stretch")[0].mean(axis=2)
    return float(np.abs(np.diff(grey, axis=0)).mean() + np.abs(np.diff(grey, axis=1)).mean()) / 2
