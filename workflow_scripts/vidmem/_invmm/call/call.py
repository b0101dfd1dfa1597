"""Invert items with one model: a score for each, against the scores of held-out items."""

from __future__ import annotations

import sys
import tempfile
from collections.abc import Mapping, Sequence
from contextlib import AbstractContextManager, nullcontext
from dataclasses import asdict, dataclass, replace
from inspect import signature
from pathlib import Path
from typing import Any

import torch

from ..._api.in_process import has_gpu
from ..._api.python_objects import is_path
from ..._api.spelling import takes_descriptor
from ..._audit.extract.descriptors import PRESETS, layout_weights_of
from ..._base.hashes import hash_file
from ..._base.identity import hash_text
from ..._base.json_objects import read_object, section
from ..._base.levels import keys_of_side
from ..._base.machine.devices import Device
from ..._base.machine.faults import naming_machine_faults
from ..._base.store import save_json
from ..._base.text import some
from ..._config.audit import RECIPES, inversion_keys
from ..._config.descriptors import AUTO, INTERCHANGEABLE, SSCD, weights_name, with_network
from ..._config.schema import Config
from ..._models.borrowing import borrowed
from ..._models.fitting.choice import stated_loading
from ..._models.generation.limits import needs_caption
from ..._models.modular.classic_form import classic_view
from ..._models.named_function import call_function, split_name
from ..._models.networks.precision import networks_of, swaps_weights
from ..._models.signatures import call_of
from ..._models.wrapping.pipelines import WrappedPipeline
from ..._run import paths
from ..._run.door import RunFolder
from ..._upgrade.caches import remove_old_frames
from ..._upgrade.inversions import checkpoint_recipe, has_blanked_prompts
from ..._upgrade.wrapped_samplers import inversion_recipe
from ..._weights.choice import choose_for_inversion
from ..._weights.fetch import fetch_weights, file_name, local_weights
from ..._weights.pinned import Network, origin_of, weights_hash
from ...errors import VidmemError
from ..check_words import sampler_lines
from ..method.engine import Inverter
from ..method.inputs import load_describer, model_around
from ..method.replicas import ReplicaJudge
from ..planning.cost import InversionCost
from ..summary import inversion_table
from .each_item import inverted_items, targets_of
from .items import read_items, side_of
from .labels import label_of
from .models import (
    check_saved,
    digest_of_function,
    digest_of_record,
    fetch_and_load,
    label_of_loaded,
    loaded_entry,
    saved_cost,
    saved_entry,
)
from .options import Options
from .result import InversionResult, save_result
from .settings import Settings, settings_of
from .store import Store

"""File with the number format of the inversions in a folder."""


@dataclass(frozen=True)
class Prepared:
    """An inversion that is checked and has not begun.

    Attributes:
        label: the model in words.
        pipeline: the caller's pipeline; None if a saved one is to be loaded.
        folder: the JSON files of the saved pipeline.
        digest: for a pipeline that a named function has returned, the hash of its code and its weights.
    """

    label: str
    options: Options
    settings: Settings
    pipeline: Any
    folder: Path | None
    digest: str | None = None

    def cost(self, device: str) -> InversionCost | None:
        """The cost of one item on 'cpu' or 'cuda'; None if the model is loaded already, or its files do not tell."""
        if self.folder is None:
            return None
        return saved_cost(self.settings.inversion, self.folder, device, stated_loading(vars(self.options)))

    def lines(self, costs: Sequence[InversionCost]) -> list[str]:
        """What is about to be inverted, what that costs, and what was chosen for the user."""
        settings, (height, width) = self.settings, self.settings.inversion["size"]
        count, frames = len(settings.usable), some(settings.inversion["frames"], "frame")
        lines = [
            f"{self.label}: {some(count, 'item')} of {frames} at {height}x{width}, in at most {settings.plan.steps} steps each."
        ]
        is_stated = self.options.size and (self.options.frames or settings.inversion["frames"] == 1)
        if not is_stated and not isinstance(self.pipeline, WrappedPipeline):  # `wrap` fixes the shape
            lines.append("If your training had another size or length, give it with --size and --frames.")
        return [*lines, *(line for cost in costs for line in cost.lines(count)), *settings.notes]


@takes_descriptor
def invert(
    items: Any,
    model: Any,
    held_out: Any = None,
    *,
    adapter: Path | str | Sequence[Path | str] | None = None,
    size: tuple[int, int] | None = None,
    frames: int | None = None,
    fps: float | None = None,
    guidance: float | None = None,
    steps: int | None = None,
    sampler: str | None = None,
    arguments: Mapping[str, Any] | None = None,
    max_steps: int | None = None,
    mode: str | None = None,
    preset: str | None = None,
    plan: Mapping[str, Any] | None = None,
    seed: int = 0,
    dtype: str | None = None,
    device: str = "auto",
    offload: str | None = "none",
    descriptor: str | None = None,
    weights: Path | str | None = None,
    out: Path | str | None = None,
    progress: bool = True,
    levels: Any = None,
) -> InversionResult:
    """Measure how strongly a model has memorized each item, by InvMM (Ma et al. 2405.05846).

    The score is the distance from the prior of a distribution of initial noise from which the model replicates the item.
    A low score means strong memorization. Each item also gets its denoising loss, and the number of its copies among ordinary
    samples. Where these contradict a failed inversion, the item is inconclusive.
    A video's first frames are inverted, cropped to the model's aspect ratio.

    Args:
        items: images or videos, in any form that `scan` takes as training data. A .txt beside a file is its caption.
        model: a saved diffusers pipeline, as a folder or a repository of the hub; or a loaded one, which stays as it is,
            such as one of `wrap`; or a Python file and its function that returns one, as --model takes them.
        held_out: items of the same kind that the model never saw. Their scores are the baseline.
        adapter: a LoRA or another adapter of a saved model, or several.
        size, frames, fps: (height, width) in pixels, length and rate in Hz of what is inverted. By default the model's own.
            Use those of the training: a model memorizes an item as it has seen it.
        guidance: scale at which the model samples, by default its own. A test passes at this scale, or without guidance.
        steps: denoising steps of a sample in a test; by default the model's own, but at most 20.
        sampler: a scheduler class of diffusers in place of the saved one.
        arguments: further arguments of the pipeline's call.
        max_steps: optimization steps after which an item counts as not replicated; 200 by default.
        mode: how the model is conditioned: by default 'caption', with the empty prompt for an item that has none.
            docs/reference/methods/inversion.md has further modes.
        preset, plan: hyperparameters, and changes of them such as ``{"batch": 8}``. The default preset is 'general'.
        seed: seed of the optimization.
        dtype: number format of a saved model's weights. By default bfloat16 where float32 would be too large or too slow.
        device: 'auto', 'cpu' or 'cuda', for a saved model.
        offload: 'model' keeps one network of a saved model on the GPU at a time, and 'sequential' one block of its denoiser.
            None takes the least that fits. A loaded pipeline keeps its own offload, and its weights in fp8.
        descriptor, weights: the preset that compares samples with items, and its weights; see `compare`.
        out: folder for invmm.csv, invmm.json and invmm.html. It must be new, empty, or that of an earlier call.
            With a saved model, a second call resumes the first.
        progress: whether the estimate, a progress bar and a line for each finished item are shown.
        levels: black and white of arrays, or their mean and std; see `compare`.

    Raises:
        VidmemError: a wrong argument, no item that can be inverted, or a model that cannot be served. The message says why.
    """
    remove_old_frames()
    adapters: Any = [adapter] if is_path(adapter) else adapter or ()
    options = Options(
        adapters=adapters, size=size, frames=frames, fps=fps, guidance=guidance, steps=steps, sampler=sampler,
        arguments=arguments, mode=mode, preset=preset, plan=plan, seed=seed, dtype=dtype, device=device,
        offload=offload, max_steps=max_steps, descriptor=descriptor, weights=weights, progress=progress, levels=levels,
    )  # fmt: skip
    with tempfile.TemporaryDirectory(prefix="vidmem-", ignore_cleanup_errors=True) as scratch, naming_machine_faults():
        if out is None:
            return run(prepare(items, model, held_out, options, Path(scratch)), Path(scratch))
        with RunFolder(Path(out), filter(is_path, (items, held_out)), "give another out") as folder:
            folder.lock()
            prepared = prepare(items, model, held_out, options, Path(scratch))
            folder.note({})
            return save_result(run(prepared, folder.root), folder.root)


def prepare(items: Any, model: Any, held_out: Any, options: Options, scratch: Path) -> Prepared:
    """Check all that can be checked without the weights of a model. See `invert` for the arguments and the errors.

    Args:
        scratch: folder for items that are in memory.
    """
    given = {"training": items} | ({} if held_out is None else {"held-out": held_out})
    sides = {
        name: side_of(value, scratch / name) | keys_of_side({"levels": options.levels}, name) for name, value in given.items()
    }
    named = split_name(model) if is_path(model) else None
    if named or not is_path(model):
        label = label_of(model, ()) if named else ""
        model = classic_view(call_function(Path(named[0]), named[1]) if named else model)
        entry = loaded_entry(model, options)
        if needs_caption(model):
            options = replace(options, mode=options.mode or "caption")
        settings = settings_of(sides, entry, None, "prompt" in signature(type(model).__call__).parameters, options)
        digest = digest_of_function(Path(named[0]), named[1], model) if named else None
        return Prepared(label or label_of_loaded(model), options, settings, model, None, digest)
    entry, folder = saved_entry(model, options)
    settings = settings_of(sides, entry, folder, "prompt" in (call_of(entry["pipeline"]) or {"prompt"}), options)
    check_saved(settings.inversion, folder, options.dtype)
    return Prepared(label_of(model, options.adapters), options, settings, None, folder)


def run(prepared: Prepared, folder: Path) -> InversionResult:
    """Load the model and invert all items. `folder` keeps what a later run needs to go on."""
    prepared = _with_stored_mode(with_stored_dtype(prepared, folder), folder)
    settings, options = prepared.settings, prepared.options
    device = "cuda" if has_gpu(options.device) else "cpu"
    if options.offloads and device == "cpu":
        raise VidmemError("a GPU to offload from", "none", "the option offload", "leave it out; --estimate needs no GPU")
    cost = prepared.cost(device)
    if options.progress:
        print(*prepared.lines([cost] if cost else []), sep="\n", file=sys.stderr)
        if cost:
            print(cost.line(prepared.label), file=sys.stderr)
    inversion = settings.inversion | {"dtype": options.dtype or "float32"}
    if cost:
        inversion |= {"dtype": cost.dtype, "offload": cost.offload}
    network = _network_of(inversion, options, folder)
    if network.is_named:  # a later call names none, and the file may have moved by then
        fetch_weights(network, folder / file_name(network))
    weights = local_weights(network, folder)
    save_json(paths.INVERT_WEIGHTS.below(folder), asdict(network) | {"sha256": weights_hash(weights)})
    if network.name in INTERCHANGEABLE:
        inversion["descriptor"] = settings.inversion["descriptor"] = with_network(inversion["descriptor"], network.name)
    describe = load_describer(str(weights), inversion["descriptor"], torch.get_num_threads())
    if prepared.digest and not any(map(swaps_weights, networks_of(prepared.pipeline).values())):  # nobody else holds it
        prepared.pipeline.to(device)
    lent: AbstractContextManager = nullcontext() if prepared.pipeline is None else borrowed(prepared.pipeline)
    with lent, torch.inference_mode(False), torch.enable_grad():
        if prepared.pipeline is None:
            model = fetch_and_load(inversion, Device(device), paths.INVERT_MODEL.below(folder))
            save_json(paths.INVERT_LOADING.below(folder), {"dtype": inversion["dtype"]})
            files = [hash_file(path) for path in (paths.INVERT_MODEL.below(folder), weights)]
            digest: str | None = digest_of_record(paths.INVERT_MODEL.below(folder))
        else:
            model, digest = model_around(prepared.pipeline, inversion), prepared.digest
            files = [digest or "", hash_file(weights)]
        recipe = checkpoint_recipe(inversion_recipe(RECIPES["invert_images"], inversion))
        identity = hash_text(files, inversion_keys(inversion), recipe)
        # The weights of the caller's own pipeline may change between two calls, so nothing of it is kept.
        store = Store(paths.INVERT_STATES.below(folder), identity) if digest else Store(None, "")
        items = (model.as_drawn(frames) for _, frames, reason in read_items(settings.corpus, settings.items) if not reason)
        judge = ReplicaJudge(describe, items, layout_weights_of(PRESETS[inversion["descriptor"]], weights))
        inverter = Inverter(model, settings.plan, describe, options.seed, slots=1, judge=judge)
        sampler = store.sampler_of(inverter, targets_of(inverter, settings))
        if options.progress:
            # The answer names every stand-in. Only one that draws differently is a reason to stop before the work.
            for line in [] if sampler.is_alike else sampler_lines(sampler._asdict()):
                print(line, file=sys.stderr)
        found = list(inverted_items(inverter, settings, store, sampler.is_alike, options.progress))
    about = _about(prepared.label, digest, settings, inverter, options.seed)
    about |= {"weights": origin_of(weights_hash(weights)), "sampler": sampler.used}
    return InversionResult.of_items(inversion_table(found, sampler.is_alike), about, found, settings.notes, sampler._asdict())


def _network_of(inversion: Config, options: Options, folder: Path) -> Network:
    """The network of the tests. Stored inversions keep theirs, which is SSCD unless their folder names another."""
    descriptor = section(read_object(paths.INVMM.below(folder, ending="json")), "settings").get("descriptor")
    stored: dict[str, Any] = {"name": weights_name(descriptor) if descriptor else SSCD} | read_object(
        paths.INVERT_WEIGHTS.below(folder)
    )
    kept = [Network(**stored)] if "sha256" in stored and (paths.INVERT_STATES / "*").find(folder) else []
    is_open = options.descriptor is None or options.descriptor.startswith(AUTO)
    return choose_for_inversion(inversion["descriptor"], is_open, options.weights, kept, folder)


def with_stored_dtype(prepared: Prepared, folder: Path) -> Prepared:
    """Go on in the number format of the stored inversions. Another device might choose another one, and start them again."""
    if prepared.options.dtype or prepared.folder is None or not (paths.INVERT_STATES / "*.checkpoint").find(folder):
        return prepared
    if read_object(paths.INVERT_MODEL.below(folder)).get("path") != prepared.settings.inversion["path"]:
        return prepared
    stored = read_object(paths.INVERT_LOADING.below(folder))
    return replace(prepared, options=replace(prepared.options, dtype=stored.get("dtype")))


def _with_stored_mode(prepared: Prepared, folder: Path) -> Prepared:
    """Go on with the empty prompt for all items, if the stored inversions had it because of a missing caption."""
    settings = prepared.settings
    if settings.plan.mode != "caption" or not settings.uncaptioned or not has_blanked_prompts(folder):
        return prepared
    note = "The stored inversions had the empty prompt for all items, and so have the others. For captions, take another name."
    kept = replace(settings, inversion=settings.inversion | {"mode": "empty"}, choices=[*settings.choices, note])
    return replace(prepared, settings=kept)


def _about(label: str, digest: str | None, settings: Settings, inverter: Inverter, seed: int) -> dict[str, Any]:
    """What a score depends on; INVERT_SUMMARY in _records/outputs explains the keys."""
    model, plan, inversion = inverter.model, inverter.plan, settings.inversion
    return {
        "model": label,
        "model_digest": digest,
        "pipeline": inversion["pipeline"],
        "scheduler": type(model.pipeline.scheduler).__name__,
        "guidance": model.adapter.spec.guidance,
        "arguments": model.adapter.spec.arguments,
        "size": list(model.size),
        "frames": model.frames,
        "fps": settings.corpus["sources"][0]["fps"] if model.video else None,
        "given_frames": model.given_frames,
        "dtype": str(model.dtype).removeprefix("torch."),
        "gradient_checkpointing": inverter.gradients.passes.checkpointing,
        "preset": inversion["preset"],
        "mode": plan.mode,
        "max_steps": plan.steps,
        "samples": plan.acceptance.samples,
        "threshold": plan.acceptance.threshold,
        "verify": plan.acceptance.verify,
        "keep_clipping": plan.keep_clipping,
        "guidance_scales": list(plan.acceptance.scales),
        "sampler_steps": plan.sampler_steps,
        "plan": inversion["plan"],
        "descriptor": inversion["descriptor"],
        "seed": seed,
        "tiling": model.uses_tiling,
    }
