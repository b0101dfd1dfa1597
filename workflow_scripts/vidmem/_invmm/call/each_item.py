"""The work on each item of `vidmem.invert`: its checks, its inversion, and the frames that the page shows."""

from __future__ import annotations

import math
import sys
import time
from collections.abc import Iterator
from dataclasses import replace
from functools import partial

import numpy as np
from tqdm import tqdm

from ..._base.hashes import hash_frames
from ..._inputs.video.frames import fit_frames
from ..._models.loading import frozen
from ..._models.networks.offloaded_gradients import one_network_at_a_time
from ..._models.networks.precision import networks_of
from ..method.adapters import InvertibleModel
from ..method.engine import Inverter, Target
from ..method.membership import denoising_loss
from ..method.ordinary import OrdinarySamples
from ..method.replicas import Describe
from ..summary import InvertedItem, inversion_table, item_name, score_text
from .items import read_items
from .settings import Settings
from .store import Store

SHOWN_FRAMES, SHOWN_SIDE = 3, 192
"""Frames of each video that the page shows, and their longest side in pixels."""


def _target(inverter: Inverter, frames: np.ndarray, caption: str) -> Target:
    """The pixels seed the optimization, so a score does not depend on the name of a file, nor on the order of the items."""
    return Target(hash_frames(frames), frames, inverter.conditioning.prompt(caption))


def targets_of(inverter: Inverter, settings: Settings) -> Iterator[Target]:
    """The target of each item that can be inverted."""
    for one, frames, reason in read_items(settings.corpus, settings.items):
        if not reason:
            yield _target(inverter, frames, one.item.caption)


def inverted_items(
    inverter: Inverter, settings: Settings, store: Store, sampler_is_alike: bool | None, progress: bool
) -> Iterator[InvertedItem]:
    """Invert one item after the other. Each has its own checkpoint, so that further items do not repeat the work."""
    ordinary = OrdinarySamples(inverter.model, inverter.plan, inverter.describe, inverter.judge, inverter.seed)
    for number, (one, frames, reason) in enumerate(read_items(settings.corpus, settings.items), 1):
        item = InvertedItem(one.item.name, one.is_held_out, one.item.caption, reason, start_s=one.item.start_s)
        place, began = f"item {number} of {len(settings.items)}", time.monotonic()
        if not reason:
            item = replace(item, autoencoder_similarity=_autoencoder_similarity(inverter.model, inverter.describe, frames))
            if progress and item.autoencoder_similarity < inverter.plan.acceptance.threshold:  # a test may be hours away
                print(f"{place} is out of the autoencoder's reach, so expect no score. Try a larger size.", file=sys.stderr)
            target = _target(inverter, frames, item.caption)
            checks = store.checks_of(target, inverter.seed, partial(_checks, inverter, ordinary, target))
            item = replace(item, checks=checks, is_prompted=bool(target.caption))
            tests = inverter.plan.steps // inverter.plan.weights.check_every
            with tqdm(total=tests, desc=place, unit="test", leave=False, disable=None if progress else True) as bar:
                item = _invert_one(inverter, item, target, store, bar)
        if progress:
            (row,) = inversion_table([item], sampler_is_alike).to_dict("records")
            is_resumed = item.inversion is not None and item.inversion.seconds > time.monotonic() - began
            print(f"{place}, {item_name(row)}: {score_text(row)}{' (resumed)' * is_resumed}", file=sys.stderr)
        yield item


def _checks(inverter: Inverter, ordinary: OrdinarySamples, target: Target) -> dict[str, float]:
    pipeline = inverter.model.pipeline
    with frozen(pipeline), one_network_at_a_time(networks_of(pipeline).values()):
        loss = denoising_loss(inverter.model, target, inverter.seed, inverter.plan.mode)
        return ordinary.counts(target)._asdict() | {"denoising_loss": loss}


def _invert_one(inverter: Inverter, listed: InvertedItem, target: Target, store: Store, bar: tqdm) -> InvertedItem:
    checkpoint = store.checkpoint(target, inverter.seed)
    (found,) = inverter.run([target], checkpoint, 1, lambda *counts: bar.update(), store.identity, keep=True)
    shown = [_thumbnails(clip) for clip in (target.frames, *found.replays[:, 0])]
    lean = replace(found, mean=np.zeros(0), log_variance=np.zeros(0), replays=np.zeros(0), prompt={})  # memory must not grow
    return replace(listed, inversion=lean, shown=shown)


def _autoencoder_similarity(model: InvertibleModel, describe: Describe, frames: np.ndarray) -> float:
    """Similarity of an item to its own reconstruction, as a test measures it; NaN if it has no finite reconstruction."""
    if model.autoencoder is None:
        return math.nan
    with model.watching_samples() as are_finite:
        reconstruction = model.reconstruct(frames)
    if not all(are_finite):  # its black frames would blame the size of the item
        return math.nan
    own, again = (np.asarray(describe(clip), np.float32) for clip in (model.as_drawn(frames), reconstruction))
    return float((own * again).sum(1).min())


def _thumbnails(frames: np.ndarray) -> np.ndarray:
    """Some small frames of a clip side by side, uint8 [h, w, 3]."""
    chosen = frames[np.unique(np.linspace(0, len(frames) - 1, SHOWN_FRAMES).round().astype(int))]
    scale = min(1.0, SHOWN_SIDE / max(frames.shape[1:3]))
    height, width = (max(1, round(side * scale)) for side in frames.shape[1:3])
    return np.concatenate(list(fit_frames(chosen, (height, width), "stretch")), axis=1)
