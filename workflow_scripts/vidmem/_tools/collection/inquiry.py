"""Asks each model of an audit about a collection: reads the clips, measures them, and tests them together.

Special cases:
    * An image-to-video model (`first_frame: target`) is given the first of the frames that are measured.
    * Duplicates count once in each set. Unusable files are counted with their reason.
"""

from __future__ import annotations

import heapq
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

from ..._audit.extract.descriptors import describer, preset_named
from ..._base.identity import hash_text
from ..._base.logs import LOGGER
from ..._base.machine.devices import Device, torch_device
from ..._base.machine.faults import raise_if_machine_fault
from ..._base.seeding import seed_of
from ..._base.text import on_one_line
from ..._config.audit import generation_keys
from ..._config.descriptor_words import descriptor_note, descriptor_of
from ..._inputs.datasets.clip_frames import Frames
from ..._inputs.listing.own_clips import listed_clips, own_clips
from ..._invmm.method.engine import Target
from ..._invmm.method.inputs import CALLED, LOADED
from ..._models.denoising.called_model import CalledModel
from ..._models.denoising.latent_layout import UnservedModel
from ..._models.generation.adapter import adapter_of
from ..._models.generation.memory import free_memory
from ..._models.saved_files import with_commits
from ..._run import paths
from ..._run.opened import OpenRun
from ...errors import VidmemError
from .dataset_inference import UNKNOWN, answer, lines_of
from .evidence import ClipSet
from .measured_clips import MeasuredClips

UNSEEN, MEMBERS = 500, 200
"""Most clips of a corpus that are measured: held-out ones, and ones from the training data."""


class Inquiry:
    """Asks the models of an audit about the collection that its configuration names.

    Args:
        weights: the file of the descriptor for each model, in their order.
        plot: draws the evidence of each set of clips as a PNG.
    """

    def __init__(self, run: OpenRun, weights: Sequence[str], device: Device, plot: Callable[[Mapping[str, np.ndarray]], bytes]):
        self._run = run
        self._audit = run.audit
        self._config = run.config
        self._weights = weights
        self._device = device
        self._plot = plot
        if not self._audit.asked:
            raise VidmemError(
                "a model that runs here", "samples that were generated elsewhere", "models", "add one of kind diffusers"
            )

    def answers(self) -> list[dict[str, Any]]:
        """The answer of each model; see collection_page."""
        return [self._answer(place, name, about) for place, (name, about) in enumerate(self._audit.asked.items())]

    def _answer(self, place: int, name: str, about: Mapping[str, Any]) -> dict[str, Any]:
        shown, model = {"name": name, "label": on_one_line(about["label"], 80)}, None
        free_memory()  # that of the model before
        try:
            model = self._model(with_commits(about, self._run.path(paths.MODEL_RECORD, model=name)))
            own, unseen, members, left_out = self._sets(place, name, about, model)
        except (VidmemError, RuntimeError, ValueError, TypeError) as error:  # one model must not hide what the others say
            raise_if_machine_fault(error, f"model {name}")
            if model is not None and isinstance(error, VidmemError) and not isinstance(error, UnservedModel):
                raise  # of the clips, so every model would meet it
            LOGGER.error("%s cannot be tested", name, exc_info=error)
            told = {"answer": UNKNOWN, "reason": on_one_line(str(error), 300)}
            return shown | {"told": told, "plot": b"", "lines": [f"{shown['label']}: inconclusive. {told['reason']}"]}
        told = answer(own, unseen, members, seed_of("collection", self._config["seed"]), left_out)
        plot = self._plot({"held-out data": unseen.evidence, "your collection": own.evidence}) if told["p"] is not None else b""
        given = ["  The model was given the beginning of each video, as when it generates."] * bool(model.given_frames)
        notes = filter(None, [*given, descriptor_note(descriptor_of(self._audit.config))])
        return shown | {"told": told, "plot": plot, "lines": [*lines_of(about["label"], told), *notes]}

    def _model(self, about: Mapping[str, Any]) -> CalledModel:
        """A model without guidance, as it is trained."""
        unguided = {**generation_keys(dict(about)), "guidance": 1.0, "compile": False}
        return CalledModel(adapter_of(unguided, dict(about), self._config["seed"], torch_device(self._device)))

    def _sets(
        self, place: int, name: str, about: Mapping[str, Any], model: CalledModel
    ) -> tuple[ClipSet, ClipSet, ClipSet, Counter[str]]:
        """The collection, clips that no model saw, and clips of the training data; and why clips of the first are left out."""
        config, left_out = self._config, Counter[str]()
        pictures = Frames.listed([self._audit.corpus_list("frames", about["corpus"])], config["corpora"])
        settings = config["corpora"][about["corpus"]]
        own, other = Path(config["collection"]), Path(config["unseen"] or "")
        told = model.prompted and all(item.caption for path in (own, other) if path != Path() for item in listed_clips(path))
        if told and not config["unseen"]:
            told = all((clips["caption"] != "").all() for shards in pictures.sets.values() for clips in shards.each("caption"))
        measured = self._measures(place, name, about, model)
        unseen = _targets(own_clips(other, settings)) if config["unseen"] else _drawn(pictures, "heldout", UNSEEN)
        return (
            _set_of(measured.of(_targets(own_clips(own, settings, left_out)), told, "the collection", left_out)),
            _set_of(measured.of(unseen, told, "held-out data")),
            _set_of(measured.of(_drawn(pictures, "member", MEMBERS), told, "training data")),
            left_out,
        )

    def _measures(self, place: int, name: str, about: Mapping[str, Any], model: CalledModel) -> MeasuredClips:
        """What measures clips, with a file that holds for this model, these descriptors and this code."""
        preset = self._audit.preset_of(f"corpus-{about['corpus']}")
        record = self._run.path(paths.MODEL_RECORD, model=name).read_text(encoding="utf-8")
        loaded = {key: about.get(key) for key in LOADED}
        loaded |= {key: about[key] for key in ("dtypes", "quantization", *CALLED) if key in about}
        identity = hash_text(record, loaded, about["size"], about["frames"], preset, str(self._run.parameters["code"]))[:12]
        describe = describer(preset_named(preset), self._weights[place], self._run.threads)
        batch = about["batch"] if model.mixes_prompts else 1
        file = self._run.path(paths.MEASURED_COLLECTION) / f"{name}-{identity}.parquet"
        return MeasuredClips(file, model, batch, describe)


def _targets(read: Iterable[tuple[Mapping[str, Any], np.ndarray]]) -> Iterator[Target]:
    return (Target(row["clip_id"], frames, row["caption"]) for row, frames in read)


def _drawn(pictures: Frames, split: str, most: int) -> Iterator[Target]:
    """Clips of a split of a corpus, chosen by their ids."""
    ((name, shards),) = pictures.sets.items()
    ids = heapq.nsmallest(most, shards.ids([split]), key=lambda clip_id: seed_of("collection", clip_id))
    captions = shards.rows(ids).set_index("clip_id")["caption"]
    return (Target(one, frames, captions[one]) for one, frames in pictures.each(name, ids))


def _set_of(rows: pd.DataFrame) -> ClipSet:
    columns = [np.array(rows[name].tolist(), float) for name in ("evidence", "looks", "descriptor", "caption")]
    return ClipSet(*columns)
